import Inventory
import Primitives
import RandomSales
import SeatStore
import TestSupport
import Testing

/// Rows of format 23, written by the real rules.
@Suite struct PriceHistoryRowTests {
    private let directory: TemporaryDirectory
    private let store: SeatStore
    private var inventory = Inventory(shardCount: RandomCommands.shardCount)
    private var index = LogIndex.zero
    private var level = FeatureLevel.v14
    private let event: EventID

    init() throws {
        directory = try TemporaryDirectory()
        store = try SeatStore(
            directory: directory.path, identity: identity(shardCount: RandomCommands.shardCount),
            mode: .create)
        let commands = RandomCommands(seed: 1, startsAt: WallTime(1_000))
        event = commands.events[0].event
        for command in commands.newVenue + commands.newEvents { apply(command) }
        var change = AmendEvent(event: event)
        change.offSaleAt = WallTime(1_900_000_000_000)
        apply(.shard(event.shard, .amendEvent(change)))
    }

    private mutating func apply(_ command: Command) {
        index = index.next
        inventory.beginEntry(index, stamp: WallTime(1_795_343_400_000), level: level)
        _ = inventory.apply(command)
        inventory.endEntry()
    }

    /// Changes the prices of the event and of a ticket type, whose id changes now and then.
    private mutating func reprice(_ step: Int64, afterHold: Bool = true) {
        if afterHold {
            let hold = HoldID(beside: event, bits: UInt128(step + 1) << 64)
            let command = HoldSeats(
                event: event, hold: hold, user: "u", key: "\(step)", seats: [SeatIndex(0)],
                ttlSeconds: nil)
            apply(.shard(event.shard, .hold(command)))
            apply(.shard(event.shard, .releaseHold(hold)))
        }
        var change = AmendEvent(event: event)
        let prices = [SectionPrice(section: "*", amount: step)]
        change.prices = prices
        change.ticketTypes = [TicketType(id: "t\(step / 4)", name: "", prices: prices)]
        apply(.shard(event.shard, .amendEvent(change)))
    }

    /// Writes the changes, checks that they load with the same digest, and counts the former prices
    /// in the old table, and the event's versions in the new one.
    private mutating func storedCounts() throws -> [String] {
        try store.write(inventory.shards.compactMap { inventory.takeDelta(of: $0, idle: .skip) })
        var restored = Inventory(shardCount: RandomCommands.shardCount)
        for image in try store.loadAll() { try restored.restore(image) }
        let shell = try SQLShell(directory.file("\(event.shard.name).sqlite"))
        let tables = ["former_prices", "price_history WHERE ticket_type = ''"]
        return try tables.prefix(level == .v14 ? 1 : 2).flatMap {
            try shell.rows("SELECT count(*) FROM \($0)")
        }
    }

    @Test mutating func priceHistoryIsStoredFromTheUpgradeUntilArchiving() throws {
        reprice(0, afterHold: false)
        for step in 1...3 as ClosedRange<Int64> { reprice(step) }
        #expect(try storedCounts() == ["3"] && store[event.shard].format < 23)
        level = .current
        reprice(4)
        #expect(try storedCounts() == ["0", "4"] && store[event.shard].format == 23)
        // Going back to the last version's prices changes its stored differences.
        reprice(3, afterHold: false)
        #expect(try storedCounts() == ["0", "4"])
        for step in 5...24 as ClosedRange<Int64> { reprice(step) }
        #expect(try storedCounts() == ["0", "24"])
        let step = RetireEvent(event: event, ageMinSeconds: 0, limit: 9)
        apply(.shard(event.shard, .archiveEvent(step)))
        #expect(try storedCounts() == ["0", "0"])
    }
}
