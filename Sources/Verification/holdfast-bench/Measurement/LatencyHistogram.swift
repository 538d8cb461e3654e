import HTTPProtocol
import Primitives

/// A histogram of durations with fixed relative precision. The layout is that of Gil Tene's
/// HdrHistogram: one bucket for each nanosecond up to 256, then 128 buckets for each doubling. So
/// buckets are 2 ns wide from 256 ns, and 4 ns wide from 512 ns, and the error stays below 1 %.
struct LatencyHistogram: Sendable {
    private static let stepBits = 7
    private static let steps = 1 << stepBits

    private var counts = [UInt64](repeating: 0, count: (64 - stepBits + 1) * steps)
    private(set) var count: UInt64 = 0
    /// The exact maximum.
    private(set) var longest = Nanoseconds.zero

    mutating func record(_ span: Nanoseconds) {
        counts[Self.bucket(of: span)] += 1
        count += 1
        if span > longest { longest = span }
    }

    /// The duration that `perMille` of 1,000 samples don't exceed, rounded up by at most a bucket's
    /// width. Zero if nothing was recorded.
    func quantile(perMille: UInt64) -> Nanoseconds {
        invariant((1...1_000).contains(perMille), "a quantile of \(perMille)/1,000")
        // The requested sample's rank, counted from 1 and rounded up.
        let rank = (count * perMille + 999) / 1_000
        var seen: UInt64 = 0
        for (bucket, inBucket) in counts.enumerated() where inBucket > 0 {
            seen += inBucket
            if seen >= rank { return min(Self.upperBound(of: bucket), longest) }
        }
        return .zero
    }

    /// Values below `2 * steps` each have their own bucket. After that, each doubling has `steps`
    /// buckets.
    static func bucket(of span: Nanoseconds) -> Int {
        let value = span.rawValue
        guard value >= UInt64(2 * steps) else { return Int(value) }
        // Keep the value's highest 8 bits. For 1,000, the shift is 2, and the bucket 2 * 128 + 250.
        let shift = UInt64.bitWidth - value.leadingZeroBitCount - stepBits - 1
        return shift * steps + Int(value >> UInt64(shift))
    }

    /// The largest span that falls into a bucket.
    static func upperBound(of bucket: Int) -> Nanoseconds {
        guard bucket >= 2 * steps else { return Nanoseconds(UInt64(bucket)) }
        let shift = bucket / steps - 1
        let step = UInt64(bucket - shift * steps)
        return Nanoseconds((step << UInt64(shift)) + ((1 << UInt64(shift)) - 1))
    }
}

/// The figures of a histogram that a report shows.
extension LatencyHistogram {
    var p50: Nanoseconds { quantile(perMille: 500) }
    var p95: Nanoseconds { quantile(perMille: 950) }
    var p99: Nanoseconds { quantile(perMille: 990) }
    var p999: Nanoseconds { quantile(perMille: 999) }

    func writeLatencies(to object: inout JSONObjectWriter) {
        object.field("p50", p50.microseconds)
        object.field("p95", p95.microseconds)
        object.field("p99", p99.microseconds)
        object.field("p999", p999.microseconds)
        object.field("max", longest.microseconds)
    }

    /// Such as `p50 2.91  p95 5.20  p99 8.11  p99.9 14.02  max 31.20`, in milliseconds.
    var text: String {
        "p50 \(p50.millisecondsText)  p95 \(p95.millisecondsText)  p99 \(p99.millisecondsText)  "
            + "p99.9 \(p999.millisecondsText)  max \(longest.millisecondsText)"
    }
}
