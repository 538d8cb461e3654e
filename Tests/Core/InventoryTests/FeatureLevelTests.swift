import Inventory
import Primitives
import Testing

// Rules that apply only from a certain feature level on.

private let levels = [FeatureLevel.v3, .v4]

/// The limit is two seats per user. The first payment seems to have failed, the user takes two
/// other seats, and then the payment succeeds after all.
@Test(arguments: levels)
func aLatePaymentCountsAgainstTheUsersLimit(level: FeatureLevel) throws {
    var (world, event) = World.withEvent(maxSeatsPerUser: 2)
    world.level = level
    let payment = try world.begun(try world.held(event, [1, 2]).id)
    _ = world.observe(payment, .cancelled)
    let second = try world.held(event, [3, 4])
    #expect(world.observe(payment, .succeeded).tag == "payment succeeded")
    let isGivenBack = level >= .v4
    #expect(world.state(event, 1) == (isGivenBack ? .available : .booked))
    #expect(world.inventory.dueRefunds().count == (isGivenBack ? 1 : 0))
    #expect(world.status(second.id) == .held)
}

@Test func aLatePaymentWithinTheLimitBooks() throws {
    var (world, event) = World.withEvent(maxSeatsPerUser: 2)
    let payment = try world.begun(try world.held(event, [1], ttl: 10).id)
    _ = world.observe(payment, .cancelled)
    // This hold lapses first, but its expiry isn't written.
    _ = try world.held(event, [3, 4], ttl: 10)
    world.now = world.now + .seconds(10)
    #expect(world.observe(payment, .succeeded).tag == "payment succeeded")
    #expect(world.state(event, 1) == .booked)
}

@Test(arguments: levels)
func anExtensionThatAddsNoTimeIsNotUsedUp(level: FeatureLevel) throws {
    var (world, event) = World.withEvent()
    world.level = level
    let hold = try world.held(event, [1], ttl: 900)
    #expect(world.amend(hold.id, extend: 60).hold?.expiresAt == hold.expiresAt)
    #expect(
        world.amend(hold.id, extend: 60).tag
            == (level >= .v4 ? "hold held" : "refused limit extensions"))
}

@Test(arguments: [ObservePayment.Status.succeeded, .declined, .cancelled])
func aSettledPaymentHasNoToken(status: ObservePayment.Status) throws {
    var (world, event) = World.withEvent()
    let payment = try world.begun(try world.held(event, [1]).id)
    #expect(tokens(world, event) == ["tok_visa"])
    _ = world.observe(payment, status)
    #expect(tokens(world, event) == [""])
    #expect(world.nextDue(event).map { $0 > world.now } ?? true)
}

/// Members that still ran the previous version kept the tokens.
@Test func tokensOfEarlierPaymentsAreErasedInSteps() throws {
    var (world, event) = World.withEvent()
    world.level = .v3
    for seat in 1...3 as ClosedRange<UInt32> {
        let payment = try world.begun(try world.held(event, [seat]).id, key: "\(seat)")
        _ = world.observe(payment, .succeeded)
    }
    let open = try world.begun(try world.held(event, [4]).id, key: "open")
    world.pass(.zero)
    #expect(tokens(world, event) == ["tok_visa", "tok_visa", "tok_visa", "tok_visa"])
    world.level = .v4
    #expect(world.nextDue(event) == .zero)
    world.pass(.zero, limit: 2)
    #expect(tokens(world, event) == ["", "", "tok_visa", "tok_visa"])
    world.pass(.zero, limit: 2)
    #expect(tokens(world, event) == ["", "", "", "tok_visa"])
    #expect(world.nextDue(event) == open.deadline)
}

private func tokens(_ world: World, _ event: EventID) -> [String] {
    world.tables[event.shard].payments.values.sorted { $0.number < $1.number }.map(\.token)
}

/// Nodes of the last release apply entries of their own levels beside current nodes, and have no
/// row for the agreed level.
@Test func levelIsStoredOnlyAboveThoseOfReleasedVersions() throws {
    var world = World()
    world.level = .v8
    world.makeVenue()
    let before = world.inventory.position(of: .system)
    world.pass(.seconds(1))
    #expect(world.inventory.position(of: .system).digest == before.digest)
    #expect(world.tables[.system].level == nil)
    #expect(world.inventory.appliedLevel == .v8)
    world.level = .v9
    world.pass(.seconds(1))
    #expect(world.inventory.position(of: .system).digest != before.digest)
    #expect(world.tables[.system].level == .v9)
    // An entry of a lower level undoes nothing. A leader writes one before it has heard from all.
    world.level = .v3
    world.pass(.seconds(1))
    let restored = try world.restored()
    #expect(restored.appliedLevel == .v9)
    #expect(restored.digest == world.inventory.digest)
}
