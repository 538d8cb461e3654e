import Primitives

/// The wish lists of a shard's events.
struct WishLists: Feature {
    /// By rising event number.
    var lists = ArrayTable<WishListIndex, WishList>()
    /// The indices of the events whose search has begun during the current entry.
    var dirtyLists: [EventIndex] = []
    /// The budget that is left for these searches during the current entry.
    var entryBudget = WishBudget.ofEntry
    var changes = WishRows()
    var digestChange: UInt64 = 0

    var loadingBytes: Int {
        lists.indices.reduce(0) { $0 + lists[$1].wishes.count } * MemoryLayout<WishRow>.stride
    }

    func position(ofEvent index: EventIndex) -> WishListIndex? {
        let place = lists.partitionIndex { $0.eventIndex >= index }
        return place < lists.endIndex && lists[place].eventIndex == index ? place : nil
    }

    mutating func insert(_ list: WishList) -> WishListIndex {
        let place = lists.partitionIndex { $0.eventIndex >= list.eventIndex }
        lists.insert(list, at: place)
        return place
    }

    func hasLobby(atEvent index: EventIndex) -> Bool {
        position(ofEvent: index).map { !lists[$0].isDrawn } ?? false
    }
}

/// Nothing here frees a seat, because the wishes couldn't hear of that while their own rule runs.
protocol WishKernel: DrawKernel, FeedKernel {
    func isWithinSeatLimit(
        _ seats: Int, of user: String, _ max: UInt32, eventIndex: EventIndex, at now: WallTime
    ) -> Bool
    func status(ofHold place: HoldSlot, at now: WallTime) -> HoldStatus
    func owner(ofEvent index: EventIndex) -> String?
    func decideRelease(of hold: HoldID, at now: WallTime) -> Decision<HoldSlot>
    func hasLine(atEvent index: EventIndex) -> Bool
    func areBuyersAhead(of user: String, atEvent index: EventIndex, at now: WallTime) -> Bool
    /// A search may build the event's index of free seats.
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

    func lists(naming erasure: ErasePersonalData, _ kernel: some WishKernel) -> [WishListIndex] {
        lists.indices.filter { list in
            lists[list].named[erasure.user].contains { _ in true }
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
