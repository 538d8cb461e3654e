import Foundation
import Inventory
import Primitives
@testable import SeatStore
import TestSupport
import Testing

@Suite struct SQLiteVersionTests {
    @Test func sqliteWithoutStrictTablesIsRejected() throws {
        #expect(SQLiteVersion(number: 3_037_000).tooOldMessage == nil)
        let message = "SQLite 3.37.0 or later is required, but libsqlite3 is 3.36.2"
        #expect(SQLiteVersion(number: 3_036_002).tooOldMessage == message)
    }
}

@Suite struct ShardIdentityTests {
    private let directory: TemporaryDirectory

    init() throws { directory = try TemporaryDirectory() }

    @Test func ownerCanReopenItsShardFile() throws {
        _ = try openShard(directory)
        #expect(try openShard(directory, mode: .existing).appliedIndex == .zero)
        #expect(try openShard(directory, mode: .create).appliedIndex == .zero)
    }

    @Test(
        arguments: [
            ("cluster_id", identity(cluster: 0xC2)), ("group_no", identity(group: 1)),
            ("node_id", identity(node: 3)), ("incarnation", identity(incarnation: 78)),
            ("shard_count", identity(shardCount: 9)),
        ] as [(String, StoreIdentity)])
    func shardFileOfAnotherOwnerIsRejected(_ key: String, _ other: StoreIdentity) throws {
        let path = directory.file("shard.sqlite")
        _ = try openShard(directory)
        for mode in [StoreMode.existing, .create] {
            let error = wrongFile { () throws(StoreError) in
                _ = try ShardStore(path: path, shard: sampleShard, identity: other, mode: mode)
            }
            #expect(error?.key == key)
            #expect(error?.file == path)
            #expect(error.map { $0.found != $0.expected } == true)
        }
    }

    @Test func fileOfAnotherShardIsRejected() throws {
        _ = try openShard(directory)
        let error = wrongFile { () throws(StoreError) in
            _ = try openShard(directory, shard: ShardID(4))
        }
        #expect(
            error
                == WrongFile(
                    file: directory.file("shard.sqlite"), key: "shard", found: "03",
                    expected: "04"))
        let path = directory.file("shard.sqlite")
        #expect(error?.description.hasPrefix("\(path): shard is 03, expected 04: ") == true)
    }

    @Test(arguments: [
        ("user_version", "\(FileFormat.present.number + 1)", "\(FileFormat.present.number)"),
        ("application_id", "7", "1751544692"),
    ])
    func fileOfNewerVersionOrOtherProgramIsRejected(
        _ key: String, _ found: String, _ expected: String
    ) throws {
        _ = try openShard(directory)
        try SQLShell(directory.file("shard.sqlite")).run("PRAGMA \(key) = \(found)")
        let error = wrongFile { () throws(StoreError) in
            _ = try openShard(directory, mode: .existing)
        }
        #expect(error?.key == key)
        #expect(error?.found == found)
        #expect(error?.expected == expected)
    }

    /// An interrupted `init` or a power cut leaves such a file.
    @Test func emptyFileIsDamagedButCanBeRecreated() throws {
        #expect(
            FileManager.default.createFile(atPath: directory.file("shard.sqlite"), contents: nil))
        guard
            case .damaged = thrown({ () throws(StoreError) in
                _ = try openShard(directory, mode: .existing)
            })
        else {
            Issue.record("opened")
            return
        }
        #expect(try openShard(directory, mode: .create).appliedIndex == .zero)
    }

    /// A flipped bit would have this effect.
    @Test func changedSchemaIsDamage() throws {
        _ = try openShard(directory)
        let shell = try SQLShell(directory.file("shard.sqlite"))
        shell.run("CREATE INDEX mine ON orders (user_id)")
        _ = try openShard(directory, mode: .existing)
        shell.run(
            """
            PRAGMA writable_schema = ON;
            UPDATE sqlite_schema SET sql = replace(sql, 'confirmed', 'confirmee')
                WHERE name = 'orders'
            """)
        guard
            case .damaged(let file) = thrown({ () throws(StoreError) in
                _ = try openShard(directory, mode: .existing)
            })
        else {
            Issue.record("a changed schema was taken")
            return
        }
        #expect(file.reason.contains("schema"))
    }

    /// SQLite would open it, and refuse to write or to read, but not call it damaged.
    @Test(arguments: [18, 47])
    func unknownFormatInSQLiteHeaderIsDamage(byte: Int) throws {
        _ = try openShard(directory)
        let file = URL(filePath: directory.file("shard.sqlite"))
        var bytes = try Data(contentsOf: file)
        bytes[byte] = 9
        try bytes.write(to: file)
        let error = thrown { () throws(StoreError) in
            _ = try openShard(directory, mode: .existing)
        }
        #expect(error?.isDamage == true, "\(String(describing: error))")
    }

    @Test func missingMetaRowIsDamage() throws {
        _ = try openShard(directory)
        try SQLShell(directory.file("shard.sqlite")).run("DELETE FROM meta")
        guard
            case .damaged = thrown({ () throws(StoreError) in
                _ = try openShard(directory, mode: .existing)
            })
        else {
            Issue.record("opened")
            return
        }
    }
}
