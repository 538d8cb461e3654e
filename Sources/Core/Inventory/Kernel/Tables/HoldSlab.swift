import Primitives

/// A shard's holds, found by id and by key. A hold that may still change has a slot, which is
/// reused once the hold is gone. A hold that can't change any more is packed, and its position is
/// after all slots. Numbers are never reused.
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

    func place(ofID id: HoldID) -> HoldSlot? {
        byID.place(of: id.bits) { place in
            place.position < EndedHolds.firstPlace
                ? records[place].row.id.bits : ended.idBits(at: place)
        }
    }

    func place(ofKey key: UInt128) -> HoldSlot? {
        byKey.place(of: key) { place in
            place.position < EndedHolds.firstPlace
                ? KeyHash.of(records[place].row) : KeyHash.of(ended[place])
        }
    }

    @inline(__always) func touch(id: UInt128, key: UInt128) -> UInt32 {
        byID.touch(id) ^ byKey.touch(key)
    }

    func row(at place: HoldSlot) -> HoldRow {
        place.position < EndedHolds.firstPlace ? records[place].row : ended[place]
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
        name(record.row, key, at: slot)
        return slot
    }

    /// Adds a hold that has ended without an order, later than all others that were added in this
    /// way.
    mutating func insertEnded(_ row: HoldRow, key: UInt128) {
        name(row, key, at: ended.append(row))
    }

    private mutating func name(_ row: HoldRow, _ key: UInt128, at place: HoldSlot) {
        byID.insert(row.id.bits, at: place)
        byKey.insert(key, at: place)
        lastNumber = max(lastNumber, row.number)
    }

    /// Numbers up to this one belonged to holds that are now archived.
    mutating func skip(to number: UInt64) { lastNumber = max(lastNumber, number) }

    /// Packs a hold that has just ended without an order.
    /// - Returns: its new position.
    mutating func pack(_ slot: HoldSlot) -> HoldSlot {
        let row = records[slot].row
        let place = ended.append(row)
        byID.move(row.id.bits, from: slot, to: place)
        byKey.move(KeyHash.of(row), from: slot, to: place)
        vacate(slot)
        return place
    }

    private mutating func vacate(_ slot: HoldSlot) {
        records[slot] = HoldRecord(row: .vacant)
        free.append(slot)
    }

    mutating func remove(_ slot: HoldSlot) {
        unname(records[slot].row, at: slot)
        vacate(slot)
        records.share(Self.vacantChunk, at: slot) { $0.row.number == 0 }
    }

    private static let vacantChunk = ChunkedArray<HoldSlot, _>.chunk(
        repeating: HoldRecord(row: .vacant))

    private mutating func unname(_ row: HoldRow, at place: HoldSlot) {
        byID.remove(row.id.bits, at: place)
        byKey.remove(KeyHash.of(row), at: place)
    }

    /// When the oldest packed hold ended.
    var oldestEnd: WallTime? { ended.oldestEnd }

    /// Removes the packed hold that ended first.
    mutating func removeOldest() -> HoldRow? {
        guard let (place, row) = ended.popFirst() else { return nil }
        unname(row, at: place)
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
