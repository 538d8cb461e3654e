// Browser features and globals that TypeScript 4.8 lacks. Only scripts/lint reads this.

/** Each node generates this module. It lists the addresses of all nodes. */
declare module "*/nodes.js" {
  export const nodes: string[];
}

/** Each node generates this module from its settings. */
declare module "*/settings.js" {
  export const isOpenSale: boolean, areReadsOpen: boolean, sendsMail: boolean;
}

interface Array<T> {
  findLast(matches: (item: T) => unknown): T | undefined;
}

interface MapConstructor {
  groupBy<Key, T>(items: Iterable<T>, keyOf: (item: T) => Key): Map<Key, T[]>;
}

declare namespace Intl {
  function supportedValuesOf(key: "currency" | "timeZone"): string[];
}

interface CanvasPath {
  roundRect(x: number, y: number, width: number, height: number, radius: number): void;
}

interface IDBDatabase {
  transaction(
    stores: string[], mode: IDBTransactionMode, options: { durability: "strict" }): IDBTransaction;
}

interface Navigator {
  audioSession?: { type: string };
  wakeLock?: { request(type: "screen"): Promise<{ release(): Promise<void> }> };
}

interface Barcode {
  rawValue: string;
  boundingBox: DOMRectReadOnly;
}

interface BarcodeDetector {
  detect(video: HTMLVideoElement): Promise<Barcode[]>;
}

interface Window {
  BarcodeDetector?: {
    new (options: { formats: string[] }): BarcodeDetector;
    getSupportedFormats(): Promise<string[]>;
  };
  /** Defined by door/jsQR.js, if the operator has installed it. */
  jsQR?: (pixels: Uint8ClampedArray, width: number, height: number) => { data: string } | null;
  /** The calls that buyer/first.js starts and common/api.js takes over, by path. */
  firstCalls?: Map<string, { response: Promise<Response>; sentAt: number }>;
  /** Defined by the provider's script, once that has loaded. */
  Razorpay: new (options: object) => import("./payment/razorpay.js").Checkout;
  Stripe(key: string | undefined, options: object): import("./payment/stripe.js").Stripe;
}

/** TypeScript can't load its own types for pages and for workers together. */
interface ServiceWorkerScope {
  oninstall(event: WorkerEvent): void;
  onfetch(event: WorkerEvent): void;
  skipWaiting(): Promise<void>;
}

interface WorkerEvent {
  request: Request;
  respondWith(response: Promise<Response>): void;
  waitUntil(work: Promise<unknown>): void;
}
