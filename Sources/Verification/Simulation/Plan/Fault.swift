package import Primitives

// The faults that the simulator can inject, and the plans that say when each one happens.

/// The node that a fault hits.
package enum FaultTarget: Hashable, Sendable {
    case node(NodeID)
    /// The leader when the fault begins, or else the first node that is up.
    case leader
}

/// A fault in a plan. Faults with a duration end by themselves, and a restart undoes their effect
/// on a process. To add one, add a case here, its syntax in `FaultPlan+Text`, its draw in
/// `FaultPlan+Draw`, and its effect in `FaultRun`.
package enum Fault: Hashable, Sendable {
    /// SIGKILL. The process restarts when the fault ends.
    case kill(FaultTarget)
    /// The machine loses power until the fault ends.
    case powerLoss(FaultTarget)
    /// A power loss during the nth disk operation from now.
    case powerLossDuring(FaultTarget, operation: Int)
    /// SIGSTOP until the fault ends.
    case pause(FaultTarget)
    /// Partitions the groups from each other. A node in no group reaches all of them (a bridge).
    case split([[NodeID]])
    /// A partition that switches on and off.
    case flap([[NodeID]], every: Milliseconds)
    /// Drops messages from the first nodes to the others, but not in the other direction.
    case oneWay(from: [NodeID], to: [NodeID])
    /// Drops this share of the messages.
    case loss(permille: Int)
    /// Delivers this share of the messages twice.
    case repetition(permille: Int)
    /// Delays each message by up to this much, so that later ones can overtake it.
    case delay(Milliseconds)
    /// The node's frames arrive this much later. Those in flight still do when the fault has ended.
    case lateFrames(FaultTarget, Milliseconds)
    /// Each sync of the log takes this much longer.
    case slowDisk(FaultTarget, Milliseconds)
    /// Syncs of the log block until the fault ends.
    case stalledDisk(FaultTarget)
    /// Only this many bytes are free until the fault ends. Writes fail, and so does the node.
    case fullDisk(FaultTarget, bytesFree: Int)
    /// The next operation on the log's disk fails, and so does the node.
    case failedOperation(FaultTarget)
    /// The log's next sync fails, and so does the node. The sync's data stays readable, but is
    /// never written.
    case failedSync(FaultTarget)
    /// Flips a bit in the log's older bytes.
    case rot(NodeID)
    /// A write meant for elsewhere lands on the log's older bytes.
    case misdirectedWrite(NodeID)
    /// The machine loses power until the fault ends, and any block or suffix of its log.
    case tear(NodeID)
    /// If the others can spare it, the node loses its disk and is reinitialised, as a new member
    /// that replaces the old one.
    case wipe(NodeID)
    /// The node leaves the cluster until the fault ends. It returns in place of the other node, if
    /// one is named.
    case absence(NodeID, successorOf: NodeID?)
    /// Changed rows aren't written to the shards' files until the fault ends.
    case stalledStore(FaultTarget)
    /// The wall clock jumps ahead or back, and is corrected when the fault ends.
    case clockJump(FaultTarget, Milliseconds)
    /// The monotonic clock jumps ahead for good.
    case monotonicJump(FaultTarget, Milliseconds)
    /// Both clocks run fast or slow by this many parts per million.
    case clockDrift(FaultTarget, ppm: Int)
    /// The leader is asked to hand over.
    case transfer
    /// The payment provider doesn't answer.
    case providerDown
    /// Drops this share of the calls to the provider, and of its answers.
    case providerLoss(permille: Int)
}

package struct PlannedFault: Hashable, Sendable {
    /// Counted from the opening of the sale.
    package var at: Milliseconds
    package var fault: Fault
    /// Zero for an instantaneous fault.
    package var span: Milliseconds

    package init(at: Milliseconds, fault: Fault, span: Milliseconds = .zero) {
        self.at = at
        self.fault = fault
        self.span = span
    }
}

/// A run's faults and their times, as a value that can be printed, parsed and shrunk.
package struct FaultPlan: Hashable, Sendable {
    /// In chronological order.
    package var faults: [PlannedFault]

    package init(_ faults: [PlannedFault] = []) {
        self.faults = faults.sorted { $0.at < $1.at }
    }

    /// Nodes whose disks the plan damages for good.
    package var damagedNodes: Set<NodeID> {
        var nodes: Set<NodeID> = []
        for planned in faults {
            switch planned.fault {
            case .rot(let node), .misdirectedWrite(let node), .tear(let node): nodes.insert(node)
            case .kill, .powerLoss, .powerLossDuring, .pause, .split, .flap, .oneWay, .loss,
                .repetition, .delay, .slowDisk, .stalledDisk, .fullDisk, .failedOperation,
                .failedSync, .wipe, .absence, .stalledStore, .clockJump, .clockDrift, .transfer,
                .providerDown, .providerLoss, .monotonicJump, .lateFrames:
                break
            }
        }
        return nodes
    }
}
