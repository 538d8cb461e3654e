import Inventory
import Primitives
import SaleChecks

/// The checkers' own books: who has paid what, and who is owed what. They follow the committed
/// commands one by one, and know nothing about how the inventory finds a creditor.
///
/// Their main rule is that an order keeps only the money that its seats are worth. The rest,
/// without a fee that the seller has named, is owed to the person who has the order at that moment.
///
/// For example, Ann pays 50 EUR for two seats and hands the order to Bob. Then one seat is
/// cancelled. The order is now worth 25 EUR, so the books record a debt of 25 EUR to Bob.
/// `Books+Comparison.swift` checks that the inventory has made a matching refund.
///
/// A till is a seller's API key at a counter, which takes cash and pays refunds out.
struct Books {
    /// A user, under the name and address that they have given.
    struct Person: Equatable {
        var user: String
        var holder: TicketHolder?
    }

    /// What the books know about one order.
    struct Account {
        /// The first order of its `Chain`.
        let chain: OrderID
        var user: String
        /// The people who had the order before, oldest first.
        var formerHolders: [Person] = []
        var wasErased = false
        var isBooked = false
        /// What the order's seats are worth now.
        var worth: Int64 = 0
    }

    /// Orders that exchanges connect. Money moves only between these.
    struct Chain {
        var orders: [OrderID] = []
        var payments: [PaymentID] = []
        var refunds: [RefundID] = []
        /// The debts that arose in the current entry and have no refund yet, oldest first.
        var debts: [Debt] = []
    }

    /// Money that must go back to a person, the creditor.
    struct Debt {
        let order: OrderID
        let user: String
        /// The creditor's index among the people who have had the order.
        let tenure: Int
        var amount: Int64
        /// Whether the money never paid for seats.
        var isSurplus = false
        /// The orders that connect the debt with its money. The first is the order whose payments
        /// must be refunded. Exchanges lead from there to the last, which is `order`.
        var path: [OrderID]
        /// If an order of another event has passed this debt on, that order's refund.
        var request: RefundID?
    }

    struct Payment {
        let currency: String
        let amount: Int64
        /// The API key that has taken a pay-later order's money.
        let cashier: String?
        let method: String
        /// The API key that has reported a seller's money, if the log names it.
        let reporter: String?
        /// Whether a seller has reported the money without a reference.
        let lackedReference: Bool
        /// For a second charge, whether somebody must look at it before it is refunded.
        var needsReview: Bool?
    }

    struct Refund {
        let debt: Debt
        let payment: PaymentID
        /// Usually its own id. If a chargeback has replaced a refund and the shop later wins that
        /// dispute, the money is due again, and the new refund has the first one's id here.
        let original: RefundID
        var row: RefundRow
        /// Whether the order's former event was asked to return this money, because it has the
        /// payment.
        var isPassedOn = false
        /// What the provider has reported.
        var isMade = false
        var hasFailed = false
        var payouts: [Payout] = []

        var pending: Payout? { payouts.first { $0.status == .pending } }

        var received: Int64 {
            payouts.reduce(isMade && !hasFailed ? row.amount : 0) {
                $0 + ($1.status == .succeeded ? $1.amount : 0)
            }
        }
    }

    var accounts: [OrderID: Account] = [:]
    var chains: [OrderID: Chain] = [:]
    /// Payments that have taken money.
    var payments: [PaymentID: Payment] = [:]
    var refunds: [RefundID: Refund] = [:]
    var refundIDs: [ShardID: [UInt64: RefundID]] = [:]
    /// The chains that the current entry has changed.
    var changed: Set<OrderID> = []
    var violations: [Violation] = []
    /// Disputes by payment and reference. They are kept apart from `payments`, because a dispute
    /// may be reported before the payment's success.
    var disputes: [PaymentID: [String: Dispute]] = [:]
    private var ordersByEvent: [EventID: [OrderID]] = [:]
    /// Money that stays in an old order's payments for this hold of another event.
    private var credits: [HoldID: Int64] = [:]
    /// The holds without an order, by user. An erasure names its user only by a hash, so the
    /// command itself serves as the dictionary's key. `erasedHolds` has those that have lost a name
    /// in an erasure.
    private var holds: [ErasePersonalData: Set<HoldID>] = [:]
    private var erasedHolds: Set<HoldID> = []
    /// The holds of exchanges that must inherit their old order's email address, each with its
    /// user's erasure command. After that erasure, there is no address to inherit.
    private var holdsInheritingEmail: [HoldID: ErasePersonalData] = [:]
    var lateMoney = LateMoneyCheck()
    /// The payouts that facts have stated for refunds of the current entry.
    var statedPayouts: [RefundID: (payout: Payout, isNew: Bool)] = [:]

    mutating func expect(_ holds: Bool, _ rule: Violation.Rule, _ what: @autoclosure () -> String) {
        if !holds { violations.append(Violation(rule, what())) }
    }

    /// A refund that names a payment must take all of its money from there.
    private mutating func applyCheckingNamedPayment(
        _ logged: Command, to inventory: inout Inventory
    )
        -> Outcome
    {
        guard case .shard(_, .correctOrder(let correction)) = logged.unattributed,
            case .refund(let amount) = correction.action, let payment = correction.payment
        else { return inventory.apply(logged) }
        let earlierCount = inventory.refunds(ofPayment: payment).count
        let outcome = inventory.apply(logged)
        guard case .order(_, .first) = outcome else { return outcome }
        let new = inventory.refunds(ofPayment: payment).dropFirst(earlierCount)
        expect(new.reduce(0) { $0 + $1.amount } == amount, .refundIsNamed, "\(correction): \(new)")
        return outcome
    }

    /// Applies the command to the inventory, and books what it has done.
    mutating func apply(_ logged: Command, to inventory: inout Inventory, in entry: LogIndex) {
        guard case .shard(let shard, let command) = logged.unattributed else {
            _ = inventory.apply(logged)
            return
        }
        if case .bookOrders(let orders) = command {
            return apply(orders, as: logged, to: &inventory, in: entry)
        }
        let key: String? = if case .attributed(let owner, _, _) = logged { owner } else { nil }
        var order: OrderView?
        var owed: Int64?
        if case .giveOrder(let change) = command { order = inventory.order(change.order) }
        if case .observeRefund(let report) = command {
            owed = inventory.openRefund(report.refund)?.amount
        }
        if case .erasePersonalData(let erasure) = command { erase(erasure, in: shard, inventory) }
        let before = lateMoney.look(before: command, inventory)
        let outcome = applyCheckingNamedPayment(logged, to: &inventory)
        violations += lateMoney.flaws(of: command, outcome, after: before, inventory)
        if case .bookPaid(let paid) = command, case .order(let order, .first) = outcome {
            expect(paid.currency == order.event.currency, .oneCurrency, "\(paid) is booked")
        }
        switch (command, outcome) {
        case (.hold, .hold(let hold, .first)):
            holds[ErasePersonalData(user: hold.user), default: []].insert(hold.id)
            if hold.terms?.formerOrder != nil {
                holdsInheritingEmail[hold.id] = ErasePersonalData(user: hold.user)
            }
        case (.giveOrder(let change), .order):
            guard let order else { break }
            // A new holder lifts the duty to inherit the old order's email address. An exchange has
            // an order before it is booked if its first payment has failed.
            if change.annotations?.holder != nil { holdsInheritingEmail[order.hold] = nil }
            handOver(order, change)
        case (.cancelOrder(let cancellation), .order(_, .first)):
            settle(cancellation.order, inventory, refunding: cancellation.amount)
        case (.cancelSeats(let cancellation), .order(_, .first)):
            settle(cancellation.order, inventory, refunding: cancellation.amount)
        case (.correctOrder(let correction), .order(let new, .first)):
            let amount: Int64? = if case .refund(let sum) = correction.action { sum } else { nil }
            settle(new.id, inventory, refunding: amount)
        case (.settlePayment(let report), .order(let order, .first)):
            if report.isPaid { check(report, for: order) }
            let isPlain = report.refundsIfUnused != true
            let isSecondCharge = report.isPaid && payments[report.payment] != nil
            let reported = isPlain && !isSecondCharge ? nil : report.payment
            settle(order.id, inventory, cashier: key, reported: reported, isPlain: isPlain)
        case (.bookPaid, .order(let order, .first)):
            let first = order.payments.first { payments[$0.id] != nil && !$0.isSurplus }
            settle(order.id, inventory, cashier: key, reported: first?.id, isPlain: true)
        case (_, .order(let order, .first)): settle(order.id, inventory)
        case (_, .payment(let payment, .first)): settle(payment.order, inventory)
        case (.moveStep(let step), .done): take(step, inventory)
        case (.expireDue, _): settleCancelledShows(in: shard, inventory)
        case (.observeRefund(let report), .done), (.observeRefund(let report), .paidOut),
            (.observeRefund(let report), .payout):
            take(report, by: key, owed, in: entry)
            if report.method == ObserveRefund.sameMoney { shareWonDisputes(report, inventory) }
            if case .payout(let answer, _) = outcome { check(answer, to: report) }
        case (.observeDispute(let report), .done), (.observeDispute(let report), .feature):
            take(report, inventory)
        // These commands must not change any creditor, so all open debts are compared again.
        case (.archiveEvent, _), (.purgeEvent, _), (.erasePersonalData, _):
            for refund in refunds.values where refund.row.status == .due {
                touch(refund.debt.order)
            }
        case (_, _): break
        }
    }

    /// Marks the order's chain for comparison at the end of the entry.
    mutating func touch(_ order: OrderID) {
        if let chain = accounts[order]?.chain { changed.insert(chain) }
    }

    // MARK: people

    /// Records a change of the order's user or holder. A different user or name counts as a new
    /// person. An order's first name doesn't, unless an earlier name was erased.
    private mutating func handOver(_ order: OrderView, _ change: GiveOrder) {
        guard var account = accounts[order.id] else { return }
        let (old, new) = (order.terms?.annotations.holder, change.annotations?.holder?.name)
        let isRenamed = new != nil && new != old?.name && (old != nil || account.wasErased)
        let hasNewUser = (change.user ?? account.user) != account.user
        if isRenamed || hasNewUser {
            account.formerHolders.append(Person(user: account.user, holder: old))
        } else if change.annotations?.holder == TicketHolder() {
            // An empty holder erases the order's names, including those of former holders.
            account.formerHolders = account.formerHolders.map { Person(user: $0.user) }
            if old != nil { account.wasErased = true }
        }
        account.user = change.user ?? account.user
        accounts[order.id] = account
        touch(order.id)
    }

    private mutating func erase(
        _ erasure: ErasePersonalData, in shard: ShardID, _ inventory: Inventory
    ) {
        holdsInheritingEmail = holdsInheritingEmail.filter { $0.value != erasure }
        for id in holds[erasure, default: []]
        where id.shard == shard && inventory.hold(id)?.terms?.annotations.holder != nil {
            erasedHolds.insert(id)
        }
        for (id, var account) in accounts where id.shard == shard {
            for index in account.formerHolders.indices
            where ErasePersonalData(user: account.formerHolders[index].user) == erasure {
                account.formerHolders[index].holder = nil
            }
            if ErasePersonalData(user: account.user) == erasure,
                inventory.order(id)?.terms?.annotations.holder != nil
            {
                account.wasErased = true
            }
            accounts[id] = account
        }
    }

    // MARK: money that comes in

    private mutating func check(_ report: SettlePayment, for order: OrderView) {
        guard let payment = order.payments.first(where: { $0.id == report.payment }) else { return }
        let isBooking = order.confirmedAt != nil && accounts[order.id]?.isBooked != true
        expect(
            report.expectedAmount ?? payment.amount == payment.amount, .chargedAsShown,
            "\(order.user) has paid \(report), which is booked as \(payment.amount)")
        expect(
            !payment.isPayLater || order.event.content.status != .cancelled
                || report.refundsIfUnused == true && !isBooking,
            .termsOfSale, "\(order.user) has paid \(report) for a cancelled show")
    }

    /// Books the order's new payments, and the change in what its seats are worth.
    /// - Parameters:
    ///   - refund: the amount that a seller has chosen to give back.
    ///   - reported: the payment that a seller's report names, if it may be a second charge.
    ///   - isPlain: whether that report lacks `refundsIfUnused`, so that a person must review it.
    ///   - credit: the amount that stays for seats of another event.
    private mutating func settle(
        _ id: OrderID, _ inventory: Inventory, refunding refund: Int64? = nil,
        cashier: String? = nil, reported: PaymentID? = nil, isPlain: Bool = false,
        keeping credit: Int64 = 0
    ) {
        guard let order = inventory.order(id) else { return }
        open(order)
        // If the reported payment or the order has its money already, this is a second charge.
        let booking = order.payments.first {
            order.status == .confirmed && $0.status == .succeeded && !$0.isSurplus
        }
        let firstID = reported.flatMap { payments[$0] == nil ? booking?.id : $0 }
        let first = order.payments.first { $0.id == firstID && payments[$0.id] != nil }
        let paid = receivePayments(of: order, cashier: cashier, after: first, isPlain: isPlain)
        let isBooking = order.confirmedAt != nil && accounts[id]?.isBooked == false
        // The money that the order no longer needs: new payments plus the fall in its worth. It is
        // negative if an exchange's new seats cost more than was paid for them.
        let unneeded = paid + revalue(order) - credit
        if isBooking, let former = order.terms?.formerOrder.flatMap({ inventory.order($0) }) {
            check(order, replacing: former)
            if order.terms?.move == nil {
                // Within one event, the old seats pay for the new ones, and the rest is owed.
                owe(unneeded + revalue(former), for: former.id)
            } else {
                // Between events, the old order is settled later, by the step `finish`.
                credits[order.hold] = -unneeded
            }
            return
        }
        // If the exchange's old event was purged meanwhile, there is nothing to settle.
        if isBooking, order.terms?.move != nil { return }
        let isSurplus = paid > 0 && (order.status != .cancelled || first != nil)
        owe(refund ?? unneeded, for: id, isSurplus: isSurplus)
    }

    private mutating func check(_ order: OrderView, replacing former: OrderView) {
        let id = order.id.text
        let addresses = [order, former].map(\.terms?.annotations.holder?.email)
        expect(
            holdsInheritingEmail[order.hold] == nil || addresses[0] == addresses[1],
            .correctionsStay,
            "\(id) goes to \(addresses[0] as Any), not \(addresses[1] as Any)")
        expect(
            order.event.organization == former.event.organization, .keysBind,
            "\(id) is paid for with another organization's money")
        expect(
            order.event.currency == former.event.currency, .oneCurrency,
            "\(id) is paid for with \(former.event.currency)")
        expect(
            !order.payments.contains(where: \.isPayLater), .termsOfSale,
            "\(id) is an exchange, and was reserved")
    }

    mutating func open(_ order: OrderView) {
        defer { touch(order.id) }
        guard accounts[order.id] == nil else { return }
        let chain = order.terms?.formerOrder.flatMap { accounts[$0]?.chain } ?? order.id
        accounts[order.id] = Account(
            chain: chain, user: order.user, wasErased: erasedHolds.remove(order.hold) != nil)
        holds[ErasePersonalData(user: order.user)]?.remove(order.hold)
        chains[chain, default: Chain()].orders.append(order.id)
        ordersByEvent[order.event.content.event.event, default: []].append(order.id)
    }

    /// Records the order's new successful payments, and returns their sum. A payment by the
    /// provider `moved` is skipped, because it only represents money in another event's order.
    mutating func receivePayments(
        of order: OrderView, cashier: String?, after first: PaymentView?, isPlain: Bool
    ) -> Int64 {
        let new = order.payments.filter {
            $0.status == .succeeded && payments[$0.id] == nil && $0.provider != PaymentRow.moved
        }
        for payment in new {
            payments[payment.id] = Payment(
                currency: order.event.currency, amount: payment.amount,
                cashier: payment.isPayLater ? cashier : nil, method: payment.method,
                reporter: cashier,
                lackedReference: payment.provider == PaymentRow.external
                    && payment.reference.isEmpty,
                needsReview: first.flatMap {
                    isPlain ? true : needsReview(after: $0, reportedBy: cashier)
                })
            chains[accounts[order.id]?.chain ?? order.id]?.payments.append(payment.id)
        }
        return new.reduce(0) { $0 + $1.amount }
    }

    /// Whether a second charge may be the money of the first payment. Nil if the books don't know
    /// which key has reported that payment's reference.
    private func needsReview(after first: PaymentView, reportedBy cashier: String?) -> Bool? {
        guard let known = payments[first.id] else { return nil }
        if known.lackedReference { return first.reference.isEmpty ? known.method != "cash" : nil }
        return known.reporter.map { $0 != cashier && known.method != "cash" }
    }

    /// Updates what the order is worth.
    /// - Returns: by how much its worth has fallen.
    mutating func revalue(_ order: OrderView) -> Int64 {
        let rebate = order.terms?.rebates.price(of: order.seats) ?? 0
        let worth = order.status == .confirmed ? order.amount - rebate : 0
        let before = accounts[order.id]?.worth ?? 0
        accounts[order.id]?.worth = worth
        accounts[order.id]?.isBooked = order.confirmedAt != nil
        return before - worth
    }

    // MARK: money that goes back

    mutating func owe(_ amount: Int64, for order: OrderID, isSurplus: Bool = false) {
        guard let account = accounts[order], amount != 0 else { return }
        chains[account.chain]?.debts.append(
            Debt(
                order: order, user: account.user, tenure: account.formerHolders.count,
                amount: amount, isSurplus: isSurplus, path: [order]))
    }

    private mutating func settleCancelledShows(in shard: ShardID, _ inventory: Inventory) {
        let orders = ordersByEvent.filter {
            $0.key.shard == shard && inventory.event($0.key)?.content.status == .cancelled
        }
        .values.joined().filter { accounts[$0]?.worth != 0 }.compactMap { inventory.order($0) }
        for order in orders.sorted(by: { $0.number < $1.number }) { settle(order.id, inventory) }
    }

    /// Books a step of an exchange between two events (a move).
    private mutating func take(_ step: MoveStep, _ inventory: Inventory) {
        switch step.action {
        case .finish:
            settle(step.order, inventory, keeping: credits.removeValue(forKey: step.hold) ?? 0)
        // The new event asks the old one for a refund, so the debt passes to the old order.
        case .refund(let number, _) where step.hasBounced == nil:
            guard let id = refundIDs[step.hold.shard]?[number], let refund = refunds[id],
                !refund.isPassedOn, let chain = accounts[step.order]?.chain
            else { return }
            refunds[id]?.isPassedOn = true
            var debt = refund.debt
            debt.amount = refund.row.amount
            debt.request = id
            debt.path.insert(step.order, at: 0)
            chains[chain]?.debts.append(debt)
            touch(step.order)
        case .pledge, .release, .refund: break
        }
    }
}

extension HoldTermsView {
    /// The order whose seats the hold replaces, in any event.
    var formerOrder: OrderID? { exchange?.order ?? move?.order }
}

extension EventView {
    var currency: String { content.event.currency }
    var organization: String? { Owner(content.event.owner).organization }
}
