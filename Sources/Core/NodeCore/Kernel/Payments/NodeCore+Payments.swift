// Connects the log to `PaymentDriver`, which calls the payment provider. To drive a payment is to
// keep calling until the provider's answer is final.
//
// A purchase of 90 EUR passes through this file three times:
//
// - `BeginPayment` is applied, and `follow` tells the driver to start.
// - The provider answers that it has taken 90 EUR, and `receiveProviderResult` proposes
//   `ObservePayment`.
// - That command is applied, and `follow` answers the waiting request with the order.
//
// Refunds take the same path, but no request waits for them.

import Inventory
import PaymentProtocol
import Primitives
import Raft

extension NodeCore {
    /// Passes an applied command's consequences to the payments that this leader drives, and to the
    /// requests that wait for them. Other nodes only report events to the operator.
    /// - Parameter isOwn: whether the command's entry was made in this leadership.
    mutating func follow(
        _ command: Command, _ outcome: Outcome, isOwn: Bool, _ effects: inout Effects
    ) {
        // These commands have no consequences here. Listing them first keeps holds fast.
        switch command {
        case .shard(_, .hold), .shard(_, .createEvent), .shard(_, .amendEvent),
            .shard(_, .setBlocked), .shard(_, .giveOrder), .shard(_, .amendHold),
            .shard(_, .releaseHold), .shard(_, .feature):
            break
        case .shard(_, .erasePersonalData): effects.hasErased = true
        case .shard(let shard, .moveStep):
            features.moves.didApplyStep()
            handleUnnamedRefunds(of: shard, &effects)
        // An attributed command wraps another one with the API key that has sent it.
        case .attributed: follow(command.unattributed, outcome, isOwn: isOwn, &effects)
        case .shard(let shard, .beginPayment):
            if case .payment(let payment, .first) = outcome { drive(payment, isNew: isOwn) }
            handleUnnamedRefunds(of: shard, &effects)
        case .shard(let shard, .bookPaid), .shard(let shard, .settlePayment),
            .shard(let shard, .correctOrder), .shard(let shard, .observeDispute),
            .shard(let shard, .bookOrders):
            handleUnnamedRefunds(of: shard, &effects)
        // The log now has the provider's id for the payment, so the waiting buyer may be told how
        // to pay (`waitForBuyer`).
        case .shard(_, .trackPayment(let tracked)):
            guard case .payment = outcome else { break }
            for purchase in paymentWaiters.removeAll(for: tracked.payment) {
                answer(purchase, of: tracked.payment, &effects)
            }
        case .shard(let shard, .observePayment(let observation)):
            follow(observation, outcome, &effects)
            handleUnnamedRefunds(of: shard, &effects)
        case .shard(let shard, .cancelOrder(let cancellation)):
            if case .order(_, .first) = outcome { handleDueRefund(cancellation.refund, &effects) }
            handleUnnamedRefunds(of: shard, &effects)
        case .shard(let shard, .cancelSeats(let cancellation)):
            if case .order(_, .first) = outcome { handleDueRefund(cancellation.refund, &effects) }
            handleUnnamedRefunds(of: shard, &effects)
        case .shard(let shard, .observeRefund(let report)):
            if case .refused(.amountChanged) = outcome { break }
            follow(report, &effects)
            handleUnnamedRefunds(of: shard, &effects)
        case .shard(let shard, .expireDue):
            expiry.didApplyStep(shard)
            // This command also cancels the orders of a cancelled event, which can make thousands
            // of refunds due. They aren't passed to the driver, which finds them in the inventory.
            if case .refundsDue(let refunds) = outcome {
                effects.events += (refunds + inventory.takeDerivedRefunds(of: shard)).map {
                    .refundDue($0)
                }
                if isLeading { payments.driveRefunds(at: now.monotonic) }
            }
        case .system(.expireDue): expiry.didApplyStep(.system)
        case .shard(_, .archiveEvent(let step)):
            retirement.didApplyStep()
            if inventory.stage(of: step.event) == .archived {
                effects.events.append(.eventArchived(step.event))
            }
        case .shard(_, .purgeEvent(let step)):
            retirement.didApplyStep()
            if case .done = outcome, inventory.stage(of: step.event) == nil {
                effects.events.append(.eventPurged(step.event))
            }
        case .system(.keepWebhook(let webhook)):
            effects.events.append(.webhookUnmatched(provider: webhook.provider))
        // The system shard has no payments.
        case .system: break
        }
    }

    /// Handles an applied report about a refund: ends its calls, and tells the operator.
    private mutating func follow(_ report: ObserveRefund, _ effects: inout Effects) {
        guard report.status != .delayed, report.payoutStatus ?? .succeeded == .succeeded else {
            return
        }
        // After an exchange between events (a move), the money is still in a payment of the old
        // event. The refund is then passed on to that payment. This report only copies the result
        // back, so it is a step of the move, and answers no call to the provider.
        if inventory.refund(report.refund)?.isPassedOn == true {
            return features.moves.didApplyStep()
        }
        // A person reports a payout, so it isn't the answer to any call of the driver.
        if isLeading, report.status != .paidOut { payments.settled(.refund(report.refund)) }
        if report.status != .failed {
            effects.events.append(.refundConfirmed(report.refund))
        } else if inventory.openRefund(report.refund)?.wait == .payout {
            // The provider has failed, and a person has to pay the money out.
            effects.events.append(.refundFailed(report.refund))
        }
    }

    /// Handles the refunds that a command has made due without naming them. For example, after an
    /// exchange an order's money may be in two payments, and each needs its own refund.
    private mutating func handleUnnamedRefunds(of shard: ShardID, _ effects: inout Effects) {
        for refund in inventory.takeDerivedRefunds(of: shard) { handleDueRefund(refund, &effects) }
    }

    /// Handles an applied report about a payment. If the payment has ended, this answers the
    /// purchases that wait for it.
    private mutating func follow(
        _ observation: ObservePayment, _ outcome: Outcome, _ effects: inout Effects
    ) {
        // `isPledged` means that the payment is for a move, an exchange between events. The report
        // is then also one of that move's steps.
        if observation.isPledged { features.moves.didApplyStep() }
        guard case .payment(let payment, let replay) = outcome else { return }
        guard !payment.status.isOpen else { return drive(payment) }
        payments.settled(.payment(payment.id))
        for purchase in paymentWaiters.removeAll(for: payment.id) {
            answer(purchase, of: payment.id, &effects)
        }
        guard case .first = replay else {
            // The payment had ended before this report. If the report names another charge, alert
            // the operator, because no order and no refund covers that money.
            if let found = observation.captured, found.reference != payment.reference {
                effects.events.append(.paymentMismatched(payment.id, found: found))
            }
            return
        }
        effects.events.append(.paymentSettled(payment.id, payment.status))
        let matchesPayment =
            observation.amount == payment.amount && observation.currency == payment.currency
        if !matchesPayment, let found = observation.captured {
            effects.events.append(.paymentMismatched(payment.id, found: found))
        }
        handleDueRefund(observation.refund, &effects)
    }

    /// Answers the request that started the payment, or repeated it with the same key. If the order
    /// is still pending, the answer is the order. Otherwise it is what the rules would answer to a
    /// repeated request.
    mutating func answer(
        _ purchase: PaymentWaiters.Purchase, of payment: PaymentID, _ effects: inout Effects
    ) {
        guard let outcome = inventory.outcome(ofPurchase: payment, purchase.replay) else {
            invariantFailure("INV-33: a purchase waits for unknown payment \(payment.text)")
        }
        if case .payment(let payment, _) = outcome, let order = inventory.order(payment.order) {
            let step = step(of: payment)
            answer(
                purchase.request,
                step.map { .paymentAwaits(order, $0) } ?? .paymentPending(order), &effects)
        } else {
            conclude(purchase.request, outcome, &effects)
        }
        // Record how long the provider took in the reply that was just appended. There may be none,
        // because `conclude` first applies the remaining steps of an exchange.
        let last = effects.replies.count - 1
        if last >= 0, effects.replies[last].id == purchase.request {
            let waited = now.monotonic.milliseconds(since: purchase.since)
            effects.replies[last].providerMilliseconds = UInt32(clamping: waited.rawValue)
        }
    }

    /// What the buyer or the seller must do before an open payment can go on. Nil if it only waits
    /// for the provider. The provider `external` means that a seller collects the money.
    private func step(of payment: PaymentDetails) -> PaymentStep? {
        if payment.provider == PaymentRow.external {
            let freesSeatsAtDeadline = payment.deadlineRule == .free
            return .seller(payment.id, until: freesSeatsAtDeadline ? payment.deadline : nil)
        }
        return payments.action(for: payment.id).map { .buyer($0, until: payment.deadline) }
    }

    /// Reports the refund and starts to drive it, if a command has just made it due.
    private mutating func handleDueRefund(_ id: RefundID, _ effects: inout Effects) {
        guard let refund = inventory.refund(id), refund.status == .due, !refund.isPassedOn else {
            return
        }
        effects.events.append(.refundDue(id))
        drive(refund)
    }

    /// Starts to drive the payment, unless a seller collects the money, because then only the
    /// seller knows about it.
    private mutating func drive(_ payment: PaymentDetails, isNew: Bool = false) {
        guard isLeading, payment.provider != PaymentRow.external else { return }
        payments.drive(
            .payment(payment.id), reference: payment.reference, isNew: isNew, at: now.monotonic)
    }

    private mutating func drive(_ refund: RefundView) {
        if isLeading, !refund.isByHand { payments.drive(.refund(refund.id), at: now.monotonic) }
    }

    /// Asks the provider about a payment soon, if the operation shows that something has happened:
    /// the buyer has repeated their purchase, or the provider has sent a webhook.
    mutating func pollProviderIfNeeded(_ operation: WriteOperation) {
        if case .webhook(let notice) = operation {
            // A cluster that was restored from a backup has forgotten later refunds, so the refund
            // in a notice of success may have paid only part of what is due. It asks the provider
            // instead. `false` is the notice's `hasFailed`.
            if isRestored, case .refund(let id, _, _, false) = notice.subject, isOurs(id),
                let refund = inventory.refund(id), refund.awaitsProvider, !refund.isPassedOn
            {
                drive(refund)
            }
            guard case .payment(let id, let found) = notice.subject, !found.status.isFinal else {
                return
            }
            payments.wake(id, at: now.monotonic)
        } else if case .purchase(let purchase) = operation,
            let id = inventory.openPayment(ofHold: purchase.hold, key: purchase.key)
        {
            payments.wake(id, proof: purchase.proof, at: now.monotonic)
        } else if case .by(_, let operation) = operation {
            pollProviderIfNeeded(operation)
        }
    }

    mutating func receiveProviderResult(
        _ result: ProviderResult, of call: ProviderCallID, _ effects: inout Effects
    ) {
        if case .refund(let id)? = payments.calls[call] { recordDelay(of: id, result, &effects) }
        switch payments.resolve(call, result, in: inventory, at: now.monotonic) {
        case .goesOn:
            break
        case .unreachable(let subject, let reason):
            effects.events.append(.providerUnreachable(subject, reason: reason))
        case .mismatched(let payment, let found):
            effects.events.append(.paymentMismatched(payment, found: found))
        case .observed(let report):
            enqueue(.shard(report.payment.shard, .observePayment(report)), &effects)
        case .refunded(let report):
            enqueue(.shard(report.refund.shard, .observeRefund(report)), &effects)
        case .waitsForBuyer(let id, let reference):
            waitForBuyer(of: id, reference, &effects)
        }
    }

    /// Records in the log why a refund is delayed. Only the leader hears the provider's answer, but
    /// any node may be asked for the reason.
    private mutating func recordDelay(
        of id: RefundID, _ result: ProviderResult, _ effects: inout Effects
    ) {
        let wait: RefundWait
        switch result {
        case .refundPending(let lacksFunds): wait = lacksFunds ? .balance : .provider
        case .refused(let reason, _) where reason.lowercased().contains("dispute"): wait = .dispute
        case .refused(_, let cause): wait = cause == .insufficientFunds ? .balance : .review
        case .absent, .payment: wait = .review
        case .refunded, .refundFailed, .notTaken, .unknown: return
        }
        let report = ObserveRefund(refund: id, reference: "", status: .delayed, wait: wait)
        let command = Command.shard(id.shard, .observeRefund(report))
        if dryRun(command) == nil { enqueue(command, &effects) }
    }

    /// The buyer is told what to do only once the log has the provider's id for the payment.
    /// Otherwise the next leader might not find what the buyer has paid by then.
    private mutating func waitForBuyer(
        of id: PaymentID, _ reference: String, _ effects: inout Effects
    ) {
        let track = Command.shard(
            id.shard,
            .trackPayment(
                TrackPayment(
                    payment: id, reference: reference,
                    actionTimeout: configuration.paymentActionTimeout)))
        // A dry run returns nil if the command would change the state, so the log lacks the id.
        // `follow` answers the buyer once the command is applied.
        if dryRun(track) == nil { return enqueue(track, &effects) }
        for purchase in paymentWaiters.removeAll(for: id) { answer(purchase, of: id, &effects) }
    }

    /// The cancellation that must be proposed before this command. Nil unless money has arrived
    /// late for a hold that the buyer has released. If the seats are free, the rules would book
    /// them, as they do for a hold that expired. So the order is cancelled first, and then the
    /// rules refund the money.
    func cancellation(before command: Command) -> Command? {
        guard case .shard(let shard, .observePayment(let observation)) = command,
            observation.status == .succeeded, !observation.isPledged,
            let payment = inventory.payment(observation.payment),
            !payment.status.isOpen, payment.status != .succeeded,
            inventory.hold(payment.hold)?.status == .released
        else { return nil }
        let cancellation = CancelOrder(order: payment.order, refund: observation.refund)
        return .shard(shard, .cancelOrder(cancellation))
    }

    /// Answers purchases that have waited too long for a slow provider. They get a 202, and their
    /// orders are settled later.
    mutating func expirePurchases(_ effects: inout Effects) {
        for (purchase, payment) in paymentWaiters.expire(at: now.monotonic) {
            answer(purchase, of: payment, &effects)
        }
    }
}
