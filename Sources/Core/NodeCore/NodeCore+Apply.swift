// Applies committed entries to the inventory, and answers the requests that wait for them.
//
// Every node applies the same entries in the same order, and must reach the same state. So an
// outcome may depend only on the state and on the entry, which brings its own time and feature
// level. A node's clock, role and settings must play no part. A node that can't read an entry
// halts, because skipping it would leave the node with different seats from the others. After each
// entry, the node records a digest of its state, so that members notice if they differ anyway.
//
// Only the node that proposed an entry has requests waiting for it. They are matched by term as
// well as by index. If another leader's entry was committed at that index, their commands will
// never be applied, and the requests can safely go to the new leader.
//
// `Inventory.replay` applies entries outside a running node, for example to bring the shards up to
// date at startup. It must change the state exactly as `NodeCore.apply` does.

package import Inventory
import Primitives
package import Raft
import Wire

extension Inventory {
    /// Applies a committed entry whose outcomes nobody waits for. Shards that are already past the
    /// entry skip it.
    /// - Parameter files: asked for the cold orders that the entry needs, which are orders of
    ///   archived events that have left memory. If it returns nil, the entry is not applied.
    package mutating func replay(
        _ entry: Entry, asking files: (ColdOrderQuery) -> ColdOrderAnswer? = { _ in nil }
    ) throws(CommandCodecError) {
        switch entry.kind {
        case .noop:
            passEntry(entry.index)
        case .configuration:
            applyMembership(entry)
        case .commands:
            let batch = try CommandBatch(decoding: entry.data)
            guard loadColdOrders(for: batch.commands, at: entry.index, asking: files) else {
                return
            }
            beginEntry(entry.index, stamp: batch.stamp, level: batch.featureLevel)
            for command in batch.commands { _ = apply(command, isAwaited: false) }
            endEntry()
        }
    }
}

extension NodeCore {
    /// No step of the node's thread may take more than a few milliseconds. So a step applies one
    /// entry, and more only while their total size is below this.
    private static let bytesPerStep = 128 * 1_024
    private static let entriesPerStepMax = 64

    /// Whether applying has to wait, for one of two reasons. A follower waits while its storage
    /// thread is too far behind, although it still acknowledges entries. And any node waits while
    /// it loads archived orders that the next entry needs. A leader has usually loaded those before
    /// it proposed.
    var mustPauseApplying: Bool {
        (!isLeading && writeBehind.backlogRows > configuration.writeBehindRowsMax)
            || !coldOrders.entryQueries.isEmpty
    }

    mutating func applyCommitted(_ effects: inout Effects) {
        guard appliedIndex < raft.commitIndex, !mustPauseApplying, halted == nil else { return }
        // `buggify` makes rare but legal choices in simulations. In a server it never takes one.
        let count = buggify.takes(.applyOne) ? 1 : Self.entriesPerStepMax
        let last = min(raft.commitIndex, appliedIndex.advanced(by: count))
        var bytes = 0
        for entry in raft.entries(from: appliedIndex.next, through: last) {
            invariant(
                entry.index == appliedIndex.next,
                "INV-31: entry \(entry.index) follows \(appliedIndex) at apply")
            record(applying: (entry.index, 0))
            let isApplied = apply(entry, &effects)
            record(applying: nil)
            guard isApplied else { break }
            appliedIndex = entry.index
            health.digests.record(entry.index, digest: inventory.digest)
            bytes += entry.bytes
            if bytes >= Self.bytesPerStep { break }
        }
        raft.releaseEntries(
            upTo: appliedIndex, bytesMax: buggify.takes(.releaseEntriesEarly) ? 0 : nil)
    }

    /// Records which command is being applied, for the report after a crash. If this were inlined,
    /// the optimiser would drop the store, because no code seems to read it.
    @inline(never) private mutating func record(applying: (LogIndex, Int)?) {
        self.applying = applying
    }

    /// Returns the requests that wait for the entry. Requests that waited for another entry at the
    /// same index are redirected to the leader.
    private mutating func takeWaiters(for entry: Entry, _ effects: inout Effects) -> [Waiter]? {
        let waiters = proposals.takeWaiters(at: entry.position)
        for waiter in waiters.superseded { answer(waiter, notLeading, &effects) }
        return waiters.committed
    }

    /// - Returns: false if the entry must wait for the files, or if this version can't read it. In
    ///   that case, the node halts before the entry.
    private mutating func apply(_ entry: Entry, _ effects: inout Effects) -> Bool {
        switch entry.kind {
        case .noop:
            _ = takeWaiters(for: entry, &effects)
            inventory.passEntry(entry.index)
            return true
        case .configuration:
            let waiters = takeWaiters(for: entry, &effects)
            inventory.applyMembership(entry)
            for waiter in waiters ?? [] { deliver(.done, to: waiter, &effects) }
            return true
        case .commands:
            break
        }
        let batch: CommandBatch
        do {
            batch = try CommandBatch(decoding: entry.data)
        } catch {
            halt(.unreadableEntry(entry.index, reason: "\(error)"), &effects)
            return false
        }
        guard batch.featureLevel <= configuration.featureLevel else {
            let reason =
                "its feature level is \(batch.featureLevel.rawValue), above feature_level_max"
            halt(.unreadableEntry(entry.index, reason: reason), &effects)
            return false
        }
        // The entry needs archived orders that are only in the files. It is tried again later.
        if inventory.hasColdOrders, entryAwaitsColdOrders(batch.commands) { return false }
        let waiters = takeWaiters(for: entry, &effects)
        invariant(
            waiters.map { $0.count == batch.commands.count } ?? true,
            "INV-32: \(waiters?.count ?? 0) waiters for \(entry.position)'s \(batch.commands.count)"
        )
        inventory.beginEntry(entry.index, stamp: batch.stamp, level: batch.featureLevel)
        let isOwn = isLeading && entry.term == raft.term
        // Prefetching brings the commands' rows into the processor's cache. The node that proposed
        // the entry skips it, because it has just read those rows to check the commands.
        if !isOwn, batch.commands.count > 1 { inventory.prefetch(for: batch.commands) }
        var namedCalls = batch.calls[...]
        for (offset, command) in batch.commands.enumerated() {
            record(applying: (entry.index, offset))
            let isRepeat = repeatsRefundReport(command)
            let isNamed = namedCalls.first?.offset == offset
            let outcome = applyToInventory(command, isAwaited: waiters != nil || isNamed)
            // `follow` starts and ends calls to the payment provider, and reports to the operator.
            if !isRepeat { follow(command, outcome, isOwn: isOwn, &effects) }
            if isNamed { calls.record(outcome, of: CallID(namedCalls.removeFirst().id)) }
            if let waiters { deliver(outcome, to: waiters[offset], &effects) }
        }
        inventory.endEntry()
        return true
    }

    @inline(__always)
    private mutating func applyToInventory(_ command: Command, isAwaited: Bool) -> Outcome {
        // A planted bug, which only the simulator can switch on.
        if Mutant.ownReplayWindow.isPlanted { return inventory.apply(withOwnReplayWindow(command)) }
        return inventory.apply(command, isAwaited: isAwaited)
    }

    /// For the planted bug.
    private func withOwnReplayWindow(_ command: Command) -> Command {
        guard case .shard(let shard, .expireDue(var step)) = command else { return command }
        step.replayWindowSeconds = configuration.expiryStep.replayWindowSeconds
        return .shard(shard, .expireDue(step))
    }

    /// Whether the command repeats what is already known about a refund. Its outcome doesn't show
    /// that, and `follow` would report the refund to the operator twice. The failure of a confirmed
    /// refund is no repetition, because a refund can bounce days later.
    private func repeatsRefundReport(_ command: Command) -> Bool {
        guard case .shard(_, .observeRefund(let observation)) = command.unattributed,
            let refund = inventory.refund(observation.refund)
        else { return false }
        return observation.status == .failed ? refund.failedAt != nil : refund.status == .confirmed
    }

    /// Answers the request that waits for a command's outcome. If the command started a payment,
    /// the request waits for that payment.
    mutating func deliver(_ outcome: Outcome, to waiter: Waiter, _ effects: inout Effects) {
        switch waiter {
        case .nobody:
            break
        case .provider(let request):
            // The webhook matched a payment when it arrived, but an earlier command has since
            // changed or removed that payment. An error makes the provider send it again, and it is
            // then stored for operators.
            if case .refused = outcome {
                return answer(request, .outcomeUnknown, &effects)
            }
            answer(request, .outcome(.done), &effects)
        case .step(let request):
            continueSteps(of: request, &effects)
        case .client(let request):
            guard case .payment(let payment, let replay) = outcome, payment.status.isOpen else {
                return conclude(request, outcome, &effects)
            }
            let purchase = (request, replay, now.monotonic)
            // If a seller collects the money, there is no provider to wait for, so answer at once.
            if payment.provider == PaymentRow.external {
                return answer(purchase, of: payment.id, &effects)
            }
            let waits = paymentWaiters.append(
                purchase, payment: payment.id, until: now.monotonic + configuration.purchaseTimeout)
            // Too many requests already wait for this payment.
            if !waits { answer(purchase, of: payment.id, &effects) }
        }
    }
}
