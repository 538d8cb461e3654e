// The switch for the page's language. It reloads the page, which loses nothing.
import { make } from "../common/dom.js";
import { keepLanguage } from "./memory.js";
import { prepareLanguage } from "./offline.js";
import { alertBox } from "./trouble.js";
import { language, words } from "./words.js";

const names = { de: "Deutsch", en: "English", es: "Español", fr: "Français", it: "Italiano" };

export function languageSwitch() {
  const { box, tell } = alertBox();
  /** @param {string} lang */
  const choose = (lang) => prepareLanguage(lang).then(() => {
    keepLanguage(lang);
    location.reload();
  }, () => tell(words.noAnswer));
  return make("div.languages", { role: "group", "aria-label": words.language },
    Object.entries(names).map(([lang, name]) => make("button.plain", {
      type: "button", lang, "aria-pressed": lang === language, onclick: () => choose(lang),
    }, name)), box);
}
