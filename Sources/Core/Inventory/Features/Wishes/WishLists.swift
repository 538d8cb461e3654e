import Primitives

/// The wish lists of a shard's events. A *wish* is a buyer's standing request for seats. This file
/// finds, loads and removes the lists, and `Offers.swift` gives seats to their wishes.
struct WishLists: Feature {
    /// Sorted by event number.
    var lists = ArrayTable<WishListIndex, WishList>()
    /// The events in which the current log entry has begun a search for wishes that fit the free
    /// seats. `finishSearches` runs these searches at the entry's end.
    var dirtyLists: [EventIndex] = []
    /// The budget that is left for these searches during the current entry.
    var entryBudget = WishBudget.ofEntry
    var changes = WishRows()
    var digestChange: UInt64 = 0

    /// The memory that the rows of all wishes take while startup reads them.
    var loadingBytes: Int {
        lists.indices.reduce(0) { $0 + lists[$1].wishes.count } * MemoryLayout<WishRow>.stride
    }

    func position(ofEvent index: EventIndex) -> WishListIndex? {
        let found = lists.partitionIndex { $0.eventIndex >= index }
        return found < lists.endIndex && lists[found].eventIndex == index ? found : nil
    }

    mutating func insert(_ list: WishList) -> WishListIndex {
        let found = lists.partitionIndex { $0.eventIndex >= list.eventIndex }
        lists.insert(list, at: found)
        return found
    }

    /// Whether the event's wishes have a draw that hasn't taken place yet.
    func hasLobby(atEvent index: EventIndex) -> Bool {
        position(ofEvent: index).map { !lists[$0].isDrawn } ?? false
    }
}

/// What wishes need from the kernel and from other features. None of these calls may free a seat.
/// `EventShard.with` takes the wish lists out of the shard while their rules run, so the kernel
/// couldn't tell them about the seat.
protocol WishKernel: DrawKernel, FeedKernel {
    func isWithinSeatLimit(
        _ seats: Int, of user: String, _ max: UInt32, eventIndex: EventIndex, at now: WallTime
    ) -> Bool
    func status(ofHold slot: HoldSlot, at now: WallTime) -> HoldStatus
    func owner(ofEvent index: EventIndex) -> String?
    func decideRelease(of hold: HoldID, at now: WallTime) -> Decision<HoldSlot>
    func hasWaitingRoom(atEvent index: EventIndex) -> Bool
    func areBuyersAhead(of user: String, atEvent index: EventIndex, at now: WallTime) -> Bool
    /// Runs `search` on the event. It is mutating because the search may build the event's index of
    /// free seats.
    mutating func findSeats(
        ofEvent index: EventIndex, _ search: (inout EventState) -> [SeatIndex]?
    ) -> [SeatIndex]?
    mutating func holdFreeSeats(_ command: HoldSeats, _ plan: HoldPlan, at now: WallTime)
}

struct WishListIndex: TableIndex { let position: Int }
struct WishIndex: TableIndex { let position: Int }

extension WishLists {
    /// Changes a list, records its changed rows and updates the digest.
    mutating func changeWishes<Result>(
        _ list: WishListIndex, _ change: (inout WishList, inout WishRows) -> Result
    ) -> Result {
        digestChange &-= lists[list].digest
        defer { digestChange &+= lists[list].digest }
        return change(&lists[list], &changes)
    }

    /// The lists that store a holder's name or address for the user whose data is to be erased.
    func lists(naming erasure: ErasePersonalData, _ kernel: some WishKernel) -> [WishListIndex] {
        lists.indices.filter { list in
            // The first test asks whether the user has any such wish.
            lists[list].wishesWithHolder[erasure.user].contains { _ in true }
                && Owner.isVisible(
                    kernel.owner(ofEvent: lists[list].eventIndex), to: erasure.organization)
        }
    }

    mutating func erase(_ erasure: ErasePersonalData, _ kernel: some WishKernel) {
        for list in lists(naming: erasure, kernel) {
            changeWishes(list) { $0.eraseHolders(of: erasure.user, &$1) }
        }
    }

    /// Called when the event is archived.
    mutating func forgetWishes(ofEvent index: EventIndex) {
        guard let list = position(ofEvent: index) else { return }
        digestChange &-= lists.remove(at: list).digest
    }

    mutating func loadWishes(_ rows: WishRows, _ kernel: some WishKernel)
        throws(InventoryRestoreError)
    {
        for row in rows.lists {
            let index = EventIndex(number: row.eventNumber)
            guard kernel.events.contains(index), !kernel.events[index].isArchived,
                position(ofEvent: index) == nil
            else { throw .inconsistent("wishes of event \(row.eventNumber)") }
            _ = insert(WishList(row, endedCount: kernel.events[index].row.endedWishCount))
        }
        for row in rows.wishes {
            let index = EventIndex(number: row.eventNumber)
            guard let list = position(ofEvent: index),
                row.id == WishID(beside: kernel.events[index].row.content.event, bits: row.id.bits),
                row.place == lists[list].wishes.count
            else { throw .inconsistent("wish \(row.place) of event \(row.eventNumber)") }
            lists[list].load(row)
        }
        for row in rows.halls {
            guard let list = position(ofEvent: EventIndex(number: row.eventNumber)) else {
                throw .inconsistent("a ballot of event \(row.eventNumber)")
            }
            lists[list].load(row)
        }
        for list in lists.indices {
            let row = lists[list].row
            guard max(row.linedCount, row.lot?.entries ?? 0) <= lists[list].wishes.count
            else { throw .inconsistent("wishes of event \(row.eventNumber)") }
            lists[list].settleLobby()
            lists[list].extendLine(to: Int(row.linedCount))
        }
    }
}
