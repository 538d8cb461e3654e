import Foundation
import Inventory
import Primitives
import SeatStore
import TestSupport
import Testing

/// A file takes a later format when it needs it, or stays as it was.
@Suite struct ConversionTests {
    /// Formats after this program's, made up for these tests. A delta that forgets a hold needs
    /// them.
    private static let steps = [
        "CREATE TABLE notes (event TEXT NOT NULL)",
        "ALTER TABLE notes ADD COLUMN note TEXT NOT NULL DEFAULT 'none'",
        "INSERT INTO notes SELECT event_id, name FROM events",
    ].map { sql in
        FileFormat.Step(events: sql, system: "") { !$0.forgottenHolds.isEmpty }
    }
    private static let later = FileFormat(steps: FileFormat.present.steps + steps)

    private static func open(
        _ directory: TemporaryDirectory, _ mode: StoreMode = .existing,
        _ formats: FileFormat = .present
    ) throws(StoreError) -> ShardStore {
        try ShardStore(
            path: directory.file("shard.sqlite"), shard: sampleShard, identity: identity(),
            mode: mode, formats: formats)
    }

    /// A file with a hold, as the first released program leaves it.
    private static func directory() throws -> TemporaryDirectory {
        let directory = try TemporaryDirectory()
        try open(directory, .create).write([
            delta(1) {
                $0.events = [event(1, seats: 4)]
                $0.holds = [hold(1, seats: [0], status: .expired)]
            }
        ])
        return directory
    }

    /// Rows that need all steps.
    private static let last = delta(2) { $0.forgottenHolds = [1] }

    private static func bytes(_ directory: TemporaryDirectory) throws -> Data {
        try Data(contentsOf: URL(filePath: directory.file("shard.sqlite")))
    }

    private static func format(_ directory: TemporaryDirectory) throws -> [String] {
        try SQLShell(directory.file("shard.sqlite")).rows("PRAGMA user_version")
    }

    /// This lets the previous release still open it.
    @Test func fileKeepsItsFormatUntilRowsNeedMore() throws {
        let directory = try Self.directory()
        try Self.open(directory, .existing, Self.later).write([
            delta(2) { $0.events = [event(1, seats: 4, revision: 2)] }
        ])
        #expect(try Self.format(directory) == ["8"])
    }

    @Test func fileIsConvertedWhenRowsNeedIt() throws {
        let directory = try Self.directory()
        try Self.open(directory, .existing, Self.later).write([Self.last])
        for _ in 1...2 {
            let store = try Self.open(directory, .existing, Self.later)
            #expect(store.appliedIndex.rawValue == 2)
            #expect(try store.load().events.map(\.number) == [1])
        }
        let shell = try SQLShell(directory.file("shard.sqlite"))
        #expect(try shell.rows("PRAGMA user_version") == ["\(Self.later.number)"])
        #expect(try shell.rows("SELECT format_version FROM meta") == ["\(Self.later.number)"])
        #expect(try shell.rows("SELECT note FROM notes") == ["Cup final 1"])
    }

    @Test func olderProgramRejectsAConvertedFile() throws {
        let directory = try Self.directory()
        try Self.open(directory, .existing, Self.later).write([Self.last])
        let before = try Self.bytes(directory)
        let error = wrongFile { () throws(StoreError) in _ = try Self.open(directory) }
        #expect(error?.key == "user_version")
        #expect(error?.found == "\(Self.later.number)")
        #expect(try Self.bytes(directory) == before)
    }

    /// The last step fails, as it would on a full disk. The file keeps its format, and the write is
    /// retried.
    @Test func failedConversionLeavesTheFileIntact() throws {
        let directory = try Self.directory()
        let broken = FileFormat.Step(events: "INSERT INTO nowhere VALUES (1)", system: "") { _ in
            true
        }
        let store = try Self.open(
            directory, .existing, FileFormat(steps: Self.later.steps + [broken]))
        #expect(thrown { () throws(StoreError) in try store.write([Self.last]) } != nil)
        #expect(store.appliedIndex.rawValue == 1)
        #expect(try Self.format(directory) == ["8"])
        try Self.open(directory, .existing, Self.later).write([Self.last])
        #expect(try Self.format(directory) == ["\(Self.later.number)"])
    }

    @Test func readingDoesNotConvertAFile() throws {
        let directory = try Self.directory()
        let before = try Self.bytes(directory)
        let store = try Self.open(directory, .readOnly, Self.later)
        #expect(try store.load().events.map(\.number) == [1])
        #expect(try Self.bytes(directory) == before)
    }
}
