import Inventory
import NodeCore
import Primitives
import Raft
import SaleChecks
import Wire

/// Checks that a call takes effect once, and changes nothing once its caller has an answer.
///
/// A call is a shop's request with all its retries. Suppose a call to release a hold begins when
/// entry 10 is committed, and is answered when entry 14 is. Its command may then change something
/// only in entries 11 to 14, and only in one of them.
///
/// Two calls may ask for the same command. So a command that changes something is accepted if any
/// call for it was open when its entry was committed, and had not taken effect yet.
struct FinalityCheck {
    /// The entries in which one call may take effect.
    private struct Window {
        var entries: Range<LogIndex>
        /// Whether the call is promised to take effect once.
        var isSingle: Bool
        var effect: (index: LogIndex, stamp: WallTime)?
    }

    private var windows: [Command: [Window]] = [:]
    private let unreadByLeader: [Term: LogIndex]

    /// How far back a node looks for calls in its log when it starts.
    private static let memory = Milliseconds.seconds(60)

    /// - Parameter unreadByLeader: for each term, the last entry that its leader has never seen
    ///   since it started, for example because a snapshot replaced it. The leader may repeat calls
    ///   up to there. Nil if the nodes have too little memory to promise a single effect.
    init(
        _ history: NodeHistory, paymentDeadline: Milliseconds, unreadByLeader: [Term: LogIndex]?
    ) {
        self.unreadByLeader = unreadByLeader ?? [:]
        for call in history.calls {
            guard case .write(let write) = call.operation,
                let command = write.command(paymentDeadline: paymentDeadline)
            else { continue }
            let window = Window(
                entries: call.from.next..<Self.end(of: call),
                isSingle: call.hasID && write.isRememberedByCall && unreadByLeader != nil)
            windows[command.atAnyProvider.comparable, default: []].append(window)
        }
    }

    /// Returns the first log index at which the call may no longer take effect.
    private static func end(of call: NodeHistory.Call) -> LogIndex {
        guard let answer = call.answer, let through = call.through else { return LogIndex(.max) }
        if case .outcomeUnknown = answer { return LogIndex(.max) }
        // This makes the call's range empty, so it may never take effect.
        // A season's dispute takes several commands, and may have made some before it was refused.
        let hasSteps =
            if case .write(let write) = call.operation { write.seasonsDispute != nil } else {
                false
            }
        if answer.promisesNothingWasDone, !hasSteps { return call.from.next }
        // The API's one exception: a hold may take effect later if its caller was told that an
        // earlier attempt was lost.
        if case .write(let write) = call.operation, write.isHold, call.isAfterLostAnswer {
            return LogIndex(.max)
        }
        return through.next
    }

    /// Whether it matters if the command changes something at this index.
    /// - Parameter asked: a command in the log, as its caller asked for it.
    func judges(_ asked: Command, at index: LogIndex) -> Bool {
        guard let windows = windows[asked.comparable] else { return false }
        return !windows.contains { !$0.isSingle && $0.entries.contains(index) }
    }

    /// Attributes a change to one of the calls that asked for its command.
    /// - Returns: a violation if no call is left for it.
    mutating func recordEffect(
        of asked: Command, in entry: LogPosition, _ batch: CommandBatch
    ) -> Violation? {
        let all = windows[asked.comparable] ?? []
        let open = all.indices.filter { all[$0].entries.contains(entry.index) }
        guard !open.isEmpty else {
            let wereAllToldNothingHappened = all.allSatisfy(\.entries.isEmpty)
            return Violation(
                wereAllToldNothingHappened ? .unavailableDidNothing : .answerIsFinal,
                "entry \(entry.index.rawValue) has \(asked), whose call was over")
        }
        let unused = open.filter { slot in
            guard let effect = all[slot].effect else { return true }
            return effect.index <= unreadByLeader[entry.term] ?? .zero
                || effect.stamp + Self.memory < batch.stamp
        }
        // The call that ends first is of the least use to later effects.
        guard let slot = unused.min(by: { all[$0].entries.upperBound < all[$1].entries.upperBound })
        else {
            return Violation(.callTakesEffectOnce, "entry \(entry.index.rawValue) repeats \(asked)")
        }
        windows[asked.comparable]?[slot].effect = (entry.index, batch.stamp)
        return nil
    }
}

extension WriteOperation {
    /// The others have idempotency keys or several steps, or concern API keys.
    fileprivate var isRememberedByCall: Bool {
        if case .by(_, let write) = self { return write.isRememberedByCall }
        if seasonsDispute != nil { return false }
        // A restart forgets a crowd's calls, whose user stands in for a key.
        if case .feature(let command) = self, command.traits.user != nil { return false }
        return switch self {
        case .hold, .purchase, .createVenue, .createEvent, .remembered, .erasePersonalData, .keys:
            false
        case .amendVenue, .setDrawing, .amendEvent, .setBlocked, .feature, .amendHold, .releaseHold,
            .cancelOrder, .giveOrder, .correctOrder, .bookOrders, .settlePayment, .payOutRefund,
            .webhook,
            .reportPayout, .reportDispute, .setShop, .by:
            true
        }
    }
}

extension Command {
    /// The command without the parts that the leader chooses.
    fileprivate var comparable: Command {
        // A season's dispute is spread over its payments, so each command has only a share of it.
        // A loss that is less than what was disputed also wins the other shares.
        if case .shard(_, .observeDispute(var report)) = self,
            report.dispute.reference == SeasonShop.dispute
        {
            (report.payment, report.dispute.amount, report.dispute.status) = (.blank, 0, .open)
            return .shard(.system, .observeDispute(report))
        }
        if case .shard(let shard, .cancelOrder(var cancellation)) = self {
            cancellation.refund = RefundID(beside: cancellation.order, bits: 0)
            return .shard(shard, .cancelOrder(cancellation))
        }
        if case .shard(let shard, .cancelSeats(var cancellation)) = self {
            cancellation.refund = RefundID(beside: cancellation.order, bits: 0)
            return .shard(shard, .cancelSeats(cancellation))
        }
        return self
    }
}
