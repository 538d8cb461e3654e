import Inventory
import NodeCore
import Primitives
import SaleChecks

/// Checks three promises against the clients' requests and answers at the end of a run: an API key
/// does only what it may, a seller's prices apply, and an erased name is gone.
struct ShopCheck {
    private(set) var violations: [Violation] = []
    /// When each new key and each revocation was acknowledged.
    private var keyIssuedAt: [KeyID: UInt64] = [:]
    private var revoked: [KeyID: UInt64] = [:]
    /// The keys that have asked to pay for each hold, or to take the money of its pay-later order.
    private var sellers: [HoldID: Set<String>] = [:]
    /// The keys that have reported money for each hold. Staff may find that such a key took it.
    private var reporters: [HoldID: Set<String>] = [:]
    private var purchases: [PaymentID: Purchase] = [:]
    private var holdsOfOrders: [OrderID: HoldID] = [:]
    /// When the hold with each ticket holder's name was acknowledged. `erased` has the start of
    /// each user's last acknowledged erasure, which must remove all earlier names.
    private var named: [String: UInt64] = [:]
    private var erased: [UInt128: UInt64] = [:]
    private var holds: [HoldID] = []
    private var orders: [OrderID] = []
    /// The holds of which staff have said that two sellers have reported the same money.
    private let reviewedHolds: Set<HoldID>

    /// A payment that a key has asked for.
    private struct Purchase {
        let hold: HoldID
        /// The API keys that may have taken its money.
        var takers: Set<String>
        var isPayLater = false
        var mayBeCash = false
    }

    /// - Parameter inventory: the state at the log's end.
    init(_ history: NodeHistory, _ inventory: Inventory) {
        let reviewed = history.sameMoneyRefunds.compactMap { inventory.refund($0)?.payment }
        reviewedHolds = Set(reviewed.compactMap { inventory.payment($0)?.hold })
        for call in history.calls {
            if case .write(let write) = call.operation { record(write, of: call) }
        }
        for call in history.calls where call.isAccepted {
            switch call.operation {
            case .write(.by(let requester, let write)):
                checkKey(requester, of: call, inventory)
                checkPrices(of: write, call.success)
                // An organizer may do anything. Other keys need the right to this particular write.
                if requester.mayOrganize || isPermitted(write, requester, call, inventory) {
                    continue
                }
                violations.append(Violation(.keysBind, "\(requester.owner) has done \(write)"))
            case .write(let write): checkPrices(of: write, call.success)
            case .read(.by(let requester, _), _): checkKey(requester, of: call, inventory)
            case .read, .administer: break
            }
        }
        for hold in holds.compactMap({ inventory.hold($0) }) { check(hold.terms, of: hold.user) }
        for order in orders.compactMap({ inventory.order($0) }) {
            check(order.terms, of: order.user)
        }
    }

    private mutating func record(_ write: WriteOperation, of call: NodeHistory.Call) {
        switch (write, call.success) {
        case (.by(let requester, .purchase(let payment)), let outcome):
            record(payment, by: requester.owner)
            if case .order(let order, _)? = outcome { orders.append(order.id) }
        case (.by(let requester, .settlePayment(let report)), _) where report.isPaid:
            if report.method == "cash" { purchases[report.payment]?.mayBeCash = true }
            guard let purchase = purchases[report.payment] else { break }
            reporters[purchase.hold, default: []].insert(requester.owner)
            guard purchase.isPayLater else { break }
            purchases[report.payment]?.takers.insert(requester.owner)
            sellers[purchase.hold]?.insert(requester.owner)
        case (.by(_, .hold(let hold)), let outcome):
            holds.append(HoldID(beside: hold.event, bits: hold.holdBits))
            guard outcome != nil, let name = hold.annotations?.holder?.name else { break }
            named[name] = call.endedAt
        // Stops tracking this name, because a correction may enter it again after an erasure.
        case (.by(_, .giveOrder(let change)), _):
            named[change.annotations?.holder?.name ?? ""] = nil
        case (.keys(.issue(let key)), _?): keyIssuedAt[key.id] = call.endedAt
        // A revocation counts only if the key's creation was acknowledged before it was sent. Until
        // then, a repeated attempt may issue the key again.
        case (.keys(.revoke(let revocation)), _?)
        where keyIssuedAt[revocation.key] ?? .max <= call.calledAt:
            revoked[revocation.key] = revoked[revocation.key] ?? call.endedAt
        case (.erasePersonalData(let erasure), _?): erased[erasure.user] = call.calledAt
        case (_, _): break
        }
    }

    private mutating func record(_ payment: NewPayment, by seller: String) {
        var purchase = Purchase(hold: payment.hold, takers: [seller])
        switch payment.form {
        case .paid(let method, _, _, _): purchase.mayBeCash = method == "cash"
        case .paying(_, let isPayLater): purchase.isPayLater = isPayLater
        case .token: break
        }
        purchases[PaymentID(beside: payment.hold, bits: payment.paymentBits)] = purchase
        holdsOfOrders[OrderID(beside: payment.hold, bits: payment.orderBits)] = payment.hold
        sellers[payment.hold, default: []].insert(seller)
    }

    /// Checks that the API key wasn't revoked, and has only reached its own organization's events.
    private mutating func checkKey(
        _ key: Requester, of call: NodeHistory.Call, _ inventory: Inventory
    ) {
        if let end = key.issuedKey.flatMap({ revoked[$0] }), end < call.calledAt {
            violations.append(Violation(.keysBind, "a revoked key has done \(call.operation)"))
        }
        var owners = call.answer?.eventOwners ?? []
        if case .write(.by(_, .payOutRefund(let refund, _, _, _))) = call.operation {
            owners += [inventory.owner(of: refund)].compactMap(\.self)
        }
        guard let organization = key.organization,
            owners.contains(where: { Owner($0).organization != organization })
        else { return }
        violations.append(Violation(.keysBind, "\(organization) has done \(call.operation)"))
    }

    /// Whether a seller's key may have had the right to this write.
    private func isPermitted(
        _ write: WriteOperation, _ key: Requester, _ call: NodeHistory.Call, _ inventory: Inventory
    ) -> Bool {
        // Whether this key took part in the order's sale. An unknown order passes.
        func maySell(_ order: OrderID?) -> Bool {
            order.flatMap { holdsOfOrders[$0] }.flatMap { sellers[$0] }?.contains(key.owner) ?? true
        }
        switch (write, call.success) {
        case (.cancelOrder(let order, _, _, _), _): return maySell(order)
        case (.correctOrder(let correction), _): return maySell(correction.order)
        case (.giveOrder, .order(let order, _)?):
            return order.payments.contains(where: \.isPayLater) || maySell(order.id)
        // Any key may pay out the refund of a cash payment. Other refunds need a key that took the
        // money.
        case (.payOutRefund(let refund, _, _, _), _):
            guard let payment = inventory.refund(refund)?.payment, let purchase = purchases[payment]
            else { return true }
            let all = sellers[purchase.hold]?.union(reporters[purchase.hold] ?? [])
            let takers = reviewedHolds.contains(purchase.hold) ? all : nil
            return purchase.mayBeCash || (takers ?? purchase.takers).contains(key.owner)
        // Only a payment's own seller may report it as failed, unless it is a pay-later order's.
        case (.settlePayment(let report), _) where !report.isPaid && key.issuedKey != nil:
            guard let purchase = purchases[report.payment] else { return true }
            return purchase.isPayLater || purchase.takers.contains(key.owner)
        // Only the old order's seller may set the prices of an exchange.
        case (_, .hold(let hold, _)?) where key.issuedKey != nil:
            let setsPrices = !write.prices.isEmpty || write.namesSellersType(of: hold)
            return !setsPrices || maySell(hold.terms?.formerOrder)
        case (_, _): return true
        }
    }

    /// Checks that a seller's prices apply, and that buyers don't get the sellers' ticket types.
    private mutating func checkPrices(of write: WriteOperation, _ outcome: Outcome?) {
        guard case .hold(let hold, .first)? = outcome else { return }
        var isAsAsked = write.prices.allSatisfy { seat, amount in
            hold.terms?.fares.price(of: [NodeSale.index(seat)]) == amount
        }
        if case .hold(let new) = write {
            isAsAsked = new.isBySeller || !write.namesSellersType(of: hold)
            if let amounts = new.amounts, new.options?.exchange == nil {
                isAsAsked = hold.amount == amounts.values.reduce(0, +)
            }
        }
        if !isAsAsked {
            violations.append(Violation(.termsOfSale, "\(write) costs \(hold.amount)"))
        }
    }

    /// Checks that a hold or an order has no name that was erased. Exchanges copy names, and the
    /// copies must go, too.
    private mutating func check(_ terms: HoldTermsView?, of user: String) {
        guard let name = terms?.annotations.holder?.name, let given = named[name],
            let erasure = erased[ErasePersonalData(user: user).user], given < erasure
        else { return }
        violations.append(Violation(.erasedStaysErased, "\(user) is still called \(name)"))
    }
}

extension WriteOperation {
    /// The prices that a seller sets, by seat.
    fileprivate var prices: [String: Int64] {
        if case .hold(let hold) = self { return hold.amounts ?? [:] }
        if case .amendHold(let change) = self { return change.amounts }
        return [:]
    }

    fileprivate func namesSellersType(of hold: HoldView) -> Bool {
        var types: [String: String] = [:]
        if case .hold(let hold) = self { types = hold.options?.tickets ?? [:] }
        if case .amendHold(let change) = self { types = change.tickets }
        return hold.event.content.event.sellersTypes?.contains(where: types.values.contains) == true
    }
}

extension Answer {
    /// The owners of the events that the answer tells of.
    fileprivate var eventOwners: [String] {
        if case .outcome(.hold(let hold, _)) = self { return [hold.event.content.event.owner] }
        if case .outcome(.order(let order, _)) = self { return [order.event.content.event.owner] }
        if case .feature(.openRefunds(let page)) = self {
            return page.rows.map(\.event.event.owner)
        }
        return []
    }
}

extension NodeHistory.Call {
    /// The outcome, unless it is unknown or a refusal.
    fileprivate var success: Outcome? {
        guard case .outcome(let outcome)? = answer else { return nil }
        if case .refused = outcome { return nil }
        return outcome
    }

    var isAccepted: Bool {
        if case .feature? = answer { return true }
        return success != nil
    }
}

/// Checks each payment that the log began against the request that asked for it. The amount must be
/// the one that the buyer saw, and a cluster without a provider must charge nobody.
struct CheckoutCheck {
    private(set) var violations: [Violation] = []

    init(_ history: NodeHistory, _ provider: NodeProvider, _ log: AnswerCheck) {
        for call in history.calls {
            guard case .write(.purchase(let asked)) = call.operation else { continue }
            let id = PaymentID(beside: asked.hold, bits: asked.paymentBits)
            guard let payment = log.account(of: id)?.payment else { continue }
            if case .outcome(.refused(.noProvider))? = call.answer {
                violations.append(
                    Violation(.ownChargesNothing, "\(id.text) was refused, and began"))
            }
            if let shown = asked.expectedAmount, payment.amount != shown {
                violations.append(
                    Violation(.chargedAsShown, "\(id.text) is of \(payment.amount), not \(shown)"))
            }
            if payment.provider == PaymentRow.own,
                provider.payments[id] != nil || payment.status != .declined
            {
                violations.append(
                    Violation(.ownChargesNothing, "\(id.text) is \(payment.status)"))
            }
        }
    }
}
