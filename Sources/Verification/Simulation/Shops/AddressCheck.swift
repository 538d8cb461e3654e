import Inventory
import Primitives
import SaleChecks

/// Checks that an exchange gets the address that its old order has when the exchange is paid for.
struct AddressCheck {
    private struct Exchange {
        let order: OrderID
        let user: ErasePersonalData
        /// For another event's seats, the old order's addresses since they were pledged. The leader
        /// has read one of them.
        var addresses: [String?] = []
    }

    private var exchanges: [HoldID: Exchange] = [:]

    mutating func note(_ command: ShardCommand, _ outcome: Outcome, _ inventory: Inventory) {
        switch (command, outcome) {
        case (.hold, .hold(let hold, .first)):
            guard let order = hold.terms?.formerOrder else { return }
            exchanges[hold.id] = Exchange(order: order, user: ErasePersonalData(user: hold.user))
        case (.moveStep(let step), .done):
            guard case .pledge = step.action, let order = inventory.order(step.order) else {
                return
            }
            exchanges[step.hold]?.addresses.append(order.address)
        case (.giveOrder, .order(let order, .first)):
            for (hold, exchange) in exchanges
            where exchange.order == order.id && !exchange.addresses.isEmpty {
                exchanges[hold]?.addresses.append(order.address)
            }
        // An erasure also removes what the copy would be compared with.
        case (.erasePersonalData(let erasure), _):
            exchanges = exchanges.filter { $0.value.user != erasure }
        case (_, _): break
        }
    }

    /// Called when the order is booked.
    func flaws(of order: OrderView, replacing former: OrderView) -> [Violation] {
        guard let exchange = exchanges[order.hold],
            !(exchange.addresses + [former.address]).contains(order.address)
        else { return [] }
        let what = "\(order.id.text) goes to \(order.address as Any), not \(former.address as Any)"
        return [Violation(.correctionsStay, what)]
    }
}

extension OrderView {
    fileprivate var address: String? { terms?.annotations.holder?.email }
}
