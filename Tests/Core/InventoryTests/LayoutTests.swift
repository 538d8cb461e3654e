import Primitives
import Testing

@testable import Inventory

private func layout(_ sections: [LayoutSection]) -> Layout {
    Layout(sections: sections, hash: LayoutCodec.hash(ofEncoded: LayoutCodec.encode(sections)))
}

private func section(_ id: String, _ rows: [(String, RowSeats)]) -> LayoutSection {
    LayoutSection(
        id: id, name: "Name", color: nil, rows: rows.map { LayoutRow(id: $0.0, seats: $0.1) })
}

private func layoutError(_ sections: [LayoutSection]) -> LayoutError? {
    do throws(LayoutError) {
        try Layout.validate(sections)
        return nil
    } catch { return error }
}

@Test func everySeatIsFoundByItsName() {
    let layout = layout([
        section("S", [("A", .range(first: 1, last: 40)), ("B", .labels(["1a", "1b", "x-y"]))]),
        section("", [("A", .range(first: 10, last: 12)), ("S-A", .labels(["41"]))]),
        section("S-B", [("1", .range(first: 0, last: 2))]),
    ])
    #expect(layout.seatCount == 40 + 3 + 3 + 1 + 3)
    for seat in 0..<UInt32(layout.seatCount) {
        let name = layout.seatName(SeatIndex(seat))
        #expect(layout.index(ofSeat: name) == SeatIndex(seat), "\(name)")
    }
    #expect(layout.seatName(SeatIndex(0)) == "S-A-1")
    #expect(layout.seatName(SeatIndex(42)) == "S-B-x-y")
    #expect(layout.seatName(SeatIndex(43)) == "A-10")
    #expect(layout.seatName(SeatIndex(46)) == "S-A-41")
    #expect(layout.section(of: SeatIndex(42)) == 0)
    #expect(layout.section(of: SeatIndex(43)) == 1)
    #expect(layout.seats(ofSection: 1) == 43..<47)
}

@Test(arguments: [
    "", "-", "S", "S-A", "S-A-", "S-A-0", "S-A-41x", "S-A-01", "S-A-+1", "S-A-1 ", " S-A-1",
    "s-A-1", "S-A-4294967297", "S-A-99999999999999999999", "S--A-1", "A-1", "B-1",
])
func unknownSeatNameFindsNoSeat(name: String) {
    let layout = layout([section("S", [("A", .range(first: 1, last: 40))])])
    #expect(layout.index(ofSeat: name) == nil)
}

@Test func seatNamesAreComparedByteForByte() {
    let composed = "\u{E9}"
    let decomposed = "e\u{301}"
    let layout = layout([section(composed, [("A", .labels([composed, decomposed]))])])
    #expect(layout.index(ofSeat: "\(composed)-A-\(composed)") == SeatIndex(0))
    #expect(layout.index(ofSeat: "\(composed)-A-\(decomposed)") == SeatIndex(1))
    #expect(layout.index(ofSeat: "\(decomposed)-A-\(composed)") == nil)
}

@Test func aLayoutSurvivesItsEncoding() throws {
    let sections = World.sections + [section("", [("R", .range(first: 0, last: UInt32(99)))])]
    let bytes = LayoutCodec.encode(sections)
    let decoded = try LayoutCodec.decode(bytes)
    #expect(decoded.sections == sections)
    #expect(decoded.hash == LayoutCodec.hash(ofEncoded: bytes))
    // A range takes no more space than its ends.
    let long = LayoutCodec.encode([section("S", [("A", .range(first: 1, last: 100_000))])])
    #expect(long.count < 20)
}

@Test func damagedLayoutsAreErrorsNotTraps() {
    let bytes = LayoutCodec.encode(World.sections)
    for length in 0..<bytes.count {
        #expect(throws: LayoutCodecError.self) { try LayoutCodec.decode(Array(bytes[..<length])) }
    }
    var survivors = 0
    for bit in 0..<(bytes.count * 8) {
        var damaged = bytes
        damaged[bit / 8] ^= 1 << UInt8(bit % 8)
        if let layout = try? LayoutCodec.decode(damaged) {
            survivors += 1
            #expect(layout.hash != LayoutCodec.hash(ofEncoded: bytes))
            #expect(layout.seatCount <= Layout.seatCountMax)
        }
    }
    #expect(survivors > 0)
}

@Test func aLayoutOfTooManySeatsIsNotDecoded() {
    let bytes = LayoutCodec.encode([section("S", [("A", .range(first: 0, last: .max))])])
    #expect(throws: LayoutCodecError.tooManySeats) { try LayoutCodec.decode(bytes) }
}

@Test func layoutErrorNamesItsField() {
    let good = section("S", [("A", .range(first: 1, last: 2))])
    #expect(layoutError([good]) == nil)
    #expect(layoutError([]) == LayoutError(field: "sections", kind: .empty))
    #expect(
        layoutError([good, section("T", [])])
            == LayoutError(field: "sections[1].rows", kind: .empty))
    #expect(
        layoutError([section("S", [("A", .labels([]))])])
            == LayoutError(field: "sections[0].rows[0].seats", kind: .empty))
    #expect(
        layoutError([section("S", [("A", .range(first: 2, last: 1))])])
            == LayoutError(field: "sections[0].rows[0].seats", kind: .range))
    #expect(
        layoutError([section("", [("", .range(first: 1, last: 1))])])
            == LayoutError(field: "sections[0].rows[0].id", kind: .text))
    #expect(
        layoutError([section("S", [("A", .labels(["1", "\u{7}"]))])])
            == LayoutError(field: "sections[0].rows[0].seats[1]", kind: .text))
    #expect(
        layoutError([section(String(repeating: "x", count: 129), [("A", .labels(["1"]))])])
            == LayoutError(field: "sections[0].id", kind: .text))
    #expect(
        layoutError([good, good])
            == LayoutError(field: "sections[1].id", kind: .repeatedSection))
}

/// Ids in requests have the same limit, so nobody could request such a seat.
@Test func seatNamesAreNoLongerThanOtherIDs() {
    let part = String(repeating: "x", count: 62)
    #expect(layoutError([section(part, [(part, .labels(["10"]))])]) == nil)
    #expect(
        layoutError([section(part, [(part, .labels(["10", "100"]))])])
            == LayoutError(field: "sections[0].rows[0].seats[1]", kind: .longSeat))
}

@Test func seatNamesHaveToDifferAfterJoining() {
    #expect(
        layoutError([section("S", [("A", .labels(["1", "2", "1"]))])])
            == LayoutError(
                field: "sections[0].rows[0].seats[2]", kind: .repeatedSeat(name: "S-A-1")))
    #expect(
        layoutError([section("S", [("A", .range(first: 1, last: 3)), ("A", .labels(["3"]))])])
            == LayoutError(
                field: "sections[0].rows[1].seats[0]", kind: .repeatedSeat(name: "S-A-3")))
    #expect(
        layoutError([
            section("S", [("A", .labels(["B-1"])), ("A-B", .labels(["1"]))])
        ])
            == LayoutError(
                field: "sections[0].rows[1].seats[0]", kind: .repeatedSeat(name: "S-A-B-1")))
    #expect(
        layoutError([
            section("S", [("A", .range(first: 4, last: 9)), ("A", .range(first: 1, last: 4))])
        ])
            == LayoutError(
                field: "sections[0].rows[1].seats[3]", kind: .repeatedSeat(name: "S-A-4")))
    #expect(
        layoutError([section("S", [("A", .labels(["B-2"])), ("A-B", .range(first: 1, last: 3))])])
            == LayoutError(
                field: "sections[0].rows[1].seats[1]", kind: .repeatedSeat(name: "S-A-B-2")))
}

/// The middle label has the same `StableHash` as the others, which anybody can compute.
@Test func hashCollisionDoesNotHideARepeatedSeatName() {
    let labels = ["abcdefghijklmn", "qglazx=c\"5yZ</", "abcdefghijklmn"]
    #expect(
        layoutError([section("R", [("R", .labels(labels))])])
            == LayoutError(
                field: "sections[0].rows[0].seats[2]",
                kind: .repeatedSeat(name: "R-R-abcdefghijklmn")))
}

@Test func repeatedSeatNameIsFoundInAnyPosition() {
    var random = PRNG(seed: 7)
    var errorCount = 0
    for _ in 0..<2_000 {
        let rows = (0..<3).map { _ -> (String, RowSeats) in
            let id = ["A", "A-1", "1", "1-1"][Int(random.next(below: 4))]
            let first = UInt32(random.next(below: 12))
            let label = ["\(first)", "0\(first)", "1-\(first)", "-"][Int(random.next(below: 4))]
            return random.next(below: 3) == 0
                ? (id, .labels([label]))
                : (id, .range(first: first, last: first + UInt32(random.next(below: 3))))
        }
        let sections = [section("", rows)]
        let layout = Layout(sections: sections, hash: 0)
        let names = (0..<layout.seatCount).map { layout.seatName(SeatIndex(UInt32($0))) }
        let error = layoutError(sections)
        #expect((error == nil) == (Set(names).count == names.count))
        if case .repeatedSeat(let name)? = error?.kind {
            errorCount += 1
            #expect(names.count { $0 == name } > 1)
        }
    }
    #expect(errorCount > 100)
}

@Test func aLayoutIsBounded() {
    let max = Layout.seatCountMax
    #expect(layoutError([section("S", [("A", .range(first: 1, last: UInt32(max)))])]) == nil)
    #expect(
        layoutError([section("S", [("A", .range(first: 0, last: UInt32(max)))])])
            == LayoutError(field: "sections[0].rows[0].seats", kind: .tooMany(max: max)))
    let labels = (0...Layout.labelCountMax).map(String.init)
    #expect(layoutError([section("S", [("A", .labels(Array(labels.dropLast())))])]) == nil)
    #expect(
        layoutError([section("S", [("A", .labels(labels))])])
            == LayoutError(
                field: "sections[0].rows[0].seats",
                kind: .tooManyLabels(max: Layout.labelCountMax)))
    let sections = (0...Layout.sectionCountMax).map { section("\($0)", []) }
    #expect(
        layoutError(sections)
            == LayoutError(field: "sections", kind: .tooMany(max: Layout.sectionCountMax)))
}

@Test func layoutHashRoundTripsThroughItsText() {
    let text = Layout.text(ofHash: 0x0123_4567_89AB_CDEF)
    #expect(text == "00000000000000000123456789abcdef")
    #expect(Layout.hash(ofText: text) == 0x0123_4567_89AB_CDEF)
    #expect(Layout.hash(ofText: "0123") == nil)
    #expect(Layout.hash(ofText: text.uppercased()) == nil)
}

/// The pieces may split a number or a string.
@Test func layoutIsReadIncrementally() throws {
    let bytes = LayoutCodec.encode(World.sections)
    let whole = try LayoutCodec.decode(bytes)
    for size in 1...bytes.count {
        var reader = LayoutReader()
        for start in stride(from: 0, to: bytes.count, by: size) {
            #expect(throws: LayoutCodecError.self) { try reader.layout(hash: 1) }
            reader.read(Array(bytes[start..<min(start + size, bytes.count)]))
        }
        let layout = try reader.layout(hash: whole.hash)
        #expect(layout.sections == whole.sections)
        for seat in 0..<UInt32(whole.seatCount) {
            #expect(layout.index(ofSeat: whole.seatName(SeatIndex(seat))) == SeatIndex(seat))
        }
        reader.read([0])
        #expect(throws: LayoutCodecError.self) { try reader.layout(hash: whole.hash) }
    }
}
