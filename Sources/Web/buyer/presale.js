// A presale, which buyers reach by its code or a link: #event/evt_…/presale/NAME/CODE. The API
// calls it an allotment, and its seats look blocked to everybody else.
import { call, pause, Refusal } from "../common/api.js";
import { make, onEnter } from "../common/dom.js";
import { draftOf, keepDraft } from "./memory.js";
import { AllotmentSeats } from "./seats.js";
import { alertBox, button, Explained } from "./trouble.js";
import { words } from "./words.js";

const reloadEveryMs = 3_000;

/** The fields that a hold needs for the presale in the address, if there is one. */
export function linkedPresale() {
  const [kind, allotment, code] = location.hash.split("/").slice(2).map(decodeURIComponent);
  return kind === "presale" && code ? { allotment, code } : undefined;
}

/** @param {string} play @param {string} code */
export const keepCode = (play, code) => keepDraft(`${play}/code`, code);

/**
 * A field that leads from a code to its presale's link.
 * @param {string} event @param {string} play whose dates share the code that was last typed or used
 */
export function codeForm(event, play) {
  const input = /** @type {HTMLInputElement} */ (make("input",
    { autocomplete: "off", autocapitalize: "characters", spellcheck: false, maxLength: 100 }));
  input.value = draftOf(`${play}/code`) ?? "";
  input.oninput = () => keepCode(play, input.value);
  const { box, tell } = alertBox();
  const use = button(words.useCode, async () => {
    const code = encodeURIComponent(input.value.trim());
    const path = `/events/${event}/seatmap?include=availability&code=${code}`;
    const map = code && await call("GET", path).then(({ body }) => body, (error) => {
      if (!(error instanceof Refusal) || ![400, 403, 422].includes(error.status)) throw error;
    });
    if (!map?.allotment) throw new Explained(words.codeUnknown);
    location.hash = `#event/${event}/presale/${encodeURIComponent(map.allotment)}/${code}`;
  }, tell);
  onEnter(input, () => use.click());
  return make("details.holder.presale", { open: Boolean(input.value) },
    make("summary", {}, words.haveCode), make("label", {}, words.presaleCode, input), box, use);
}

/** The hall with only the presale's seats free. */
export class PresaleSeats extends AllotmentSeats {
  /** @param {AbortSignal} signal @param {boolean} [isNewest] */
  async load(signal, isNewest) {
    await super.load(signal, isNewest).catch((error) => {
      throw error.code === "forbidden" ? new Explained(words.presaleUnknown) : error;
    });
  }

  /**
   * The stream knows only the public map, so this reads the seats again and again.
   * @param {(what: string) => void} tell @param {AbortSignal} signal
   */
  async follow(tell, signal) {
    for (await pause(reloadEveryMs); !signal.aborted; await pause(reloadEveryMs)) {
      if (!document.hidden) await this.load(signal).then(() => tell("seats"), () => {});
    }
  }
}
