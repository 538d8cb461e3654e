import Inventory
import Primitives

/// Finds the rows in which two nodes' copies of one shard differ, table by table, for `holdfast
/// state diff`. A shard is the part of the state that one SQLite file holds.
struct ShardDifference {
    /// Rows that are not equal, or that one of the two lacks.
    private(set) var rows: [StateDifference.Row] = []
    private let first: RowFormatter
    private let second: RowFormatter

    init(
        _ one: ShardImage, _ other: ShardImage, _ seats: SeatNames
    ) {
        first = RowFormatter(one, seats)
        second = RowFormatter(other, seats)
        compare(one.events, other.events, by: \.number) { $0.item($1) }
        compareSeats(one, other)
        compare(one.holds, other.holds, by: \.id) { $0.item($1) }
        compare(one.orders, other.orders, by: \.id) { $0.item($1) }
        compare(one.payments, other.payments, by: \.id) { $0.item($1) }
        compare(one.refunds, other.refunds, by: \.id) { $0.item($1) }
        compare(one.holdPrices, other.holdPrices, by: \.holdNumber) { $0.item($1) }
        compare(one.feed, other.feed, by: { "\($0.index) \($0.step)" }) { $0.item($1) }
        compare(one.features.queues, other.features.queues)
        compare(one.features.allotments, other.features.allotments)
        compare(one.features.wishes, other.features.wishes)
        compare(
            one.features.eventLogs, other.features.eventLogs,
            by: { [UInt64($0.eventNumber), $0.number] }
        ) { _, row in
            Item("log entry").with("number", row.number).with("type", row.action.rawValue)
                .with("key", row.owner).with("at", row.at)
        }
        compare(one.features.keys, other.features.keys, by: \.content.id) { _, row in
            Item("key").with("key_id", row.content.id.text).with("name", row.content.name)
                .with("role", row.content.role).with("organization", row.content.organization)
                .with("event_id", row.content.event?.text)
        }
        compare(
            one.features.checkIns, other.features.checkIns,
            by: { [$0.eventNumber, $0.seat.rawValue] }
        ) { _, row in
            Item("admission").with("seat_no", row.seat.rawValue).with("order_no", row.orderNumber)
                .with("admitted_at", row.inside?.at).with("gate", row.inside?.gate)
                .with("last_void_at", row.voids.last?.at)
        }
        compare(
            one.features.drawings, other.features.drawings,
            by: { [$0.venue.bits, $0.hash, UInt128($0.number)] }
        ) { _, row in
            Item("drawing").with("venue_id", row.venue.text).with("part", row.number)
        }
        compare(one.terms.holds, other.terms.holds, by: \.holdNumber) { $0.item($1) }
        compare(one.venues, other.venues, by: \.content.venue) { _, row in
            Item("venue").with("venue_id", row.content.venue.text).with("name", row.content.name)
                .with("owner", row.content.owner).with("created_at", row.createdAt)
                .with("time_zone", row.content.timeZone).with("address", row.content.address)
        }
        compare(one.features.shops, other.features.shops, by: \.organization) { _, row in
            Item("shop").with("organization", row.organization).with("name", row.name)
                .with("digest", row.digest)
        }
        if one.level != other.level {
            func item(_ level: FeatureLevel?) -> Item {
                Item("agreement").with("feature_level", level?.rawValue)
            }
            recordDifference(item(one.level), item(other.level), idCount: 0)
        }
        if one.retired != other.retired {
            recordDifference(first.item(one.retired), second.item(other.retired), idCount: 0)
        }
    }

    mutating func compare<Row: Equatable, Key: Hashable>(
        _ one: [Row], _ other: [Row], by key: (Row) -> Key, _ item: (RowFormatter, Row) -> Item
    ) {
        var rest = Dictionary(other.map { (key($0), $0) }) { $1 }
        for row in one {
            let match = rest.removeValue(forKey: key(row))
            if match != row { recordDifference(item(first, row), match.map { item(second, $0) }) }
        }
        for row in other where rest[key(row)] != nil { recordDifference(nil, item(second, row)) }
    }

    private mutating func compareSeats(_ one: ShardImage, _ other: ShardImage) {
        for (seats, others) in zip(one.seats, other.seats) {
            for (index, (image, match)) in zip(seats.images, others.images).enumerated()
            where image != match {
                let seat = SeatIndex(UInt32(index))
                recordDifference(
                    first.item(image, of: seat, seats.eventNumber),
                    second.item(match, of: seat, others.eventNumber), idCount: 2)
            }
        }
    }

    /// Records a row that differs. Nil stands for a node that lacks the row.
    /// - Parameter idCount: how many of the first fields identify the row.
    private mutating func recordDifference(_ one: Item?, _ other: Item?, idCount: Int = 1) {
        guard let name = (one ?? other)?.name(fields: idCount) else { return }
        rows.append(
            StateDifference.Row(
                name: name, first: one?.differing(from: other ?? name),
                second: other?.differing(from: one ?? name)))
    }
}
