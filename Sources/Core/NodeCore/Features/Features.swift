// Connects the optional features to the node: it lists their reads and answers, and starts the work
// that a leader does for them on its own. A feature's writes need no code here, because they all
// arrive as a `FeatureCommand`.

package import Inventory
package import Primitives

/// The reads that belong to features.
package enum FeatureRead: Sendable {
    case allotments(EventID)
    case seatHistory(seat: String, of: EventID)
    /// A page of the venues, after the first `skipped`.
    case venues(skipped: Int, limit: Int)
    case waitingRoom(WaitingRoomRead)
    case eventLog(EventID, EventLogFilter, limit: Int)
    case keys(KeyRead)
    case drawing(VenueID)
    /// The shop of the event's organization. Without an event, the requester's own shop.
    case shop(EventID?)
    case door(EventID, DoorRead)
    case wishes(EventID, WishRead)
    /// A page of a certificate, the public list of who got an event's seats. It starts at an offset
    /// in the event's orders.
    case certificate(CertificateID, of: EventID, from: Int)
    indirect case ledger(LedgerPage)
    indirect case openRefunds(OpenRefundQuery)
    indirect case lookup(OrderLookup)
    /// With the event's newest `latest` orders.
    case totals(EventID, latest: Int)
    indirect case suggestion(SeatSuggestion)
}

/// Answers that only features' reads have.
package enum FeatureAnswer: Sendable {
    indirect case allotments([AllotmentView], awaited: [SeatIndex] = [], in: Layout? = nil)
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
    indirect case totals(EventTotals)
    case suggestedSeats([String])
}

extension NodeCore {
    func read(_ operation: FeatureRead, in organization: String?) -> Answer {
        switch operation {
        case .allotments(let event): read(allotmentsOf: event)
        case .seatHistory(let name, let event): read(historyOfSeat: name, at: event)
        case .venues(let skipped, let limit):
            read(venuesAfter: skipped, limit: limit, in: organization)
        case .waitingRoom(let operation): read(operation)
        case .eventLog(let event, let filter, let limit): read(logOf: event, filter, limit: limit)
        case .keys(let operation): read(operation, in: organization)
        case .drawing(let venue): read(drawingOf: venue)
        case .shop(let event): read(shopOf: event, in: organization)
        case .door(let event, let operation): read(operation, at: event)
        case .wishes(let event, let operation): read(operation, at: event)
        case .certificate(let id, let event, let offset): read(id, of: event, from: offset)
        case .ledger(let page): fill(page, in: organization)
        case .openRefunds(let query):
            .feature(.openRefunds(inventory.openRefunds(query, in: organization)))
        case .lookup(let lookup): read(lookup, in: organization)
        case .totals(let event, let latest): read(totalsOf: event, latest: latest)
        case .suggestion(let wanted): read(wanted, in: organization)
        }
    }

    /// Adds more rows to a page of the ledger. If the page isn't complete, the caller asks again.
    private func fill(_ page: LedgerPage, in organization: String?) -> Answer {
        var page = page
        inventory.fill(&page, in: organization)
        return page.isComplete ? .feature(.ledger(page)) : .unfinished(.feature(.ledger(page)))
    }

    /// Adds what lets the hold pass a waiting room. That is either the buyer's ticket, or the fact
    /// that a seller asks.
    func addAdmission(of hold: NewHold, to command: inout HoldSeats) {
        command.isBySeller = hold.isBySeller
        command.ticketBits = hold.ticket?.bits
    }

    /// The event's seat map as the public sees it, or as the holder of an allotment's key does.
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

/// When a leader next checks for the features' work. Each leadership begins with a new value.
struct FeatureSchedules: Sendable {
    var admission = AdmissionSchedule()
    var moves = MoveSchedule()
    /// The progress of `confirmChargedBack`, which sees each due refund once in each leadership.
    var chargedBackSearch = ShardWalk()
}

extension NodeCore {
    /// Whether the node is too busy for commands that crowds send, such as joining a waiting room.
    /// They are rejected once they fill a quarter of the queue, or the storage thread's backlog is
    /// at half its limit. That leaves the rest to holds and purchases.
    var isTooBusyForCrowds: Bool {
        proposals.backgroundCount >= configuration.queueDepthMax / 4
            || writeBehind.backlogRows > configuration.writeBehindRowsMax / 2
    }
}

/// One page of a public list that is sent as lines of text.
package struct ListPage: Sendable {
    package var lines: [UInt8]
    /// Reads the next page. Nil at the end of the list.
    package var next: ReadOperation?
}
