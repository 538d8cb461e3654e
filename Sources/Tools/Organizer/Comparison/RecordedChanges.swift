import CommandSupport
import HTTPProtocol

/// What the changes of the feed say about an order, its money, or an event.
extension ShopRecords {
    /// An order as of its last change.
    struct Order {
        let id: String
        var event: String
        var document = JSONValue.null
        /// The order as it was confirmed, if that is among the changes.
        var booking: JSONValue?
        /// The time of its last change, in a form that sorts.
        var changedAt = ""
        /// The seats that the buyer has now. Empty after a cancellation.
        var seats: [String] = []
        /// The seats that were exchanged for these.
        var exchange: Exchange?
        /// Those among them that the restored cluster's old order has, and this order, too.
        var kept: [String] = []
        /// Each set of seats is smaller than the one before.
        var holdings: [Holding] = []

        init?(_ document: JSONValue) {
            guard let id = document["order_id"]?.text, let event = document["event_id"]?.text
            else { return nil }
            (self.id, self.event) = (id, event)
        }

        var seatsToKeep: [String] { seats.filter { !kept.contains($0) } }
        var user: String { document["user_id"]?.text ?? "" }
        var isConfirmed: Bool { document["status"]?.text == "confirmed" }
        var hasFailed: Bool { document["status"]?.text == "failed" }
        var isPayLater: Bool { document.isPayLater }
        /// Whether it has replaced seats, and their money has paid for all of it.
        var isPaidByExchange: Bool {
            exchange?.isReissue == true
                || exchange != nil && document["payment"]?["payment_id"] == nil
        }
        var paymentID: String { document["payment"]?["payment_id"]?.text ?? "" }
        var amount: Int64 { document.money("amount") ?? 0 }
        var refunded: Int64? { document.money("refunded") }
        var currency: Currency { document.currency }
        /// Such as `cash R-17`.
        var payment: String { document.words(["method", "reference"], of: "payment") }
        /// The holder's name and email address.
        var contact: String { document.words(["name", "email"], of: "holder") }
        /// Whether money was given back for its seats, or from the fees of its cancelled seats.
        var hasGoodwill = false
        /// Whether it has all the seats that it was booked with.
        var isIntact: Bool { isConfirmed && holdings.count == 1 }

        func text(_ amount: Int64) -> String { "\(currency.text(amount)) \(currency.code)" }

        /// Notes a change of an order that nobody has paid for.
        mutating func note(unpaid order: JSONValue, at: String) {
            (document, changedAt) = (order, at)
            seats = hasFailed ? [] : order.seatIDs
        }

        /// - Parameter isFinal: false for the changes that report a refund, because they can come
        ///   before the order loses the seats.
        mutating func note(_ order: JSONValue, isFinal: Bool, at: String) {
            (document, changedAt) = (order, at)
            exchange = Exchange(order)
            if order.list("seats").contains(where: { $0["refunded"] != nil }) { hasGoodwill = true }
            let isOver = order["status"]?.text == "cancelled" || hasFailed
            seats = isOver ? [] : order.seatIDs
            // A late payment may have brought them back.
            if let last = holdings.last, !last.seats.isSuperset(of: seats) { holdings = [] }
            if holdings.last?.seats != Set(seats) {
                holdings.append(Holding(seats: Set(seats), amount: isOver ? 0 : amount))
            }
            if isFinal, let refunded {
                holdings[holdings.count - 1].totals.append((refunded, at))
            }
        }
    }

    /// An order between two losses of seats.
    struct Holding {
        var seats: Set<String>
        var amount: Int64
        /// The order's `refunded` after each change. The first change is the loss of seats.
        var totals: [(refunded: Int64, at: String)] = []
    }

    /// Seats that a buyer returned in one step. Without seats, money that was given back.
    struct Loss {
        var seats: [String] = []
        var worth: Int64 = 0
        /// Whether the order has no seats afterwards.
        var isLast = false
        /// Nil if the records don't say.
        var refunded: Int64?
        /// Keeps a repeated command from giving the money back twice.
        var key = ""
        /// Nil if no money became due, or the records don't say to whom.
        var creditor: Holder?
    }

    /// An order's seats that were exchanged for others.
    struct Exchange {
        let order: String
        let seats: [String]
        let isReissue: Bool

        init?(_ order: JSONValue) {
            guard let exchange = order["exchange"], let former = exchange["order_id"]?.text else {
                return nil
            }
            self.order = former
            seats = exchange.seatIDs
            isReissue = exchange["reissued"] != nil
        }
    }

    /// A refund as of its last change.
    struct Refund {
        var id: String
        var payment: String
        /// The order that the payment was made for.
        var order: String
        var amount: Int64
        var status: String
        var reference: String
        var method: String?
        var isForSeats: Bool
        var isGoodwill: Bool
        /// Whether a person has to return the money, because no provider can.
        var isByHand: Bool
        /// Whether a seller took the payment.
        var isSellers: Bool
        /// Whether it became due when a lost dispute was won.
        var isRenewed: Bool
        var creditor: Holder?
        /// The order whose seats it is for.
        var beneficiary: String
        /// Sorts refunds as they became due. One cancellation can make several at the same time.
        var place: Int
    }

    /// Somebody who has an order, or whom a refund is owed to.
    struct Holder {
        let user: String
        /// Their name and email address.
        let details: JSONValue?

        init(_ document: JSONValue) {
            (user, details) = (document["user_id"]?.text ?? "", document["holder"])
        }

        var text: String {
            ([user] + ["name", "email"].compactMap { details?[$0]?.text }).joined(separator: " ")
        }

        /// Missing details make no difference, because they may have been erased.
        func differs(from known: Holder) -> Bool {
            user != known.user || details != nil && details != known.details
        }
    }

    /// A dispute as of its last change.
    struct Dispute {
        var id: String
        var payment: String
        var order: String
        var status: String
        var amount: Int64
    }

    /// The last block or release of a seat.
    struct Block {
        /// The verb of `holdfast event` that repeats it, and an allotment's name.
        var words: [String]
        var at: String
    }

    struct EventChanges {
        /// As `GET /events/{id}` shows it.
        var document = JSONValue.null
        /// By seat.
        var blocks: [String: Block] = [:]
        /// When the waiting room and each allotment were last changed.
        var settings: [String: String] = [:]

        init() {}

        /// From `GET /events/{id}/log`.
        init(log: [JSONValue]) {
            for entry in log {
                guard let type = ChangeType(of: entry) else { continue }
                note(type, entry["changes"] ?? .null, at: entry["at"]?.text ?? "")
            }
        }

        mutating func note(_ type: ChangeType, _ change: JSONValue, at: String) {
            let allotment = change["allotment"]?.text
            if type == .queueChanged { settings["the waiting room"] = at }
            if type == .allotmentChanged, let allotment {
                settings["the allotment \(allotment)"] = at
            }
            guard type == .seatsBlocked else { return }
            let isBlocked = change["blocked"] == .boolean(true)
            let words = isBlocked ? allotment.map { ["allot", $0] } ?? ["block"] : ["unblock"]
            for seat in change.seatIDs {
                blocks[seat] = Block(words: words, at: at)
            }
        }
    }
}

/// The `type` of a change. A test requires a case for each `FeedKind`, and the compiler then
/// requires `ShopRecords` to handle it.
enum ChangeType: String, CaseIterable {
    case orderConfirmed = "order.confirmed"
    case orderCancelled = "order.cancelled"
    case orderChanged = "order.changed"
    case orderReserved = "order.reserved"
    case orderReleased = "order.released"
    case ticketsRequested = "tickets.requested"
    case paymentOverdue = "payment.overdue"
    case paymentDisputed = "payment.disputed"
    case disputeClosed = "payment.dispute_closed"
    case refundDue = "refund.due"
    case refundSucceeded = "refund.succeeded"
    case refundFailed = "refund.failed"
    case eventCreated = "event.created"
    case eventChanged = "event.changed"
    case seatsBlocked = "seats.blocked"
    case allotmentChanged = "allotment.changed"
    case queueChanged = "queue.changed"
    case wishOffered = "wish.offered"

    init?(of change: JSONValue) { self.init(rawValue: change["type"]?.text ?? "") }
}

extension JSONValue {
    /// A member that is an amount. Nil if it is missing, or beyond what a cluster can take.
    func money(_ key: String) -> Int64? {
        self[key]?.integer.flatMap { 0...100_000_000_000_000 ~= $0 ? $0 : nil }
    }

    /// Those of these members that it has, and that have another value in `other`.
    func members(_ keys: [String], differingFrom other: JSONValue) -> [Member] {
        keys.compactMap { key in
            self[key].flatMap { $0 == other[key] ?? .null ? nil : Member(key, $0) }
        }
    }

    /// An object on one line.
    static func line(_ members: [Member]) -> String {
        let bytes = jsonBody { object in
            for member in members { object.field(key: member.key, member.value) }
        }
        return String(decoding: bytes, as: UTF8.self)
    }

    fileprivate func words(_ keys: [String], of member: String) -> String {
        keys.compactMap { self[member]?[$0]?.text }.joined(separator: " ")
    }
}
