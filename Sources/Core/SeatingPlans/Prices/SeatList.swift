import Inventory
import Primitives

/// The prices and categories that a table gives to the seats of an existing venue. Rows with their
/// seats are read exactly as those of a new venue are, so the same file gives the same seat ids.
struct SeatList {
    /// The most lines with errors to report, because a file for another venue has only such lines.
    private static let errorCountMax = 20

    /// Each seat's price, in the layout's order. Nil if the table lacks the seat.
    private(set) var amounts: [Int64?]
    /// The names of its categories, in the order of the table, and each seat's position in them.
    private(set) var categoryNames: [String] = []
    private(set) var categories: [Int64?]
    private(set) var notes: [String] = []
    private(set) var warnings: [String] = []
    private let layout: Layout
    /// The prices of whole rows and sections, for the seats that no narrower line names.
    private var areas: [AreaList.Width: [Range<Int>: (amount: Int64, category: Int64?)]] = [:]
    private var errors: [PlanError] = []
    /// By the name in lower case.
    private var categoryNumbers: [String: Int64] = [:]

    /// - Parameter columns: texts such as `Level=section`, which may have the roles of
    ///   `PriceColumns` too.
    init(_ bytes: [UInt8], columns: [String], currency: String, layout: Layout) throws(PlanErrors) {
        self.layout = layout
        amounts = Array(repeating: nil, count: layout.seatCount)
        categories = amounts
        let (overrides, chosen) = try Self.parse(columns)
        let text = try FileText(bytes)
        guard !text.isBlank else { throw PlanErrors("the file is empty") }
        guard !text.isJSON else { throw PlanErrors("this is JSON, but prices need a table") }
        let line = try HeaderLine(
            in: text.bytes, overrides: overrides, isPrice: PriceColumns.isPriceName)
        let columns: PriceColumns
        // If the header is faulty, the reader of halls says why, or finds that it has remarks.
        if let header = try? TableHeader(line, needsSeats: false),
            !AreaList.hasRowsWithSeats(header, in: text.bytes, layout)
        {
            columns = try PriceColumns(of: header, chosen: chosen, currency: currency)
            var list = AreaList(of: header, layout)
            try list.requireNoNarrowingColumn(beside: columns)
            line.forEachRecord(in: text.bytes) { record in
                let line = TableLine(record, header)
                guard !line.isEmpty, line.cells != header.cells else { return }
                read(line, columns) { () throws(TableLine.LineError) in try list.area(of: line) }
            }
        } else {
            let table = try TableReader.read(text.bytes, overrides: overrides, keepsLines: true)
            columns = try PriceColumns(of: table.header, chosen: chosen, currency: currency)
            let mayLackSections = table.header.columns[.section] == columns.category
            var list = AreaList(of: table.header, layout)
            if table.lines.contains(where: \.isArea) {
                try list.requireNoNarrowingColumn(beside: columns)
            }
            for placed in table.lines {
                read(placed.line, columns) { () throws(TableLine.LineError) in
                    try placed.isArea
                        ? list.area(of: placed.line, in: placed.section)
                        : layout.area(of: placed, mayLackSections: mayLackSections)
                }
            }
            warnings = table.lines.lazy.compactMap(countWarning).prefix(1).map(\.self)
        }
        guard errors.isEmpty else { throw PlanErrors(errors) }
        for (seats, area) in AreaList.Width.allCases.flatMap({ areas[$0] ?? [:] }) {
            for seat in seats where amounts[seat] == nil {
                (amounts[seat], categories[seat]) = area
            }
        }
        guard amounts.contains(where: { $0 != nil }) else {
            throw PlanErrors("the table has no prices")
        }
        notes = [columns.explanation]
        checkCategoryNames()
    }

    private static func parse(_ texts: [String]) throws(PlanErrors)
        -> ([ColumnOverride], [PriceColumns.Role: ColumnOverride])
    {
        let roles = texts.map { text in
            PriceColumns.Role.allCases.first { text.hasSuffix("=\($0.rawValue)") }
        }
        let overrides = try ColumnOverride.parse(
            zip(texts, roles).map { text, role in
                role.map { "\(text.dropLast($0.rawValue.count))ignore" } ?? text
            })
        let chosen = zip(roles, overrides).compactMap { role, override in
            role.map { ($0, override) }
        }
        return (overrides, Dictionary(chosen) { _, last in last })
    }

    private mutating func read(
        _ line: TableLine, _ columns: PriceColumns,
        area: () throws(TableLine.LineError) -> AreaList.Area
    ) {
        guard errors.count < Self.errorCountMax else { return }
        do throws(TableLine.LineError) {
            let (seats, width) = try area()
            let amount = try columns.amount(in: line)
            let category = number(ofCategory: columns.category.map { line[at: $0] } ?? "")
            for range in seats where width != .seats {
                let former = areas[width, default: [:]].updateValue(
                    (amount, category), forKey: range)
                guard former?.amount ?? amount == amount else {
                    throw line.makeError(
                        width == .row ? .row : .section, "already has another price above")
                }
            }
            for seat in seats.joined() where width == .seats {
                guard amounts[seat] == nil else {
                    throw line.makeError(
                        .seat, "the seat \(layout.seatName(at: seat)) already has a price above")
                }
                (amounts[seat], categories[seat]) = (amount, category)
            }
        } catch {
            errors.append(
                PlanError(location: error.location, value: error.value, message: error.message))
        }
    }

    /// `A,20,45.00` may mean all 20 seats of the row, if that is its length and the others lack a
    /// price.
    private func countWarning(about placed: TableReader.PlacedLine) -> String? {
        guard let count = Int(placed.line[.seat].idText), let row = placed.rows.first,
            let seats = layout.scope(ofPriced: placed.prefix + row)?.seats.first,
            seats.count == count, amounts[seats].contains(nil)
        else { return nil }
        return "line \(placed.line.number) prices only seat \(count) of row \(row); for all its "
            + "seats, write 1-\(count)"
    }

    private mutating func number(ofCategory name: String) -> Int64? {
        guard !name.isEmpty, !name.isMissingValue else { return nil }
        if let known = categoryNumbers[name.lowercased()] { return known }
        categoryNumbers[name.lowercased()] = Int64(categoryNames.count)
        categoryNames.append(name)
        return Int64(categoryNames.count - 1)
    }

    private mutating func checkCategoryNames() {
        let reason =
            categoryNames.count > SeatCategory.countMax
            ? "there are more than \(SeatCategory.countMax) categories"
            : categoryNames.lazy.compactMap(PlanLimits.invalidReason).first.map {
                "a category \($0)"
            }
        guard let reason else { return }
        notes.append("the seats get no categories, because \(reason)")
        categoryNames = []
    }
}

extension TableReader.PlacedLine {
    /// What its seats' ids have before their row.
    fileprivate var prefix: String { section.isEmpty ? "" : "\(section)-" }
}

extension Layout {
    /// - Parameter mayLackSections: whether the table's sections are only categories, which the
    ///   venue's seat ids may lack.
    fileprivate func area(of placed: TableReader.PlacedLine, mayLackSections: Bool)
        throws(TableLine.LineError) -> AreaList.Area
    {
        guard !placed.rows.isEmpty else {
            guard let section = section(lookingLike: placed.section),
                sections[section].rows.contains(where: \.isStanding)
            else {
                throw placed.line.makeError(.section, "isn't a section of standing places here")
            }
            return ([seats(ofSection: section)], .section)
        }
        var found: [Range<Int>] = []
        for row in placed.rows {
            for label in placed.seats.runs.lazy.flatMap(\.labels) {
                let name = "\(row)-\(label)"
                guard
                    let seat = seat(named: placed.prefix + name)
                        ?? (mayLackSections ? seat(named: name) : nil)
                else {
                    throw placed.line.makeError(
                        .seat, "the venue has no seat \(placed.prefix + name)")
                }
                found.append(seat..<seat + 1)
            }
        }
        return (found, .seats)
    }
}
