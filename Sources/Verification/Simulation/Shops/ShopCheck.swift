import Inventory
import NodeCore
import Primitives
import SaleChecks

/// Checks the promises about keys and erasures, from what clients asked and were told.
struct ShopCheck {
    private(set) var violations: [Violation] = []
    /// When each revocation was acknowledged.
    private var revoked: [KeyID: UInt64] = [:]
    /// The keys that have asked to pay for each hold.
    private var sellers: [HoldID: Set<String>] = [:]
    /// When each name was acknowledged, and when each user's last acknowledged erasure began.
    private var named: [String: UInt64] = [:]
    private var erased: [UInt128: UInt64] = [:]
    private var holds: [HoldID] = []
    private var orders: [OrderID] = []

    /// - Parameter inventory: the state at the log's end.
    init(_ history: NodeHistory, _ inventory: Inventory) {
        for call in history.calls {
            if case .write(let write) = call.operation { note(write, of: call) }
        }
        for call in history.calls {
            guard case .write(.by(let requester, let write)) = call.operation,
                let outcome = call.success
            else { continue }
            check(write, by: requester, at: call.calledAt, outcome)
        }
        for hold in holds.compactMap({ inventory.hold($0) }) { check(hold.terms, of: hold.user) }
        for order in orders.compactMap({ inventory.order($0) }) {
            check(order.terms, of: order.user)
        }
    }

    private mutating func note(_ write: WriteOperation, of call: NodeHistory.Call) {
        switch (write, call.success) {
        case (.by(let requester, .purchase(let payment)), let outcome):
            sellers[payment.hold, default: []].insert(requester.owner)
            if case .order(let order, _)? = outcome { orders.append(order.id) }
        case (.by(_, .hold(let hold)), let outcome):
            holds.append(HoldID(beside: hold.event, bits: hold.holdBits))
            guard outcome != nil, let name = hold.annotations?.holder?.name else { break }
            named[name] = call.endedAt
        case (.keys(.revoke(let revocation)), _?):
            revoked[revocation.key] = revoked[revocation.key] ?? call.endedAt
        case (.erasePersonalData(let erasure), _?): erased[erasure.user] = call.calledAt
        case (_, _): break
        }
    }

    private mutating func check(
        _ write: WriteOperation, by requester: Requester, at time: UInt64, _ outcome: Outcome
    ) {
        if let end = requester.issuedKey.flatMap({ revoked[$0] }), end < time {
            violations.append(Violation(.keysBind, "a revoked key has done \(write)"))
        }
        guard !requester.mayOrganize, case .cancelOrder = write,
            case .order(let order, _) = outcome,
            sellers[order.hold]?.contains(requester.owner) == false
        else { return }
        violations.append(Violation(.keysBind, "\(requester.owner) didn't sell \(order.id.text)"))
    }

    /// Exchanges copy names, and the copies must go, too.
    private mutating func check(_ terms: HoldTermsView?, of user: String) {
        guard let name = terms?.annotations.holder?.name, let given = named[name],
            let erasure = erased[ErasePersonalData(user: user).user], given < erasure
        else { return }
        violations.append(Violation(.erasedStaysErased, "\(user) is still called \(name)"))
    }
}

extension NodeHistory.Call {
    /// The outcome, unless it is unknown or a refusal.
    fileprivate var success: Outcome? {
        guard case .outcome(let outcome)? = answer else { return nil }
        if case .refused = outcome { return nil }
        return outcome
    }
}
