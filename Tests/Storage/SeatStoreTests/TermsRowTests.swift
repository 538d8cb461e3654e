import Inventory
import Primitives
import SeatStore
import TestSupport
import Testing

/// Rows of format 12: exchanged seats, and orders that were handed over.
@Suite struct TermsRowTests {
    /// Old programs can't read the names of such seats.
    @Test func venueWithAislesNeedsFormat12() throws {
        let directory = try TemporaryDirectory()
        let store = try openShard(directory, shard: .system)
        func part(_ marks: [SeatMarks]) -> ImportVenuePart {
            let row = LayoutRow(id: "A", seats: .labels(["1", "2"]), marks: marks)
            return ImportVenuePart(
                venue: VenueID(group: .first, shard: .system, bits: 1), part: 0, count: 1,
                bytes: LayoutCodec.encode([
                    LayoutSection(id: "S", name: "S", color: nil, rows: [row])
                ]))
        }
        try store.write([delta(1, shard: .system) { $0.venueParts = [part([])] }])
        #expect(store.format == 8)
        try store.write([delta(2, shard: .system) { $0.venueParts = [part([[], .aisleBefore])] }])
        #expect(store.format == 12)
    }
}
