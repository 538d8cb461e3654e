// The state machine that the log replicates. Each committed entry goes in as `beginEntry`, `apply`
// for each of its commands, and `endEntry`. Outcomes and changed rows come out. This file only
// leads a command to its shard. The rules begin in `HoldRules.swift`.
//
// Equal logs must give equal inventories, on every node and in every later version. So an entry
// carries its own time and feature level, and no rule asks the node for either. A shard's clock is
// the latest stamp that it has seen. It doesn't follow a new leader whose clock is behind, because
// an expired hold would then be alive again.
//
// Each shard has a file of its own, and the files are written at different moments. After a
// restart, the node therefore replays the log from the shard that is furthest behind, and every
// other shard skips the entries that it already has. So each command takes effect exactly once,
// without a transaction across the files.

package import Primitives

/// Every shard of the inventory, in memory.
package struct Inventory: Sendable {
    /// Event shards, 1…64.
    package let shardCount: Int
    /// Every shard's id, the system shard last.
    package let shards: [ShardID]
    /// Identifies the cluster's states since it was founded or last restored from a backup. The
    /// node sets it, because it follows from the membership entries, which only Raft can read.
    package var history = HistoryID.none {
        didSet {
            for index in eventShards.indices { eventShards[index].history = history }
        }
    }
    /// The last entry in each shard's file when it was restored, in the order of `shards`.
    private var restoredIndexes: [LogIndex]
    var system = SystemShard()
    /// By `ShardID.rawValue`.
    var eventShards: [EventShard]
    var catalog = Catalog()
    private let inPlace = InPlace()
    private var entry: OpenEntry?
    /// The last entry that has ended.
    private var lastIndex = LogIndex.zero
    /// Whether some orders may be *cold*: only in the files, and loaded on demand. If not, no read
    /// or command has to wait for a query.
    package internal(set) var hasColdOrders = false

    private struct OpenEntry: Sendable {
        var index: LogIndex
        var stamp: WallTime
        var level: FeatureLevel
    }

    /// An empty inventory of 1…64 event shards and the system shard.
    package init(shardCount: Int) {
        invariant(1...64 ~= shardCount, "\(shardCount) shards")
        self.shardCount = shardCount
        shards = (0..<shardCount).map { ShardID(UInt8($0)) } + [.system]
        restoredIndexes = Array(repeating: .zero, count: shards.count)
        eventShards = (0..<shardCount).map { EventShard(id: ShardID(UInt8($0))) }
    }

    // MARK: the log

    /// Starts an entry. Shards that are already past it skip its commands.
    /// - Parameters:
    ///   - stamp: the leader's time when it made the entry.
    ///   - level: the rules that apply to its commands.
    package mutating func beginEntry(_ index: LogIndex, stamp: WallTime, level: FeatureLevel) {
        invariant(entry == nil, "INV-44: entry \(index) begins inside another")
        invariant(index > lastIndex, "INV-44: entry \(index) after \(lastIndex)")
        entry = OpenEntry(index: index, stamp: stamp, level: level)
        if system.appliedIndex < index { system.raiseLevel(level) }
    }

    /// Applies the next command of the entry. If the shard is already past the entry, the answer is
    /// `.done`, because nobody waits for it.
    /// - Parameter isAwaited: if false, a new hold's answer may be `.done` too, to save its view.
    package mutating func apply(_ command: Command, isAwaited: Bool = true) -> Outcome {
        guard let entry else { invariantFailure("INV-44: a command outside of an entry") }
        switch command {
        case .system(let command):
            guard system.appliedIndex < entry.index else { return .done }
            let now = max(system.clock, entry.stamp)
            let outcome = system.apply(command, at: now, index: entry.index)
            // A new venue may be the one that some restored events are waiting for.
            if case .venue(_, .first) = outcome { attachLayouts() }
            return outcome
        case .attributed(let owner, let shard, let command):
            // The command names the API key that asked for it.
            return apply(command, to: shard, by: owner, at: entry.stamp)
        case .shard(let shard, let command):
            let index = shardIndex(shard)
            var isNewToShard = eventShards[index].appliedIndex < entry.index
            // A planted bug, which only the simulator can switch on.
            plant(.appliedAgain) { isNewToShard = true }
            guard isNewToShard else { return .done }
            #if MUTANTS
                // A planted bug that tests can set off on real nodes.
                if case .hold(let hold) = command {
                    hold.details.withStrings { user, _ in
                        invariant(!user.elementsEqual("planted-trap".utf8), "planted")
                    }
                }
            #endif
            let now = max(eventShards[index].clock, entry.stamp)
            let scope = EntryScope(
                index: entry.index, level: entry.level, venues: system.venues, isAwaited: isAwaited)
            let outcome = eventShards[index].apply(command, at: now, scope)
            // An event was created or changed (`.first` means that this is no replay), so update
            // the catalog that lists the events of all shards.
            if case .event(let event, .first) = outcome {
                if case .amendEvent(let change) = command { catalog.remove(change.event) }
                catalog.insert(event.content.event)
            }
            if case .event(let event, let replay) = outcome {
                return .event(withVenueLocation(event), replay)
            }
            // A purge takes many steps. Remove the event from the catalog after the last one.
            if case .purgeEvent(let step) = command,
                eventShards[index].rawIndex(of: step.event) == nil
            {
                catalog.remove(step.event)
            }
            return outcome
        }
    }

    /// Ends the entry. Every shard, even an idle one, is now at its index and stamp.
    package mutating func endEntry() {
        guard let entry = entry.take() else { invariantFailure("INV-44: no entry to end") }
        lastIndex = entry.index
        if system.appliedIndex < entry.index {
            system.appliedIndex = entry.index
            system.clock = max(system.clock, entry.stamp)
        }
        for index in eventShards.indices where eventShards[index].appliedIndex < entry.index {
            eventShards[index].appliedIndex = entry.index
            eventShards[index].clock = max(eventShards[index].clock, entry.stamp)
            eventShards[index].finishEntry()
        }
    }

    /// Applies an entry with the cluster's members, in bytes that only Raft reads.
    /// - Parameter former: the history that ended with the previous entry, if this one starts
    ///   another.
    package mutating func applyMembers(
        _ bytes: [UInt8], at index: LogIndex, after former: HistoryID? = nil
    ) {
        beginEntry(index, stamp: .zero, level: .v1)
        if system.appliedIndex < index {
            system.keep(members: bytes)
            if let former { system.keep(FormerHistory(former, lastIndex: index.previous)) }
        }
        endEntry()
    }

    /// The bytes of the last entry that `applyMembers` has applied. Nil before the first.
    package var members: [UInt8]? { system.members }

    /// Applies an entry without commands, such as a term's first. Only the indexes change.
    package mutating func passEntry(_ index: LogIndex) {
        beginEntry(index, stamp: .zero, level: .v1)
        endEntry()
    }

    /// The command's answer at `now`, if it would not change the state: a refusal, a replay, or
    /// "nothing to do". Nil if it would have an effect, and so must be proposed. Uses the same
    /// rules as `apply`. Changes nothing, and is only `mutating` because Swift would otherwise copy
    /// the shard for the call.
    package mutating func dryRun(
        _ command: Command, at now: WallTime, by level: FeatureLevel
    ) -> Outcome? {
        switch command {
        case .system(let command):
            return system.dryRun(command, at: max(system.clock, now))
        case .attributed(let owner, let shard, _):
            let index = shardIndex(shard)
            eventShards[index].requestingKey = owner
            defer { eventShards[index].requestingKey = nil }
            return dryRun(command.unattributed, at: now, by: level)
        case .shard(let shard, let command):
            let index = shardIndex(shard)
            let scope = EntryScope(
                index: lastIndex.next, level: level, venues: system.venues)
            let outcome = eventShards[index].withLevel(level) {
                $0.dryRun(command, at: max($0.clock, now), scope)
            }
            guard case .event(let event, let replay)? = outcome else { return outcome }
            return .event(withVenueLocation(event), replay)
        }
    }

    // MARK: restart

    /// Replaces a shard with its file's content. Shards can be restored in any order. The rows must
    /// match the digest and the checksum that were stored with them.
    package mutating func restore(_ image: ShardImage) throws(InventoryRestoreError) {
        guard image.shard.isSystem || image.shard.rawValue < shardCount else {
            throw .unknownShard(image.shard)
        }
        adopt(try RestoredShard(image))
    }

    /// Replaces a shard with a restored one. Shards can be restored in any order. Keep no copy of
    /// it, or the next change copies the whole shard.
    package mutating func adopt(_ restored: consuming RestoredShard) {
        invariant(entry == nil, "INV-44: a restore inside an entry")
        let shard = restored.shard
        switch (consume restored).content {
        case .system(let shard):
            system = shard
            attachLayouts()
        case .events(let shard): adopt(shard)
        }
        restoredIndexes[slot(of: shard)] = position(of: shard).appliedIndex
        lastIndex = smallestAppliedIndex
    }

    private mutating func adopt(_ shard: consuming EventShard) {
        let index = shardIndex(shard.id)
        eventShards[index] = shard
        catalog.replaceAll(
            of: eventShards[index].id,
            by: eventShards[index].events.presentIndices.compactMap {
                let row = eventShards[index].events[$0].row
                return row.isForgotten ? nil : row.content
            })
        if !eventShards[index].coldOrders.events.isEmpty { hasColdOrders = true }
        eventShards[index].history = history
        eventShards[index].attachLayouts(system.venues)
    }

    /// The last entry in the shard's file when it was restored. Zero if it was not.
    package func restoredIndex(of shard: ShardID) -> LogIndex { restoredIndexes[slot(of: shard)] }

    private func slot(of shard: ShardID) -> Int {
        shard.isSystem ? shardCount : shardIndex(shard)
    }

    /// Every shard has applied everything up to here. Replay begins after it.
    package var smallestAppliedIndex: LogIndex {
        eventShards.indices.reduce(system.appliedIndex) { min($0, eventShards[$1].appliedIndex) }
    }

    /// No shard has applied anything beyond this index. Shards that are not there yet may not match
    /// each other, so reads and digests are not consistent until then.
    package var largestAppliedIndex: LogIndex {
        eventShards.indices.reduce(system.appliedIndex) { max($0, eventShards[$1].appliedIndex) }
    }

    /// Attaches layouts to events that were restored before their venue.
    private mutating func attachLayouts() {
        for index in eventShards.indices { eventShards[index].attachLayouts(system.venues) }
    }

    /// Whether every event has its venue's layout. That is false while the system shard is behind
    /// an event's shard, and hasn't replayed the venue's entry yet.
    package var knowsAllVenues: Bool {
        eventShards.indices.allSatisfy { eventShards[$0].eventsWithoutLayoutCount == 0 }
    }

    // MARK: changes for the files

    /// The shard's applied index, and its digest there.
    package func position(of shard: ShardID) -> ShardPosition {
        guard !shard.isSystem else {
            return ShardPosition(
                appliedIndex: system.appliedIndex, clock: system.clock, digest: system.digest,
                sumOutsideDigest: system.sumOutsideDigest)
        }
        let index = shardIndex(shard)
        return ShardPosition(
            appliedIndex: eventShards[index].appliedIndex, clock: eventShards[index].clock,
            digest: eventShards[index].digest, sumOutsideDigest: eventShards[index].sumOutsideDigest
        )
    }

    /// The latest stamp applied.
    package var clock: WallTime {
        eventShards.indices.reduce(system.clock) { max($0, eventShards[$1].clock) }
    }

    /// The digest of all shards together. Nodes can compare it if they have applied the same
    /// entries to every shard.
    package var digest: UInt64 {
        var hash = StableHash()
        // By index, because a loop over the shards themselves would copy each, and they are large.
        for index in eventShards.indices { hash.combine(eventShards[index].digest) }
        hash.combine(system.digest)
        return hash.value
    }

    /// Takes the shard's row changes since the last call, as a *delta* to write to its file. Nil if
    /// there are none, unless `idle` asks for the shard's position anyway.
    package mutating func takeDelta(of shard: ShardID, idle: IdleShard) -> ShardDelta? {
        invariant(entry == nil, "INV-44: a delta inside an entry")
        guard idle == .writePosition || pendingChangeCount(of: shard) > 0 else { return nil }
        var changes: RowChanges
        if shard.isSystem {
            changes = system.changes
            system.changes = RowChanges()
        } else {
            changes = eventShards[shardIndex(shard)].takeChanges()
            // The ledger finds cold orders by time, and staff by texts, so the file needs indexes.
            if !eventShards[shardIndex(shard)].coldOrders.events.isEmpty {
                changes.coldOrders.needsTimeIndex = appliedLevel.keepsLedger
                changes.coldOrders.needsLookupKeys = appliedLevel.hasOrderLookup
            }
        }
        guard changes.count > 0 || idle == .writePosition else { return nil }
        let position = position(of: shard)
        return ShardDelta(
            shard: shard, appliedIndex: position.appliedIndex, clock: position.clock,
            digest: position.digest, checksum: position.checksum, changes: changes)
    }

    /// Row changes of all shards that have not been taken yet.
    package var pendingChangeCount: Int {
        shards.reduce(0) { $0 + pendingChangeCount(of: $1) }
    }

    private func pendingChangeCount(of shard: ShardID) -> Int {
        shard.isSystem ? system.changes.count : eventShards[shardIndex(shard)].changeCount
    }

    /// When an expiry step next has something to end or forget in the shard, and so must be
    /// proposed. It is mutating because it drops timers that no longer apply.
    package mutating func nextDue(
        _ shard: ShardID, for step: ExpireDue, by level: FeatureLevel
    ) -> WallTime? {
        if shard.isSystem { return system.nextDue() }
        return eventShards[shardIndex(shard)].withLevel(level) { $0.nextDue(for: step) }
    }

    /// The shard's position in `eventShards`. The id must belong to an event shard of this cluster.
    func shardIndex(_ shard: ShardID) -> Int {
        invariant(shard.rawValue < shardCount, "INV-45: shard \(shard) of \(shardCount)")
        return Int(shard.rawValue)
    }
}

/// How much of the log a shard has applied.
package struct ShardPosition: Hashable, Sendable {
    package var appliedIndex: LogIndex
    package var clock: WallTime
    package var digest: UInt64
    /// See `FileChecksum`.
    package var checksum: UInt64

    /// - Parameter sumOutsideDigest: the sum of the hashes of the rows that `digest` leaves out,
    ///   such
    /// as ended holds. Only the checksum covers them.
    init(appliedIndex: LogIndex, clock: WallTime, digest: UInt64, sumOutsideDigest: UInt64) {
        self.appliedIndex = appliedIndex
        self.clock = clock
        self.digest = digest
        checksum = FileChecksum.of(
            appliedIndex: appliedIndex, clock: clock, digest: digest,
            sumOutsideDigest: sumOutsideDigest
        )
    }
}

/// How to proceed if a shard has no row changes when its delta is requested.
package enum IdleShard: Sendable {
    case skip
    /// Return an empty delta, so that the shard's index, clock and digest are written.
    case writePosition
}
