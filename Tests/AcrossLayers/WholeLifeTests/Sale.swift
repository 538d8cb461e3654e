import Inventory
import Primitives
import SaleChecks

/// A sale of the real inventory, fed one command per entry. The audit judges every entry, and the
/// rows wait to be written to files.
struct Sale {
    /// Not the first, so that the files refuse an id that has lost its group.
    static let group = GroupID(5)
    static let shard = ShardID(0)
    static let start = WallTime(1_800_000_000_000)

    /// The feature level at which entries are applied.
    let level: FeatureLevel
    var inventory = Inventory(shardCount: 1)
    private var audit: SaleAudit
    private(set) var index = LogIndex.zero
    var now = Sale.start
    /// The deltas that aren't in the files yet.
    var deltas: [ShardDelta] = []
    /// Every entry so far.
    var commands: [(index: LogIndex, stamp: WallTime, Command)] = []
    /// The violations that the audit has found.
    var violations: [Violation] = []
    private var lastBits: UInt64

    /// - Parameter stream: sales with different streams generate different ids.
    init(level: FeatureLevel, stream: UInt32 = 0) {
        self.level = level
        audit = SaleAudit(inventory, reportsKnownFaults: true)
        lastBits = UInt64(stream) << 32
    }

    @discardableResult
    mutating func apply(_ command: Command) -> Outcome {
        index = index.next
        commands.append((index, now, command))
        inventory.beginEntry(index, stamp: now, level: level)
        let outcome = inventory.apply(command)
        inventory.endEntry()
        let changed = inventory.shards.compactMap { inventory.takeDelta(of: $0, idle: .skip) }
        violations += audit.take([command], changed, inventory)
        deltas += changed
        return outcome
    }

    @discardableResult
    mutating func apply(_ command: ShardCommand) -> Outcome { apply(.shard(Self.shard, command)) }

    /// The random bits of a request.
    mutating func bits() -> UInt128 {
        lastBits += 1
        return UInt128(lastBits) << 64 | UInt128(mix64(lastBits))
    }

    mutating func pass(_ span: Milliseconds) { now = now + span }

    /// Ends everything that is due.
    mutating func expire() {
        let step = ExpireDue(limit: 10_000)
        while let due = inventory.nextDue(Self.shard, for: step, by: level), due <= now {
            apply(.expireDue(step))
        }
    }
}

// The hall.
extension Sale {
    static let venue = VenueID.derived(owner: "hall", key: "hall", in: Sale.group)
    static let seatsInRow: UInt32 = 4
    static let rowCount: UInt32 = 56

    static let layout = LayoutCodec.encode([
        LayoutSection(
            id: "S", name: "Stalls", color: nil,
            rows: (0..<rowCount).map {
                LayoutRow(id: "\($0)", seats: .range(first: 1, last: seatsInRow))
            })
    ])

    static let publication = PublishVenue(
        venue: venue, owner: "hall", name: "Hall", partCount: 1,
        layoutHash: LayoutCodec.hash(ofEncoded: layout), bodyHash: 1)

    /// Leaves an import that is too old to continue.
    mutating func abandonVenue() {
        let present = now
        now = now + .seconds(-7_200)
        let venue = VenueID.derived(owner: "hall", key: "abandoned", in: Sale.group)
        apply(
            .system(
                .importVenuePart(ImportVenuePart(venue: venue, part: 0, count: 2, bytes: [1]))))
        now = present
    }

    mutating func publishVenue() {
        for part in ImportVenuePart.split(Self.layout, of: Self.venue) {
            apply(.system(.importVenuePart(part)))
        }
        apply(.system(.publishVenue(Self.publication)))
    }
}
