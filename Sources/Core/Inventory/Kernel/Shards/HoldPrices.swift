package import Primitives

/// Prices that a seller has set for a hold's seats. They are kept as long as parts of its order can
/// be cancelled.
extension EventShard {
    mutating func setPrices(_ amounts: [Int64], of hold: HoldRow) {
        let row = HoldPricesRow(
            holdNumber: hold.number, seats: hold.requestedSeats, amounts: amounts)
        holdPrices[hold.number] = row
        digest &+= RowHash.holdPrices(row)
        journal.changes.holdPrices.append(row)
    }

    /// Updates a hold's stored prices when its seats change. If a seller has set the hold's prices,
    /// seats that are added later cost the event's prices.
    /// - Parameter released: seats that were added in this way and are now released.
    mutating func changePrices(
        ofHold number: UInt64, adding seats: [SeatIndex], dropping released: [SeatIndex],
        event index: EventIndex
    ) {
        guard !seats.isEmpty || !released.isEmpty, !holdPrices.isEmpty,
            var row = holdPrices[number]
        else { return }
        digest &-= RowHash.holdPrices(row)
        if !released.isEmpty {
            let others = zip(row.seats, row.amounts).filter { !released.contains($0.0) }
            (row.seats, row.amounts) = (others.map(\.0), others.map(\.1))
        }
        for seat in seats where !row.seats.contains(seat) {
            row.seats.append(seat)
            row.amounts.append(events[index].content?.price(of: [seat], atHold: number) ?? 0)
        }
        holdPrices[number] = row
        digest &+= RowHash.holdPrices(row)
        journal.changes.holdPrices.append(row)
    }

    mutating func forgetPrices(ofHold number: UInt64) {
        guard !holdPrices.isEmpty, let row = holdPrices.removeValue(forKey: number) else { return }
        digest &-= RowHash.holdPrices(row)
        journal.changes.forgottenHoldPrices.append(number)
    }
}

extension Inventory {
    /// The seat's price in the event's price list. If the user already has a hold with this key,
    /// this is the list that applied when the hold was created.
    package func price(of seat: SeatIndex, at id: EventID, forHoldOf user: String, key: String)
        -> Int64
    {
        guard let (shardNumber, event) = locate(id) else { return 0 }
        let hold = eventShards[shardNumber].holds.slot(
            ofKey: KeyHash.of(.hold, eventNumber: event.number, user, key))
        let number = hold.map { eventShards[shardNumber].holds.row(at: $0).number }
        // `.max` is later than every hold, so it gives the present prices.
        return eventShards[shardNumber].events[event].content?.price(
            of: [seat], atHold: number ?? .max) ?? 0
    }
}
