// Alle Wörter der Seite für Käufer auf Deutsch. Funktionen bekommen, was einzusetzen ist.
const seats = (count) => (count === 1 ? "1 Platz" : `${count} Plätze`);
const duration = (seconds) => (seconds < 90 ? `${Math.ceil(seconds)} Sekunden`
  : `${Math.round(seconds / 60)} Minuten`);
const notCharged = "Es wurde nichts abgebucht, und Ihre Plätze sind weiterhin reserviert.";

export default {
  title: "Tickets",
  // Veranstaltungen
  events: "Programm",
  search: "Veranstaltung suchen",
  noEvents: "Zu Ihrer Suche gibt es keine Veranstaltung.",
  nothingOn: "Zurzeit gibt es keine Veranstaltungen.",
  more: "Weitere Veranstaltungen",
  from: (price) => `ab ${price}`,
  toBasket: (event) => `${event}: zum Warenkorb`,
  toTicket: (event) => `${event}: Ticket anzeigen`,
  back: "‹ Alle Veranstaltungen",
  // Eine Veranstaltung
  onSaleFrom: (time) => `Vorverkauf ab ${time}.`,
  presale: (name) => `Vorverkauf: ${name}`,
  presaleUnknown: "Dieser Vorverkaufslink ist ungültig oder unvollständig.",
  beginsIn: "Der Vorverkauf startet in",
  paused: "Der Verkauf ist unterbrochen. Sobald es weitergeht, sehen Sie es hier.",
  ended: "Der Verkauf ist beendet.",
  notOnSale: "Diese Plätze sind zurzeit nicht im Verkauf.",
  past: "Diese Veranstaltung ist vorbei.",
  cancelled: "Diese Veranstaltung wurde abgesagt. Wenn Sie bezahlt haben, bekommen Sie Ihr Geld "
    + "zurück.",
  // Auswahl
  chooseForMe: "Beste Plätze",
  howMany: "Wie viele Plätze?",
  fewer: "Ein Platz weniger",
  moreSeats: "Ein Platz mehr",
  wishes: "Preis, Bereich und mehr",
  where: "Bereich",
  anywhere: "Alle Bereiche",
  priceMax: "Höchstpreis pro Platz",
  anyPrice: "Alle Preise",
  together: "Plätze nebeneinander",
  accessible: "Ein Rollstuhlplatz, mit Begleitplätzen daneben",
  find: (count) => (count === 1 ? "Besten Platz reservieren"
    : `Die besten ${seats(count)} reservieren`),
  noRisk: "Sie sehen den Gesamtpreis, bevor Sie bezahlen.",
  loading: "Plätze werden geladen …",
  chooseYourself: "Plätze selbst wählen",
  chooseOnMap: "Plätze im Saalplan wählen",
  addSeats: "Weitere Plätze wählen",
  touchHint: "Tippen Sie zum Vergrößern und dann auf Ihre Plätze.",
  mouseHint: (key) => `Klicken Sie auf Ihre Plätze. Zoomen: ${key} + Mausrad.`,
  controlKey: "Strg",
  notAPlan: "Dies ist kein Saalplan. Die Blöcke zeigen nicht, wo die Bereiche liegen.",
  blocksLabel: "Plätze nach Bereichen. "
    + "In der Liste darunter finden Sie dieselben Plätze als Schaltflächen.",
  mapLabel: "Saalplan. In der Liste darunter finden Sie dieselben Plätze als Schaltflächen.",
  zoomIn: "Vergrößern",
  zoomOut: "Verkleinern",
  wholeHall: "Alle Plätze zeigen",
  list: "Aus einer Liste wählen",
  free: (count) => `${count} frei`,
  soldOut: "ausverkauft",
  row: (row) => `Reihe ${row}`,
  seat: (section, row, seat) =>
    (row === undefined ? `${section}, Platz ${seat}` : `${section}, Reihe ${row}, Platz ${seat}`),
  standingHere: "Stehplätze wählen",
  states: ["frei", "in einem anderen Warenkorb", "vergeben", "nicht im Verkauf"],
  isYours: "Ihr Platz",
  isChosen: "ausgewählt",
  legendHeld: "in einem anderen Warenkorb",
  legendTaken: "vergeben",
  legendChosen: "ausgewählt",
  legendAccessible: "Rollstuhlplatz",
  yourChoice: "Ihre Auswahl",
  removeSeat: (seat) => `${seat} entfernen`,
  hold: (count, price) => `${seats(count)} reservieren · ${price}`,
  add: (count, price) => `${seats(count)} hinzufügen · ${price}`,
  seatsMax: (count) => `Sie können bis zu ${seats(count)} auf einmal kaufen. Wenn Sie mehr `
    + "brauchen, bezahlen Sie bitte zuerst diese.",
  seatsPerBuyer: (count) => `Pro Person gibt es höchstens ${seats(count)}.`,
  tooMany: "Sie haben die Höchstzahl an Plätzen pro Person für diese Veranstaltung erreicht.",
  // Jemand war schneller
  lost: (names) => `Leider war jemand schneller. Nicht mehr frei: ${names}.`,
  nearest: (names) => `Die nächsten freien Plätze zum selben Preis: ${names}.`,
  takeNearest: (count, price) => `Stattdessen ${seats(count)} reservieren · ${price}`,
  noneNear: "Zu diesem Preis ist nichts mehr frei. Bitte wählen Sie neu.",
  fewLeft: (count) => (count
    ? `So viele Plätze nebeneinander gibt es nicht mehr. Insgesamt noch frei: ${count}.`
    : "Keine passenden Plätze frei. Bitte wählen Sie einen anderen Preis oder Bereich."),
  allTaken: "Zurzeit ausverkauft. Zurückgegebene Plätze erscheinen sofort hier.",
  noCompanions: "Es gibt keinen Rollstuhlplatz mit so vielen Plätzen daneben. Versuchen Sie es "
    + "mit weniger Plätzen, einem anderen Preis oder Bereich.",
  takeApart: "Getrennte Plätze nah beieinander reservieren",
  // Der Warenkorb
  basket: "Ihre Plätze",
  heldFor: "Zeit zum Bezahlen:",
  timeLeft: (minutes) =>
    `Sie haben noch ${minutes === 1 ? "1 Minute" : `${minutes} Minuten`}, um zu bezahlen`,
  total: "Summe",
  totalFor: (count) => `Summe für ${seats(count)}`,
  ticketType: (seat) => `Ticketart für ${seat}`,
  holder: "Name und E-Mail (optional)",
  holderName: "Name",
  holderEmail: "E-Mail",
  holderHint: "Ihr Name steht auf dem Ticket. Tickets werden nicht per E-Mail verschickt, aber "
    + "Sie erhalten eventuell einen Zahlungsbeleg.",
  emailInvalid: "Bitte prüfen Sie Ihre E-Mail-Adresse oder lassen Sie das Feld leer.",
  extend: "Ich brauche mehr Zeit",
  extended: "Sie haben jetzt mehr Zeit zum Bezahlen.",
  drop: "Plätze freigeben",
  dropped: "Ihre Plätze wurden freigegeben.",
  expired: "Die Zeit ist abgelaufen, und Ihre Plätze wurden freigegeben. Sie können versuchen, sie "
    + "noch einmal zu reservieren.",
  held: (count) => `${seats(count)} für Sie reserviert.`,
  // Bezahlen
  payWith: "Bezahlen mit",
  cards: {
    tok_visa: "Testkarte",
    tok_3ds: "Testkarte mit Freigabe durch die Bank",
    tok_slow_8000: "Testkarte mit langsamer Bank",
    tok_declined: "Testkarte, die abgelehnt wird",
  },
  pay: (price) => `${price} bezahlen`,
  book: "Kostenlos buchen",
  formLoading: "Zahlungsformular wird geladen …",
  formFailed: "Das Zahlungsformular ist gerade nicht verfügbar. Ihre Plätze sind weiterhin "
    + "reserviert. Falls Sie einen Werbeblocker nutzen, schalten Sie ihn hier bitte aus.",
  paying: "Ihre Zahlung wird bearbeitet …",
  payingHint: "Ihre Plätze sind sicher. Auch wenn Sie die Seite neu laden oder schließen, wird "
    + "nichts doppelt abgebucht.",
  bankAsks: "Bitte geben Sie die Zahlung frei",
  bankHint: "Ihre Bank oder Ihr Zahlungsdienst bittet Sie um eine Bestätigung. Ihre Plätze bleiben "
    + "so lange reserviert.",
  toBank: "Zahlung freigeben",
  payInWindow: "Sie bezahlen in einem sicheren Fenster von Razorpay.",
  inWindow: "Schließen Sie die Zahlung im Fenster von Razorpay ab",
  windowHint: (time) => `Ihre Plätze sind bis ${time} reserviert. Wenn Sie bis dahin nicht `
    + "bezahlen, werden sie freigegeben.",
  openWindow: "Zahlungsfenster öffnen",
  declined: `Die Zahlung wurde abgelehnt. ${notCharged} Bitte versuchen Sie es mit einer anderen `
    + "Karte.",
  reasons: {
    insufficient_funds: "Die Zahlung wurde abgelehnt, weil die Karte nicht ausreichend gedeckt "
      + `ist. ${notCharged} Bitte versuchen Sie es mit einer anderen Karte.`,
    expired_card: `Diese Karte ist abgelaufen. ${notCharged} Bitte versuchen Sie es mit einer `
      + "anderen Karte.",
    authentication_failed: `Die Zahlung wurde nicht freigegeben. ${notCharged} Bitte versuchen Sie `
      + "es noch einmal oder mit einer anderen Karte.",
    try_again: `Ihre Bank konnte die Zahlung nicht ausführen. ${notCharged} Bitte versuchen Sie es `
      + "gleich noch einmal.",
  },
  refused: "Leider können wir diese Zahlung nicht annehmen. Das liegt an uns, nicht an Ihrer "
    + `Karte. ${notCharged} Bitte versuchen Sie es später noch einmal.`,
  paidElsewhere: "Vielen Dank. Wenn Ihre Zahlung geklappt hat, finden Sie Ihr Ticket in dem "
    + "Browser, in dem Sie Ihre Plätze ausgewählt haben. Bitte kehren Sie dorthin zurück.",
  // Der Warteraum
  room: "Der Andrang ist groß",
  roomHint: "Stellen Sie sich an. Wir lassen Sie herein, sobald Sie an der Reihe sind. Jeder ist "
    + "einmal dran.",
  join: "Anstellen",
  inLine: "Sie sind in der Warteschlange",
  ahead: (count) => (count === "0" ? "Sie sind als Nächstes dran"
    : count === "1" ? "1 Person ist vor Ihnen" : `${count} Personen sind vor Ihnen`),
  wait: (least, most) => `Voraussichtliche Wartezeit: ${duration(least)} bis ${duration(most)}.`,
  waitUnknown: "Die Wartezeit lässt sich noch nicht abschätzen.",
  safe: "Sie behalten Ihren Platz in der Schlange, auch wenn Sie die Seite neu laden oder "
    + "schließen.",
  linePaused: "Die Warteschlange steht gerade still.",
  lineSoldOut: "Zurzeit sind alle Plätze vergeben. Wird einer frei, kann ihn der Nächste in der "
    + "Schlange kaufen.",
  lobby: "Der Vorverkauf hat noch nicht begonnen. Zum Start wird die Reihenfolge ausgelost. Es ist "
    + "egal, wer zuerst da war.",
  turn: "Sie sind dran",
  yourTurn: (time) => `Sie sind dran. Reservieren Sie Ihre Plätze bis ${time}.`,
  turnOver: "Ihre Zeit ist um, und jeder ist nur einmal dran. Plätze, die Sie schon reserviert "
    + "haben, können Sie noch bezahlen.",
  // Das Ticket
  ticket: "Ihr Ticket",
  paid: "Bezahlt",
  order: "Bestellung",
  orderPending: "Ihre Zahlung wird noch bearbeitet. Sobald sie abgeschlossen ist, sehen Sie es "
    + "hier.",
  orderCancelled: "Diese Bestellung wurde storniert.",
  exchanged: "Ihre Plätze wurden umgetauscht. Hier sind Ihre neuen Plätze.",
  partlyExchanged: "Ein Teil Ihrer Plätze wurde umgetauscht. Die neuen Plätze stehen unten in "
    + "einer eigenen Bestellung.",
  exchangedAway: "Die Plätze dieser Bestellung wurden umgetauscht, daher gilt sie nicht mehr am "
    + "Einlass. Bitte fragen Sie an der Kasse nach den neuen Plätzen.",
  restCancelled: "Diese Plätze wurden zurückgegeben. Die umgetauschten Plätze sind nicht "
    + "betroffen.",
  toNewSeats: "Aktuelle Plätze anzeigen",
  orderFailed: "Diese Bestellung wurde nicht bezahlt.",
  atTheDoor: "Zeigen Sie dieses Ticket am Einlass, auf dem Handy oder ausgedruckt. In diesem "
    + "Browser finden Sie es unter „Alle Veranstaltungen“ wieder.",
  print: "Drucken",
  // Wenn etwas nicht klappt
  tooFast: "Gerade ist sehr viel los. Bitte versuchen Sie es gleich noch einmal.",
  noAnswer: "Wir erreichen den Ticketshop gerade nicht. Es geht nichts verloren. Bitte "
    + "versuchen Sie es noch einmal.",
  again: "Noch einmal versuchen",
  notFound: "Diese Seite gibt es nicht. Vielleicht ist die Adresse unvollständig.",
  failed: (detail) => `Das hat leider nicht geklappt: ${detail}`,
};
