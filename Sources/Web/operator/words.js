// The page's language, its words, and how it writes numbers and times.

import { listedDay, localTime } from "../common/times.js";

const wanted = new URLSearchParams(location.search).get("lang") ?? navigator.language;
const language = wanted.startsWith("de") ? "de" : "en";
/** With its country, if the browser says one: it decides how dates look. */
const locale = navigator.language.startsWith(language) ? navigator.language : language;
export const { words } = await import(`./strings.${language}.js`);

/** Fills in what index.html only names. */
export function fillIn(page) {
  page.documentElement.lang = language;
  page.title = `Holdfast: ${words.operator}`;
  for (const element of page.querySelectorAll("[data-text]")) {
    element.textContent = words[element.dataset.text];
  }
  const other = page.getElementById("language");
  if (language === "de") {
    Object.assign(other, { textContent: "English", lang: "en", hreflang: "en", href: "?lang=en" });
  }
  const group = new URLSearchParams(location.search).get("group");
  if (group) other.search += `&group=${Number(group)}`;
}

export const number = (value, digits = 0) =>
  value.toLocaleString(locale, { maximumFractionDigits: digits });

export const clock = (at) => new Date(at).toLocaleTimeString(locale, { hour12: false });
export const shortClock = (at) =>
  new Date(at).toLocaleTimeString(locale, { timeStyle: "short", hourCycle: "h23" });
const day = (at) => new Date(at).toLocaleDateString(locale, { dateStyle: "medium" });
export const moment = (at) => `${day(at)}, ${clock(at)}`;

/** When an event begins, at its venue. */
export const showTime = ({ starts_at: from, time_zone: zone }) => localTime({ from, zone }, locale,
  { ...listedDay, hour: "2-digit", minute: "2-digit", hourCycle: "h23", timeZoneName: "short" });

/** 4 min, 1.2 s, 350 ms */
export const duration = (seconds) =>
  (seconds >= 120 ? `${number(seconds / 60)} min`
    : seconds >= 1 ? `${number(seconds, 1)} s` : `${number(seconds * 1000)} ms`);

export const gigabytes = (bytes) => `${number(bytes / 1e9, bytes < 1e10 ? 1 : 0)}\u00a0GB`;
