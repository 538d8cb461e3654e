import Inventory
import NodeCore
import Primitives

// Cursors for paging through lists. A cursor, such as a response's `next_cursor`, encodes the
// position of a page's last element in Base32. Clients only send it back.

/// Writes and reads the cursors of one list. A cursor's first byte is `number`, so that one list
/// rejects another's cursors, and so that the encoding can change later.
struct CursorFormat {
    let number: UInt8

    func text(_ write: (inout ByteWriter) -> Void) -> String {
        var writer = ByteWriter(capacity: 27)
        writer.u8(number)
        write(&writer)
        return Base32.encode(writer.bytes)
    }

    /// Nil for any text that this API didn't write.
    func position<Position>(
        _ text: String, _ read: (inout ByteReader) throws(ByteReaderError) -> Position
    ) -> Position? {
        guard let bytes = Base32.decode(text.utf8) else { return nil }
        var reader = ByteReader(bytes)
        guard (try? reader.u8()) == number, let position = try? read(&reader),
            (try? reader.requireEnd()) != nil
        else { return nil }
        return position
    }

    /// A position in a list that is sorted by time and id.
    func text<Kind>(_ time: WallTime, _ id: ResourceID<Kind>) -> String {
        text { writer in
            writer.i64(time.rawValue)
            writer.u8(id.group.rawValue)
            writer.u8(id.shard.rawValue)
            writer.u128(id.bits)
        }
    }

    /// Reads a cursor that `text(_:_:)` has written.
    func timeAndID<Kind>(_ text: String) -> (time: WallTime, id: ResourceID<Kind>)? {
        position(text) { reader throws(ByteReaderError) in
            let time = WallTime(try reader.i64())
            let (group, shard) = (GroupID(try reader.u8()), ShardID(try reader.u8()))
            return (time, ResourceID(group: group, shard: shard, bits: try reader.u128()))
        }
    }
}

enum EventCursor {
    private static let form = CursorFormat(number: 1)

    static func text(_ position: EventPosition) -> String {
        form.text(position.startsAt, position.event)
    }

    static func position(_ text: String) -> EventPosition? {
        form.timeAndID(text).map { EventPosition(startsAt: $0.time, event: $0.id) }
    }
}

enum OrderCursor {
    private static let form = CursorFormat(number: 2)

    static func text(_ position: OrderPosition) -> String {
        form.text(position.createdAt, position.order)
    }

    static func position(_ text: String) -> OrderPosition? {
        form.timeAndID(text).map { OrderPosition(createdAt: $0.time, order: $0.id) }
    }
}

/// A position in an event's live holds, which is a hold's number.
enum HoldCursor {
    private static let form = CursorFormat(number: 14)

    static func text(_ number: UInt64) -> String { form.text { $0.u64(number) } }

    static func number(_ text: String) -> UInt64? {
        form.position(text) { reader throws(ByteReaderError) in try reader.u64() }
    }
}

/// A position as one number, usually how many elements to skip. Several lists use it.
enum OffsetCursor {
    private static let form = CursorFormat(number: 3)

    static func text(skipped: Int) -> String { form.text { $0.i64(Int64(skipped)) } }

    static func skipped(_ text: String) -> Int? {
        form.position(text) { reader throws(ByteReaderError) in try reader.i64() }
            .flatMap { $0 < 0 ? nil : Int($0) }
    }
}

/// A position in the feed of changes. If several clusters (groups) share an address, every group
/// but the first appends its number, because a group would skip changes if it took another group's
/// cursor for its own.
enum FeedCursor {
    private static let form = CursorFormat(number: 4)

    static func text(_ cursor: FeedReaderPosition, in group: GroupID) -> String {
        form.text { writer in
            writer.u32(cursor.history.rawValue)
            writer.u64(cursor.position.index.rawValue)
            writer.u8(cursor.position.shard.rawValue)
            writer.u32(cursor.position.step)
            if group != .first { writer.u8(group.rawValue) }
        }
    }

    static func position(_ text: String, in group: GroupID) -> FeedReaderPosition? {
        let cursor = form.position(text) { reader throws(ByteReaderError) -> FeedReaderPosition? in
            let history = HistoryID(try reader.u32())
            let position = FeedPosition(
                index: LogIndex(try reader.u64()), shard: ShardID(try reader.u8()),
                step: try reader.u32())
            if group != .first, try reader.u8() != group.rawValue { return nil }
            return FeedReaderPosition(history: history, position: position)
        }.flatMap(\.self)
        // Reject an index that no log reaches, because the feed adds 1 to it, which could overflow.
        return cursor.flatMap { $0.position.index.rawValue <= Int64.max ? $0 : nil }
    }
}
