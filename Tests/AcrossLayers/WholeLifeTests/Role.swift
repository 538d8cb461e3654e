import Inventory
import Primitives

/// The states that a buyer can be in. Each role has its own row of seats and its own user.
enum Role: String, CaseIterable {
    // These states need time to pass.
    case expired, cancelling, overdue, unpaid
    case held, grown, priced, kept, released
    case paying, invoiced, promised, declined, failed
    case booked, sold, free, parted, cancelled, repaid, unrefundable, given, disputed, keptToTheEnd
    /// The payment succeeded after somebody else got the seats.
    case tooLate
    case paidTwice
    /// Some seats were exchanged for more expensive ones, or all for a cheaper one.
    case moved, movedDown
    /// An exchange is in progress.
    case moving, movingDown, movingByCard, movingByInvoice, movingLate
    /// An exchange is in progress, but the old order has since been cancelled.
    case movingInVain
    /// The hold has lapsed, but its expiry isn't written yet.
    case lapsed

    var takesTime: Bool {
        switch self {
        case .expired, .cancelling, .overdue, .unpaid: true
        default: false
        }
    }

    var user: String { rawValue }

    func seats(_ places: [UInt32]) -> [SeatIndex] {
        let row = UInt32(Self.allCases.firstIndex(of: self) ?? 0)
        return places.map { SeatIndex(row * Sale.seatsInRow + $0) }
    }
}

extension Sale {
    /// Brings a buyer into the role's state.
    mutating func cast(_ role: Role, _ show: inout Show) {
        switch role {
        case .expired: hold(role, &show, ttl: 10)
        case .cancelling: pay(role, &show, deadline: .seconds(10))
        case .overdue: pay(role, &show, deadline: .seconds(10), .report)
        case .unpaid: pay(role, &show, deadline: .seconds(10), .free)
        case .lapsed: hold(role, &show, ttl: 10)
        case .held: hold(role, &show)
        case .grown:
            let hold = hold(role, &show)
            apply(
                .amendHold(
                    AmendHold(
                        hold: hold, extendSeconds: 5, releaseSeats: role.seats([1]),
                        addSeats: role.seats([2]), seatsMax: 10, key: "grow")))
        case .priced: hold(role, &show, amounts: [300, 400])
        case .kept:
            allot(role.seats([0, 1, 2, 3]), of: show)
            let key = AllotmentKey(name: Show.allotment, code: Show.code)
            hold(role, &show, options: HoldOptions(allotment: key))
        case .released:
            let hold = hold(role, &show)
            apply(.releaseHold(hold))
        case .paying: pay(role, &show)
        case .invoiced: pay(role, &show, .free)
        case .promised: pay(role, &show, .report)
        case .declined, .failed:
            guard let payment = pay(role, &show) else { return }
            apply(.observePayment(payment.observation(role == .failed ? .cancelled : .declined)))
        case .free: pay(role, &show, amounts: [0, 0])
        case .tooLate, .paidTwice: payLate(role, &show)
        case .sold: sell(role, &show)
        case .booked, .parted, .cancelled, .repaid, .unrefundable, .given, .disputed, .keptToTheEnd:
            order(role, &show)
        case .moved, .movedDown, .moving, .movingDown, .movingByCard, .movingByInvoice,
            .movingLate, .movingInVain:
            move(role, &show)
        }
    }

    @discardableResult
    private mutating func hold(
        _ role: Role, _ show: inout Show, _ places: [UInt32] = [0, 1], ttl: UInt32? = nil,
        amounts: [Int64]? = nil, options: HoldOptions? = nil
    ) -> HoldID {
        let hold = HoldID(group: Sale.group, shard: Self.shard, bits: bits())
        let command = ShardCommand.hold(
            HoldSeats(
                event: show.event, hold: hold, user: role.user, key: "\(places)",
                seats: role.seats(places), ttlSeconds: ttl, amounts: amounts,
                ticketBits: show.tickets[role.user], options: options))
        apply(command)
        show.requests.append((role, command))
        return hold
    }

    /// Begins a payment for a hold, or for a new one.
    @discardableResult
    private mutating func pay(
        _ role: Role, _ show: inout Show, hold known: HoldID? = nil,
        deadline: Milliseconds = .seconds(900), _ rule: DeadlineRule = .cancel,
        amounts: [Int64]? = nil, key: String = "pay"
    ) -> PaymentDetails? {
        let hold = known ?? hold(role, &show, amounts: amounts)
        let payment = PaymentID(group: Sale.group, shard: Self.shard, bits: bits())
        let command = ShardCommand.beginPayment(
            BeginPayment(
                hold: hold, key: key, token: rule == .cancel ? "tok" : "",
                provider: rule == .cancel ? "card" : PaymentRow.external, payment: payment,
                order: OrderID(group: Sale.group, shard: Self.shard, bits: bits()),
                deadline: deadline,
                deadlineRule: rule))
        apply(command)
        show.requests.append((role, command))
        return inventory.payment(payment)
    }

    private mutating func sell(_ role: Role, _ show: inout Show) {
        let hold = hold(role, &show)
        let command = ShardCommand.bookPaid(
            BookPaid(
                hold: hold, key: "till",
                payment: PaymentID(group: Sale.group, shard: Self.shard, bits: bits()),
                order: OrderID(group: Sale.group, shard: Self.shard, bits: bits()), method: "cash",
                reference: "1",
                amount: inventory.hold(hold)?.amount ?? 0, currency: "EUR"))
        apply(command)
        show.requests.append((role, command))
    }

    /// Sells two seats by card, and returns the order.
    @discardableResult
    private mutating func order(_ role: Role, _ show: inout Show) -> OrderID? {
        guard let payment = pay(role, &show) else { return nil }
        apply(.observePayment(payment.observation(.succeeded)))
        let order = payment.order
        switch role {
        case .parted:
            let refund = RefundID(group: Sale.group, shard: Self.shard, bits: bits())
            apply(
                .cancelSeats(
                    CancelSeats(order: order, seats: role.seats([0]), refund: refund)))
        case .cancelled, .repaid, .unrefundable:
            apply(.cancelOrder(CancelOrder(order: order, refund: payment.id.refund)))
            guard role != .cancelled else { break }
            let statuses = ObserveRefund.Status.self
            apply(
                .observeRefund(
                    ObserveRefund(
                        refund: payment.id.refund, reference: "r",
                        status: role == .repaid ? statuses.succeeded : statuses.failed)))
        case .given: apply(.giveOrder(GiveOrder(order: order, user: "friend")))
        case .disputed:
            let dispute = Dispute(reference: "dp", status: .open, amount: payment.amount)
            apply(.observeDispute(ObserveDispute(payment: payment.id, dispute: dispute)))
        default: break
        }
        return order
    }

    private mutating func payLate(_ role: Role, _ show: inout Show) {
        guard let payment = pay(role, &show) else { return }
        apply(.observePayment(payment.observation(role == .tooLate ? .cancelled : .declined)))
        if role == .tooLate {
            let other = HoldID(group: Sale.group, shard: Self.shard, bits: bits())
            let command = ShardCommand.hold(
                HoldSeats(
                    event: show.event, hold: other, user: "quicker", key: role.user,
                    seats: role.seats([1, 2]), ttlSeconds: nil))
            apply(command)
            show.requests.append((role, command))
        } else if let second = pay(role, &show, hold: payment.hold, key: "again") {
            apply(.observePayment(second.observation(.succeeded)))
        }
        apply(.observePayment(payment.observation(.succeeded)))
    }

    /// Exchanges one seat for two, or two for one.
    private mutating func move(_ role: Role, _ show: inout Show) {
        guard let order = order(role, &show) else { return }
        let isDown = [.movedDown, .movingDown].contains(role)
        let exchange = SeatExchange(order: order, seats: role.seats(isDown ? [0, 1] : [0]))
        let hold = hold(
            role, &show, isDown ? [2] : [2, 3], options: HoldOptions(exchange: exchange))
        switch role {
        case .moved, .movedDown, .movingByCard, .movingLate:
            guard let payment = pay(role, &show, hold: hold, key: "move"), role != .movingByCard
            else { return }
            let isLate = role == .movingLate
            apply(.observePayment(payment.observation(isLate ? .cancelled : .succeeded)))
        case .movingByInvoice, .movingInVain:
            pay(role, &show, hold: hold, .report, key: "move")
            guard role == .movingInVain else { break }
            apply(.cancelOrder(CancelOrder(order: order, refund: refundID(of: order))))
        default: break
        }
    }
}
