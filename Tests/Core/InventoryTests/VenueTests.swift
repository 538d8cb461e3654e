import Inventory
import Primitives
import Testing

private func part(_ venue: VenueID, _ part: UInt32, _ bytes: [UInt8]) -> Command {
    .system(.importVenuePart(ImportVenuePart(venue: venue, part: part, count: 2, bytes: bytes)))
}

@Test func aVenueIsInvisibleUntilItIsPublished() throws {
    var world = World()
    let bytes = LayoutCodec.encode(World.sections)
    let half = bytes.count / 2
    var publish = World.publishVenue()
    publish.partCount = 2
    _ = world.apply(part(World.venue, 1, Array(bytes[half...])))
    #expect(world.apply(.system(.publishVenue(publish))).tag == "refused layout")
    _ = world.apply(part(World.venue, 0, Array(bytes[..<half])))
    #expect(world.inventory.venue(World.venue) == nil)
    #expect(world.apply(world.newEvent("e")).tag == "refused no venue")
    #expect(world.apply(.system(.publishVenue(publish))).tag == "venue")
    let venue = try #require(world.inventory.venue(World.venue))
    #expect(venue.layout.sections == World.sections)
    #expect(world.inventory.layout(publish.layoutHash) === venue.layout)
    #expect(world.apply(world.newEvent("e")).tag == "event")
    // A part that comes after the venue is published changes nothing.
    #expect(world.apply(part(World.venue, 0, [])).tag == "done")
    #expect(world.inventory.pendingChangeCount == 0)
}

@Test func publishingAgainReplaysAndAnotherBodyIsRefused() {
    var world = World()
    world.makeVenue()
    #expect(world.apply(.system(.publishVenue(World.publishVenue()))).tag == "venue again")
    var other = World.publishVenue()
    other.bodyHash = 8
    #expect(world.apply(.system(.publishVenue(other))).tag == "refused key reused")
}

@Test func layoutWithAWrongHashOrInvalidBytesIsNotPublished() {
    var world = World()
    _ = world.apply(part(World.venue, 0, LayoutCodec.encode(World.sections)))
    var publish = World.publishVenue()
    publish.layoutHash = 1
    #expect(world.apply(.system(.publishVenue(publish))).tag == "refused layout")
    // A retry with the same part number replaces the part.
    _ = world.apply(part(World.venue, 0, [1, 2, 3]))
    publish.layoutHash = LayoutCodec.hash(ofEncoded: [1, 2, 3])
    #expect(world.apply(.system(.publishVenue(publish))).tag == "refused layout")
    _ = world.apply(part(World.venue, 0, LayoutCodec.encode(World.sections)))
    #expect(world.apply(.system(.publishVenue(World.publishVenue()))).tag == "venue")
}

@Test func partsLeftByAnEarlierImportDoNoHarm() {
    var world = World()
    for number in 0..<3 { _ = world.apply(part(World.venue, UInt32(number), [1, 2, 3])) }
    _ = world.apply(part(World.venue, 0, LayoutCodec.encode(World.sections)))
    #expect(world.apply(.system(.publishVenue(World.publishVenue()))).tag == "venue")
}

@Test func partsBeyondTheLimitsAreRefused() {
    var world = World()
    let big = [UInt8](repeating: 0, count: ImportVenuePart.bytesMax + 1)
    #expect(world.apply(part(World.venue, 0, big)).tag == "refused layout")
    #expect(world.apply(part(World.venue, ImportVenuePart.countMax, [])).tag == "refused layout")
}

@Test func abandonedImportsAreBoundedAndForgottenAfterAnHour() {
    var world = World()
    let venues = (0..<33).map { VenueID.derived(owner: "o", key: "\($0)", in: .first) }
    for venue in venues.dropLast() {
        #expect(world.apply(part(venue, 0, [1])).tag == "done")
    }
    let limit = "refused limit unpublishedVenues(max: 32)"
    #expect(world.apply(part(venues[32], 0, [1])).tag == limit)
    world.now = world.now + .seconds(1_800)
    // Another part doesn't lengthen the hour.
    _ = world.apply(part(venues[0], 1, [2]))
    let step = ExpireDue(limit: 30)
    #expect(
        world.inventory.nextDue(.system, for: step, by: .current) == World.start + .seconds(3_600))
    let expire = Command.system(.expireDue(step))
    _ = world.apply(expire)
    #expect(world.tables[.system].parts.count == 33)
    world.now = world.now + .seconds(1_800)
    _ = world.apply(expire)
    _ = world.apply(expire)
    #expect(world.tables[.system].parts.isEmpty)
    #expect(world.inventory.nextDue(.system, for: step, by: .current) == nil)
    #expect(world.apply(part(venues[32], 0, [1])).tag == "done")
}

@Test(
    arguments: [
        (0, 1), (32_768, 1), (65_543, 3), (ImportVenuePart.layoutBytesMax, 128),
    ] as [(Int, UInt32)])
func aLayoutIsCutIntoPartsThatJoinAgain(_ size: Int, _ count: UInt32) {
    let bytes = (0..<size).map { UInt8(truncatingIfNeeded: $0) }
    let parts = ImportVenuePart.split(bytes, of: World.venue)
    #expect(parts.map(\.part) == Array(0..<count))
    #expect(parts.allSatisfy { $0.count == count && $0.bytes.count <= ImportVenuePart.bytesMax })
    #expect(parts.flatMap(\.bytes) == bytes)
}

@Test func unmatchedWebhookIsKeptOnceForThirtyDays() {
    var world = World()
    func keep(_ hash: UInt128) -> Command {
        .system(.keepWebhook(KeepWebhook(provider: "p", bodyHash: hash, body: [1])))
    }
    _ = world.apply(keep(1))
    _ = world.apply(keep(1))
    world.now = world.now + .seconds(1)
    _ = world.apply(keep(2))
    #expect(world.inventory.unmatchedWebhooks == 2)
    world.now = World.start + .seconds(30 * 86_400)
    _ = world.apply(.system(.expireDue(ExpireDue(limit: 10))))
    #expect(world.inventory.unmatchedWebhooks == 1)
    #expect(Array(world.tables[.system].webhooks.keys) == [2])
    _ = world.apply(keep(1))
    #expect(world.inventory.unmatchedWebhooks == 2)
}

/// This happens when a node replays more than an hour, or a month, of its log.
@Test func recordCreatedAndExpiredInOneDeltaWritesNoRow() throws {
    var inventory = Inventory(shardCount: World.shardCount)
    let commands = [
        part(World.venue, 0, [1]),
        .system(.keepWebhook(KeepWebhook(provider: "p", bodyHash: 1, body: []))),
    ]
    let forget = Command.system(.expireDue(ExpireDue(limit: 10)))
    let month = World.start + .seconds(30 * 86_400)
    var index = LogIndex.zero
    for (stamp, commands) in [(World.start, commands), (month, [forget]), (month, commands)] {
        index = index.next
        inventory.beginEntry(index, stamp: stamp, level: .current)
        for command in commands { _ = inventory.apply(command) }
        inventory.endEntry()
        var copy = inventory
        let delta = copy.takeDelta(of: .system, idle: .skip)
        var tables = Tables()
        tables.apply(try #require(delta))
        let isThere = commands.count > 1
        #expect(tables[.system].parts.isEmpty != isThere)
        #expect(tables[.system].webhooks.isEmpty != isThere)
        var restarted = Inventory(shardCount: World.shardCount)
        try restarted.restore(tables.image(of: .system))
    }
}

@Test(arguments: [(FeatureLevel.v12, UInt128(10_000)), (.current, 0)])
func oldestUnmatchedWebhookIsEvictedFromLevel13(level: FeatureLevel, missing: UInt128) {
    var inventory = Inventory(shardCount: 1)
    inventory.beginEntry(LogIndex(1), stamp: World.start, level: level)
    for hash in 0..<UInt128(10_001) {
        _ = inventory.apply(
            .system(.keepWebhook(KeepWebhook(provider: "p", bodyHash: hash, body: []))))
    }
    inventory.endEntry()
    #expect(inventory.unmatchedWebhooks == 10_000)
    let stored = inventory.takeDelta(of: .system, idle: .skip)?.changes.webhooks ?? []
    #expect(stored.map(\.content.bodyHash) == (0...10_000).filter { $0 != missing })
}
