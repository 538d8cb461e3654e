// Reads QR codes with the camera.
import { pause } from "../common/api.js";
import { fill, make } from "../common/dom.js";
import { newDetector } from "./decoder.js";

const framePauseMs = 100;
/** A code counts as a new scan only after it has been out of view for this long. */
const absenceMs = 2_000;
const instead = "Type the code, or use a hand scanner.";

/**
 * Fills `box` with the camera's picture, or with the reason why there is none.
 * @param {HTMLElement} box @param {(text: string) => void} onCode
 * @param {AbortSignal} signal turns the camera off
 */
export async function runCamera(box, onCode, signal) {
  const explain = (/** @type {string} */ why) => fill(box, make("p.hint", {}, `${why} ${instead}`));
  if (!isSecureContext) return explain("The camera needs HTTPS.");
  const detector = await newDetector();
  if (!detector) {
    return fill(box, make("p.hint", {}, "This browser can’t read QR codes. Type the guest’s name "
      + "or code below, or open this link in Chrome on an Android phone."));
  }
  if (signal.aborted) return;
  try {
    await watch(box, detector, onCode, signal);
  } catch (error) {
    const isDenied = error instanceof DOMException && error.name === "NotAllowedError";
    explain(isDenied ? "The camera is blocked in the browser’s settings for this site."
      : "The camera isn’t working.");
    const onclick = () => runCamera(box, onCode, signal);
    box.append(make("button", { type: "button", onclick }, "Try the camera again"));
  }
}

/**
 * @param {HTMLElement} box @param {BarcodeDetector} detector @param {(text: string) => void} onCode
 * @param {AbortSignal} signal
 */
async function watch(box, detector, onCode, signal) {
  const stream = await navigator.mediaDevices.getUserMedia(
    { video: { facingMode: "environment", width: { ideal: 1_280 } } });
  const video = make("video", { srcObject: stream, muted: true, playsInline: true });
  const crowded = make("p.crowded", { hidden: true }, "Move closer, so that only one code shows");
  /** When each code that was scanned was last in view. @type {Map<string, number>} */
  const held = new Map();
  try {
    fill(box, make("div.picture", { role: "img", "aria-label": "Camera picture" }, video), crowded);
    await video.play();
    for (; !signal.aborted; await pause(framePauseMs)) {
      if (!stream.active) throw new Error("The camera has stopped.");
      // A list of guests hides the picture.
      if (document.hidden || !video.clientWidth) continue;
      const codes = await detector.detect(video);
      const now = performance.now();
      for (const [text, seen] of held) {
        if (codes.some(({ rawValue }) => rawValue === text)) held.set(text, now);
        else if (now - seen > absenceMs) held.delete(text);
      }
      const inView = codes.filter((code) => isShown(code, video)).map(({ rawValue }) => rawValue);
      // A printed sheet has several tickets, and not all of their guests may be here.
      crowded.hidden = inView.length < 2;
      if (inView.length !== 1 || held.has(inView[0]) || signal.aborted) continue;
      held.set(inView[0], now);
      onCode(inView[0]);
    }
  } finally {
    for (const track of stream.getTracks()) track.stop();
  }
}

/**
 * The page shows only the middle of the camera's picture, and staff aim by what they see.
 * @param {Barcode} code @param {HTMLVideoElement} video
 */
function isShown({ boundingBox: box }, { videoWidth, videoHeight, clientWidth, clientHeight }) {
  const scale = Math.max(clientWidth / videoWidth, clientHeight / videoHeight);
  return Math.abs(2 * box.x + box.width - videoWidth) * scale <= clientWidth
    && Math.abs(2 * box.y + box.height - videoHeight) * scale <= clientHeight;
}
