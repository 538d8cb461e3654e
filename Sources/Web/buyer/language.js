// Chooses the language, and starts loading its strings while the rest of the page is arriving.
// The buyer's choice, or the shop's for an embedded map, comes before the browser's settings.
"use strict";
{
  const languages = ["en", "de", "fr", "es", "it"];
  let chosen;
  try {
    chosen = window === top ? localStorage.getItem("holdfast/language")
      : new URLSearchParams(location.search).get("lang");
  } catch {
    // The browser blocks storage.
  }
  const language = [chosen ?? "", ...navigator.languages]
    .map((tag) => tag.slice(0, 2).toLowerCase()).find((tag) => languages.includes(tag)) ?? "en";
  document.documentElement.lang = language;
  import(`/pages/buyer/strings.${language}.js`);
}
