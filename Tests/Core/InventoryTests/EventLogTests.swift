import Inventory
import Primitives
import Testing

@Suite struct EventLogTests {
    private var world = World()
    private let event: EventID

    init() {
        world.makeVenue()
        world.signer = "ann"
        var new = world.newEvent("e")
        new.owner = Owner(name: "ann", organization: "globe").text
        event = new.event
        _ = world.apply(new)
    }

    private var log: [String]? {
        world.inventory.log(of: event, after: 0, limit: 99)?.rows.map {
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

    @Test mutating func eventLogDropsItsOldestEntries() throws {
        for number in 1...90 {
            var change = AmendEvent(event: event)
            change.name = String(repeating: "-", count: 50_000) + "\(number)"
            world.apply(.shard(event.shard, .amendEvent(change)))
        }
        var numbers: [UInt64] = []
        while let page = world.inventory.log(of: event, after: numbers.last ?? 0, limit: 99) {
            #expect(page.rows.count <= 2)
            numbers += page.rows.map(\.number)
            if !page.hasMore { break }
        }
        #expect(numbers == Array(9...91))
        #expect(world.inventory.log(of: event, after: .max, limit: 9)?.rows == [])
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
