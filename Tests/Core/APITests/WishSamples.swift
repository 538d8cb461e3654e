import Primitives

@testable import Inventory

extension Sample {
    static let wishList = WishListView(
        event: event, state: .open, offerSeconds: 900, count: 2, waitingCount: 1,
        draw: DrawView(commitment: .zero, secret: nil),
        ballot: WishListView.Progress(decided: 1, endedAt: nil))

    static let wish = WishView(
        id: WishID(beside: event, bits: 1), event: eventView().content, user: "u",
        pick: SeatPick(quantity: 1, sections: [0], priceMax: 9), validUntil: nil, number: 1,
        state: .offered(
            WishOffer(hold: holdView().id, seats: [SeatIndex(0)], expiresAt: WallTime(9))))

    static let ballotHall = HallRow(
        eventNumber: 1, free: [0x80], prices: [SectionPrice(section: "*", amount: 9)],
        typePrices: [])
}
