import HTTPProtocol
import Inventory
import NodeCore
import Primitives
import PaymentProtocol

extension NamedSchema {
    static let order = ResponseBody<OrderView>("Order") { order, fields in
        fields.include(order, .purchasedOrder)
        // Optional, because this schema also describes the answer to a purchase.
        fields.when(true) { $0.list("payments", order?.shownPayments, .payment) }
        fields.when(fields.isForSeller && order?.history != nil) {
            $0.include(order, .orderHistory)
        }
    }

    /// The answer to a purchase has only the deciding payment.
    static let purchasedOrder = ResponseBody<OrderView> { order, fields in
        let (content, successor) = (order?.event.content, order?.successor)
        let payment = order?.decidingPayment
        fields.always("order_id", order?.id)
        fields.always("number", (order?.id).map { OrderNumber($0).text })
        fields.always("hold_id", order?.hold)
        fields.always("event_id", content?.event.event)
        fields.always("user_id", order?.user)
        fields.custom(PricedSeats.fields) { order?.appendSeats(to: &$0) }
        fields.list("tickets", order?.namedTickets, .seatTicket)
        fields.always("status", order?.status.word, as: .oneOf(OrderStatus.all.map(\.word)))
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
        let showsSuccessor = fields.isForSeller || successor?.isShownToBuyer == true
        fields.maybe("moved_to", showsSuccessor ? successor?.order : nil)
        fields.when(order?.isReplaced) {
            $0.always("reason", "exchanged", as: .oneOf(["exchanged"]))
        }
        // Orders that cost nothing have no payment.
        fields.when(payment != nil) {
            $0.nullable("payment", payment?.isMoney == true ? payment : nil, .briefPayment)
        }
    }

    static let payment = ResponseBody<PaymentView>("Payment") { payment, fields in
        let payment = payment ?? .blank
        // Sellers use the reference to find the charge at the provider.
        fields.payment(payment, showsAnyReference: fields.isForSeller)
        fields.maybe("amount", payment.amount)
        fields.maybe("created_at", payment.createdAt)
        fields.maybe("reason", payment.reason, as: .oneOf(DeclineCause.self))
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
        let showsReference = showsAnyReference || payment.provider == PaymentRow.external
        always("payment_id", payment.id)
        always("provider", payment.provider)
        always("status", payment.status.word, as: .oneOf(PaymentStatus.all.map(\.word)))
        maybe("method", payment.method.nilIfEmpty)
        ifTrue("reservation", payment.isPayLater)
        maybe("reference", showsReference ? payment.reference.nilIfEmpty : nil)
    }

    mutating func disputes(_ disputes: [Dispute]?) {
        when(isForSeller && disputes?.isEmpty == false) { $0.list("disputes", disputes, .dispute) }
    }
}

extension OrderView {
    fileprivate func appendSeats(to bytes: inout [UInt8]) {
        seats.withUnsafeBufferPointer {
            PricedSeats(
                seats: $0, event: event.content, hold: holdNumber, own: terms?.fares ?? [],
                rebates: terms?.rebates ?? []
            ).appendFields(to: &bytes)
        }
    }

    fileprivate var namedTickets: [(seat: SeatName, code: TicketCode)] {
        validSeats.map { (SeatName(seat: $0, layout: event.content.layout), code(of: $0)) }
    }

    /// Usually all payments are shown, and then they aren't copied.
    fileprivate var shownPayments: [PaymentView] {
        let all = formerPayments.isEmpty ? payments : formerPayments + payments
        return all.allSatisfy(\.isMoney) ? all : all.filter(\.isMoney)
    }

    fileprivate var isReplaced: Bool { successor != nil && status == .cancelled && seats.isEmpty }

    /// The payment that paid for the order, or otherwise the last one.
    fileprivate var decidingPayment: PaymentView? {
        let paid = { (payment: PaymentView) in payment.status == .succeeded && !payment.isSurplus }
        return formerPayments.first(where: paid) ?? payments.first(where: paid) ?? payments.last
    }
}

extension PaymentView {
    fileprivate static let blank = PaymentView(
        id: .blank, provider: "", status: .pending, amount: 0, createdAt: .zero)

    /// Why the payment was declined.
    var reason: String? { status == .declined ? cause.rawValue : nil }

    /// The last dispute or the reason as one word, for a table.
    var remark: String { disputes.last.map { "dispute_\($0.status.rawValue)" } ?? reason ?? "" }

    /// Whether there was anything to pay, and no other event's payment has the money.
    var isMoney: Bool { !provider.isEmpty && provider != PaymentRow.moved }
}

extension OrderStatus {
    static let all: [OrderStatus] = [.pending, .confirmed, .failed, .cancelled]

    var word: String {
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

    var word: String {
        switch self {
        case .pending: "pending"
        case .cancelling: "cancelling"
        case .succeeded: "succeeded"
        case .declined: "declined"
        case .cancelled: "cancelled"
        }
    }
}
