import Inventory
import Primitives

// Connects the audits of features (waiting rooms, check-ins at the door, and buyers' wishes for
// seats) to `ShardAudit`, which calls them for each log entry.

/// A hold that an entry created or changed, with its previous row.
struct HoldChange {
    var row: HoldRow
    var former: HoldRow?
}

/// When an event's terms were last changed, and whether it was closed before that.
typealias TermsChange = (at: WallTime, wasClosed: Bool)

/// A shard's rows after an entry, by number. Seats are keyed by their event's number.
struct RowsAfterEntry {
    var events: [UInt32: EventRow]
    var seats: [UInt32: [SeatImage]]
    var holds: [UInt64: HoldRow]
}

/// Audits the rows that features add to a shard. `TermsAudit` covers allotments.
struct FeatureAudits {
    private var queues = QueueAudit()
    private var doors = DoorAudit()
    private var wishes = WishAudit()

    mutating func take(
        _ delta: ShardDelta, _ rows: RowsAfterEntry, _ changed: [UInt32: TermsChange],
        _ holds: [HoldChange], _ facts: EntryFacts, _ terms: TermsAudit
    ) -> [Violation] {
        [
            queues.take(delta, rows.events, changed, holds, facts, terms),
            doors.take(delta.changes, facts, terms),
            wishes.take(delta, rows, holds, facts),
        ].flatMap { (found: [Violation]) in found }
    }

    /// Reports background work that is due at this time, but isn't done.
    func unfinished(at clock: WallTime) -> [Violation] { wishes.unfinished(at: clock) }
}

/// Checks the check-ins at the door: a ticket admits one guest at a time, also after an exchange,
/// and no guest's record disappears.
struct DoorAudit {
    /// By event number and seat.
    private var rows: [[UInt32]: CheckInRow] = [:]
    /// The numbers of the orders that were booked.
    private var booked: Set<UInt64> = []

    mutating func take(_ changes: RowChanges, _ facts: EntryFacts, _ terms: TermsAudit)
        -> [Violation]
    {
        // For each new exchange, how many of the tickets that it gives back were used.
        let exchanges = changes.orders.compactMap { order -> (OrderRow, Int)? in
            guard order.confirmedAt != nil, booked.insert(order.number).inserted,
                facts.level >= .v16, let hold = terms.holds[order.holdNumber]
            else { return nil }
            let leaving = hold.exchangedSeats.filter { !order.seats.contains($0) }
            let arriving = order.seats.count { !hold.exchangedSeats.contains($0) }
            let used = usedCount(leaving, ofOrder: hold.exchangedOrder, order.eventNumber)
            return (order, min(used, arriving))
        }
        return take(changes)
            + exchanges.compactMap { order, used in
                usedCount(order.seats, ofOrder: order.number, order.eventNumber) >= used
                    ? nil : Violation(.oneGuestATicket, "\(order) replaces \(used) used tickets")
            }
    }

    private func usedCount(_ seats: [SeatIndex], ofOrder number: UInt64, _ event: UInt32) -> Int {
        seats.count { seat in
            let row = rows[[event, seat.rawValue]]
            return row?.orderNumber == number && row?.checkIns.contains { $0.scanID != "" } == true
        }
    }

    private mutating func take(_ changes: RowChanges) -> [Violation] {
        changes.features.checkIns.compactMap { row in
            let former = rows.updateValue(row, forKey: [row.eventNumber, row.seat.rawValue])
            // The guest who was inside before, if the seat still belongs to the same order.
            let guest = former?.orderNumber == row.orderNumber ? former?.inside : nil
            // The guest may have gone out, but can't vanish.
            let isGuestOnRecord = row.checkIns.contains {
                $0.at == guest?.at && $0.scanID == guest?.scanID
            }
            // `voids` has the check-ins of cancelled tickets. They stay, even if the seat is sold
            // again.
            let losesVoids = row.voids.count < former?.voids.count ?? 0
            let hasTwoGuests = row.checkIns.count(where: \.isInside) > 1
            let losesGuest = guest != nil && !isGuestOnRecord
            guard hasTwoGuests || losesGuest || losesVoids else { return nil }
            return Violation(.oneGuestATicket, "\(row) follows \(String(describing: former))")
        }
    }
}
