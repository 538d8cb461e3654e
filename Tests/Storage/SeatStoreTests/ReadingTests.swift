import Foundation
import Inventory
import Primitives
import SeatStore
import TestSupport
import Testing

/// A tool that opens a stopped node's file sees everything that was written, and changes nothing.
@Suite struct ReadOnlyTests {
    /// A file with rows in the database and later ones in the WAL, as a killed process leaves them.
    private func afterACrash() throws -> (directory: TemporaryDirectory, expected: ShardImage) {
        let live = try TemporaryDirectory()
        let store = try openShard(live)
        var model = SaleModel(seed: 11)
        for _ in 0..<40 { try store.write([model.nextDelta()]) }
        _ = try store.checkpoint()
        for _ in 0..<40 { try store.write([model.nextDelta()]) }
        let directory = try TemporaryDirectory()
        try live.copyAsAfterCrash("shard.sqlite", to: directory)
        return (directory, try store.load())
    }

    private func contents(of directory: TemporaryDirectory) throws -> [String: Data] {
        let names = try FileManager.default.contentsOfDirectory(atPath: directory.path)
        return Dictionary(
            uniqueKeysWithValues: try names.map {
                ($0, try Data(contentsOf: URL(filePath: directory.file($0))))
            })
    }

    @Test func readOnlyStoreSeesRowsInTheWAL() throws {
        let (directory, expected) = try afterACrash()
        let before = try contents(of: directory)
        #expect(before.count == 2)
        do {
            let store = try openShard(directory, mode: .readOnly)
            try store.checkIntegrity()
            #expect(try store.load().differences(from: expected) == [])
        }
        #expect(try contents(of: directory) == before)
    }

    /// A process that shuts down cleanly leaves no WAL.
    @Test func readOnlyStoreOpensWithoutAWAL() throws {
        let directory = try TemporaryDirectory()
        do { try openShard(directory).write([delta(7) { $0.events = [event(1, seats: 30)] }]) }
        let before = try contents(of: directory)
        #expect(before.count == 1)
        do { #expect(try openShard(directory, mode: .readOnly).load().seats[0].images.count == 30) }
        #expect(try contents(of: directory) == before)
    }

    @Test func readOnlyStoreRejectsWrites() throws {
        let (directory, expected) = try afterACrash()
        let before = try contents(of: directory)
        do {
            let store = try openShard(directory, mode: .readOnly)
            let next = expected.appliedIndex.next.rawValue
            let later = ShardDelta(
                shard: sampleShard, appliedIndex: LogIndex(next), clock: expected.clock, digest: 0,
                checksum: 0, changes: RowChanges())
            #expect(throws: StoreError.self) { try store.write([later]) }
            #expect(throws: StoreError.self) { try store.checkpoint() }
        }
        #expect(try contents(of: directory) == before)
    }

    @Test func readOnlyStoreCreatesNoFile() throws {
        let directory = try TemporaryDirectory()
        #expect(throws: StoreError.self) { try openShard(directory, mode: .readOnly) }
        #expect(try contents(of: directory).isEmpty)
    }

    @Test func identityCanBeReadFromAShardFile() throws {
        let (directory, _) = try afterACrash()
        #expect(try StoreIdentity(statedBy: directory.file("shard.sqlite")) == identity())
    }

    /// A page of an index is damaged, although every row is right.
    @Test func integrityCheckFindsADamagedIndex() throws {
        let directory = try TemporaryDirectory()
        do { try openShard(directory).write([delta(7) { $0.events = [event(1, seats: 30)] }]) }
        try SQLShell(directory.file("shard.sqlite")).run(
            """
            PRAGMA writable_schema = ON;
            UPDATE sqlite_schema SET rootpage = (
                SELECT rootpage FROM sqlite_schema WHERE name = 'sqlite_autoindex_orders_1')
            WHERE name = 'sqlite_autoindex_events_1'
            """)
        let store = try openShard(directory, mode: .readOnly)
        let error = thrown { () throws(StoreError) in try store.checkIntegrity() }
        #expect("\(error.map { "\($0)" } ?? "")".contains("integrity_check"))
    }
}
