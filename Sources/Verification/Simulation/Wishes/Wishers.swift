import Inventory
import NodeCore
import Primitives

/// Simulates people who make wishes, which are standing requests for seats. When a wish gets an
/// offer (a hold), they pay for it, extend it, decline it, or let it lapse. Some of them are also
/// ordinary buyers.
struct Wishers: Participant {
    let interval = Milliseconds(30)
    private static let salesMax = 3
    private static let users = 30

    private var random: PRNG
    private var awaited: [RequestID] = []
    /// The last known state of the wishes that aren't known to be over.
    private var wishes: [WishView] = []
    private var idCount = 0

    /// Whether they cancel the orders that they got. This is off in seeds for the linearizability
    /// checker. Its histories have no answers about wishes, so it couldn't explain how a wisher has
    /// learned the order's id.
    private let cancelsOrders: Bool
    /// Whether some wishes come from people who have used up their quota, `unpaid_seats`.
    private let hasQuotas: Bool

    init(seed: UInt64) {
        random = PRNG(seed: mix64(seed ^ 0x3154))
        cancelsOrders = !Variant.contractOnly.isChosen(by: seed)
        hasQuotas = Variant.wishesBeyondQuota.isChosen(by: seed)
    }

    mutating func act(_ cluster: inout NodeCluster, _ sales: ArraySlice<NodeSale>) {
        handleAnswers(&cluster)
        let sale = sales.suffix(random.next(in: 1...Self.salesMax)).pick(&random)
        awaited.append(
            cluster.submit(.feature(.wishes(.make(newWish(at: sale, cluster)))), by: &random))
        guard !wishes.isEmpty else { return }
        let wish = wishes.pick(&random)
        if random.next(below: 10) == 0 { withdraw(wish, &cluster) }
        let read = ReadOperation.feature(.wishes(wish.event.event.event, .wish(wish.id)))
        awaited.append(cluster.submit(.read(read, .linearizable), to: cluster.ids.pick(&random)))
    }

    private mutating func newWish(at sale: NodeSale, _ cluster: NodeCluster) -> MakeWish {
        var pick = SeatPick(
            quantity: UInt32(random.next(in: 1...4)),
            sections: [[], [], [0], [1], [0, 1]].pick(&random),
            priceMax: [nil, nil, 1_000].pick(&random), isTogether: random.next(below: 4) > 0,
            isAccessible: random.next(below: 10) == 0)
        if random.next(below: 10) == 0 { pick.accessibleCount = 1 }
        let end =
            cluster.safety.sale.inventory.clock + Milliseconds(Int64(random.next(below: 3_000)))
        var wish = MakeWish(
            event: sale.event, user: "u\(random.next(in: 1...Self.users))", pick: pick,
            validUntil: random.next(below: 4) == 0 ? end : nil, randomBits: bits())
        wish.isBeyondQuota = hasQuotas && idCount % 3 == 0
        return wish
    }

    private mutating func withdraw(_ wish: WishView, _ cluster: inout NodeCluster) {
        let withdrawal = WithdrawWish(event: wish.event.event.event, wish: wish.id)
        cluster.submit(.feature(.wishes(.withdraw(withdrawal))), by: &random)
    }

    private mutating func answer(
        _ offer: WishOffer, to wish: WishView, _ cluster: inout NodeCluster
    ) {
        switch random.next(below: 10) {
        case 0...4:
            let token = ["tok_visa", "tok_visa", "tok_declined", "tok_slow_1000"].pick(&random)
            let bits = bits()
            let payment = NewPayment(
                hold: offer.hold, key: "x\(idCount)", .token(token), paymentBits: bits,
                orderBits: bits)
            cluster.submit(.purchase(payment), by: &random)
        case 5: withdraw(wish, &cluster)
        case 6: cluster.submit(.releaseHold(offer.hold), by: &random)
        case 7:
            let seat = NodeSale.seat(Int(offer.seats[0].rawValue))
            let change = HoldAmendment(
                hold: offer.hold, extendSeconds: 1, releaseSeats: [seat], key: nil)
            cluster.submit(.amendHold(change), by: &random)
        default: break
        }
    }

    private mutating func handleAnswers(_ cluster: inout NodeCluster) {
        let answers = awaited.compactMap { cluster.replies[$0]?.answer }
        // A request to a node that has stopped is never answered, so drop the oldest requests.
        awaited = awaited.filter { cluster.replies[$0] == nil }.suffix(64)
        for case .outcome(.feature(.wishes(.wish(let wish, _)))) in answers {
            wishes.removeAll { $0.id == wish.id }
            switch wish.state {
            case .waiting: break
            case .offered(let offer): answer(offer, to: wish, &cluster)
            case .served(_, let order):
                guard random.next(below: 2) == 0, cancelsOrders else { continue }
                cluster.submit(.cancelOrder(order, refundBits: bits()), by: &random)
            case .over: continue
            }
            wishes = wishes.suffix(Self.users) + [wish]
        }
    }

    /// Returns the random part of a new id. Its range is far from those of the plain buyers.
    private mutating func bits() -> UInt128 {
        idCount += 1
        return NodeSale.bits(1 << 42 + idCount)
    }
}
