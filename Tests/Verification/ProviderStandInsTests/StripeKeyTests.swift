import HTTPProtocol
import PaymentProviders
import Primitives
import ProviderStandIns
import Testing

/// Idempotency keys, rate limits, and faults in transit.
struct StripeKeyTests {
    var shop: StripeShop
    init() throws { shop = try StripeShop() }

    private static let body = "amount=4500&currency=eur&payment_method_types[]=card"

    private mutating func create(_ key: String, _ body: String = body) -> StripeReply {
        shop.call("POST", "/v1/payment_intents", body, key: key)
    }

    @Test mutating func theSameKeyReplaysTheFirstAnswer() {
        let first = create("k")
        #expect(first.headers["idempotent-replayed"] == nil)
        let id = first["id"]?.text ?? ""
        _ = shop.confirm(id)
        // The order of the parameters does not matter, and the answer shows the earlier state.
        let replay = create("k", "payment_method_types[0]=card&currency=eur&amount=4500")
        #expect(replay.headers["idempotent-replayed"] == "true")
        #expect(replay["id"] == first["id"])
        #expect(replay.state == "requires_payment_method")
    }

    @Test mutating func reusingAKeyWithOtherParametersIsRefused() {
        _ = create("k")
        let refused = create("k", "amount=4501&currency=eur&payment_method_types[]=card")
        #expect(refused.status == 400)
        #expect(refused.error?["type"]?.text == "idempotency_error")
    }

    @Test mutating func aDeclineIsKeptUnderItsKey() {
        let id = shop.create()
        let first = shop.confirm(id, "pm_card_radarBlock", key: "c")
        let second = shop.confirm(id, "pm_card_radarBlock", key: "c")
        #expect(second.status == 402)
        #expect(second.json == first.json)
        #expect(second.headers["idempotent-replayed"] == "true")
    }

    @Test mutating func anInvalidRequestDoesNotUseUpItsKey() {
        let wrong = shop.call(
            "POST", "/v1/payment_intents", "amount=1.5&currency=eur", key: "k", isMistaken: true)
        #expect(wrong.status == 400)
        #expect(create("k").status == 200)
    }

    @Test mutating func aKeyIsForgottenAfterADay() {
        let first = create("k")
        shop.pass(24 * 3_600 - 1)
        #expect(create("k")["id"] == first["id"])
        shop.pass(1)
        #expect(create("k")["id"] != first["id"])
    }

    @Test mutating func aRequestInProgressLocksItsKey() {
        shop.stripe.misbehaviour = Misbehaviour(.failed(.stillInFlight))
        #expect(create("k").status == 0)
        let refused = create("k")
        #expect(refused.status == 409)
        #expect(refused.code == "idempotency_key_in_use")
        shop.pass(2)
        #expect(create("k").status == 200)
        #expect(shop.call("GET", "/v1/payment_intents").ids.count == 1)
    }

    @Test(arguments: [Fault.Failure.beforeEffect, .afterEffect])
    mutating func aKeyReplaysA500(failure: Fault.Failure) {
        shop.stripe.misbehaviour = Misbehaviour(.failed(failure))
        #expect(create("k").status == 500)
        #expect(create("k").status == 500)
        let made = shop.call("GET", "/v1/payment_intents").ids.count
        #expect(made == (failure == .afterEffect ? 1 : 0))
    }

    @Test mutating func aRequestWithALostAnswerCanBeRetried() {
        shop.stripe.misbehaviour = Misbehaviour(.answerLost, .requestLost, .gatewayTimeout)
        #expect(create("k").status == 0)
        #expect(create("l").status == 0)
        let request = StripeShop.request("POST", "/v1/payment_intents", Self.body, key: "m")
        #expect(shop.stripe.respond(to: request, at: shop.now).status == 504)
        #expect(create("k").headers["idempotent-replayed"] == "true")
        #expect(create("l").headers["idempotent-replayed"] == nil)
        #expect(create("m").headers["idempotent-replayed"] == "true")
        #expect(shop.call("GET", "/v1/payment_intents").ids.count == 3)
    }

    @Test mutating func refusalsChangeNothing() {
        shop.stripe.misbehaviour = Misbehaviour(.refused(.tooManyRequests), .refused(.conflict))
        #expect(create("k").status == 429)
        #expect(create("k").status == 409)
        #expect(create("k").headers["idempotent-replayed"] == nil)
    }

    @Test mutating func eachOperationHasARateLimit() throws {
        shop = try StripeShop(limits: .live)
        for _ in 0..<25 { #expect(shop.call("GET", "/v1/events").status == 200) }
        let refused = shop.call("GET", "/v1/events")
        #expect(refused.status == 429)
        #expect(refused.code == "rate_limit")
        #expect(refused.headers["stripe-rate-limited-reason"] == "endpoint-rate")
        #expect(shop.call("GET", "/v1/refunds").status == 200)
        shop.pass(1)
        #expect(shop.call("GET", "/v1/events").status == 200)
    }

    @Test mutating func aSandboxHasALowerRateLimit() throws {
        shop = try StripeShop(limits: nil)
        for _ in 0..<24 { _ = shop.call("GET", "/v1/events") }
        #expect(shop.call("GET", "/v1/refunds").status == 200)
        #expect(
            shop.call("GET", "/v1/refunds").headers["stripe-rate-limited-reason"] == "global-rate")
    }
}
