// The reader's language: what is written, and how numbers, money and times look in it.
import { listedDay, localTime, startOf } from "../common/times.js";

// language.js has chosen the language, and is loading its strings. Staff pages are in English.
export const language = document.documentElement.lang;
export const words = (await import(`./strings.${language}.js`)).default;

// British dates and German numbers: as the browser is set, if that is the page's language.
export const locale = navigator.languages.find((tag) => tag.startsWith(language)) ?? language;

// Formats are slow to make, and the map writes hundreds of prices in a frame.
const formats = new Map();
function format(options) {
  const key = JSON.stringify(options);
  if (!formats.has(key)) formats.set(key, new Intl.NumberFormat(locale, options));
  return formats.get(key);
}

// The API counts in the minor units of ISO 4217, which gives two decimals to all other currencies.
// Browsers can't be asked, because they know the decimals in everyday use: none for the forint,
// where ISO 4217 has two. try_money.py in Tests/EndToEnd compares this table with Money.swift.
const decimalsByCurrency = {
  BIF: 0, CLP: 0, DJF: 0, GNF: 0, ISK: 0, JPY: 0, KMF: 0, KRW: 0, PYG: 0, RWF: 0, UGX: 0, UYI: 0,
  VND: 0, VUV: 0, XAF: 0, XOF: 0, XPF: 0, BHD: 3, IQD: 3, JOD: 3, KWD: 3, LYD: 3, OMR: 3, TND: 3,
  CLF: 4, UYW: 4,
};

export const decimalsOf = (currency) => decimalsByCurrency[currency] ?? 2;

/** Prices are whole numbers in the currency's minor unit: 4500 is €45, in yen ¥4,500. */
export function money(amount, currency) {
  const decimals = decimalsOf(currency);
  const value = amount / 10 ** decimals;
  const shown = Number.isInteger(value) ? 0 : decimals;
  return format({
    style: "currency", currency, minimumFractionDigits: shown, maximumFractionDigits: shown,
  }).format(value);
}

/** A price as buyers read it, which is “Free” rather than “€0”. */
export const priceText = (amount, currency) =>
  (amount === 0 ? words.freeOfCharge : money(amount, currency));

/** The lowest of several prices. */
export function priceFrom(prices, currency) {
  const [lowest, highest] = [Math.min(...prices), Math.max(...prices)];
  if (lowest === highest) return priceText(lowest, currency);
  return lowest === 0 ? `${words.freeOfCharge} – ${money(highest, currency)}`
    : words.from(money(lowest, currency));
}

const plain = format({});
export const number = (value) => plain.format(value);

/**
 * A wait in whole minutes or hours, and never less than a minute.
 * @param {number} seconds
 */
export function duration(seconds) {
  const minutes = Math.max(1, Math.round(seconds / 60));
  const [unit, count] = minutes < 120 ? ["minute", minutes] : ["hour", Math.round(minutes / 60)];
  return format({ style: "unit", unit, unitDisplay: "long" }).format(count);
}

const hourMs = 3_600_000;

const day = (span) => localTime(span, locale, {
  weekday: "long", day: "numeric", month: "long", year: "numeric", hour: "numeric",
  // A span that passes midnight names the zone twice.
  minute: "2-digit", timeZoneName: span.until ? "short" : "long",
});

/** When an event begins and, if it has an end, when it ends. */
export const showTime = (show) => day({ ...startOf(show), until: show.ends_at });

const listedTime = { ...listedDay, hour: "numeric", minute: "2-digit" };
const shortDay = (span) => localTime(span, locale, { ...listedTime, timeZoneName: "short" });

/** When an event begins, as every list writes it. */
export const shortTime = (show) => shortDay(startOf(show));

const marks = /[\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069]/g;
const fromTheRight = /[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc]/;

/**
 * A name as a part of a sentence: it must not turn round what stands beside it, or row 12, seat 24
 * reads as row 21, seat 42.
 */
export function alone(name) {
  const text = name.replace(marks, "");
  return fromTheRight.test(text) ? `\u2068${text}\u2069` : text;
}

/**
 * Whether seats can be bought at that time, or why not. If the organizer has set no end, the page
 * gives latecomers an hour.
 * @param {{starts_at: string, status?: string, listed?: boolean, ends_at?: string | null,
 *   on_sale_at?: string | null, off_sale_at?: string | null}} event
 * @param {number} now
 * @returns {"onSale" | "draft" | "coming" | "paused" | "ended" | "past" | "cancelled"}
 */
export function saleState(event, now) {
  const { status, listed, on_sale_at: from, off_sale_at: until, ends_at: end } = event;
  const start = Date.parse(event.starts_at);
  const closing = until || end ? Date.parse(until ?? end) : start + hourMs;
  if (status === "cancelled") return status;
  if (now > (end ? Date.parse(end) : Math.max(start + 6 * hourMs, closing))) return "past";
  if (status === "paused" && listed === false) return "draft";
  if (status === "ended" || closing < now) return "ended";
  if (status === "paused") return status;
  return from && Date.parse(from) > now ? "coming" : "onSale";
}

/** @param {{on_sale_at?: string | null, time_zone?: string | null}} event */
export const onSaleFrom = ({ on_sale_at: from, time_zone: zone }, isShort = false) =>
  words.onSaleFrom(isShort ? shortDay({ from, zone }) : day({ from, zone }));

/** The buyer's own deadlines are on the buyer's own clock. */
export const clockTime = (time) =>
  new Intl.DateTimeFormat(locale, { timeStyle: "short" }).format(new Date(time));

export const deadline = (/** @type {string} */ time) =>
  new Date(time).toLocaleString(locale, listedTime);
