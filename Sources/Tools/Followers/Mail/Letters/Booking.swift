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

    /// Whether the seats that the order lost at that time brought no money back. False if the
    /// history lacks a refund, because it may be theirs.
    func hasNoRefund(forSeatsAt time: WallTime) -> Bool {
        var known: Int64 = 0
        for refund in self.refunds where !refund.isSurplus { known += refund.amount }
        return refunds(forSeatsAt: time).isEmpty && document.money("amount") > 0
            && known >= document.money("refunded")
    }

    /// A cancelled order's `seat_ids` also has the seats that were cancelled earlier.
    var lastSeats: [String] {
        let earlier = Set(document.list("removals").flatMap { $0.seatIDs })
        return document.seatIDs.filter { !earlier.contains($0) }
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

    /// Whether the former order's address was probably mistyped, so a stranger may read its mail.
    func correctsAddress(of former: Booking) -> Bool {
        address != nil && !hasAddress(of: former) && hasHolder(of: former) && name == former.name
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
    /// Whether the provider has paid it back, and not a person.
    let wentToCard: Bool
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
        wentToCard = movements.last?["type"]?.text == Movement.Kind.refund.rawValue
        let wait = open.map { RefundWait(rawValue: $0["waits_for"]?.text ?? "") ?? .review }
        self.wait = wait
        isByProvider = provider != PaymentRow.external && provider != PaymentRow.moved
        isCash = open?["method"]?.text?.lowercased() == "cash"
        isBeingPassedOn = provider == PaymentRow.moved && wait == .provider
        wasPrompt =
            movements.count == 1 && movements[0]["type"]?.text == Movement.Kind.refund.rawValue
            && movements[0].time("at") ?? .zero < (at ?? .zero) + Self.promptness
    }

    /// Whether a person has paid it out, or has to.
    var isByHand: Bool { wait == .payout || returned > 0 && !wentToCard }
    var isSurplus: Bool { reason != .orderCancelled && reason != .goodwill }
}

extension JSONValue {
    var seatIDs: [String] { list("seat_ids").compactMap(\.text) }

    /// Whether the order's guest is yet to pay at a till.
    var isReservation: Bool {
        self["status"]?.text == "pending" && self["payment"]?["reservation"] != nil
    }

    /// A till that releases a reservation makes its payment `declined` instead.
    var isLapsedReservation: Bool {
        self["payment"]?["status"]?.text == "cancelled" && self["payment"]?["reservation"] != nil
    }

    /// Limited far above any price, so that sums can't overflow.
    func money(_ key: String) -> Int64 { max(-(1 << 50), min(1 << 50, self[key]?.integer ?? 0)) }
}
