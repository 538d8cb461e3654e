import Inventory
import Primitives

extension Attempt {
    private static func set(_ show: Show, _ state: WishListState, _ order: WishOrder? = nil)
        -> ShardCommand
    {
        let secret = Digest256(high: 1, low: 2)
        let settings = SetWishes(event: show.event, state: state, order: order, secret: secret)
        return .feature(.wishes(.set(settings)))
    }

    /// One wish that free seats fit, and one that none do.
    private static func wishes(_ show: Show) -> [ShardCommand] {
        [SeatPick(quantity: 2), SeatPick(quantity: 2, priceMax: 1)].enumerated().map {
            let wish = MakeWish(event: show.event, user: "wisher \($0)", pick: $1, bits: 1 << 40)
            return .feature(.wishes(.make(wish)))
        }
    }

    static let wishSettings =
        WishListState.allCases.map { state in
            Attempt("to \(state)") { show, _ in [set(show, state)] }
        } + [Attempt("with a lot") { show, _ in [set(show, .open, .lot)] }]

    static let newWishes = [
        Attempt("") { show, _ in [set(show, .open)] + wishes(show) },
        Attempt("for a lot") { show, _ in [set(show, .open, .lot)] + wishes(show) },
    ]

    static let withdrawals = [
        Attempt("") { show, _ in
            [set(show, .open)] + wishes(show)
                + [0, 1].map { (place: UInt128) in
                    let wish = WishID(shard: Sale.shard, bits: 1 << 40 | place)
                    return .feature(.wishes(.withdraw(WithdrawWish(event: show.event, wish: wish))))
                }
        }
    ]
}
