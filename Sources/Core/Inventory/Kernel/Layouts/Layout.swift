package import Primitives

// A venue's *layout* is its sections, rows and seats in a fixed order. The rules only know a seat
// by its index in that order. For example, in a layout that begins with section `Stalls` and row
// `A`, whose seats are 1 to 20, the seat `Stalls-A-3` has index 2. `Stalls-A` is its row's
// *prefix*.

/// The seats of one row. Ranges are stored as ranges.
package enum RowSeats: Hashable, Sendable {
    /// Labels are the decimal numbers from `first` through `last`.
    case range(first: UInt32, last: UInt32)
    case labels([String])

    package var count: Int {
        switch self {
        case .range(let first, let last): Int(last - first) + 1
        case .labels(let labels): labels.count
        }
    }
}

/// A row of seats, named within its section, or a section's standing places. Standing places have a
/// number each but no row.
package struct LayoutRow: Hashable, Sendable {
    /// Empty for standing places.
    package var id: String
    package var seats: RowSeats
    /// One for each seat, or empty if no seat is special.
    package var marks: [SeatMarks]
    package init(id: String, seats: RowSeats, marks: [SeatMarks] = []) {
        self.id = id
        self.seats = seats
        self.marks = marks.contains { !$0.isEmpty } ? marks : []
    }

    /// This many standing places, numbered from 1.
    package static func standing(_ count: UInt32) -> LayoutRow {
        LayoutRow(id: "", seats: .range(first: 1, last: count))
    }

    /// Whether these are standing places.
    package var isStanding: Bool { id.isEmpty }

    /// The label of the seat at a position in the row.
    package func label(_ position: Int) -> String {
        switch seats {
        case .range(let first, _): String(first + UInt32(position))
        case .labels(let labels): labels[position]
        }
    }
}

/// A part of the venue. If the id is empty, the seats' names leave it out.
package struct LayoutSection: Hashable, Sendable {
    package var id: String
    package var name: String
    package var color: String?
    package var rows: [LayoutRow]
    package init(id: String, name: String, color: String?, rows: [LayoutRow]) {
        self.id = id
        self.name = name
        self.color = color
        self.rows = rows
    }
}

/// An immutable seating plan. It converts between seats' names and indices. A seat's name is its
/// section's id, its row's id and its label, joined by `-`. Empty parts are left out.
package final class Layout: Sendable {
    package let sections: [LayoutSection]
    /// The first 128 bits of the SHA-256 hash of the encoded layout.
    package let hash: UInt128
    package let seatCount: Int
    /// The first seat of each section, then the seat count.
    private let sectionStarts: [UInt32]
    /// The first of `rows` in each section, then their count.
    private let sectionRowStarts: [Int]
    let rows: [RowEntry]
    /// The first seat of each of `rows`, in one array, because it is searched.
    private let rowStarts: [UInt32]
    /// The rising hashes of the rows' prefixes, and the row in `rows` that each belongs to.
    private let prefixHashes: [UInt64]
    private let rowsByHash: [UInt32]
    /// The lengths of prefixes, both as spelled and as they look, the longest first. They limit the
    /// number of lookups, because a name made only of dashes has a hundred possible prefixes.
    let prefixLengths: [Int]
    /// Rows whose prefix looks different from its spelling, by how it looks.
    let rowsByAppearance: [SeatPrefix: [Int]]
    /// The first section with each id, and the sections by how their ids look.
    let sectionsByID: [SeatPrefix: Int]
    let sectionsByAppearance: [SeatPrefix: [Int]]
    /// The rows in `rows` that have accessible seats.
    let accessibleRows: [Int]
    /// The sections with seats, or all sections if there are only standing places.
    let seatedSections: [Int]

    /// Uses the sections without checking them. For a request's sections, `LayoutError` says
    /// whether they are valid.
    package convenience init(sections: [LayoutSection], hash: UInt128) {
        var entries: [RowEntry] = []
        var seat: UInt32 = 0
        for (index, section) in sections.enumerated() {
            for (position, row) in section.rows.enumerated() {
                entries.append(
                    RowEntry(
                        row, at: position, in: section, at: index, start: seat,
                        labels: LabelTable(of: row.seats)))
                seat += UInt32(row.seats.count)
            }
        }
        self.init(sections: sections, entries: entries, hash: hash)
    }

    /// - Parameter entries: one for each row, in order.
    init(sections: [LayoutSection], entries: [RowEntry], hash: UInt128) {
        self.sections = sections
        self.hash = hash
        var starts: [UInt32] = []
        var rowCounts = [0]
        var seat: UInt32 = 0
        for section in sections {
            starts.append(seat)
            for row in section.rows { seat += UInt32(row.seats.count) }
            rowCounts.append((rowCounts.last ?? 0) + section.rows.count)
        }
        sectionStarts = starts + [seat]
        sectionRowStarts = rowCounts
        seatCount = Int(seat)
        rows = entries
        rowStarts = entries.map(\.start)
        let hashes = entries.map { entry in
            entry.prefix.withUnsafeBufferPointer { Self.prefixHash($0, in: hash) }
        }
        rowsByHash = entries.indices.map(UInt32.init).sorted { hashes[Int($0)] < hashes[Int($1)] }
        prefixHashes = rowsByHash.map { hashes[Int($0)] }
        var lengths: Set<Int> = []
        for entry in entries {
            lengths.insert(entry.prefix.count)
            if let appearance = entry.appearance { lengths.insert(appearance.count) }
        }
        prefixLengths = lengths.sorted(by: >)
        rowsByAppearance = Dictionary(
            grouping: entries.indices.filter { entries[$0].appearance != nil },
            by: { SeatPrefix(bytes: entries[$0].appearance ?? []) })
        sectionsByID = Dictionary(
            zip(sections.map { SeatPrefix(bytes: Array($0.id.utf8)) }, sections.indices),
            uniquingKeysWith: { first, _ in first })
        sectionsByAppearance = Dictionary(
            grouping: sections.indices, by: { SeatPrefix(bytes: sections[$0].id.appearance) })
        accessibleRows = entries.indices.filter { row in
            entries[row].marks.contains { $0.contains(.accessible) }
        }
        let seated = sections.indices.filter { !sections[$0].rows.contains(where: \.isStanding) }
        seatedSections = seated.isEmpty ? Array(sections.indices) : seated
    }

    /// Seeded with the hash of the whole layout, so that nobody can choose ids whose hashes
    /// collide.
    private static func prefixHash(
        _ prefix: UnsafeBufferPointer<UInt8>, in layout: UInt128
    ) -> UInt64 {
        var hash = StableHash(seed: UInt64(truncatingIfNeeded: layout))
        hash.combine(UnsafeRawBufferPointer(prefix))
        return hash.value
    }

    /// `hash` as clients see it: 32 hexadecimal digits.
    package var hashText: String { Self.text(ofHash: hash) }

    /// A 128-bit hash as clients see it: 32 hexadecimal digits.
    package static func text(ofHash hash: UInt128) -> String {
        Hex.encode(withUnsafeBytes(of: hash.bigEndian) { Array($0) })
    }

    /// The hash whose text this is; nil for any other text.
    package static func hash(ofText text: String) -> UInt128? {
        guard let bytes = Hex.decode(text.utf8), bytes.count == 16 else { return nil }
        return bytes.reduce(0) { $0 << 8 | UInt128($1) }
    }

    /// The index of the section that a seat of this layout is in.
    package func section(of seat: SeatIndex) -> Int {
        sectionStarts.lastIndex(startingAtOrBefore: seat.rawValue)
    }

    /// The row in `rows` that has a seat of this layout.
    func row(of seat: SeatIndex) -> Int { rowStarts.lastIndex(startingAtOrBefore: seat.rawValue) }

    /// The seats of a section.
    package func seats(ofSection section: Int) -> Range<Int> {
        Int(sectionStarts[section])..<Int(sectionStarts[section + 1])
    }

    /// The rows of a section.
    package func rows(ofSection section: Int) -> Range<Int> {
        sectionRowStarts[section]..<sectionRowStarts[section + 1]
    }

    /// The name of a seat of this layout.
    package func seatName(_ seat: SeatIndex) -> String {
        var name: [UInt8] = []
        appendName(of: seat, to: &name)
        return String(decoding: name, as: UTF8.self)
    }

    /// Appends the UTF-8 bytes of the seat's name.
    package func appendName(of seat: SeatIndex, to text: inout [UInt8]) {
        let index = row(of: seat)
        let seats = seats(of: rows[index])
        let position = seat.rawValue - rowStarts[index]
        text.appendText(countMax: rows[index].prefix.count + 1 + TextCursor.decimalLengthMax) {
            $0.put(rows[index].prefix)
            $0.put("-")
            if case .range(let first, _) = seats { $0.put(decimal: first + position) }
        }
        if case .labels(let labels) = seats { text.appendUTF8(of: labels[Int(position)]) }
    }

    func seats(of entry: RowEntry) -> RowSeats { sections[entry.section].rows[entry.row].seats }

    /// The section, row and label of a seat of this layout.
    package func location(
        of seat: SeatIndex
    ) -> (section: LayoutSection, row: LayoutRow, label: String) {
        let entry = rows[row(of: seat)]
        let section = sections[entry.section]
        let row = section.rows[entry.row]
        return (section, row, row.label(Int(seat.rawValue - entry.start)))
    }

    /// The seat's path in a request, for messages.
    func field(of seat: SeatIndex) -> String {
        let entry = rows[row(of: seat)]
        let position = seat.rawValue - entry.start
        if sections[entry.section].rows[entry.row].isStanding {
            return "sections[\(entry.section)].standing"
        }
        return "sections[\(entry.section)].rows[\(entry.row)].seats[\(position)]"
    }

    /// The rows whose seats' names have exactly these bytes before the last dash.
    func rows(withPrefix prefix: [UInt8]) -> [Int] {
        let hash = prefix.withUnsafeBufferPointer { Self.prefixHash($0, in: self.hash) }
        var found: [Int] = []
        var candidate = prefixHashes.partitionIndex { $0 >= hash }
        while candidate < prefixHashes.count, prefixHashes[candidate] == hash {
            let row = Int(rowsByHash[candidate])
            if rows[row].prefix == prefix { found.append(row) }
            candidate += 1
        }
        return found
    }

    /// The seat with exactly this name, byte for byte; nil if there is none. Ids and labels may
    /// contain `-` themselves, so any `-` may be the one before the label.
    package func index(ofSeat name: String) -> SeatIndex? {
        var name = name
        return name.withUTF8 { index(ofSeat: $0) }
    }

    /// The seat with exactly this name, in UTF-8.
    package func index(ofSeat name: UnsafeBufferPointer<UInt8>) -> SeatIndex? {
        // Tries each dash that could end a row's prefix.
        for dash in prefixLengths where dash < name.count && name[dash] == UInt8(ascii: "-") {
            let prefix = UnsafeBufferPointer(rebasing: name[..<dash])
            let label = UnsafeBufferPointer(rebasing: name[(dash + 1)...])
            let hash = Self.prefixHash(prefix, in: self.hash)
            var candidate = prefixHashes.partitionIndex { $0 >= hash }
            while candidate < prefixHashes.count, prefixHashes[candidate] == hash {
                let row = Int(rowsByHash[candidate])
                if rows[row].prefix.withUnsafeBufferPointer({ $0.hasSameBytes(as: prefix) }),
                    let position = rows[row].position(of: label, in: seats(of: rows[row]))
                {
                    return SeatIndex(rowStarts[row] + UInt32(position))
                }
                candidate += 1
            }
        }
        return nil
    }
}

/// Layouts with the same content are equal.
extension Layout: Hashable {
    package static func == (a: Layout, b: Layout) -> Bool { a.hash == b.hash }
    package func hash(into hasher: inout Hasher) { hasher.combine(hash) }
}

/// A row's position, and how its seats are found by label.
struct RowEntry: Sendable {
    let section: Int
    let row: Int
    /// The row's first seat.
    let start: UInt32
    /// The beginning of its seats' names, without the last `-`.
    let prefix: [UInt8]
    /// How the prefix looks, if that differs from its spelling.
    let appearance: [UInt8]?
    /// Empty for ranges.
    let labels: LabelTable
    /// One for each seat, or empty.
    let marks: [SeatMarks]
    let isStanding: Bool

    /// - Parameter start: the row's first seat.
    init(
        _ row: LayoutRow, at position: Int, in section: LayoutSection, at sectionIndex: Int,
        start: UInt32, labels: LabelTable
    ) {
        self.section = sectionIndex
        self.row = position
        self.start = start
        self.labels = labels
        let name = [section.id, row.id].filter { !$0.isEmpty }.joined(separator: "-")
        prefix = Array(name.utf8)
        appearance = name.appearanceIfDifferent
        marks = row.marks
        isStanding = row.isStanding
    }

    func position(of label: UnsafeBufferPointer<UInt8>, in seats: RowSeats) -> Int? {
        switch seats {
        case .range(let first, let last):
            guard let number = UInt32(canonicalDecimal: label), first <= number, number <= last
            else { return nil }
            return Int(number - first)
        case .labels(let labels): return self.labels.position(of: label, in: labels)
        }
    }
}

extension UInt32 {
    /// The number that has these digits as its shortest decimal form.
    init?(canonicalDecimal digits: UnsafeBufferPointer<UInt8>) {
        guard 1...10 ~= digits.count, digits[0] != UInt8(ascii: "0") || digits.count == 1 else {
            return nil
        }
        var value: UInt64 = 0
        for digit in digits {
            guard UInt8(ascii: "0")...UInt8(ascii: "9") ~= digit else { return nil }
            value = value * 10 + UInt64(digit - UInt8(ascii: "0"))
        }
        self.init(exactly: value)
    }
}

extension RandomAccessCollection where Index == Int {
    /// The first index whose element satisfies `isBeyond`, or `endIndex` if none does. `isBeyond`
    /// must be false before that index and true from there on.
    package func partitionIndex(where isBeyond: (Element) -> Bool) -> Int {
        var (low, high) = (startIndex, endIndex)
        while low < high {
            let middle = (low + high) / 2
            if isBeyond(self[middle]) { high = middle } else { low = middle + 1 }
        }
        return low
    }
}

extension [UInt32] {
    /// The last index whose start isn't beyond `value`. Starts must rise, and the first must be
    /// zero.
    fileprivate func lastIndex(startingAtOrBefore value: UInt32) -> Int {
        partitionIndex { $0 > value } - 1
    }
}

/// Special properties of a seat in a row.
package struct SeatMarks: OptionSet, Hashable, Sendable {
    package let rawValue: UInt8
    package init(rawValue: UInt8) { self.rawValue = rawValue }

    /// There is an aisle before the seat, so the seats on its two sides are not neighbours.
    package static let aisleBefore = SeatMarks(rawValue: 1)
    /// The seat is only chosen for buyers who ask for an accessible one.
    package static let accessible = SeatMarks(rawValue: 2)
    static let all: SeatMarks = [.aisleBefore, .accessible]
}

// Rows by their index in `rows`, and their seats as numbers, for searches for neighbouring seats.

extension Layout {
    package func seats(ofRow row: Int) -> Range<Int> {
        Int(rows[row].start)..<(row + 1 < rows.count ? Int(rows[row + 1].start) : seatCount)
    }

    func isStanding(_ row: Int) -> Bool { rows[row].isStanding }

    func isAccessible(_ seat: Int, inRow row: Int) -> Bool {
        !rows[row].marks.isEmpty
            && rows[row].marks[seat - Int(rows[row].start)].contains(.accessible)
    }

    /// The first seat after `first` that has an aisle before it, or `end` if there is none.
    func aisle(inRow row: Int, after first: Int, before end: Int) -> Int {
        guard !rows[row].marks.isEmpty, first < end else { return end }
        let start = Int(rows[row].start)
        return (first + 1..<end).first { rows[row].marks[$0 - start].contains(.aisleBefore) } ?? end
    }

    /// The index of the section whose id looks like this one. Nil if there is none.
    package func section(lookingLike id: String) -> Int? {
        sectionsByID[SeatPrefix(bytes: Array(id.utf8))]
            ?? sectionsByAppearance[SeatPrefix(bytes: id.appearance)]?.first
    }
}
