// What clients see of wishes. A *wish* is a buyer's standing request for seats, and an *offer* is
// the hold that it gets. A *lot* is a draw among the wishes made before the sale, and the *ballot*
// is the first round of offers after it.

package import Primitives

/// An event's wishes as everybody sees them.
package struct WishListView: Hashable, Sendable {
    package struct Progress: Hashable, Sendable {
        /// How many of the draw's entries the ballot has decided.
        package var decided: UInt32
        package var endedAt: WallTime?
    }

    package var event: EventID
    package var state: WishListState
    package var offerSeconds: UInt32
    package var count: Int
    package var waitingCount: Int
    /// Nil if wishes are served in the order of their arrival.
    package var draw: DrawView?
    /// Nil until the draw has taken place.
    package var ballot: Progress?
    /// The hash of the seats and prices that the ballot gives out. Nil until the sale has opened,
    /// and for a lot without entries.
    package var hallDigest: Digest256?
}

/// A wish as its user sees it.
package struct WishView: Sendable {
    package enum State: Hashable, Sendable {
        /// 1 for the first wish that waits. Nil until a lot has put the wish into the line.
        case waiting(position: Int?)
        case offered(WishOffer)
        case served(WishOffer, OrderID)
        case over(Ending)
    }

    package enum Ending: String, CaseIterable, Sendable {
        case withdrawn
        case expired
        case overLimit = "over_limit"
        /// The offer was released, or ran out.
        case offerEnded = "offer_ended"
        case saleOver = "sale_over"
    }

    package var id: WishID
    package var event: EventContent
    package var user: String
    package var pick: SeatPick
    package var validUntil: WallTime?
    /// Its rank in the line, from 1. Unlike the `position` in its state, this also counts the
    /// wishes ahead that no longer wait.
    package var number: Int?
    package var state: State
    package var holder: TicketHolder?
}

/// The hold that a wish has got.
package struct WishOffer: Hashable, Sendable {
    package var hold: HoldID
    package var seats: [SeatIndex]
    package var expiresAt: WallTime
}

extension WishLists {
    func view(ofWishes list: WishListIndex, _ kernel: some WishKernel) -> WishListView {
        let row = lists[list].row
        let index = lists[list].eventIndex
        var view = WishListView(
            event: kernel.events[index].row.content.event, state: row.state,
            offerSeconds: row.offerSeconds, count: lists[list].wishes.count,
            waitingCount: waitingWishCount(list, kernel))
        guard let lot = row.lot else { return view }
        view.draw = DrawView(
            commitment: SHA256.digest(lot.secret.bytes),
            secret: lot.drawnAt == nil ? nil : lot.secret, beacon: lot.draw.beacon,
            entries: lists[list].lobby.digest.map {
                LobbyView(count: lot.entries, digest: $0, closedAt: lot.draw.closedAt ?? .zero)
            })
        view.hallDigest = lists[list].hallDigest
        if lot.drawnAt != nil {
            view.ballot = WishListView.Progress(decided: lot.decidedCount, endedAt: lot.endedAt)
        }
        return view
    }

    func countWishes(
        ofEvent index: EventIndex, in counts: inout FeatureCounts, _ kernel: some WishKernel
    ) {
        guard let list = position(ofEvent: index) else { return }
        counts.waitingWishes += waitingWishCount(list, kernel)
        let lot = lists[list].row.lot
        if lot?.draw.closedAt != nil, lot?.drawnAt == nil { counts.pendingBallots += 1 }
    }

    private func waitingWishCount(_ list: WishListIndex, _ kernel: some WishKernel) -> Int {
        let isOver = kernel.events[lists[list].eventIndex].endOfWishes(at: kernel.clock) != nil
        return isOver ? 0 : lists[list].waitingCount
    }

    func view(
        ofWish place: WishIndex, _ list: WishListIndex, at now: WallTime, _ kernel: some WishKernel
    ) -> WishView {
        let wish = lists[list].wishes[place]
        let index = lists[list].eventIndex
        guard let content = kernel.events[index].content else {
            invariantFailure("INV-42: a wish for event \(wish.eventNumber) without its layout")
        }
        let rank = lists[list].rank(of: place)
        let state: WishView.State =
            switch wish.status {
            case .waiting where !wish.isWaiting(at: now), .expired: .over(.expired)
            case .waiting
            where kernel.events[index].endOfWishes(at: now) != nil || !lists[list].waits(wish):
                .over(.saleOver)
            case .waiting:
                .waiting(position: rank.map { lists[list].waitingCount(before: $0) + 1 })
            case .offered: state(ofOffer: wish.hold, at: now, kernel)
            case .withdrawn: .over(.withdrawn)
            case .overLimit: .over(.overLimit)
            }
        return WishView(
            id: wish.id, event: content, user: wish.user, pick: wish.pick,
            validUntil: wish.validUntil, number: rank.map { $0 + 1 }, state: state,
            holder: wish.holder)
    }

    private func state(ofOffer id: HoldID, at now: WallTime, _ kernel: some WishKernel)
        -> WishView.State
    {
        guard let slot = kernel.holds.slot(ofID: id) else { return .over(.offerEnded) }
        let hold = kernel.holds.row(at: slot)
        let offer = WishOffer(hold: id, seats: hold.seats, expiresAt: hold.expiresAt)
        if let order = hold.orderIndex, kernel.orders[order].row.confirmedAt != nil {
            return .served(offer, kernel.orders[order].row.id)
        }
        return hold.status(at: now).isLive ? .offered(offer) : .over(.offerEnded)
    }

    /// Adds an offer to the feed, the list of changes that a shop's systems read. A `FeedRow` has
    /// only two fields for numbers, so `amount` gets the wish's place in order of arrival, and
    /// `refunded` gets the offer's end.
    mutating func reportOffer(
        ofEvent index: EventIndex, toWish place: WishIndex, seats: [SeatIndex], until end: WallTime,
        at now: WallTime, _ kernel: inout some WishKernel
    ) {
        kernel.appendToFeed(
            ofEvent: index, .wishOffered, seats: seats,
            details: .offer(wishPosition: place.position, expiresAt: end), at: now)
    }

    /// The offer that `reportOffer` has packed into this row of the feed. Nil once the event is
    /// archived.
    func offer(in row: FeedRow) -> FeedChange.Offer? {
        let event = EventIndex(number: UInt32(clamping: row.subjectNumber))
        guard case .offer(let wishPosition, let expiresAt) = row.eventDetails,
            let list = position(ofEvent: event), 0..<lists[list].wishes.count ~= wishPosition
        else { return nil }
        let wish = lists[list].wishes[WishIndex(position: wishPosition)]
        let offer = WishOffer(hold: wish.hold, seats: row.seats, expiresAt: expiresAt)
        return FeedChange.Offer(wish: wish.id, user: wish.user, offer: offer, holder: wish.holder)
    }
}

extension FeedChange {
    package struct Offer: Sendable {
        package var wish: WishID
        package var user: String
        package var offer: WishOffer
        package var holder: TicketHolder?
    }
}

extension Inventory {
    func wishList(
        of event: EventID
    ) throws(Refusal) -> (all: WishLists, list: WishListIndex, kernel: some WishKernel) {
        guard let number = shardNumber(event.shard) else { throw .notFound(.event) }
        let shard = eventShards[number]
        return (shard.features.wishes, try shard.features.wishes.wishList(of: event, shard), shard)
    }

    package func wishes(of event: EventID) throws(Refusal) -> WishListView {
        let (all, list, kernel) = try wishList(of: event)
        return all.view(ofWishes: list, kernel)
    }

    /// The wish as of the log's clock.
    package func wish(_ id: WishID, of event: EventID) throws(Refusal) -> WishView {
        let (all, list, kernel) = try wishList(of: event)
        guard let place = all.lists[list].place(of: id) else {
            throw .wishes(.noWish)
        }
        return all.view(ofWish: place, list, at: kernel.clock, kernel)
    }

    /// The wishes that wait or have an offer, among the next few in order of arrival.
    package func openWishes(
        of event: EventID, skipping skipped: Int
    ) throws(Refusal) -> (wishes: [WishView], next: Int?) {
        let (all, list, kernel) = try wishList(of: event)
        let wishesPerPageMax = 200
        let rest = (0..<all.lists[list].wishes.count).dropFirst(skipped)
        var found: [WishView] = []
        for position in rest.prefix(wishesPerPageMax) {
            let wish = all.view(
                ofWish: WishIndex(position: position), list, at: kernel.clock, kernel)
            switch wish.state {
            case .waiting, .offered: found.append(wish)
            case .served, .over: break
            }
        }
        return (found, rest.dropFirst(wishesPerPageMax).first)
    }
}
