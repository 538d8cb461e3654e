import CommandSupport
import HTTPProtocol

/// Compares a restored cluster's records with those of the shop and the payment provider. Refunds
/// and freed seats can't be undone, so when in doubt, it reports the uncertainty.
struct Comparison {
    /// Something that the cluster lacks, and what to do about it.
    struct Finding {
        /// The reference that a manual payment should have.
        var id: String
        var charge: Charge?
        var order: ShopRecords.Order?
        var advice: String
        /// The code that unlocks the seats' allotment.
        var code: String?
        /// The order that honours a lost one.
        var newOrder: String?

        /// Whom to write to.
        var contact: String {
            [order?.contact, charge?.payer].compactMap(\.self).first { !$0.isEmpty } ?? ""
        }
    }

    let shop: ShopRecords
    var books: ClusterBooks
    private let charges: [Charge]
    /// Nil if the comparison only reads.
    private var keeper: SeatKeeper?
    /// In the order in which to follow them. Seats are freed before other orders get them.
    private(set) var findings: [Finding] = []
    /// The lost orders that have been sold again. Their buyers need the new tickets.
    private(set) var honoured: [Finding] = []
    /// Whether this run has booked seats, which may have freed others.
    private(set) var hasBooked = false
    /// The cluster's orders that must lose seats, or may have to.
    var unsettled: Set<String> = []
    /// Those among them that must lose seats by a cancellation.
    var uncancelled: Set<String> = []
    /// The lost orders that repeat an exchange, and must wait for earlier lines of the old order.
    var postponed: Set<String> = []

    init(
        _ shop: ShopRecords, _ books: ClusterBooks, _ charges: [Charge], keeper: SeatKeeper?
    ) {
        self.shop = shop
        self.books = books
        self.charges = charges
        self.keeper = keeper
    }

    mutating func run() throws(CommandFailure) {
        let events = shop.events.sorted { $0.key < $1.key }
        // A lost dispute covers the refunds that the next lines make due.
        for dispute in shop.disputes { judgeDispute(dispute) }
        for order in events.flatMap(\.value) {
            guard let known = try books.sale(of: order.event)?[order.id] else { continue }
            if known.open == nil {
                try repeatChanges(of: order, at: known)
            } else {
                try repeatSettlement(of: order, at: known)
            }
        }
        try judgePayouts(of: events.flatMap(\.value))
        let lost = charges.filter { charge in
            books.payment(of: charge).map { $0.isExternal && shop.order(paidBy: charge) != nil }
                ?? true
        }
        let lostIDs = Set(lost.map(\.id))
        for charge in charges where !lostIDs.contains(charge.id) { try judgeRefundedCharge(charge) }
        let payers = Dictionary(
            lost.compactMap { charge in shop.order(paidBy: charge).map { ($0.id, charge) } }
        ) { first, _ in first }
        for (event, orders) in events {
            let paid = orders.filter { $0.isConfirmed && !$0.seats.isEmpty || shop.isReserved($0) }
            guard !paid.isEmpty || shop.eventChanges[event] != nil else { continue }
            let present = try presentID(of: event, with: paid.count)
            for var order in paid {
                order.event = present ?? event
                try judgeLost(order, payers[order.id])
            }
        }
        for charge in lost { judgeUnknown(charge) }
        for (id, changes) in shop.eventChanges.sorted(by: { $0.key < $1.key }) {
            try repeatChanges(changes, ofEvent: id)
        }
    }

    /// See `RecentChanges.doubt`.
    mutating func doubt(about id: String) throws(CommandFailure) -> String {
        try books.recentChanges().doubt(about: id)
    }

    mutating func add(
        _ id: String, _ advice: String, _ charge: Charge? = nil, _ order: ShopRecords.Order? = nil
    ) {
        let code = order.flatMap { keeper?.codes[$0.event] }
        findings.append(Finding(id: id, charge: charge, order: order, advice: advice, code: code))
    }

    // MARK: orders that the cluster has lost

    /// - Parameter charge: the charge that paid for the order, if a provider's list has it.
    private mutating func judgeLost(
        _ order: ShopRecords.Order, _ charge: Charge?
    ) throws(CommandFailure) {
        let sale = try books.sale(of: order.event)
        let id = charge?.id ?? order.id
        let hasMoney = order.exchange != nil || charge.map { $0.amount > $0.refunded } ?? true
        guard sale?[order.id] == nil, hasMoney else { return }
        // The cluster has had this pay-later order, and it has ended there.
        if order.isPayLater, books.payment(order.paymentID) != nil,
            Set(order.seats).isSubset(of: sale?.lastSeats(of: order.id) ?? [])
        {
            return
        }
        var finding = Finding(id: id, charge: charge, order: order, advice: "")
        let receipt = [id, order.id].compactMap(books.payment).first(where: \.isExternal)
        // The repair after an earlier restore has replaced this order, so its replacement counts.
        guard receipt != nil || shop.receipts.isDisjoint(with: [id, order.id]) else { return }
        do throws(CommandFailure) {
            let verdict: Verdict =
                if let receipt { .honoured(receipt.order) } else { try judge(order, id, in: sale) }
            switch verdict {
            case .open(let advice): add(id, advice, charge, order)
            case .honoured(let new):
                if order.isPaidByExchange, let known = sale?[new], known.origin != nil {
                    try repeatChanges(of: order, at: known)
                }
                finding.newOrder = new
                finding.advice = "tell the buyer: only /#order/\(new) and its ticket codes work"
                honoured.append(finding)
            }
        } catch {
            var failure = error
            failure.reason +=
                "\n  This happened at \(id). Run the command again. Until it succeeds, you can't "
                + "know who gets seats. Seats that it has set aside stay that way"
            throw failure
        }
    }

    private enum Verdict {
        case open(advice: String)
        /// The buyer has their seats in this order.
        case honoured(String)

        static func waiting(for order: String) -> Verdict {
            .open(advice: "unclear: settle \(order) first, then compare again")
        }
    }

    /// - Parameter sale: nil if the event was lost.
    private mutating func judge(
        _ order: ShopRecords.Order, _ id: String, in sale: ClusterBooks.Sale?
    ) throws(CommandFailure) -> Verdict {
        if order.isPayLater, let new = sale?.repetition(of: order), !unsettled.contains(new) {
            return .honoured(new)
        }
        let former = try formerOrder(of: order)
        if let former, former.open != nil { return .waiting(for: former.id) }
        let exchange = order.isIntact && order.exchange?.order == former?.id ? order.exchange : nil
        if let exchange, exchange.isReissue, Set(exchange.seats) == Set(former?.seats ?? []) {
            let run = command("order reissue", [exchange.order, order.user])
            return .open(advice: try doubt(about: exchange.order) + "reissue again" + run)
        }
        // Seats on both sides of an exchange stay with the old order until it is repeated.
        var order = order
        if exchange?.isReissue == false, let former, sale?[former.id] != nil {
            order.kept = order.seats.filter {
                former.seats.contains($0) && exchange?.seats.contains($0) == true
            }
        }
        if let verdict = try claim(on: order) { return verdict }
        let waits = exchange == nil && former.map { uncancelled.contains($0.id) } ?? false
        var terms = waits ? ", after the cancellation of \(former?.id ?? "")" : ""
        if order.isPayLater { terms = ", as a reservation" }
        if let exchange {
            let seats = "\(exchange.seats.joined(separator: " ")) of \(exchange.order)"
            guard Set(exchange.seats).isSubset(of: former?.seats ?? []) else {
                return .open(advice: "unclear: these seats replace \(seats), which are gone")
            }
            terms = ", in exchange for \(seats)"
        }
        guard sale != nil else { return .open(advice: "honour once the event exists\(terms)") }
        guard keeper != nil else {
            return .open(advice: "honour\(order.isPayLater ? "" : " or refund")\(terms)")
        }
        if let verdict = try keep(order) { return verdict }
        let advice = "honour: the seats are kept\(terms)"
        guard let keeper, keeper.books, !waits, !postponed.contains(order.id) else {
            return .open(advice: advice)
        }
        do throws(CommandFailure) {
            let new = try keeper.book(order, for: exchange, reference: id)
            hasBooked = true
            return .honoured(new)
        } catch {
            guard error.problemCode != nil else { throw error }
            return .open(advice: "\(advice). They can't be booked now: \(error.reason)")
        }
    }

    /// The cluster's order whose seats became this order's, by one exchange or by several.
    private mutating func formerOrder(
        of order: ShopRecords.Order
    ) throws(CommandFailure) -> ClusterBooks.Order? {
        var (next, seen) = (order.exchange?.order, Set<String>())
        while let id = next, seen.insert(id).inserted {
            let former = shop.orders[id]
            if let known = try books.sale(of: former?.event ?? order.event)?[id] { return known }
            next = former?.exchange?.order
        }
        return nil
    }

    /// - Returns: nil if the seats are kept.
    private mutating func keep(_ order: ShopRecords.Order) throws(CommandFailure) -> Verdict? {
        do throws(CommandFailure) {
            try keeper?.keep(order)
            return nil
        } catch {
            switch error.problemCode {
            case "event_archived": return .open(advice: "unclear: the event is archived")
            case "seats_unavailable": break
            default: throw error
            }
        }
        // Somebody has bought the seats in the meantime, or is about to.
        books.forgetSale(of: order.event)
        return try claim(on: order)
            ?? .open(advice: "unclear: somebody is buying the seats. Compare again later")
    }

    /// Classifies the current owner of an order's seats. Nil if they have none.
    private mutating func claim(on order: ShopRecords.Order) throws(CommandFailure) -> Verdict? {
        guard let sale = try books.sale(of: order.event) else { return nil }
        let wanted = Set(order.seats)
        let owners = sale.owners(of: order.seatsToKeep)
        if let former = owners.first(where: { unsettled.contains($0.id) }) {
            return .waiting(for: former.id)
        }
        // No change reports that a seller's payment has failed, nor did one for a pay-later order
        // before level 12. But its seats were sold again, so it has ended.
        let ended = owners.first { $0.open.map { $0.beganAt < order.changedAt } ?? false }
        if let ended { return .open(advice: try release(ended.id)) }
        let taken = order.isPayLater ? "tell the guest" : "refund"
        // Money that a seller took may be this order's, regardless of who has the seats now.
        let buyers = owners.filter { $0.open == nil && !order.isPayLater }
        guard let owner = buyers.first(where: { $0.isExternal || $0.user == order.user }) else {
            // Any other payment ends soon, and may fail.
            return owners.allSatisfy { $0.open?.isPayLater == false }
                ? nil : .open(advice: "\(taken): somebody else has the seats")
        }
        let isExchanged = owner.origin != nil && owner.origin == order.exchange?.order
        if owner.user == order.user, owner.isExternal || order.amount == 0 || isExchanged,
            wanted.isSubset(of: owner.seats)
        {
            return .honoured(owner.id)
        }
        let seats = owner.seats.filter(wanted.contains).joined(separator: " ")
        return .open(
            advice: "unclear: \(owner.user) has \(seats) from \(owner.id). Does that honour this "
                + "order?")
    }
}

/// The end of a line that names a command of `holdfast`, for pasting into a shell.
func command(_ verb: String, _ words: [String]) -> String {
    let quoted = words.map { word in
        let isPlain = word.allSatisfy { $0.isLetter || $0.isNumber || "_-.".contains($0) }
        return isPlain && !word.isEmpty ? word : "'\(word.replacing("'", with: #"'\''"#))'"
    }
    return "; run: holdfast \(verb) \(quoted.joined(separator: " "))"
}
