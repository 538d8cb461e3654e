import Primitives

// How a feature sees the kernel.
//
// A feature is a type that owns its tables. Its rules never get the shard. They get a value of a
// protocol that the feature declares, which refines `KernelView` and lists everything else that the
// feature needs. So the compiler refuses any other access, and that protocol tells a reviewer what
// the feature can break. The shard is the only type that conforms, so the optimiser specialises
// the calls.

/// The parts of the sale that every feature may read.
protocol KernelView {
    var level: FeatureLevel { get }
    var clock: WallTime { get }
    var events: RecordTable<EventIndex, EventState> { get }
    var holds: HoldSlab { get }
    var holdTerms: HoldTermsTable { get }
    var orders: SparseTable<OrderIndex, OrderRecord> { get }
    var ordersByForeignCode: [UInt32: [OrderIndex]] { get }
    func eventIndex(_ id: EventID) -> EventIndex?
    func annotations(ofHold number: UInt64) -> Annotations
    func isArchived(order index: OrderIndex) -> Bool
    func orders(concerning seat: SeatIndex, ofEvent event: EventIndex) -> [OrderIndex]
}

/// For features that tell the feed's readers about changes.
protocol FeedKernel: KernelView {
    mutating func appendToFeed(
        _ kind: FeedKind, ofOrder order: OrderIndex, subject: UInt64, at now: WallTime)
    mutating func appendToFeed(
        ofEvent event: EventIndex, _ kind: FeedKind, seats: [SeatIndex], details: EventDetails,
        at now: WallTime)
}

/// A part of the sale that has its own tables and rules, outside the kernel.
protocol Feature: Rules, Sendable {
    /// An empty feature, which allocates nothing.
    init()
    /// The hashes of the rows that a rule has written, less those that it has replaced.
    var digestChange: UInt64 { get set }
}

extension EventShard: FeedKernel {
    /// Runs a rule that changes a feature. Swift forbids overlapping access to the shard and a part
    /// of it, so the feature is swapped out of the shard while the rule runs. So the rule must not
    /// call anything in the kernel that uses this same feature.
    @inline(__always)
    mutating func with<State: Feature, Result>(
        _ path: WritableKeyPath<ShardFeatures, State>,
        _ rule: (inout State, inout EventShard) -> Result
    ) -> Result {
        var feature = State()
        swap(&feature, &features[keyPath: path])
        let result = rule(&feature, &self)
        digest &+= feature.digestChange
        feature.digestChange = 0
        swap(&feature, &features[keyPath: path])
        return result
    }
}
