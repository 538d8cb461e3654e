import CommandSupport

/// After a restore, finds the orders that the shop's records have and the cluster lacks. Each gets
/// a line of the report (see `Comparison`), which says to *honour* the order (sell its seats to the
/// same buyer again), or why that isn't possible.
extension Comparison {
    /// Adds the lines that sell lost orders again. They keep the order of the original sales, so a
    /// seat that was sold, returned and sold again goes through the same steps.
    /// - Parameter ordered: by the time of their booking.
    mutating func compareLostOrders(_ ordered: [OrderHistory]) {
        // The first lost order that needs each seat, by event and seat.
        var claims: [[String]: String] = [:]
        for history in ordered {
            let charge = charge(of: history.booking.order)
            var line = Line(id: charge?.reference ?? history.id, charge: charge)
            // The order was already sold again under a new id, so its buyer needs the new tickets.
            if let new = history.current, new.id != history.id, !new.seats.isEmpty {
                line.order = history.last.order
                line.newOrder = new.id
                line.finding = .order(.soldAgain)
                if isRepairsOrder(new) { honoured.append(line) }
            }
            compareSeller(of: history)
            guard isLost(history) else { continue }
            let booking = booking(of: history)
            line = Line(id: line.id, charge: charge, order: booking.order)
            let seatKeys = booking.order.listedSeats.map { [booking.order.event, $0] }
            // The order was probably cancelled after the shop's records end, but goodwill looks the
            // same in an export.
            if let charge, charge.refunded >= charge.amount, booking.order.exchange == nil,
                history.record.refunds.isEmpty, history.successors.isEmpty,
                !history.last.order.seats.isEmpty
            {
                line.finding = .lostOrder(.refundedByProvider)
                lines.append(line)
                continue
            }
            releaseFailedPayments(before: booking, of: history)
            if let conflict = conflict(with: booking, of: history) {
                // If the order has no seats left, nobody is missing any. `comparePayouts` finds the
                // money that is still due.
                let isAlone = history.successors.isEmpty && booking.order.exchange == nil
                if isAlone, history.last.order.seats.isEmpty { continue }
                line.finding = conflict
                add(blocking: line)
                continue
            }
            let owners = booking.seatsToKeep.compactMap { books.owners[[booking.order.event, $0]] }
            let blockingOrder = owners.first ?? seatKeys.compactMap { claims[$0] }.first
            advise(&line, booking, of: history, after: blockingOrder)
            for seatKey in seatKeys where claims[seatKey] == nil { claims[seatKey] = history.id }
            var keepsSeats = books.events[booking.order.event] != nil
            if let lapsed = lapsedCheckout(of: history) {
                line.step = .recordPayment(lapsed, as: booking.order, booking.seller)
                // Seats that are set aside can't be booked by late money.
                keepsSeats = line.waits || !input.takesSteps
            }
            if keepsSeats { bookings.append(booking) }
            add(blocking: line)
        }
    }

    /// The cluster's order, if its lock has ended before the restored cluster heard of the money.
    ///
    /// That money must be reported on its own payment first. If the seats were only sold again, the
    /// shop's late report would find them taken, and the shop would refund the charge. Once the
    /// cluster has refused the report, it refuses the shop's too, so a new order is safe.
    private func lapsedCheckout(of history: OrderHistory) -> OrderState? {
        let paid = history.booking.order
        var lapsed = history.failed
        plant(.lapsedPaymentIgnored) { lapsed = nil }
        guard let payment = lapsed?.payment, payment.isExternal, !payment.isPayLater, paid.isBooked,
            paid.exchange == nil, payment.id == paid.payment?.id,
            !input.refusedPayments.contains(payment.id)
        else { return nil }
        return lapsed
    }

    /// Reports an order that a person has booked with the repair's key, without naming its seller.
    /// An order's seller can't be changed. Cash needs no line, because all sellers see its refunds.
    private mutating func compareSeller(of history: OrderHistory) {
        guard let order = history.current, books.lock.covers(order.id),
            feed.recent.contains(order.id),
            let seller = history.record.seller?.name, seller != RepairLock.keyName,
            let payment = books.payment(order.payment?.id ?? ""),
            payment.seller?.name == RepairLock.keyName, payment.method != .cash
        else { return }
        lines.append(
            Line(id: order.id, order: order, finding: .order(.bookedWithoutSeller(seller))))
    }

    /// Whether the current repair has made this order, so that its buyer must be told. The buyer
    /// has already heard of an order that an earlier repair has made.
    private func isRepairsOrder(_ order: OrderState) -> Bool {
        feed.recent.contains(order.id) || input.shop.orders[order.id] == nil
    }

    /// Whether the order must be sold again.
    func isLost(_ history: OrderHistory) -> Bool {
        let (order, last) = (history.booking.order, history.last.order)
        guard history.current == nil || ordersToResell.contains(history.id),
            !order.listedSeats.isEmpty
        else { return false }
        if !order.isBooked {
            // An unpaid order is reserved again only if it is a pay-later order that hasn't ended.
            // Before feature level 12 it could end without a change in the feed, so also check that
            // no later order has taken its seats.
            var hasEnded = history.failed.map {
                Set(order.seats).isSubset(of: $0.listedSeats) && !hasGrown(history, $0.id)
            }
            plant(.reservationForgotten) { hasEnded = true }
            return order.isPayLater && hasEnded != true
                && order.seats.allSatisfy { input.shop.takers[[order.event, $0]] == order.id }
        }
        if order.exchange != nil { return true }
        let successors = history.successors.compactMap { histories[$0] }
        if last.seats.isEmpty, successors.allSatisfy({ $0.current != nil }) {
            // The order has no seats left, so only its money is missing from the ledger. That is
            // repeated only for a seller's payment, because the cluster would have to record a
            // provider's payment as a seller's.
            return successors.isEmpty && order.payment?.isExternal == true
        }
        return true
    }

    private func booking(of history: OrderHistory) -> Booking {
        let (booked, last) = (history.booking.order, history.last.order)
        // A name that was corrected or erased later isn't written again.
        let order = OrderState(
            booked, event: books.replacements[booked.event] ?? booked.event,
            holder: last.user == booked.user ? last.holder : booked.holder, metadata: last.metadata)
        let former = order.exchange.flatMap { current(of: $0.order) }
        let reference = order.payment?.reference ?? charge(of: order)?.reference ?? history.id
        var seller = history.record.seller
        plant(.soldInAnotherName) { seller = Seller(name: "other", organization: nil) }
        return Booking(
            order: order, former: former?.status == .failed ? nil : former, reference: reference,
            seller: seller)
    }

    /// Releases the older orders that still wait for a seller's payment, and have the booking's
    /// seats. No change reports that such a payment has failed. But it must have failed, because
    /// its seats were sold again.
    private mutating func releaseFailedPayments(before booking: Booking, of history: OrderHistory) {
        for seat in booking.seatsToKeep {
            guard let owner = books.owner(of: seat, in: booking.order.event), owner.awaitsSeller,
                owner.createdAt < history.booking.stamp.at,
                !unsettled.contains(origin(of: owner.id))
            else { continue }
            release(owner)
        }
    }

    /// Says why the order can't have its seats. Nil if they are free, or if other lines free them.
    ///
    /// Eve's lost order has A-1. If Bob has bought that seat by card since the restore, Eve gets
    /// her money back. If a till has sold it, a person must check whether that was for Eve.
    private func conflict(with booking: Booking, of history: OrderHistory) -> Finding? {
        let order = booking.order
        for seat in booking.seatsToKeep {
            // Skip a free seat, and a seat whose order has earlier lines that may free it.
            guard let owner = books.owner(of: seat, in: order.event),
                !unsettled.contains(origin(of: owner.id))
            else { continue }
            let isOlder = owner.createdAt < history.booking.stamp.at
            if !owner.isBooked, !owner.isPayLater { return .lostOrder(.seatsContested) }
            if isOlder || origin(of: owner.id) != owner.id {
                return .lostOrder(.seatsNotFreed(owner: owner))
            }
            if owner.isBooked, !order.isPayLater,
                owner.payment?.isExternal == true || owner.user == order.user
            {
                return .lostOrder(.perhapsHonoured(by: owner))
            }
            return .lostOrder(.seatsTaken)
        }
        return nil
    }

    /// Gives the line the step that sells the order again, or a finding if there is no such step.
    /// - Parameter first: an order that must give up some of the seats first.
    private func advise(
        _ line: inout Line, _ booking: Booking, of history: OrderHistory, after first: String?
    ) {
        let order = booking.order
        var first = first
        if let exchange = order.exchange {
            // An exchange waits until its old order is back in the state that it had at the time.
            let old = histories[origin(of: exchange.order)]
            if let old, isLost(old) || old.current != nil && !dueExchanges.contains(history.id) {
                first = old.current?.id ?? old.id
            } else if let former = booking.former, !Set(exchange.seats).isSubset(of: former.seats) {
                line.finding = .lostOrder(.exchangedSeatsGone(exchange.seats, of: former.id))
                return
            }
        }
        if let former = booking.former, order.exchange?.isReissue == true {
            line.step = .reissue(former, to: order.holder, booking.seller)
            line.doubt = doubt(about: former)
        } else if books.events[order.event] == nil {
            line.finding = .lostOrder(.eventMissing)
        } else {
            line.step = .honour(booking, isKept: input.allotment != nil)
        }
        line.waits = first != nil
        line.after = first
    }
}
