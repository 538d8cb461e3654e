/// Examines the columns of a table of seats that aren't used otherwise, such as `Type` or `Remark`.
/// It finds wheelchair places there, and writes notes for the user on what else is lost.
///
/// For example, `wheelchair` beside a single seat marks that seat as accessible. `restricted view`
/// can't be stored, so it leads to a note that buyers aren't told about the view.
struct DescribingColumns {
    private static let columnsMax = 32
    private var columns: [DescribingColumn]
    /// Caches whether each section's id means wheelchair places. Some tables use a price category,
    /// such as "Wheelchair", as the section.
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

    /// Reads a line of standing places. Such a line matters only to a column that names halls,
    /// because a table that mixes several halls gets a note.
    mutating func readHall(of line: TableLine) {
        for index in columns.indices { columns[index].readHall(of: line) }
    }
}

/// The findings for one column that has no role. A trait (`SeatTrait`) is a property of seats that
/// matters to their sale, and a loss is the text that tells the user what ignoring it costs.
private struct DescribingColumn {
    /// Values which say that a seat is for sale, so nothing is lost by ignoring them.
    private static let onSale: Set = ["available", "free", "open", "active", "ok", "frei"]
    /// The most values to search for traits. A column with more different values than this has
    /// names or ids, and each search is costly.
    private static let textsMax = 200

    let name: String
    /// Whether the column has marked a wheelchair place.
    private(set) var hasMarked = false
    private var notes: [String] = []
    let index: Int
    /// The trait, such as a restricted view, that the column's name mentions. `isPlain` means that
    /// the text says nothing else: true for "wheelchair space", and false for "not accessible".
    private let traitOfName: (trait: SeatTrait, isPlain: Bool)?
    /// The losses that already have a note.
    private var losses: Set<String> = []
    /// In a column of prices, the first value in each section, and in each row of seats.
    private var firstValues: [[String]: String] = [:]
    /// A cache of the trait that each value mentions.
    private var mentions: [String: (trait: SeatTrait, isPlain: Bool)?] = [:]
    /// Watches the values that mention no trait.
    private var varying: VaryingColumn

    var allNotes: [String] {
        guard notes.isEmpty, let loss = varying.loss else { return notes }
        return ["\(name.excerpt) isn't read, so \(loss)"]
    }

    init(at index: Int, named name: String) {
        self.index = index
        self.name = name.isEmpty ? "column \(index + 1)" : name
        traitOfName = SeatTrait.mentioned(in: name)
        varying = VaryingColumn(named: name)
    }

    /// Returns whether this column marks the line's seats as wheelchair places.
    mutating func read(_ line: TableLine, section: String, rows: [String], seats: Int) -> Bool {
        let value = cell(of: line)
        // A hall's name says nothing about its seats, even if it is "Main House".
        guard !varying.namesHalls, let (trait, isPlain) = meaning(of: value) else {
            recordDifferences(line, section: section, rows: rows)
            return false
        }
        // If the column `Accessible` has a yes or a list of seats, it has already marked them, so
        // nothing is lost.
        if trait == .wheelchair, AccessibleWords.yesOrNo(line[.accessible]) != false {
            return false
        }
        // In a line with several seats, `Remark: wheelchair` or `Wheelchair: 1` may mean only some
        // of them. `Wheelchair: yes` means all.
        let meansAll = seats == 1 || traitOfName != nil && !value.isDigits
        guard trait == .wheelchair, isPlain, meansAll, line[.accessible].isEmpty else {
            recordLoss(trait.loss, line)
            return false
        }
        if !hasMarked { notes.append("read as a wheelchair place: \(quote(line)), and the like") }
        hasMarked = true
        return true
    }

    mutating func readHall(of line: TableLine) {
        if varying.namesHalls { varying.read(cell(of: line).looseForm, section: "", row: "") }
    }

    /// The trait that a value stands for: one that it mentions itself, or else that of the column's
    /// name.
    private mutating func meaning(of value: String) -> (trait: SeatTrait, isPlain: Bool)? {
        guard !value.isEmpty, !Self.onSale.contains(value.looseForm) else { return nil }
        // Ids and coordinates differ in every line, but only in their digits. So replace those, and
        // the cache stays small.
        let shape = String(value.excerpt.map { $0.isNumber ? "0" : $0 })
        if mentions[shape] == nil, mentions.count < Self.textsMax {
            mentions[shape] = .some(SeatTrait.mentioned(in: shape))
        }
        // The outer optional is the cache's entry, and the inner one is the value's trait.
        if case let own?? = mentions[shape], own.trait != .price { return own }
        guard let traitOfName, traitOfName.trait != .price else { return nil }
        let answer = AccessibleWords.yesOrNo(value)
        // "No" means that the seat lacks the trait. But `Available: no` does matter to a sale.
        guard answer != false || traitOfName.trait == .availability else { return nil }
        return (traitOfName.trait, traitOfName.isPlain && answer == true)
    }

    /// Adds a note if prices or marks differ between seats that will be sold alike.
    private mutating func recordDifferences(_ line: TableLine, section: String, rows: [String]) {
        let value = cell(of: line).looseForm
        guard traitOfName?.trait == .price else {
            varying.read(value, section: section, row: rows.first ?? "")
            // A yes marks these seats as special in an unknown way. `x` or `1` doesn't count,
            // because it may be a part of a numbering.
            if value.count > 1, AccessibleWords.yesOrNo(value) == true {
                recordLoss("these seats are sold like the others; a section sets them apart", line)
            }
            return
        }
        func differs(in scope: [String]) -> Bool {
            if let first = firstValues[scope] { return first != value }
            firstValues[scope] = value
            return false
        }
        if differs(in: [section] + rows.prefix(1)) {
            recordLoss(SeatTrait.price.loss, line)
        } else if differs(in: [section]) {
            recordLoss(
                "the section's rows cost the same; give them their own prices in the event", line)
        }
    }

    private mutating func recordLoss(_ loss: String, _ line: TableLine) {
        if losses.insert(loss).inserted { notes.append("\(quote(line)) isn't read, so \(loss)") }
    }

    private func cell(of line: TableLine) -> String {
        index < line.cells.count ? line.cells[index] : ""
    }

    private func quote(_ line: TableLine) -> String {
        "\(name.excerpt) \"\(cell(of: line).excerpt)\" in line \(line.number)"
    }
}
