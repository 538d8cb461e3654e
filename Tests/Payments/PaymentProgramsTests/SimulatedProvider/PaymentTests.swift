import HTTPProtocol
import Inventory
import Primitives
import SystemIO
import TestSupport
import Testing

/// Create, confirm, cancel and refund as a client of the provider sees them.
struct PaymentTests {
    let directory: TemporaryDirectory
    let provider: ProviderFixture

    init() throws {
        directory = try TemporaryDirectory()
        provider = try ProviderFixture(in: directory)
    }

    @Test func aConfirmedPaymentIsACharge() throws {
        let id = try provider.createID("pay_1", amount: 700)
        #expect(try provider.charges().isEmpty)
        #expect(try provider.confirm(id)["status"]?.text == "succeeded")
        #expect(
            try provider.charges() == [Charge(id: "pay_1", amount: 700, refunded: 0)])
    }

    @Test func creatingTwiceFindsTheFirst() throws {
        let first = try provider.create("pay_1")
        #expect(first.status == 200)
        #expect(first["status"]?.text == "requires_confirmation")
        #expect(try provider.create("pay_1") == first)
        _ = try provider.confirm(try provider.createID("pay_1"))
        #expect(try provider.create("pay_1")["status"]?.text == "succeeded")
        #expect(try provider.charges().count == 1)
    }

    @Test func theSamePaymentWithAnotherAmountIsRefused() throws {
        _ = try provider.create("pay_1", amount: 700)
        #expect(try provider.create("pay_1", amount: 701).status == 422)
        #expect(try provider.fetch("pay_1")["amount"]?.integer == 700)
    }

    /// A hold that can be placed but not paid for would be useless.
    @Test func theMostExpensiveHoldCanBePaid() throws {
        let amount = Int(SectionPrice.amountMax) * HoldSeats.seatsMax
        #expect(try provider.create("pay_1", amount: amount).status == 200)
    }

    @Test func confirmingAgainChargesOnce() throws {
        let id = try provider.createID("pay_1")
        let first = try provider.confirm(id)
        #expect(try provider.confirm(id) == first)
        #expect(try provider.charges().count == 1)
    }

    @Test func aDeclinedPaymentStaysDeclined() throws {
        let id = try provider.createID("pay_1", token: "tok_declined")
        #expect(try provider.confirm(id)["status"]?.text == "declined")
        #expect(try provider.cancel(id)["status"]?.text == "declined")
        #expect(try provider.confirm(id)["status"]?.text == "declined")
        #expect(try provider.charges().isEmpty)
    }

    @Test func aCancelledPaymentNeverSucceeds() throws {
        let id = try provider.createID("pay_1")
        #expect(try provider.cancel(id)["status"]?.text == "cancelled")
        #expect(try provider.confirm(id)["status"]?.text == "cancelled")
        #expect(try provider.charges().isEmpty)
    }

    @Test func aSuccessfulPaymentCannotBeCancelled() throws {
        let id = try provider.createID("pay_1")
        _ = try provider.confirm(id)
        #expect(try provider.cancel(id)["status"]?.text == "succeeded")
        #expect(try provider.charges().count == 1)
    }

    @Test func aLatePaymentIsAnsweredOnceItSucceeds() throws {
        let id = try provider.createID("pay_1", token: "tok_slow_40")
        var reply: Reply?
        try provider.send(.post, "/v1/payments/\(id)/confirm") { reply = $0 }
        try provider.iterate { (try? provider.fetch("pay_1"))?["status"]?.text == "processing" }
        provider.clock.advance(by: Milliseconds(39))
        #expect(try provider.fetch("pay_1")["status"]?.text == "processing")
        #expect(reply == nil)
        provider.clock.advance(by: Milliseconds(1))
        try provider.iterate { reply != nil }
        #expect(reply?["status"]?.text == "succeeded")
        #expect(try provider.charges().count == 1)
    }

    @Test func everyConfirmOfALatePaymentIsAnswered() throws {
        let id = try provider.createID("pay_1", token: "tok_slow_60")
        var replies: [Reply] = []
        for _ in 0..<3 {
            try provider.send(.post, "/v1/payments/\(id)/confirm") { replies.append($0) }
        }
        try provider.iterate { (try? provider.fetch("pay_1"))?["status"]?.text == "processing" }
        provider.clock.advance(by: Milliseconds(60))
        try provider.iterate { replies.count == 3 }
        #expect(replies.allSatisfy { $0["status"]?.text == "succeeded" })
        #expect(try provider.charges().count == 1)
    }

    @Test func cancellingALatePaymentAnswersWaitingConfirms() throws {
        let id = try provider.createID("pay_1", token: "tok_timeout")
        var waiting: Reply?
        try provider.send(.post, "/v1/payments/\(id)/confirm") { waiting = $0 }
        try provider.iterate { (try? provider.fetch("pay_1"))?["status"]?.text == "processing" }
        #expect(try provider.cancel(id)["status"]?.text == "cancelled")
        try provider.iterate { waiting != nil }
        #expect(waiting?["status"]?.text == "cancelled")
        #expect(try provider.charges().isEmpty)
    }

    @Test func anUnansweredPaymentIsChargedAndFoundByAPoll() throws {
        let id = try provider.createID("pay_1", token: "tok_unknown")
        #expect(try provider.confirm(id) == .noAnswer)
        #expect(try provider.fetch("pay_1")["status"]?.text == "succeeded")
        #expect(try provider.charges().count == 1)
        #expect(try provider.confirm(id)["status"]?.text == "succeeded")
    }

    @Test func aRefundIsGivenOnce() throws {
        let id = try provider.createID("pay_1", amount: 700)
        _ = try provider.confirm(id)
        let first = try provider.refund("ref_1", of: id, amount: 700)
        #expect(first.status == 200)
        #expect(first["refund_reference"]?.text?.isEmpty == false)
        #expect(try provider.refund("ref_1", of: id, amount: 700) == first)
        #expect(
            try provider.charges() == [Charge(id: "pay_1", amount: 700, refunded: 700)])
    }

    @Test func restoredClustersRefundTopsUpAForgottenOne() throws {
        let id = try provider.createID("pay_1", amount: 700)
        _ = try provider.confirm(id)
        let lost = try provider.refund("ref_1", of: id, amount: 300)["refund_reference"]?.text ?? ""
        let other = #"{"refund_id":"ref_2","refund_reference":"\#(lost)","amount":200}"#
        for _ in 1...2 {
            let made = try provider.refund(
                "ref_1", of: id, amount: 300, #","settled_refunds":[\#(other)]"#)
            #expect(made["refund_id"]?.text == "ref_1" && made["amount"]?.integer == 300)
            #expect(try provider.charges() == [Charge(id: "pay_1", amount: 700, refunded: 500)])
        }
        let tooMany = Array(repeating: other, count: 101).joined(separator: ",")
        for list in ["7", "[{}]", "[\(other.replacing(":200", with: ":-1"))]", "[\(tooMany)]"] {
            let more = #","settled_refunds":\#(list)"#
            #expect(try provider.refund("ref_3", of: id, amount: 1, more).status == 400)
        }
    }

    @Test func theSameRefundWithOtherTermsIsRefused() throws {
        let id = try provider.createID("pay_1", amount: 700)
        let other = try provider.createID("pay_2", amount: 700)
        _ = try provider.confirm(id)
        _ = try provider.confirm(other)
        _ = try provider.refund("ref_1", of: id, amount: 300)
        #expect(try provider.refund("ref_1", of: id, amount: 301).status == 422)
        #expect(try provider.refund("ref_1", of: other, amount: 300).status == 422)
        #expect(try provider.charges().map(\.refunded) == [300, 0])
    }

    @Test func noMoreIsRefundedThanWasCharged() throws {
        let id = try provider.createID("pay_1", amount: 700)
        #expect(try provider.refund("ref_0", of: id, amount: 1).status == 422)
        _ = try provider.confirm(id)
        #expect(try provider.refund("ref_1", of: id, amount: 701).status == 422)
        #expect(try provider.refund("ref_2", of: id, amount: 400).status == 200)
        #expect(try provider.refund("ref_3", of: id, amount: 301).status == 422)
        #expect(try provider.refund("ref_4", of: id, amount: 300).status == 200)
        #expect(try provider.charges().map(\.refunded) == [700])
    }
}
