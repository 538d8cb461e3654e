import Foundation
import Inventory
import Primitives
import Raft
import Testing
import Wire

/// Entries of old feature levels must have the effect that they had in release 0.7.0. If a test
/// fails, a rule has changed that users' stored logs rely on. Never record these files again.
///
/// The code of `d1aa91a1` wrote the files in `RecordedLogs`. A name begins with the log's levels.
/// A `seed` log has the committed entries of a simulated node that was held at those levels. A
/// `life` log has random commands of `WholeLifeTests`, without most of those that changed nothing.
/// A `script` log has one sale that was written to reach rare conditions. The logs were chosen and
/// cut by moving each condition of `FeatureLevel` one level up or down, and seeing which noticed.
@Suite struct RecordedLogTests {
    private static let folder =
        URL(filePath: #filePath).deletingLastPathComponent().appending(path: "RecordedLogs")

    private static func names() throws -> [String] {
        try FileManager.default.contentsOfDirectory(atPath: folder.path).sorted()
    }

    @Test(arguments: try names())
    func recordedLogReplaysToItsDigests(name: String) throws {
        let log = try RecordedLog(Self.folder.appending(path: name))
        var inventory = Inventory(shardCount: log.shardCount)
        for (entry, fingerprint) in log.entries {
            try inventory.replay(entry)
            try #require(
                inventory.fingerprint == fingerprint,
                "entry \(entry.index) of level \(inventory.appliedLevel.rawValue)")
        }
    }

    @Test func everyLevelThatIsOnlyReplayedHasEntries() throws {
        let levels = try Self.names()
            .flatMap { try RecordedLog(Self.folder.appending(path: $0)).entries.map(\.entry) }
            .filter { $0.kind == .commands }
            .compactMap { CommandBatch.head(of: $0.data)?.level.rawValue }
        #expect(Set(3..<FeatureLevel.oldestWritten.rawValue).subtracting(levels) == [])
    }
}

/// A file has the number of shards (u8). Then it has each entry's kind (u8), its data with their
/// length, and the state's fingerprint after the entry (u64).
private struct RecordedLog {
    let shardCount: Int
    private(set) var entries: [(entry: Entry, fingerprint: UInt64)] = []

    init(_ file: URL) throws {
        var input = ByteReader([UInt8](try Data(contentsOf: file)))
        shardCount = Int(try input.u8())
        while input.remaining > 0 {
            let kind = EntryKind(rawValue: try input.u8())
            let entry = Entry(
                index: LogIndex(UInt64(entries.count + 1)), term: .zero, kind: try #require(kind),
                data: try input.bytes(max: Entry.dataBytesMax))
            entries.append((entry, try input.u64()))
        }
    }
}

extension Inventory {
    /// The digest, plus the shards' checksums, which also cover the rows that it leaves out.
    fileprivate var fingerprint: UInt64 {
        shards.reduce(digest) { $0 &+ position(of: $1).checksum }
    }

    fileprivate mutating func replay(_ entry: Entry) throws {
        switch entry.kind {
        case .noop: passEntry(entry.index)
        case .configuration: applyMembers(entry.data, at: entry.index)
        case .commands:
            let batch = try CommandBatch(decoding: entry.data)
            beginEntry(entry.index, stamp: batch.stamp, level: batch.featureLevel)
            for command in batch.commands { _ = apply(command) }
            endEntry()
        }
    }
}
