import Inventory
package import NodeCore
package import Primitives
import Raft
import WriteAheadLog

// The simulated host of each node. Like the real server, it feeds inputs to the node's core and
// carries out the effects: writes, messages, replies and calls to the payment provider.
//
// `slot` is a node's index in `machines`, and `boot` counts the starts of its process. An event
// with an old `boot` was meant for a process that has ended, and is dropped.
extension NodeCluster {
    mutating func dispatch(_ event: ScheduledEvent) {
        switch event {
        case .timer(let number):
            notifyDriver(.timer(number))
        case .tick(let slot, let boot):
            guard admitOrDefer(slot, boot, event) else { return }
            schedule(event, after: timings.iterationNanoseconds)
            machines[slot].recordCommitIndex(safety.commitIndex, at: instant(slot).monotonic)
            handle(.iteration, slot)
        case .iteration(let slot, let boot):
            guard admitOrDefer(slot, boot, event) else { return }
            machines[slot].hasIterationScheduled = false
            // Skips iterations that would do nothing, which is most of them.
            guard machines[slot].process?.needsIteration(at: instant(slot).monotonic) == true else {
                return
            }
            handle(.iteration, slot)
        case .delivery(let envelope):
            let slot = slot(envelope.to)
            // A node gets a new incarnation when its disk is wiped, and drops frames for its old
            // one.
            let isForThisIncarnation =
                UInt64(envelope.toIncarnation) == machines[slot].incarnation.rawValue
            guard isForThisIncarnation, admitOrDefer(slot, machines[slot].boot, event) else {
                // A paused node receives the frame later.
                if !isForThisIncarnation || !machines[slot].isUp { frames.discard(envelope.frame) }
                return
            }
            let sender = NodeInstance(envelope.from, Incarnation(UInt64(envelope.fromIncarnation)))
            feed(frames.decode(envelope.frame, from: sender), slot)
            frames.discard(envelope.frame)
        case .requested(let slot, let boot, let request):
            guard admitOrDefer(slot, boot, event) else { return }
            feed(.request(request), slot)
        case .shopRequest(let attempt, let step):
            take(step, of: attempt)
        case .providerCall(let slot, let boot, let call):
            reachProvider(slot, boot, call)
        case .lateProviderCall(let call):
            _ = provider.perform(call, at: time)
        case .answered(let slot, let boot, let call, let result):
            guard admitOrDefer(slot, boot, event) else { return }
            machines[slot].callsInFlight -= 1
            feed(.provider(call, result), slot)
        case .synced(let slot, let boot), .logIdle(let slot, let boot),
            .stored(let slot, let boot, _), .checkpoint(let slot, let boot),
            .fetched(let slot, let boot, _), .compaction(let slot, let boot, _),
            .snapshot(let slot, let boot, _), .coldOrderQueries(let slot, let boot, _),
            .coldOrderAnswers(let slot, let boot, _):
            guard admitOrDefer(slot, boot, event) else { return }
            finish(event, slot)
        }
    }

    /// Completes work that a real node does on other threads, such as a sync of its log.
    private mutating func finish(_ event: ScheduledEvent, _ slot: Int) {
        switch event {
        case .synced: endSync(slot)
        case .logIdle: useIdleTime(slot)
        case .stored(_, _, let flushes):
            if machines[slot].isStoreStalled { return schedule(event, after: 10_000_000) }
            for shard in machines[slot].store.writePending() {
                feed(.coldOrdersWritten(shard), slot)
            }
            for flush in flushes { feed(.flushed(flush), slot) }
            feed(.writeBehindBacklog(rows: machines[slot].store.queuedRows), slot)
        case .checkpoint:
            machines[slot].checkpointNext()
            reportCheckpoint(slot)
            reportSpace(slot)
            scheduleCheckpoint(slot)
        case .fetched(_, _, let fetch):
            do throws(WALError) {
                let entries = try machines[slot].log.read(fetch)
                feed(.fetched(fetch, entries: entries), slot)
            } catch {
                failLog(slot, error)
            }
        case .coldOrderQueries(_, let boot, let queries):
            if machines[slot].isStoreStalled { return schedule(event, after: 10_000_000) }
            if machines[slot].hasUnreadableColdOrders {
                return feed(.coldOrdersLoaded([], failed: queries), slot)
            }
            // Answers all queries about half of the time, and otherwise only the first few. Cold
            // orders are those of archived events, which are no longer in memory.
            let answered = queries.prefix(random.next(in: 1...queries.count * 2))
            let answers = answered.map { machines[slot].store.answer($0) }
            schedule(
                .coldOrderAnswers(slot: slot, boot: boot, answers),
                after: draw(timings.storeMicroseconds))
        case .coldOrderAnswers(_, _, let answers):
            feed(.coldOrdersLoaded(answers, failed: []), slot)
        case .compaction(_, _, let cut): compactLog(slot, cut)
        case .snapshot(_, _, let source): takeSnapshot(slot, from: source)
        case .tick, .iteration, .delivery, .requested, .providerCall, .lateProviderCall, .answered,
            .timer,
            .shopRequest:
            invariantFailure("\(event) is no thread's work")
        }
    }

    mutating func scheduleCheckpoint(_ slot: Int) {
        guard let interval = timings.checkpointInterval else { return }
        schedule(
            .checkpoint(slot: slot, boot: machines[slot].boot),
            after: UInt64(interval.rawValue) * 1_000_000)
    }

    /// Admits an event to the process for which it is meant. If the process is paused, this keeps
    /// the event until it resumes.
    /// - Returns: whether the process handles the event now.
    mutating func admitOrDefer(_ slot: Int, _ boot: Int, _ event: ScheduledEvent) -> Bool {
        guard machines[slot].isUp, machines[slot].boot == boot else { return false }
        guard machines[slot].isPaused else { return true }
        machines[slot].missed.append(event)
        return false
    }

    /// Handles an input, and schedules the iteration that follows a batch of inputs.
    mutating func feed(_ input: Input, _ slot: Int) {
        handle(input, slot)
        scheduleIteration(slot, after: draw(timings.batchMicroseconds))
    }

    private mutating func scheduleIteration(_ slot: Int, after nanoseconds: UInt64) {
        guard !machines[slot].hasIterationScheduled, machines[slot].isUp else { return }
        machines[slot].hasIterationScheduled = true
        schedule(.iteration(slot: slot, boot: machines[slot].boot), after: nanoseconds)
    }

    /// Passes an input to a node, if it is up.
    package mutating func handle(_ input: Input, at id: NodeID) {
        guard machines[slot(id)].isUp else { return }
        feed(input, slot(id))
    }

    private mutating func handle(_ input: Input, _ slot: Int) {
        let machine = machines[slot]
        guard let process = machine.process else { return }
        process.handle(input, at: machine.clock.instant(at: time), &effects)
        trace.recordStep(input, effects, machine.id, process, at: time)
        safety.clocks.record(input, at: machine, time)
        if effects.membership != nil { safety.clocks.recordChangeOfMembers(at: machine, time) }
        carryOut(machine, process)
        safety.check(machine, process, among: machines, at: time)
        if !effects.replies.isEmpty { recordReplies(of: machine) }
        let halt = effects.halt
        effects.removeAll()
        if let halt { end(slot, halt) }
        if process.hasWorkLeft { scheduleIteration(slot, after: 10_000) }
    }

    private mutating func recordReplies(of machine: NodeMachine) {
        let now = machine.clock.instant(at: time).monotonic
        for reply in effects.replies {
            history.ends(
                reply, commit: safety.commitIndex,
                freshThrough: reply.freshAsOf.map { machine.committed(by: $0) } ?? .zero,
                staleness: reply.freshAsOf.map { now.milliseconds(since: $0) }, at: time)
            if !changes.isEmpty { retryMembershipChange(reply) }
            if playsCalls { returnToHandler(reply) }
            notifyDriver(.replied(reply.id))
        }
    }

    /// Records that a process halted by itself.
    private mutating func end(_ slot: Int, _ reason: HaltReason) {
        machines[slot].halted = reason
        if case .entriesMissingInCluster(let first) = reason, let process = machines[slot].process {
            safety.checkRefusal(from: first, machines[slot].id, process)
        }
        crash(machines[slot].id, .killed, because: "\(reason)")
        notifyDriver(.ended(machines[slot].id))
    }

    private mutating func carryOut(_ machine: NodeMachine, _ process: NodeProcess) {
        let slot = slot(machine.id)
        if !effects.writes.isEmpty {
            for write in effects.writes {
                safety.checkWrite(write, machine.id, process, among: machines, at: time)
                machine.log.enqueue(write)
            }
            beginSync(slot)
        }
        for fetch in effects.fetches {
            let delay = draw(timings.logSyncMicroseconds) + machine.syncDelayNanoseconds
            schedule(.fetched(slot: slot, boot: machine.boot, fetch), after: delay)
        }
        if !effects.messages.isEmpty || effects.gossip != nil { send(machine) }
        // This comes after sending, because the messages were addressed to the previous members.
        if let membership = effects.membership { machine.membership = membership }
        if !effects.deltas.isEmpty || !effects.flushMarks.isEmpty { queueChangedRows(machine) }
        if !effects.coldOrderQueries.isEmpty {
            schedule(
                .coldOrderQueries(slot: slot, boot: machine.boot, effects.coldOrderQueries),
                after: draw(timings.storeMicroseconds))
        }
        if effects.concernsSnapshots { carryOutSnapshots(machine) }
        for call in effects.providerCalls {
            machine.callsInFlight += 1
            schedule(
                .providerCall(slot: slot, boot: machine.boot, call),
                after: draw(timings.providerMicroseconds))
        }
        for reply in effects.replies {
            invariant(replies[reply.id] == nil, "\(reply.id) is answered twice")
            replies[reply.id] = reply
            machine.unanswered.remove(reply.id)
        }
        if !effects.events.isEmpty { machine.events += effects.events }
    }

    /// Queues the changed rows for the shards' files, and schedules their write.
    private mutating func queueChangedRows(_ machine: NodeMachine) {
        for delta in effects.deltas {
            safety.checkHandOver(delta, machine)
            machine.store.take(delta)
            machine.transactions += 1
        }
        let start = max(time, machine.storeBusyUntil)
        let end = start + draw(timings.storeMicroseconds)
        machine.storeBusyUntil = end
        schedule(
            .stored(slot: slot(machine.id), boot: machine.boot, flushes: effects.flushMarks),
            after: end - time)
    }

    private mutating func send(_ sender: NodeMachine) {
        let from = sender.id
        let clock = sender.clock.instant(at: time).wall
        for outbound in effects.messages {
            safety.checkSending(outbound, sender)
            guard drawPassage(from, outbound.to), !hasWipedNodes || isMeant(outbound, sender) else {
                continue
            }
            let message = shortened(outbound.message)
            send(frames.encode(message, sentAt: clock), from, to: outbound.to)
        }
        guard let gossip = effects.gossip else { return }
        for machine in machines where machine.id != from && drawPassage(from, machine.id) {
            send(frames.encode(gossip, sentAt: clock), from, to: machine.id)
        }
    }

    /// Sometimes drops an append's last entries, as if the leader had a lower size limit.
    private mutating func shortened(_ message: Message) -> Message {
        guard case .appendRequest(var request) = message, !request.entries.isEmpty,
            happens(permille: timings.shortenedPermille)
        else { return message }
        request.entries.removeLast(random.next(in: 1...request.entries.count))
        return .appendRequest(request)
    }

    /// Draws whether a frame gets through.
    private mutating func drawPassage(_ from: NodeID, _ to: NodeID) -> Bool {
        network.carries(from: from, to: to) && !happens(permille: timings.lostPermille)
    }

    private mutating func send(_ frame: NodeFrames.Handle, _ from: NodeID, to: NodeID) {
        let envelope = NodeEnvelope(
            from: from, to: to,
            fromIncarnation: UInt8(truncatingIfNeeded: machines[slot(from)].incarnation.rawValue),
            toIncarnation: UInt8(truncatingIfNeeded: machines[slot(to)].incarnation.rawValue),
            frame: frame)
        if happens(permille: timings.repeatedPermille) {
            var copy = envelope
            copy.frame = frames.copy(frame)
            schedule(.delivery(copy), after: draw(timings.linkMicroseconds))
        }
        let delay = machines[slot(from)].frameDelayNanoseconds
        if delay > 0 { framesLateUntil = max(framesLateUntil, time + delay) }
        schedule(.delivery(envelope), after: delay + draw(timings.linkMicroseconds))
    }

    /// Delivers a call to the payment provider, unless the call or its answer is lost.
    private mutating func reachProvider(_ slot: Int, _ boot: Int, _ call: ProviderCall) {
        let timeout = UInt64(timings.providerTimeout.rawValue) * 1_000_000
        let noAnswer = ScheduledEvent.answered(
            slot: slot, boot: boot, call.id, .unknown(reason: "no answer"))
        safety.checkCall(call)
        // A node without a payment program can't reach the provider.
        guard machines[slot].configuration.hasPaymentProgram else {
            return schedule(noAnswer, after: timeout)
        }
        if provider.isDown || happens(permille: timings.callsLostPermille) {
            // A call that seems lost may still arrive after the node has given up on it.
            if !provider.isDown, happens(permille: timings.lateCallsPermille) {
                schedule(.lateProviderCall(call), after: timeout + draw(0...10_000_000))
            }
            return schedule(noAnswer, after: timeout)
        }
        let result = provider.perform(call, at: time)
        if happens(permille: timings.answersLostPermille) {
            return schedule(noAnswer, after: timeout)
        }
        schedule(
            .answered(slot: slot, boot: boot, call.id, result),
            after: draw(timings.providerMicroseconds))
    }
}

extension Effects {
    fileprivate var concernsSnapshots: Bool {
        snapshot != nil || snapshotSource != nil || logCompaction != nil
    }
}
