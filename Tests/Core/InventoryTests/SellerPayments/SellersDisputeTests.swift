import Inventory
import Primitives
import Testing

/// The guards around a seller's report of a dispute.
struct SellersDisputeTests {
    @Test func disputeOfCashIsRefusedButNotThatOfACardBesideIt() throws {
        var sale = try HostedSale()
        sale.markPaid("R-17", method: "cash")
        sale.charge()
        for charge in ["", "R-17"] {
            #expect(sale.dispute(.lost, of: charge) == "refused paidInCash")
        }
        #expect(sale.dispute(.lost, of: "pi_1") == "done")
    }

    @Test func disputeOfCashFromAReleasedLevelCanStillBeClosed() throws {
        var sale = try HostedSale(level: .v14)
        sale.markPaid(method: "cash")
        #expect(sale.dispute(.open) == "done")
        #expect(sale.world.inventory.log(of: sale.event, .init(), limit: 9)?.rows.count == 1)
        sale.world.level = .current
        #expect(sale.dispute(.won) == "done")
        #expect(sale.order?.isDisputed == false)
    }

    @Test func eventLogNamesTheKeyAndTheChargeOfEachChangeOfADispute() throws {
        var sale = try HostedSale()
        sale.charge()
        sale.charge("pi_2")
        for status in [Dispute.Status.open, .lost, .open, .won, .lost] {
            sale.dispute(status, of: "pi_2")
        }
        let rows = try #require(sale.world.inventory.log(of: sale.event, .init(), limit: 9)).rows
        #expect(
            rows.map(\.action.rawValue)
                == ["payment.disputed", "payment.dispute_lost", "payment.dispute_won"])
        let second = sale.order?.payments.last?.id.text
        #expect(rows.allSatisfy { $0.owner == "shop" && $0.subject == second })
        try sale.world.expectSameAfterRestart()
    }

    @Test(arguments: [Dispute.Status.open, .lost], [false, true])
    func onlyTheChargeThatPaidMarksItsOrder(status: Dispute.Status, isCancelled: Bool) throws {
        var sale = try HostedSale()
        func marks() -> [Bool?] { [sale.order?.isDisputed, sale.order?.hasLostDispute] }
        sale.charge()
        sale.charge("pi_2")
        if isCancelled { _ = sale.world.cancel(sale.payment.order) }
        sale.dispute(status, of: "pi_2")
        #expect(marks() == [false, false])
        sale.dispute(status, of: "pi_1")
        #expect(marks() == [status == .open, status == .lost])
    }

    @Test func moneyThatArrivesForACancelledOrderDoesNotMarkIt() throws {
        var sale = try HostedSale()
        _ = sale.world.settle(sale.payment.id, isPaid: false)
        _ = sale.world.sell(sale.payment.hold, for: 500)
        _ = sale.world.cancel(sale.payment.order)
        sale.world.pass(.seconds(1))
        sale.charge()
        sale.dispute(.lost, of: "pi_1")
        #expect(sale.order?.hasLostDispute == false)
    }

    @Test func disputeThatOvertakesItsChargeMarksTheOrderOnceThatPays() throws {
        var sale = try HostedSale()
        sale.dispute(.open, of: "pi_1")
        #expect(sale.order?.isDisputed == false)
        sale.charge()
        #expect(sale.order?.isDisputed == true)
    }
}
