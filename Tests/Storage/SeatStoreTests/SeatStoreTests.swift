import Foundation
import Inventory
import Primitives
import SeatStore
import TestSupport
import Testing

@Suite struct SeatStoreDirectoryTests {
    private let directory: TemporaryDirectory

    init() throws { directory = try TemporaryDirectory() }

    private let three = identity(shardCount: 3)

    @Test func storeHasOneFilePerShard() throws {
        let store = try SeatStore(directory: directory.path, identity: three, mode: .create)
        #expect(store.shards.map(\.shard) == [ShardID(0), ShardID(1), ShardID(2), .system])
        for name in ["00.sqlite", "01.sqlite", "02.sqlite", "system.sqlite"] {
            #expect(FileManager.default.fileExists(atPath: directory.file(name)))
        }
    }

    @Test func eachDeltaGoesToItsShardsFile() throws {
        do {
            let store = try SeatStore(directory: directory.path, identity: three, mode: .create)
            try store.write([
                delta(1, shard: ShardID(2)) { $0.events = [event(1, seats: 3)] },
                delta(1, shard: .system),
                delta(4, shard: ShardID(2)),
                delta(3, shard: ShardID(0)),
            ])
            #expect(store[ShardID(2)].appliedIndex == LogIndex(4))
            #expect(store[.system].appliedIndex == LogIndex(1))
        }
        let store = try SeatStore(directory: directory.path, identity: three, mode: .existing)
        let images = try store.loadAll()
        #expect(images.map(\.appliedIndex) == [3, 0, 4, 1].map { LogIndex($0) })
        #expect(images.map(\.shard) == store.shards.map(\.shard))
        #expect(images.map(\.events.count) == [0, 0, 1, 0])
    }

    @Test func durableIndexIsThatOfTheSlowestShard() throws {
        let store = try SeatStore(directory: directory.path, identity: three, mode: .create)
        try store.write([
            delta(5, shard: ShardID(0)), delta(7, shard: ShardID(1)), delta(6, shard: ShardID(2)),
            delta(8, shard: .system),
        ])
        for shard in store.shards.dropLast() { _ = try shard.checkpoint() }
        #expect(store.durableIndex == .zero)
        _ = try store[.system].checkpoint()
        #expect(store.durableIndex == LogIndex(5))
    }

    @Test func storeWithAMissingFileDoesNotOpen() throws {
        do { _ = try SeatStore(directory: directory.path, identity: three, mode: .create) }
        try FileManager.default.removeItem(atPath: directory.file("01.sqlite"))
        #expect(throws: StoreError.self) {
            try SeatStore(directory: directory.path, identity: three, mode: .existing)
        }
    }

    @Test func storeWithSwappedFilesDoesNotOpen() throws {
        do { _ = try SeatStore(directory: directory.path, identity: three, mode: .create) }
        let files = FileManager.default
        try files.removeItem(atPath: directory.file("01.sqlite"))
        try files.copyItem(atPath: directory.file("00.sqlite"), toPath: directory.file("01.sqlite"))
        let error = thrown { () throws(StoreError) in
            _ = try SeatStore(directory: directory.path, identity: three, mode: .existing)
        }
        guard case .wrongFile(let wrong) = error else {
            Issue.record("\(String(describing: error))")
            return
        }
        #expect(wrong.key == "shard")
        #expect(wrong.found == "00")
    }
}
