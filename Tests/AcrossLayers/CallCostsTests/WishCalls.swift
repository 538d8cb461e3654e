import API
import Inventory
import Primitives

extension Fixture {
    static func wish(_ number: Int, of event: EventID) -> WishID {
        WishID(beside: event, bits: UInt128(number) << 32 | UInt128(number))
    }

    /// Every wish is different, and its price limit is too low.
    mutating func holdBallot(of show: Show) {
        let event = show.id(shardCount)
        var change = AmendEvent(event: event)
        change.onSaleAt = .some(now + .seconds(3_600))
        apply(.amendEvent(change), to: event)
        let settings = SetWishes(event: event, state: .open, order: .lot, secret: .zero)
        apply(.feature(.wishes(.set(settings))), to: event)
        apply(
            (0..<size.orders).map { number in
                let pick = SeatPick(
                    quantity: 2, sections: [UInt32(number / 100)], priceMax: Int64(number % 100))
                let wish = MakeWish(
                    event: event, user: "u\(number)", pick: pick,
                    randomBits: Self.wish(number, of: event).bits)
                return .shard(event.shard, .feature(.wishes(.make(wish))))
            })
        change.onSaleAt = .some(nil)
        apply(.amendEvent(change), to: event)
        apply(.expireDue(ExpireDue(limit: .max)), to: event)
    }
}

extension WorstCalls {
    func wishes(_ endpoint: Endpoint) -> [Call] {
        let path = path(.wished, "/wishes")
        let event = Show.wished.id(8)
        let apart = #"{"user_id":"new @","pick":{"quantity":60,"together":false}}"#
        return switch endpoint {
        case .setWishes: [Call(endpoint, "many who wait", path, #"{"offer_seconds":@}"#)]
        case .readWishes: [Call(endpoint, "many who wait", path)]
        case .makeWish: [Call(endpoint, "seats apart in a great hall", path, apart)]
        case .readWish, .withdrawWish:
            [Call(endpoint, "many who wait") { "\(path)/\(Fixture.wish($0, of: event).text)" }]
        case .listBallotEntries: [Call(endpoint, "many who wait", path + "/entries")]
        case .listBallotResults: [Call(endpoint, "many who wait", path + "/results")]
        case .listOpenWishes: [Call(endpoint, "many who wait", path + "/open")]
        case .readBallotHall: [Call(endpoint, "a great hall", path + "/hall")]
        default: []
        }
    }
}
