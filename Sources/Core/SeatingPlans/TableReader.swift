import Primitives

/// Reads a table. Each line is a seat, several seats of a row, or a section of standing places.
struct TableReader {
    /// A line with only a section's name, which applies to the lines below it.
    private struct Heading {
        var line: TableLine
        var isUsed = false
    }

    private let header: TableHeader
    /// A database leaves the key empty if the hall has no sections.
    private let mayLackSection: Bool
    private var builder = PlanBuilder()
    private var budget = RangeBudget()
    private var section: PlanBuilder.SectionText?
    private var heading: Heading?
    /// The first spelling of each id, by its `look`.
    private var spellings: [[String]: (text: String, line: Int)] = [:]
    private var loneNumbers: LoneNumbers
    private var unnamed: UnnamedColumns
    private var separating: SeparatingColumns
    private var describing: DescribingColumns
    /// Lines that belong to the section above them.
    private var linesBelow: [Int] = []
    /// Labels that may also be remarks, with their lines.
    private var doubtfulLabels: [String] = []

    static func read(_ text: [UInt8]) throws(PlanFaults) -> (plan: SeatingPlan, notes: [String]) {
        let header = try TableHeader.find(in: text).withoutNeedlessKeys(in: text)
        do { return try read(text, header) } catch {
            for doubtful in header.doubtfulColumns {
                let simpler = doubtful.reduce(header) { $0.ignoring($1) }
                // A joined table repeats the `seat_count` of a row or a hall beside each seat. If
                // every row has only one seat, the count is probably the row's missing seats.
                guard let (plan, notes) = try? read(text, simpler),
                    !doubtful.contains(.quantity) || plan.sections.contains(where: \.hasNeighbours)
                else { continue }
                return (plan, notes + header.losses(without: doubtful))
            }
            throw error
        }
    }

    private static func read(
        _ text: [UInt8], _ header: TableHeader
    ) throws(PlanFaults) -> (plan: SeatingPlan, notes: [String]) {
        var reader = TableReader(header: header)
        var records = DelimitedText(text, separator: reader.header.separator)
        while !reader.isStopped, let record = records.next() {
            guard record.line > reader.header.line else { continue }
            reader.read(TableLine(record, reader.header))
        }
        try reader.unnamed.requireIgnorable()
        // The lines that weren't read might have resolved these.
        if !reader.isStopped {
            reader.endHeading()
            for fault in reader.loneNumbers.faults {
                reader.builder.complain(fault.message, value: fault.value, at: fault.place)
            }
        }
        let order = TextOrder(in: try reader.builder.plan(name: nil))
        let neighbours = Neighbours(in: order.plan)
        return (neighbours.plan, reader.notes + order.notes + neighbours.notes)
    }

    private init(header: TableHeader) {
        self.header = header
        mayLackSection = header.isFromDatabase(.section)
        unnamed = UnnamedColumns(of: header)
        separating = SeparatingColumns(of: header)
        describing = DescribingColumns(of: header)
        loneNumbers = LoneNumbers(of: header)
        if !header.hasSections { builder.repetitionAdvice = "; \(TableLine.sectionAdvice)" }
        if header.overridesCategories {
            builder.repetitionAdvice = "; if the categories are places, name their column Level"
        }
    }

    private var isStopped: Bool { builder.isFull || budget.isSpent }

    private var notes: [String] {
        var notes: [String] = []
        if header.line > 1 { notes.append("the column names are in line \(header.line)") }
        let used = describing.used
        let ignored = (header.unread + unnamed.names).filter { !used.contains($0) }
        if !ignored.isEmpty { notes.append("ignored columns: \(ignored.joined(separator: ", "))") }
        notes += header.notes + describing.notes
        if let note = loneNumbers.note { notes.append(note) }
        if !doubtfulLabels.isEmpty {
            let shown = doubtfulLabels.prefix(5).joined(separator: ", ")
            let rest = doubtfulLabels.count > 5 ? ", and \(doubtfulLabels.count - 5) more" : ""
            notes.append("read as the name of one seat, not as a remark: \(shown)\(rest)")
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
        do throws(TableLine.Fault) {
            try line.requireShape()
            let section = try section(of: line)
            guard !line.hasOnly([.section, .sectionName, .color]) else {
                heading = Heading(line: line)
                return
            }
            if let places = try line.standingPlaces() {
                describing.readHall(of: line)
                builder.add(standing: places, to: section, at: line.place(.section))
            } else {
                try addSeats(of: line, to: section)
            }
        } catch {
            builder.complain(error.message, value: error.value, at: error.place)
        }
    }

    private mutating func addSeats(
        of line: TableLine, to section: PlanBuilder.SectionText
    ) throws(TableLine.Fault) {
        let names = try line.rows(&budget)
        for row in names { try requireOneSpelling(of: row, in: [section.id], line, .row) }
        // A line with a fault is still a line of its rows.
        var found: SeatCell?
        defer { loneNumbers.read(line, seats: found, rows: names.map { [section.id, $0] }) }
        let seats = try line.seats(inEachOf: names, &budget)
        found = seats
        try separating.read(line, section: section.id, rows: names, seats: seats.places.seatCount)
        if let label = seats.doubtful {
            doubtfulLabels.append("\"\(label)\" in line \(line.number)")
        }
        var places = seats.places
        if describing.read(line, section: section.id, rows: names, seats: places.seatCount) {
            places.markAllAccessible()
        }
        for row in names {
            builder.add(places, toRow: row, of: section, at: line.place(.seat))
        }
    }

    /// The section that the line names, or the one above it.
    private mutating func section(
        of line: TableLine
    ) throws(TableLine.Fault) -> PlanBuilder.SectionText {
        let column = header.columns[.section] == nil ? Column.sectionName : .section
        guard header.columns[column] != nil else {
            return .init(id: "", color: try line.detail(.color))
        }
        guard !line[column].isEmpty else {
            guard let section else {
                if mayLackSection { return .init(id: "", color: try line.detail(.color)) }
                throw line.fault(column, "is empty; fill in the section's name")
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

    /// A line with only a section's name has a meaning only if lines without a section follow.
    private mutating func endHeading() {
        if let heading, !heading.isUsed {
            let advice = header.hasSections ? "fill in its rows and seats" : TableLine.sectionAdvice
            let fault = heading.line.fault(.section, "has no seats; \(advice)")
            builder.complain(fault.message, value: fault.value, at: fault.place)
        }
        heading = nil
    }

    /// `Block A`, `block a` and `Block A.` probably mean the same section.
    private mutating func requireOneSpelling(
        of id: String, in parents: [String], _ line: TableLine, _ column: Column
    ) throws(TableLine.Fault) {
        let key = parents + [id.look]
        guard let first = spellings[key] else {
            spellings[key] = (id, line.number)
            return
        }
        guard first.text == id else {
            throw line.fault(
                column, "is spelled \"\(first.text)\" in line \(first.line); use one spelling")
        }
    }
}

extension PlanSection {
    fileprivate var hasNeighbours: Bool {
        guard case .rows(let rows) = content else { return false }
        return rows.contains { $0.counts.seats > 1 }
    }
}
