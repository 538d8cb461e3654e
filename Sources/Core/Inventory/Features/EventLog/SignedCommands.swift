import Primitives

// A signed command names the key that asked for it. The rules don't know about that. They apply the
// command as usual, and its effect is recorded here afterwards.

extension ShardCommand {
    /// Whether the command's key is recorded, in the event's log or as the seller of an order.
    package var isSigned: Bool {
        switch self {
        case .createEvent, .amendEvent, .setBlocked, .feature(.allotments),
            .feature(.waitingRoom(.set)), .cancelOrder, .cancelSeats, .giveOrder, .correctOrder,
            .observeRefund,
            .beginPayment, .bookPaid, .settlePayment, .feature(.wishes(.set)):
            true
        case .hold(let hold): hold.options?.exchange != nil
        case .moveStep(let step): if case .pledge = step.action { true } else { false }
        case .feature(.waitingRoom(.join)), .feature(.waitingRoom(.admit)), .amendHold,
            .releaseHold, .trackPayment, .observePayment, .observeDispute, .expireDue,
            .archiveEvent, .purgeEvent, .erasePersonalData, .feature(.door), .feature(.wishes),
            .feature(.certificate), .feature(.resend):
            false
        }
    }

    /// A correction leaves the order with its seller.
    fileprivate var isCorrection: Bool { if case .correctOrder = self { true } else { false } }
}

extension Command {
    /// The same command without its key.
    package var unsigned: Command {
        if case .signed(_, let shard, let command) = self { .shard(shard, command) } else { self }
    }
}

extension Inventory {
    mutating func apply(
        _ command: ShardCommand, to shard: ShardID, by owner: String, at stamp: WallTime
    )
        -> Outcome
    {
        let place = shardIndex(shard)
        let (digest, payment) = (eventShards[place].digest, eventShards[place].payments.endIndex)
        let seats = eventShards[place].seats(cancelledBy: command)
        let isHandover = eventShards[place].isHandover(command)
        eventShards[place].signer = owner
        defer { eventShards[place].signer = nil }
        let outcome = apply(.shard(shard, command))
        // Refusals, repeated requests, and entries that were already applied leave no trace.
        guard eventShards[place].digest != digest else { return outcome }
        if eventShards[place].payments.endIndex > payment, !command.isCorrection {
            eventShards[place].noteSeller(owner, ofPayment: payment)
        }
        let now = max(eventShards[place].clock, stamp)
        eventShards[place].record(
            command, outcome, cancelling: seats, isHandover: isHandover, at: now)
        return outcome
    }
}

extension EventShard {
    /// The seats that the command would cancel, as long as the order still has them.
    fileprivate func seats(cancelledBy command: ShardCommand) -> [SeatIndex] {
        func seats(of order: OrderID) -> [SeatIndex] {
            orderIndex(order).map { orders[$0].row.seats } ?? []
        }
        if case .cancelOrder(let all) = command { return seats(of: all.order) }
        guard case .cancelSeats(let part) = command else { return [] }
        return seats(of: part.order).filter(part.seats.contains)
    }

    /// Whether the command would give an order to another user.
    fileprivate func isHandover(_ command: ShardCommand) -> Bool {
        guard case .giveOrder(let change) = command, let index = orderIndex(change.order) else {
            return false
        }
        return change.user?.hasSameUTF8(as: orders[index].row.holder) == false
    }

    /// Records a signed command that has changed something.
    fileprivate mutating func record(
        _ command: ShardCommand, _ outcome: Outcome, cancelling seats: [SeatIndex],
        isHandover: Bool, at now: WallTime
    ) {
        switch command {
        case .createEvent(let event):
            log(.eventCreated, command, of: event.event, at: now)
            tell(.eventCreated, of: event.event, at: now)
        case .amendEvent(let change): log(.eventChanged, command, of: change.event, at: now)
        case .setBlocked(let block):
            log(.seatsBlocked, command, of: block.event, at: now)
            tell(
                block.target == .blocked ? .seatsBlocked : .seatsUnblocked, of: block.event,
                seats: block.seats, allotment: block.allotment, at: now)
        case .feature(.allotments(var change)):
            // The log keeps only whether there is a code.
            change.code = change.code.map { $0.map { _ in "" } }
            log(.allotmentChanged, .setAllotment(change), of: change.event, at: now)
            tell(.allotmentChanged, of: change.event, allotment: change.name, at: now)
        case .feature(.waitingRoom(.set(var change))):
            change.secret = .zero
            log(.queueChanged, .setQueue(change), of: change.event, at: now)
            tell(.queueChanged, of: change.event, at: now)
        case .feature(.wishes(.set(var change))):
            change.secret = .zero
            log(.wishesChanged, .feature(.wishes(.set(change))), of: change.event, at: now)
        case .cancelOrder(let all): log(.orderCancelled, of: all.order, seats, at: now)
        case .cancelSeats(let part): log(.orderCancelled, of: part.order, seats, at: now)
        case .giveOrder(let change) where isHandover:
            log(.orderHandedOver, of: change.order, subject: change.user, at: now)
        case .giveOrder(let change): log(.orderAnnotated, of: change.order, at: now)
        case .correctOrder(let correction):
            // A reissue is logged with its exchange.
            guard case .refund(let amount) = correction.action else { return }
            log(.orderRefunded, of: correction.order, subject: "\(amount)", at: now)
        case .settlePayment(let word):
            // Leaves out a checkout's own payments, because they fail by the thousand.
            guard level.logsSettlements, let index = paymentIndex(word.payment),
                payments[index].row.seller?.hasSameUTF8(as: signer ?? "") != true
                    || payments[index].row.reservedUntil != nil
            else { return }
            log(
                word.isPaid ? .paymentSucceeded : .paymentFailed,
                of: orders[orderIndex(ofPayment: index)].row.id, subject: word.payment.text, at: now
            )
        case .moveStep(let step):
            guard case .pledge(let seats, _, _) = step.action else { return }
            log(.exchangeOffered, of: step.order, seats, at: now)
        case .observeRefund(let word):
            guard let refund = refundIndex(word.refund) else { return }
            let order = orderIndex(ofPayment: refunds[refund].row.paymentIndex)
            log(.refundPaidOut, of: orders[order].row.id, subject: word.refund.text, at: now)
        case .hold(let hold):
            // A refused hold changes the digest, too, if it ends lapsed holds.
            guard case .hold(_, .first) = outcome, let exchange = hold.options?.exchange else {
                return
            }
            log(.exchangeOffered, of: exchange.order, exchange.seats, at: now)
        case .beginPayment, .bookPaid, .feature(.waitingRoom(.join)),
            .feature(.waitingRoom(.admit)), .amendHold, .releaseHold, .trackPayment,
            .observePayment, .observeDispute, .expireDue, .archiveEvent, .purgeEvent,
            .erasePersonalData, .feature(.door), .feature(.wishes),
            .feature(.certificate), .feature(.resend):
            break
        }
    }

    /// Called when an order replaces seats of another one. That may be long after the request, when
    /// the provider reports the payment.
    mutating func logExchange(
        of seats: [SeatIndex], ofOrder former: OrderIndex, for order: OrderIndex, at now: WallTime
    ) {
        let event = orders[former].row.eventNumber
        // The offer has begun the log, unless it was made before the cluster kept logs.
        guard signer != nil || eventLogs[event] != nil else { return }
        var row = EventLogRow(
            eventNumber: event, at: now, owner: signer ?? seller(ofOrder: order),
            action: isReissue(order: order) ? .orderReissued : .orderExchanged)
        (row.order, row.seats) = (orders[former].row.id, seats)
        row.subject = orders[order].row.id.text
        log(row)
    }

    /// The same for seats that have moved to another event.
    mutating func logMove(_ move: Move, ofOrder index: OrderIndex, at now: WallTime) {
        var row = EventLogRow(
            eventNumber: orders[index].row.eventNumber, at: now, owner: move.signer,
            action: .orderExchanged)
        (row.order, row.seats) = (orders[index].row.id, move.seats)
        row.subject = move.successor?.id.text
        log(row)
    }

    mutating func log(
        _ action: LoggedAction, _ command: ShardCommand, of event: EventID, at now: WallTime
    ) {
        guard let index = place(of: event) else { return }
        var row = EventLogRow(
            eventNumber: events[index].row.number, at: now, owner: signer, action: action)
        row.command = ByteWriter(capacity: 64).appending([.shard(id, command)]).bytes
        log(row)
    }

    private mutating func log(
        _ action: LoggedAction, of order: OrderID, _ seats: [SeatIndex] = [],
        subject: String? = nil, at now: WallTime
    ) {
        guard let index = place(of: order) else { return }
        var row = EventLogRow(
            eventNumber: orders[index].row.eventNumber, at: now, owner: signer, action: action)
        (row.order, row.seats, row.subject) = (order, seats, subject)
        log(row)
    }

    mutating func tell(
        _ kind: FeedKind, of event: EventID, seats: [SeatIndex] = [], allotment: String? = nil,
        at now: WallTime
    ) {
        guard let index = place(of: event) else { return }
        let number = try? self.allotment(named: allotment, ofEvent: index)
        noteChange(ofEvent: index, kind, seats: seats, numbers: (Int64(number ?? 0), 0), at: now)
    }
}
