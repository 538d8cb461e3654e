package import Primitives
import Inventory
import Raft
import Wire

// Lets `holdfast dev` skip time: after it has set the wall clock forward, everything that has
// become due is done at once.
//
// A leader checks for each kind of due work at its own interval, and archives nothing for an hour
// after its clock has jumped. A test can't wait for either, so the same commands are proposed here
// without delay. If the leader's own schedule proposes one of them too, the second has no effect.
extension NodeCore {
    /// Whether this node leads, and can answer reads and writes without waiting.
    package var isReadyToLead: Bool {
        isLeading && raft.hasCommittedInTerm && freshAsOf != nil
            && inventory.appliedLevel == configuration.featureLevel
    }

    /// Proposes the next commands that are due by `time`. Call it after each iteration.
    /// - Returns: whether the log's clock has reached `time`, and nothing is due any more.
    package mutating func catchUp(to time: WallTime, _ effects: inout Effects) -> Bool {
        guard isReadyToLead, halted == nil else { return false }
        clocks.compare(logTime: inventory.clock, at: now, &effects)
        let commands = dueCommands(by: time)
        // Propose more only when the last commands are applied and the node has nothing else to do.
        // `catchUpIndex` is the end of the log before they were proposed, so their entry is after
        // it.
        let areLastApplied = proposals.entriesInFlight == 0 || appliedIndex > expiry.catchUpIndex
        if areLastApplied, proposals.isEmpty, coldOrders.count == 0, !isTooBusyForCrowds {
            expiry.catchUpIndex = raft.lastPosition.index
            for command in commands { enqueue(command, &effects) }
        }
        return commands.isEmpty
    }

    private mutating func dueCommands(by time: WallTime) -> [Command] {
        var step = expiryStep
        step.feedSeconds = retentionTimes.longest.changeSeconds
        var commands: [Command] = []
        for shard in inventory.shards {
            let next = inventory.nextDue(shard, for: step, by: members.featureLevel)
            // A shard needs a command if it has due work. The system shard also gets one just to
            // put the new time into the log, because reads use the time of the last entry.
            let hasDueWork = next.map { $0 <= time } == true
            guard hasDueWork || (shard.isSystem && inventory.clock < time) else { continue }
            commands.append(
                shard.isSystem ? .system(.expireDue(step)) : .shard(shard, .expireDue(step)))
        }
        commands += dueAdmissions(at: time)
        // Steps of exchanges between events. A dry run returns nil for a step that has an effect.
        var search = MoveSearch()
        for move in inventory.moveSteps(&search, lookingAt: MoveSchedule.examinedMax)
        where dryRun(move) == nil {
            commands.append(move)
        }
        // Find the next step of archiving or purging. Each call checks some events and advances
        // `index`, which returns to 0 after the last event.
        var index = 0
        repeat {
            if let next = inventory.nextRetirement(configuration.retirement, from: &index, at: time)
            {
                return commands + [next]
            }
        } while index > 0
        return commands
    }

    private mutating func dueAdmissions(at time: WallTime) -> [Command] {
        inventory.dueAdmissions(at: time, percent: 100, by: members.featureLevel)
    }

    /// How far the clock may jump from `start` toward `end` without skipping an admission.
    ///
    /// A waiting room admits at most one second's worth of buyers at once, however much time has
    /// passed. So if it admits two buyers a second, a minute must pass in sixty jumps to admit 120.
    /// The search doubles its stride while nobody would be admitted, so it crosses years in a few
    /// hundred probes.
    package mutating func nextClockStop(from start: WallTime, to end: WallTime) -> WallTime {
        guard inventory.queueCounts.waiting > 0 else { return end }
        let second = Milliseconds.seconds(1)
        var (time, stride) = (start, second)
        while time < end {
            let probe = min(time + stride, end)
            if dueAdmissions(at: probe).isEmpty {
                (time, stride) = (probe, stride + stride)
            } else if stride == second {
                return probe
            } else {
                stride = second
            }
        }
        return end
    }

    /// Asks the provider about all open payments and due refunds, without the usual pauses.
    package mutating func pollProvider() { payments.pollAll(at: now.monotonic) }

    /// Whether no call to the provider is due or in progress, and its answers are in the log.
    package var isProviderIdle: Bool {
        !configuration.hasPaymentProgram || payments.isResting(at: now.monotonic)
    }
}
