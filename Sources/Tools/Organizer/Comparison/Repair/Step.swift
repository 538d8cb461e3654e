import API
import CommandSupport
import HTTPProtocol
import Primitives

/// One API call that repeats something that a restore has lost. `holdfast order compare` prints its
/// `text` as advice, and with `--apply` calls `take`. An `OrderState` in a case is the cluster's
/// order as it is before the step.
enum Step {
    case cancel(OrderState, seats: [String], refund: Int64?)
    /// The idempotency key keeps a repeated request from giving the money back twice.
    case refund(OrderState, Int64, key: String)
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
    /// Reports a payout of the refund with this id.
    case reportPayout(String, Payout.Status, reference: String, Seller?)
    case changeEvent(String, [JSONValue.Member])
    case changeVenue(String, [JSONValue.Member])
    case block(String, [String], SeatUse)
    case eraseUser(String)
    case withdrawWish(String, event: String, wasTaken: Bool)
    case revokeKey(String)

    /// The most seats that one request can block.
    static let blockedSeatsMax = 1_000

    var text: String {
        switch self {
        case .cancel(let order, let seats, let refund):
            let part = seats == order.seats ? "" : seats.joined(separator: " ") + " of "
            let fee = refund.map { " with --refund \(order.currency.text($0))" } ?? ""
            return "cancel \(part)\(order.id) again\(fee)"
        case .refund(let order, let amount, let key):
            return "record again what was given back"
                + Self.run("order refund", order.id, order.currency.text(amount), "--key", key)
        case .give(let order, let holder):
            return "give \(order.id) to \(holder.user) again" + change(order)
        case .annotate(let order, _): return "change \(order.id) again" + change(order)
        case .eraseHolder(let order): return "erase the names on \(order.id) again" + change(order)
        case .reissue(let order, let holder, _):
            return "reissue again" + Self.run("order reissue", order.id, holder.user)
        case .changeReservation(let order, _): return "change the reservation" + change(order)
        case .recordPayment(let order, let paid, _):
            let options = [
                ("--method", paid.payment?.method?.description),
                ("--reference", paid.payment?.reference),
            ]
            .flatMap { name, value in value.map { [name, $0] } ?? [] }
            let sum = order.currency.text(paid.payment?.amount ?? paid.amount)
            return "record that it was paid" + Self.run("order paid", [order.id, sum] + options)
        case .release(let order):
            return "release the unpaid order" + Self.run("order release", order.id)
        case .honour(let booking, let isKept): return booking.text(isKept: isKept)
        case .confirmRefund(let id, let payout):
            return payout.text(isDue: true) + post(id, payout.route)
        case .recordSellersDispute(let id, _): return "record the dispute" + post(id, "/disputes")
        case .recordUnusedMoney(let id, _, _):
            return "record the money that has bought nothing" + post(id, "")
        case .reportPayout(let id, let status, _, _):
            return "record the \(status.rawValue) payout" + post(id, "/payout")
        case .recordDispute(let order, let payment, let dispute):
            let sum = order.currency.text(dispute.amount)
            return "record the dispute"
                + Self.run(
                    "order dispute", order.id, payment, dispute.id, dispute.status.rawValue, sum,
                    "--secret-file", "webhook-secret")
        case .changeEvent(let id, _):
            return "change this event again; send: PATCH /events/\(id) \(body.line)"
        case .changeVenue(let id, _):
            return "change this venue again; send: PATCH /venues/\(id) \(body.line)"
        case .block(let id, let seats, let use):
            let (verb, name): (String, [String]) =
                switch use {
                case .onSale: ("unblock", [])
                case .blocked: ("block", [])
                case .allotted(let name): ("allot", [name])
                }
            return "\(verb) these seats again" + Self.run("event \(verb)", [id] + name + seats)
        case .eraseUser(let user): return "erase this user again" + Self.run("order erase", user)
        case .withdrawWish(let id, let event, _):
            return
                "end this wish, which has had its offer; send: DELETE /events/\(event)/wishes/\(id)"
        case .revokeKey(let id): return "revoke this key again; send: DELETE /keys/\(id)"
        }
    }

    /// The fields of the step's request.
    private var body: JSONValue {
        switch self {
        case .cancel(let order, let seats, let refund):
            .fields([
                "seat_ids": seats == order.seats ? nil : .texts(seats),
                "refund": refund.map(JSONValue.integer),
            ])
        case .refund(_, let amount, _): .fields(["amount": .integer(amount)])
        case .give(_, let holder), .reissue(_, let holder, _):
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
        case .recordSellersDispute(_, let dispute):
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
        case .block(_, let seats, .allotted(let name)):
            .fields(["seat_ids": .texts(seats), "allotment": .string(name)])
        case .block(_, let seats, let use):
            .fields(["seat_ids": .texts(seats), "blocked": .boolean(use == .blocked)])
        case .release, .honour, .recordDispute, .eraseUser, .withdrawWish, .revokeKey: .null
        }
    }

    /// - Parameter secretFile: the nodes' `webhook_secret_file`, which signs a dispute.
    func take(with client: OrganizerClient, secretFile: String?) throws {
        func send(
            _ method: HTTPMethod, _ path: String, key: String? = nil, as seller: Seller? = nil
        ) throws {
            var headers = seller?.headers ?? []
            if let key { headers.append(("Idempotency-Key", key)) }
            _ = try client.sendWrite(
                method, path, body == .null ? [] : body.bytes, headers: headers)
        }
        switch self {
        case .cancel(let order, _, _): try send(.post, path("/orders", order.id, "/cancel"))
        case .refund(let order, _, let key):
            try send(.post, path("/orders", order.id, "/refunds"), key: key)
        case .give(let order, _), .annotate(let order, _), .eraseHolder(let order):
            try send(.patch, path("/orders", order.id))
        case .reissue(let order, _, let seller):
            try send(.post, path("/orders", order.id, "/reissue"), key: order.id, as: seller)
        case .changeReservation(let order, _): try send(.patch, path("/reservations", order.hold))
        case .recordPayment(let order, _, let seller):
            try send(.post, path("/payments", order.payment?.id ?? ""), as: seller)
        case .release(let order): try OrderRepairs.release(order, client)
        case .honour: throw CommandError("only `SeatKeeper` sells lost orders")
        case .confirmRefund(let id, let payout):
            try send(.post, path("/payments", id, payout.route), as: payout.seller)
        case .reportPayout(let id, _, _, let seller):
            try send(.post, path("/payments", id, "/payout"), as: seller)
        case .recordUnusedMoney(let id, _, let seller):
            try send(.post, path("/payments", id), as: seller)
        case .recordSellersDispute(let id, _): try send(.post, path("/payments", id, "/disputes"))
        case .recordDispute(let order, let payment, let dispute):
            guard let secretFile else {
                throw CommandError.refused("pass the nodes' webhook secret with --secret-file")
            }
            try OrderRepairs.report(dispute, of: payment, of: order, secretFile: secretFile, client)
        case .changeEvent(let id, _): try send(.patch, path("/events", id))
        case .changeVenue(let id, _): try send(.patch, path("/venues", id))
        case .block(let id, _, _): try send(.post, path("/events", id, "/blocks"))
        case .eraseUser(let user):
            try OrderCommand.erase(user, client, in: client.groupsThatKnowKey.numbers)
        case .withdrawWish(let id, let event, _):
            try send(.delete, path("/events", event, path("/wishes", id)))
        case .revokeKey(let id): try send(.delete, path("/keys", id))
        }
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
        case .recordSellersDispute, .recordUnusedMoney, .reportPayout: true
        case .withdrawWish(_, _, let wasTaken): wasTaken
        default: false
        }
    }

    private func post(_ id: String, _ route: String) -> String {
        "; send: POST /payments/\(id)\(route) \(body.line)"
    }

    private func change(_ order: OrderState) -> String {
        Self.run("order change", order.id, body.line)
    }

    private static func run(_ verb: String, _ arguments: String...) -> String {
        run(verb, arguments)
    }

    /// The end of a line that names a command of `holdfast`.
    private static func run(_ verb: String, _ arguments: [String]) -> String {
        "; run: holdfast \(verb) \(shellLine(arguments))"
    }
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

    var route: String { isPending ? "/payout" : "/refunded" }

    func text(isDue: Bool) -> String {
        "confirm the refund of \(sum) for \(order) with the reference \"\(reference)\""
            + "\(isDue ? "" : " once it is due"). It was paid out\(toWhom), so don't pay again"
    }
}

/// The words, quoted for pasting into a shell.
func shellLine(_ arguments: [String]) -> String {
    arguments.map { argument in
        let isPlain = argument.allSatisfy { $0.isLetter || $0.isNumber || "_-./:".contains($0) }
        return isPlain && !argument.isEmpty
            ? argument : "'\(argument.replacing("'", with: #"'\''"#))'"
    }.joined(separator: " ")
}

extension Seller {
    /// The headers that make a call with the repair's API key count as this seller's. Other API
    /// keys can't use them.
    var headers: [(name: StaticString, value: String)] {
        var headers: [(name: StaticString, value: String)] = [("Holdfast-Seller", name)]
        if let organization { headers.append(("Holdfast-Organization", organization)) }
        return headers.allSatisfy { HTTPHeaderValue($0.value) != nil } ? headers : []
    }
}

extension CommandError {
    /// A step that can't be taken now, although the cluster answers.
    static func refused(_ reason: String) -> CommandError {
        var failure = CommandError(reason)
        failure.problemCode = "refused"
        return failure
    }

    /// Whether the cluster has refused just this step, so that the repair can go on with others.
    var isRefusal: Bool { problemCode != nil && problem != .unauthenticated && !isNodeUnavailable }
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

    fileprivate var line: String { String(decoding: bytes, as: UTF8.self) }
}
