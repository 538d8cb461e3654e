import Primitives

// Chooses accessible seats, such as wheelchair places, for buyers who ask for them, and keeps the
// seats beside them free for companions while other seats are left. `rows` are ranges of row
// indices that the buyer accepts, and `pool` is the set of seats that they may take from.
// They accept only seats whose price is in `band`.

extension EventState {
    /// Finds adjacent seats with as many accessible ones as the buyer asks for. Without a number,
    /// that is at least one and as many as possible. If there are none and the seats may be apart,
    /// returns the first free accessible seats, and the ordinary seats closest to the first one.
    mutating func accessibleSeats(
        _ pick: SeatPick, in rows: [Range<Int>], for pool: UInt8, _ layout: Layout
    ) -> [SeatIndex]? {
        // `count` seats are needed in all, and ideally `wanted` of them are accessible.
        let count = Int(pick.quantity)
        let wanted = Int(pick.accessibleCount ?? pick.quantity)
        let accepted = (pick.accessibleCount == nil ? 1 : wanted)...wanted
        var best: (accessible: Int, first: Int)?
        let band = content?.band(for: pick)
        for row in layout.accessibleRows where rows.containsRow(row) {
            let found = neighbours(
                count, with: accepted, inRow: row, for: pool, within: band, layout)
            if let found, found.accessible > best?.accessible ?? 0 { best = found }
            if best?.accessible == wanted { break }
        }
        if let first = best?.first { return (first..<first + count).map { SeatIndex(UInt32($0)) } }
        // No row has enough adjacent seats, so the seats have to be apart.
        guard !pick.isTogether else { return nil }
        let seats = Array(
            freeAccessibleSeats(in: rows, for: pool, within: band, layout).prefix(wanted))
        guard seats.count == wanted else { return nil }
        guard count > wanted else { return seats }
        let index = indexOfVacancies(for: pool, within: band)
        return vacancies[index].closest(count - wanted, to: seats[0], in: rows).map { seats + $0 }
    }

    /// The free accessible seats in these rows, in the layout's order.
    func freeAccessibleSeats(
        in rows: [Range<Int>], for pool: UInt8, within band: PriceBand?, _ layout: Layout
    ) -> some Sequence<SeatIndex> {
        layout.accessibleRows.lazy.filter { rows.containsRow($0) }
            .flatMap { row in
                layout.seats(ofRow: row).lazy.filter { layout.isAccessible($0, inRow: row) }
            }
            .map { SeatIndex(UInt32($0)) }
            .filter { isFree($0, for: pool, within: band) }
    }

    private func isFree(_ seat: SeatIndex, for pool: UInt8, within band: PriceBand?) -> Bool {
        guard isFree(seat, for: pool) else { return false }
        guard let band, let content else { return true }
        return band.contains(seat, of: content)
    }

    /// Finds the `count` adjacent free seats in the row that include the most accessible seats,
    /// within the accepted numbers.
    private func neighbours(
        _ count: Int, with accepted: ClosedRange<Int>, inRow row: Int, for pool: UInt8,
        within band: PriceBand?, _ layout: Layout
    ) -> (accessible: Int, first: Int)? {
        var best: (accessible: Int, first: Int)?
        // Slides a window of at most `count` seats along the row. It begins at `first`, has
        // `accessible` accessible seats, and starts anew after a taken seat or an aisle.
        var first = layout.seats(ofRow: row).lowerBound
        var accessible = 0
        for seat in layout.seats(ofRow: row) {
            let isFree = isFree(SeatIndex(UInt32(seat)), for: pool, within: band)
            // `aisle` returns the first seat between its bounds that has an aisle before it, or
            // else the upper bound.
            let isAfterAisle = layout.aisle(inRow: row, after: seat - 1, before: seat + 1) == seat
            if !isFree || isAfterAisle && seat > first {
                first = isFree ? seat : seat + 1
                accessible = 0
            }
            guard isFree else { continue }
            accessible += layout.isAccessible(seat, inRow: row) ? 1 : 0
            if seat - first == count {
                accessible -= layout.isAccessible(first, inRow: row) ? 1 : 0
                first += 1
            }
            if seat - first == count - 1, accepted ~= accessible, accessible > best?.accessible ?? 0
            {
                best = (accessible, first)
            }
        }
        return best
    }
}

/// A companion's seat is an ordinary seat right beside a free accessible one, with no aisle between
/// them. `vacancies` has the event's indexes of free seats. One that `sparesCompanions` counts
/// these seats as taken, and `seats(for:in:pool:_:)` tries it first.
extension EventState {
    mutating func spareCompanions(inVacancies index: Int, _ layout: Layout) {
        vacancies[index].sparesCompanions = true
        for row in layout.accessibleRows {
            updateAvailability(layout.seats(ofRow: row), ofRow: row, inVacancies: index, layout)
        }
    }

    /// Updates a seat and its two neighbours, which may have become companions' seats or stopped
    /// being so. Not inlined, so that halls without accessible seats don't pay for it.
    @inline(never)
    mutating func updateCompanions(around seat: SeatIndex, inVacancies index: Int) {
        guard let layout = content?.layout else { return }
        let row = layout.row(of: seat)
        let middle = Int(seat.rawValue)
        let seats = (middle - 1..<middle + 2).clamped(to: layout.seats(ofRow: row))
        updateAvailability(seats, ofRow: row, inVacancies: index, layout)
    }

    private mutating func updateAvailability(
        _ seats: Range<Int>, ofRow row: Int, inVacancies vacancyIndex: Int, _ layout: Layout
    ) {
        let pool = vacancies[vacancyIndex].pool
        let all = layout.seats(ofRow: row)
        for seat in seats {
            func isBesideFreeAccessible(_ other: Int) -> Bool {
                let (left, right) = (min(seat, other), max(seat, other))
                return all.contains(other) && layout.isAccessible(other, inRow: row)
                    && isFree(SeatIndex(UInt32(other)), for: pool)
                    && layout.aisle(inRow: row, after: left, before: right + 1) > right
            }
            let index = SeatIndex(UInt32(seat))
            let isOpen =
                isFree(index, for: pool) && !isBesideFreeAccessible(seat - 1)
                && !isBesideFreeAccessible(seat + 1)
            vacancies[vacancyIndex].set(index, isFree: isOpen)
        }
    }
}

extension [Range<Int>] {
    /// Whether one of the ranges contains the row. Uses binary search, because the ranges are
    /// sorted and there may be thousands.
    fileprivate func containsRow(_ row: Int) -> Bool {
        let index = partitionIndex { $0.upperBound > row }
        return index < count && self[index].contains(row)
    }
}
