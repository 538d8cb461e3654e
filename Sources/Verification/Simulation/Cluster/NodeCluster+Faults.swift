import Inventory
package import NodeCore
package import Primitives
import Raft
import SaleChecks
import SimulatedDisks
import WriteAheadLog

// Starts simulated nodes, and injects faults into them and their network: crashes, pauses and cut
// links.
//
// A node stores its log, and one file for each shard (a part of the state). The driver is
// `SimulationRun`, which restarts nodes that have ended.
extension NodeCluster {
    /// Changes the settings of a node's next start.
    package func configure(_ id: NodeID, _ change: (inout NodeCoreConfiguration) -> Void) {
        change(&self[id].configuration)
    }

    /// Starts a node from its disk and files, in the same steps as a real start. If the log can't
    /// be opened, the node stays down and `logError` says why.
    package mutating func start(_ id: NodeID, tailEntriesMax: Int = .max) {
        let slot = slot(id)
        let machine = machines[slot]
        invariant(!machine.isUp, "node \(id) is up")
        // `boot` counts the starts. A restart upgrades a node that began on an earlier version.
        if machine.boot > 0 { machine.configuration.featureLevel = .current }
        if machine.boot > 0, changesProvider {
            machine.configuration.changeProvider(losingProgram: losesPaymentProgram)
        }
        machine.boot += 1
        machine.halted = nil
        let (before, wasTorn) = (
            machine.log.durable, machine.log.isTorn && machine.arrivedSnapshot == nil
        )
        if let snapshot = machine.arrivedSnapshot {
            do { try install(snapshot, machine) } catch { return failStart(machine, error) }
        }
        var inventory = Inventory(shardCount: shardCount)
        for file in machine.store.files.reversed() {
            do {
                try inventory.restore(try file.imageAtStart())
            } catch {
                return safety.violate(.durability, "node \(id)'s file of \(file.shard): \(error)")
            }
        }
        // Only committed entries are applied, so the files prove that this much is committed.
        let committed = inventory.largestAppliedIndex
        let log: RestoredLog
        do throws(WALError) {
            log = try open(machine, committed, tailEntriesMax)
            try catchUp(&inventory, machine)
        } catch {
            return failStart(machine, error)
        }
        machine.baseAtStart = log.terms.base.index
        let calls = CallID.recent(through: committed) {
            $0 > machine.baseAtStart ? machine.log.durable.entry(at: $0) : nil
        }
        let process = NodeProcess(
            NodeCore(
                machine.configuration, inventory: inventory, log: log, calls: calls,
                random: PRNG(seed: crashRandom.next()), at: instant(slot)))
        machine.process = process
        machine.logError = nil
        machine.membership = process.core.raft.membership
        safety.started(machine, process, log)
        if let flaw = safety.doubts.started(machine, process, before: before, wasTorn: wasTorn) {
            safety.violate(.termSurvives, flaw)
        }
        trace.recordStart(machine.id, process, at: time)
        schedule(
            .tick(slot: slot, boot: machine.boot),
            after: crashRandom.next(below: timings.iterationNanoseconds))
        scheduleCheckpoint(slot)
        if hasWipedNodes { introduce(slot) }
    }

    /// Tells the core how much disk space is free. Like a real host, it does so only if the node is
    /// configured with a minimum.
    mutating func reportSpace(_ slot: Int) {
        guard machines[slot].configuration.freeBytesMin > 0 else { return }
        feed(.freeSpace(bytes: machines[slot].log.disk.medium.disk.freeBytes), slot)
    }

    /// Ends a start whose log can't be opened. After a disk error the driver is told to try again,
    /// because the error may not recur.
    private mutating func failStart(_ machine: NodeMachine, _ error: WALError) {
        machine.logError = error
        loseProcess(machine, machine.log.isPowerLost ? .powerLost : .killed)
        switch error {
        case .disk, .refused: notifyDriver(.ended(machine.id))
        case .stopped, .unreadable, .missing, .exists, .damaged, .unsupportedFormat, .wrongCluster,
            .wrongGroup, .wrongNode, .wrongIncarnation, .compacted:
            break
        }
    }

    private mutating func open(
        _ machine: NodeMachine, _ committed: LogIndex, _ tailEntriesMax: Int
    ) throws(WALError) -> RestoredLog {
        var (log, promise) = try machine.log.open(committed: committed)
        if promise == .broken {
            safety.violate(
                .durability,
                "node \(machine.id)'s log reopens with \(log.hardState) and \(log.last), which is "
                    + "not what it had synced")
        }
        // Keeps at most `tailEntriesMax` entries in memory, but always those after `committed`.
        let needed = log.last.index.distance(from: committed)
        let kept = min(log.tail.count, max(tailEntriesMax, needed))
        log.tail.removeFirst(log.tail.count - kept)
        return log
    }

    /// Brings all shards to the same log index. Entries up to the most advanced shard's index are
    /// known to be committed, so the other shards apply them at once.
    private mutating func catchUp(
        _ inventory: inout Inventory, _ machine: NodeMachine
    ) throws(WALError) {
        let goal = inventory.largestAppliedIndex
        guard inventory.smallestAppliedIndex < goal else { return }
        for entry in try machine.log.read(from: inventory.smallestAppliedIndex.next)
        where entry.index <= goal {
            do {
                try inventory.replay(entry) { machine.store.answer($0) }
            } catch {
                invariantFailure("\(error)")
            }
        }
    }

    /// Ends a process at once. Work in progress is dropped, and unsynced data may be lost.
    /// - Parameter reason: the text for the trace. Defaults to the kind of ending.
    package mutating func crash(
        _ id: NodeID, _ ending: NodeLog.Ending = .powerLost,
        because reason: @autoclosure () -> String? = nil
    ) {
        let machine = machines[slot(id)]
        guard let process = machine.process else { return }
        trace.recordEnd(machine.id, process, because: reason() ?? "\(ending)", at: time)
        loseProcess(machine, ending)
        if ending == .killed { for other in ids { reportDisconnection(from: id, to: other) } }
    }

    /// Ends a process, and damages the newest file of its log.
    /// - Parameter start: if this is in that file, the damage begins soon after it.
    mutating func tear(
        _ id: NodeID, _ ending: NodeLog.Ending, after start: NodeLog.Place? = nil,
        _ random: inout PRNG
    ) {
        guard let end = self[id].log.nextWrite else { return }
        crash(id, ending)
        var depths = 1...[60, 300, 1_000, 4_096, 1 << 18].pick(&random)
        if let start, start.path == end.path, start.offset < end.offset {
            depths = (end.offset - start.offset) / [1, 3].pick(&random)...end.offset - start.offset
        }
        self[id].log.damage(from: random.next(in: depths), before: end, &random)
    }

    private mutating func reportDisconnection(from: NodeID, to: NodeID) {
        guard timings.reportsDisconnections, self[to].isUp, !self[to].isPaused else { return }
        feed(.disconnected(from), slot(to))
    }

    private mutating func loseProcess(_ machine: NodeMachine, _ ending: NodeLog.Ending) {
        for case .delivery(let envelope) in machine.missed { frames.discard(envelope.frame) }
        machine.forgetProcess()
        machine.log.end(ending, &crashRandom)
        switch ending {
        case .killed: machine.store.kill()
        case .powerLost: machine.store.crash(&crashRandom)
        }
    }

    /// SIGSTOP: the process does nothing, its clocks keep running, and its messages wait.
    package mutating func pause(_ id: NodeID) { machines[slot(id)].isPaused = true }

    package mutating func resume(_ id: NodeID) {
        let slot = slot(id)
        machines[slot].isPaused = false
        let missed = machines[slot].missed
        machines[slot].missed = []
        // A host reads its sockets before it checks the clock again.
        for event in missed where !event.checksClock { schedule(event, after: 0) }
        for event in missed where event.checksClock { schedule(event, after: 0) }
    }

    /// Drops all messages from one node to another from now on.
    package mutating func cut(from: NodeID, to: NodeID) {
        network.cut(from: from, to: to)
        reportDisconnection(from: from, to: to)
    }

    /// Cuts a node off from all others, both ways.
    package mutating func isolate(_ id: NodeID) {
        for other in ids where other != id {
            cut(from: id, to: other)
            cut(from: other, to: id)
        }
    }

    /// Restores every link.
    package mutating func healNetwork() { network.heal() }

    /// Makes the writes to every shard's file durable.
    package mutating func checkpoint(_ id: NodeID) { machines[slot(id)].store.checkpointAll() }

    /// Makes only one shard's file durable.
    package mutating func checkpoint(_ id: NodeID, shardAt index: Int) {
        machines[slot(id)].store.checkpoint(index)
    }
}
