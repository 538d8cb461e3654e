package import Inventory
package import NodeCore
package import Primitives

// Fingerprints the parts of an answer that must be true. A replay matches the first answer.

extension Answer {
    /// Nil for an answer that says nothing about the state.
    var writeFingerprint: UInt64? {
        // `ShopCheck` knows the rules for keys.
        if case .outcome(.refused(.feature(let refusal))) = self,
            refusal == .soldByAnother || refusal == .keys(.invalid)
        {
            return nil
        }
        // It depends on the leader's settings, and `CheckoutCheck` knows that rule.
        if case .outcome(.refused(.noProvider)) = self { return nil }
        if case .outcome(let outcome) = self { return outcome.fingerprint }
        if case .paymentUnderWay = self { return AnswerKind.payment.fingerprint }
        if case .paymentAwaits = self { return AnswerKind.payment.fingerprint }
        return nil
    }

    var holdFingerprint: UInt64? {
        guard case .outcome(let outcome) = self else { return nil }
        return outcome.fingerprint
    }

    /// Whether the answer reports a new hold, which only the call's own command can have created.
    var isNewHold: Bool {
        if case .outcome(.hold(_, .first)) = self { true } else { false }
    }

    var promisesNothingWasDone: Bool {
        if case .unavailable = self { return true }
        if case .notLeader = self { return true }
        return false
    }
}

/// Kinds of answers. Each seeds the fingerprint that the answer's content is mixed into.
enum AnswerKind: UInt64 {
    case done, venue, event, blocked, hold, released, payment, order, declined, refused
    case missing, keyReused, keyInProgress, pending, committed, holdExpired, holdReleased
    case unknownSeat, archived, queue, ticket, wish

    var hash: StableHash { StableHash(seed: rawValue) }
    var fingerprint: UInt64 { hash.value }
}

extension Outcome {
    /// A fingerprint of the parts that must be true.
    var fingerprint: UInt64 {
        switch self {
        case .done, .refundsDue: return AnswerKind.done.fingerprint
        case .venue: return AnswerKind.venue.fingerprint
        case .event(let event, _):
            var hash = AnswerKind.event.hash
            hash.combine(UInt64(event.content.status.rawValue))
            return hash.value
        case .blocked: return AnswerKind.blocked.fingerprint
        case .hold(let hold, _): return hold.fingerprint
        case .released: return AnswerKind.released.fingerprint
        case .payment: return AnswerKind.payment.fingerprint
        case .order(let order, _): return order.fingerprint
        case .feature(let outcome): return outcome.fingerprint
        case .refused(let refusal): return refusal.fingerprint
        }
    }
}

extension OrderView {
    var fingerprint: UInt64 {
        var hash = AnswerKind.order.hash
        hash.combine(id.bits)
        hash.combine(UInt64(status.rawValue))
        for seat in seats { hash.combine(UInt64(seat.rawValue)) }
        return hash.value
    }
}

extension HoldView {
    var fingerprint: UInt64 {
        var hash = AnswerKind.hold.hash
        hash.combine(id.bits)
        hash.combine(UInt64(status.rawValue))
        hash.combine(UInt64(bitPattern: expiresAt.rawValue))
        for seat in seats { hash.combine(UInt64(seat.rawValue)) }
        return hash.value
    }
}

extension Refusal {
    var fingerprint: UInt64 {
        switch self {
        case .paymentDeclined(let payment):
            var hash = AnswerKind.declined.hash
            hash.combine(payment.id.bits)
            hash.combine(payment.cause.rawValue)
            return hash.value
        case .seatsUnavailable(let conflicts, in: _):
            var hash = AnswerKind.refused.hash
            for conflict in conflicts {
                hash.combine(UInt64(conflict.seat.rawValue) << 8 | UInt64(conflict.state.rawValue))
            }
            return hash.value
        case .notFound(let missing):
            var hash = AnswerKind.missing.hash
            hash.combine(UInt64(missing.rawValue))
            return hash.value
        case .holdCommitted(let order):
            var hash = AnswerKind.committed.hash
            hash.combine(order.bits)
            return hash.value
        case .eventArchived: return AnswerKind.archived.fingerprint
        case .idempotencyKeyReused: return AnswerKind.keyReused.fingerprint
        case .idempotencyInProgress: return AnswerKind.keyInProgress.fingerprint
        case .paymentPending: return AnswerKind.pending.fingerprint
        case .holdExpired: return AnswerKind.holdExpired.fingerprint
        case .holdReleased: return AnswerKind.holdReleased.fingerprint
        case .unknownSeat(let seat):
            var hash = AnswerKind.unknownSeat.hash
            hash.combine(UInt64(seat.rawValue))
            return hash.value
        case .notOnSale, .saleClosed, .eventInvalid, .limitExceeded, .ttlOutOfRange,
            .layoutIncomplete, .pricesInvalid, .amountMismatch, .tooFewSeats, .optionRefused,
            .fareInvalid, .refundTooHigh, .refundDiffers, .refundPaid, .orderReplaced,
            .amountChanged,
            .noProvider,
            .feature:
            // Refusals are rare enough to hash as text.
            var hash = AnswerKind.refused.hash
            hash.combine("\(self)")
            return hash.value
        }
    }
}

extension Operation {
    /// Random bits that only this call's command carries.
    var ownBits: UInt128? {
        guard case .write(let write) = self else { return nil }
        return write.command(paymentDeadline: .zero)?.ownBits
    }
}

extension Command {
    var ownBits: UInt128? {
        switch unsigned {
        case .shard(_, .hold(let hold)): hold.hold.bits
        case .shard(_, .beginPayment(let command)): command.payment.bits
        case .shard(_, .bookPaid(let command)): command.payment.bits
        case .shard(_, .feature(let command)): command.ownBits
        case .system, .shard, .signed: nil
        }
    }
}

extension WriteOperation {
    /// The command that a node creates for this operation, in a cluster that sells a `NodeSale`.
    package func command(paymentDeadline: Milliseconds) -> Command? {
        switch self {
        case .hold(let hold):
            .shard(
                hold.event.shard,
                .hold(
                    HoldSeats(
                        event: hold.event,
                        hold: HoldID(beside: hold.event, bits: hold.holdBits),
                        user: hold.user, key: hold.key, seats: hold.seats.map(NodeSale.index),
                        ttlSeconds: hold.ttlSeconds, ticketBits: hold.ticket?.bits,
                        options: hold.options?.command)))
        case .amendHold(let amendment):
            .shard(
                amendment.hold.shard,
                .amendHold(
                    AmendHold(
                        hold: amendment.hold, extendSeconds: amendment.extendSeconds,
                        releaseSeats: amendment.releaseSeats.map(NodeSale.index),
                        addSeats: amendment.addSeats.map(NodeSale.index),
                        seatsMax: amendment.seatsMax, key: amendment.key)))
        case .releaseHold(let hold):
            .shard(hold.shard, .releaseHold(hold))
        case .purchase(let payment):
            .shard(payment.hold.shard, payment.command(deadline: paymentDeadline))
        case .cancelOrder(let order, nil, let amount, let bits):
            .shard(
                order.shard,
                .cancelOrder(
                    CancelOrder(
                        order: order, refund: RefundID(beside: order, bits: bits),
                        amount: amount)))
        case .cancelOrder(let order, let seats?, let amount, let bits):
            .shard(
                order.shard,
                .cancelSeats(
                    CancelSeats(
                        order: order, seats: seats.map(NodeSale.index),
                        refund: RefundID(beside: order, bits: bits), amount: amount)))
        case .settlePayment(let settlement):
            .shard(settlement.payment.shard, .settlePayment(settlement))
        case .payOutRefund(let refund, let reference, _):
            .shard(
                refund.shard,
                .observeRefund(
                    ObserveRefund(refund: refund, reference: reference, word: .paidOut)))
        case .setBlocked(let event, let seats, let target, let allotment):
            .shard(
                event.shard,
                .setBlocked(
                    SetBlocked(
                        event: event, seats: seats.map(NodeSale.index), target: target,
                        allotment: allotment)))
        case .feature(let command): .shard(command.traits.event.shard, .feature(command))
        case .giveOrder(let command): .shard(command.order.shard, .giveOrder(command))
        case .correctOrder(let command): .shard(command.order.shard, .correctOrder(command))
        case .amendEvent(let change, _): .shard(change.event.shard, .amendEvent(change))
        case .remembered(_, let operation), .by(_, let operation):
            operation.command(paymentDeadline: paymentDeadline)
        case .createVenue, .createEvent, .webhook, .amendVenue, .setShop, .erasePersonalData, .keys,
            .setDrawing:
            nil
        }
    }
}

extension Command {
    /// Matches `WriteOperation.command`, which lacks what a leader adds from its state. The log has
    /// annotations only if all members could read them at that moment.
    var asAsked: Command {
        if case .shard(_, .beginPayment) = unsigned { return unsigned.atAnyProvider }
        guard case .shard(let shard, .hold(var hold)) = unsigned else { return unsigned }
        hold.annotations = nil
        if var options = hold.options {
            if let move = options.move {
                options.exchange = SeatExchange(order: move.order.id, seats: move.seats)
            }
            (options.move, options.inherited, options.exchangedTypes) = (nil, nil, [])
            hold.options = options
        }
        return .shard(shard, .hold(hold))
    }

    /// A leader with `own` names no provider, and drops the token.
    var atAnyProvider: Command {
        guard case .shard(let shard, .beginPayment(var payment)) = self,
            payment.provider != PaymentRow.external
        else { return self }
        (payment.provider, payment.token) = (NodeSale.provider, "")
        return .shard(shard, .beginPayment(payment))
    }
}

extension Inventory {
    /// The answer of a leader with this state, if it would append nothing.
    mutating func answer(to command: Command, at now: WallTime, by level: FeatureLevel) -> Outcome?
    {
        switch command {
        case .shard(let shard, .hold(var hold)):
            guard let exchange = hold.options?.exchange else { break }
            hold.options?.exchangedTypes = level >= .tenth ? ticketTypes(of: exchange) : []
            if event(hold.event) != nil,
                order(exchange.order)?.event.content.event.event != hold.event
            {
                do {
                    let move = try moveSource(exchange, to: hold.event, for: (hold.user, hold.key))
                    hold.options?.exchange = nil
                    hold.options?.move = move.source
                } catch {
                    if order(exchange.order) != nil || exchange.order.shard != shard {
                        return .refused(error)
                    }
                }
            }
            return judge(.shard(shard, .hold(hold)), at: now, by: level)
        case .shard(_, .beginPayment(let payment)):
            return judge(command, at: now, by: level) ?? refusal(toPledgeFor: payment.hold, level)
        case .shard(_, .bookPaid(let payment)):
            return judge(command, at: now, by: level) ?? refusal(toPledgeFor: payment.hold, level)
        case .shard, .system, .signed: break
        }
        return judge(command, at: now, by: level)
    }

    private mutating func refusal(toPledgeFor hold: HoldID, _ level: FeatureLevel) -> Outcome? {
        pledge(for: hold).flatMap { judge($0.command, at: .zero, by: level) }
    }
}

extension NewHoldOptions {
    /// Assumes a venue with one section.
    fileprivate var command: HoldOptions {
        var options = HoldOptions(
            pick: pick, allotment: allotment,
            exchange: exchange.map {
                SeatExchange(
                    order: $0.order, seats: $0.seats.map(NodeSale.index),
                    changesHands: mayChangeHands)
            })
        options.fares = tickets.map { FareChoice(seat: NodeSale.index($0.key), type: $0.value) }
            .sorted { $0.seat < $1.seat }
        return options
    }
}

extension NewPayment {
    fileprivate func command(deadline: Milliseconds) -> ShardCommand {
        let payment = PaymentID(beside: hold, bits: paymentBits)
        let order = OrderID(beside: hold, bits: orderBits)
        var command = BeginPayment(
            hold: hold, key: key, token: "", provider: NodeSale.provider, payment: payment,
            order: order, deadline: deadline)
        command.expectedAmount = expectedAmount
        switch form {
        case .token(let token): command.token = token
        case .paid(let method, let reference, let amount, let currency):
            var booking = BookPaid(
                hold: hold, key: key, payment: payment, order: order, method: method,
                reference: reference, amount: amount, currency: currency)
            booking.expectedAmount = expectedAmount
            return .bookPaid(booking)
        case .paying(let seconds, _):
            command.provider = PaymentRow.external
            command.deadline = .seconds(Int64(seconds ?? 0))
            command.deadlineRule = seconds == nil ? .report : .free
        }
        return .beginPayment(command)
    }
}
