import Primitives

/// The seats that a benchmark's buyers believe to be free, judging only by the answers so far.
/// Promised and released seats are recorded at once. Seats that are merely requested aren't set
/// aside, so buyers do collide.
struct SeatPool: Sendable {
    private var free: [SeatNumber]
    /// By seat: its index in `free`, or the session that it was promised to.
    private var states: [SeatState]

    private enum SeatState {
        case free(Int)
        case promised(session: Int)
    }

    /// Starts with all seats free.
    init(seatCount: Int) {
        free = (0..<seatCount).map(SeatNumber.init)
        states = (0..<seatCount).map { .free($0) }
    }

    var count: Int { free.count }

    func contains(_ seat: SeatNumber) -> Bool {
        switch states[seat.rawValue] {
        case .free: true
        case .promised: false
        }
    }

    /// A uniformly random free seat, or nil if there is none.
    func any(_ random: inout PRNG) -> SeatNumber? {
        free.isEmpty ? nil : free[Int(random.next(below: UInt64(free.count)))]
    }

    /// Records that the seat was promised to the session.
    mutating func take(_ seat: SeatNumber, for session: Int) {
        let before = states[seat.rawValue]
        states[seat.rawValue] = .promised(session: session)
        guard case .free(let index) = before else { return }
        // Remove the seat from `free` by moving the last free seat to its index.
        let last = free.removeLast()
        guard last != seat else { return }
        free[index] = last
        states[last.rawValue] = .free(index)
    }

    /// Records that the session has lost the seat. Another session may have it already, because a
    /// quick buyer can take a seat before its former holder learns of the lapse.
    mutating func giveBack(_ seat: SeatNumber, from session: Int) {
        guard case .promised(session) = states[seat.rawValue] else { return }
        release(seat)
    }

    /// Records that the cluster shows the seat as free.
    mutating func release(_ seat: SeatNumber) {
        guard !contains(seat) else { return }
        states[seat.rawValue] = .free(free.count)
        free.append(seat)
    }
}

/// An event's seats as its binary seat map shows them.
struct SeatMap: Hashable, Sendable {
    enum State: UInt8, Hashable, Sendable, CaseIterable {
        case available = 0
        case held = 1
        case booked = 2
        case blocked = 3
    }

    /// By seat number.
    let states: [State]

    /// Parses a revision (u64) and a seat count (u32), little-endian, then two bits per seat, with
    /// the first seat in the lowest bits. Returns nil unless the map has `seatCount` seats.
    init?(_ bytes: [UInt8], seatCount: Int) {
        let headBytes = 12
        guard bytes.count == headBytes + (seatCount + 3) / 4 else { return nil }
        let statedCount = bytes[8..<headBytes].reversed().reduce(0) { $0 << 8 | Int($1) }
        guard statedCount == seatCount else { return nil }
        states = (0..<seatCount).map { seat in
            let byte = bytes[headBytes + seat / 4]
            let shift = UInt8(seat % 4 * 2)
            let bits = (byte >> shift) & 0b11
            return State.allCases[Int(bits)]
        }
    }

    func count(_ state: State) -> Int { states.count { $0 == state } }
}

extension [UInt8] {
    /// Appends a request for the current map, which any node can answer.
    mutating func appendSeatMapRequest(eventID: String) {
        append("GET /events/")
        append(contentsOf: eventID.utf8)
        append("/seatmap?include=availability&consistency=linearizable HTTP/1.1\r\n")
        append("Host: holdfast\r\nAccept: application/octet-stream\r\n\r\n")
    }
}
