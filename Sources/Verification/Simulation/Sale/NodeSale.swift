package import Inventory
package import NodeCore
package import Primitives

/// The sample sale of simulations and tests: a venue with 30 seats, an event in it, and builders
/// for the buyers' requests. Seats are given by number, so seat 0 is `A-1` and seat 12 is `B-3`.
package struct NodeSale: Sendable {
    package let event: EventID
    package static let venue = VenueID.derived(owner: "organizer", key: "venue", in: .first)
    package static let seatCount = 30

    /// One section without a name: seats `A-1`…`A-10` to `C-10`.
    package static let sections = [
        LayoutSection(
            id: "", name: "Stalls", color: nil,
            rows: ["A", "B", "C"].map { row in
                LayoutRow(id: row, seats: .range(first: 1, last: 10))
            })
    ]

    /// The standing places `Pit-1`…`Pit-10` follow in the halls that `HallManager` extends.
    package static func seat(_ number: Int) -> String {
        "\(["A", "B", "C", "Pit"][number / 10])-\(number % 10 + 1)"
    }

    static func name(_ seat: SeatIndex) -> String { Self.seat(Int(seat.rawValue)) }

    static func index(_ name: String) -> SeatIndex {
        guard let number = numbers[name] else { invariantFailure("no seat \(name)") }
        return SeatIndex(UInt32(number))
    }

    private static let numbers = Dictionary(
        uniqueKeysWithValues: (0..<seatCount + 10).map { (seat($0), $0) })

    /// The payment provider's name, which is the default in a node's configuration.
    static let provider = "simulated"

    /// The venue of every sale.
    package static var newVenue: WriteOperation { newVenue(with: sections) }

    static func newVenue(with sections: [LayoutSection], as venue: VenueID = venue)
        -> WriteOperation
    {
        let layout = LayoutCodec.encode(sections)
        return .createVenue(
            NewVenue(
                venue: venue, owner: "organizer", name: "Arena", layout: layout,
                layoutHash: LayoutCodec.hash(ofEncoded: layout), bodyHash: 1))
    }

    /// An event in that venue.
    package static func newEvent(
        _ event: EventID, ttlSeconds: UInt32, onSaleAt: WallTime? = nil,
        maxSeatsPerUser: UInt32? = nil, prepare: (inout CreateEvent) -> Void = { _ in }
    ) -> WriteOperation {
        var content = CreateEvent(
            event: event, owner: "organizer", bodyHash: 2, name: "The Show", venue: venue,
            startsAt: NodeCluster.epoch, onSaleAt: onSaleAt,
            currency: "EUR", prices: [SectionPrice(section: "*", amount: 2_500)],
            ttl: HoldTTL(minSeconds: 1, defaultSeconds: ttlSeconds, maxSeconds: 900),
            maxSeatsPerUser: maxSeatsPerUser)
        prepare(&content)
        return .createEvent(content)
    }

    init(_ event: EventID) { self.event = event }

    package init(shardCount: Int, key: String = "event") {
        event = EventID.derived(owner: "organizer", key: key, in: .first, shardCount: shardCount)
    }

    /// The hold's id is derived from `number`, so that a test can refer to it.
    package func hold(
        _ seats: [Int], user: String = "u", key: String, ttlSeconds: UInt32? = nil,
        ticket: TicketID? = nil, number: Int
    ) -> WriteOperation {
        .hold(
            NewHold(
                event: event, user: user, key: key, seats: seats.map(Self.seat),
                ttlSeconds: ttlSeconds, ticket: ticket, holdBits: Self.bits(number)))
    }

    /// The id of the hold that was requested with this number.
    package func holdID(_ number: Int) -> HoldID {
        HoldID(beside: event, bits: Self.bits(number))
    }

    /// A request to pay for a hold.
    package func purchase(
        _ hold: HoldID, key: String, token: String = "tok_visa", number: Int
    ) -> WriteOperation {
        .purchase(
            NewPayment(
                hold: hold, key: key, .token(token), paymentBits: Self.bits(number),
                orderBits: Self.bits(number)))
    }

    /// The id of the payment that was requested with this number.
    package func paymentID(_ number: Int) -> PaymentID {
        PaymentID(beside: event, bits: Self.bits(number))
    }

    /// The id of the order that was requested with this number.
    package func orderID(_ number: Int) -> OrderID {
        OrderID(beside: event, bits: Self.bits(number))
    }

    /// Returns the random part of an id, which differs for each number.
    package static func bits(_ number: Int) -> UInt128 {
        UInt128(mix64(UInt64(number) + 1)) << 64 | UInt128(number)
    }
}
