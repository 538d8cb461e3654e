import Primitives

/// The allotments of a shard's events. An allotment gives one of the kernel's `SeatPools` a name, a
/// code and its own hours, and has that pool's number.
struct Allotments: Feature {
    private var byEvent: [EventIndex: EventAllotments] = [:]
    /// The events that have an allotment whose seats go on general sale.
    var eventsToRelease = SortedNumbers<EventIndex>()
    var changes = AllotmentChanges()
    var digestChange: UInt64 = 0

    var isEmpty: Bool { byEvent.isEmpty }

    subscript(index: EventIndex) -> EventAllotments {
        get { byEvent[index] ?? EventAllotments() }
        set { byEvent[index] = newValue.rows.isEmpty ? nil : newValue }
    }
}

protocol AllotmentKernel: KernelView {
    mutating func prepareBlocking(ofEvent index: EventIndex, at now: WallTime)
    mutating func move(_ seat: SeatIndex, ofEvent index: EventIndex, toPool pool: UInt8)
}

struct EventAllotments: Sendable {
    var rows = ArrayTable<AllotmentIndex, AllotmentRow>()
    /// The sum of the hashes of the allotments' rows and of their seats' rows.
    var hash: UInt64 = 0
}

struct AllotmentIndex: RowIndex {
    typealias Number = UInt8
    let position: Int
}
