import Inventory
import Primitives
import Testing

/// A shard's file that has lost a row or has a wrong value. A starting node sets such a file aside,
/// so it must never crash on the rows.
@Suite struct DamagedImageTests {
    private let world: World
    private let shard: ShardID

    /// Every kind of row that an event's shard has.
    init() throws {
        var (world, event) = World.withEvent(maxSeatsPerUser: 20)
        try world.holdFromAllotment(of: event)
        let paid = try world.booked(event, [0, 1], key: "first")
        let exchange = SeatExchange(order: paid.order, seats: [SeatIndex(0)])
        let hold = try #require(world.hold(event, seats: [10], exchange: exchange).hold)
        _ = world.observe(try world.begun(hold.id, key: "more"), .succeeded)
        _ = world.cancel(paid.order)
        _ = world.sell(try world.held(event, [2], amounts: [700]).id, for: 700)
        _ = try world.begun(try world.held(event, [3]).id, key: "open")
        _ = world.release(try world.held(event, [4]).id)
        _ = world.change(event) { $0.prices = [SectionPrice(section: "*", amount: 800)] }
        try world.openWaitingRoom(of: event)
        let past = try world.eventOnSale(in: event.shard)
        _ = world.archive(past, after: .zero)
        _ = world.purge(past, after: .zero)
        _ = world.apply(.shard(event.shard, .expireDue(ExpireDue(limit: 1, feedSeconds: 0))))
        _ = world.change(event) { $0.name = "The Last Show" }
        self.world = world
        shard = event.shard
    }

    func isRefused(_ change: (inout ShardImage) -> Void) -> Bool {
        var image = world.tables.image(of: shard)
        change(&image)
        var inventory = Inventory(shardCount: World.shardCount)
        return (try? inventory.restore(image)) == nil
    }

    func expectAllMissed<Row>(_ rows: WritableKeyPath<ShardImage, [Row]>) {
        let count = world.tables.image(of: shard)[keyPath: rows].count
        #expect(count > 0, "\(rows)")
        for index in 0..<count {
            #expect(isRefused { $0[keyPath: rows].remove(at: index) }, "\(rows) \(index)")
        }
    }

    @Test func imageMissingAnyRowIsRefused() {
        #expect(!isRefused { _ in })
        expectAllMissed(\.events)
        expectAllMissed(\.seats)
        expectAllMissed(\.holds)
        expectAllMissed(\.orders)
        expectAllMissed(\.payments)
        expectAllMissed(\.refunds)
        expectAllMissed(\.holdPrices)
        expectAllMissed(\.feed)
        expectAllMissed(\.terms.holds)
        #expect(isRefused { $0.retired = RetiredNumbers() })
    }

    @Test func imageWithDamagedNumbersIsRefused() {
        let changes: [(inout ShardImage) -> Void] = [
            { $0.events[0].number = .max }, { $0.events[0].seatCount = 1 },
            { $0.seats[0].eventNumber = 0 }, { $0.seats[0].images[5].holdNumber = .max },
            { $0.holds[0].eventNumber = .max }, { $0.holds[0].number = .max },
            { $0.holds[0].expiresAt = WallTime(.max) }, { $0.holds[0].seats = [SeatIndex(.max)] },
            { $0.orders[0].eventNumber = 0 }, { $0.orders[0].number = .max },
            { $0.orders[0].amount = .max }, { $0.orders[0].holdNumber = 0 },
            { $0.payments[0].orderNumber = .max }, { $0.payments[0].number = 0 },
            { $0.payments[0].amount = .min },
            { image in for index in image.payments.indices { image.payments[index].amount = .max }
            },
            { image in for index in image.refunds.indices { image.refunds[index].amount = .min } },
            { $0.refunds[0].paymentNumber = 0 }, { $0.refunds[0].number = .max },
            { $0.feed[0].index = LogIndex(.max) }, { $0.feed[0].subjectNumber = .max },
            { $0.terms.holds[0].pool = 200 }, { $0.terms.holds[0].exchangedOrder = .max },
            { $0.terms.holds[0].exchangedSeats = [SeatIndex(.max)] },
            { $0.holdPrices[0].holdNumber = 0 }, { $0.holdPrices[0].amounts = [.max, .max] },
            { $0.retired.event = .max }, { $0.retired.order = 1 << 62 },
            { $0.retired.payment = .max }, { $0.retired.hold = .max },
        ]
        for (index, change) in changes.enumerated() { #expect(isRefused(change), "\(index)") }
    }
}
