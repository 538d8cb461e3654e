import CommandSupport
import HTTPProtocol
import Primitives

/// A line of the repair's report. Its advice must be enough without the manual. It has no shell
/// command with a user's text, because people paste such commands.
struct Finding {
    enum Result: String {
        /// What a run without `--apply` would try to restore.
        case lost
        case checkMoney = "check_money"
        case notRestored = "not_restored"
        case eventChanged = "event_changed"
    }

    let result: Result
    let advice: String
    var event: String?
    var order: OrderState?
    var charge: Charge?
    /// The seats that somebody has paid for or reserved, and doesn't have. Nil if there are such
    /// seats, but no file names them.
    var seats: [String]? = []

    init(_ result: Result, _ advice: String, event: String? = nil) {
        (self.result, self.advice, self.event) = (result, advice, event)
    }

    init(_ result: Result, _ advice: String, _ order: OrderState, seats: [String]? = []) {
        self.init(result, advice, event: order.event)
        (self.order, self.seats) = (order, seats)
    }

    init(_ result: Result, _ advice: String, _ charge: Charge, seats: [String]? = []) {
        self.init(result, advice, event: charge.purchase?.event)
        (self.charge, self.seats) = (charge, seats)
    }

    /// Whether the event could sell a paid seat again, or sell on terms that no longer hold.
    var keepsEventPaused: Bool { result == .eventChanged || seats == nil }

    private var shownSeats: [String] { seats?.isEmpty == false ? seats ?? [] : order?.seats ?? [] }
    private var user: String? { order?.user ?? charge?.purchase?.user }
    private var contact: String? { order?.holder.contact ?? charge?.payer }
    private var reference: String? { charge?.reference ?? order?.payment?.reference }

    var text: String {
        let amount = charge.map { $0.money($0.amount) } ?? order.map { $0.money($0.amount) }
        let facts = [
            result.rawValue, order?.id, reference, event, amount, user, contact,
            shownSeats.joined(separator: ", ").nonEmpty,
        ]
        return facts.compactMap(\.self).joined(separator: "  ").lineForTerminal + "\n    "
            + advice.lineForTerminal + "\n"
    }

    var json: JSONValue {
        func text(_ value: String?) -> JSONValue { value.map(JSONValue.string) ?? .null }
        return .fields([
            "result": .string(result.rawValue), "reference": text(reference),
            "charge": text(charge?.id), "order_id": text(order?.id), "event_id": text(event),
            "amount": (charge?.amount ?? order?.amount).map(JSONValue.integer) ?? .null,
            "currency": text((charge?.currency ?? order?.currency)?.code), "user_id": text(user),
            "seat_ids": .texts(shownSeats), "contact": text(contact), "advice": .string(advice),
        ])
    }
}

extension String {
    /// A refusal's reason on one line, about "it" instead of a place in the request.
    var asSentence: String {
        replacing(/\n\s*/, with: " ").replacing(/^orders\[\d+\]\./, with: "its ")
            .replacing(/^orders\[\d+\]/, with: "it") + (hasSuffix(".") ? "" : ".")
    }
}
