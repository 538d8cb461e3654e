import HTTPProtocol
import PaymentProviders
import Primitives
import ProviderStandIns
import Testing

/// A stand-in's state is determined by its inputs.
struct ReplayTests {
    /// A day at a shop whose provider misbehaves.
    private func trade(_ shop: inout StripeShop, seed: UInt64) {
        let methods = [
            "pm_card_visa", "pm_card_visa_chargeDeclined", "pm_card_threeDSecure2Required",
            "pm_slow", "pm_card_pendingRefund", "pm_card_refundFail",
        ]
        var random = PRNG(seed: seed)
        for number in 1...80 {
            shop.pass(Int64(random.next(below: 4)))
            _ = shop.call("GET", "/v1/payment_intents?limit=3")
            let id = shop.create(attempt: "pay_\(number)")
            guard !id.isEmpty else { continue }
            _ = shop.confirm(id, methods[Int(random.next(below: 6))], key: "c\(number)")
            if random.next(below: 2) == 0 { _ = shop.act(id) }
            if random.next(below: 2) == 0 { _ = shop.refund(id, "&amount=100") }
            for webhook in shop.stripe.takeWebhooks(at: shop.now) {
                let status = random.next(below: 3) == 0 ? 500 : 200
                shop.stripe.recordWebhookResponse(status, to: webhook, at: shop.now)
            }
        }
    }

    @Test(arguments: 1...5) func aReplayRebuildsTheSameStripeAccount(seed: UInt64) throws {
        var shop = try StripeShop(Misbehaviour(seed: seed))
        trade(&shop, seed: seed)
        var later = try StripeShop()
        later.now = shop.now
        for input in shop.stripe.takeInputs() {
            // Round-trips the input through the form that a file stores.
            var line: [UInt8] = []
            line.appendJSONObject { input.writeRecord(to: &$0) }
            #expect(!String(decoding: line, as: UTF8.self).contains("sk_test_1"))
            let read = try #require(StandInInput(try JSONValue(parsing: line)))
            #expect(read == input)
            later.stripe.replay(read)
        }
        shop.stripe.misbehaviour = .none
        #expect(later.charges() == shop.charges())
        for path in ["payment_intents", "refunds", "events"] {
            let target = "/v1/\(path)?limit=100"
            #expect(later.call("GET", target).json == shop.call("GET", target).json)
        }
        // Both shops continue their day in the same way.
        shop.pass(60)
        later.pass(60)
        #expect(later.create() == shop.create())
        #expect(later.charges() == shop.charges())
    }

    @Test func anUndeliveredWebhookIsResentAfterAReplay() throws {
        var shop = try StripeShop()
        let id = shop.create()
        _ = shop.confirm(id, "pm_card_visa_chargeDeclined")
        let first = try #require(shop.stripe.takeWebhooks(at: shop.now).first)
        shop.stripe.recordWebhookResponse(200, to: first, at: shop.now)
        _ = shop.confirm(id)
        #expect(shop.stripe.takeWebhooks(at: shop.now).count == 1)
        var later = try StripeShop()
        for input in shop.stripe.takeInputs() { later.stripe.replay(input) }
        #expect(later.takeEventTypes() == ["payment_intent.succeeded"])
    }

    /// Even a body that no shop would send can be recorded and read back.
    @Test func anInputWithAnyBodyRoundTrips() throws {
        var shop = try StripeShop()
        var request = StripeShop.request("POST", "/v1/refunds", key: "k")
        request.body = Array(UInt8.min...UInt8.max)
        #expect(shop.stripe.respond(to: request, at: shop.now).status == 400)
        for input in shop.stripe.takeInputs() {
            var line: [UInt8] = []
            line.appendJSONObject { input.writeRecord(to: &$0) }
            #expect(StandInInput(try JSONValue(parsing: line)) == input)
        }
    }

    @Test(arguments: ["{}", #"{"at_ms":1,"method":"GET"}"#, #"{"delivered":"evt_1"}"#])
    func otherJSONIsNotReadAsAnInput(text: String) throws {
        #expect(StandInInput(try JSONValue(parsing: Array(text.utf8))) == nil)
    }
}
