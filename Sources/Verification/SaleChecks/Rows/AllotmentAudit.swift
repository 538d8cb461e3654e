import Inventory
import Primitives

/// Checks the sale's rules for allotments, which are seats that are set aside under a name, for
/// example for a presale. A buyer may take such a seat only by naming its allotment, with the right
/// code if it has one.
///
/// The audit sees only the state after each log entry, and one entry may hold seats and also change
/// their allotment. So the checks let anything pass that the current entry has changed.
struct AllotmentAudit {
    private struct Seat: Hashable {
        var eventNumber: UInt32
        var seat: SeatIndex
    }

    /// Each event's allotments, by event number.
    private var rows: [UInt32: [AllotmentRow]] = [:]
    /// Allotments that the current entry changed, possibly after a hold on their seats.
    private var changed: [AllotmentRow] = []
    /// The number of the allotment that each allotted seat belongs to.
    private var seats: [Seat: UInt8] = [:]
    /// Seats that the current entry moved into or out of an allotment.
    private var moved: Set<Seat> = []

    mutating func record(_ changes: RowChanges) {
        moved = []
        changed = changes.features.allotments.rows
        for row in changed {
            rows[row.eventNumber, default: []].removeAll { $0.number == row.number }
            rows[row.eventNumber, default: []].append(row)
        }
        for row in changes.features.allotments.seats {
            let seat = Seat(eventNumber: row.eventNumber, seat: row.seat)
            moved.insert(seat)
            // No hold can name the allotment 255.
            seats[seat] = row.isPublic ? nil : row.isAwaited ? .max : row.allotment
        }
    }

    /// Returns the seats that these changes move into or out of an allotment without a cause. The
    /// only cause without an organizer's command is that the seat's allotment has closed, and is
    /// set to go on general sale then. Call it before `record`.
    func unreleased(_ changes: RowChanges, at clock: WallTime) -> [AllottedSeatRow] {
        changes.features.allotments.seats.filter { row in
            let number = seats[Seat(eventNumber: row.eventNumber, seat: row.seat)]
            let oldAndNewRows = (rows[row.eventNumber] ?? []) + changes.features.allotments.rows
            return !oldAndNewRows.contains {
                guard let closesAt = $0.closesAt, closesAt <= clock else { return false }
                return $0.eventNumber == row.eventNumber && $0.number == number
                    && $0.afterClosing == .public
            }
        }
    }

    /// Whether the seat belongs to an allotment, or did before the current entry.
    func isKept(_ change: SeatChange) -> Bool {
        let seat = Seat(eventNumber: change.eventNumber, seat: change.seat)
        return seats[seat] != nil || moved.contains(seat)
    }

    /// Returns when the hold's allotment opens. Nil if the event's own opening applies, because the
    /// allotment has no time of its own or none of the hold's seats.
    func opening(of hold: HoldRow, _ number: UInt8?) -> WallTime? {
        guard let row = row(number ?? 0, of: hold) else { return nil }
        let heldSeats = hold.firstSeats.map { Seat(eventNumber: hold.eventNumber, seat: $0) }
        // If this entry has changed the allotment or its seats, the opening that applied is
        // unknown. Time zero then lets any hold pass.
        if changed.contains(row) || heldSeats.contains(where: moved.contains) { return .zero }
        return heldSeats.contains { seats[$0] == row.number } ? row.opensAt : nil
    }

    /// Whether the seats belong to an allotment that has a code or its own opening time. If the
    /// current entry has changed the allotment or the seats, the doubt counts as yes.
    func haveOwnAccess(_ seats: [SeatIndex], to hold: HoldRow, _ number: UInt8) -> Bool {
        guard let row = row(number, of: hold) else { return false }
        let hasOwnAccess =
            row.code != nil || row.opensAt != nil
            || changed.contains { $0.eventNumber == hold.eventNumber }
        return hasOwnAccess
            && seats.allSatisfy { seat in
                let seatKey = Seat(eventNumber: hold.eventNumber, seat: seat)
                return self.seats[seatKey] == number || moved.contains(seatKey)
            }
    }

    /// Checks that a new hold takes no seat of another allotment than its own (`terms.pool`). `key`
    /// is the allotment's name and the code that the buyer gave. Seats that the buyer already had
    /// before an exchange are exempt.
    func check(
        _ hold: HoldRow, _ terms: HoldTermsRow?, _ key: AllotmentKey?,
        _ expect: (Bool, String) -> Void
    ) {
        let number = terms?.pool ?? 0
        for seat in hold.requestedSeats where terms?.exchangedSeats.contains(seat) != true {
            let seatKey = Seat(eventNumber: hold.eventNumber, seat: seat)
            let isForOthers = if let keptFor = seats[seatKey] { keptFor != number } else { false }
            expect(!isForOthers || moved.contains(seatKey), "\(seat) is kept for others")
        }
        // The buyer's code must match, unless this entry has changed the allotment.
        guard let key else { return }
        let row = rows[hold.eventNumber]?.first { $0.name == key.name }
        let codeMatches = row?.code?.mayBeTyped(as: key.code ?? "") ?? true
        expect(codeMatches || changed.contains { $0 == row }, "\(key) is not \(row as Any)")
    }

    private func row(_ number: UInt8, of hold: HoldRow) -> AllotmentRow? {
        number == 0 ? nil : rows[hold.eventNumber]?.first { $0.number == number }
    }
}

extension String {
    /// Case, spaces and hyphens don't count. The audit only judges codes in ASCII.
    fileprivate func mayBeTyped(as typed: String) -> Bool {
        let plain = [self, typed].map { $0.lowercased().filter { $0 != " " && $0 != "-" } }
        return plain[0] == plain[1] || !(self + typed).allSatisfy(\.isASCII)
    }
}
