// Tutti i testi della pagina per chi compra, in italiano. Le funzioni ricevono ciò che va inserito.
const seats = (/** @type {number} */ count) => (count === 1 ? "1 posto" : `${count} posti`);
const notCharged = "Non ti è stato addebitato nulla e i tuoi posti sono ancora riservati.";

/** @type {typeof import("./strings.en.js").default} */
const words = {
  title: "Biglietti",
  // Eventi
  events: "In programma",
  search: "Cerca un evento",
  noEvents: "Nessun evento corrisponde alla ricerca.",
  nothingOn: "Al momento non ci sono eventi in programma.",
  more: "Mostra altri eventi",
  from: (price) => `da ${price}`,
  freeOfCharge: "Gratis",
  labels: {
    soldOut: "Esaurito",
    allHeld: "Al momento esaurito",
    allBlocked: "Al momento nessun posto in vendita",
    paused: "Vendita sospesa",
    ended: "Vendita terminata",
    cancelled: "Annullato",
    partlyRefunded: "Rimborsato in parte",
  },
  yours: "Le tue prenotazioni",
  toBasket: "Vai al carrello",
  toPayment: "Controlla il pagamento",
  toTicket: "Vedi il biglietto",
  notPaid: "Pagamento non completato, nessun biglietto",
  notValid: "Ordine annullato",
  back: "‹ Tutti gli eventi",
  // Un evento
  onSaleFrom: (time) => `In vendita da ${time}.`,
  presale: (name) => `Prevendita: ${name}`,
  presaleUnknown: "Questo link di prevendita non è valido o è incompleto.",
  beginsIn: "La vendita inizia tra",
  draft: "Anteprima: questo evento non è ancora in vendita.",
  paused: "La vendita è sospesa. Questa pagina si aggiorna appena riprende.",
  ended: "La vendita è terminata.",
  notOnSale: "Questi posti non sono in vendita al momento.",
  past: "Questo evento si è concluso.",
  cancelled: "Questo evento è stato annullato. Se hai già pagato, sarai rimborsato.",
  // La scelta
  chooseForMe: "Posti migliori",
  howMany: "Quanti posti?",
  fewer: "Un posto in meno",
  moreSeats: "Un posto in più",
  wishes: "Prezzo, settore e altro",
  where: "Settore",
  anywhere: "Tutti i settori",
  priceMax: "Prezzo massimo per posto",
  anyPrice: "Qualsiasi prezzo",
  together: "Posti vicini",
  accessible: "Uno spazio per sedia a rotelle, con gli accompagnatori accanto",
  find: (count) => (count === 1 ? "Riserva il posto migliore"
    : `Riserva i ${count} posti migliori`),
  upTo: (price) => `al massimo ${price}`,
  each: (price) => `${price} a posto.`,
  noRisk: "Vedrai i tuoi posti prima di confermare.",
  typesNext: "Poi vedrai i tuoi posti e sceglierai il tipo di biglietto.",
  noMatch: "Al momento nessun posto corrisponde. Prova con meno posti o cambia le opzioni qui "
    + "sotto.",
  loading: "Caricamento dei posti…",
  chooseYourself: "Scegli i tuoi posti",
  chooseOnMap: "Scegli sulla mappa",
  addSeats: "Aggiungi altri posti",
  touchHint: "Tocca per ingrandire, poi tocca i tuoi posti.",
  mouseHint: (key) => `Fai clic sui tuoi posti. Per lo zoom: ${key} + rotellina.`,
  controlKey: "Ctrl",
  notAPlan: "Questa non è una pianta della sala. I blocchi non indicano dove si trovano i settori.",
  blocksLabel: "Posti per settore. L’elenco che segue contiene gli stessi posti come pulsanti.",
  mapLabel: "Mappa dei posti. L’elenco che segue contiene gli stessi posti come pulsanti.",
  zoomIn: "Ingrandisci",
  zoomOut: "Riduci",
  wholeHall: "Mostra tutti i posti",
  list: "Scegli da un elenco",
  free: (count) => (count === "1" ? "1 disponibile" : `${count} disponibili`),
  soldOut: "esaurito",
  row: (row) => `Fila ${row}`,
  seat: (section, row, seat) =>
    (row === undefined ? `${section}, posto ${seat}` : `${section}, fila ${row}, posto ${seat}`),
  standingHere: "Scegli posti in piedi",
  states: ["disponibile", "in un altro carrello", "occupato", "non in vendita"],
  isYours: "tuo",
  isChosen: "selezionato",
  legendHeld: "in un altro carrello",
  legendTaken: "occupato",
  legendChosen: "selezionato",
  legendAccessible: "posto per sedia a rotelle",
  yourChoice: "La tua selezione",
  removeSeat: (seat) => `Rimuovi ${seat}`,
  hold: (count, price) => `Riserva ${seats(count)} · ${price}`,
  add: (count, price) => `Aggiungi ${seats(count)} · ${price}`,
  seatsMax: (count) => `Puoi comprare fino a ${seats(count)} alla volta. Se te ne servono di più, `
    + "paga prima questi.",
  seatsPerBuyer: (count) => `Puoi comprare fino a ${seats(count)} per questo evento.`,
  tooMany: "Hai raggiunto il numero massimo di posti a persona per questo evento.",
  // Qualcuno è stato più veloce
  lost: (names) => `Purtroppo qualcuno è stato più veloce. Non più disponibili: ${names}.`,
  sideBySide: (count) => `Abbiamo selezionato per te altri ${count} posti affiancati, il più `
    + "vicino possibile.",
  nearest: "Abbiamo selezionato per te l’alternativa più vicina.",
  nearestApart: "Non ci sono più abbastanza posti affiancati, quindi abbiamo selezionato i posti "
    + "separati più vicini.",
  noneNear: "Non ci sono altri posti a questo prezzo. Scegli di nuovo.",
  notTogether: "Non ci sono più così tanti posti affiancati.",
  priceGone: "Purtroppo i posti a quel prezzo sono appena finiti. Ora il pulsante mostra il "
    + "prezzo dei migliori posti rimasti.",
  seatsGone: "Purtroppo questi posti non sono più disponibili. Scegline altri.",
  fewLeft: (count) => (count
    ? `Abbiamo trovato solo ${seats(count)}. Cambia il numero, il prezzo o il settore.`
    : "Nessun posto corrisponde. Prova un altro prezzo o un altro settore."),
  allTaken: "Se si liberano dei posti, compaiono subito qui.",
  noCompanions: "Non c’è uno spazio per sedia a rotelle con così tanti posti accanto. Prova "
    + "con meno posti, un altro prezzo o un altro settore.",
  takeApart: "Riserva posti separati ma poco distanti",
  // Il carrello
  basket: "I tuoi posti",
  heldFor: "Tempo per pagare:",
  timeLeft: (minutes) =>
    `Hai ancora ${minutes === 1 ? "1 minuto" : `${minutes} minuti`} per pagare i tuoi posti`,
  total: "Totale",
  totalFor: (count) => `Totale per ${seats(count)}`,
  ticketType: (seat) => `Tipo di biglietto per ${seat}`,
  holder: "Nome ed email (facoltativi)",
  holderName: "Nome",
  holderEmail: "Email",
  holderHint: "Il tuo nome compare sul biglietto. I biglietti non vengono inviati per email, ma "
    + "potresti ricevere una ricevuta di pagamento.",
  holderMailHint: "Il tuo nome compare sul biglietto. Inviamo i biglietti a questo indirizzo.",
  guardLink: "Chiunque lo abbia può usare i tuoi posti.",
  wishMailHint: "Ti scriviamo a questo indirizzo quando abbiamo dei posti per te. Se non lo "
    + "indichi, torna con questo browser.",
  timeToPay: (time) => `Quando ti riserviamo dei posti, hai ${time} per pagare.`,
  findTickets: "Trova i miei biglietti",
  boughtWith: "Indirizzo usato per l’acquisto",
  sendTickets: "Invia i miei biglietti",
  emailNeeded: "Controlla il tuo indirizzo email.",
  ticketsSent: "Se questo indirizzo ha dei biglietti per questo evento, sono in arrivo. Puoi "
    + "richiederli di nuovo tra dieci minuti.",
  signInAgain: "Il tuo accesso è scaduto. Riapri questa pagina dal negozio.",
  emailInvalid: "Controlla il tuo indirizzo email o lascia vuoto il campo.",
  nameInvalid: "Abbrevia il tuo nome o lascia vuoto il campo.",
  extend: "Mi serve più tempo",
  extended: "Ora hai più tempo per pagare.",
  noMoreTime: "Purtroppo non possiamo riservare questi posti più a lungo.",
  drop: "Libera questi posti",
  dropped: "I tuoi posti sono stati liberati.",
  expired: "Il tempo è scaduto e i tuoi posti sono stati liberati. Puoi provare a riservarli di "
    + "nuovo.",
  held: (count) => (count === 1 ? "1 posto è riservato per te."
    : `${count} posti sono riservati per te.`),
  // Il pagamento
  payWith: "Paga con",
  cards: {
    tok_visa: "Carta di prova",
    tok_3ds: "Carta di prova da autorizzare",
    tok_slow_8000: "Carta di prova con una banca lenta",
    tok_declined: "Carta di prova rifiutata",
  },
  pay: (price) => `Paga ${price}`,
  book: "Prenota gratis",
  formLoading: "Caricamento del modulo di pagamento…",
  formFailed: "Il modulo di pagamento non è disponibile al momento. I tuoi posti sono ancora "
    + "riservati. Se usi un ad blocker, disattivalo per questa pagina.",
  notSent: "Non riusciamo a raggiungere la biglietteria, quindi il pagamento non è stato inviato "
    + "e non ti è stato addebitato nulla. Controlla la connessione e riprova.",
  booking: "Stiamo prenotando i tuoi posti…",
  sending: "Stiamo inviando il pagamento…",
  checking: "Stiamo verificando il pagamento…",
  keepOpen: "Tieni aperta questa pagina.",
  unknown: "Non sappiamo ancora se il pagamento è andato a buon fine",
  unknownHint: "La biglietteria non risponde. Controlla la connessione e tieni aperta questa "
    + "pagina mentre riproviamo. Non pagherai due volte.",
  paying: "Stiamo elaborando il pagamento…",
  payingHint: "I tuoi posti restano riservati finché la banca non risponde. Salva questo link al "
    + "tuo ordine prima di chiudere la pagina:",
  bankAsks: "Autorizza questo pagamento",
  bankHint: "La tua banca o il tuo servizio di pagamento ti chiede una conferma.",
  keptUntil: (time) => `I tuoi posti sono riservati fino alle ${time}.`,
  toBank: "Autorizza il pagamento",
  wayBack: "Non vuoi pagare in questo modo?",
  cancelAtBank: "Per tenere questi posti e pagare in un altro modo, scegli «Autorizza il "
    + "pagamento» e annulla nella pagina che si apre. Tornerai al carrello.",
  otherInWindow: "Per tenere questi posti, apri la finestra di pagamento e scegli un altro metodo.",
  giveUpHint: (time) => "Puoi rinunciare a questi posti e sceglierne altri. Nessuno, nemmeno tu, "
    + `potrà riservarli di nuovo prima delle ${time}.`,
  giveUp: "Rinuncia a questi posti",
  givenUp: "Posti a cui hai rinunciato",
  givenUpHint: (time) => "Se non completi il pagamento, non ti verrà addebitato nulla. Questi "
    + `posti torneranno in vendita alle ${time}.`,
  stillCount: "Fino ad allora contano nel tuo limite di posti.",
  resume: "Riprendi il pagamento",
  unpaid: "Il pagamento non è stato completato in tempo e i tuoi posti sono stati liberati. Se ti "
    + "è stato addebitato qualcosa, riceverai un rimborso.",
  beingPaid: "Per questi posti c’è già un pagamento in corso. Ricarica la pagina.",
  alreadyPaid: "Questi posti sono già tuoi. Ricarica la pagina per vedere il biglietto.",
  payInWindow: "Pagherai in una finestra sicura di Razorpay.",
  inWindow: "Completa il pagamento nella finestra di Razorpay",
  windowHint: "Se la finestra si è chiusa, puoi riaprirla.",
  openWindow: "Apri la finestra di pagamento",
  declined: `Il pagamento è stato rifiutato. ${notCharged} Prova con un’altra carta.`,
  reasons: {
    insufficient_funds: "Il pagamento è stato rifiutato perché il saldo della carta non basta. "
      + `${notCharged} Prova con un’altra carta.`,
    expired_card: `Questa carta è scaduta. ${notCharged} Prova con un’altra carta.`,
    authentication_failed: `Il pagamento non è stato autorizzato. ${notCharged} Riprova o usa `
      + "un’altra carta.",
    try_again: `La tua banca non ha potuto elaborare il pagamento. ${notCharged} Riprova tra `
      + "poco.",
  },
  refused: "Purtroppo non possiamo accettare questo pagamento per un problema nostro. La tua carta "
    + `non è stata rifiutata. ${notCharged} Riprova più tardi.`,
  paidElsewhere: "Grazie. Se il pagamento è andato a buon fine, trovi il biglietto nel browser in "
    + "cui hai scelto i posti. Torna lì, per favore.",
  // La coda
  room: "C’è molta richiesta",
  roomHint: "Mettiti in coda e ti faremo entrare quando è il tuo turno.",
  join: "Mettiti in coda",
  inLine: "Sei in coda",
  ahead: (count) => (count === "0" ? "Sei il prossimo"
    : count === "1" ? "C’è 1 persona davanti a te" : `Ci sono ${count} persone davanti a te`),
  wait: (least, most) => `Attesa prevista: da ${least} a ${most}.`,
  waitAbout: (time) => `Attesa prevista: circa ${time}.`,
  waitUpTo: (time) => `Attesa prevista: fino a ${time}.`,
  waitShort: "Attesa prevista: meno di un minuto.",
  waitUnknown: "Non possiamo ancora stimare l’attesa.",
  safe: "Tieni aperta questa pagina per non perdere il tuo turno. Se la ricarichi, mantieni il "
    + "tuo posto.",
  linePaused: "La coda è in pausa.",
  lineSoldOut: "Al momento tutti i posti sono occupati. Se tornano disponibili, potranno "
    + "comprarli i prossimi in coda.",
  lobby: "La vendita non è ancora iniziata. All’apertura l’ordine della coda sarà estratto a sorte. "
    + "Non importa chi è arrivato prima.",
  drawing: "È in corso il sorteggio dell’ordine della coda. Ci vuole al massimo un minuto.",
  stock: "Posti disponibili",
  turn: "È il tuo turno",
  yourTurn: (time) => `È il tuo turno. Riserva i tuoi posti entro le ${time}.`,
  turnOver: "Il tuo turno è finito. Puoi ancora pagare i posti che hai riservato.",
  missed: "Il tuo turno è finito",
  missedHint: "Rimettiti in fondo alla coda per avere un altro turno.",
  rejoin: "Rimettiti in coda",
  // Il biglietto
  ticket: "Il tuo biglietto",
  paid: "Pagato",
  order: "Ordine",
  orderPending: "Il pagamento è ancora in elaborazione. Questa pagina si aggiorna quando è "
    + "concluso.",
  orderCancelled: "Questo ordine è stato annullato.",
  exchanged: "I tuoi posti sono stati cambiati. Ecco quelli nuovi.",
  partlyExchanged: "Alcuni dei tuoi posti sono stati cambiati. Quelli nuovi sono qui sotto, in "
    + "un altro ordine.",
  exchangedAway: "I posti di questo ordine sono stati cambiati, quindi non è più valido per "
    + "l’ingresso. Chiedi i nuovi posti in biglietteria.",
  restCancelled: "Questi posti sono stati restituiti. Quelli cambiati restano invariati.",
  toNewSeats: "Mostra i posti attuali",
  orderFailed: "Questo ordine non è stato pagato.",
  yourTickets: (count) => (count === 1 ? "Il tuo biglietto" : "I tuoi biglietti"),
  linkIsTicket: "Questo link è il tuo biglietto.",
  keepLink: "Non lo inviamo per email, quindi salvalo o invialo al tuo indirizzo. Chiunque lo "
    + "abbia può usare i tuoi posti.",
  link: "Link a questo ordine",
  copyLink: "Copia link",
  linkCopied: "Link copiato",
  share: "Condividi",
  mail: "Invia a me",
  qrCode: "Codice QR da mostrare all’ingresso",
  noCode: "Mostra questo numero d’ordine all’ingresso.",
  refunded: "Rimborsato",
  stillValid: (price) => `Ti abbiamo rimborsato ${price}. Questi biglietti restano validi.`,
  stamps: {
    pending: "Non ancora valido", unpaid: "Non pagato", cancelled: "Annullato", past: "Scaduto",
  },
  print: "Stampa",
  // Liste d’attesa e sorteggi
  waitingList: "Lista d’attesa",
  listHint: "Se si liberano posti come questi, li offriamo prima a chi è in lista, senza obbligo "
    + "di acquisto.",
  joinList: "Iscriviti alla lista d’attesa",
  ballot: "Sorteggio",
  ballotHint: "Chi viene estratto può acquistare prima della vendita libera, senza obbligo. Non "
    + "conta quando ti iscrivi.",
  enterBallot: "Partecipa al sorteggio",
  drawAt: (time) => `L’estrazione è ${time}.`,
  comeBack: (time) => "Non inviamo email né notifiche, quindi tieni aperta questa pagina o torna "
    + `con questo browser. Quando ti riserviamo dei posti, hai ${time} per pagare.`,
  neverFits: "La sala non ha posti di questo tipo. Prova con meno posti, un altro prezzo o un "
    + "altro settore.",
  listClosed: "Ci dispiace, le iscrizioni sono chiuse.",
  alreadyServed: "Hai già acquistato dei posti con questa lista, e si può fare una volta sola.",
  onList: "Sei in lista d’attesa",
  position: (place) => `La tua posizione: ${place}`,
  inBallot: "Partecipi al sorteggio",
  drawRuns: "L’estrazione non è ancora conclusa. Il risultato comparirà qui.",
  ballotLost: "Non hai ottenuto posti con il sorteggio, ma potrebbero liberarsene altri.",
  listOff: "Al momento l’organizzatore non offre posti in questo modo. Mantieni la tua posizione.",
  seatCount: seats,
  upToEach: (price) => `al massimo ${price} a posto`,
  leaveList: "Esci dalla lista d’attesa",
  leaveBallot: "Ritirati dal sorteggio",
  offered: "Abbiamo dei posti per te",
  offerHint: "Se rifiuti o non paghi in tempo, perdi questi posti e la tua posizione in lista.",
  payBy: "Da pagare entro:",
  decline: "Rifiuta questi posti",
  wishEndings: {
    withdrawn: "Non sei più in lista",
    offer_ended: "La tua offerta è stata rifiutata o è scaduta, e non sei più in lista",
    over_limit: "Hai raggiunto il limite di biglietti e non sei più in lista",
    sale_over: "Ci dispiace, la vendita è terminata senza posti per te",
  },
  ballotFirst: "Il sorteggio è in corso e la vendita libera inizia subito dopo. Riprova tra un "
    + "momento.",
  // Se qualcosa non va
  tooFast: "In questo momento c’è molta richiesta. Riprova tra poco.",
  tooManyTries: "Ci sono stati troppi tentativi con questi posti. Liberali e ricomincia.",
  noAnswer: "Al momento non riusciamo a raggiungere la biglietteria. Riprova.",
  offline: "Sei offline. Controlla la connessione e riprova.",
  unavailable: "La biglietteria è temporaneamente non disponibile. Riprova tra qualche minuto.",
  notSoldHere: "Questi biglietti non sono in vendita su questa pagina. Rivolgiti alla "
    + "biglietteria.",
  again: "Riprova",
  notFound: "Non abbiamo trovato questa pagina. Forse l’indirizzo è incompleto.",
  failed: "Purtroppo qualcosa è andato storto. Ricarica la pagina e riprova.",
};

export default words;
