import CommandSupport
import HTTPProtocol
import Primitives

/// After a restore, brings back the sales that only the provider's export shows, because their
/// webhooks never came. Nothing is inferred, because such a charge says what it has bought.
///
/// For example, `pi_1` names the payment `pay_1` and the seat A-1. If the cluster has `pay_1`, the
/// charge is reported on it, as the shop would have done. If nobody knows `pay_1`, A-1 is sold
/// again with the reference `pi_1`. The shop's late report then gets 404, and moves no money.
extension Comparison {
    /// How long a show without `ends_at` lasts, as in the core's `overAt`.
    private static let usualShowLength = Milliseconds.seconds(6 * 3_600)

    /// - Returns: the ids of the charges that need no other rule.
    mutating func comparePurchases(with ordered: [OrderHistory]) -> Set<String> {
        let named = (input.charges + input.unclearCharges).filter { $0.purchase != nil }
        guard !named.isEmpty else { return [] }
        let context = PurchaseContext(named, ordered, self)
        var handled: Set<String> = []
        var seen: Set<String> = []
        for charge in named where seen.insert(charge.id).inserted {
            guard let purchase = charge.purchase else { continue }
            let references = charge.references
            if references.contains(where: { context.histories[$0] != nil }) { continue }
            if let payment = references.compactMap(books.payment).first {
                noteNewOrder(of: charge, payment)
                continue
            }
            let history = purchase.payment.flatMap { context.histories[$0] }
            let ids = [purchase.payment, history?.current?.payment?.id].compactMap(\.self)
            var payment = ids.compactMap { books.payments[$0]?.first }.first
            plant(.knownPaymentIgnored) { payment = nil }
            if let payment, let order = books.orders[payment.order] {
                report(charge, on: payment.id, of: order, context)
            } else if history != nil || !purchase.seats.isEmpty {
                book(charge, purchase, isPaymentLost: history != nil, context)
            } else {
                continue
            }
            handled.insert(charge.id)
        }
        return handled
    }

    /// Lists the buyer of an order that was booked from its charge, because they need the new link.
    private mutating func noteNewOrder(of charge: Charge, _ payment: ClusterBooks.Payment) {
        guard payment.id != charge.purchase?.payment, feed.recent.contains(payment.order),
            let new = books.orders[payment.order], new.payment?.id == payment.id,
            !new.seats.isEmpty, let lost = charge.lostOrder(in: new.event)
        else { return }
        honoured.append(
            Line(
                id: charge.id, charge: charge, order: lost, finding: .order(.soldAgain),
                newOrder: new.id))
    }

    /// The cluster decides whether the money books the seats, or came too late or twice.
    private mutating func report(
        _ charge: Charge, on payment: String, of order: OrderState, _ context: PurchaseContext
    ) {
        // The shop reports this money when it arrives.
        guard charge.hasArrived else { return }
        let checkout = context.checkouts.checkout(of: charge, in: order.event)
        let step = Step.reportCharge(payment: payment, charge, checkout)
        var line = Line(id: charge.reference, charge: charge, order: order, step: step)
        line.waits = unsettledFamilies.contains(family(of: order.id))
        if charge.currency.code != order.currency.code {
            line.replaceStep(by: .charge(.chargeNotBooked(.otherCurrency)))
        }
        add(blocking: line)
    }

    private mutating func book(
        _ charge: Charge, _ purchase: Charge.Purchase, isPaymentLost: Bool,
        _ context: PurchaseContext
    ) {
        let id = event(purchase.event)
        let checkout = context.checkouts.checkout(of: charge, in: id)
        var line = Line(id: charge.reference, charge: charge)
        guard let event = books.events[id],
            let order = charge.lostOrder(in: id, method: checkout.method)
        else {
            line.finding = .charge(.chargeNotBooked(isPaymentLost ? .paymentLost : .unknownEvent))
            return lines.append(line)
        }
        let booking = Booking(
            order: order, former: nil, reference: charge.reference, seller: checkout.seller,
            isFromCharge: true)
        line.order = order
        line.step = .honour(booking, isKept: input.allotment != nil)
        if books.lock.isHeld { line.seller = checkout.seller }
        let obstacle =
            isPaymentLost
            ? .paymentLost
            : charge.obstacle(in: event) ?? obstacle(in: event) ?? context.obstacle(charge, in: id)
        if let obstacle {
            let isOwed = charge.refunded < charge.amount
            let owner = order.seats.lazy.compactMap { [books] in books.owner(of: $0, in: id) }.first
            line.replaceStep(by: .charge(.chargeNotBooked(obstacle, owner: isOwed ? owner : nil)))
        }
        lines.append(line)
        bookings.append(booking)
        plant(.unbookedSeatsOnSale) { if obstacle != nil { bookings.removeLast() } }
    }

    /// Whether an order has a seat that an unbooked charge has paid for. If that order ends, as an
    /// open checkout soon does, the seat goes back to the public. So the sale must stay paused.
    func hasContestedSeat(_ event: String) -> Bool {
        var isContested = lines.contains {
            guard case .charge(.chargeNotBooked(_, let owner?))? = $0.finding else { return false }
            return owner.event == event
        }
        plant(.contestedSaleResumed) { isContested = false }
        return isContested
    }

    /// The id of this event, or of the one that was created in its place.
    fileprivate func event(_ id: String?) -> String {
        id.map { books.replacements[$0] ?? $0 } ?? ""
    }

    /// Judges the event as it would be without the restore, which has paused every sale. A show is
    /// postponed, and so never over, if a person has paused it before its start.
    private func obstacle(in restored: EventState) -> Obstacle? {
        let record = lostRecord(of: restored.id)
        let event = record?.state ?? restored
        if [restored.status, event.status].contains(.cancelled) { return .cancelled }
        let logged = books.log(of: restored.id).last {
            $0.status != nil && $0.keyName != RepairLock.opener.name
        }
        let status = record?.state.status ?? logged?.status
        let changedAt = record?.stamp.at ?? logged?.at ?? .unknown
        if status == .paused, changedAt < event.startsAt { return nil }
        let end =
            JSONValue.object(event.settings).time("ends_at")
            ?? event.startsAt.wallTime.map { $0 + Self.usualShowLength }
        // The cluster's clock may be ahead of this machine's.
        var now = max(input.now, max(feed.restoredAt, input.shop.endsAt).wallTime ?? .zero)
        plant(.pastShowBooked) { now = .zero }
        return end.map { $0 <= now } == true ? .over : nil
    }
}

/// Why a charge that names its seats isn't booked. The text completes "because".
enum Obstacle: String {
    case paymentLost = "the changes have its payment, but the cluster has no order for that"
    case unknownEvent = "the cluster doesn't have its event"
    case noUser = "it has no user_id"
    case notArrived = "its money hasn't arrived"
    case disputed = "it is or was disputed"
    case refunded = "money was refunded"
    case otherCurrency = "its currency isn't the event's"
    case cancelled = "the show is cancelled"
    case over = "the show is over"
    case seatsTaken = "another order has one of its seats"
    case namedTwice = "another charge names one of its seats"
}

extension Charge {
    /// A second charge has the first one's payment id, so only these ids identify a charge.
    fileprivate var references: [String] { names.filter { $0 != purchase?.payment } + [id] }

    fileprivate var hasArrived: Bool {
        unknownStatuses.isEmpty && purchase?.isUnderWay == false && amount > 0
    }

    fileprivate func obstacle(in event: EventState) -> Obstacle? {
        var obstacles: [(applies: Bool, Obstacle)] = [
            (!hasArrived, .notArrived), (purchase?.isDisputed == true, .disputed),
            (refunded > 0, .refunded), (currency.code != event.currency, .otherCurrency),
            (purchase?.user == nil, .noUser),
        ]
        plant(.refundedChargeBooked) { obstacles.removeAll { $0.1 == .refunded } }
        return obstacles.first(where: \.applies)?.1
    }

    /// The order that the charge describes, under the charge's id.
    fileprivate func lostOrder(in event: String, method: String = "") -> OrderState? {
        try? OrderState(
            .fields([
                "order_id": .string(id), "event_id": .string(event), "status": .string("confirmed"),
                "user_id": .string(purchase?.user ?? ""), "seat_ids": .texts(purchase?.seats ?? []),
                "amount": .integer(amount), "currency": .string(currency.code),
                "payment": .fields(["method": .string(method)]),
            ]))
    }
}

/// What the rules for purchases look up. It is built once for each comparison.
private struct PurchaseContext {
    let checkouts: Checkouts
    /// The shop's records of orders, by the ids and references of their payments.
    private(set) var histories: [String: OrderHistory] = [:]
    /// The seats that an order has or a lost order needs, each as `[event, seat]`.
    private var takenSeats: Set<[String]>
    private var chargesBySeat: [[String]: [Charge]] = [:]

    init(_ named: [Charge], _ ordered: [OrderHistory], _ comparison: Comparison) {
        checkouts = Checkouts(comparison)
        takenSeats = Set(comparison.books.owners.keys)
        let lost = ordered.filter(comparison.isLost).map(\.last.order)
        for order in lost + comparison.bookings.map(\.order) {
            takenSeats.formUnion(order.seats.map { [comparison.event(order.event), $0] })
        }
        for history in ordered.reversed() {
            let orders = history.record.snapshots.map(\.order)
            for payment in orders.flatMap(\.payments) + orders.compactMap(\.payment) {
                histories[payment.id] = history
                histories[payment.reference ?? payment.id] = history
            }
        }
        // A charge that has an order is no rival, because that order may have been cancelled since.
        for charge in named
        where !charge.references.contains(where: {
            histories[$0] != nil || comparison.books.payment($0) != nil
        }) {
            for seat in charge.purchase?.seats ?? [] {
                let key = [comparison.event(charge.purchase?.event), seat]
                chargesBySeat[key, default: []].append(charge)
            }
        }
    }

    func obstacle(_ charge: Charge, in event: String) -> Obstacle? {
        let seats = (charge.purchase?.seats ?? []).map { [event, $0] }
        if seats.contains(where: takenSeats.contains) { return .seatsTaken }
        // Exports that were joined may have a charge twice. If the rows differ, one is outdated.
        var rivals = seats.flatMap { chargesBySeat[$0] ?? [] }
            .filter { $0.purchase != charge.purchase || $0.net != charge.net }
        plant(.firstOfTwoChargesBooked) { rivals = [] }
        return rivals.isEmpty ? nil : .namedTwice
    }
}
