import CommandSupport

/// What the shop's copy of `GET /changes` says about each order and event. After a restore, these
/// records are the evidence of what the cluster has lost. A change that is recorded twice does no
/// harm, because each change describes a state and not a difference.
struct ShopRecords {
    /// An order at the time of a change. Its status, seats and amounts are those of that time. Its
    /// other fields are those of the moment when the shop read the change.
    struct Snapshot {
        var order: OrderState
        let stamp: Stamp
        /// Whether the change shows the order's complete new state. False for a change that reports
        /// a refund, because the refund can become due before the order loses its seats.
        let isFinal: Bool
        /// Whether the change is `order.confirmed`.
        let isBooking: Bool
        /// If the order lost seats through an exchange, the id of the new order.
        let movedTo: String?
    }

    struct Order {
        /// Oldest first, and never empty.
        var snapshots: [Snapshot] = []
        var seller: Seller?
        /// The refunds of its own payments, each as of its last change.
        var refunds: [Refund] = []
        /// The refunds that have reached the buyer. A refund that was paid twice is here twice.
        var settledRefunds: [Refund] = []
        /// The refund of each `refund.failed`, as it was when the shop read the change.
        var failures: [Refund] = []
        /// When a dispute was first decided.
        var disputeClosedAt: Stamp?
        /// When refunds for its seats became due, and to whom.
        var creditors: [(at: RecordedTime, holder: Holder)] = []
        /// Whether money was given back without cancelling a seat.
        var hasGoodwill = false
    }

    struct Event {
        var state: EventState
        var stamp: Stamp
        var venueChange: Stamp?
        /// Nil unless the event is cancelled.
        var cancelledAt: RecordedTime?
        var edits = EventEdits()
    }

    private(set) var orders: [String: Order] = [:]
    private(set) var events: [String: Event] = [:]
    private(set) var erasures: [(user: String, organization: String?, at: RecordedTime)] = []
    private(set) var revokedKeys: Set<String> = []
    /// The last order that has booked or reserved a seat, by event and seat.
    private(set) var takers: [[String]: String] = [:]
    /// Every change that has blocked, unblocked or allotted seats, by event. Unlike `Event.edits`,
    /// this list keeps a change even if the seat is sold later.
    private(set) var blocks: [String: [(edit: Change.Edit, at: RecordedTime)]] = [:]
    /// The seats that were offered to buyers on the waiting list, by event.
    private(set) var offers: [String: [Change.Offer]] = [:]
    /// The time of the last change.
    private(set) var endsAt = RecordedTime.unknown
    /// The last change about each event, its orders or their refunds.
    private(set) var lastChanges: [String: Stamp] = [:]
    /// When a dispute was last won, by payment.
    private var wins: [String: RecordedTime] = [:]

    /// - Parameter changes: in any order. Those without a time and a cursor keep their order.
    init(_ changes: [Change]) {
        for change in changes.sorted(by: { $0.stamp < $1.stamp }) { record(change) }
        // A refund's change may name an order that no change describes.
        orders = orders.filter { !$0.value.snapshots.isEmpty }
        let erasedAt = Dictionary(erasures.map { ($0.user, $0.at) }) { _, last in last }
        if !erasedAt.isEmpty { orders = orders.mapValues { $0.erasing(erasedAt) } }
    }

    /// Every event that a change names.
    var eventIDs: Set<String> {
        Set(events.keys).union(orders.values.map { $0.snapshots[0].order.event })
    }

    func orders(of event: String) -> [Order] {
        orders.values.filter { $0.snapshots[0].order.event == event }
    }

    /// An event doesn't show its organization, but an organization's keys sell only its events.
    func organization(of event: String) -> String? {
        orders(of: event).compactMap { $0.seller?.organization }.min()
    }

    private mutating func record(_ change: Change) {
        let at = change.stamp.at
        endsAt = at
        if let event = change.ownerID { lastChanges[event] = change.stamp }
        if let payment = change.wonPayment { wins[payment] = at }
        if let offer = change.offer, let event = change.ownerID {
            offers[event, default: []].append(offer)
        }
        if case .event(let event, let edit?) = change.subject, change.type == .seatsBlocked {
            blocks[event.id, default: []].append((edit, at))
        }
        switch change.subject {
        case .order(let order):
            record(order, in: change, isFinal: true)
            if change.type == .disputeClosed, orders[order.id]?.disputeClosedAt == nil {
                orders[order.id]?.disputeClosedAt = change.stamp
            }
        case .refund(let refund, let order):
            record(order, in: change, isFinal: false)
            if change.type == .refundFailed {
                orders[order.id]?.failures.append(refund)
                orders[order.id]?.settledRefunds.removeAll {
                    $0.id == refund.id && $0.stamp.history == refund.stamp.history
                }
            }
            record(refund, of: order.id)
        case .event(let state, let edit):
            var event = events[state.id] ?? Event(state: state, stamp: change.stamp)
            event.state = state
            event.stamp = change.stamp
            if change.changesVenue { event.venueChange = change.stamp }
            // A cancelled event can't change, so its last change is the cancellation.
            if change.type == .eventChanged {
                event.cancelledAt = state.status == .cancelled ? at : nil
            }
            if let edit { event.edits.record(edit, at: at) }
            events[state.id] = event
        case .erasure(let user, let organization): erasures.append((user, organization, at))
        case .revocation(let key): revokedKeys.insert(key)
        }
    }

    private mutating func record(_ order: OrderState, in change: Change, isFinal: Bool) {
        orders[order.id, default: Order()].snapshots.append(
            Snapshot(
                order: order, stamp: change.stamp, isFinal: isFinal,
                isBooking: change.type == .orderConfirmed, movedTo: change.movedTo))
        if order.hasRebate { orders[order.id]?.hasGoodwill = true }
        if let seller = change.seller { orders[order.id]?.seller = seller }
        guard change.type == .orderConfirmed || change.type == .orderReserved else { return }
        for seat in order.seats {
            takers[[order.event, seat]] = order.id
            // The seat is taken now, so an earlier block or allotment of it isn't repeated.
            events[order.event]?.edits.seats[seat] = nil
        }
    }

    private mutating func record(_ new: Refund, of order: String) {
        var refund = new
        let former = orders[order]?.refunds.first { $0.id == new.id }
        if former?.isByHand == true { refund.isByHand = true }
        // A refund that became due at the moment when a dispute was won is a renewed one.
        refund.isRenewed = former?.isRenewed ?? (wins[new.payment] == new.dueAt)
        if refund.isGoodwill { orders[new.beneficiary, default: Order()].hasGoodwill = true }
        if let creditor = refund.creditor {
            orders[new.beneficiary, default: Order()].creditors.append((new.dueAt, creditor))
        }
        orders[order]?.refunds.removeAll { $0.id == new.id }
        orders[order]?.refunds.append(refund)
        // Drop the refund's earlier success, because a provider's refund can bounce afterwards. A
        // payment by hand under another reference stays, because that money has left too.
        orders[order]?.settledRefunds.removeAll {
            $0.id == new.id && new.status != .due && ($0.reference == new.reference || !$0.isByHand)
        }
        if refund.status == .succeeded { orders[order]?.settledRefunds.append(refund) }
    }
}

extension ShopRecords.Order {
    /// Removes the names that were erased later, so that the repair doesn't bring them back.
    /// - Parameter erasedAt: the time of each user's last erasure.
    fileprivate func erasing(_ erasedAt: [String: RecordedTime]) -> Self {
        func isErased(_ user: String, _ at: RecordedTime) -> Bool {
            guard let lastErasure = erasedAt[user] else { return false }
            return at <= lastErasure
        }
        var order = self
        for (index, old) in snapshots.enumerated() where isErased(old.order.user, old.stamp.at) {
            var holder = old.order.holder
            holder.details = nil
            order.snapshots[index].order = OrderState(
                old.order, event: old.order.event, holder: holder, metadata: nil)
        }
        for (index, old) in creditors.enumerated() where isErased(old.holder.user, old.at) {
            order.creditors[index].holder.details = nil
        }
        return order
    }
}

/// When each seat, each allotment and the waiting room of an event were last changed.
struct EventEdits {
    enum Setting: Hashable, Comparable {
        case allotment(String)
        case waitingRoom
    }

    var seats: [String: (use: SeatUse, at: RecordedTime)] = [:]
    private(set) var settings: [Setting: RecordedTime] = [:]

    mutating func record(_ edit: Change.Edit, at: RecordedTime) {
        switch edit {
        case .seats(let ids, let use): for seat in ids { seats[seat] = (use, at) }
        case .allotment(let name): settings[.allotment(name)] = at
        case .waitingRoom: settings[.waitingRoom] = at
        }
    }
}
