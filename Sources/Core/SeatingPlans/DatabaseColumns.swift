// A name such as `section_id` or `ga_capacity` only suggests a meaning, because the table wasn't
// written for this reader. Earlier releases ignored such columns. So one of them may add what the
// table would lose without it, but it must not rename the seats of a good table, or get it refused.

extension TableHeader {
    /// The same header, but without a column of section keys that tell no seats apart.
    func withoutNeedlessKeys(in text: [UInt8]) -> TableHeader {
        guard isFromDatabase(.section) else { return self }
        let plain = ignoring(.section)
        // A category is often a price, so a readable key is the better name.
        let hasNames = plain.columns[.section].map { !Column.mayBePrice(cells[$0]) } ?? false
        var (key, name) = ("", "")
        var keys: [String: String] = [:]
        var records = DelimitedText(text, separator: separator)
        while let record = records.next() {
            guard record.line > line else { continue }
            // An empty cell belongs to the section above it.
            key = section(in: record) ?? key
            name = plain.section(in: record) ?? name
            if key.isEmpty, name.isEmpty { continue }
            let former = keys.updateValue(key, forKey: name)
            guard hasNames || key.isKeyOrNothing, former ?? key == key else { return self }
        }
        return plain
    }

    /// The columns that a refused table may be read without.
    var doubtfulColumns: [Column] {
        // A name that is the only sign of the sections can't be spared.
        let names: [Column] = columns[.section] == nil ? [] : [.sectionName]
        return (names + [.color, .standing, .quantity]).filter(isFromDatabase)
    }

    /// Says what is lost without these columns.
    func losses(without ignored: [Column]) -> [String] {
        ignored.filter { $0 == .standing || $0 == .quantity }.compactMap { columns[$0] }.map {
            "\(cells[$0].excerpt) isn't read, so it adds no places; write missing seats as 1-12, "
                + "and standing places in a line without a row and a seat"
        }
    }

    private func section(in record: DelimitedText.Record) -> String? {
        guard let index = columns[.section], index < record.cells.count else { return nil }
        let text = record.cells[index].cellText
        return text.isEmpty ? nil : text
    }
}

extension String {
    /// Whether the text means nothing to a buyer: a number, a UUID, or a missing value. MySQL and
    /// PostgreSQL export that as `\N`.
    fileprivate var isKeyOrNothing: Bool {
        !contains(where: \.isLetter) || damage != nil || self == "\\N"
            || count >= 24 && allSatisfy { $0.isHexDigit || $0 == "-" }
    }
}
