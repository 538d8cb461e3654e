import Primitives

/// Special properties of a seat in a row.
package struct SeatMarks: OptionSet, Hashable, Sendable {
    package let rawValue: UInt8
    package init(rawValue: UInt8) { self.rawValue = rawValue }

    /// There is an aisle before the seat, so the seats on its two sides are not neighbours.
    package static let aisleBefore = SeatMarks(rawValue: 1)
    /// The seat is only chosen for buyers who ask for an accessible one.
    package static let accessible = SeatMarks(rawValue: 2)
    static let all: SeatMarks = [.aisleBefore, .accessible]
}

// Rows by their index in `rows`, and their seats as numbers, for searches for neighbouring seats.

extension Layout {
    func seats(ofRow row: Int) -> Range<Int> {
        Int(rows[row].start)..<(row + 1 < rows.count ? Int(rows[row + 1].start) : seatCount)
    }

    func isStanding(_ row: Int) -> Bool { rows[row].isStanding }

    /// Whether its encoding uses the later version.
    var hasMarks: Bool { rows.contains { $0.isStanding || !$0.marks.isEmpty } }

    func isAccessible(_ seat: Int, inRow row: Int) -> Bool {
        !rows[row].marks.isEmpty
            && rows[row].marks[seat - Int(rows[row].start)].contains(.accessible)
    }

    /// The first seat after `first` that has an aisle before it, or `end` if there is none.
    func aisle(inRow row: Int, after first: Int, before end: Int) -> Int {
        guard !rows[row].marks.isEmpty, first < end else { return end }
        let start = Int(rows[row].start)
        return (first + 1..<end).first { rows[row].marks[$0 - start].contains(.aisleBefore) } ?? end
    }

    /// The index of the section whose id looks like this one. Nil if there is none.
    package func section(lookingLike id: String) -> Int? {
        sectionsByID[SeatPrefix(bytes: Array(id.utf8))]
            ?? sectionsByAppearance[SeatPrefix(bytes: id.look)]?.first
    }
}
