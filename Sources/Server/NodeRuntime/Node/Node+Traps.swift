import Inventory
import NodeCore
import NodeDirectory
import Primitives
import Raft
import SystemIO
import Telemetry
import Wire

/// An entry that traps stops every node that applies it, at every start. The way out is a restore
/// that stops before that entry, so the operator must learn which one it is.
extension Node {
    /// Names the entry at which the last run trapped, and prepares to note the next one. The node
    /// tries the entry again, because the program or the machine may have been repaired.
    /// - Parameter tail: the entries that this node has yet to apply.
    func watchForTraps(in directory: DirectoryLayout, tail: [Entry]) {
        Trap.watch { [weak self] in
            guard let (index, command) = self?.core.applying else { return }
            TrappedEntry(index: index, command: command).write(to: directory)
        }
        guard let trapped = TrappedEntry(in: directory) else { return }
        if core.appliedIndex < trapped.index {
            let entry = tail.first { $0.index == trapped.index }
            let batch = entry.flatMap { try? CommandBatch(decoding: $0.data) }
            logger.error(
                "the last run trapped while it applied this entry; see the runbook",
                [
                    "index": .integer(Int64(trapped.index.rawValue)),
                    "command": batch?.commands.dropFirst(trapped.command).first
                        .map { .string($0.word) },
                    "runbook": .string(TrappedEntry.runbook),
                ])
        }
        forget(trapped, in: directory)
    }

    /// Removes the note once the entry has been applied after all.
    private func forget(_ trapped: TrappedEntry, in directory: DirectoryLayout) {
        guard core.appliedIndex < trapped.index else { return TrappedEntry.remove(from: directory) }
        loop.schedule(after: NodeCoreConfiguration.tick) { [weak self] in
            self?.forget(trapped, in: directory)
        }
    }
}
