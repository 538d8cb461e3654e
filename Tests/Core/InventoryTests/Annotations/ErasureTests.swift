import Inventory
import Primitives
import Testing

struct ErasureTests {
    private var world: World
    private let event: EventID
    private static let all = Annotations(
        reference: "17", metadata: [MetadataEntry(key: "school", value: "North")],
        holder: TicketHolder(name: "First Holder", email: "first@example.com"))

    init() { (world, event) = World.withEvent() }

    private mutating func hold(_ seat: UInt32, user: String = "u", _ annotations: Annotations = all)
        -> Outcome
    {
        let command = HoldSeats(
            event: event, hold: HoldID(beside: event, bits: world.bits()), user: user,
            key: "\(seat)", seats: [SeatIndex(seat)], ttlSeconds: nil, annotations: annotations)
        return world.apply(.shard(event.shard, .hold(command)))
    }

    private mutating func order(_ seat: UInt32, user: String = "u") throws -> OrderID {
        let hold = try #require(hold(seat, user: user).hold)
        return try #require(world.sell(hold.id, for: 500, key: "\(seat)").order).id
    }

    private mutating func change(
        _ order: OrderID, user: String? = nil, _ annotations: Annotations? = nil
    ) {
        let command = GiveOrder(order: order, user: user, annotations: annotations)
        #expect(world.apply(.shard(order.shard, .giveOrder(command))).isEffect)
    }

    /// The steps come from a node that has just restarted.
    @discardableResult
    private mutating func erase(_ user: String) throws -> Int {
        var count = 0
        while let step = try world.restored().nextStep(of: ErasePersonalData(user: user)) {
            world.apply(step)
            count += 1
        }
        return count
    }

    private func annotations(_ order: OrderID) -> Annotations? {
        world.inventory.order(order)?.terms?.annotations
    }

    @Test(arguments: ["mailto:a@example.org", "a(b)@example.org"])
    mutating func holdWithAnAddressThatAReleaseStoredCanBeRepeated(_ stored: String) throws {
        func named(_ email: String?) -> Annotations {
            Annotations(holder: TicketHolder(name: "Ann", email: email))
        }
        let first = hold(1, named(stored)).hold?.id
        let again = hold(1, named(EmailAddress(stored)?.text)).hold?.id
        let other = hold(1, named("b@example.org")).hold?.id
        #expect(first != nil && again == first && other == nil)
    }

    @Test mutating func erasureReachesHoldsAndOrdersInEveryState() throws {
        let kept = try order(0)
        let cancelled = try order(1)
        let others = try order(2, user: "v")
        _ = world.cancel(cancelled)
        let (held, released) = (try #require(hold(3).hold), try #require(hold(4).hold))
        _ = world.release(released.id)
        try erase("u")
        let left = [held, released].map { world.inventory.hold($0.id)?.terms?.annotations }
        for found in left + [annotations(kept), annotations(cancelled)] {
            #expect(found == Annotations(reference: "17"))
        }
        #expect(annotations(others) == Self.all)
        #expect(hold(3).hold?.terms?.annotations == Annotations(reference: "17"))
        #expect(try erase("u") == 0)
    }

    @Test mutating func erasureReachesArchivedOrders() throws {
        let order = try order(0)
        world.now = WallTime(20_000_000)
        let step = RetireEvent(event: event, ageMinSeconds: 1, limit: 100)
        world.apply(.shard(event.shard, .archiveEvent(step)))
        #expect(world.inventory.stage(of: event) == .archived && annotations(order) == Self.all)
        try erase("u")
        #expect(annotations(order) == Annotations(reference: "17"))
    }

    @Test mutating func transferringAnOrderDropsTheHoldersName() throws {
        let order = try order(0)
        change(order, user: "v")
        #expect(annotations(order) == Annotations(reference: "17", metadata: Self.all.metadata))
        let heir = TicketHolder(name: "Second Holder")
        change(order, Annotations(holder: heir))
        try erase("u")
        #expect(annotations(order) == Annotations(reference: "17", holder: heir))
        try erase("v")
        #expect(annotations(order) == Annotations(reference: "17"))
    }

    @Test mutating func annotationsFollowAnExchange() throws {
        let exchange = SeatExchange(order: try order(0), seats: [SeatIndex(0)])
        let hold = try #require(world.hold(event, seats: [1], exchange: exchange).hold)
        let new = try #require(world.begin(hold.id).order).id
        #expect(annotations(new) == Self.all)
        #expect(try world.restored().order(exchange.order)?.successor?.order == new)
        try erase("u")
        #expect(annotations(new) == Annotations(reference: "17"))
    }

    @Test mutating func aFormerUsersMetadataDoesNotFollowAnExchange() throws {
        let exchange = SeatExchange(order: try order(0), seats: [SeatIndex(0)])
        change(exchange.order, user: "v")
        let hold = world.hold(event, seats: [1], user: "v", exchange: exchange).hold
        #expect(hold?.terms?.annotations == Annotations(reference: "17"))
    }

    @Test mutating func reusedKeyWithOtherAnnotationsIsRefused() {
        #expect(
            [hold(0), hold(0), hold(0, Annotations(reference: "18"))].map(\.tag) == [
                "hold held", "hold held again", "refused key reused",
            ])
    }

    @Test mutating func erasingManyHoldsTakesSeveralSteps() throws {
        for number in 0..<501 {
            let id = HoldID(beside: event, bits: world.bits())
            let command = HoldSeats(
                event: event, hold: id, user: "till", key: "\(number)", seats: [SeatIndex(0)],
                ttlSeconds: nil, annotations: Self.all)
            world.apply(.shard(event.shard, .hold(command)))
            _ = world.release(id)
        }
        #expect(try erase("till") == 2)
    }
}
