import Inventory
import NodeCore
import Primitives
import Raft
import Simulation

/// The state that a seed's log gives: every shard's rows and position after each entry. It is
/// computed without SQLite or any file.
struct History {
    private(set) var entries: [Entry] = []
    private var positions: [[ShardPosition]] = []
    private var tables: [[RowTables]] = []
    private var workload: Workload
    private var inventory = Inventory(shardCount: Workload.shardCount)
    private var shards: [ShardID] { inventory.shards }

    /// The state before the seed's first entry.
    init(seed: UInt64) {
        workload = Workload(seed: seed)
        tables = [
            inventory.shards.map { [inventory] in
                RowTables($0, emptyDigest: inventory.position(of: $0).digest)
            }
        ]
        recordPositions()
    }

    /// Continues up to the entry at `index`.
    mutating func extend(to index: LogIndex) throws {
        while entries.count < index.rawValue {
            let entry = workload.next()
            try inventory.replay(entry)
            var files = tables[tables.count - 1]
            for slot in shards.indices {
                guard let delta = inventory.takeDelta(of: shards[slot], idle: .writePosition)
                else {
                    continue
                }
                files[slot].applyDelta(delta)
            }
            entries.append(entry)
            tables.append(files)
            recordPositions()
        }
    }

    private mutating func recordPositions() {
        positions.append(shards.map { [inventory] in inventory.position(of: $0) })
    }

    /// The shard's rows after applying everything up to `index`, or nil past the history's end.
    func rows(of shard: ShardID, at index: LogIndex) -> ShardRows? {
        guard let slot = shards.firstIndex(of: shard), index.rawValue < tables.count else {
            return nil
        }
        return ShardRows(tables[Int(index.rawValue)][slot].image())
    }

    /// Every shard's position after applying everything up to `index`.
    func positions(at index: LogIndex) -> [ShardPosition] { positions[Int(index.rawValue)] }
}

/// Everything in an image, in a canonical order, so that images can be compared.
struct ShardRows: Equatable {
    private struct Seats: Hashable {
        var event: UInt32
        var images: [SeatImage]
    }

    let appliedIndex: LogIndex
    private let stated: [UInt64]
    private let events: [EventRow]
    private let seats: [Seats]
    private let holds: [HoldRow]
    private let orders: [OrderRow]
    private let payments: [PaymentRow]
    private let refunds: [RefundRow]
    private let venues: [VenueRow]
    private let parts: [ImportVenuePart]
    private let webhooks: [WebhookRow]

    init(_ image: ShardImage) {
        appliedIndex = image.appliedIndex
        stated = [UInt64(bitPattern: image.clock.rawValue), image.digest, image.checksum]
        events = image.events
        seats = image.seats.map { Seats(event: $0.eventNumber, images: $0.images) }
        holds = image.holds
        orders = image.orders
        payments = image.payments
        refunds = image.refunds
        venues = image.venues.sorted { $0.content.venue < $1.content.venue }
        parts = image.venueParts
        webhooks = image.webhooks.sorted { $0.content.bodyHash < $1.content.bodyHash }
    }

    /// The names of the tables that differ.
    func differences(from other: ShardRows) -> [String] {
        let comparisons = [
            ("index", appliedIndex == other.appliedIndex), ("meta", stated == other.stated),
            ("events", events == other.events), ("seats", seats == other.seats),
            ("holds", holds == other.holds), ("orders", orders == other.orders),
            ("payments", payments == other.payments), ("refunds", refunds == other.refunds),
            ("venues", venues == other.venues), ("parts", parts == other.parts),
            ("webhooks", webhooks == other.webhooks),
        ]
        return comparisons.filter { !$0.1 }.map(\.0)
    }
}
