import CommandSupport
import HTTPProtocol

/// After a restore, finds the lost changes to orders that the cluster has: handovers,
/// cancellations, refunds and payments. That includes the orders that the repair has sold again.
/// Each finding becomes a line of the report (see `Comparison`). A *handover* gives an order to
/// another person, and *goodwill* is a refund for which no seat is cancelled.
///
/// An `OrderHistory` has the shop's records of one order. Its `booking` is the state in which the
/// order was sold, its `course` the states from then on, and `current` the cluster's order.
extension Comparison {
    mutating func compareBookedOrder(_ history: OrderHistory) {
        guard let order = history.current, order.isBooked else { return }
        compareCourse(of: history, with: order)
        comparePayment(of: history, with: order)
    }

    mutating func compareOpenOrder(_ history: OrderHistory) {
        guard let order = history.current, !order.isBooked else { return }
        if order.awaitsSeller {
            compareUnpaidOrder(history, with: order)
        } else if history.booking.order.isBooked {
            add(blocking: Line(id: order.id, order: order, finding: .order(.providerIsBeingAsked)))
        }
    }

    /// Repeats the handovers, cancellations and refunds in their order, because a refund belongs to
    /// the person who has the order at that moment. The steps stop at an exchange until it has been
    /// repeated, because the exchange is a line of the new order.
    ///
    /// Ann's order has for 45 EUR each. The records show that A-2 was cancelled with a
    /// refund of 40 EUR to Bob, and that Zoe has the order now. The steps are: give the order to
    /// Bob, cancel A-2 with a refund of 40 EUR, give the order to Zoe.
    private mutating func compareCourse(of history: OrderHistory, with order: OrderState) {
        var replay = Replay(order: order)
        let exchanges = history.successors.compactMap { histories[$0] }
        // If only what was left of a lost order has been sold again, at the price that remained,
        // repeating the goodwill would deduct it twice.
        let repeatsGoodwill = history.record.hasGoodwill && !isPartial(order, of: history)
        var previous: OrderState?
        var stopsAtEventCancellation = false
        for snapshot in history.course {
            let state = snapshot.order
            // Work out how much this change has refunded. If the previous change is missing,
            // compare with the cluster's order instead.
            let followsPrevious = previous?.seats.sorted() == replay.seats.sorted()
            let refundedBefore =
                followsPrevious ? max(previous?.refunded ?? 0, replay.refunded) : replay.refunded
            let refund = state.refunded.map { max(0, $0 - refundedBefore) }
            let hasRefund = (refund ?? 0) > 0
            let creditor = hasRefund ? history.creditor(at: snapshot.stamp.at) : nil
            let lost = replay.seats.filter { !state.seats.contains($0) }
            let next = exchanges.first {
                $0.booking.order.exchange?.seats.contains(where: lost.contains) == true
            }
            let holderThen = creditor ?? (state.seats.isEmpty ? state.holder : nil)
            if !lost.isEmpty, next != nil || snapshot.movedTo != nil {
                replay.give(to: holderThen)
                return awaitExchange(next, of: lost, after: replay)
            }
            // Goodwill is money that was refunded although no seat was cancelled.
            let isGoodwill =
                repeatsGoodwill && hasRefund && snapshot.movedTo == nil && snapshot.isFinal
                && !snapshot.isBooking && Set(state.seats) == Set(replay.seats)
                && (followsPrevious || previous == nil)
            if !lost.isEmpty || isGoodwill, followsLostEventCancellation(snapshot, of: order.event)
            {
                stopsAtEventCancellation = true
                break
            }
            if !lost.isEmpty {
                replay.give(to: holderThen)
                replay.cancel(lost, leaving: state.seats.isEmpty ? 0 : state.amount, refund: refund)
            } else if isGoodwill, var refund {
                plant(.goodwillTooHigh) { refund += 1 }
                replay.give(to: creditor)
                let payment = payment(ofGoodwill: refund, at: snapshot.stamp.at, to: history)
                replay.giveBack(refund, from: payment)
            }
            if snapshot.isFinal { previous = state }
        }
        if stopsAtEventCancellation {
            cancelledFamilies.insert(family(of: order.id))
            markUnsettled(order.id)
            reportRefunds(ofCancelledOrder: order, history)
        } else if let next = exchanges.first(where: { $0.current?.isBooked != true }) {
            return awaitExchange(next, of: [], after: replay)
        }
        let isLost = feed.hasLost(history.last.stamp, of: order.id)
        if isLost { replay.annotate(as: history.last) }
        if isLost || feed.ends(with: history.last.stamp, of: order.id) {
            replay.erase(as: history.last)
        }
        add(replay)
    }

    /// The order's history, and those of the orders whose payments it has inherited in exchanges.
    private func lineage(of history: OrderHistory) -> [OrderHistory] {
        var seen: Set<String> = []
        let chain = sequence(first: history) { [self] later in
            later.booking.order.exchange.flatMap { histories[origin(of: $0.order)] }
        }
        return Array(chain.prefix { seen.insert($0.id).inserted })
    }

    /// The cluster's payment that a lost goodwill refund must come from. Nil if the order has only
    /// one payment, or if no payment of its event has made the whole refund.
    private func payment(ofGoodwill amount: Int64, at time: RecordedTime, to history: OrderHistory)
        -> String?
    {
        guard history.booking.order.exchange != nil else { return nil }
        for payer in lineage(of: history) where payer.current?.event == history.current?.event {
            for refund in payer.record.refunds
            where refund.isGoodwill && refund.dueAt == time && refund.amount == amount {
                return payment(refund.payment, of: payer)?.id ?? payer.current?.payment?.id
            }
        }
        return nil
    }

    /// Names a buyer who was refunded because their event was cancelled, and has the seats again.
    private mutating func reportRefunds(ofCancelledOrder order: OrderState, _ history: OrderHistory)
    {
        let cancelledAt = input.shop.events[order.event]?.cancelledAt ?? .unknown
        let paid = lineage(of: history).flatMap(\.record.settledRefunds).filter {
            $0.isForSeats && $0.dueAt >= cancelledAt && origin(of: $0.beneficiary) == history.id
        }.sum(\.amount)
        guard paid > 0 else { return }
        lines.append(
            Line(id: order.id, order: order, finding: .order(.refundedButKeepsSeats(paid))))
    }

    /// Whether the change came with or after a cancellation of its event that the restore has lost.
    /// Seats and money then stay as they are, because the restore may have been made to undo that
    /// cancellation. The order still gets its last holder, so that the right person has the seats.
    private func followsLostEventCancellation(_ snapshot: ShopRecords.Snapshot, of event: String)
        -> Bool
    {
        // An archived event can't be cancelled again, so its orders are cancelled one by one.
        guard let cancelledAt = input.shop.events[event]?.cancelledAt, !books.isArchived(event)
        else { return false }
        return snapshot.stamp.at >= cancelledAt && books.events[event]?.status != .cancelled
    }

    /// Ends the order's steps at an exchange. The exchange becomes due once no step is left.
    private mutating func awaitExchange(
        _ next: OrderHistory?, of seats: [String], after replay: Replay
    ) {
        let order = replay.order
        add(replay)
        markUnsettled(order.id)
        // A new order whose seats are unknown can't be sold again, so it counts as missing.
        let next = next?.booking.order.listedSeats.isEmpty == true ? nil : next
        if let next, next.current?.isBooked != true {
            let isDisputed = disputedFamilies.contains(family(of: order.id))
            if replay.steps.isEmpty, !isDisputed { dueExchanges.insert(next.id) }
            if books.isClosed(next.booking.order.event) || books.isArchived(order.event),
                next.current == nil,
                let last = histories[origin(of: order.id)]?.last.order
            {
                let finding = Finding.order(.exchangeImpossible(last: last))
                lines.append(Line(id: order.id, order: order, finding: finding))
            }
            return
        }
        let finding = Finding.order(.unclearExchange(seats: seats, lacksNewOrder: next == nil))
        lines.append(Line(id: order.id, order: order, finding: finding))
    }

    private mutating func add(_ replay: Replay) {
        let order = replay.order
        // The lines after a handover depend on it, because they make refunds due to the holder.
        var doubt = replay.overwrites ? doubt(about: order) : nil
        if doubt == nil, replay.namesUnnamedOrder, !books.lock.covers(order.id) {
            doubt = .nameErased(order: order.id)
        }
        for (index, step) in replay.steps.enumerated() {
            var line = Line(id: order.id, order: order, step: step, doubt: doubt)
            line.waits = index > 0 || disputedFamilies.contains(family(of: order.id))
            add(blocking: line)
        }
    }

    /// Whether the order that repeats a lost one was booked for another amount.
    func isPartial(_ order: OrderState, of history: OrderHistory) -> Bool {
        let paid = history.booking.order.payment
        let isAmountKnown = paid == nil || paid?.amount != nil
        return order.id != history.id && isAmountKnown
            && (order.payment?.amount ?? 0) != (paid?.amount ?? 0)
    }

    /// Finds money that was taken twice, and money that changes are missing for.
    ///
    /// A guest paid their reservation under the receipt R-1, which the restore has lost. If a till
    /// has taken R-2 for it since, the guest has paid twice.
    private mutating func comparePayment(of history: OrderHistory, with order: OrderState) {
        let (booked, paid) = (history.booking.order, history.booking.order.payment)
        var finding: Finding?
        if booked.isBooked, let first = paid?.reference, let second = order.payment?.reference,
            order.payment?.isExternal == true, paid?.isExternal == true, first != second,
            ![history.id, charge(of: booked)?.id].contains(second)
        {
            finding = .order(
                .paidTwice(paid?.amount ?? booked.amount, first: first, second: second))
        } else if unsettled.contains(history.id) || !booked.isBooked {
            return
        } else if isPartial(order, of: history) {
            // It is the same payment only if the references agree.
            guard order.payment?.reference == paid?.reference else { return }
            finding = .order(
                .bookedForOtherAmount(
                    paid: paid?.amount ?? 0, booked: order.payment?.amount ?? 0))
        } else if let latest = history.record.snapshots.last?.order, let total = latest.refunded,
            Set(latest.seats) == Set(order.seats), total > order.refunded ?? total
        {
            finding = .order(.unexplainedRefund(total - (order.refunded ?? 0)))
        } else if history.last.order.seats.isEmpty, history.last.isFinal, books.lock.isHeld,
            let total = history.last.order.refunded, let now = order.refunded, total < now,
            feed.hasLost(history.last.stamp, of: order.id)
        {
            // A cancelled event refunds its orders in full, even if a lost change has kept a fee.
            finding = .order(.feeRefunded(refunds: now, recorded: total))
        }
        if let finding { lines.append(Line(id: order.id, order: order, finding: finding)) }
    }

    // MARK: pay-later orders

    /// Repeats what has happened to a pay-later order, or to another payment that a seller has
    /// open. The order keeps its link and its ticket codes.
    ///
    /// A guest has reserved, and has later paid for A-1 alone. The steps are: release
    /// A-2, record the payment. If they have added A-3, the order is released and sold again
    /// instead, because no seat can be added while the sale is paused.
    private mutating func compareUnpaidOrder(_ history: OrderHistory, with order: OrderState) {
        let agreed = history.booking.order
        guard agreed.isBooked || feed.hasLost(history.last.stamp, of: order.id) else { return }
        let seats = Set(agreed.listedSeats)
        guard agreed.status != .failed, agreed.payment?.isExternal ?? true,
            !hasGrown(history, order.id),
            seats.isSubset(of: order.seats), order.isPayLater || seats.count == order.seats.count
        else {
            // Removing seats can't turn this order into the recorded one, so it is sold again.
            ordersToResell.insert(history.id)
            return release(order)
        }
        let change = order.isPayLater ? Self.change(from: order, to: agreed) : []
        var line = Line(id: order.id, order: order)
        if !change.isEmpty {
            line.step = .changeReservation(order, change)
            line.doubt = doubt(about: order)
            add(blocking: line)
        }
        guard agreed.isBooked else { return }
        let former = agreed.exchange.flatMap { histories[origin(of: $0.order)] }
        line.step = .recordPayment(order, as: agreed, history.record.seller)
        line.waits = !change.isEmpty || former != nil && !dueExchanges.contains(history.id)
        add(blocking: line)
    }

    /// Whether a lost change has added a seat to the pay-later order with this id. Another order
    /// may have had that seat in between, even if this one had it before.
    func hasGrown(_ history: OrderHistory, _ id: String) -> Bool {
        history.record.snapshots.contains {
            $0.order.id == id && $0.order.status == .pending && feed.hasLost($0.stamp, of: id)
                && !Set(history.booking.order.listedSeats).isSubset(of: $0.order.seats)
        }
    }

    mutating func release(_ order: OrderState) {
        let doubt = doubt(about: order)
        add(blocking: Line(id: order.id, order: order, step: .release(order), doubt: doubt))
    }

    /// The fields of `PATCH /reservations/{id}` that make a pay-later order as it was agreed.
    private static func change(from order: OrderState, to agreed: OrderState) -> [JSONValue.Member]
    {
        var change = Booking.fields(of: agreed.fares.filter { !order.fares.contains($0) })
        let dropped = order.seats.filter { !agreed.listedSeats.contains($0) }
        if !dropped.isEmpty { change.append(.init("release_seat_ids", .texts(dropped))) }
        guard agreed.user == order.user else { return change }
        let fields = [
            ("holder", agreed.holder.details?.json, order.holder.details?.json),
            ("reference", agreed.reference, order.reference),
            ("metadata", agreed.metadata, order.metadata),
        ]
        return change + fields.filter { $1 != $2 }.map { .init($0.0, $0.1 ?? .null) }
    }
}

/// Collects the steps that bring one of the cluster's orders up to date, and tracks the seats,
/// amounts and holder that the order has after these steps.
private struct Replay {
    let order: OrderState
    private(set) var seats: [String]
    private(set) var refunded: Int64
    private var amount: Int64
    private var holder: Holder
    private(set) var steps: [Step] = []
    /// Whether a step could undo a newer change.
    private(set) var overwrites = false
    /// Whether a step gives a name to an order that has none, perhaps because it was erased.
    private(set) var namesUnnamedOrder = false

    init(order: OrderState) {
        self.order = order
        seats = order.seats
        holder = order.holder
        amount = order.amount
        refunded = order.refunded ?? 0
    }

    mutating func give(to new: Holder?) {
        // An order without seats can't be handed over.
        guard let new, new.differs(from: holder), !seats.isEmpty || new.user == holder.user else {
            return
        }
        if new.user == order.user, order.holder.details == nil { namesUnnamedOrder = true }
        holder = new
        overwrites = true
        steps.append(.give(order, to: new))
    }

    /// - Parameter refund: nil if the records don't say.
    mutating func cancel(_ lost: [String], leaving rest: Int64, refund: Int64?) {
        let price = amount - rest
        // Nil if the full price was refunded, which is a cancellation's default.
        var reducedRefund = refund.flatMap { $0 < price ? $0 : nil }
        plant(.feeForgotten) { reducedRefund = nil }
        steps.append(.cancel(order, seats: lost, refund: reducedRefund))
        seats.removeAll(where: lost.contains)
        amount = rest
        refunded += reducedRefund ?? price
    }

    mutating func giveBack(_ sum: Int64, from payment: String?) {
        let stage = OrderStage(order: order.id, refunded: refunded, seatCount: seats.count)
        steps.append(.refund(order, sum, at: stage, payment: payment))
        refunded += sum
    }

    /// Repeats the last handover, and the last change of the shop's own fields.
    mutating func annotate(as last: ShopRecords.Snapshot) {
        var lastHolder = last.order.holder
        plant(.handoverForgotten) { lastHolder = holder }
        give(to: lastHolder)
        let fields = [
            ("reference", last.order.reference, order.reference),
            ("metadata", last.order.metadata, order.metadata),
        ]
        // A shop's own records, which have no cursors, may leave fields out.
        let changed = fields.filter { $1 != $2 && ($1 != nil || last.stamp.history != nil) }
        guard !changed.isEmpty else { return }
        overwrites = true
        steps.append(.annotate(order, changed.map { .init($0.0, $0.1 ?? .null) }))
    }

    /// Repeats `"holder": null`, which erases the names of the holder and of all former holders.
    mutating func erase(as last: ShopRecords.Snapshot) {
        let creditors = last.order.openRefunds.map(\.creditor)
        // In a record without a cursor, a missing name may just have been left out by the shop.
        let hasCursor = last.stamp.history != nil
        let recordLacksName = last.order.holder.details == nil && last.order.user == holder.user
        let wereCreditorsErased = !creditors.isEmpty && creditors.allSatisfy { $0.details == nil }
        let clusterNamesCreditor = order.openRefunds.contains { $0.creditor.details != nil }
        guard hasCursor, recordLacksName,
            holder.details != nil || wereCreditorsErased && clusterNamesCreditor
        else { return }
        overwrites = true
        steps.append(.eraseHolder(order))
    }
}
