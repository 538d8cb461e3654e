import Inventory
import NodeCore
import Primitives
import Raft
import SaleChecks
import SimulatedDisks

// The end of a simulated run, after the planned faults. Machines are lost and the leader is
// removed. Then all nodes must converge and finish their background work, and the final checks
// compare the clients' answers and the money with the log.
extension SimulationRun {
    /// How long the cluster may take to converge after the last fault.
    private static let convergenceMax = Milliseconds.seconds(60)
    /// How much longer it may take if a node suspects that its log has lost entries, and waits for
    /// a member that is down.
    private static let doubtMax = Milliseconds.seconds(65)
    /// How long an operator watches such a wait before accepting the loss, in nanoseconds.
    private static let operatorsDelay: UInt64 = 60_000_000_000
    private static let serviceMax = Milliseconds.seconds(5)
    /// How long the last client waits for an answer before it retries.
    private static let timeout = Milliseconds(900)

    mutating func end() {
        faults.endAll(&cluster)
        if scenario.plan.tearsLogs { awaitEndOfDoubt() }
        if cluster.safety.violations.isEmpty { loseMachines() }
        if cluster.safety.violations.isEmpty { replaceLeader() }
        if cluster.safety.violations.isEmpty { heal() }
        if cluster.safety.violations.isEmpty { awaitBackgroundWork() }
        if cluster.safety.violations.isEmpty { runFinalChecks() }
        guard cluster.safety.violations.isEmpty else { return }
        if scenario.hasUnevenBoots { cluster.bootWithWrongClocks(&random) }
        guard scenario.tearsLog else { return }
        if random.next(below: 4) == 0 { cluster.loseRecordsOfOneNode(&random) }
        Outage.play(&cluster, &random, hasTimeLimit: scenario.limitsDoubt)
    }

    /// Plans destroy only a minority of the disks. But the operator also wipes a late node, and a
    /// damaged log may show before that node has rejoined. Such a cluster needn't recover by
    /// itself. It gets its damaged logs back, so that all other promises are still checked.
    private mutating func mendLogsIfMostDisksAreLost() {
        let lost = cluster.machines.filter { $0.isLogDamaged || $0.lostLog != nil }
        guard lost.count * 2 > scenario.nodes, hasWipedLateNode, !cluster.canElect else { return }
        for machine in lost where machine.isLogDamaged {
            machine.log.mend()
            cluster.start(machine.id)
        }
    }

    /// Every doubt must end before machines are lost, because those may have the only copies.
    private mutating func awaitEndOfDoubt() {
        var deadline = convergenceDeadline
        while cluster.safety.violations.isEmpty,
            cluster.machines.contains(where: { $0.process?.isInDoubt == true })
        {
            guard cluster.time < deadline.end else {
                return cluster.safety.violate(.salesResume, cluster.disagreement)
            }
            extend(&deadline)
            mendLogsIfMostDisksAreLost()
            runWithoutClients(for: Milliseconds(100))
        }
    }

    /// Injects one last fault: machines are lost for good, possibly during a membership change or
    /// after a total power cut. If the others can elect a leader, they must.
    private mutating func loseMachines() {
        for _ in 0..<scenario.losses where cluster.safety.violations.isEmpty {
            runWithoutClients(for: Milliseconds(300))
            // Cuts the leader off from one node or from all, so that some nodes may miss the
            // membership changes below.
            let leader = cluster.leader ?? NodeID(1)
            let isLeaderIsolated = random.next(below: 3) == 0
            let others =
                isLeaderIsolated ? cluster.ids.filter { $0 != leader } : [cluster.ids.pick(&random)]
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
            let wrongClock = beginWrongClock(without: gone)
            awaitLeader(without: gone)
            if let wrongClock {
                runWithoutClients(for: .seconds(5))
                cluster.submitEvent(Int(cluster.milliseconds), to: cluster.leader ?? NodeID(1))
                runWithoutClients(for: Milliseconds(300))
                cluster.checkClockAlarms()
                faults.end(wrongClock, &cluster)
            }
            for loss in losses { faults.end(loss, &cluster) }
            // Gives absent nodes time to learn of the changes.
            runWithoutClients(for: Milliseconds(300))
            cluster.sweep()
        }
    }

    /// Makes the leader's clock run fast. Or sets one clock wrong and restarts nodes, so that they
    /// forget the agreed time.
    /// - Returns: the fault. Nil if the scenario has none.
    private mutating func beginWrongClock(without gone: [NodeID]) -> Int? {
        let left = cluster.ids.filter { cluster[$0].isUp }
        guard scenario.hasWrongClockAtLosses, left.count > 1, cluster.safety.hadRightClocks,
            left.allSatisfy({ cluster.core($0).raft.voterSets.voters.count == scenario.nodes })
        else { return nil }
        let error = Milliseconds([700, 3_600_000, -700, -3_600_000].pick(&random))
        if random.next(below: 3) == 0 {
            // After 11 s, the last clock readings of the lost nodes are too old to count.
            runWithoutClients(for: .seconds([0, 11].pick(&random)))
            return faults.beginUnplanned(.clockDrift(.leader, ppm: 1_000_000), &cluster)
        }
        let fault = faults.beginUnplanned(.clockJump(.node(left.pick(&random)), error), &cluster)
        for id in left where random.next(below: 3) > 0 {
            faults.end(faults.beginUnplanned(.kill(.node(id)), &cluster), &cluster)
        }
        return fault
    }

    /// Requires a leader for as long as the remaining nodes can elect one. That is tested again and
    /// again, because messages in flight may still change the members.
    private mutating func awaitLeader(without gone: [NodeID]) {
        var deadline = convergenceDeadline
        while cluster.canElect, cluster.safety.violations.isEmpty {
            extend(&deadline)
            guard cluster.time < deadline.end else {
                return cluster.safety.violate(
                    .service, "nobody leads without nodes \(gone): \(cluster.disagreement)")
            }
            runWithoutClients(for: Milliseconds(50))
            if cluster.hasWorkingLeader { return }
        }
    }

    private var mayWaitInDoubt: Bool {
        cluster.machines.contains { !$0.isUp || $0.lostLog != nil }
            && cluster.machines.contains { $0.process?.isInDoubt == true }
    }

    private var convergenceDeadline: Deadline {
        deadline(after: Self.convergenceMax + (mayWaitInDoubt ? Self.doubtMax : .zero))
    }

    private func extend(_ deadline: inout Deadline) {
        deadline.followCatchUp(cluster.logLengths)
        if cluster.machines.contains(where: \.awaitsSnapshot), mayWaitInDoubt,
            let leader = cluster.leader.flatMap({ cluster[$0].process }),
            !leader.hasCommittedInTerm
        {
            deadline.allowAnotherWait(of: Self.doubtMax, after: leader.term)
        }
    }

    /// Late frames count as a fault until they have arrived.
    private func deadline(after span: Milliseconds) -> Deadline {
        Deadline(
            max(cluster.time, cluster.framesLateUntil) + UInt64(span.rawValue) * 1_000_000,
            roundNanoseconds: scenario.roundNanoseconds, backlog: cluster.safety.committed.count,
            logLengths: cluster.logLengths)
    }

    /// An operator removes the leader, and retries until it is gone. `heal` brings it back.
    private mutating func replaceLeader() {
        guard scenario.losses > 0, scenario.nodes > 2, !scenario.plan.losesDisks else { return }
        var deadline = deadline(after: Self.convergenceMax)
        var nodeToRemove: NodeID?
        while cluster.safety.violations.isEmpty {
            runWithoutClients(for: Milliseconds(200))
            extend(&deadline)
            guard let leader = cluster.leader, let membership = cluster[leader].process?.voterSets
            else { continue }
            if let nodeToRemove, !membership.contains(nodeToRemove) { return }
            // A node may be removed only after all are voters again.
            let areAllVoters = cluster.hasWorkingLeader && membership.voters.count == scenario.nodes
            if areAllVoters { nodeToRemove = nodeToRemove ?? leader }
            guard cluster.time < deadline.end else {
                return cluster.safety.violate(
                    .service, "\(nodeToRemove as Any) leads and can't be removed: \(membership)")
            }
            if areAllVoters, let nodeToRemove {
                cluster.change(.remove(nodeToRemove))
            } else {
                cluster.readmitAbsent()
            }
        }
    }

    /// Waits until holds, ballots and searches for seats have ended, and past events are archived.
    /// All that must happen without any requests.
    private mutating func awaitBackgroundWork() {
        let drawWait = scenario.clientLoad.hasWishes ? EntryDraw.beaconTimeout : .zero
        let patience = UInt64((Self.convergenceMax + drawWait).rawValue) * 1_000_000
        var (end, liveCount) = (cluster.time + patience, Int.max)
        // Archiving is required only if all nodes are up and the clocks were about right. The
        // leader doesn't archive while a node is down, because that node may return on a version
        // without archiving. An event that was created while the clock was an hour ahead becomes
        // old an hour later.
        let mustArchive =
            scenario.limits.retirement != nil && cluster.machines.allSatisfy(\.isUp)
            && scenario.clockTolerance < Self.convergenceMax
        while cluster.safety.violations.isEmpty {
            let inventory = cluster.safety.sale.inventory
            // Events are archived one by one, so each has its own time.
            let count = sales.count { inventory.stage(of: $0.event) == .live }
            if count < liveCount { (end, liveCount) = (cluster.time + patience, count) }
            // Finds an event that still has to be archived or cancelled, to free held seats, or to
            // refund its orders.
            let waiting = sales.first { sale in
                guard inventory.stage(of: sale.event) == .live else { return false }
                let content = inventory.event(sale.event)?.content
                let isCancelled = content?.status == .cancelled
                // A paused event with sold seats is waiting for a new date, so it may stay.
                let mayStayUnarchived =
                    content?.status == .paused && inventory.counts(of: sale.event)?.booked != 0
                    || cluster.safety.sale.archive.mayStay(sale.event)
                return mustArchive && !mayStayUnarchived || content?.cancelAt != nil
                    || inventory.counts(of: sale.event)?.held ?? 0 > 0
                    || isCancelled && inventory.money(of: sale.event)?.sold ?? 0 > 0
            }
            let work = cluster.safety.sale.unfinished.first
            // A cancellation that was scheduled, or a late payment, is refunded only now.
            let isRefunding = !inventory.dueRefunds().isEmpty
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
            if bank != nil || !cluster.provider.underReview.isEmpty { cluster.closeCashDesks() }
            runWithoutClients(for: Milliseconds(100))
        }
    }

    /// Checks that all nodes converge without faults and requests, and then serve a request.
    private mutating func heal() {
        var deadline = convergenceDeadline
        var readmitsAt = cluster.time
        let earlierSteps = cluster.safety.sale.cleanupSteps
        cluster.restorePaymentPrograms()
        while cluster.time < deadline.end, cluster.safety.violations.isEmpty {
            extend(&deadline)
            // The nodes agree only once the leader has worked off all cleanup that is due.
            deadline.cleanupSteps = cluster.safety.sale.cleanupSteps - earlierSteps
            if cluster.time >= readmitsAt {
                cluster.readmitAbsent()
                mendLogsIfMostDisksAreLost()
                readmitsAt = cluster.time + 1_000_000_000
            }
            runWithoutClients(for: Milliseconds(50))
            repeatNotice(at: cluster.leader ?? NodeID(1))
            cluster.closeCashDesks()
            // Stops repeating the bank's webhooks 20 s before the deadline, so that all attempts of
            // their calls can end.
            if cluster.time + 20_000_000_000 < deadline.end { bank?.repeatNotices(&cluster) }
            if reversals.isEmpty, bank?.areNoticesAcknowledged != false, cluster.hasConverged {
                break
            }
        }
        guard cluster.safety.violations.isEmpty else { return }
        guard cluster.hasConverged else {
            if let refund = cluster.safety.sale.bouncedRefunds.first {
                return cluster.safety.violate(.debtsListed, "\(refund.text) counts as done")
            }
            return cluster.safety.violate(.convergence, cluster.disagreement)
        }
        let answer = requestLastEvent()
        guard case .outcome(.event)? = answer else {
            return cluster.safety.violate(.service, "an event was answered \(answer as Any)")
        }
        cluster.checkClockAlarms()
    }

    /// Requests a new event, and retries with the same key if the outcome is unknown. A slow sync
    /// that began before the faults ended may still cost the leader its term.
    private mutating func requestLastEvent() -> Answer? {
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

    /// Lets time pass while clients are idle. Halted processes are still restarted.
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
        acceptLossIfStuck()
    }

    /// By default, only an operator ends the wait for a member that stays away.
    private mutating func acceptLossIfStuck() {
        guard mayWaitInDoubt, !cluster.hasWorkingLeader else { return stuckSince = nil }
        let since = stuckSince ?? cluster.time
        stuckSince = since
        if cluster.time - since >= Self.operatorsDelay { cluster.acceptLoss(at: cluster.ids) }
    }

    /// Checks the clients' answers and the money.
    private mutating func runFinalChecks() {
        for id in cluster.ids { cluster.checkpoint(id) }
        cluster.sweep(isOver: true)
        let answers = AnswerCheck(
            cluster.history, log: cluster.safety.committed, shardCount: cluster.shardCount,
            paymentDeadline: scenario.limits.paymentDeadline,
            stalenessMax: scenario.limits.stalenessMax,
            replayWindow: .seconds(Int64(scenario.limits.replayWindowSeconds)),
            unreadByLeader: scenario.limits.recentCallBytesMax < CallMemory.bytesMaxDefault
                ? nil : cluster.safety.unreadByLeader)
        let books = cluster.safety.sale.books
        let violations =
            answers.violations + ChargeAudit(cluster.provider, answers).violations
            + LedgerAudit(cluster.provider, cluster.history, answers.inventory, books).violations
            + (books?.flaws(in: cluster.history, answers.inventory) ?? [])
            + ShopCheck(cluster.history, answers.inventory).violations
            + ChargeCheck(cluster.history).violations
            + CheckoutCheck(cluster.history, cluster.provider, answers).violations
            + ReportCheck(cluster.history).violations
        let seasons = SeasonCheck(cluster.history, answers.inventory).violations
        for violation in violations + seasons {
            cluster.safety.violate(violation.rule, violation.what)
        }
    }
}
