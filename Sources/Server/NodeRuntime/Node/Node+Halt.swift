import NodeCore
import Primitives
import Raft
import Telemetry

extension Node {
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
        case .entriesMissingInCluster(let index): return end(.onlyCopy(from: index))
        case .snapshotArrived(let position):
            // The next start finds it.
            if case .draining(_, let ending) = phase { return end(ending) }
            if case .leaving = phase { return end(.stopped) }
            logger.info(
                "restarting from a snapshot", ["index": .integer(Int64(position.index.rawValue))])
            return end(.restart)
        }
        end(.failed)
    }
}
