import Primitives

/// Holds that have ended without an order. They are kept for a while, so that a repeated request
/// gets the same answer. They never change, and a busy hour leaves millions. So they are packed one
/// after the other, in the order in which they ended. They are stored in pieces, and a piece is
/// freed once all of its holds are forgotten.
struct EndedHolds: Sendable {
    /// The position of the first packed hold. Positions below it are the slots of `HoldSlab`, so
    /// one index can find both kinds of holds. The highest position is never used.
    static let firstPosition = 1 << 31

    // A position counts *words* of four bytes, in a ring of pieces. For example, the hold at byte
    // 40 of piece 2 has the position `firstPosition + 2 * pieceWords + 10`.
    private static let wordBytes = 4
    private static let pieceWords = 1 << 14
    private static let pieceCountMax = firstPosition / pieceWords
    /// No hold begins after this. The last hold of a piece may extend beyond it.
    private static let pieceBytes = (pieceWords - 1) * wordBytes
    private static let holdBytesTypical = 128

    /// All pieces except the newest.
    private var full = Ring<[UInt8]>(capacity: pieceCountMax - 1)
    private var newest = ByteWriter()
    /// The oldest piece's number in the ring.
    private var oldestPiece = 0
    /// Where the oldest hold begins in the oldest piece.
    private var start = 0
    /// When the oldest hold ended.
    private(set) var oldestEnd: WallTime?

    /// The memory that they use, in whole pieces.
    var bytes: Int { full.count * Self.pieceBytes + newest.count }

    /// Adds a hold, which must not have ended before the others.
    /// - Returns: its position, which never changes.
    mutating func append(_ hold: HoldRow) -> HoldSlot {
        if newest.count >= Self.pieceBytes {
            let hasSpace = full.offer(newest.bytes)
            invariant(hasSpace, "INV-48: more ended holds than places")
            newest = ByteWriter()
        }
        let offset = newest.count
        if offset == 0 { newest.reserve(Self.pieceBytes + Self.holdBytesTypical) }
        newest.hold(hold)
        while newest.count % Self.wordBytes != 0 { newest.u8(0) }
        if oldestEnd == nil { oldestEnd = hold.endedAt }
        return makeSlot(piece: oldestPiece + full.count, offset)
    }

    private func makeSlot(piece: Int, _ offset: Int) -> HoldSlot {
        HoldSlot(
            position: Self.firstPosition + (piece % Self.pieceCountMax) * Self.pieceWords
                + offset / Self.wordBytes)
    }

    subscript(slot: HoldSlot) -> HoldRow {
        read(slot) { reader throws(ByteReaderError) in try reader.hold() }
    }

    /// The bits of the hold's id, without its group and shard.
    func idBits(at slot: HoldSlot) -> UInt128 {
        read(slot) { reader throws(ByteReaderError) in try reader.u128() }
    }

    /// Removes and returns the hold that ended first.
    mutating func popFirst() -> (slot: HoldSlot, hold: HoldRow)? {
        guard oldestEnd != nil else { return nil }
        let slot = makeSlot(piece: oldestPiece, start)
        let (hold, end) = read(slot) { reader throws(ByteReaderError) in
            (try reader.hold(), reader.offset)
        }
        // The next hold begins at the next whole word.
        start = (end + Self.wordBytes - 1) / Self.wordBytes * Self.wordBytes
        if let oldest = full.first, start == oldest.count {
            _ = full.popFirst()
            oldestPiece = (oldestPiece + 1) % Self.pieceCountMax
            start = 0
        }
        if full.isEmpty, start == newest.count {
            newest.removeAll()
            start = 0
            oldestEnd = nil
        } else {
            oldestEnd = read(self.makeSlot(piece: oldestPiece, start)) {
                reader throws(ByteReaderError) in try reader.holdEnd()
            }
        }
        return (slot, hold)
    }

    private func read<Value>(
        _ slot: HoldSlot, _ body: (inout ByteReader) throws(ByteReaderError) -> Value
    ) -> Value {
        let (piece, word) = (slot.position - Self.firstPosition).quotientAndRemainder(
            dividingBy: Self.pieceWords)
        let piecesAfterOldest = (piece - oldestPiece + Self.pieceCountMax) % Self.pieceCountMax
        let bytes = piecesAfterOldest < full.count ? full[piecesAfterOldest] : newest.bytes
        var reader = ByteReader(bytes, range: word * Self.wordBytes..<bytes.count)
        do throws(ByteReaderError) {
            return try body(&reader)
        } catch {
            invariantFailure("INV-48: no ended hold at place \(slot): \(error)")
        }
    }
}
