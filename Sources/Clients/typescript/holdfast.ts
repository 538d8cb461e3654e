// A client for Holdfast, for servers with `fetch`. Install it with npm, or copy this file.
//
//   const client = new Client(["http://127.0.0.1:8101", "http://127.0.0.1:8102"], { apiKey });
//   const hold = await client.hold(eventId, basketId, { user_id: "u-1", pick: { quantity: 2 } });
//   const order = await client.buy(hold.hold_id, `pay-1-${basketId}`, { payment_token: token });
//
// Each call repeats its request, unchanged, until a node answers or the time is up. Save `key`
// before you make the call, so that you can make it again after `OutcomeUnknown` or a crash.

const answerSecondsMax = 10;
const pauseSecondsMin = 0.1;
const pauseSecondsMax = 2;
// When an answer is late, how long a probe may go unanswered, and how often a node is probed.
const [lateSeconds, silentSeconds, probeEverySeconds] = [0.25, 0.5, 1];
const probeSecondsMax = 2;
const groupsFreshSeconds = 5;
const webhookAgeSecondsMax = 300;

type Fields = Record<string, unknown>;

export interface Holder {
  name?: string;
  email?: string;
  language?: string;
}

/** Your own facts about a hold and its order. In a change, `null` removes one. */
export interface Annotations {
  reference?: string | null;
  metadata?: Record<string, string> | null;
  holder?: Holder | null;
}

export interface HoldFields extends Annotations {
  user_id: string;
  seat_ids?: string[];
  pick?: {
    quantity: number; sections?: string[]; price_max?: number; together?: boolean;
    accessible?: boolean | number;
  };
  ttl_seconds?: number;
  queue_ticket?: string;
  allotment?: string;
  code?: string;
  /** The ticket type of each seat. */
  tickets?: Record<string, string>;
  amounts?: Record<string, number>;
  exchange?: { order_id: string; seat_ids: string[] };
}

export interface ChangeFields extends Annotations {
  extend_seconds?: number;
  add_seat_ids?: string[];
  release_seat_ids?: string[];
  tickets?: Record<string, string>;
  amounts?: Record<string, number>;
}

export interface PaymentFields extends Annotations {
  payment_token?: string;
  payment_signature?: string;
  paid?: { method: string; reference: string; amount: number; currency: string };
  paying?: { seconds?: number; reservation?: boolean };
  /**
   * What the buyer was shown. If the hold costs something else, nothing is charged. The `Problem`
   * then has the code `amount_changed`, and the present price in `body["amount"]`.
   */
  expected_amount?: number | undefined;
}

export interface OrderFields extends Annotations {
  user_id?: string;
}

export type ReissueFields = Pick<OrderFields, "user_id" | "holder">;

export interface Payment {
  payment_id: string;
  provider: string;
  status: "pending" | "cancelling" | "succeeded" | "declined" | "cancelled";
  method?: string;
  reference?: string;
  amount?: number;
  created_at?: string;
  reason?: string;
  reservation?: boolean;
  disputes?: Fields[];
}

/** Money that hasn't reached the buyer. Only sellers see the fields from `refund_id` on. */
export interface OpenRefund {
  amount: number;
  waits_for: "provider" | "balance" | "review" | "payout" | "dispute";
  former_holder?: boolean;
  refund_id?: string;
  provider?: string;
  method?: string | null;
  seller?: string;
  user_id?: string;
  holder?: Holder;
}

export interface ExchangedSeats {
  seat_ids: string[];
  order_id?: string;
  reissued?: boolean;
}

// Programs make holds and orders for their tests, so a field that a type gains is optional.
export interface Seats extends Annotations {
  hold_id: string;
  event_id: string;
  user_id: string;
  seat_ids: string[];
  seats: {
    seat_id: string; amount: number | null; ticket_type: string | null; refunded?: number;
  }[];
  /** In the minor unit of `currency`. */
  amount: number;
  currency: string;
  exchange?: ExchangedSeats;
}

export interface Hold extends Seats {
  status: "held" | "payment_pending" | "booked" | "released" | "expired";
  expires_at: string;
  order_id?: string;
  client_reservation_id?: string;
  created_at?: string;
  ttl_seconds?: number;
  revision?: number;
  allotment?: string;
}

export interface Order extends Seats {
  order_id: string;
  status: "pending" | "confirmed" | "failed" | "cancelled";
  refunded: number;
  /** A code for each seat, while the order is confirmed. */
  tickets?: { seat_id: string; code: string }[];
  /** The order that has replaced seats of this one. */
  moved_to?: string;
  reason?: "exchanged";
  payments?: Fields[];
  /** What the buyer must do first, such as 3-D Secure. */
  action?: Fields & { type: string; url?: string; expires_at: string };
  /** After `paying`. */
  payment_id?: string;
  pay_by?: string | null;
  number?: string;
  confirmed_at?: string | null;
  payment?: Payment | null;
  refund_owed?: number;
  open_refunds?: OpenRefund[];
  disputed?: boolean;
  dispute_lost?: boolean;
}

export interface Change {
  cursor: string;
  type: string;
  at: string;
  order?: Order;
  refund?: Fields;
  event?: Fields;
  /** For `wish.offered`: who has been offered which hold, and until when. */
  wish?: Fields;
  payment_id?: string;
  outcome?: string;
  reason?: "exchanged";
  moved_to?: string;
  refunded_order_id?: string;
  creditor?: Fields;
  tickets_changed?: boolean;
  former_starts_at?: string;
  seat_ids?: string[];
  blocked?: boolean;
  allotment?: string;
}

export interface ChangePage {
  data: Change[];
  next: string;
}

export interface TicketType {
  id: string;
  name: string;
  prices?: Record<string, number> | null;
  sellers_only?: boolean | null;
}

export interface Event {
  event_id: string;
  name: string;
  description: string | null;
  image_url: string | null;
  venue_id: string;
  venue_address: string | null;
  time_zone: string | null;
  starts_at: string;
  ends_at: string | null;
  on_sale_at: string | null;
  off_sale_at: string | null;
  cancel_at: string | null;
  status: "on_sale" | "paused" | "ended" | "cancelled";
  listed: boolean;
  waiting_room: boolean;
  currency: string;
  prices: Record<string, number>;
  ticket_types: TicketType[];
  hold_ttl_seconds: Record<string, number>;
  max_seats_per_user: number | null;
  refunds?: Record<string, number>;
  revision: number;
  group: number;
}

export interface SeatRow {
  id: string;
  /** Labels, objects with an `id`, and nulls for aisles. */
  seats: unknown[];
}

export interface Section {
  id: string;
  name: string;
  color?: string;
  rows?: SeatRow[];
  standing?: number;
}

export interface Layout {
  hash: string;
  sections: Section[];
}

export interface Availability {
  as_of: string;
  counts: Record<string, number>;
  /** By section and row, one of A, H, B and X for each seat. */
  sections: Record<string, Record<string, string>>;
}

export interface SeatMap {
  event_id: string;
  revision: number;
  layout?: Layout;
  availability: Availability;
  allotment?: string;
}

export interface WaitingRoom {
  state: "open" | "paused" | "off" | "sold_out";
  serving: number;
  joined: number;
  rate_per_second: number;
  remaining: number;
  rejoin: boolean;
  prices: Record<string, number>[];
  draw?: Fields;
  active_max?: number | null;
  session_seconds?: number;
  admitted?: number;
}

export interface QueueTicket {
  ticket: string;
  state: "lobby" | "waiting" | "admitted" | "over";
  number: number | null;
  ahead: number | null;
  /** The shortest and the longest wait. */
  wait_seconds: number[] | null;
  admitted_until: string | null;
  queue_state: "open" | "paused" | "off" | "sold_out";
}

export interface BuyerSession {
  token: string;
  user_id: string;
}

export interface PaymentForm {
  provider: string;
  script?: string;
  publishable_key?: string;
  methods?: string;
}

export interface LedgerEntry {
  entry_id: string;
  at: string;
  type: "payment" | "refund" | "refund_returned" | "payout" | "dispute_lost" | "dispute_won";
  /** Negative if the money went out. */
  amount: number;
  currency: string;
  provider: string;
  method: string | null;
  reference: string | null;
  payment_id: string;
  order_number: string;
  event_id: string;
  seller: string | null;
}

export interface OwedRefund extends OpenRefund {
  currency: string;
  event_id: string;
  order_id: string;
  order_number: string;
}

export interface Admission {
  seat_id: string;
  ticket_type: string | null;
  holder: Record<string, string> | null;
  admitted_at: string;
  gate: string | null;
}

export interface FoundTicket {
  code: string;
  seat_id: string;
  ticket_type: string | null;
  holder: Record<string, string> | null;
  admitted_at: string | null;
  gate: string | null;
  last_admitted_at: string | null;
}

export interface Attendance {
  tickets: number;
  admitted: number;
  checked_out: number;
  sections: Fields[];
  duplicates: Fields[];
  cancelled: Fields[];
}

export interface Webhook {
  /** Stays the same if the change arrives again. */
  id: string;
  type: string;
  timestamp: string;
  data: Change;
}

export interface Answer<Body = unknown> {
  status: number;
  headers: Headers;
  content: Uint8Array;
  /** Undefined if the content isn't JSON. */
  json: Body;
}

export class HoldfastError extends Error {
  code = "";
  /** The group that failed, if the call went to several. */
  group: number | undefined;
}

/** The request was refused. Decide by `code`. `body` has the rest, such as `conflicts`. */
export class Problem extends HoldfastError {
  override name = "Problem";
  readonly status: number;
  readonly body: Fields;
  /** An earlier attempt of this call got no answer, and may still take effect. */
  readonly afterLostAnswer: boolean;

  constructor(answer: Answer, afterLostAnswer: boolean) {
    super();
    this.code = codeOf(answer);
    this.status = answer.status;
    this.body = this.code ? (answer.json as Fields) : {};
    this.afterLostAnswer = afterLostAnswer;
    this.message = `${this.status} ${this.code}: ${String(this.body["detail"] ?? "no details")}`;
  }
}

/** The time is up, and this call did nothing. `code` is the last reason that a node gave. */
export class Unavailable extends HoldfastError {
  override name = "Unavailable";
  readonly retryAfter: number;

  constructor(reason: string, refusal?: Answer) {
    super(`Nothing was done. Last attempt: ${reason}`);
    this.code = refusal ? codeOf(refusal) : "";
    this.retryAfter = refusal ? retryAfter(refusal) : 0;
  }
}

/** The time is up, and the request may take effect. Make the same call with the same key. */
export class OutcomeUnknown extends HoldfastError {
  override name = "OutcomeUnknown";
  override code = "outcome_unknown";
}

/** The request isn't signed with your secret, or is too old. Answer it with 400. */
export class InvalidWebhook extends HoldfastError {
  override name = "InvalidWebhook";
  override code = "invalid_webhook";
}

/** Time in seconds. Tests replace it. */
export interface Clock {
  now(): number;
  sleep(seconds: number): Promise<void>;
  /** Returns a function that cancels the alarm. */
  alarm(seconds: number, action: () => void): () => void;
}

const systemClock: Clock = {
  now: () => performance.now() / 1000,
  sleep: (seconds) => new Promise((resolve) => { setTimeout(resolve, seconds * 1000); }),
  alarm(seconds, action) {
    const timer = setTimeout(action, seconds * 1000);
    return () => clearTimeout(timer);
  },
};

/** Tells a silent node from a slow one, which still answers a probe. No caller waits for one. */
class Silence {
  readonly #silent = new Set<string>();
  readonly #checkedAt = new Map<string, number>();
  readonly #heardAt = new Map<string, number>();

  /** Whether the node is silent. If so, this also begins to find out whether it is back. */
  covers(node: string): boolean {
    if (this.#silent.has(node)) this.check(node, []);
    return this.#silent.has(node);
  }

  /**
   * The node is silent if a later probe of another node overtakes its own. So a slow network, or a
   * pause of this process, silences nobody.
   */
  check(node: string, others: string[]): void {
    const began = systemClock.now();
    if (began < (this.#checkedAt.get(node) ?? -Infinity) + probeEverySeconds) return;
    this.#checkedAt.set(node, began);
    const isUnheard = () => (this.#heardAt.get(node) ?? -Infinity) < began;
    void this.#probe(node);
    for (const other of others) {
      systemClock.alarm(silentSeconds, async () => {
        if (isUnheard() && await this.#probe(other) && isUnheard()) this.#silent.add(node);
      });
    }
  }

  /** Any status will do, because an edge hides this path. */
  async #probe(node: string): Promise<boolean> {
    const control = new AbortController();
    const cancelAlarm = systemClock.alarm(probeSecondsMax, () => control.abort());
    try {
      const { signal } = control;
      await (await fetch(`${node}/healthz`, { redirect: "manual", signal })).arrayBuffer();
    } catch {
      return false;
    } finally {
      cancelAlarm();
    }
    this.#heardAt.set(node, systemClock.now());
    this.#silent.delete(node);
    return true;
  }
}

// A program may make a client for each buyer, and each shouldn't have to find out again.
const sharedSilence = new Silence();
const silentReason = "the node is silent";

export interface Options {
  /** An API key, or a buyer's token. */
  apiKey?: string | undefined;
  /** Seconds for one call with all its retries. The default is 30. */
  timeout?: number;
  /** Makes the cluster refuse the fields that it would otherwise ignore. */
  strict?: boolean;
  /** Logs which fields the cluster has ignored. The default is `console.warn`. */
  onWarning?: (message: string) => unknown;
  clock?: Clock;
}

export interface CallOptions {
  body?: unknown;
  /** The `Idempotency-Key`. */
  key?: string;
  /** Set `Accept` if you expect no JSON. */
  headers?: Record<string, string>;
  /** For a call that names no id, such as `POST /venues`. */
  group?: number | undefined;
}

export class Client {
  readonly #nodes: string[];
  readonly #apiKey: string | undefined;
  readonly #timeout: number;
  readonly #strict: boolean;
  readonly #clock: Clock;
  readonly #onWarning: (message: string) => unknown;
  readonly #silence: Silence;
  #first: string;

  constructor(
    nodes: string[],
    { apiKey, timeout = 30, strict = false, clock = systemClock, onWarning }: Options = {},
  ) {
    this.#nodes = nodes.map(originOf);
    this.#first = this.#nodes[0] ?? "";
    if (!this.#first || nodes.some((node) => !originOf(node) || new URL(node).pathname !== "/")) {
      throw new TypeError("nodes must be a list of addresses such as http://127.0.0.1:8101");
    }
    if (apiKey !== undefined && !/^[!-~]+$/.test(apiKey)) {
      throw new TypeError("apiKey must be visible ASCII characters, without a line break");
    }
    this.#apiKey = apiKey;
    this.#timeout = timeout;
    this.#strict = strict;
    this.#clock = clock;
    this.#silence = clock === systemClock ? sharedSilence : new Silence();
    this.#onWarning = onWarning ?? ((message) => console.warn(message));
  }

  // Before a hold

  /** Makes an anonymous user for an open sale. Its `token` can be a client's `apiKey`. */
  beginSession(): Promise<BuyerSession> {
    return this.#json("POST", "/sessions", { body: {} });
  }

  event(eventId: string): Promise<Event> {
    return this.#json("GET", pathOf("events", eventId));
  }

  seatMap(
    eventId: string, query: { include?: "availability"; allotment?: string; code?: string } = {},
  ): Promise<SeatMap> {
    return this.#json("GET", withGiven(pathOf("events", eventId, "seatmap"), query));
  }

  waitingRoom(eventId: string): Promise<WaitingRoom> {
    return this.#json("GET", pathOf("events", eventId, "queue"));
  }

  joinQueue(eventId: string, userId?: string): Promise<QueueTicket> {
    return this.#json("POST", pathOf("events", eventId, "queue"), { body: { user_id: userId } });
  }

  queueTicket(eventId: string, ticket: string): Promise<QueueTicket> {
    return this.#json("GET", pathOf("events", eventId, "queue", ticket));
  }

  // Holds

  /**
   * Holds all the seats, or none. `key` must be as hard to guess as a UUID. A client with a buyer's
   * token needs no `user_id`.
   */
  async hold(eventId: string, key: string, fields: Partial<HoldFields>): Promise<Hold> {
    const path = pathOf("events", eventId, "reservations");
    const body = { ...fields, client_reservation_id: key };
    return (await this.call<Hold>("POST", path, { body })).json;
  }

  readHold(holdId: string): Promise<Hold> {
    return this.#json("GET", pathOf("reservations", holdId));
  }

  /** Without `userId`, a token gets its user's holds, and an organizer gets everybody's. */
  liveHolds(eventId: string, userId?: string): Promise<Hold[]> {
    return this.readAll(withGiven(pathOf("events", eventId, "reservations"), { user_id: userId }));
  }

  /** Extends a hold, or changes its seats or fields. Each change needs its own key. */
  async change(holdId: string, key: string, body: ChangeFields): Promise<Hold> {
    return (await this.call<Hold>("PATCH", pathOf("reservations", holdId), { body, key })).json;
  }

  async release(holdId: string): Promise<void> {
    await this.call("DELETE", pathOf("reservations", holdId));
  }

  // Payments

  /** What your page needs to show the provider's form for this event. */
  paymentForm(eventId: string): Promise<PaymentForm> {
    return this.#json("GET", "/payment-form", { group: groupOf(eventId) || undefined });
  }

  /**
   * Pays for a hold, and waits for the provider. Check the order's `status`. It is `pending` if the
   * buyer must follow an `action`, after `paying`, or if the time is up. Then make the same call
   * later. After a declined payment, take a new key.
   */
  async buy(holdId: string, key: string, fields: PaymentFields = {}): Promise<Order> {
    const path = pathOf("reservations", holdId, "commit");
    const body = structuredClone({ ...fields, idempotency_key: key });
    const end = this.#clock.now() + this.#timeout;
    let answer = await this.#repeat<Order>("POST", path, { body }, end);
    while (answer.status === 202 && !answer.json.action && !body.paying) {
      const pause = retryAfter(answer) || 1;
      if (this.#clock.now() + pause >= end) break;
      await this.#clock.sleep(pause);
      try {
        answer = await this.#repeat<Order>("POST", path, { body }, end);
      } catch (error) {
        // The payment has begun, so "nothing was done" would be wrong.
        if (error instanceof Unavailable || error instanceof OutcomeUnknown) break;
        throw error;
      }
    }
    return answer.json;
  }

  /** Ends a payment that you began with `buy` and `paying`. */
  reportPayment(
    paymentId: string, status: "succeeded" | "failed", reference?: string, method?: string,
    expectedAmount?: number,
  ): Promise<Order> {
    const body = { status, reference, method, expected_amount: expectedAmount };
    return this.#json("POST", pathOf("payments", paymentId), { body });
  }

  /** Records that you have paid out a refund. */
  async reportRefund(refundId: string, reference?: string, method?: string): Promise<void> {
    const body = { reference, method };
    await this.call("POST", pathOf("payments", refundId, "refunded"), { body });
  }

  /** The movements of money in all groups, from `from` until before `to` (RFC 3339). */
  ledger(from?: string, to?: string): Promise<LedgerEntry[]> {
    return this.readAll(withGiven("/ledger", { from, to }));
  }

  owedRefunds(): Promise<OwedRefund[]> {
    return this.readAll("/ledger/owed");
  }

  // Orders

  async order(orderId: string): Promise<Order> {
    return (await this.call<Order>("GET", pathOf("orders", orderId))).json;
  }

  eventOrders(
    eventId: string, query: { status?: Order["status"]; q?: string } = {},
  ): Promise<Order[]> {
    return this.readAll(withGiven(pathOf("events", eventId, "orders"), query));
  }

  userOrders(userId: string): Promise<Order[]> {
    return this.readAll(pathOf("users", userId, "orders"));
  }

  changeOrder(orderId: string, body: OrderFields): Promise<Order> {
    return this.#json("PATCH", pathOf("orders", orderId), { body });
  }

  /** Cancels an order, or only some of its seats. Refunds their price, or else `refund`. */
  async cancel(orderId: string, seatIds?: string[], refund?: number): Promise<Order> {
    const body = { seat_ids: seatIds, refund };
    return (await this.call<Order>("POST", pathOf("orders", orderId, "cancel"), { body })).json;
  }

  /** Gives money back without cancelling a seat. */
  refund(orderId: string, key: string, body: { amount: number }): Promise<Order> {
    return this.#json("POST", pathOf("orders", orderId, "refunds"), { body, key });
  }

  /** Returns a new order for the same seats. The old ticket codes stop working. */
  reissue(orderId: string, key: string, body: ReissueFields = {}): Promise<Order> {
    return this.#json("POST", pathOf("orders", orderId, "reissue"), { body, key });
  }

  // The door

  /** Admits a ticket once. Each scan needs its own key. */
  admit(eventId: string, key: string, scan: { code: string; gate?: string }): Promise<Admission> {
    const body = { ...scan, scan_id: key };
    return this.#json("POST", pathOf("events", eventId, "admissions"), { body });
  }

  /** Lets a guest go out, so that the ticket admits them again. */
  async checkOut(eventId: string, code: string): Promise<void> {
    await this.call("DELETE", pathOf("events", eventId, "admissions", code));
  }

  attendance(eventId: string): Promise<Attendance> {
    return this.#json("GET", pathOf("events", eventId, "admissions"));
  }

  findTickets(eventId: string, q: string): Promise<FoundTicket[]> {
    return this.readAll(withQuery(pathOf("events", eventId, "admissions", "search"), "q", q));
  }

  // All groups, and any other call

  /** The groups that exist now. */
  async groups(): Promise<number[]> {
    type Body = { groups: number[] };
    try {
      return (await this.call<Body>("GET", "/groups")).json.groups;
    } catch (error) {
      // The nodes or the edge are older than groups.
      if (error instanceof Problem && error.status === 404) return [0];
      if (!(error instanceof Unavailable || error instanceof OutcomeUnknown)) throw error;
      // An edge may have asked only group 0.
      const end = this.#clock.now() + Math.min(this.#timeout, pauseSecondsMax);
      return this.#repeat<Body>("GET", "/groups?group=1", {}, end)
        .then(({ json }) => json.groups, () => Promise.reject(error));
    }
  }

  /** Reads all pages of a list such as `/events?q=lear` from all groups, and merges them. */
  async readAll<Row = Fields>(path: string): Promise<Row[]> {
    type Page = { data: Fields[]; has_more?: boolean; next_cursor: string };
    const isInOneGroup = /^\/events\/|[?&]group=/.test(path);
    const groups = isInOneGroup ? [0] : await this.groups();
    const [lists, failure] = await inEach(groups, async (group) => {
      const first = groups.length > 1 ? withQuery(path, "group", group) : path;
      const rows: { time: string; row: Fields }[] = [];
      for (let [next, time] = [first, ""]; next;) {
        const page = (await this.call<Page>("GET", next)).json;
        for (const row of page.data) {
          // The times never fall, so sorting by them keeps the group's own order.
          if (timeOf(row) > time) time = timeOf(row);
          rows.push({ time, row });
        }
        next = page.has_more ? withQuery(first, "cursor", page.next_cursor) : "";
      }
      return rows;
    }, groups);
    if (failure) throw failure;
    return [...lists.values()].flat()
      .sort((one, other) => Number(one.time > other.time) - Number(one.time < other.time))
      .map(({ row }) => row as Row);
  }

  /** Erases a user's personal data in all groups. Returns the groups that have done it. */
  async erase(userId: string): Promise<number[]> {
    const [path, groups] = [pathOf("users", userId, "personal-data"), await this.groups()];
    const [answers, failure] = await inEach(groups,
      (group) => this.call("DELETE", path, groups.length > 1 ? { group } : {}), groups);
    if (failure) throw failure;
    return [...answers.keys()];
  }

  /**
   * Yields pages without end, also empty ones. Save `data` and `next` in one transaction. `next`
   * has a cursor for each group, with dots between them.
   */
  async *changes(after = "", waitSeconds = 20): AsyncGenerator<ChangePage, never> {
    // The groups are asked one after the other, so no two steps change these at once.
    /* eslint-disable require-atomic-updates */
    const clock = this.#clock;
    let cursors = after.split(".");
    let groups = await this.groups();
    let [asked, freshUntil] = [groups, clock.now() + groupsFreshSeconds];
    let data: Change[] = [];
    let failure: HoldfastError | undefined;
    const read = async (group: number, cursor: string, wait: number) => {
      let path = withQuery(`/changes?wait_seconds=${wait}`, "after", cursor);
      if (groups.length > 1) path = withQuery(path, "group", group);
      const end = clock.now() + this.#timeout + wait;
      return (await this.#repeat<ChangePage>("GET", path, {}, end, wait)).json;
    };
    const advance = async (group: number) => {
      // Waiting at one group delays the others, so only the last waits, and only briefly.
      const mayWait = group === asked.at(-1) && data.length === 0 && !failure;
      const wait = asked.length > 1 ? Math.min(waitSeconds, 1) : waitSeconds;
      const page = await read(group, cursors[group] ?? "", mayWait ? wait : 0);
      for (const change of page.data) {
        cursors[group] = change.cursor;
        data.push({ ...change, cursor: cursors.join(".") });
      }
      cursors[group] = page.next;
    };
    if (after === "latest" && groups.length > 1) {
      const [ends, error] = await inEach(groups, (group) => read(group, after, 0), groups);
      if (error) throw error;
      cursors = [];
      for (const [group, page] of ends) cursors[group] = page.next;
    }
    for (;;) {
      data = [];
      const [answers, error] = await inEach(asked, advance, groups);
      asked = [...answers.keys()];
      // The other groups' changes still arrive, until they run out or this time is up.
      if (error && !failure) [failure, freshUntil] = [error, clock.now() + groupsFreshSeconds];
      if (failure && (data.length === 0 || clock.now() >= freshUntil)) throw failure;
      yield { data, next: cursors.join(".") };
      if (!failure && clock.now() >= freshUntil) {
        const current = await this.groups();
        if (current.length > groups.length) groups = current;
        [asked, freshUntil] = [groups, clock.now() + groupsFreshSeconds];
      }
    }
    /* eslint-enable require-atomic-updates */
  }

  /** Makes any call. */
  call<Body>(method: string, path: string, options: CallOptions = {}): Promise<Answer<Body>> {
    const group = options.group ?? impliedGroup(path, options.body);
    const routed = group === undefined ? path : withQuery(path, "group", group);
    return this.#repeat(method, routed, options, this.#clock.now() + this.#timeout);
  }

  async #json<Body>(method: string, path: string, options: CallOptions = {}): Promise<Body> {
    return (await this.call<Body>(method, path, options)).json;
  }

  async #logWarning(method: string, path: string, { headers }: Answer): Promise<void> {
    const warning = headers.get("holdfast-warning");
    if (!warning) return;
    // The ids of holds and orders are secrets, so they stay out of logs.
    const route = path.replace(/\?.*/, "").replace(/\/[a-z]+_\w+/g, "/{id}");
    await this.#onWarning(`Holdfast: ${method} ${route}: ${warning}`);
  }

  /** The rules of "Any node may be asked" in the API's reference. */
  async #repeat<Body>(
    method: string, path: string, options: CallOptions, end: number, waitSeconds = 0,
  ): Promise<Answer<Body>> {
    if (!/^\/[!-~]*$/.test(path)) {
      throw new TypeError("path must begin with / and be percent-encoded");
    }
    const request = this.#request(method, options);
    const [clock, nodes] = [this.#clock, this.#nodes];
    const notBefore = new Map<string, number>();
    const leftEarly = new Set<string>();
    const mayLeave = isReadOrKeyed(request, options.body);
    let [turn, pause] = [0, pauseSecondsMin];
    // A call that gets nowhere at the other nodes tries the silent ones too.
    const isAvoided = (one: string) => this.#silence.covers(one) && pause < pauseSecondsMax;
    const preferred = (all: string[]) =>
      (all.every(isAvoided) ? all : all.filter((one) => !isAvoided(one)));
    let [node = this.#first] = preferred([this.#first, ...nodes]);
    let [mayBeDone, reason] = [false, "none"];
    let refusal: Answer | undefined;
    while (clock.now() < end) {
      const seconds = Math.min(end - clock.now(), answerSecondsMax + waitSeconds);
      // A call leaves each node only once, so it also ends if a node is merely far away.
      const others = leftEarly.has(node) ? [] : nodes;
      const answer = await this.#send(node, path, request, { seconds, others, mayLeave });
      let [leader, rest, isOnlyThisNode] = ["", pause, false];
      if ("wasSent" in answer) {
        [mayBeDone, reason] = [mayBeDone || answer.wasSent, `${node}: ${answer.reason}`];
        isOnlyThisNode = answer.reason === silentReason;
        if (isOnlyThisNode) leftEarly.add(node);
      } else {
        const [status, code] = [answer.status, codeOf(answer)];
        [rest, reason] = [Math.max(pause, retryAfter(answer)), `${node}: ${status} ${code}`];
        if (status === 307) {
          leader = this.#redirect(node, answer.headers.get("location") ?? "");
          reason = `${node}: 307 to ${leader || "an address that is not among the nodes"}`;
          isOnlyThisNode = true;
        } else if (status === 429 || code === "idempotency_in_progress" || status === 503 && code) {
          refusal = answer;
          isOnlyThisNode = status === 503 && code !== "overloaded";
        } else if (status >= 500 && status !== 501 && status !== 505) {
          mayBeDone = true; // Also after a proxy's 503, which promises nothing.
          // The node may have lost its leader. That is no reason to spare the others.
          notBefore.set(node, clock.now() + rest);
          rest = pause;
        } else {
          if (nodes.includes(node)) this.#first = node;
          // A logger that fails must not hide what the cluster has done.
          this.#logWarning(method, path, answer).catch(() => undefined);
          if (status < 300 || status === 304) return answer as Answer<Body>;
          throw new Problem(answer, mayBeDone);
        }
      }
      const now = clock.now();
      const startAt = (other: string) => Math.max(now, notBefore.get(other) ?? now);
      for (const resting of isOnlyThisNode ? [node] : [node, ...nodes]) {
        notBefore.set(resting, Math.max(startAt(resting), now + rest));
      }
      // The leader, or else the node that can be asked soonest. Equals take turns.
      if (nodes.includes(node)) turn = nodes.indexOf(node);
      this.#first = preferred([...nodes.slice(turn + 1), ...nodes.slice(0, turn + 1)])
        .reduce((best, other) => (startAt(other) < startAt(best) ? other : best));
      node = leader && !isAvoided(leader) ? leader : this.#first;
      if (startAt(node) >= end) break;
      if (startAt(node) > now) {
        pause = Math.min(2 * pause, pauseSecondsMax);
        await clock.sleep(startAt(node) - now);
      }
    }
    if (!mayBeDone) throw new Unavailable(reason, refusal);
    throw new OutcomeUnknown(`Repeat the call with the same key. Last attempt: ${reason}`);
  }

  #request(method: string, { body, key, headers: given }: CallOptions): RequestInit {
    const headers = new Headers(given);
    for (const name of ["accept", "content-type"]) {
      if (!headers.has(name)) headers.set(name, "application/json");
    }
    if (this.#strict && !headers.has("prefer")) headers.set("prefer", "handling=strict");
    if (this.#apiKey) headers.set("authorization", `Bearer ${this.#apiKey}`);
    if (key !== undefined) {
      // `fetch` sends each character of a header as one byte, and Holdfast reads UTF-8.
      headers.set("idempotency-key", String.fromCharCode(...utf8(key)));
    }
    const content = body === undefined ? null : JSON.stringify(body);
    return { method, headers, body: content, redirect: "manual" };
  }

  /** The API key goes only to listed nodes, and no redirect leads from HTTPS to HTTP. */
  #redirect(node: string, location: string): string {
    const target = originOf(location);
    const isDowngrade = node.startsWith("https:") && target.startsWith("http:");
    return this.#nodes.includes(target) || !(this.#apiKey || isDowngrade) ? target : "";
  }

  /** Calls `onSilence` whenever it finds the node silent. Returns a function that ends this. */
  #watch(node: string, nodes: string[], onSilence: () => void): () => void {
    const others = nodes.filter((other) => other !== node);
    if (others.length === 0) return () => undefined;
    let cancel: () => void;
    const look = () => {
      cancel = systemClock.alarm(pauseSecondsMin / 2, look);
      this.#silence.check(node, others);
      if (this.#silence.covers(node)) onSilence();
    };
    cancel = this.#clock.alarm(lateSeconds, () => {
      // The answer may be late because the leader is silent. That is good to know for a retry.
      for (const other of others) this.#silence.check(other, nodes.filter((one) => one !== other));
      look();
    });
    return () => cancel();
  }

  /** Sends a request once. It may end early if its node is silent while one of `others` isn't. */
  async #send(
    node: string, path: string, init: RequestInit,
    { seconds, others, mayLeave }: { seconds: number; others: string[]; mayLeave: boolean },
  ): Promise<Answer | { reason: string; wasSent: boolean }> {
    const url = node + path;
    // Outside of `try`, because a request that can't be made is the caller's mistake.
    const request = new Request(url, init);
    const control = new AbortController();
    let isSilent = false;
    const endWatch = this.#watch(node, others, () => {
      isSilent = mayLeave;
      if (mayLeave) control.abort();
    });
    const cancelAlarm = this.#clock.alarm(seconds, () => control.abort());
    try {
      const response = await fetch(url, { ...init, signal: control.signal });
      const { status, headers } = response;
      const content = new Uint8Array(await response.arrayBuffer());
      // Browsers hide redirects behind status 0.
      if (status === 0) return { reason: "a hidden redirect", wasSent: false };
      const isDue = [200, 201, 202].includes(status) && request.method !== "HEAD"
        && request.headers.get("accept") === "application/json";
      const isJson = isDue || content.length > 0 && headers.get("content-type")?.includes("json");
      const json: unknown = isJson ? JSON.parse(new TextDecoder().decode(content)) : undefined;
      return { status, headers, content, json };
    } catch (error) {
      if (isSilent) return { reason: silentReason, wasSent: true };
      // Node.js tells if there never was a connection. Otherwise, the request may have arrived.
      const code = (error as { cause?: { code?: string } }).cause?.code ?? "";
      const neverConnected = ["ECONNREFUSED", "ENOTFOUND", "EAI_AGAIN", "UND_ERR_CONNECT_TIMEOUT"];
      return { reason: code || String(error), wasSent: !neverConnected.includes(code) };
    } finally {
      endWatch();
      cancelAlarm();
    }
  }
}

/** Whether another node may be asked while this request may still be under way. */
function isReadOrKeyed({ method = "", headers }: RequestInit, body: unknown): boolean {
  const fields = (body ?? {}) as Fields;
  return ["GET", "HEAD"].includes(method) || new Headers(headers).has("idempotency-key")
    || ["client_reservation_id", "idempotency_key", "scan_id"].some((name) => fields[name]);
}

/** A buyer's token. `secret` is the text of the file that `buyer_tokens` names for `kid`. */
export async function signToken(secret: string, fields: {
  kid: string; user_id: string; seconds?: number; event?: string; audience?: string;
}): Promise<string> {
  const { kid, user_id: sub, seconds = 3600, event, audience: aud } = fields;
  const encode = (part: Uint8Array) =>
    base64(part).replace(/\+/g, "-").replace(/\//g, "_").replace(/=/g, "");
  const claims = { sub, exp: Math.floor(Date.now() / 1000) + seconds, event, aud };
  const content = [{ alg: "HS256", kid }, claims]
    .map((part) => encode(utf8(JSON.stringify(part)))).join(".");
  return `${content}.${encode(await hmac(utf8(secret.trim()), utf8(content)))}`;
}

/**
 * Checks a request from `holdfast webhooks`, and throws `InvalidWebhook` if it isn't one. `body`
 * must be exactly as it arrived. `secret` may have several secrets, one on each line.
 */
export async function verifyWebhook(
  secret: string, body: Uint8Array | string,
  headers: Headers | Record<string, string | string[] | undefined>, now = Date.now() / 1000,
): Promise<Webhook> {
  const secrets = secret.trim().split(/\s+/);
  if (!secrets.every((one) => /^whsec_[A-Za-z0-9+/]{32,}=*$/.test(one))) {
    throw new TypeError("secret must be whsec_ and at least 24 bytes in Base64");
  }
  const header = (name: string) => String((typeof headers.get === "function" ? headers.get(name)
    : Object.entries(headers).find(([one]) => one.toLowerCase() === name)?.[1]) ?? "");
  const [id, sentAt] = [header("webhook-id"), header("webhook-timestamp")];
  const text = typeof body === "string" ? body : new TextDecoder().decode(body);
  const right = await Promise.all(secrets.map(async (one) => {
    const key = Uint8Array.from(atob(one.slice("whsec_".length)), (byte) => byte.charCodeAt(0));
    return `v1,${base64(await hmac(key, utf8(`${id}.${sentAt}.${text}`)))}`;
  }));
  const signatures = header("webhook-signature").split(" ");
  if (!right.some((one) => signatures.some((given) => isEqualInConstantTime(one, given)))) {
    throw new InvalidWebhook("The signature is wrong or missing.");
  }
  if (!/^\d+$/.test(sentAt) || Math.abs(now - Number(sentAt)) > webhookAgeSecondsMax) {
    throw new InvalidWebhook("The timestamp is too far from this machine's clock.");
  }
  return { ...(JSON.parse(text) as Webhook), id };
}

async function hmac(secret: Uint8Array, content: Uint8Array): Promise<Uint8Array> {
  // Copies, because TypeScript 5.9 rejects arrays whose buffer might be shared.
  const key = await crypto.subtle.importKey(
    "raw", new Uint8Array(secret), { name: "HMAC", hash: "SHA-256" }, false, ["sign"]);
  return new Uint8Array(await crypto.subtle.sign("HMAC", key, new Uint8Array(content)));
}

function isEqualInConstantTime(right: string, given: string): boolean {
  let difference = right.length ^ given.length;
  for (let at = 0; at < right.length; at += 1) {
    difference |= right.charCodeAt(at) ^ given.charCodeAt(at);
  }
  return difference === 0;
}

function utf8(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}

function base64(bytes: Uint8Array): string {
  return btoa(String.fromCharCode(...bytes));
}

/** The group of a venue, an event, a hold, an order or a key: the first 8 bits of its id. */
export function groupOf(id: string): number {
  const digits = "0123456789abcdefghjkmnpqrstvwxyz";
  const [, first = "0", second = "0"] =
    new RegExp(`^[a-z]+_([${digits}])([${digits}])[${digits}]{27}$`).exec(id) ?? [];
  return digits.indexOf(first) << 3 | digits.indexOf(second) >> 2;
}

/** The group of an id that an edge doesn't look at. Undefined if the call needs no `?group=`. */
function impliedGroup(path: string, body: unknown): number | undefined {
  const [route = "", text] = path.split("?");
  const [query, fields] = [new URLSearchParams(text), (body ?? {}) as Fields];
  const named = route.startsWith("/keys/") ? route.slice("/keys/".length) : {
    "/events": fields["venue_id"], "/keys": fields["event_id"], "/shop": query.get("event_id"),
  }[route];
  return query.has("group") ? undefined : groupOf(String(named)) || undefined;
}

/**
 * Returns the results by group, and the first failure. A group that doesn't know the key, or isn't
 * behind this address, is left out. That is a failure only if no group remains.
 */
async function inEach<Result>(
  asked: number[], work: (group: number) => Promise<Result>, groups: number[],
): Promise<[Map<number, Result>, HoldfastError | undefined]> {
  const results = new Map<number, Result>();
  const errors: HoldfastError[] = [];
  for (const group of asked) {
    try {
      results.set(group, await work(group));
    } catch (error) {
      if (!(error instanceof HoldfastError)) throw error;
      if (groups.length > 1) {
        error.group = group;
        error.message = `Group ${group}: ${error.message}`;
      }
      errors.push(error);
    }
  }
  const rank = ({ code }: HoldfastError) => ["unauthenticated", "wrong_group"].indexOf(code);
  const [worst] = errors.sort((one, other) => rank(one) - rank(other));
  return [results, results.size > 0 && worst && rank(worst) >= 0 ? undefined : worst];
}

/** The time that a list is sorted by. An order begins with its first payment. */
function timeOf(row: Fields): string {
  const start = ((row["payments"] as Fields[] | undefined)?.[0] ?? row)["created_at"];
  return String(row["starts_at"] ?? start ?? row["confirmed_at"] ?? row["at"] ?? "");
}

function withQuery(path: string, name: string, value: string | number): string {
  return `${path}${path.includes("?") ? "&" : "?"}${name}=${encodeURIComponent(value)}`;
}

function withGiven(path: string, query: Record<string, string | undefined>): string {
  return Object.entries(query).reduce(
    (all, [name, value]) => (value === undefined ? all : withQuery(all, name, value)), path);
}

/** The problem's code. Empty for a success, or for an error page of a proxy. */
function codeOf({ status, json }: Answer): string {
  return status >= 400 ? String((json as Fields | undefined)?.["code"] ?? "") : "";
}

function retryAfter({ headers }: Answer): number {
  const seconds = headers.get("retry-after") ?? "";
  return /^\d+$/.test(seconds) ? Number(seconds) : 0;
}

/** Scheme, host and port. Empty if `address` is no absolute HTTP address. */
function originOf(address: string): string {
  try {
    const { protocol, username, password, origin } = new URL(address);
    return /^https?:$/.test(protocol) && !username && !password ? origin : "";
  } catch {
    return "";
  }
}

function pathOf(...segments: string[]): string {
  return segments.map((segment) => `/${encodeURIComponent(segment)}`).join("");
}
