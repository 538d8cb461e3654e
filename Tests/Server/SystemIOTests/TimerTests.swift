import Primitives
import Testing

@testable import SystemIO

@Suite struct TimerTests {
    @Test func timersFireInTheOrderOfTheirDeadlinesAndOfSchedulingWhenEqual() throws {
        let clock = ManualClock()
        let loop = try makeLoop(.manual(clock))
        var fired: [String] = []
        loop.schedule(after: Milliseconds(6)) { fired.append("late") }
        loop.schedule(after: Milliseconds(2)) { fired.append("early, first") }
        loop.schedule(after: Milliseconds(2)) { fired.append("early, second") }
        loop.schedule(after: .zero) { fired.append("at once") }
        clock.advance(by: Milliseconds(6))
        loop.iterate(waitingAtMost: .zero)
        #expect(fired == ["at once", "early, first", "early, second", "late"])
    }

    @Test func aTimerNeverFiresEarly() throws {
        let loop = try makeLoop()
        let start = loop.now
        var firedAt: MonotonicTime?
        loop.schedule(after: Milliseconds(15)) { firedAt = loop.now }
        loop.run(until: { firedAt != nil })
        #expect(try #require(firedAt) >= start + Milliseconds(15))
    }

    @Test func aTimerFiresInTheFirstIterationAtOrAfterItsDeadline() throws {
        let clock = ManualClock()
        let loop = try makeLoop(.manual(clock))
        var fired = 0
        loop.schedule(after: Milliseconds(15)) { fired += 1 }
        clock.advance(by: Milliseconds(14))
        loop.iterate(waitingAtMost: .zero)
        #expect(fired == 0)
        clock.advance(by: Milliseconds(1))
        loop.iterate(waitingAtMost: .zero)
        #expect(fired == 1)
    }

    /// A wait ends no later than the next timer, and the iteration's own limit.
    @Test func timersBoundTheWait() throws {
        let clock = ManualClock()
        let loop = try makeLoop(.manual(clock))
        var waits: [Int64] = []
        func iterate(_ limit: Milliseconds) {
            loop.iterate(waitingAtMost: limit)
            waits.append(clock.lastWait.rawValue)
        }
        iterate(.seconds(10))
        loop.schedule(after: Milliseconds(500)) {}
        let earlier = loop.schedule(after: Milliseconds(100)) {}
        iterate(.seconds(10))
        iterate(Milliseconds(20))
        clock.advance(by: Milliseconds(60))
        iterate(.seconds(10))
        loop.cancel(earlier)
        iterate(.seconds(10))
        clock.advance(by: Milliseconds(440))
        iterate(.seconds(10))
        iterate(.seconds(10))
        #expect(waits == [10_000, 101, 20, 41, 441, 0, 10_000])
    }

    @Test func aCancelledTimerDoesNotFire() throws {
        let loop = try makeLoop()
        var fired: [String] = []
        let first = loop.schedule(after: .zero) { fired.append("cancelled before the turn") }
        var third: TimerID?
        loop.schedule(after: .zero) {
            if let third { loop.cancel(third) }
            fired.append("second")
        }
        third = loop.schedule(after: .zero) { fired.append("cancelled in the turn") }
        loop.cancel(first)
        loop.iterate(waitingAtMost: .zero)
        #expect(fired == ["second"])
    }

    @Test func cancellingAFiredTimerAffectsNoOther() throws {
        let loop = try makeLoop()
        var fired: [String] = []
        let first = loop.schedule(after: .zero) { fired.append("first") }
        loop.iterate(waitingAtMost: .zero)
        loop.schedule(after: .zero) { fired.append("in the same place") }
        loop.cancel(first)
        loop.cancel(first)
        loop.iterate(waitingAtMost: .zero)
        #expect(fired == ["first", "in the same place"])
    }

    @Test func aTimerScheduledByATimerWaitsForTheNextIteration() throws {
        let loop = try makeLoop()
        var fired = 0
        func again() {
            fired += 1
            loop.schedule(after: .zero, again)
        }
        loop.schedule(after: .zero, again)
        loop.iterate(waitingAtMost: .seconds(10))
        #expect(fired == 1)
        loop.iterate(waitingAtMost: .seconds(10))
        #expect(fired == 2)
    }

    /// The heap against a sorted list: random insertions, removals and firings.
    @Test func theHeapAgreesWithASortedList() {
        var heap = TimerHeap()
        var model: [(deadline: UInt64, sequence: UInt64, id: TimerID)] = []
        var fired: [UInt64] = []
        var expected: [UInt64] = []
        var random = PRNG(seed: 42)
        for step in 0..<2_000 {
            switch random.next(below: 4) {
            case 0, 1:
                let deadline = UInt64(step) + random.next(below: 200)
                let sequence = heap.nextSequence
                let id = heap.insert(at: MonotonicTime(nanoseconds: deadline)) {
                    fired.append(sequence)
                }
                model.append((deadline, sequence, id))
            case 2:
                // Safe to skip: the model is the test's own.
                guard !model.isEmpty else { continue }
                let victim = model.remove(at: Int(random.next(below: UInt64(model.count))))
                heap.remove(victim.id)
            default:
                let now = MonotonicTime(nanoseconds: UInt64(step))
                while let action = heap.popDue(at: now, before: .max) { action() }
                model.sort { ($0.deadline, $0.sequence) < ($1.deadline, $1.sequence) }
                let due = model.prefix { $0.deadline <= step }
                expected += due.map(\.sequence)
                model.removeFirst(due.count)
            }
            #expect(heap.count == model.count)
            #expect(heap.earliest?.nanoseconds == model.map(\.deadline).min())
        }
        #expect(fired == expected)
        #expect(fired.count > 200)
    }
}
