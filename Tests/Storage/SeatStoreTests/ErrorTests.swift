import CSQLite
import Foundation
import Primitives
import TestSupport
import Testing

@testable import SeatStore

@Suite struct SQLiteErrorTests {
    @Test func resultCodesMapToErrorKinds() {
        let kinds: [(Int32, SQLiteError.Kind)] = [
            (SQLITE_FULL, .diskFull), (SQLITE_IOERR, .inputOutput), (SQLITE_CANTOPEN, .inputOutput),
            (SQLITE_CORRUPT, .corruption), (SQLITE_NOTADB, .corruption), (SQLITE_BUSY, .busy),
            (SQLITE_LOCKED, .busy), (SQLITE_CONSTRAINT, .constraint), (SQLITE_ERROR, .other),
            // SQLITE_IOERR_SHMSIZE and _SHMOPEN.
            (4_874, .diskFull), (4_618, .inputOutput),
        ]
        for (code, kind) in kinds { #expect(SQLiteError.Kind(extendedCode: code) == kind) }
    }

    @Test func sqliteErrorHasCodesMessageFileAndStatement() throws {
        let directory = try TemporaryDirectory()
        let connection = try Connection(path: directory.file("a"), mode: .create)
        try connection.execute("CREATE TABLE t (a INTEGER NOT NULL)")
        let error = thrown { () throws(StoreError) in
            try connection.execute("INSERT INTO t VALUES (NULL)")
        }
        guard case .sqlite(let failure) = error else {
            Issue.record("\(String(describing: error))")
            return
        }
        #expect(failure.code == SQLITE_CONSTRAINT)
        #expect(failure.extendedCode == SQLITE_CONSTRAINT | 5 << 8)
        #expect(failure.message.contains("t.a"))
        #expect(failure.sql == "INSERT INTO t VALUES (NULL)")
        #expect(failure.file == directory.file("a"))
        #expect(failure.description.contains("INSERT INTO t"))
    }

    @Test(
        arguments: [
            (SQLITE_FULL, "the disk is full; free some space"),
            (
                SQLITE_IOERR | 4 << 8,
                "the disk is failing, or the node's user can't access the file"
            ),
            (SQLITE_CORRUPT, "the file is damaged"),
            (SQLITE_BUSY, "another process has locked the file; stop it"),
            (SQLITE_CONSTRAINT, "a row violates the schema; keep a copy of the file"),
            (
                SQLITE_ERROR,
                "a bug in this program or a defect in the file; keep a copy of the file"
            ),
        ])
    func sqliteErrorSaysWhatToDo(_ code: Int32, _ message: String) {
        let error = SQLiteError(
            file: "/shards/00.sqlite", extendedCode: code, message: "no", sql: "SELECT 1")
        #expect(
            error.description
                == "/shards/00.sqlite: \(message) (SQLite: no, code \(code)) in: SELECT 1")
    }

    @Test(
        arguments: [
            ("node_id", "this is another node's file; put the right one back"),
            ("user_version", "another version of holdfast wrote it; use that version"),
        ])
    func aWrongFileSaysWhatToDo(_ key: String, _ advice: String) {
        let error = WrongFile(file: "/shards/00.sqlite", key: key, found: "3", expected: "1")
        #expect(error.description == "/shards/00.sqlite: \(key) is 3, expected 1: \(advice)")
    }

    @Test func statementCanRunAgainAfterAFullDisk() throws {
        let directory = try TemporaryDirectory()
        let connection = try Connection(path: directory.file("a"), mode: .create)
        try connection.execute("CREATE TABLE t (a BLOB); PRAGMA max_page_count = 8")
        let insert = try connection.prepare("INSERT INTO t VALUES (?)")
        insert.bind(blob: [UInt8](repeating: 1, count: 100_000))
        #expect(kind { () throws(StoreError) in try insert.run() } == .diskFull)
        insert.bind(blob: [1, 2])
        #expect(try insert.run() == 1)
    }

    @Test func anotherWritersLockIsBusy() throws {
        let directory = try TemporaryDirectory()
        let connection = try Connection(path: directory.file("a"), mode: .create)
        try connection.execute("CREATE TABLE t (a)")
        let shell = try SQLShell(directory.file("a"))
        shell.run("BEGIN IMMEDIATE")
        #expect(
            kind { () throws(StoreError) in try connection.execute("INSERT INTO t VALUES (1)") }
                == .busy)
        shell.run("COMMIT")
        try connection.execute("INSERT INTO t VALUES (1)")
    }

    @Test func fileThatIsNotADatabaseIsCorruption() throws {
        let directory = try TemporaryDirectory()
        try Data(repeating: 0x55, count: 8_192).write(
            to: URL(fileURLWithPath: directory.file("shard.sqlite")))
        let error = kind { () throws(StoreError) in _ = try openShard(directory, mode: .existing) }
        #expect(error == .corruption)
    }

    /// A missing file is damage, so a member of a cluster then fetches a snapshot from the others.
    @Test(arguments: [StoreMode.existing, .readOnly])
    func aMissingFileIsNeverAnEmptyShard(_ mode: StoreMode) throws {
        let directory = try TemporaryDirectory()
        let file = directory.file("shard.sqlite")
        let error = thrown { () throws(StoreError) in _ = try openShard(directory, mode: mode) }
        #expect(error == .damaged(DamagedFile(file: file, reason: "there is no such file")))
        #expect(!FileManager.default.fileExists(atPath: file))
    }

    private func kind(_ body: () throws(StoreError) -> Void) -> SQLiteError.Kind? {
        guard case .sqlite(let error) = thrown(body) else { return nil }
        return error.kind
    }
}

@Suite struct StatementTests {
    @Test func statementWithAMissingParameterTraps() async throws {
        // The directory is created here, because the crashing process wouldn't remove it.
        let directory = try TemporaryDirectory()
        await #expect(processExitsWith: .failure) { [path = directory.file("a") as String] in
            let connection = try Connection(path: path, mode: .create)
            let statement = try connection.prepare("SELECT ?, ?")
            statement.bind(Int64(1))
            _ = try statement.step()
        }
    }

    @Test func emptyTextAndBlobAreNotNull() throws {
        let directory = try TemporaryDirectory()
        let connection = try Connection(path: directory.file("a"), mode: .create)
        let statement = try connection.prepare("SELECT typeof(?), typeof(?), typeof(?)")
        statement.bind(text: "")
        statement.bind(blob: [])
        statement.bindNull()
        #expect(try statement.step())
        #expect(
            [statement.text(), statement.text(), statement.text()] == ["text", "blob", "null"])
    }

    @Test(arguments: [[], [0], [7], [4_294_967_295], [12, 3, 1_000_000, 10, 99]] as [[UInt32]])
    func seatListsRoundTripAsJSON(_ numbers: [UInt32]) throws {
        let directory = try TemporaryDirectory()
        let connection = try Connection(path: directory.file("a"), mode: .create)
        let seats = numbers.map { SeatIndex($0) }
        let echo = try connection.prepare("SELECT ?1, json(?1)")
        seats.bind(to: echo)
        #expect(try echo.step())
        #expect(try [SeatIndex](from: echo) == seats)
        #expect(echo.text() == "[\(numbers.map { "\($0)" }.joined(separator: ","))]")
    }

    @Test(arguments: ["", "[", "[1", "1]", "[,]", "[1,]", "[1,,2]", "[-1]", "[4294967296]", "[a]"])
    func malformedSeatListIsRejected(_ text: String) throws {
        let directory = try TemporaryDirectory()
        let connection = try Connection(path: directory.file("a"), mode: .create)
        let echo = try connection.prepare("SELECT ? AS seats")
        echo.bind(text: text)
        #expect(try echo.step())
        #expect(throws: StoreError.self) { try [SeatIndex](from: echo) }
    }
}
