import Inventory
import Primitives
import Testing

@Suite struct TypedCodeTests {
    private var (world, event) = World.withEvent()

    /// Sets the code, and returns whether the typed one opens the allotment. Holds and seat maps
    /// must agree.
    private mutating func tryCode(_ code: String, with typed: String?) -> Bool {
        var terms = SetAllotment(event: event, name: "fans")
        terms.code = .some(code)
        world.apply(.shard(event.shard, .setAllotment(terms)))
        let key = AllotmentKey(name: "fans", code: typed)
        let isHeld = world.hold(event, seats: [0], key: "k", allotment: key).isEffect
        let map = try? world.inventory.seatMap(event, for: key)
        #expect(map?.allotment == (isHeld ? AllotmentKey(name: "fans", code: code) : nil))
        #expect(!isHeld || world.hold(event, seats: [0], key: "k", allotment: key).hold != nil)
        return isHeld
    }

    @Test(arguments: [
        ("SNOW-26", " snow 26 "), ("SNOW26", "sn\u{2013}ow\u{A0}2\u{200B}6"),
        ("SNOW-26", "ｓｎｏｗー２６"), ("CAF\u{C9}", "cafe\u{301}"), ("Straße", "STRASSE"),
        ("ΦΊΛΟΣ", "φίλος"), ("İZMIR", "izmır"), ("ガラ", "ｶﾞﾗ"), ("---", "---"),
        ("A\u{1FAE8}", "A\u{1FAE8}"),
    ])
    mutating func looselyTypedCodeOpensTheAllotment(_ code: String, _ typed: String) {
        let isOpen = tryCode(code, with: typed)
        #expect(isOpen)
    }

    @Test(
        arguments: [
            ("SNOW", "SN0W"), ("SNOW", "SNO"), ("CAF\u{C9}", "CAFE"), ("SNOW", nil), ("---", nil),
            ("---", " "), ("A\u{1FAE8}", "a\u{1FAE8}"),
        ] as [(String, String?)])
    mutating func differentCodeDoesNotOpenTheAllotment(_ code: String, _ typed: String?) {
        let isOpen = tryCode(code, with: typed)
        #expect(!isOpen)
    }

    @Test mutating func codeMustBeExactWhileMembersAreOlder() {
        world = World()
        world.level = .v8
        world.makeVenue()
        _ = world.apply(world.newEvent("e"))
        let results = [tryCode("SNOW", with: "snow"), tryCode("SNOW", with: "SNOW")]
        #expect(results == [false, true])
    }
}
