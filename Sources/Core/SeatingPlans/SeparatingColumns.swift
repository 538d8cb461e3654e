/// Finds an ignored column that tells parts of a hall apart. Without it, seats on two floors would
/// become neighbours.
///
/// For example, if a column `Floor` has the values 1 and 2 within one section, the table is
/// refused, with the advice to make the floor a part of the section's name.
struct SeparatingColumns {
    private static let floorNames = Set(
        ("level levels tier floor storey deck stand ebene etage stock stockwerk geschoss rang "
            + "niveau nivel planta piso piano livello verdieping pietro poziom patro podlazi "
            + "emelet szint").split(separator: " ").map(String.init))
    /// Parts of the names of columns that describe seats, wherever they are.
    private static let descriptions =
        ("remark note comment descr info bemerk notiz hinweis koment komment pric preis prix prec "
        + "prez prijs cena cost tarif categ kateg class klasse band group gruppe typ art status "
        + "view sicht side seite").split(separator: " ")

    private let header: TableHeader
    private var columns: [(index: Int, namesFloors: Bool)] = []
    /// By column, section and row: how many seats have each value.
    private var seatCounts: [[String]: [String: Int]] = [:]
    /// By column, section and row: the first value that enough seats share to form a group.
    private var firstGroupValues: [[String]: String] = [:]

    init(of header: TableHeader) {
        self.header = header
        for (index, cell) in header.cells.enumerated() where !cell.isEmpty && columns.count < 32 {
            let name = Column.letters(of: cell)
            guard !header.columns.values.contains(index), !header.source.ignored.contains(index),
                SeatTrait.mentioned(in: cell) == nil,
                !Self.descriptions.contains(where: name.contains)
            else { continue }
            columns.append((index, Self.floorNames.contains(name)))
        }
    }

    /// Whether the values are yes and no, or traits, which don't name parts of the hall.
    private static func describeSeats(_ values: [String]) -> Bool {
        if Set(values.map(AccessibleWords.yesOrNo)) == [true, false] { return true }
        return values.contains { value in
            guard let mention = SeatTrait.mentioned(in: value) else { return false }
            return mention.trait != .price
        }
    }

    /// Throws if a column divides seats that the plan would sell together. A column that names
    /// floors does so if it has two values in one section. Any other column does so if two of its
    /// values each cover at least two seats of one row, unless the values describe the seats.
    mutating func read(
        _ line: TableLine, section: String, rows: [String], seats: Int
    ) throws(TableLine.LineError) {
        for (index, namesFloors) in columns where index < line.cells.count {
            let value = line.cells[index].looseForm
            // Skip longer numbers, which are usually ids, unless the column names floors.
            guard !value.isEmpty,
                namesFloors || value.count == 1 || value.contains(where: \.isLetter)
            else { continue }
            let key = ["\(index)", section] + (namesFloors ? [] : rows.prefix(1))
            let before = seatCounts[key]?[value] ?? 0
            seatCounts[key, default: [:]][value] = before + seats
            let groupSizeMin = namesFloors ? 1 : 2
            let formsNewGroup = before < groupSizeMin && before + seats >= groupSizeMin
            guard formsNewGroup else { continue }
            guard let first = firstGroupValues[key] else {
                firstGroupValues[key] = line.cells[index]
                continue
            }
            // This is the second group, so the column divides the seats. Stop watching it, because
            // one verdict is enough.
            columns.removeAll { $0.index == index }
            if !namesFloors, Self.describeSeats([first, line.cells[index]]) { continue }
            throw TableLine.LineError(
                location: .init(line: line.number, field: header.cells[index]),
                value: line.cells[index],
                message: "tells seats of one section apart, but this column is ignored; make it "
                    + "a part of the section's name, or name the column Remark")
        }
    }
}
