package import Inventory
package import NodeCore
package import Primitives

// Helps `AnswerCheck` to match a client's request with its command in the log.
//
// The two differ, because a leader adds what it knows, such as the provider's name or the ticket
// types of exchanged seats. `WriteOperation.command` builds a command from the request, and
// `Command.asAsked` strips the leader's additions from a logged command. The results are equal if
// they belong together.

extension Operation {
    /// The random part of the id that this call creates. No other call's command has it.
    var ownBits: UInt128? {
        guard case .write(let write) = self else { return nil }
        return write.command(paymentDeadline: .zero)?.ownBits
    }
}

extension Command {
    var ownBits: UInt128? {
        switch unattributed {
        case .shard(_, .hold(let hold)): hold.hold.bits
        case .shard(_, .beginPayment(let command)): command.payment.bits
        case .shard(_, .bookPaid(let command)): command.payment.bits
        case .shard(_, .feature(let command)): command.ownBits
        case .system, .shard, .attributed: nil
        }
    }
}

extension WriteOperation {
    /// The command that a node creates for this operation, in a cluster that sells a `NodeSale`.
    package func command(paymentDeadline: Milliseconds) -> Command? {
        switch self {
        case .hold(let hold): .shard(hold.event.shard, .hold(hold.command))
        case .amendHold(let change): .shard(change.hold.shard, .amendHold(change.command))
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
        case .payOutRefund(let refund, let reference, _, let amount):
            .shard(
                refund.shard,
                .observeRefund(ObserveRefund(payoutOf: refund, reference, expecting: amount)))
        case .reportPayout(let report): .shard(report.refund.shard, .observeRefund(report))
        case .reportDispute(let report): .shard(report.payment.shard, .observeDispute(report))
        case .setBlocked(let event, let seats, let target, let allotment, let taken, let until):
            .shard(
                event.shard,
                .setBlocked(
                    SetBlocked(
                        event: event, seats: seats.map(NodeSale.index), target: target,
                        allotment: allotment, includesTaken: taken, isUntilBooked: until)))
        case .feature(let command): .shard(command.traits.event.shard, .feature(command))
        case .giveOrder(let command): .shard(command.order.shard, .giveOrder(command))
        // The simulated admin's placeholders for seats are their real numbers.
        case .bookOrders(let orders):
            .shard(orders.command.event.shard, .bookOrders(orders.command))
        case .correctOrder(let command): .shard(command.order.shard, .correctOrder(command))
        case .amendEvent(let change, _): .shard(change.event.shard, .amendEvent(change))
        case .remembered(_, let operation), .by(_, let operation):
            operation.command(paymentDeadline: paymentDeadline)
        case .createVenue, .createEvent, .webhook, .amendVenue, .setShop, .erasePersonalData, .keys,
            .setDrawing:
            nil
        }
    }

    /// Whether the answer is a refusal that a leader gives before it builds a command. No state of
    /// the inventory can explain such a refusal.
    func isRefusedByLeader(_ answer: Answer) -> Bool {
        guard case .outcome(.refused(let refusal)) = answer else { return false }
        switch (self, refusal) {
        // `.by` names the API key. For such a key, another organization's things don't exist.
        case (.by(let key, _), .notFound) where key.organization != nil: return true
        case (.by(let key, _), .optionRefused(.orderNotExchangeable)) where key.organization != nil:
            return true
        // Only the leader knows whether a provider can make the refund.
        case (.by(_, .payOutRefund), .notFound), (.payOutRefund, .notFound): return true
        case (_, .optionRefused(.exchangeReserved)): return true
        // Only sellers may use the guest ticket type.
        case (.by(_, .hold(let hold)), .fareInvalid) where !hold.isBySeller:
            return hold.options?.tickets.values.contains(Agency.guestType) == true
        case (_, _): return false
        }
    }
}

extension Command {
    /// This logged command without what the leader has added from its state, so that it equals
    /// `WriteOperation.command`. Annotations are removed too.
    var asAsked: Command {
        switch unattributed {
        case .shard(let shard, .beginPayment(var payment)):
            payment.annotations = nil
            // A payment that waits for the seller's report has no deadline in its request.
            if payment.deadlineRule == .report { payment.deadline = .zero }
            return Command.shard(shard, .beginPayment(payment)).atAnyProvider
        case .shard(let shard, .bookPaid(var payment)):
            payment.annotations = nil
            return .shard(shard, .bookPaid(payment))
        case .shard(let shard, .observeRefund(var report)) where report.payoutStatus == nil:
            report.method = nil
            return .shard(shard, .observeRefund(report))
        case .shard(let shard, .amendHold(var change)) where change.addSeats.isEmpty:
            change.seatsMax = 0
            return .shard(shard, .amendHold(change))
        case .shard(let shard, .hold(let hold)): return .shard(shard, .hold(hold.asAsked))
        case .shard, .system, .attributed: return unattributed
        }
    }

    /// Returns the form in which a leader has tried this command. `asAsked` has dropped three
    /// things that can change an answer, and this puts them back: the API key that sent a cashier's
    /// report, a payout's method, and a hold's annotations.
    func asTried(for operation: Operation) -> Command {
        switch (self, operation) {
        case (.shard(let shard, .settlePayment(let report)), .write(.by(let key, _))):
            return .attributed(by: key.owner, shard, .settlePayment(report))
        case (.shard(let shard, .observeRefund(var report)), .write(.by(let key, let write))):
            if case .payOutRefund(_, _, let method, _) = write { report.method = method }
            return .attributed(by: key.owner, shard, .observeRefund(report))
        case (.shard(let shard, .hold(var hold)), .write(.hold(let asked))),
            (.shard(let shard, .hold(var hold)), .write(.by(_, .hold(let asked)))):
            hold.annotations = asked.annotations
            return .shard(shard, .hold(hold))
        case (_, _): return self
        }
    }

    /// The command with a fixed provider and no token. That hides the leader's setting, because a
    /// leader whose provider is `own` (the shop takes the money) logs neither.
    var atAnyProvider: Command {
        guard case .shard(let shard, .beginPayment(var payment)) = self,
            payment.provider != PaymentRow.external
        else { return self }
        payment.provider = NodeSale.provider
        payment.token = ""
        return .shard(shard, .beginPayment(payment))
    }
}

extension HoldSeats {
    fileprivate var asAsked: HoldSeats {
        var hold = self
        hold.annotations = nil
        guard var options else { return hold }
        if let move = options.move {
            options.exchange = SeatExchange(order: move.order.id, seats: move.seats)
        }
        options.move = nil
        options.inherited = nil
        options.isByOrganizer = nil
        options.exchangedTypes = []
        // A fare without a ticket type is the leader's copy of a price that the seller has set.
        options.fares.removeAll { $0.type == nil }
        hold.options = options == HoldOptions() ? nil : options
        return hold
    }
}

extension Inventory {
    /// Returns the answer that a leader with this state gives without appending an entry. Returns
    /// nil if the command would change something.
    mutating func answer(to command: Command, at now: WallTime, by level: FeatureLevel) -> Outcome?
    {
        switch command {
        case .shard(let shard, .hold(var hold)):
            guard let exchange = hold.options?.exchange else { break }
            hold.options?.exchangedTypes = ticketTypes(of: exchange)
            if exchange.changesHands, level >= .v16, event(hold.event)?.content.status == .paused {
                hold.options?.isByOrganizer = true
            }
            // If the old order belongs to another event, a leader turns the exchange into a move,
            // which carries what the new event needs to know about that order.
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
            return dryRun(.shard(shard, .hold(hold)), at: now, by: level)
        case .shard(_, .beginPayment(let payment)):
            return dryRun(command, at: now, by: level) ?? refusal(toPledgeFor: payment.hold, level)
        case .shard(_, .bookPaid(let payment)):
            return dryRun(command, at: now, by: level) ?? refusal(toPledgeFor: payment.hold, level)
        case .shard, .system, .attributed: break
        }
        return dryRun(command, at: now, by: level)
    }

    /// Before a payment for an exchange between events, the leader locks (pledges) the old seats.
    /// Returns the outcome of that step if it would change nothing, such as its refusal.
    private mutating func refusal(toPledgeFor hold: HoldID, _ level: FeatureLevel) -> Outcome? {
        pledge(for: hold).flatMap { dryRun($0.command, at: .zero, by: level) }
    }
}

extension ObserveRefund {
    fileprivate init(payoutOf refund: RefundID, _ reference: String, expecting amount: Int64?) {
        self.init(refund: refund, reference: reference, status: .paidOut)
        expectedAmount = amount
    }
}

extension NewHold {
    fileprivate var command: HoldSeats {
        var command = HoldSeats(
            event: event, hold: HoldID(beside: event, bits: holdBits), user: user, key: key,
            seats: seats.map(NodeSale.index), ttlSeconds: ttlSeconds,
            amounts: amounts.map { prices in seats.compactMap { prices[$0] } },
            ticketBits: ticket?.bits, options: options?.command)
        command.isBySeller = isBySeller
        return command
    }
}

extension HoldAmendment {
    fileprivate var command: AmendHold {
        var command = AmendHold(
            hold: hold, extendSeconds: extendSeconds,
            releaseSeats: releaseSeats.map(NodeSale.index),
            addSeats: addSeats.map(NodeSale.index), seatsMax: addSeats.isEmpty ? 0 : seatsMax,
            key: key)
        command.fares = Set(tickets.keys).union(amounts.keys).map {
            FareChoice(seat: NodeSale.index($0), type: tickets[$0], amount: amounts[$0])
        }.sorted { $0.seat < $1.seat }
        command.isBySeller = isBySeller
        return command
    }
}

extension NewHoldOptions {
    /// The options as a command has them. Assumes a venue with one section.
    fileprivate var command: HoldOptions {
        var options = HoldOptions(
            pick: pick, allotment: allotment,
            exchange: exchange.map {
                SeatExchange(
                    order: $0.order, seats: $0.seats.map(NodeSale.index),
                    changesHands: mayChangeHands)
            })
        (options.category, options.replaced) = (category, replaced)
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
        case .paying(let seconds, let isPayLater):
            if isPayLater { command.isPayLater = true }
            command.provider = PaymentRow.external
            command.deadline = .seconds(Int64(seconds ?? 0))
            command.deadlineRule = seconds == nil ? .report : .free
        }
        return .beginPayment(command)
    }
}
