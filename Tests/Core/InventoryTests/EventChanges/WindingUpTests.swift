import Inventory
import Primitives
import Testing

/// A cancelled event is wound up in steps. Each step resumes where the last one stopped.
struct WindingUpTests {
    /// The seats that are free after one step of this size.
    private func freed(_ limit: UInt32, by level: FeatureLevel) throws -> [UInt32] {
        var (world, event) = World.withEvent()
        world.level = level
        for seats in [[0, 1], [2, 3], [4, 5]] as [[UInt32]] { _ = try world.held(event, seats) }
        world.change(event) { $0.status = .cancelled }
        _ = world.expire(event, limit: limit)
        return (0..<6).filter { world.state(event, $0) == .available }
    }

    /// A hold may have a hundred seats, so a step's limit counts seats.
    @Test func windUpStepIsLimitedBySeats() throws {
        #expect(try freed(1, by: .current) == [0, 1])
        #expect(try freed(2, by: .current) == [0, 1])
        #expect(try freed(3, by: .current) == [0, 1, 2, 3])
        #expect(try freed(2, by: .v8) == [0, 1, 2, 3], "members of the last release")
    }

    @Test(arguments: [FeatureLevel.v8, .current])
    func expiryStepIsLimitedBySeats(level: FeatureLevel) throws {
        var (world, event) = World.withEvent()
        world.level = level
        for seats in [[0, 1], [2, 3], [4, 5]] as [[UInt32]] { _ = try world.held(event, seats) }
        world.pass(.seconds(900), limit: 2)
        #expect(world.inventory.counts(of: event)?.held == (level == .current ? 4 : 2))
    }

    /// A bank reports a payment after the wind-up has passed its seat and all later orders.
    @Test(arguments: [ObservePayment.Status.declined, .succeeded])
    func paymentSettledDuringWindUpIsWoundUpToo(status: ObservePayment.Status) throws {
        var (world, event) = World.withEvent()
        let payment = try world.begun(world.held(event, [0], user: "slow").id)
        _ = try world.held(event, [3, 4])
        _ = try world.paid(event, [5], user: "quick")
        world.change(event) { $0.status = .cancelled }
        _ = world.expire(event)
        #expect(world.inventory.counts(of: event)?.available == 12)
        #expect(world.nextDue(event) != .zero)
        for restarts in [false, true] {
            var world = world
            if restarts { world.inventory = try world.tables.restarted() }
            _ = world.observe(payment, status)
            #expect(world.nextDue(event) == .zero)
            _ = world.expire(event)
            #expect(world.inventory.counts(of: event)?.available == 13)
            #expect(world.inventory.dueRefundCount == (status == .succeeded ? 2 : 1))
            #expect(world.nextDue(event) != .zero)
        }
    }

    /// Nodes restart at different moments, and must continue identically.
    @Test(arguments: [FeatureLevel.v8, .current])
    func restartDoesNotChangeWindUpSteps(level: FeatureLevel) throws {
        var (world, event) = World.withEvent()
        world.level = level
        let others = (1...100).map { world.newEvent("\($0)") }
        let second = try #require(others.first { $0.event.shard == event.shard })
        _ = world.apply(second)
        let events = [second.event, event]
        for seat in 0..<5 as Range<UInt32> {
            for event in events {
                _ = try world.paid(event, [seat], user: "u\(seat)")
                _ = try world.held(event, [seat + 5], user: "h\(seat)")
            }
        }
        for event in events { world.change(event) { $0.status = .cancelled } }
        var other = world
        while world.nextDue(event) == .zero {
            _ = world.expire(event, limit: 3)
            other.inventory = try other.tables.restarted()
            _ = other.expire(event, limit: 3)
            #expect(other.inventory.digest == world.inventory.digest)
        }
        #expect(world.inventory.dueRefundCount == 10)
    }

    /// A stadium has a million seats and tens of thousands of holds, so a step must not revisit
    /// those that earlier steps checked.
    @Test func searchResumesWhereItStopped() {
        var search = ResumedSearch()
        var checks = 0
        var found: [Int] = []
        while let position = search.next(
            upTo: 1_000,
            where: {
                checks += 1
                return $0 % 100 == 7 && !found.contains($0)
            })
        {
            found.append(position)
        }
        #expect(found == Array(stride(from: 7, to: 1_000, by: 100)))
        #expect(checks == 1_000 + found.count)
        search.goBack(to: 20)
        #expect(search.next(upTo: 1_000) { $0 == 10 || $0 == 30 } == 30)
    }
}
