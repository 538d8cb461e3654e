import Inventory
import NodeCore
import Primitives
import SaleChecks

/// Checks that a call changes nothing once its caller has an answer.
///
/// A call is a shop's request with all its retries. Suppose a call to release a hold begins when
/// entry 10 is committed, and is answered when entry 14 is. Its command may then change something
/// only in entries 11 to 14.
///
/// Two calls may ask for the same command. So a command that changes something is accepted if any
/// call for it was open when its entry was committed.
struct FinalityCheck {
    /// For each command, the entries in which one of its calls may take effect.
    private var windows: [Command: [Range<LogIndex>]] = [:]

    init(_ history: NodeHistory, paymentDeadline: Milliseconds) {
        for call in history.calls {
            guard case .write(let write) = call.operation,
                let command = write.command(paymentDeadline: paymentDeadline)
            else { continue }
            windows[command.atAnyProvider.comparable, default: []]
                .append(call.from.next..<Self.end(of: call))
        }
    }

    /// Returns the first log index at which the call may no longer take effect.
    private static func end(of call: NodeHistory.Call) -> LogIndex {
        guard let answer = call.answer, let through = call.through else { return LogIndex(.max) }
        if case .outcomeUnknown = answer { return LogIndex(.max) }
        // This makes the call's range empty, so it may never take effect.
        if answer.promisesNothingWasDone { return call.from.next }
        // The API's one exception: a hold may take effect later if its caller was told that an
        // earlier attempt was lost.
        if case .write(let write) = call.operation, write.isHold, call.isAfterLostAnswer {
            return LogIndex(.max)
        }
        return through.next
    }

    /// Returns a violation if the command took effect outside all calls that asked for it. Returns
    /// nil if no caller has ever asked for it.
    /// - Parameter asked: a command in the log, as its caller asked for it.
    func violation(by asked: Command, at index: LogIndex) -> Violation? {
        guard let windows = windows[asked.comparable],
            !windows.contains(where: { $0.contains(index) })
        else { return nil }
        let wereAllToldNothingHappened = windows.allSatisfy(\.isEmpty)
        return Violation(
            wereAllToldNothingHappened ? .unavailableDidNothing : .answerIsFinal,
            "entry \(index.rawValue) has \(asked), whose call was over")
    }
}

extension Command {
    /// The command without the parts that depend on the feature level, or that the leader chooses.
    fileprivate var comparable: Command {
        if case .shard(let shard, .cancelOrder(var cancellation)) = self {
            cancellation.refund = RefundID(beside: cancellation.order, bits: 0)
            return .shard(shard, .cancelOrder(cancellation))
        }
        if case .shard(let shard, .cancelSeats(var cancellation)) = self {
            cancellation.refund = RefundID(beside: cancellation.order, bits: 0)
            return .shard(shard, .cancelSeats(cancellation))
        }
        // A leader logs some commands differently at each feature level, so use the oldest form.
        return planned(at: .v1)
    }
}
