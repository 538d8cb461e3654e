import Inventory
import NodeCore
import PaymentProtocol
import Primitives
import Raft
import Telemetry

/// Turns the events that the core reports, such as a new leader or a settled payment, into log
/// lines and metrics.
extension Node {
    /// Logs the events of one iteration. If many refunds become due together, as when a concert is
    /// cancelled, they share one line.
    func log(_ events: [NodeEvent]) {
        guard !events.isEmpty else { return }
        let dueCount = events.count { $0.isDueRefund }
        let isSummedUp = dueCount > Self.refundLinesMax
        if isSummedUp { logger.info("refunds due", ["refunds": .integer(Int64(dueCount))]) }
        for event in events where !(isSummedUp && event.isDueRefund) { log(event) }
    }

    /// If more refunds than this become due in one iteration, they share a line.
    private static let refundLinesMax = 8

    /// Logs one line per event, and updates the metrics that count events.
    private func log(_ event: NodeEvent) {
        switch event {
        case .becameLeader(let term):
            logger.enter(term)
            metrics.raft.leaderChanges.add()
            logger.info("leads")
            announce(leader: core.raft.id)
        case .lostLeadership(let term):
            logger.info("no longer leads", ["lost_term": .integer(Int64(term.rawValue))])
        case .follows(let leader, let term):
            logger.enter(term)
            metrics.raft.leaderChanges.add()
            logger.info("follows", ["leader": "\(leader)"])
            announce(leader: leader)
        case .leaderUnknown(let term):
            logger.enter(term)
            logger.warn("no leader")
        case .membersChanged(let members): log(members)
        case .removed:
            logger.warn("this node was removed from the cluster; stop it, or add it again")
        case .clockDisagrees(let offset):
            logger.error(
                "clock differs from the quorum's, so this node leads only if no other can",
                ["offset_ms": .integer(offset.rawValue)])
        case .clocksUndecided(let difference):
            logger.error(
                "clocks differ, and too few nodes are heard to tell which is right",
                ["difference_ms": .integer(difference.rawValue)])
        case .logInDoubt(let stage): log(stage)
        case .holdsDropped(let index): logDroppedHolds(from: index)
        case .clockAgrees: logger.info("clock agrees with the quorum's again")
        case .logClockAhead(let lead): logClockAhead(aheadBy: lead)
        case .logStalled(let span):
            logger.error(
                "log is stalled, so this node can't be the leader",
                ["stalled_ms": .integer(span.rawValue)])
        case .logRecovered:
            logger.info("log writes have resumed")
        case .commitStalled(let span):
            logger.error(
                "nothing can be committed because too few members write entries to disk",
                ["stalled_ms": .integer(span.rawValue)])
        case .diskSpace(let space, let freeBytes): log(space, freeBytes)
        case .memory(let headroom, let neededBytes, let use):
            log(headroom, neededBytes: neededBytes, use)
        case .stateDisputed(let index):
            logger.error(
                "members' data differs and no majority agrees, so there is no leader",
                ["index": .integer(Int64(index.rawValue))])
        case .clockStepped(let step):
            guard devClock == nil else { break }
            logger.warn("clock stepped", ["step_ms": .integer(step.rawValue)])
        case .webhookUnmatched(let provider):
            metrics.webhooksUnmatched.add()
            logger.warn("webhook matches no known payment", ["provider": "\(provider)"])
        case .paymentSettled(let payment, let status): logSettlement(payment, status)
        case .paymentMismatched(let payment, let found): logMismatch(payment, found)
        case .refundDue(let refund):
            logger.info("refund due", ["refund_id": "\(refund.text)"])
        case .refundConfirmed(let refund):
            logger.info("refund confirmed", ["refund_id": "\(refund.text)"])
        case .refundFailed(let refund): logFailure(refund)
        case .eventArchived(let event):
            logger.info("event archived", ["event_id": "\(event.text)"])
        case .eventPurged(let event):
            logger.info("event purged", ["event_id": "\(event.text)"])
        case .providerUnreachable(let subject, let reason):
            logUnansweredCall(subject, reason)
        }
    }

    private func log(_ members: VoterSets) {
        logger.info(
            "members changed",
            [
                "voters": "\(Self.list(members.voters))",
                "leaving": "\(Self.list(members.outgoingVoters))",
                "learners": "\(Self.list(members.learners))",
            ])
    }

    private func log(_ stage: DoubtStage) {
        switch stage {
        case .waiting:
            logger.warn(
                "the log may have lost its last entries",
                ["votes": "after it hears all members or the last leader, or doubt_wait_seconds"])
        case .waitingEnded:
            logger.warn("this node no longer waits for all members before it votes")
        case .resolved: logger.info("the log is complete again")
        case .electionForced(let index):
            logger.error(
                "an absent member may have the only copy of the last sales; keep its disk",
                ["last_kept_index": .integer(Int64(index.rawValue))])
        }
    }

    private func logDroppedHolds(from index: LogIndex) {
        logger.warn(
            "this node drops entries that the cluster lacks, because they only made holds",
            ["first_index": .integer(Int64(index.rawValue))])
    }

    private func logClockAhead(aheadBy lead: Milliseconds) {
        logger.error(
            "the log's clock is ahead, so sales open and close too early",
            ["ahead_ms": .integer(lead.rawValue)])
    }

    private func logFailure(_ refund: RefundID) {
        logger.warn(
            "refund failed; pay it out another way, then confirm it",
            ["refund_id": "\(refund.text)"])
    }

    private func log(_ space: Headroom, _ freeBytes: Int) {
        let fields: LogFields = [
            "free_bytes": .integer(Int64(freeBytes))
        ]
        switch space {
        case .ample: logger.info("disk has enough free space again", fields)
        case .scarce: logger.warn("disk space is low, so this node rejects new work", fields)
        case .exhausted: logger.error("disk is full, so this node accepts no entries", fields)
        }
    }

    private static func list(_ ids: [NodeID]) -> String {
        ids.map { "\($0)" }.joined(separator: ", ")
    }

    /// Logs a failed call to the provider, with the ids that people search by. The payment's token
    /// is removed from the reason, because a provider may echo the request.
    private func logUnansweredCall(_ subject: PaymentDriver.Subject, _ reason: String) {
        let message: StaticString = "payment provider gave no usable response"
        switch subject {
        case .payment(let id):
            let payment = core.inventory.payment(id)
            logger.warn(
                message,
                [
                    "reason": "\(reason.redacting(payment?.token ?? ""))",
                    "payment_id": "\(id.text)",
                    "order_id": "\(payment?.order.redactedText ?? "")",
                    "hold_id": "\(payment?.hold.redactedText ?? "")",
                ])
        case .refund(let id):
            let refund = core.inventory.refund(id)
            logger.warn(
                message,
                [
                    "reason": "\(reason)", "refund_id": "\(id.text)",
                    "payment_id": "\(refund?.payment.text ?? "")",
                    "refunds_due": .integer(Int64(core.inventory.dueRefundCount)),
                ])
        }
    }

    private func logMismatch(_ payment: PaymentID, _ found: ProviderPayment) {
        metrics.paymentMismatches.add()
        let ours = core.inventory.payment(payment)
        logger.error(
            "the provider has a different payment under this id",
            [
                "payment_id": "\(payment.text)",
                "provider_payment_id": "\(found.reference)",
                "provider_status": "\(found.status.rawValue)",
                "provider_amount": .integer(found.amount),
                "provider_currency": "\(found.currency)",
                "amount": .integer(ours?.amount ?? 0),
                "currency": "\(ours?.currency ?? "")",
            ])
    }

    private func logSettlement(_ payment: PaymentID, _ status: PaymentStatus) {
        switch status {
        case .succeeded:
            metrics.payments[.succeeded].add()
            // A rate limit caps the seats that a caller holds without paying, and these seats are
            // now paid. The request handler gives them back only when it sends the paid order,
            // which the buyer may never ask for. So do it here too.
            handler?.limiter?.giveBackSeats(
                of: core.inventory.payment(payment).flatMap { core.inventory.order($0.order) })
        case .declined: metrics.payments[.declined].add()
        case .cancelled: metrics.payments[.cancelled].add()
        case .pending, .cancelling: break
        }
        logger.debug("payment settled", ["payment_id": "\(payment.text)", "status": "\(status)"])
    }
}

extension NodeEvent {
    fileprivate var isDueRefund: Bool { if case .refundDue = self { true } else { false } }
}

extension String {
    /// The text with dots in place of a secret. Compares bytes instead of characters, because a
    /// combining mark at either end of the secret would hide the match.
    fileprivate func redacting(_ secret: String) -> String {
        guard !secret.isEmpty else { return self }
        return String(
            unicodeScalars.replacing(secret.unicodeScalars, with: "…".unicodeScalars))
    }
}
