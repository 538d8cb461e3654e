import Inventory
import RandomSales
import SaleChecks
import Testing

/// The audited sale restarts after every entry that changes wishes, and the other one never does.
@Test(arguments: [WishOrder.arrival, .lot], 1...2 as ClosedRange<UInt64>)
func randomWishesKeepEveryRuleWithAndWithoutRestarts(order: WishOrder, seed: UInt64) {
    var plan = RandomSale.Plan(seed: seed, operationCount: 700)
    plan.clientCount = 6
    plan.seatCount = 14
    plan.maxSeatsPerUser = 4
    plan.pauseMicroseconds = 20...400_000
    plan.wishOrder = order
    let undisturbed = RandomSale(plan)
    plan.isAudited = true
    let sale = RandomSale(plan)
    #expect(sale.violations.prefix(1) == [])
    #expect(sale.digest == undisturbed.digest)
    #expect(LinearizabilityCheck.verdict(of: sale.history).judgement == .linearizable)

    var history = sale.history
    history.operations.removeAll {
        if case .hold(let hold, _) = $0.action { hold.key.hasPrefix("wish_") } else { false }
    }
    #expect(sale.history.operations.count - history.operations.count > 10)
    #expect(LinearizabilityCheck.verdict(of: history).judgement != .linearizable)
}
