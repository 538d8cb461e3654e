// Every word of the buyer's page in English. Functions take what is to be filled in.
const seats = (count) => (count === 1 ? "1 seat" : `${count} seats`);
const duration = (seconds) => (seconds < 90 ? `${Math.ceil(seconds)} seconds`
  : `${Math.round(seconds / 60)} minutes`);
const notCharged = "You haven’t been charged, and your seats are still reserved.";

export default {
  title: "Tickets",
  // Events
  events: "What’s on",
  search: "Search events",
  noEvents: "No events match your search.",
  nothingOn: "There are no upcoming events.",
  more: "Show more events",
  from: (price) => `from ${price}`,
  freeOfCharge: "Free",
  labels: {
    soldOut: "Sold out",
    allHeld: "Sold out for now",
    allBlocked: "No seats on sale right now",
    paused: "Sales paused",
    ended: "Sales ended",
    cancelled: "Cancelled",
    refunded: "Refunded",
    partlyRefunded: "Partly refunded",
  },
  toBasket: "Go to your basket",
  toPayment: "Check your payment",
  toTicket: "View your ticket",
  notPaid: "Payment not completed, no tickets",
  notValid: "Order cancelled",
  back: "‹ All events",
  // An event
  onSaleFrom: (time) => `On sale from ${time}.`,
  presale: (name) => `Presale: ${name}`,
  presaleUnknown: "This presale link isn’t valid. Please check that it’s complete.",
  beginsIn: "Sales start in",
  draft: "Preview: this event isn’t on sale yet.",
  paused: "Ticket sales are paused. This page updates as soon as they resume.",
  ended: "Ticket sales have ended.",
  notOnSale: "These seats aren’t on sale right now.",
  past: "This event is over.",
  cancelled: "This event has been cancelled. If you’ve paid, you’ll get your money back.",
  // Choosing
  chooseForMe: "Best available",
  howMany: "How many seats?",
  fewer: "One fewer seat",
  moreSeats: "One more seat",
  wishes: "Price, section and more",
  where: "Section",
  anywhere: "Any section",
  priceMax: "Maximum price per seat",
  anyPrice: "Any price",
  together: "Seats together",
  accessible: "One wheelchair space, with companion seats beside it",
  find: (count) => `Reserve the best ${count === 1 ? "seat" : seats(count)}`,
  upTo: (price) => `up to ${price}`,
  each: (price) => `${price} per seat.`,
  noRisk: "You’ll see your seats before you confirm.",
  typesNext: "You’ll see your seats and choose ticket types next.",
  noMatch: "No seats match right now. Try fewer seats, or change the options below.",
  loading: "Loading seats …",
  chooseYourself: "Choose your seats",
  chooseOnMap: "Choose on the map",
  addSeats: "Add more seats",
  touchHint: "Tap to zoom in, then tap your seats.",
  mouseHint: (key) => `Click your seats. To zoom, hold ${key} and scroll.`,
  controlKey: "Ctrl",
  notAPlan: "This isn’t a plan of the hall. The blocks don’t show where the sections are.",
  blocksLabel: "Seats by section. The list below has the same seats as buttons.",
  mapLabel: "Seat map. The list below it has the same seats as buttons.",
  zoomIn: "Zoom in",
  zoomOut: "Zoom out",
  wholeHall: "Show all seats",
  list: "Choose from a list",
  free: (count) => `${count} left`,
  soldOut: "sold out",
  row: (row) => `Row ${row}`,
  seat: (section, row, seat) =>
    (row === undefined ? `${section}, place ${seat}` : `${section}, row ${row}, seat ${seat}`),
  standingHere: "Choose standing tickets",
  states: ["available", "in someone’s basket", "taken", "not on sale"],
  isYours: "yours",
  isChosen: "selected",
  legendHeld: "in someone’s basket",
  legendTaken: "taken",
  legendChosen: "selected",
  legendAccessible: "wheelchair space",
  yourChoice: "Your selection",
  removeSeat: (seat) => `Remove ${seat}`,
  hold: (count, price) => `Reserve ${seats(count)} · ${price}`,
  add: (count, price) => `Add ${seats(count)} · ${price}`,
  seatsMax: (count) => `You can buy up to ${seats(count)} at a time. If you need more, pay for `
    + "these first.",
  seatsPerBuyer: (count) => `You can buy up to ${seats(count)} for this event.`,
  tooMany: "You’ve reached the per-person ticket limit for this event.",
  // Somebody was faster
  lost: (names) => `Sorry, someone else got there first. No longer available: ${names}.`,
  sideBySide: (count) => `We’ve selected the closest ${count} seats side by side for you instead.`,
  nearest: "We’ve selected the closest alternative for you.",
  nearestApart: "There aren’t enough seats left side by side, so we’ve selected the closest "
    + "separate ones.",
  noneNear: "There are no other seats at this price. Please choose again.",
  priceGone: "Sorry, the seats at that price have just been taken. The button now shows the price "
    + "of the best remaining seats.",
  seatsGone: "Sorry, these seats are no longer available. Please choose again.",
  fewLeft: (count) => (count
    ? `There aren’t that many seats left together. Seats left in total: ${count}.`
    : "No seats match. Try another price or section."),
  allTaken: "If seats become available, they’ll appear here immediately.",
  noCompanions: "There’s no wheelchair space with that many seats beside it. Try fewer seats, "
    + "or another price or section.",
  takeApart: "Reserve separate seats near each other",
  // The basket
  basket: "Your seats",
  heldFor: "Time left to pay:",
  timeLeft: (minutes) =>
    `You have ${minutes === 1 ? "1 minute" : `${minutes} minutes`} left to pay for your seats`,
  total: "Total",
  totalFor: (count) => `Total for ${seats(count)}`,
  ticketType: (seat) => `Ticket type for ${seat}`,
  holder: "Name and email (optional)",
  holderName: "Name",
  holderEmail: "Email",
  holderHint: "Your name appears on the ticket. Tickets aren’t sent by email, but you may get "
    + "a payment receipt.",
  emailInvalid: "Please check your email address, or leave it empty.",
  nameInvalid: "Please shorten your name, or leave it empty.",
  extend: "I need more time",
  extended: "You have more time to pay now.",
  noMoreTime: "Sorry, we can’t reserve these seats any longer than this.",
  drop: "Release these seats",
  dropped: "Your seats have been released.",
  expired: "Your time ran out, so your seats were released. You can try to reserve them again.",
  held: (count) => `${seats(count)} reserved for you.`,
  // Paying
  payWith: "Pay with",
  cards: {
    tok_visa: "Test card",
    tok_3ds: "Test card that needs approval",
    tok_slow_8000: "Test card with a slow bank",
    tok_declined: "Test card that is declined",
  },
  pay: (price) => `Pay ${price}`,
  book: "Book for free",
  formLoading: "Loading the payment form …",
  formFailed: "The payment form isn’t available right now. Your seats are still reserved. If an "
    + "ad blocker is on, switch it off for this page.",
  notSent: "We can’t reach the ticket shop, so your payment wasn’t sent and you haven’t been "
    + "charged. Please check your connection and try again.",
  booking: "Booking your seats …",
  sending: "Sending your payment …",
  checking: "Checking your payment …",
  keepOpen: "Please keep this page open.",
  unknown: "We don’t know yet whether your payment went through",
  unknownHint: "The ticket shop isn’t answering. Please check your connection and keep this page "
    + "open while we keep trying. You won’t be charged twice.",
  paying: "Processing your payment …",
  payingHint: "Your seats stay reserved until your bank answers. We don’t send tickets by email, "
    + "so save this link to your order before you close the page:",
  bankAsks: "Please approve this payment",
  bankHint: "Your bank or payment service needs you to confirm it.",
  keptUntil: (time) => `Your seats are reserved until ${time}.`,
  toBank: "Approve payment",
  wayBack: "Don’t want to pay this way?",
  cancelAtBank: "To keep these seats and pay another way, choose “Approve payment” and cancel on "
    + "the page that opens. You’ll come back to your basket.",
  otherInWindow: "To keep these seats, open the payment window and choose another way to pay.",
  giveUpHint: (time) => "You can give up these seats and choose others. Nobody, including you, "
    + `can reserve these again before ${time}.`,
  giveUp: "Give up these seats",
  givenUp: "Seats you gave up",
  givenUpHint: (time) => "You won’t be charged unless you complete the payment. These seats go "
    + `back on sale at ${time}.`,
  stillCount: "Until then, they count towards your ticket limit.",
  resume: "Pay for them after all",
  unpaid: "Your payment wasn’t completed in time, so your seats were released. If any money was "
    + "taken, you’ll get it back.",
  beingPaid: "A payment for these seats has already started. Please reload this page to see it.",
  alreadyPaid: "These seats are already booked for you. Please reload this page to see your "
    + "ticket.",
  payInWindow: "You’ll pay in a secure Razorpay window.",
  inWindow: "Complete your payment in the Razorpay window",
  windowHint: "If the window has closed, you can open it again.",
  openWindow: "Open the payment window",
  declined: `Your payment was declined. ${notCharged} Please try another card.`,
  reasons: {
    insufficient_funds: "Your payment was declined because there isn’t enough money on the card. "
      + `${notCharged} Please try another card.`,
    expired_card: `This card has expired. ${notCharged} Please try another card.`,
    authentication_failed: `The payment wasn’t approved. ${notCharged} Please try again, or use `
      + "another card.",
    try_again: `Your bank couldn’t process the payment. ${notCharged} Please try again in a `
      + "moment.",
  },
  refused: "Sorry, we can’t take this payment because of a problem on our side. Your card wasn’t "
    + `declined. ${notCharged} Please try again later.`,
  paidElsewhere: "Thank you. If your payment went through, your ticket is in the browser where you "
    + "chose your seats. Please go back there.",
  // The waiting room
  room: "Lots of people want tickets",
  roomHint: "Join the queue, and we’ll let you in when it’s your turn. Everyone gets one turn.",
  join: "Join the queue",
  inLine: "You’re in the queue",
  ahead: (count) => (count === "0" ? "You’re next" : count === "1" ? "1 person is ahead of you"
    : `${count} people are ahead of you`),
  wait: (least, most) => `Estimated wait: ${duration(least)} to ${duration(most)}.`,
  waitUnknown: "We can’t estimate your wait yet.",
  safe: "Keep this page open, or you may miss your turn. If you reload it, you’ll keep your place.",
  linePaused: "The queue is paused.",
  lineSoldOut: "All seats are taken right now. If any are returned, the next people in the queue "
    + "can buy them.",
  lobby: "Sales haven’t started yet. When they do, everyone here gets a random place in the queue. "
    + "It doesn’t matter who arrived first.",
  turn: "It’s your turn",
  yourTurn: (time) => `It’s your turn. Reserve your seats before ${time}.`,
  turnOver: "Your turn is over, and everyone gets only one. You can still pay for the seats you’ve "
    + "reserved.",
  // The ticket
  ticket: "Your ticket",
  paid: "Paid",
  order: "Order",
  orderPending: "Your payment is still being processed. This page updates when it’s done.",
  orderCancelled: "This order has been cancelled.",
  exchanged: "Your seats were exchanged. Here are your new ones.",
  partlyExchanged: "Some of your seats were exchanged. The new ones are in a separate order "
    + "below.",
  exchangedAway: "The seats of this order were exchanged, so it is no longer valid for entry. "
    + "Please ask the box office about the new seats.",
  restCancelled: "These seats were returned. The exchanged ones aren’t affected.",
  toNewSeats: "Show the latest seats",
  orderFailed: "This order wasn’t paid.",
  yourTickets: (count) => (count === 1 ? "Your ticket" : "Your tickets"),
  linkIsTicket: "This link is your ticket.",
  keepLink: "We don’t email it, so save it or send it to yourself. Anyone who has it can use your "
    + "seats.",
  link: "Link to this order",
  copyLink: "Copy link",
  linkCopied: "Link copied",
  share: "Share",
  mail: "Email",
  qrCode: "QR code to show at the entrance",
  noCode: "Show this order number at the entrance.",
  refunded: "Refunded",
  stillValid: (price) => `You’ve been refunded ${price}. The tickets below are still valid.`,
  stamps: { pending: "Not valid yet", unpaid: "Not paid", cancelled: "Cancelled", past: "Expired" },
  print: "Print",
  // When something goes wrong
  tooFast: "We’re very busy right now. Please try again in a moment.",
  tooManyTries: "There have been too many attempts with these seats. Please release them and "
    + "start again.",
  noAnswer: "We can’t reach the ticket shop right now. Please try again.",
  offline: "You’re offline. Please check your connection and try again.",
  unavailable: "The ticket shop is temporarily unavailable. Please try again in a few minutes.",
  notSoldHere: "These tickets aren’t sold on this page. Please contact the box office.",
  again: "Try again",
  notFound: "We couldn’t find this page. The address may be incomplete.",
  failed: "Sorry, something went wrong. Please reload this page and try again.",
};
