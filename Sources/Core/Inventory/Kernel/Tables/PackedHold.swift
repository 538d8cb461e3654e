import Primitives

// The encoding in which `EndedHolds` keeps a hold in memory. It is never written to a file. A
// typical hold takes 84 bytes, with two seats, a UUID as its key and a user of 16 characters.

extension ByteWriter {
    /// A hold that has ended without an order.
    mutating func hold(_ row: HoldRow) {
        guard let endedAt = row.endedAt, row.orderNumber == nil else {
            invariantFailure("INV-48: hold \(row.number) may still change")
        }
        u128(row.id.bits)
        i64(endedAt.rawValue)
        u8(row.id.group.rawValue)
        u8(row.id.shard.rawValue)
        u8(row.status.rawValue)
        u8(row.extensions)
        varint(row.number)
        varint(UInt64(row.eventNumber))
        signed(row.createdAt.rawValue &- endedAt.rawValue)
        signed(row.expiresAt.rawValue &- endedAt.rawValue)
        signed(row.amount)
        // Zero stands for no requested time, so the others are stored plus one.
        varint(row.requestedTTLSeconds.map { UInt64($0) + 1 } ?? 0)
        row.withStrings { user, key in
            bytes(user)
            self.key(key)
        }
        row.withSeats { requestedSeats, seats in
            list(requestedSeats)
            // A flag says whether a second list follows. Most holds have the seats they asked for.
            if seats.elementsEqual(requestedSeats) {
                u8(0)
            } else {
                u8(1)
                list(seats)
            }
        }
        varint(UInt64(row.amendments.count))
        for amendment in row.amendments {
            u128(amendment.keyHash)
            u128(amendment.bodyHash)
        }
    }

    /// Writes an idempotency key. Most clients use UUIDs, which take only 16 bytes this way.
    private mutating func key(_ text: UnsafeRawBufferPointer) {
        if let number = UInt128(uuid: text) {
            u8(1)
            u128(number)
        } else {
            u8(0)
            bytes(text)
        }
    }

    /// For numbers of either sign that are usually near zero (zigzag).
    mutating func signed(_ value: Int64) {
        varint(UInt64(bitPattern: value << 1 ^ value >> 63))
    }

    mutating func list(_ seats: UnsafeBufferPointer<SeatIndex>) {
        varint(UInt64(seats.count))
        for seat in seats { varint(UInt64(seat.rawValue)) }
    }
}

extension ByteReader {
    /// Reads what `ByteWriter.hold` wrote.
    mutating func hold() throws(ByteReaderError) -> HoldRow {
        let bits = try u128()
        let endedAt = try i64()
        let (group, shard) = (GroupID(try u8()), ShardID(try u8()))
        let status: HoldStatus = try u8() == HoldStatus.released.rawValue ? .released : .expired
        let extensions = try u8()
        let number = try varint()
        let eventNumber = UInt32(truncatingIfNeeded: try varint())
        let createdAt = endedAt &+ (try signed())
        let expiresAt = endedAt &+ (try signed())
        let amount = try signed()
        let ttl = try varint()
        let user = try string(max: .max)
        let key = try key()
        let requestedSeats = try list()
        let seats = try u8() == 0 ? requestedSeats : try list()
        var amendments: [AmendmentRecord] = []
        for _ in 0..<(try varint()) {
            amendments.append(AmendmentRecord(keyHash: try u128(), bodyHash: try u128()))
        }
        return HoldRow(
            number: number, id: HoldID(group: group, shard: shard, bits: bits),
            eventNumber: eventNumber, user: user, key: key, requestedSeats: requestedSeats,
            seats: seats, requestedTTLSeconds: ttl == 0 ? nil : UInt32(truncatingIfNeeded: ttl - 1),
            status: status, createdAt: WallTime(createdAt), expiresAt: WallTime(expiresAt),
            endedAt: WallTime(endedAt), extensions: extensions, amount: amount, orderNumber: nil,
            amendments: amendments)
    }

    /// Reads only the time when the hold ended.
    mutating func holdEnd() throws(ByteReaderError) -> WallTime {
        _ = try u128()
        return WallTime(try i64())
    }

    private mutating func key() throws(ByteReaderError) -> String {
        try u8() == 1 ? try u128().uuidText : try string(max: .max)
    }

    mutating func signed() throws(ByteReaderError) -> Int64 {
        let value = try varint()
        return Int64(bitPattern: value >> 1 ^ (0 &- value & 1))
    }

    mutating func list() throws(ByteReaderError) -> [SeatIndex] {
        let count = try varint()
        var seats: [SeatIndex] = []
        seats.reserveCapacity(Int(count))
        for _ in 0..<count {
            seats.append(SeatIndex(UInt32(truncatingIfNeeded: try varint())))
        }
        return seats
    }
}
