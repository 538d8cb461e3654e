import Primitives

/// A change, and the number of the event that it concerns. The number is zero if the change's order
/// had been purged when the node started.
typealias KeptChange = (row: FeedRow, event: UInt32)

/// A shard's changes for the feed, oldest first. They are packed into about 30 bytes each, because
/// they stay in memory even after their orders have left it. A change's offset stays the same when
/// older changes are removed.
struct PackedChanges: Sendable {
    private struct Piece {
        var writer = ByteWriter()
        /// Where each change begins.
        var starts: [UInt32] = []
    }

    private static let pieceSize = 256

    private var full = Ring<Piece>()
    private var newest = Piece()
    private(set) var offsets = 0..<0

    mutating func append(_ change: KeptChange) {
        if newest.starts.count == Self.pieceSize {
            // Copies the full piece, to free its spare capacity.
            newest.writer = ByteWriter(appendingTo: newest.writer.bytes.map(\.self))
            full.append(newest)
            newest = Piece()
        }
        newest.starts.append(UInt32(newest.writer.count))
        newest.writer.change(change)
        offsets = offsets.lowerBound..<offsets.upperBound + 1
    }

    mutating func removeFirst() {
        offsets.removeFirst()
        // Frees the oldest piece once all of its changes are removed. That is the first of `full`,
        // or `newest` if there is no other.
        guard offsets.lowerBound % Self.pieceSize == 0 else { return }
        if full.popFirst() == nil { newest = Piece() }
    }

    subscript(offset: Int) -> KeptChange {
        read(offset) { reader throws(ByteReaderError) in try reader.change() }
    }

    /// The change's entry, step and time, without the rest.
    func head(at offset: Int) -> (index: LogIndex, step: UInt32, at: WallTime) {
        read(offset) { reader throws(ByteReaderError) in try reader.changeHead() }
    }

    private func read<Value>(
        _ offset: Int, _ body: (inout ByteReader) throws(ByteReaderError) -> Value
    ) -> Value {
        // The piece's position in `full`, counted from the piece that has the oldest change.
        let number = offset / Self.pieceSize - offsets.lowerBound / Self.pieceSize
        let piece = number < full.count ? full[number] : newest
        let start = Int(piece.starts[offset % Self.pieceSize])
        var reader = ByteReader(piece.writer.bytes, range: start..<piece.writer.count)
        do throws(ByteReaderError) {
            return try body(&reader)
        } catch {
            invariantFailure("no change at place \(offset): \(error)")
        }
    }
}

extension ByteWriter {
    fileprivate mutating func change(_ change: KeptChange) {
        let row = change.row
        varint(row.index.rawValue)
        varint(UInt64(row.step))
        signed(row.at.rawValue)
        u8(row.kind.rawValue)
        u8(row.status.rawValue)
        varint(row.orderNumber)
        varint(row.subjectNumber)
        row.seats.withUnsafeBufferPointer { list($0) }
        signed(row.amount)
        signed(row.refunded)
        varint(UInt64(change.event))
    }
}

extension ByteReader {
    fileprivate mutating func changeHead() throws(ByteReaderError) -> (LogIndex, UInt32, WallTime) {
        (LogIndex(try varint()), UInt32(try varint()), WallTime(try signed()))
    }

    fileprivate mutating func change() throws(ByteReaderError) -> KeptChange {
        let (index, step, time) = try changeHead()
        guard let kind = FeedKind(rawValue: try u8()), let status = OrderStatus(rawValue: try u8())
        else { invariantFailure("change \(step) of entry \(index) has no kind") }
        let row = FeedRow(
            index: index, step: step, at: time, kind: kind, orderNumber: try varint(),
            subjectNumber: try varint(), status: status, seats: try list(), amount: try signed(),
            refunded: try signed())
        return (row, UInt32(try varint()))
    }
}
