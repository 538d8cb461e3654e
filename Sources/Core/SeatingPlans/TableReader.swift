import Primitives

/// Reads a seating plan from a table (CSV). Each line is a seat, several seats of a row, or a
/// section of standing places:
///
///     Section,Row,Seat,Standing
///     Stalls,A,1-20,
///     Stalls,B,21,
///     Floor,,,400
///
/// Tables are written by people and by databases, so several helpers watch the lines for signs that
/// the table means something else. They refuse it, or add notes for the user.
struct TableReader {
    /// A line with only a section's name, which applies to the lines below it.
    private struct Heading {
        var line: TableLine
        var isUsed = false
    }

    /// A line and the places that it names. For standing places, it has no rows.
    struct PlacedLine {
        let line: TableLine
        let section: String
        var rows: [String] = []
        var seats = RowDraft()
        /// Whether this is a price list's line for whole rows or a whole section.
        var isArea = false
    }

    /// The result of reading a table.
    struct Table {
        let plan: SeatingPlan
        let header: TableHeader
        let columns: [ColumnReading]
        var notes: [String]
        /// Empty unless the caller has asked for them.
        let lines: [PlacedLine]
    }

    private let header: TableHeader
    /// Whether a line may have no section. That is allowed for a database's column such as
    /// `section_id`, which is empty if the hall has no sections.
    private let mayLackSection: Bool
    private var builder = PlanBuilder()
    /// Limits the work that ranges such as `1-20000` cause.
    private var budget = RangeBudget()
    private var section: PlanBuilder.SectionText?
    private var heading: Heading?
    /// The first spelling of each id, by its `looseForm`.
    private var spellings: [[String]: (text: String, line: Int)] = [:]
    /// The helpers that watch the lines. They look for numbers that may be counts of seats, columns
    /// without a name, ignored columns that separate floors or describe seats, and seats that are
    /// listed once for each price.
    private var loneNumbers: LoneNumbers
    private var unnamed: UnnamedColumns
    private var separating: SeparatingColumns
    private var describing: DescribingColumns
    private var shared: SharedSeats
    /// The first line whose section is empty, and that has no section above it.
    private var lineWithoutSection: Int?
    /// Lines that belong to the section above them.
    private var linesBelow: [Int] = []
    /// Labels that may also be remarks, with their lines.
    private var doubtfulLabels: [String] = []
    private var lines: [PlacedLine] = []

    /// Reads the table. If it is refused, this tries again without the header cells that are only
    /// remarks, such as `120 seats`. All retries in this file happen only after a refusal, so they
    /// never change the seat ids of a table that works.
    static func read(
        _ text: [UInt8], overrides: [ColumnOverride], keepsLines: Bool
    ) throws(PlanErrors) -> Table {
        var line: HeaderLine
        do { line = try HeaderLine(in: text, overrides: overrides) } catch {
            throw error.with(columns: [])
        }
        line.keepsLines = keepsLines
        do { return try read(text, below: line) } catch {
            let remarks = line.remarks(in: text)
            guard !remarks.isEmpty else { throw error }
            return try read(text, below: line.ignoring(remarks))
        }
    }

    private static func read(_ text: [UInt8], below line: HeaderLine) throws(PlanErrors) -> Table {
        let named = try TableHeader(line)
        let missing = MissingValues(in: text, named)
        var header = named.withoutNeedlessSectionKeys(in: text)
        var table: Table
        do { table = try readDroppingDoubtfulColumns(text, header) } catch {
            // If a database's section column has placeholders such as `NULL`, try again, and put
            // those lines into a section without a name.
            guard missing.areInSectionKeys(of: header) else { throw error }
            header.allowsMissingSections = true
            table = try readDroppingDoubtfulColumns(text, header)
            // If the table can be read without doubtful columns such as `section_id`, prefer that
            // reading, because they must not rename the seats of a good table.
            if header.isDoubtful(header.sectionColumn),
                let keyless = try? TableHeader(line.ignoring(header.sectionKeys)),
                let former = try? readDroppingDoubtfulColumns(text, keyless)
            {
                table = former
            }
        }
        table.notes += missing.notes(for: table.header)
        return table
    }

    /// Reads the table, and if that fails, tries without the columns that were chosen only for
    /// their database names.
    private static func readDroppingDoubtfulColumns(
        _ text: [UInt8], _ header: TableHeader
    ) throws(PlanErrors) -> Table {
        do { return try readLines(text, header) } catch {
            for doubtful in header.doubtfulColumnSets {
                let simpler = doubtful.reduce(header) { $0.ignoring($1) }
                // A `seat_count` that doesn't match its line may be the total of a row or a hall,
                // repeated beside each seat. Then it can be dropped. But if every row has only one
                // seat without it, it probably counts seats that aren't listed, so the table stays
                // refused.
                guard var table = try? readLines(text, simpler),
                    !doubtful.contains(.quantity)
                        || table.plan.sections.contains(where: \.hasRowOfSeveralSeats)
                else { continue }
                table.notes += header.losses(without: doubtful)
                return table
            }
            throw SeatCodes.merge(error, in: text, header).with(columns: error.columns ?? [])
        }
    }

    private static func readLines(_ text: [UInt8], _ header: TableHeader) throws(PlanErrors)
        -> Table
    {
        var reader = TableReader(header: header)
        var records = DelimitedText(text, separator: header.source.separator)
        while !reader.isStopped, let record = records.next() {
            guard record.line > header.source.number else { continue }
            reader.read(TableLine(record, header))
        }
        let columns = header.readings(
            filled: Set(reader.unnamed.filled), marking: reader.describing.used)
        // Repair rows and seats that were sorted as text, and then add aisles where numbers jump.
        let order: TextOrder
        do { order = TextOrder(in: try reader.finish()) } catch {
            throw error.with(columns: columns)
        }
        let neighbours = Neighbours(in: order.plan)
        let shared = [reader.shared.note(for: order.plan)].compactMap(\.self)
        return Table(
            plan: neighbours.plan, header: header, columns: columns,
            notes: reader.notes + order.notes + neighbours.notes + shared, lines: reader.lines)
    }

    private mutating func finish() throws(PlanErrors) -> SeatingPlan {
        try unnamed.requireIgnorable()
        // If reading has stopped early, the remaining lines might have resolved these errors.
        if !isStopped {
            endHeading()
            for lineError in loneNumbers.errors where !header.source.keepsLines {
                builder.recordError(
                    lineError.message, value: lineError.value, at: lineError.location)
            }
        }
        return try builder.plan(name: nil)
    }

    private init(header: TableHeader) {
        self.header = header
        mayLackSection = header.isFromDatabase(.section)
        unnamed = UnnamedColumns(of: header)
        separating = SeparatingColumns(of: header)
        describing = DescribingColumns(of: header)
        loneNumbers = LoneNumbers(of: header)
        shared = SharedSeats(of: header)
        if !header.hasSections { builder.repetitionAdvice = "; \(TableLine.sectionAdvice)" }
        if header.overridesCategories {
            builder.repetitionAdvice = "; if the categories are places, name their column Level"
        }
    }

    private var isStopped: Bool { builder.isFull || budget.isSpent }

    private var notes: [String] {
        var notes: [String] = []
        let line = header.source.number
        if line == 0 { notes.append("no line names the columns, so line 1 is read as seats") }
        if line > 1 { notes.append("the column names are in line \(line)") }
        let used = describing.used.map(header.name)
        let ignored = (header.unread + unnamed.filled.map(header.name)).filter {
            !used.contains($0)
        }
        if !ignored.isEmpty { notes.append("ignored columns: \(ignored.joined(separator: ", "))") }
        notes += header.notes + describing.notes
        if let note = loneNumbers.note { notes.append(note) }
        if !doubtfulLabels.isEmpty {
            let shown = doubtfulLabels.prefix(5).joined(separator: ", ")
            let rest = doubtfulLabels.count > 5 ? ", and \(doubtfulLabels.count - 5) more" : ""
            notes.append("read as the name of one seat, not as a remark: \(shown)\(rest)")
        }
        if let lineWithoutSection, section != nil {
            notes.append("line \(lineWithoutSection) has no section, so its section has no name")
        }
        if let first = linesBelow.first {
            notes.append(
                "lines without a section belong to the one above: \(linesBelow.count), from line "
                    + "\(first) on")
        }
        return notes
    }

    private mutating func read(_ line: TableLine) {
        guard !line.isEmpty, line.cells != header.cells else { return }
        unnamed.read(line)
        do throws(TableLine.LineError) {
            try line.requireShape()
            let section = try section(of: line)
            let isHeading = line.hasOnly([.section, .sectionName, .color])
            if header.source.keepsLines, try line.isPricedArea() {
                return lines.append(.init(line: line, section: section.id, isArea: true))
            }
            if isHeading {
                heading = Heading(line: line)
                return
            }
            if let places = try line.standingPlaces() {
                describing.readHall(of: line)
                builder.add(standing: places, to: section, at: line.location(.section))
                if header.source.keepsLines { lines.append(.init(line: line, section: section.id)) }
            } else {
                try addSeats(of: line, to: section)
            }
        } catch {
            builder.recordError(error.message, value: error.value, at: error.location)
        }
    }

    private mutating func addSeats(
        of line: TableLine, to section: PlanBuilder.SectionText
    ) throws(TableLine.LineError) {
        let rows = try line.rows(&budget)
        for row in rows { try requireOneSpelling(of: row, in: [section.id], line, .row) }
        // Tell `loneNumbers` about the line even after an error, so that it doesn't mistake another
        // line for the row's only one.
        var found: SeatCell?
        defer { loneNumbers.read(line, seats: found, rows: rows.map { [section.id, $0] }) }
        let seats = try line.seats(inEachOf: rows, &budget)
        found = seats
        if !header.source.keepsLines {
            try separating.read(
                line, section: section.id, rows: rows, seats: seats.places.seatCount)
        }
        shared.read(line, section: section.id, rows: rows)
        if let label = seats.doubtfulLabel {
            doubtfulLabels.append("\"\(label)\" in line \(line.number)")
        }
        var places = seats.places
        if describing.read(line, section: section.id, rows: rows, seats: places.seatCount) {
            places.markAllAccessible()
        }
        for row in rows {
            builder.add(places, toRow: row, of: section, at: line.location(.seat))
        }
        guard header.source.keepsLines else { return }
        lines.append(PlacedLine(line: line, section: section.id, rows: rows, seats: places))
    }

    /// The section that the line names, or the one above it.
    private mutating func section(
        of line: TableLine
    ) throws(TableLine.LineError) -> PlanBuilder.SectionText {
        let column = header.sectionColumn
        guard header.hasSections, !(header.allowsMissingSections && line[column].isMissingValue)
        else {
            return .init(id: "", color: try line.detail(.color))
        }
        // An empty cell means the section above, if there is one.
        if line[column].isEmpty {
            guard let section else {
                guard mayLackSection else {
                    throw line.makeError(column, "is empty; fill in the section's name")
                }
                lineWithoutSection = lineWithoutSection ?? line.number
                return .init(id: "", color: try line.detail(.color))
            }
            if heading == nil { linesBelow.append(line.number) }
            heading?.isUsed = true
            return section
        }
        endHeading()
        let id = try line.id(column)
        try requireOneSpelling(of: id, in: [], line, column)
        let section = PlanBuilder.SectionText(
            id: id, name: try line.detail(.sectionName), color: try line.detail(.color))
        self.section = PlanBuilder.SectionText(id: id)
        return section
    }

    /// Ends the current heading. It is an error if no line has used it.
    private mutating func endHeading() {
        if let heading, !heading.isUsed {
            let advice = header.hasSections ? "fill in its rows and seats" : TableLine.sectionAdvice
            let lineError = heading.line.makeError(.section, "has no seats; \(advice)")
            builder.recordError(lineError.message, value: lineError.value, at: lineError.location)
        }
        heading = nil
    }

    /// Throws if an id was spelled differently before, because `Block A`, `block a` and `Block A.`
    /// probably mean the same section.
    private mutating func requireOneSpelling(
        of id: String, in parents: [String], _ line: TableLine, _ column: Column
    ) throws(TableLine.LineError) {
        let key = parents + [id.looseForm]
        guard let first = spellings[key] else {
            spellings[key] = (id, line.number)
            return
        }
        guard first.text == id else {
            throw line.makeError(
                column, "is spelled \"\(first.text)\" in line \(first.line); use one spelling")
        }
    }
}

extension PlanSection {
    fileprivate var hasRowOfSeveralSeats: Bool {
        guard case .rows(let rows) = content else { return false }
        return rows.contains { $0.counts.seats > 1 }
    }
}
