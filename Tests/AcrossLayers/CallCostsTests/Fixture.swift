import Inventory
import Primitives

/// The state in which calls are measured. It has as much of everything as the limits allow, or a
/// fraction of that for ordinary test runs.
struct Fixture: Sendable {
    /// The size of the state.
    struct Size: Sendable {
        /// Rows of the great hall, each with 50 seats.
        var rows: Int
        /// Seats with a label of their own, all in one row.
        var labels: Int
        /// Orders of one event.
        var orders: Int
        /// Events in the list.
        var events: Int
        /// Prices of one event.
        var prices: Int

        /// A million seats, and what a large cluster has.
        static let largest = Size(
            rows: Layout.rowCountMax, labels: Layout.labelCountMax, orders: 100_000,
            events: 20_000, prices: 4_000)
        /// The size for ordinary test runs.
        static let small = Size(
            rows: 400, labels: 2_000, orders: 500, events: 200, prices: 200)
    }

    static let owner = "boss"
    static let price: Int64 = 100
    static let rowsOfSection = 20
    static let seatsOfRow = 50

    let size: Size
    let now: WallTime
    let shardCount: Int
    private(set) var inventory: Inventory
    /// The last entry.
    private(set) var index = LogIndex.zero
    private var drawn: UInt128 = 1 << 100

    init(_ size: Size, shardCount: Int, at now: WallTime) {
        self.size = size
        self.now = now
        self.shardCount = shardCount
        inventory = Inventory(shardCount: shardCount)
        for hall in Hall.allCases { publish(hall) }
        for show in Show.allCases { create(show) }
        for number in 0..<size.events { createListed(number) }
        breakUp(.great)
        sell(.sold)
        certify(.sold)
        sellMany(.plain)
        changePrices(of: .priced, times: 20)
        changePrices(of: .accessible, times: 1)
        fillWaitingRoom(of: .queued)
        holdBallot(of: .wished)
        // Behaves as if all changes were written to the files.
        for shard in inventory.shards { _ = inventory.takeDelta(of: shard, idle: .skip) }
    }

    mutating func bits() -> UInt128 {
        drawn += 1
        return drawn
    }

    /// Applies commands, none of which is refused.
    mutating func apply(_ commands: [Command]) {
        index = index.next
        // Stamps rise through the last few minutes, so no hold has lapsed yet.
        let stamp = now + Milliseconds(Int64(index.rawValue) - 400_000)
        inventory.beginEntry(index, stamp: stamp, level: .current)
        for command in commands {
            if case .refused(let refusal) = inventory.apply(command) {
                invariantFailure("the ground can't be made: \(refusal) \(command)")
            }
        }
        inventory.endEntry()
    }

    mutating func apply(_ command: ShardCommand, to event: EventID) {
        apply([.shard(event.shard, command)])
    }

    // MARK: halls and events

    private mutating func publish(_ hall: Hall) {
        let layout = LayoutCodec.encode(hall.sections(size))
        let pieces = ImportVenuePart.pieces(of: layout)
        for part in ImportVenuePart.parts(pieces, of: hall.id) {
            apply([.system(.importVenuePart(part))])
        }
        let publish = PublishVenue(
            venue: hall.id, owner: Self.owner, name: hall.rawValue,
            partCount: UInt32(pieces.count), layoutHash: LayoutCodec.hash(ofEncoded: layout),
            bodyHash: 1)
        apply([.system(.publishVenue(publish))])
    }

    private mutating func create(_ show: Show) {
        let event = show.id(shardCount)
        apply(.createEvent(newEvent(event, show.rawValue, in: show.hall)), to: event)
    }

    /// Creates one of the catalog's many events.
    private mutating func createListed(_ number: Int) {
        let event = EventID.derived(
            owner: Self.owner, key: "\(number)", in: .first, shardCount: shardCount)
        let phrase = "Großes Köln-Konzert Nummer \(number) mit Überraschungsgästen aus Übersee "
        let name = String((phrase + phrase + phrase).prefix(200))
        apply(.createEvent(newEvent(event, name, in: .small)), to: event)
    }

    func newEvent(_ event: EventID, _ name: String, in hall: Hall) -> CreateEvent {
        CreateEvent(
            event: event, owner: Self.owner, bodyHash: 1, name: name, venue: hall.id,
            startsAt: now + .seconds(86_400), onSaleAt: nil, currency: "EUR",
            prices: [SectionPrice(section: "*", amount: Self.price)],
            ttl: HoldTTL(minSeconds: 1, defaultSeconds: 900, maxSeconds: 900),
            maxSeatsPerUser: nil)
    }

    // MARK: sales

    /// Takes every second seat off sale, the first ones for as many allotments as there may be.
    private mutating func breakUp(_ show: Show) {
        let event = show.id(shardCount)
        let blocked = stride(from: 0, to: size.rows * Self.seatsOfRow, by: 2).map {
            SeatIndex(UInt32($0))
        }
        let count = max(1, blocked.count / 500)
        for (number, start) in stride(from: 0, to: blocked.count, by: count).enumerated() {
            let seats = Array(blocked[start..<min(start + count, blocked.count)])
            let name = number < 250 ? "a\(number)" : nil
            apply(
                .setBlocked(
                    SetBlocked(event: event, seats: seats, target: .blocked, allotment: name)),
                to: event)
        }
    }

    /// Sells four seats per order. Half of the orders go to one buyer, who also holds more.
    private mutating func sell(_ show: Show) {
        let event = show.id(shardCount)
        for number in 0..<size.orders {
            let first = number * 4
            hold(first..<first + 4, number, for: number % 2 == 0 ? "box" : "u\(number)", at: event)
            if number % 20 > 0 { pay(4, number, at: event) }
        }
    }

    /// Holds as many seats at a time as one hold may have, and sells every second one of them.
    private mutating func sellMany(_ show: Show) {
        let event = show.id(shardCount)
        for number in 0..<Self.largeHolds {
            let first = Self.largeHoldsStart + number * HoldSeats.seatsMax
            hold(first..<first + HoldSeats.seatsMax, number, for: "u\(number)", at: event)
            if number % 2 > 0 { pay(Int64(HoldSeats.seatsMax), number, at: event) }
        }
    }

    static let largeHolds = 100
    private static let largeHoldsStart = 80_000

    private mutating func hold(
        _ seats: Range<Int>, _ number: Int, for user: String, at event: EventID
    ) {
        let hold = HoldSeats(
            event: event, hold: Self.hold(number, of: event), user: user, key: "\(number)",
            seats: seats.map { SeatIndex(UInt32($0)) }, ttlSeconds: nil)
        apply(.hold(hold), to: event)
    }

    private mutating func pay(_ seatCount: Int64, _ number: Int, at event: EventID) {
        let payment = BookPaid(
            hold: Self.hold(number, of: event), key: "\(number)",
            payment: PaymentID(beside: event, bits: bits()),
            order: Self.order(number, of: event), method: "cash", reference: "",
            amount: seatCount * Self.price, currency: "EUR")
        apply(.bookPaid(payment), to: event)
    }

    static func hold(_ number: Int, of event: EventID) -> HoldID {
        HoldID(beside: event, bits: event.bits &+ UInt128(number))
    }

    static func order(_ number: Int, of event: EventID) -> OrderID {
        OrderID(beside: event, bits: event.bits &+ UInt128(number))
    }

    /// Changes the prices of many rows again and again, with a hold in between.
    private mutating func changePrices(of show: Show, times: Int) {
        let event = show.id(shardCount)
        for round in 0..<times {
            var change = AmendEvent(event: event)
            change.prices = show.hall.rowPrices(Int64(round), size)
            apply(.amendEvent(change), to: event)
            let hold = HoldSeats(
                event: event, hold: HoldID(beside: event, bits: bits()), user: "u",
                key: "\(round)", seats: [SeatIndex(UInt32(round))], ttlSeconds: nil)
            apply(.hold(hold), to: event)
        }
    }
}
