// Defines <holdfast-seats> in a shop's own page. The element keeps the shop's settings, passes them
// to frame.js in a frame, and turns that frame's reports into events. It imports nothing, so that
// it works as a plain script and as a module.
"use strict";
{
  // A module has no `currentScript`, and a plain script can't mention `import.meta`.
  const script = /** @type {HTMLScriptElement | null} */ (document.currentScript);
  const address = script?.src ?? new Error().stack?.match(/https?:\/\/[^/]+/)?.[0];
  const { origin } = new URL(address ?? location.href);
  /** Browsers don't say that a frame has failed, so silence counts as failure. */
  const firstPatienceMs = 10_000, patienceMsMax = 80_000;
  /** Over HTTP/1.1, browsers open six connections to a server, and each stream occupies one. */
  const streamsMax = 3;
  /** @type {Set<SeatsElement>} The maps of this page, oldest first. */
  const maps = new Set();
  const looks = new CSSStyleSheet();
  looks.replaceSync(`:host { display: block; } :host([hidden]), [hidden] { display: none; }
    iframe { width: 100%; height: 30rem; max-height: 100%; border: 0; border-radius: inherit;
      vertical-align: top; }`);

  /** @param {Iterable<string> | null | undefined} ids */
  const listOf = (ids) => {
    if (typeof ids === "string") throw new TypeError("<holdfast-seats> needs a list of seat ids");
    return Array.from(ids ?? [], String);
  };

  class SeatsElement extends HTMLElement {
    static observedAttributes = ["event", "lang", "max", "token", "code"];
    #root = this.attachShadow({ mode: "open" });
    /** @type {Pick<import("./frame.js").Settings, "token" | "code" | "selected" | "mine">} */
    #settings = { token: "", code: "", selected: [], mine: [] };
    /** Counts the shop's selections, so that a late report can't undo a newer one. */
    #serial = 0;
    /** The latest `change`, or nothing if that had no seats. */
    #reported = "";
    /** @type {MessagePort | undefined} */
    #port;
    #loading = new AbortController();

    constructor() {
      super();
      this.#root.adoptedStyleSheets = [looks];
    }

    get event() { return this.getAttribute("event") ?? ""; }
    set event(id) { this.setAttribute("event", id ?? ""); }
    get max() { return Number(this.getAttribute("max")?.match(/^\d+$/) ?? 10); }
    set max(count) { this.setAttribute("max", String(count)); }
    get token() { return this.#settings.token; }
    set token(token) { this.#set({ token: token ?? "" }); }
    get code() { return this.#settings.code; }
    set code(code) { this.#set({ code: code ?? "" }); }
    get mine() { return [...this.#settings.mine]; }
    set mine(ids) { this.#set({ mine: listOf(ids) }); }
    get selected() { return [...this.#settings.selected]; }
    set selected(ids) { this.#select(listOf(ids)); }

    connectedCallback() {
      // Values that were set before this script had loaded hide the accessors.
      for (const name of ["event", "max", ...Object.keys(this.#settings)]) {
        const early = Object.getOwnPropertyDescriptor(this, name);
        if (early && Reflect.deleteProperty(this, name)) Reflect.set(this, name, early.value);
      }
      maps.add(this);
      this.#load();
    }

    disconnectedCallback() {
      maps.delete(this);
      this.#unload();
      for (const map of maps) map.#send();
    }

    /** @param {string} name @param {string | null} old @param {string | null} value */
    attributeChangedCallback(name, old, value) {
      if (old === value) return;
      if (name === "event" && old) this.#select([]);
      if (name === "token" || name === "code") this.#set({ [name]: value ?? "" });
      else if (name === "max") this.#send();
      else if (maps.has(this)) this.#load();
    }

    /** @param {string[]} selected */
    #select(selected) {
      this.#serial += 1;
      this.#set({ selected });
      if (selected.length) return;
      // The frame may have no map, and the shop's form must not keep another event's seats.
      queueMicrotask(() => this.#reported && this.#announce({
        ...JSON.parse(this.#reported), seat_ids: [], seats: [], amount: 0, orphans: [],
        shifted: null,
      }));
    }

    /** @param {Partial<import("./frame.js").Settings>} change */
    #set(change) {
      Object.assign(this.#settings, change);
      // Properties that are set together arrive together.
      queueMicrotask(() => this.#send());
    }

    #send() {
      this.#port?.postMessage({
        ...this.#settings, serial: this.#serial, event: this.event, max: this.max,
        mayStream: [...maps].indexOf(this) < streamsMax, windowHeight: innerHeight,
      });
    }

    /** Shows the element's own content instead of a frame. */
    #unload() {
      this.#loading.abort();
      this.#port?.close();
      this.#port = undefined;
      this.#root.replaceChildren(document.createElement("slot"));
    }

    #load(patienceMs = firstPatienceMs) {
      this.#unload();
      if (!this.event) return;
      const { signal } = this.#loading = new AbortController();
      const language = encodeURIComponent(this.closest("[lang]")?.getAttribute("lang") ?? "");
      const frame = Object.assign(document.createElement("iframe"),
        { src: `${origin}/pages/buyer/frame.html?lang=${language}`, hidden: true });
      // Otherwise the map would follow a dark system in a page that is always light.
      const hasScheme = getComputedStyle(this).colorScheme !== "normal"
        || document.querySelector("meta[name=color-scheme]");
      if (!hasScheme) frame.style.colorScheme = "light";
      const timer = setTimeout(() => {
        if (signal.aborted) return;
        this.#load(Math.min(patienceMs * 2, patienceMsMax));
        this.#fail({ code: "frame_unavailable",
          detail: `${origin} doesn't answer, or its cors_origins lacks ${location.origin}.` });
      }, patienceMs);
      addEventListener("message", ({ source, origin: sender, ports: [port] }) => {
        if (source !== frame.contentWindow || sender !== origin || !port) return;
        clearTimeout(timer);
        this.#root.querySelector("slot")?.remove();
        frame.hidden = false;
        this.#port = port;
        port.onmessage = ({ data }) => signal.aborted || this.#take(data, frame);
        this.#send();
      }, { signal });
      this.#root.append(frame);
    }

    /** @param {import("./frame.js").Report} report @param {HTMLIFrameElement} frame */
    #take({ title, height, isReady, error, selection, serial }, frame) {
      if (title) frame.title = title;
      if (height) frame.style.height = `${height}px`;
      if (isReady) this.dispatchEvent(new Event("ready"));
      if (error) this.#fail(error);
      if (!selection || serial !== this.#serial) return;
      this.#settings.selected = [...selection.seat_ids];
      this.#announce(selection);
    }

    /** @param {NonNullable<import("./frame.js").Report["selection"]>} selection */
    #announce(selection) {
      const before = this.#reported;
      this.#reported = selection.seats.length ? JSON.stringify({ ...selection, lost: [] }) : "";
      if (this.#reported === before && !selection.lost.length) return;
      this.dispatchEvent(new CustomEvent("change", { detail: selection, bubbles: true }));
    }

    /** @param {{code: string, detail: string}} error */
    #fail(error) {
      console.warn(`<holdfast-seats>: ${error.code}: ${error.detail}`);
      this.dispatchEvent(new CustomEvent("error", { detail: error }));
    }
  }

  if (!customElements.get("holdfast-seats")) customElements.define("holdfast-seats", SeatsElement);
}
