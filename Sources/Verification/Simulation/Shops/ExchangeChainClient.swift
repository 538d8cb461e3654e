import Inventory
import NodeCore
import Primitives

/// A simulated buyer who buys a seat by card, exchanges it for other events, and then cancels it.
///
/// For example, they buy a seat for event A, exchange it for B and then for C, and cancel. The
/// money is still in A's payment, so the refund passes from C through B to A. These events are
/// purged at different times, which is what this client tests.
struct ExchangeChainClient: Participant {
    let interval = Milliseconds(50)
    private var random: PRNG
    /// The request in flight, and the step in which it was sent. The client gives up on it after 20
    /// steps.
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

    /// Returns the next request: a payment after a hold, an exchange or a cancellation after a
    /// purchase, and otherwise a new hold.
    private mutating func operation(after answer: Answer?, at sale: NodeSale) -> WriteOperation {
        // The source of this step's ids. Its range is far from those of other participants.
        let number = 1 << 44 + step
        let key = "w\(step)"
        if case .outcome(.hold(let hold, _))? = answer {
            return sale.purchase(hold.id, key: key, number: number)
        }
        var options: NewHoldOptions?
        if case .outcome(.order(let order, _))? = answer, order.status == .confirmed {
            // Usually cancels an order that came from an exchange between events.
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
