import Primitives
import Testing

@testable import Inventory

private func layout(_ rows: [(id: String, labels: [String])], section: String = "S") -> Layout {
    let sections = [
        LayoutSection(
            id: section, name: "N", color: nil,
            rows: rows.map { LayoutRow(id: $0.id, seats: .labels($0.labels)) })
    ]
    return Layout(
        sections: sections, hash: LayoutCodec.hash(ofEncoded: LayoutCodec.encode(sections)))
}

/// People type `Süd1` for `Süd 1`, because the two look the same.
@Suite struct LookalikeTests {
    @Test func looseSeatNameIsFoundInALongRow() {
        let hall = layout([("A", (0..<500).map { "Süd - \($0)" })])
        for seat in 0..<500 {
            #expect(hall.seat(lookingLike: "S-A-Su\u{308}d -\(seat)") == SeatIndex(UInt32(seat)))
        }
        #expect(hall.seat(lookingLike: "S-A-Süd -500") == nil)
        #expect(hall.seat(lookingLike: String(repeating: "-", count: 128)) == nil)
    }

    /// An earlier version has stored such rows.
    @Test func ambiguousLooseSeatNameFindsNothing() {
        let hall = layout([
            ("A", ["1 -a", "1- a", "1  -  a", "2 - b"]), ("B ", ["1"]), (" B", ["1"]),
        ])
        #expect(hall.seat(lookingLike: "S-A-1-a") == nil)
        #expect(hall.seat(lookingLike: "S-A-2-b") == SeatIndex(3))
        #expect(hall.seat(lookingLike: "S-B-1") == nil)
    }

    /// Otherwise a request's cost would be its seats times these rows.
    @Test func looseLookupGivesUpIfManyRowsLookAlike() {
        func hall(rowCount: Int) -> Layout {
            layout(
                (1...rowCount).map { ("A" + String(repeating: " ", count: $0) + "-B", ["\($0)"]) })
        }
        #expect(hall(rowCount: 16).seat(lookingLike: "S-A-B-2") == SeatIndex(1))
        #expect(hall(rowCount: 17).seat(lookingLike: "S-A-B-2") == nil)
        #expect(hall(rowCount: 17).index(ofSeat: "S-A  -B-2") == SeatIndex(1))
    }

    /// The expected result comes from comparing the name with every seat.
    @Test func looseLookupAgreesWithALinearSearch() {
        var random = PRNG(seed: 11)
        func text() -> String {
            let signs = ["1", "a", "-", " ", "\u{A0}", "ü", "u\u{308}", "\u{200E}"]
            return (0..<random.next(in: 1...4)).map { _ in
                signs[Int(random.next(below: UInt64(signs.count)))]
            }.joined()
        }
        var found = 0
        for _ in 0..<300 {
            let rows = (0..<4).map { _ in (id: text(), labels: (0..<5).map { _ in text() }) }
            let hall = layout(rows, section: text())
            let names = (0..<UInt32(hall.seatCount)).map { hall.seatName(SeatIndex($0)) }
            // No venue has two seats with one name.
            // Safe to skip: `found` is checked below.
            guard Set(names.map { Array($0.utf8) }).count == names.count else { continue }
            for _ in 0..<20 {
                let known = SeatIndex(UInt32(random.next(below: UInt64(hall.seatCount))))
                let name = hall.seatName(known).normalized + (random.next(below: 4) == 0 ? "1" : "")
                let alike = names.indices.filter { names[$0].appearance == name.appearance }
                let expected = alike.count == 1 ? SeatIndex(UInt32(alike[0])) : nil
                #expect(hall.seat(lookingLike: name) == expected, "\(name) in \(rows)")
                found += alike.count == 1 ? 1 : 0
            }
        }
        #expect(found > 300)
    }
}
