import Inventory
import NodeCore
import Primitives

/// Simulates two people who have one hold open on two devices. One of them switches its ticket
/// between a free type and one with a price, while the other pays what their screen shows.
struct TwoDeviceClient: Participant {
    let interval = Milliseconds(60)
    private var random: PRNG
    private var inbox = Inbox()
    private var sale: NodeSale?
    private var step = 0

    private static let types = [
        TicketType(id: "adult", name: "adult", prices: []),
        TicketType(id: "infant", name: "infant", prices: [SectionPrice(section: "*", amount: 0)]),
    ]

    init(_ random: PRNG) { self.random = random }

    mutating func act(_ cluster: inout NodeCluster, _ sales: ArraySlice<NodeSale>) {
        inbox.collect(from: cluster)
        step += 1
        guard let event = sales.last?.event else { return }
        if sale?.event != event || random.next(below: 20) == 0 {
            sale = sales.last
            var change = AmendEvent(event: event)
            change.ticketTypes = Self.types
            cluster.submit(.amendEvent(change), by: &random)
        } else if let hold = inbox.holds.last, random.next(below: 2) == 0 {
            if random.next(below: 3) > 0 {
                inbox.expect(cluster.submit(change(of: hold), by: &random))
            }
            cluster.submit(payment(for: hold), by: &random)
        } else {
            inbox.expect(cluster.submit(hold(at: event), by: &random))
        }
    }

    private mutating func hold(at event: EventID) -> WriteOperation {
        let seat = NodeSale.seat(random.next(in: 0...(NodeSale.seatCount - 1)))
        var options = NewHoldOptions()
        options.tickets[seat] = Self.types.pick(&random).id
        return .hold(
            NewHold(
                event: event, user: "c\(step)", key: "c", seats: [seat], ttlSeconds: 1,
                options: options, holdBits: bits))
    }

    private mutating func change(of hold: HoldView) -> WriteOperation {
        var change = HoldAmendment(hold: hold.id, extendSeconds: nil, releaseSeats: [], key: nil)
        for seat in hold.seats {
            change.tickets[NodeSale.seat(Int(seat.rawValue))] = Self.types.pick(&random).id
        }
        return .amendHold(change)
    }

    /// Pays for the hold. Several steps share an idempotency key, so a refused key is used again.
    private mutating func payment(for hold: HoldView) -> WriteOperation {
        let forms: [PurchaseForm] = [
            .token("tok_visa"), .token("tok_visa"), .paying(seconds: 1),
            .paid(method: "cash", reference: "c", amount: hold.amount, currency: "EUR"),
        ]
        var payment = NewPayment(
            hold: hold.id, key: "c\(step / 8)", forms.pick(&random), paymentBits: bits,
            orderBits: bits)
        payment.expectedAmount = [nil, hold.amount].pick(&random)
        return .purchase(payment)
    }

    /// The random part of this step's ids. Its range is far from those of other participants.
    private var bits: UInt128 { NodeSale.bits(1 << 43 + step) }
}
