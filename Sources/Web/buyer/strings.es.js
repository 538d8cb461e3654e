// Todos los textos de la página para compradores en español. Las funciones reciben lo que hay que
// insertar.
const seats = (/** @type {number} */ count) => (count === 1 ? "1 entrada" : `${count} entradas`);
const hour = (/** @type {string} */ time) => `${/^0?1\D/.test(time) ? "la" : "las"} ${time}`;
const notCharged = "No se te ha cobrado nada y tus asientos siguen reservados.";

/** @type {typeof import("./strings.en.js").default} */
const words = {
  title: "Entradas",
  language: "Idioma",
  soldBy: "Entradas vendidas por",
  terms: "Condiciones de venta",
  privacy: "Privacidad",
  acceptTerms: "Al comprar, aceptas las condiciones del vendedor.",
  // Eventos
  events: "Próximos eventos",
  search: "Buscar eventos",
  noEvents: "Ningún evento coincide con tu búsqueda.",
  nothingOn: "Ahora mismo no hay eventos programados.",
  someMissing: "Ahora mismo no se pueden mostrar algunos eventos.",
  more: "Mostrar más eventos",
  otherDates: "Otras fechas",
  allDates: (count) => `Ver las ${count} fechas`,
  from: (price) => `desde ${price}`,
  freeOfCharge: "Gratis",
  labels: {
    soldOut: "Agotado",
    allHeld: "Agotado por ahora",
    allBlocked: "Sin entradas a la venta por ahora",
    paused: "Venta en pausa",
    ended: "Venta finalizada",
    cancelled: "Cancelado",
    refundOwed: "Reembolso pendiente",
    partlyRefunded: "Reembolsado en parte",
    past: "Finalizado",
    exchanged: "Cambiado",
  },
  yours: "Tus reservas",
  yourWishes: "Tus listas de espera y sorteos",
  notPaidYet: "Pendiente de pago",
  othersUnpaid: "Otros asientos pendientes de pago",
  toBasket: "Ver tu cesta",
  toPayment: "Ver el estado del pago",
  toTicket: "Ver tu entrada",
  notPaid: "Pago sin completar, no hay entradas",
  lapsed: "Estos asientos ya no están reservados para ti",
  notValid: "Pedido cancelado",
  eventCancelled: "Evento cancelado",
  back: "‹ Todos los eventos",
  // Un evento
  onSaleFrom: (time) => `A la venta a partir del ${time}.`,
  presale: (name) => `Preventa: ${name}`,
  presaleUnknown: "Este enlace de preventa no es válido o está incompleto.",
  haveCode: "¿Tienes un código de preventa?",
  presaleCode: "Código de preventa",
  useCode: "Usar el código",
  codeUnknown: "Este código no es válido o su preventa no está abierta.",
  readMore: "Leer más",
  readLess: "Mostrar menos",
  beginsIn: "La venta empieza en",
  draft: "Vista previa: este evento aún no está a la venta.",
  paused: "La venta está en pausa. Esta página se actualizará en cuanto se reanude.",
  ended: "La venta ha terminado.",
  showMoved: (time) => `El evento se ha reprogramado. Ahora empieza el ${time}.`,
  showRenamed: (name) => `El evento se llama ahora «${name}».`,
  newAddress: (address) => `Nueva dirección: ${address}.`,
  newPrices: "Los precios han cambiado. Los asientos ya reservados mantienen su precio.",
  checkNewDate: "No se ha comprado ni cobrado nada. "
    + "Revisa la nueva fecha y hora, y vuelve a confirmar.",
  understood: "Entendido",
  notOnSale: "Estos asientos no están a la venta en este momento.",
  past: "Este evento ya ha terminado.",
  cancelled: "Este evento se ha cancelado. Si ya has pagado, te devolveremos el dinero.",
  // La elección
  chooseForMe: "Mejores asientos",
  findInstead: "Elegir por mí",
  howMany: "¿Cuántas entradas?",
  fewer: "Una entrada menos",
  moreSeats: "Una entrada más",
  wishes: "Precio, zona y más",
  where: "Zona",
  anywhere: "Cualquier zona",
  category: "Categoría de precio",
  anyCategory: "Cualquier categoría",
  priceMax: "Precio máximo por entrada",
  anyPrice: "Cualquier precio",
  together: "Asientos juntos",
  accessible: "Un espacio para silla de ruedas, con los acompañantes al lado",
  find: (count) => (count === 1 ? "Reservar el mejor asiento"
    : `Reservar los ${count} mejores asientos`),
  upTo: (price) => `hasta ${price}`,
  each: (price) => `${price} por entrada.`,
  noRisk: "Verás tus asientos antes de confirmar.",
  typesNext: "Después verás tus asientos y elegirás el tipo de entrada.",
  noMatch: "Ahora mismo no hay asientos así. Prueba con menos entradas o cambia las opciones de "
    + "abajo.",
  loading: "Cargando los asientos…",
  chooseYourself: "Elige tus asientos",
  chooseOnMap: "Elegir en el plano",
  addSeats: "Añadir más asientos",
  touchHint: "Toca para acercar y después toca tus asientos.",
  mouseHint: (key) => `Haz clic en tus asientos. Para acercar: ${key} + rueda.`,
  controlKey: "Ctrl",
  stage: "Escenario",
  simplified: "Este plano es orientativo. Las zonas pueden estar dispuestas de otra forma.",
  mapLabel: "Plano de la sala. La lista de abajo tiene los mismos asientos como botones.",
  zoomIn: "Acercar",
  zoomOut: "Alejar",
  wholeHall: "Ver todos los asientos",
  list: "Elegir de una lista",
  free: (count) => (count === "1" ? "1 disponible" : `${count} disponibles`),
  soldOut: "agotado",
  row: (row) => `Fila ${row}`,
  seat: (section, row, seat) =>
    (row === undefined ? `${section}, plaza ${seat}` : `${section}, fila ${row}, asiento ${seat}`),
  standingHere: "Elegir entradas de pie",
  states: ["disponible", "en otra cesta", "ocupado", "no está a la venta"],
  isYours: "tuyo",
  isChosen: "seleccionado",
  legendHeld: "en otra cesta",
  legendTaken: "ocupado",
  legendChosen: "seleccionado",
  legendAccessible: "espacio para silla de ruedas",
  yourChoice: "Tu selección",
  toSelection: "Ir a tu selección",
  removeSeat: (seat) => `Quitar ${seat}`,
  hold: (count, price) => `Reservar ${seats(count)} · ${price}`,
  add: (count, price) => `Añadir ${seats(count)} · ${price}`,
  seatsMax: (count) => `Puedes comprar hasta ${seats(count)} a la vez. Si necesitas más, paga `
    + "primero estas.",
  seatsPerBuyer: (count) => `Puedes comprar hasta ${seats(count)} para este evento.`,
  tooMany: "Has llegado al máximo de entradas por persona para este evento.",
  tooManyUnpaid: "Desde tu cuenta o tu red se han reservado muchos asientos sin pagarlos. Paga "
    + "los que tengas en la cesta, elige menos o vuelve a intentarlo más tarde.",
  strands: "Así queda un asiento suelto. ¿Te importaría moverte?",
  shift: (added, dropped) =>
    `Elegir el ${added.join(", ")} en vez del ${dropped.join(", ")}`,
  noShift: "No, gracias",
  shiftUndone: "Los asientos que elegiste primero siguen libres, así que los hemos vuelto a "
    + "seleccionar.",
  // Alguien ha sido más rápido
  lost: (names) => `Lo sentimos, alguien se te ha adelantado. Ya no podemos ofrecerte: ${names}.`,
  sideBySide: (count) => `En su lugar, te hemos seleccionado los ${count} asientos juntos más `
    + "cercanos.",
  nearest: "Te hemos seleccionado la alternativa más cercana.",
  nearestApart: "No quedan suficientes asientos juntos, así que hemos seleccionado los más "
    + "cercanos por separado.",
  noneNear: "No quedan más asientos a este precio. Elige otra vez, por favor.",
  notTogether: "Ya no quedan tantos asientos juntos.",
  priceGone: "Lo sentimos, los asientos a ese precio acaban de agotarse. El botón muestra ahora "
    + "el precio de los mejores que quedan.",
  seatsGone: "Lo sentimos, estos asientos ya no están disponibles. Elige otros, por favor.",
  fewLeft: (count) => (count
    ? `Solo hemos encontrado ${seats(count)}. Cambia la cantidad, el precio o la zona.`
    : "No hay asientos con esos criterios. Prueba con otro precio u otra zona."),
  allTaken: "Si se libera alguna entrada, aparecerá aquí al instante.",
  noCompanions: "No hay ningún espacio para silla de ruedas con tantos asientos al lado. Prueba "
    + "con menos asientos, otro precio u otra zona.",
  takeApart: "Reservar asientos separados pero cercanos",
  // La cesta
  basket: "Tus asientos",
  heldFor: "Tiempo para pagar:",
  timeLeft: (minutes) =>
    `Te ${minutes === 1 ? "queda 1 minuto" : `quedan ${minutes} minutos`} para pagar tus asientos`,
  total: "Total",
  totalFor: (count) => `Total por ${seats(count)}`,
  ticketType: (seat) => `Tipo de entrada para ${seat}`,
  holder: "Nombre y correo (opcional)",
  holderName: "Nombre",
  nameOptional: "Nombre (opcional)",
  holderEmail: "Correo electrónico",
  holderHint: "Tu nombre aparece en la entrada. Las entradas no se envían por correo, pero "
    + "puede que recibas un recibo del pago.",
  holderMailHint: "Tu nombre aparece en la entrada. Enviamos tus entradas a esta dirección.",
  guardLink: "Cualquiera que lo tenga puede usar tus asientos.",
  wishMailHint: "Te escribimos a esta dirección cuando tengamos entradas para ti. Si no indicas "
    + "ninguna, vuelve con este navegador.",
  timeToPay: (/** @type {string} */ time) => `Cuando te reservemos entradas, tendrás ${time} para pagar.`,
  findTickets: "Encontrar mis entradas",
  boughtWith: "Dirección con la que compraste",
  whichEvent: "Evento (déjalo vacío para buscar en todos)",
  sendTickets: "Enviar mis entradas",
  emailNeeded: "Revisa tu dirección de correo.",
  emailMissing: "Escribe tu dirección de correo.",
  ticketsSent: "Si hemos encontrado entradas para esta dirección, ya están en camino. Puedes "
    + "volver a pedirlas en diez minutos.",
  ticketsSentBefore: (time) => `Si hay entradas para fechas anteriores al ${time}, están en `
    + "camino. Para las siguientes, pulsa otra vez el botón o escribe el nombre del evento.",
  someUnsearched: "No hemos podido buscar en todos los eventos. Vuelve a intentarlo en un momento.",
  otherWaysToTickets: "El navegador con el que compraste muestra tus entradas encima de los "
    + "eventos. La taquilla también puede encontrarlas por tu nombre o número de pedido.",
  signInAgain: "Tu sesión ha caducado. Vuelve a abrir esta página desde la tienda.",
  signInFirst: "Inicia sesión en la web del vendedor y continúa desde allí.",
  emailInvalid: "Revisa tu dirección de correo o deja el campo vacío.",
  emailAccents: "Muchos servidores de correo rechazan los acentos antes de la @. "
    + "Usa otra dirección si la tienes. Si no, continúa.",
  nameInvalid: "Acorta tu nombre o deja el campo vacío.",
  extend: "Necesito más tiempo",
  extended: "Ahora tienes más tiempo para pagar.",
  noMoreTime: "Lo sentimos, no podemos reservar estos asientos más tiempo.",
  drop: "Liberar estos asientos",
  dropped: "Tus asientos se han liberado.",
  expired: "Se acabó el tiempo y tus asientos se han liberado. Puedes intentar reservarlos de "
    + "nuevo.",
  held: (count) => (count === 1 ? "Tienes 1 asiento reservado."
    : `Tienes ${count} asientos reservados.`),
  // El pago
  payWith: "Pagar con",
  cards: {
    tok_visa: "Tarjeta de prueba",
    tok_3ds: "Tarjeta de prueba que pide confirmación",
    tok_slow_8000: "Tarjeta de prueba de un banco lento",
    tok_declined: "Tarjeta de prueba rechazada",
  },
  pay: (price) => `Pagar ${price}`,
  book: "Reservar gratis",
  formLoading: "Cargando el formulario de pago…",
  formFailed: "El formulario de pago no está disponible ahora mismo. Tus asientos siguen "
    + "reservados. Si usas un bloqueador de anuncios, desactívalo en esta página.",
  notSent: "No podemos conectar con la taquilla, así que el pago no se ha enviado y no se te ha "
    + "cobrado nada. Comprueba tu conexión e inténtalo de nuevo.",
  booking: "Estamos reservando tus asientos…",
  sending: "Estamos enviando tu pago…",
  checking: "Estamos comprobando tu pago…",
  keepOpen: "Mantén esta página abierta, por favor.",
  unknown: "Aún no sabemos si tu pago se ha completado",
  unknownHint: "La taquilla no responde. Comprueba tu conexión y mantén esta página abierta "
    + "mientras seguimos intentándolo. No se te cobrará dos veces.",
  signedOutHint: "Tu sesión ha caducado durante el pago. No pagues otra vez. Vuelve a abrir esta "
    + "página desde la tienda, en este navegador, para ver el resultado.",
  throttled: "Está tardando un poco más…",
  throttledHint: "La tienda está muy ocupada. Mantén esta página abierta mientras seguimos "
    + "intentándolo.",
  paying: "Estamos procesando tu pago…",
  payingHint: "Tus asientos siguen reservados hasta que responda tu banco. Guarda este enlace a tu "
    + "pedido antes de cerrar la página:",
  bankAsks: "Confirma este pago, por favor",
  bankHint: "Tu banco o tu servicio de pago te pide que lo confirmes.",
  keptUntil: (time) => `Tus asientos están reservados hasta ${hour(time)}.`,
  toBank: "Confirmar el pago",
  wayBack: "¿No quieres pagar así?",
  cancelAtBank: "Para conservar estos asientos y pagar de otra forma, elige «Confirmar el pago» y "
    + "cancela en la página que se abre. Volverás a tu cesta.",
  otherInWindow: "Para conservar estos asientos, abre la ventana de pago y elige otra forma de "
    + "pago.",
  giveUpHint: (time) => "Puedes renunciar a estos asientos y elegir otros. Nadie, ni siquiera tú, "
    + `podrá volver a reservarlos antes de ${hour(time)}.`,
  giveUp: "Renunciar a estos asientos",
  givenUp: "Asientos a los que has renunciado",
  givenUpHint: (time) => "No se te cobrará nada si no completas el pago. Estos asientos volverán "
    + `a la venta a ${hour(time)}.`,
  stillCount: "Hasta entonces cuentan para tu límite de entradas.",
  resume: "Retomar el pago",
  unpaid: "El pago no se completó a tiempo y tus asientos se han liberado. Si se te ha cobrado "
    + "algo, te lo devolveremos.",
  beingPaid: "Ya hay un pago en curso para estos asientos. Recarga la página, por favor.",
  amountChanged: (price) => "Tu selección ha cambiado, quizá en otro dispositivo. Nuevo total: "
    + `${price}. No se ha cobrado nada. Revísala y vuelve a confirmar.`,
  alreadyPaid: "Estos asientos ya son tuyos. Recarga la página para ver tu entrada.",
  payInWindow: "Pagarás en una ventana segura de Razorpay.",
  inWindow: "Completa el pago en la ventana de Razorpay",
  windowHint: "Si la ventana se ha cerrado, puedes volver a abrirla.",
  openWindow: "Abrir la ventana de pago",
  declined: `Tu pago ha sido rechazado. ${notCharged} Prueba con otra tarjeta.`,
  reasons: {
    insufficient_funds: "Tu pago ha sido rechazado porque la tarjeta no tiene saldo suficiente. "
      + `${notCharged} Prueba con otra tarjeta.`,
    expired_card: `Esta tarjeta ha caducado. ${notCharged} Prueba con otra tarjeta.`,
    authentication_failed: `El pago no se ha confirmado. ${notCharged} Inténtalo de nuevo o usa `
      + "otra tarjeta.",
    try_again: `Tu banco no ha podido procesar el pago. ${notCharged} Inténtalo de nuevo en un `
      + "momento.",
  },
  refused: "Lo sentimos, no podemos aceptar este pago por un problema nuestro. Tu tarjeta no ha "
    + `sido rechazada. ${notCharged} Inténtalo de nuevo más tarde.`,
  paidElsewhere: "Gracias. Si el pago se ha completado, encontrarás tu entrada en el navegador en "
    + "el que elegiste los asientos. Vuelve allí, por favor.",
  // La cola
  room: "Hay mucha gente",
  roomHint: "Ponte a la cola y te dejaremos entrar cuando te toque.",
  join: "Ponerse a la cola",
  inLine: "Estás en la cola",
  ahead: (count) => (count === "0" ? "Te toca enseguida"
    : count === "1" ? "Hay 1 persona delante de ti" : `Hay ${count} personas delante de ti`),
  wait: (least, most) => `Espera estimada: de ${least} a ${most}.`,
  waitAbout: (time) => `Espera estimada: alrededor de ${time}.`,
  waitUpTo: (time) => `Espera estimada: hasta ${time}.`,
  waitShort: "Espera estimada: menos de un minuto.",
  waitUnknown: "Todavía no podemos calcular tu espera.",
  safe: "Mantén esta página abierta para no perder tu turno. Si la recargas, conservas tu puesto.",
  linePaused: "La cola está en pausa.",
  lineSoldOut: "Ahora mismo no queda ninguna entrada. Si se devuelve alguna, podrán comprarla los "
    + "siguientes de la cola.",
  lobby: "La venta aún no ha empezado. Cuando empiece, se sorteará el orden de la cola. No importa "
    + "quién haya llegado antes.",
  drawing: "Se está sorteando el orden de la cola. Tardará un minuto como máximo.",
  stock: "Entradas disponibles",
  turn: "Es tu turno",
  yourTurn: (time) => `Es tu turno. Reserva tus asientos antes de ${hour(time)}.`,
  turnOver: "Tu turno ha terminado. Todavía puedes pagar los asientos que has reservado.",
  missed: "Tu turno ha terminado",
  missedHint: "Si vuelves a ponerte al final de la cola, tendrás otro turno.",
  rejoin: "Volver a la cola",
  // La entrada
  ticket: "Tu entrada",
  paid: "Pagado",
  order: "Pedido",
  orderPending: "Tu pago aún se está procesando. Esta página se actualizará cuando termine.",
  payAtBoxOffice: "Asientos reservados. Págalos en la taquilla.",
  orderCancelled: "Este pedido se ha cancelado.",
  exchanged: "Tus asientos se han cambiado. Estos son los nuevos.",
  partlyExchanged: "Algunos de tus asientos se han cambiado. Los nuevos aparecen abajo, en otro "
    + "pedido.",
  exchangedAway: "Los asientos de este pedido se han cambiado, así que ya no sirve para entrar. "
    + "Pregunta en taquilla por los nuevos asientos.",
  restCancelled: "Estos asientos se han devuelto. Esto no afecta a los que se cambiaron.",
  toNewSeats: "Ver los asientos actuales",
  orderFailed: "Este pedido no se ha pagado.",
  yourTickets: (count) => (count === 1 ? "Tu entrada" : "Tus entradas"),
  thanksPaid: "¡Gracias! Tu pedido está pagado.",
  thanksBooked: "¡Gracias! Tus entradas están confirmadas.",
  numberIs: (number) => `Tu número de pedido es ${number}.`,
  sendingTo: (address) => `Estamos enviando tus entradas a ${address}.`,
  mailGoesTo: (address) => `Los correos sobre este pedido se envían a ${address}.`,
  linkIsTicket: "Este enlace es tu entrada.",
  keepLink: "No lo enviamos por correo, así que guárdalo o envíatelo. Cualquiera que lo tenga "
    + "puede usar tus asientos.",
  link: "Enlace a este pedido",
  copyLink: "Copiar enlace",
  linkCopied: "Enlace copiado",
  share: "Compartir",
  mail: "Enviármelo",
  qrCode: "Código QR para enseñar en la puerta",
  refunded: "Reembolsado",
  owed: (price) => `Te debemos ${price}.`,
  owedBecause: {
    provider: "El dinero va de camino a tu tarjeta o a tu cuenta.",
    review: "El reembolso está retenido en nuestro proveedor de pagos. Nos toca resolverlo.",
    payout: "Ponte en contacto con la taquilla para cobrarlo.",
    dispute: "Antes, tu banco tiene que resolver tu reclamación.",
  },
  stillValid: (price) => `Hemos reembolsado ${price}. Estas entradas siguen siendo válidas.`,
  stamps: {
    pending: "Aún no válida", unpaid: "Sin pagar", cancelled: "Cancelada", past: "Caducada",
  },
  print: "Imprimir",
  savedCopy: (time) => `Sin conexión. Esta es la copia guardada el ${time}.`,
  // Listas de espera y sorteos
  waitingList: "Lista de espera",
  listHint: "Si se liberan entradas como estas, se ofrecen primero a quienes están en la lista, "
    + "sin compromiso de compra.",
  joinList: "Apuntarse a la lista de espera",
  ballot: "Sorteo",
  ballotHint: "Si te toca, podrás comprar antes de la venta general, sin compromiso. No importa "
    + "cuándo te apuntes.",
  enterBallot: "Participar en el sorteo",
  drawAt: (time) => `El sorteo es el ${time}.`,
  comeBack: (time) => "No enviamos correos ni avisos, así que deja esta página abierta o vuelve "
    + `con este navegador. Cuando te reservemos entradas, tendrás ${time} para pagar.`,
  neverFits: "La sala no tiene asientos así. Prueba con menos entradas, otro precio u otra zona.",
  listClosed: "Lo sentimos, ya no es posible apuntarse.",
  alreadyServed: "Ya has comprado entradas con esta lista, y solo se puede una vez.",
  onList: "Estás en la lista de espera",
  position: (place) => `Tu posición: ${place}`,
  inBallot: "Participas en el sorteo",
  drawRuns: "El sorteo aún no ha terminado. El resultado aparecerá aquí.",
  ballotLost: "No has conseguido entradas en el sorteo, pero aún pueden liberarse algunas.",
  listOff: "Ahora mismo el organizador no ofrece entradas por esta vía. Conservas tu posición.",
  seatCount: seats,
  upToEach: (price) => `hasta ${price} por entrada`,
  leaveList: "Salir de la lista de espera",
  leaveBallot: "Retirarse del sorteo",
  offered: "Tenemos entradas para ti",
  offerHint: "Si las rechazas o no pagas a tiempo, pierdes estas entradas y tu posición en la "
    + "lista.",
  payBy: "Plazo para pagar:",
  decline: "Rechazar estas entradas",
  wishEndings: {
    withdrawn: "Ya no estás en la lista",
    offer_ended: "Tu oferta se ha rechazado o ha caducado, y ya no estás en la lista",
    over_limit: "Has alcanzado el límite de entradas y ya no estás en la lista",
    sale_over: "Lo sentimos, la venta ha terminado sin entradas para ti",
  },
  ballotFirst: "El sorteo está en curso y la venta general empieza justo después. Inténtalo de "
    + "nuevo en un momento.",
  // Cuando algo falla
  tooFast: "Hay mucha gente ahora mismo. Inténtalo de nuevo en un momento.",
  tryAgainIn: (time) => `Ha habido demasiados intentos. Vuelve a intentarlo en ${time}.`,
  tooManyTries: "Ha habido demasiados intentos con estos asientos. Libéralos y empieza de nuevo.",
  noAnswer: "No podemos conectar con la taquilla en este momento. Inténtalo de nuevo.",
  offline: "No tienes conexión. Compruébala e inténtalo de nuevo.",
  unavailable: "La taquilla no está disponible en este momento. Inténtalo de nuevo en unos "
    + "minutos.",
  onlyFreeHere: "En esta página solo se pueden reservar entradas gratuitas. Para las demás, "
    + "ponte en contacto con la taquilla.",
  notSoldHere: "Estas entradas no se venden en esta página. Ponte en contacto con la taquilla.",
  again: "Reintentar",
  notFound: "No encontramos esta página. Puede que la dirección esté incompleta.",
  failed: "Lo sentimos, algo ha fallado. Recarga la página e inténtalo de nuevo.",
};

export default words;
