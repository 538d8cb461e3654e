import Primitives

// Checks that the seats of a new layout have unique names. A seat's name is its row's *prefix* (the
// ids of its section and row), a dash and its label. Ids and labels may contain dashes, so
// different rows can clash. For example, seat `B-2` of row `A` has the same name as seat `2` of row
// `A-B`.

/// A row whose seats are a range, so that their names differ only in the number at the end.
private struct NumberedRow {
    let first: UInt32
    let last: UInt32
    /// The row's first seat.
    let start: UInt32

    func seat(numbered number: UInt32) -> UInt32 { start + (number - first) }
}

/// A seat's name, or the beginning of one. It is hashed in one go with a secret of this process, so
/// that nobody can make names collide.
struct SeatPrefix: Hashable {
    let bytes: [UInt8]
    func hash(into hasher: inout Hasher) { bytes.withUnsafeBytes { hasher.combine(bytes: $0) } }
}

extension Layout {
    /// Checks that each seat can be requested by name: no name is longer than any id may be, and no
    /// two are the same. Ranges are checked as a whole, because one can have a million seats.
    func checkSeatNames() throws(LayoutError) {
        let ranges = try numberedRows()
        if let seat = ranges.values.lazy.compactMap(Self.repetition).min() { throw repeated(seat) }
        var seen: [SeatPrefix: UInt32] = [:]
        for entry in rows {
            guard case .labels(let labels) = seats(of: entry) else { continue }
            var name = entry.prefix + [UInt8(ascii: "-")]
            let labelStart = name.count
            for (position, label) in labels.enumerated() {
                let seat = entry.start + UInt32(position)
                name.removeSubrange(labelStart...)
                name.appendUTF8(of: label)
                try checkLength(name.count, of: seat)
                let other =
                    seen.updateValue(seat, forKey: SeatPrefix(bytes: name))
                    ?? Self.seat(named: name, ranges)
                if let other { throw repeated(max(seat, other)) }
            }
        }
    }

    /// The rows that are ranges, by their prefix, each list by rising first number.
    private func numberedRows() throws(LayoutError) -> [SeatPrefix: [NumberedRow]] {
        var ranges: [SeatPrefix: [NumberedRow]] = [:]
        for entry in rows {
            guard case .range(let first, let last) = seats(of: entry) else { continue }
            let row = NumberedRow(first: first, last: last, start: entry.start)
            let digits = String(last).utf8.count
            try checkLength(entry.prefix.count + 1 + digits, of: row.seat(numbered: last))
            ranges[SeatPrefix(bytes: entry.prefix), default: []].append(row)
        }
        return ranges.mapValues { rows in rows.sorted { $0.first < $1.first } }
    }

    /// The later of two seats that have the same number in rows with the same prefix.
    private static func repetition(_ rows: [NumberedRow]) -> UInt32? {
        for (lower, higher) in zip(rows, rows.dropFirst()) where higher.first <= lower.last {
            return max(lower.seat(numbered: higher.first), higher.start)
        }
        return nil
    }

    /// The seat of a range that has this name, if any. Only the last dash can come before its
    /// number, because numbers contain none.
    private static func seat(named name: [UInt8], _ ranges: [SeatPrefix: [NumberedRow]]) -> UInt32?
    {
        guard !ranges.isEmpty, let dash = name.lastIndex(of: UInt8(ascii: "-")),
            let number = name[(dash + 1)...].withUnsafeBufferPointer({
                UInt32(canonicalDecimal: $0)
            }), let rows = ranges[SeatPrefix(bytes: Array(name[..<dash]))]
        else { return nil }
        // The last range that doesn't begin after the number.
        let index = rows.partitionIndex { $0.first > number } - 1
        guard index >= 0, number <= rows[index].last else { return nil }
        return rows[index].seat(numbered: number)
    }

    private func checkLength(_ count: Int, of seat: UInt32) throws(LayoutError) {
        guard count > Self.textBytesMax else { return }
        throw LayoutError(field: field(of: SeatIndex(seat)), kind: .longSeat)
    }

    private func repeated(_ seat: UInt32) -> LayoutError {
        let seat = SeatIndex(seat)
        return LayoutError(field: field(of: seat), kind: .repeatedSeat(name: seatName(seat)))
    }
}
