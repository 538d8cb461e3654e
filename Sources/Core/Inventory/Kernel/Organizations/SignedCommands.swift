import Primitives

// A signed command names the key that asked for it. The rules apply the command as usual, and the
// key is recorded afterwards.

extension Command {
    /// The same command without its key.
    package var unsigned: Command {
        if case .signed(_, let shard, let command) = self { .shard(shard, command) } else { self }
    }
}

extension Inventory {
    mutating func apply(
        _ command: ShardCommand, to shard: ShardID, by owner: String, at stamp: WallTime
    )
        -> Outcome
    {
        let place = shardIndex(shard)
        let (digest, payment) = (eventShards[place].digest, eventShards[place].payments.endIndex)
        let intent = eventShards[place].prepareSigned(command)
        eventShards[place].signer = owner
        defer { eventShards[place].signer = nil }
        let outcome = apply(.shard(shard, command))
        // Refusals, repeated requests, and entries that were already applied leave no trace.
        guard eventShards[place].digest != digest else { return outcome }
        if eventShards[place].payments.endIndex > payment, !command.isCorrection {
            eventShards[place].noteSeller(owner, ofPayment: payment)
        }
        let now = max(eventShards[place].clock, stamp)
        eventShards[place].finishSigned(command, intent, outcome, at: now)
        return outcome
    }
}

extension ShardCommand {
    /// A correction leaves the order with its seller.
    fileprivate var isCorrection: Bool { if case .correctOrder = self { true } else { false } }
}
