import Inventory
import NodeCore
import PaymentProtocol
package import Primitives
import Raft
package import SaleChecks

/// One run of a scenario. A sale opens, faults occur while clients buy, and then all faults end and
/// the nodes must converge. The run stops at the first violation.
package struct SimulationRun {
    package let scenario: Scenario
    package internal(set) var cluster: NodeCluster
    var faults: FaultRun
    private var clients: [NodeClient]
    /// The simulated users other than the plain buyers in `clients`.
    private var participants: [any Participant]
    var bank: Bank?
    private(set) var hasWipedLateNode = false
    /// Since when the cluster has been without a leader because a node is in doubt.
    var stuckSince: UInt64?
    var sales: [NodeSale] = []
    var random: PRNG
    /// All timers so far. The cluster knows a timer only by its index here.
    var timers: [Timer] = []
    /// The serial number of each client's current timer. A timer with an older number is ignored,
    /// because an answer has woken the client since.
    private var serials: [Int]
    /// The request that is creating the next event.
    private var pendingSaleRequest: RequestID?
    /// Payments that succeeded after they were reported as failed, until a node acknowledges that.
    /// `reversalWebhook` is the one in flight for the first of them.
    var reversals: [PaymentID] = []
    private var reversalWebhook: (request: RequestID, payment: PaymentID)?
    private var served = 0
    private var otherWebhookCount = 0

    enum Timer {
        case client(Int, serial: Int)
        case faultBegins(Int)
        case faultFlaps(Int)
        case faultEnds(Int)
        case restart(NodeID)
        case newSale
        case webhook
        case participant(Int)
    }

    /// How long a supervisor waits before it restarts a process.
    private static let restartDelay = Milliseconds(500)
    private static let sweepInterval = Milliseconds.seconds(20)

    /// - Parameter files: the nodes' substitute for SQLite files.
    package init(_ scenario: Scenario, files: ShardRowsMaker = .model) {
        self.scenario = scenario
        cluster = NodeCluster(
            nodes: scenario.nodes, seed: scenario.seed, shardCount: scenario.shardCount,
            log: scenario.log, files: files
        ) { scenario.limits.configure(&$0, seed: scenario.seed) }
        cluster.timings = scenario.timings
        cluster.safety.sale.archive.ages = scenario.limits.retirement
        cluster.playsCalls = scenario.clientLoad.playsCalls
        cluster.changesProvider = scenario.limits.isOwnAtFirst
        cluster.losesPaymentProgram = scenario.limits.losesPaymentProgram
        cluster.provider.hasForgottenRefunds = scenario.limits.beganWithBackup
        cluster.provider.confirmsAtOnce = Variant.immediateConfirmation.isChosen(by: scenario.seed)
        cluster.provider.hasPartialDisputes =
            scenario.clientLoad.hasVariedCashiers
            || scenario.clientLoad.hasCashiers && cluster.provider.confirmsAtOnce
        cluster.provider.isTroubled = Variant.troubledProvider.isChosen(by: scenario.seed)
        // Separate generators, so that a fault's draws don't affect the clients.
        var random = PRNG(seed: ~scenario.seed)
        faults = FaultRun(scenario.plan, scenario.timings, PRNG(seed: random.next()))
        clients = (0..<scenario.clientLoad.clients).map {
            NodeClient($0, scenario, PRNG(seed: random.next()))
        }
        participants = scenario.clientLoad.participants(seed: scenario.seed)
        let hasCashiers = scenario.clientLoad.hasCashiers
        // The books and the bank know only the money that this cluster has asked its provider for.
        let hasForeignMoney = [Variant.dashboard, .troubledProvider, .restoredCluster].contains {
            $0.isChosen(by: scenario.seed)
        }
        let keepsBooks = hasCashiers || scenario.clientLoad.statesOrders && !hasForeignMoney
        if keepsBooks { cluster.safety.sale.books = Books() }
        if keepsBooks || Variant.bank.isChosen(by: scenario.seed) {
            bank = Bank(
                PRNG(seed: mix64(scenario.seed ^ 0xBA2C)),
                disputesDebts: scenario.clientLoad.hasVariedCashiers)
            participants.append(
                Accountant(PRNG(seed: mix64(scenario.seed ^ 0xACC7)), hasCashiers: hasCashiers))
        }
        serials = Array(repeating: 0, count: clients.count)
        self.random = random
    }

    /// Sends the trace's lines to `print`.
    package mutating func trace(_ form: NodeTrace.Form, to print: @escaping (String) -> Void) {
        cluster.trace.startWriting(form, to: print)
    }

    package mutating func run() -> SimulationReport {
        let load = scenario.clientLoad
        let sections = load.hasWishes ? WishOrganizer.sections : NodeSale.sections
        sales.append(
            cluster.openSale(ttlSeconds: load.ttlSeconds, sections: sections) {
                if load.hasCashiers { Agency.prepare(&$0, number: 0) }
            })
        setTimers()
        runFaults()
        end()
        return SimulationReport(scenario, cluster, served: served)
    }

    // MARK: during the faults

    private mutating func setTimers() {
        for client in clients.indices {
            set(.client(client, serial: 0), after: Milliseconds(Int64(client)))
        }
        for (index, planned) in scenario.plan.faults.enumerated() {
            set(.faultBegins(index), after: planned.at)
        }
        set(.newSale, after: scenario.clientLoad.saleInterval)
        set(.webhook, after: scenario.clientLoad.webhookInterval)
        for (index, participant) in participants.enumerated() {
            set(.participant(index), after: participant.interval)
        }
    }

    private mutating func set(_ timer: Timer, after span: Milliseconds) {
        set(timer, afterNanoseconds: UInt64(span.rawValue) * 1_000_000)
    }

    private mutating func set(_ timer: Timer, afterNanoseconds span: UInt64) {
        timers.append(timer)
        cluster.setTimer(timers.count - 1, after: span)
    }

    private mutating func runFaults() {
        let sweep = UInt64(Self.sweepInterval.rawValue) * 1_000_000
        let end = cluster.time + UInt64(scenario.span.rawValue) * 1_000_000
        var nextSweep = cluster.time + sweep
        while cluster.time < end, cluster.safety.violations.isEmpty {
            proceed(until: min(end, nextSweep))
            guard cluster.time >= nextSweep else { continue }
            nextSweep += sweep
            cluster.sweep()
        }
    }

    private mutating func proceed(until end: UInt64) {
        while let event = cluster.nextDriverEvent(before: end) {
            switch event {
            case .timer(let number): fire(timers[number])
            case .replied(let request): deliverAnswer(to: request)
            case .ended(let node): awaitRestart(of: node)
            }
        }
    }

    /// Has the supervisor restart a process that halted.
    mutating func awaitRestart(of node: NodeID) {
        switch cluster[node].halted {
        case .entryLost(let index)?:
            cluster.safety.violate(.durability, "node \(node) has lost entry \(index)")
        // Once a node of an old version is removed, the others move to a newer feature level. It
        // may still get some of their entries, which it can't read, so it may halt.
        case .unreadableEntry? where cluster.hasRemoved(node): break
        case .stateDiverged?, .unreadableEntry?:
            cluster.safety.violate(
                .equalDigests, "node \(node) ended: \(cluster[node].halted as Any)")
        // The node has entries that the cluster lacks, so the operator wipes it. If any of them
        // were committed, other checks notice the loss.
        case .entriesMissingInCluster? where cluster.canSpare(node):
            cluster.wipe(node)
            hasWipedLateNode = true
        case .snapshotArrived?, .entriesMissingInCluster?, nil: break
        }
        faults.awaitRestart(of: node)
        set(.restart(node), after: Self.restartDelay)
    }

    private mutating func fire(_ timer: Timer) {
        switch timer {
        case .client(let slot, let serial):
            guard serials[slot] == serial else { return }
            let delay = clients[slot].act(&cluster, sales[...])
            rearm(slot, delay)
        case .faultBegins(let index):
            let span = scenario.plan.faults[index].span
            if let every = faults.begin(index, &cluster) { set(.faultFlaps(index), after: every) }
            if span > .zero { set(.faultEnds(index), after: span) }
        case .faultFlaps(let index):
            if let every = faults.flap(index, &cluster) { set(.faultFlaps(index), after: every) }
        case .faultEnds(let index): faults.end(index, &cluster)
        case .restart(let node): faults.restart(node, &cluster)
        case .newSale: openSale()
        case .webhook: deliverWebhook()
        case .participant(let index):
            participants[index].act(&cluster, sales[...])
            set(timer, after: participants[index].interval)
        }
    }

    private mutating func rearm(_ slot: Int, _ delay: UInt64) {
        serials[slot] += 1
        set(.client(slot, serial: serials[slot]), afterNanoseconds: delay)
    }

    /// Passes an answer to the client that waits for it.
    private mutating func deliverAnswer(to request: RequestID) {
        guard let answer = cluster.replies[request]?.answer else { return }
        if request == pendingSaleRequest {
            pendingSaleRequest = nil
            if case .outcome(.event(let event, _)) = answer {
                sales.append(NodeSale(event.content.event.event))
            }
        }
        guard let slot = clients.firstIndex(where: { $0.awaits(request) }) else { return }
        served += 1
        let delay = clients[slot].receive(answer, &cluster)
        rearm(slot, delay)
    }

    private mutating func openSale() {
        let sale = NodeSale(shardCount: scenario.shardCount, key: "event \(sales.count)")
        // Every third event goes on sale a little later, and every fourth limits its buyers.
        let opening = NodeCluster.epoch + Milliseconds(Int64(cluster.time / 1_000_000) + 300)
        let event = NodeSale.newEvent(
            sale.event, ttlSeconds: scenario.clientLoad.ttlSeconds,
            onSaleAt: sales.count % 3 == 1 ? opening : nil,
            maxSeatsPerUser: sales.count % 4 == 2 ? 4 : nil
        ) { if scenario.clientLoad.hasCashiers { Agency.prepare(&$0, number: sales.count) } }
        pendingSaleRequest = cluster.submit(event, to: cluster.leader ?? NodeID(1))
        set(.newSale, after: scenario.clientLoad.saleInterval)
    }

    /// Sends the provider's webhook about a recent payment to a random node. Occasionally, the
    /// provider has the money for a payment that it reported as declined or cancelled. It repeats
    /// that webhook until a node acknowledges it.
    private mutating func deliverWebhook() {
        set(.webhook, after: scenario.clientLoad.webhookInterval)
        let recent = cluster.provider.created.suffix(10)
        guard !recent.isEmpty else { return }
        let payment = recent.pick(&random)
        if random.next(below: 1_000) < UInt64(scenario.clientLoad.reversalPermille),
            cluster.provider.reverse(payment)
        {
            reversals.append(payment)
        }
        let node = NodeID(UInt16(random.next(in: 1...scenario.nodes)))
        sendWebhook(about: payment, to: node)
        sendOtherWebhook(to: node)
        bank?.act(&cluster)
        cluster.payOutWithoutProgram()
        repeatNotice(at: node)
    }

    @discardableResult
    private mutating func sendWebhook(about id: PaymentID, to node: NodeID) -> RequestID? {
        guard let payment = cluster.provider.payment(id, at: cluster.time) else {
            return nil
        }
        let notice = ProviderNotice(
            provider: NodeSale.provider, subject: .payment(id, payment), body: [],
            bodyHash: id.bits, refundBits: 0)
        return cluster.submit(.webhook(notice), to: node)
    }

    /// Sends one further webhook: about a refund that the provider has made, about half of a refund
    /// that it hasn't made, about a dispute, or about something that isn't ours.
    private mutating func sendOtherWebhook(to node: NodeID) {
        otherWebhookCount += 1
        var subject = ProviderNotice.Subject.unmatched
        if let refund = cluster.safety.sale.inventory.dueRefunds().first {
            let isMade = cluster.provider.refunds[refund.id] != nil
            subject = .refund(
                refund.id, reference: "r", amount: isMade ? refund.amount : refund.amount / 2)
        } else if bank == nil, otherWebhookCount % 2 == 0,
            let charge = cluster.provider.charges.last
        {
            subject = .dispute(charge, dispute(about: charge))
        }
        cluster.submit(
            .webhook(
                ProviderNotice(
                    provider: NodeSale.provider, subject: subject, body: [1],
                    bodyHash: UInt128(otherWebhookCount), refundBits: 0)),
            to: node)
    }

    /// Returns the next report on a dispute. Eight consecutive webhooks share a dispute, and the
    /// third says that it is lost. So it is reported as open after that, too, as if the webhooks
    /// were out of order.
    private func dispute(about payment: PaymentID) -> ProviderDispute {
        ProviderDispute(
            reference: "d\(otherWebhookCount / 8)", payment: payment.text, paymentReference: "p",
            status: otherWebhookCount % 8 == 2 ? .lost : .open, amount: 0, currency: "EUR")
    }

    /// Sends the webhook about the first payment in `reversals` again.
    mutating func repeatNotice(at node: NodeID) {
        // If the previous attempt was acknowledged, that payment needs no further webhook.
        if let sent = reversalWebhook, let answer = cluster.replies[sent.request]?.answer {
            if case .outcome = answer { reversals.removeAll { $0 == sent.payment } }
            reversalWebhook = nil
        }
        // Sends again without waiting for an answer, because a node that has stopped never answers.
        guard let payment = reversals.first, let request = sendWebhook(about: payment, to: node)
        else {
            return
        }
        reversalWebhook = (request, payment)
    }
}

/// The result of a run.
package struct SimulationReport: Sendable {
    package let seed: UInt64
    /// The broken rules. Empty if the run passed.
    package let violations: [Violation]
    /// A hash of the run's trace, which is equal for equal runs.
    package let hash: UInt64
    /// How much virtual time has passed.
    package let span: Milliseconds
    /// The number of inputs to all nodes.
    package let steps: UInt64
    /// Answers that clients waited for.
    package let served: Int
    package let committed: Int
    package let leaderships: Int
    package let restarts: Int
    package let charges: Int
    package let refunds: Int

    init(_ scenario: Scenario, _ cluster: NodeCluster, served: Int) {
        seed = scenario.seed
        violations = cluster.safety.violations
        hash = cluster.trace.hash
        span = Milliseconds(cluster.milliseconds)
        steps = cluster.trace.steps
        self.served = served
        committed = cluster.safety.committed.count
        var (leaderships, restarts) = (0, 0)
        for machine in cluster.machines {
            restarts += machine.starts - 1
            for case .becameLeader(_) in machine.events { leaderships += 1 }
        }
        self.leaderships = leaderships
        self.restarts = restarts
        charges = cluster.provider.charges.count
        refunds = cluster.provider.refunds.count
    }
}
