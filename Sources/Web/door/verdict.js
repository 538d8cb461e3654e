// Shows a verdict so that it is clear at arm's length: by a sign, a word, a colour, a sound and a
// vibration, each of which is enough on its own.
import { fill, make } from "../common/dom.js";
import { settings } from "./session.js";
import { currentList } from "./sync.js";
import { ago, notToday, seatName, showTime, ticketWords, timeAtVenue } from "./words.js";

/** @typedef {import("./gate.js").Verdict} Verdict */

/** Each pulse is a beep and a vibration of so many milliseconds. */
const tones = {
  yes: { sign: "✓", hertz: 1_320, pulses: [120] },
  out: { sign: "←", hertz: 880, pulses: [80, 80] },
  no: { sign: "✕", hertz: 220, pulses: [250, 250, 250] },
  doubt: { sign: "?", hertz: 440, pulses: [300, 300] },
};
const gapMs = 80;
/** Then the colour goes, so that nobody takes an old verdict for the next guest's. */
const freshMs = 6_000;

/** @param {Verdict} verdict @returns {[tone: keyof typeof tones, title: string, text?: string]} */
function wording({ kind, admitted_at: at, gate, other }) {
  switch (kind) {
    case "admitted": return notToday() ? ["doubt", "Admit", notToday()] : ["yes", "Admit"];
    case "out": return ["out", "Checked out", "The guest can come back with this ticket."];
    case "alreadyIn": return ["no", "Already in",
      `Scanned at ${timeAtVenue(at ?? 0)} (${ago(at ?? 0)}).${gate ? `\nGate: ${gate}` : ""}`];
    case "cancelled": return ["no", "Not valid", "This ticket was cancelled or exchanged."];
    case "showCancelled": return ["no", "Not valid", "This show is cancelled."];
    case "showOver": return ["no", "Not valid", "This show is over."];
    case "otherShow": return ["no", other?.name === settings.show?.name ? "Wrong date"
      : "Wrong show", other && `This ticket is for ${other.name},\n${showTime(other)}.`];
    case "unknown":
      return ["no", "Unknown ticket", "The code is mistyped, or isn’t for any current show."];
    case "notACode": return ["no", "Not a ticket", "A ticket’s code has 20 letters and digits."];
    case "unlisted": return ["doubt", "Not on the list", "It may be cancelled, for another show, "
      + `or sold after ${timeAtVenue(currentList()?.at ?? 0)}. Only the network can tell.`];
    case "unchecked":
      return ["doubt", "Not checked", "There’s no network, and no list on this device. Try again."];
    case "unsaved":
      return ["doubt", "Not saved", "This device can’t store the scan. Use another scanner."];
    case "notOut": return ["doubt", "Not checked out", "This needs the network. Try again."];
    case "refused": return ["doubt", "Not checked", "Sign in again, or use another scanner."];
  }
}

/** @type {AudioContext | undefined} */
let audio;
/** Browsers play sound only after somebody has touched the page. */
export const soundHint = make("p.hint", {}, "Tap the screen once to turn on the sound.");
for (const gesture of ["click", "keydown"]) {
  addEventListener(gesture, () => {
    soundHint.hidden = true;
    // An iPhone's silent switch mutes Web Audio, unless the page says that it plays media.
    if (navigator.audioSession) navigator.audioSession.type = "playback";
    (audio ??= new AudioContext()).resume();
  });
}

/** @param {{hertz: number, pulses: number[]}} tone */
function signal({ hertz, pulses }) {
  if (!audio) return;
  navigator.vibrate?.(pulses.flatMap((ms) => [ms, gapMs]));
  let start = audio.currentTime;
  for (const ms of pulses) {
    const beep = new OscillatorNode(audio, { type: "square", frequency: hertz });
    beep.connect(new GainNode(audio, { gain: 0.15 })).connect(audio.destination);
    beep.start(start);
    beep.stop(start + ms / 1_000);
    start += (ms + gapMs) / 1_000;
  }
}

/**
 * Counts the tickets by their kind, because reductions may need a proof.
 * @param {Verdict[]} tickets
 */
function partyWords(tickets) {
  const kinds = tickets.map(ticketWords).filter(Boolean);
  return [...new Set(kinds)]
    .map((kind) => `${kinds.filter((one) => one === kind).length} × ${kind}`).join(", ");
}

export function verdictPanel() {
  const element = make("section.verdict", { role: "status" });
  let timer = 0;
  /** @type {(tone: string, ...inside: unknown[]) => void} */
  const draw = (tone, ...inside) => {
    clearTimeout(timer);
    element.dataset.tone = tone;
    fill(element, inside);
  };
  return {
    element,
    /** @type {(title: string, text?: string) => void} */
    wait: (title, text) => draw("none", make("h2", {}, title), text && make("p", {}, text)),
    /** @param {Verdict} verdict */
    show(verdict) {
      const [tone, title, text] = wording(verdict);
      const { seat_id: seat, holder, isOffline, party } = verdict;
      const isWhole = party !== undefined && party.passed.length === party.size;
      const guest = [isWhole ? partyWords(party.passed) : ticketWords(verdict), holder?.name]
        .filter(Boolean).join(" · ");
      const sign = make("span.sign", { "aria-hidden": "true" }, tones[tone].sign);
      draw(tone, make("h2", {}, sign, title, isWhole && ` ${party.size}`),
        Boolean(seat) && make("p.seat", {}, seatName(seat ?? ""),
          isWhole && `, and ${party.size - 1} more`),
        Boolean(guest) && make("p.guest", {}, guest), text && make("p", {}, text),
        party && !isWhole
          && make("p.guest", {}, `Let ${party.passed.length} of these ${party.size} through.`),
        isOffline && Boolean(seat) && make("p.aside", {}, "Checked without the network"));
      element.scrollIntoView({ block: "nearest" });
      signal(tones[tone]);
      timer = setTimeout(() => { element.dataset.tone = "old"; }, freshMs);
    },
  };
}
