/// Finds seats that a table seems to list once for each price. If the prices have become sections,
/// such a seat has two ids and can be sold twice. Two floors with the same seat numbers look alike,
/// so the table is still read.
///
/// For example, if the sections "Stalls Adult" and "Stalls Child" both have seat 1 of row A, the
/// user gets a note that A-1 can be sold twice.
struct SharedSeats {
    private static let ticketTypes = Set(
        ("adult adults child children kid kids youth junior senior seniors student students "
            + "concession concessions reduced full price erwachsene kind kinder ermäßigt vollpreis "
            + "adulte enfant réduit plein tarif adulto niño intero ridotto").split(separator: " "))
    private static let seatsShownMax = 20

    /// Whether the sections come from a column such as Category.
    private let hasPrices: Bool
    /// The indexes of the other columns that say which part of the hall a seat is in, such as
    /// `section_id` beside `Category`, and the latest value in each.
    private let locationIndexes: [Int]
    private var locations: [String]
    /// The values of those columns, by section and row.
    private var locationsOfRows: [[String]: [String]] = [:]

    init(of header: TableHeader) {
        let names = header.cells.map(Column.named)
        func namesPrices(_ index: Int) -> Bool {
            ["categ", "kateg", "tier"].contains(where: header.cells[index].looseForm.hasPrefix)
                || SeatTrait.mentioned(in: header.cells[index])?.trait == .price
        }
        let section = header.columns[.section]
        let hasPrices = section.map(namesPrices) ?? false
        // A column named `Level` or `Zone` may hold prices too. That is suspected only if a
        // database's column, such as `section_id`, also says where the seats are.
        let mayHavePrices =
            section.map {
                names[$0]?.rank == .ambiguous || header.cells[$0].looseForm.hasPrefix("zon")
            }
            ?? false
        self.hasPrices = hasPrices
        locationIndexes = names.indices.filter { index in
            guard let name = names[index], [.section, .sectionName].contains(name.column),
                index != section, !namesPrices(index)
            else { return false }
            return hasPrices || mayHavePrices && name.rank.isFromDatabase
        }
        locations = locationIndexes.map { _ in "" }
    }

    mutating func read(_ line: TableLine, section: String, rows: [String]) {
        guard !locations.isEmpty else { return }
        for (slot, index) in locationIndexes.enumerated() where index < line.cells.count {
            let cell = line.cells[index]
            guard !cell.isEmpty, !cell.isMissingValue else { continue }
            // A spreadsheet may have turned the key `1` into `1.0`, `1,00` or `1E+00`.
            let number = DecimalNumber(String(cell.excerpt.map { $0 == "," ? "." : $0 }))
            locations[slot] = number?.wholeNumber.map { "\($0)" } ?? cell.excerpt.looseForm
        }
        for row in rows { locationsOfRows[[section, row]] = locations }
    }

    /// The note about such seats, or nil if there are none.
    func note(for plan: SeatingPlan) -> String? {
        // First group the rows that may be the same physical row.
        var groups: [[(section: String, row: PlanRow)]] = []
        var groupIndexes: [[String]: Int] = [:]
        for section in plan.sections {
            guard case .rows(let rows) = section.content else { continue }
            let area = area(of: section)
            for row in rows {
                let key =
                    [area, row.id.looseForm.unpadded]
                    + locationsOfRows[[section.id, row.id], default: []]
                let index = groupIndexes[key, default: groups.count]
                groupIndexes[key] = index
                if index == groups.count { groups.append([]) }
                groups[index].append((section.id, row))
            }
        }
        // Then list the labels that two sections of a group share. `pair` names the first two.
        var seats: [String] = []
        var pair: String?
        for group in groups where group.count > 1 {
            var owners: [String: String] = [:]
            var repeated: Set<String> = []
            for (section, row) in group {
                for label in row.labels {
                    let seat = label.lowercased().unpadded
                    guard let owner = owners.updateValue(section, forKey: seat), owner != section,
                        repeated.insert(seat).inserted
                    else { continue }
                    pair = pair ?? "\(owner) and \(section)"
                    seats.append("\(row.id)-\(label)")
                }
            }
        }
        let rest = seats.count - Self.seatsShownMax
        return pair.map {
            "if sections such as \($0) are prices, these seats can be sold twice: "
                + seats.prefix(Self.seatsShownMax).joined(separator: ", ")
                + (rest > 0 ? ", and \(rest) more" : "")
                + "; list each seat once, and give the event a ticket type for each price"
        }
    }

    /// A key that is equal for all sections that may be the same part of the hall.
    private func area(of section: PlanSection) -> String {
        // If the sections are prices and other columns give the location, the section's name is
        // irrelevant. If only one of these holds, compare just the words for a location:
        // `remoteness` is a score for words such as "rear" and "balcony", so "Balcony A" and
        // "Balcony B" get the same. Otherwise, compare the ids without words like "child".
        if hasPrices, !locations.isEmpty { return "" }
        if hasPrices || !locations.isEmpty { return "\(section.remoteness)" }
        let words = section.id.lowercased().split { !$0.isLetter && !$0.isNumber }
        return words.filter { !Self.ticketTypes.contains($0) }.joined(separator: " ")
    }
}

extension String {
    /// `A7` for `A07`.
    fileprivate var unpadded: String { SeatNumber(self).map { "\($0.stem)\($0.value)" } ?? self }
}
