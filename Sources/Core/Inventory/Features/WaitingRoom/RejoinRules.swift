import Primitives

/// Lets a user take a new place in a waiting room if their turn ended without an order. The room
/// forgets who has ordered once their turn is over, so these rules search the orders themselves.
extension WaitingRooms {
    /// The most orders of one user that are searched. A user with more counts as a buyer, and can't
    /// join again.
    private static let ordersSearchedMax = 500

    /// Whether the user may take a new place.
    /// - Parameter place: the user's latest place.
    func mayRejoin(
        _ user: String, after place: UInt32, ofEvent index: EventIndex, _ queue: QueueIndex,
        at now: WallTime, _ kernel: some WaitingRoomKernel
    ) -> Bool {
        guard rooms[queue].row.allowsRejoin == true,
            turnError(ofPlace: place, ofEvent: index, queue, at: now, kernel) == .over
        else { return false }
        var isBuyer = hasBought(user, atEvent: index, kernel)
        // A planted bug, which only the simulator can switch on.
        plant(.buyerRejoins) { isBuyer = false }
        return !isBuyer
    }

    /// Whether the user is paying for an order of this event or has ever completed one.
    private func hasBought(
        _ user: String, atEvent index: EventIndex, _ kernel: some WaitingRoomKernel
    ) -> Bool {
        let userHash = KeyHash.of(.user, user)
        // `ordersByUser` lists an order that was handed over under its new holder. So
        // `recordHandover` keeps the buyers of such orders in a set of their own.
        if buyersWhoHandedOver[index]?.contains(userHash) == true { return true }
        guard let first = kernel.events[index].orders.first else { return false }
        let all = kernel.ordersByUser[userHash]
        // `all` has the user's orders for all events of the shard, oldest first. Skip those that
        // are older than this event's first order.
        var candidates = all[all.partitionIndex { $0 >= first }...]
        // Orders of archived events are in memory only on some nodes. They must not count, because
        // all nodes must decide alike.
        if kernel.level.allowsColdOrders {
            let live = candidates.lazy.filter { !kernel.isArchived(order: $0) }
            candidates = ArraySlice(live.prefix(Self.ordersSearchedMax + 1))
        }
        return candidates.count > Self.ordersSearchedMax
            || candidates.contains { orderIndex in
                let order = kernel.orders[orderIndex].row
                return order.eventIndex == index && order.user.hasSameUTF8(as: user)
                    && (order.status == .pending || order.confirmedAt != nil)
            }
    }

    /// Remembers the buyer of an order that was handed over to somebody else, because a search of
    /// the buyer's orders no longer finds it.
    mutating func recordHandover(of order: OrderRow, _ kernel: some WaitingRoomKernel) {
        let index = order.eventIndex
        if !kernel.events[index].isArchived {
            buyersWhoHandedOver[index, default: []].insert(KeyHash.of(.user, order.user))
        }
    }

    /// Finds, at startup, the users who joined again and then paid for a hold from their earlier
    /// turn. They have lost their new place, but no row says so.
    mutating func loadForfeits(_ queue: QueueIndex, _ kernel: some WaitingRoomKernel) {
        guard rooms[queue].hasRejoins else { return }
        for orderIndex in kernel.events[rooms[queue].eventIndex].orders {
            let order = kernel.orders[orderIndex].row
            guard order.confirmedAt != nil else { continue }
            rooms[queue].forfeitRejoinedPlace(ofUser: QueuePlaceRow.digest(ofUser: order.user))
        }
    }
}
