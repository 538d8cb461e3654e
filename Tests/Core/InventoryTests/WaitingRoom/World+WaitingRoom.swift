import Inventory
import Primitives
import Testing

extension World {
    static let secret = Digest256(high: 77, low: 78)

    mutating func setQueue(
        _ event: EventID, _ state: QueueState = .open, rate: UInt32? = nil, active: UInt32? = nil,
        session: UInt32? = nil, draw: Bool? = nil
    ) -> Outcome {
        apply(
            .shard(
                event.shard,
                .setQueue(
                    SetQueue(
                        event: event, state: state, ratePerSecond: rate, activeMax: active,
                        sessionSeconds: session, hasDraw: draw, secret: Self.secret))))
    }

    mutating func join(_ event: EventID, _ user: String) -> Outcome {
        let bits = bits()
        return apply(
            .shard(
                event.shard, .joinQueue(JoinQueue(event: event, user: user, ticketBits: bits))))
    }

    /// The tickets of users who join one after the other.
    mutating func joined(_ event: EventID, _ users: String...) throws -> [TicketID] {
        try users.map { user in try #require(join(event, user).ticket).ticket }
    }

    mutating func admit(_ event: EventID, after span: Milliseconds = .seconds(1)) {
        now = now + span
        apply(.shard(event.shard, .admitNext(AdmitNext(event: event, limit: .max))))
    }

    mutating func hold(
        _ event: EventID, _ seat: UInt32, user: String, ticket: TicketID?, key: String = "k"
    ) -> Outcome {
        let bits = bits()
        return apply(
            .shard(
                event.shard,
                .hold(
                    HoldSeats(
                        event: event, hold: HoldID(beside: event, bits: bits), user: user,
                        key: key, seats: [SeatIndex(seat)], ttlSeconds: nil,
                        ticketBits: ticket?.bits))))
    }

    func state(_ ticket: TicketID, _ event: EventID) -> String {
        switch inventory.ticket(ticket, of: event)?.state {
        case .lobby?: "lobby"
        case .waiting(let number, let ahead, _)?: "waiting \(number) behind \(ahead)"
        case .admitted(let number, _)?: "admitted \(number)"
        case .over(let number)?: "over \(number)"
        case nil: "unknown"
        }
    }

    /// Expects a restart to give the same state and the same number of waiting buyers.
    func expectSameRoomsAfterRestart() throws {
        try expectSameAfterRestart()
        #expect(try tables.restarted().queueCounts == inventory.queueCounts)
    }
}

extension World {
    /// Lets time pass while a leader runs the waiting room.
    mutating func serve(_ event: EventID, for seconds: Int64) {
        for _ in 0..<(seconds / 5) { admit(event, after: .seconds(5)) }
        if seconds % 5 > 0 { admit(event, after: .seconds(seconds % 5)) }
    }

    /// A waiting room in which one buyer is admitted for 60 s, and another is next.
    mutating func admittedAndWaiting(_ event: EventID) throws -> [TicketID] {
        _ = setQueue(event, rate: 1, active: 1, session: 60)
        let tickets = try joined(event, "ann", "bob")
        admit(event)
        #expect(states(tickets, event) == ["admitted 1", "waiting 2 behind 0"])
        return tickets
    }

    func states(_ tickets: [TicketID], _ event: EventID) -> [String] {
        tickets.map { state($0, event) }
    }
}

extension World {
    /// Adds seats to a hold, and may take others out of it.
    mutating func grow(
        _ hold: HoldID, by seats: [UInt32], without dropped: [UInt32] = [],
        isBySeller: Bool = false
    ) -> Outcome {
        var growth = AmendHold(
            hold: hold, extendSeconds: nil, releaseSeats: dropped.map(SeatIndex.init),
            addSeats: seats.map(SeatIndex.init), seatsMax: 10, key: nil)
        growth.isBySeller = isBySeller
        return apply(.shard(hold.shard, .amendHold(growth)))
    }
}

extension World {
    mutating func openWaitingRoom(of event: EventID) throws {
        _ = setQueue(event, rate: 1)
        _ = try joined(event, "ann", "bob")
        admit(event)
    }
}

extension TicketView {
    var estimate: ClosedRange<Int64>? {
        if case .waiting(_, _, let seconds) = state { seconds } else { nil }
    }
}
