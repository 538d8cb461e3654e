import Inventory
import Primitives

extension CommandSamples {
    static let wishLists: [[Sample]] = [
        CommandForms(
            "15d7e71", "setWishes",
            SetWishes(event: id(1), state: nil, secret: Digest256(high: 1, low: 2)),
            { .feature(.wishes(.set($0))) }
        ).with([
            "for a ballot": {
                $0.state = .closed
                $0.order = .lot
                $0.offerSeconds = 60
                $0.beacon = DrawBeacon(chain: "dice", round: 7)
                $0.beaconValue = .zero
            }
        ]),
        CommandForms(
            "15d7e71", "makeWish",
            MakeWish(event: id(1), user: "u", pick: SeatPick(quantity: 2), randomBits: 3),
            { .feature(.wishes(.make($0))) }
        ).with([
            "with conditions": {
                $0.pick = SeatPick(quantity: 4, sections: [1, 5], priceMax: 9, accessibleCount: 1)
                $0.validUntil = WallTime(9)
            }
        ]),
        CommandForms(
            "15d7e71", "withdrawWish", WithdrawWish(event: id(1), wish: id(2)),
            { .feature(.wishes(.withdraw($0))) }
        ).with(),
    ]
}
