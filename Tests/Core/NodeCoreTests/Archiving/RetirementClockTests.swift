import NodeCore
import Primitives
import Testing

/// A faulty time server must never cause an order to be purged.
@Suite struct RetirementClockTests {
    private static let start = WallTime(1_700_000_000_000)
    private static let day = Milliseconds.seconds(86_400)

    private static func moment(_ seconds: Int64) -> MonotonicTime {
        .zero + Milliseconds.seconds(seconds + 3_600)
    }

    /// A clock that has been steady for an hour.
    private static func trustedClock() -> RetirementClock {
        var clock = RetirementClock(age: Self.day, last: Self.start, at: Self.moment(-3_600))
        clock.follow(Self.start + .seconds(-3_600), at: Self.moment(-3_600))
        clock.follow(Self.start, at: Self.moment(0))
        return clock
    }

    @Test func forwardClockStepCountsAfterAnHour() {
        var clock = Self.trustedClock()
        let ahead = Self.start + Milliseconds(800 * Self.day.rawValue)
        for second in Int64(1)..<3_600 {
            clock.follow(ahead + .seconds(second), at: Self.moment(second))
            #expect(clock.time(at: Self.moment(second)) == Self.start + .seconds(second))
        }
        clock.follow(ahead + .seconds(3_601), at: Self.moment(3_601))
        #expect(clock.time(at: Self.moment(3_601)) == ahead + .seconds(3_601))
    }

    @Test func revertedClockStepNeverCounts() {
        var clock = Self.trustedClock()
        clock.follow(Self.start + Self.day, at: Self.moment(1))
        clock.follow(Self.start + .seconds(2), at: Self.moment(2))
        // The next step has to last for its own hour.
        clock.follow(Self.start + Self.day, at: Self.moment(3_700))
        #expect(clock.time(at: Self.moment(3_700)) == Self.start + .seconds(3_700))
    }

    @Test func smallOrBackwardClockStepCountsAtOnce() {
        var clock = Self.trustedClock()
        clock.follow(Self.start + .seconds(3_000), at: Self.moment(1))
        #expect(clock.time(at: Self.moment(2)) == Self.start + .seconds(3_001))
        clock.follow(Self.start, at: Self.moment(3))
        #expect(clock.time(at: Self.moment(3)) == Self.start)
    }

    /// A node that starts while its clock is wrong must not trust that time.
    @Test func clockIsNotTrustedAtStartup() {
        var clock = RetirementClock(age: Self.day, last: Self.start, at: Self.moment(0))
        clock.follow(Self.start, at: Self.moment(1))
        #expect(clock.time(at: Self.moment(3_600)) < Self.start)
        clock.follow(Self.start + .seconds(3_600), at: Self.moment(3_601))
        #expect(clock.time(at: Self.moment(3_601)) == Self.start + .seconds(3_600))
    }

    /// The hour must pass with the time that is finally accepted.
    @Test func secondClockStepRestartsTheHour() {
        var clock = RetirementClock(age: Self.day, last: Self.start, at: Self.moment(0))
        clock.follow(Self.start, at: Self.moment(0))
        let ahead = Self.start + Milliseconds(800 * Self.day.rawValue)
        clock.follow(ahead, at: Self.moment(3_590))
        clock.follow(ahead + .seconds(20), at: Self.moment(3_610))
        #expect(clock.time(at: Self.moment(3_610)) < Self.start)
    }

    @Test func withAZeroArchiveAgeStartupContinuesFromTheLogsTime() {
        var new = RetirementClock(age: .zero, last: .zero, at: Self.moment(0))
        new.follow(Self.start, at: Self.moment(1))
        #expect(new.time(at: Self.moment(1)) == Self.start)
        var old = RetirementClock(age: .zero, last: Self.start, at: Self.moment(0))
        old.follow(Self.start + Self.day, at: Self.moment(1))
        #expect(old.time(at: Self.moment(1)) == Self.start + .seconds(1))
    }
}
