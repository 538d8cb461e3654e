import CommandSupport
import HTTPProtocol
import Primitives
import Testing

@testable import Organizer

/// The comparison behind `holdfast reconcile`.
struct ReconciliationTests {
    /// A provider's charges and the ledger's rows, which agree except for the planted differences.
    private struct Books {
        var random: PRNG
        var charges: [Charge] = []
        var ledger = LedgerTotals()
        var planted: [String: Reconciliation.Difference.Kind] = [:]

        mutating func pick(_ count: UInt64) -> Int64 { Int64(random.next() % count) }

        mutating func post(
            _ type: String, _ amount: Int64, _ id: String, _ fields: [String: String] = [:]
        ) throws {
            let usual = [
                "type": type, "payment_id": id, "currency": "EUR", "provider": "external",
                "method": "card", "seller": "shop", "at": "2027-01-01T00:00:00Z",
            ]
            let texts = usual.merging(fields) { $1 }.map { JSONValue.Member($0, .string($1)) }
            try ledger.add(entry: .object(texts + [.init("amount", .integer(amount))]))
        }

        /// Amounts are multiples of 10, so no pending payout can explain a planted difference.
        mutating func moveMoney(of id: String, _ charge: inout Charge) throws {
            let amount = 10 + 10 * pick(50)
            switch pick(6) {
            case 0:
                try post("payout", -amount, id)
                charge.refunded += amount
            case 1: try post("payout", -amount, id, ["method": "cash"])
            case 2:
                let method = ["method": pick(2) == 0 ? "card" : "transfer"]
                try post("payout", -amount, id, method)
                try post("refund_returned", amount, id, method)
            case 3:
                try post("dispute_lost", -amount, id)
                charge.chargedBack += amount
            case 4:
                try post("dispute_lost", -amount, id)
                try post("dispute_won", amount, id)
            default:
                ledger.add(
                    owed: .fields([
                        "payment_id": .string(id), "waits_for": .string("provider"),
                        "amount": .integer(amount),
                    ]))
                charge.refunded += amount * pick(2)
            }
        }

        mutating func sell(_ number: Int) throws {
            let reference = ["ch_\(number)", "pi_\(number)", "receipt \(number)"][Int(pick(3))]
            var sale = charge("\(number)", for: "pay_\(number).0", amount: 0)
            for part in 0...pick(3) {
                try post("payment", 9_000, "pay_\(number).\(part)", ["reference": reference])
                sale.amount += 9_000
                for _ in 0..<pick(5) { try moveMoney(of: "pay_\(number).\(part)", &sale) }
            }
            var second = charge("\(number)b", for: "pay_\(number).0", amount: 9_000)
            switch pick(16) {
            case 0: return planted[reference] = .missing
            case 1: (sale.currency, planted[reference]) = (Currency("USD"), .otherCurrency)
            case 2: (sale.refunded, planted[reference]) = (sale.refunded + 1, .providerHasLess)
            case 3: (sale.amount, planted[reference]) = (sale.amount * 100, .providerHasMore)
            case 4 where sale.names.contains(reference):
                planted[second.id] = .unknown
                charges.append(second)
                if pick(2) == 0 { return planted[reference] = .missing }
            case 5:
                second.refunded = second.amount
                charges.append(second)
            default: break
            }
            charges.append(sale)
        }
    }

    private static func charge(_ name: String, for payment: String, amount: Int64) -> Charge {
        Charge(
            id: "ch_\(name)", names: [payment, "pi_\(name)", "ch_\(name)"], amount: amount,
            refunded: 0, currency: Currency("EUR"))
    }

    @Test(arguments: 1...20 as ClosedRange<UInt64>)
    func reconciliationFindsEveryPlantedDifferenceAndNoOther(seed: UInt64) throws {
        var books = Books(random: PRNG(seed: seed))
        for number in 0..<200 { try books.sell(number) }
        let charges = seed.isMultiple(of: 2) ? books.charges : books.charges.reversed()
        let found = try Reconciliation.differences(
            between: charges, and: books.ledger.payments, expecting: .init())
        #expect(Set(books.planted.values).count == 5)
        #expect(
            found.map { "\($0.reference) \($0.kind)" }.sorted()
                == books.planted.map { "\($0) \($1)" }.sorted())
    }

    @Test(arguments: [
        ["method": "cash"], ["method": "import"], ["seller": "desk"],
        ["method": "transfer"], ["provider": "stripe"],
        ["at": "2026-12-31T23:59:59.999Z"], ["at": "2027-02-01T00:00:00Z"],
    ])
    func aPaymentThatIsNotExpectedIsStillCompared(_ fields: [String: String]) throws {
        var books = Books(random: PRNG(seed: 1))
        for number in 1...3 {
            let reference = ["reference": "ch_\(number)"]
            try books.post(
                "payment", 900, "pay_\(number)", reference.merging(number < 3 ? fields : [:]) { $1 }
            )
        }
        try books.post("payment", 900, "pay_4")
        let found = try Reconciliation.differences(
            between: [Self.charge("1", for: "", amount: 9)], and: books.ledger.payments,
            expecting: .init(
                names: [(.seller, "shop"), (.method, "card"), (.provider, "external")],
                from: WallTime(typed: "2027-01-01T00:00Z", for: ""),
                to: WallTime(typed: "2027-02-01T00:00Z", for: "")))
        #expect(found.map(\.reference) == ["ch_1", "ch_3"])
    }

    /// Below level 15, the first payment doesn't get the reference.
    @Test(arguments: [true, false])
    func moneyThatWasRecordedTwiceIsComparedOnce(isReferenceStored: Bool) throws {
        var books = Books(random: PRNG(seed: 1))
        try books.post("payment", 900, "pay_1")
        try books.post("payment", 900, "pay_2", ["reference": "pi_1"])
        try books.post("payout", -900, "pay_2", ["method": "same_money"])
        books.ledger.add(
            present: .fields([
                "payment_id": .string("pay_1"), "provider": .string("external"),
                "status": .string("succeeded"),
                "reference": isReferenceStored ? .string("pi_1") : .null,
            ]))
        let found = try Reconciliation.differences(
            between: [Self.charge("1", for: "pay_1", amount: 900)],
            and: books.ledger.distinctPayments, expecting: .init())
        #expect(found.isEmpty)
    }

    @Test(arguments: [("card", 0), ("cash", 1)])
    func aChargeIsNotTheCashThatStaffTookForItsPayment(method: String, count: Int) throws {
        var books = Books(random: PRNG(seed: 1))
        try books.post("payment", 900, "pay_1", ["method": method])
        let found = try Reconciliation.differences(
            between: [Self.charge("1", for: "pay_1", amount: 900)], and: books.ledger.payments,
            expecting: .init())
        #expect(found.count == count)
    }
}
