import Inventory
import Primitives
import SeatStore

// How `holdfast state diff` prints and compares the rows of waiting rooms: their settings, the
// buyers' places, and the ranges of numbers that were admitted.

extension RowFormatter {
    /// Shows only the public commitment, because the draw's secret may still have to stay secret.
    func item(_ row: QueueRow) -> Item {
        Item("waiting room").with("event_id", events[row.eventNumber]?.text)
            .with("state", "\(row.state.name)").with("serving", row.serving)
            .with("rate_per_second", row.ratePerSecond).with("active_max", row.activeMax)
            .with("session_seconds", row.sessionSeconds).with("in_draw", row.lobbyCount)
            .with("commitment", row.secret.map { Hex.encode(SHA256.digest($0.bytes).bytes) })
            .with("drawn_at", row.drawnAt).with("credit", row.credit)
            .with("credit_at", row.creditAt).with("turn_time", row.terms?.turnClock.time)
            .with("turn_time_at", row.terms?.turnClock.at)
            .with("rejoin", row.allowsRejoin.map { "\($0)" })
            .with("lobby_closed_at", row.terms?.draw?.closedAt)
            .with("beacon", row.terms?.draw?.beacon.map { "\($0.chain) \($0.round)" })
            .with("beacon_value", row.terms?.draw?.beacon?.value.map { Hex.encode($0.bytes) })
    }

    func item(_ row: QueuePlaceRow) -> Item {
        let ticket = events[row.eventNumber].map { TicketID(beside: $0, bits: row.ticketBits) }
        return Item("place").with("ticket", ticket?.text)
            .with("event_id", events[row.eventNumber]?.text).with("user", Hex.encode(row.user))
    }

    func item(_ row: AdmissionRow) -> Item {
        Item("admission").with("numbers", "\(row.first) to \(row.last)")
            .with("event_id", events[row.eventNumber]?.text).with("until", row.until)
            .with("ordered", row.ordered.map { "\($0)" })
    }
}

extension ShardDifference {
    mutating func compare(_ one: QueueImage, _ other: QueueImage) {
        compare(one.rows, other.rows, by: \.eventNumber) { $0.item($1) }
        compare(one.places, other.places, by: { [$0.eventNumber, $0.place] }) { $0.item($1) }
        compare(one.admissions, other.admissions, by: { [$0.eventNumber, $0.first] }) {
            $0.item($1)
        }
    }
}

// How `holdfast state diff` prints and compares the rows of allotments, which are named sets of
// seats that are kept for certain buyers.

extension RowFormatter {
    func item(_ row: AllotmentRow) -> Item {
        Item("allotment").with("allotment", row.name)
            .with("event_id", events[row.eventNumber]?.text).with("opens_at", row.opensAt)
            .with("closes_at", row.closesAt).with("then", row.afterClosing.map { "\($0)" })
            .with("number", row.number)
    }

    func item(_ row: AllottedSeatRow) -> Item {
        Item("allotted seat").with("seat_ids", names([row.seat], row.eventNumber))
            .with("event_id", events[row.eventNumber]?.text).with("number", row.storedNumber)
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

/// How `holdfast state diff` compares the rows of waiting lists. A wish is a buyer's standing
/// request for seats, and a ballot is the lottery that serves the first wishes.
extension ShardDifference {
    /// Leaves out the draw's secret and the wishes' ids, which may still have to stay secret.
    mutating func compare(_ one: WishRows, _ other: WishRows) {
        compare(one.lists, other.lists, by: \.eventNumber) { formatter, row in
            Item("wish list").with("event_id", formatter.events[row.eventNumber]?.text)
                .with("state", row.state.rawValue).with("offer_seconds", row.offerSeconds)
                .with("entries", row.lot?.entries).with("drawn_at", row.lot?.drawnAt)
                .with("decided", row.lot?.decidedCount).with("lined", row.linedCount)
                .with("search", row.search.map { "\($0)" })
        }
        compare(one.wishes, other.wishes, by: { [$0.eventNumber, $0.place] }) { formatter, row in
            Item("wish").with("wish_id", row.id.redactedText)
                .with("event_id", formatter.events[row.eventNumber]?.text).with("user_id", row.user)
                .with("status", row.status.rawValue).with("pick", "\(row.pick)")
        }
        compare(one.halls, other.halls, by: \.eventNumber) { formatter, row in
            Item("ballot hall").with("event_id", formatter.events[row.eventNumber]?.text)
                .with("free", row.free.reduce(0) { $0 + $1.nonzeroBitCount })
        }
    }
}
