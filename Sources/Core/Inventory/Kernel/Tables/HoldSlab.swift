import Primitives

/// A shard's holds, found by id and by idempotency key. A hold that may still change has a slot,
/// which is reused once the hold is gone. A hold that can't change any more is packed, and its
/// position is after all slots. Numbers are never reused.
struct HoldSlab: Sendable {
    private var records = ChunkedArray<HoldSlot, HoldRecord>()
    private var free: [HoldSlot] = []
    private var ended = EndedHolds()
    private var byID = IDTable<HoldSlot>()
    /// By the `KeyHash` of (event, user, key).
    private var byKey = IDTable<HoldSlot>()
    /// The newest hold's number.
    private(set) var lastNumber: UInt64 = 0
    /// Holds that are held or being paid for.
    var openCount = 0

    /// Includes free slots.
    var slots: Range<HoldSlot> { records.indices }

    /// The memory used by packed holds.
    var endedBytes: Int { ended.bytes }

    subscript(slot: HoldSlot) -> HoldRecord {
        unsafeAddress { records.address(of: slot) }
        _modify { yield &records[slot] }
    }

    /// Whether the slot still has that hold.
    func holds(_ number: UInt64, in slot: HoldSlot) -> Bool {
        slot < records.endIndex && records[slot].row.number == number
    }

    // MARK: finding

    func slot(ofID id: HoldID) -> HoldSlot? {
        byID.index(of: id.bits) { slot in
            slot.position < EndedHolds.firstPosition
                ? records[slot].row.id.bits : ended.idBits(at: slot)
        }
    }

    func slot(ofKey key: UInt128) -> HoldSlot? {
        byKey.index(of: key) { slot in
            slot.position < EndedHolds.firstPosition
                ? KeyHash.of(records[slot].row) : KeyHash.of(ended[slot])
        }
    }

    /// Brings the index entries for this id and key into the processor's cache.
    @inline(__always) func touch(id: UInt128, key: UInt128) -> UInt32 {
        byID.touch(id) ^ byKey.touch(key)
    }

    func row(at slot: HoldSlot) -> HoldRow {
        slot.position < EndedHolds.firstPosition ? records[slot].row : ended[slot]
    }

    // MARK: changing

    /// Adds a hold. Its id and key must be new.
    /// - Returns: its slot.
    mutating func insert(_ record: HoldRecord, key: UInt128) -> HoldSlot {
        let slot: HoldSlot
        if let vacant = free.popLast() {
            slot = vacant
            records[slot] = record
        } else {
            slot = records.endIndex
            records.append(record)
        }
        addToIndexes(record.row, key, at: slot)
        return slot
    }

    /// Adds a hold that has ended without an order, later than all others that were added in this
    /// way.
    mutating func insertEnded(_ row: HoldRow, key: UInt128) {
        addToIndexes(row, key, at: ended.append(row))
    }

    private mutating func addToIndexes(_ row: HoldRow, _ key: UInt128, at slot: HoldSlot) {
        byID.insert(row.id.bits, at: slot)
        byKey.insert(key, at: slot)
        lastNumber = max(lastNumber, row.number)
    }

    /// Makes new holds get higher numbers than this one, which a removed hold has had.
    mutating func skip(to number: UInt64) { lastNumber = max(lastNumber, number) }

    /// Packs a hold that has just ended without an order.
    /// - Returns: its new position.
    mutating func pack(_ slot: HoldSlot) -> HoldSlot {
        let row = records[slot].row
        let storedAt = ended.append(row)
        byID.move(row.id.bits, from: slot, to: storedAt)
        byKey.move(KeyHash.of(row), from: slot, to: storedAt)
        vacate(slot)
        return storedAt
    }

    private mutating func vacate(_ slot: HoldSlot) {
        records[slot] = HoldRecord(row: .vacant)
        free.append(slot)
    }

    mutating func remove(_ slot: HoldSlot) {
        removeFromIndexes(records[slot].row, at: slot)
        vacate(slot)
        // If the slot's whole chunk is vacant now, frees its memory.
        records.share(Self.vacantChunk, at: slot) { $0.row.number == 0 }
    }

    private static let vacantChunk = ChunkedArray<HoldSlot, _>.chunk(
        repeating: HoldRecord(row: .vacant))

    private mutating func removeFromIndexes(_ row: HoldRow, at slot: HoldSlot) {
        byID.remove(row.id.bits, at: slot)
        byKey.remove(KeyHash.of(row), at: slot)
    }

    /// When the oldest packed hold ended.
    var oldestEnd: WallTime? { ended.oldestEnd }

    /// Removes the packed hold that ended first.
    mutating func removeOldest() -> HoldRow? {
        guard let (index, row) = ended.popFirst() else { return nil }
        removeFromIndexes(row, at: index)
        return row
    }
}

extension HoldRow {
    /// The placeholder in a free slot. No hold has number zero.
    fileprivate static let vacant = HoldRow(
        number: 0, id: .blank, eventNumber: 0, user: "", key: "",
        requestedSeats: [], seats: [], requestedTTLSeconds: nil, status: .expired,
        createdAt: .zero, expiresAt: .zero, endedAt: nil, extensions: 0, amount: 0,
        orderNumber: nil, amendments: [])
}

extension Inventory {
    /// The most holds to prefetch. The processor's L1 cache keeps this many holds' entries until
    /// they are applied.
    private static var prefetchedMax: Int { 128 }

    /// Brings the table entries that these commands' holds will look up into the processor's cache.
    /// Each lookup would otherwise wait for memory by itself. Swift has no prefetch instruction,
    /// but the waits of independent reads in a short loop overlap too. Changes nothing, and is only
    /// `mutating` because Swift would otherwise copy the shards.
    package mutating func prefetch(for commands: [Command]) {
        var holds: [(shard: Int, id: UInt128, key: UInt128)] = []
        holds.reserveCapacity(min(commands.count, Self.prefetchedMax))
        for case .shard(let shard, .hold(let hold)) in commands.prefix(Self.prefetchedMax) {
            let shardNumber = Int(shard.rawValue)
            guard shardNumber < shardCount,
                let event = eventShards[shardNumber].eventIndexWithoutCopying(hold.event)
            else { continue }
            let key = KeyHash.of(hold.details, eventNumber: event.number)
            holds.append((shardNumber, hold.hold.bits, key))
        }
        var read: UInt32 = 0
        for (shard, id, key) in holds { read ^= eventShards[shard].holds.touch(id: id, key: key) }
        keep(read)
    }
}

extension EventShard {
    fileprivate mutating func eventIndexWithoutCopying(_ id: EventID) -> EventIndex? {
        eventIndex(id)
    }
}

/// Keeps the optimiser from dropping the reads that gave this value.
@inline(never) @_optimize(none) private func keep(_: UInt32) {}
