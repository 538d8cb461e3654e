import Inventory
import Primitives
import Testing

@Suite struct DraftTests {
    private var world = World()
    private var creation: CreateEvent

    init() {
        world.makeVenue()
        creation = world.newEvent("draft", onSaleAt: WallTime(1))
    }

    @Test mutating func draftIsNotSoldUntilItIsPublished() throws {
        creation.terms.isPaused = true
        creation.terms.isListed = false
        #expect(world.apply(creation).tag == "event")
        let draft = try #require(world.content(creation.event))
        #expect(draft.status == .paused && !draft.isListed)
        #expect(!world.hold(creation.event, [0]).isEffect)

        world.change(creation.event) {
            $0.status = .onSale
            $0.isListed = true
        }
        // A late retry of the first request must not pause the sale again.
        #expect(!world.apply(creation).isEffect)
        #expect(world.hold(creation.event, [0]).isEffect)
    }

    @Test mutating func eventCreationReplaysOnlyWithTheSameTerms() {
        var other = creation
        creation.terms.isPaused = true
        _ = world.apply(creation)
        #expect(world.apply(creation).tag == "event again")
        #expect(world.apply(other).tag == "refused key reused")
        other.terms.isListed = false
        #expect(world.apply(other).tag == "refused key reused")
    }

    @Test mutating func eventCreationReplaysIfAnOlderVersionIgnoredItsTerms() {
        _ = world.apply(creation)
        creation.terms.isPaused = true
        #expect(world.apply(creation).tag == "event again")
    }

    @Test mutating func saleEndsAtTheTimeSetAtCreation() {
        creation.terms.offSaleAt = world.now + .seconds(60)
        _ = world.apply(creation)
        #expect(world.hold(creation.event, [0]).isEffect)
        world.now = world.now + .seconds(60)
        #expect(!world.hold(creation.event, [1]).isEffect)
    }

    @Test mutating func eventWhoseSaleEndsBeforeItOpensIsRefused() {
        creation.terms.offSaleAt = creation.onSaleAt
        #expect(!world.apply(creation).isEffect)
        #expect(world.content(creation.event) == nil)
    }
}
