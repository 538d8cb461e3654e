import Primitives

extension Inventory {
    /// The processor's first cache keeps this many holds' entries until they are applied.
    private static var prefetchedMax: Int { 128 }

    /// Brings the table entries that these commands' holds will look up into the processor's cache.
    /// Each lookup would otherwise wait for memory by itself. Swift has no prefetch instruction,
    /// but the waits of independent reads in a short loop overlap too. Changes nothing, and is only
    /// `mutating` because Swift would otherwise copy the shards.
    package mutating func prefetch(for commands: [Command]) {
        var holds: [(shard: Int, id: UInt128, key: UInt128)] = []
        holds.reserveCapacity(min(commands.count, Self.prefetchedMax))
        for case .shard(let shard, .hold(let hold)) in commands.prefix(Self.prefetchedMax) {
            let place = Int(shard.rawValue)
            guard place < shardCount, let event = eventShards[place].place(ofEvent: hold.event)
            else { continue }
            let key = KeyHash.of(hold.details, eventNumber: event.number)
            holds.append((place, hold.hold.bits, key))
        }
        var read: UInt32 = 0
        for (shard, id, key) in holds { read ^= eventShards[shard].holds.touch(id: id, key: key) }
        keep(read)
    }
}

extension EventShard {
    fileprivate mutating func place(ofEvent id: EventID) -> EventIndex? { eventIndex(id) }
}

/// Keeps the optimiser from dropping the reads that gave this value.
@inline(never) @_optimize(none) private func keep(_: UInt32) {}
