import Inventory
import NodeCore
import Primitives

/// Simulates everybody who uses the waiting rooms of a few events. Buyers join, get a place, and
/// may hold seats during their turn. Here they also try before and after their turn, buy, and join
/// again. They send requests to any node, and never wait for one another.
///
/// An operator opens, pauses and closes waiting rooms and whole sales. The operator also submits
/// the beacon value, a public random number that a draw of the first places waits for.
struct Crowd: Participant {
    let interval = Milliseconds(40)
    private static let salesMax = 3
    private static let users = 12

    private struct Place {
        var sale: NodeSale
        var user: Int
        var ticket: TicketID
    }

    private enum Awaited {
        case ticket(NodeSale, user: Int)
        case hold
    }

    private var random: PRNG
    private var awaited: [(request: RequestID, what: Awaited)] = []
    private var places: [Place] = []
    private var recentHolds: [HoldID] = []
    private var step = 0

    init(_ random: PRNG) { self.random = random }

    mutating func act(_ cluster: inout NodeCluster, _ sales: ArraySlice<NodeSale>) {
        handleAnswers(&cluster)
        let sale = sales.suffix(Self.salesMax).pick(&random)
        step += 1
        switch random.next(below: 20) {
        case 0: submit(.setQueue(settings(of: sale)), nil, &cluster)
        // The run needs the first event until the end.
        case 18...19 where sale.event != sales.first?.event:
            var change = AmendEvent(event: sale.event)
            change.status = [.paused, .onSale, .onSale].pick(&random)
            submit(.amendEvent(change), nil, &cluster)
        // Submits the beacon value.
        case 16:
            let value = SetQueue(event: sale.event, state: nil, secret: .zero, beaconValue: value)
            submit(.setQueue(value), nil, &cluster)
        case 17: grow(&cluster)
        case 1...7: join(sale, &cluster)
        default:
            guard !places.isEmpty else { return join(sale, &cluster) }
            hold(places.suffix(2 * Self.users).pick(&random), &cluster)
        }
    }

    private mutating func settings(of sale: NodeSale) -> SetQueue {
        let state = [QueueState.open, .open, .open, .paused, .off].pick(&random)
        return SetQueue(
            event: sale.event, state: state, ratePerSecond: [1, 5, 50].pick(&random),
            activeMax: [0, 1, 2, 4].pick(&random), sessionSeconds: [1, 2, 30].pick(&random),
            // This is refused if people have already joined.
            hasDraw: random.next(below: 2) == 0 ? nil : true,
            secret: value,
            beacon: random.next(below: 4) == 0 ? DrawBeacon(chain: "dice", round: 1) : nil,
            // Every fourth request sets this, always to the same value for one event. `QueueAudit`
            // sees only the state after each log entry, and would miss a change that the same entry
            // undoes.
            allowsRejoin: step % 4 == 0 ? sale.event.bits % 4 != 0 : nil)
    }

    /// A pseudo-random value for a draw's secret or beacon.
    private var value: Digest256 { Digest256(high: bits, low: ~bits) }

    /// Tries to add a seat to a hold, whether or not the buyer's turn is over.
    private mutating func grow(_ cluster: inout NodeCluster) {
        guard let recentHold = recentHolds.last else { return }
        let seat = NodeSale.seat(random.next(in: 0...(NodeSale.seatCount - 1)))
        let growth = HoldAmendment(
            hold: recentHold, extendSeconds: nil, releaseSeats: [], addSeats: [seat], seatsMax: 6,
            key: nil)
        submit(.amendHold(growth), nil, &cluster)
    }

    private mutating func join(_ sale: NodeSale, _ cluster: inout NodeCluster) {
        let user = random.next(in: 0...(Self.users - 1))
        let join = JoinQueue(event: sale.event, user: "v\(user)", ticketBits: bits)
        submit(.joinQueue(join), .ticket(sale, user: user), &cluster)
    }

    /// Asks for a seat. Some buyers use another user's ticket, or no ticket.
    private mutating func hold(_ place: Place, _ cluster: inout NodeCluster) {
        let user = random.next(below: 8) == 0 ? place.user + 1 : place.user
        let seat = random.next(in: 0...(NodeSale.seatCount - 1))
        let hold = place.sale.hold(
            [seat], user: "v\(user)", key: "v\(step)", ttlSeconds: 1,
            ticket: random.next(below: 8) == 0 ? nil : place.ticket, number: number)
        submit(hold, .hold, &cluster)
    }

    /// The source of this step's ids. Its range is far from those of other participants.
    private var number: Int { 1 << 40 + step }
    private var bits: UInt128 { NodeSale.bits(number) }

    private mutating func submit(
        _ operation: WriteOperation, _ what: Awaited?, _ cluster: inout NodeCluster
    ) {
        let request = cluster.submit(operation, by: &random)
        if let what { awaited.append((request, what)) }
    }

    /// Handles the answers that have arrived. Most buyers who get seats pay immediately.
    private mutating func handleAnswers(_ cluster: inout NodeCluster) {
        let requests = awaited
        awaited = []
        for (request, what) in requests {
            switch (what, cluster.replies[request]?.answer) {
            case (_, nil): awaited.append((request, what))
            case (
                .ticket(let sale, let user), .outcome(.feature(.waitingRoom(.ticket(let view, _))))?
            ):
                places.append(Place(sale: sale, user: user, ticket: view.ticket))
            case (.hold, .outcome(.hold(let hold, .first))?):
                step += 1
                recentHolds = recentHolds.suffix(3) + [hold.id]
                if random.next(below: 4) == 0 { break }
                let payment = NewPayment(
                    hold: hold.id, key: "v\(step)", .token("tok_visa"), paymentBits: bits,
                    orderBits: bits)
                submit(.purchase(payment), nil, &cluster)
            case (_, _?): break
            }
        }
        // A request to a node that has stopped is never answered, so drop the oldest requests.
        awaited.removeFirst(max(0, awaited.count - 64))
    }
}
