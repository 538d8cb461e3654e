package import Inventory
import NodeCore
package import Primitives
package import Raft
package import SaleChecks
import Wire

/// Checks clients' answers against the log. It replays every committed entry, and looks for a state
/// between each call and its return that would give the answer. The states come from the inventory
/// itself. `SaleChecks` checks whether the inventory's rules are right.
///
/// For example, a read of a hold begins when entry 10 is committed, and returns `expired` when
/// entry 12 is. The check passes if the hold is expired in any state from entry 10 to entry 12.
package struct AnswerCheck {
    /// An answered call for which the replay is still looking for a state.
    private struct OpenCall {
        var call: NodeHistory.Call
        var question: Question
        /// A correct answer reflects at least this index.
        var from: LogIndex
        var isExplained = false
    }

    /// A call's question, in a form that any state can answer.
    private enum Question {
        case command(Command, fingerprint: UInt64, Explanation)
        case hold(HoldID, fingerprint: UInt64)
        case wish(WishID, EventID, fingerprint: UInt64)
        /// A wish (a standing request for seats) from a user who has used up their quota of unpaid
        /// seats. It is refused if there are seats for it. Otherwise it is accepted, and may then
        /// get seats that have become free in the meantime.
        case quota(MakeWish, isRefused: Bool)
        case seatMap(EventID, SeatSummary)
        case orders(OrderQuery, fingerprint: [UInt64])
        case debts(OpenRefundQuery, organization: String?, [OpenRefund])
        case debtsOfOrder(OrderID, [OpenRefund])
    }

    /// The answer to a read of an event's seats.
    private enum SeatSummary: Equatable {
        case seats(Revision, [SeatState])
        case fingerprint(UInt64)
    }

    /// The possible sources of an answer.
    private enum Explanation {
        /// The command itself, when its entry was applied.
        case application
        /// Also any state in which the command would change nothing.
        case applicationOrState
    }

    /// Answers that no state explains.
    package private(set) var violations: [Violation] = []
    /// The result of applying the log so far.
    package private(set) var inventory: Inventory
    /// The feature level of the last entry that had commands.
    private var level = FeatureLevel.oldestWritten
    /// Answers that were compared with the log's states.
    package private(set) var checkedCount = 0
    private var holdsByIdempotencyKey: [String: HoldView] = [:]
    /// The request behind each hold that was granted.
    private var bodies: [HoldID: NewHold] = [:]
    /// Amendments that had an idempotency key, and the entries that applied them.
    private var amended: [AmendHold: LogIndex] = [:]
    /// The holds by event and user, in order of creation.
    private var holdsByUser: [String: [HoldID]] = [:]
    /// The hashes of the provider's webhooks that the log keeps because they match no payment.
    private var keptNotices: Set<UInt128> = []
    /// The entry that has recorded each payment's won dispute.
    private var wonDisputes: [PaymentID: LogIndex] = [:]
    private var finality: FinalityCheck
    /// The calls that the current state may explain. `waiting` has those that begin later in the
    /// log.
    private var open: [OpenCall] = []
    private var waiting: ArraySlice<OpenCall> = []
    /// The random ids (`ownBits`) of commands whose callers were told that nothing was appended.
    private var idsNeverAppended: Set<UInt128> = []
    /// Payments that the log began, and each one's last state before its event was purged.
    private(set) var begun: [PaymentID] = []
    private var paidOut: Set<RefundID> = []
    private var amountsPaidOut: [PaymentID: Int64] = [:]
    private var purged: [PaymentID: (payment: PaymentDetails, order: OrderView)] = [:]

    /// - Parameters:
    ///   - paymentDeadline: the value in the nodes' configuration.
    ///   - unreadByLeader: see `FinalityCheck`.
    package init(
        _ history: NodeHistory, log: [Entry], shardCount: Int, paymentDeadline: Milliseconds,
        stalenessMax: Milliseconds, replayWindow: Milliseconds, unreadByLeader: [Term: LogIndex]?
    ) {
        inventory = Inventory(shardCount: shardCount)
        finality = FinalityCheck(
            history, paymentDeadline: paymentDeadline, unreadByLeader: unreadByLeader)
        var questions: [OpenCall] = []
        for call in history.calls {
            guard let answer = call.answer else { continue }
            recordKey(of: call.operation, answer, replayWindow)
            if answer.promisesNothingWasDone, let bits = call.operation.ownBits {
                idsNeverAppended.insert(bits)
            }
            guard let question = Self.question(call.operation, answer, paymentDeadline) else {
                continue
            }
            var from = call.from
            // A local read may be as stale as it says, within the node's limit. Beyond that, it
            // must have asked the leader, and is judged like a linearizable one.
            if case .read(_, .local) = call.operation, let staleness = call.staleness,
                staleness <= stalenessMax
            {
                from = call.freshThrough
            }
            questions.append(OpenCall(call: call, question: question, from: from))
        }
        checkedCount = questions.count
        waiting = questions.sorted { $0.from < $1.from }[...]
        replay(log)
        for call in history.calls { checkRecords(of: call, paymentDeadline) }
        open += waiting
        for open in open where !open.isExplained { violate(open) }
    }

    /// Records a granted hold, and checks that a repeated request with its idempotency key gets the
    /// same hold. After the replay window, the key may be free again. `ShardAudit` checks that the
    /// whole window has passed since the first hold's end, which no answer may have shown.
    private mutating func recordKey(
        of operation: Operation, _ answer: Answer, _ replayWindow: Milliseconds
    ) {
        guard case .write(.hold(let hold)) = operation,
            case .outcome(.hold(let view, _)) = answer
        else { return }
        let body = bodies[view.id] ?? hold
        bodies[view.id] = body
        let hasUnrequestedSeats =
            hold.options == nil
            && !view.seats.allSatisfy { hold.seats.map(NodeSale.index).contains($0) }
        if body.seats != hold.seats || body.ttlSeconds != hold.ttlSeconds || hasUnrequestedSeats {
            violations.append(
                Violation(.oneOutcomeAKey, "\(hold) is fingerprint of \(view.id.text) for \(body)"))
        }
        let key = "\(hold.event.bits) \(hold.user) \(hold.key)"
        guard let other = holdsByIdempotencyKey.updateValue(view, forKey: key), other.id != view.id
        else { return }
        let gap = max(view.createdAt, other.createdAt) - min(view.createdAt, other.createdAt)
        guard gap < replayWindow else { return }
        violations.append(
            Violation(
                .oneOutcomeAKey, "\(key) holds \(other.id.text) and \(view.id.text), \(gap) apart"))
    }

    /// Checks that the log has kept what a call relies on: a webhook that was acknowledged, or the
    /// record that lets an amendment be repeated.
    private mutating func checkRecords(
        of call: NodeHistory.Call, _ paymentDeadline: Milliseconds
    ) {
        guard case .write(let write) = call.operation, case .outcome(let outcome)? = call.answer
        else { return }
        if case .webhook(let notice) = write, isMissingFromLog(notice, answeredBy: call.through) {
            return violations.append(Violation(.noticesKept, "\(notice) is in no log"))
        }
        guard
            case .shard(_, .amendHold(let command))? =
                write.command(paymentDeadline: paymentDeadline),
            let index = amended[command], index <= call.from, case .refused(let refusal) = outcome
        else { return }
        switch refusal {
        case .notFound, .eventArchived: break
        default: violate("\(command) was done at \(index), and then refused: \(refusal)")
        }
    }

    private func isMissingFromLog(_ notice: ProviderNotice, answeredBy last: LogIndex?) -> Bool {
        if keptNotices.contains(notice.bodyHash) { return false }
        if case .unmatched = notice.subject { return true }
        guard let payment = notice.subject.wonPayment else { return false }
        // The webhook about a won dispute must be in the log by the time that it is acknowledged.
        guard let recordedAt = wonDisputes[payment] else { return true }
        return last.map { recordedAt > $0 } ?? false
    }

    private mutating func violate(_ open: OpenCall) {
        let call = open.call
        if case .quota = open.question {
            return violations.append(Violation(.quotaBindsWishes, "\(open.question)"))
        }
        violate(
            "\(call.operation) was told \(call.answer.map { "\($0)" } ?? "nothing"), "
                + "which no state "
                + "from \(open.from.rawValue) to \(call.through?.rawValue ?? 0) says")
    }

    private mutating func violate(_ what: String) {
        violations.append(Violation(.linearizability, what))
    }

    private static func question(
        _ operation: Operation, _ answer: Answer, _ paymentDeadline: Milliseconds
    ) -> Question? {
        switch operation {
        case .write(.feature(.wishes(.make(let wish)))) where wish.isBeyondQuota:
            if case .outcome(.refused(.feature(.wishes(.beyondQuota)))) = answer {
                return .quota(wish, isRefused: true)
            }
            guard case .outcome(.feature(.wishes(.wish(let view, .first)))) = answer,
                case .offered = view.state
            else { return nil }
            return .quota(wish, isRefused: false)
        // `SeasonCheck` judges these.
        case .write(let write) where write.seasonsDispute != nil: return nil
        case .write(let write):
            guard let fingerprint = answer.writeFingerprint, !write.isRefusedByLeader(answer),
                let command = write.command(paymentDeadline: paymentDeadline)?.atAnyProvider
            else { return nil }
            guard case .hold = write, answer.isNewHold else {
                return .command(command, fingerprint: fingerprint, .applicationOrState)
            }
            return .command(command, fingerprint: fingerprint, .application)
        case .read(.hold(let hold), _):
            guard let fingerprint = answer.holdFingerprint else { return nil }
            return .hold(hold, fingerprint: fingerprint)
        case .read(.feature(.wishes(let event, .wish(let wish))), _):
            return answer.holdFingerprint.map { .wish(wish, event, fingerprint: $0) }
        case .read(.seatMap(let event, _), _):
            switch answer {
            case .seatMap(let map):
                return .seatMap(event, .seats(map.event.revision, map.states))
            case .outcome(let outcome): return .seatMap(event, .fingerprint(outcome.fingerprint))
            default: return nil
            }
        case .read(.orders(let query), .linearizable):
            guard case .orders(let page) = answer else { return nil }
            return .orders(query, fingerprint: page.orders.map(\.fingerprint))
        case .read(.by(let key, .feature(.openRefunds(let query))), _):
            guard case .feature(.openRefunds(let page)) = answer else { return nil }
            return .debts(query, organization: key.organization, page.rows.map(\.refund))
        case .read(.by(_, .order(let id)), _):
            guard case .outcome(.order(let order, _)) = answer else { return nil }
            return .debtsOfOrder(id, order.openRefunds)
        case .read, .administer:
            return nil
        }
    }

    // MARK: the log

    private mutating func replay(_ log: [Entry]) {
        openCalls(upTo: .zero)
        for entry in log {
            apply(entry)
            openCalls(upTo: entry.index)
            closeCalls(before: entry.index.next)
        }
    }

    /// Opens the calls that began when everything up to `index` was committed, so that its state
    /// may explain them. Earlier calls were already checked after its last command was applied.
    private mutating func openCalls(upTo index: LogIndex) {
        let first = open.count
        while let next = waiting.first, next.from <= index {
            open.append(waiting.removeFirst())
        }
        explain(at: .zero, from: first)
    }

    /// Reports the unexplained calls that ended before `index` was committed, because no later
    /// state can explain them.
    private mutating func closeCalls(before index: LogIndex) {
        for slot in open.indices where !open[slot].isExplained {
            guard let through = open[slot].call.through, through < index else { continue }
            violate(open[slot])
            open[slot].isExplained = true
        }
        open.removeAll(where: \.isExplained)
    }

    private mutating func apply(_ entry: Entry) {
        guard entry.kind == .commands, let batch = try? CommandBatch(decoding: entry.data) else {
            inventory.passEntry(entry.index)
            return
        }
        level = batch.featureLevel
        inventory.beginEntry(entry.index, stamp: batch.stamp, level: level)
        for logged in batch.commands {
            let command = logged.unattributed
            if let bits = command.ownBits, idsNeverAppended.contains(bits) {
                violate("\(command) is in the log; its client was told it never was")
            }
            recordPurge(by: command)
            // The command without what the leader has added to the client's request.
            let asked = command.inheriting(nil).asAsked
            // `dryRun` returns nil if the command would change something.
            if finality.judges(asked, at: entry.index), !mayBeLeaders(logged),
                inventory.dryRun(logged, at: batch.stamp, by: level) == nil,
                let flaw = finality.recordEffect(of: asked, in: entry.position, batch)
            {
                violations.append(flaw)
            }
            let outcome = inventory.apply(logged)
            record(command, outcome, entry.index)
            // Adds up the refunds that staff paid by hand, counting each one once.
            if case .shard(_, .observeRefund(let report)) = command, case .paidOut = outcome,
                !paidOut.contains(report.refund),
                let refund = inventory.refund(report.refund), refund.status == .confirmed
            {
                paidOut.insert(refund.id)
                amountsPaidOut[refund.payment, default: 0] += refund.amount
            }
            if case .shard(_, .correctOrder(let correction)) = command, correction.paid != nil,
                case .order(let order, .first) = outcome
            {
                for refund in order.payments.flatMap({ inventory.refunds(ofPayment: $0.id) })
                where refund.reference == correction.paid?.reference
                    && paidOut.insert(refund.id).inserted
                {
                    amountsPaidOut[refund.payment, default: 0] += refund.amount
                }
            }
            if case .payment(let payment, .first) = outcome, case .shard(_, .beginPayment) = command
            {
                begun.append(payment.id)
            }
            // The outcome explains each open call that asked for this command and got this answer.
            for slot in open.indices where !open[slot].isExplained {
                if case .command(let own, outcome.fingerprint, _) = open[slot].question,
                    own == asked
                {
                    open[slot].isExplained = isSeatLimitRefusalJustified(
                        open[slot].call, at: batch.stamp)
                }
            }
            explain(at: batch.stamp)
        }
        inventory.endEntry()
        // Offers are made at the end of an entry.
        explain(at: batch.stamp)
    }

    /// Whether the leader may have issued the command itself. It cancels an order if money arrives
    /// for a hold that was released.
    private func mayBeLeaders(_ command: Command) -> Bool {
        guard case .shard(_, .cancelOrder(let cancellation)) = command,
            let order = inventory.order(cancellation.order)
        else { return false }
        return inventory.hold(order.hold)?.status == .released
    }

    private mutating func record(_ command: Command, _ outcome: Outcome, _ index: LogIndex) {
        switch (command, outcome) {
        case (.shard(_, .amendHold(let command)), .hold)
        where command.key != nil && amended[command] == nil:
            amended[command] = index
        case (.shard(_, .hold(let command)), .hold(let hold, .first)):
            holdsByUser["\(command.event.bits) \(command.user)", default: []].append(hold.id)
        case (_, .feature(.wishes(.wish(let wish, .first)))):
            let key = "\(wish.event.event.event.bits) \(wish.user)"
            holdsByUser[key, default: []].append(wish.id.offeredHold)
        case (.system(.keepWebhook(let notice)), _): keptNotices.insert(notice.bodyHash)
        case (.shard(_, .observeDispute(let report)), .done)
        where report.dispute.status == .won:
            wonDisputes[report.payment] = wonDisputes[report.payment] ?? index
        case (_, _): break
        }
    }

    /// Counts a user's seats hold by hold, to check a refusal because of the limit per user.
    /// Returns true for all other answers.
    private func isSeatLimitRefusalJustified(_ call: NodeHistory.Call, at now: WallTime) -> Bool {
        guard case .write(.hold(let hold)) = call.operation,
            case .outcome(.refused(.limitExceeded(.seatsPerUser(let max))))? = call.answer
        else { return true }
        let holds = holdsByUser["\(hold.event.bits) \(hold.user)"] ?? []
        let seats = holds.reduce(0) { count, id in
            switch inventory.hold(id, at: now) {
            case let view? where [.held, .paymentPending, .booked].contains(view.status):
                count + view.seats.count
            default: count
            }
        }
        let replaced = hold.options?.replaced.flatMap { inventory.hold($0, at: now)?.seats.count }
        let wished = replaced ?? hold.options?.pick.map { Int($0.quantity) } ?? hold.seats.count
        return seats + wished > max
    }

    private func seatSummary(of event: EventID) -> SeatSummary {
        switch inventory.stage(of: event) {
        case .live:
            inventory.seatMap(event).map { .seats($0.event.revision, $0.states) } ?? .fingerprint(0)
        case .archiving, .archived: .fingerprint(Refusal.eventArchived.fingerprint)
        case nil: .fingerprint(Refusal.notFound(.event).fingerprint)
        }
    }

    private mutating func recordPurge(by command: Command) {
        guard case .shard(let shard, .purgeEvent) = command else { return }
        for id in begun where id.shard == shard { purged[id] = account(of: id) }
    }

    /// The amount of a payment that staff refunded by hand, because the provider couldn't.
    func amountPaidOut(of id: PaymentID) -> Int64 { amountsPaidOut[id] ?? 0 }

    /// The payment and its order as they are at the log's end, or were when they were purged.
    package func account(of id: PaymentID) -> (payment: PaymentDetails, order: OrderView)? {
        if let payment = inventory.payment(id), let order = inventory.order(payment.order) {
            return (payment, order)
        }
        guard var last = purged[id] else { return nil }
        // Infers a cancellation that the saved copy can't show, because a cancelled event's orders
        // are still refunded after the event is purged.
        if last.order.status == .confirmed, inventory.money(of: last.order.id)?.sold == 0 {
            last.order.status = .cancelled
        }
        return last
    }

    /// Checks the open questions, from `first` on, against the current state.
    private mutating func explain(at now: WallTime, from first: Int = 0) {
        for slot in first..<open.count where !open[slot].isExplained {
            switch open[slot].question {
            case .command(_, _, .application): break
            case .command(let command, let fingerprint, .applicationOrState):
                let tried = command.asTried(for: open[slot].call.operation)
                // After an upgrade, a leader answers by the new level's rules before any entry has
                // that level, so try those rules too.
                let levels = level < .current ? [level, .current] : [level]
                open[slot].isExplained =
                    levels.contains {
                        inventory.answer(to: tried, at: now, by: $0)?.fingerprint == fingerprint
                    } && isSeatLimitRefusalJustified(open[slot].call, at: now)
            case .hold(let hold, let fingerprint):
                let view = inventory.hold(hold, at: now)
                open[slot].isExplained =
                    (view?.fingerprint ?? inventory.refusal(ofMissing: hold).fingerprint)
                    == fingerprint
            case .wish(let wish, let event, let fingerprint):
                open[slot].isExplained = inventory.fingerprint(of: wish, at: event) == fingerprint
            case .quota(let wish, let isRefused):
                // Also tries the time at which the sale opens. A refusal makes no entry, so the
                // log's clock may not have reached that time.
                let opening = inventory.event(wish.event)?.content.event.onSaleAt ?? now
                open[slot].isExplained = [now, opening].contains {
                    inventory.wouldServe(wish, at: $0, by: level) == isRefused
                }
            case .seatMap(let event, let seen):
                open[slot].isExplained = seatSummary(of: event) == seen
            case .orders(let query, let fingerprint):
                let orders = inventory.orders(ofUser: query.user, limit: query.limit)
                open[slot].isExplained = orders.map(\.fingerprint) == fingerprint
            case .debts(let query, let organization, let seen):
                open[slot].isExplained =
                    inventory.openRefunds(query, in: organization).rows.map(\.refund) == seen
            case .debtsOfOrder(let order, let seen):
                open[slot].isExplained = inventory.order(order)?.openRefunds == seen
            }
        }
    }
}
