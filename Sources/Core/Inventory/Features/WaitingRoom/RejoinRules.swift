import Primitives

/// A second chance for users whose turn ended without an order. The room forgets who has ordered
/// when their admission lapses, so these rules ask the orders themselves.
extension WaitingRooms {
    /// The most orders of one user that are searched. A user with more is not let in again.
    private static let ordersSearchedMax = 500

    /// - Parameter place: the user's latest place.
    func mayRejoin(
        _ user: String, after place: UInt32, ofEvent index: EventIndex, _ queue: QueueIndex,
        at now: WallTime, _ kernel: some WaitingRoomKernel
    ) -> Bool {
        rooms[queue].row.allowsRejoin == true
            && turnFault(ofPlace: place, ofEvent: index, queue, at: now, kernel) == .over
            && (!hasBought(user, atEvent: index, kernel) || Mutant.buyerRejoins.isPlanted)
    }

    /// Whether the user is paying for an order of this event or has ever completed one.
    private func hasBought(
        _ user: String, atEvent index: EventIndex, _ kernel: some WaitingRoomKernel
    ) -> Bool {
        let key = KeyHash.of(.user, user)
        if givers[index]?.contains(key) == true { return true }
        guard let first = kernel.events[index].orders.first else { return false }
        let all = kernel.ordersByUser[key]
        var later = all[all.partitionIndex { $0 >= first }...]
        // Orders of archived events may not be in memory, so they must not count.
        if kernel.level.shelvesOrders {
            let live = later.lazy.filter { !kernel.isArchived(order: $0) }
            later = ArraySlice(live.prefix(Self.ordersSearchedMax + 1))
        }
        return later.count > Self.ordersSearchedMax
            || later.contains { place in
                let order = kernel.orders[place].row
                return order.eventIndex == index && order.user.hasSameUTF8(as: user)
                    && (order.status == .pending || order.confirmedAt != nil)
            }
    }

    /// The order is no longer among its buyer's, because they have handed it over.
    mutating func noteHandedOverOrder(of order: OrderRow, _ kernel: some WaitingRoomKernel) {
        let index = order.eventIndex
        if !kernel.events[index].isArchived {
            givers[index, default: []].insert(KeyHash.of(.user, order.user))
        }
    }

    /// Finds the rejoined places that orders have ended, after a restart.
    mutating func loadForfeits(_ queue: QueueIndex, _ kernel: some WaitingRoomKernel) {
        guard rooms[queue].hasRejoins else { return }
        for place in kernel.events[rooms[queue].eventIndex].orders {
            let order = kernel.orders[place].row
            guard order.confirmedAt != nil else { continue }
            rooms[queue].noteOrder(ofUser: QueuePlaceRow.digest(ofUser: order.user))
        }
    }
}
