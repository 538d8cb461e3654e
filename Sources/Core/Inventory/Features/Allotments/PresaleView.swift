import Primitives

/// What other features may know about presales.
protocol PresaleView: KernelView {
    /// Whether all the seats belong to an allotment that has a code or its own opening time.
    func isPresale(_ seats: [SeatIndex], of allotment: UInt8, ofEvent index: EventIndex) -> Bool
}

extension PresaleView {
    /// Whether the hold may have these seats without a turn in the waiting room, because it returns
    /// as many or they belong to a presale.
    /// - Parameter count: how many seats the hold will have.
    func arePromised(
        _ seats: [SeatIndex], count: Int, to allotment: UInt8, exchanged: Int,
        ofEvent index: EventIndex
    ) -> Bool {
        if exchanged > 0, count <= exchanged { return true }
        return allotment > 0 && isPresale(seats, of: allotment, ofEvent: index)
    }

    /// The same for seats of an existing hold.
    func arePromised(
        _ seats: [SeatIndex], toHold number: UInt64, having count: Int, ofEvent index: EventIndex
    ) -> Bool {
        guard !holdTerms.isEmpty, let terms = holdTerms[number] else { return false }
        return arePromised(
            seats, count: count, to: terms.pool,
            exchanged: countReturned(terms.exchangedSeats, terms.moveSource), ofEvent: index)
    }

    func countReturned(_ exchanged: [SeatIndex], _ move: MoveSource?) -> Int {
        exchanged.count + (level.promisesMovedSeats ? move?.seats.count ?? 0 : 0)
    }
}
