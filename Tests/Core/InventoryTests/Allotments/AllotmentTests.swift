import Inventory
import Primitives
import Testing

/// Seats that are reserved for a group of buyers.
@Suite struct AllotmentTests {
    private var world: World
    private var event: EventID
    private let fans = AllotmentKey(name: "fans", code: "F4N")

    init() { (world, event) = World.withEvent(onSaleAt: WallTime(2_000_000)) }

    private mutating func allot(_ seats: [UInt32], to name: String) -> Outcome {
        world.apply(
            .shard(
                event.shard,
                .setBlocked(
                    SetBlocked(
                        event: event, seats: seats.map(SeatIndex.init), target: .blocked,
                        allotment: name))))
    }

    private mutating func set(_ change: (inout SetAllotment) -> Void) -> Outcome {
        var command = SetAllotment(event: event, name: "fans")
        change(&command)
        return world.apply(.shard(event.shard, .setAllotment(command)))
    }

    @Test mutating func presaleOpensEarlyForBuyersWithItsCode() throws {
        #expect(allot([0, 1, 2], to: "fans").tag == "blocked")
        #expect(set { $0.code = .some("F4N") }.tag == "allotment")
        #expect(world.hold(event, seats: [0], allotment: fans).tag == "refused not on sale")
        #expect(set { $0.opensAt = .some(World.start) }.tag == "allotment")
        let stranger = AllotmentKey(name: "fans", code: "x")
        #expect(world.hold(event, seats: [0], allotment: stranger).tag == "refused wish wrongCode")
        let other = AllotmentKey(name: "friends")
        #expect(
            world.hold(event, seats: [0], allotment: other).tag == "refused wish unknownAllotment")
        let hold = try #require(world.hold(event, seats: [0, 1], allotment: fans).hold)
        #expect(hold.terms?.allotment == "fans")
        // The key opens no other seats before the sale.
        #expect(world.hold(event, seats: [2, 3], allotment: fans).tag == "refused not on sale")
    }

    @Test mutating func aClosedAllotmentSellsNothingMore() throws {
        _ = allot([0, 1, 2], to: "fans")
        world.open("fans", of: event)
        world.now = WallTime(2_000_000)
        let hold = try #require(
            world.hold(event, seats: [0], allotment: AllotmentKey(name: "fans")).hold)
        let now = world.now
        #expect(set { $0.closesAt = .some(now) }.tag == "allotment")
        #expect(
            world.hold(event, seats: [1], allotment: AllotmentKey(name: "fans")).tag
                == "refused wish allotmentClosed")
        #expect(world.amend(hold.id, adding: [1]).tag == "refused wish allotmentClosed")
        #expect(set { $0.opensAt = .some(now) }.tag == "refused wish allotmentWithoutTime")
    }

    @Test(arguments: [
        (FeatureLevel.v12, "refused wish allotmentClosed"), (.current, "hold held"),
    ])
    mutating func holdFromAClosedAllotmentGainsAPublicSeatFromLevel13(
        level: FeatureLevel, tag: String
    ) throws {
        (world, event) = World.withEvent(level: level)
        _ = allot([0, 1], to: "fans")
        world.open("fans", of: event)
        let hold = try #require(world.hold(event, seats: [0], allotment: fans).hold)
        _ = set { $0.closesAt = .some(World.start) }
        #expect(world.amend(hold.id, adding: [1, 2]).tag == "refused wish allotmentClosed")
        #expect(world.amend(hold.id, adding: [2]).tag == tag)
    }

    @Test(arguments: [(FeatureLevel.v12, "hold held"), (.current, "refused not on sale")])
    mutating func publicSeatDoesNotOpenAnAllotmentEarlyFromLevel13(
        level: FeatureLevel, tag: String
    ) throws {
        (world, event) = World.withEvent(level: level)
        _ = allot([0, 1], to: "fans")
        _ = set { $0.opensAt = .some(World.start + .seconds(60)) }
        let hold = try #require(world.hold(event, seats: [3], allotment: fans).hold)
        #expect(world.amend(hold.id, adding: [1, 4]).tag == tag)
    }

    /// Two codes may look the same. The organizer reads back the one that was set last.
    @Test mutating func lookalikeAllotmentCodeIsStoredByteForByte() throws {
        let (apart, composed) = ("CAFE\u{301}", "CAF\u{C9}")
        _ = allot([0], to: "fans")
        world.open("fans", of: event)
        world.now = WallTime(2_000_000)
        _ = set { $0.code = .some(apart) }
        _ = set { $0.code = .some(composed) }
        for inventory in [world.inventory, try world.restored()] {
            let code = inventory.allotments(of: event)?.first?.code
            #expect(code.map { Array($0.utf8) } == Array(composed.utf8))
        }
        #expect(
            world.hold(event, seats: [0], allotment: AllotmentKey(name: "fans", code: composed)).tag
                == "hold held")
        world.level = .v8
        _ = set { $0.code = .some(apart) }
        #expect(world.inventory.allotments(of: event)?.first?.code?.utf8.count == 5)
    }

    @Test mutating func allotmentSeatsStayBlockedForOthersAfterARelease() throws {
        _ = allot([0, 1], to: "fans")
        world.open("fans", of: event)
        world.now = WallTime(2_000_000)
        #expect(world.hold(event, [0]).tag == "refused seats unavailable")
        let hold = try #require(
            world.hold(event, seats: [0], allotment: AllotmentKey(name: "fans")).hold)
        #expect(world.state(event, 0) == .held)
        _ = world.release(hold.id)
        #expect(world.state(event, 0) == .blocked)
        #expect(world.block(event, [0, 1], .available).tag == "blocked")
        #expect(world.hold(event, [0]).tag == "hold held")
    }

    @Test mutating func seatsOfALapsedPresaleHoldStayWithThePresale() {
        _ = allot([0], to: "fans")
        world.open("fans", of: event)
        world.now = WallTime(2_000_000)
        _ = world.hold(event, seats: [0], allotment: AllotmentKey(name: "fans"))
        world.now = world.now + .seconds(400)
        #expect(world.hold(event, [0]).tag == "refused seats unavailable")
        #expect(
            world.hold(event, seats: [0], user: "v", allotment: AllotmentKey(name: "fans")).tag
                == "hold held")
    }

    @Test mutating func pickChoosesOnlyAmongTheAllotmentsSeats() throws {
        _ = allot([5, 6, 7, 8], to: "fans")
        world.open("fans", of: event)
        world.now = WallTime(2_000_000)
        let key = AllotmentKey(name: "fans")
        let hold = try #require(world.hold(event, SeatPick(quantity: 2), allotment: key).hold)
        #expect(hold.seats.allSatisfy { 5...8 ~= $0.rawValue })
        #expect(
            world.hold(event, SeatPick(quantity: 3), allotment: key).tag
                == "refused too few, 2 free")
        let map = try world.inventory.seatMap(event, for: key)?.seenStates
        #expect(map?[5...8].filter { $0 == .available }.count == 2)
        #expect(world.inventory.seatMap(event)?.states[5...8].contains(.available) == false)
    }

    @Test mutating func aRestartKeepsAllotments() throws {
        _ = allot([0, 1, 2], to: "fans")
        _ = allot([2], to: "press")
        world.open("fans", of: event)
        _ = set { $0.closesAt = .some(WallTime(3_000_000)) }
        let restored = try world.restored()
        #expect(restored.digest == world.inventory.digest)
        #expect(restored.allotments(of: event) == world.inventory.allotments(of: event))
        #expect(restored.allotments(of: event)?.map(\.seatCount) == [2, 1])
        world.now = WallTime(3_000_000)
        #expect(
            world.hold(event, seats: [0], allotment: AllotmentKey(name: "fans")).tag
                == "refused wish allotmentClosed")
    }
}
