import Inventory
import Primitives

// Facts that the audits derive from the rows of events, holds and seats. They follow the written
// rules and don't call the inventory's code, so that a mistake there can't hide itself.

extension EventRow {
    /// Whether the organizer allows no holds at `time`. The end of the sale doesn't stop sellers.
    func isClosed(at time: WallTime, toSellers: Bool = false) -> Bool {
        guard let terms else { return false }
        return terms.status != .onSale || !toSellers && terms.offSaleAt.map { $0 <= time } ?? false
    }

    /// Returns the seat price that applied when the hold was made. Nil if sections differ in price.
    func onlyPrice(ofHold number: UInt64) -> SectionPrice? {
        // Each former price list names the last hold that was made while it applied. The section
        // `*` means all sections.
        let former = terms?.formerPrices.first { number <= $0.lastHold }
        let prices = former?.prices ?? content.prices
        return prices.count == 1 && prices[0].section == "*" ? prices[0] : nil
    }
}

extension EventStatus {
    var isOver: Bool {
        switch self {
        case .onSale, .paused: false
        case .ended, .cancelled: true
        }
    }
}

extension HoldRow {
    func isLive(at clock: WallTime) -> Bool {
        switch status {
        case .held: expiresAt > clock
        case .paymentPending, .booked: true
        case .released, .expired: false
        }
    }
}

extension SeatState {
    var isClaimed: Bool {
        switch self {
        case .held, .paymentPending, .booked: true
        case .available, .blocked: false
        }
    }

    /// Whether the sale's rules allow this transition.
    /// - Parameter isAllotted: an allotted seat is blocked while nobody holds it.
    func mayBecome(_ next: SeatState, isAllotted: Bool = false) -> Bool {
        switch (self, next) {
        case (.blocked, .blocked), (.blocked, .held), (.blocked, .booked), (.held, .blocked),
            (.paymentPending, .blocked), (.booked, .blocked):
            isAllotted
        case (.available, .held), (.available, .blocked), (.available, .booked),
            (.blocked, .available), (.held, .available), (.held, .paymentPending),
            (.paymentPending, .held), (.paymentPending, .booked), (.paymentPending, .available),
            (.held, .booked), (.booked, .available):
            true
        case (_, _): false
        }
    }
}

extension HoldStatus {
    /// The state of this hold's seats, or nil if the hold has ended.
    var seatState: SeatState? {
        switch self {
        case .held: .held
        case .paymentPending: .paymentPending
        case .booked: .booked
        case .released, .expired: nil
        }
    }
}

extension SeatCounts {
    mutating func move(from: SeatState, to: SeatState) {
        self[from] -= 1
        self[to] += 1
    }

    subscript(state: SeatState) -> Int {
        get {
            switch state {
            case .available: available
            case .held, .paymentPending: held
            case .booked: booked
            case .blocked: blocked
            }
        }
        set {
            switch state {
            case .available: available = newValue
            case .held, .paymentPending: held = newValue
            case .booked: booked = newValue
            case .blocked: blocked = newValue
            }
        }
    }
}
