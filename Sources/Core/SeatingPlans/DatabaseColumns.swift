// Decides whether to use the columns of a table that was exported from a database.
//
// A name such as `section_id` or `ga_capacity` only suggests a meaning, because the table wasn't
// written for this reader. Such a column is called *doubtful*. Earlier versions of Holdfast ignored
// these columns. So one of them may add what the table would lose without it, but it must not
// rename the seats of a good table, or get it refused.
//
// For example, a table has the columns `section_id`, `Level`, `Row` and `Seat`. If each level has
// one `section_id`, the ids add nothing, and the levels are the sections. If row A of one level
// appears under two ids, the ids are needed to tell its seats apart, and they are the sections.

extension TableHeader {
    /// The same header, but without its doubtful section column if the seats can be told apart
    /// without it.
    func withoutNeedlessKeys(in text: [UInt8]) -> TableHeader {
        guard isDoubtful(.section) else { return self }
        // Returning `self` keeps the doubtful column, whose values are called keys here. In
        // `keyless`, the sections come from another column, if there is one, whose values are
        // called names.
        let keyless = ignoring(.section)
        let hasPrices = keyless.hasCategories
        var name = ""
        var keys: [[String?]: String] = [:]
        var seats: Set<[String?]> = []
        var records = DelimitedText(text, separator: source.separator)
        while let record = records.next() {
            guard record.line > source.number, record.cells.map(\.cellText) != cells else {
                continue
            }
            // A line without a name belongs to the section above it.
            name = keyless.value(of: .section, in: record) ?? name
            guard let key = value(of: .section, in: record) else { continue }
            // Keep a readable key if there is no name, or only a price category's number.
            if key.isReadable, hasPrices ? !name.isReadable : name.isEmpty { return self }
            let (row, seat) = (value(of: .row, in: record), value(of: .seat, in: record))
            // Keep the keys if a seat is listed for two prices, because it would become two seats.
            if hasPrices, seat != nil, !seats.insert([key, row, seat]).inserted { return self }
            // A level's name tells buyers where to go, unless two of its rows have the same name.
            // A price's name doesn't, so a readable key is better wherever it says more.
            let namesLocation = !name.isEmpty && !(hasPrices && key.isReadable)
            let location = namesLocation ? [name, row] : [name]
            // Keep the keys if two of them share a location, which only they can tell apart.
            if let former = keys.updateValue(key, forKey: location), former != key { return self }
        }
        return keyless
    }

    /// The sets of columns to leave out when reading a refused table again, beginning with the
    /// smallest.
    var doubtfulColumns: [[Column]] {
        // Keep the sections' names if no other column identifies the sections.
        let names: [Column] = columns[.section] == nil ? [] : [.sectionName]
        let details = (names + [.color, .standing, .quantity]).filter(isDoubtful)
        // The second attempt also drops the section's key, if a column such as `Level` can replace
        // it.
        let hasNames = isDoubtful(.section) && ignoring(.section).columns[.section] != nil
        let hasLevels = hasNames && !overridesCategories
        return [details, hasLevels ? details + [.section] : []].filter { !$0.isEmpty }
    }

    /// The indexes of all columns that have a database's name for a section.
    var sectionKeys: [Int] {
        cells.indices.filter {
            guard let name = Column.named(by: cells[$0]) else { return false }
            return [.section, .sectionName].contains(name.column) && name.rank.isFromDatabase
        }
    }

    /// Notes for the user on what is lost if these columns are ignored.
    func losses(without ignored: [Column]) -> [String] {
        ignored.filter { $0 == .standing || $0 == .quantity }.compactMap { columns[$0] }.map {
            "\(cells[$0].excerpt) isn't read, so it adds no places; write missing seats as 1-12, "
                + "and standing places in a line without a row and a seat"
        }
    }

    /// Whether a database's keys are used as the sections, although the table also has a column of
    /// categories.
    var overridesCategories: Bool { isDoubtful(.section) && ignoring(.section).hasCategories }

    /// Whether the sections come from a column of categories, which are often prices instead of
    /// parts of the hall.
    private var hasCategories: Bool {
        let name = columns[.section].map { Column.letters(of: cells[$0]) } ?? ""
        return ["categ", "kateg"].contains(where: name.hasPrefix)
    }

    /// The cell's text, or nil if it is empty, damaged or `\N`, which MySQL and PostgreSQL export
    /// for a missing value.
    private func value(of column: Column, in record: DelimitedText.Record) -> String? {
        guard let index = columns[column], index < record.cells.count else { return nil }
        let text = record.cells[index].cellText
        return text.isEmpty || text == "\\N" || text.damageMessage != nil ? nil : text
    }
}

extension String {
    /// Whether the text may mean something to a buyer, unlike a number or a UUID.
    fileprivate var isReadable: Bool {
        contains(where: \.isLetter) && !(count >= 24 && allSatisfy { $0.isHexDigit || $0 == "-" })
    }
}
