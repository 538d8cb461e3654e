package import Primitives

/// How much of their quotas callers have used. For each caller, this is one number: the time at
/// which the quota will be full again (the generic cell rate algorithm, ITU-T I.371 §A.1). A caller
/// with a full quota doesn't differ from a new one, so the table needs no cleaning.
///
/// The table has a fixed size, however many call. If too many callers collide, the one whose quota
/// will be full soonest is forgotten. That caller may then call a little too often, but nobody is
/// stopped because of others.
package struct CallBuckets: Sendable {
    private struct Bucket {
        /// A hash of caller and limit.
        var caller: UInt64 = 0
        /// Nanoseconds of the monotonic clock.
        var wholeAt: UInt64 = 0
    }

    /// The number of places in which a caller's bucket can be.
    private static let waysCount = 8

    private let key: SipHash.Key
    private var buckets: [Bucket]

    /// - Parameters:
    ///   - capacity: how many callers are remembered, a power of two and at least 8. Each takes 16
    ///     bytes.
    ///   - key: must be secret, so that nobody can choose names that collide.
    package init(capacity: Int = 262_144, key: SipHash.Key) {
        invariant(
            capacity >= Self.waysCount && capacity & (capacity - 1) == 0, "\(capacity) buckets")
        self.key = key
        buckets = Array(repeating: Bucket(), count: capacity)
    }

    /// Takes calls from the quota that `code` names.
    /// - Returns: nil if the call is allowed. Otherwise how long to wait, and nothing is taken.
    mutating func take(
        _ limit: CallLimit, count: Int = 1, from code: UInt64, at now: MonotonicTime
    ) -> Milliseconds? {
        let window = limit.windowNanoseconds
        let index = index(of: code)
        // The bucket may have belonged to another caller.
        let wholeAt = buckets[index].caller == code ? buckets[index].wholeAt : 0
        let next = max(wholeAt, now.nanoseconds) + limit.callNanoseconds * UInt64(count)
        guard next <= now.nanoseconds + window else {
            let wait = next - now.nanoseconds - window
            return Milliseconds(Int64((wait + 999_999) / 1_000_000))
        }
        buckets[index] = Bucket(caller: code, wholeAt: next)
        return nil
    }

    /// Puts back calls that were taken.
    mutating func giveBack(_ limit: CallLimit, count: Int = 1, to code: UInt64) {
        let index = index(of: code)
        guard buckets[index].caller == code else { return }
        buckets[index].wholeAt -= min(buckets[index].wholeAt, limit.callNanoseconds * UInt64(count))
    }

    /// Names a caller's quota under the limit with this index.
    func code(of caller: some Sequence<UInt8>, _ place: Int) -> UInt64 {
        var hash = SipHash(key: key)
        hash.update(UInt64(place))
        return Array(caller).withUnsafeBytes { UInt64(truncatingIfNeeded: hash.finish($0)) }
    }

    /// The caller's own bucket, or the one that is missed least.
    private func index(of code: UInt64) -> Int {
        let first = Int(truncatingIfNeeded: code) & (buckets.count - 1) & ~(Self.waysCount - 1)
        var least = first
        for index in first..<first + Self.waysCount {
            if buckets[index].caller == code { return index }
            if buckets[index].wholeAt < buckets[least].wholeAt { least = index }
        }
        return least
    }
}

extension CallLimit {
    fileprivate var windowNanoseconds: UInt64 { UInt64(windowSeconds) * 1_000_000_000 }
    /// The time in which a quota refills by one call.
    fileprivate var callNanoseconds: UInt64 { windowNanoseconds / UInt64(quota) }
}
