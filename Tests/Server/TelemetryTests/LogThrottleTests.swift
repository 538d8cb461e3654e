import Primitives
import Telemetry
import Testing

struct LogThrottleTests {
    private var throttle = LogThrottle(intervalMax: .seconds(3_600))

    @Test mutating func repeatedLineIsLoggedAtDoublingIntervals() {
        var written: [Int: Int] = [:]
        for second in 0..<8_000 {
            let now = MonotonicTime(nanoseconds: UInt64(second) * 1_000_000_000)
            written[second] = throttle.admit("closed", at: now)
        }
        #expect(
            written == [
                0: 1, 60: 60, 180: 120, 420: 240, 900: 480, 1_860: 960, 3_780: 1_920, 7_380: 3_600,
            ])
    }

    @Test mutating func eachReasonIsThrottledSeparately() {
        let now = MonotonicTime(nanoseconds: 5)
        let written = ["closed", "closed", "secret", "secret", "closed"].map {
            throttle.admit($0, count: 2, at: now)
        }
        #expect(written == [2, nil, 2, nil, nil])
    }
}
