import Primitives

/// A shard's terms by hold number.
struct HoldTermsTable: Sendable {
    /// Rows are boxed. A dictionary doubles in one allocation, which for rows of 216 bytes would be
    /// larger than a node's reserve of memory.
    private enum Box {
        /// Only a reference, a name and an address. This takes one allocation instead of five.
        case plain([UInt8])
        indirect case other(HoldTermsRow)
    }

    private var boxes: [UInt64: Box] = [:]

    var isEmpty: Bool { boxes.isEmpty }

    subscript(number: UInt64) -> HoldTermsRow? {
        switch boxes[number] {
        case .plain(let bytes)?: try? HoldTermsRow(holdNumber: number, plain: bytes)
        case .other(let row)?: row
        case nil: nil
        }
    }

    /// Faster than the plain subscript, but may be nil for a row that only has annotations.
    subscript(forRules number: UInt64) -> HoldTermsRow? {
        guard !boxes.isEmpty, case .other(let row)? = boxes[number] else { return nil }
        return row
    }

    /// About the memory that the hold's terms take.
    func bytes(ofHold number: UInt64) -> Int {
        switch boxes[number] {
        case .plain(let bytes)?: bytes.count
        case .other(let row)?: MemoryLayout<HoldTermsRow>.size + row.annotations.bytes
        case nil: 0
        }
    }

    mutating func set(_ row: HoldTermsRow) {
        let bytes = row.plainBytes
        let isPlain = (try? HoldTermsRow(holdNumber: row.holdNumber, plain: bytes)) == row
        boxes[row.holdNumber] = isPlain ? .plain(bytes) : .other(row)
    }

    mutating func removeValue(forKey number: UInt64) -> HoldTermsRow? {
        guard !boxes.isEmpty, let row = self[number] else { return nil }
        boxes[number] = nil
        boxes.shrinkIfSparse()
        return row
    }
}

extension Annotations {
    /// A string's value, and the header of its allocation.
    private static let bytesPerText = 56

    fileprivate var bytes: Int {
        func bytes(_ text: String?) -> Int { text.map { Self.bytesPerText + $0.utf8.count } ?? 0 }
        let names = bytes(reference) + bytes(holder?.name) + bytes(holder?.email)
        return (metadata ?? []).reduce(names) { $0 + bytes($1.key) + bytes($1.value) }
    }
}

extension HoldTermsRow {
    fileprivate var plainBytes: [UInt8] {
        let holder = annotations.holder
        let texts = [annotations.reference, holder?.name, holder?.email, holder?.language]
        var writer = ByteWriter(capacity: texts.reduce(32) { $0 + ($1?.utf8.count ?? 0) })
        for text in texts { writer.string(text ?? "") }
        writer.u64(firstAnnotations ?? 0)
        if let subjects, let user = subjects.users.first {
            writer.u32(subjects.eventNumber)
            writer.u128(user)
        }
        return writer.bytes
    }

    fileprivate init(holdNumber: UInt64, plain bytes: [UInt8]) throws(ByteReaderError) {
        self.init(holdNumber: holdNumber, allotment: 0, exchangedOrder: 0, exchangedSeats: [])
        var reader = ByteReader(bytes)
        func text() throws(ByteReaderError) -> String? {
            let text = try reader.string(max: .max)
            return text.isEmpty ? nil : text
        }
        annotations.reference = try text()
        let holder = TicketHolder(name: try text(), email: try text(), language: try text())
        annotations.holder = holder == .blank ? nil : holder
        let digest = try reader.u64()
        firstAnnotations = digest == 0 ? nil : digest
        guard reader.offset < bytes.count else { return }
        subjects = DataSubjects(eventNumber: try reader.u32(), users: [try reader.u128()])
    }
}
