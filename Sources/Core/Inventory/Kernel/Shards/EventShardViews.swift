import Primitives

/// Rows as clients see them, and lookups by id. An event whose layout isn't known yet is not found,
/// and neither is anything that belongs to it.
extension EventShard {
    /// Finds any event, even if its layout isn't known.
    func rawIndex(of id: EventID) -> EventIndex? {
        eventsByID.index(of: id.bits) { events[$0].row.content.event.bits }
    }

    /// Finds any order, even if its event's layout isn't known.
    func rawIndex(of id: OrderID) -> OrderIndex? {
        ordersByID.index(of: id.bits) { orders[$0].row.id.bits }
    }

    /// Whether clients may see the event at this index, and everything that belongs to it.
    func isKnown(event index: EventIndex) -> Bool {
        events.contains(index) && events[index].content != nil && !events[index].row.isForgotten
    }

    func eventIndex(_ id: EventID) -> EventIndex? {
        guard let index = rawIndex(of: id), events[index].content != nil else { return nil }
        return index
    }

    /// Only marked as mutating for speed. See `Inventory.layout(ofEvent:)`.
    mutating func layout(ofEvent id: EventID) -> Layout? {
        let index = eventsByID.index(of: id.bits) { events[$0].row.content.event.bits }
        return index.flatMap { events[$0].content?.layout }
    }

    /// Where the hold is stored. Nil if there is no such hold, and also if its event is archived.
    /// `refusal(ofMissing:)` tells the two cases apart.
    func findHold(_ id: HoldID) -> HoldSlot? {
        guard let slot = holds.slot(ofID: id) else { return nil }
        let event = holds.row(at: slot).eventIndex
        // An ended hold without an order may outlive its event.
        guard events.contains(event), events[event].content != nil, !events[event].isArchived
        else { return nil }
        return slot
    }

    /// Why `findHold` doesn't find this hold.
    func refusal(ofMissing id: HoldID) -> Refusal {
        let event =
            order(ofArchivedHold: id).map { orders[$0].row.eventIndex }
            ?? holds.slot(ofID: id).map { holds.row(at: $0).eventIndex }
        let isArchived = event.map { isKnown(event: $0) && events[$0].isArchived }
        return isArchived == true ? .eventArchived : .notFound(.hold)
    }

    /// The order's index. Nil if it isn't known.
    func orderIndex(_ id: OrderID) -> OrderIndex? {
        guard let index = rawIndex(of: id),
            isKnown(event: orders[index].row.eventIndex)
        else { return nil }
        return index
    }

    func paymentIndex(_ id: PaymentID) -> PaymentIndex? {
        paymentsByID.index(of: id.bits) { payments[$0].row.id.bits }
    }

    func refundIndex(_ id: RefundID) -> RefundIndex? {
        refundsByID.index(of: id.bits) { refunds[$0].row.id.bits }
    }

    /// The slot of the order's hold. The event must not be archived.
    func holdSlot(ofOrder index: OrderIndex) -> HoldSlot {
        guard let slot = orders[index].holdSlot else {
            invariantFailure("INV-47: order \(index.number) has lost its hold to the archive")
        }
        return slot
    }

    func stage(ofEvent index: EventIndex) -> EventStage {
        guard events[index].isArchived else { return .live }
        return events[index].archivedOrderCount < events[index].orders.count
            ? .archiving : .archived
    }

    func isArchived(order index: OrderIndex) -> Bool {
        events[orders[index].row.eventIndex].isArchived
    }

    func orderIndex(ofPayment index: PaymentIndex) -> OrderIndex { payments[index].row.orderIndex }

    func status(ofHold slot: HoldSlot, at now: WallTime) -> HoldStatus {
        holds.row(at: slot).status(at: now)
    }

    func view(ofEvent index: EventIndex) -> EventView? {
        guard let content = events[index].content else { return nil }
        var refunds = events[index].money.refunds
        // A cancelled event's orders are cancelled step by step, so the refunds that are still to
        // come already count as due.
        if content.status == .cancelled { refunds.due += refunds.expected }
        refunds.expected = 0
        var view = EventView(
            content: content, revision: events[index].row.revision, refunds: refunds)
        describe(event: index, in: &view)
        view.history = history
        return view
    }

    private func view(ofKnownEvent index: EventIndex) -> EventView {
        guard let view = view(ofEvent: index) else {
            invariantFailure(
                "INV-42: event \(index.number) is looked at before its layout is known")
        }
        return view
    }

    func view(ofHold slot: HoldSlot, at now: WallTime) -> HoldView {
        var row = holds.row(at: slot)
        let status = row.status(at: now)
        var order: OrderID?
        if status == .booked, let index = row.orderIndex {
            order = orders[index].row.id
        } else if status == .released, let index = row.orderIndex,
            let whole = partsOfCancelled(orders[index].row)
        {
            (row.seats, row.amount) = whole
        }
        // A goodwill refund (a rebate) lowers the stored amount, but clients see the full price.
        if row.orderNumber != nil { row.amount += rebate(on: row.seats, ofHold: row.number) }
        var view = HoldView(
            row, of: view(ofKnownEvent: row.eventIndex), status: status, order: order,
            terms: terms(
                ofHold: row.number, of: row.orderIndex.map { orders[$0].row.holder } ?? row.user,
                event: row.eventIndex))
        if status == .paymentPending, let index = row.orderIndex {
            let open = orders[index].payments.last { payments[$0].row.status.isOpen }
            view.payment = open.map { payments[$0].row.id }
        }
        return view
    }

    func view(ofOrder index: OrderIndex) -> OrderView {
        let row = orders[index].row
        let (seats, amount) = partsOfCancelled(row) ?? (row.seats, row.amount)
        let rebate = rebate(on: seats, ofHold: row.holdNumber)
        var view = OrderView(
            id: row.id, hold: row.hold, event: view(ofKnownEvent: row.eventIndex), user: row.holder,
            seats: seats, status: row.status, amount: amount + rebate, createdAt: row.createdAt,
            confirmedAt: row.confirmedAt, payments: shownPayments(ofOrder: index),
            refunded: refunded(ofOrder: index),
            terms: terms(ofHold: row.holdNumber, of: row.holder, event: row.eventIndex))
        if let terms = row.terms { view.paidElsewhere = paidElsewhere(terms, ofOrder: index) }
        // A reissued order also shows the payments of the order that was originally paid for.
        if let first = view.terms?.firstIssue.map(OrderIndex.init(number:)), orders.contains(first)
        {
            view.formerPayments = shownPayments(ofOrder: first)
        }
        let disputes = disputes(markingOrdersOf: orders[index].payments)
        view.isDisputed = disputes.contains(.open)
        view.hasLostDispute = disputes.contains(.lost)
        view.buyer = row.user
        view.number = row.number
        view.codeNumber = row.codeNumber
        // If the event's prices don't add up to the amount, the hold had a seller's prices that are
        // no longer stored. The view then has no hold number to look prices up with.
        let isPlainSale = row.confirmedAt != nil && view.terms == nil
        let event = row.eventIndex
        let arePricesLost =
            isPlainSale && price(of: row.seats, ofHold: row.holdNumber, event: event) != row.amount
        view.holdNumber = arePricesLost ? nil : row.holdNumber
        if row.terms != nil || orders[index].successor.number > 0 {
            view.successor = successor(ofOrder: index)
        }
        return view
    }

    /// The money for this order that other orders' payments hold, minus the money in its own
    /// payments that isn't for its seats any more.
    private func paidElsewhere(_ terms: OrderTerms, ofOrder index: OrderIndex) -> Int64 {
        // After an exchange, payments of earlier orders hold money for this one, as its credits.
        var heldElsewhere = terms.credits.filter { !isOwn($0, ofOrder: index) }.total
        // If the old seats were of another event, the order has a stand-in payment for their money.
        // That money is elsewhere, too, except for the part that was refunded.
        for standIn in orders[index].payments where payments[standIn].row.isMoved {
            let payment = payments[standIn]
            heldElsewhere += payment.refunds.reduce(payment.row.amount) {
                $0 - refunds[$1].row.amount
            }
        }
        // The order's own payments also hold money that isn't for its seats: for later orders of
        // this event, as cancellation fees, and for orders of other events.
        let forLaterOrders = terms.lent
        let fees = terms.retained
        let forOtherEvents = terms.moves.flatMap(\.funds).filter { isOwn($0, ofOrder: index) }
        return heldElsewhere - forLaterOrders - fees - forOtherEvents.total
    }

    private func shownPayments(ofOrder index: OrderIndex) -> [PaymentView] {
        // Not `map(summary(ofPayment:))`, which would copy the whole shard.
        orders[index].payments.compactMap {
            self.isShown(payment: $0) ? self.summary(ofPayment: $0) : nil
        }
    }

    /// A cancelled order shows the seats and price that it had. If its seats were cancelled one by
    /// one, this puts them together again. Nil for all other orders. An order whose last seat was
    /// exchanged shows nothing.
    private func partsOfCancelled(_ row: OrderRow) -> (seats: [SeatIndex], amount: Int64)? {
        guard row.status == .cancelled, !row.cancelledSeats.isEmpty, !row.seats.isEmpty else {
            return nil
        }
        let before = price(of: row.cancelledSeats, ofHold: row.holdNumber, event: row.eventIndex)
        return ((row.cancelledSeats + row.seats).sorted(), row.amount + before)
    }

    /// A stand-in payment for money from another event is only shown if a person has to refund it.
    private func isShown(payment index: PaymentIndex) -> Bool {
        !payments[index].row.isMoved
            || payments[index].refunds.contains { !needsPassingOn(refunds[$0].row) }
    }

    private func summary(ofPayment index: PaymentIndex) -> PaymentView {
        let row = payments[index].row
        var view = PaymentView(
            id: row.id, provider: row.provider, status: row.status, amount: row.amount,
            createdAt: row.createdAt, isSurplus: isSurplus(payment: index),
            method: row.method, reference: row.chargeReference, settledAt: row.settledAt)
        view.cause = row.cause
        view.isPayLater = row.reservedUntil != nil
        view.disputes = row.disputes
        return view
    }

    func view(ofPayment index: PaymentIndex) -> PaymentDetails {
        let row = payments[index].row
        let order = orders[orderIndex(ofPayment: index)].row
        let event = events[order.eventIndex].row.content
        return PaymentDetails(
            id: row.id, order: order.id, hold: order.hold, status: row.status, token: row.token,
            provider: row.provider, amount: row.amount,
            currency: event.currency, deadline: row.deadline,
            reference: row.chargeReference, createdAt: row.createdAt,
            deadlineRule: row.deadlineRule,
            cause: row.cause, event: event.event, eventName: event.name)
    }

    func annotatedView(ofPayment index: PaymentIndex) -> PaymentDetails {
        var view = view(ofPayment: index)
        let annotations = annotations(ofHold: orders[orderIndex(ofPayment: index)].row.holdNumber)
        view.shopReference = annotations.reference
        view.receiptAddress = annotations.holder?.email
        return view
    }

    func view(ofRefund index: RefundIndex) -> RefundView {
        let row = refunds[index].row
        let payment = payments[row.paymentIndex].row
        var view = RefundView(
            id: row.id, payment: payment.id, provider: payment.provider,
            paymentReference: payment.chargeReference, amount: row.amount,
            currency: currency(ofPayment: row.paymentIndex), status: row.status,
            // A person must pay it if a seller took the money, if the provider has failed, or if a
            // dispute has changed how much is owed.
            isByHand: payment.provider == PaymentRow.external || row.failedAt != nil
                || row.renewed > 0 || !row.payouts.isEmpty
                || row.status == .due && chargedBack(of: index) > 0,
            reason: row.reason, reference: row.reference, createdAt: row.createdAt,
            settledAt: row.settledAt, failedAt: row.failedAt)
        view.netAmount = row.netAmount
        view.payoutMethod = row.payoutMethod
        view.hasPendingPayout = row.pendingPayout != nil
        return view
    }

    func currency(ofPayment index: PaymentIndex) -> String {
        events[orders[orderIndex(ofPayment: index)].row.eventIndex].row.content.currency
    }

    /// The user's first orders after `after`: at least `limit`, if there are that many. If several
    /// orders were created at the same time as the last one, all of them are included.
    func orders(
        ofUser user: String, in organization: String?, after: OrderPosition?, limit: Int
    ) -> [(position: OrderPosition, index: OrderIndex)] {
        var all = ordersByUser[KeyHash.of(.user, user)]
        if !areOrdersByTime { all.sort { orders[$0].row.createdAt < orders[$1].row.createdAt } }
        let first = all.partitionIndex { index in
            guard let after else { return true }
            return orders[index].row.createdAt >= after.createdAt
        }
        var found: [(position: OrderPosition, index: OrderIndex)] = []
        for index in all[first...] {
            let row = orders[index].row
            if found.count >= limit, found.last?.position.createdAt != row.createdAt { break }
            let position = OrderPosition(createdAt: row.createdAt, order: row.id)
            let isAfterCursor = if let after { after < position } else { true }
            guard isKnown(event: row.eventIndex), isAfterCursor,
                Owner.isVisible(owner(ofOrder: index), to: organization)
            else { continue }
            found.append((position, index))
        }
        return found
    }
}

extension HoldRow {
    /// A lapsed hold counts as expired, even if that is not recorded yet.
    func status(at now: WallTime) -> HoldStatus {
        status == .held && expiresAt <= now ? .expired : status
    }
}
