// Defines <holdfast-seats> in a shop's own page. The element keeps the shop's settings, passes them
// to frame.js in a frame, and turns that frame's reports into events. It imports nothing, so that
// it works as a plain script and as a module. It has only the syntax of 2016, so that every browser
// with custom elements can at least say that it is too old. Members with an underscore are private.
"use strict";
{
  // A module has no `currentScript`, and a plain script can't mention `import.meta`.
  const script = /** @type {HTMLScriptElement | null} */ (document.currentScript);
  const [address] = script ? [script.src]
    : String(new Error().stack).match(/https?:\/\/[^/]+/) || [location.href];
  const { origin } = new URL(address);
  /** Browsers don't say that a frame has failed, so silence counts as failure. */
  const firstPatienceMs = 10000, patienceMsMax = 80000;
  /** Over HTTP/1.1, browsers open six connections to a server, and each stream occupies one. */
  const streamsMax = 3;
  /** No event tells of a change of colours, as when a shop switches to its dark theme. */
  const coloursEveryMs = 500;
  /** @type {Set<SeatsElement>} The maps of this page, oldest first. */
  const maps = new Set();
  const looks = `:host { display: block; } :host([hidden]), [hidden] { display: none; }
    iframe { width: 100%; height: 30rem; max-height: 100%; border: 0; border-radius: inherit;
      vertical-align: top; background: Canvas; }`;

  /** @param {() => unknown} work */
  const soon = (work) => Promise.resolve().then(work);

  /** @param {Iterable<string> | null | undefined} ids */
  const listOf = (ids) => {
    if (typeof ids === "string") throw new TypeError("<holdfast-seats> needs a list of seat ids");
    return Array.from(ids || [], String);
  };

  /**
   * The background colours of an element and its ancestors, from back to front.
   * @param {Element | undefined} element @returns {string[]}
   */
  const backgroundsOf = (element) => (!element ? [] : backgroundsOf(element.assignedSlot
    || element.parentElement || /** @type {ShadowRoot} */ (element.getRootNode()).host)
    .concat(getComputedStyle(element).backgroundColor));

  class SeatsElement extends HTMLElement {
    static get observedAttributes() { return ["event", "lang", "max", "token", "code"]; }

    constructor() {
      super();
      this._root = this.attachShadow({ mode: "open" });
      /** @type {Pick<import("./frame.js").Settings, "token" | "code" | "selected" | "mine">} */
      this._settings = { token: "", code: "", selected: [], mine: [] };
      /** Counts the shop's selections, so that a late report can't undo a newer one. */
      this._serial = 0;
      /** The latest `change`, or nothing if that had no seats. */
      this._reported = "";
      /** @type {import("./theme.js").ShopColours | undefined} */
      this._colours = undefined;
      /** @type {MessagePort | undefined} */
      this._port = undefined;
      this._stopLoading = () => {};
      if (!this._root.adoptedStyleSheets) return;
      const sheet = new CSSStyleSheet();
      sheet.replaceSync(looks);
      this._root.adoptedStyleSheets = [sheet];
    }

    get event() { return this.getAttribute("event") || ""; }
    set event(id) { this.setAttribute("event", id || ""); }
    get max() { return Number(String(this.getAttribute("max")).match(/^\d+$/) || 10); }
    set max(count) { this.setAttribute("max", String(count)); }
    get token() { return this._settings.token; }
    set token(token) { this._set({ token: token || "" }); }
    get code() { return this._settings.code; }
    set code(code) { this._set({ code: code || "" }); }
    get mine() { return [...this._settings.mine]; }
    set mine(ids) { this._set({ mine: listOf(ids) }); }
    get selected() { return [...this._settings.selected]; }
    set selected(ids) { this._select(listOf(ids)); }

    connectedCallback() {
      // Values that were set before this script had loaded hide the accessors.
      for (const name of ["event", "max", ...Object.keys(this._settings)]) {
        const early = Object.getOwnPropertyDescriptor(this, name);
        if (early && Reflect.deleteProperty(this, name)) Reflect.set(this, name, early.value);
      }
      maps.add(this);
      this._load();
    }

    disconnectedCallback() {
      maps.delete(this);
      this._unload();
      for (const map of maps) map._send();
    }

    /** @param {string} name @param {string | null} old @param {string | null} value */
    attributeChangedCallback(name, old, value) {
      if (old === value) return;
      if (name === "event" && old) this._select([]);
      if (name === "token" || name === "code") this._set({ [name]: value || "" });
      else if (name === "max") this._send();
      else if (maps.has(this)) this._load();
    }

    /** @param {string[]} selected */
    _select(selected) {
      this._serial += 1;
      this._set({ selected });
      if (selected.length) return;
      // The frame may have no map, and the shop's form must not keep another event's seats.
      soon(() => this._reported && this._announce(Object.assign(JSON.parse(this._reported),
        { seat_ids: [], seats: [], amount: 0, orphans: [], shifted: null })));
    }

    /** @param {Partial<import("./frame.js").Settings>} change */
    _set(change) {
      Object.assign(this._settings, change);
      // Properties that are set together arrive together.
      soon(() => this._send());
    }

    _send() {
      if (!this._port) return;
      this._port.postMessage(Object.assign({
        serial: this._serial, event: this.event, max: this.max,
        mayStream: [...maps].indexOf(this) < streamsMax, windowHeight: innerHeight,
        colours: this._colours,
      }, this._settings));
    }

    /** @param {HTMLIFrameElement} frame */
    _readColours(frame) {
      const { colorScheme, color, accentColor } = getComputedStyle(this);
      // Otherwise the map would follow a dark system in a page that is always light.
      const hasScheme = colorScheme !== "normal"
        || document.querySelector("meta[name=color-scheme]");
      frame.style.colorScheme = hasScheme ? "" : "light";
      // The frame's own background is the browser's, which shows if the page has none.
      const backgrounds = [getComputedStyle(frame).backgroundColor, ...backgroundsOf(this)];
      const colours = { backgrounds, text: color, accent: accentColor };
      if (JSON.stringify(colours) === JSON.stringify(this._colours)) return;
      this._colours = colours;
      this._send();
    }

    /** Shows the element's own content instead of a frame. */
    _unload() {
      this._stopLoading();
      if (this._port) this._port.close();
      this._port = undefined;
      this._root.textContent = "";
      this._root.append(document.createElement("slot"));
    }

    _load(patienceMs = firstPatienceMs) {
      this._unload();
      if (!this.event) return;
      const marked = this.closest("[lang]");
      const language = encodeURIComponent((marked && marked.getAttribute("lang")) || "");
      const frame = Object.assign(document.createElement("iframe"),
        { src: `${origin}/pages/buyer/frame.html?lang=${language}`, hidden: true });
      const watcher = setInterval(() => this._readColours(frame), coloursEveryMs);
      const timer = setTimeout(() => {
        this._load(Math.min(patienceMs * 2, patienceMsMax));
        this._fail({ code: "frame_unavailable",
          detail: `${origin} doesn't answer, or its cors_origins lacks ${location.origin}.` });
      }, patienceMs);
      const greet = (/** @type {MessageEvent} */ { source, origin: sender, data, ports }) => {
        if (source !== frame.contentWindow || sender !== origin) return;
        if (data.tooOld) this._refuseBrowser(data.tooOld);
        if (!ports.length) return;
        clearTimeout(timer);
        for (const slot of this._root.querySelectorAll("slot")) slot.remove();
        this._readColours(frame);
        frame.hidden = false;
        const port = this._port = ports[0];
        port.onmessage = (message) => port === this._port && this._take(message.data, frame);
        this._send();
      };
      addEventListener("message", greet);
      this._stopLoading = () => {
        clearTimeout(timer);
        clearInterval(watcher);
        removeEventListener("message", greet);
      };
      this._root.append(frame);
    }

    /** @param {string} text from browser.js, in the buyer's language */
    _refuseBrowser(text) {
      this._unload();
      const note = Object.assign(document.createElement("p"), { textContent: text });
      note.setAttribute("role", "alert");
      this._root.prepend(note);
      this._fail({ code: "unsupported_browser", detail: `${navigator.userAgent} is too old.` });
    }

    /** @param {import("./frame.js").Report} report @param {HTMLIFrameElement} frame */
    _take({ title, height, isReady, error, selection, serial }, frame) {
      if (title) frame.title = title;
      if (height) frame.style.height = `${height}px`;
      if (isReady) this.dispatchEvent(new Event("ready"));
      if (error) this._fail(error);
      if (!selection || serial !== this._serial) return;
      this._settings.selected = [...selection.seat_ids];
      this._announce(selection);
    }

    /** @param {NonNullable<import("./frame.js").Report["selection"]>} selection */
    _announce(selection) {
      const before = this._reported;
      this._reported = selection.seats.length
        ? JSON.stringify(Object.assign({}, selection, { lost: [] })) : "";
      if (this._reported === before && !selection.lost.length) return;
      this.dispatchEvent(new CustomEvent("change", { detail: selection, bubbles: true }));
    }

    /** @param {{code: string, detail: string}} error */
    _fail(error) {
      console.warn(`<holdfast-seats>: ${error.code}: ${error.detail}`);
      this.dispatchEvent(new CustomEvent("error", { detail: error }));
    }
  }

  if (!customElements.get("holdfast-seats")) customElements.define("holdfast-seats", SeatsElement);
}
