import Primitives

/// A restore keeps the holds of offers, and with them their seats, prices and ticket types. An
/// offer may have been paid for or declined after the backup, so it can't be paid until the sale
/// resumes.
extension EventShard {
    /// Marks the open offers by their `formerSeats`.
    /// - Returns: their holds.
    mutating func keepOffers() -> Set<HoldID> {
        var kept: Set<HoldID> = []
        for list in wishes.lists.indices {
            for place in wishes.lists[list].wishes.indices {
                let wish = wishes.lists[list].wishes[place]
                guard wish.status == .offered, let slot = holds.place(ofID: wish.hold),
                    status(ofHold: slot, at: clock) == .held
                else { continue }
                kept.insert(wish.hold)
                guard wish.formerSeats.isEmpty else { continue }
                let seats = holds.row(at: slot).seats
                changeWishes(list) { list, changes in
                    list.update(wish: place, &changes) { $0.formerSeats = seats }
                    list.interrupted.append(place)
                }
            }
            wishes.lists[list].interrupted.sort()
        }
        return kept
    }

    /// Removes the marks. Earlier releases let a marked wish wait again, and released its hold.
    /// Such a wish is offered its former seats. If they aren't free, they are being kept for an
    /// order that the backup lacks, so the wish is over.
    mutating func renewOffers(_ list: WishListIndex, _ budget: inout WishBudget, at now: WallTime) {
        let index = wishes.lists[list].eventIndex
        while !budget.isSpent, let place = wishes.lists[list].interrupted.popLast() {
            let seats = wishes.lists[list].wishes[place].formerSeats
            let areFree = seats.allSatisfy { events[index].state(of: $0) == .available }
            changeWishes(list) { list, changes in
                list.update(wish: place, &changes) { wish in
                    wish.formerSeats = []
                    if !areFree, wish.status == .waiting { wish.status = .offered }
                }
            }
            budget.pay(.row)
            guard admit(wish: place, list, &budget, at: now) else { continue }
            offer(seats, to: place, list, &budget, at: now)
        }
    }
}

extension EventShard {
    /// The wish that was offered this hold, as long as the hold is live.
    func wish(offered hold: HoldRow) -> WishRow? {
        guard let list = wishes.place(ofEvent: hold.eventIndex),
            let place = wishes.lists[list].place(ofUser: hold.user)
        else { return nil }
        let wish = wishes.lists[list].wishes[place]
        return wish.hold == hold.id ? wish : nil
    }
}

extension Inventory {
    /// Whether the hold is an offer that a restore has kept, and its sale is paused.
    package func isUncheckedOffer(_ id: HoldID) -> Bool {
        read(id.shard) { shard -> Bool? in
            guard !shard.wishes.lists.isEmpty, let slot = shard.holdPlace(id) else { return nil }
            let hold = shard.holds.row(at: slot)
            return shard.events[hold.eventIndex].row.terms?.status == .paused
                && shard.wish(offered: hold)?.formerSeats.isEmpty == false
        } ?? false
    }
}
