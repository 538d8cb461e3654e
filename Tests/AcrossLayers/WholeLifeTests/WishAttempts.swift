import Inventory
import Primitives
import Testing

extension Show {
    /// The rows of the roles. Wishes can't afford the others.
    static let cheapRows = Role.allCases.indices.map {
        SectionPrice(section: "S-\($0)", amount: 400)
    }
}

extension Repertoire {
    /// Everybody wishes for a whole row. There are more wishes than free rows.
    mutating func makeWishes(at indices: [Int]) {
        let indices = indices.filter { shows[$0].setting.hasWishes }
        for index in indices {
            let show = shows[index]
            let opening = sale.now + (show.phase == .coming ? .seconds(3_600) : Milliseconds(1))
            if show.setting == .ballot { sale.change(show) { $0.onSaleAt = .some(opening) } }
            sale.apply(Attempt.set(show, .open, show.setting == .ballot ? .lot : nil))
            for number in 0..<16 {
                let wish = MakeWish(
                    event: show.event, user: "fan \(number)",
                    pick: SeatPick(quantity: Sale.seatsInRow, priceMax: 400),
                    randomBits: sale.bits())
                if case .feature(.wishes(.wish(let view, _))) = sale.apply(
                    .feature(.wishes(.make(wish))))
                {
                    shows[index].wishes.append(view.id)
                }
            }
            if show.setting == .ballot, show.phase != .coming {
                sale.pass(Milliseconds(1))
                for _ in 0..<3 { sale.apply(.expireDue(ExpireDue(limit: 5))) }
            }
            // Otherwise the next ballot's steps would finish this one.
            sale.apply(Attempt.set(show, .off))
            recordOffers(at: index)
        }
        for index in indices { sale.apply(Attempt.set(shows[index], .open)) }
    }

    /// Offers are tried like all other holds.
    private mutating func recordOffers(at index: Int) {
        for id in shows[index].wishes {
            guard let wish = try? sale.inventory.wish(id, of: shows[index].event),
                case .offered(let offer) = wish.state
            else { continue }
            let hold = HoldSeats(
                event: shows[index].event, hold: offer.hold, user: wish.user, key: id.text,
                seats: offer.seats, ttlSeconds: nil)
            shows[index].requests.append((.held, .hold(hold)))
        }
    }
}

extension Attempt {
    fileprivate static func set(_ show: Show, _ state: WishListState, _ order: WishOrder? = nil)
        -> ShardCommand
    {
        let secret = Digest256(high: 1, low: 2)
        let settings = SetWishes(event: show.event, state: state, order: order, secret: secret)
        return .feature(.wishes(.set(settings)))
    }

    /// One wish that free seats fit, and one that none do.
    private static func wishes(_ show: Show) -> [ShardCommand] {
        [SeatPick(quantity: 2), SeatPick(quantity: 2, priceMax: 1)].enumerated().map {
            // Wishes of two events must differ in their bits, which give their offers' ids.
            let wish = MakeWish(
                event: show.event, user: "wisher \($0)", pick: $1, randomBits: show.event.bits << 40
            )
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
                + [0, 1].map { (index: UInt128) in
                    let wish = WishID(group: Sale.group, shard: Sale.shard, bits: 1 << 40 | index)
                    return .feature(.wishes(.withdraw(WithdrawWish(event: show.event, wish: wish))))
                }
        },
        Attempt("of all") { show, _ in
            show.wishes.map {
                .feature(.wishes(.withdraw(WithdrawWish(event: show.event, wish: $0))))
            }
        },
    ]
}
