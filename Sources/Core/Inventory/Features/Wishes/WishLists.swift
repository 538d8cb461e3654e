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
    /// The lists in which an expiry step has something to do now or later, earliest first.
    private var agenda = SortedNumbers<WishAppointment>()
    /// The leader's search for the list that next needs an expiry step.
    var workSearch = SoonestSearch()
    /// The wishes in all lists together.
    private var wishCount = 0
    var changes = WishRows()
    var digestChange: UInt64 = 0

    /// The memory that the rows of all wishes take while startup reads them.
    var loadingBytes: Int { wishCount * MemoryLayout<WishRow>.stride }

    func position(ofEvent index: EventIndex) -> WishListIndex? {
        let found = lists.partitionIndex { $0.eventIndex >= index }
        return found < lists.endIndex && lists[found].eventIndex == index ? found : nil
    }

    mutating func insert(_ list: WishList) -> WishListIndex {
        let found = lists.partitionIndex { $0.eventIndex >= list.eventIndex }
        lists.insert(list, at: found)
        reschedule(from: nil, to: list.appointment)
        return found
    }

    private mutating func reschedule(from old: WishAppointment?, to new: WishAppointment?) {
        guard old != new else { return }
        if let old { _ = agenda.remove(old) }
        if let new { _ = agenda.insert(new) }
    }

    /// The lists that an expiry step may change at `now`, in their order from `first` on, and then
    /// from the beginning.
    func dueLists(at now: WallTime, from first: WishListIndex) -> [WishListIndex] {
        let due = agenda.numbers.prefix { $0.at <= now }
            .compactMap { position(ofEvent: $0.event) }.sorted()
        return due.filter { $0 >= first } + due.filter { $0 < first }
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

/// The time before which `advanceWishes` changes nothing in an event's list.
private struct WishAppointment: Comparable {
    var at: WallTime
    var event: EventIndex
    static func < (a: Self, b: Self) -> Bool { (a.at, a.event) < (b.at, b.event) }
}

extension WishList {
    /// Nil if `advanceWishes` has nothing to do until the list changes. The times of a draw, a
    /// ballot and a search depend on the event, so a list with one of these is always looked at.
    fileprivate var appointment: WishAppointment? {
        let isBusy = !isLinedUp || row.isBallotPending || row.search != nil
        let time = isBusy ? WallTime(.min) : nextLapse
        return time.map { WishAppointment(at: $0, event: eventIndex) }
    }
}

extension WishLists {
    /// Changes a list, records its changed rows, and updates the digest and the agenda.
    mutating func changeWishes<Result>(
        _ list: WishListIndex, _ change: (inout WishList, inout WishRows) -> Result
    ) -> Result {
        digestChange &-= lists[list].digest
        let (appointment, count) = (lists[list].appointment, lists[list].wishes.count)
        defer {
            digestChange &+= lists[list].digest
            wishCount += lists[list].wishes.count - count
            reschedule(from: appointment, to: lists[list].appointment)
        }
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
        wishCount -= lists[list].wishes.count
        reschedule(from: lists[list].appointment, to: nil)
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
        wishCount = rows.wishes.count
        // The lists were still empty when `insert` put them on the agenda.
        agenda = SortedNumbers()
        for list in lists.indices {
            let row = lists[list].row
            guard max(row.linedCount, row.lot?.entries ?? 0) <= lists[list].wishes.count
            else { throw .inconsistent("wishes of event \(row.eventNumber)") }
            lists[list].settleLobby()
            lists[list].extendLine(to: Int(row.linedCount))
            reschedule(from: nil, to: lists[list].appointment)
        }
    }
}
