import Inventory
import Primitives
import SeatStore
import TestSupport
import Testing

@Suite struct CopyTests {
    @Test func copyIgnoresLaterWrites() throws {
        let directory = try TemporaryDirectory()
        let store = try openShard(directory)
        var model = SaleModel(seed: 7)
        for _ in 0..<40 { try store.write([model.nextDelta()]) }
        _ = try store.checkpoint()
        for _ in 0..<40 { try store.write([model.nextDelta()]) }
        let expected = try store.load()
        let copy = try store.beginCopy()
        #expect(copy.appliedIndex == expected.appliedIndex)
        for _ in 0..<40 { try store.write([model.nextDelta()]) }
        try copy.writeCopy(to: directory.file("copy.sqlite")) {
            // Writes continue while the copy is made.
            _ = try? store.write([model.nextDelta()])
            return .proceed
        }
        #expect(
            try SQLShell(directory.file("copy.sqlite"))
                .rows("SELECT page_count * page_size FROM pragma_page_count, pragma_page_size")
                == ["\(copy.bytes)"])
        // Open it first as a tool would, then as a node would.
        for mode in [StoreMode.readOnly, .existing] {
            let copied = try ShardStore(
                path: directory.file("copy.sqlite"), shard: sampleShard, identity: identity(),
                mode: mode)
            try copied.checkIntegrity()
            #expect(try copied.load().differences(from: expected) == [])
        }
        #expect(try store.load().differences(from: model.image) == [])
    }

    @Test func copyCanBeInterrupted() throws {
        let directory = try TemporaryDirectory()
        let store = try openShard(directory)
        try store.write([
            delta(1) {
                $0.events = [event(1, seats: 100_000)]
                $0.seats = blockAll(100_000)
            }
        ])
        let copy = try store.beginCopy()
        #expect(throws: StoreError.interrupted) {
            try copy.writeCopy(to: directory.file("copy.sqlite")) { .end }
        }
    }

    /// A copy is a reader, so SQLite keeps the WAL until the copy ends.
    @Test func copyDelaysOnlyTheDurableIndex() throws {
        let directory = try TemporaryDirectory()
        let store = try openShard(directory)
        try store.write([delta(1) { $0.events = [event(1, seats: 1_000)] }])
        do {
            let copy = try store.beginCopy()
            try store.write([delta(2) { $0.events = [event(2, seats: 1_000)] }])
            #expect(try store.checkpoint().outcome == .heldByReader)
            #expect(copy.appliedIndex == LogIndex(1))
        }
        #expect(try store.checkpoint().outcome == .complete)
        #expect(store.durableIndex == LogIndex(2))
    }

    @Test func anotherNodeCanAdoptACopy() throws {
        let directory = try TemporaryDirectory()
        let own = identity(node: 2, shardCount: 1)
        let store = try SeatStore(directory: directory.path, identity: own, mode: .create)
        try store.write([delta(5, shard: ShardID(0)), delta(5, shard: .system)])
        let other = try TemporaryDirectory()
        for shard in store.shards {
            try shard.beginCopy().writeCopy(to: other.file("\(shard.shard.name).sqlite")) {
                .proceed
            }
        }
        let adopter = identity(node: 3, incarnation: 78, shardCount: 1)
        #expect(throws: StoreError.self) {
            try SeatStore(directory: other.path, identity: adopter, mode: .existing)
        }
        for _ in 1...2 { try SeatStore.adopt(directory: other.path, by: adopter) }
        let adopted = try SeatStore(directory: other.path, identity: adopter, mode: .existing)
        for (own, copied) in zip(try store.loadAll(), try adopted.loadAll()) {
            #expect(copied.appliedIndex == LogIndex(5))
            #expect(copied.differences(from: own) == [])
        }
        // Nothing else about the files may change.
        #expect(throws: StoreError.self) {
            try SeatStore.adopt(directory: other.path, by: identity(node: 3, shardCount: 2))
        }
    }
}
