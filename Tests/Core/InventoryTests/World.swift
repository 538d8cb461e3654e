import Inventory
import Primitives
import SaleChecks
import Testing

/// An inventory under test, fed one command per entry. Every command gets a dry run first, which
/// must agree with applying. Every change is audited and written to `tables`.
struct World {
    static let start = WallTime(1_000_000)
    static let shardCount = 4
    static let replayWindow = Milliseconds.seconds(3_600)

    var inventory: Inventory
    var tables = Tables()
    private var audit: SaleAudit
    var now = World.start
    var index = LogIndex.zero
    /// The feature level at which commands are decided and applied.
    var level = FeatureLevel.current
    /// The key that signs the commands whose key is recorded.
    var signer: String?
    private var nextBits: UInt128 = 1_000

    /// Two sections: `S` with rows of 1…5 and 1…5 at 500, `T` with labels at 900.
    static let sections = [
        LayoutSection(
            id: "S", name: "Stalls", color: "#336699",
            rows: [
                LayoutRow(id: "A", seats: .range(first: 1, last: 5)),
                LayoutRow(id: "B", seats: .range(first: 1, last: 5)),
            ]),
        LayoutSection(
            id: "T", name: "Terrace", color: nil,
            rows: [LayoutRow(id: "Z", seats: .labels(["x", "y", "z"]))]),
    ]

    init() {
        inventory = Inventory(shardCount: Self.shardCount)
        audit = SaleAudit(inventory)
    }

    /// A world with the venue and one event in it.
    static func withEvent(
        onSaleAt: WallTime? = nil, maxSeatsPerUser: UInt32? = nil, level: FeatureLevel = .current
    ) -> (World, EventID) {
        var world = World()
        world.level = level
        world.makeVenue()
        let event = world.newEvent("e", onSaleAt: onSaleAt, maxSeatsPerUser: maxSeatsPerUser)
        let outcome = world.apply(event)
        #expect(outcome.tag == "event")
        return (world, event.event)
    }

    static let venue = VenueID.derived(owner: "owner", key: "venue", in: .first)

    mutating func makeVenue(_ venue: VenueID = World.venue) {
        let bytes = LayoutCodec.encode(Self.sections)
        for part in ImportVenuePart.split(bytes, of: venue) {
            #expect(apply(.system(.importVenuePart(part))).tag == "done")
        }
        #expect(apply(.system(.publishVenue(Self.publishVenue(venue)))).tag == "venue")
    }

    static func publishVenue(_ venue: VenueID = World.venue) -> PublishVenue {
        PublishVenue(
            venue: venue, owner: "owner", name: "Arena", partCount: 1,
            layoutHash: layout.hash, bodyHash: 7)
    }

    static let layout = Layout(
        sections: sections, hash: LayoutCodec.hash(ofEncoded: LayoutCodec.encode(sections)))

    func newEvent(
        _ key: String, name: String = "The Show", startsAt: WallTime = WallTime(9_000_000),
        onSaleAt: WallTime? = nil, maxSeatsPerUser: UInt32? = nil
    ) -> CreateEvent {
        CreateEvent(
            event: EventID.derived(
                owner: "owner", key: key, in: .first, shardCount: Self.shardCount),
            owner: "owner", bodyHash: 11, name: name, venue: Self.venue, startsAt: startsAt,
            onSaleAt: onSaleAt, currency: "EUR",
            prices: [
                SectionPrice(section: "*", amount: 500), SectionPrice(section: "T", amount: 900),
            ],
            ttl: HoldTTL(minSeconds: 10, defaultSeconds: 300, maxSeconds: 900),
            maxSeatsPerUser: maxSeatsPerUser)
    }

    /// Ids whose two halves are equal would all collide in the id tables.
    mutating func bits() -> UInt128 {
        nextBits += 1
        return nextBits << 64 | nextBits << 1
    }

    // MARK: applying

    @discardableResult
    mutating func apply(_ command: Command) -> Outcome {
        var command = command
        if let signer, case .shard(let shard, let inner) = command, inner.isAttributed {
            command = .attributed(by: signer, shard, inner)
        }
        let predicted = inventory.dryRun(command, at: now, by: level)
        index = index.next
        inventory.beginEntry(index, stamp: now, level: level)
        let outcome = inventory.apply(command)
        inventory.endEntry()
        let deltas = inventory.shards.compactMap { inventory.takeDelta(of: $0, idle: .skip) }
        for delta in deltas { tables.apply(delta) }
        let violations = audit.take([command], deltas, inventory)
        // The audit knows only today's rules. `RecordedLogTests` keeps older rules as they are.
        if level >= .oldestWritten { #expect(violations == []) }
        checkAgreement(predicted, outcome, command)
        return outcome
    }

    private func checkAgreement(_ predicted: Outcome?, _ outcome: Outcome, _ command: Command) {
        if let predicted {
            #expect(
                String(describing: predicted) == String(describing: outcome), "judged of \(command)"
            )
        } else if case .system(.publishVenue) = command {
            // This command is checked only by applying it.
        } else if case .shard(let shard, .hold) = command,
            case .seatsUnavailable? = outcome.refusal,
            tables.image(of: shard).features.wishes.count > 0
        {
            // A wish got the seats of a lapsed hold first.
        } else if case .shard(_, .settlePayment) = command.unattributed, level >= .v13 {
            // A refusal is recorded.
        } else {
            #expect(outcome.isEffect, "\(command) was to take effect: \(outcome)")
        }
    }

    mutating func apply(_ event: CreateEvent) -> Outcome {
        apply(.shard(event.event.shard, .createEvent(event)))
    }

    /// A hold by a user, with a key of its own unless one is given.
    mutating func hold(
        _ event: EventID, _ seats: [UInt32], user: String = "u", key: String? = nil,
        ttl: UInt32? = nil, amounts: [Int64]? = nil
    ) -> Outcome {
        let bits = bits()
        return apply(
            .shard(
                event.shard,
                .hold(
                    HoldSeats(
                        event: event, hold: HoldID(beside: event, bits: bits), user: user,
                        key: key ?? "key-\(bits)", seats: seats.map(SeatIndex.init),
                        ttlSeconds: ttl, amounts: amounts))))
    }

    /// The view of a hold that must succeed.
    mutating func held(
        _ event: EventID, _ seats: [UInt32], user: String = "u", key: String? = nil,
        ttl: UInt32? = nil, amounts: [Int64]? = nil
    ) throws -> HoldView {
        try #require(hold(event, seats, user: user, key: key, ttl: ttl, amounts: amounts).hold)
    }

    mutating func release(_ hold: HoldID) -> Outcome {
        apply(.shard(hold.shard, .releaseHold(hold)))
    }

    mutating func amend(
        _ hold: HoldID, extend: UInt32? = nil, drop: [UInt32] = [],
        adding: [UInt32] = [], key: String? = nil
    ) -> Outcome {
        apply(
            .shard(
                hold.shard,
                .amendHold(
                    AmendHold(
                        hold: hold, extendSeconds: extend,
                        releaseSeats: drop.map(SeatIndex.init),
                        addSeats: adding.map(SeatIndex.init), seatsMax: 10, key: key))))
    }

    mutating func begin(
        _ hold: HoldID, key: String = "pay", provider: String = "simulated",
        deadline: Milliseconds = .seconds(120), _ rule: DeadlineRule = .cancel,
        expecting expected: Int64? = nil
    ) -> Outcome {
        var command = BeginPayment(
            hold: hold, key: key, token: "tok_visa", provider: provider,
            payment: PaymentID(beside: hold, bits: bits()),
            order: OrderID(beside: hold, bits: bits()), deadline: deadline, deadlineRule: rule)
        command.expectedAmount = expected
        return apply(.shard(hold.shard, .beginPayment(command)))
    }

    /// Begins a payment, which must succeed.
    mutating func begun(_ hold: HoldID, key: String = "pay", expecting expected: Int64? = nil)
        throws -> PaymentDetails
    {
        try #require(begin(hold, key: key, expecting: expected).payment)
    }

    mutating func observe(
        _ payment: PaymentDetails, _ status: ObservePayment.Status, amount: Int64? = nil,
        currency: String? = nil
    ) -> Outcome {
        let refund = bits()
        return apply(
            .shard(
                payment.id.shard,
                .observePayment(
                    ObservePayment(
                        payment: payment.id, status: status, amount: amount ?? payment.amount,
                        currency: currency ?? payment.currency, reference: "pi_1",
                        refund: RefundID(beside: payment.id, bits: refund)))))
    }

    mutating func cancel(_ order: OrderID) -> Outcome {
        let refund = bits()
        return apply(
            .shard(
                order.shard,
                .cancelOrder(
                    CancelOrder(order: order, refund: RefundID(beside: order, bits: refund)))))
    }

    /// Cancels some of an order's seats.
    mutating func cancel(_ order: OrderID, seats: [UInt32]) -> Outcome {
        let refund = bits()
        return apply(
            .shard(
                order.shard,
                .cancelSeats(
                    CancelSeats(
                        order: order, seats: seats.map(SeatIndex.init),
                        refund: RefundID(beside: order, bits: refund)))))
    }

    /// Books a hold for money that the seller has taken.
    mutating func sell(
        _ hold: HoldID, for amount: Int64, _ currency: String = "EUR", key: String = "till",
        reference: String = "R-17"
    ) -> Outcome {
        let (payment, order) = (bits(), bits())
        return apply(
            .shard(
                hold.shard,
                .bookPaid(
                    BookPaid(
                        hold: hold, key: key, payment: PaymentID(beside: hold, bits: payment),
                        order: OrderID(beside: hold, bits: order), method: "cash",
                        reference: reference, amount: amount, currency: currency))))
    }

    /// Reports a payment's result as its seller.
    mutating func settle(_ payment: PaymentID, isPaid: Bool) -> Outcome {
        apply(
            .shard(
                payment.shard,
                .settlePayment(
                    SettlePayment(payment: payment, isPaid: isPaid, reference: "INV-1"))))
    }

    mutating func refund(_ refund: RefundID, _ status: ObserveRefund.Status) -> Outcome {
        apply(
            .shard(
                refund.shard,
                .observeRefund(ObserveRefund(refund: refund, reference: "re_1", status: status))))
    }

    /// The feed from its beginning, as (kind, status, amount, refunded).
    var feed: [String] {
        (inventory.changes(after: nil, limit: 1_000)?.changes ?? []).map { change in
            change.order.map { "\(change.kind) \($0.status) \($0.amount) \($0.refunded)" }
                ?? "\(change.kind)"
        }
    }

    mutating func block(
        _ event: EventID, _ seats: [UInt32], _ target: SetBlocked.Target = .blocked
    ) -> Outcome {
        apply(
            .shard(
                event.shard,
                .setBlocked(
                    SetBlocked(event: event, seats: seats.map(SeatIndex.init), target: target))))
    }

    /// Advances the clock and applies the expiries that are due.
    mutating func pass(_ span: Milliseconds, limit: UInt32 = 1_000) {
        now = now + span
        for shard in inventory.shards.dropLast() {
            apply(.shard(shard, .expireDue(ExpireDue(limit: limit))))
        }
    }

    /// The inventory that a starting node loads from the files.
    func restored() throws -> Inventory {
        var restored = Inventory(shardCount: Self.shardCount)
        for shard in inventory.shards.reversed() { try restored.restore(tables.image(of: shard)) }
        return restored
    }

    // MARK: reading

    func state(_ event: EventID, _ seat: UInt32) -> SeatState? {
        inventory.seatMap(event)?.states[Int(seat)]
    }

    mutating func nextDue(_ event: EventID) -> WallTime? {
        inventory.nextDue(event.shard, for: ExpireDue(limit: 1), by: level)
    }

    func status(_ hold: HoldID) -> HoldStatus? { inventory.hold(hold, at: now)?.status }
}

extension World {
    /// Expects a restart to give the same state.
    func expectSameAfterRestart() throws {
        #expect(try tables.restarted().digest == inventory.digest)
    }
}

extension Inventory {
    /// The digests of all shards.
    var digest: [UInt64] { shards.map { position(of: $0).digest } }
}

extension Outcome {
    /// The case's name, for comparing.
    var tag: String {
        switch self {
        case .done, .paidOut, .payout: "done"
        case .refundsDue(let refunds): "\(refunds.count) refunds due"
        case .venue(_, let replay): replay == .first ? "venue" : "venue again"
        case .event(_, let replay): replay == .first ? "event" : "event again"
        case .blocked: "blocked"
        case .hold(let hold, let replay):
            replay == .first ? "hold \(hold.status)" : "hold \(hold.status) again"
        case .released: "released"
        case .payment(let payment, let replay):
            replay == .first ? "payment \(payment.status)" : "payment \(payment.status) again"
        case .order(let order, let replay):
            replay == .first ? "order \(order.status)" : "order \(order.status) again"
        case .orders(let orders, _): "\(orders.count) orders"
        case .feature(let outcome): outcome.tag
        case .refused(let refusal): "refused \(refusal.tag)"
        }
    }

    /// Whether the command had an effect.
    var isEffect: Bool {
        switch self {
        case .done, .refundsDue, .blocked, .released, .venue(_, .first), .event(_, .first),
            .hold(_, .first), .payment(_, .first), .order(_, .first), .paidOut(_, .first),
            .payout(_, .first), .orders(_, .first):
            true
        case .venue(_, .replayed), .event(_, .replayed), .hold(_, .replayed),
            .payment(_, .replayed), .order(_, .replayed), .paidOut(_, .replayed),
            .payout(_, .replayed), .orders(_, .replayed), .refused:
            false
        case .feature(let outcome): !outcome.tag.hasSuffix(" again")
        }
    }

    var hold: HoldView? { if case .hold(let view, _) = self { view } else { nil } }
    var payment: PaymentDetails? { if case .payment(let view, _) = self { view } else { nil } }
    var order: OrderView? { if case .order(let view, _) = self { view } else { nil } }
    var refusal: Refusal? { if case .refused(let refusal) = self { refusal } else { nil } }
}

extension Refusal {
    var tag: String {
        switch self {
        case .notFound(let what): "no \(what)"
        case .seatsUnavailable: "seats unavailable"
        case .idempotencyKeyReused: "key reused"
        case .idempotencyInProgress: "in progress"
        case .paymentPending: "payment pending"
        case .holdCommitted: "committed"
        case .holdExpired: "expired"
        case .holdReleased: "released"
        case .notOnSale: "not on sale"
        case .eventArchived: "archived"
        case .limitExceeded(let limit): "limit \(limit)"
        case .ttlOutOfRange: "ttl"
        case .paymentDeclined: "declined"
        case .layoutIncomplete: "layout"
        case .unknownSeat: "unknown seat"
        case .pricesInvalid(let error): "prices \(error)"
        case .amountMismatch(let amount, let currency): "costs \(amount) \(currency)"
        case .noProvider: "no provider"
        case .refundPaid: "paid out already"
        case .seatsRefused(.seatLimit): "over the limit"
        case .seatsRefused(.showOver): "show over"
        case .seatsRefused: "refused before"
        case .amountChanged(let amount, let currency): "now costs \(amount) \(currency)"
        case .feature(let refusal): refusal.tag
        case .saleClosed(let status): "closed \(status)"
        case .eventInvalid(let error): "event \(error)"
        case .tooFewSeats(let available): "too few, \(available) free"
        case .optionRefused(let error): "wish \(error)"
        case .fareInvalid(let error): "fare \(error)"
        case .orderReplaced: "order replaced"
        case .factsRefused: "facts refused"
        case .refundDiffers(let amount): "refund was \(amount)"
        case .refundTooHigh(let max): "refund above \(max)"
        }
    }
}

// Tags for the outcomes of features.

extension FeatureOutcome {
    fileprivate var tag: String {
        switch self {
        case .allotments: "allotment"
        case .key: "key"
        case .shop: "shop"
        case .drawing: "drawing"
        case .disputeAbovePayment: "dispute above its payment"
        case .door: "door"
        case .wishes(.list): "wishes"
        case .wishes(.wish(_, let replay)): replay == .first ? "wish" : "wish again"
        case .certificate(_, _, let replay): replay == .first ? "certificate" : "certificate again"
        case .waitingRoom(let outcome): outcome.tag
        }
    }
}

extension FeatureRefusal {
    fileprivate var tag: String {
        switch self {
        case .waitingRoom(let refusal): refusal.tag
        case .draw(let error): "draw \(error)"
        case .wishes(let refusal): "wishes \(refusal)"
        case .keys, .drawing, .certificate, .soldByAnother, .tooManyShops, .paymentDisputed,
            .paidInCash, .notSameMoney:
            "\(self)"
        }
    }
}
