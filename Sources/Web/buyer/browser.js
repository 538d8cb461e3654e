// Tells buyers if their browser is too old: see "Browsers" in BuyersPage.md. Such a browser may not
// even parse the modules, so this script has its own texts, and only the syntax of ES5.
(function () {
  "use strict";
  // By MDN's browser-compat-data, these came with Safari 16.4, Chrome 111 and Firefox 121.
  if ("adoptedStyleSheets" in document && CSS.supports("color", "color-mix(in srgb, red, red)")
    && CSS.supports("selector(:has(a))")) return;
  /** @type {Record<string, string>} */
  var texts = {
    en: "This browser is too old for booking seats. Please update it, or use another device.",
    de: "Dieser Browser ist für die Buchung zu alt. Bitte aktualisieren Sie ihn oder nutzen Sie "
      + "ein anderes Gerät.",
    fr: "Ce navigateur est trop ancien pour réserver. Mettez-le à jour ou changez d’appareil.",
    es: "Este navegador es demasiado antiguo para reservar. Actualízalo o usa otro dispositivo.",
    it: "Questo browser è troppo vecchio per prenotare. Aggiornalo o usa un altro dispositivo."
  };
  var note = document.createElement("p");
  note.className = "alert";
  note.setAttribute("role", "alert");
  note.textContent = texts[document.documentElement.lang] || texts.en;
  // The page still starts, because it may be able to show a ticket. embed.js removes the map.
  if (window === parent) document.body.insertBefore(note, document.getElementById("main"));
  else parent.postMessage({ tooOld: note.textContent }, "*");
})();
