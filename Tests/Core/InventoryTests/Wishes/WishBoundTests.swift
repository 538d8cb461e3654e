import Inventory
import Primitives
import Testing

/// The limits of wishes and offers. Entries of the level before keep their old results.
struct WishBoundTests {
    private static let levels = [FeatureLevel.v9, .current]

    private func list(_ level: FeatureLevel) -> (World, EventID) {
        var (world, event) = World.withEvent()
        world.level = level
        let settings = SetWishes(
            event: event, state: .open, order: nil, offerSeconds: 3_600, secret: .zero, beacon: nil,
            beaconValue: nil)
        world.apply(.shard(event.shard, .feature(.wishes(.set(settings)))))
        return (world, event)
    }

    /// The leader dry-runs commands at the members' level while it applies older entries.
    @Test func judgingInsideAnEntryDoesNotChangeItsOffers() throws {
        var (world, event) = list(.v9)
        let start = world.now + .seconds(600)
        world.change(event) { $0.startsAt = start }
        let count = try #require(world.inventory.event(event)).content.layout.seatCount
        var block = SetBlocked(
            event: event, seats: (0..<count).map { SeatIndex(UInt32($0)) }, target: .blocked)
        world.apply(.shard(event.shard, .setBlocked(block)))
        _ = try world.wished(event, "ann", SeatPick(quantity: 1))
        block.target = .available
        let command = Command.shard(event.shard, .setBlocked(block))
        let ends = [false, true].map { isLeader in
            var inventory = world.inventory
            inventory.beginEntry(world.index.next, stamp: world.now, level: .v9)
            _ = inventory.apply(command)
            if isLeader {
                _ = inventory.dryRun(command, at: world.now, by: .current)
                _ = inventory.nextDue(event.shard, for: ExpireDue(limit: 1), by: .current)
            }
            inventory.endEntry()
            return inventory.takeDelta(of: event.shard, idle: .skip)?.changes.holds.last?.expiresAt
        }
        #expect(ends == Array(repeating: world.now + .seconds(3_600), count: 2))
    }

    @Test(arguments: levels)
    func offerEndsWhenItsShowStarts(level: FeatureLevel) throws {
        var (world, event) = list(level)
        let start = world.now + .seconds(600)
        world.change(event) { ($0.startsAt, $0.endsAt) = (start, start + .seconds(900)) }
        var ends: [WallTime?] = []
        for user in ["ann", "bob"] {
            let wish = try world.wished(event, user, SeatPick(quantity: 1))
            ends.append(try world.offer(of: wish, event)?.expiresAt)
            world.now = start
        }
        #expect((ends == [start, start + .seconds(900)]) == (level == .current))
    }

    @Test(arguments: levels)
    func offerThatGrowsIsABasketAndKeepsItsWay(level: FeatureLevel) throws {
        var (world, event) = list(level)
        let wish = try world.wished(event, "ann", SeatPick(quantity: 1))
        let offer = try #require(try world.offer(of: wish, event))
        let end = world.amend(offer.hold, adding: [10, 11]).hold?.expiresAt
        #expect(end == world.now + .seconds(level == .current ? 300 : 3_600))
        _ = world.observe(try world.begun(offer.hold, expecting: 2_300), .succeeded)
        let text = try certificate(of: event, in: &world)(world)
        #expect(text.contains(level == .current ? " wish " : " open "))
    }

    @Test(arguments: levels)
    func certificateOutlastsManyLimits(level: FeatureLevel) throws {
        var (world, event) = list(level)
        let start = world.now + .seconds(60)
        for limit: UInt32 in 1...101 { world.change(event) { $0.maxSeatsPerUser = limit } }
        _ = try world.paid(event, [0], user: "ann")
        world.change(event) { $0.startsAt = start }
        world.now = start
        let read = try certificate(of: event, in: &world, endsSale: false)
        let before = read(world)
        world.change(event) { $0.maxSeatsPerUser = 500 }
        #expect((read(world) == before) == (level == .current))
    }

    private func certificate(
        of event: EventID, in world: inout World, endsSale: Bool = true
    ) throws -> (World) -> String {
        if endsSale { world.change(event) { $0.status = .ended } }
        let command = IssueCertificate(event: event, bits: world.bits(), secret: 1)
        try #require(
            world.apply(.shard(event.shard, .feature(.certificate(command)))).refusal == nil)
        return { world in
            let page = world.inventory.certificate(command.certificate, of: event, from: 0)
            return String(decoding: page?.lines ?? [], as: UTF8.self)
        }
    }

    @Test(arguments: levels)
    func wishNeedsATurnWhileAdmittedBuyersWaitForBaskets(level: FeatureLevel) throws {
        var (world, event) = list(level)
        _ = try world.held(event, Array(0..<12), user: "basket")
        _ = world.setQueue(event)
        let tickets = try world.joined(event, "ann", "bob")
        world.admit(event)
        #expect(world.hold(event, 12, user: "ann", ticket: tickets[0]).hold != nil)
        #expect(
            (world.wish(event, "eve", SeatPick(quantity: 2)).wish == nil) == (level == .current))
        #expect(world.wish(event, "bob", SeatPick(quantity: 2)).wish != nil)
    }

    @Test(arguments: levels)
    func wishIsOverWithItsSale(level: FeatureLevel) throws {
        var (world, event) = list(level)
        let basket = try world.held(event, Array(0..<13), user: "basket")
        let wish = try world.wished(event, "ann", SeatPick(quantity: 1))
        let end = world.now + .seconds(10)
        world.change(event) { $0.offSaleAt = end }
        #expect(world.nextDue(event) == end)
        world.now = end
        try world.catchUp(event)
        #expect(try world.stateNames([wish], event) == ["sale_over"])
        world.change(event) { $0.offSaleAt = .some(nil) }
        world.inventory = try world.restored()
        _ = world.release(basket.id)
        #expect((try world.stateNames([wish], event) == ["sale_over"]) == (level == .current))
        let again = try world.wished(event, "ann", SeatPick(quantity: 1))
        #expect(try world.offer(of: again, event) != nil)
    }

    @Test(arguments: [
        SeatPick(quantity: 1, isAccessible: true), SeatPick(quantity: 6),
        SeatPick(quantity: 4, sections: [1], isTogether: false),
    ])
    func wishThatNeverFitsIsRefused(pick: SeatPick) {
        for level in Self.levels {
            var (world, event) = list(level)
            #expect((world.wish(event, "ann", pick).wish == nil) == (level == .current))
        }
    }
}
