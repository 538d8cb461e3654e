import Inventory
import Primitives

/// Finds the seats of a price list's line that has no row with its seats. Such a line names a
/// section, some of its rows, or a seat by its whole id:
///
///     Section,Row,Price      seat_id,Price
///     Stalls,,45.00          Stalls-A-7,20.00
///     Stalls,A,60.00
struct AreaList {
    /// How a line names its seats. A narrower line's price wins.
    enum Width: CaseIterable { case seats, row, section }
    typealias Area = (seats: [Range<Int>], width: Width)

    private let header: TableHeader
    private let layout: Layout
    /// By the loose form of their ids and names.
    private var sections: [String: Set<Int>] = [:]
    /// By the loose form of their ids: each section's row with that id.
    private var rows: [String: [Int: Range<Int>]] = [:]
    private var sectionAbove: Int?
    private var budget = RangeBudget()

    /// Whether the table has rows with their seats, as the file of a hall does.
    static func hasRowsWithSeats(_ header: TableHeader, in text: [UInt8], _ layout: Layout) -> Bool
    {
        guard let seat = header.columns[.seat], header.columns[.row] != nil else { return false }
        var first: String?
        header.source.forEachRecord(in: text) { first = first ?? TableLine($0, header).text(.seat) }
        guard let first else { return false }
        return Column.letters(of: header.cells[seat]) != "seatid"
            || layout.seat(named: first) == nil
    }

    init(of header: TableHeader, _ layout: Layout) {
        (self.header, self.layout) = (header, layout)
        for (index, section) in layout.sections.enumerated() {
            for name in [section.id, section.name] {
                sections[name.looseForm, default: []].insert(index)
            }
            for (row, number) in zip(section.rows, layout.rows(ofSection: index)) {
                rows[row.id.looseForm, default: [:]][index] = layout.seats(ofRow: number)
            }
        }
    }

    /// Refuses a column such as `Last seat` or `From row`. If it were left unread, a line for a few
    /// seats would price their whole row or section.
    func requireNoNarrowingColumn(beside columns: PriceColumns) throws(PlanErrors) {
        let read = Set(header.columns.values).union(header.source.ignored)
            .union([columns.price, columns.category].compactMap(\.self))
        for (index, name) in header.cells.enumerated() where !read.contains(index) {
            let words = name.plainWords
            let namesPlaces = words.compactMap(Column.named).contains {
                [.row, .seat].contains($0.column) && $0.rank < .ambiguous
            }
            let ends = SeatWords.from.union(SeatWords.to).union(SeatWords.last)
            guard namesPlaces || words.count == 1 && ends.contains(words[0]) else { continue }
            throw PlanErrors(
                "may name some of a line's seats; write them like 1-20 in a column Seat, or A-F in "
                    + "a column Row, or remove this column", value: name,
                at: header.source.location)
        }
    }

    /// - Parameter known: the line's section, if the reader of halls has found it.
    mutating func area(of line: TableLine, in known: String? = nil) throws(TableLine.LineError)
        -> Area
    {
        try line.requireShape()
        if let name = line.text(.seat) {
            guard
                let seat = layout.seat(named: name)
                    ?? layout.seat(named: "\(line[header.sectionColumn])-\(name)")
            else {
                throw line.makeError(
                    .seat, "is no seat's id, such as \(layout.seatName(at: 0)); add a column Row")
            }
            return ([seat..<seat + 1], .seats)
        }
        let section = try section(of: line, known)
        guard line.text(.row) != nil else {
            guard let section, line.text(header.sectionColumn) != nil else {
                throw line.makeError(.section, "names no section, row or seat")
            }
            return ([layout.seats(ofSection: section)], .section)
        }
        let seats = try line.rows(&budget).map { row throws(TableLine.LineError) in
            let found = rows[row.looseForm] ?? [:]
            if let section, let seats = found[section] { return seats }
            if section == nil, found.count == 1, let seats = found.first?.value { return seats }
            throw line.makeError(
                .row,
                section == nil && !found.isEmpty
                    ? "is in several sections; add a column Section" : "the venue has no such row")
        }
        return (seats, .row)
    }

    /// An empty cell means the section above. Nil if the table has no sections.
    private mutating func section(of line: TableLine, _ known: String?)
        throws(TableLine.LineError) -> Int?
    {
        guard known != "" else { return nil }
        guard let name = known ?? line.text(header.sectionColumn)?.idText else {
            return sectionAbove
        }
        let found = layout.section(lookingLike: name).map { [$0] } ?? sections[name.looseForm] ?? []
        guard found.count == 1 else {
            throw line.makeError(
                header.sectionColumn,
                found.isEmpty ? "the venue has no such section" : "may be several sections")
        }
        sectionAbove = found.first
        return sectionAbove
    }
}

extension Layout {
    func seat(named name: String) -> Int? {
        (index(ofSeat: name) ?? seat(lookingLike: name)).map { Int($0.rawValue) }
    }
}
