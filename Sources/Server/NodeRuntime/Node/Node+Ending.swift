import Inventory
import NodeCore
import NodeDirectory
import Primitives
import Raft
import SystemIO
import Telemetry
import Wire

/// How a node ends: when it is told to stop, or when it finds that it can't continue. It hands over
/// leadership first, and finishes the requests in flight. `Node.Phase` has the steps.
extension Node {
    /// How long a stop waits for requests in flight.
    private static let drainTimeout = Milliseconds.seconds(3)
    /// How long a node whose rows or state can't be trusted waits for another to lead.
    static let handOverTimeout = Milliseconds.seconds(1)
    /// How long a node keeps serving its metrics after it has found a seat sold twice (an
    /// oversell). This is Prometheus's usual scrape interval.
    private static let quarantine = Milliseconds.seconds(15)

    /// Hands over leadership, finishes requests in progress, then ends. A second call stops
    /// waiting.
    /// - Parameter delay: how long clients are still served.
    func stop(after delay: Milliseconds) {
        switch phase {
        case .running where delay > .zero:
            logger.info("stopping", ["delay_ms": .integer(delay.rawValue)])
            phase = .leaving
            for handler in handlers { handler.announceEnd(in: delay) }
            administer(.transferLeadership(to: nil))
            loop.schedule(after: delay) { [weak self] in
                if let self, case .leaving = phase { stop(after: .zero) }
            }
        case .running, .leaving:
            if case .running = phase { logger.info("stopping") }
            handlersToDrain = handlers.count
            for handler in handlers { handler.drain() }
            leave(.stopped, within: Self.drainTimeout)
        case .listening: end(.stopped)
        case .quarantined: end(.oversold)
        case .draining, .ended: break
        }
    }

    /// Hands over leadership, and ends once all requests are answered, or after `span`.
    func leave(_ ending: Ending, within span: Milliseconds) {
        if case .listening = phase { return end(ending) }
        guard isRunning else { return }
        administer(.transferLeadership(to: nil))
        phase = .draining(until: loop.now + span, ending)
    }

    /// The id of the node's own requests to the core. No request handler uses it.
    private static let ownRequest = RequestID(.max)

    /// Sends the core a request whose answer is ignored.
    func administer(_ operation: AdministrativeOperation) {
        handle(.request(ClientRequest(id: Self.ownRequest, operation: .administer(operation))))
    }

    /// Ends the node if no request is left and another node leads, or if the deadline has passed.
    func endIfDrained(until: MonotonicTime, _ ending: Ending) {
        let isAlone = core.raft.voterSets.members.count == 1
        let isDone =
            handlersToDrain == 0 && core.requestsInFlight == 0 && (isAlone || !core.isLeading)
        guard isDone || loop.now >= until else { return }
        switch ending {
        // After an oversell, the node stays up for a while to serve its metrics, so that the alert
        // can fire. Every other ending takes effect at once.
        case .stopped, .failed, .distrusted, .replaceShards, .restart, .disowned, .onlyCopy:
            end(ending)
        case .oversold:
            phase = .quarantined(until: loop.now + Self.quarantine)
            mesh?.close()
            abandonClients()
        }
    }

    func end(_ ending: Ending) {
        if case .ended = phase { return }
        phase = .ended(ending)
        mesh?.close()
    }
}

/// Records which log entry the node was applying if it traps (crashes on a failed check). Such an
/// entry stops every node that applies it, at every startup. The way out is a restore that stops
/// before that entry, so the operator must learn which one it is.
extension Node {
    /// Logs the entry at which the last run trapped, and installs the handler that records the next
    /// trap. The node tries the entry again, because the program or the machine may have been
    /// repaired.
    /// - Parameter tail: the entries that this node has yet to apply.
    func watchForTraps(in directory: DirectoryLayout, tail: [Entry]) {
        Trap.watch { [weak self] in
            guard let (index, command) = self?.core.applying else { return }
            TrappedEntry(index: index, command: command).write(to: directory)
        }
        guard let trapped = TrappedEntry(in: directory) else { return }
        if core.appliedIndex < trapped.index {
            let entry = tail.first { $0.index == trapped.index }
            // `trapped.command` is the command's index within the entry's batch.
            let batch = entry.flatMap { try? CommandBatch(decoding: $0.data) }
            logger.error(
                "the last run trapped while it applied this entry; see the runbook",
                [
                    "index": .integer(Int64(trapped.index.rawValue)),
                    "command": batch?.commands.dropFirst(trapped.command).first
                        .map { .string($0.name) },
                    "runbook": .string(TrappedEntry.runbook),
                ])
        }
        removeWhenApplied(trapped, in: directory)
    }

    /// Removes the file `trapped` once the entry has been applied after all.
    private func removeWhenApplied(_ trapped: TrappedEntry, in directory: DirectoryLayout) {
        guard core.appliedIndex < trapped.index else { return TrappedEntry.remove(from: directory) }
        loop.schedule(after: NodeCoreConfiguration.tick) { [weak self] in
            self?.removeWhenApplied(trapped, in: directory)
        }
    }
}

extension Node {
    /// Ends the node because its core can't continue. The reason decides what the next startup
    /// does.
    func halt(_ reason: HaltReason) {
        switch reason {
        case .unreadableEntry(let index, let reason):
            logger.error(
                "entry can't be read because a newer version wrote it",
                ["index": .integer(Int64(index.rawValue)), "reason": "\(reason)"])
        case .stateDiverged(let index, let own, let others):
            logger.error(
                "this node's data differs from the majority's",
                [
                    "index": .integer(Int64(index.rawValue)),
                    "own_digest": "\(Hex.encode(own))",
                    "others_digest": "\(Hex.encode(others))",
                ])
            return end(.distrusted)
        case .entryLost(let index):
            logger.error(
                "this node's disk has lost an entry that the node had acknowledged",
                ["index": .integer(Int64(index.rawValue))])
            return end(.distrusted)
        // The cluster has gone on without entries that only this node has.
        case .entriesMissingInCluster(let index): return end(.onlyCopy(from: index))
        case .snapshotArrived(let position):
            // The snapshot is installed during the next startup. A node that is already stopping
            // doesn't restart for that.
            if case .draining(_, let ending) = phase { return end(ending) }
            if case .leaving = phase { return end(.stopped) }
            logger.info(
                "restarting from a snapshot", ["index": .integer(Int64(position.index.rawValue))])
            return end(.restart)
        }
        end(.failed)
    }
}
