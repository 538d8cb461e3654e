import Primitives

// Chooses the seats that a load's holds ask for, and writes those requests.

/// The seats on sale during a load, and how holds ask for them.
struct SeatsOnSale: Hashable, Sendable {
    /// The venue of every event.
    var stadium = Stadium(sections: 40, rowsPerSection: 40, seatsPerRow: 50)
    /// Events that are sold at the same time.
    var eventsAtOnce = 1
    /// How to continue after all their seats have been requested.
    var whenSoldOut = WhenSoldOut.nextEvents
    var seatsPerHold = 2
    /// Whether the cluster picks the seats.
    var clusterPicksSeats = false
    /// Whether holds have a name, an email address and a reference.
    var holdsHaveNames = false

    enum WhenSoldOut: Hashable, Sendable {
        case nextEvents
        /// Reuses the same seats. Their first holds must have ended by then.
        case sameSeats
    }

    var holdsPerEvent: Int { stadium.seatCount / seatsPerHold }

    /// The number of events that `holds` holds need, as a multiple of `eventsAtOnce`.
    func eventsNeeded(holds: Int) -> Int {
        if case .sameSeats = whenSoldOut { return eventsAtOnce }
        let holdsPerRound = holdsPerEvent * eventsAtOnce
        let rounds = (holds + holdsPerRound - 1) / holdsPerRound
        return rounds * eventsAtOnce
    }
}

/// Supplies groups of neighbouring seats that haven't been requested yet. Like real buyers, it
/// scatters them over the event, so that no store profits from sequential access.
struct SeatSupply: Sendable {
    private let onSale: SeatsOnSale
    private let eventCount: Int
    /// The step through an event's groups. It is coprime to their number, so each group comes up
    /// once. It is near 0.618 times their number, so neighbours come up far apart. With 10 groups
    /// the step is 7, which gives 0, 7, 4, 1, 8 and so on.
    private let stride: Int
    private(set) var taken = 0

    init(_ onSale: SeatsOnSale, eventCount: Int) {
        self.onSale = onSale
        self.eventCount = eventCount
        var stride = onSale.holdsPerEvent * 618 / 1_000 + 1
        while !Self.areCoprime(stride, onSale.holdsPerEvent) { stride += 1 }
        self.stride = stride
    }

    private static func areCoprime(_ a: Int, _ b: Int) -> Bool {
        var (a, b) = (a, b)
        while b > 0 { (a, b) = (b, a % b) }
        return a == 1
    }

    /// The next event and the first seat of a group, or nil if none is left.
    mutating func next() -> (event: Int, seat: SeatNumber)? {
        // A round sells out `atOnce` events, which take turns. A group is the seats of one hold.
        let groups = onSale.holdsPerEvent
        let atOnce = onSale.eventsAtOnce
        let (round, position) = taken.quotientAndRemainder(dividingBy: groups * atOnce)
        var event = round * atOnce + position % atOnce
        if case .sameSeats = onSale.whenSoldOut { event = position % atOnce }
        guard event < eventCount else { return nil }
        taken += 1
        let earlierHoldsOfEvent = position / atOnce
        let group = earlierHoldsOfEvent * stride % groups
        return (event, SeatNumber(group * onSale.seatsPerHold))
    }
}

/// Writes hold requests. The parts that are constant for an event are built once.
struct HoldWriter {
    private let heads: [[UInt8]]
    private let paths: [String]
    private let browsers: Browsers?
    private let run: [UInt8]
    private let onSale: SeatsOnSale
    private var body: [UInt8] = []

    /// - Parameter run: makes this run's idempotency keys unique.
    init(
        _ onSale: SeatsOnSale, eventIDs: [String], run: String, browsers: Browsers? = nil,
        key: AdminKey? = nil
    ) {
        let authorization = key.map { "Authorization: Bearer \($0.text)\r\n" } ?? ""
        self.browsers = browsers
        paths = eventIDs.map { "/events/\($0)/reservations" }
        heads = paths.map { path in
            Array(
                """
                POST \(path) HTTP/1.1\r
                Host: holdfast\r
                \(authorization)Content-Type: application/json\r
                Content-Length:\u{20}
                """.utf8)
        }
        self.run = Array(run.utf8)
        self.onSale = onSale
    }

    /// Appends request `number` of the run, for the seats from `seat` on.
    mutating func append(number: Int, event: Int, seat: SeatNumber, to bytes: inout [UInt8]) {
        body.removeAll(keepingCapacity: true)
        body.append("{\"client_reservation_id\":\"")
        if let browsers {
            // The token names the user.
            browsers.appendHoldKey(of: number, to: &body)
        } else {
            appendName(number)
            body.append("\",\"user_id\":\"")
            appendName(number)
        }
        if onSale.holdsHaveNames {
            body.append("\",\"reference\":\"order-")
            appendName(number)
        }
        body.append("\"")
        if onSale.holdsHaveNames || browsers != nil {
            body.append(",\"holder\":{\"name\":\"Alexandra Buyer ")
            body.appendDecimal(number)
            body.append("\",\"email\":\"buyer")
            body.appendDecimal(number)
            body.append("@example.com\"}")
        }
        if onSale.clusterPicksSeats {
            body.append(",\"pick\":{\"quantity\":")
            body.appendDecimal(onSale.seatsPerHold)
            body.append("}}")
        } else {
            body.append(",\"seat_ids\":[\"")
            for offset in 0..<onSale.seatsPerHold {
                if offset > 0 { body.append("\",\"") }
                onSale.stadium.appendName(of: SeatNumber(seat.rawValue + offset), to: &body)
            }
            body.append("\"]}")
        }
        if let browsers {
            return browsers.appendPost(paths[event], buyer: number, body: body, to: &bytes)
        }
        bytes.append(contentsOf: heads[event])
        bytes.appendDecimal(body.count)
        bytes.append("\r\n\r\n")
        bytes.append(contentsOf: body)
    }

    private mutating func appendName(_ number: Int) {
        body.append(contentsOf: run)
        body.append(UInt8(ascii: "-"))
        body.appendDecimal(number)
    }
}
