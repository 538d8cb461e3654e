import HTTPProtocol
import Inventory
import NodeCore
import PaymentProtocol
import Primitives

// The JSON response for an order and its payments. An order is the purchase of one hold, and a
// payment is one attempt to pay for it.

extension NamedSchema {
    static let order = ResponseBody<OrderView>("Order") { order, fields in
        fields.include(order, .purchasedOrder)
        // `when(true)` always writes the field, but makes it optional in the schema, because that
        // schema also describes the response to a purchase, which lacks it.
        fields.when(true) { $0.list("payments", order?.shownPayments, .payment) }
        fields.when(fields.isForSeller && order?.history != nil) {
            $0.include(order, .orderHistory)
        }
    }

    /// The response to a purchase. Instead of all payments, it has only `decidingPayment`.
    static let purchasedOrder = ResponseBody<OrderView> { order, fields in
        let content = order?.event.content
        let successor = order?.successor
        let payment = order?.decidingPayment
        fields.always("order_id", order?.id)
        fields.always("number", (order?.id).map { OrderNumber($0).text })
        fields.always("hold_id", order?.hold)
        fields.always("event_id", content?.event.event)
        fields.always("user_id", order?.user)
        fields.custom(PricedSeats.fields) { order?.appendSeats(to: &$0) }
        fields.list("tickets", order?.namedTickets, .seatTicket)
        fields.always("status", order?.status.apiName, as: .oneOf(OrderStatus.all.map(\.apiName)))
        fields.always("amount", order?.amount)
        fields.always("currency", content?.event.currency, as: .currency)
        fields.always("refunded", order?.refunded)
        fields.always("refund_owed", order?.refundOwed)
        fields.when(order?.openRefunds.isEmpty == false) {
            $0.list("open_refunds", order?.openRefunds, .openRefund)
        }
        fields.nullable("confirmed_at", order?.confirmedAt)
        fields.ifTrue("disputed", order?.isDisputed)
        fields.ifTrue("dispute_lost", order?.hasLostDispute)
        fields.when(order?.terms != nil) { $0.terms(order?.terms, content?.layout) }
        // The successor is the order that got these seats in a reissue or an exchange.
        let showsSuccessor = fields.isForSeller || successor?.isShownToBuyer == true
        fields.optional("moved_to", showsSuccessor ? successor?.order : nil)
        fields.when(order?.isReplaced) {
            $0.always("reason", "exchanged", as: .oneOf(["exchanged"]))
        }
        // Orders that cost nothing have no payment.
        fields.when(payment != nil) {
            $0.nullable("payment", payment?.involvesMoney == true ? payment : nil, .briefPayment)
        }
    }

    static let payment = ResponseBody<PaymentView>("Payment") { payment, fields in
        // `payment` is nil only while the schema is collected, and any payment will do for that.
        let payment = payment ?? .blank
        // Sellers use the reference to find the charge at the provider.
        fields.payment(payment, showsAnyReference: fields.isForSeller)
        fields.optional("amount", payment.amount)
        fields.optional("created_at", payment.createdAt)
        fields.optional("reason", payment.reason, as: .oneOf(DeclineCause.self))
        fields.disputes(payment.disputes)
    }

    private static let briefPayment = ResponseBody<PaymentView>(payment.name) { payment, fields in
        fields.payment(payment ?? .blank, showsAnyReference: false)
    }

    static let dispute = ResponseBody<Dispute>("Dispute") { dispute, fields in
        fields.always("reference", dispute?.reference)
        fields.always("status", dispute?.status.rawValue, as: .oneOf(Dispute.Status.self))
        fields.always("amount", dispute?.amount)
    }
}

extension BodyWriter {
    fileprivate mutating func payment(_ payment: PaymentView, showsAnyReference: Bool) {
        // If a seller took the money (`external`), buyers see the reference too.
        let showsReference = showsAnyReference || payment.provider == PaymentRow.external
        always("payment_id", payment.id)
        always("provider", payment.provider)
        always("status", payment.status.apiName, as: .oneOf(PaymentStatus.all.map(\.apiName)))
        optional("method", payment.method.nilIfEmpty)
        ifTrue("reservation", payment.isPayLater)
        optional("reference", showsReference ? payment.reference.nilIfEmpty : nil)
    }

    mutating func disputes(_ disputes: [Dispute]?) {
        when(isForSeller && disputes?.isEmpty == false) { $0.list("disputes", disputes, .dispute) }
    }
}

extension OrderView {
    fileprivate func appendSeats(to bytes: inout [UInt8]) {
        seats.withUnsafeBufferPointer {
            PricedSeats(
                seats: $0, event: event.content, hold: holdNumber, ownFares: terms?.fares ?? [],
                rebates: terms?.rebates ?? [], firstHold: terms?.firstHold
            ).appendFields(to: &bytes)
        }
    }

    fileprivate var namedTickets: [(seat: SeatName, code: TicketCode)] {
        validSeats.map { (SeatName(seat: $0, layout: event.content.layout), code(of: $0)) }
    }

    /// The payments that involve money. Usually all do, and then the array isn't copied.
    fileprivate var shownPayments: [PaymentView] {
        // A reissued order also shows `formerPayments`, those of the order that was paid for.
        let all = formerPayments.isEmpty ? payments : formerPayments + payments
        return all.allSatisfy(\.involvesMoney) ? all : all.filter(\.involvesMoney)
    }

    /// Whether a reissue or an exchange has moved all seats to another order.
    fileprivate var isReplaced: Bool { successor != nil && status == .cancelled && seats.isEmpty }

    /// The payment that paid for the order, or otherwise the open or the last one.
    var decidingPayment: PaymentView? {
        // A surplus payment succeeded but didn't buy the order, for example because the order was
        // already paid. It is refunded.
        let paid = { (payment: PaymentView) in payment.status == .succeeded && !payment.isSurplus }
        return formerPayments.first(where: paid) ?? payments.first(where: paid)
            ?? payments.last { $0.status.isOpen } ?? payments.last
    }
}

extension PaymentView {
    fileprivate static let blank = PaymentView(
        id: .blank, provider: "", status: .pending, amount: 0, createdAt: .zero)

    /// Why the payment was declined.
    var reason: String? { status == .declined ? cause.rawValue : nil }

    /// The last dispute or the reason as one word, for a table.
    var remark: String { disputes.last.map { "dispute_\($0.status.rawValue)" } ?? reason ?? "" }

    /// Whether the payment involves money. It doesn't if the order was free, or if the money stays
    /// with another event's payment after an exchange.
    var involvesMoney: Bool { !provider.isEmpty && provider != PaymentRow.moved }
}

extension OrderStatus {
    static let all: [OrderStatus] = [.pending, .confirmed, .failed, .cancelled]

    var apiName: String {
        switch self {
        case .pending: "pending"
        case .confirmed: "confirmed"
        case .failed: "failed"
        case .cancelled: "cancelled"
        }
    }
}

extension PaymentStatus {
    fileprivate static let all: [Self] = [.pending, .cancelling, .succeeded, .declined, .cancelled]

    var apiName: String {
        switch self {
        case .pending: "pending"
        case .cancelling: "cancelling"
        case .succeeded: "succeeded"
        case .declined: "declined"
        case .cancelled: "cancelled"
        }
    }
}

extension NamedSchema {
    /// The fields that sellers get with `GET /orders/{id}?expand=history`.
    static let orderHistory = ResponseBody<OrderView> { order, fields in
        let history = order?.history
        let layout = order?.event.content.layout
        fields.list("removals", history?.removals.map { ($0, layout) }, .seatRemoval)
        fields.list("refunds", history?.refunds, .orderRefund)
        fields.list("payouts", history?.payouts, .refundMovement)
        fields.optional("seller", history?.seller.map { Owner($0).name })
        fields.always("own_sale", history?.isOwnSale)
        fields.always("admitted_seat_ids", SeatNames(history?.admitted, layout))
    }

    static let seatRemoval = ResponseBody<(OrderHistory.Removal, Layout?)>("SeatRemoval") {
        subject, fields in
        let removal = subject?.0
        fields.always("at", removal?.at)
        fields.always("seat_ids", SeatNames(removal?.seats, subject?.1))
        fields.optional("moved_to", removal?.movedTo)
    }

    static let orderRefund = ResponseBody<OrderHistory.Refund>("OrderRefund") { refund, fields in
        fields.always("refund_id", refund?.id)
        fields.always("at", refund?.at)
        fields.always("amount", refund?.amount)
        fields.always("reason", refund?.reason)
        fields.optional("open", refund?.open, .openRefund)
        fields.optional("creditor", refund?.creditor, .creditor)
        fields.ifTrue("renewed", refund?.isRenewal)
        fields.list("movements", refund?.movements, .refundMovement)
    }

    static let refundMovement = ResponseBody<Movement>("RefundMovement") { movement, fields in
        fields.always("at", movement?.at)
        fields.always("type", movement?.kind.rawValue, as: .oneOf(Movement.Kind.self))
        fields.always("amount", movement?.amount, as: .integer())
        // Always written, but optional in the schema, so generated clients accept its absence.
        fields.when(true) { $0.nullable("reference", movement?.reference.nilIfEmpty) }
    }
}
