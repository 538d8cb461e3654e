import Inventory
import Primitives
import Testing

/// A sale of 13 seats, of which a user may have 4.
@Suite struct CertificateTests {
    private var world: World
    private let event: EventID
    private let opening = World.start + .seconds(60)
    private let fans = AllotmentKey(name: "fans", code: "F4N")

    init() { (world, event) = World.withEvent(maxSeatsPerUser: 4) }

    private mutating func issue() -> Outcome {
        let command = IssueCertificate(event: event, bits: world.bits(), secret: world.bits())
        return world.apply(.shard(event.shard, .feature(.certificate(command))))
    }

    private mutating func issued() throws -> CertificateID {
        guard case .feature(.certificate(let id, _, _)) = issue() else {
            return try #require(nil as CertificateID?)
        }
        return id
    }

    private func text(_ id: CertificateID, in inventory: Inventory? = nil) -> String? {
        (inventory ?? world.inventory).certificate(id, of: event, from: 0)
            .map { String(decoding: $0.lines, as: UTF8.self) }
    }

    /// Ends the sale, and reads its certificate.
    /// - Returns: the lines from `sale` on, and the orders' columns from `seats` on.
    private mutating func finish() throws -> (facts: [Substring], orders: [String]) {
        world.change(event) { $0.status = .ended }
        let id = try issued()
        let text = try #require(self.text(id))
        #expect(self.text(id, in: try world.restored()) == text)
        let parts = text.split(separator: "\n\n").map { $0.split(separator: "\n") }
        let orders = parts[1].dropFirst().map { $0.split(separator: " ").dropFirst(2) }
        return (Array(parts[0].dropFirst(4)), orders.map { $0.joined(separator: " ") })
    }

    @discardableResult
    private mutating func pay(_ outcome: Outcome) throws -> OrderID {
        let hold = try #require(outcome.hold, "\(outcome.tag)")
        return try #require(world.sell(hold.id, for: hold.amount, key: hold.id.text).order).id
    }

    private mutating func allot(_ seats: [UInt32]) {
        let block = SetBlocked(
            event: event, seats: seats.map(SeatIndex.init), target: .blocked, allotment: "fans")
        world.apply(.shard(event.shard, .setBlocked(block)))
        var terms = SetAllotment(event: event, name: "fans")
        terms.code = "F4N"
        terms.opensAt = World.start
        world.apply(.shard(event.shard, .setAllotment(terms)))
    }

    private mutating func holdAsCashier(_ seat: UInt32) -> Outcome {
        var hold = HoldSeats(
            event: event, hold: HoldID(beside: event, bits: world.bits()), user: "till",
            key: "\(seat)", seats: [SeatIndex(seat)], ttlSeconds: nil)
        hold.isBySeller = true
        return world.apply(.shard(event.shard, .hold(hold)))
    }

    private mutating func exchange(
        _ old: [UInt32], of order: OrderID, for new: [UInt32], user: String
    ) throws -> OrderID {
        let exchange = SeatExchange(order: order, seats: old.map(SeatIndex.init))
        return try pay(world.hold(event, seats: new, user: user, exchange: exchange))
    }

    @Test mutating func certificateCountsSeatsOnceAtTheOpening() throws {
        let opening = opening
        world.change(event) { $0.onSaleAt = opening }
        allot([0, 1, 2])
        _ = world.block(event, [3, 4, 5, 6])
        try pay(world.hold(event, seats: [0], allotment: fans))
        world.now = opening + .seconds(2)
        _ = world.block(event, [6], .available)
        try pay(world.hold(event, [7], user: "ann"))
        // Seat 3 is blocked already, and seat 12 is on sale.
        _ = world.block(event, [3, 8, 9])
        _ = world.block(event, [1, 4, 5, 12], .available)
        world.change(event) { $0.onSaleAt = opening + .seconds(9) }
        world.now = opening + .seconds(9)
        _ = world.hold(event, [10], user: "bob")
        let (facts, orders) = try finish()
        #expect(
            facts == [
                "sale ended", "seats 13", "still_held 1", "opened_at 1970-01-01T00:17:42.000Z",
                "opening_on_sale 7", "opening_allotted 2", "opening_blocked 3", "opening_taken 1",
                "later_withdrawn 2", "later_released 3",
            ])
        #expect(orders == ["1 0 4 presale - -", "1 0 4 open - -"])
    }

    @Test mutating func certificateOfADraftHasNoOpening() throws {
        world.change(event) { $0.status = .paused }
        #expect(world.hold(event, [0]).hold == nil)
        #expect(try finish().facts.last == "opened_at never")
    }

    @Test mutating func certificateShowsHowEachOrderPassedTheWaitingRoom() throws {
        allot([0, 1])
        let tickets = try world.admittedAndWaiting(event)
        try pay(world.hold(event, seats: [0], user: "fan", allotment: fans))
        try pay(holdAsCashier(2))
        let first = try pay(world.hold(event, 3, user: "ann", ticket: tickets[0]))
        _ = try exchange([3], of: first, for: [4], user: "ann")
        world.admit(event)
        try pay(world.hold(event, 5, user: "bob", ticket: tickets[1]))
        // A seller adds a public seat to a presale's hold.
        let basket = try #require(world.hold(event, seats: [1], user: "pal", allotment: fans).hold)
        try pay(world.grow(basket.id, by: [6], isBySeller: true))
        _ = world.setQueue(event, .off)
        try pay(world.hold(event, [7], user: "cem"))
        #expect(
            try finish().orders == [
                "1 0 4 presale - -", "1 0 4 seller - -", "0 0 4 turn 1 1", "1 0 4 exchange - -",
                "1 0 4 turn 2 2", "2 0 4 seller - -", "1 0 4 open - -",
            ])
    }

    @Test mutating func certificateDistinguishesOffersFromRequests() throws {
        _ = world.block(event, Array(2..<13))
        // A buyer can choose any key.
        try pay(world.hold(event, [0], user: "ann", key: "wish_1"))
        let other = try world.held(event, [1], user: "bob")
        _ = world.setWishes(event)
        let wish = try world.wished(event, "cem", SeatPick(quantity: 1))
        _ = world.release(other.id)
        _ = try world.catchUp(event)
        let offer = try #require(try world.offer(of: wish, event)).hold
        #expect(world.sell(offer, for: 500).tag == "order confirmed")
        #expect(try finish().orders == ["1 0 4 open - -", "1 0 4 wish - -"])
    }

    @Test mutating func certificateShowsTheHighestLimitWhileAnOrderWasOpen() throws {
        func setLimit(_ limit: UInt32?) {
            world.now = world.now + .seconds(1)
            world.change(event) { $0.maxSeatsPerUser = .some(limit) }
        }
        try pay(world.hold(event, [0], user: "ann"))
        let basket = try world.held(event, [1], user: "bob")
        setLimit(6)
        let grown = world.grow(basket.id, by: [2, 3, 4, 5])
        setLimit(2)
        try pay(grown)
        let late = try world.begun(world.held(event, [6], user: "cem", ttl: 10).id)
        _ = world.observe(late, .cancelled)
        try pay(world.hold(event, [7], user: "dan"))
        setLimit(nil)
        #expect(world.observe(late, .succeeded).tag == "payment succeeded")
        #expect(
            try finish().orders.map { $0.dropLast(9) } == ["1 0 4", "5 0 6", "1 0 none", "1 0 2"])
    }

    @Test mutating func certificateDoesNotCountAGiftAgainstItsRecipient() throws {
        let gift = try pay(world.hold(event, [0, 1], user: "ann"))
        try pay(world.hold(event, [2, 3, 4, 5], user: "bob"))
        world.apply(.shard(event.shard, .giveOrder(GiveOrder(order: gift, user: "bob"))))
        let next = try exchange([0, 1], of: gift, for: [6, 7], user: "bob")
        _ = try exchange([6], of: next, for: [8], user: "bob")
        #expect(try finish().orders.map { $0.prefix(3) } == ["0 0", "4 0", "1 2", "1 1"])
    }

    @Test mutating func certificateNamesNoUsers() throws {
        let orders = try ["ann", "bob", "ann"].enumerated().map {
            try pay(world.hold(event, [UInt32($0)], user: $1))
        }
        world.change(event) { $0.status = .ended }
        func columns() throws -> [[Substring]] {
            let id = try issued()
            return try #require(text(id)).split(separator: "\n").suffix(3)
                .map { $0.split(separator: " ") }
        }
        let rows = try columns()
        let hashes = orders.map { Hex.encode(SHA256.digest(Array($0.text.utf8)).bytes) }
        #expect(rows.map { String($0[0]) } == hashes)
        #expect(rows[0][1] == rows[2][1] && rows[0][1] != rows[1][1])
        // Pseudonyms must not be derivable from user ids alone.
        _ = world.cancel(orders[1])
        #expect(try columns()[0][1] != rows[0][1])
    }

    /// No time passes before the archive, so nothing here depends on the order of stamps.
    @Test mutating func certificateNeverChangesUntilItsEventIsPurged() throws {
        let orders = try (0..<3).map { try pay(world.hold(event, [$0, $0 + 3], user: "u\($0)")) }
        let open = try world.begun(world.held(event, [6], user: "slow").id)
        let now = world.now
        world.change(event) { $0.offSaleAt = now }
        let first = try issued()
        #expect(try issued() == first)
        let before = try #require(text(first))
        _ = world.cancel(orders[0], seats: [0])
        _ = world.observe(open, .succeeded)
        let second = try issued()
        let between = try #require(text(second))
        #expect(between.split(separator: "\n").count == before.split(separator: "\n").count + 1)
        _ = world.cancel(orders[0])
        try pay(holdAsCashier(7))
        world.change(event) { $0.maxSeatsPerUser = 9 }
        _ = world.block(event, [8])
        world.apply(.shard(event.shard, .giveOrder(GiveOrder(order: orders[1], user: "heir"))))
        world.confirmRefunds()
        world.pass(.seconds(200_000))
        _ = world.archive(event)
        #expect(world.inventory.stage(of: event) == .archived)
        let third = try issued()
        _ = world.cancel(orders[2])
        #expect(try issued() != third)
        world.confirmRefunds()
        for inventory in [world.inventory, try world.restored()] {
            #expect(text(first, in: inventory) == before && text(second, in: inventory) == between)
        }
        world.apply(.shard(event.shard, .expireDue(ExpireDue(limit: 99, feedSeconds: 0))))
        _ = world.purge(event, limit: 1)
        #expect(text(first) == nil && issue().refusal != nil)
        try world.expectSameAfterRestart()
    }

    @Test mutating func certificateNeedsAFinishedSale() throws {
        let unfinished = Refusal.feature(.certificate(.saleNotFinished))
        _ = world.block(event, Array(2..<13))
        try pay(world.hold(event, [0]))
        world.change(event) { $0.status = .paused }
        #expect(issue().refusal == unfinished)
        world.change(event) { $0.status = .onSale }
        let last = world.hold(event, [1])
        #expect(issue().refusal == unfinished)
        try pay(last)
        let soldOut = try issued()
        #expect(text(soldOut)?.contains("sale sold_out\n") == true)
        world.change(event) { $0.status = .cancelled }
        let cancelled = try issued()
        #expect(text(cancelled)?.contains("sale cancelled\n") == true)
    }

    @Test mutating func numberOfCertificatesIsLimited() throws {
        world.change(event) { $0.status = .ended }
        for number in 0..<IssueCertificate.countMax {
            #expect(issue().tag == "certificate")
            _ = world.block(event, [0], number % 2 == 0 ? .blocked : .available)
        }
        #expect(issue().refusal == .feature(.certificate(.tooMany)))
    }

    @Test mutating func certificateIsRefusedForAnEventOfAnEarlierVersion() {
        world = World()
        world.level = .v8
        world.makeVenue()
        _ = world.apply(world.newEvent("e"))
        world.level = .current
        _ = world.hold(event, [0])
        world.change(event) { $0.status = .ended }
        #expect(issue().refusal == .feature(.certificate(.saleNotRecorded)))
    }
}
