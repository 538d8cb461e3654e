import Primitives

/// A user's instruction on how to read a table's column, such as `--column Level=section`. It
/// replaces the guess from the column's name.
package struct ColumnOverride: Sendable {
    /// The column's name, or its number from 1.
    let name: String
    /// Nil if the column is to be ignored.
    let column: Column?

    package static let roles = Column.allCases.map(\.rawValue) + ["ignore"]

    /// The column's index, if the name is a number.
    var index: Int? { name.isDigits ? Int(name).map { $0 - 1 } : nil }

    /// Parses texts of the form `NAME=ROLE`.
    package static func parse(_ texts: [String]) throws(PlanErrors) -> [ColumnOverride] {
        var overrides: [ColumnOverride] = []
        for text in texts {
            // A name may contain an equals sign, but a role can't.
            guard let equals = text.lastIndex(of: "=") else {
                throw PlanErrors("must be NAME=ROLE, such as Level=section", value: text)
            }
            let role = String(text[equals...].dropFirst())
            let column = Column.named(by: role).flatMap { $0.rank == .usual ? $0.column : nil }
            guard column != nil || role.looseForm == "ignore" else {
                throw PlanErrors(
                    "has an unknown role; use one of \(roles.joined(separator: ", "))", value: text)
            }
            if let column, let first = overrides.first(where: { $0.column == column }) {
                throw PlanErrors(
                    "the role \(column.rawValue) is already given to \"\(first.name.excerpt)\"; "
                        + "only one column can have it", value: text)
            }
            overrides.append(ColumnOverride(name: String(text[..<equals]).cellText, column: column))
        }
        return overrides
    }

    /// The indexes of the header's cells that the name may mean.
    func matches(in cells: [String]) -> [Int] {
        if let index, cells.indices.contains(index) { return [index] }
        let exact = cells.indices.filter { cells[$0] == name }
        let looseName = name.looseForm
        return exact.isEmpty ? cells.indices.filter { cells[$0].looseForm == looseName } : exact
    }

    /// The index of the header's one cell that the name means.
    /// - Parameter taken: the columns that other overrides have named.
    func column(in cells: [String], besides taken: [Int], at location: PlanError.Location)
        throws(PlanErrors) -> Int
    {
        let indexes = matches(in: cells)
        func makeError(_ message: String) -> PlanErrors {
            PlanErrors(message, value: name, at: location)
        }
        guard let index = indexes.first else {
            let names = cells.filter { !$0.isEmpty }.joined(separator: ", ").excerpt
            throw makeError(
                "is not a column; use a number from 1 to \(cells.count)"
                    + (names.isEmpty ? "" : ", or one of \(names)"))
        }
        guard indexes.count == 1 else {
            throw makeError(
                "may be column \(index + 1) or \(indexes[1] + 1); use the column's number")
        }
        guard !taken.contains(index) else {
            throw makeError("is given two roles; keep one of them")
        }
        return index
    }
}

/// How one column of a table was read.
package struct ColumnReading: Hashable, Sendable {
    /// The column's number, from 1.
    package let number: Int
    /// Empty if the column has no name.
    package let name: String
    /// One of `ColumnOverride.roles`. Nil if the column is ignored.
    package let role: String?
}
