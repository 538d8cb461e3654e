import Inventory
import Primitives

/// Finds the seats of each line in a price list that has no rows with their seats. A line names a
/// section, some of its rows, or a seat by its whole id:
///
///     Section,Row,Price      seat_id,Price
///     Stalls,,45.00          Stalls-A-7,20.00
///     Stalls,A,60.00
struct AreaList {
    /// Some seats, and how narrowly the line names them. A row's price wins over its section's.
    typealias Area = (seats: [Range<Int>], isWholeSection: Bool)

    private let header: TableHeader
    private let layout: Layout
    /// By the loose form of their ids and names.
    private var sections: [String: Set<Int>] = [:]
    /// By the loose form of their ids: each section's row with that id.
    private var rows: [String: [Int: Range<Int>]] = [:]
    private var sectionAbove: Int?
    private var budget = RangeBudget()

    /// Nil if the table has rows with their seats, as the file of a hall does.
    init?(of header: TableHeader, in text: [UInt8], _ layout: Layout) {
        if let seat = header.columns[.seat], header.columns[.row] != nil {
            guard Column.letters(of: header.cells[seat]) == "seatid" else { return nil }
            var first: String?
            header.source.forEachRecord(in: text) {
                first = first ?? TableLine($0, header).text(.seat)
            }
            guard layout.seat(named: first ?? "") != nil else { return nil }
        }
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

    mutating func area(of line: TableLine) throws(TableLine.LineError) -> Area {
        try line.requireShape()
        if header.columns[.seat] != nil {
            let name = line[.seat]
            guard
                let seat = layout.seat(named: name)
                    ?? layout.seat(named: "\(line[header.sectionColumn])-\(name)")
            else {
                throw line.makeError(
                    .seat, "is no seat's id, such as \(layout.seatName(at: 0)); add a column Row")
            }
            return ([seat..<seat + 1], false)
        }
        let section = try section(of: line)
        guard line.text(.row) != nil else {
            guard let section, line.text(header.sectionColumn) != nil else {
                throw line.makeError(.section, "names no section, row or seat")
            }
            return ([layout.seats(ofSection: section)], true)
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
        return (seats, false)
    }

    /// An empty cell means the section above. Nil if the table has no sections.
    private mutating func section(of line: TableLine) throws(TableLine.LineError) -> Int? {
        guard let name = line.text(header.sectionColumn)?.idText else { return sectionAbove }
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
