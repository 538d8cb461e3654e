import Inventory
import Primitives
import Testing

@testable import SaleChecks

/// One shard's audit, fed row by row. Seats never change without a revision of their event.
private struct AuditedShard {
    private var audit = ShardAudit(ShardAuditTests.shard)
    private var revision: UInt64 = 0

    /// An event of four seats, and a hold of the first two.
    init() {
        var opened = RowChanges()
        opened.events = [ShardAuditTests.event(Revision(revision))]
        #expect(take(opened) == [])
        var held = RowChanges()
        held.seats = [0, 1].map { ShardAuditTests.step($0, .available, 0, to: .held, 1) }
        held.holds = [ShardAuditTests.hold(1, seats: [0, 1])]
        #expect(take(held) == [])
    }

    /// The rules that these rows break.
    @discardableResult
    mutating func take(
        _ changes: RowChanges, clock: Int64 = 0, observed: [ObservePayment] = []
    ) -> Set<Violation.Rule> {
        var changes = changes
        if !changes.seats.isEmpty {
            revision += 1
            changes.events = [ShardAuditTests.event(Revision(revision))]
        }
        let delta = ShardDelta(
            shard: ShardAuditTests.shard, appliedIndex: LogIndex(1), clock: WallTime(clock),
            digest: 0, checksum: 0, changes: changes)
        var facts = EntryFacts()
        facts.observed = observed
        let row = LayoutRow(id: "A", seats: .range(first: 1, last: 100))
        let section = LayoutSection(id: "", name: "", color: nil, rows: [row])
        facts.layout = { _ in Layout(sections: [section], hash: 0) }
        facts.asked = Set(changes.holds.map(\.id))
        return Set(audit.take(delta, facts).map(\.rule))
    }
}

/// The audit detects invalid rows, whatever produced them.
@Suite struct ShardAuditTests {
    fileprivate static let shard = ShardID(0)

    fileprivate static func event(_ revision: Revision) -> EventRow {
        EventRow(
            number: 1,
            content: CreateEvent(
                event: EventID(group: .first, shard: shard, bits: 1), owner: "o", bodyHash: 1,
                name: "e",
                venue: VenueID.derived(owner: "o", key: "v", in: .first), startsAt: .zero,
                onSaleAt: nil,
                currency: "EUR", prices: [SectionPrice(section: "*", amount: 10)],
                ttl: HoldTTL(minSeconds: 1, defaultSeconds: 1, maxSeconds: 1),
                maxSeatsPerUser: nil),
            seatCount: 4, createdAt: .zero, revision: revision)
    }

    fileprivate static func step(
        _ seat: UInt32, _ from: SeatState, version: UInt32 = 0, _ claim: UInt64,
        to: SeatState, _ nextClaim: UInt64
    ) -> SeatChange {
        SeatChange(
            eventNumber: 1, seat: SeatIndex(seat),
            before: SeatImage(state: from, version: version, holdNumber: claim),
            after: SeatImage(state: to, version: version + 1, holdNumber: nextClaim))
    }

    fileprivate static func hold(
        _ number: UInt64, key: String = "k", seats: [UInt32], status: HoldStatus = .held,
        endedAt: Int64? = nil, order: UInt64? = nil
    ) -> HoldRow {
        HoldRow(
            number: number, id: HoldID(group: .first, shard: shard, bits: UInt128(number)),
            eventNumber: 1,
            user: "u", key: key, requestedSeats: seats.map { SeatIndex($0) },
            seats: seats.map { SeatIndex($0) }, requestedTTLSeconds: nil, status: status,
            createdAt: .zero, expiresAt: WallTime(1_000), endedAt: endedAt.map { WallTime($0) },
            extensions: 0, amount: 10 * Int64(seats.count), orderNumber: order, amendments: [])
    }

    private static func order(_ status: OrderStatus) -> OrderRow {
        OrderRow(
            number: 1, id: OrderID(group: .first, shard: shard, bits: 1), holdNumber: 1,
            hold: HoldID(group: .first, shard: shard, bits: 1), eventNumber: 1, user: "u",
            seats: [SeatIndex(0), SeatIndex(1)], status: status, amount: 20,
            createdAt: .zero, confirmedAt: nil, cancelledAt: nil)
    }

    private static func payment(
        _ number: UInt64, key: String = "p", _ status: PaymentStatus
    ) -> PaymentRow {
        PaymentRow(
            number: number, id: PaymentID(group: .first, shard: shard, bits: UInt128(number)),
            orderNumber: 1,
            key: key, token: "t", provider: "simulated", status: status, amount: 20,
            createdAt: .zero, deadline: .zero, settledAt: nil, reference: "")
    }

    private static let confirmation = FeedRow(
        index: LogIndex(1), step: 0, at: .zero, kind: .orderConfirmed, orderNumber: 1,
        subjectNumber: 0, status: .confirmed, seats: [], amount: 20, refunded: 0)

    private static func refund(_ number: UInt64, of payment: UInt64) -> RefundRow {
        RefundRow(
            number: number, id: RefundID(group: .first, shard: shard, bits: UInt128(number)),
            paymentNumber: payment, amount: 20, status: .due, reason: "", createdAt: .zero,
            settledAt: nil, reference: "")
    }

    private static func rules(_ changes: RowChanges, clock: Int64 = 0) -> Set<Violation.Rule> {
        var audit = AuditedShard()
        return audit.take(changes, clock: clock)
    }

    @Test func aSeatHasOneClaim() {
        var changes = RowChanges()
        changes.seats = [Self.step(1, .held, version: 1, 1, to: .held, 2)]
        changes.holds = [Self.hold(2, key: "other", seats: [1])]
        #expect(Self.rules(changes).contains(.oneClaimASeat))
    }

    @Test func aLiveHoldHasAllItsSeats() {
        var changes = RowChanges()
        changes.seats = [Self.step(1, .held, version: 1, 1, to: .available, 0)]
        changes.holds = [Self.hold(1, seats: [0, 1])]
        #expect(Self.rules(changes) == [.oneClaimASeat])
    }

    @Test func anEndedHoldHasNoSeats() {
        var changes = RowChanges()
        changes.seats = [Self.step(1, .held, version: 1, 1, to: .available, 0)]
        changes.holds = [Self.hold(1, seats: [0, 1], status: .released, endedAt: 5)]
        #expect(Self.rules(changes) == [.oneClaimASeat])
    }

    @Test func noSeatLeavesAHoldWithoutTheHoldChanging() {
        var changes = RowChanges()
        changes.seats = [Self.step(1, .held, version: 1, 1, to: .available, 0)]
        #expect(Self.rules(changes) == [.oneClaimASeat])
    }

    @Test func aRowMustFollowFromThePreviousOne() {
        var changes = RowChanges()
        changes.seats = [Self.step(2, .available, version: 7, 0, to: .blocked, 0)]
        #expect(Self.rules(changes) == [.rowsFollow])
    }

    @Test func aKeyCreatesOneHold() {
        var changes = RowChanges()
        changes.seats = [Self.step(2, .available, 0, to: .held, 2)]
        changes.holds = [Self.hold(2, seats: [2])]
        #expect(Self.rules(changes) == [.oneOutcomeAKey])
    }

    @Test func noHoldExpiresEarly() {
        var changes = RowChanges()
        changes.seats = [0, 1].map { Self.step($0, .held, version: 1, 1, to: .available, 0) }
        changes.holds = [Self.hold(1, seats: [0, 1], status: .expired, endedAt: 999)]
        #expect(Self.rules(changes, clock: 999) == [.expiryNotEarly])
        changes.holds = [Self.hold(1, seats: [0, 1], status: .expired, endedAt: 1_000)]
        #expect(Self.rules(changes, clock: 1_000) == [])
    }

    /// The hold's card was declined.
    @Test func aHoldWithAFailedOrderDoesNotExpireEarly() {
        var audit = AuditedShard()
        var declined = RowChanges()
        declined.holds = [Self.hold(1, seats: [0, 1], order: 1)]
        declined.orders = [Self.order(.failed)]
        declined.payments = [Self.payment(1, .declined)]
        audit.take(declined)
        var expired = RowChanges()
        expired.seats = [0, 1].map { Self.step($0, .held, version: 1, 1, to: .available, 0) }
        expired.holds = [Self.hold(1, seats: [0, 1], status: .expired, endedAt: 999, order: 1)]
        #expect(audit.take(expired, clock: 999) == [.expiryNotEarly])
    }

    @Test func noPaymentBeginsAfterAHoldsDeadline() {
        var changes = RowChanges()
        changes.seats = [0, 1].map { Self.step($0, .held, version: 1, 1, to: .paymentPending, 1) }
        changes.holds = [Self.hold(1, seats: [0, 1], status: .paymentPending, order: 1)]
        changes.orders = [Self.order(.pending)]
        changes.payments = [Self.payment(1, .pending)]
        #expect(Self.rules(changes, clock: 999) == [])
        #expect(Self.rules(changes, clock: 1_000) == [.endIsFinal])
    }

    /// Locks the hold's seats for payment, then frees them on the provider's report of a payment.
    private static func freeLockedSeats(_ number: UInt64?) -> Set<Violation.Rule> {
        var audit = AuditedShard()
        var locked = RowChanges()
        locked.seats = [0, 1].map { step($0, .held, version: 1, 1, to: .paymentPending, 1) }
        locked.holds = [hold(1, seats: [0, 1], status: .paymentPending, order: 1)]
        locked.orders = [order(.pending)]
        locked.payments = [payment(1, .pending)]
        audit.take(locked)
        var freed = RowChanges()
        freed.seats = [0, 1].map { step($0, .paymentPending, version: 2, 1, to: .available, 0) }
        freed.holds = [hold(1, seats: [0, 1], status: .expired, endedAt: 1, order: 1)]
        freed.orders = [order(.failed)]
        freed.payments = [payment(1, .cancelled)]
        let report = number.map { number in
            ObservePayment(
                payment: payment(number, .cancelled).id, status: .cancelled, amount: 20,
                currency: "EUR", reference: "",
                refund: RefundID(group: .first, shard: shard, bits: 1))
        }
        return audit.take(freed, observed: [report].compactMap(\.self))
    }

    @Test func onlyAProvidersReportFreesLockedSeats() {
        #expect(Self.freeLockedSeats(1) == [])
        #expect(Self.freeLockedSeats(nil) == [.lockHolds])
        // A report about another payment doesn't.
        #expect(Self.freeLockedSeats(2) == [.lockHolds])
    }

    /// Books the hold with these payments and refunds.
    private static func bookHold(
        _ payments: [PaymentRow], _ refunds: [RefundRow]
    ) -> Set<Violation.Rule> {
        var changes = RowChanges()
        changes.seats = [0, 1].map { step($0, .held, version: 1, 1, to: .booked, 1) }
        changes.holds = [hold(1, seats: [0, 1], status: .booked, order: 1)]
        changes.orders = [order(.confirmed)]
        changes.feed = [confirmation]
        changes.payments = payments
        changes.refunds = refunds
        return rules(changes)
    }

    @Test func anOrderIsPaidExactlyOnce() {
        let once = Self.payment(1, .succeeded)
        let twice = Self.payment(2, key: "q", .succeeded)
        #expect(Self.bookHold([once], []) == [])
        #expect(Self.bookHold([], []) == [.moneyBalances])
        #expect(Self.bookHold([once, twice], []) == [.moneyBalances])
        #expect(Self.bookHold([once, twice], [Self.refund(1, of: 2)]) == [])
        #expect(Self.bookHold([once], [Self.refund(1, of: 1)]) == [.moneyBalances])
        #expect(
            Self.bookHold([once, Self.payment(2, .declined)], []) == [.oneOutcomeAKey])
    }

    @Test func paidSeatsAreNotGivenBack() {
        var audit = AuditedShard()
        var paid = RowChanges()
        paid.seats = [0, 1].map { Self.step($0, .held, version: 1, 1, to: .booked, 1) }
        paid.holds = [Self.hold(1, seats: [0, 1], status: .booked, order: 1)]
        paid.orders = [Self.order(.confirmed)]
        paid.payments = [Self.payment(1, .succeeded)]
        audit.take(paid)
        var released = RowChanges()
        released.seats = [0, 1].map { Self.step($0, .booked, version: 2, 1, to: .available, 0) }
        released.holds = [
            Self.hold(1, seats: [0, 1], status: .released, endedAt: 5, order: 1)
        ]
        #expect(audit.take(released) == [.bookedOnce])
    }

    @Test func aConfirmedOrdersSeatsAreBooked() {
        var changes = RowChanges()
        changes.orders = [Self.order(.confirmed)]
        changes.feed = [Self.confirmation]
        changes.payments = [Self.payment(1, .succeeded)]
        #expect(Self.rules(changes) == [.bookedOnce])
    }
}
