import CommandSupport
import HTTPProtocol
import Inventory
import Primitives

/// An order as it is now, with its history and its show.
struct Booking {
    let document: JSONValue
    let show: Show
    let holder: Holder
    let refunds: [Refund]

    init(_ document: JSONValue, _ show: Show) {
        (self.document, self.show, holder) = (document, show, Holder(document))
        refunds = document.list("refunds").map(Refund.init)
    }

    var id: String { document["order_id"]?.text ?? "" }
    var isValid: Bool { !document.list("tickets").isEmpty && !show.isCancelled }
    var isReserved: Bool { document.isPayLater && !show.isCancelled }
    /// Nodes of an earlier version don't tell it.
    var hasHistory: Bool { document["refunds"] != nil }
    var removals: [JSONValue] { document.list("removals") }

    /// The order that this one has taken seats from, and the last order that has taken its seats.
    var formerID: String? { document["exchange"]?["order_id"]?.text }
    var nextID: String? { document["moved_to"]?.text }
    var exchangedSeats: [String] { document["exchange"]?.seatIDs ?? [] }
    var isReissue: Bool { document["exchange"]?["reissued"] != nil }

    /// The holds of all dates of its subscription, in the order in which they are reserved. The
    /// holds of another group are left out, because that group has its own mail.
    var subscription: [HoldID] {
        guard let own = document["hold_id"]?.text.flatMap({ HoldID($0) }) else { return [] }
        var seen = Set<HoldID>()
        let holds = (document["metadata"]?["sale_holds"]?.text ?? "").split(separator: " ")
            .compactMap { HoldID(String($0)) }
            .filter { $0.group == own.group && seen.insert($0).inserted }
        return holds.contains(own) ? holds : []
    }

    /// The refunds of seats that the order lost at that time.
    func refunds(forSeatsAt time: WallTime?) -> [Refund] {
        refunds.filter { $0.at == time && $0.reason == .orderCancelled && !$0.isRenewed }
    }

    /// Whether the seats that the order lost at that time brought no money back. False if the
    /// history lacks a refund, because it may be theirs.
    func hasNoRefund(forSeatsAt time: WallTime) -> Bool {
        var known: Int64 = 0
        for refund in refunds where !refund.isSurplus && !refund.isRenewed {
            known += refund.amount
        }
        return refunds(forSeatsAt: time).isEmpty && document.money("amount") > 0
            && known >= document.money("refunded")
    }

    /// A cancelled order's `seat_ids` also has the seats that were cancelled earlier.
    var lastSeats: [String] {
        let earlier = Set(removals.flatMap { $0.seatIDs })
        return document.seatIDs.filter { !earlier.contains($0) }
    }
}

/// One of an order's `refunds`.
struct Refund {
    let id: String
    let at: WallTime?
    let reason: RefundReason?
    /// Its creditor, if somebody else has got the order since.
    let formerHolder: Holder?
    /// Whether it is owed again, because the lost dispute that had covered it was won after all.
    let isRenewed: Bool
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
        formerHolder = refund["creditor"].flatMap { $0["former_holder"] == nil ? nil : Holder($0) }
        isRenewed = refund["renewed"] != nil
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
    var reservedAt: WallTime? { list("payments").last?.time("created_at") }

    /// A till that releases a pay-later order makes its payment `declined` instead.
    var isLapsedPayLaterOrder: Bool {
        self["payment"]?["status"]?.text == "cancelled" && self["payment"]?["reservation"] != nil
    }

    /// Limited far above any price, so that sums can't overflow.
    func money(_ key: String) -> Int64 { max(-(1 << 50), min(1 << 50, self[key]?.integer ?? 0)) }
}
