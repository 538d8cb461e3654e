import Inventory
import Primitives

/// Checks that a ticket admits one guest at a time.
struct DoorAudit {
    /// By event number and seat.
    private var rows: [[UInt32]: CheckInRow] = [:]

    mutating func take(_ changes: RowChanges) -> [Violation] {
        changes.features.checkIns.compactMap { row in
            let former = rows.updateValue(row, forKey: [row.eventNumber, row.seat.rawValue])
            let guest = former?.orderNumber == row.orderNumber ? former?.inside : nil
            // The guest may have gone out, but can't vanish.
            let isKnown = row.checkIns.contains { $0.at == guest?.at && $0.scanID == guest?.scanID }
            // A cancelled ticket's guest stays on record, even if the seat is sold again.
            let losesVoids = row.voids.count < former?.voids.count ?? 0
            guard
                row.checkIns.count(where: \.isInside) > 1 || guest != nil && !isKnown || losesVoids
            else { return nil }
            return Violation(.oneGuestATicket, "\(row) follows \(String(describing: former))")
        }
    }
}
