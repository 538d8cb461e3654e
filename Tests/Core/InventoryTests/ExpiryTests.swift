import Inventory
import Primitives
import Testing

@Test func expiryIsWrittenInOrderAndAtMostTheLimitAtOnce() throws {
    var (world, event) = World.withEvent()
    for seat in 0..<UInt32(5) { _ = try world.held(event, [seat], ttl: 15 - seat) }
    let due = world.nextDue(event)
    #expect(due == world.now + .seconds(11))
    world.pass(.seconds(20), limit: 2)
    // The two that ended first.
    #expect(
        (0..<5).map { world.state(event, $0) } == [.held, .held, .held, .available, .available])
    world.pass(.zero, limit: 100)
    #expect(world.inventory.activeHolds == 0)
}

@Test func nothingIsDueOnceEverythingHasEnded() throws {
    var (world, event) = World.withEvent()
    #expect(world.nextDue(event) == nil)
    let hold = try world.held(event, [1])
    #expect(world.nextDue(event) == hold.expiresAt)
    _ = world.release(hold.id)
    // The next deadline is the end of its replay window.
    #expect(world.nextDue(event) == world.now + World.replayWindow)
    world.pass(World.replayWindow)
    #expect(world.nextDue(event) == nil)
    let next = try world.held(event, [1])
    #expect(world.nextDue(event) == next.expiresAt)
    _ = world.begin(next.id)
    #expect(world.nextDue(event) == world.now + .seconds(120))
}

/// After a sell-out most timers are obsolete. A leader drops them gradually. Until then it may
/// check too early, but never too late.
@Test func obsoleteTimersAreDroppedGradually() throws {
    var (world, event) = World.withEvent()
    let first = try world.held(event, [0], ttl: 10)
    let last = try world.held(event, [2], ttl: 30)
    // The first timer is still live, so none behind it is dropped.
    var inventory = world.inventory
    inventory.beginEntry(world.index.next, stamp: world.now, level: .current)
    for number in 1...400 as ClosedRange<UInt128> {
        let hold = HoldSeats(
            event: event, hold: HoldID(beside: event, bits: number), user: "v",
            key: "\(number)", seats: [SeatIndex(1)], ttlSeconds: 20)
        #expect(inventory.apply(.shard(event.shard, .hold(hold))).hold != nil)
        _ = inventory.apply(.shard(event.shard, .releaseHold(hold.hold)))
    }
    _ = inventory.apply(.shard(event.shard, .releaseHold(first.id)))
    inventory.endEntry()
    func next() -> WallTime? {
        inventory.nextDue(event.shard, for: ExpireDue(limit: 1), by: .current)
    }
    #expect(next() == world.now + .seconds(20))
    #expect(next() == last.expiresAt)
}

@Test func anEndedHoldIsForgottenAfterTheReplayWindow() throws {
    var (world, event) = World.withEvent()
    let hold = try world.held(event, [1], key: "k")
    _ = world.release(hold.id)
    _ = try world.held(event, [2], ttl: 900)
    world.pass(World.replayWindow + Milliseconds(-1))
    #expect(world.status(hold.id) == .released)
    #expect(world.hold(event, [1], key: "k").tag == "refused released")
    world.pass(Milliseconds(1))
    #expect(world.inventory.hold(hold.id) == nil)
    #expect(world.release(hold.id).tag == "refused no hold")
    #expect(world.tables[event.shard].holds.values.allSatisfy { $0.id != hold.id })
    // The key is new again.
    #expect(world.hold(event, [5], key: "k").tag == "hold held")
}

/// This also removes the row from which a restart would derive the next number.
@Test func holdNumberIsNotReusedAfterTheNewestHoldIsForgotten() throws {
    var (world, event) = World.withEvent()
    for seat in 0..<UInt32(3) { _ = world.release(try world.held(event, [seat]).id) }
    world.pass(World.replayWindow)
    #expect(world.tables[event.shard].holds.isEmpty)
    for _ in 0..<2 {
        var copy = world
        _ = try copy.held(event, [2])
        #expect(copy.tables[event.shard].holds.keys.sorted() == [4])
        world.inventory = try world.tables.restarted()
    }
}

/// The result must not depend on the order in which a restart loaded the holds.
@Test func holdsThatEndedTogetherAreForgottenTogether() throws {
    var (world, event) = World.withEvent()
    for seat in 0..<UInt32(4) { _ = try world.held(event, [seat], ttl: 15 - seat) }
    world.pass(.seconds(20))
    _ = try world.held(event, [9])
    world.pass(World.replayWindow, limit: 2)
    #expect(world.tables[event.shard].holds.count == 1)
}

/// The replay window decides whether a key is new. If each node had its own window, one could grant
/// a seat that another refuses.
@Test func replayWindowComesFromTheLog() throws {
    var (world, event) = World.withEvent()
    let hold = try world.held(event, [1], key: "k")
    _ = world.release(hold.id)
    _ = try world.held(event, [2], ttl: 900)
    world.now = world.now + .seconds(60)
    for (seconds, tag) in [(UInt32(61), "refused released"), (60, "hold held")] {
        let step = ExpireDue(limit: 9, replayWindowSeconds: seconds)
        _ = world.apply(.shard(event.shard, .expireDue(step)))
        #expect(world.hold(event, [1], key: "k").tag == tag)
    }
}

@Test func reusedHoldSlotDoesNotMixUpItsHolds() throws {
    var (world, event) = World.withEvent()
    let first = try world.held(event, [1], key: "first")
    _ = world.release(first.id)
    _ = try world.held(event, [2], ttl: 900)
    world.pass(World.replayWindow)
    let reused = try world.held(event, [1], key: "second", ttl: 900)
    #expect(world.inventory.hold(first.id) == nil)
    #expect(world.status(reused.id) == .held)
    // Timers of the slot's former hold don't touch the present one.
    world.pass(.seconds(899))
    #expect(world.status(reused.id) == .held)
}

@Test func anEntryAlreadyAppliedToAShardIsSkippedThere() throws {
    var (world, event) = World.withEvent()
    let hold = try world.held(event, [1])
    var restarted = try world.tables.restarted()
    let before = restarted.digest
    restarted.beginEntry(world.index.next, stamp: world.now, level: .current)
    _ = restarted.apply(.shard(hold.id.shard, .releaseHold(hold.id)))
    // The entry's second command isn't mistaken for a later entry's.
    let second = restarted.apply(.shard(hold.id.shard, .releaseHold(hold.id)))
    #expect(second.tag == "released")
    restarted.endEntry()
    #expect(restarted.digest != before)
    #expect(restarted.position(of: event.shard).appliedIndex == world.index.next)
}

@Test func idleShardsMoveWithTheLogAndWriteTheirPositionOnRequest() {
    var (world, event) = World.withEvent()
    let idle = world.inventory.shards.first { $0 != event.shard && !$0.isSystem } ?? .system
    world.now = world.now + .seconds(5)
    _ = world.block(event, [0])
    #expect(world.inventory.position(of: idle).appliedIndex == world.index)
    #expect(world.inventory.position(of: idle).clock == world.now)
    let skipped = world.inventory.takeDelta(of: idle, idle: .skip)
    #expect(skipped == nil)
    let delta = world.inventory.takeDelta(of: idle, idle: .writePosition)
    #expect(delta?.appliedIndex == world.index)
    #expect(delta?.changes.count == 0)
    world.inventory.passEntry(world.index.next)
    #expect(world.inventory.position(of: idle).appliedIndex == world.index.next)
    #expect(world.inventory.position(of: idle).clock == world.now)
}

@Test func theClockNeverGoesBack() throws {
    var (world, event) = World.withEvent()
    let early = world.now
    world.now = world.now + .seconds(100)
    _ = world.block(event, [0])
    world.now = early
    let hold = try world.held(event, [1])
    #expect(hold.createdAt == early + .seconds(100))
}

@Test func pendingChangesAreCountedUntilTheyAreTaken() throws {
    var (world, event) = World.withEvent()
    #expect(world.inventory.pendingChangeCount == 0)
    let hold = HoldSeats(
        event: event, hold: HoldID(beside: event, bits: 3), user: "u", key: "k",
        seats: [SeatIndex(1), SeatIndex(2)], ttlSeconds: nil)
    world.inventory.beginEntry(world.index.next, stamp: world.now, level: .current)
    _ = world.inventory.apply(.shard(event.shard, .hold(hold)))
    world.inventory.endEntry()
    // The event, two seats, the hold.
    #expect(world.inventory.pendingChangeCount == 4)
    let taken = world.inventory.takeDelta(of: event.shard, idle: .skip)
    let delta = try #require(taken)
    #expect(delta.changes.count == 4)
    #expect(delta.changes.seats.map(\.after.holdNumber) == [1, 1])
    #expect(world.inventory.pendingChangeCount == 0)
}
