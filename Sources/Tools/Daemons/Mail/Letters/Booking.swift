import CommandSupport
import HTTPProtocol
import Inventory
import Primitives

/// An order as it is now, with its history and its show (its event). The mail daemon writes its
/// letters to buyers from these values.
struct Booking {
    let id: String
    let document: APIOrder
    let show: Show

    init(_ document: APIOrder, _ show: Show) {
        id = document.id ?? ""
        self.document = document
        self.show = show
    }

    var holder: Holder { document.holder }
    var refunds: [Refund] { document.refunds }
    var removals: [APIOrder.Removal] { document.removals }
    /// Whether the order has tickets that admit somebody.
    var isValid: Bool { !document.tickets.isEmpty && !show.isCancelled }
    /// Whether the order is reserved, and its guest is yet to pay at a till.
    var isReserved: Bool { document.isPayLater && !show.isCancelled }
    /// Whether a seller has taken the money, so that it can't go back to a card.
    var isPaidToSeller: Bool { document.payment?.isExternal == true }

    /// The order that this one has taken seats from, and the last order that has taken its seats.
    var formerID: String? { document.exchange?.formerOrder }
    var nextID: String? { document.movedTo }
    var exchangedSeats: [String] { document.exchange?.seats ?? [] }
    var isReissue: Bool { document.exchange?.isReissue == true }

    /// If the order is one date of a subscription, the holds of all its dates, in the order in
    /// which they are reserved. Holds in another group (cluster) are left out, because that group
    /// has its own mail daemon.
    var subscription: [HoldID] {
        guard let own = document.hold.flatMap({ HoldID($0) }) else { return [] }
        var seen = Set<HoldID>()
        let holds = document.saleHolds.filter { $0.group == own.group && seen.insert($0).inserted }
        return holds.contains(own) ? holds : []
    }

    /// The refunds of seats that the order lost at that time.
    func refunds(forSeatsAt time: WallTime?) -> [Refund] {
        refunds.filter { $0.at == time && $0.reason == .orderCancelled && !$0.isRenewed }
    }

    /// Whether the seats that the order lost at that time brought no money back. False if the
    /// listed refunds add up to less than the order's `refunded`, because the missing refund may be
    /// for these seats.
    func hasNoRefund(forSeatsAt time: WallTime) -> Bool {
        var known: Int64 = 0
        for refund in refunds where !refund.isSurplus && !refund.isRenewed {
            known += refund.amount
        }
        return refunds(forSeatsAt: time).isEmpty && document.amount > 0
            && known >= document.refunded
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
    /// Whether it is owed again. A lost dispute (a chargeback) gives the buyer their money, and so
    /// settles the refund. If the shop wins that dispute after all, the refund is renewed.
    let isRenewed: Bool
    let amount, owed: Int64
    /// The money that has gone back, according to the ledger.
    let returned: Int64
    /// Whether the provider has paid it back, and not a person.
    let wentToCard: Bool
    /// What the refund is waiting for. Nil if nothing is owed.
    let wait: RefundWait?
    /// Whether it waits for a review because a payout has failed.
    var hasFailedPayout: Bool
    /// Whether the payment that owes it went through the payment provider, or was made in cash.
    let isByProvider, isCash: Bool
    /// Whether another event's payment has the money, after an exchange, and that event is yet to
    /// hear of the refund.
    let isBeingPassedOn: Bool
    /// Whether the provider paid the refund so soon that no second mail is needed after the one
    /// about the cancellation.
    let wasPrompt: Bool

    private static let promptness = Milliseconds.seconds(600)

    init(_ refund: JSONValue) {
        let open = refund["open"]
        let movements = refund.list("movements")
        let provider = open?["provider"]?.text
        let at = refund.time("at")
        id = refund["refund_id"]?.text ?? ""
        self.at = at
        reason = refund.decode("reason")
        formerHolder = refund["creditor"].flatMap { $0["former_holder"] == nil ? nil : Holder($0) }
        isRenewed = refund["renewed"] != nil
        amount = refund.money("amount")
        owed = open?.money("amount") ?? 0
        // The ledger counts money that goes out as negative.
        returned = movements.reduce(0) { $0 - $1.money("amount") }
        wentToCard = movements.last?.decode("type", as: Movement.Kind.self) == .refund
        // An unknown reason from a newer node counts as a review, which only says "delayed".
        let wait = open.map { $0.decode("waits_for", as: RefundWait.self) ?? .review }
        self.wait = wait
        isByProvider = provider != PaymentRow.external && provider != PaymentRow.moved
        // A seller's refund needs a review for only one other reason: a second payment may be the
        // first one, which another seller has reported again.
        let mayBeRepetition = reason == .secondPayment && movements.isEmpty
        hasFailedPayout = wait == .review && provider == PaymentRow.external && !mayBeRepetition
        isCash = open?["method"]?.text?.lowercased() == "cash"
        isBeingPassedOn = provider == PaymentRow.moved && wait == .provider
        wasPrompt =
            movements.count == 1 && wentToCard
            && (movements[0].time("at") ?? .zero) < (at ?? .zero) + Self.promptness
    }

    /// Whether a person has paid it out, or has to.
    var isByHand: Bool { wait == .payout || hasFailedPayout || returned > 0 && !wentToCard }
    /// Whether the refund returns money that bought no seats, such as a second payment.
    var isSurplus: Bool { reason != .orderCancelled && reason != .goodwill }
}

/// A person whom the mail daemon may write to, as an order, a wish or a refund's `creditor` names
/// them.
struct Holder {
    let user, name, language: String?
    /// Nil if there is none, or if no server would take it.
    let address: EmailAddress?
    /// Whether the document has an `email`, even an unusable one.
    let hasEmail: Bool
    private let details: TicketHolder

    init(_ document: JSONValue) {
        let holder = document["holder"]
        user = document["user_id"]?.text
        name = holder?.line("name")
        hasEmail = holder?["email"] != nil
        details = TicketHolder(name: holder?["name"]?.text, email: holder?["email"]?.text)
        address = details.email.flatMap(EmailAddress.init)
        language = holder?["language"]?.text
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
