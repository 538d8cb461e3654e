import Primitives

/// The check-ins of a shard's events, with one `Door` for each event that has admitted a guest.
/// `DoorRules.swift` decides the scans. The door reads seats and orders, but never changes them.
struct Doors: Feature {
    /// By event number.
    private(set) var byEvent: [UInt32: Door] = [:]
    var changes: [CheckInRow] = []
    var digestChange: UInt64 = 0
}

/// What the door needs from the kernel.
protocol DoorKernel: KernelView {
    func holdSlot(ofOrder index: OrderIndex) -> HoldSlot
    func ticketType(of seat: SeatIndex, inOrder order: OrderIndex) -> String?
}

extension Doors {
    /// Stores a seat's check-ins.
    /// - Returns: the amount to add to the shard's digest, which is a sum of row hashes.
    @discardableResult
    mutating func put(_ row: CheckInRow, _ kernel: some DoorKernel) -> UInt64 {
        let seatCount = Int(kernel.events[row.eventIndex].row.seatCount)
        // A row without `checkIns` has only `voids`, the guests who got in with a cancelled ticket.
        // Such a row may have no order.
        let slot = row.checkIns.isEmpty ? nil : kernel.holdSlot(ofOrder: row.orderIndex)
        return byEvent[row.eventNumber, default: Door(seatCount: seatCount)].put(row, ofHold: slot)
    }

    mutating func addSeats(_ count: Int, toEvent index: EventIndex) {
        byEvent[index.number]?.addSeats(count)
    }

    /// Drops the event's check-ins when it is archived.
    mutating func forgetDoor(ofEvent index: EventIndex) {
        digestChange &-= byEvent.removeValue(forKey: index.number)?.hash ?? 0
    }

    /// Restores the doors from their rows. Throws for a row without its event, order or seat.
    mutating func loadCheckIns(_ rows: [CheckInRow], _ kernel: some DoorKernel)
        throws(InventoryRestoreError)
    {
        for row in rows {
            let (event, order) = (row.eventIndex, row.orderIndex)
            let hasOrder =
                kernel.orders.contains(order)
                && kernel.orders[order].row.eventNumber == row.eventNumber
                && kernel.orders[order].holdSlot != nil
            guard kernel.events.contains(event), !kernel.events[event].isArchived,
                hasOrder || row.checkIns.isEmpty,
                row.seat.rawValue < kernel.events[event].row.seatCount
            else { throw .inconsistent("a check-in for order \(row.orderNumber)") }
            put(row, kernel)
        }
    }
}
