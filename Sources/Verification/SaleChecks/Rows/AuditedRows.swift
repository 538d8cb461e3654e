import Inventory
import Primitives

// Facts that the audits derive from the rows of events, holds and seats. They follow the written
// rules and don't call the inventory's code, so that a mistake there can't hide itself.

extension EventRow {
    /// Whether the organizer allows no holds at `time`. The end of the sale doesn't stop sellers.
    func isClosed(at time: WallTime, _ level: FeatureLevel, toSellers: Bool = false) -> Bool {
        guard terms?.status ?? .onSale == .onSale else { return true }
        return !toSellers && saleEnd(level).map { $0 <= time } == true
    }

    /// From level 16 on, a sale without an end of its own ends with its show.
    func saleEnd(_ level: FeatureLevel) -> WallTime? {
        let length = Milliseconds.seconds(6 * 3_600)
        let showEnd =
            content.endsAt ?? min(content.startsAt, WallTime(.max - length.rawValue)) + length
        return terms?.offSaleAt ?? (level >= .v16 ? showEnd : nil)
    }

    /// The seat's price in the event's list when the hold was made.
    func listedPrice(of seat: SeatIndex, atHold number: UInt64, in layout: Layout) -> Int64? {
        // Each former version names the last hold that was made while it applied.
        let versions = terms?.priceHistory.versions[PriceHistory.ofEvent] ?? []
        let former = versions.lazy.filter { number <= $0.lastHold }.map { $0.steps[seat] }
        let list = terms?.formerPrices.first { number <= $0.lastHold }?.prices ?? content.prices
        return former.first { $0 != PriceSteps.unchanged } ?? list.listedPrice(of: seat, in: layout)
    }
}

extension CreateEvent {
    /// A seat's price with a ticket type, by the present lists.
    func listedPrice(of seat: SeatIndex, as type: TicketType?, in layout: Layout) -> Int64? {
        type?.prices.listedPrice(of: seat, in: layout) ?? prices.listedPrice(of: seat, in: layout)
    }
}

extension [SectionPrice] {
    /// The seat's own price, or else that of its run, its row, its section or `*`.
    func listedPrice(of seat: SeatIndex, in layout: Layout) -> Int64? {
        if count == 1, self[0].section == "*" { return self[0].amount }
        let (section, row, label) = layout.location(of: seat)
        let rowID = [section.id, row.id].filter { !$0.isEmpty }.joined(separator: "-")
        func price(_ id: String) -> Int64? { first { $0.section == id }?.amount }
        // The audited halls have no dots in their ids.
        let run = first { price in
            guard price.section.hasPrefix(rowID + "-") else { return false }
            let ends = price.section.dropFirst(rowID.count + 1).split(separator: ".")
            guard ends.count == 2 else { return false }
            let labels = (0..<row.seats.count).map(row.label)
            return labels.drop { $0 != ends[0] }.drop { $0 != label }.contains { $0 == ends[1] }
        }
        let own = price("\(rowID)-\(label)") ?? run?.amount
        return own ?? price(rowID) ?? price(section.id) ?? price("*")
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

extension HoldRow {
    /// Checks that the hold lasts as long as its event allows.
    /// - Parameter offerLength: its initial duration, if it is an offer.
    func deadlineFlaws(within ttl: HoldTTL, asOfferOf offerLength: Milliseconds?) -> [Violation] {
        let seconds = requestedTTLSeconds ?? ttl.defaultSeconds
        guard ttl.minSeconds <= seconds, seconds <= ttl.maxSeconds else {
            return [Violation(.termsOfSale, "\(self) lasts \(seconds) s")]
        }
        // The original deadline, and the latest one that the hold's single extension may reach.
        let first = createdAt + (offerLength ?? .seconds(Int64(seconds)))
        let last = max(first, createdAt + .seconds(Int64(ttl.maxSeconds)))
        let isInTime =
            extensions == 0
            ? expiresAt == first : extensions == 1 && first <= expiresAt && expiresAt <= last
        // An offer may end earlier once its buyer has changed the seats.
        let isChangedOffer = offerLength != nil && requestedSeats != firstSeats
        if isInTime || isChangedOffer && expiresAt <= last { return [] }
        return [
            Violation(.termsOfSale, "\(self) ends at \(expiresAt) after \(extensions) extensions")
        ]
    }
}

/// An idempotency key, which is scoped to event and user.
struct ScopedKey: Hashable {
    var eventNumber: UInt32
    var user: String
    var key: String
}
