import CommandSupport
import HTTPProtocol
import Primitives

// What `holdfast order compare` prints for a step. No decision depends on these texts.

extension Step {
    var text: String {
        switch self {
        case .cancel(let order, let seats, let refund):
            let part = seats == order.seats ? "" : seats.joined(separator: " ") + " of "
            let fee = refund.map { " with --refund \(order.currency.text($0))" } ?? ""
            return "cancel \(part)\(order.id) again\(fee)"
        case .refund(let order, let amount, let stage, let payment):
            let options = ["--key", stage.refundKey] + (payment.map { ["--payment", $0] } ?? [])
            return "record again what was given back"
                + Self.run("order refund", [order.id, order.currency.text(amount)], with: options)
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
            return "record that it was paid"
                + Self.run("order paid", [order.id, sum], with: options)
        case .release(let order):
            return "release the unpaid order" + Self.run("order release", order.id)
        case .honour(let booking, let isKept): return booking.text(isKept: isKept)
        case .confirmRefund(_, let payout): return payout.text(isDue: true) + send
        case .recordSellersDispute: return "record the dispute" + send
        case .recordUnusedMoney: return "record the money that has bought nothing" + send
        case .reportCharge: return "report this charge on its payment" + send
        case .reportPayout(_, let status, _, _):
            return "record the \(status.rawValue) payout" + send
        case .recordDispute(let order, let payment, let dispute):
            let sum = order.currency.text(dispute.amount)
            return "record the dispute"
                + Self.run(
                    "order dispute", [order.id, payment, dispute.id, dispute.status.rawValue, sum],
                    with: ["--secret-file", "webhook-secret"])
        case .changeEvent: return "change this event again" + send
        case .changeVenue: return "change this venue again" + send
        case .block(let id, let seats, let use):
            let (verb, name): (String, [String]) =
                switch use {
                case .onSale: ("unblock", [])
                case .blocked: ("block", [])
                case .allotted(let name): ("allot", [name])
                }
            return "\(verb) these seats again" + Self.run("event \(verb)", [id] + name + seats)
        case .eraseUser(let user): return "erase this user again" + Self.run("order erase", user)
        case .withdrawWish: return "end this wish, which has had its offer" + send
        case .revokeKey: return "revoke this key again" + send
        }
    }

    private var bodyText: String { String(decoding: request.body.bytes, as: UTF8.self) }

    /// The end of a line that names the step's request.
    private var send: String {
        "; send: \(request.method.name) \(request.path)" + (bodyText.isEmpty ? "" : " \(bodyText)")
    }

    private func change(_ order: OrderState) -> String {
        Self.run("order change", order.id, bodyText)
    }

    private static func run(_ verb: String, _ arguments: String...) -> String {
        run(verb, arguments)
    }

    /// The end of a line that names a command of `holdfast`.
    private static func run(_ verb: String, _ arguments: [String], with options: [String] = [])
        -> String
    {
        "; run: holdfast \(verb) \(shellLine(positionals: arguments, options: options))"
    }
}

extension Booking {
    fileprivate func text(isKept: Bool) -> String {
        let start = isKept ? "honour: the seats are kept" : "honour"
        if order.isPayLater { return "\(start), as a reservation" }
        let terms = order.exchange.map {
            ", in exchange for \($0.seats.joined(separator: " ")) of \(former?.id ?? $0.order)"
        }
        return start + (isKept ? "" : " or refund") + (terms ?? "")
    }
}

extension Payout {
    func text(isDue: Bool) -> String {
        "confirm the refund of \(sum) for \(order) with the reference \"\(reference)\""
            + "\(isDue ? "" : " once it is due"). It was paid out\(toWhom), so don't pay again"
    }
}

extension Seller {
    /// The headers that make a call with an admin's API key, such as the repair's, count as this
    /// seller's.
    var headers: [(name: StaticString, value: String)] {
        var headers: [(name: StaticString, value: String)] = [("Holdfast-Seller", name)]
        if let organization { headers.append(("Holdfast-Organization", organization)) }
        return headers.allSatisfy { HTTPHeaderValue($0.value) != nil } ? headers : []
    }

    /// The end of a line that a person may carry out with the repair's key.
    var hint: String {
        ". By hand, add " + headers.map { "\"\($0.name): \($0.value)\"" }.joined(separator: " and ")
    }
}
