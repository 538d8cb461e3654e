package import Primitives

/// The allotments of a shard's events. An allotment is a set of seats that is kept for some buyers,
/// for example for a fan club's presale.
///
/// The kernel only knows numbered `SeatPools`. An allotment gives one pool a name, an access code
/// and its own opening hours, and has that pool's number. Number 0 stands for the public.
struct Allotments: Feature {
    private var byEvent: [EventIndex: EventAllotments] = [:]
    /// The events that have an allotment whose seats go on general sale.
    var eventsToRelease = SortedNumbers<EventIndex>()
    /// The leader's search for the next of those releases.
    var releaseSearch = SoonestSearch()
    var changes = AllotmentChanges()
    var digestChange: UInt64 = 0

    var isEmpty: Bool { byEvent.isEmpty }

    subscript(index: EventIndex) -> EventAllotments {
        get { byEvent[index] ?? EventAllotments() }
        // Withdrawn and awaited seats have a hash, but no allotment.
        set { byEvent[index] = newValue.rows.isEmpty && newValue.hash == 0 ? nil : newValue }
    }
}

/// What allotments need from the kernel.
protocol AllotmentKernel: KernelView {
    /// Call this before free seats are blocked or unblocked, so that a lottery that is due can
    /// record the seats on sale first.
    mutating func prepareBlocking(ofEvent index: EventIndex, at now: WallTime)
    mutating func move(_ seat: SeatIndex, ofEvent index: EventIndex, to place: SeatPlace)
}

/// One event's allotments.
struct EventAllotments: Sendable {
    var rows = ArrayTable<AllotmentIndex, AllotmentRow>()
    /// The sum of the hashes of the allotments' rows and of their seats' rows.
    var hash: UInt64 = 0
}

struct AllotmentIndex: RowIndex {
    typealias Number = UInt8
    let position: Int
}

/// What becomes of an allotment's free seats when it closes, unless they stay in it.
package enum AllotmentEnd: UInt8, Sendable, FieldValue {
    /// They go on general sale.
    case `public` = 1

    package static var blank: Self { .public }
}

/// Sets who may hold an allotment's seats, and when. Fields that are nil stay as they are. For
/// optional values, an inner nil removes the value.
package struct SetAllotment: Hashable, Sendable {
    package var event: EventID
    package var name: String
    package var code: String??
    package var opensAt: WallTime??
    package var closesAt: WallTime??
    package var afterClosing: AllotmentEnd??
    package init(event: EventID, name: String) {
        self.event = event
        self.name = name
    }
}

extension SetAllotment {
    var traits: FeatureCommandTraits { .init(event: event, name: "set_allotment") }
}

extension ShardCommand {
    package static func setAllotment(_ command: SetAllotment) -> Self {
        .feature(.allotments(command))
    }
}

extension Outcome {
    package static func allotment(_ allotment: AllotmentView) -> Self {
        .feature(.allotments(allotment))
    }
}
