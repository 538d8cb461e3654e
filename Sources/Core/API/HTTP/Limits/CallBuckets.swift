package import Primitives

/// The state of rate limiting: how much of their quotas callers have used. For each caller, this is
/// one number: the time at which the quota will be full again (the generic cell rate algorithm,
/// ITU-T I.371 §A.1). A caller with a full quota doesn't differ from a new caller, so the table
/// needs no cleaning.
///
/// For example, with 10 calls in 60 s, each call moves that time 6 s ahead. A call is rejected if
/// it would move the time more than 60 s beyond now.
///
/// The table has a fixed size, however many callers there are. If too many callers collide, the one
/// whose quota will be full soonest is forgotten. That caller may then call a little too often, but
/// nobody is stopped because of others.
package struct CallBuckets: Sendable {
    private struct Bucket {
        /// A hash of caller and limit.
        var caller: UInt64 = 0
        /// When the quota will be full again, in nanoseconds of the monotonic clock.
        var fullAt: UInt64 = 0
    }

    /// The number of adjacent slots in which a caller's bucket can be, as in a set-associative
    /// cache.
    private static let slotsPerSet = 8

    private let key: SipHash.Key
    private var buckets: [Bucket]

    /// - Parameters:
    ///   - capacity: how many callers are remembered, a power of two and at least 8. Each takes 16
    ///     bytes.
    ///   - key: must be secret, so that nobody can choose names that collide.
    package init(capacity: Int = 262_144, key: SipHash.Key) {
        invariant(
            capacity >= Self.slotsPerSet && capacity & (capacity - 1) == 0, "\(capacity) buckets")
        self.key = key
        buckets = Array(repeating: Bucket(), count: capacity)
    }

    /// Takes `count` calls from the quota that `quotaID` identifies.
    /// - Returns: nil if the call is allowed. Otherwise how long to wait, and nothing is taken.
    mutating func take(
        _ limit: CallLimit, count: Int = 1, from quotaID: UInt64, at now: MonotonicTime
    ) -> Milliseconds? {
        let window = limit.windowNanoseconds
        let index = index(of: quotaID)
        // The bucket may have belonged to another caller.
        let fullAt = buckets[index].caller == quotaID ? buckets[index].fullAt : 0
        let next = max(fullAt, now.nanoseconds) + limit.callNanoseconds * UInt64(count)
        guard next <= now.nanoseconds + window else {
            let wait = next - now.nanoseconds - window
            // Round up to whole milliseconds.
            return Milliseconds(Int64((wait + 999_999) / 1_000_000))
        }
        buckets[index] = Bucket(caller: quotaID, fullAt: next)
        return nil
    }

    /// Puts back calls that were taken.
    mutating func giveBack(_ limit: CallLimit, count: Int = 1, to quotaID: UInt64) {
        let index = index(of: quotaID)
        guard buckets[index].caller == quotaID else { return }
        buckets[index].fullAt -= min(buckets[index].fullAt, limit.callNanoseconds * UInt64(count))
    }

    /// Returns the hash that identifies a caller's quota under the limit with this index.
    func quotaID(of caller: some Sequence<UInt8>, _ limitIndex: Int) -> UInt64 {
        var hash = SipHash(key: key)
        hash.update(UInt64(limitIndex))
        return Array(caller).withUnsafeBytes { UInt64(truncatingIfNeeded: hash.finish($0)) }
    }

    /// Returns the slot of this quota, or else the slot to replace: the one that is full soonest.
    private func index(of quotaID: UInt64) -> Int {
        // The hash picks a slot, which is rounded down to the first of its set.
        let first = Int(truncatingIfNeeded: quotaID) & (buckets.count - 1) & ~(Self.slotsPerSet - 1)
        var soonest = first
        for index in first..<first + Self.slotsPerSet {
            if buckets[index].caller == quotaID { return index }
            if buckets[index].fullAt < buckets[soonest].fullAt { soonest = index }
        }
        return soonest
    }
}

extension CallLimit {
    fileprivate var windowNanoseconds: UInt64 { UInt64(windowSeconds) * 1_000_000_000 }
    /// The time in which a quota refills by one call.
    fileprivate var callNanoseconds: UInt64 { windowNanoseconds / UInt64(quota) }
}
