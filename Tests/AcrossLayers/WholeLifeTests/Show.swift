import Inventory
import Primitives

/// Where an event is in its life.
enum Phase: String, CaseIterable {
    case coming, onSale, paused
    /// The sale's end time has passed.
    case over
    case ended
    /// Nothing has been released or refunded yet.
    case cancelled
    /// Everything is released, and refunds are due.
    case woundUp
    /// Some of its holds are archived.
    case archiving
    case archived
    /// Archived, and no refund is due that would keep it from being purged.
    case purgeable
    case purged

    /// Whether the event is archived or beyond, so that no purchase is open.
    var isPast: Bool {
        switch self {
        case .coming, .onSale, .paused, .over, .ended, .cancelled, .woundUp: false
        case .archiving, .archived, .purgeable, .purged: true
        }
    }
}

/// How an event is sold.
enum Setting: String, CaseIterable {
    case plain
    /// Behind a waiting room. Rows have prices of their own, which have changed since, and a buyer
    /// may have three seats.
    case strict
    /// Behind a waiting room in which all turns are over.
    case late
    /// With open offers, and with wishes that wait for rows that are taken.
    case wished
    /// With a ballot that is half done, or still to be drawn if the sale hasn't opened.
    case ballot

    var hasWishes: Bool { self == .wished || self == .ballot }

    func isPossible(in phase: Phase) -> Bool {
        switch self {
        case .plain, .strict: true
        case .late: phase == .onSale
        case .wished: ![.ended, .archiving, .purgeable].contains(phase)
        case .ballot: [.coming, .onSale, .paused, .cancelled].contains(phase)
        }
    }
}

/// An event with its holds, orders and wishes.
struct Show {
    let phase: Phase
    let setting: Setting
    let creation: CreateEvent
    /// The requests that created its holds and payments.
    var requests: [(role: Role, command: ShardCommand)] = []
    /// Waiting room tickets, by user.
    var tickets: [String: UInt128] = [:]
    var orders: [OrderMoney] = []
    var wishes: [WishID] = []

    var event: EventID { creation.event }
    var holds: [HoldSeats] {
        requests.compactMap { if case .hold(let hold) = $0.command { hold } else { nil } }
    }
    var name: String { "\(phase.rawValue) \(setting.rawValue)" }
    var refunds: [RefundView] { orders.flatMap(\.refunds) }
    var payments: [PaymentView] { orders.flatMap(\.order.payments) }

    static let allotment = "fans"
    /// The accent is a separate code point.
    static let code = "CAFE\u{301}"
    static let limit: UInt32 = 3

    init(_ phase: Phase, _ setting: Setting, number: Int) {
        self.phase = phase
        self.setting = setting
        var prices = [SectionPrice(section: "*", amount: 500)]
        if setting == .strict { prices.append(SectionPrice(section: "S-3", amount: 700)) }
        if setting.hasWishes { prices += Self.cheapRows }
        let isPast = phase.isPast && !setting.hasWishes
        creation = CreateEvent(
            event: EventID(group: Sale.group, shard: Sale.shard, bits: UInt128(number + 1)),
            owner: "hall",
            bodyHash: 2, name: "Cafe\u{301}", venue: Sale.venue,
            startsAt: isPast ? Sale.start : Sale.start + .seconds(86_400), onSaleAt: nil,
            currency: "EUR", prices: prices,
            ttl: HoldTTL(minSeconds: 1, defaultSeconds: 900, maxSeconds: 1_800),
            maxSeatsPerUser: setting == .strict ? Self.limit : nil)
    }

    /// Unused seats, from the rows after the roles' rows.
    static var spareSeats: Range<UInt32> {
        UInt32(Role.allCases.count) * Sale.seatsInRow..<Sale.rowCount * Sale.seatsInRow
    }
}

// Steps that bring an event to its phase.
extension Sale {
    mutating func change(_ show: Show, _ change: (inout AmendEvent) -> Void) {
        var command = AmendEvent(event: show.event)
        change(&command)
        apply(.amendEvent(command))
    }

    /// Records the current state of the show's orders.
    func look(at show: inout Show) {
        guard
            let known = inventory.orders(ofEvent: show.event, skipping: 0, status: nil, limit: .max)
        else { return }
        show.orders = known.orders
    }

    mutating func enter(_ show: inout Show) {
        look(at: &show)
        switch show.phase {
        case .coming: change(show) { $0.onSaleAt = .some(Self.start + .seconds(3_600)) }
        case .onSale: break
        case .paused: change(show) { $0.status = .paused }
        case .over:
            let time = now + .seconds(1)
            change(show) { $0.offSaleAt = .some(time) }
        case .ended: change(show) { $0.status = .ended }
        case .cancelled: change(show) { $0.status = .cancelled }
        case .woundUp:
            change(show) { $0.status = .cancelled }
            expire()
        case .archiving: retire(show, to: .archiving)
        case .archived:
            retire(show, to: .archived)
            // Its refund is due from now on.
            for order in show.orders where order.order.user == Role.keptToTheEnd.user {
                let refund = refundID(of: order.order.id)
                apply(.cancelOrder(CancelOrder(order: order.order.id, refund: refund)))
            }
        case .purgeable: retire(show, to: .archived)
        case .purged: retire(show, to: nil)
        }
        if show.phase != .purgeable, show.phase != .purged { look(at: &show) }
    }

    /// Ends everything that is open at an event, and archives and purges it up to a stage.
    private mutating func retire(_ show: Show, to stage: EventStage?) {
        if show.setting.hasWishes { change(show) { $0.startsAt = Self.start } }
        for payment in inventory.openPayments()
        where show.payments.contains(where: { $0.id == payment.id }) {
            if payment.provider == PaymentRow.external {
                apply(
                    .settlePayment(SettlePayment(payment: payment.id, isPaid: false, reference: ""))
                )
            } else {
                apply(.observePayment(payment.observation(.cancelled)))
            }
        }
        for hold in show.holds { apply(.releaseHold(hold.hold)) }
        for refund in show.refunds {
            apply(
                .observeRefund(ObserveRefund(refund: refund.id, reference: "r", status: .paidOut)))
        }
        while let reached = inventory.stage(of: show.event), reached != stage {
            let written = deltas.count
            defer { invariant(deltas.count > written, "\(show.name) stays \(reached)") }
            let step = RetireEvent(event: show.event, ageMinSeconds: 0, limit: 3)
            apply(reached == .archived ? .purgeEvent(step) : .archiveEvent(step))
        }
    }
}

extension PaymentDetails {
    /// The provider's report about the payment.
    func observation(
        _ status: ObservePayment.Status, amount: Int64? = nil
    ) -> ObservePayment {
        ObservePayment(
            payment: id, status: status, amount: amount ?? self.amount, currency: currency,
            reference: "ch", refund: id.refund)
    }
}

extension Sale {
    /// The refund id that a request to cancel the order would use.
    mutating func refundID(of order: OrderID) -> RefundID {
        let paid = inventory.order(order)?.payments.last { payment in
            payment.status == .succeeded && inventory.refund(payment.id.refund) == nil
        }
        return paid?.id.refund ?? RefundID(group: Sale.group, shard: Self.shard, bits: bits())
    }
}
