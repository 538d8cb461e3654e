import Glibc
package import HTTPProtocol
import PaymentProtocol
package import Primitives

/// The file of a simulated provider's *book*, which is its record of all payments and refunds.
///
/// Each iteration of the event loop appends one line, and syncs it before any answer is sent. A
/// line that a crash cut short (a *torn* line) was never acknowledged, so it is dropped. Only the
/// last line can be torn, because no line is written before the previous one is durable. Any other
/// bad line is damage, and the provider refuses to start, because its money can no longer be
/// counted.
package struct BookFile<Store: Disk, Record: BookRecord> {
    private var disk: Store
    private let file: FileHandle
    private var end: Int
    /// Records for the next line, with commas between them.
    private var pending: [UInt8] = []
    /// The size of the torn line that was dropped at startup.
    package let tornBytes: Int

    /// Opens or creates `directory/ledger.jsonl`, and reads it. This process must own the
    /// directory.
    package init(
        disk: consuming Store, directory: String, reading apply: (Record) -> Void
    ) throws(ProviderError) {
        let bytes: [UInt8]
        do throws(DiskError) {
            file = try Self.open(directory, on: &disk)
            bytes = try disk.read(file, at: 0, count: try disk.size(file))
        } catch {
            throw .disk(error)
        }
        let intactEnd = try BookLine.read(bytes, of: "\(directory)/\(bookFileName)", apply)
        end = bytes.count
        tornBytes = end - intactEnd
        do throws(DiskError) {
            if tornBytes > 0 {
                // Overwrite the torn line with spaces, which readers skip. If this write is torn
                // too, the rest still fails its checksum.
                let blanks = [UInt8](repeating: UInt8(ascii: " "), count: tornBytes - 1)
                try disk.write(file, at: intactEnd, blanks + [UInt8(ascii: "\n")])
                try disk.sync(file)
            }
        } catch {
            throw .disk(error)
        }
        self.disk = disk
    }

    private static func open(
        _ directory: String, on disk: inout Store
    ) throws(DiskError) -> FileHandle {
        try disk.makeDirectory(directory)
        let exists = try disk.list(directory: directory).contains(bookFileName)
        let file = try disk.open(
            "\(directory)/\(bookFileName)", mode: exists ? .existing : .create)
        try syncNames(upFrom: directory, on: &disk)
        return file
    }

    /// Makes the file's name durable, and those of its parent directories. This includes an
    /// existing file, because its creator may have been killed before syncing. It stops at a
    /// directory that we may not read, because we can't have created that one or any above it.
    private static func syncNames(
        upFrom directory: String, on disk: inout Store
    ) throws(DiskError) {
        try disk.sync(directory: directory)
        var path = directory
        while let parent = parent(of: path) {
            do throws(DiskError) {
                try disk.sync(directory: parent)
            } catch {
                guard error.errno == EACCES else { throw error }
                return
            }
            path = parent
        }
    }

    /// Nil for `/` and `.`.
    private static func parent(of directory: String) -> String? {
        var path = Substring(directory)
        while path.count > 1, path.last == "/" { path.removeLast() }
        if path == "/" || path == "." { return nil }
        guard let slash = path.lastIndex(of: "/") else { return "." }
        return slash == path.startIndex ? "/" : String(path[..<slash])
    }

    /// Queues a record for the next `commit`.
    package mutating func append(_ record: Record) {
        if !pending.isEmpty { pending.append(UInt8(ascii: ",")) }
        pending.appendJSONObject { record.writeRecord(to: &$0) }
    }

    /// Makes the queued records durable, with one write and one sync. After an error, the file's
    /// contents are unknown, so the process must end without answering.
    package mutating func commit() throws(ProviderError) {
        guard !pending.isEmpty else { return }
        let line = BookLine.line(of: pending)
        do throws(DiskError) {
            try disk.write(file, at: end, line)
            try disk.sync(file)
        } catch {
            throw .disk(error)
        }
        end += line.count
        pending.removeAll(keepingCapacity: true)
    }
}

/// A record in a book.
package protocol BookRecord {
    /// Writes the members that the initialiser reads back.
    func writeRecord(to object: inout JSONObjectWriter)
    /// Returns nil if a member is missing or invalid.
    init?(_ value: JSONValue)
}

private let bookFileName = "ledger.jsonl"

/// A line of the book. It is JSON, so that people and tools can read it:
///
///     {"crc32c":"1f2e3d4c","records":[{"type":"created",…},{"type":"moved",…}]}
///
/// The checksum covers the array's bytes. It is at a fixed offset, so that it can be checked before
/// anything is parsed, because a torn line may be missing any of its sectors.
private enum BookLine {
    private static let head = Array("{\"crc32c\":\"".utf8)
    private static let middle = Array("\",\"records\":".utf8)
    private static let checksumCount = 8

    /// Builds a whole line, with its line feed, from comma-separated records.
    static func line(of records: [UInt8]) -> [UInt8] {
        let array = [UInt8(ascii: "[")] + records + [UInt8(ascii: "]")]
        return head + checksum(array[...]) + middle + array + Array("}\n".utf8)
    }

    /// Parses a line without its line feed. Returns nil if the line wasn't written completely.
    static func records<Record: BookRecord>(in line: ArraySlice<UInt8>) -> [Record]? {
        let arrayStart = line.startIndex + head.count + checksumCount + middle.count
        guard arrayStart < line.endIndex, line.last == UInt8(ascii: "}") else { return nil }
        let array = line[arrayStart..<line.endIndex - 1]
        guard line[..<arrayStart] == (head + checksum(array) + middle)[...],
            case .array(let values)? = try? JSONValue(parsing: Array(array))
        else { return nil }
        let records = values.compactMap(Record.init)
        return records.count == values.count ? records : nil
    }

    /// Reads the lines of the file at `path`.
    /// - Returns: the end of the last intact line. At most one bad line follows it.
    static func read<Record: BookRecord>(
        _ bytes: [UInt8], of path: String, _ apply: (Record) -> Void
    ) throws(ProviderError) -> Int {
        var intactEnd = 0
        while let newline = bytes[intactEnd...].firstIndex(of: UInt8(ascii: "\n")) {
            let line = bytes[intactEnd..<newline]
            if !line.allSatisfy({ $0 == UInt8(ascii: " ") }) {
                guard let records: [Record] = records(in: line) else {
                    guard newline == bytes.count - 1 else {
                        throw .damaged(path, offset: intactEnd)
                    }
                    break
                }
                for record in records { apply(record) }
            }
            intactEnd = newline + 1
        }
        return intactEnd
    }

    private static func checksum(_ bytes: ArraySlice<UInt8>) -> [UInt8] {
        let value = CRC32C.checksum(bytes)
        return Array(Hex.encode(withUnsafeBytes(of: value.bigEndian) { Array($0) }).utf8)
    }
}

extension ProviderBook.Record: BookRecord {
    func writeRecord(to object: inout JSONObjectWriter) {
        switch self {
        case .created(let payment):
            object.field("type", "created")
            payment.visible.writeProviderPayment(to: &object)
            object.field("token", payment.token)
            object.field("created_ms", payment.createdAt.rawValue)
        case .statusChanged(let reference, let status, let dueAt):
            object.field("type", "moved")
            object.field("payment_id", reference)
            object.field("status", status.rawValue)
            object.field("due_ms", dueAt?.rawValue)
        case .refunded(let refund):
            object.field("type", "refunded")
            refund.writeProviderRefund(to: &object)
        case .refundStatusChanged(let id, let status):
            object.field("type", "refund_moved")
            object.field("refund_id", id)
            object.field("status", status.rawValue)
        }
    }

    init?(_ value: JSONValue) {
        switch value["type"]?.text {
        case "created":
            guard let shown = ProviderPayment(value), let token = value["token"]?.text,
                let created = value["created_ms"]?.integer
            else { return nil }
            self = .created(
                ProviderBook.Payment(visible: shown, token: token, createdAt: WallTime(created)))
        case "moved":
            guard let reference = value["payment_id"]?.text,
                let status = value["status"]?.text.flatMap(ProviderPayment.Status.init(rawValue:))
            else { return nil }
            self = .statusChanged(
                reference: reference, status, dueAt: value["due_ms"]?.integer.map { WallTime($0) })
        case "refunded":
            guard let refund = ProviderRefund(value), !refund.paymentReference.isEmpty else {
                return nil
            }
            self = .refunded(refund)
        case "refund_moved":
            guard let id = value["refund_id"]?.text,
                let status = value["status"]?.text.flatMap(ProviderRefund.Status.init(rawValue:))
            else { return nil }
            self = .refundStatusChanged(id: id, status)
        default:
            return nil
        }
    }
}
