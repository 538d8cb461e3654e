package import Inventory
import NodeCore
package import Primitives
import Raft
package import WriteAheadLog

/// All parameters of a simulated run, drawn from one seed: the cluster's size and limits, the
/// workload and the faults. A test can replace each part. `Variant.swift` has the optional parts.
package struct Scenario: Sendable {
    /// Also seeds the generators that are used during the run.
    package var seed: UInt64
    package var nodes: Int
    package var shardCount: Int
    /// The time from the opening of the sale to the end of all faults.
    package var span: Milliseconds
    package var limits: NodeLimits
    package var log: WALOptions
    package var timings: NodeTimings
    package var clientLoad: ClientLoad
    package var plan: FaultPlan
    /// How often machines are lost, one or several at once, after all other activity has ceased.
    package var losses = 3
    /// Whether one of the machines that are left after a loss has a wrong clock.
    var hasWrongClockAtLosses = false
    /// Whether the run ends with damage to the last records of a log.
    var tearsLog = false
    /// Whether `doubt_wait_seconds` ends the wait after that outage, instead of an operator.
    var limitsDoubt = false
    /// Whether the run ends with machines that boot with wrong clocks.
    var hasUnevenBoots = false

    package init(seed: UInt64) {
        var random = PRNG(seed: seed)
        self.seed = seed
        nodes = [1, 3, 3, 3, 3, 3, 5, 5].pick(&random)
        shardCount = random.next(in: 1...4)
        span = Milliseconds(Int64(random.next(in: 10...40)) * 1_000)
        limits = NodeLimits(drawnFrom: &random)
        log = WALOptions(
            segmentBytes: [2_048, 8_192, 65_536, 1 << 18].pick(&random),
            tailBytesMax: [0, 2_000, 50_000, 1 << 24].pick(&random), zeroStepBytes: 16_384,
            preallocatedBytes: 0)
        timings = NodeTimings()
        timings.batchMicroseconds = 0...([0, 50, 500].pick(&random))
        timings.checkpointInterval = Milliseconds([100, 500, 2_000].pick(&random))
        timings.providerTimeout = Milliseconds([300, 1_000, 3_000].pick(&random))
        timings.shortenedPermille = [0, 20, 200, 500].pick(&random)
        timings.lateCallsPermille = 500
        clientLoad = ClientLoad(drawnFrom: &random)
        var planRandom = PRNG(seed: random.next())
        plan = FaultPlan(nodes: nodes, within: span, &planRandom)
        // Each of the following is added to a random share of the runs.
        if random.next(below: 4) == 0 { slowDown(&random) }
        if nodes > 2, random.next(below: 4) == 0 {
            plan.addWipe(nodes: nodes, within: span, &random)
        }
        if random.next(below: 3) == 0 {
            timings.logBytesMax = [0, 4_000, 40_000].pick(&random)
            limits.logRetention = Milliseconds([0, 1_000, 600_000].pick(&random))
        }
        if random.next(below: 3) == 0 { limits.freeBytesMin = [2000, 8000, 40_000].pick(&random) }
        if random.next(below: 2) == 0 { limits.retirement = RetentionPolicy(drawnFrom: &random) }
        if random.next(below: 3) == 0 { log.preallocatedBytes = [500, 20_000].pick(&random) }
        if nodes > 2, !plan.losesDisks, random.next(below: 3) == 0 {
            plan.addAbsences(nodes: nodes, within: span, &random)
        }
        if random.next(below: 3) == 0 { limits.featureLevelAtFirst = .oldestWritten }
        for variant in Variant.allCases where variant.isChosen(by: seed) { add(variant, &random) }
    }

    /// Whether the linearizability checker can judge this run. It knows nothing about forgotten
    /// holds, archived events and seats that are off sale.
    package var isCheckable: Bool {
        limits.replayWindowSeconds == ExpireDue.replayWindowSecondsDefault
            && limits.retirement == nil && !clientLoad.blocksSeats
            // Ended holds are remembered for an hour, so a clock jump that large drops them at
            // once.
            && clockTolerance < .seconds(Int64(ExpireDue.replayWindowSecondsDefault))
    }

    /// How far the log's clock may be from the true time.
    package var clockTolerance: Milliseconds {
        plan.faults.reduce(Milliseconds(3_000)) { tolerance, planned in
            var error: Int64 = 0
            if case .clockJump(_, let span) = planned.fault { error = span.rawValue }
            if case .lateFrames(_, let span) = planned.fault { error = span.rawValue }
            if case .clockDrift(_, let ppm) = planned.fault, planned.span > .seconds(2) {
                error = planned.span.rawValue * Int64(ppm) / 1_000_000
            }
            return tolerance + Milliseconds(abs(error))
        }
    }

    /// Slows disks and links, so that much is in flight at once. Timeouts grow to match, so that
    /// elections still succeed.
    private mutating func slowDown(_ random: inout PRNG) {
        timings.logSyncMicroseconds = [
            200...1_000, 200...20_000, 10_000...60_000, 50_000...300_000,
        ].pick(&random)
        timings.linkMicroseconds = [100...400, 100...5_000, 1_000...30_000].pick(&random)
        limits.heartbeatTicks = 10
        limits.electionTicksMin = 10 * random.next(in: 8...16)
        limits.electionTicksMax = limits.electionTicksMin * 2
        limits.logStallMax = .seconds(1)
    }

    /// The scenario for measuring speed: three nodes with the default configuration, no faults, and
    /// 50 operations a second.
    package static func calm(seed: UInt64, span: Milliseconds) -> Scenario {
        var scenario = Scenario(seed: seed)
        scenario.nodes = 3
        scenario.shardCount = 8
        scenario.span = span
        scenario.limits = NodeLimits()
        scenario.log = WALOptions(
            segmentBytes: 1 << 18, tailBytesMax: 1 << 20, zeroStepBytes: 1 << 16,
            preallocatedBytes: 0)
        scenario.timings = NodeTimings()
        scenario.timings.checkpointInterval = Milliseconds(500)
        scenario.clientLoad = ClientLoad()
        scenario.plan = FaultPlan()
        scenario.losses = 0
        scenario.tearsLog = false
        scenario.hasUnevenBoots = false
        return scenario
    }
}

/// The limits and durations of a node's core that a scenario chooses.
package struct NodeLimits: Hashable, Sendable {
    package var heartbeatTicks = 5
    package var electionTicksMin = 30
    package var electionTicksMax = 60
    package var appendBytesMax: Int?
    package var tailBytesMax: Int?
    package var inflightMessagesMax: Int?
    package var proposalsInFlightMax = 4
    var recentCallBytesMax = CallMemory.bytesMaxDefault
    package var writeBehindRowsMax = 400_000
    package var writeBehindInterval = Milliseconds(4_000)
    package var timeout = Milliseconds(2_000)
    package var paymentDeadline = Milliseconds(10_000)
    package var logStallMax = Milliseconds(1_000)
    package var logRetention = Milliseconds(600_000)
    package var freeBytesMin = 0
    package var expiryStepMax: UInt32 = 1_024
    /// How long node 1 remembers ended holds. Each further node has one second more.
    package var replayWindowSeconds = ExpireDue.replayWindowSecondsDefault
    package var freshnessInterval = Milliseconds(500)
    package var stalenessMax = Milliseconds.seconds(5)
    /// The ages at which events are archived and purged, or nil for never. Node 2 has half these
    /// ages, as if its operator had made a mistake.
    package var retirement: RetentionPolicy?
    /// The nodes' feature level until they restart, after which they have the current version.
    package var featureLevelAtFirst = FeatureLevel.current
    /// Whether the nodes begin with the provider `own`, where the shop takes the money itself. Each
    /// restart then switches a node to or from the simulated provider.
    package var isOwnAtFirst = false
    /// Whether nodes with `own` can't reach the provider. Only every second node then begins with
    /// `own`.
    var losesPaymentProgram = false
    /// Whether buyers may pay in the provider's own window, without a token.
    var paysInWindow = false
    /// Whether the provider has made refunds that the nodes have forgotten in a restore.
    var beganWithBackup = false
    /// The chance that the core takes the rare path where it has a free choice.
    package var buggifyPermille = 0

    package init() {}

    init(drawnFrom random: inout PRNG) {
        heartbeatTicks = [2, 3, 5, 10].pick(&random)
        electionTicksMin = heartbeatTicks * random.next(in: 3...8)
        electionTicksMax = electionTicksMin * 2
        appendBytesMax = [nil, nil, 300, 2_000].pick(&random)
        tailBytesMax = [nil, 1_000, 20_000].pick(&random)
        inflightMessagesMax = [nil, nil, 1, 3].pick(&random)
        proposalsInFlightMax = [1, 4, 4, 16].pick(&random)
        writeBehindRowsMax = [400_000, 400_000, 40].pick(&random)
        writeBehindInterval = Milliseconds([10, 100, 1_000].pick(&random))
        timeout = Milliseconds([400, 2_000].pick(&random))
        paymentDeadline = Milliseconds([800, 5_000].pick(&random))
        logStallMax = Milliseconds([150, 1_000].pick(&random))
        expiryStepMax = [1, 3, 1_024].pick(&random)
        freshnessInterval = Milliseconds([50, 100, 300].pick(&random))
        buggifyPermille = [0, 0, 5, 50].pick(&random)
        replayWindowSeconds = [3_600, 10].pick(&random)
        // Draws no random number, so that existing seeds are unaffected.
        stalenessMax = max(timeout, Milliseconds(freshnessInterval.rawValue * 10))
    }

    func configure(_ node: inout NodeCoreConfiguration, seed: UInt64) {
        node.raft.heartbeatTicks = heartbeatTicks
        node.raft.electionTicksMin = electionTicksMin
        node.raft.electionTicksMax = electionTicksMax
        if let appendBytesMax { node.raft.appendBytesMax = appendBytesMax }
        if let tailBytesMax { node.raft.tailBytesMax = tailBytesMax }
        if let inflightMessagesMax { node.raft.inflightMessagesMax = inflightMessagesMax }
        node.proposalsInFlightMax = proposalsInFlightMax
        node.recentCallBytesMax = recentCallBytesMax
        node.writeBehindRowsMax = writeBehindRowsMax
        node.writeBehindInterval = writeBehindInterval
        node.purchaseTimeout = timeout
        node.readTimeout = timeout
        node.outcomeTimeout = timeout
        node.paymentDeadline = paymentDeadline
        node.paymentActionTimeout = Milliseconds(paymentDeadline.rawValue * 2)
        node.logStallMax = logStallMax
        node.logRetention = logRetention
        node.freeBytesMin = freeBytesMin
        node.expiryStep = ExpireDue(
            limit: expiryStepMax,
            replayWindowSeconds: replayWindowSeconds + UInt32(node.raft.id.rawValue) - 1)
        node.freshnessInterval = freshnessInterval
        node.stalenessMax = stalenessMax
        if let retirement {
            node.retirement = retirement
            if node.raft.id == NodeID(2) {
                node.retirement.archiveAge = Milliseconds(retirement.archiveAge.rawValue / 2)
                node.retirement.purgeAge = Milliseconds(retirement.purgeAge.rawValue / 2)
            }
        }
        // Each node gets its own cache settings for cold orders (those of archived events). They
        // come from a separate generator, so that the other draws are unaffected.
        var random = PRNG(seed: seed &* 8 &+ UInt64(node.raft.id.rawValue))
        node.coldOrders.stepMax = [1, 3, 512].pick(&random)
        node.coldOrders.cachedBytesMax = [0, 0, 5, 1_000].pick(&random) * ColdOrder.bytesMin
        node.coldOrders.idleTime = Milliseconds([0, 300, 5_000].pick(&random))
        node.featureLevel = featureLevelAtFirst
        if isOwnAtFirst, !losesPaymentProgram || node.raft.id.rawValue % 2 == 0 {
            node.changeProvider(losingProgram: losesPaymentProgram)
        }
        node.paysInWindow = paysInWindow
        node.beganWithBackup = beganWithBackup
        node.buggify = Buggify(
            permille: buggifyPermille, seed: seed ^ UInt64(node.raft.id.rawValue))
    }
}

extension NodeCoreConfiguration {
    /// Changes from the provider to `own`, or back.
    mutating func changeProvider(losingProgram: Bool) {
        let wasOwn = paymentProvider == PaymentRow.own
        paymentProvider = wasOwn ? NodeSale.provider : PaymentRow.own
        hasPaymentProgram = wasOwn || !losingProgram
    }
}

/// The workload: how the plain buyers behave, and which other participants there are.
package struct ClientLoad: Hashable, Sendable {
    package var clients = 10
    /// The total for all clients, as long as every request is answered.
    package var operationsPerSecond = 50
    /// A new event goes on sale at this interval.
    package var saleInterval = Milliseconds(2_000)
    package var ttlSeconds: UInt32 = 5
    /// The share of requests that go to a random node instead of the leader.
    package var misroutedPermille = 250
    /// Whether seats are taken off sale and back.
    package var blocksSeats = true
    /// Whether some events have waiting rooms.
    package var hasCrowds = false
    /// Whether organizers change events while they are sold.
    package var changesEvents = false
    /// Whether sold shows are paused beyond their dates.
    package var postponesShows = false
    /// Whether seats are picked, allotted and exchanged.
    package var hasBoxOffice = false
    /// Whether sellers with issued keys exchange between events, keep fees and erase buyers.
    package var hasAgency = false
    /// Whether those sellers also reserve seats, set prices and pay refunds out.
    package var hasCashiers = false
    /// Whether those sellers also sell presales, leave out optional fields, and pay refunds out
    /// from outdated lists.
    var hasVariedCashiers = false
    /// Whether somebody exchanges each of their seats for another show, and then cancels it.
    package var hasExchangeChainClient = false
    /// Whether a hold changes while somebody pays for it.
    package var hasTwoDeviceClient = false
    /// Whether a shop takes the money itself, and reports it late.
    package var hasOwnCheckout = false
    /// Whether a shop passes on all that its own provider says about charges, refunds and disputes.
    var hasHostedCheckout = false
    /// Whether that shop's staff mark payments as paid, and end its shows.
    var hasBackOffice = false
    /// Whether the agency gives money back from a payment that it names.
    var namesPayments = false
    /// Whether staff refund money in the provider's dashboard.
    var usesDashboard = false
    /// Whether a shop sells several orders for one charge, which is then disputed.
    var sellsSeasons = false
    /// Whether a manager takes seats out, adds some, and changes categories.
    var changesHalls = false
    var statesOrders = false
    /// Whether seats are also blocked until their stated order is booked.
    var awaitsSeats = false
    /// Whether an organizer gives single seats and runs their own prices.
    var pricesSeats = false
    var setsMinimums = false
    /// Whether participants other than the buyers call through a model of a client library or a
    /// proxy, which retries their requests.
    package var playsCalls = false
    /// Whether the box office's tickets are scanned.
    package var hasDoor = false
    /// Whether events have waiting lists and ballots.
    package var hasWishes = false
    /// At this interval, the provider reports a random payment to a random node.
    package var webhookInterval = Milliseconds(500)
    /// The chance per webhook that the provider first reverses a decline or a cancellation.
    package var reversalPermille = 0

    package init() {}

    init(drawnFrom random: inout PRNG) {
        clients = random.next(in: 1...12)
        operationsPerSecond = [10, 30, 50, 100].pick(&random)
        saleInterval = Milliseconds([1_000, 3_000, 10_000].pick(&random))
        ttlSeconds = UInt32([1, 3, 10].pick(&random))
        webhookInterval = Milliseconds([100, 500, 5_000].pick(&random))
        misroutedPermille = [100, 250, 700].pick(&random)
        reversalPermille = [0, 50, 300].pick(&random)
    }
}

extension RetentionPolicy {
    /// Draws ages of a few seconds. An event is purged up to 10 s after it is archived, or never.
    init(drawnFrom random: inout PRNG) {
        let archiveAge = Milliseconds([1_000, 3_000, 8_000].pick(&random))
        self.init(
            archiveAge: archiveAge,
            purgeAge: archiveAge + Milliseconds([0, 3_000, 10_000, 1_000_000].pick(&random)),
            stepMax: [1, 3, 512].pick(&random))
    }
}

extension RandomAccessCollection where Index == Int {
    /// A uniformly random element. The collection must not be empty.
    func pick(_ random: inout PRNG) -> Element {
        self[random.next(in: startIndex...(endIndex - 1))]
    }

    /// The elements in a uniformly random order.
    func shuffled(_ random: inout PRNG) -> [Element] {
        var order = Array(self)
        for index in order.indices.dropLast() {
            order.swapAt(index, random.next(in: index...(order.count - 1)))
        }
        return order
    }
}
