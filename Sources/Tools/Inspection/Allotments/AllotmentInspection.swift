import Inventory
import Primitives

extension RowFormatter {
    func item(_ row: AllotmentRow) -> Item {
        Item("allotment").with("allotment", row.name)
            .with("event_id", events[row.eventNumber]?.text).with("opens_at", row.opensAt)
            .with("closes_at", row.closesAt).with("then", row.then.map { "\($0)" })
            .with("number", row.number)
    }

    func item(_ row: AllottedSeatRow) -> Item {
        Item("allotted seat").with("seat_ids", names([row.seat], row.eventNumber))
            .with("event_id", events[row.eventNumber]?.text).with("number", row.allotment)
    }
}

extension ShardDifference {
    mutating func compare(_ one: AllotmentImage, _ other: AllotmentImage) {
        compare(one.rows, other.rows, by: { [$0.eventNumber, UInt32($0.number)] }) { $0.item($1) }
        compare(one.seats, other.seats, by: { [$0.eventNumber, $0.seat.rawValue] }) {
            $0.item($1)
        }
    }
}
