package import Inventory

// The features' part of a node: reads, and work that they start themselves. They write by
// `FeatureCommand`.

package enum FeatureRead: Sendable {
    case allotments(EventID)
    case seatHistory(seat: String, of: EventID)
    /// A page of the venues, after the first `skipped`.
    case venues(skipped: Int, limit: Int)
    case waitingRoom(WaitingRoomRead)
    case eventLog(EventID, after: UInt64, limit: Int)
    case keys(KeyRead)
    case drawing(VenueID)
    /// The shop of the event's organization, or else of the requester's.
    case shop(EventID?)
    case door(EventID, DoorRead)
    case wishes(EventID, WishRead)
    /// Starting at a place among the event's orders.
    case certificate(CertificateID, of: EventID, from: Int)
    indirect case ledger(LedgerPage)
    case openRefunds(OpenRefundQuery)
}

/// Answers that only features' reads have.
package enum FeatureAnswer: Sendable {
    case allotments([AllotmentView])
    case seatHistory(SeatHistoryView)
    /// `next` is the number that the next page skips. Nil at the end.
    case venues([VenueView], next: Int?)
    case listPage(ListPage)
    case eventLog(EventLogPage)
    case keys([KeyRow], hasMore: Bool)
    case attendance(Attendance)
    case tickets(TicketPage)
    case eventOfTicket(EventView)
    case ballotHall(HallRow)
    case openWishes([WishView], next: Int?)
    indirect case ledger(LedgerPage)
    case openRefunds(OpenRefundPage)
}

extension NodeCore {
    func read(_ operation: FeatureRead, in organization: String?) -> Answer {
        switch operation {
        case .allotments(let event): read(allotmentsOf: event)
        case .seatHistory(let name, let event): read(historyOfSeat: name, at: event)
        case .venues(let skipped, let limit):
            read(venuesAfter: skipped, limit: limit, in: organization)
        case .waitingRoom(let operation): read(operation)
        case .eventLog(let event, let number, let limit):
            read(logOf: event, after: number, limit: limit)
        case .keys(let operation): read(operation, in: organization)
        case .drawing(let venue): read(drawingOf: venue)
        case .shop(let event): read(shopOf: event, in: organization)
        case .door(let event, let operation): read(operation, at: event)
        case .wishes(let event, let operation): read(operation, at: event)
        case .certificate(let id, let event, let place): read(id, of: event, from: place)
        case .ledger(let page): fill(page, in: organization)
        case .openRefunds(let query):
            .feature(.openRefunds(inventory.openRefunds(query, in: organization)))
        }
    }

    private func fill(_ page: LedgerPage, in organization: String?) -> Answer {
        var page = page
        inventory.fill(&page, in: organization)
        return page.isComplete ? .feature(.ledger(page)) : .unfinished(.feature(.ledger(page)))
    }

    /// Whether the log may have entries that affect the hold and aren't applied yet.
    func mayLackState(for hold: NewHold) -> Bool {
        if mayLackQueue(of: hold) { return true }
        return false
    }

    /// Adds the buyer's right to be served to the hold's command.
    func addClaims(of hold: NewHold, to command: inout HoldSeats) {
        command.isBySeller = isExempt(seller: hold.isBySeller)
        command.ticketBits = ticketBits(of: hold)
    }

    /// The event's seats as the public sees them, or somebody with this key.
    func seatMap(ofLive event: EventID, for key: AllotmentKey?) -> Answer? {
        if let key { return seatMap(of: event, named: key) }
        return inventory.seatMap(event).map { .seatMap($0) }
    }

    /// Called on a leader with each tick.
    mutating func proposeWorkOfFeatures(_ effects: inout Effects) {
        proposeAdmissions(&effects)
        proposeMoveSteps(&effects)
        confirmChargedBack(&effects)
    }
}

/// When a leader checks for work of features.
struct FeatureSchedules: Sendable {
    var admission = AdmissionSchedule()
    var moves = MoveSchedule()
    var hasConfirmedChargedBack = false
}

extension NodeCore {
    /// Sellers bypass features' checks, unless a member's version can't read who sent the hold.
    func isExempt(seller isBySeller: Bool) -> Bool {
        isBySeller && members.featureLevel.hasSellerExemptions
    }

    /// Whether commands that crowds send have to wait, which leaves most of the queue and of the
    /// files' capacity to buyers.
    var isCrowded: Bool {
        proposals.backgroundCount >= configuration.queueDepthMax / 4
            || writeBehind.backlogRows > configuration.writeBehindRowsMax / 2
    }
}
