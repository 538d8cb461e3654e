// A name such as `section_id` or `ga_capacity` only suggests a meaning, because the table wasn't
// written for this reader. Earlier releases ignored such columns. So one of them may add what the
// table would lose without it, but it must not rename the seats of a good table, or get it refused.

extension TableHeader {
    /// The same header, but without a column of section keys that tell no seats apart.
    func withoutNeedlessKeys(in text: [UInt8]) -> TableHeader {
        guard isFromDatabase(.section) else { return self }
        let plain = ignoring(.section)
        var keys: [String: String] = [:]
        var records = DelimitedText(text, separator: separator)
        while let record = records.next() {
            guard record.line > line, record.cells.contains(where: { !$0.isEmpty }) else {
                continue
            }
            let key = section(in: record)
            let former = keys.updateValue(key, forKey: plain.section(in: record))
            guard key.isKeyOrNothing, former == nil || former == key else { return self }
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

    private func section(in record: DelimitedText.Record) -> String {
        guard let index = columns[.section], index < record.cells.count else { return "" }
        return record.cells[index].cellText
    }
}

extension String {
    /// Whether the text means nothing to a buyer: a number, a UUID, or a missing value.
    fileprivate var isKeyOrNothing: Bool {
        !contains(where: \.isLetter) || damage != nil
            || count >= 24 && allSatisfy { $0.isHexDigit || $0 == "-" }
    }
}
