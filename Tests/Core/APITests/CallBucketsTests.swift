import Primitives
import Testing

@testable import API

/// Calls under one limit, by caller name and at times in milliseconds.
private struct Callers {
    var buckets: CallBuckets
    var limit = CallLimit(.holds, by: .user, quota: 3, windowSeconds: 60)

    init(capacity: Int = 1_024) {
        buckets = CallBuckets(capacity: capacity, key: SipHash.Key([UInt8](0..<16)))
    }

    /// How long the caller has to wait, in milliseconds, or nil if the call is allowed.
    mutating func call(_ caller: String, at time: Int64, limitIndex: Int = 0) -> Int64? {
        let code = buckets.quotaID(of: caller.utf8, limitIndex)
        return buckets.take(limit, from: code, at: .zero + Milliseconds(time))?.rawValue
    }
}

@Suite struct CallBucketsTests {
    @Test func bucketAllowsTheWholeQuotaAtOnceAndRefillsGradually() {
        var callers = Callers()
        #expect((0..<4).map { _ in callers.call("a", at: 5_000) } == [nil, nil, nil, 20_000])
        #expect(callers.call("a", at: 24_999) == 1)
        #expect(callers.call("a", at: 25_000) == nil)
        #expect(callers.call("a", at: 25_000) == 20_000)
        #expect((0..<4).map { _ in callers.call("a", at: 200_000) } == [nil, nil, nil, 20_000])
    }

    /// A caller who keeps retrying isn't locked out for longer.
    @Test func refusedCallsUseNoQuota() {
        var callers = Callers()
        for _ in 0..<100 { _ = callers.call("a", at: 0) }
        #expect(callers.call("a", at: 20_000) == nil)
    }

    @Test func eachCallerAndLimitHasItsOwnBucket() {
        var callers = Callers()
        for _ in 0..<3 { #expect(callers.call("a", at: 0) == nil) }
        #expect(callers.call("b", at: 0) == nil)
        #expect(callers.call("a", at: 0, limitIndex: 1) == nil)
        #expect(callers.call("a", at: 0) != nil)
    }

    /// A flood of names neither grows the table nor stops anybody.
    @Test func floodOfCallersLimitsNoNewCaller() {
        var callers = Callers(capacity: 64)
        for number in 0..<10_000 { #expect(callers.call("caller \(number)", at: 0) == nil) }
    }

    /// When callers collide, the one that has used the least is evicted.
    @Test func busiestCallerIsEvictedLast() {
        var callers = Callers(capacity: 8)
        for _ in 0..<3 { _ = callers.call("busy", at: 0) }
        for number in 0..<1_000 { _ = callers.call("caller \(number)", at: 0) }
        #expect(callers.call("busy", at: 0) == 20_000)
    }

    @Test func bucketCountsAMillionCallsInOneSecond() {
        var callers = Callers()
        callers.limit = CallLimit(.reads, by: .address, quota: 1_000_000, windowSeconds: 1)
        let taken = (0..<1_000_001).count { _ in callers.call("a", at: 7) == nil }
        #expect(taken == 1_000_000)
        #expect(callers.call("a", at: 8) == nil)
    }
}
