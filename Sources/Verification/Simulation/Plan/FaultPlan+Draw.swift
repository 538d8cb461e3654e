package import Primitives

// Draws random fault plans. The order of the draws decides what each seed does, so any change here
// changes the runs of existing seeds.

extension FaultPlan {
    /// Draws a plan for `count` nodes, whose faults all begin within `span`. It damages at most a
    /// minority of the disks, so the rest can carry on.
    package init(nodes count: Int, within span: Milliseconds, _ random: inout PRNG) {
        let nodes = (1...count).map { NodeID(UInt16($0)) }
        // The mean time between faults, in ms. With the shortest, hardly any node gets to lead.
        let meanGap = [400, 1_500, 4_000, 15_000].pick(&random)
        var draw = FaultDraw(nodes: nodes, random: random)
        var faults: [PlannedFault] = []
        var at = Int64(random.next(in: 0...meanGap))
        while at < span.rawValue {
            faults += draw.faults(at: Milliseconds(at))
            at += Int64(1 + draw.random.next(in: 0...(2 * meanGap)))
        }
        random = draw.random
        self.init(faults)
    }
}

extension FaultPlan {
    /// Adds a wiped node. Wiped and damaged nodes together stay a minority.
    mutating func addWipe(nodes count: Int, within span: Milliseconds, _ random: inout PRNG) {
        let damaged = damagedNodes.sorted()
        let all = (1...count).map { NodeID(UInt16($0)) }
        // If a full minority is damaged already, wipes one of those nodes.
        let node = damaged.count < (count - 1) / 2 ? all.pick(&random) : damaged.pick(&random)
        add(.wipe(node), for: 100...4_000, within: span, &random)
    }

    /// Adds members that leave and return. Use it only if the plan damages no disk, because the
    /// damaged nodes might be a majority of those that remain.
    mutating func addAbsences(nodes count: Int, within span: Milliseconds, _ random: inout PRNG) {
        let all = (1...count).map { NodeID(UInt16($0)) }
        let absences = (0...random.next(in: 0...3)).map { _ in
            let node = all.pick(&random)
            let others: [NodeID?] = [nil] + all.filter { $0 != node }
            return PlannedFault(
                at: Milliseconds(Int64(random.next(in: 0...Int(span.rawValue)))),
                fault: .absence(node, successorOf: others.pick(&random)),
                span: Milliseconds(Int64(random.next(in: 100...6_000))))
        }
        self = FaultPlan(faults + absences)
    }

    /// Adds processes that freeze for longer than a caller waits, and many changes of leader.
    mutating func addFreezes(nodes count: Int, within span: Milliseconds, _ random: inout PRNG) {
        let added = (0..<span.rawValue / 1_000).map { _ in
            let at = Milliseconds(Int64(random.next(in: 0...Int(span.rawValue))))
            guard random.next(below: 6) == 0 else { return PlannedFault(at: at, fault: .transfer) }
            let node = NodeID(UInt16(random.next(in: 1...count)))
            let length = Milliseconds(Int64(random.next(in: 900...3_500)))
            return PlannedFault(at: at, fault: .pause(.node(node)), span: length)
        }
        self = FaultPlan(faults + added)
    }

    /// Adds three jumps of the leader's monotonic clock. In half of the plans, its wall clock jumps
    /// along with the first.
    mutating func addMonotonicJumps(
        nodes count: Int, within span: Milliseconds, _ random: inout PRNG
    ) {
        var added: [PlannedFault] = []
        for _ in 0..<3 {
            let at = Milliseconds(Int64(random.next(in: 0...Int(span.rawValue))))
            let size = Milliseconds([3_000, 20_000, 3_600_000].pick(&random))
            added.append(PlannedFault(at: at, fault: .monotonicJump(.leader, size)))
            // At most one wall clock jumps, because the log's clock would rightly follow a majority
            // of wrong ones.
            guard count > 1, added.count == 1, random.next(below: 2) == 0 else { continue }
            added.append(PlannedFault(at: at, fault: .clockJump(.leader, size), span: .seconds(3)))
        }
        self = FaultPlan(faults + added)
    }

    /// Adds times in which one node's frames are late, by up to three minutes.
    mutating func addLateFrames(nodes count: Int, within span: Milliseconds, _ random: inout PRNG) {
        for _ in 0..<random.next(in: 2...6) {
            let target = [.leader, FaultTarget.node(NodeID(UInt16(random.next(in: 1...count))))]
            let delay = Milliseconds([400, 1_500, 1_500, 12_000, 12_000, 180_000].pick(&random))
            add(.lateFrames(target.pick(&random), delay), for: 200...15_000, within: span, &random)
        }
    }

    /// Makes a minority of the clocks fast for the whole run. Meanwhile the others fall behind, run
    /// at other rates, are heard late, or aren't heard at all.
    mutating func addMixedClocks(
        nodes count: Int, within span: Milliseconds, _ random: inout PRNG
    ) {
        let all = (1...count).map { NodeID(UInt16($0)) }.shuffled(&random)
        let fast = all.prefix((count - 1) / 2)
        let lead = Milliseconds([700, 20_000, 3_600_000].pick(&random))
        for node in fast {
            let faults = [
                Fault.clockJump(.node(node), lead), .clockDrift(.node(node), ppm: 900_000),
            ]
            self.faults.insert(
                PlannedFault(at: .zero, fault: faults.pick(&random), span: span), at: 0)
        }
        for _ in 0..<span.rawValue / 3_000 {
            let node = FaultTarget.node(all[fast.count...].pick(&random))
            let lag = Milliseconds([-700, -15_000, -3_600_000, -700_000_000_000].pick(&random))
            let faults: [Fault] = [
                .clockJump(node, lag), .clockJump(node, lag), .kill(node),
                .clockDrift(node, ppm: [-500_000, 83_000].pick(&random)),
                .lateFrames(node, .seconds(12)), .delay(.seconds(2)),
            ]
            add(faults.pick(&random), for: 1_000...15_000, within: span, &random)
        }
    }

    /// Adds torn logs. Torn, wiped and damaged nodes together stay a minority, so that a copy of
    /// every committed entry is left.
    mutating func addTears(nodes count: Int, within span: Milliseconds, _ random: inout PRNG) {
        var victims = damagedNodes
        for planned in faults {
            if case .absence = planned.fault { return }
            if case .wipe(let node) = planned.fault { victims.insert(node) }
        }
        while victims.count < (count - 1) / 2 {
            victims.insert(NodeID(UInt16(random.next(in: 1...count))))
        }
        for node in victims.sorted() {
            for _ in 0..<span.rawValue / 3_000 {
                add(.tear(node), for: 20...1_500, within: span, &random)
            }
        }
    }

    /// Adds a fault at a random time, and for a random number of milliseconds.
    private mutating func add(
        _ fault: Fault, for lengths: ClosedRange<Int>, within span: Milliseconds,
        _ random: inout PRNG
    ) {
        let at = Milliseconds(Int64(random.next(in: 0...Int(span.rawValue))))
        let length = Milliseconds(Int64(random.next(in: lengths)))
        self = FaultPlan(faults + [PlannedFault(at: at, fault: fault, span: length)])
    }

    var tearsLogs: Bool { faults.contains { if case .tear = $0.fault { true } else { false } } }

    /// Whether any node loses its disk.
    var losesDisks: Bool {
        !damagedNodes.isEmpty
            || faults.contains { if case .wipe = $0.fault { true } else { false } }
    }
}

/// Draws single faults, and combinations that rarely occur by chance.
private struct FaultDraw {
    let nodes: [NodeID]
    var random: PRNG
    /// The nodes whose disks may be damaged.
    private let damageable: ArraySlice<NodeID>

    init(nodes: [NodeID], random: PRNG) {
        self.nodes = nodes
        self.random = random
        let first = self.random.next(in: 0...(nodes.count - 1))
        let order = nodes[first...] + nodes[..<first]
        damageable = order.prefix((nodes.count - 1) / 2)
    }

    mutating func faults(at: Milliseconds) -> [PlannedFault] {
        guard nodes.count > 1 else { return [fault(at)] }
        return switch random.next(below: 12) {
        case 0: strandedNode(at)
        case 1: wrongClockAtElection(at)
        case 2: outdatedWrites(at)
        default: [fault(at)]
        }
    }

    /// The next leader learns the time from only a few peers, and one of them is wrong.
    private mutating func wrongClockAtElection(_ at: Milliseconds) -> [PlannedFault] {
        let spans = [300, 1_500, 6_000]
        let jump = Fault.clockJump(.node(nodes.pick(&random)), jump())
        let election = random.next(below: 2) == 0 ? Fault.kill(.leader) : .pause(.leader)
        let delay = Milliseconds(Int64(random.next(in: 0...100)))
        return [
            PlannedFault(
                at: at, fault: jump, span: Milliseconds(Int64(spans.pick(&random)))),
            PlannedFault(
                at: at + delay, fault: election, span: Milliseconds(Int64(spans.pick(&random)))),
        ]
    }

    /// Isolates a node whose clock runs at half speed. If it was the leader, it believes that it
    /// still is, long after another was elected, and its clients still reach it.
    private mutating func strandedNode(_ at: Milliseconds) -> [PlannedFault] {
        let node = nodes.pick(&random)
        let span = Milliseconds(Int64(random.next(in: 200...2_000)))
        return [
            PlannedFault(at: at, fault: .clockDrift(.node(node), ppm: -500_000), span: span),
            PlannedFault(at: at, fault: .split([[node], nodes.filter { $0 != node }]), span: span),
        ]
    }

    /// Isolates a node while its disk hangs. When the disk resumes, its entries may be outdated.
    private mutating func outdatedWrites(_ at: Milliseconds) -> [PlannedFault] {
        let node = nodes.pick(&random)
        let cut = random.next(in: 300...2_000)
        let hang = cut + random.next(in: 50...1_000)
        let sides = [[node], nodes.filter { $0 != node }]
        return [
            PlannedFault(
                at: at, fault: .stalledDisk(.node(node)), span: Milliseconds(Int64(hang))),
            PlannedFault(at: at, fault: .split(sides), span: Milliseconds(Int64(cut))),
        ]
    }

    private mutating func fault(_ at: Milliseconds) -> PlannedFault {
        let fault = random.next(below: 3) > 0 ? common() : rare()
        let spans: [ClosedRange<Int>] = [20...400, 200...2_000, 1_000...8_000]
        let span = Milliseconds(Int64(random.next(in: spans.pick(&random))))
        switch fault {
        case .rot, .misdirectedWrite, .transfer, .monotonicJump:
            return PlannedFault(at: at, fault: fault)
        case .kill, .powerLoss, .powerLossDuring, .pause, .split, .flap, .oneWay, .loss,
            .repetition, .delay, .slowDisk, .stalledDisk, .fullDisk, .failedOperation,
            .failedSync, .wipe, .absence, .stalledStore, .clockJump, .clockDrift, .providerDown,
            .providerLoss, .lateFrames, .tear:
            return PlannedFault(at: at, fault: fault, span: span)
        }
    }

    private mutating func common() -> Fault {
        switch random.next(below: 9) {
        case 0: .kill(target())
        case 1: .powerLoss(target())
        case 2: .powerLossDuring(target(), operation: random.next(in: 1...6))
        case 3: .pause(target())
        case 4: .split(groups())
        case 5: oneWay()
        case 6: .loss(permille: [10, 100, 300].pick(&random))
        case 7: .delay(Milliseconds(Int64([5, 40, 300].pick(&random))))
        default: .transfer
        }
    }

    private mutating func rare() -> Fault {
        switch random.next(below: 15) {
        case 0: .flap(groups(), every: Milliseconds(Int64(random.next(in: 30...500))))
        case 1: .repetition(permille: [50, 300].pick(&random))
        case 2: .slowDisk(target(), Milliseconds(Int64([5, 30, 200, 1_000].pick(&random))))
        case 3: .stalledDisk(target())
        case 4: .fullDisk(target(), bytesFree: random.next(in: 0...8_192))
        case 5: .failedOperation(target())
        case 6: .failedSync(target())
        case 7: damageable.isEmpty ? .transfer : .rot(damageable.pick(&random))
        case 8: damageable.isEmpty ? .transfer : .misdirectedWrite(damageable.pick(&random))
        case 9: .stalledStore(target())
        case 10: .clockJump(target(), jump())
        case 11: .clockDrift(target(), ppm: [-20_000, -300, 300, 20_000].pick(&random))
        case 12: .providerDown
        case 13: .providerLoss(permille: [100, 500].pick(&random))
        default: .kill(target())
        }
    }

    private mutating func target() -> FaultTarget {
        random.next(below: 3) == 0 ? .leader : .node(nodes.pick(&random))
    }

    private mutating func jump() -> Milliseconds {
        let size: Int64 = [100, 400, 900, 20_000, 3_600_000].pick(&random)
        return Milliseconds(random.next(below: 2) == 0 ? size : -size)
    }

    /// Two sides, and occasionally a node in between that reaches both.
    private mutating func groups() -> [[NodeID]] {
        var order = nodes.shuffled(&random)
        if order.count > 2, random.next(below: 4) == 0 { order.removeLast() }
        guard order.count > 1 else { return [nodes] }
        var sides = [[order[0]], [order[1]]]
        for node in order[2...] { sides[random.next(in: 0...1)].append(node) }
        return sides.map { $0.sorted() }
    }

    private mutating func oneWay() -> Fault {
        let order = nodes.shuffled(&random)
        let count = max(1, random.next(in: 1...max(1, order.count - 1)))
        let (from, to) = (order[..<count].sorted(), order[count...].sorted())
        guard !to.isEmpty else { return .transfer }
        return random.next(below: 2) == 0
            ? .oneWay(from: from, to: to) : .oneWay(from: to, to: from)
    }
}
