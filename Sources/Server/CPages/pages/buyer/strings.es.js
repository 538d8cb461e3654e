// Todos los textos de la página para compradores en español. Las funciones reciben lo que hay que
// insertar.
const seats = (/** @type {number} */ count) => (count === 1 ? "1 entrada" : `${count} entradas`);
const duration = (/** @type {number} */ seconds) =>
  (seconds < 90 ? `${Math.ceil(seconds)} segundos` : `${Math.round(seconds / 60)} minutos`);
const hour = (/** @type {string} */ time) => `${/^0?1\D/.test(time) ? "la" : "las"} ${time}`;
const notCharged = "No se te ha cobrado nada y tus asientos siguen reservados.";

/** @type {typeof import("./strings.en.js").default} */
const words = {
  title: "Entradas",
  // Eventos
  events: "Próximos eventos",
  search: "Buscar eventos",
  noEvents: "Ningún evento coincide con tu búsqueda.",
  nothingOn: "Ahora mismo no hay eventos programados.",
  more: "Mostrar más eventos",
  from: (price) => `desde ${price}`,
  toBasket: (event) => `${event}: ver tu cesta`,
  toTicket: (event) => `${event}: ver tu entrada`,
  back: "‹ Todos los eventos",
  // Un evento
  onSaleFrom: (time) => `A la venta a partir del ${time}.`,
  presale: (name) => `Preventa: ${name}`,
  presaleUnknown: "Este enlace de preventa no es válido o está incompleto.",
  beginsIn: "La venta empieza en",
  paused: "La venta está en pausa. Esta página se actualizará en cuanto se reanude.",
  ended: "La venta ha terminado.",
  notOnSale: "Estos asientos no están a la venta en este momento.",
  past: "Este evento ya ha terminado.",
  cancelled: "Este evento se ha cancelado. Si ya has pagado, te devolveremos el dinero.",
  // La elección
  chooseForMe: "Mejores asientos",
  howMany: "¿Cuántas entradas?",
  fewer: "Una entrada menos",
  moreSeats: "Una entrada más",
  wishes: "Precio, zona y más",
  where: "Zona",
  anywhere: "Cualquier zona",
  priceMax: "Precio máximo por entrada",
  anyPrice: "Cualquier precio",
  together: "Asientos juntos",
  accessible: "Un espacio para silla de ruedas, con los acompañantes al lado",
  find: (count) => (count === 1 ? "Reservar el mejor asiento"
    : `Reservar los ${count} mejores asientos`),
  noRisk: "Verás el total antes de pagar.",
  loading: "Cargando los asientos…",
  chooseYourself: "Elige tus asientos",
  chooseOnMap: "Elegir en el plano",
  addSeats: "Añadir más asientos",
  touchHint: "Toca para acercar y después toca tus asientos.",
  mouseHint: (key) => `Haz clic en tus asientos. Para acercar: ${key} + rueda.`,
  controlKey: "Ctrl",
  notAPlan: "Esto no es un plano de la sala. Los bloques no indican dónde está cada zona.",
  blocksLabel: "Asientos por zona. La lista de abajo tiene los mismos asientos como botones.",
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
  removeSeat: (seat) => `Quitar ${seat}`,
  hold: (count, price) => `Reservar ${seats(count)} · ${price}`,
  add: (count, price) => `Añadir ${seats(count)} · ${price}`,
  seatsMax: (count) => `Puedes comprar hasta ${seats(count)} a la vez. Si necesitas más, paga `
    + "primero estas.",
  seatsPerBuyer: (count) => `Puedes comprar hasta ${seats(count)} para este evento.`,
  tooMany: "Has llegado al máximo de entradas por persona para este evento.",
  // Alguien ha sido más rápido
  lost: (names) => `Lo sentimos, alguien se te ha adelantado. Ya no podemos ofrecerte: ${names}.`,
  nearest: (names) => `Estos son los asientos más cercanos al mismo precio: ${names}.`,
  takeNearest: (count, price) => `Reservar ${seats(count)} en su lugar · ${price}`,
  noneNear: "No quedan más asientos a este precio. Elige otra vez, por favor.",
  fewLeft: (count) => (count
    ? `Ya no quedan tantos asientos juntos. Entradas disponibles en total: ${count}.`
    : "No hay asientos con esos criterios. Prueba con otro precio u otra zona."),
  allTaken: "Agotado en este momento. Si se devuelven entradas, aparecerán aquí al instante.",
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
  holderEmail: "Correo electrónico",
  holderHint: "Tu nombre aparece en la entrada. Las entradas no se envían por correo, pero "
    + "puede que recibas un recibo del pago.",
  emailInvalid: "Revisa tu dirección de correo o deja el campo vacío.",
  extend: "Necesito más tiempo",
  extended: "Ahora tienes más tiempo para pagar.",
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
  paying: "Estamos procesando tu pago…",
  payingHint: "Tus asientos están reservados. Aunque recargues o cierres esta página, no se te "
    + "cobrará dos veces.",
  bankAsks: "Confirma este pago, por favor",
  bankHint: "Tu banco o tu servicio de pago te pide que lo confirmes. Mientras tanto, tus asientos "
    + "siguen reservados.",
  toBank: "Confirmar el pago",
  payInWindow: "Pagarás en una ventana segura de Razorpay.",
  inWindow: "Completa el pago en la ventana de Razorpay",
  windowHint: (time) => `Tus asientos están reservados hasta ${hour(time)}. Si no pagas antes, `
    + "se liberarán.",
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
  roomHint: "Ponte a la cola y te dejaremos entrar cuando te toque. Cada persona tiene un turno.",
  join: "Ponerse a la cola",
  inLine: "Estás en la cola",
  ahead: (count) => (count === "0" ? "Te toca enseguida"
    : count === "1" ? "Hay 1 persona delante de ti" : `Hay ${count} personas delante de ti`),
  wait: (least, most) => `Espera estimada: de ${duration(least)} a ${duration(most)}.`,
  waitUnknown: "Todavía no podemos calcular tu espera.",
  safe: "Conservas tu puesto aunque recargues o cierres esta página.",
  linePaused: "La cola está en pausa.",
  lineSoldOut: "Ahora mismo no queda ninguna entrada. Si se devuelve alguna, podrán comprarla los "
    + "siguientes de la cola.",
  lobby: "La venta aún no ha empezado. Cuando empiece, se sorteará el orden de la cola. No importa "
    + "quién haya llegado antes.",
  turn: "Es tu turno",
  yourTurn: (time) => `Es tu turno. Reserva tus asientos antes de ${hour(time)}.`,
  turnOver: "Tu turno ha terminado, y cada persona tiene solo uno. Todavía puedes pagar los "
    + "asientos que has reservado.",
  // La entrada
  ticket: "Tu entrada",
  paid: "Pagado",
  order: "Pedido",
  orderPending: "Tu pago aún se está procesando. Esta página se actualizará cuando termine.",
  orderCancelled: "Este pedido se ha cancelado.",
  exchanged: "Tus asientos se han cambiado. Estos son los nuevos.",
  partlyExchanged: "Algunos de tus asientos se han cambiado. Los nuevos aparecen abajo, en otro "
    + "pedido.",
  exchangedAway: "Los asientos de este pedido se han cambiado, así que ya no sirve para entrar. "
    + "Pregunta en taquilla por los nuevos asientos.",
  restCancelled: "Estos asientos se han devuelto. Esto no afecta a los que se cambiaron.",
  toNewSeats: "Ver los asientos actuales",
  orderFailed: "Este pedido no se ha pagado.",
  atTheDoor: "Enseña esta entrada en la puerta, en el móvil o impresa. Puedes volver a encontrarla "
    + "en este navegador, en «Todos los eventos».",
  print: "Imprimir",
  // Cuando algo falla
  tooFast: "Hay mucha gente ahora mismo. Inténtalo de nuevo en un momento.",
  noAnswer: "No podemos conectar con la taquilla en este momento. No se ha perdido nada. Inténtalo "
    + "de nuevo.",
  again: "Reintentar",
  notFound: "No encontramos esta página. Puede que la dirección esté incompleta.",
  failed: (detail) => `Lo sentimos, no ha funcionado: ${detail}`,
};

export default words;
