import Primitives

/// A restore releases all holds, because their seats may have been sold after the backup. Offers
/// are made again when the sale resumes, before any other wish can have their seats.
extension EventShard {
    /// Called before a restore releases all holds.
    mutating func takeOffersBack() {
        for list in wishes.lists.indices {
            for place in 0..<wishes.lists[list].wishes.count {
                let wish = wishes.lists[list].wishes[place]
                guard wish.status == .offered, !wish.hasLapsed,
                    let slot = holds.place(ofID: wish.hold),
                    status(ofHold: slot, at: clock) == .held
                else { continue }
                let seats = holds.row(at: slot).seats
                changeWishes(list) { list, changes in
                    list.update(wish: place, &changes) {
                        ($0.status, $0.formerSeats) = (.waiting, seats)
                    }
                    list.interrupted.append(place)
                }
            }
            wishes.lists[list].interrupted.sort()
            beginSearch(list, WishSearch(rank: 0))
        }
    }

    /// Offers each interrupted wish its former seats. If they aren't free, they are being kept for
    /// an order that the backup lacks. The offer was then paid for or had ended, so the wish is
    /// over. Other seats would be another winner's.
    mutating func renewOffers(_ list: Int, _ budget: inout WishBudget, at now: WallTime) {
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
