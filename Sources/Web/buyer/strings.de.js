// Alle Wörter der Seite für Käufer auf Deutsch. Funktionen bekommen, was einzusetzen ist.
const seats = (count) => (count === 1 ? "1 Platz" : `${count} Plätze`);
const notCharged = "Es wurde nichts abgebucht, und Ihre Plätze sind weiterhin reserviert.";

export default {
  title: "Tickets",
  language: "Sprache",
  soldBy: "Ticketverkauf:",
  terms: "AGB",
  privacy: "Datenschutz",
  acceptTerms: "Mit der Buchung akzeptieren Sie die AGB des Anbieters.",
  // Veranstaltungen
  events: "Programm",
  search: "Veranstaltung suchen",
  noEvents: "Zu Ihrer Suche gibt es keine Veranstaltung.",
  nothingOn: "Zurzeit gibt es keine Veranstaltungen.",
  someMissing: "Einige Veranstaltungen können gerade nicht angezeigt werden.",
  more: "Weitere Veranstaltungen",
  otherDates: "Weitere Termine",
  allDates: (count) => `Alle ${count} Termine`,
  from: (price) => `ab ${price}`,
  freeOfCharge: "Kostenlos",
  labels: {
    soldOut: "Ausverkauft",
    allHeld: "Zurzeit ausverkauft",
    allBlocked: "Zurzeit keine Plätze im Verkauf",
    paused: "Verkauf unterbrochen",
    ended: "Verkauf beendet",
    cancelled: "Abgesagt",
    refundOwed: "Erstattung offen",
    partlyRefunded: "Teilweise erstattet",
    past: "Vorbei",
    exchanged: "Umgetauscht",
  },
  yours: "Ihre Buchungen",
  yourWishes: "Ihre Wartelisten und Verlosungen",
  notPaidYet: "Noch nicht bezahlt",
  othersUnpaid: "Weitere Plätze, noch nicht bezahlt",
  toBasket: "Zum Warenkorb",
  toPayment: "Stand der Zahlung ansehen",
  toTicket: "Ticket anzeigen",
  notPaid: "Zahlung nicht abgeschlossen, keine Tickets",
  lapsed: "Diese Plätze sind nicht mehr für Sie reserviert",
  notValid: "Bestellung storniert",
  eventCancelled: "Veranstaltung abgesagt",
  back: "‹ Alle Veranstaltungen",
  // Eine Veranstaltung
  onSaleFrom: (time) => `Vorverkauf ab ${time}.`,
  presale: (name) => `Vorverkauf: ${name}`,
  presaleUnknown: "Dieser Vorverkaufslink ist ungültig oder unvollständig.",
  haveCode: "Haben Sie einen Vorverkaufscode?",
  presaleCode: "Vorverkaufscode",
  useCode: "Code einlösen",
  codeUnknown: "Dieser Code ist ungültig, oder sein Vorverkauf läuft gerade nicht.",
  readMore: "Weiterlesen",
  readLess: "Weniger anzeigen",
  beginsIn: "Der Vorverkauf startet in",
  draft: "Vorschau: Diese Veranstaltung ist noch nicht im Verkauf.",
  paused: "Der Verkauf ist unterbrochen. Sobald es weitergeht, sehen Sie es hier.",
  ended: "Der Verkauf ist beendet.",
  showMoved: (time) => `Die Veranstaltung wurde verschoben. Neuer Beginn: ${time}.`,
  showRenamed: (name) => `Die Veranstaltung heißt jetzt „${name}“.`,
  newAddress: (address) => `Neue Adresse: ${address}.`,
  newPrices: "Die Preise haben sich geändert. Bereits reservierte Plätze behalten ihren Preis.",
  checkNewDate: "Es wurde nichts gebucht oder bezahlt. "
    + "Bitte prüfen Sie den neuen Termin und bestätigen Sie erneut.",
  understood: "OK",
  notOnSale: "Diese Plätze sind zurzeit nicht im Verkauf.",
  past: "Diese Veranstaltung ist vorbei.",
  cancelled: "Diese Veranstaltung wurde abgesagt. Wenn Sie bezahlt haben, bekommen Sie Ihr Geld "
    + "zurück.",
  // Auswahl
  chooseForMe: "Beste Plätze",
  findInstead: "Stattdessen Bestplätze",
  howMany: "Wie viele Plätze?",
  fewer: "Ein Platz weniger",
  moreSeats: "Ein Platz mehr",
  wishes: "Preis, Bereich und mehr",
  where: "Bereich",
  anywhere: "Alle Bereiche",
  category: "Preiskategorie",
  anyCategory: "Alle Kategorien",
  priceMax: "Höchstpreis pro Platz",
  anyPrice: "Alle Preise",
  together: "Plätze nebeneinander",
  accessible: "Ein Rollstuhlplatz, mit Begleitplätzen daneben",
  find: (count) => (count === 1 ? "Besten Platz reservieren"
    : `Die besten ${seats(count)} reservieren`),
  upTo: (price) => `höchstens ${price}`,
  each: (price) => `${price} pro Platz.`,
  noRisk: "Sie sehen Ihre Plätze, bevor Sie buchen.",
  typesNext: "Danach sehen Sie Ihre Plätze und wählen die Ticketart.",
  noMatch: "Zurzeit passen keine Plätze. Wählen Sie weniger Plätze oder ändern Sie unten Ihre "
    + "Wünsche.",
  loading: "Plätze werden geladen …",
  chooseYourself: "Plätze selbst wählen",
  chooseOnMap: "Plätze im Saalplan wählen",
  addSeats: "Weitere Plätze wählen",
  touchHint: "Tippen Sie zum Vergrößern und dann auf Ihre Plätze.",
  mouseHint: (key) => `Klicken Sie auf Ihre Plätze. Zoomen: ${key} + Mausrad.`,
  controlKey: "Strg",
  stage: "Bühne",
  simplified: "Der Plan ist vereinfacht. Die Bereiche können im Saal anders liegen.",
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
  toSelection: "Zu Ihrer Auswahl",
  removeSeat: (seat) => `${seat} entfernen`,
  hold: (count, price) => `${seats(count)} reservieren · ${price}`,
  add: (count, price) => `${seats(count)} hinzufügen · ${price}`,
  seatsMax: (count) => `Sie können bis zu ${seats(count)} auf einmal kaufen. Wenn Sie mehr `
    + "brauchen, bezahlen Sie bitte zuerst diese.",
  seatsPerBuyer: (count) => `Pro Person gibt es höchstens ${seats(count)}.`,
  tooMany: "Sie haben die Höchstzahl an Plätzen pro Person für diese Veranstaltung erreicht.",
  tooManyUnpaid: "Sie oder andere in Ihrem Netzwerk haben viele Plätze reserviert, ohne zu "
    + "bezahlen. Bitte bezahlen Sie bereits reservierte Plätze, wählen Sie weniger oder "
    + "versuchen Sie es später erneut.",
  strands: "So bleibt ein einzelner Platz leer. Würden Sie aufrücken?",
  shift: (added, dropped) =>
    `Platz ${added.join(", ")} statt ${dropped.join(", ")} nehmen`,
  noShift: "Nein, danke",
  shiftUndone: "Ihre zuerst gewählten Plätze sind noch frei. Wir haben sie wieder ausgewählt.",
  // Jemand war schneller
  lost: (names) => `Leider war jemand schneller. Nicht mehr frei: ${names}.`,
  sideBySide: (count) => `Wir haben stattdessen ${count} Plätze nebeneinander für Sie ausgewählt, `
    + "so nah wie möglich.",
  nearest: "Wir haben den nächstgelegenen Ersatz für Sie ausgewählt.",
  nearestApart: "Nebeneinander sind nicht mehr genug Plätze frei. Wir haben deshalb getrennte "
    + "Plätze in der Nähe ausgewählt.",
  noneNear: "Zu diesem Preis ist nichts mehr frei. Bitte wählen Sie neu.",
  notTogether: "So viele Plätze nebeneinander gibt es nicht mehr.",
  priceGone: "Die Plätze zu diesem Preis wurden leider gerade vergeben. Oben sehen Sie, was die "
    + "besten freien Plätze jetzt kosten.",
  seatsGone: "Diese Plätze sind leider nicht mehr frei. Bitte wählen Sie neu.",
  fewLeft: (count) => (count
    ? `Wir haben nur ${seats(count)} gefunden. Bitte ändern Sie Anzahl, Preis oder Bereich.`
    : "Keine passenden Plätze frei. Bitte wählen Sie einen anderen Preis oder Bereich."),
  allTaken: "Sobald Plätze frei werden, erscheinen sie hier.",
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
  nameOptional: "Name (optional)",
  holderEmail: "E-Mail",
  holderHint: "Ihr Name steht auf dem Ticket. Tickets werden nicht per E-Mail verschickt, aber "
    + "Sie erhalten eventuell einen Zahlungsbeleg.",
  holderMailHint: "Ihr Name steht auf dem Ticket. Wir senden Ihre Tickets an diese Adresse.",
  guardLink: "Jeder, der ihn hat, kann Ihre Plätze nutzen.",
  wishMailHint: "Wir schreiben an diese Adresse, sobald wir Plätze für Sie haben. Ohne Adresse "
    + "schauen Sie bitte mit diesem Browser wieder vorbei.",
  timeToPay: (time) =>
    `Sobald wir Plätze für Sie reservieren, haben Sie ${time} Zeit zum Bezahlen.`,
  findTickets: "Meine Tickets finden",
  boughtWith: "Adresse, mit der Sie gekauft haben",
  whichEvent: "Veranstaltung (leer lassen, um alle zu durchsuchen)",
  sendTickets: "Tickets senden",
  emailNeeded: "Bitte prüfen Sie Ihre E-Mail-Adresse.",
  emailMissing: "Bitte geben Sie Ihre E-Mail-Adresse ein.",
  ticketsSent: "Wenn wir zu dieser Adresse Tickets gefunden haben, sind sie unterwegs. In zehn "
    + "Minuten können Sie erneut fragen.",
  ticketsSentBefore: (time) => `Falls es Tickets für Termine vor ${time} gibt, sind sie `
    + "unterwegs. Drücken Sie für spätere Termine erneut die Schaltfläche oder geben Sie die "
    + "Veranstaltung ein.",
  someUnsearched: "Wir konnten nicht alle Veranstaltungen durchsuchen. Bitte versuchen Sie es "
    + "gleich noch einmal.",
  otherWaysToTickets: "Der Browser, mit dem Sie gekauft haben, zeigt Ihre Tickets über den "
    + "Veranstaltungen. Auch die Kasse findet sie anhand Ihres Namens oder Ihrer Bestellnummer.",
  signInAgain: "Ihre Anmeldung ist abgelaufen. Bitte öffnen Sie diese Seite erneut über den Shop.",
  signInFirst: "Bitte melden Sie sich auf der Website des Anbieters an und machen Sie dort weiter.",
  emailInvalid: "Bitte prüfen Sie Ihre E-Mail-Adresse oder lassen Sie das Feld leer.",
  emailAccents: "Viele Mailserver lehnen Umlaute vor dem @ ab. Nutzen Sie eine andere "
    + "Adresse, falls Sie eine haben. Fahren Sie sonst einfach fort.",
  nameInvalid: "Bitte kürzen Sie Ihren Namen oder lassen Sie das Feld leer.",
  extend: "Ich brauche mehr Zeit",
  extended: "Sie haben jetzt mehr Zeit zum Bezahlen.",
  noMoreTime: "Länger können wir diese Plätze leider nicht reservieren.",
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
  notSent: "Wir erreichen den Ticketshop nicht. Ihre Zahlung wurde nicht abgeschickt, und es "
    + "wurde nichts abgebucht. Bitte prüfen Sie Ihre Verbindung und versuchen Sie es noch einmal.",
  booking: "Ihre Plätze werden gebucht …",
  sending: "Ihre Zahlung wird gesendet …",
  checking: "Wir prüfen Ihre Zahlung …",
  keepOpen: "Bitte lassen Sie diese Seite geöffnet.",
  unknown: "Wir wissen noch nicht, ob Ihre Zahlung geklappt hat",
  unknownHint: "Der Ticketshop antwortet nicht. Bitte prüfen Sie Ihre Verbindung und lassen Sie "
    + "diese Seite geöffnet. Wir versuchen es weiter, und es wird nichts doppelt abgebucht.",
  signedOutHint: "Ihre Anmeldung ist während der Zahlung abgelaufen. Bitte zahlen Sie kein "
    + "zweites Mal. Öffnen Sie diese Seite in diesem Browser erneut über den Shop, um das "
    + "Ergebnis zu sehen.",
  throttled: "Es dauert etwas länger …",
  throttledHint: "Der Ticketshop ist ausgelastet. Bitte lassen Sie diese Seite geöffnet. Wir "
    + "versuchen es weiter.",
  paying: "Ihre Zahlung wird bearbeitet …",
  payingHint: "Ihre Plätze bleiben reserviert, bis Ihre Bank antwortet. Speichern Sie diesen Link "
    + "zu Ihrer Bestellung, bevor Sie die Seite schließen:",
  bankAsks: "Bitte geben Sie die Zahlung frei",
  bankHint: "Ihre Bank oder Ihr Zahlungsdienst bittet Sie um eine Bestätigung.",
  keptUntil: (time) => `Ihre Plätze sind bis ${time} reserviert.`,
  toBank: "Zahlung freigeben",
  wayBack: "Sie möchten nicht so bezahlen?",
  cancelAtBank: "Um die Plätze zu behalten und anders zu bezahlen, wählen Sie „Zahlung freigeben“ "
    + "und brechen Sie auf der nächsten Seite ab. Sie kommen dann zum Warenkorb zurück.",
  otherInWindow: "Um die Plätze zu behalten, öffnen Sie das Zahlungsfenster und wählen Sie eine "
    + "andere Zahlungsart.",
  giveUpHint: (time) => `Sie können auf diese Plätze verzichten und andere wählen. Vor ${time} `
    + "kann niemand diese Plätze neu reservieren, auch Sie nicht.",
  giveUp: "Auf diese Plätze verzichten",
  givenUp: "Aufgegebene Plätze",
  givenUpHint: (time) => "Solange Sie die Zahlung nicht abschließen, wird nichts abgebucht. Um "
    + `${time} gehen diese Plätze wieder in den Verkauf.`,
  stillCount: "Bis dahin zählen sie zu Ihrer Höchstzahl an Plätzen.",
  resume: "Doch bezahlen",
  unpaid: "Ihre Zahlung wurde nicht rechtzeitig abgeschlossen, und Ihre Plätze wurden "
    + "freigegeben. Falls etwas abgebucht wurde, bekommen Sie es zurück.",
  beingPaid: "Für diese Plätze läuft schon eine Zahlung. Bitte laden Sie die Seite neu.",
  amountChanged: (price) => "Ihre Auswahl hat sich geändert, vielleicht auf einem anderen Gerät. "
    + `Neue Summe: ${price}. Es wurde nichts abgebucht. Bitte prüfen und erneut bestätigen.`,
  alreadyPaid: "Diese Plätze sind schon für Sie gebucht. Laden Sie die Seite neu, um Ihr Ticket "
    + "zu sehen.",
  payInWindow: "Sie bezahlen in einem sicheren Fenster von Razorpay.",
  inWindow: "Schließen Sie die Zahlung im Fenster von Razorpay ab",
  windowHint: "Wenn das Fenster geschlossen ist, können Sie es wieder öffnen.",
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
  roomHint: "Stellen Sie sich an. Wir lassen Sie herein, sobald Sie an der Reihe sind.",
  join: "Anstellen",
  inLine: "Sie sind in der Warteschlange",
  ahead: (count) => (count === "0" ? "Sie sind als Nächstes dran"
    : count === "1" ? "1 Person ist vor Ihnen" : `${count} Personen sind vor Ihnen`),
  wait: (least, most) => `Voraussichtliche Wartezeit: ${least} bis ${most}.`,
  waitAbout: (time) => `Voraussichtliche Wartezeit: etwa ${time}.`,
  waitUpTo: (time) => `Voraussichtliche Wartezeit: bis zu ${time}.`,
  waitShort: "Voraussichtliche Wartezeit: weniger als eine Minute.",
  waitUnknown: "Die Wartezeit lässt sich noch nicht abschätzen.",
  safe: "Lassen Sie diese Seite geöffnet, damit Sie es nicht verpassen, wenn Sie dran sind. Beim "
    + "Neuladen behalten Sie Ihren Platz.",
  linePaused: "Die Warteschlange steht gerade still.",
  lineSoldOut: "Zurzeit sind alle Plätze vergeben. Wird einer frei, kann ihn der Nächste in der "
    + "Schlange kaufen.",
  lobby: "Der Vorverkauf hat noch nicht begonnen. Zum Start wird die Reihenfolge ausgelost. Es ist "
    + "egal, wer zuerst da war.",
  drawing: "Die Reihenfolge wird gerade ausgelost. Das dauert bis zu einer Minute.",
  stock: "Freie Plätze",
  turn: "Sie sind dran",
  yourTurn: (time) => `Sie sind dran. Reservieren Sie Ihre Plätze bis ${time}.`,
  turnOver: "Ihre Zeit ist um. Plätze, die Sie schon reserviert haben, können Sie noch bezahlen.",
  missed: "Ihre Zeit ist abgelaufen",
  missedHint: "Stellen Sie sich hinten wieder an, dann kommen Sie noch einmal an die Reihe.",
  rejoin: "Erneut anstellen",
  // Das Ticket
  ticket: "Ihr Ticket",
  paid: "Bezahlt",
  order: "Bestellung",
  orderPending: "Ihre Zahlung wird noch bearbeitet. Sobald sie abgeschlossen ist, sehen Sie es "
    + "hier.",
  payAtBoxOffice: "Reserviert. Bitte bezahlen Sie an der Kasse.",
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
  yourTickets: (count) => (count === 1 ? "Ihr Ticket" : "Ihre Tickets"),
  thanksPaid: "Vielen Dank! Ihre Bestellung ist bezahlt.",
  thanksBooked: "Vielen Dank! Ihre Plätze sind gebucht.",
  numberIs: (number) => `Ihre Bestellnummer ist ${number}.`,
  sendingTo: (address) => `Wir senden Ihre Tickets an ${address}.`,
  mailGoesTo: (address) => `E-Mails zu dieser Bestellung gehen an ${address}.`,
  linkIsTicket: "Dieser Link ist Ihr Ticket.",
  keepLink: "Wir verschicken ihn nicht per E-Mail. Speichern Sie ihn oder senden Sie ihn an sich "
    + "selbst. Jeder, der ihn hat, kann Ihre Plätze nutzen.",
  link: "Link zu dieser Bestellung",
  copyLink: "Link kopieren",
  linkCopied: "Link kopiert",
  share: "Teilen",
  mail: "An mich senden",
  qrCode: "QR-Code für den Einlass",
  refunded: "Erstattet",
  owed: (price) => `Sie bekommen noch ${price} zurück.`,
  owedBecause: {
    provider: "Das Geld ist auf dem Weg zu Ihrer Karte oder Ihrem Konto.",
    review: "Die Erstattung stockt bei unserem Zahlungsanbieter. Das müssen wir klären.",
    payout: "Bitte wenden Sie sich für die Auszahlung an die Kasse.",
    dispute: "Zuerst muss Ihre Bank über Ihre Reklamation entscheiden.",
  },
  stillValid: (price) => `${price} wurden erstattet. Die folgenden Tickets bleiben gültig.`,
  stamps: {
    pending: "Noch nicht gültig", unpaid: "Nicht bezahlt", cancelled: "Storniert",
    past: "Abgelaufen",
  },
  print: "Drucken",
  savedCopy: (time) => `Keine Verbindung. Sie sehen den Stand von ${time}.`,
  // Wartelisten und Verlosungen
  waitingList: "Warteliste",
  listHint: "Wenn solche Plätze frei werden, gehen sie zuerst an die Warteliste. Sie müssen sie "
    + "nicht kaufen.",
  joinList: "Auf die Warteliste setzen",
  ballot: "Verlosung",
  ballotHint: "Wer gezogen wird, kann vor dem freien Verkauf kaufen, muss es aber nicht. Wann Sie "
    + "sich anmelden, spielt keine Rolle.",
  enterBallot: "An der Verlosung teilnehmen",
  drawAt: (time) => `Die Ziehung ist am ${time}.`,
  comeBack: (time) => "Wir benachrichtigen Sie nicht, auch nicht per E-Mail. Lassen Sie diese "
    + "Seite offen oder schauen Sie mit diesem Browser wieder vorbei. Sobald wir Plätze für Sie "
    + `reservieren, haben Sie ${time} Zeit zum Bezahlen.`,
  neverFits: "Solche Plätze gibt es in diesem Saal nicht. Versuchen Sie es mit weniger Plätzen, "
    + "einem anderen Preis oder Bereich.",
  listClosed: "Die Anmeldung ist leider nicht mehr möglich.",
  alreadyServed: "Sie haben über diese Liste schon Plätze gekauft. Das geht nur einmal.",
  onList: "Sie stehen auf der Warteliste",
  position: (place) => `Ihre Position: ${place}`,
  inBallot: "Sie nehmen an der Verlosung teil",
  drawRuns: "Die Ziehung ist noch nicht abgeschlossen. Das Ergebnis erscheint hier.",
  ballotLost: "Bei der Verlosung hat es nicht geklappt, aber es können noch Plätze frei werden.",
  listOff: "Der Veranstalter vergibt auf diesem Weg gerade keine Plätze. Ihre Position bleibt "
    + "erhalten.",
  seatCount: seats,
  upToEach: (price) => `höchstens ${price} pro Platz`,
  leaveList: "Warteliste verlassen",
  leaveBallot: "Teilnahme zurückziehen",
  offered: "Wir haben Plätze für Sie",
  offerHint: "Wenn Sie ablehnen oder nicht rechtzeitig bezahlen, verlieren Sie diese Plätze und "
    + "Ihre Position auf der Liste.",
  payBy: "Zu bezahlen bis:",
  decline: "Plätze ablehnen",
  wishEndings: {
    withdrawn: "Sie stehen nicht mehr auf der Liste",
    offer_ended: "Ihr Angebot wurde abgelehnt oder ist abgelaufen. Sie stehen nicht mehr auf der "
      + "Liste",
    over_limit: "Sie haben die Höchstzahl an Tickets erreicht und stehen nicht mehr auf der Liste",
    sale_over: "Leider wurden bis zum Ende des Verkaufs keine Plätze für Sie frei",
  },
  ballotFirst: "Die Verlosung läuft, gleich danach beginnt der freie Verkauf. Bitte versuchen Sie "
    + "es in einem Moment noch einmal.",
  // Wenn etwas nicht klappt
  tooFast: "Gerade ist sehr viel los. Bitte versuchen Sie es gleich noch einmal.",
  tryAgainIn: (time) => `Es gab zu viele Versuche. Bitte versuchen Sie es in ${time} erneut.`,
  tooManyTries: "Mit diesen Plätzen gab es zu viele Versuche. Bitte geben Sie sie frei und "
    + "beginnen Sie von vorn.",
  noAnswer: "Wir erreichen den Ticketshop gerade nicht. Bitte versuchen Sie es noch einmal.",
  offline: "Sie sind offline. Bitte prüfen Sie Ihre Verbindung und versuchen Sie es noch einmal.",
  unavailable: "Der Ticketshop ist vorübergehend nicht verfügbar. Bitte versuchen Sie es in ein "
    + "paar Minuten wieder.",
  onlyFreeHere: "Auf dieser Seite gibt es nur kostenlose Tickets. Für alle anderen wenden Sie "
    + "sich bitte an die Kasse.",
  notSoldHere: "Diese Tickets gibt es nicht auf dieser Seite. Bitte wenden Sie sich an die Kasse.",
  again: "Noch einmal versuchen",
  notFound: "Diese Seite gibt es nicht. Vielleicht ist die Adresse unvollständig.",
  failed: "Das hat leider nicht geklappt. Bitte laden Sie die Seite neu und versuchen Sie es noch "
    + "einmal.",
};
