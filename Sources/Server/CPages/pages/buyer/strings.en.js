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
  toBasket: (event) => `${event}: go to your basket`,
  toTicket: (event) => `${event}: view your ticket`,
  back: "‹ All events",
  // An event
  onSaleFrom: (time) => `On sale from ${time}.`,
  presale: (name) => `Presale: ${name}`,
  presaleUnknown: "This presale link isn’t valid. Please check that it’s complete.",
  beginsIn: "Sales start in",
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
  noRisk: "You’ll see the total before you pay.",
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
  nearest: (names) => `These are the closest seats at the same price: ${names}.`,
  takeNearest: (count, price) => `Reserve ${seats(count)} instead · ${price}`,
  noneNear: "There are no other seats at this price. Please choose again.",
  fewLeft: (count) => (count
    ? `There aren’t that many seats left together. Seats left in total: ${count}.`
    : "No seats match. Try another price or section."),
  allTaken: "Sold out right now. Returned seats appear here immediately.",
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
  extend: "I need more time",
  extended: "You have more time to pay now.",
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
  paying: "Processing your payment …",
  payingHint: "Your seats are safe. Even if you reload or close this page, you won’t be charged "
    + "twice.",
  bankAsks: "Please approve this payment",
  bankHint: "Your bank or payment service needs you to confirm it. Your seats stay reserved in "
    + "the meantime.",
  toBank: "Approve payment",
  payInWindow: "You’ll pay in a secure Razorpay window.",
  inWindow: "Complete your payment in the Razorpay window",
  windowHint: (time) => `Your seats are reserved until ${time}. If you don’t pay by then, they’ll `
    + "be released.",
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
  safe: "You’ll keep your place even if you reload or close this page.",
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
  atTheDoor: "Show this ticket at the entrance, on your phone or printed. You can find it again in "
    + "this browser under “All events”.",
  print: "Print",
  // When something goes wrong
  tooFast: "We’re very busy right now. Please try again in a moment.",
  noAnswer: "We can’t reach the ticket shop right now. Nothing is lost. Please try again.",
  again: "Try again",
  notFound: "We couldn’t find this page. The address may be incomplete.",
  failed: (detail) => `Sorry, that didn’t work: ${detail}`,
};
