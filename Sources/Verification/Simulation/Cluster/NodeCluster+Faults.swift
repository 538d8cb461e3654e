import Inventory
import NodeCore
package import Primitives
import Raft
import SaleChecks
import Storage

// What a test does to the machines and between them.
extension NodeCluster {
    /// Starts a node on what its disk and files hold, in the steps of a real start. A log that
    /// can't be opened keeps it down; `logFailure` says why.
    package mutating func start(_ id: NodeID, tailEntriesMax: Int = .max) {
        let slot = slot(id)
        let machine = machines[slot]
        invariant(!machine.isUp, "node \(id) is up")
        // Whoever began with an earlier version comes back with this one.
        if machine.boot > 0 { machine.configuration.featureLevel = .current }
        machine.boot += 1
        if let snapshot = machine.arrived {
            do { try install(snapshot, machine) } catch { return failStart(machine, error) }
        }
        var inventory = Inventory(shardCount: shardCount)
        for file in machine.store.files.reversed() {
            do {
                try inventory.restore(try file.image())
            } catch {
                return safety.violate(.durability, "node \(id)'s file of \(file.shard): \(error)")
            }
        }
        let committed = inventory.largestAppliedIndex
        let log: RestoredLog
        do throws(WALError) {
            log = try open(machine, committed, tailEntriesMax)
            try catchUp(&inventory, machine)
        } catch {
            return failStart(machine, error)
        }
        let process = NodeProcess(
            NodeCore(
                machine.configuration, inventory: inventory, log: log,
                random: PRNG(seed: crashRandom.next()), at: instant(slot)))
        machine.process = process
        machine.logFailure = nil
        machine.membership = process.core.raft.membership
        safety.started(machine, process, log)
        trace.noteStart(machine.id, process, at: time)
        schedule(
            .tick(slot: slot, boot: machine.boot),
            after: crashRandom.next(below: timings.turnNanoseconds))
        scheduleCheckpoint(slot)
        if hasWipedNodes { introduce(slot) }
    }

    /// A host looks only when its node wants to know.
    mutating func reportSpace(_ slot: Int) {
        guard machines[slot].configuration.freeBytesMin > 0 else { return }
        feed(.freeSpace(bytes: machines[slot].log.disk.medium.disk.freeBytes), slot)
    }

    /// A disk that refuses may not do so the next time.
    private mutating func failStart(_ machine: NodeMachine, _ error: WALError) {
        machine.logFailure = error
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
        let needed = log.last.index.distance(from: committed)
        let kept = min(log.tail.count, max(tailEntriesMax, needed))
        log.tail.removeFirst(log.tail.count - kept)
        return log
    }

    /// Entries up to the highest shard's index are known committed: the other shards take them
    /// from the log at once.
    private mutating func catchUp(
        _ inventory: inout Inventory, _ machine: NodeMachine
    ) throws(WALError) {
        let goal = inventory.largestAppliedIndex
        guard inventory.smallestAppliedIndex < goal else { return }
        for entry in try machine.log.read(from: inventory.smallestAppliedIndex.next)
        where entry.index <= goal {
            do { try inventory.replay(entry) } catch { invariantFailure("\(error)") }
        }
    }

    /// Ends a process at once: what was under way comes to nothing, what was not safe may be lost.
    /// - Parameter reason: what the trace says; the manner of the end by default.
    package mutating func crash(
        _ id: NodeID, _ ending: NodeLog.Ending = .powerLost,
        because reason: @autoclosure () -> String? = nil
    ) {
        let machine = machines[slot(id)]
        guard let process = machine.process else { return }
        trace.noteEnd(machine.id, process, because: reason() ?? "\(ending)", at: time)
        loseProcess(machine, ending)
        if ending == .killed { for other in ids { reportDisconnection(from: id, to: other) } }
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

    /// SIGSTOP: the process does nothing, its clocks go on, what is sent to it waits.
    package mutating func pause(_ id: NodeID) { machines[slot(id)].isPaused = true }

    /// Lets a paused node go on.
    package mutating func resume(_ id: NodeID) {
        let slot = slot(id)
        machines[slot].isPaused = false
        let missed = machines[slot].missed
        machines[slot].missed = []
        // A host takes what its sockets hold before it looks at the clock again.
        for event in missed where !event.isTick { schedule(event, after: 0) }
        for event in missed where event.isTick { schedule(event, after: 0) }
    }

    /// Nothing that one node sends another arrives from now on.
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

    /// Every link carries everything again.
    package mutating func healNetwork() { network.heal() }

    /// Makes safe what every shard's file has been written.
    package mutating func checkpoint(_ id: NodeID) { machines[slot(id)].store.checkpointAll() }

    /// Makes one shard's file safe and leaves the others.
    package mutating func checkpoint(_ id: NodeID, shardAt place: Int) {
        machines[slot(id)].store.checkpoint(place)
    }
}
