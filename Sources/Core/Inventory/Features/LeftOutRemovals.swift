import Primitives

// A restore to an earlier moment leaves the later entries out. It repeats those that took something
// away from somebody, because no mistake is worth a stolen key that works again, or a name that
// comes back after its erasure.

extension Command {
    /// The part of this command that a restore repeats. Nil for most commands.
    package var removal: Command? {
        let command = unattributed
        if case .system(.feature(.keys(.revoke))) = command { return command }
        if case .shard(_, .erasePersonalData) = command { return command }
        guard case .shard(let shard, .giveOrder(let change)) = command, change.user == nil,
            change.annotations?.holder?.namesSomebody == false
        else { return nil }
        let erasure = Annotations(holder: TicketHolder())
        return .shard(
            shard, .giveOrder(GiveOrder(order: change.order, user: nil, annotations: erasure)))
    }
}

extension Inventory {
    /// Applies a `removal` without a log entry. Use this only on shards that are saved and reloaded
    /// before they answer any request.
    /// - Returns: false if the files gave no answer.
    package mutating func repeatRemoval(
        _ removal: Command, asking files: (ColdOrderQuery) -> ColdOrderAnswer?
    ) -> Bool {
        if case .system(let command) = removal {
            _ = system.apply(command, at: system.clock, index: system.appliedIndex)
        }
        guard case .shard(let id, let command) = removal, let shard = shardNumber(id) else {
            return true
        }
        // Level 9 is the first with erasures.
        let scope = EntryScope(
            index: eventShards[shard].appliedIndex, level: max(appliedLevel, .v9),
            venues: system.venues)
        // An erasure takes a step for each few orders.
        while loadColdOrders(for: [removal], at: LogIndex(.max), asking: files) {
            let before = eventShards[shard].digest
            _ = eventShards[shard].apply(command, at: eventShards[shard].clock, scope)
            if eventShards[shard].digest == before { return true }
        }
        return false
    }
}
