// Reads about allotments, which are sets of seats that are kept for some buyers: the organizer's
// list of them, and the seat map of a buyer who has access to one.

package import Primitives

/// An allotment as its organizer sees it.
package struct AllotmentView: Hashable, Sendable {
    package var name: String
    package var code: String?
    package var opensAt: WallTime?
    package var closesAt: WallTime?
    package var afterClosing: AllotmentEnd?
    package var seatCount = 0
    /// The number of seats that can still be held.
    package var freeCount = 0
    package init(_ row: AllotmentRow) {
        name = row.name
        code = row.code
        opensAt = row.opensAt
        closesAt = row.closesAt
        afterClosing = row.afterClosing
    }
}

extension Allotments {
    func view(of row: AllotmentRow, ofEvent index: EventIndex, _ kernel: some AllotmentKernel)
        -> AllotmentView
    {
        let counts = kernel.events[index].pools.counts(of: row.number)
        var view = AllotmentView(row)
        (view.seatCount, view.freeCount) = (counts.seats, counts.free)
        return view
    }
}

extension Inventory {
    /// An event's allotments, oldest first. Nil if the event is unknown.
    package func allotments(of id: EventID) -> [AllotmentView]? {
        read(id.shard) { shard in
            let all = shard.features.allotments
            return shard.eventIndex(id).map { event in
                all[event].rows.map { all.view(of: $0, ofEvent: event, shard) }
            }
        }
    }

    /// The seats that are blocked until their order is booked.
    package func awaitedSeats(of id: EventID) -> [SeatIndex] {
        guard let (shardNumber, index) = locate(id) else { return [] }
        let pools = eventShards[shardNumber].events[index].pools
        guard pools.counts(of: SeatPools.awaited).seats > 0 else { return [] }
        return pools.numbers.indices.filter { pools.numbers[$0] == SeatPools.awaited }
            .map { SeatIndex(UInt32($0)) }
    }

    /// The seat map for a buyer who names an allotment. It shows the allotment's free seats as
    /// available.
    /// - Parameter key: if its name is empty, the allotment is found by its code.
    package func seatMap(_ id: EventID, for key: AllotmentKey) throws(Refusal) -> SeatMapView? {
        guard var map = seatMap(id), let (shardNumber, index) = locate(id) else { return nil }
        let allotments = eventShards[shardNumber].features.allotments[index]
        let pools = eventShards[shardNumber].events[index].pools
        let row =
            key.name.isEmpty
            ? try allotments.row(
                withCode: key.code, at: eventShards[shardNumber].clock, pools, appliedLevel)
            : try allotments.row(for: key, appliedLevel)
        // With these two fields, `SeatMapView.seenStates` shows the allotment's seats as available.
        map.number = row.number
        map.allotmentNumbers = pools.numbers
        // Seat maps are cached by this name and code. Use the stored code and not the typed one, so
        // that all its spellings share one cached map.
        map.allotment = AllotmentKey(name: row.name, code: row.code)
        return map
    }
}
