import Inventory
package import NodeCore
package import Primitives
package import Raft
package import WriteAheadLog

/// A cluster of complete `NodeCore`s in one thread, with real logs on simulated disks. The clocks,
/// files, network and payment provider are models, so the same seed gives the same run. Time
/// advances only when the test says so. `safety` checks the invariants after every input.
package struct NodeCluster {
    package let voterSets: VoterSets
    /// In member order.
    package let machines: [NodeMachine]
    package let shardCount: Int
    package var provider = NodeProvider()
    package var timings = NodeTimings()
    /// Whether each restart switches a node between the payment provider and `own`, where the shop
    /// takes the money itself.
    var changesProvider = false
    /// Whether a node that changes to `own` can no longer reach the provider.
    var losesPaymentProgram = false
    /// Whether the writes of simulated sellers and organizers go through a model of a client
    /// library or a proxy, which retries them (see `Callers`).
    var playsCalls = false
    var callers: Callers
    package internal(set) var safety: NodeSafety
    package internal(set) var history = NodeHistory()
    package internal(set) var trace = NodeTrace()
    /// Answers by request.
    package internal(set) var replies: [RequestID: Reply] = [:]
    /// Nanoseconds since the beginning.
    package internal(set) var time: UInt64 = 0

    var queue = EventQueue()
    /// The effects of the running core. Empty between steps, and reused.
    var effects = Effects()
    var frames = NodeFrames()
    var network: NodeNetwork
    let logOptions: WALOptions
    let shardFiles: ShardRowsMaker
    /// Whether any node has been wiped.
    var hasWipedNodes = false
    /// When the last frame of a node with a `frameDelayNanoseconds` is due.
    var framesLateUntil: UInt64 = 0
    var lastRequest: UInt64 = 0
    /// Membership changes that await an answer.
    var changes: [RequestID: MembershipChange] = [:]
    /// One generator draws delays and losses, the other the details of crashes and starts.
    var random: PRNG
    var crashRandom: PRNG
    /// Events that the driver (`SimulationRun`) hasn't seen yet, oldest first. Empty if a test
    /// controls the cluster directly.
    var driverEvents: [DriverEvent] = []
    private var isDriven = false

    /// An event that the cluster reports to its driver.
    package enum DriverEvent: Sendable {
        /// One of the driver's timers has fired.
        case timer(Int)
        case replied(RequestID)
        /// A process halted by itself.
        case ended(NodeID)
    }

    /// The true wall clock at the beginning.
    package static let epoch = WallTime(1_700_000_000_000)

    /// Starts all members on empty disks at the same moment.
    package init(
        nodes count: Int, seed: UInt64 = 1, shardCount: Int = 2,
        log options: WALOptions = WALOptions(
            segmentBytes: 65_536, zeroStepBytes: 16_384, preallocatedBytes: 0),
        files: ShardRowsMaker = .model,
        configure: (inout NodeCoreConfiguration) -> Void = { _ in }
    ) {
        let ids = (1...count).map { NodeID(UInt16($0)) }
        do { voterSets = try VoterSets(voters: ids) } catch { invariantFailure("\(error)") }
        self.shardCount = shardCount
        logOptions = options
        shardFiles = files
        random = PRNG(seed: seed)
        crashRandom = PRNG(seed: random.next())
        callers = Callers(PRNG(seed: mix64(seed ^ 0xCA11)))
        network = NodeNetwork(nodes: count)
        safety = NodeSafety(Inventory(shardCount: shardCount))
        var machines: [NodeMachine] = []
        for id in ids {
            var configuration = NodeCoreConfiguration(
                raft: RaftConfiguration(id: id, voterSets: voterSets))
            configure(&configuration)
            machines.append(
                NodeMachine(
                    configuration, log: NodeLog(id, options),
                    store: NodeStore(shardCount: shardCount, files),
                    clock: NodeClock(monotonic: random.next(below: 1 << 40))))
        }
        self.machines = machines
        for id in ids { start(id) }
    }

    /// All nodes, running or not.
    package var ids: [NodeID] { machines.map(\.id) }

    package subscript(id: NodeID) -> NodeMachine { machines[slot(id)] }

    /// The core of a node that is up.
    package func core(_ id: NodeID) -> NodeCore {
        guard let process = self[id].process else { invariantFailure("node \(id) is down") }
        return process.core
    }

    /// The leader of the highest term, if any node leads.
    package var leader: NodeID? {
        var leader: (id: NodeID, term: Term)?
        for machine in machines {
            guard let process = machine.process, process.isLeading else { continue }
            let term = process.term
            if let leader, leader.term >= term { continue }
            leader = (machine.id, term)
        }
        return leader?.id
    }

    /// Returns the node's index in `machines`. Node ids begin at 1.
    func slot(_ id: NodeID) -> Int { Int(id.rawValue) - 1 }

    /// Milliseconds since the beginning.
    package var milliseconds: Int64 { Int64(time / 1_000_000) }

    /// The reading of the node's wall clock.
    package func wall(_ id: NodeID) -> WallTime { instant(slot(id)).wall }

    /// The reading of the node's monotonic clock.
    package func monotonic(_ id: NodeID) -> MonotonicTime { instant(slot(id)).monotonic }

    func instant(_ slot: Int) -> Instant { machines[slot].clock.instant(at: time) }
}

// Time.
extension NodeCluster {
    mutating func schedule(_ event: ScheduledEvent, after nanoseconds: UInt64) {
        if nanoseconds == 0 { return queue.insert(event, now: time) }
        queue.insert(event, at: time + nanoseconds)
    }

    /// Draws a duration from the range, and returns it in nanoseconds.
    mutating func draw(_ microseconds: ClosedRange<Int>) -> UInt64 {
        UInt64(random.next(in: microseconds)) * 1_000
    }

    mutating func happens(permille: Int) -> Bool {
        permille > 0 && random.next(below: 1_000) < UInt64(permille)
    }

    /// Runs all events that are due within `span`.
    package mutating func run(for span: Milliseconds) {
        let end = time + UInt64(span.rawValue) * 1_000_000
        while let next = queue.nextAt, next <= end { advance() }
        time = end
    }

    /// Runs until the condition holds.
    /// - Returns: false if the condition didn't hold within `span`.
    @discardableResult
    package mutating func run(
        atMost span: Milliseconds, until condition: (NodeCluster) -> Bool
    ) -> Bool {
        let end = time + UInt64(span.rawValue) * 1_000_000
        while !condition(self) {
            guard let next = queue.nextAt, next <= end else {
                time = end
                return condition(self)
            }
            advance()
        }
        return true
    }

    /// Runs until the next driver event, or until `end` (in nanoseconds since the start).
    package mutating func nextDriverEvent(before end: UInt64) -> DriverEvent? {
        isDriven = true
        while driverEvents.isEmpty, safety.violations.isEmpty {
            guard let next = queue.nextAt, next < end else {
                time = max(time, end)
                return nil
            }
            advance()
        }
        return driverEvents.isEmpty ? nil : driverEvents.removeFirst()
    }

    /// Notifies the driver after this delay.
    package mutating func setTimer(_ number: Int, after nanoseconds: UInt64) {
        schedule(.timer(number), after: nanoseconds)
    }

    mutating func notifyDriver(_ event: DriverEvent) {
        if isDriven { driverEvents.append(event) }
    }

    /// Runs the next event.
    private mutating func advance() {
        guard let (at, event) = queue.removeFirst() else { return }
        time = max(time, at)
        dispatch(event)
    }
}
