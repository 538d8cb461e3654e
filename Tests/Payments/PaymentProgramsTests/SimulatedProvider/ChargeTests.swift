import HTTPProtocol
import PaymentProtocol
import Primitives
import SimulatedDisks
import TestSupport
import Testing

@testable import PaymentPrograms

/// The report of charges, with which an outsider counts the money.
struct ChargeTests {
    private func provider() throws -> DiskProvider {
        var provider = try DiskProvider(SharedDisk())
        for (id, amount, currency) in [
            ("pay_1", 100, "EUR"), ("pay_2", 200, "USD"), ("pay_3", 300, "EUR"),
        ] as [(String, Int64, String)] {
            let reference = try provider.make(id, amount: amount, currency: currency)
            _ = try provider.confirm(reference, at: .at(0))
        }
        _ = try provider.make("pay_4")
        _ = try provider.cancel(try provider.make("pay_5"))
        _ = try provider.refund(
            RefundTerms(id: "ref_1", paymentReference: "pi_pay_3", amount: 250), as: "re_1",
            at: .at(0))
        return provider
    }

    private func value(_ response: HTTPResponse) throws -> JSONValue {
        try JSONValue(parsing: response.body)
    }

    @Test func onlyCapturedPaymentsAreCharges() throws {
        let report = try value(ChargeReport.everything(provider().book))
        guard case .array(let charges)? = report["data"] else { throw NeverHappened() }
        #expect(charges.map { $0["attempt_id"]?.text } == ["pay_1", "pay_2", "pay_3"])
        #expect(charges.map { $0["amount"]?.integer } == [100, 200, 300])
        #expect(charges.map { $0["amount_refunded"]?.integer } == [0, 0, 250])
        #expect(charges.allSatisfy { $0["status"]?.text == "succeeded" })
    }

    @Test func totalsAreByCurrency() throws {
        let book = try provider().book
        let expected = """
            {"totals":[{"currency":"EUR","count":2,"amount":400,"amount_refunded":250},\
            {"currency":"USD","count":1,"amount":200,"amount_refunded":0}]}
            """
        #expect(String(decoding: ChargeReport.totals(book).body, as: UTF8.self) == expected)
        #expect(
            try value(ChargeReport.everything(book))["totals"]
                == value(ChargeReport.totals(book))["totals"])
    }

    @Test func onePaymentHasOneChargeOrNone() throws {
        let book = try provider().book
        let charge = try value(ChargeReport.charge(ofPayment: "pay_2", book))
        #expect(charge["data"]?[0]?["amount"]?.integer == 200)
        #expect(charge["data"]?[1] == nil)
        for id in ["pay_4", "pay_5", "pay_6"] {
            #expect(
                try value(ChargeReport.charge(ofPayment: id, book))["data"] == .array([]))
        }
    }

    @Test func theQuerySelectsChargesOrTotals() throws {
        let directory = try TemporaryDirectory()
        let provider = try ProviderFixture(in: directory)
        for id in ["pay_1", "pay_2"] {
            _ = try provider.confirm(try provider.createID(id, amount: 100))
        }
        #expect(try provider.charges("?attempt_id=pay_2").map(\.id) == ["pay_2"])
        let totals = try provider.call(.get, "/charges?include=totals")
        #expect(totals["totals"]?[0]?["amount"]?.integer == 200)
        #expect(totals["data"] == nil)
        #expect(try provider.call(.get, "/charges?include=everything").status == 400)
        #expect(try provider.call(.get, "/charges?attempt_id=%ZZ").status == 400)
    }

    @Test func thousandsOfChargesAreReported() throws {
        var book = ProviderBook()
        for number in 0..<10_000 {
            let payment = ProviderPayment(
                id: "pay_\(number)", reference: "pi_\(number)", status: .requiresConfirmation,
                amount: 4_500, currency: "EUR")
            book.apply(
                .created(
                    ProviderBook.Payment(
                        visible: payment, token: "tok_visa", createdAt: Instant.at(0).wall)))
            book.apply(.statusChanged(reference: payment.reference, .succeeded, dueAt: nil))
        }
        let body = ChargeReport.everything(book).body
        #expect(body.count { $0 == UInt8(ascii: "{") } == 10_002)
        #expect(book.totals.map(\.amount) == [45_000_000])
    }
}
