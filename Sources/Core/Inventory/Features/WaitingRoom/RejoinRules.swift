import Primitives

/// A second chance for users whose turn ended without an order. The room forgets who has ordered
/// when their admission lapses, so these rules ask the orders themselves.
extension EventShard {
    /// The most orders of one user that are searched. A user with more is not let in again.
    private static let ordersSearchedMax = 500

    /// - Parameter place: the user's latest place.
    func mayRejoin(
        _ user: String, after place: UInt32, ofEvent index: EventIndex, _ queue: QueueIndex,
        at now: WallTime
    ) -> Bool {
        waitingRooms.rooms[queue].row.allowsRejoin == true
            && turnFault(ofPlace: place, ofEvent: index, queue, at: now) == .over
            && (!hasBought(user, atEvent: index) || Mutant.buyerRejoins.isPlanted)
    }

    /// Whether the user is paying for an order of this event or has ever completed one.
    private func hasBought(_ user: String, atEvent index: EventIndex) -> Bool {
        let key = KeyHash.of(.user, user)
        if events[index].givers.contains(key) { return true }
        guard let first = events[index].orders.first else { return false }
        let all = ordersByUser[key]
        var later = all[all.partitionIndex { $0 >= first }...]
        // Orders of archived events may not be in memory, so they must not count.
        if level.shelvesOrders {
            let live = later.lazy.filter { !isArchived(order: $0) }
            later = ArraySlice(live.prefix(Self.ordersSearchedMax + 1))
        }
        return later.count > Self.ordersSearchedMax
            || later.contains { place in
                let order = orders[place].row
                return order.eventIndex == index && order.user.hasSameUTF8(as: user)
                    && (order.status == .pending || order.confirmedAt != nil)
            }
    }

    /// The order is no longer among its buyer's, because they have handed it over.
    mutating func noteHandedOverOrder(of order: OrderRow) {
        let index = order.eventIndex
        if !events[index].isArchived { events[index].givers.insert(KeyHash.of(.user, order.user)) }
    }

    /// Finds the rejoined places that orders have ended, after a restart.
    mutating func loadForfeits(_ queue: QueueIndex) {
        guard waitingRooms.rooms[queue].hasRejoins else { return }
        for place in events[waitingRooms.rooms[queue].eventIndex].orders {
            let order = orders[place].row
            guard order.confirmedAt != nil else { continue }
            waitingRooms.rooms[queue].noteOrder(ofUser: QueuePlaceRow.digest(ofUser: order.user))
        }
    }
}
