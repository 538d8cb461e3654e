"""Helpers that show QR codes to the browser's camera, and decode them."""

import base64
import io

import zxingcpp
from PIL import Image

# Chromium on Linux has no BarcodeDetector. This one hands each frame to a real decoder.
DETECTOR = """window.BarcodeDetector = class {
  static getSupportedFormats = async () => ["qr_code"];
  async detect(video) {
    const canvas = Object.assign(document.createElement("canvas"),
      { width: video.videoWidth, height: video.videoHeight });
    if (!window.isCovered) canvas.getContext("2d").drawImage(video, 0, 0);
    const codes = await decodeFrame(canvas.toDataURL("image/jpeg").split(",")[1]);
    window.frameCount = (window.frameCount ?? 0) + 1;
    return codes.map(([rawValue, x, y, right, bottom]) =>
      ({ rawValue, boundingBox: new DOMRect(x, y, right - x, bottom - y) }));
  }
}"""


def film(camera, *tickets):
    """Chromium's fake camera shows this file, which is one grey frame in the YUV4MPEG2 format. Each
    ticket is a screenshot, and the height at which somebody holds it."""
    frame = Image.new("L", (720, 1280), 90)
    for screenshot, y in tickets:
        picture = Image.open(io.BytesIO(screenshot)).convert("L")
        frame.paste(picture, (360 - picture.width // 2, y - picture.height // 2))
    camera.write_bytes(
        b"YUV4MPEG2 W720 H1280 F5:1 Ip A1:1 C420jpeg\nFRAME\n"
        + frame.rotate(4, Image.BICUBIC, fillcolor=90).tobytes() + b"\x80" * (720 * 1280 // 2))


def decode_frame(jpeg):
    picture = Image.open(io.BytesIO(base64.b64decode(jpeg)))
    return [[code.text, code.position.top_left.x, code.position.top_left.y,
             code.position.bottom_right.x, code.position.bottom_right.y]
            for code in zxingcpp.read_barcodes(picture, zxingcpp.QRCode)]


def decode(picture):
    """The texts of the QR codes in a picture, by a decoder that shares nothing with the page."""
    if isinstance(picture, bytes):
        picture = Image.open(io.BytesIO(picture))
    return sorted(one.text for one in zxingcpp.read_barcodes(picture, formats=zxingcpp.QRCode))
