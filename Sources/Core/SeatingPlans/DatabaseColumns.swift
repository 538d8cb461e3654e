// Decides whether to use the columns of a table that was exported from a database.
//
// A name such as `section_id` or `ga_capacity` only suggests a meaning, because the table wasn't
// written for this reader. Such a column is called *doubtful*. It may add what the table would lose
// without it, but it must not rename the seats of a good table, or get it refused.
//
// For example, a table has the columns `section_id`, `Level`, `Row` and `Seat`. If each level has
// one `section_id`, the ids add nothing, and the levels are the sections. If row A of one level
// appears under two ids, the ids are needed to tell its seats apart, and they are the sections.

extension TableHeader {
    /// The same header, but without its doubtful section column if the seats can be told apart
    /// without it.
    func withoutNeedlessSectionKeys(in text: [UInt8]) -> TableHeader {
        guard isDoubtful(.section) else { return self }
        // Compare two readings. `self` takes the sections from the doubtful column, whose values
        // are called keys here. `keyless` takes them from another column such as `Level`, if there
        // is one, whose values are called names. The loop returns `self` at the first sign that the
        // keys are needed.
        let keyless = ignoring(.section)
        let namesArePrices = keyless.hasCategories
        var name = ""
        var keyByLocation: [[String?]: String] = [:]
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
            if key.isReadable, namesArePrices ? !name.isReadable : name.isEmpty { return self }
            let row = value(of: .row, in: record)
            let seat = value(of: .seat, in: record)
            // Keep the keys if a seat is listed twice, as for Adult and Child. With these prices as
            // the sections, it would become two seats.
            if namesArePrices, seat != nil, !seats.insert([key, row, seat]).inserted {
                return self
            }
            // Keep the keys if two of them share a location, because only they can tell its seats
            // apart. A location is usually a name and a row: the name Balcony may have two keys, as
            // long as row A has only one. It is the name alone if that is empty, or if it is a
            // price beside a readable key, because the keys then say more than the name.
            let namesLocation = !name.isEmpty && !(namesArePrices && key.isReadable)
            let location = namesLocation ? [name, row] : [name]
            if let former = keyByLocation.updateValue(key, forKey: location), former != key {
                return self
            }
        }
        return keyless
    }

    /// If the table is refused, `TableReader` reads it again without each of these sets of columns
    /// in turn. The smallest set is first.
    var doubtfulColumnSets: [[Column]] {
        // Keep the sections' names if no other column identifies the sections.
        let names: [Column] = columns[.section] == nil ? [] : [.sectionName]
        let details = (names + [.color, .standing, .quantity]).filter(isDoubtful)
        // The second set also has the sections' keys, if a column such as `Level` can replace them.
        // A column of price categories can't.
        let hasReplacement = isDoubtful(.section) && ignoring(.section).columns[.section] != nil
        let canDropSectionKeys = hasReplacement && !overridesCategories
        return [details, canDropSectionKeys ? details + [.section] : []].filter { !$0.isEmpty }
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
