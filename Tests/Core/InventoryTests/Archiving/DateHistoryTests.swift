import Inventory
import Primitives
import Testing

/// A sold show that was created on day 0, and starts on day 50. The leader has the default ages.
@Suite struct DateHistoryTests {
    private var world = World()
    private let event: EventID

    private static let levels = [FeatureLevel.v10, .current]
    private static func days(_ count: Int64) -> Milliseconds { .seconds(count * 86_400) }
    private static func day(_ number: Int64) -> WallTime { World.start + days(number) }

    init() throws {
        world.level = .v10
        world.signer = "owner"
        world.makeVenue()
        let show = world.newEvent("e", startsAt: Self.day(50))
        event = show.event
        _ = world.apply(show)
        _ = try world.booked(event, [0])
        world.level = .current
    }

    private mutating func change(on day: Int64, _ set: (inout AmendEvent) -> Void) {
        world.now = Self.day(day)
        #expect(world.change(event, set).tag == "event")
    }

    private mutating func move(on day: Int64, to start: Int64) {
        change(on: day) { $0.startsAt = Self.day(start) }
    }

    private static func step(in inventory: inout Inventory, on day: Int64) -> Command? {
        var cursor = 0
        let ages = RetentionPolicy(archiveAge: days(30), purgeAge: days(400), stepMax: 9)
        return inventory.nextRetirement(ages, from: &cursor, at: Self.day(day))
    }

    /// The event's stage after the steps of a leader that has just restarted.
    private mutating func stage(on day: Int64) throws -> EventStage? {
        world.inventory = try world.restored()
        world.pass(Self.day(day) - world.now)
        for _ in 0..<2 {
            if let step = Self.step(in: &world.inventory, on: day) { world.apply(step) }
        }
        return world.inventory.stage(of: event)
    }

    private mutating func expectLife(archivedOn archival: Int64, forgottenOn end: Int64) throws {
        let stages = try [archival - 1, archival, end - 1, end].map { try stage(on: $0) }
        #expect(stages == [.live, .archived, .archived, nil])
    }

    @Test(arguments: levels)
    mutating func ageCountsFromTheLastChangeOfTheDate(level: FeatureLevel) throws {
        world.level = level
        move(on: 35, to: -315)
        #expect(try stage(on: 35) == .live)
        world.level = .current
        change(on: 40) {
            $0.name = "The same date"
            $0.startsAt = Self.day(-315)
        }
        try expectLife(archivedOn: 65, forgottenOn: 435)
    }

    @Test(arguments: levels)
    mutating func stepThatComesRightAfterAMoveArchivesOnlyAtLevel10(level: FeatureLevel) {
        world.level = level
        move(on: 35, to: -315)
        _ = world.archive(event, after: Self.days(30))
        #expect(world.inventory.stage(of: event) == (level == .v10 ? .archived : .live))
    }

    @Test(arguments: levels, levels)
    mutating func soldShowThatWasPausedBeforeItsStartWaitsForADate(
        level: FeatureLevel, later: FeatureLevel
    ) throws {
        world.level = level
        change(on: 49) { $0.status = .paused }
        world.level = max(level, later)
        change(on: 60) {
            $0.name = "Postponed"
            $0.status = .paused
        }
        try expectLife(archivedOn: 450, forgottenOn: 480)
    }

    @Test(arguments: levels)
    mutating func pauseAfterTheStartDoesNotDelayArchiving(level: FeatureLevel) throws {
        world.level = level
        change(on: 10) { $0.status = .paused }
        change(on: 11) { $0.status = .onSale }
        change(on: 51) { $0.status = .paused }
        try expectLife(archivedOn: 80, forgottenOn: 450)
    }

    @Test mutating func pausedShowWithoutConfirmedOrdersIsArchivedAsUsual() throws {
        _ = world.cancel(try #require(world.inventory.orders(ofUser: "u").first).id)
        world.confirmRefunds()
        change(on: 49) { $0.status = .paused }
        try expectLife(archivedOn: 80, forgottenOn: 450)
    }

    @Test mutating func postponedShowIsArchivedAfterItsNewDate() throws {
        change(on: 49) { $0.status = .paused }
        #expect(try stage(on: 100) == .live)
        change(on: 100) {
            $0.startsAt = Self.day(120)
            $0.status = .onSale
        }
        try expectLife(archivedOn: 150, forgottenOn: 520)
    }

    @Test(arguments: [EventStatus.onSale, .ended, .cancelled], levels)
    mutating func showIsKeptFor30DaysAfterThePauseThatKeptIt(
        status: EventStatus, pausedAt level: FeatureLevel
    ) throws {
        world.level = level
        change(on: 49) { $0.status = .paused }
        world.level = .current
        change(on: 100) { $0.status = status }
        world.pass(.seconds(1))
        world.confirmRefunds()
        _ = world.archive(event, after: Self.days(30))
        try expectLife(archivedOn: 130, forgottenOn: 450)
    }

    @Test mutating func pauseThatEndsAtLevel11LeavesNoRecord() throws {
        world.level = .v11
        change(on: 49) { $0.status = .paused }
        change(on: 100) { $0.status = .ended }
        #expect(try stage(on: 100) == .archived)
    }

    @Test mutating func pauseThatEndsBeforeTheShowIsDueKeepsNothing() throws {
        change(on: 49) { $0.status = .paused }
        change(on: 79) { $0.status = .ended }
        try expectLife(archivedOn: 80, forgottenOn: 450)
    }

    @Test mutating func showThatWaitedForAYearIsStillArchivedBeforeItIsForgotten() throws {
        change(on: 49) { $0.status = .paused }
        change(on: 440) { $0.status = .ended }
        try expectLife(archivedOn: 470, forgottenOn: 500)
    }

    @Test mutating func showIsKeptAfterItsCancellationIsTakenBack() throws {
        change(on: 70) { $0.cancelAt = Self.day(200) }
        #expect(try stage(on: 100) == .live)
        change(on: 100) { $0.cancelAt = .some(nil) }
        try expectLife(archivedOn: 130, forgottenOn: 450)
    }

    @Test mutating func postponedShowIsKeptAfterItsLastOrderIsCancelled() throws {
        change(on: 49) { $0.status = .paused }
        world.now = Self.day(100)
        _ = world.cancel(try #require(world.inventory.orders(ofUser: "u").first).id)
        world.confirmRefunds()
        try expectLife(archivedOn: 130, forgottenOn: 450)
    }

    @Test mutating func olderPauseThatTheEventsLogLacksKeepsTheShow() throws {
        world.level = .v10
        world.signer = nil
        change(on: 49) { $0.status = .paused }
        try expectLife(archivedOn: 450, forgottenOn: 480)
    }

    @Test(arguments: [(49, false, true), (51, false, false), (51, true, true)])
    mutating func restoresPauseKeepsOnlyShowsThatMayNotHaveBegun(
        day: Int, setsClockBack: Bool, isKept: Bool
    ) {
        world.pass(Self.days(Int64(day)))
        #expect(world.inventory.pauseSales().count == 1)
        if setsClockBack { world.inventory.setClockBack(to: Self.day(11)) }
        #expect((Self.step(in: &world.inventory, on: 81) == nil) == isKept)
    }

    private var reportedSince: [WallTime] {
        get throws { try world.restored().totals(at: .zero).eventsInPast.map(\.since) }
    }

    @Test(arguments: levels, [37, 52] as [Int64])
    mutating func showInThePastIsReportedUntilItsDateIsRight(level: FeatureLevel, day: Int64) throws
    {
        world.level = level
        move(on: 35, to: -315)
        move(on: 36, to: -314)
        #expect(try reportedSince == [Self.day(35)])
        move(on: day, to: 50)
        #expect(try reportedSince == [])
    }

    @Test mutating func wrongYearIsReportedOnTheShowsOwnDay() throws {
        move(on: 50, to: -300)
        #expect(try reportedSince == [Self.day(50)])
    }

    @Test mutating func wrongYearIsReportedIfTheEndIsRight() throws {
        change(on: 34) { $0.endsAt = Self.day(51) }
        move(on: 35, to: -315)
        #expect(try reportedSince == [Self.day(35)])
        move(on: 36, to: 50)
        #expect(try reportedSince == [])
    }

    @Test(arguments: [EventStatus.ended, .cancelled])
    mutating func postponedShowInThePastIsReportedUntilItIsOver(status: EventStatus) throws {
        change(on: 49) { $0.status = .paused }
        move(on: 60, to: -265)
        #expect(try reportedSince == [Self.day(60)])
        change(on: 61) { $0.status = status }
        #expect(try reportedSince == [])
    }

    @Test mutating func archivedShowInThePastIsNotReported() throws {
        move(on: 35, to: -315)
        #expect(try stage(on: 65) == .archived)
        #expect(try reportedSince == [])
    }

    @Test(arguments: levels)
    mutating func correctedDateOfAShowThatTookPlaceIsNotReported(level: FeatureLevel) throws {
        world.level = level
        world.now = Self.day(50) + .seconds(-600)
        world.change(event) { $0.startsAt = Self.day(50) + .seconds(-1_800) }
        #expect(try reportedSince == [])
        move(on: 52, to: 49)
        #expect(try reportedSince == [])
    }
}
