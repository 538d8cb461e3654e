import Inventory
import Primitives
import Testing

/// A cancellation that can be taken back until its time.
struct ScheduledCancellationTests {
    private var world: World
    private let event: EventID
    private let time = World.start + .seconds(600)

    init() { (world, event) = World.withEvent() }

    private var status: EventStatus? { world.content(event)?.status }
    private var cancelAt: WallTime? { world.content(event)?.cancelAt }

    @discardableResult
    private mutating func send(_ time: WallTime??, _ status: EventStatus? = nil) -> String {
        world.change(event) {
            $0.cancelAt = time
            $0.status = status
        }.tag
    }

    @discardableResult
    private mutating func takeBack(_ status: EventStatus? = nil) -> String {
        send(.some(nil), status)
    }

    @Test(arguments: [false, true])
    mutating func saleIsPausedNowAndCancelledAtItsTime(restarts: Bool) throws {
        _ = try world.paid(event, [0], user: "ann")
        _ = try world.held(event, [1], ttl: 900)
        #expect(send(time) == "event" && send(time) == "event again")
        #expect(status == .paused && cancelAt == time)
        #expect(world.hold(event, [2]).tag == "refused closed paused")
        if restarts { world.inventory = try world.tables.restarted() }
        #expect(world.nextDue(event) == time)
        world.pass(Milliseconds(599_999))
        #expect(status == .paused && world.inventory.dueRefundCount == 0)
        world.pass(Milliseconds(1))
        #expect(status == .cancelled && cancelAt == nil && world.inventory.dueRefundCount == 1)
        #expect(world.inventory.counts(of: event)?.available == 13)
        #expect(send(time) == "event again")
        try world.expectSameAfterRestart()
    }

    @Test(arguments: [EventStatus.onSale, .paused, .ended])
    mutating func takingBackLeavesTheSaleAsItWas(former: EventStatus) throws {
        send(nil, former)
        #expect(send(time) == "event" && status == (former == .ended ? .ended : .paused))
        #expect(send(time + .seconds(60)) == "event")
        world.inventory = try world.tables.restarted()
        #expect(takeBack() == "event" && takeBack() == "event again")
        #expect(world.nextDue(event) == nil)
        world.pass(.seconds(1_000))
        #expect(status == former && cancelAt == nil)
        try world.expectSameAfterRestart()
    }

    @Test(arguments: [EventStatus.paused, .ended])
    mutating func saleThatIsStoppedMeanwhileStaysStopped(stop: EventStatus) {
        send(time)
        #expect(send(nil, stop) == "event" && cancelAt == time)
        #expect(takeBack() == "event" && status == stop)
    }

    @Test mutating func statusThatComesWithTakingBackCounts() {
        send(time)
        #expect(takeBack(.paused) == "event" && status == .paused)
        send(time)
        #expect(takeBack(.onSale) == "event" && status == .onSale)
    }

    @Test mutating func saleCannotResumeWhileItsCancellationIsScheduled() {
        send(time)
        #expect(send(nil, .onSale) == "refused event cancellationScheduled")
        #expect(world.change(event) { $0.name = "Other" }.tag == "event" && cancelAt == time)
    }

    @Test mutating func eventThatIsSentBackKeepsItsScheduledCancellation() {
        #expect(takeBack(.onSale) == "event again")
        #expect(send(time, .onSale) == "event" && status == .paused)
        #expect(send(time, .onSale) == "event again" && send(time, .paused) == "event again")
        #expect(takeBack() == "event" && status == .onSale)
    }

    @Test mutating func endedEventChangesNothingButItsCancellation() {
        send(nil, .ended)
        let renamed = world.change(event) { [time] in
            $0.cancelAt = time
            $0.name = "Other"
        }
        #expect(renamed.refusal == .eventInvalid(.final(.ended)))
        #expect(send(time, .ended) == "event")
        #expect(takeBack(.onSale).hasPrefix("refused"))
        world.pass(.seconds(600))
        #expect(status == .cancelled)
    }

    @Test mutating func cancellationCannotBeTakenBackOnceItsTimeHasCome() {
        send(time)
        world.now = time
        for _ in ["before the leader's step", "after it"] {
            let late = world.change(event) { $0.cancelAt = .some(nil) }
            #expect(late.refusal == .eventInvalid(.final(.cancelled)))
            send(time + .seconds(60))
            world.pass(.zero)
            #expect(status == .cancelled)
        }
    }

    @Test mutating func cancellationMustBeInTheFuture() {
        for time in [.zero, world.now] {
            #expect(send(time) == "refused event cancellationInThePast" && status == .onSale)
        }
        #expect(send(WallTime(.max)) == "event")
        world.pass(.seconds(1))
        #expect(takeBack() == "event" && status == .onSale)
    }

    @Test mutating func scheduledCancellationCanBeBroughtForward() {
        send(time)
        #expect(send(nil, .cancelled) == "event" && status == .cancelled && cancelAt == nil)
    }

    @Test mutating func schedulingCountsAsAChangeForIfMatch() {
        let seen = world.inventory.event(event)?.revision
        send(time)
        let stale = world.change(event) {
            $0.seen = seen
            $0.cancelAt = .some(nil)
        }
        #expect(stale.refusal == .eventInvalid(.changedSince))
    }

    @Test mutating func eventIsNotArchivedBeforeItsScheduledCancellation() throws {
        _ = try world.paid(event, [0], user: "ann")
        send(time + .seconds(200_000))
        world.pass(.seconds(150_000))
        _ = world.archive(event)
        #expect(world.inventory.stage(of: event) == .live)
        world.pass(.seconds(60_000))
        #expect(world.inventory.dueRefundCount == 1)
        world.confirmRefunds()
        _ = world.archive(event)
        #expect(world.inventory.stage(of: event) == .live)
        world.pass(.seconds(30 * 86_400))
        _ = world.archive(event)
        #expect(send(world.now + .seconds(1)) == "refused archived")
        _ = world.purge(event)
        #expect(world.content(event) == nil)
        try world.expectSameAfterRestart()
    }

    @Test mutating func eventsOfOneShardAreCancelledInTheOrderOfTheirTimes() throws {
        let others = (1...100).map { world.newEvent("\($0)") }
        let other = try #require(others.first { $0.event.shard == event.shard })
        _ = world.apply(other)
        send(time)
        world.change(other.event) { $0.cancelAt = World.start + .seconds(1) }
        world.pass(.seconds(600))
        #expect(world.content(other.event)?.status == .cancelled && world.nextDue(event) == time)
        world.pass(.zero)
        #expect(status == .cancelled)
    }

    @Test mutating func feedAndLogTellOfEachStep() {
        world.signer = "ann"
        send(time)
        takeBack()
        send(time)
        world.pass(.seconds(600))
        #expect(world.feed == Array(repeating: "eventChanged", count: 4))
        let rows = world.inventory.log(of: event, .init(), limit: 9)?.rows ?? []
        #expect(rows.map(\.owner) == ["ann", "ann", "ann", nil] && rows.last?.at == time)
        var last = AmendEvent(event: event)
        last.status = .cancelled
        #expect(rows.last?.decodedCommand == .shard(event.shard, .amendEvent(last)))
    }

    @Test(arguments: [EventStatus.onSale, .paused, .ended], [0, 700])
    mutating func restoreClearsScheduledCancellations(former: EventStatus, seconds: Int64) throws {
        send(nil, former)
        send(time)
        world.now = world.now + .seconds(seconds)
        _ = world.apply(world.newEvent("other"))
        // In a backup, all shards are at the same entry.
        let position = world.inventory.takeDelta(of: event.shard, idle: .writePosition)
        world.tables.apply(try #require(position))
        var member = try world.tables.restarted()
        let changeCount = world.feed.count
        let cleared = world.inventory.clearScheduledCancellations()
        #expect(cleared.map(\.id) == [event] && cleared.map(\.name) == ["The Show"])
        #expect(status == (former == .ended ? .ended : .paused) && cancelAt == nil)
        #expect(world.nextDue(event) == nil && world.feed.count == changeCount + 1)
        #expect(world.inventory.clearScheduledCancellations().isEmpty)
        _ = member.clearScheduledCancellations()
        #expect(member.digest == world.inventory.digest)
        let delta = world.inventory.takeDelta(of: event.shard, idle: .skip)
        world.tables.apply(try #require(delta))
        try world.expectSameAfterRestart()
    }
}
