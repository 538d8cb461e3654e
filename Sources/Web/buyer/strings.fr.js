// Tous les textes de la page des acheteurs en français. Les fonctions reçoivent ce qu’il faut
// insérer.
const seats = (/** @type {number} */ count) => (count === 1 ? "1 place" : `${count} places`);
const notCharged = "Vous n’avez pas été débité et vos places restent réservées.";

/** @type {typeof import("./strings.en.js").default} */
const words = {
  title: "Billetterie",
  language: "Langue",
  soldBy: "Billets vendus par",
  terms: "Conditions de vente",
  privacy: "Confidentialité",
  acceptTerms: "En réservant, vous acceptez les conditions du vendeur.",
  // Les événements
  events: "À l’affiche",
  search: "Rechercher un événement",
  noEvents: "Aucun événement ne correspond à votre recherche.",
  nothingOn: "Aucun événement n’est programmé pour le moment.",
  someMissing: "Certains événements ne peuvent pas être affichés pour le moment.",
  more: "Afficher plus d’événements",
  otherDates: "Autres dates",
  allDates: (count) => `Voir les ${count} dates`,
  from: (price) => `dès ${price}`,
  freeOfCharge: "Gratuit",
  labels: {
    soldOut: "Complet",
    allHeld: "Complet pour le moment",
    allBlocked: "Aucune place en vente actuellement",
    paused: "Vente suspendue",
    ended: "Vente terminée",
    cancelled: "Annulé",
    refundOwed: "Remboursement dû",
    partlyRefunded: "Remboursé en partie",
    past: "Terminé",
    exchanged: "Échangé",
  },
  yours: "Vos réservations",
  yourWishes: "Vos listes d’attente et tirages au sort",
  notPaidYet: "Pas encore payé",
  othersUnpaid: "Autres places, pas encore payées",
  toBasket: "Voir votre panier",
  toPayment: "Suivre votre paiement",
  toTicket: "Voir votre billet",
  notPaid: "Paiement non abouti, aucun billet",
  lapsed: "Ces places ne vous sont plus réservées",
  notValid: "Commande annulée",
  eventCancelled: "Événement annulé",
  back: "‹ Tous les événements",
  // Un événement
  onSaleFrom: (time) => `En vente à partir du ${time}.`,
  presale: (name) => `Prévente : ${name}`,
  presaleUnknown: "Ce lien de prévente est incorrect ou incomplet.",
  haveCode: "Vous avez un code de prévente ?",
  presaleCode: "Code de prévente",
  useCode: "Valider le code",
  codeUnknown: "Ce code est incorrect, ou sa prévente n’est pas ouverte.",
  readMore: "Lire la suite",
  readLess: "Réduire",
  beginsIn: "Ouverture des ventes dans",
  draft: "Aperçu\u00a0: cet événement n’est pas encore en vente.",
  paused: "La vente est suspendue. Cette page se met à jour dès qu’elle reprend.",
  ended: "La vente est terminée.",
  showMoved: (time) => `Cet événement a été reprogrammé. Il commence le ${time}.`,
  showRenamed: (name) => `L’événement s’appelle désormais «\u00a0${name}\u00a0».`,
  newAddress: (address) => `Nouvelle adresse\u00a0: ${address}.`,
  newPrices: "Les tarifs ont changé. Les places déjà réservées gardent leur prix.",
  checkNewDate: "Rien n’a été commandé ni débité. "
    + "Vérifiez la nouvelle date et l’heure, puis confirmez à nouveau.",
  understood: "OK",
  notOnSale: "Ces places ne sont pas en vente actuellement.",
  past: "Cet événement est passé.",
  cancelled: "Cet événement est annulé. Si vous avez payé, vous serez remboursé.",
  // Le choix
  chooseForMe: "Meilleures places",
  findInstead: "Choisir pour moi",
  howMany: "Combien de places ?",
  fewer: "Une place de moins",
  moreSeats: "Une place de plus",
  wishes: "Prix, zone et autres critères",
  where: "Zone",
  anywhere: "Toutes les zones",
  category: "Catégorie de prix",
  anyCategory: "Toutes les catégories",
  priceMax: "Prix maximum par place",
  anyPrice: "Tous les prix",
  together: "Places côte à côte",
  accessible: "Un emplacement fauteuil roulant, avec les accompagnateurs à côté",
  find: (count) => (count === 1 ? "Réserver la meilleure place"
    : `Réserver les ${count} meilleures places`),
  upTo: (price) => `${price} au plus`,
  each: (price) => `${price} la place.`,
  noRisk: "Vous verrez vos places avant de confirmer.",
  typesNext: "Vous verrez ensuite vos places et choisirez vos tarifs.",
  noMatch: "Aucune place ne correspond pour le moment. Essayez avec moins de places ou modifiez "
    + "les critères ci-dessous.",
  loading: "Chargement des places…",
  chooseYourself: "Choisir vos places",
  chooseOnMap: "Choisir sur le plan",
  addSeats: "Ajouter des places",
  touchHint: "Touchez pour agrandir, puis touchez vos places.",
  mouseHint: (key) => `Cliquez sur vos places. Pour zoomer : ${key} + molette.`,
  controlKey: "Ctrl",
  stage: "Scène",
  simplified: "Ce plan est simplifié. Les zones peuvent être disposées autrement.",
  mapLabel: "Plan de la salle. La liste qui suit propose les mêmes places sous forme de boutons.",
  zoomIn: "Agrandir",
  zoomOut: "Réduire",
  wholeHall: "Afficher toutes les places",
  list: "Choisir dans une liste",
  free: (count) => (count === "1" ? "1 disponible" : `${count} disponibles`),
  soldOut: "complet",
  row: (row) => `Rang ${row}`,
  seat: (section, row, seat) =>
    (row === undefined ? `${section}, place ${seat}` : `${section}, rang ${row}, place ${seat}`),
  standingHere: "Choisir des places debout",
  states: ["disponible", "dans un autre panier", "occupée", "pas en vente"],
  isYours: "votre place",
  isChosen: "sélectionnée",
  legendHeld: "dans un autre panier",
  legendTaken: "occupée",
  legendChosen: "sélectionnée",
  legendAccessible: "place pour fauteuil roulant",
  yourChoice: "Votre sélection",
  toSelection: "Aller à votre sélection",
  removeSeat: (seat) => `Retirer ${seat}`,
  hold: (count, price) => `Réserver ${seats(count)} · ${price}`,
  add: (count, price) => `Ajouter ${seats(count)} · ${price}`,
  seatsMax: (count) => `Vous pouvez acheter ${seats(count)} au maximum à la fois. S’il vous en `
    + "faut davantage, payez d’abord celles-ci.",
  seatsPerBuyer: (count) => `Vous pouvez acheter ${seats(count)} au maximum pour cet événement.`,
  tooMany: "Vous avez atteint le nombre maximum de places par personne pour cet événement.",
  tooManyUnpaid: "Vous ou d’autres personnes sur votre réseau avez réservé beaucoup de places "
    + "sans les payer. Payez celles de votre panier, choisissez-en moins ou réessayez plus tard.",
  strands: "Ce choix laisse une place isolée. Voulez-vous vous décaler ?",
  shift: (added, dropped) =>
    `Prendre la ${added.join(", ")} au lieu de la ${dropped.join(", ")}`,
  noShift: "Non, merci",
  shiftUndone: "Les places de votre premier choix sont encore libres. Nous les avons "
    + "resélectionnées.",
  // Quelqu’un a été plus rapide
  lost: (names) => "Désolé, quelqu’un a été plus rapide. "
    + `Nous ne pouvons plus vous proposer\u00a0: ${names}.`,
  sideBySide: (count) => `Nous avons sélectionné pour vous les ${count} places côte à côte les `
    + "plus proches.",
  nearest: "Nous avons sélectionné pour vous ce qu’il reste de plus proche.",
  nearestApart: "Il ne reste pas assez de places côte à côte. Nous avons donc sélectionné les "
    + "places séparées les plus proches.",
  noneNear: "Il n’y a plus d’autres places à ce prix. Veuillez choisir à nouveau.",
  notTogether: "Il n’y a plus autant de places côte à côte.",
  priceGone: "Désolé, les places à ce prix viennent de partir. Le bouton indique maintenant le "
    + "prix des meilleures places restantes.",
  seatsGone: "Désolé, ces places ne sont plus disponibles. Veuillez en choisir d’autres.",
  fewLeft: (count) => (count
    ? `Nous n’avons trouvé que ${seats(count)}. Modifiez le nombre, le prix ou la zone.`
    : "Aucune place ne correspond. Essayez un autre prix ou une autre zone."),
  allTaken: "Si des places se libèrent, elles apparaissent ici aussitôt.",
  noCompanions: "Aucun emplacement fauteuil roulant n’a autant de places à côté. Essayez "
    + "avec moins de places, un autre prix ou une autre zone.",
  takeApart: "Réserver des places séparées mais proches",
  // Le panier
  basket: "Vos places",
  heldFor: "Temps restant pour payer :",
  timeLeft: (minutes) =>
    `Il vous reste ${minutes === 1 ? "1 minute" : `${minutes} minutes`} pour payer vos places`,
  total: "Total",
  totalFor: (count) => `Total pour ${seats(count)}`,
  ticketType: (seat) => `Tarif pour ${seat}`,
  holder: "Nom et e-mail (facultatif)",
  holderName: "Nom",
  nameOptional: "Nom (facultatif)",
  holderEmail: "E-mail",
  holderHint: "Votre nom figure sur le billet. Les billets ne sont pas envoyés par e-mail, mais "
    + "vous recevrez peut-être un reçu de paiement.",
  holderMailHint: "Votre nom figure sur le billet. Nous envoyons vos billets à cette adresse.",
  guardLink: "Toute personne qui l’a peut utiliser vos places.",
  wishMailHint: "Nous écrivons à cette adresse dès que nous avons des places pour vous. Sans "
    + "adresse, revenez avec ce navigateur.",
  timeToPay: (time) => `Une fois vos places réservées, vous avez ${time} pour payer.`,
  findTickets: "Retrouver mes billets",
  boughtWith: "Adresse utilisée lors de l’achat",
  whichEvent: "Événement (laissez vide pour chercher partout)",
  sendTickets: "Envoyer mes billets",
  emailNeeded: "Vérifiez votre adresse e-mail.",
  emailMissing: "Saisissez votre adresse e-mail.",
  ticketsSent: "Si nous avons trouvé des billets pour cette adresse, ils sont en route. Vous "
    + "pourrez les redemander dans dix minutes.",
  ticketsSentBefore: (time) => `Vos éventuels billets pour les dates avant le ${time} sont en `
    + "route. Pour les suivantes, appuyez de nouveau sur le bouton ou indiquez l’événement.",
  someUnsearched: "Nous n’avons pas pu chercher dans tous les événements. Réessayez dans un "
    + "instant.",
  otherWaysToTickets: "Le navigateur utilisé pour l’achat affiche vos billets au-dessus des "
    + "événements. La billetterie peut aussi les retrouver avec votre nom ou votre numéro de "
    + "commande.",
  signInAgain: "Votre connexion a expiré. Rouvrez cette page depuis la boutique.",
  signInFirst: "Connectez-vous sur le site du vendeur pour continuer.",
  emailInvalid: "Vérifiez votre adresse e-mail ou laissez le champ vide.",
  emailAccents: "De nombreux serveurs refusent les accents avant le @. Utilisez une autre "
    + "adresse si vous en avez une. Sinon, continuez.",
  nameInvalid: "Raccourcissez votre nom ou laissez le champ vide.",
  extend: "J’ai besoin de plus de temps",
  extended: "Vous avez maintenant plus de temps pour payer.",
  noMoreTime: "Désolé, nous ne pouvons pas prolonger cette réservation.",
  drop: "Libérer ces places",
  dropped: "Vos places ont été libérées.",
  expired: "Le temps est écoulé et vos places ont été libérées. Vous pouvez essayer de les "
    + "réserver à nouveau.",
  held: (count) => (count === 1 ? "1 place est réservée pour vous."
    : `${count} places sont réservées pour vous.`),
  // Le paiement
  payWith: "Payer avec",
  cards: {
    tok_visa: "Carte de test",
    tok_3ds: "Carte de test à valider auprès de la banque",
    tok_slow_8000: "Carte de test d’une banque lente",
    tok_declined: "Carte de test refusée",
  },
  pay: (price) => `Payer ${price}`,
  book: "Réserver gratuitement",
  formLoading: "Chargement du formulaire de paiement…",
  formFailed: "Le formulaire de paiement n’est pas disponible pour le moment. Vos places restent "
    + "réservées. Si vous utilisez un bloqueur de publicité, désactivez-le sur cette page.",
  notSent: "La billetterie est injoignable. Votre paiement n’a pas été envoyé et vous n’avez pas "
    + "été débité. Vérifiez votre connexion et réessayez.",
  booking: "Réservation de vos places…",
  sending: "Envoi de votre paiement…",
  checking: "Vérification de votre paiement…",
  keepOpen: "Veuillez garder cette page ouverte.",
  unknown: "Nous ne savons pas encore si votre paiement a abouti",
  unknownHint: "La billetterie ne répond pas. Vérifiez votre connexion et gardez cette page "
    + "ouverte pendant que nous réessayons. Vous ne serez pas débité deux fois.",
  signedOutHint: "Votre connexion a expiré pendant le paiement. Ne payez pas une seconde fois. "
    + "Rouvrez cette page depuis la boutique, dans ce navigateur, pour voir le résultat.",
  throttled: "Cela prend un peu plus de temps…",
  throttledHint: "La billetterie est très sollicitée. Gardez cette page ouverte pendant que nous "
    + "réessayons.",
  paying: "Votre paiement est en cours…",
  payingHint: "Vos places restent réservées jusqu’à la réponse de votre banque. Enregistrez ce "
    + "lien vers votre commande avant de fermer la page\u00a0:",
  bankAsks: "Veuillez valider ce paiement",
  bankHint: "Votre banque ou votre service de paiement vous demande une confirmation.",
  keptUntil: (time) => `Vos places sont réservées jusqu’à ${time}.`,
  toBank: "Valider le paiement",
  wayBack: "Vous ne voulez pas payer ainsi\u00a0?",
  cancelAtBank: "Pour garder ces places et payer autrement, choisissez «\u00a0Valider le "
    + "paiement\u00a0», puis annulez sur la page qui s’ouvre. Vous reviendrez à votre panier.",
  otherInWindow: "Pour garder ces places, ouvrez la fenêtre de paiement et choisissez un autre "
    + "moyen de paiement.",
  giveUpHint: (time) => "Vous pouvez renoncer à ces places et en choisir d’autres. Personne, pas "
    + `même vous, ne pourra les réserver à nouveau avant ${time}.`,
  giveUp: "Renoncer à ces places",
  givenUp: "Places abandonnées",
  givenUpHint: (time) => "Vous ne serez débité que si vous terminez le paiement. Ces places "
    + `seront remises en vente à ${time}.`,
  stillCount: "D’ici là, elles comptent dans votre limite de places.",
  resume: "Reprendre le paiement",
  unpaid: "Votre paiement n’a pas abouti à temps et vos places ont été libérées. Si une somme a "
    + "été débitée, elle vous sera remboursée.",
  beingPaid: "Un paiement est déjà en cours pour ces places. Veuillez recharger la page.",
  amountChanged: (price) => "Votre panier a changé, peut-être sur un autre appareil. Nouveau "
    + `total : ${price}. Rien n’a été débité. Vérifiez-le, puis confirmez à nouveau.`,
  alreadyPaid: "Ces places sont déjà à vous. Rechargez la page pour voir votre billet.",
  payInWindow: "Vous payerez dans une fenêtre sécurisée de Razorpay.",
  inWindow: "Terminez votre paiement dans la fenêtre de Razorpay",
  windowHint: "Si la fenêtre s’est fermée, vous pouvez la rouvrir.",
  openWindow: "Ouvrir la fenêtre de paiement",
  declined: `Votre paiement a été refusé. ${notCharged} Veuillez essayer une autre carte.`,
  reasons: {
    insufficient_funds: "Votre paiement a été refusé car le solde de la carte est insuffisant. "
      + `${notCharged} Veuillez essayer une autre carte.`,
    expired_card: `Cette carte a expiré. ${notCharged} Veuillez essayer une autre carte.`,
    authentication_failed: `Le paiement n’a pas été validé. ${notCharged} Veuillez réessayer ou `
      + "utiliser une autre carte.",
    try_again: `Votre banque n’a pas pu traiter le paiement. ${notCharged} Veuillez réessayer dans `
      + "un instant.",
  },
  refused: "Désolé, nous ne pouvons pas accepter ce paiement. Le problème vient de nous, votre "
    + `carte n’a pas été refusée. ${notCharged} Veuillez réessayer plus tard.`,
  paidElsewhere: "Merci. Si votre paiement a abouti, votre billet se trouve dans le navigateur où "
    + "vous avez choisi vos places. Veuillez y retourner.",
  // La file d’attente
  room: "Il y a beaucoup de monde",
  roomHint: "Rejoignez la file, et nous vous ferons entrer quand ce sera votre tour.",
  join: "Rejoindre la file d’attente",
  inLine: "Vous êtes dans la file d’attente",
  ahead: (count) => (count === "0" ? "Vous êtes le prochain"
    : count === "1" ? "1 personne est devant vous" : `${count} personnes sont devant vous`),
  wait: (least, most) => `Attente estimée\u00a0: de ${least} à ${most}.`,
  waitAbout: (time) => `Attente estimée\u00a0: environ ${time}.`,
  waitUpTo: (time) => `Attente estimée\u00a0: jusqu’à ${time}.`,
  waitShort: "Attente estimée\u00a0: moins d’une minute.",
  waitUnknown: "Nous ne pouvons pas encore estimer votre temps d’attente.",
  safe: "Gardez cette page ouverte pour ne pas manquer votre tour. Si vous la rechargez, vous "
    + "gardez votre place.",
  linePaused: "La file d’attente est en pause.",
  lineSoldOut: "Toutes les places sont prises pour le moment. Si des places se libèrent, les "
    + "personnes suivantes dans la file pourront les acheter.",
  lobby: "La vente n’a pas encore commencé. À l’ouverture, l’ordre de passage sera tiré au sort. "
    + "Peu importe qui est arrivé le premier.",
  drawing: "Le tirage au sort de l’ordre de passage est en cours. Il dure une minute au plus.",
  stock: "Places restantes",
  turn: "C’est votre tour",
  yourTurn: (time) => `C’est votre tour. Réservez vos places avant ${time}.`,
  turnOver: "Votre tour est passé. Vous pouvez encore payer les places que vous avez réservées.",
  missed: "Votre tour est passé",
  missedHint: "Reprenez place en fin de file pour avoir un nouveau tour.",
  rejoin: "Revenir dans la file d’attente",
  // Le billet
  ticket: "Votre billet",
  paid: "Payé",
  order: "Commande",
  orderPending: "Votre paiement est encore en cours de traitement. Cette page se met à jour dès "
    + "qu’il est terminé.",
  payAtBoxOffice: "Places réservées. Veuillez les régler au guichet.",
  orderCancelled: "Cette commande a été annulée.",
  exchanged: "Vos places ont été échangées. Voici vos nouvelles places.",
  partlyExchanged: "Certaines de vos places ont été échangées. Les nouvelles figurent "
    + "ci-dessous dans une autre commande.",
  exchangedAway: "Les places de cette commande ont été échangées, elle n’est donc plus "
    + "valable à l’entrée. Renseignez-vous à la billetterie sur les nouvelles places.",
  restCancelled: "Ces places ont été rendues. Les places échangées ne sont pas concernées.",
  toNewSeats: "Voir les places actuelles",
  orderFailed: "Cette commande n’a pas été payée.",
  yourTickets: (count) => (count === 1 ? "Votre billet" : "Vos billets"),
  thanksPaid: "Merci ! Votre commande est payée.",
  thanksBooked: "Merci ! Vos places sont confirmées.",
  numberIs: (number) => `Votre numéro de commande est ${number}.`,
  sendingTo: (address) => `Nous envoyons vos billets à ${address}.`,
  mailGoesTo: (address) => `Les e-mails concernant cette commande sont envoyés à ${address}.`,
  linkIsTicket: "Ce lien est votre billet.",
  keepLink: "Nous ne l’envoyons pas par e-mail\u00a0: enregistrez-le ou envoyez-le-vous. Toute "
    + "personne qui l’a peut utiliser vos places.",
  link: "Lien vers cette commande",
  copyLink: "Copier le lien",
  linkCopied: "Lien copié",
  share: "Partager",
  mail: "Me l’envoyer",
  qrCode: "Code QR à présenter à l’entrée",
  refunded: "Remboursé",
  owed: (price) => `Nous vous devons ${price}.`,
  owedBecause: {
    provider: "Le remboursement sur votre carte ou votre compte est en cours.",
    review: "Le remboursement est bloqué chez notre prestataire. C’est à nous d’intervenir.",
    payout: "Contactez la billetterie, qui vous versera cette somme.",
    dispute: "Votre banque doit d’abord statuer sur votre contestation.",
  },
  stillValid: (price) => `Remboursement\u00a0: ${price}. Les billets ci-dessous restent valables.`,
  stamps: {
    pending: "Pas encore valable", unpaid: "Non payé", cancelled: "Annulé", past: "Expiré",
  },
  print: "Imprimer",
  savedCopy: (time) => `Pas de connexion. Voici la copie enregistrée le ${time}.`,
  // Les listes d’attente et les tirages au sort
  waitingList: "Liste d’attente",
  listHint: "Si de telles places se libèrent, elles sont d’abord proposées aux inscrits, sans "
    + "obligation d’achat.",
  joinList: "S’inscrire sur la liste d’attente",
  ballot: "Tirage au sort",
  ballotHint: "Les gagnants peuvent acheter avant la vente publique, sans y être obligés. La date "
    + "de votre inscription ne compte pas.",
  enterBallot: "Participer au tirage au sort",
  drawAt: (time) => `Le tirage a lieu le ${time}.`,
  comeBack: (time) => "Vous ne recevrez ni e-mail ni notification : gardez cette page ouverte ou "
    + `revenez avec ce navigateur. Une fois vos places réservées, vous avez ${time} pour payer.`,
  neverFits: "La salle n’a pas de telles places. Essayez avec moins de places, un autre prix ou "
    + "une autre zone.",
  listClosed: "Désolé, les inscriptions sont closes.",
  alreadyServed: "Vous avez déjà acheté des places par cette liste, limitée à un achat.",
  onList: "Vous êtes sur la liste d’attente",
  position: (place) => `Votre position\u00a0: ${place}`,
  inBallot: "Vous participez au tirage au sort",
  drawRuns: "Le tirage n’est pas encore terminé. Le résultat s’affichera ici.",
  ballotLost: "Vous n’avez pas obtenu de places au tirage, mais d’autres peuvent se libérer.",
  listOff: "L’organisateur ne propose pas de places de cette façon pour le moment. Vous gardez "
    + "votre position.",
  seatCount: seats,
  upToEach: (price) => `${price} au plus par place`,
  leaveList: "Quitter la liste d’attente",
  leaveBallot: "Se retirer du tirage",
  offered: "Nous avons des places pour vous",
  offerHint: "Si vous refusez ou ne payez pas à temps, vous perdez ces places et votre position "
    + "sur la liste.",
  payBy: "À payer avant :",
  decline: "Refuser ces places",
  wishEndings: {
    withdrawn: "Vous n’êtes plus sur la liste",
    offer_ended: "Votre offre a été refusée ou a expiré, et vous n’êtes plus sur la liste",
    over_limit: "Vous avez atteint la limite de billets et n’êtes plus sur la liste",
    sale_over: "Désolé, la vente s’est terminée sans places pour vous",
  },
  ballotFirst: "Le tirage au sort est en cours, et la vente publique commence juste après. "
    + "Veuillez réessayer dans un instant.",
  // En cas de problème
  tooFast: "Il y a beaucoup de monde en ce moment. Veuillez réessayer dans un instant.",
  tryAgainIn: (time) => `Il y a eu trop de tentatives. Réessayez dans ${time}.`,
  tooManyTries: "Il y a eu trop de tentatives pour ces places. Veuillez les libérer et "
    + "recommencer.",
  noAnswer: "La billetterie est injoignable pour le moment. Veuillez réessayer.",
  offline: "Vous êtes hors ligne. Vérifiez votre connexion et réessayez.",
  unavailable: "La billetterie est momentanément indisponible. Veuillez réessayer dans quelques "
    + "minutes.",
  onlyFreeHere: "Seuls les billets gratuits peuvent être réservés sur cette page. Pour les "
    + "autres, veuillez contacter la billetterie.",
  notSoldHere: "Ces billets ne sont pas vendus sur cette page. Veuillez contacter la billetterie.",
  again: "Réessayer",
  notFound: "Cette page est introuvable. L’adresse est peut-être incomplète.",
  failed: "Désolé, une erreur s’est produite. Rechargez la page et réessayez.",
};

export default words;
