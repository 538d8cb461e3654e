import CommandSupport
import HTTPProtocol

/// One API call that repeats something that a restore has lost. `holdfast order compare` prints its
/// `text` as advice, and with `--apply` sends its `request`. An `OrderState` in a case is the
/// cluster's order as it is before the step.
enum Step {
    case cancel(OrderState, seats: [String], refund: Int64?)
    /// Gives money back, once the steps before this one have brought the order to that stage.
    case refund(OrderState, Int64, at: OrderStage, payment: String?)
    case give(OrderState, to: Holder)
    case annotate(OrderState, [JSONValue.Member])
    case eraseHolder(OrderState)
    case reissue(OrderState, to: Holder, Seller?)
    case changeReservation(OrderState, [JSONValue.Member])
    case recordPayment(OrderState, as: OrderState, Seller?)
    case release(OrderState)
    /// Sells a lost order again. `isKept` says whether its seats are set aside meanwhile.
    case honour(Booking, isKept: Bool)
    /// Marks the refund with this id as paid, so that nobody pays it again.
    case confirmRefund(String, Payout)
    case recordDispute(OrderState, payment: String, Dispute)
    case recordSellersDispute(payment: String, Dispute)
    case recordUnusedMoney(payment: String, OrderState.Payment, Seller?)
    /// Reports a charge on the payment that it names, as its shop would have done.
    case reportCharge(payment: String, Charge, Checkout)
    /// Reports a payout of the refund with this id.
    case reportPayout(String, Payout.Status, reference: String, Seller?)
    case changeEvent(String, [JSONValue.Member])
    case changeVenue(String, [JSONValue.Member])
    case block(String, [String], SeatUse)
    case eraseUser(String)
    case withdrawWish(String, event: String, wasTaken: Bool)
    case revokeKey(String)

    /// If a step takes several requests, this is the one that has its effect.
    struct Request: Hashable {
        let method: HTTPMethod
        /// The parts of the path, without percent-encoding.
        let segments: [String]
        let body: JSONValue
        /// The idempotency key. Version 0.5.0 has sent the same keys, and may have begun this
        /// repair, so they must never change.
        let key: String?
        /// The API key in whose name the repair's key makes the request.
        let seller: Seller?

        var path: String { segments.map { "/" + percentEncoded($0) }.joined() }
    }

    /// The most seats that one request can block.
    static let blockedSeatsMax = 1_000

    var request: Request {
        switch self {
        case .cancel(let order, _, _): make(.post, ["orders", order.id, "cancel"])
        case .refund(let order, _, let stage, _):
            make(.post, ["orders", order.id, "refunds"], key: stage.refundKey)
        case .give(let order, _), .annotate(let order, _), .eraseHolder(let order):
            make(.patch, ["orders", order.id])
        case .reissue(let order, _, let seller):
            make(.post, ["orders", order.id, "reissue"], key: order.id, as: seller)
        case .changeReservation(let order, _): make(.patch, ["reservations", order.hold])
        case .recordPayment(let order, _, let seller):
            make(.post, ["payments", order.payment?.id ?? ""], as: seller)
        case .release(let order): make(.delete, ["reservations", order.hold])
        case .honour(let booking, _):
            make(.post, ["events", booking.order.event, "reservations"], as: booking.seller)
        case .confirmRefund(let id, let payout):
            make(.post, ["payments", id, payout.route], as: payout.seller)
        case .reportPayout(let id, _, _, let seller):
            make(.post, ["payments", id, "payout"], as: seller)
        case .recordUnusedMoney(let id, _, let seller): make(.post, ["payments", id], as: seller)
        case .reportCharge(let id, _, let shop): make(.post, ["payments", id], as: shop.seller)
        case .recordSellersDispute(let id, _), .recordDispute(_, let id, _):
            make(.post, ["payments", id, "disputes"])
        case .changeEvent(let id, _): make(.patch, ["events", id])
        case .changeVenue(let id, _): make(.patch, ["venues", id])
        case .block(let id, _, _): make(.post, ["events", id, "blocks"])
        case .eraseUser(let user): make(.delete, ["users", user, "personal-data"])
        case .withdrawWish(let id, let event, _): make(.delete, ["events", event, "wishes", id])
        case .revokeKey(let id): make(.delete, ["keys", id])
        }
    }

    private func make(
        _ method: HTTPMethod, _ segments: [String], key: String? = nil, as seller: Seller? = nil
    ) -> Request {
        Request(method: method, segments: segments, body: body, key: key, seller: seller)
    }

    private var body: JSONValue {
        switch self {
        case .cancel(let order, let seats, let refund):
            .fields([
                "seat_ids": seats == order.seats ? nil : .texts(seats),
                "refund": refund.map(JSONValue.integer),
            ])
        case .refund(_, let amount, _, let payment):
            .fields(["amount": .integer(amount), "payment_id": payment.map(JSONValue.string)])
        case .give(_, let holder):
            .fields([
                "user_id": .string(holder.user), "holder": holder.details?.json,
                "keep_tickets": .boolean(true),
            ])
        case .reissue(_, let holder, _):
            .fields(["user_id": .string(holder.user), "holder": holder.details?.json])
        case .annotate(_, let fields), .changeReservation(_, let fields),
            .changeEvent(_, let fields), .changeVenue(_, let fields):
            .object(fields)
        case .eraseHolder: .fields(["holder": .null])
        case .recordPayment(_, let paid, _):
            .fields([
                "status": .string(APIPaymentStatus.succeeded.rawValue),
                "expected_amount": .integer(paid.payment?.amount ?? paid.amount),
                "method": paid.payment?.method.map { .string($0.description) },
                "reference": paid.payment?.reference.map(JSONValue.string),
            ])
        case .confirmRefund(_, let payout):
            .fields([
                "reference": .string(payout.reference),
                "method": payout.method.map(JSONValue.string),
                "status": payout.isPending ? .string(Payout.Status.succeeded.rawValue) : nil,
            ])
        case .reportPayout(_, let status, let reference, _):
            .fields(["status": .string(status.rawValue), "reference": .string(reference)])
        case .recordSellersDispute(_, let dispute), .recordDispute(_, _, let dispute):
            .fields([
                "reference": .string(dispute.id), "status": .string(dispute.status.rawValue),
                "amount": .integer(dispute.amount),
            ])
        case .recordUnusedMoney(_, let unused, _):
            .fields([
                "status": .string(APIPaymentStatus.succeeded.rawValue),
                "refund_if_unused": .boolean(true),
                "method": unused.method.map { .string($0.description) },
                "reference": unused.reference.map(JSONValue.string),
            ])
        case .reportCharge(_, let charge, let shop):
            .fields([
                "status": .string(APIPaymentStatus.succeeded.rawValue),
                "refund_if_unused": .boolean(true), "expected_amount": .integer(charge.amount),
                "method": .string(shop.method), "reference": .string(charge.reference),
            ])
        case .block(_, let seats, .allotted(let name)):
            .fields(["seat_ids": .texts(seats), "allotment": .string(name)])
        case .block(_, let seats, let use):
            .fields(["seat_ids": .texts(seats), "blocked": .boolean(use == .blocked)])
        case .honour(let booking, _): .object(booking.holdFields)
        case .release, .eraseUser, .withdrawWish, .revokeKey: .null
        }
    }

    /// Whether the step reports a checkout's money, whose seats may be free. It comes before any
    /// sale is opened, or a waiting list would get those seats.
    var comesFirst: Bool {
        if case .recordPayment(let order, _, _) = self { return order.status == .failed }
        if case .reportCharge = self { return true }
        return false
    }

    /// Whether the step must wait for all others. It could keep a lost order from being sold as it
    /// was, for example by lowering the seat limit.
    var comesLast: Bool {
        if case .changeEvent = self { return true }
        if case .block = self { return true }
        return false
    }

    /// Whether the step only records what buyers or their banks have done. No restore can undo
    /// that, so the step is right even if the restore was meant to undo a mistake.
    var recordsExternalFact: Bool {
        switch self {
        case .recordPayment, .confirmRefund, .recordDispute: true
        case .recordSellersDispute, .recordUnusedMoney, .reportPayout, .reportCharge: true
        case .withdrawWish(_, _, let wasTaken): wasTaken
        case .cancel, .refund, .give, .annotate, .eraseHolder, .reissue, .changeReservation,
            .release, .honour, .changeEvent, .changeVenue, .block, .eraseUser, .revokeKey:
            false
        }
    }
}

/// A point in an order's life. An order never returns to an earlier stage, because it only loses
/// seats and money.
struct OrderStage: Hashable {
    let order: String
    let refunded: Int64
    let seatCount: Int

    /// Keeps a repeated request from giving the money back twice.
    var refundKey: String { "repair-\(order)-\(refunded)-\(seatCount)" }
}

/// Money that a buyer has already got.
struct Payout {
    enum Status: String {
        case pending, succeeded, failed
    }

    let sum, order, reference: String
    var method: String?
    var toWhom = ""
    var seller: Seller?
    /// Whether the cluster has it as pending. `…/refunded` would then need its reporter's key.
    var isPending = false

    var route: String { isPending ? "payout" : "refunded" }
}

extension JSONValue {
    /// An object of the fields that have a value.
    static func fields(_ fields: KeyValuePairs<String, JSONValue?>) -> JSONValue {
        .object(members(fields))
    }

    static func members(_ fields: KeyValuePairs<String, JSONValue?>) -> [Member] {
        fields.compactMap { key, value in value.map { Member(key, $0) } }
    }

    static func texts(_ texts: [String]) -> JSONValue { .array(texts.map(JSONValue.string)) }

    /// An object as a request's body.
    var bytes: [UInt8] {
        guard case .object(let members) = self else { return [] }
        return jsonBody { object in
            for member in members { object.field(key: member.key, member.value) }
        }
    }
}
