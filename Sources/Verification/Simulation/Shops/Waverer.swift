import Inventory
import NodeCore
import Primitives

/// Buys a seat by card, exchanges it for other shows, and then cancels it. So the refund passes
/// several events, which are forgotten at different times.
struct Waverer: Participant {
    let interval = Milliseconds(50)
    private var random: PRNG
    private var request: (id: RequestID, step: Int)?
    private var step = 0

    init(_ random: PRNG) { self.random = random }

    mutating func act(_ cluster: inout NodeCluster, _ sales: ArraySlice<NodeSale>) {
        step += 1
        let answer = request.flatMap { cluster.replies[$0.id]?.answer }
        if let request, answer == nil, step < request.step + 20 { return }
        let operation = operation(after: answer, at: sales.suffix(3).pick(&random))
        request = (cluster.submit(operation, to: cluster.leader ?? NodeID(1)), step)
    }

    private mutating func operation(after answer: Answer?, at sale: NodeSale) -> WriteOperation {
        // Far from the numbers that other clients use.
        let (number, key) = (1 << 44 + step, "w\(step)")
        if case .outcome(.hold(let hold, _))? = answer {
            return sale.purchase(hold.id, key: key, number: number)
        }
        var options: NewHoldOptions?
        if case .outcome(.order(let order, _))? = answer, order.status == .confirmed {
            if order.terms?.move != nil, random.next(below: 3) > 0 {
                return .cancelOrder(order.id, refundBits: NodeSale.bits(number))
            }
            options = NewHoldOptions()
            options?.exchange = (order.id, order.seats.map(NodeSale.name))
        }
        let seat = NodeSale.seat(random.next(in: 0...(NodeSale.seatCount - 1)))
        return .hold(
            NewHold(
                event: sale.event, user: "w", key: key, seats: [seat], ttlSeconds: 1,
                options: options, holdBits: NodeSale.bits(number)))
    }
}
