import Inventory
import NodeCore
import Primitives

// `next_cursor`: the position of a page's last element. Clients only send it back.

/// Writes and reads such positions. The number identifies the list, and allows for other
/// encodings.
struct CursorForm {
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

    func place<Kind>(_ text: String) -> (time: WallTime, id: ResourceID<Kind>)? {
        position(text) { reader throws(ByteReaderError) in
            let time = WallTime(try reader.i64())
            let (group, shard) = (GroupID(try reader.u8()), ShardID(try reader.u8()))
            return (time, ResourceID(group: group, shard: shard, bits: try reader.u128()))
        }
    }
}

enum EventCursor {
    private static let form = CursorForm(number: 1)

    static func text(_ position: EventPosition) -> String {
        form.text(position.startsAt, position.event)
    }

    static func position(_ text: String) -> EventPosition? {
        form.place(text).map { EventPosition(startsAt: $0.time, event: $0.id) }
    }
}

enum OrderCursor {
    private static let form = CursorForm(number: 2)

    static func text(_ position: OrderPosition) -> String {
        form.text(position.createdAt, position.order)
    }

    static func position(_ text: String) -> OrderPosition? {
        form.place(text).map { OrderPosition(createdAt: $0.time, order: $0.id) }
    }
}

/// The number of a hold.
enum HoldCursor {
    private static let form = CursorForm(number: 14)

    static func text(_ number: UInt64) -> String { form.text { $0.u64(number) } }

    static func number(_ text: String) -> UInt64? {
        form.position(text) { reader throws(ByteReaderError) in try reader.u64() }
    }
}

/// A position among an event's orders.
enum EventOrderCursor {
    private static let form = CursorForm(number: 3)

    static func text(skipped: Int) -> String { form.text { $0.i64(Int64(skipped)) } }

    static func skipped(_ text: String) -> Int? {
        form.position(text) { reader throws(ByteReaderError) in try reader.i64() }
            .flatMap { $0 < 0 ? nil : Int($0) }
    }
}

/// A position in a group's feed of changes. Every group but the first appends its number, because
/// another group would skip changes if it took the cursor for its own.
enum FeedCursor {
    private static let form = CursorForm(number: 4)

    static func text(_ place: FeedPlace, in group: GroupID) -> String {
        form.text { writer in
            writer.u32(place.history.rawValue)
            writer.u64(place.position.index.rawValue)
            writer.u8(place.position.shard.rawValue)
            writer.u32(place.position.step)
            if group != .first { writer.u8(group.rawValue) }
        }
    }

    static func place(_ text: String, in group: GroupID) -> FeedPlace? {
        let place = form.position(text) { reader throws(ByteReaderError) -> FeedPlace? in
            let history = HistoryID(try reader.u32())
            let position = FeedPosition(
                index: LogIndex(try reader.u64()), shard: ShardID(try reader.u8()),
                step: try reader.u32())
            if group != .first, try reader.u8() != group.rawValue { return nil }
            return FeedPlace(history: history, position: position)
        }.flatMap(\.self)
        // No log gets that far, and the feed computes the next index.
        return place.flatMap { $0.position.index.rawValue <= Int64.max ? $0 : nil }
    }
}
