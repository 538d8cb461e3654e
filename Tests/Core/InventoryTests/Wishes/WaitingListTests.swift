import Primitives
import Testing

@testable import Inventory

/// The show is sold out. Seats 0…4 and 5…9 are the stalls, and 10…12 the more expensive terrace.
@Suite struct WaitingListTests {
    private var world: World
    private let event: EventID
    private var orders: [OrderID] = []
    private let two = SeatPick(quantity: 2)
    private let three = SeatPick(quantity: 3)

    init() throws {
        (world, event) = World.withEvent(maxSeatsPerUser: 5)
        for seats: [UInt32] in [[0, 1], [2, 3, 4], [5, 6, 7, 8, 9], [10, 11, 12]] {
            orders.append(try world.paid(event, seats, user: "buyer \(seats[0])"))
        }
        world.setWishes(event)
    }

    private mutating func line(_ picks: SeatPick...) throws -> [WishID] {
        try picks.enumerated().map { try world.wished(event, "u\($0)", $1) }
    }

    @Test mutating func waitingListOffersSeatsToTheFirstPartyThatFits() throws {
        let wishes = try line(three, two, two)
        #expect(try world.stateNames(wishes, event) == ["waiting 1", "waiting 2", "waiting 3"])
        _ = world.cancel(orders[0])
        #expect(
            try world.stateNames(wishes, event) == ["waiting 1", "offered [0, 1]", "waiting 2"])
        let offer = try #require(try world.offer(of: wishes[1], event))
        #expect(offer.expiresAt == world.now + .seconds(60))
        let change = try #require(world.inventory.changes(after: nil, limit: 99)?.changes.last)
        #expect(change.kind == .wishOffered && change.offer?.offer == offer)
        #expect(world.sell(offer.hold, for: 1_000).tag == "order confirmed")
        #expect(try world.stateNames([wishes[1]], event) == ["served [0, 1]"])
        #expect(world.withdraw(wishes[1], event).tag == "refused committed")
        try world.expectSameAfterRestart()
    }

    @Test mutating func offersRespectPriceLimitsAndSections() throws {
        let wishes = try line(
            SeatPick(quantity: 2, priceMax: 899), SeatPick(quantity: 2, sections: [0]),
            SeatPick(quantity: 3, sections: [1], priceMax: 900))
        _ = world.cancel(orders[3])
        #expect(
            try world.stateNames(wishes, event) == [
                "waiting 1", "waiting 2", "offered [10, 11, 12]",
            ])
    }

    @Test mutating func offersSplitOnlyPartiesThatAllowIt() throws {
        let wishes = try line(two, SeatPick(quantity: 2, isTogether: false))
        _ = world.cancel(orders[0], seats: [0])
        _ = world.cancel(orders[3], seats: [11])
        #expect(try world.stateNames(wishes, event) == ["waiting 1", "offered [0, 11]"])
    }

    @Test mutating func endedOfferPassesToTheNextWish() throws {
        let wishes = try line(two, two, two)
        _ = world.cancel(orders[0])
        #expect(world.withdraw(wishes[0], event).tag == "released")
        #expect(
            try world.stateNames(wishes, event) == ["offer_ended", "offered [0, 1]", "waiting 1"])
        world.pass(.seconds(60))
        #expect(
            try world.stateNames(wishes, event) == ["offer_ended", "offer_ended", "offered [0, 1]"])
        let again = try world.wished(event, "u0", two)
        #expect(try world.stateNames([wishes[0], again], event) == ["offer_ended", "waiting 1"])
        world.inventory = try world.restored()
        #expect(world.wish(event, "u0", two).wish?.id == again)
    }

    @Test mutating func waitingListGetsALapsedSeatBeforeADirectHold() throws {
        _ = world.cancel(orders[0])
        _ = try world.held(event, [0, 1], ttl: 10)
        let wishes = try line(two)
        world.now = world.now + .seconds(10)
        #expect(world.hold(event, [0], user: "bot").tag == "refused seats unavailable")
        #expect(try world.stateNames(wishes, event) == ["offered [0, 1]"])
    }

    @Test mutating func seatsThatFitNoWishGoOnPublicSale() throws {
        _ = try line(three)
        _ = world.cancel(orders[0])
        #expect(world.hold(event, [0]).tag == "hold held")
    }

    @Test mutating func newWishIsOfferedFreeSeatsAtOnce() throws {
        _ = world.cancel(orders[1])
        let wishes = try line(three)
        #expect(try world.stateNames(wishes, event) == ["offered [2, 3, 4]"])
    }

    @Test mutating func wishCannotBypassAWaitingRoom() throws {
        _ = world.setQueue(event, .open)
        _ = world.cancel(orders[0])
        #expect(world.wish(event, "bot", two).refusal == .wishes(.needsTurn))
        #expect(world.wish(event, "ann", three).tag == "wish")
    }

    @Test mutating func userCanHaveOnlyOneWish() throws {
        let wish = try world.wished(event, "ann", two)
        #expect(world.wish(event, "ann", two).tag == "wish again")
        #expect(world.wish(event, "ann", three).refusal == .wishes(.exists(wish)))
        #expect(world.withdraw(wish, event).tag == "released")
        #expect(world.withdraw(wish, event).tag == "released")
        #expect(world.wish(event, "ann", three).tag == "wish")
    }

    @Test mutating func wishesRespectThePerUserSeatLimit() throws {
        #expect(world.wish(event, "buyer 2", three).tag == "refused limit seatsPerUser(max: 5)")
        let wishes = [try world.wished(event, "buyer 2", two), try world.wished(event, "bob", two)]
        _ = world.change(event) { $0.maxSeatsPerUser = .some(4) }
        _ = world.cancel(orders[0])
        #expect(try world.stateNames(wishes, event) == ["over_limit", "offered [0, 1]"])
    }

    @Test mutating func wishesExpireAtTheirDeadline() throws {
        let now = world.now
        #expect(world.wish(event, "ann", two, until: now).refusal == .wishes(.validUntilPassed))
        let wishes = [
            try world.wished(event, "ann", two, until: now + .seconds(5)),
            try world.wished(event, "bob", two, until: now + .seconds(9)),
            try world.wished(event, "cem", two),
        ]
        world.pass(.seconds(5))
        #expect(try world.stateNames(wishes, event) == ["expired", "waiting 1", "waiting 2"])
        world.now = world.now + .seconds(4)
        _ = world.cancel(orders[0])
        #expect(try world.stateNames(wishes, event) == ["expired", "expired", "offered [0, 1]"])
    }

    @Test mutating func wishIsServedWhenPricesFall() throws {
        let wishes = try line(SeatPick(quantity: 3, priceMax: 600))
        _ = world.cancel(orders[3])
        _ = world.change(event) { $0.prices = [SectionPrice(section: "*", amount: 600)] }
        #expect(try world.stateNames(wishes, event) == ["offered [10, 11, 12]"])
    }

    @Test mutating func waitingListStopsWhileTheSaleIsPaused() throws {
        let wishes = try line(two)
        _ = world.change(event) { $0.status = .paused }
        _ = world.cancel(orders[0])
        #expect(try world.catchUp(event) == 0)
        #expect(try world.stateNames(wishes, event) == ["waiting 1"])
        world.inventory = try world.restored()
        _ = world.change(event) { $0.status = .onSale }
        #expect(try world.stateNames(wishes, event) == ["offered [0, 1]"])
    }

    @Test mutating func waitingListIsServedWhileClosedButNotWhileOff() throws {
        let wishes = try line(two, three)
        world.setWishes(event, .closed)
        #expect(world.wish(event, "late", two).refusal == .wishes(.closed))
        _ = world.cancel(orders[0])
        world.setWishes(event, .off)
        _ = world.cancel(orders[2])
        #expect(world.hold(event, [5, 6]).tag == "hold held")
        #expect(try world.stateNames(wishes, event) == ["offered [0, 1]", "waiting 1"])
        world.setWishes(event, .open)
        #expect(try world.stateNames(wishes, event) == ["offered [0, 1]", "offered [7, 8, 9]"])
    }

    @Test(arguments: [EventStatus.ended, .cancelled])
    mutating func waitingListEndsWithTheSale(_ status: EventStatus) throws {
        let wishes = try line(two)
        _ = world.change(event) { $0.status = status }
        _ = world.cancel(orders[0])
        try world.catchUp(event)
        #expect(try world.stateNames(wishes, event) == ["sale_over"])
        #expect(world.wish(event, "late", two).refusal == .saleClosed(status))
    }

    /// Otherwise a chain of offers that nobody takes would keep the event from being archived.
    @Test mutating func waitingListEndsWhenTheShowStarts() throws {
        _ = world.cancel(orders[0])
        let wishes = try line(two, two)
        world.now = try #require(world.content(event)).event.startsAt
        try world.catchUp(event)
        #expect(try world.stateNames(wishes, event) == ["offer_ended", "sale_over"])
    }

    @Test(arguments: [(FeatureLevel.v10, "sale_over"), (.current, "offered [0, 1]")])
    mutating func waitingListOutlastsAMistypedDate(level: FeatureLevel, stateName: String) throws {
        world.level = level
        let wishes = try line(two)
        let start = try #require(world.content(event)).event.startsAt
        world.change(event) { $0.startsAt = start + .seconds(-365 * 86_400) }
        _ = world.cancel(orders[0])
        try world.catchUp(event)
        world.change(event) { $0.startsAt = start }
        try world.catchUp(event)
        #expect(try world.stateNames(wishes, event) == [stateName])
        try world.expectSameAfterRestart()
    }

    @Test(arguments: [WishListState.open, .off])
    mutating func offersKeepTheirTermsThroughARestore(list: WishListState) throws {
        let wishes = try line(two, two)
        _ = world.cancel(orders[0])
        let offer = try #require(try world.offer(of: wishes[0], event))
        _ = world.change(event) { $0.prices = [SectionPrice(section: "*", amount: 9_000)] }
        world.setWishes(event, list)
        #expect(!world.inventory.isUncheckedOffer(offer.hold))
        for _ in 1...2 { _ = world.inventory.pauseSales() }
        #expect(world.inventory.isUncheckedOffer(offer.hold))
        resume()
        #expect(!world.inventory.isUncheckedOffer(offer.hold))
        #expect(try world.offer(of: wishes[0], event) == offer)
        #expect(world.inventory.hold(offer.hold)?.amount == 1_000)
    }

    /// Bypasses the world's audit, which doesn't expect the changes that a restore makes.
    private mutating func resume(after commands: [ShardCommand] = []) {
        var change = AmendEvent(event: event)
        change.status = .onSale
        world.inventory.beginEntry(world.index.next, stamp: world.now, level: .current)
        for command in commands + [.amendEvent(change)] {
            _ = world.inventory.apply(.shard(event.shard, command))
        }
        world.inventory.endEntry()
    }

    @Test mutating func restoredOffersDoNotGoToEarlierWishes() throws {
        let wishes = try line(SeatPick(quantity: 5), two, three)
        _ = world.cancel(orders[0])
        _ = world.cancel(orders[1])
        let before = try world.stateNames(wishes, event)
        #expect(before == ["waiting 1", "offered [0, 1]", "offered [2, 3, 4]"])
        _ = world.inventory.pauseSales()
        resume()
        #expect(try world.stateNames(wishes, event) == before)
    }

    /// An earlier release's restore released the holds of offers, and let their wishes wait again.
    @Test mutating func offersThatAnEarlierReleaseTookBackAreMadeAgain() throws {
        let wishes = try line(SeatPick(quantity: 5), two, three)
        _ = world.cancel(orders[0])
        _ = world.cancel(orders[1])
        let offers = try wishes.compactMap { try world.offer(of: $0, event) }
        _ = world.inventory.pauseSales()
        let shard = Int(event.shard.rawValue)
        world.inventory.eventShards[shard].with(\.wishes) { wishes, _ in
            wishes.changeWishes(WishListIndex(position: 0)) { list, changes in
                for index in list.restoredOffers {
                    list.update(wish: index, &changes) { $0.status = .waiting }
                }
            }
        }
        let kept = SetBlocked(event: event, seats: [SeatIndex(0), SeatIndex(1)], target: .blocked)
        resume(after: offers.map { .releaseHold($0.hold) } + [.setBlocked(kept)])
        #expect(
            try world.stateNames(wishes, event) == [
                "waiting 1", "offer_ended", "offered [2, 3, 4]",
            ])
        #expect(try world.offer(of: wishes[2], event)?.hold != offers[1].hold)
    }

    /// Each of these wishes has to be tried, because nothing simple rules it out.
    @Test mutating func publicHoldsAreRefusedDuringALongWishSearch() throws {
        for number: Int64 in 0..<1_500 {
            let pick = SeatPick(
                quantity: 2, sections: [0], priceMax: 500 + number, isTogether: false)
            _ = try world.wished(event, "u\(number)", pick)
        }
        let last = try world.wished(event, "last", SeatPick(quantity: 1, sections: [0]))
        _ = world.cancel(orders[3], seats: [11])
        _ = world.cancel(orders[0], seats: [0])
        #expect(world.hold(event, [0]).refusal == .wishes(.searchRuns))
        try world.catchUp(event, limit: 100, restarting: true)
        #expect(try world.stateNames([last], event) == ["offered [0]"])
        #expect(world.hold(event, [11]).tag == "hold held")
    }

    /// Every change of the event restarts the search, as a released seat does.
    @Test mutating func wishSearchIsNotStarvedByWishesThatNeverFit() throws {
        for number: Int64 in 0..<1_500 {
            let pick = SeatPick(
                quantity: 2, sections: [0], priceMax: 500 + number, isTogether: false)
            _ = try world.wished(event, "u\(number)", pick)
        }
        let last = try world.wished(event, "last", SeatPick(quantity: 1, sections: [0]))
        _ = world.cancel(orders[3], seats: [11])
        _ = world.cancel(orders[0], seats: [0])
        for number in 0..<40 { _ = world.change(event) { $0.name = "Show \(number)" } }
        #expect(try world.stateNames([last], event) == ["offered [0]"])
        #expect(world.hold(event, [11]).tag == "hold held")
    }
}
