import CommandSupport
import HTTPProtocol
import Inventory
import Primitives

/// An order as it is now, with its history and its show. The mail daemon writes its letters to
/// buyers from these values.
struct Booking {
    /// Seats that the order has lost at one time, through a cancellation or an exchange.
    struct Removal {
        let at: WallTime?
        let seats: [String]
        /// The order that has replaced the seats. Nil for a cancellation.
        let movedTo: String?
    }

    let document: JSONValue
    let show: Show
    let holder: Holder
    let refunds: [Refund]
    let removals: [Removal]

    init(_ document: JSONValue, _ show: Show) {
        (self.document, self.show, holder) = (document, show, Holder(document))
        refunds = document.list("refunds").map(Refund.init)
        removals = document.list("removals").map {
            Removal(at: $0.time("at"), seats: $0.seatIDs, movedTo: $0["moved_to"]?.text)
        }
    }

    var id: String { document["order_id"]?.text ?? "" }
    /// Whether the order has tickets that admit somebody.
    var isValid: Bool { !document.list("tickets").isEmpty && !show.isCancelled }
    /// Whether the order is reserved, and its guest is yet to pay at a till.
    var isReserved: Bool { document.isPayLater && !show.isCancelled }
    /// Whether the document has the order's refunds. Nodes of earlier versions leave them out.
    var hasHistory: Bool { document["refunds"] != nil }
    var hold: String? { document["hold_id"]?.text }
    /// Whether a seller has taken the money, so that it can't go back to a card.
    var isPaidToSeller: Bool { document["payment"]?.isExternal == true }

    /// The order that this one has taken seats from, and the last order that has taken its seats.
    var formerID: String? { document["exchange"]?["order_id"]?.text }
    var nextID: String? { document["moved_to"]?.text }
    var exchangedSeats: [String] { document["exchange"]?.seatIDs ?? [] }
    var isReissue: Bool { document["exchange"]?["reissued"] != nil }

    /// If the order is one date of a subscription, the holds of all its dates, in the order in
    /// which they are reserved. Holds in another group (cluster) are left out, because that group
    /// has its own mail daemon.
    var subscription: [HoldID] {
        guard let own = hold.flatMap({ HoldID($0) }) else { return [] }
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

    /// The seats that a cancelled order had at its end. Its `seat_ids` also has the seats that were
    /// cancelled earlier.
    var lastSeats: [String] {
        let earlier = Set(removals.flatMap(\.seats))
        return document.seatIDs.filter { !earlier.contains($0) }
    }
}

/// One of an order's `refunds`.
struct Refund {
    let id: String
    let at: WallTime?
    let reason: RefundReason?
    /// The person whom the refund is owed to, if somebody else has got the order since.
    let formerHolder: Holder?
    /// Whether it is owed again, because the lost dispute that had covered it was won after all.
    let isRenewed: Bool
    let amount, owed: Int64
    /// The money that has gone back, according to the ledger.
    let returned: Int64
    /// Whether the provider has paid it back, and not a person.
    let wentToCard: Bool
    /// What the refund is waiting for. Nil if nothing is owed.
    let wait: RefundWait?
    let isByProvider, isCash: Bool
    /// Whether another event's payment has the money, after an exchange, and that event is yet to
    /// hear of the refund.
    let isBeingPassedOn: Bool
    /// Whether the provider paid the refund so soon that no second mail is needed after the one
    /// about the cancellation.
    let wasPrompt: Bool

    private static let promptness = Milliseconds.seconds(600)

    init(_ refund: JSONValue) {
        let (open, movements) = (refund["open"], refund.list("movements"))
        let (provider, at) = (open?["provider"]?.text, refund.time("at"))
        (id, self.at) = (refund["refund_id"]?.text ?? "", at)
        reason = refund.decode("reason")
        formerHolder = refund["creditor"].flatMap { $0["former_holder"] == nil ? nil : Holder($0) }
        isRenewed = refund["renewed"] != nil
        (amount, owed) = (refund.money("amount"), open?.money("amount") ?? 0)
        returned = movements.reduce(0) { $0 - $1.money("amount") }
        wentToCard = movements.last?.decode("type", as: Movement.Kind.self) == .refund
        // An unknown reason from a newer node counts as a review, which only says "delayed".
        let wait = open.map { $0.decode("waits_for", as: RefundWait.self) ?? .review }
        self.wait = wait
        isByProvider = provider != PaymentRow.external && provider != PaymentRow.moved
        isCash = open?["method"]?.text?.lowercased() == "cash"
        isBeingPassedOn = provider == PaymentRow.moved && wait == .provider
        wasPrompt =
            movements.count == 1 && wentToCard
            && movements[0].time("at") ?? .zero < (at ?? .zero) + Self.promptness
    }

    /// Whether a person has paid it out, or has to.
    var isByHand: Bool { wait == .payout || returned > 0 && !wentToCard }
    /// Whether the refund returns money that bought no seats, such as a second payment.
    var isSurplus: Bool { reason != .orderCancelled && reason != .goodwill }
}

extension JSONValue {
    var reservedAt: WallTime? { list("payments").last?.time("created_at") }

    /// Whether this is a pay-later order whose payment was cancelled. If a till releases such an
    /// order, its payment is `declined` instead.
    var isLapsedPayLaterOrder: Bool {
        self["payment"]?.paymentStatus == .cancelled && self["payment"]?["reservation"] != nil
    }

    /// The amount in this member, or 0. It is clamped far above any price, so that sums can't
    /// overflow.
    func money(_ key: String) -> Int64 { max(-(1 << 50), min(1 << 50, self[key]?.integer ?? 0)) }
}

/// A person whom the mail daemon may write to, as an order, a wish or a refund's `creditor` names
/// them.
struct Holder {
    let user, name, language: String?
    /// Nil if there is none, or if no server would take it.
    let address: EmailAddress?
    private let details: TicketHolder

    init(_ document: JSONValue) {
        let holder = document["holder"]
        (user, name) = (document["user_id"]?.text, holder?.line("name"))
        details = TicketHolder(name: holder?["name"]?.text, email: holder?["email"]?.text)
        (address, language) = (details.email.flatMap(EmailAddress.init), holder?["language"]?.text)
    }

    var hasUnfitAddress: Bool { details.email != nil && address == nil }

    /// Whether both are the same person: the user is the same, and so is the name, or the address
    /// if there was no name. The nodes use the same rule to distinguish a correction from a
    /// handover to somebody else.
    func isSame(as later: Holder) -> Bool {
        guard details.namesSomebody, later.details.namesSomebody else { return user == later.user }
        return user == later.user && details.isSamePerson(as: later.details)
    }

    /// Whether a letter to that address reaches this holder.
    func has(_ other: EmailAddress?) -> Bool {
        guard let address, let other else { return false }
        return EmailAddress.key(of: address.text) == EmailAddress.key(of: other.text)
    }
}
