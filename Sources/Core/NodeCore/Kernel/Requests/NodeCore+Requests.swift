// Takes a client's write from its arrival to an entry in the log.
//
// The leader plans a command for the request, and tries it against the applied state. If the
// command could succeed, it is queued for the next entry. This check decides nothing, because
// commands ahead of it may still take the same seat. The outcome is decided when the entry is
// applied.
//
// If the command would be refused, it needs no entry. That matters when thousands of buyers want
// the same seats. But a refusal must be as reliable as a success, and a leader that was deposed
// without knowing it could refuse a seat that is free by now. So the node refuses only after a
// quorum has confirmed that it still leads the same term (a read index, as for a linearizable
// read). A command that fails only because of the time, such as the purchase of a hold that is due
// to expire, goes into the log anyway, because only the log says what time it is.
//
// Batches need no timer. While four entries are in flight, new commands gather for the next one. So
// batches grow with the load, and a hold that arrives alone leaves at once.
//
// `unavailable` (503) promises that the request had no effect. The node can't promise that while
// the command may still be committed, so it answers `outcomeUnknown` (504) instead. A deposed
// leader first waits for 2 s, because the next leader may commit its entries.

import Inventory
import Primitives
import Raft
import Wire

extension NodeCore {
    /// Takes a client's request, and rejects it if the node is overloaded. Buyers' local reads and
    /// operators' requests are accepted however long the queue is.
    /// - Parameter isConfirmed: whether this node's leadership was confirmed after the request
    ///   arrived.
    mutating func submit(
        _ request: ClientRequest, isConfirmed: Bool = false, _ effects: inout Effects
    ) {
        let depth = queueDepth
        // Each priority may fill its share of the queue. `backOffice` has the smallest, so the
        // first comparison usually saves working out the request's priority.
        let isQueueFull =
            depth >= RequestPriority.backOffice.share(of: configuration.queueDepthMax)
            && depth >= request.operation.priority.share(of: configuration.queueDepthMax)
        switch request.operation {
        case .write where isQueueFull, .read(_, .linearizable) where isQueueFull,
            .read(_, .local) where isQueueFull && request.operation.priority == .backOffice:
            answer(request.id, .unavailable(.overloaded), &effects)
        // Only commands that crowds send, such as joining a waiting room, have `traits.user`. They
        // have a lower limit of their own (`isTooBusyForCrowds`).
        case .write(.feature(let command)) where command.traits.user != nil && isTooBusyForCrowds,
            .write(.by(_, .feature(let command)))
        where command.traits.user != nil && isTooBusyForCrowds:
            answer(request.id, .unavailable(.overloaded), &effects)
        // A follower says this, too. If it forwarded the request, an older leader would read it
        // again, and ignore the new field.
        case .write where request.level > max(members.featureLevel, .oldestWritten):
            answer(request.id, .unavailable(.membersAreOlder), &effects)
        case .write(let operation):
            // If this is a retry of a call that is running or was answered, `admit` takes it over.
            if let attempt = request.attempt,
                !admit(request, as: attempt, isConfirmed: isConfirmed, &effects)
            {
                return
            }
            submit(operation, from: request.id, &effects)
        case .read(let operation, .linearizable):
            // A planted bug, which only the simulator can switch on.
            if Mutant.readNotConfirmed.isPlanted {
                return readLocally(operation, for: request.id, &effects)
            }
            reads.append(.read(request.id, operation))
        case .read(let operation, .local):
            readLocally(operation, for: request.id, &effects)
        case .administer(let operation):
            if let attempt = request.attempt, operation.needsLeader,
                !admit(request, as: attempt, isConfirmed: isConfirmed, &effects)
            {
                return
            }
            administer(operation, for: request.id, &effects)
        }
    }

    /// Queues the write's command, or makes the write wait for a read index.
    private mutating func submit(
        _ operation: WriteOperation, from request: RequestID, _ effects: inout Effects
    ) {
        guard isLeading else { return answer(request, notLeading, &effects) }
        pollProviderIfNeeded(operation)
        // Reject the write if the storage thread is too far behind for its priority.
        let rows = writeBehind.backlogRows
        let rowsMax = configuration.writeBehindRowsMax
        guard
            rows <= RequestPriority.backOffice.share(of: rowsMax)
                || rows <= operation.traits.priority.share(of: rowsMax)
        else {
            return answer(request, .unavailable(.overloaded), &effects)
        }
        if Mutant.refusalNotConfirmed.isPlanted {
            return submitConfirmed(operation, from: request, &effects)
        }
        // `reads.append(.plan(…))` postpones a write until the leadership is confirmed and
        // everything committed is applied. The write then continues in `submitConfirmed`.
        if operation.needsAllCommitted, !knowsAllCommitted {
            return reads.append(.plan(request, operation))
        }
        // The write needs archived orders that must first be loaded from the files (cold orders).
        if inventory.hasColdOrders, !queries(for: operation).isEmpty {
            return reads.append(.plan(request, operation))
        }
        switch plan(operation) {
        // Postpone the payment for an exchange between events. Its new order inherits the old
        // order's annotations, and a former leader may have corrected those in an unapplied entry.
        case .propose(let command)
        where !knowsAllCommitted && inheritedAnnotations(of: command) != nil:
            reads.append(.plan(request, operation))
        case .propose(let command):
            let waiter = waiter(for: operation, request)
            guard let outcome = knownOutcome(of: command) else {
                return enqueue(command, waiter, &effects)
            }
            // The command would change nothing. A refusal is sent once the leadership is confirmed.
            // Any other outcome may be out of date by then, such as a payment that is still in
            // progress, so the write is planned again.
            if case .refused = outcome, knowsAllCommitted {
                reads.append(.answer(waiter, outcome, raft.term))
            } else {
                reads.append(.plan(request, operation))
            }
        case .importVenue(let commands):
            importVenue(commands, for: request, &effects)
        // These plans rely on applied state, so they only count once that is known to be current.
        case .answer, .keep, .step, .later:
            reads.append(.plan(request, operation))
        }
    }

    /// Whether applied state has everything that is committed, provided that this node still leads.
    var knowsAllCommitted: Bool {
        raft.hasCommittedInTerm && appliedIndex == raft.commitIndex
    }

    /// Submits a write whose leadership was confirmed after it arrived. Applied state now decides
    /// the answer.
    mutating func submitConfirmed(
        _ operation: WriteOperation, from request: RequestID, _ effects: inout Effects
    ) {
        guard isLeading, !hasOutlastedLeadership(request) else {
            return answer(request, notLeading, &effects)
        }
        if putAsideForColdOrders(.write(request, operation)) { return }
        let waiter = waiter(for: operation, request)
        switch plan(operation) {
        case .propose(let command):
            if let outcome = knownOutcome(of: command) {
                deliver(outcome, to: waiter, &effects)
            } else {
                enqueue(command, waiter, &effects)
            }
        // This command must be applied first, and then the write is planned again.
        case .step(let command):
            enqueue(command, for: request, then: .plan(operation), &effects)
        case .later: reads.append(.plan(request, operation))
        // The command stores a webhook that matches nothing, so that operators can read it.
        case .keep(let command):
            enqueue(command, waiter, &effects)
        case .importVenue(let commands):
            importVenue(commands, for: request, &effects)
        case .answer(.outcome(let outcome)):
            deliver(outcome, to: waiter, &effects)
        case .answer(let reply):
            answer(request, reply, &effects)
        }
    }

    /// Answers the request that waits for a command, if there is one.
    mutating func answer(_ waiter: Waiter, _ reply: Answer, _ effects: inout Effects) {
        switch waiter {
        case .nobody: break
        case .client(let request), .provider(let request): answer(request, reply, &effects)
        case .step(let request): giveUpSteps(of: request, reply, &effects)
        }
    }

    private func waiter(for operation: WriteOperation, _ request: RequestID) -> Waiter {
        if case .webhook = operation { return .provider(request) }
        return .client(request)
    }

    /// The answer to a write on a node that doesn't lead.
    var notLeading: Answer {
        guard let leader = raft.leader, leader != configuration.raft.id else {
            return .unavailable(.noLeader)
        }
        return .notLeader(
            LeaderHint(
                leader: leader, term: raft.term, httpURL: raft.membership[leader]?.contact?.httpURL)
        )
    }

    /// Queues a command of this node's own, if it leads.
    mutating func enqueue(_ command: Command, _ effects: inout Effects) {
        if isLeading { enqueue(command, .nobody, &effects) }
    }

    /// Queues a command for the next entry, or tells its waiter why there is no space for it.
    mutating func enqueue(
        _ command: Command, _ waiter: Waiter, _ effects: inout Effects
    ) {
        // The payment for an exchange between events carries a copy of the old order's annotations.
        let command = inheritedAnnotations(of: command).map { command.inheriting($0) } ?? command
        let bytes = CommandBatch.encodedBytesMax(of: command)
        guard bytes <= Self.batchBytesMax else {
            // No entry could ever carry this command, however long the client waits.
            return answer(waiter, .unavailable(.overloaded), &effects)
        }
        if inventory.hasColdOrders, command.mayNeedColdOrders,
            putAsideForColdOrders(.command(command, waiter))
        {
            return
        }
        // Only clients' commands are refused for lack of disk space or memory.
        if waiter != .nobody, let shortage = shortage(for: command) {
            return answer(waiter, .unavailable(shortage), &effects)
        }
        // If money arrives for a hold that the buyer has released, cancel its order first. The
        // rules then refund the money instead of booking the seats.
        if let cancellation = cancellation(before: command) { enqueue(cancellation, &effects) }
        // Commands that crowds send, which have `traits.user`, wait behind holds and purchases.
        if case .shard(_, .feature(let feature)) = command, feature.traits.user != nil {
            return proposals.appendBackground(command, waiter, bytes: bytes)
        }
        proposals.append(command, waiter, bytes: bytes)
    }

    /// Queues the commands of a new venue or drawing. Each part is small enough to fit into an
    /// entry. The client's answer is the outcome of the last command, which publishes the venue.
    /// The commands go into the log one by one, and other commands may overtake them.
    private mutating func importVenue(
        _ commands: [Command], for request: RequestID, _ effects: inout Effects
    ) {
        guard let last = commands.last else { return }
        let sizes = commands.map { CommandBatch.encodedBytesMax(of: $0) }
        if let shortage = shortage(for: last, importedBytes: sizes.reduce(0, +)) {
            return answer(request, .unavailable(shortage), &effects)
        }
        for (command, bytes) in zip(commands, sizes) {
            proposals.appendImport(
                command, command == last ? .client(request) : .nobody, bytes: bytes)
        }
    }

    /// The limit for all commands in one entry.
    static let batchBytesMax = Entry.dataBytesMax - CommandBatch.overheadBytesMax

    /// Whether commands are waiting and an entry may be proposed now. An entry needs a time stamp
    /// from `clocks.log`, which only a leader has, and which a majority must have just confirmed.
    @inline(__always) var mayPropose: Bool {
        !proposals.isEmpty && clocks.mayStamp && space.ofCluster != .exhausted
            && members.heldBackLevel == nil
            && proposals.entriesInFlight < configuration.proposalsInFlightMax
    }

    /// Makes entries from the waiting commands, unless enough entries are already in flight.
    mutating func propose() {
        guard let clock = clocks.log else { return }
        let stamp = clock.stamp(at: now.monotonic)
        while mayPropose {
            proposals.takeNextImports()
            proposals.takeNextBackground()
            // Only in simulations, `buggify` sometimes sets the limit to 0. A batch always has at
            // least one command, so it then has exactly one.
            let bytesMax = buggify.takes(.batchOfOne) ? 0 : Self.batchBytesMax
            let batch = nextBatch(at: stamp, bytesMax: bytesMax)
            let (count, level) = (batch.commands.count, batch.featureLevel)
            let data = batch.encoded(commandBytesMax: min(proposals.bytesGathered, bytesMax))
            do {
                let position = try raft.propose(data, effects: &raftEffects)
                // The batch shares the queue's array. Release it, or the next line would copy that.
                _ = consume batch
                proposals.proposed(at: position, count: count)
                members.didPropose(at: level)
            } catch {
                // Raft's limit is reached, or this leader is handing over. The commands wait for a
                // later iteration. If leadership is lost instead, `followRole` answers all of them.
                return
            }
        }
    }

    private mutating func nextBatch(at stamp: WallTime, bytesMax: Int) -> CommandBatch {
        var batch = CommandBatch(
            stamp: stamp, level: members.featureLevel,
            commands: proposals.nextBatch(bytesMax: bytesMax))
        if calls.hasCallsToLog {
            batch.calls = calls.callsToLog(for: proposals.nextWaiters(count: batch.commands.count))
        }
        return batch
    }

    mutating func expireProposals(_ effects: inout Effects) {
        for waiter in proposals.expire(at: now.monotonic) {
            answer(waiter, .outcomeUnknown, &effects)
        }
    }

    mutating func transferLeadership(to target: NodeID?) -> Answer {
        do throws(TransferError) {
            guard let successor = target ?? raft.bestSuccessor() else { throw .unfitTarget }
            try raft.transferLeadership(to: successor, effects: &raftEffects)
            return .outcome(.done)
        } catch {
            return .transferFailed(error)
        }
    }

    private mutating func administer(
        _ operation: AdministrativeOperation, for request: RequestID, _ effects: inout Effects
    ) {
        switch operation {
        case .status:
            answer(request, .status(status), &effects)
        case .flush:
            writeBehind.flush(request)
        case .snapshot:
            writeBehind.beginSnapshot()
            answer(request, .outcome(.done), &effects)
        case .acceptLoss:
            raft.acceptLoss()
            answer(request, .outcome(.done), &effects)
        case .transferLeadership(let target):
            guard isLeading else { return answer(request, notLeading, &effects) }
            answer(request, transferLeadership(to: target), &effects)
        case .changeMembers(let change):
            requestChange(change, for: request, &effects)
        }
    }
}

extension AdministrativeOperation {
    fileprivate var needsLeader: Bool {
        switch self {
        case .transferLeadership, .changeMembers: true
        case .status, .flush, .snapshot, .acceptLoss: false
        }
    }
}

extension WriteOperation {
    /// Whether a new leader must apply everything that former leaders have committed before it
    /// plans this write. Usually it needn't, because the rules decide again when the entry is
    /// applied. But only the leader checks these things:
    /// - whether the holder's name that an exchange copies was erased
    /// - whether a wish that is beyond its quota would get seats at once
    /// - whether the old spelling of an idempotency key was used
    /// - whether an issued API key was revoked
    /// - whether an order would get another user
    fileprivate var needsAllCommitted: Bool {
        if case .hold(let hold) = self { return hold.options?.exchange != nil }
        if case .feature(.wishes(.make(let wish))) = self { return wish.isBeyondQuota }
        if case .remembered = self { return true }
        if case .giveOrder(let change) = self { return !change.mayKeepTickets }
        guard case .by(let requester, let operation) = self else { return false }
        return requester.issuedKey != nil || operation.needsAllCommitted
    }
}
