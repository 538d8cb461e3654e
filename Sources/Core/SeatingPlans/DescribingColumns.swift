/// Looks through the columns that a table doesn't need. It finds wheelchair places there, and says
/// what else a sale loses without them.
struct DescribingColumns {
    private static let columnsMax = 32
    private var columns: [DescribingColumn]
    /// By a section's id: whether it is a word for wheelchair places, as a category may be.
    private var accessibleSections: [String: Bool] = [:]

    init(of header: TableHeader) {
        columns = header.cells.indices.filter { !header.columns.values.contains($0) }
            .filter { !header.source.ignored.contains($0) }
            .prefix(Self.columnsMax).map { DescribingColumn(at: $0, named: header.cells[$0]) }
    }

    var notes: [String] { columns.flatMap(\.allNotes) }

    /// The indexes of the columns in which wheelchair places were found.
    var used: [Int] { columns.filter(\.hasMarked).map(\.index) }

    /// Returns whether the line's seats are wheelchair places.
    mutating func read(_ line: TableLine, section: String, rows: [String], seats: Int) -> Bool {
        if accessibleSections[section] == nil {
            let meaning = SeatTrait.mentioned(in: section)
            accessibleSections[section] = meaning?.trait == .wheelchair && meaning?.isPlain == true
        }
        var isAccessible = accessibleSections[section] == true && line[.accessible].isEmpty
        for index in columns.indices {
            if columns[index].read(line, section: section, rows: rows, seats: seats) {
                isAccessible = true
            }
        }
        return isAccessible
    }

    /// Standing places have no traits, but they may be in another hall.
    mutating func readHall(of line: TableLine) {
        for index in columns.indices { columns[index].readHall(of: line) }
    }
}

private struct DescribingColumn {
    private static let onSale: Set = ["available", "free", "open", "active", "ok", "frei"]
    /// A column with more different texts than this has names or keys, which are costly to search.
    private static let textsMax = 200

    let name: String
    private(set) var hasMarked = false
    private var notes: [String] = []
    let index: Int
    private let subject: (trait: SeatTrait, isPlain: Bool)?
    private var losses: Set<String> = []
    /// The first value in each section, and in each row.
    private var firstValues: [[String]: String] = [:]
    private var mentions: [String: (trait: SeatTrait, isPlain: Bool)?] = [:]
    private var varying: VaryingColumn

    var allNotes: [String] {
        guard notes.isEmpty, let loss = varying.loss else { return notes }
        return ["\(name.excerpt) isn't read, so \(loss)"]
    }

    init(at index: Int, named name: String) {
        self.index = index
        self.name = name.isEmpty ? "column \(index + 1)" : name
        subject = SeatTrait.mentioned(in: name)
        varying = VaryingColumn(named: name)
    }

    mutating func read(_ line: TableLine, section: String, rows: [String], seats: Int) -> Bool {
        let value = cell(of: line)
        // A hall's name says nothing about its seats, even if it is "Main House".
        guard !varying.namesHalls, let (trait, isPlain) = meaning(of: value) else {
            compare(line, section: section, rows: rows)
            return false
        }
        // The column that is made for wheelchair places has the last word.
        if trait == .wheelchair, AccessibleWords.answer(line[.accessible]) != false { return false }
        // Beside several seats, a remark or a number may mean only some of them.
        let meansAll = seats == 1 || subject != nil && !value.isDigits
        guard trait == .wheelchair, isPlain, meansAll, line[.accessible].isEmpty else {
            note(trait.loss, line)
            return false
        }
        if !hasMarked { notes.append("read as a wheelchair place: \(quote(line)), and the like") }
        hasMarked = true
        return true
    }

    mutating func readHall(of line: TableLine) {
        if varying.namesHalls { varying.read(cell(of: line).look, section: "", row: "") }
    }

    private mutating func meaning(of value: String) -> (trait: SeatTrait, isPlain: Bool)? {
        guard !value.isEmpty, !Self.onSale.contains(value.look) else { return nil }
        // Ids and coordinates differ in every line, but not in their letters.
        let shape = String(value.excerpt.map { $0.isNumber ? "0" : $0 })
        if mentions[shape] == nil, mentions.count < Self.textsMax {
            mentions[shape] = .some(SeatTrait.mentioned(in: shape))
        }
        if case let own?? = mentions[shape], own.trait != .price { return own }
        guard let subject, subject.trait != .price else { return nil }
        let answer = AccessibleWords.answer(value)
        guard answer != false || subject.trait == .availability else { return nil }
        return (subject.trait, subject.isPlain && answer == true)
    }

    /// Notes prices and marks that differ between seats which are sold alike.
    private mutating func compare(_ line: TableLine, section: String, rows: [String]) {
        let value = cell(of: line).look
        guard subject?.trait == .price else {
            varying.read(value, section: section, row: rows.first ?? "")
            // A lone letter or digit may be part of a numbering.
            if value.count > 1, AccessibleWords.answer(value) == true {
                note("these seats are sold like the others; a section sets them apart", line)
            }
            return
        }
        func differs(in place: [String]) -> Bool {
            if let first = firstValues[place] { return first != value }
            firstValues[place] = value
            return false
        }
        if differs(in: [section] + rows.prefix(1)) {
            note(SeatTrait.price.loss, line)
        } else if differs(in: [section]) {
            note("the section's rows cost the same; give them their own prices in the event", line)
        }
    }

    private mutating func note(_ loss: String, _ line: TableLine) {
        if losses.insert(loss).inserted { notes.append("\(quote(line)) isn't read, so \(loss)") }
    }

    private func cell(of line: TableLine) -> String {
        index < line.cells.count ? line.cells[index] : ""
    }

    private func quote(_ line: TableLine) -> String {
        "\(name.excerpt) \"\(cell(of: line).excerpt)\" in line \(line.number)"
    }
}
