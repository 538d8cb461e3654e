/// Checks the columns of a table that have text but no name. Line numbers and remarks can be
/// ignored, but sections and seats must not get lost.
struct UnnamedColumns {
    private let header: TableHeader
    private let indexes: [Int]
    /// By the column's index: its cells that aren't empty.
    private var values: [Int: [String]] = [:]
    private var lineCount = 0

    init(of header: TableHeader) {
        self.header = header
        indexes = header.cells.indices.filter {
            header.cells[$0].isEmpty && !header.columns.values.contains($0)
        }
    }

    mutating func read(_ line: TableLine) {
        lineCount += 1
        for index in indexes.prefix(while: { $0 < line.cells.count })
        where !line.cells[index].isEmpty {
            values[index, default: []].append(line.cells[index])
        }
    }

    /// The indexes of the unnamed columns that have text.
    var filled: [Int] { values.keys.sorted() }

    /// Throws if a column may hold sections or seats.
    func requireIgnorable() throws(PlanErrors) {
        for (index, cells) in values.sorted(by: { $0.key < $1.key }) {
            guard !header.source.ignored.contains(index), let advice = advice(for: cells, at: index)
            else { continue }
            throw PlanErrors(
                "column \(index + 1) has no name, but contains \"\(cells[0].excerpt)\"; "
                    + "\(advice), or name it Remark to have it ignored",
                at: header.source.location)
        }
    }

    /// How to correct the table if the column seems to hold seats or sections. Nil if it can be
    /// ignored.
    private func advice(for cells: [String], at index: Int) -> String? {
        let hasNoWords = cells.allSatisfy { !$0.contains(where: \.isLetter) }
        // Numbers right after the seats are probably a list such as `1,3,5` that lacks its quotes.
        if header.columns[.seat] == index - 1, hasNoWords {
            return "put a list of seats in quotes, such as \"1,3,5\""
        }
        guard !header.hasSections else { return nil }
        let distinctCount = Set(cells).count
        // Before the seats' column, anything but line numbers may be a section. After it, only
        // words that fill every line may be.
        let isBeforeSeats = index < header.columns[.seat] ?? 0
        let areLineNumbers = hasNoWords && distinctCount == lineCount
        let mayBeSections =
            isBeforeSeats ? !areLineNumbers : !hasNoWords && cells.count == lineCount
        return distinctCount > 1 && mayBeSections ? "name it Section" : nil
    }
}
