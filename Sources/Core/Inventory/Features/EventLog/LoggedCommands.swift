// Decides which commands go into an event's log, the audit trail that says who changed what.
//
// An *attributed* command names the API key that asked for it. If such a command changes something,
// `record` adds a row to the log. Changes of the event are also reported in the *feed*, the list of
// changes that a shop's own systems read.

import Primitives

extension ShardCommand {
    /// Whether the command must name its API key, because the key is recorded in the event's log or
    /// as the seller of an order.
    package var isAttributed: Bool {
        switch self {
        case .createEvent, .amendEvent, .setBlocked, .feature(.allotments),
            .feature(.waitingRoom(.set)), .cancelOrder, .cancelSeats, .giveOrder, .correctOrder,
            .observeRefund, .observeDispute, .bookOrders,
            .beginPayment, .bookPaid, .settlePayment, .feature(.wishes(.set)):
            true
        // Holds, and moves to another event, are attributed only when they begin an exchange.
        case .hold(let hold): hold.options?.exchange != nil
        case .moveStep(let step): if case .pledge = step.action { true } else { false }
        case .feature(.waitingRoom(.join)), .feature(.waitingRoom(.admit)), .amendHold,
            .releaseHold, .trackPayment, .observePayment, .expireDue,
            .archiveEvent, .purgeEvent, .erasePersonalData, .feature(.door), .feature(.wishes),
            .feature(.certificate), .feature(.resend):
            false
        }
    }
}

extension EventLogs {
    /// Facts for the log that must be read before the command is applied, because it overwrites
    /// them.
    struct Intent {
        fileprivate var cancelledSeats: [SeatIndex]
        fileprivate var isHandover: Bool
    }

    func intent(of command: ShardCommand, _ kernel: some EventLogKernel) -> Intent {
        Intent(
            cancelledSeats: seats(cancelledBy: command, kernel),
            isHandover: isHandover(command, kernel))
    }

    /// The seats that the command would cancel, as long as the order still has them.
    private func seats(cancelledBy command: ShardCommand, _ kernel: some EventLogKernel)
        -> [SeatIndex]
    {
        func seats(of order: OrderID) -> [SeatIndex] {
            kernel.orderIndex(order).map { kernel.orders[$0].row.seats } ?? []
        }
        if case .cancelOrder(let all) = command { return seats(of: all.order) }
        guard case .cancelSeats(let part) = command else { return [] }
        return seats(of: part.order).filter(part.seats.contains)
    }

    /// Whether the command would give an order to another user.
    private func isHandover(_ command: ShardCommand, _ kernel: some EventLogKernel) -> Bool {
        guard case .giveOrder(let change) = command, let index = kernel.orderIndex(change.order)
        else {
            return false
        }
        return change.user?.hasSameUTF8(as: kernel.orders[index].row.holder) == false
    }

    /// Records an attributed command that has changed something.
    mutating func record(
        _ command: ShardCommand, _ intent: Intent, _ outcome: Outcome, at now: WallTime,
        _ kernel: inout some EventLogKernel
    ) {
        let seats = intent.cancelledSeats
        switch command {
        case .createEvent(let event):
            log(.eventCreated, command, of: event.event, at: now, kernel)
            reportToFeed(.eventCreated, of: event.event, at: now, &kernel)
        case .amendEvent(let change): log(.eventChanged, command, of: change.event, at: now, kernel)
        case .setBlocked(let block): logBlocking(block, at: now, &kernel)
        case .feature(.allotments(var change)):
            // The log must not reveal the access code, so an empty text replaces it.
            change.code = change.code.map { $0.map { _ in "" } }
            log(.allotmentChanged, .setAllotment(change), of: change.event, at: now, kernel)
            reportToFeed(
                .allotmentChanged, of: change.event, allotment: change.name, at: now, &kernel)
        case .feature(.waitingRoom(.set(var change))):
            // The log must not reveal the secret that decides a draw.
            change.secret = .zero
            log(.queueChanged, .setQueue(change), of: change.event, at: now, kernel)
            reportToFeed(.queueChanged, of: change.event, at: now, &kernel)
        case .feature(.wishes(.set(var change))):
            change.secret = .zero
            log(.wishesChanged, .feature(.wishes(.set(change))), of: change.event, at: now, kernel)
        case .cancelOrder(let all): log(.orderCancelled, of: all.order, seats, at: now, kernel)
        case .cancelSeats(let part): log(.orderCancelled, of: part.order, seats, at: now, kernel)
        case .giveOrder(let change) where intent.isHandover:
            log(.orderHandedOver, of: change.order, subject: change.user, at: now, kernel)
        case .giveOrder(let change): log(.orderAnnotated, of: change.order, at: now, kernel)
        case .correctOrder(let correction):
            // The other kind of correction is a reissue, which `logExchange` records.
            guard case .refund(let amount) = correction.action else { return }
            log(.orderRefunded, of: correction.order, subject: "\(amount)", at: now, kernel)
        case .settlePayment(let report):
            // A refused report gets here too, because storing it in the payment's `refusedReports`
            // is a change. It isn't logged.
            if case .refused = outcome { return }
            logSettlement(report, at: now, kernel)
        case .observeDispute(let report): logDispute(report, at: now, kernel)
        case .moveStep(let step):
            // A move is an exchange for seats of another event. Its `pledge` step sets the old
            // seats aside, so that step is logged as the offer.
            guard case .pledge(let seats, _, _) = step.action else { return }
            log(.exchangeOffered, of: step.order, seats, at: now, kernel)
        case .observeRefund(let report):
            guard report.payoutStatus ?? .succeeded == .succeeded,
                let refund = kernel.refundIndex(report.refund)
            else { return }
            let order = kernel.orderIndex(ofPayment: kernel.refunds[refund].row.paymentIndex)
            log(
                .refundPaidOut, of: kernel.orders[order].row.id, subject: report.refund.text,
                at: now,
                kernel)
        case .hold(let hold):
            // A refused hold can get here too, because it may have changed something by ending
            // other holds whose time was up. `.first` means that the hold is new.
            guard case .hold(_, .first) = outcome, let exchange = hold.options?.exchange else {
                return
            }
            log(.exchangeOffered, of: exchange.order, exchange.seats, at: now, kernel)
        case .beginPayment, .bookPaid, .feature(.waitingRoom(.join)),
            .feature(.waitingRoom(.admit)), .amendHold, .releaseHold, .trackPayment,
            .observePayment, .expireDue, .archiveEvent, .purgeEvent, .bookOrders,
            .erasePersonalData, .feature(.door), .feature(.wishes),
            .feature(.certificate), .feature(.resend):
            break
        }
    }

    /// Logs a seller's report that a payment has succeeded or failed.
    private mutating func logSettlement(
        _ report: SettlePayment, at now: WallTime, _ kernel: some EventLogKernel
    ) {
        guard kernel.level.logsSettlements, let index = kernel.paymentIndex(report.payment) else {
            return
        }
        let isFromItsSeller =
            kernel.payments[index].row.seller?.hasSameUTF8(as: kernel.requestingKey ?? "") == true
        let isPayLater = kernel.payments[index].row.reservedUntil != nil
        // Skip a report from the API key that began the payment, because an online shop's thousands
        // of abandoned checkouts would flood the log. Reports about pay-later orders are always
        // logged.
        guard !isFromItsSeller || isPayLater else { return }
        log(
            report.isPaid ? .paymentSucceeded : .paymentFailed,
            of: kernel.orders[kernel.orderIndex(ofPayment: index)].row.id,
            subject: report.payment.text, at: now, kernel
        )
    }

    private mutating func logDispute(
        _ report: ObserveDispute, at now: WallTime, _ kernel: some EventLogKernel
    ) {
        guard kernel.level.guardsDisputes, let index = kernel.disputedPayment(report) else {
            return
        }
        let action: LoggedAction =
            switch report.dispute.status {
            case .open: .paymentDisputed
            case .lost: .disputeLost
            case .won: .disputeWon
            }
        log(
            action, of: kernel.orders[kernel.orderIndex(ofPayment: index)].row.id,
            subject: kernel.payments[index].row.id.text, at: now, kernel)
    }

    mutating func logBlocking(
        _ block: SetBlocked, at now: WallTime, _ kernel: inout some EventLogKernel
    ) {
        log(.seatsBlocked, .setBlocked(block), of: block.event, at: now, kernel)
        reportToFeed(
            block.target == .blocked ? .seatsBlocked : .seatsUnblocked, of: block.event,
            seats: block.seats, allotment: block.allotment,
            isUntilBooked: block.isUntilBooked == true, at: now, &kernel)
    }

    /// Called when an order replaces seats of another one. That may be long after the request, when
    /// the provider reports the payment.
    mutating func logExchange(
        of seats: [SeatIndex], ofOrder former: OrderIndex, for order: OrderIndex, at now: WallTime,
        _ kernel: some EventLogKernel
    ) {
        let event = kernel.orders[former].row.eventNumber
        // `requestingKey` is nil if a provider's report finishes the exchange. If the event also
        // has no log, the exchange began before the cluster kept logs, so it is skipped.
        guard kernel.requestingKey != nil || byEvent[event] != nil else { return }
        var row = EventLogRow(
            eventNumber: event, at: now,
            owner: kernel.requestingKey ?? kernel.seller(ofOrder: order),
            action: kernel.isReissue(order: order) ? .orderReissued : .orderExchanged)
        row.order = kernel.orders[former].row.id
        row.seats = seats
        row.subject = kernel.orders[order].row.id.text
        log(row, kernel.level)
    }

    /// The same for seats that have moved to another event.
    mutating func logMove(
        _ move: Move, ofOrder index: OrderIndex, at now: WallTime, _ kernel: some EventLogKernel
    ) {
        var row = EventLogRow(
            eventNumber: kernel.orders[index].row.eventNumber, at: now, owner: move.requestingKey,
            action: .orderExchanged)
        row.order = kernel.orders[index].row.id
        row.seats = move.seats
        row.subject = move.successor?.id.text
        log(row, kernel.level)
    }

    mutating func log(
        _ action: LoggedAction, _ command: ShardCommand, of event: EventID, at now: WallTime,
        _ kernel: some EventLogKernel
    ) {
        guard let index = kernel.rawIndex(of: event) else { return }
        var row = EventLogRow(
            eventNumber: kernel.events[index].row.number, at: now, owner: kernel.requestingKey,
            action: action)
        row.command = ByteWriter(capacity: 64).appending([.shard(kernel.id, command)]).bytes
        if kernel.level.keepsPriceDifferences, case .amendEvent(let change) = command,
            change.setsOnlyPrices
        {
            row.setsOnlyPrices = true
        }
        log(row, kernel.level)
    }

    mutating func log(
        _ action: LoggedAction, of order: OrderID, _ seats: [SeatIndex] = [],
        subject: String? = nil, at now: WallTime, _ kernel: some EventLogKernel
    ) {
        guard let index = kernel.rawIndex(of: order) else { return }
        var row = EventLogRow(
            eventNumber: kernel.orders[index].row.eventNumber, at: now, owner: kernel.requestingKey,
            action: action)
        row.order = order
        row.seats = seats
        row.subject = subject
        log(row, kernel.level)
    }

    /// Adds a change of the event to the feed.
    private func reportToFeed(
        _ kind: FeedKind, of event: EventID, seats: [SeatIndex] = [], allotment: String? = nil,
        isUntilBooked: Bool = false, at now: WallTime, _ kernel: inout some EventLogKernel
    ) {
        guard let index = kernel.rawIndex(of: event) else { return }
        var number = try? kernel.allotment(named: allotment, ofEvent: index)
        if isUntilBooked { number = SeatPools.awaited }
        kernel.appendToFeed(
            ofEvent: index, kind, seats: seats, details: .allotment(number ?? 0), at: now)
    }
}

extension AmendEvent {
    fileprivate var setsOnlyPrices: Bool {
        var rest = self
        (rest.seen, rest.prices, rest.ticketTypes) = (nil, nil, nil)
        (rest.sellersTypes, rest.publicTypes, rest.priceCategories) = (nil, nil, nil)
        (rest.categories, rest.categoryPrices) = (nil, nil)
        return rest == AmendEvent(event: event)
    }
}
