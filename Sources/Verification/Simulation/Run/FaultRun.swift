import NodeCore
import Primitives
import Raft
import SaleChecks
import SimulatedDisks
import WriteAheadLog

/// Carries out a fault plan on a simulated cluster. The conditions at any moment are derived from
/// the active faults, so faults may overlap and end in any order.
struct FaultRun {
    private struct Active {
        var fault: Fault
        /// The node that the fault hits, or nil if it has no single target.
        var node: NodeID?
        /// For a partition that switches on and off (flaps), whether messages pass at the moment.
        var isPassingMessages = false
    }

    private var plan: FaultPlan
    /// The timings without any fault.
    private let baseTimings: NodeTimings
    /// By index in the plan. Nil before a fault begins and after it ends.
    private var active: [Active?]
    private var random: PRNG
    /// Nodes that halted by themselves. They stay down until `SimulationRun`, which plays their
    /// supervisor, calls `restart`.
    private var awaitingRestart: Set<NodeID> = []

    init(_ plan: FaultPlan, _ baseTimings: NodeTimings, _ random: PRNG) {
        self.plan = plan
        self.baseTimings = baseTimings
        self.random = random
        active = Array(repeating: nil, count: plan.faults.count)
    }

    // MARK: beginnings and ends

    /// Begins the plan's fault at this index.
    /// - Returns: the delay until the next flap, if the fault flaps.
    mutating func begin(_ index: Int, _ cluster: inout NodeCluster) -> Milliseconds? {
        let planned = plan.faults[index]
        let node = Self.target(of: planned.fault, cluster)
        if let node, !cluster.ids.contains(node) { return nil }
        let name = node.map { " (node \($0))" } ?? ""
        cluster.trace.recordFault("\(planned.fault)\(name)", at: cluster.time)
        let fault = Active(fault: planned.fault, node: node)
        apply(fault, &cluster)
        guard planned.span > .zero else { return nil }
        active[index] = fault
        reconcile(&cluster)
        if case .flap(_, let every) = planned.fault { return every }
        return nil
    }

    /// Begins an unplanned fault that doesn't end by itself.
    /// - Returns: its index, which you need to end it.
    mutating func beginUnplanned(_ fault: Fault, _ cluster: inout NodeCluster) -> Int {
        plan.faults.append(PlannedFault(at: .zero, fault: fault, span: Milliseconds(.max)))
        active.append(nil)
        _ = begin(active.count - 1, &cluster)
        return active.count - 1
    }

    mutating func flap(_ index: Int, _ cluster: inout NodeCluster) -> Milliseconds? {
        guard let fault = active[index], case .flap(_, let every) = fault.fault else { return nil }
        active[index]?.isPassingMessages = !fault.isPassingMessages
        reconcile(&cluster)
        return every
    }

    mutating func end(_ index: Int, _ cluster: inout NodeCluster) {
        guard let fault = active[index].take() else { return }
        cluster.trace.recordFault("end of \(fault.fault)", at: cluster.time)
        undo(fault, &cluster)
        reconcile(&cluster)
    }

    /// Ends all active faults.
    mutating func endAll(_ cluster: inout NodeCluster) {
        for index in active.indices { end(index, &cluster) }
        awaitingRestart = []
        reconcile(&cluster)
    }

    /// Marks a halted process, which its supervisor restarts after a delay.
    mutating func awaitRestart(of node: NodeID) { awaitingRestart.insert(node) }

    mutating func restart(_ node: NodeID, _ cluster: inout NodeCluster) {
        awaitingRestart.remove(node)
        reconcile(&cluster)
    }

    private static func target(of fault: Fault, _ cluster: NodeCluster) -> NodeID? {
        switch fault {
        case .kill(let target), .powerLoss(let target), .powerLossDuring(let target, _),
            .pause(let target), .slowDisk(let target, _), .stalledDisk(let target),
            .fullDisk(let target, _), .failedOperation(let target), .failedSync(let target),
            .stalledStore(let target), .clockJump(let target, _), .clockDrift(let target, _),
            .monotonicJump(let target, _), .lateFrames(let target, _):
            switch target {
            case .node(let node): node
            case .leader:
                cluster.leader ?? cluster.machines.first { $0.isUp }?.id ?? NodeID(1)
            }
        case .rot(let node), .misdirectedWrite(let node), .wipe(let node), .tear(let node),
            .absence(let node, _):
            node
        case .split, .flap, .oneWay, .loss, .repetition, .delay, .transfer, .providerDown,
            .providerLoss:
            nil
        }
    }

    /// Applies a fault's initial effect.
    private mutating func apply(_ fault: Active, _ cluster: inout NodeCluster) {
        if case .transfer = fault.fault, let leader = cluster.leader {
            cluster.submit(.administer(.transferLeadership(to: nil)), to: leader)
        }
        guard let node = fault.node else { return }
        cluster.recordClocks()
        let machine = cluster[node]
        switch fault.fault {
        case .kill: cluster.crash(node, .killed)
        case .powerLoss: cluster.crash(node, .powerLost)
        case .wipe:
            let canSpareDisk = cluster.canSpare(node)
            cluster.crash(node, .powerLost)
            if canSpareDisk { cluster.wipe(node) }
        case .tear: cluster.tear(node, .powerLost, &random)
        case .powerLossDuring(_, let operation):
            machine.log.disk.medium.disk.faults.losesPowerAt =
                machine.log.disk.medium.disk.operations + operation
        // Error number 5 is EIO, here and for a failed sync.
        case .failedOperation:
            machine.log.disk.medium.disk.faults.failures.append(
                .init(operation: machine.log.disk.medium.disk.operations + 1, errno: 5))
        case .failedSync: machine.log.disk.medium.disk.faults.nextSyncFails = 5
        case .fullDisk(_, let bytesFree):
            machine.log.disk.medium.disk.faults.capacityBytes =
                machine.log.disk.medium.disk.usedBytes + bytesFree
        case .absence: cluster.change(.remove(node))
        case .rot: _ = machine.log.rot(&random)
        case .misdirectedWrite: _ = machine.log.misdirect(&random)
        case .clockJump(_, let span): machine.clock.skew = machine.clock.skew + span
        case .monotonicJump(_, let span): machine.clock.advanceMonotonic(by: span)
        case .clockDrift(_, let ppm): machine.clock.drift(ppm: Int64(ppm), from: cluster.time)
        case .pause, .split, .flap, .oneWay, .loss, .repetition, .delay, .slowDisk, .stalledDisk,
            .stalledStore, .transfer, .providerDown, .providerLoss, .lateFrames:
            break
        }
    }

    /// Undoes the effects that don't end by themselves.
    private func undo(_ fault: Active, _ cluster: inout NodeCluster) {
        guard let node = fault.node else { return }
        cluster.recordClocks()
        let machine = cluster[node]
        switch fault.fault {
        case .powerLossDuring: machine.log.disk.medium.disk.faults.losesPowerAt = nil
        // Clears a failure that no operation has hit.
        case .failedOperation: machine.log.disk.medium.disk.faults.failures = []
        case .failedSync: machine.log.disk.medium.disk.faults.nextSyncFails = nil
        case .fullDisk: machine.log.disk.medium.disk.faults.capacityBytes = nil
        case .absence(_, let other): cluster.readmit(node, inPlaceOf: other)
        case .clockJump(_, let span): machine.clock.skew = machine.clock.skew - span
        case .clockDrift: machine.clock.correct(at: cluster.time)
        case .kill, .powerLoss, .pause, .split, .flap, .oneWay, .loss, .repetition, .delay,
            .slowDisk, .stalledDisk, .rot, .misdirectedWrite, .wipe, .stalledStore,
            .transfer, .providerDown, .providerLoss, .monotonicJump, .lateFrames, .tear:
            break
        }
    }

    // MARK: active faults

    /// Updates the network and the machines to match the active faults.
    private mutating func reconcile(_ cluster: inout NodeCluster) {
        reconcileNetwork(&cluster)
        for id in cluster.ids { reconcile(id, &cluster) }
    }

    private func reconcileNetwork(_ cluster: inout NodeCluster) {
        cluster.healNetwork()
        var timings = baseTimings
        cluster.provider.isDown = false
        for case let fault? in active {
            switch fault.fault {
            case .split(let groups): cluster.split(groups)
            case .flap(let groups, _): if !fault.isPassingMessages { cluster.split(groups) }
            case .oneWay(let from, let to):
                for from in from { for to in to { cluster.cutIfBothExist(from: from, to: to) } }
            case .loss(let permille): timings.lostPermille += permille
            case .repetition(let permille): timings.repeatedPermille += permille
            case .delay(let span):
                let range = timings.linkMicroseconds
                let end = range.upperBound + Int(span.rawValue) * 1_000
                timings.linkMicroseconds = range.lowerBound...end
            case .providerDown: cluster.provider.isDown = true
            case .providerLoss(let permille):
                timings.callsLostPermille += permille
                timings.answersLostPermille += permille
            case .kill, .powerLoss, .powerLossDuring, .pause, .slowDisk, .stalledDisk, .fullDisk,
                .failedOperation, .failedSync, .rot, .misdirectedWrite, .wipe, .absence,
                .stalledStore, .clockJump, .clockDrift, .transfer, .monotonicJump, .lateFrames,
                .tear:
                break
            }
        }
        cluster.timings = timings
    }

    private mutating func reconcile(_ id: NodeID, _ cluster: inout NodeCluster) {
        let machine = cluster[id]
        var isDown = false
        var isPaused = false
        var isDiskStalled = false
        var isStoreStalled = false
        var syncDelay = Milliseconds.zero
        var frameDelay = Milliseconds.zero
        for case let fault? in active where fault.node == id {
            switch fault.fault {
            case .kill, .powerLoss, .wipe, .tear: isDown = true
            case .pause: isPaused = true
            case .stalledDisk: isDiskStalled = true
            case .stalledStore: isStoreStalled = true
            case .slowDisk(_, let span): syncDelay = syncDelay + span
            case .lateFrames(_, let span): frameDelay = max(frameDelay, span)
            // These don't keep the node down, and may strike while it starts.
            case .powerLossDuring, .failedOperation, .failedSync: break
            case .split, .flap, .oneWay, .loss, .repetition, .delay, .fullDisk, .rot,
                .misdirectedWrite, .absence, .clockJump, .clockDrift, .transfer, .providerDown,
                .providerLoss, .monotonicJump:
                break
            }
        }
        if !machine.isUp, !isDown, !awaitingRestart.contains(id) { start(id, &cluster) }
        machine.syncDelayNanoseconds = UInt64(syncDelay.rawValue) * 1_000_000
        machine.frameDelayNanoseconds = UInt64(frameDelay.rawValue) * 1_000_000
        cluster.safety.clocks.allowFrames(of: id, lateBy: frameDelay)
        machine.isStoreStalled = isStoreStalled
        if isDiskStalled {
            machine.logSyncing = .manual
        } else if machine.logSyncing == .manual {
            cluster.syncAutomatically(id)
        }
        guard isPaused != machine.isPaused, machine.isUp else { return }
        if isPaused { cluster.pause(id) } else { cluster.resume(id) }
    }

    /// Restarts a node, and checks that its log is readable unless the plan has damaged it.
    private func start(_ id: NodeID, _ cluster: inout NodeCluster) {
        // A real node replaces its damaged files by itself.
        if plan.tearsLogs, cluster[id].isLogDamaged, cluster.canSpare(id) { cluster.wipe(id) }
        cluster.start(id)
        guard !cluster[id].isUp, let failure = cluster[id].logError,
            !plan.damagedNodes.contains(id)
        else { return }
        // After a disk error, `NodeCluster.start` has told the supervisor to try again.
        switch failure {
        case .disk, .refused: return
        case .stopped, .unreadable, .missing, .exists, .damaged, .unsupportedFormat, .wrongCluster,
            .wrongGroup, .wrongNode, .wrongIncarnation, .compacted:
            cluster.safety.violate(.durability, "node \(id) can't start: \(failure)")
        }
    }
}

extension NodeCluster {
    /// Partitions the groups from each other.
    fileprivate mutating func split(_ groups: [[NodeID]]) {
        for (index, group) in groups.enumerated() {
            for other in groups[(index + 1)...] {
                for a in group {
                    for b in other where a != b {
                        cutIfBothExist(from: a, to: b)
                        cutIfBothExist(from: b, to: a)
                    }
                }
            }
        }
    }

    /// Cuts a link if both nodes exist, because a plan may have been written for a larger cluster.
    fileprivate mutating func cutIfBothExist(from: NodeID, to: NodeID) {
        guard ids.contains(from), ids.contains(to) else { return }
        cut(from: from, to: to)
    }
}
