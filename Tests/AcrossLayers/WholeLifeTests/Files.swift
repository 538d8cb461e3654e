import Inventory
import Primitives
import SeatStore
import TestSupport

@testable import Inspection

/// The shards' files of a sale, as a node writes them and as a start reads them.
final class Files {
    /// In memory, because the files needn't survive a power cut, and SQLite syncs a lot.
    private let directory: TemporaryDirectory
    private let identity: StoreIdentity
    private let store: SeatStore

    init() throws {
        directory = try TemporaryDirectory(inMemory: true)
        identity = StoreIdentity(
            cluster: ClusterID(1), group: Sale.group, node: NodeID(1), incarnation: 1, shardCount: 1
        )
        store = try SeatStore(directory: directory.path, identity: identity, mode: .create)
    }

    /// The files that another node has after installing a snapshot, or after a restore.
    init(snapshotOf origin: Files) throws {
        directory = try TemporaryDirectory(inMemory: true)
        var identity = origin.identity
        identity.incarnation += 1
        for shard in origin.store.shards {
            let path = "\(directory.path)/\(shard.shard.name).sqlite"
            try shard.beginCopy().writeCopy(to: path) { .proceed }
        }
        try SeatStore.adopt(directory: directory.path, by: identity)
        self.identity = identity
        store = try SeatStore(directory: directory.path, identity: identity, mode: .existing)
    }

    func write(_ deltas: [ShardDelta]) throws { try store.write(deltas) }

    /// The inventory that a starting node loads from the files.
    func started() throws -> Inventory {
        var inventory = Inventory(shardCount: identity.shardCount)
        // The system shard goes first, because events refer to venues.
        for shard in store.shards.reversed() { try inventory.restore(try shard.loadForStartup()) }
        return inventory
    }

    /// Shelves every order that can be shelved.
    func makeOrdersCold() throws {
        var inventory = try started()
        while inventory.makeOrdersCold(in: Sale.shard, atMost: .max) {
            try write([inventory.takeDelta(of: Sale.shard, idle: .skip)].compactMap(\.self))
            inventory.didWriteColdOrders(in: Sale.shard)
        }
    }

    var path: String { directory.path }
    var shard: ShardStore { store[Sale.shard] }

    /// The flaws that `holdfast verify` finds in the files, or nil if there are none.
    func flaw() throws -> String? {
        let copy = try Files(snapshotOf: self)
        let verification = Verification(shards: copy.directory.path, log: nil)
        // There is no log here that could bring the shards to one entry.
        let flaws = verification.text.split(separator: "\n").filter {
            $0.contains("FLAWED") && !$0.hasPrefix("state")
        }
        return flaws.isEmpty ? nil : flaws.joined(separator: "\n")
    }

    func images() throws -> [ShardImage] { try store.loadAll() }

    /// The number of rows of events and everything that belongs to them.
    func rowCount() throws -> Int {
        try images().reduce(0) { sum, image in
            sum + image.events.count + image.holds.count + image.orders.count
                + image.payments.count + image.refunds.count + image.holdPrices.count
                + image.feed.count + image.features.count + image.terms.count
        }
    }

    /// The highest format of any file.
    var format: Int { store.shards.reduce(0) { max($0, $1.format) } }
}
