import Inventory
import Primitives

/// The halls in which calls are measured.
enum Hall: String, CaseIterable {
    /// Ten seats.
    case small
    /// One row, so long that every measured hold finds free seats.
    case plain
    /// As many rows, sections and seats as there may be.
    case great
    /// One row of labels that an exact lookup misses when they are typed slightly differently.
    case odd
    /// Rows of seats that are all accessible.
    case accessible

    var id: VenueID { VenueID.derived(owner: Fixture.owner, key: rawValue, in: .first) }

    /// The id of a row with that of its section, as prices name it.
    func rowID(_ row: Int) -> String {
        switch self {
        case .small, .plain, .odd: "S-A"
        case .great: "S\(row / Fixture.rowsOfSection)-R\(row % Fixture.rowsOfSection)"
        case .accessible: "S-R\(row)"
        }
    }

    /// A price of its own for as many rows as there may be. Neighbouring rows differ.
    func rowPrices(_ amount: Int64, _ size: Fixture.Size) -> [SectionPrice] {
        let rows = sections(size).reduce(0) { $0 + $1.rows.count }
        return [SectionPrice(section: "*", amount: amount)]
            + (0..<min(size.prices, rows)).map { row in
                SectionPrice(section: rowID(row), amount: amount + Int64(row % 2))
            }
    }

    /// The label of a seat of the odd row.
    static func oddLabel(_ seat: Int) -> String { "Süd - \(seat)" }

    func sections(_ size: Fixture.Size) -> [LayoutSection] {
        switch self {
        case .small: [section("S", [LayoutRow(id: "A", seats: .range(first: 1, last: 10))])]
        case .plain: [section("S", [LayoutRow(id: "A", seats: .range(first: 1, last: 100_000))])]
        case .great:
            (0..<size.rows / Fixture.rowsOfSection).map { number in
                section(
                    "S\(number)",
                    (0..<Fixture.rowsOfSection).map { row in
                        LayoutRow(
                            id: "R\(row)",
                            seats: .range(first: 1, last: UInt32(Fixture.seatsOfRow)))
                    })
            }
        case .odd:
            [
                section(
                    "S", [LayoutRow(id: "A", seats: .labels((1...size.labels).map(Self.oddLabel)))])
            ]
        case .accessible:
            [
                section(
                    "S",
                    (0..<size.labels / 33).map { row in
                        LayoutRow(
                            id: "R\(row)", seats: .labels((1...33).map { "\($0)" }),
                            marks: Array(repeating: .accessible, count: 33))
                    })
            ]
        }
    }

    private func section(_ id: String, _ rows: [LayoutRow]) -> LayoutSection {
        LayoutSection(id: id, name: id, color: nil, rows: rows)
    }
}

/// The events whose state is the worst for some call.
enum Show: String, CaseIterable {
    case plain, great, odd, accessible
    /// With all of the orders.
    case sold
    /// With many prices, which have changed often.
    case priced
    /// With a waiting room.
    case queued
    /// After a ballot, with wishes that nothing fits.
    case wished

    var hall: Hall {
        switch self {
        case .plain, .queued: .plain
        case .great, .sold, .priced, .wished: .great
        case .odd: .odd
        case .accessible: .accessible
        }
    }

    func id(_ shardCount: Int) -> EventID {
        EventID.derived(owner: Fixture.owner, key: rawValue, in: .first, shardCount: shardCount)
    }
}
