import Inventory
import Primitives

// Combines the cursors of several webhook senders (*standbys*), so that the one that takes over
// skips what the others have delivered. A cursor is a position in the feed `GET /changes`. It
// includes a *history*, which is a number that changes with each restore.

/// The parts of a cursor of `GET /changes`, as `FeedCursor` writes them.
private struct CursorParts {
    var bytes: [UInt8]
    let position: FeedPosition

    static let historyRange = 1..<5

    var history: ArraySlice<UInt8> { bytes[Self.historyRange] }

    init?(_ text: String?) {
        guard let text, let bytes = Base32.decode(text.utf8) else { return nil }
        var reader = ByteReader(bytes)
        // The format's version, the history, and then the position.
        guard (try? reader.u8()) == 4, (try? reader.u32()) != nil, let index = try? reader.u64(),
            let shard = try? reader.u8(), let step = try? reader.u32()
        else { return nil }
        self.bytes = bytes
        position = FeedPosition(index: LogIndex(index), shard: ShardID(shard), step: step)
    }
}

/// A sender's cursor stands for a range of the feed that the receiver has accepted.
extension ChangeCursor {
    /// False if a restore lies between the two. A cursor at the feed's beginning fits any history.
    func sharesHistory(with other: ChangeCursor) -> Bool {
        guard let own = CursorParts(end), let other = CursorParts(other.end) else { return true }
        return own.history == other.history
    }

    /// The same range with a new end.
    func advanced(to end: String) -> ChangeCursor {
        guard let start else { return .after(end) }
        return .between(sharesHistory(with: .after(end)) ? start : Self.earlier(start, end), end)
    }

    /// Where to go on after a restore to this moment. Nil for the feed's beginning.
    func resumption(afterRestoreTo moment: String) -> String? {
        end.map { Self.earlier($0, moment) }
    }

    /// The earlier of two positions, in the history of `new`.
    private static func earlier(_ old: String, _ new: String) -> String {
        guard var result = CursorParts(old), let parts = CursorParts(new),
            result.position < parts.position
        else { return new }
        result.bytes[CursorParts.historyRange] = parts.history
        return Base32.encode(result.bytes)
    }

    /// Joins the ranges of several senders, and returns the earliest part that has no hole.
    ///
    /// If one sender has delivered the changes up to 40, and another has begun at 30 and is at 50,
    /// both go on at 50. If the other has begun at 45, both go on at 40.
    func merged(with others: [ChangeCursor]) -> ChangeCursor {
        let all = [self] + others
        let reference = all.first { $0.end != nil } ?? self
        let ranges = all.filter(reference.sharesHistory)
            .compactMap { cursor in cursor.range.map { (cursor: cursor, range: $0) } }
            .sorted { $0.range.lowerBound < $1.range.lowerBound }
        guard var result = ranges.first else { return self }
        for (cursor, range) in ranges where range.lowerBound <= result.range.upperBound {
            guard range.upperBound > result.range.upperBound, let end = cursor.end else { continue }
            result = (result.cursor.advanced(to: end), result.range.lowerBound...range.upperBound)
        }
        return result.cursor
    }

    /// Nil if the sender hasn't begun.
    private var range: ClosedRange<FeedPosition>? {
        let beginning = FeedPosition(index: .zero, shard: ShardID(0), step: 0)
        if case .first = self { return beginning...beginning }
        guard let last = CursorParts(end)?.position,
            let first = start == nil ? beginning : CursorParts(start)?.position, first <= last
        else { return nil }
        return first...last
    }
}
