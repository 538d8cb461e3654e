import HTTPProtocol
import Testing

@testable import holdfast_bench

/// A cluster's account of a sale of four seats: two confirmed orders and a cancelled one.
private struct AuditedSale {
    let hall = Stadium(sections: 1, rowsPerSection: 1, seatsPerRow: 4)
    var promises: [AcknowledgedOrder] = []
    var shown: [OrderReceipt] = []
    var charges: [Charge] = []
    var booked = [0, 1, 2, 3]

    init() {
        add("ord_1", [0, 1], .confirmed)
        add("ord_2", [2], .cancelled)
        add("ord_3", [2, 3], .confirmed)
    }

    mutating func add(_ id: String, _ numbers: [Int], _ ending: AcknowledgedOrder.Ending) {
        let seats = numbers.map(SeatNumber.init)
        var order = OrderReceipt(
            orderID: id, holdID: "hold-of-\(id)", userID: "fan", seats: seats,
            status: "confirmed", amount: hall.price(of: seats))
        promises.append(AcknowledgedOrder(order: order, ending: ending))
        if ending == .cancelled { order.status = "cancelled" }
        order.payments = ["declined", "succeeded"].map {
            .init(paymentID: "\($0)-of-\(id)", status: $0, amount: order.amount)
        }
        shown.append(order)
        charges.append(
            Charge(
                attemptID: "succeeded-of-\(id)", amount: order.amount,
                amountRefunded: ending == .cancelled ? order.amount : 0))
    }

    var audit: SaleAudit {
        get throws {
            var bytes: [UInt8] = [0, 0, 0, 0, 0, 0, 0, 0, 4, 0, 0, 0, 0]
            for seat in booked { bytes[12] |= 2 << UInt8(seat * 2) }
            let map = try #require(SeatMap(bytes, seatCount: 4))
            let evidence = AuditEvidence(
                orders: [("fan", shown)], maps: [map, map], charges: charges)
            return SaleAudit(evidence, promises, in: hall)
        }
    }
}

struct AuditTests {
    /// The titles of the audit's findings after a change.
    private func titles(_ change: (inout AuditedSale) -> Void) throws -> [String] {
        var sold = AuditedSale()
        change(&sold)
        return try sold.audit.findings.kinds.map(\.title)
    }

    @Test func aCorrectSaleHasNoFindings() throws {
        let audit = try AuditedSale().audit
        #expect(audit.findings.isEmpty)
        #expect(audit.ordersConfirmed == 2 && audit.ordersCancelled == 1 && audit.seatsBooked == 4)
        #expect(audit.charges == 3 && audit.refunds == 1)
        #expect(audit.amountKept == audit.amountOfOrders && audit.amountKept == 4 * 3_500)
    }

    @Test func everyFieldOfAnOrderIsCompared() throws {
        let changes: [(inout OrderReceipt) -> Void] = [
            { $0.holdID = "hold_9" }, { $0.seats = [SeatNumber(1), SeatNumber(0)] },
            { $0.amount += 1 }, { $0.status = "cancelled" },
        ]
        for change in changes {
            let titles = try titles { change(&$0.shown[0]) }
            #expect(titles.first == "an order differs from its acknowledgement")
        }
    }

    @Test func anOrderMustAppearOnceInItsUsersList() throws {
        #expect(
            try titles { $0.shown.append($0.shown[0]) } == [
                "an order does not appear exactly once in its user's list"
            ])
        #expect(
            try titles { $0.shown[0].userID = "another" }.first
                == "an order does not appear exactly once in its user's list")
        #expect(try titles { $0.shown.removeFirst() }.first == "an acknowledged order is missing")
    }

    @Test func anOrderIsPaidExactlyOnceAtItsPrice() throws {
        let changes: [(inout OrderReceipt) -> Void] = [
            { $0.payments[0].status = "succeeded" }, { $0.payments.removeLast() },
            { $0.payments[1].amount -= 1 },
        ]
        for change in changes {
            let titles = try titles { change(&$0.shown[0]) }
            #expect(titles.first == "an order was not paid exactly once at its price")
        }
    }

    @Test func aSeatInTwoOrdersIsReported() throws {
        #expect(try titles { $0.add("ord_4", [1], .confirmed) } == ["a seat was sold twice"])
    }

    @Test func aSeatMapMustMatchTheOrders() throws {
        let title = ["a seat map and the orders differ"]
        #expect(try titles { $0.booked.removeLast() } == title)
        #expect(try titles { $0.booked = [0, 1] } == title)
    }

    @Test func anUnacknowledgedOrderIsReported() throws {
        #expect(try titles { $0.promises.removeLast() } == ["an order was never acknowledged"])
        #expect(
            try titles {
                $0.add("ord_4", [1], .confirmed)
                $0.shown[3].status = "pending"
            } == ["an order is not settled", "money was kept without an order"])
    }

    /// Somebody cancels an order whose payment was declined a moment ago.
    @Test func anUnpaidOrderMayFailOrBeCancelled() throws {
        for status in ["failed", "cancelled"] {
            #expect(
                try titles {
                    $0.add("ord_4", [1], .confirmed)
                    $0.promises.removeLast()
                    $0.charges.removeLast()
                    $0.shown[3].status = status
                    $0.shown[3].payments.removeLast()
                } == [])
        }
    }

    @Test func everyChargeMatchesItsOrder() throws {
        #expect(try titles { $0.charges.removeFirst() } == ["an order was never charged"])
        #expect(
            try titles { $0.charges.append($0.charges[0]) }.contains(
                "an attempt was charged twice"))
        let differs = ["a charge differs from its order"]
        #expect(try titles { $0.charges[0].amount += 100 } == differs)
        #expect(try titles { $0.charges[1].amountRefunded = 0 } == differs)
        #expect(try titles { $0.charges[0].amountRefunded = 7_000 } == differs)
    }

    @Test func aChargeWithoutAnOrderMustBeRefunded() throws {
        let stray = Charge(attemptID: "pay-9", amount: 900, amountRefunded: 900)
        #expect(try titles { $0.charges.append(stray) } == [])
        #expect(
            try titles {
                $0.charges.append(stray)
                $0.charges[3].amountRefunded = 899
            } == ["money was kept without an order"])
    }

    @Test func chargesAreReadFromTheProvidersList() {
        let text = """
            {"data":[{"payment_id":"pi_1","attempt_id":"pay_1","status":"succeeded",\
            "amount":3500,"currency":"EUR","amount_refunded":0}]}
            """
        #expect(
            Charge.list(Array(text.utf8)) == [
                Charge(attemptID: "pay_1", amount: 3_500, amountRefunded: 0)
            ])
        #expect(Charge.list(Array("{\"data\":[{\"attempt_id\":\"pay_1\"}]}".utf8)) == nil)
    }
}
