// Sells seats of several shows for one payment, all or nothing. It needs a seller's key.
//
// This is a two-phase commit: `paying` locks each show's seats, and your charge decides. Each step
// is saved before it begins and can be repeated, so another call continues after a crash.

import { HoldfastError, Problem, Unavailable } from "./holdfast.js";
import type { Client, Event, Hold, HoldFields, Order, Payment } from "./holdfast.js";

export type Step = "holding" | "locking" | "charging" | "booking" | "undoing" | "sold" | "undone";

const LOCK_SECONDS_MAX = 7 * 24 * 3600;

/** Give `event_id` and `hold`, or the `hold_id` of a hold that exists. The rest is filled in. */
export interface Part {
  event_id?: string;
  hold?: Omit<HoldFields, "user_id">;
  hold_id?: string;
  /** Optional: the price that the buyer was shown for this part. */
  expected_amount?: number | undefined;
  order_id?: string;
  payment_id?: string;
  amount?: number;
  /** How the ledger knows a charge that staff have reported first. */
  staff_report?: { reference: string; seat_ids: string[] };
}

export interface Basket {
  /** As hard to guess as a UUID. */
  key: string;
  /** The reference of all its orders. */
  reference: string;
  user_id: string;
  parts: Part[];
  /** If true, each order's metadata names the holds of all parts. */
  subscription?: boolean;
  /** How long the seats wait for the charge. */
  lock_seconds?: number | undefined;
}

export interface Sale extends Basket {
  step: Step;
  amount: number;
  currency: string;
  /** Your payment's id, once you have the money. */
  charge?: string;
  /** Why the sale is undone. */
  failure?: string;
  failed_part?: number;
  /** What you must give back, once the sale is undone. */
  owed: number;
  /** For `reportRefund`, after you have given it back. */
  refund_ids: string[];
  /** The part of `owed` that has no refund in the ledger. */
  unbooked: number;
}

/** Throw it in `charge` if no money was taken, and none will be. */
export class Declined extends Error {
  override name = "Declined";
}

/** Your database and your payment provider. */
export interface Till {
  load(key: string): Promise<Sale | null | undefined>;
  /** Resolves once the sale is stored for good. */
  save(sale: Sale): Promise<unknown>;
  /** Takes `amount`, unless it was taken for this `key` before. Returns the payment's id. */
  charge(sale: Sale): Promise<string>;
}

/**
 * Returns a sale that is `sold` or `undone`. After an exception or a crash, call it again. `giveUp`
 * undoes a sale whose charge hasn't begun.
 */
export async function sellBasket(
  client: Client, till: Till, basket: Basket, { giveUp = false } = {},
): Promise<Sale> {
  const sale: Sale = structuredClone(await till.load(basket.key) ?? newSale(basket));
  if (contents(sale) !== contents(basket)) {
    throw new TypeError("this key belongs to another basket");
  }
  await new Seller(client, till, sale).run(giveUp);
  return sale;
}

// From here on, things are exported only for holdfast-till.ts, and may change in any release.

export function newSale(basket: Basket): Sale {
  // Each part is copied, because the list may have the same object twice.
  const parts = basket.parts.map((part) => ({ ...part }));
  const holds = parts.flatMap((part) => part.hold_id ?? []);
  const isNew = (part: Part) => ["hold_id", "event_id,hold"]
    .includes(Object.keys(part).filter((name) => name !== "expected_amount").sort().join());
  if (parts.length === 0 || new Set(holds).size < holds.length || !parts.every(isNew)) {
    throw new TypeError("each part needs an event_id and a hold, or a hold_id of its own");
  }
  if (!basket.key || !isReference(basket.reference)) {
    throw new TypeError("a basket needs a key, and a reference of 1 to 128 ASCII characters");
  }
  const seconds = basket.lock_seconds ?? LOCK_SECONDS_MAX;
  if (!Number.isInteger(seconds) || seconds < 1 || seconds > LOCK_SECONDS_MAX) {
    throw new TypeError(`lock_seconds must be a whole number from 1 to ${LOCK_SECONDS_MAX}`);
  }
  return {
    ...basket, parts, step: "holding", amount: 0, currency: "", owed: 0, unbooked: 0,
    refund_ids: [],
  };
}

/** Leaves out what a sale fills in, and the order of fields, which a database may change. */
export function contents(basket: Basket): string {
  const parts = basket.parts.map((part) => (part.hold ? [part.event_id, part.hold] : part.hold_id));
  const sorted = (_: string, value: unknown) => (value && typeof value === "object"
    ? Object.fromEntries(Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1)))
    : value);
  return JSON.stringify([basket.user_id, parts], sorted);
}

/**
 * The parts with their places, in an order that is the same for all baskets and both clients.
 * Otherwise two baskets could each get one show, fail at the other, and both be undone.
 */
function inTurn(parts: Part[]): [number, Part][] {
  const rank = ({ event_id: event, hold, hold_id: id = "" }: Part) => {
    // A pick comes after the named seats, because it could choose them.
    const seats = [...hold?.seat_ids ?? []].sort();
    return hold ? [event, seats.length > 0 ? "named" : "picked", ...seats].join(" ") : id;
  };
  const compare = (one: string, other: string) => Number(one > other) - Number(one < other);
  return [...parts.entries()].sort(([, one], [, other]) => compare(rank(one), rank(other)));
}

function isReference(text: unknown): boolean {
  return typeof text === "string" && /^[ -~]{1,128}$/.test(text);
}

/** The sale can't succeed any more. */
export class Failure extends Error {
  readonly code: string;
  readonly part: number | undefined;

  constructor(code: string, part?: number) {
    super(code);
    this.code = code;
    this.part = part;
  }
}

/**
 * Further statuses that end a sale before its charge. If the sale makes the hold itself, 403 may be
 * about a presale's code or a waiting room.
 */
function earlyRefusals(part?: Part): number[] {
  return part?.hold ? [400, 403, 413] : [400, 413];
}

/**
 * A refused key or address says nothing about a part's state, so it is passed on. `also` lists
 * further statuses that fail the part.
 */
export function refusalFails<Result>(
  part: number, call: Promise<Result>, also: number[] = [],
): Promise<Result> {
  return call.catch((error: unknown) => {
    if (error instanceof Problem && error.code
      && ([402, 404, 409, 410, 422].includes(error.status) || also.includes(error.status))) {
      throw new Failure(error.code, part);
    }
    const isPaidByOther = error instanceof Unavailable && error.code === "idempotency_in_progress";
    throw isPaidByOther ? new Failure("payment_pending", part) : error;
  });
}

function isAboutField(error: unknown, name: string): boolean {
  const faults = error instanceof Problem && error.body["errors"];
  return Array.isArray(faults) && faults.some(({ field }: { field: string }) => field === name);
}

/** Undefined if the call succeeds. */
export function failureOf(part: number, call: Promise<unknown>): Promise<Failure | undefined> {
  return refusalFails(part, call).then(() => undefined, (error: unknown) => {
    if (error instanceof Failure) return error;
    throw error;
  });
}

function isNotFound(error: unknown): boolean {
  return error instanceof Problem && error.code === "not_found";
}

export interface Movement {
  at: string;
  amount: number;
  reference: string | null;
}

/** An order with `?expand=history`. Nodes before 0.5.0 leave `payouts` out. */
export interface OrderHistory extends Order {
  payouts?: Movement[];
  refunds?: { refund_id: string; movements: Movement[] }[];
}

/** Undefined if the cluster doesn't know the order. */
export async function readOrder(client: Client, id = ""): Promise<OrderHistory | undefined> {
  try {
    return (await client.call<OrderHistory>("GET", `/orders/${id}?expand=history`)).json;
  } catch (error) {
    if (isNotFound(error)) return undefined;
    throw error;
  }
}

/** The answer to a commit or a report has only the deciding payment. */
export function paymentsOf({ payment, payments }: Order): Payment[] {
  return (payments ?? (payment ? [payment] : [])) as Payment[];
}

/**
 * The payments with one of these references, which a repair keeps when it gives new ids. A payment
 * without a reference gets the id of its lost order as one.
 */
export async function paidBy(
  client: Client, eventId: string, references: (string | undefined)[],
  accepts: (order: Order, payment: Payment) => boolean = () => true,
): Promise<{ order: Order; payment: Payment }[]> {
  const read = async (events: string[], text?: string) => {
    const query = `${text ? `q=${encodeURIComponent(text)}&` : ""}consistency=linearizable`;
    const lists = [];
    try {
      for (const id of events) {
        lists.push(await client.readAll<Order>(`/events/${id}/orders?${query}`));
      }
    } catch (error) {
      // The reference may have too many words for a search.
      if (!text || !isAboutField(error, "q")) throw error;
    }
    return lists.flat().flatMap((order) => paymentsOf(order)
      .filter((one) => one.status === "succeeded" && references.includes(one.reference ?? ""))
      .filter((one) => accepts(order, one))
      .map((payment) => ({ order, payment })));
  };
  const search = async (events: string[]) => {
    const found = [];
    for (const text of new Set(references)) if (text) found.push(...await read(events, text));
    // Nodes before 0.6.0 don't search payments, and an empty result makes money go back.
    return found.length > 0 ? found : read(events);
  };
  return search([eventId]).catch(async (error: unknown) => {
    if (!isNotFound(error)) throw error;
    // The event itself may have been lost, and created again.
    const events = await client.readAll<Event>("/events?consistency=linearizable");
    return search(events.map((event) => event.event_id));
  });
}

/** Whether another payment than the part's has bought the order's seats. */
function isPaidOtherwise({ status, payment }: Order, part: Part): boolean {
  return status === "confirmed" && !!payment && payment.payment_id !== part.payment_id;
}

/** The part's own payment, if it has succeeded. */
export function bookedPayment(order: Order, part: Part): Payment | undefined {
  return paymentsOf(order)
    .find(({ payment_id: id, status }) => id === part.payment_id && status === "succeeded");
}

/** Each step returns the next one, or throws a `Failure`. */
export class Seller<Saved extends Sale = Sale> {
  readonly client: Client;
  readonly till: { save(sale: Saved): Promise<unknown>; charge(sale: Saved): Promise<string> };
  readonly sale: Saved;

  constructor(client: Client, till: Seller<Saved>["till"], sale: Saved) {
    this.client = client;
    this.till = till;
    this.sale = sale;
  }

  async run(giveUp: boolean): Promise<void> {
    const sale: Sale = this.sale;
    const steps = {
      holding: this.hold, locking: this.lock, charging: this.charge, booking: this.book,
      undoing: this.undo,
    };
    while (sale.step !== "sold" && sale.step !== "undone") {
      try {
        if (giveUp && ["holding", "locking"].includes(sale.step)) throw new Failure("given_up");
        sale.step = await steps[sale.step].call(this);
      } catch (error) {
        if (!(error instanceof Failure)) throw error;
        [sale.step, sale.failure] = ["undoing", error.code];
        if (error.part !== undefined) sale.failed_part = error.part;
      }
      await this.save();
    }
  }

  async save(): Promise<void> {
    await this.till.save(structuredClone(this.sale));
  }

  /** A hash, because a hold shows its key, and one order must not lead to the others. */
  async key(number: number): Promise<string> {
    const text = new TextEncoder().encode(`${this.sale.key}/${number}`);
    const hash = new Uint8Array(await crypto.subtle.digest("SHA-256", text));
    return Array.from(hash, (byte) => byte.toString(16).padStart(2, "0")).join("");
  }

  async hold(): Promise<Step> {
    const { client, sale } = this, holds = new Map<number, Hold>();
    for (const [number, part] of inTurn(sale.parts)) {
      await this.save();
      const call = part.hold_id ? client.readHold(part.hold_id) : client.hold(
        part.event_id ?? "", await this.key(number), { ...part.hold, user_id: sale.user_id });
      const hold = await refusalFails(number, call, earlyRefusals(part));
      if (hold.user_id !== sale.user_id) throw new Failure("other_user", number);
      [part.hold_id, part.event_id, part.amount] = [hold.hold_id, hold.event_id, hold.amount];
      sale.currency ||= hold.currency;
      if (hold.currency !== sale.currency) throw new Failure("mixed_currencies", number);
      this.checkHold(hold, number);
      holds.set(number, hold);
    }
    const ids = sale.parts.map((part) => part.hold_id).join(" ");
    for (const [number, hold] of sale.subscription ? holds : []) {
      const metadata = { ...hold.metadata, sale_holds: ids };
      const call = client.change(hold.hold_id, await this.key(number), { metadata });
      await refusalFails(number, call, earlyRefusals(sale.parts[number]));
    }
    return "locking";
  }

  checkHold(hold: Hold, number: number): void {
    // Cancelling its order wouldn't bring the old seats back.
    if (hold.exchange) throw new Failure("exchange", number);
  }

  async lock(): Promise<Step> {
    // Locking books a free part at once, so those come last.
    const freeLast = inTurn(this.sale.parts)
      .sort(([, one], [, other]) => Number(!one.amount) - Number(!other.amount));
    for (const [number, part] of freeLast) {
      const expected = part.expected_amount ?? part.amount;
      const locking = this.lockPart(number, part, expected);
      const order = await refusalFails(number, locking, earlyRefusals(part));
      this.requireSeats(order, number, part);
      // A cluster that is being upgraded locks the seats at any price.
      if (order.status === "pending" && order.amount !== expected) {
        throw new Failure("amount_changed", number);
      }
    }
    await this.requireShows();
    this.sale.amount = this.sale.parts.reduce((sum, part) => sum + (part.amount ?? 0), 0);
    return this.sale.amount > 0 ? "charging" : "booking";
  }

  async lockPart(number: number, part: Part, expected?: number): Promise<Order> {
    const [hold, key] = [part.hold_id ?? "", await this.key(number)];
    const { reference, lock_seconds: seconds } = this.sale;
    const fields = { paying: seconds ? { seconds } : {}, ...reference && { reference } };
    const checked = expected === undefined ? fields : { ...fields, expected_amount: expected };
    const order = await this.client.buy(hold, key, checked);
    if (order.status !== "pending") {
      // Any key gets a booked hold's order. But `paid` is refused if another key booked it.
      const paid = { method: "none", reference: key, amount: 0, currency: order.currency };
      await this.client.buy(hold, key, { paid });
    }
    const payment = order.payment && { payment_id: order.payment.payment_id };
    // The order of a booked exchange shows the new seats' whole price, and not the difference.
    const amount = order.exchange && order.status !== "pending"
      ? Math.max(0, expected ?? part.amount ?? 0) : order.amount;
    Object.assign(part, { order_id: order.order_id, amount }, payment);
    return order;
  }

  /** A cancelled show keeps its locks, and even confirms their orders for a moment. */
  async requireShows(): Promise<void> {
    for (const [number, part] of this.sale.parts.entries()) {
      const path = `/events/${part.event_id}?consistency=linearizable`;
      const { json } = await refusalFails(number, this.client.call<Event>("GET", path));
      if (json.status === "cancelled") throw new Failure("event_cancelled", number);
    }
  }

  async charge(): Promise<Step> {
    try {
      this.sale.charge = await this.till.charge(structuredClone(this.sale));
    } catch (error) {
      throw error instanceof Declined ? new Failure("declined") : error;
    }
    if (!isReference(this.sale.charge)) {
      throw new TypeError("charge must return the payment's id, in 1 to 128 ASCII characters");
    }
    return "booking";
  }

  async book(): Promise<Step> {
    let first: Failure | undefined;
    // All parts hear of the money even if one fails, so that the ledger has it.
    for (const [number, part] of this.sale.parts.entries()) {
      const failure = await failureOf(number, this.bookPart(number, part).then((order) => {
        this.noteStaffReport(order, part);
        this.requireSeats(order, number, part);
      }));
      first ??= failure;
    }
    await this.requireShows();
    if (first) throw first;
    return "sold";
  }

  async bookPart(number: number, part: Part): Promise<Order> {
    const call = part.payment_id
      ? this.client.reportPayment(part.payment_id, "succeeded", this.sale.charge)
      : this.client.order(part.order_id ?? "");
    const refusal = await failureOf(number, call);
    if (!refusal) return call;
    const order = await this.findBooking(part);
    if (!order) throw refusal;
    return order;
  }

  noteStaffReport(order: Order, part: Part): void {
    const payment = bookedPayment(order, part);
    if (!payment || payment.reference === this.sale.charge) return;
    if (this.isPaidByStaff(order, part)) return;
    const reference = payment.reference ?? order.order_id;
    part.staff_report ??= { reference, seat_ids: order.seat_ids };
  }

  /** The order that has a part's money. If a repair has booked it, the part gets its ids. */
  async findBooking(part: Part): Promise<Order | undefined> {
    const { client, sale } = this;
    if (!sale.charge || !part.amount) return undefined;
    const own = await readOrder(client, part.order_id);
    if (own && bookedPayment(own, part)) return this.isPaidByStaff(own, part) ? undefined : own;
    const others = sale.parts.filter((other) => other !== part).map((other) => other.payment_id);
    const references = [sale.charge, part.order_id, part.staff_report?.reference];
    const isOthers = (order: Order) => Number(order.user_id !== sale.user_id);
    const accepts = (order: Order, payment: Payment) =>
      !others.includes(payment.payment_id) && this.isOwn(order, payment, part);
    const found = (await paidBy(client, part.event_id ?? "", references, accepts))
      .sort((one, other) => isOthers(one.order) - isOthers(other.order));
    const best = found.find(({ payment }) => payment.amount === part.amount) ?? found[0];
    if (!best) return undefined;
    const { order, payment } = best;
    Object.assign(
      part, { event_id: order.event_id, order_id: order.order_id, payment_id: payment.payment_id });
    return order;
  }

  /** Staff may use one reference for many sales, so the amount and the seats must agree too. */
  isOwn(order: Order, payment: Payment, { amount, staff_report: report }: Part): boolean {
    if (payment.reference === this.sale.charge) return true;
    if (payment.method === "cash" || payment.amount !== amount) return false;
    if (!report || payment.reference !== report.reference) return true;
    // An order whose seats were all exchanged has none.
    if (order.seat_ids.length === 0) return order.user_id === this.sale.user_id;
    return order.seat_ids.some((seat) => report.seat_ids.includes(seat));
  }

  /** Staff can report the part's payment too. Only cash is surely not this sale's charge. */
  isPaidByStaff(order: Order, part: Part): boolean {
    return bookedPayment(order, part)?.method === "cash";
  }

  requireSeats(order: Order, number: number, part: Part): void {
    if (this.isPaidByStaff(order, part) || isPaidOtherwise(order, part)) {
      throw new Failure("hold_committed", number);
    }
    if (["failed", "cancelled"].includes(order.status) && order.reason !== "exchanged") {
      throw new Failure(`order_${order.status}`, number);
    }
  }

  async undo(): Promise<Step> {
    const { sale } = this;
    [sale.owed, sale.unbooked, sale.refund_ids] = [0, 0, []];
    let first: HoldfastError | undefined;
    // A group that is down must not keep the other groups' seats locked.
    for (const [number, part] of sale.parts.entries()) {
      try {
        const order = await this.undoPart(number, part);
        if (order) {
          sale.owed += order.refund_owed ?? order.refunded;
          sale.refund_ids.push(...(order.open_refunds ?? []).flatMap((one) => one.refund_id ?? []));
        } else if (sale.charge) {
          sale.owed += part.amount ?? 0;
          sale.unbooked += part.amount ?? 0;
        }
      } catch (error) {
        if (!(error instanceof HoldfastError)) throw error;
        first ??= error;
      }
    }
    if (first) throw first;
    return "undone";
  }

  /** Frees a part's seats. Returns its order if that has this sale's money. */
  async undoPart(number: number, part: Part): Promise<Order | undefined> {
    const { client } = this;
    const refusalOf = async (call: Promise<unknown>) => (await failureOf(number, call))?.code;
    if (!part.hold_id) return undefined;
    // A part has an `amount` once its hold is known to be the buyer's.
    if (part.amount === undefined) {
      const hold = client.readHold(part.hold_id);
      if (await refusalOf(hold) || (await hold).user_id !== this.sale.user_id) return undefined;
    }
    if (!part.order_id) {
      const code = await this.release(number, part.hold_id);
      if (code !== "payment_pending" && code !== "hold_committed") return undefined;
      // The lock may be this sale's, with an answer that was lost.
      await refusalOf(this.lockPart(number, part));
      if (!part.order_id) return undefined;
    }
    let order = await readOrder(client, part.order_id);
    if (order && part.payment_id && !bookedPayment(order, part)) {
      // The refusal `hold_committed` means that this payment has succeeded.
      const code = await refusalOf(client.reportPayment(part.payment_id, "failed"));
      order = code === "hold_committed" ? await readOrder(client, part.order_id) : undefined;
    }
    if (!order) await this.release(number, part.hold_id);
    if (!order || this.isPaidByStaff(order, part)) return undefined;
    if (order.status !== "confirmed" || isPaidOtherwise(order, part)) return order;
    try {
      return await client.cancel(part.order_id);
    } catch (error) {
      // Staff have given the buyer other tickets.
      if (!(error instanceof Problem) || error.code !== "order_replaced") throw error;
      return client.order(part.order_id);
    }
  }

  /** Returns the code of a refusal. */
  async release(number: number, holdId: string): Promise<string | undefined> {
    return (await failureOf(number, this.client.release(holdId)))?.code;
  }
}
