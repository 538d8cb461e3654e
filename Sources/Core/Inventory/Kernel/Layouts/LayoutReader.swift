import Primitives

/// Decodes a venue's seating layout as its bytes arrive, in pieces of any size, because decoding a
/// large one at once would block the node's thread for too long. `LayoutCodec` defines the
/// encoding.
struct LayoutReader: Sendable {
    /// The next item in the bytes. Each arrow lists the items that may follow.
    private enum Item: Sendable {
        /// → section, end
        case head
        /// → row, section, end
        case section
        /// → label, row, section, end
        case row
        /// → label, row, section, end
        case label
        case end
    }

    private var item = Item.head
    private var version: UInt8 = 0
    private var sectionsLeft: UInt64 = 0
    private var rowsLeft: UInt64 = 0
    private var sections: [LayoutSection] = []
    private var rowEntries: [RowEntry] = []
    private var seatCount = 0
    /// The row of labels that is being read.
    private var row = RowOfLabels(id: "", labelCount: 0, hasMarks: false)
    /// The beginning of an item whose end has not arrived yet.
    private var rest: [UInt8] = []
    /// Why there is no layout. If only bytes are missing, this may change.
    private var lastError: LayoutCodecError? = .bytes(.truncated(needed: 1, remaining: 0))

    private struct RowOfLabels: Sendable {
        let id: String
        let labelCount: Int
        let hasMarks: Bool
        var labels: [String] = []
        var marks: [SeatMarks] = []
        var table: LabelTable

        init(id: String, labelCount: Int, hasMarks: Bool) {
            self.id = id
            self.labelCount = labelCount
            self.hasMarks = hasMarks
            table = LabelTable(labelCount: labelCount)
            labels.reserveCapacity(labelCount)
        }
    }

    /// Reads the next bytes.
    mutating func read(_ bytes: [UInt8]) {
        if let lastError, !lastError.isTruncation { return }
        let bytes = rest.isEmpty ? bytes : rest + bytes
        var reader = ByteReader(bytes)
        var start = 0
        do throws(LayoutCodecError) {
            while item != .end {
                try readItem(&reader)
                start = reader.offset
            }
            do { try reader.requireEnd() } catch { throw .bytes(error) }
            lastError = nil
        } catch {
            lastError = error
        }
        rest = Array(bytes[start...])
    }

    /// The layout, once all its bytes have been read.
    /// - Parameter hash: the hash of all the bytes.
    func layout(hash: UInt128) throws(LayoutCodecError) -> Layout {
        if let lastError { throw lastError }
        return Layout(sections: sections, entries: rowEntries, hash: hash)
    }

    /// Changes nothing until the whole item is read, so that it can be tried again.
    private mutating func readItem(_ reader: inout ByteReader) throws(LayoutCodecError) {
        switch item {
        case .head:
            let version = try reader.layout { (r) throws(ByteReaderError) in try r.u8() }
            guard LayoutCodec.version...LayoutCodec.versionWithMarks ~= version else {
                throw .unknownVersion(version)
            }
            sectionsLeft = try reader.number()
            self.version = version
            item = next
        case .section:
            let id = try reader.text()
            let name = try reader.text()
            let color = try reader.text()
            rowsLeft = try reader.number()
            sectionsLeft -= 1
            sections.append(
                LayoutSection(id: id, name: name, color: color.isEmpty ? nil : color, rows: []))
            item = next
        case .row:
            try readRow(&reader)
        case .label:
            let label = try reader.text()
            if row.hasMarks { row.marks.append(try reader.marks()) }
            row.labels.append(label)
            row.table.insert(at: row.labels.count - 1, of: row.labels)
            endRowOfLabels()
        case .end:
            break
        }
    }

    /// The item after a complete row, or a head.
    private var next: Item {
        if rowsLeft > 0 { return .row }
        return sectionsLeft > 0 ? .section : .end
    }

    private mutating func readRow(_ reader: inout ByteReader) throws(LayoutCodecError) {
        let id = try reader.text()
        let kind = try reader.layout { (r) throws(ByteReaderError) in try r.u8() }
        let rowKind = LayoutCodec.RowKind(rawValue: kind)
        switch rowKind {
        case .standing where version == LayoutCodec.version,
            .markedLabels where version == LayoutCodec.version:
            throw .unknownRowKind(kind)
        // A row without an id means standing places, and no version has ever encoded those as one
        // of these kinds.
        case .range where id.isEmpty, .labels where id.isEmpty && version == LayoutCodec.version:
            throw .unknownRowKind(kind)
        case .standing:
            guard let count = UInt32(exactly: try reader.number()), count > 0, id.isEmpty else {
                throw .emptyRange
            }
            try append(.standing(count))
        case .range:
            let (first, last) = (try reader.number(), try reader.number())
            guard let first = UInt32(exactly: first), let last = UInt32(exactly: last),
                first <= last
            else { throw .emptyRange }
            try append(LayoutRow(id: id, seats: .range(first: first, last: last)))
        case .labels, .markedLabels:
            let count = try reader.number()
            guard count <= UInt64(Layout.seatCountMax - seatCount) else { throw .tooManySeats }
            row = RowOfLabels(
                id: id, labelCount: Int(count), hasMarks: rowKind == .markedLabels)
            rowsLeft -= 1
            item = .label
            endRowOfLabels()
        case nil: throw .unknownRowKind(kind)
        }
    }

    private mutating func append(_ row: LayoutRow) throws(LayoutCodecError) {
        guard row.seats.count <= Layout.seatCountMax - seatCount else { throw .tooManySeats }
        rowsLeft -= 1
        append(row, LabelTable(labelCount: 0))
    }

    private mutating func endRowOfLabels() {
        guard row.labels.count == row.labelCount else { return }
        append(LayoutRow(id: row.id, seats: .labels(row.labels), marks: row.marks), row.table)
        row = RowOfLabels(id: "", labelCount: 0, hasMarks: false)
    }

    private mutating func append(_ row: LayoutRow, _ table: LabelTable) {
        let section = sections.count - 1
        rowEntries.append(
            RowEntry(
                row, at: sections[section].rows.count, in: sections[section], at: section,
                start: UInt32(seatCount), labels: table))
        sections[section].rows.append(row)
        seatCount += row.seats.count
        item = next
    }
}

extension LayoutCodecError {
    fileprivate var isTruncation: Bool {
        if case .bytes(.truncated) = self { true } else { false }
    }
}

extension ByteReader {
    fileprivate mutating func number() throws(LayoutCodecError) -> UInt64 {
        try layout { (r) throws(ByteReaderError) in try r.varint() }
    }

    fileprivate mutating func text() throws(LayoutCodecError) -> String {
        try layout { (r) throws(ByteReaderError) in try r.string(max: Layout.textBytesMax) }
    }

    fileprivate mutating func marks() throws(LayoutCodecError) -> SeatMarks {
        let marks = SeatMarks(rawValue: try layout { (r) throws(ByteReaderError) in try r.u8() })
        guard marks.isSubset(of: .all) else { throw .unknownMarks(marks.rawValue) }
        return marks
    }

    /// Runs `read`, and converts its error to a `LayoutCodecError`.
    fileprivate mutating func layout<Value>(
        _ read: (inout ByteReader) throws(ByteReaderError) -> Value
    ) throws(LayoutCodecError) -> Value {
        do { return try read(&self) } catch { throw .bytes(error) }
    }
}
