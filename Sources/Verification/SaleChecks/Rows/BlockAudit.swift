import Inventory
import Primitives

/// Checks that neither an order that is booked from facts, nor a block until then, changes what the
/// organizer has made of a seat. An awaited seat isn't on sale, and only its booking or an
/// unblocking ends the wait.
struct BlockAudit {
    private struct Key: Hashable {
        var event: UInt32
        var seat: SeatIndex
    }

    private struct Seat {
        var state = SeatState.available
        var allotment: UInt8 = 0
        var isAwaited = false

        /// The organizer's allotment, or 255 for their block.
        var choice: UInt8 { allotment == 0 && !isAwaited && state == .blocked ? .max : allotment }
    }

    private var seats: [Key: Seat] = [:]
    /// The events with an allotment whose seats go on sale without a command.
    private var releasing: Set<UInt32> = []

    mutating func take(_ changes: RowChanges, _ facts: EntryFacts) -> [Violation] {
        var before: [Key: Seat] = [:]
        var booked: Set<Key> = []
        let stated = changes.holds.filter { facts.statedHolds.contains($0.id) }.map(\.number)
        for change in changes.seats {
            let key = Key(event: change.eventNumber, seat: change.seat)
            before[key] = before[key] ?? seats[key, default: Seat()]
            seats[key, default: Seat()].state = change.after.state
            if change.before.holdNumber == 0, stated.contains(change.after.holdNumber) {
                booked.insert(key)
            }
        }
        for row in changes.features.allotments.seats {
            let key = Key(event: row.eventNumber, seat: row.seat)
            before[key] = before[key] ?? seats[key, default: Seat()]
            seats[key, default: Seat()].allotment = row.allotment
            seats[key, default: Seat()].isAwaited = row.isAwaited
        }
        for row in changes.features.allotments.rows where row.afterClosing != nil {
            releasing.insert(row.eventNumber)
        }
        let named = Set(facts.blocks.flatMap(\.seats))
        let chosen = Set(facts.blocks.filter { $0.isUntilBooked == nil }.flatMap(\.seats))
        let lifted = Set(facts.blocks.filter { $0.target == .available }.flatMap(\.seats))
        return before.compactMap { key, former -> String? in
            let seat = seats[key, default: Seat()]
            var name: String { "\(key.seat) of event \(key.event)" }
            if seat.isAwaited, seat.state == .available { return "\(name) is awaited, and on sale" }
            if seat.isAwaited, booked.contains(key), !named.contains(key.seat) {
                return "\(name) is booked, and still awaited"
            }
            if former.isAwaited, !seat.isAwaited, !lifted.contains(key.seat), stated.isEmpty {
                return "\(name) is neither booked nor unblocked, and no longer awaited"
            }
            let isReleased = releasing.contains(key.event) && 1..<255 ~= former.choice
            guard seat.choice != former.choice, !chosen.contains(key.seat), !isReleased else {
                return nil
            }
            return "\(name) went from \(former) to \(seat), although nobody chose that"
        }.sorted().map { Violation(.termsOfSale, $0) }
    }
}
