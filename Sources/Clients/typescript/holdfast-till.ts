// Takes money with your own provider, and pays refunds. Both calls need a seller's key.
//
// Any number of processes may make them at once, and may crash at any line. The manual's
// Reference/MoneySteps.md explains the steps.

import { HoldfastError, OutcomeUnknown, Problem, Unavailable } from "./holdfast.js";
import type { Client, Hold, Order, OwedRefund } from "./holdfast.js";
import {
  bookedPayment, contents, Failure, failureOf, newSale, paidBy, paymentsOf, readOrder, Seller,
} from "./holdfast-basket.js";
import type {
  Basket, Movement, OrderHistory, Part, Sale as BasketSale, Step,
} from "./holdfast-basket.js";

export { Declined } from "./holdfast-basket.js";

/** JSON. It has more fields, which your till must keep. */
export interface TillRecord {
  key: string;
  kind: "sale" | "refund" | "payment";
  revision: number;
  done: boolean;
}

/** One attempt to pay for a hold. */
export interface Purchase {
  /** As hard to guess as a UUID. After a decline, take a new one. */
  key: string;
  user_id: string;
  hold_id: string;
  /** The price that the buyer was shown. */
  expected_amount?: number | undefined;
  /** The order's reference. */
  reference?: string;
  /** How long the seats wait for the charge. */
  lock_seconds?: number | undefined;
  /** Saved for your `charge`, such as the token of a card. */
  details?: unknown;
}

export interface Sale extends BasketSale, TillRecord {
  /** Missing for a basket. */
  hold_id?: string;
  /** The charge came after another process had ended the sale. */
  late_charge?: boolean;
  details?: unknown;
}

export interface Refund {
  key: string;
  charge: string;
  amount: number;
  currency: string;
}

/** Your database and your payment provider. After any exception, the step is repeated later. */
export interface Till {
  load(key: string): Promise<TillRecord | null | undefined>;
  /** Stores it for good, unless its `key` has this `revision` or a higher one already. */
  save(record: TillRecord): Promise<boolean>;
  /** The records of this `kind` that aren't `done`. */
  unfinished(kind: TillRecord["kind"]): Promise<TillRecord[]>;
  /** Takes `amount` with `key` as the idempotency key. Returns the charge's id. */
  charge(sale: Sale): Promise<string>;
  /**
   * The id of the charge that has succeeded for this `key`, however long ago. Throw while a payment
   * is pending. No id means that no money is on its way.
   */
  findCharge(sale: Sale): Promise<string | null | undefined>;
  /** Gives `amount` of `charge` back, with `key` as the idempotency key. */
  refund(refund: Refund): Promise<unknown>;
  /** The amount of each refund of this charge by its `key`, unless it has failed. */
  findRefunds(charge: string): Promise<Record<string, number>>;
}

/**
 * Returns a sale that is `sold` or `undone`. Money that has bought nothing has gone back.
 *
 * After an exception or a crash, call it again with the purchase or with the saved sale. `giveUp`
 * undoes a sale whose charge hasn't begun. `recheck` is for every sale after a restore.
 */
export async function takePayment(
  client: Client, till: Till, purchase: Purchase | Basket | TillRecord,
  { giveUp = false, recheck = false } = {},
): Promise<Sale> {
  const basket = asBasket(purchase as Purchase | Basket);
  let charge: string | undefined;
  for (;;) {
    const saved = await till.load(basket.key) ?? firstRecord(basket);
    // A sale that `sellBasket` has saved lacks these fields.
    const defaults = { kind: "sale", revision: 0, done: false };
    const sale = structuredClone({ ...defaults, ...saved }) as Sale;
    if (sale.kind !== "sale" || contents(sale) !== contents(basket)) {
      throw new TypeError("this key belongs to another purchase");
    }
    try {
      const cashier = new Cashier(client, till, sale);
      if (charge) await cashier.keepLateCharge(charge);
      await cashier.finish(giveUp, recheck);
      return sale;
    } catch (error) {
      if (!(error instanceof OutdatedError)) throw error;
      charge ??= sale.charge;
      const message = "Holdfast: takePayment: another process has saved the sale. Retrying now";
      client.logRetry({ message, level: "info" });
    }
  }
}

/**
 * Pays what is owed for this till's charges. Call it every minute, and after `refund.due`. If a
 * refund fails, the others are still paid, and the first error is thrown at the end.
 */
export async function payRefunds(client: Client, till: Till): Promise<void> {
  const payer = new Payer(client, till), errors: unknown[] = [];
  const keep = (error: unknown) => {
    if (error instanceof Unavailable || error instanceof OutcomeUnknown) throw error;
    errors.push(error);
    // The till's own messages may contain secrets.
    const name = error instanceof Error ? error.name : "an error";
    const reason = error instanceof Problem ? `${error.code} (request ${error.requestId})` : name;
    const message = `Holdfast: payRefunds: ${reason}. Retrying in the next call`;
    client.logRetry({ message, level: "warn" });
  };
  const unfinished = await till.unfinished("refund") as SavedRefund[];
  // Since a refund was saved, a dispute may have begun, or another payout may have failed.
  const waiting = new Set((unfinished.length > 0 ? await client.owedRefunds() : [])
    .filter((row) => row.waits_for !== "payout").map((row) => row.refund_id));
  for (const saved of unfinished) {
    if (!waiting.has(saved.refund_id)) await payer.finish(saved).catch(keep);
  }
  for (const owed of await client.owedRefunds()) await payer.begin(owed).catch(keep);
  for (const search of await till.unfinished("payment")) {
    await returnLateCharge(client, till, search as ChargeSearch).catch(keep);
  }
  if (errors.length > 0) throw errors[0];
}

/** The search for the charge of a sale that has ended, `until` a time in seconds since 1970. */
type ChargeSearch = TillRecord & { sale?: string; until: number };

/** A debit can take two weeks. */
const lateChargeSeconds = 14 * 24 * 3600;

/** Gives back money that has arrived after its sale ended. */
async function returnLateCharge(client: Client, till: Till, search: ChargeSearch): Promise<void> {
  const sale = search.sale && await till.load(search.sale) as Sale | null | undefined;
  if (!sale || sale.charge || Date.now() / 1000 > search.until) {
    await save(till, { ...search, done: true });
    return;
  }
  const charge = sale.done && await till.findCharge(structuredClone(sale));
  if (!charge) return;
  const cashier = new Cashier(client, till, structuredClone(sale));
  try {
    await cashier.keepLateCharge(charge);
    await cashier.complete(false);
  } catch (error) {
    if (!(error instanceof OutdatedError)) throw error;
  }
}

function asBasket(purchase: Purchase | Basket): Basket {
  if ("parts" in purchase) return purchase;
  const { expected_amount: amount, reference = "", ...fields } = purchase;
  return { ...fields, reference, parts: [{ hold_id: fields.hold_id, expected_amount: amount }] };
}

function firstRecord(basket: Basket): BasketSale {
  if (!("hold_id" in basket) || basket.reference) return newSale(basket);
  // The order keeps its hold's reference.
  return { ...newSale({ ...basket, reference: "none" }), reference: "" };
}

/** Returns false if another process has saved the record since it was loaded. */
async function save<Saved extends TillRecord>(till: Till, record: Saved): Promise<boolean> {
  record.revision += 1;
  const isSaved = await till.save(structuredClone(record));
  if (typeof isSaved !== "boolean") {
    throw new TypeError("save must return whether it has stored the record");
  }
  return isSaved;
}

/** Another process has saved the sale, so this one must load it again. */
class OutdatedError extends Error {}

/** A basket's steps, and what follows them. A single hold stays with its buyer if they fail. */
class Cashier extends Seller<Sale> {
  readonly shop: Till;
  readonly mayHaveCharged: boolean;

  constructor(client: Client, till: Till, sale: Sale) {
    super(client, till, sale);
    this.shop = till;
    this.mayHaveCharged = sale.step === "charging";
  }

  /** Another process may have ended the sale during this charge, which must then go back. */
  async keepLateCharge(charge: string): Promise<void> {
    if (this.sale.charge || !["undoing", "undone"].includes(this.sale.step)) return;
    Object.assign(this.sale, { charge, late_charge: true, step: "undoing", done: false });
    await this.save();
  }

  async finish(giveUp: boolean, recheck: boolean): Promise<void> {
    if (!this.sale.done) await this.complete(giveUp);
    // A sale that wasn't done may still have reached its last step before the restore.
    if (recheck && await this.reopen()) await this.complete(giveUp);
  }

  async complete(giveUp: boolean): Promise<void> {
    const { sale } = this;
    await this.run(giveUp);
    if (sale.charge && sale.unbooked) await this.giveBack(sale.charge);
    if (sale.charge) await this.rememberPayments(sale.charge);
    sale.done = true;
    await this.save();
  }

  override async save(): Promise<void> {
    if (!await save(this.shop, this.sale)) throw new OutdatedError();
  }

  /** Goes back to the step that a restore may have lost. Returns false if there is none. */
  async reopen(): Promise<boolean> {
    const { client, sale } = this;
    for (const [number, { order_id: order, event_id: event }] of sale.parts.entries()) {
      // The orders of a forgotten show only look lost.
      if (order && await failureOf(number, client.call("GET", `/events/${event}`))) return false;
    }
    if (sale.step === "undone") sale.step = "undoing";
    else if (sale.charge && (await this.unbookedParts()).length > 0) sale.step = "booking";
    sale.done = false;
    await this.save();
    return true;
  }

  async unbookedParts(): Promise<Part[]> {
    const parts = [];
    for (const part of this.sale.parts) {
      if (part.amount && !await this.findBooking(part)) parts.push(part);
    }
    return parts;
  }

  override checkHold(hold: Hold, number: number): void {
    const code = paymentByOther(hold);
    if (!this.sale.hold_id) super.checkHold(hold, number);
    else if (code) throw new Failure(code, number);
  }

  override async charge(): Promise<Step> {
    if (!this.mayHaveCharged) return super.charge();
    const { parts } = this.sale, orders = [];
    // During a repair, this read fails, so no money moves.
    for (const part of parts) orders.push(await readOrder(this.client, part.order_id));
    const charge = await this.shop.findCharge(structuredClone(this.sale));
    if (charge) {
      this.sale.charge = charge;
      return "booking";
    }
    try {
      await this.requireShows();
      for (const [number, part] of parts.entries()) this.requireLock(orders[number], number, part);
    } catch (error) {
      if (error instanceof Failure) await this.keepSearching();
      throw error;
    }
    return super.charge();
  }

  /** A till for 0.5.0 finds no charge while one is pending, so money may still come. */
  async keepSearching(): Promise<void> {
    if (this.sale.lock_seconds) return;
    const { key } = this.sale, until = Math.floor(Date.now() / 1000) + lateChargeSeconds;
    await save<ChargeSearch>(this.shop, {
      key: `late:${key}`, kind: "payment", revision: 0, done: false, sale: key, until });
  }

  /** Ends the sale unless the order still waits for this part's payment. */
  requireLock(order: Order | undefined, number: number, part: Part): void {
    if (!order) throw new Failure("not_found", number);
    this.requireSeats(order, number, part);
    const pending = paymentsOf(order).find((one) => one.status === "pending");
    if (part.amount && pending?.payment_id !== part.payment_id) {
      throw new Failure(pending ? "payment_pending" : "hold_committed", number);
    }
  }

  override isPaidByStaff(order: Order, part: Part): boolean {
    const payment = bookedPayment(order, part);
    if (payment && part.amount) {
      if (!this.sale.charge) return true;
      if (this.sale.late_charge) return payment.reference !== this.sale.charge;
    }
    return super.isPaidByStaff(order, part);
  }

  override async release(number: number, holdId: string): Promise<string | undefined> {
    if (!this.sale.hold_id) return super.release(number, holdId);
    // Only a sale that was interrupted while locking can have a lock that it doesn't know.
    if (["payment_pending", "hold_committed"].includes(this.sale.failure ?? "")) return undefined;
    const hold = this.client.readHold(holdId);
    return await failureOf(number, hold) ? undefined : paymentByOther(await hold);
  }

  /** Returns money that the ledger has refused or lost, and so will never list as owed. */
  async giveBack(charge: string): Promise<void> {
    const { sale } = this, made = await this.shop.findRefunds(charge);
    let key = `back-${sale.key}`;
    // A repair may have booked it meanwhile. But once money has gone back, the sale is over.
    if (!(key in made) && total(await this.unbookedParts()) < sale.unbooked) {
      [sale.step, sale.owed, sale.unbooked] = ["booking", 0, 0];
      delete sale.failure;
      delete sale.failed_part;
      await this.save();
      await this.run(false);
    }
    let due = sale.unbooked;
    if (Object.keys(made).length > 0) due = Math.min(due, await this.unrefundedAmount(made));
    // A restore can lose another part of a basket after the first part's money has gone back.
    for (; key in made; key += "+") due -= made[key] ?? 0;
    const amount = Math.min(due, sale.amount - sum(Object.values(made)));
    if (amount > 0) await this.shop.refund({ key, charge, amount, currency: sale.currency });
  }

  /** The amount of the parts without an order, less what `payRefunds` has paid for them. */
  async unrefundedAmount(made: Record<string, number>): Promise<number> {
    // The search works on a copy, because the sale must not take the ids of an order that it finds
    // now. Other money may have paid for that order, and the next recheck would cancel it.
    const search = new Cashier(this.client, this.shop, structuredClone(this.sale));
    const unbooked = await search.unbookedParts();
    const lostShows = new Set(unbooked.map((part) => part.event_id));
    for (const part of search.sale.parts) {
      if (!unbooked.includes(part)) lostShows.delete(part.event_id);
    }
    let left = total(unbooked);
    for (const [key, amount] of Object.entries(made)) {
      const saved = await this.shop.load(key) as SavedRefund | null | undefined;
      if (saved && lostShows.has(saved.event_id)) left -= amount;
    }
    return left;
  }

  /** Saves the names by which `payRefunds` recognizes this sale's money. */
  async rememberPayments(charge: string): Promise<void> {
    const remember = (name: string, fields = {}) => save(this.shop, {
      key: `payment:${name}`, kind: "payment", revision: 0, done: true, charge,
      charge_amount: this.sale.amount, ...fields });
    await remember(charge);
    if (this.sale.late_charge) return;
    for (const part of this.sale.parts) {
      const { payment_id: payment, event_id: event, order_id: order, staff_report: report } = part;
      const staff = report && { reference: report.reference };
      if (payment) await remember(payment, { event_id: event, order_id: order, ...staff });
    }
  }
}

/** The code that a new payment for this hold would be refused with. */
function paymentByOther({ status }: Hold): string | undefined {
  return status === "booked" ? "hold_committed" : status === "payment_pending" ? status : undefined;
}

/** A charge, and the order that it has paid. */
interface OwnPayment {
  charge: string;
  charge_amount?: number;
  event_id: string;
  order_id: string;
  /** That of a part's `staff_report`. */
  reference?: string;
}

/** Its `key` is also its reference in the ledger, and its idempotency key at the provider. */
interface SavedRefund extends TillRecord, Refund, OwnPayment {
  refund_id: string;
  /** The order whose history has the refund. Version 0.5.0 didn't save it. */
  owed_order_id?: string;
}

type Amounts = Map<string, number>;

const NODES_TOO_OLD = "payRefunds needs nodes of version 0.5.0 or later";

/** Saves a refund, reports it, pays it, and marks it done. */
class Payer {
  readonly client: Client;
  readonly till: Till;

  constructor(client: Client, till: Till) {
    this.client = client;
    this.till = till;
  }

  async begin(owed: OwedRefund): Promise<void> {
    if (owed.waits_for !== "payout" || owed.method === "cash") return;
    const payment = await this.ownPayment(owed);
    if (!payment) return;
    const { refund_id: id = "", amount, currency } = owed;
    const refund: SavedRefund = {
      ...payment, key: `${id}-${amount}`, kind: "refund", revision: 0, done: false, refund_id: id,
      owed_order_id: owed.order_id, amount, currency,
    };
    const atProvider = await this.till.findRefunds(refund.charge);
    const made = await this.siblings(atProvider, refund);
    let credit = 0;
    if (made.size > 0) {
      const { own, others } = await this.payouts(refund, made);
      credit = Math.max(0, unpaid(own, made).credit);
      const lost = [...made.keys()].filter((key) => !own.has(key)).sort();
      // Such a payout may be the lost one under the provider's id, or other money from staff.
      const isUnclear = others.has(refund.charge)
        || lost.some((key) => [...others.values()].includes(made.get(key) ?? 0));
      if (credit > 0 && isUnclear && !lost.includes(refund.key)) {
        this.warn(refund, "is left to staff, because it may have been paid before a restore");
        return;
      }
      const same = lost.filter((key) => made.get(key) === amount);
      if (same[0] && credit >= amount) {
        if (await this.report(refund, same.includes(refund.key) ? refund.key : same[0])) {
          this.warn(refund, "is only recorded, because it was paid before a restore");
        }
        return;
      }
    }
    const mayBeOtherMoney = (owed.payment_reference ?? refund.charge) !== refund.charge;
    if (mayBeOtherMoney && remainder(refund, atProvider) + credit < amount) {
      this.warn(refund, "is left to staff, because too little of the charge remains");
      return;
    }
    // All processes choose the same key. After a restore, a refund's id can be used again.
    while (made.has(refund.key)) refund.key += "+";
    refund.revision = (await this.till.load(refund.key))?.revision ?? 0;
    await this.finish(refund, atProvider);
  }

  async finish(refund: SavedRefund, known?: Record<string, number>): Promise<void> {
    // This save also keeps a slower process from marking the refund done.
    if (!await save(this.till, refund)) return;
    const { key, charge, currency } = refund;
    const atProvider = known ?? await this.till.findRefunds(charge);
    const made = await this.siblings(atProvider, refund);
    if (!made.has(key)) {
      // Even a report that was accepted is repeated, because a restore may have lost it.
      let recorded = await this.report(refund, key) ?? 0;
      let amount = recorded;
      if (!recorded || made.size > 0) {
        const { own } = await this.payouts(refund, made);
        recorded = own.get(key) ?? recorded;
        amount = unpaid(own, made).amounts.get(key) ?? 0;
      }
      // `giveBack` may have returned the money while a restore had lost this order.
      amount = Math.min(amount, remainder(refund, atProvider));
      if (amount < recorded) {
        this.warn(refund, `gets ${amount} of ${recorded}, because the rest has gone back before`);
      }
      if (amount > 0) await this.till.refund({ key, charge, amount, currency });
    }
    await save(this.till, { ...refund, done: true });
  }

  /** Undefined for other people's money. */
  async ownPayment(owed: OwedRefund): Promise<OwnPayment | undefined> {
    const load = async (name = "") => (
      await this.till.load(`payment:${name}`) ?? undefined) as OwnPayment | undefined;
    if (!owed.payment_id) throw new HoldfastError(NODES_TOO_OLD);
    const saved = await load(owed.payment_id);
    if (saved) return saved;
    // A repair has given the payment a new id. Exchanges lead back to the order that has it.
    for (let order = await readOrder(this.client, owed.order_id); order;) {
      const payment = paymentsOf(order).find((one) => one.payment_id === owed.payment_id);
      if (payment) {
        const own = await load(payment.reference);
        return own && { ...own, event_id: order.event_id, order_id: order.order_id };
      }
      const former: string | undefined = order.exchange?.order_id;
      order = former ? await readOrder(this.client, former) : undefined;
    }
    return undefined;
  }

  /** Returns the amount that the ledger has recorded, or undefined after a refusal. */
  async report(refund: SavedRefund, reference: string): Promise<number | undefined> {
    const body = { reference, expected_amount: refund.amount };
    try {
      const { json } = await this.client.call<{ amount?: number }>(
        "POST", `/payments/${refund.refund_id}/refunded`, { body });
      return json.amount ?? refund.amount;
    } catch (error) {
      const refusals = ["not_found", "refund_paid", "amount_changed"];
      if (error instanceof Problem && refusals.includes(error.code)) return undefined;
      throw error;
    }
  }

  /** Whether `key` names a saved refund of the same charge and the same show. */
  async isSibling(key: string, refund: SavedRefund): Promise<boolean> {
    const saved = await this.till.load(key) as SavedRefund | null | undefined;
    return saved?.kind === "refund" && saved.charge === refund.charge
      && saved.event_id === refund.event_id;
  }

  /** Ask the provider before you read `payouts`, or new refunds would look lost. */
  async siblings(atProvider: Record<string, number>, refund: SavedRefund): Promise<Amounts> {
    const made: Amounts = new Map();
    for (const [key, amount] of Object.entries(atProvider)) {
      if (await this.isSibling(key, refund)) made.set(key, amount);
    }
    return made;
  }

  /** The ledger's payouts by reference, oldest first: the till's own, and all others. */
  async payouts(refund: SavedRefund, made: Amounts): Promise<{ own: Amounts; others: Amounts }> {
    const own: Amounts = new Map(), others: Amounts = new Map();
    const rows = (await this.paidOrders(refund, made)).flatMap((order) => order.payouts ?? []);
    rows.sort((one, other) => Date.parse(one.at) - Date.parse(other.at));
    for (const { reference: key, amount } of rows) {
      if (!key) continue;
      const amounts = made.has(key) || await this.isSibling(key, refund) ? own : others;
      amounts.set(key, (amounts.get(key) ?? 0) - amount);
    }
    // A payout wasn't lost if it has failed, or if a repair has given it the provider's id.
    for (const key of [...made.keys()].filter((one) => !own.has(one)).sort()) {
      for (const row of await this.movements(key)) {
        const reference = row.reference ?? "";
        if (reference !== key && others.get(reference) !== made.get(key)) continue;
        own.set(key, others.get(reference) ?? Math.abs(row.amount));
        others.delete(reference);
        break;
      }
    }
    return { own, others };
  }

  /** The ledger's rows for a saved refund's id. */
  async movements(key: string): Promise<Movement[]> {
    const saved = await this.till.load(key) as SavedRefund;
    const order = await readOrder(this.client, saved.owed_order_id ?? saved.order_id);
    return order?.refunds?.find((one) => one.refund_id === saved.refund_id)?.movements ?? [];
  }

  /** The refund's order. If that isn't paid or lacks a payout, also the charge's others. */
  async paidOrders(refund: SavedRefund, made: Amounts): Promise<OrderHistory[]> {
    const read = async (id: string) => {
      const order = await readOrder(this.client, id);
      if (order && !order.payouts) throw new HoldfastError(NODES_TOO_OLD);
      return order ? [order] : [];
    };
    const orders = await read(refund.order_id), [own] = orders;
    const isRecorded = (key: string) => own?.payouts?.some((row) => row.reference === key);
    if (own?.confirmed_at && [...made.keys()].every(isRecorded)) return orders;
    const references = [refund.charge, refund.order_id, refund.reference];
    const paid = await paidBy(this.client, refund.event_id, references);
    for (const id of new Set(paid.map(({ order }) => order.order_id).sort())) {
      if (id !== refund.order_id) orders.push(...await read(id));
    }
    return orders;
  }

  warn({ refund_id: id }: SavedRefund, text: string): void {
    this.client.logWarning(`Holdfast: payRefunds: ${id} ${text}`);
  }
}

/** What is left of a charge after the provider's refunds. */
function remainder(payment: OwnPayment, atProvider: Record<string, number>): number {
  return Math.max(0, (payment.charge_amount ?? Infinity) - sum(Object.values(atProvider)));
}

/**
 * Returns what the provider must still pay for each payout, and the credit that is left.
 *
 * A refund that the provider has made and a restore has lost is a credit. If 15 EUR were lost, and
 * the ledger then gets a payout of 45 EUR, only 30 EUR are unpaid.
 */
function unpaid(payouts: Amounts, made: Amounts): { amounts: Amounts; credit: number } {
  const amounts: Amounts = new Map();
  let credit = sum([...made].map(([key, amount]) => amount - (payouts.get(key) ?? 0)));
  for (const [key, amount] of payouts) {
    if (made.has(key)) continue;
    const covered = Math.min(Math.max(0, credit), amount);
    amounts.set(key, amount - covered);
    credit -= covered;
  }
  return { amounts, credit };
}

function total(parts: Part[]): number {
  return sum(parts.map((part) => part.amount ?? 0));
}

function sum(amounts: number[]): number {
  return amounts.reduce((total, amount) => total + amount, 0);
}
