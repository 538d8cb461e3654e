import Primitives

/// What happens to open offers when a cluster is restored from a backup. An *offer* is the hold
/// that a waiting wish has got.
///
/// A restore releases other holds, but keeps those of offers, with their seats, prices and ticket
/// types. The buyer may have paid for or declined an offer after the backup was made. So the offer
/// is marked, and can't be paid for until the operator has repeated the lost sales and resumed the
/// paused sale.
///
/// For example, a wish is offered A-1 at 11:00, and a backup from 12:00 is restored. The hold on
/// A-1 stays, and the wish's `formerSeats` is A-1. The first search after the pause removes that
/// mark.
extension WishLists {
    /// Marks each open offer by copying its seats to the wish's `formerSeats`.
    /// - Returns: the holds of those offers.
    mutating func markOpenOffers(_ kernel: some WishKernel) -> Set<HoldID> {
        var kept: Set<HoldID> = []
        for list in lists.indices {
            for place in lists[list].wishes.indices {
                let wish = lists[list].wishes[place]
                guard wish.status == .offered, let slot = kernel.holds.slot(ofID: wish.hold),
                    kernel.status(ofHold: slot, at: kernel.clock) == .held
                else { continue }
                kept.insert(wish.hold)
                // Skip an offer that an earlier restore has already marked.
                guard wish.formerSeats.isEmpty else { continue }
                let seats = kernel.holds.row(at: slot).seats
                changeWishes(list) { list, changes in
                    list.update(wish: place, &changes) { $0.formerSeats = seats }
                    list.restoredOffers.append(place)
                }
            }
            lists[list].restoredOffers.sort()
        }
        return kept
    }

    /// Removes the marks once the sale has resumed.
    ///
    /// A restore by an earlier version released the hold of a marked wish and let the wish wait
    /// again. Such a wish is now offered its former seats. If they aren't free, they are being kept
    /// for an order that the backup lacks, so the wish is over.
    mutating func resumeOffers(
        _ list: WishListIndex, _ budget: inout WishBudget, at now: WallTime,
        _ kernel: inout some WishKernel
    ) {
        let index = lists[list].eventIndex
        while !budget.isSpent, let place = lists[list].restoredOffers.popLast() {
            let seats = lists[list].wishes[place].formerSeats
            let areFree = seats.allSatisfy { kernel.events[index].state(of: $0) == .available }
            changeWishes(list) { list, changes in
                list.update(wish: place, &changes) { wish in
                    wish.formerSeats = []
                    // This ends the wish, because an `.offered` wish without a live hold counts as
                    // over.
                    if !areFree, wish.status == .waiting { wish.status = .offered }
                }
            }
            budget.pay(.row)
            // Only a wish that is waiting again gets a new offer. The others still have theirs.
            guard admit(wish: place, list, &budget, at: now, kernel) else { continue }
            offer(seats, to: place, list, &budget, at: now, &kernel)
        }
    }

    /// The wish that was offered this hold, as long as the hold is live.
    func wish(offered hold: HoldRow) -> WishRow? {
        guard let list = position(ofEvent: hold.eventIndex),
            let place = lists[list].place(ofUser: hold.user)
        else { return nil }
        let wish = lists[list].wishes[place]
        return wish.hold == hold.id ? wish : nil
    }
}

extension Inventory {
    /// Whether the hold is an offer that a restore has kept, and its sale is paused.
    package func isUncheckedOffer(_ id: HoldID) -> Bool {
        read(id.shard) { shard -> Bool? in
            guard !shard.features.wishes.lists.isEmpty, let slot = shard.findHold(id) else {
                return nil
            }
            let hold = shard.holds.row(at: slot)
            return shard.events[hold.eventIndex].row.terms?.status == .paused
                && shard.features.wishes.wish(offered: hold)?.formerSeats.isEmpty == false
        } ?? false
    }
}
