import Inventory
import Primitives

/// The prices and categories that a table gives to the seats of an existing venue. Its seats are
/// read exactly as those of a new venue are, so the same file gives the same seat ids.
struct SeatList {
    /// The most lines with errors to report, because a file for another venue has only such lines.
    private static let errorCountMax = 20

    /// Each seat's price, in the layout's order. Nil if the table lacks the seat.
    private(set) var amounts: [Int64?]
    private(set) var categories: [PriceCategory] = []
    private(set) var notes: [String] = []
    private let layout: Layout
    /// Whether the sections are only categories, which the venue's seat ids may lack.
    private let hasCategoriesAsSections: Bool

    /// - Parameter columns: texts such as `Level=section`, which may also have the role `price`.
    init(_ bytes: [UInt8], columns: [String], currency: String, layout: Layout) throws(PlanErrors) {
        let role = "=price"
        let overrides = try ColumnOverride.parse(
            columns.map { $0.hasSuffix(role) ? "\($0.dropLast(role.count))=ignore" : $0 })
        let chosen = zip(columns, overrides).first { $0.0.hasSuffix(role) }?.1
        let text = try FileText(bytes)
        guard !text.isJSON else { throw PlanErrors("this is JSON, but prices need a table") }
        let table = try PlanFile.table(text.bytes, overrides, keepsLines: true)
        let columns = try PriceColumns(of: table.header, chosen: chosen, currency: currency)
        self.layout = layout
        amounts = Array(repeating: nil, count: layout.seatCount)
        hasCategoriesAsSections = table.header.columns[.section] == columns.category
        notes = ["the prices are from the column \(table.header.name(at: columns.price).excerpt)"]
        try read(table.lines, columns)
    }

    private mutating func read(
        _ lines: [TableReader.PlacedLine], _ columns: PriceColumns
    ) throws(PlanErrors) {
        var errors: [PlanError] = []
        var named: [PriceCategory] = []
        var seen: Set<PriceCategory> = []
        for placed in lines where errors.count < Self.errorCountMax {
            do throws(TableLine.LineError) {
                let amount = try columns.amount(in: placed.line)
                try price(placed, at: amount)
                let name = columns.category.map { placed.line[at: $0] } ?? ""
                guard !name.isEmpty, !name.isMissingValue else { continue }
                let key = PriceCategory(name: name.lowercased(), price: amount)
                if seen.insert(key).inserted { named.append(.init(name: name, price: amount)) }
            } catch {
                errors.append(
                    PlanError(location: error.location, value: error.value, message: error.message))
            }
        }
        guard errors.isEmpty else { throw PlanErrors(errors) }
        name(by: named)
    }

    private mutating func price(
        _ placed: TableReader.PlacedLine, at amount: Int64
    ) throws(TableLine.LineError) {
        let line = placed.line
        if placed.rows.isEmpty {
            guard let section = layout.section(lookingLike: placed.section),
                layout.sections[section].rows.contains(where: \.isStanding)
            else { throw line.makeError(.section, "isn't a section of standing places here") }
            for seat in layout.seats(ofSection: section) { amounts[seat] = amount }
        }
        for row in placed.rows {
            for label in placed.seats.runs.lazy.flatMap(\.labels) {
                let name = (placed.section.isEmpty ? "" : "\(placed.section)-") + "\(row)-\(label)"
                let seat = seat(name) ?? (hasCategoriesAsSections ? seat("\(row)-\(label)") : nil)
                guard let seat else { throw line.makeError(.seat, "the venue has no seat \(name)") }
                guard amounts[seat] == nil else {
                    throw line.makeError(.seat, "the seat \(name) already has a price above")
                }
                amounts[seat] = amount
            }
        }
    }

    private func seat(_ name: String) -> Int? {
        (layout.index(ofSeat: name) ?? layout.seat(lookingLike: name)).map { Int($0.rawValue) }
    }

    /// - Parameter named: each pair of a name and a price once, in the order of the table.
    private mutating func name(by named: [PriceCategory]) {
        let byName = Dictionary(grouping: named) { $0.name.lowercased() }
        let byPrice = Dictionary(grouping: named, by: \.price)
        let reason =
            if let varied = named.first(where: { byName[$0.name.lowercased()]?.count != 1 }) {
                "the category \(varied.name.excerpt) has several prices"
            } else if named.count > PriceCategory.countMax {
                "there are more than \(PriceCategory.countMax) categories"
            } else {
                named.lazy.compactMap { PlanLimits.invalidReason(in: $0.name) }.first
                    .map { "a category \($0)" }
            }
        if let reason { return notes.append("the prices get no names, because \(reason)") }
        categories = named.filter { byPrice[$0.price]?.count == 1 }
        guard categories.count < named.count else { return }
        let shared = named.filter { !categories.contains($0) }.map(\.name).joined(separator: ", ")
        notes.append("these categories are left out, because they share a price: \(shared)")
    }
}
