// Finds QR codes in the camera's picture: with the browser's own `BarcodeDetector`, or else with
// jsQR, which the installer puts beside the pages. iPhones need it.
import { make } from "../common/dom.js";

const jsQRPath = "/pages/door/jsQR.js";
/** jsQR runs on the page's thread, and its time grows with the picture. */
const widthMax = 640;

/** Undefined if this device has neither. @returns {Promise<BarcodeDetector | undefined>} */
export async function newDetector() {
  const { BarcodeDetector } = window;
  // Some browsers have the class but no formats, because their system has no detector.
  const formats = await BarcodeDetector?.getSupportedFormats().catch(() => undefined);
  if (BarcodeDetector && formats?.includes("qr_code")) {
    return new BarcodeDetector({ formats: ["qr_code"] });
  }
  const jsQR = window.jsQR ?? await loadJsQR();
  return jsQR && detectorOf(jsQR);
}

async function loadJsQR() {
  await new Promise((done) => {
    document.head.append(make("script", { src: jsQRPath, onload: done, onerror: done }));
  });
  // The service worker serves this copy when there is no network.
  if (window.jsQR) {
    caches.open("holdfast-door-decoder").then((cache) => cache.add(jsQRPath)).catch(() => {});
  }
  return window.jsQR;
}

/**
 * jsQR finds only one code, so it gets only the part of the picture that the page shows.
 * @param {NonNullable<Window["jsQR"]>} jsQR @returns {BarcodeDetector}
 */
function detectorOf(jsQR) {
  const canvas = make("canvas");
  const pen = canvas.getContext("2d", { willReadFrequently: true });
  return {
    async detect(video) {
      const { videoWidth, videoHeight, clientWidth, clientHeight } = video;
      if (!videoWidth || !clientWidth) return [];
      const zoom = Math.max(clientWidth / videoWidth, clientHeight / videoHeight);
      const [width, height] = [clientWidth / zoom, clientHeight / zoom];
      const shown = new DOMRect((videoWidth - width) / 2, (videoHeight - height) / 2, width, height);
      canvas.width = Math.min(width, widthMax);
      canvas.height = canvas.width * height / width;
      pen.drawImage(video, shown.x, shown.y, width, height, 0, 0, canvas.width, canvas.height);
      const { data } = pen.getImageData(0, 0, canvas.width, canvas.height);
      const text = jsQR(data, canvas.width, canvas.height)?.data;
      return text ? [{ rawValue: text, boundingBox: shown }] : [];
    },
  };
}
