import Inventory
import Primitives
import Testing

extension World {
    @discardableResult
    mutating func setWishes(
        _ event: EventID, _ state: WishListState? = .open, _ order: WishOrder? = nil,
        round: UInt64? = nil, value: Digest256? = nil, secret: UInt128 = 4
    ) -> Outcome {
        let settings = SetWishes(
            event: event, state: state, order: order, offerSeconds: 60,
            secret: Digest256(high: 3, low: secret),
            beacon: round.map { DrawBeacon(chain: "dice", round: $0) }, beaconValue: value)
        return apply(.shard(event.shard, .feature(.wishes(.set(settings)))))
    }

    mutating func wish(
        _ event: EventID, _ user: String, _ pick: SeatPick, until time: WallTime? = nil
    ) -> Outcome {
        let wish = MakeWish(
            event: event, user: user, pick: pick, validUntil: time, randomBits: bits())
        return apply(.shard(event.shard, .feature(.wishes(.make(wish)))))
    }

    mutating func wished(
        _ event: EventID, _ user: String, _ pick: SeatPick, until time: WallTime? = nil
    ) throws -> WishID {
        try #require(wish(event, user, pick, until: time).wish).id
    }

    mutating func withdraw(_ wish: WishID, _ event: EventID) -> Outcome {
        let command = WithdrawWish(event: event, wish: wish)
        return apply(.shard(event.shard, .feature(.wishes(.withdraw(command)))))
    }

    func stateNames(_ wishes: [WishID], _ event: EventID) throws -> [String] {
        try wishes.map { wish in
            switch try inventory.wish(wish, of: event).state {
            case .waiting(let position?): "waiting \(position)"
            case .waiting(nil): "waiting in the lobby"
            case .offered(let offer): "offered \(offer.seats.map(\.rawValue))"
            case .served(let offer, _): "served \(offer.seats.map(\.rawValue))"
            case .over(let ending): ending.rawValue
            }
        }
    }

    func offer(of wish: WishID, _ event: EventID) throws -> WishOffer? {
        guard case .offered(let offer) = try inventory.wish(wish, of: event).state else {
            return nil
        }
        return offer
    }

    /// Takes expiry steps of this size for as long as the leader would.
    /// - Returns: their number.
    @discardableResult
    mutating func catchUp(_ event: EventID, limit: UInt32 = 1_000, restarting: Bool = false) throws
        -> Int
    {
        var count = 0
        while let due = nextDue(event), due <= now {
            apply(.shard(event.shard, .expireDue(ExpireDue(limit: limit))))
            if restarting { inventory = try restored() }
            count += 1
            try #require(count < 1_000)
        }
        return count
    }
}

extension Outcome {
    var wish: WishView? {
        if case .feature(.wishes(.wish(let view, _))) = self { view } else { nil }
    }
}
