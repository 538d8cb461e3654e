import Primitives
import Testing

@testable import Inventory

@Suite struct EventLogTests {
    private var world = World()
    private var event: EventID

    init() { self.init(at: .current) }

    private init(at level: FeatureLevel) {
        world.level = level
        world.makeVenue()
        world.signer = "ann"
        var new = world.newEvent("e")
        new.owner = Owner(name: "ann", organization: "globe").text
        event = new.event
        _ = world.apply(new)
    }

    private var log: [String]? {
        world.inventory.log(of: event, .init(), limit: 99)?.rows.map {
            "\($0.owner ?? "-") \($0.action.rawValue) \($0.seats.map(\.rawValue))"
        }
    }

    private mutating func sell(_ seats: [UInt32]) throws -> OrderID {
        let hold = try world.held(event, seats)
        return try #require(world.sell(hold.id, for: hold.amount, key: "\(seats)").order).id
    }

    private mutating func block(_ seats: [UInt32], _ target: SetBlocked.Target) {
        let block = SetBlocked(event: event, seats: seats.map(SeatIndex.init), target: target)
        world.apply(.shard(event.shard, .setBlocked(block)))
    }

    @Test mutating func eventLogRecordsOnlyCommandsWithAnEffect() throws {
        let order = try sell([0, 1])
        world.signer = "bob"
        block([0], .blocked)
        for _ in 1...2 { block([2], .blocked) }
        for _ in 1...2 { _ = world.cancel(order, seats: [1]) }
        for _ in 1...2 { _ = world.cancel(order) }
        #expect(
            log == [
                "ann event.created []", "bob seats.blocked []", "bob order.cancelled [1]",
                "bob order.cancelled [0]",
            ])
        #expect(world.feed.count { $0 == "seatsBlocked" } == 1)
        try world.expectSameAfterRestart()
    }

    @Test mutating func eventLogSurvivesTheArchiveButNotThePurge() throws {
        let order = try sell([0])
        world.now = world.now + .seconds(400 * 86_400)
        _ = world.archive(event)
        _ = world.cancel(order)
        _ = world.refund(try #require(world.inventory.dueRefunds().first).id, .paidOut)
        #expect(log?.suffix(2) == ["ann order.cancelled [0]", "ann refund.paid_out []"])
        try world.expectSameAfterRestart()
        _ = world.purge(event)
        #expect(log == nil && world.feed.first == "eventCreated")
        try world.expectSameAfterRestart()
        for _ in 1...2 {
            world.apply(.shard(event.shard, .expireDue(ExpireDue(limit: 99, feedSeconds: 0))))
        }
        #expect(world.feed.isEmpty)
        // A restart would refuse a log without its event.
        try world.expectSameAfterRestart()
    }

    /// All entries, read page by page.
    private func entries(of event: EventID) -> [EventLogRow] {
        var rows: [EventLogRow] = []
        while let page = world.inventory.log(
            of: event, .init(after: rows.last?.number ?? 0), limit: 99)
        {
            rows += page.rows
            if !page.hasMore { break }
        }
        return rows
    }

    @Test mutating func changesOfPricesPushOnlyEachOtherOutOfTheEventLog() throws {
        _ = world.cancel(try sell([0]))
        world.change(event) { $0.status = .paused }
        // A long name stands for thousands of prices that all change.
        for number in 1...45 {
            let name = "\(number)" + String(repeating: "-", count: 100_000)
            world.change(event) { $0.ticketTypes = [TicketType(id: "a", name: name)] }
        }
        #expect(entries(of: event).map(\.number) == [1, 2, 3] + Array(8...48))
        world.inventory = try world.restored()
        block([2], .blocked)
        #expect(entries(of: event).map(\.number) == [1, 2, 3] + Array(8...49))
        try world.expectSameAfterRestart()
    }

    @Test mutating func eventLogStoresDifferencesOfPricesButShowsWholeLists() throws {
        world = World()
        world.signer = "ann"
        let event = world.eventPricedBySeat()
        var change = AmendEvent(event: event)
        change.prices = World.pricesBySeat + [SectionPrice(section: "*", amount: 0)]
        var sent: [Command?] = []
        for step in 0..<40 {
            change.prices?[step].amount += 256
            if step % 3 == 0 { change.prices?.remove(at: 50) }
            if step % 7 == 0 { change.prices?.swapAt(1, 60) }
            change.seen = step % 2 == 0 ? nil : Revision(999)
            world.change(event) { $0 = change }
            sent.append(.shard(event.shard, .amendEvent(change)))
        }
        let stored = world.tables[event.shard].features.eventLogs.map(\.command.count)
        #expect(stored.reduce(0, +) < 6 * stored[0])
        world.inventory = try world.restored()
        #expect(entries(of: event).dropFirst().map(\.decodedCommand) == sent)
    }

    /// Digests cover patches, so nodes of all versions must make the same bytes.
    @Test func commandPatchKeepsItsBytes() {
        let patch = CommandPatch.make(from: [1, 0, 2, 0, 3, 0], to: [1, 0, 9, 0, 3, 0, 2, 0])
        #expect(patch == [0, 2, 2, 9, 0, 4, 2, 0, 2, 2, 0])
    }

    @Test mutating func patchesLeaveTheEventLogWithTheirBase() throws {
        // Each pair of entries is a whole one and a patch on it.
        let long = String(repeating: "-", count: 100_000)
        for number in 0..<90 {
            world.change(event) {
                let types = [("a", "\(number / 2)\(long)"), ("b", "\(number)")]
                $0.ticketTypes = types.map { TicketType(id: $0, name: $1) }
            }
        }
        world.inventory = try world.restored()
        let rows = entries(of: event)
        #expect(rows.map(\.number) == [1] + Array(10...91))
        #expect(rows.allSatisfy { $0.decodedCommand != nil })
    }

    @Test mutating func eventLogIsReadByType() throws {
        for number in 0..<3 {
            world.change(event) { $0.prices = [SectionPrice(section: "*", amount: Int64(number))] }
            block([UInt32(number)], .blocked)
            world.change(event) { $0.name = "\(number)" }
        }
        func page(_ action: LoggedAction, after number: UInt64) -> String? {
            world.inventory.log(of: event, .init(after: number, action: action), limit: 3)
                .map { "\($0.rows.map(\.number)) \($0.hasMore)" }
        }
        #expect(page(.seatsBlocked, after: 0) == "[3, 6, 9] false")
        #expect(page(.eventChanged, after: 2) == "[4, 5, 7] true")
        #expect(page(.queueChanged, after: 0) == "[] false")
    }

    @Test mutating func eventLogOfLevel14DropsItsOldestEntries() throws {
        self = Self(at: .v14)
        for number in 1...90 {
            var change = AmendEvent(event: event)
            change.name = String(repeating: "-", count: 50_000) + "\(number)"
            world.apply(.shard(event.shard, .amendEvent(change)))
        }
        var numbers: [UInt64] = []
        while let page = world.inventory.log(of: event, .init(after: numbers.last ?? 0), limit: 99)
        {
            #expect(page.rows.count <= 2)
            numbers += page.rows.map(\.number)
            if !page.hasMore { break }
        }
        #expect(numbers == Array(9...91))
        #expect(world.inventory.log(of: event, .init(after: .max), limit: 9)?.rows == [])
        try world.expectSameAfterRestart()
    }

    @Test mutating func anOrderRemembersItsSeller() throws {
        let order = try sell([0])
        world.signer = nil
        let older = try sell([1])
        let inventory = try world.restored()
        #expect(inventory.wasSold(order, by: "ann") == true)
        #expect(inventory.wasSold(order, by: "bob") == false)
        #expect(inventory.wasSold(older, by: "ann") == false)
    }

    @Test mutating func organizationsFeedSkipsOtherOrganizationsInSteps() throws {
        for number in 0..<2_600 { block([0], number % 2 == 0 ? .blocked : .available) }
        let own = try #require(world.inventory.changes(after: nil, limit: 5, in: "globe"))
        #expect(own.changes.count == 5)
        let first = try #require(world.inventory.changes(after: nil, limit: 5, in: "glob"))
        #expect(first.changes.isEmpty && first.isCut)
        let rest = try #require(world.inventory.changes(after: first.last, limit: 5, in: "glob"))
        #expect(rest.changes.isEmpty && !rest.isCut)
    }
}
