import Primitives
import CSQLite

/// A prepared SQLite statement. Each `bind` fills the next parameter, and each read takes the next
/// column, so callers pass no indexes. A count detects a parameter that is missing or bound twice.
final class Statement {
    private let connection: Connection
    private let handle: OpaquePointer
    private let parameterCount: Int32
    private var boundCount: Int32 = 0
    private var readCount: Int32 = 0
    /// Holds bound strings until the end of the run, so that SQLite allocates nothing for them.
    private let strings: UnsafeMutableRawBufferPointer
    private static let textBytesPerParameter = 96
    private var textBytes = 0

    init(_ handle: OpaquePointer, of connection: Connection) {
        self.handle = handle
        self.connection = connection
        parameterCount = sqlite3_bind_parameter_count(handle)
        strings = .allocate(
            byteCount: Int(parameterCount) * Self.textBytesPerParameter, alignment: 1)
    }

    deinit {
        sqlite3_finalize(handle)
        strings.deallocate()
    }

    // MARK: Running

    /// Runs a statement without results, and makes it ready for the next run.
    /// - Returns: the number of rows that an INSERT, UPDATE or DELETE changed.
    @discardableResult
    func run() throws(StoreError) -> Int {
        let hasRow = try step()
        invariant(!hasRow, "a row from a statement that answers none: \(sql)")
        return connection.changes
    }

    /// Moves to the next row; false after the last, and then the statement is ready for its next
    /// run. A caller that stops before the last row calls `reset`.
    func step() throws(StoreError) -> Bool {
        invariant(
            boundCount == parameterCount,
            "bound \(boundCount) of \(parameterCount) parameters: \(sql)")
        readCount = 0
        let code = sqlite3_step(handle)
        switch code {
        case SQLITE_ROW: return true
        case SQLITE_DONE:
            reset()
            return false
        default:
            // The connection keeps the error message only until its next call, so read it before
            // resetting.
            let failure = connection.failure(code, sql)
            reset()
            throw failure
        }
    }

    /// Runs a statement that looks for one row, and makes it ready for the next run.
    /// - Returns: what `read` makes of the row; nil when there is none.
    func firstRow<Value>(
        _ read: (Statement) throws(StoreError) -> Value
    ) throws(StoreError) -> Value? {
        guard try step() else { return nil }
        defer { reset() }
        return try read(self)
    }

    /// Ends the current run. SQLite's result is ignored, because it repeats the error that `step`
    /// has thrown.
    func reset() {
        sqlite3_reset(handle)
        boundCount = 0
        textBytes = 0
    }

    private var sql: String { String(cString: sqlite3_sql(handle)) }

    // MARK: Binding, in order

    func bind(_ value: Int64) {
        check(sqlite3_bind_int64(handle, nextParameter(), value))
    }

    func bindNull() { check(sqlite3_bind_null(handle, nextParameter())) }

    /// Binds a constant of the program, which needs no copy.
    func bind(constant: StaticString) {
        let length = Int32(constant.utf8CodeUnitCount)
        constant.utf8Start.withMemoryRebound(to: CChar.self, capacity: constant.utf8CodeUnitCount) {
            check(sqlite3_bind_text(handle, nextParameter(), $0, length, nil))
        }
    }

    func bind(text: String) {
        var text = text
        text.withUTF8 { bind(text: UnsafeRawBufferPointer($0)) }
    }

    /// The bytes must be UTF-8.
    func bind(text: UnsafeRawBufferPointer) {
        bindText(size: text.count) { UnsafeMutableRawBufferPointer($0).copyMemory(from: text) }
    }

    /// Binds a string of this size that `write` puts into a buffer. It must be UTF-8.
    func bindText(size: Int, _ write: (UnsafeMutableBufferPointer<UInt8>) -> Void) {
        let end = textBytes + size
        // A text that is empty, or doesn't fit into `strings`, is written to a temporary buffer,
        // which SQLite copies.
        let usesOwnBuffer = size > 0 && end <= strings.count
        if !usesOwnBuffer {
            return withUnsafeTemporaryAllocation(of: UInt8.self, capacity: max(size, 1)) { buffer in
                let buffer = buffer.extracting(..<size)
                write(buffer)
                bind(buffer, for: Self.copied)
            }
        }
        let buffer = UnsafeMutableRawBufferPointer(rebasing: strings[textBytes..<end])
            .bindMemory(to: UInt8.self)
        textBytes = end
        write(buffer)
        // Nil is `SQLITE_STATIC`, which tells SQLite to use the bytes without copying them.
        bind(buffer, for: nil)
    }

    private func bind(
        _ text: UnsafeMutableBufferPointer<UInt8>, for keeping: sqlite3_destructor_type?
    ) {
        text.withMemoryRebound(to: CChar.self) { text in
            check(
                sqlite3_bind_text(
                    handle, nextParameter(), text.baseAddress, Int32(text.count), keeping))
        }
    }

    func bind(blob: UnsafeRawBufferPointer) {
        guard let start = blob.baseAddress, !blob.isEmpty else {
            return check(sqlite3_bind_zeroblob(handle, nextParameter(), 0))
        }
        check(
            sqlite3_bind_blob(handle, nextParameter(), start, Int32(blob.count), Self.copied))
    }

    func bind(blob: [UInt8]) { blob.withUnsafeBytes { bind(blob: $0) } }

    /// `SQLITE_TRANSIENT`, a macro that Swift does not import.
    private static var copied: sqlite3_destructor_type {
        unsafeBitCast(-1, to: sqlite3_destructor_type.self)
    }

    private func nextParameter() -> Int32 {
        boundCount += 1
        return boundCount
    }

    /// Binding fails only for a wrong index or an oversized value, which is a bug in this program.
    private func check(_ code: Int32) {
        invariant(code == SQLITE_OK, "SQLite \(code) binding parameter \(boundCount): \(sql)")
    }

    // MARK: Reading the current row, in order

    /// Moves past the next column if it is NULL, and returns whether it was.
    func skipNull() -> Bool {
        guard sqlite3_column_type(handle, readCount) == SQLITE_NULL else { return false }
        skip()
        return true
    }

    /// Goes back to the current row's first column.
    func rewind() { readCount = 0 }

    func skip() { readCount += 1 }

    func int64() -> Int64 {
        defer { readCount += 1 }
        return sqlite3_column_int64(handle, readCount)
    }

    func text() -> String { withText { String(decoding: $0, as: UTF8.self) } }

    func blob() -> [UInt8] {
        defer { readCount += 1 }
        guard let start = sqlite3_column_blob(handle, readCount) else { return [] }
        let count = Int(sqlite3_column_bytes(handle, readCount))
        return [UInt8](UnsafeRawBufferPointer(start: start, count: count))
    }

    /// The text's bytes, valid within the call only.
    func withText<Result>(_ body: (UnsafeBufferPointer<UInt8>) -> Result) -> Result {
        defer { readCount += 1 }
        let start = sqlite3_column_text(handle, readCount)
        let count = Int(sqlite3_column_bytes(handle, readCount))
        return body(UnsafeBufferPointer(start: start, count: count))
    }

    /// The error for a value that was just read and that this program never writes.
    func damaged(_ reason: String) -> StoreError {
        let column = sqlite3_column_name(handle, readCount - 1).map { String(cString: $0) } ?? "?"
        return connection.damaged("\(column): \(reason) in: \(sql)")
    }
}
