import Inventory
import Primitives
import Raft
import RandomSales
import Testing
import Wire

@testable import Inspection

/// A log and its rows, for the history of seat A-1. Each begins with the same event in shard 0.
private struct Story {
    static let start = WallTime(1_000_000)
    static let seat = SeatIndex(0)

    private var inventory = Inventory(shardCount: 1)
    private var tables: RowTables
    private var entries: [Entry] = []
    private var now = Story.start
    private var lastBits: UInt128 = 0
    let event = EventID.derived(owner: "owner", key: "event", in: .first, shardCount: 1)

    init() {
        tables = RowTables(
            event.shard, emptyDigest: inventory.position(of: event.shard).digest)
        let venue = VenueID.derived(owner: "owner", key: "venue", in: .first)
        for step in venue.publication(of: .row(of: 2, in: ""), by: "owner") { apply(step) }
        apply(
            .shard(
                event.shard,
                .createEvent(
                    CreateEvent(
                        event: event, owner: "owner", bodyHash: 1, name: "Show", venue: venue,
                        startsAt: now, onSaleAt: nil, currency: "EUR",
                        prices: [SectionPrice(section: "*", amount: 500)],
                        ttl: HoldTTL(minSeconds: 1, defaultSeconds: 60, maxSeconds: 900),
                        maxSeatsPerUser: nil))))
    }

    /// One entry, a second after the last.
    @discardableResult
    mutating func apply(_ command: Command) -> Outcome {
        now = now + .seconds(1)
        let batch = CommandBatch(stamp: now, level: .current, commands: [command])
        let index = LogIndex(UInt64(entries.count + 1))
        entries.append(
            Entry(index: index, term: Term(1), kind: .commands, data: batch.encoded()))
        inventory.beginEntry(index, stamp: now, level: .current)
        let outcome = inventory.apply(command)
        inventory.endEntry()
        if let delta = inventory.takeDelta(of: event.shard, idle: .skip) {
            tables.applyDelta(delta)
        }
        return outcome
    }

    private mutating func bits() -> UInt128 {
        lastBits += 1
        return lastBits
    }

    /// Asks for seats of row A by their numbers.
    mutating func hold(
        _ numbers: [UInt32], _ user: String, key: String = "1", exchange: SeatExchange? = nil
    ) -> HoldID {
        let hold = HoldID(beside: event, bits: bits())
        apply(
            .shard(
                event.shard,
                .hold(
                    HoldSeats(
                        event: event, hold: hold, user: user, key: key,
                        seats: numbers.map { SeatIndex($0 - 1) }, ttlSeconds: nil,
                        options: exchange.map { HoldOptions(exchange: $0) }))))
        return hold
    }

    mutating func drop(_ number: UInt32, of hold: HoldID) {
        apply(
            .shard(
                event.shard,
                .amendHold(
                    AmendHold(
                        hold: hold, extendSeconds: nil, releaseSeats: [SeatIndex(number - 1)],
                        key: nil))))
    }

    mutating func release(_ hold: HoldID) { apply(.shard(event.shard, .releaseHold(hold))) }

    mutating func pay(for hold: HoldID) {
        let payment = PaymentID(beside: event, bits: bits())
        apply(
            .shard(
                event.shard,
                .beginPayment(
                    BeginPayment(
                        hold: hold, key: "pay \(payment.bits)", token: "tok", provider: "simulated",
                        payment: payment, order: OrderID(beside: event, bits: bits()),
                        deadline: .seconds(60)))))
        guard let begun = inventory.payment(payment) else {
            Issue.record("the payment did not begin")
            return
        }
        apply(
            .shard(
                event.shard,
                .observePayment(
                    ObservePayment(
                        payment: payment, status: .succeeded, amount: begun.amount,
                        currency: "EUR", reference: "ref",
                        refund: RefundID(beside: event, bits: payment.bits)))))
    }

    func orders(of user: String) -> [OrderID] { inventory.orders(ofUser: user).map(\.id) }

    var names: SeatNames { SeatNames(inventory) }

    /// The current rows, and the index of the last entry that they reflect.
    var present: (image: ShardImage, index: LogIndex) {
        (tables.image(), LogIndex(UInt64(entries.count)))
    }

    /// Each moment of seat A-1, as a line.
    func tell() -> [String] { tell(present.image, through: present.index) }

    /// Like `tell()`, but with rows that are behind the log.
    func tell(_ image: ShardImage, through committed: LogIndex) -> [String] {
        let claims = SeatClaims(of: Self.seat, event, in: image)
        var trail = SeatTrail(claims, names, committed: committed)
        for entry in entries { trail.follow(entry) }
        return trail.timeline(RowFormatter(image, names)).map(\.item.text)
    }
}

@Suite struct SeatHistoryTests {
    /// The files lack a hold that was refused, or made just before a crash.
    @Test func historyNamesTheSeatsOfAHoldThatOnlyTheLogHas() {
        let story = Story()
        let hold = HoldSeats(
            event: story.event, hold: HoldID(beside: story.event, bits: 99), user: "ann",
            key: "k", seats: [Story.seat], ttlSeconds: nil)
        let text = Command.shard(story.event.shard, .hold(hold)).item(story.names).text
        #expect(text.contains("seat_ids=A-1"), "\(text)")
    }

    @Test func aDroppedSeatIsNotBookedByThatHold() {
        var story = Story()
        let early = story.hold([1, 2], "ann")
        story.drop(1, of: early)
        let late = story.hold([1], "bob")
        story.pay(for: late)
        story.pay(for: early)
        let seen = story.tell()
        let booked = seen.filter { $0.hasPrefix("booked") }
        #expect(booked.count == 1 && booked[0].contains("user_id=bob"), "\(seen)")
        #expect(seen.filter { $0.hasPrefix("pay ") }.count == 1, "\(seen)")
        #expect(seen.contains { $0.hasPrefix("amend ") && !$0.contains("outcome") }, "\(seen)")
    }

    @Test func historyOfAnExchangedSeatNamesItsFormerOwner() throws {
        var story = Story()
        story.pay(for: story.hold([1], "ann"))
        let order = try #require(story.orders(of: "ann").first)
        let exchange = SeatExchange(order: order, seats: [Story.seat])
        story.pay(for: story.hold([2], "ann", key: "2", exchange: exchange))
        let seen = story.tell()
        for kind in ["booked ", "exchange "] {
            let lines = seen.filter { $0.hasPrefix(kind) }
            #expect(lines.count == 1 && lines[0].contains("user_id=ann"), "\(seen)")
        }
    }

    /// The rows are behind the log when a node is killed.
    @Test func commandNotYetInTheRowsIsNotShownAsRefused() {
        var story = Story()
        let (image, index) = story.present
        let hold = story.hold([1], "ann")
        story.pay(for: hold)
        let seen = story.tell(image, through: index)
        #expect(seen.contains { $0.hasPrefix("hold ") }, "\(seen)")
        for line in seen where !line.hasPrefix("create_event") {
            #expect(line.contains("unknown") && !line.contains("outcome"), "\(line)")
        }
    }

    @Test func refusedHoldIsNotConfusedWithALaterOne() {
        var story = Story()
        let first = story.hold([1], "bob")
        _ = story.hold([1], "ann")
        story.release(first)
        _ = story.hold([1], "ann")
        let holds = story.tell().filter { $0.hasPrefix("hold ") && $0.contains("user_id=ann") }
        #expect(holds.count == 2)
        #expect(holds.first?.contains("outcome=refused") == true, "\(holds)")
        #expect(holds.last?.contains("outcome=held") == true, "\(holds)")
    }

    @Test func releasingABookedHoldIsRefused() {
        var story = Story()
        let hold = story.hold([1, 2], "ann")
        story.pay(for: hold)
        story.release(hold)
        story.drop(1, of: hold)
        let seen = story.tell()
        for kind in ["release ", "amend "] {
            let line = seen.first { $0.hasPrefix(kind) }
            #expect(line?.contains("outcome=refused") == true, "\(seen)")
        }
    }
}
