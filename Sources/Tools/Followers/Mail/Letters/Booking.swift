import CommandSupport
import HTTPProtocol
import Inventory
import Primitives

/// An order as it is now, with its history and its show.
struct Booking {
    let document: JSONValue
    let show: Show

    var id: String { document["order_id"]?.text ?? "" }
    var name: String? { document["holder"]?.line("name") }
    var address: String? { document["holder"]?["email"]?.text }
    var isValid: Bool { !document.list("tickets").isEmpty && !show.isCancelled }
    /// Nodes of an earlier version don't tell it.
    var hasHistory: Bool { document["refunds"] != nil }
    var refunds: [Refund] { document.list("refunds").map(Refund.init) }

    /// The refunds of seats that the order lost at that time.
    func refunds(forSeatsAt time: WallTime) -> [Refund] {
        refunds.filter { $0.at == time && $0.reason == .orderCancelled }
    }

    /// Only then may one letter have the codes and links of both orders.
    func hasAddress(of other: Booking) -> Bool {
        address != nil && address.map(EmailAddress.key) == other.address.map(EmailAddress.key)
    }

    /// Staff also pass tickets on by changing only the name. Another address alone is a correction.
    func hasHolder(of other: Booking) -> Bool {
        document["user_id"] == other.document["user_id"]
            && (name == nil || other.name == nil || name?.lowercased() == other.name?.lowercased())
    }
}

/// One of an order's `refunds`.
struct Refund {
    let id: String
    let at: WallTime?
    let reason: RefundReason?
    let amount, owed: Int64
    /// The money that has gone back, according to the ledger.
    let returned: Int64
    /// Nil if nothing is owed.
    let wait: RefundWait?
    let isByProvider, isCash: Bool
    /// Whether the event that has the money is yet to hear of the refund.
    let isBeingPassedOn: Bool
    /// Whether the provider made it so soon that the mail about its cause has said enough.
    let wasPrompt: Bool

    private static let promptness = Milliseconds.seconds(600)

    init(_ refund: JSONValue) {
        let (open, movements) = (refund["open"], refund.list("movements"))
        let (provider, at) = (open?["provider"]?.text, refund.time("at"))
        (id, self.at) = (refund["refund_id"]?.text ?? "", at)
        reason = RefundReason(rawValue: refund["reason"]?.text ?? "")
        (amount, owed) = (refund.money("amount"), open?.money("amount") ?? 0)
        returned = movements.reduce(0) { $0 - $1.money("amount") }
        let wait = open.map { RefundWait(rawValue: $0["waits_for"]?.text ?? "") ?? .review }
        self.wait = wait
        isByProvider = provider != PaymentRow.external && provider != PaymentRow.moved
        isCash = open?["method"]?.text?.lowercased() == "cash"
        isBeingPassedOn = provider == PaymentRow.moved && wait == .provider
        wasPrompt =
            movements.count == 1 && movements[0]["type"]?.text == Movement.Kind.refund.rawValue
            && movements[0].time("at") ?? .zero < (at ?? .zero) + Self.promptness
    }

    var isSurplus: Bool { reason != .orderCancelled && reason != .goodwill }
}

extension JSONValue {
    /// Limited far above any price, so that sums can't overflow.
    func money(_ key: String) -> Int64 { max(-(1 << 50), min(1 << 50, self[key]?.integer ?? 0)) }
}
