import Inventory
import Primitives
import Testing

@Test func anEventIsCreatedOnceForItsKey() throws {
    var (world, event) = World.withEvent()
    #expect(world.apply(world.newEvent("e")).tag == "event again")
    var other = world.newEvent("e")
    other.bodyHash = 12
    #expect(world.apply(other).tag == "refused key reused")
    let view = try #require(world.inventory.event(event))
    #expect(view.content.event == world.newEvent("e"))
    #expect(view.content.layout.seatCount == 13)
    #expect(view.content.createdAt == World.start)
    #expect(view.revision == .zero)
}

@Test func sectionPriceOverridesTheDefaultPrice() throws {
    var (world, event) = World.withEvent()
    #expect(try world.held(event, [0]).amount == 500)
    #expect(try world.held(event, [10]).amount == 900)
}

@Test func pricesHaveToFitTheSections() {
    var world = World()
    world.makeVenue()
    func refusal(_ prices: [(String, Int64)]) -> Refusal? {
        var event = world.newEvent("priced")
        event.prices = prices.map { SectionPrice(section: $0.0, amount: $0.1) }
        return world.apply(event).refusal
    }
    #expect(refusal([("S", 1)]) == .pricesInvalid(.missing(section: "T")))
    #expect(refusal([("S", 1), ("T", 1), ("U", 1)]) == .pricesInvalid(.unknownSection("U")))
    #expect(refusal([("S", 1), ("T", 1), ("S", 2)]) == .pricesInvalid(.repeated(section: "S")))
    #expect(refusal([("*", -1)]) == .pricesInvalid(.outOfRange(section: "*")))
    let tooMuch = SectionPrice.amountMax + 1
    #expect(refusal([("*", tooMuch)]) == .pricesInvalid(.outOfRange(section: "*")))
    #expect(refusal([("S", 1), ("T", 0)]) == nil)
}

@Test func rowPriceOverridesTheSectionPrice() throws {
    var world = World()
    world.level = .v8
    world.makeVenue()
    var event = world.newEvent("rows")
    event.prices = [("*", 500), ("S-A", 800), ("T-Z", 100)].map {
        SectionPrice(section: $0.0, amount: $0.1)
    }
    #expect(world.apply(event).tag == "event")
    #expect(try world.held(event.event, [0]).amount == 800)
    #expect(try world.held(event.event, [4, 5]).amount == 1_300)
    #expect(try world.held(event.event, [10]).amount == 100)
    world.change(event.event) { $0.prices = [SectionPrice(section: "*", amount: 1)] }
    #expect(try world.held(event.event, [1]).amount == 1)
    try world.expectSameAfterRestart()
}

@Test func sectionNeedsNoPriceIfAllItsRowsHaveOne() {
    var world = World()
    world.makeVenue()
    func refusal(_ ids: [String]) -> Refusal? {
        var event = world.newEvent("\(ids)")
        event.prices = ids.map { SectionPrice(section: $0, amount: 1) }
        return world.apply(event).refusal
    }
    #expect(refusal(["T", "S-A"]) == .pricesInvalid(.missing(section: "S")))
    #expect(refusal(["T", "S-A", "S-B"]) == nil)
    #expect(refusal(["*", "S-C"]) == .pricesInvalid(.unknownSection("S-C")))
    // One member of the cluster doesn't support row prices.
    world.level = .v6
    #expect(refusal(["*", "S-A"]) == .pricesInvalid(.unknownSection("S-A")))
}

@Test func catalogIsOrderedByStartAndPagedWithoutGaps() {
    var world = World()
    world.makeVenue()
    for index in 0..<20 {
        // Events that start together are ordered by their ids.
        _ = world.apply(
            world.newEvent("\(index)", startsAt: WallTime(Int64(100 * ((index * 7) % 20 / 2)))))
    }
    func page(_ after: (startsAt: WallTime, event: EventID)?, _ limit: Int) -> [CreateEvent] {
        world.inventory.events(from: nil, to: nil, words: [], after: after, limit: limit)
            .map(\.content.event)
    }
    let all = page(nil, 100)
    #expect(all.count == 20)
    for (a, b) in zip(all, all.dropFirst()) {
        #expect((a.startsAt, a.event) < (b.startsAt, b.event))
    }
    var paged: [CreateEvent] = []
    while paged.count < 20 {
        let next = page(paged.last.map { ($0.startsAt, $0.event) }, 3)
        #expect(!next.isEmpty)
        paged += next
    }
    #expect(paged == all)
    #expect(page(all.last.map { ($0.startsAt, $0.event) }, 3).isEmpty)
    let some = world.inventory.events(
        from: WallTime(300), to: WallTime(500), words: [], after: nil, limit: 100)
    #expect(some.map(\.content.event) == all.filter { 300...500 ~= $0.startsAt.rawValue })
}

@Test func aQueryMatchesTheBeginningsOfWordsInAnyCase() {
    var world = World()
    world.makeVenue()
    let names = [
        ("a", "Die Ärzte: Live!"), ("b", "LIVE at the Arena"), ("c", "Große Oper"), ("d", "한국"),
    ]
    for (key, name) in names {
        _ = world.apply(world.newEvent(key, name: name))
    }
    func found(_ query: String) -> Set<String> {
        let events = world.inventory.events(
            from: nil, to: nil, words: Inventory.words(of: query), after: nil, limit: 10)
        return Set(events.map(\.content.event.name))
    }
    #expect(found("live") == ["Die Ärzte: Live!", "LIVE at the Arena"])
    #expect(found("LIVE ärz") == ["Die Ärzte: Live!"])
    #expect(found("ive") == [])
    #expect(found("!!!") == [])
    #expect(found(" ").count == 4)
    #expect(found("GROSSE") == ["Große Oper"])
    #expect(found("große") == ["Große Oper"])
    // The same letter, written as two code points.
    #expect(found("a\u{308}rz") == ["Die Ärzte: Live!"])
    #expect(found("\u{1112}\u{1161}\u{11AB}") == ["한국"])
    #expect(found("live li") == ["Die Ärzte: Live!", "LIVE at the Arena"])
    #expect(found("live arenas") == [])
    #expect(found("").count == 4)
}

@Test(arguments: [
    ("İstanbul", ["istanbul", "ISTANBUL", "ıstanbul"]), ("Café", ["cafe", "CAFÉ", "cafe\u{301}"]),
    ("Cafe", ["café"]), ("Große", ["GROẞE", "GROSSE", "groß"]), ("Αθήνα", ["ΑΘΗΝΑ", "αθηνα"]),
    ("Πόλις", ["ΠΟΛΙΣ", "πολισ"]), ("コンサート", ["ｺﾝｻｰﾄ", "こんさーと"]), ("ガラ", ["ｶﾞﾗ", "カ\u{3099}ラ"]),
    ("ｺﾝｻｰﾄ", ["コンサート"]), ("Ｒｏｃｋ １", ["rock 1"]), ("ﬁnale", ["finale"]),
    ("København", ["kobenhavn", "koebenhavn", "KØBENHAVN"]), ("Łódź", ["lodz"]),
    ("Đà Nẵng", ["da nang"]),
    ("Ærø", ["aero", "aeroe"]), ("München", ["munchen", "muenchen"]),
    ("Ångström", ["angstrom", "aangstroem"]),
    ("Ёлка", ["елка"]), ("שָׁלוֹם", ["שלום"]),
    ("한국", ["\u{1112}\u{1161}\u{11AB}\u{1100}\u{116E}\u{11A8}"]), ("हिन्दी", ["हिन्दी"]),
])
func eventSearchIgnoresCaseAccentsAndWidth(_ name: String, _ queries: [String]) {
    var world = World()
    world.makeVenue()
    _ = world.apply(world.newEvent("a", name: name))
    _ = world.apply(world.newEvent("b", name: "Other"))
    for query in queries {
        let found = world.inventory.events(
            from: nil, to: nil, words: Inventory.words(of: query), after: nil, limit: 10)
        #expect(found.map(\.content.event.name) == [name], "\(query)")
    }
}

@Test func theSeatMapIsSharedUntilTheNextChange() throws {
    var (world, event) = World.withEvent()
    let before = try #require(world.inventory.seatMap(event))
    _ = try world.held(event, [1])
    #expect(before.states.allSatisfy { $0 == .available })
    let after = try #require(world.inventory.seatMap(event))
    #expect(after.states[1] == .held)
    #expect(after.asOf == world.now)
    #expect(after.event.revision == Revision(1))
}

@Test func idsOfOtherShardsAreNotFound() {
    let (world, _) = World.withEvent()
    let far = ShardID(63)
    #expect(world.inventory.event(EventID(group: .first, shard: far, bits: 1)) == nil)
    #expect(world.inventory.event(EventID(group: .first, shard: .system, bits: 1)) == nil)
    #expect(world.inventory.hold(HoldID(group: .first, shard: far, bits: 1)) == nil)
    #expect(world.inventory.order(OrderID(group: .first, shard: far, bits: 1)) == nil)
    #expect(world.inventory.payment(PaymentID(group: .first, shard: far, bits: 1)) == nil)
    #expect(world.inventory.refund(RefundID(group: .first, shard: far, bits: 1)) == nil)
    #expect(world.inventory.seatMap(EventID(group: .first, shard: far, bits: 1)) == nil)
    #expect(world.inventory.counts(of: EventID(group: .first, shard: far, bits: 1)) == nil)
}
