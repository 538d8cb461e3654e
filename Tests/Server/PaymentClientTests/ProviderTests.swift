import Inventory
import NodeCore
import PaymentProtocol
import Primitives
import SystemIO
import TestSupport
import Testing

@testable import PaymentPrograms

struct ProviderTests {
    private let directory: TemporaryDirectory
    private let provider: ProviderService
    private let client: ClientFixture

    init() throws {
        directory = try TemporaryDirectory()
        let loop = try makeLoop()
        let provider = try ProviderService(
            loop: loop,
            configuration: ProviderConfiguration(
                listen: [.loopback], directory: directory.path,
                webhookSecret: SavedSecret(file: [1]), webhookURLs: []))
        self.provider = provider
        guard let address = provider.address else { throw NeverHappened() }
        client = try ClientFixture(loop: loop, address: address) { try provider.iterate() }
    }

    private var charges: [ProviderPayment] { Array(provider.provider.book.charges) }

    /// The payment, with the reference that the provider gives it.
    private func created(_ payment: PaymentDetails) throws -> PaymentDetails {
        let created = try #require(try client.call(.create(payment)).payment)
        #expect(created.status == .requiresConfirmation)
        return payment.with(reference: created.reference)
    }

    @Test func createThenConfirmCharges() throws {
        let payment = try created(.sample(amount: 700))
        let confirmed = try client.call(.confirm(payment)).payment
        #expect(
            confirmed
                == ProviderPayment(
                    id: payment.id.text, reference: payment.reference, status: .succeeded,
                    amount: 700, currency: "EUR"))
        #expect(try client.call(.fetch(payment)).payment == confirmed)
        #expect(charges == [confirmed])
    }

    @Test func aPaymentThatTheProviderDoesNotKnowIsAbsent() throws {
        let payment = PaymentDetails.sample()
        #expect(try client.call(.fetch(payment)).isAbsent)
        for reference in ["", "pi_gone", "a/b c"] {
            #expect(try client.call(.confirm(payment.with(reference: reference))).isAbsent)
            #expect(try client.call(.cancel(payment.with(reference: reference))).isAbsent)
        }
    }

    @Test func aCancelledPaymentChargesNothing() throws {
        let payment = try created(.sample())
        #expect(try client.call(.cancel(payment)).payment?.status == .cancelled)
        #expect(try client.call(.confirm(payment)).payment?.status == .cancelled)
        #expect(charges.isEmpty)
    }

    @Test func aDeclinedCardIsReportedAsDeclined() throws {
        let payment = try created(.sample(token: "tok_declined"))
        #expect(try client.call(.confirm(payment)).payment?.status == .declined)
    }

    @Test func aLostAnswerIsUnknownAndFoundByAFetch() throws {
        let payment = try created(.sample(token: "tok_unknown"))
        #expect(try client.call(.confirm(payment)).unknownReason != nil)
        #expect(try client.call(.fetch(payment)).payment?.status == .succeeded)
    }

    @Test func aRefundIsGivenOnceAndRefusedBeforeTheCharge() throws {
        let payment = try created(.sample(amount: 700))
        let refund = RefundView.sample(of: payment, reference: payment.reference, amount: 700)
        #expect(try client.call(.refund(refund)).refusalReason?.contains("422") == true)
        _ = try client.call(.confirm(payment))
        let first = try #require(try client.call(.refund(refund)).refundReference)
        #expect(try client.call(.refund(refund)).refundReference == first)
        #expect(charges.map(\.amountRefunded) == [700])
    }

    /// "Absent" would be retried at once, forever.
    @Test func aRefundOfAnUnknownPaymentIsUnknownNotAbsent() throws {
        let refund = RefundView.sample(of: .sample(), reference: "pi_gone")
        #expect(try client.call(.refund(refund)).unknownReason?.contains("404") == true)
    }

    @Test func aPaymentForAnotherAmountIsRefused() throws {
        _ = try created(.sample(amount: 700))
        let reason = try client.call(.create(.sample(amount: 701))).refusalReason
        #expect(reason == "status 422: this payment id was used for 700 EUR")
    }

    @Test func manyPaymentsAtOnceAreAllSettled() throws {
        for number in 1...200 { client.start(.create(.sample(UInt128(number)))) }
        try client.wait(forResults: 200)
        for payment in client.results.compactMap(\.result.payment) {
            let id = try #require(PaymentID(payment.id))
            client.start(.confirm(.sample(id.bits, reference: payment.reference)))
        }
        try client.wait(forResults: 400)
        #expect(client.results[200...].allSatisfy { $0.result.payment?.status == .succeeded })
        #expect(charges.count == 200)
    }
}
