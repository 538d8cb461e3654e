import HTTPProtocol
import PaymentProtocol
import Primitives
import SimulatedDisks
import Testing

@testable import PaymentPrograms

/// Payments that need an action from the buyer, and slow refunds.
struct ActionTests {
    @Test(arguments: [
        ("tok_3ds", ProviderPayment.Status.succeeded), ("tok_3ds_declined", .declined),
    ])
    func aPaymentWaitsForItsBuyer(token: String, end: ProviderPayment.Status) throws {
        var provider = try DiskProvider(SharedDisk())
        let id = try provider.make("pay_1", token: token)
        _ = try provider.confirm(id, page: "http://h/act/", at: .at(0))
        _ = try provider.confirm(id, at: .at(1))
        #expect(provider.status("pay_1") == .requiresAction)
        guard case .now(let answer) = try provider.find(id: "pay_1", page: "http://h/act/") else {
            Issue.record("no answer")
            return
        }
        #expect(String(decoding: answer.body, as: UTF8.self).contains("http://h/act/\(id)"))
        #expect(provider.book.totals.isEmpty)
        _ = try provider.act(id)
        #expect(provider.status("pay_1") == .requiresConfirmation)
        _ = try provider.confirm(id, at: .at(2))
        #expect(provider.status("pay_1") == end)
        _ = try provider.act(id)
        #expect(provider.status("pay_1") == end)
    }

    @Test func aPaymentWaitingForItsBuyerCanBeCancelled() throws {
        let disk = SharedDisk()
        var provider = try DiskProvider(disk)
        let id = try provider.make("pay_1", token: "tok_3ds")
        _ = try provider.confirm(id, at: .at(0))
        _ = try provider.commit()
        var next = try DiskProvider(disk.copy)
        _ = try next.cancel(id)
        _ = try next.act(id)
        #expect(next.status("pay_1") == .cancelled)
    }

    @Test func aLateRefundIsPendingUntilItsTime() throws {
        let disk = SharedDisk()
        var provider = try DiskProvider(disk)
        let refund = try provider.refundOfPayment(token: "tok_refund_slow_500")
        #expect(provider.book.refund(id: "ref_1")?.status == .pending)
        #expect(try provider.commit().allSatisfy { if case .refund = $0 { false } else { true } })
        var next = try DiskProvider(disk.copy)
        next.settleDue(at: .at(500))
        #expect(next.book.refund(id: "ref_1")?.status == .succeeded)
        _ = try next.refund(refund, as: "re_2", at: .at(500))
        #expect(next.book.totals.map(\.amountRefunded) == [4_500])
    }

    @Test func aSuccessfulRefundCanFailLater() throws {
        var provider = try DiskProvider(SharedDisk())
        _ = try provider.refundOfPayment(token: "tok_refund_fails")
        #expect(provider.book.refund(id: "ref_1")?.status == .succeeded)
        provider.settleDue(at: .at(1_000))
        #expect(provider.book.refund(id: "ref_1")?.status == .failed)
        #expect(provider.book.totals.map(\.amountRefunded) == [0])
        let refunds = try provider.commit().compactMap { event in
            if case .refund(let refund, _, _) = event { refund.status } else { nil }
        }
        #expect(refunds == [.succeeded, .failed])
    }
}

extension SimulatedProvider where Store == SharedDisk {
    /// Makes a payment with this token and requests a full refund.
    fileprivate mutating func refundOfPayment(
        token: String
    ) throws(ProviderProblem) -> RefundTerms {
        let reference = try make("pay_1", token: token)
        _ = try confirm(reference, at: .at(0))
        let refund = RefundTerms(id: "ref_1", paymentReference: reference, amount: 4_500)
        _ = try self.refund(refund, as: "re_1", at: .at(0))
        return refund
    }
}
