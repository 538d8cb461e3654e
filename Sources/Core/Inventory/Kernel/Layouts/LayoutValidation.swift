import Primitives

// Validates the seating layout in a request to create a venue, and has the limits on its size.

/// An error in a request's layout. `field` is the path of the part at fault, such as
/// `sections[3].rows[2].seats[1]`.
package struct LayoutError: Error, Hashable, Sendable {
    /// The kind of error.
    package enum Kind: Hashable, Sendable {
        /// Not 1…`Layout.textBytesMax` bytes of printable UTF-8.
        case text
        case tooMany(max: Int)
        /// Too many labelled seats that a range could replace.
        case tooManyLabels(max: Int)
        /// A section without rows, a row without seats, a layout without sections.
        case empty
        /// A range that ends before it begins.
        case range
        /// Another section has the same id.
        case repeatedSection
        /// The seat's name after joining is longer than `Layout.textBytesMax`.
        case longSeat
        /// Another seat has the same name after joining.
        case repeatedSeat(name: String)
    }
    /// The path of the part at fault.
    package var field: String
    package var kind: Kind
    package init(field: String, kind: Kind) {
        self.field = field
        self.kind = kind
    }
}

extension Layout {
    /// Seats of one layout.
    package static let seatCountMax = 1_000_000
    /// Seats in one layout that have their own label instead of belonging to a range. A node can
    /// decode this many in one step. A million would keep a leader busy for longer than an election
    /// takes.
    package static let labelCountMax = 200_000
    /// Sections of one layout.
    package static let sectionCountMax = 1_000
    /// Rows of one layout, in all sections together.
    package static let rowCountMax = 20_000
    /// Limit for an id, a name, a colour or a label.
    package static let textBytesMax = 128

    /// Checks a client's sections. Sizes are checked first, so that the check itself is bounded.
    package static func validate(_ sections: [LayoutSection]) throws(LayoutError) {
        guard !sections.isEmpty else { throw LayoutError(field: "sections", kind: .empty) }
        guard sections.count <= sectionCountMax else {
            throw LayoutError(field: "sections", kind: .tooMany(max: sectionCountMax))
        }
        var counts = Counts()
        for (index, section) in sections.enumerated() {
            let field = "sections[\(index)]"
            if !section.id.isEmpty { try check(section.id, "\(field).id") }
            try check(section.name, "\(field).name")
            if let color = section.color { try check(color, "\(field).color") }
            counts.rows += section.rows.count
            guard !section.rows.isEmpty else {
                throw LayoutError(field: "\(field).rows", kind: .empty)
            }
            guard counts.rows <= rowCountMax else {
                throw LayoutError(field: "\(field).rows", kind: .tooMany(max: rowCountMax))
            }
            for (position, row) in section.rows.enumerated() {
                // Standing places are named only by their section.
                if row.isStanding, section.rows.count > 1 || section.id.isEmpty {
                    throw LayoutError(field: "\(field).rows[\(position)].id", kind: .text)
                }
                try check(row, "\(field).rows[\(position)]", &counts)
            }
        }
        try checkSectionsDiffer(sections)
        try Layout(sections: sections, hash: 0).checkSeatNames()
    }

    private struct Counts {
        var rows = 0
        var seats = 0
        var labels = 0
    }

    private static func check(
        _ row: LayoutRow, _ field: String, _ counts: inout Counts
    ) throws(LayoutError) {
        if !row.isStanding { try check(row.id, "\(field).id") }
        switch row.seats {
        case .range(let first, let last):
            guard first <= last else { throw LayoutError(field: "\(field).seats", kind: .range) }
        case .labels(let labels):
            guard !labels.isEmpty else {
                throw LayoutError(field: "\(field).seats", kind: .empty)
            }
            counts.labels += labels.count
            guard counts.labels <= labelCountMax else {
                throw LayoutError(
                    field: "\(field).seats", kind: .tooManyLabels(max: labelCountMax))
            }
            for (index, label) in labels.enumerated() {
                try check(label, "\(field).seats[\(index)]")
            }
        }
        counts.seats += row.seats.count
        guard counts.seats <= seatCountMax else {
            throw LayoutError(field: "\(field).seats", kind: .tooMany(max: seatCountMax))
        }
    }

    private static func check(
        _ text: String, _ field: @autoclosure () -> String
    ) throws(LayoutError) {
        let isPrintable = text.unicodeScalars.allSatisfy {
            $0.value >= 0x20 && !(0x7F...0x9F ~= $0.value)
        }
        guard isPrintable, 1...textBytesMax ~= text.utf8.count else {
            throw LayoutError(field: field(), kind: .text)
        }
    }

    /// Prices refer to sections by id, so no two sections may have the same id.
    private static func checkSectionsDiffer(_ sections: [LayoutSection]) throws(LayoutError) {
        var seen: Set<[UInt8]> = []
        for (index, section) in sections.enumerated()
        where !seen.insert(Array(section.id.utf8)).inserted {
            throw LayoutError(field: "sections[\(index)].id", kind: .repeatedSection)
        }
    }
}
