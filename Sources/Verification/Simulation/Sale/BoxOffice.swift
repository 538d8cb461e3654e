import Inventory
import NodeCore
import Primitives

/// A simulated seller who lets Holdfast pick seats, sets seats aside for a presale, adds seats to
/// holds, exchanges paid seats and transfers orders. It asks any node, and doesn't wait for
/// answers.
struct BoxOffice: Participant {
    let interval = Milliseconds(50)
    private static let salesMax = 3
    static let allotments = ["fans", "press"]
    static let code = "F4N"

    private var random: PRNG
    private var inbox = Inbox()
    private var step = 0
    private var usher: Usher?

    init(_ random: PRNG, _ usher: Usher?) {
        self.random = random
        self.usher = usher
    }

    mutating func act(_ cluster: inout NodeCluster, _ sales: ArraySlice<NodeSale>) {
        inbox.collect(from: cluster)
        let (holds, orders) = (inbox.holds, inbox.orders)
        if let scan = usher?.scan(oneOf: orders, at: NodeCluster.epoch) { submit(scan, &cluster) }
        let sale = sales.suffix(Self.salesMax).pick(&random)
        step += 1
        switch (random.next(below: 16), holds.last, orders.suffix(4).last) {
        case (0, _, _): submit(Self.changeOfAllotment(at: sale, &random), &cluster)
        case (1, _, _):
            let target = random.next(below: 3) == 0 ? SetBlocked.Target.available : .blocked
            submit(
                .setBlocked(
                    event: sale.event, seats: seats(), target: target,
                    allotment: target == .blocked ? Self.allotments.pick(&random) : nil), &cluster)
        case (2...6, let hold?, _): pay(hold, &cluster)
        case (7, let hold?, _):
            let growth = HoldAmendment(
                hold: hold.id, extendSeconds: nil, releaseSeats: [], addSeats: seats(),
                seatsMax: 6, key: nil)
            submit(.amendHold(growth), &cluster)
        case (8...9, _, let order?) where !order.seats.isEmpty: exchange(order, &cluster)
        case (10, _, let order?):
            submit(.giveOrder(GiveOrder(order: order.id, user: "w\(step % 5)")), &cluster)
        case (11, _, let order?):
            submit(.cancelOrder(order.id, refundBits: bits), &cluster)
        default: hold(sale, options(), &cluster)
        }
    }

    private mutating func seats() -> [String] {
        let first = random.next(in: 0...(NodeSale.seatCount - 3))
        return (first..<first + random.next(in: 1...3)).map(NodeSale.seat)
    }

    private mutating func options() -> NewHoldOptions {
        var options = NewHoldOptions()
        options.pick = SeatPick(
            quantity: UInt32(random.next(in: 1...4)), isTogether: random.next(below: 4) > 0)
        if random.next(below: 3) == 0 {
            options.allotment = AllotmentKey(
                name: Self.allotments.pick(&random),
                code: random.next(below: 3) == 0 ? nil : Self.code)
        }
        return options
    }

    /// Exchanges some of an order's seats for other seats at any price. Occasionally the new seats
    /// are for another user, which this seller isn't allowed to request.
    private mutating func exchange(_ order: OrderView, _ cluster: inout NodeCluster) {
        var options = options()
        let seats = order.seats.prefix(random.next(in: 1...3))
        options.exchange = (order.id, seats.map { NodeSale.seat(Int($0.rawValue)) })
        hold(
            NodeSale(order.event.content.event.event), options, &cluster,
            by: random.next(below: 8) == 0 ? nil : order.user)
    }

    private mutating func hold(
        _ sale: NodeSale, _ options: NewHoldOptions, _ cluster: inout NodeCluster,
        by user: String? = nil
    ) {
        let annotations = options.pick?.quantity == 4 ? Annotations(reference: "for four") : nil
        submit(
            .hold(
                NewHold(
                    event: sale.event, user: user ?? "w\(step % 5)", key: "w\(step)",
                    seats: [], ttlSeconds: 1, options: options, annotations: annotations,
                    holdBits: bits)), &cluster)
    }

    private mutating func pay(_ hold: HoldView, _ cluster: inout NodeCluster) {
        let form: PurchaseForm =
            random.next(below: 3) == 0 && hold.amount > 0
            ? .paid(method: "cash", reference: "w", amount: hold.amount, currency: "EUR")
            : .token(hold.amount > 0 ? "tok_visa" : "")
        submit(
            .purchase(
                NewPayment(
                    hold: hold.id, key: "w\(step)", form, paymentBits: bits, orderBits: bits)),
            &cluster)
    }

    /// The random part of this step's ids. Its range is far from those of other participants.
    private var bits: UInt128 { NodeSale.bits(1 << 41 + step) }

    private mutating func submit(_ operation: WriteOperation, _ cluster: inout NodeCluster) {
        inbox.expect(cluster.submit(operation, by: &random))
    }
}

extension BoxOffice {
    /// Returns a request that changes the access code or the opening hours of an allotment (seats
    /// that are set aside under a name).
    static func changeOfAllotment(at sale: NodeSale, _ random: inout PRNG) -> WriteOperation {
        var terms = SetAllotment(event: sale.event, name: allotments.pick(&random))
        terms.code = random.next(below: 2) == 0 ? .some(code) : nil
        // Time zero is long past, so the allotment is open at once.
        if random.next(below: 4) == 0 { terms.opensAt = .some(.zero) }
        // In one event of eight, closes this allotment at a time long past, which puts its seats on
        // general sale.
        if terms.name == allotments.last, terms.opensAt == nil, sale.event.bits % 8 == 0 {
            terms.closesAt = WallTime(1)
            terms.afterClosing = .public
        }
        return .setAllotment(terms)
    }
}

/// A simulated usher at the door, who scans the box office's tickets, including cancelled ones.
/// Some scans are repeated, and some are reported late.
struct Usher {
    private var random: PRNG

    init(_ random: PRNG) { self.random = random }

    mutating func scan(oneOf orders: [OrderView], at time: WallTime) -> WriteOperation? {
        let sold = orders.filter { !$0.tickets.isEmpty }
        guard !sold.isEmpty else { return nil }
        let order = sold.pick(&random)
        let event = order.event.content.event.event
        let code = order.tickets.pick(&random).code.text
        if random.next(below: 5) == 0 {
            return .feature(.door(.letOut(LetOut(event: event, code: code))))
        }
        let scan = Scan(
            code: code, gate: "gate", id: "\(random.next(below: 12))",
            at: random.next(below: 3) == 0 ? time : nil)
        return .feature(.door(.admit(AdmitGuests(event: event, scans: [scan]))))
    }
}

extension DoorOutcome {
    var fingerprint: UInt64 {
        guard case .verdict(let verdict) = self else { return AnswerKind.done.fingerprint }
        var hash = AnswerKind.ticket.hash
        switch verdict {
        case .admitted(_, let checkIn, _, _): hash.combine("admitted \(checkIn.at.rawValue)")
        case .alreadyAdmitted(_, let checkIn): hash.combine("refused \(checkIn.at.rawValue)")
        case .cancelled: hash.combine("cancelled")
        case .unknown: break
        }
        return hash.value
    }
}
