/// A venue's seats as an organizer describes them, ready for `POST /venues`.
package struct SeatingPlan: Hashable, Sendable {
    /// Nil if the file names no venue. Tables never do.
    package var name: String?
    package var sections: [PlanSection]
    /// Nil if the file has no positions. Tables never do.
    package var drawing: PlanDrawing?
}

/// A part of the venue that has a price.
package struct PlanSection: Hashable, Sendable {
    package var id: String
    package var name: String
    package var color: String?
    package var content: Content

    /// The places in a section.
    package enum Content: Hashable, Sendable {
        case rows([PlanRow])
        /// This many standing places.
        case standing(Int)
    }
}

/// A row of seats.
package struct PlanRow: Hashable, Sendable {
    package var id: String
    var seats: Seats

    enum Seats: Hashable, Sendable {
        /// Several consecutive plain numbers. 80,000 seats then take no more memory than their
        /// rows.
        case range(ClosedRange<UInt32>)
        case list([RowPlace])
    }

    /// Spells out a range, which may have a million seats.
    package var places: [RowPlace] {
        switch seats {
        case .range(let range): range.map { .seat(label: String($0), isAccessible: false) }
        case .list(let places): places
        }
    }

    var labels: [String] { places.compactMap(\.label) }

    var counts: PlanCounts {
        switch seats {
        case .range(let range): return PlanCounts(rows: 1, seats: range.count)
        case .list(let places):
            var counts = PlanCounts(rows: 1)
            for case .seat(_, let isAccessible) in places {
                counts.seats += 1
                counts.accessible += isAccessible ? 1 : 0
            }
            return counts
        }
    }
}

/// An element of a row: a seat or an aisle.
package enum RowPlace: Hashable, Sendable {
    case seat(label: String, isAccessible: Bool)
    /// Separates the seats on both sides of it.
    case aisle

    /// Nil for an aisle.
    var label: String? {
        if case .seat(let label, _) = self { label } else { nil }
    }
}

/// The size of a plan or a part of it.
package struct PlanCounts: Hashable, Sendable {
    package var rows = 0
    package var seats = 0
    /// How many of the seats are accessible.
    package var accessible = 0
    /// Standing places.
    package var standing = 0

    static func + (one: PlanCounts, other: PlanCounts) -> PlanCounts {
        PlanCounts(
            rows: one.rows + other.rows, seats: one.seats + other.seats,
            accessible: one.accessible + other.accessible, standing: one.standing + other.standing)
    }
}

extension SeatingPlan {
    package var counts: PlanCounts { sections.map(\.counts).reduce(PlanCounts(), +) }
}

extension PlanSection {
    package var counts: PlanCounts {
        switch content {
        case .standing(let places): PlanCounts(standing: places)
        case .rows(let rows): rows.map(\.counts).reduce(PlanCounts(), +)
        }
    }
}
