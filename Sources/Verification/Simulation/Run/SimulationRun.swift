import Inventory
import NodeCore
import PaymentProtocol
import Primitives
import Raft
import SaleChecks

/// One run of a scenario. A sale opens, faults occur while clients buy, and then all faults end and
/// the nodes must converge. The run stops at the first violation.
package struct SimulationRun {
    package let scenario: Scenario
    package private(set) var cluster: NodeCluster
    private var faults: FaultRun
    private var clients: [NodeClient]
    /// The participants other than the clients.
    private var people: [any Participant]
    private var bank: Bank?
    private var sales: [NodeSale] = []
    private var random: PRNG
    /// Indexed by number, because the cluster knows timers only by number.
    private var timers: [Timer] = []
    /// By client. An answer supersedes the timers with a lower serial number.
    private var serials: [Int]
    private var openingSale: RequestID?
    /// Reversed payments that no node has acknowledged yet, and the notice in flight for one of
    /// them.
    private var reversals: [PaymentID] = []
    private var notice: (request: RequestID, payment: PaymentID)?
    private var served = 0
    private var notices = 0

    private enum Timer {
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
    /// How long the cluster may take to converge after the last fault.
    private static let convergenceMax = Milliseconds.seconds(60)
    private static let serviceMax = Milliseconds.seconds(5)
    /// How long the last client waits for an answer before it retries.
    private static let timeout = Milliseconds(900)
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
        // In blocks of seeds, so that the seeds which catch planted bugs share one kind.
        cluster.provider.confirmsAtOnce = scenario.seed / 1_024 % 2 == 1
        cluster.provider.hasPartialDisputes =
            scenario.clientLoad.hasTills && cluster.provider.confirmsAtOnce
        cluster.provider.isTroubled = scenario.seed % 128 == 65
        // Separate generators, so that a fault's draws don't affect the clients.
        var random = PRNG(seed: ~scenario.seed)
        faults = FaultRun(scenario.plan, scenario.timings, PRNG(seed: random.next()))
        clients = (0..<scenario.clientLoad.clients).map {
            NodeClient($0, scenario, PRNG(seed: random.next()))
        }
        people = scenario.clientLoad.participants(seed: scenario.seed)
        let hasTills = scenario.clientLoad.hasTills
        if hasTills { cluster.safety.sale.books = Books() }
        if hasTills || scenario.seed / 512 % 2 == 1 && scenario.seed % 8 < 5 {
            bank = Bank(PRNG(seed: mix64(scenario.seed ^ 0xBA2C)))
            people.append(Accountant(PRNG(seed: mix64(scenario.seed ^ 0xACC7)), hasTills: hasTills))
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
                if load.hasTills { Agency.prepare(&$0, number: 0) }
            })
        setTimers()
        runFaults()
        if cluster.safety.violations.isEmpty { loseMachines() }
        if cluster.safety.violations.isEmpty { replaceLeader() }
        if cluster.safety.violations.isEmpty { heal() }
        if cluster.safety.violations.isEmpty { awaitEnds() }
        if cluster.safety.violations.isEmpty { judge() }
        return SimulationReport(scenario, cluster, served: served)
    }

    // MARK: during the faults

    private mutating func setTimers() {
        for client in clients.indices {
            set(.client(client, serial: 0), after: Milliseconds(Int64(client)))
        }
        for (place, planned) in scenario.plan.faults.enumerated() {
            set(.faultBegins(place), after: planned.at)
        }
        set(.newSale, after: scenario.clientLoad.saleInterval)
        set(.webhook, after: scenario.clientLoad.webhookInterval)
        for (place, person) in people.enumerated() {
            set(.participant(place), after: person.interval)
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
    private mutating func awaitRestart(of node: NodeID) {
        switch cluster[node].halted {
        case .entryLost(let index)?:
            cluster.safety.violate(.durability, "node \(node) has lost entry \(index)")
        // The level rises once an old node is removed, but that node still gets some entries.
        case .unreadableEntry? where cluster.hasRemoved(node): break
        case .stateDiverged?, .unreadableEntry?:
            cluster.safety.violate(
                .equalDigests, "node \(node) ended: \(cluster[node].halted as Any)")
        case .snapshotArrived?, nil: break
        }
        faults.awaitRestart(of: node)
        set(.restart(node), after: Self.restartDelay)
    }

    private mutating func fire(_ timer: Timer) {
        switch timer {
        case .client(let slot, let serial):
            guard serials[slot] == serial else { return }
            let rest = clients[slot].act(&cluster, sales[...])
            rearm(slot, rest)
        case .faultBegins(let place):
            let span = scenario.plan.faults[place].span
            if let every = faults.begin(place, &cluster) { set(.faultFlaps(place), after: every) }
            if span > .zero { set(.faultEnds(place), after: span) }
        case .faultFlaps(let place):
            if let every = faults.flap(place, &cluster) { set(.faultFlaps(place), after: every) }
        case .faultEnds(let place): faults.end(place, &cluster)
        case .restart(let node): faults.restart(node, &cluster)
        case .newSale: openSale()
        case .webhook: deliverWebhook()
        case .participant(let place):
            people[place].act(&cluster, sales[...])
            set(timer, after: people[place].interval)
        }
    }

    private mutating func rearm(_ slot: Int, _ rest: UInt64) {
        serials[slot] += 1
        set(.client(slot, serial: serials[slot]), afterNanoseconds: rest)
    }

    /// An answer wakes the client that waits for it.
    private mutating func deliverAnswer(to request: RequestID) {
        guard let answer = cluster.replies[request]?.answer else { return }
        if request == openingSale {
            openingSale = nil
            if case .outcome(.event(let event, _)) = answer {
                sales.append(NodeSale(event.content.event.event))
            }
        }
        guard let slot = clients.firstIndex(where: { $0.awaits(request) }) else { return }
        served += 1
        let rest = clients[slot].learn(answer, &cluster)
        rearm(slot, rest)
    }

    private mutating func openSale() {
        let sale = NodeSale(shardCount: scenario.shardCount, key: "event \(sales.count)")
        // Every third event goes on sale a little later, and every fourth limits its buyers.
        let opening = NodeCluster.epoch + Milliseconds(Int64(cluster.time / 1_000_000) + 300)
        let event = NodeSale.newEvent(
            sale.event, ttlSeconds: scenario.clientLoad.ttlSeconds,
            onSaleAt: sales.count % 3 == 1 ? opening : nil,
            maxSeatsPerUser: sales.count % 4 == 2 ? 4 : nil
        ) { if scenario.clientLoad.hasTills { Agency.prepare(&$0, number: sales.count) } }
        openingSale = cluster.submit(event, to: cluster.leader ?? NodeID(1))
        set(.newSale, after: scenario.clientLoad.saleInterval)
    }

    /// Sends the provider's webhook about a recent payment to a random node. Occasionally, the
    /// provider has the money for a payment that it reported as declined or cancelled. It repeats
    /// that notice until a node acknowledges it.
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
        tell(of: payment, to: node)
        sendOtherNotices(to: node)
        bank?.act(&cluster)
        cluster.payOutWithoutProgram()
        repeatNotice(at: node)
    }

    @discardableResult
    private mutating func tell(of id: PaymentID, to node: NodeID) -> RequestID? {
        guard let payment = cluster.provider.payment(id, at: cluster.time) else {
            return nil
        }
        let notice = ProviderNotice(
            provider: NodeSale.provider, subject: .payment(id, payment), body: [],
            bodyHash: id.bits, refundBits: 0)
        return cluster.submit(.webhook(notice), to: node)
    }

    /// Sends the provider's other notices: about a refund that it made, about part of a refund that
    /// it didn't make, and about something that isn't ours.
    private mutating func sendOtherNotices(to node: NodeID) {
        notices += 1
        var subject = ProviderNotice.Subject.unmatched
        if let refund = cluster.safety.sale.inventory.dueRefunds().first {
            let isMade = cluster.provider.refunds[refund.id] != nil
            subject = .refund(
                refund.id, reference: "r", amount: isMade ? refund.amount : refund.amount / 2)
        } else if bank == nil, notices % 2 == 0, let charge = cluster.provider.charges.last {
            subject = .dispute(charge, dispute(about: charge))
        }
        cluster.submit(
            .webhook(
                ProviderNotice(
                    provider: NodeSale.provider, subject: subject, body: [1],
                    bodyHash: UInt128(notices), refundBits: 0)),
            to: node)
    }

    /// The dispute is closed before it is opened, and then opened twice.
    private func dispute(about payment: PaymentID) -> ProviderDispute {
        ProviderDispute(
            reference: "d\(notices / 8)", payment: payment.text, paymentReference: "p",
            status: notices % 8 == 2 ? .lost : .open, amount: 0, currency: "EUR")
    }

    /// Resends an unacknowledged notice.
    private mutating func repeatNotice(at node: NodeID) {
        if let notice, let answer = cluster.replies[notice.request]?.answer {
            if case .outcome = answer { reversals.removeAll { $0 == notice.payment } }
            self.notice = nil
        }
        // A request to a node that has stopped is never answered.
        guard let payment = reversals.first, let request = tell(of: payment, to: node) else {
            return
        }
        notice = (request, payment)
    }

    // MARK: afterwards

    /// Injects one last fault: machines are lost for good, possibly during a membership change or
    /// after a total power cut. If the others can elect a leader, they must.
    private mutating func loseMachines() {
        faults.endAll(&cluster)
        for _ in 0..<scenario.losses where cluster.safety.violations.isEmpty {
            runWithoutClients(for: Milliseconds(300))
            // Some nodes may not learn of the change.
            let leader = cluster.leader ?? NodeID(1)
            let isAlone = random.next(below: 3) == 0
            let others = isAlone ? cluster.ids.filter { $0 != leader } : [cluster.ids.pick(&random)]
            let cut = faults.beginUnplanned(.split([[leader], others]), &cluster)
            // An impatient operator requests the next change before this one is done.
            let changes = scenario.plan.losesDisks ? 0 : random.next(in: 1...3)
            for _ in 0..<changes { cluster.changeMembers(&random) }
            runWithoutClients(for: Milliseconds([0, 1, 3, 10, 30, 100, 2_000].pick(&random)))
            if random.next(below: 3) == 0 { for id in cluster.ids { cluster.crash(id) } }
            let count = random.next(in: 1...max(1, scenario.nodes - 2))
            let gone = (0..<count).map { _ in cluster.ids.pick(&random) }
            let losses = gone.map { faults.beginUnplanned(.kill(.node($0)), &cluster) }
            faults.end(cut, &cluster)
            awaitLeader(without: gone)
            for loss in losses { faults.end(loss, &cluster) }
            // Gives absent nodes time to learn of the changes.
            runWithoutClients(for: Milliseconds(300))
            cluster.sweep()
        }
    }

    /// Messages in flight may still leave the remaining nodes unable to elect a leader.
    private mutating func awaitLeader(without gone: [NodeID]) {
        let end = cluster.time + UInt64(Self.convergenceMax.rawValue) * 1_000_000
        while cluster.canElect, cluster.safety.violations.isEmpty {
            guard cluster.time < end else {
                return cluster.safety.violate(
                    .service, "nobody leads without nodes \(gone): \(cluster.disagreement)")
            }
            runWithoutClients(for: Milliseconds(50))
            if cluster.isLed { return }
        }
    }

    /// An operator removes the leader, and retries until it is gone. `heal` brings it back.
    private mutating func replaceLeader() {
        guard scenario.losses > 0, scenario.nodes > 2, !scenario.plan.losesDisks else { return }
        let end = cluster.time + UInt64(Self.convergenceMax.rawValue) * 1_000_000
        var leaver: NodeID?
        while cluster.safety.violations.isEmpty {
            runWithoutClients(for: Milliseconds(200))
            guard let leader = cluster.leader, let membership = cluster[leader].process?.voterSets
            else { continue }
            if let leaver, !membership.contains(leaver) { return }
            // A node may be removed only after all are voters again.
            let isWhole = cluster.isLed && membership.voters.count == scenario.nodes
            if isWhole { leaver = leaver ?? leader }
            guard cluster.time < end else {
                return cluster.safety.violate(
                    .service, "\(leaver as Any) leads and can't be removed: \(membership)")
            }
            if isWhole, let leaver {
                cluster.change(.remove(leaver))
            } else {
                cluster.readmitAbsent()
            }
        }
    }

    /// Holds, ballots and searches must end, and past events must be retired, without any requests.
    private mutating func awaitEnds() {
        let patience = scenario.clientLoad.hasWishes ? EntryDraw.beaconTimeout : .zero
        let end = cluster.time + UInt64((Self.convergenceMax + patience).rawValue) * 1_000_000
        // A node that is down may return on a version without archiving. An event that was created
        // while the clock was an hour ahead becomes old an hour later.
        let isRetiring =
            scenario.limits.retirement != nil && cluster.machines.allSatisfy(\.isUp)
            && scenario.clockTolerance < Self.convergenceMax
        while cluster.safety.violations.isEmpty {
            let inventory = cluster.safety.sale.inventory
            let waiting = sales.first { sale in
                guard inventory.stage(of: sale.event) == .live else { return false }
                let content = inventory.event(sale.event)?.content
                let isCancelled = content?.status == .cancelled
                let mayAwaitDate =
                    content?.status == .paused && inventory.counts(of: sale.event)?.booked != 0
                    || cluster.safety.sale.archive.mayStay(sale.event)
                return isRetiring && !mayAwaitDate || content?.cancelAt != nil
                    || inventory.counts(of: sale.event).map { $0.held > 0 } ?? false
                    || isCancelled && inventory.money(of: sale.event)?.sold ?? 0 > 0
            }
            let work = cluster.safety.sale.unfinished.first
            // A late payment for a cancelled show is refunded only now.
            let isRefunding = scenario.clientLoad.hasTills && !inventory.dueRefunds().isEmpty
            guard
                waiting != nil || work != nil || isRefunding
                    || NodeCluster.hasCancellations(inventory)
            else { return }
            guard cluster.time < end else {
                if let work { return cluster.safety.violate(work.rule, work.what) }
                let left = waiting.map { "\(inventory.counts(of: $0.event) as Any)" }
                return cluster.safety.violate(
                    .convergence,
                    "event \(waiting?.event.text ?? "that was cancelled") still has "
                        + (left ?? "orders"))
            }
            if bank != nil { cluster.closeTills() }
            runWithoutClients(for: Milliseconds(100))
        }
    }

    /// With no faults and no requests, all nodes must converge, and then serve a request.
    private mutating func heal() {
        let end = cluster.time + UInt64(Self.convergenceMax.rawValue) * 1_000_000
        var readmitsAt = cluster.time
        cluster.bringPaymentProgramBack()
        while cluster.time < end, cluster.safety.violations.isEmpty {
            if cluster.time >= readmitsAt {
                cluster.readmitAbsent()
                readmitsAt = cluster.time + 1_000_000_000
            }
            runWithoutClients(for: Milliseconds(50))
            repeatNotice(at: cluster.leader ?? NodeID(1))
            cluster.closeTills()
            bank?.repeatNotices(&cluster)
            if reversals.isEmpty, bank?.isHeard != false, cluster.hasConverged { break }
        }
        guard cluster.safety.violations.isEmpty else { return }
        guard cluster.hasConverged else {
            if let refund = cluster.safety.sale.bouncedRefunds.first {
                return cluster.safety.violate(.debtsListed, "\(refund.text) counts as done")
            }
            return cluster.safety.violate(.convergence, cluster.disagreement)
        }
        let answer = answerAfterwards()
        guard case .outcome(.event)? = answer else {
            return cluster.safety.violate(.service, "an event was answered \(answer as Any)")
        }
    }

    /// Requests a new event, and retries with the same key if the outcome is unknown. A slow sync
    /// that began before the faults ended may still cost the leader its term.
    private mutating func answerAfterwards() -> Answer? {
        let sale = NodeSale(shardCount: scenario.shardCount, key: "the last event")
        let end = cluster.time + UInt64(Self.serviceMax.rawValue) * 1_000_000
        var answer: Answer?
        while cluster.time < end {
            let request = cluster.submit(
                NodeSale.newEvent(sale.event, ttlSeconds: 60), to: cluster.leader ?? NodeID(1))
            let timeout = cluster.time + UInt64(Self.timeout.rawValue) * 1_000_000
            // Runs at least once, so that a client that is refused immediately waits before it
            // retries.
            repeat {
                runWithoutClients(for: Milliseconds(20))
            } while cluster.replies[request] == nil && cluster.time < min(end, timeout)
            answer = cluster.replies[request]?.answer
            if case .outcome? = answer { break }
        }
        return answer
    }

    /// Clients are idle, but halted processes are still restarted.
    private mutating func runWithoutClients(for span: Milliseconds) {
        let end = cluster.time + UInt64(span.rawValue) * 1_000_000
        while let event = cluster.nextDriverEvent(before: end) {
            switch event {
            case .timer(let number):
                if case .restart(let node) = timers[number] { faults.restart(node, &cluster) }
            case .replied: break
            case .ended(let node): awaitRestart(of: node)
            }
        }
    }

    /// Checks the clients' answers and the money.
    private mutating func judge() {
        for id in cluster.ids { cluster.checkpoint(id) }
        cluster.sweep(isOver: true)
        let answers = AnswerCheck(
            cluster.history, log: cluster.safety.committed, shardCount: cluster.shardCount,
            paymentDeadline: scenario.limits.paymentDeadline,
            stalenessMax: scenario.limits.stalenessMax)
        let books = cluster.safety.sale.books
        let violations =
            answers.violations + ChargeAudit(cluster.provider, answers).violations
            + LedgerAudit(cluster.provider, cluster.history, answers.inventory, books).violations
            + (books?.flaws(in: cluster.history, answers.inventory) ?? [])
            + ShopCheck(cluster.history, answers.inventory).violations
            + CheckoutCheck(cluster.history, cluster.provider, answers).violations
            + (scenario.limits.featureLevelAtFirst == .current
                ? ReportCheck(cluster.history).violations : [])
        for violation in violations { cluster.safety.violate(violation.rule, violation.what) }
    }
}
