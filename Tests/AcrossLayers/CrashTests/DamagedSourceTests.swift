import CSQLite
import Primitives
import Raft
import SeatStore
import SystemIO
import TestSupport
import Testing

@testable import NodeDirectory

/// A row has changed in the file of a running node. The node doesn't notice, because it works from
/// memory, but the change must not get into a copy.
@Suite struct DamagedSourceTests {
    @Test func noSnapshotIsMadeOfADamagedFile() throws {
        let folder = try NodeFiles.makeFolder()
        var storage = try NodeStorage(
            try NodeFiles.recover(folder.path, on: PosixDisk()), seed: 1, instance: 0)
        for _ in 0..<300 { try storage.step() }
        var store = try SnapshotStore(
            directory: "\(folder.path)/snapshots", owner: NodeFiles.identity.store)
        let make = { () throws(SnapshotError) in
            let copies: [ShardCopy]
            do throws(StoreError) {
                copies = try storage.store.shards.map { shard throws(StoreError) in
                    try shard.beginCopy()
                }
            } catch {
                throw .store(error)
            }
            _ = try store.make(
                at: LogPosition(term: Term(1), index: LogIndex(1)), copies, now: { .zero }
            ) { .proceed }
        }
        try make()
        #expect(store.oldest != nil)
        let changed = try storage.store.shards.dropLast().contains { shard in
            try changeAHold(in: "\(folder.path)/shards/\(shard.shard.name).sqlite")
        }
        #expect(changed)
        let error = #expect(throws: SnapshotError.self) { try make() }
        guard case .damaged = error else {
            Issue.record("\(String(describing: error))")
            return
        }
    }

    /// - Returns: whether there was a hold to change.
    private func changeAHold(in file: String) throws -> Bool {
        var database: OpaquePointer?
        defer { sqlite3_close_v2(database) }
        let sql = """
            UPDATE hold_blocks SET holds = replace(holds, '"held"', '"released"')
            """
        guard sqlite3_open(file, &database) == SQLITE_OK,
            sqlite3_exec(database, sql, nil, nil, nil) == SQLITE_OK
        else { throw CrashFailure("\(file) can't be changed") }
        return sqlite3_changes(database) > 0
    }
}
