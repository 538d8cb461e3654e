import Primitives

/// The seats that are believed to be free, judging only by the answers so far. Promised and
/// released seats are recorded at once. Seats that are merely requested aren't set aside, so buyers
/// do collide.
struct SeatPool: Sendable {
    private var free: [SeatNumber]
    /// By seat: its index in `free`, or the session that it was promised to.
    private var places: [Place]

    private enum Place {
        case free(Int)
        case promised(session: Int)
    }

    /// Starts with all seats free.
    init(seatCount: Int) {
        free = (0..<seatCount).map(SeatNumber.init)
        places = (0..<seatCount).map { .free($0) }
    }

    var count: Int { free.count }

    func contains(_ seat: SeatNumber) -> Bool {
        switch places[seat.rawValue] {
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
        let before = places[seat.rawValue]
        places[seat.rawValue] = .promised(session: session)
        guard case .free(let place) = before else { return }
        let last = free.removeLast()
        guard last != seat else { return }
        free[place] = last
        places[last.rawValue] = .free(place)
    }

    /// Records that the session has lost the seat. Another session may have it already, because a
    /// quick buyer can take a seat before its former holder learns of the lapse.
    mutating func giveBack(_ seat: SeatNumber, from session: Int) {
        guard case .promised(session) = places[seat.rawValue] else { return }
        release(seat)
    }

    /// Records that the cluster shows the seat as free.
    mutating func release(_ seat: SeatNumber) {
        guard !contains(seat) else { return }
        places[seat.rawValue] = .free(free.count)
        free.append(seat)
    }
}
