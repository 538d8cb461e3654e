import HTTPProtocol
import PaymentProviders
import Primitives
import ProviderStandIns
import Testing

/// Finding payments again: lists, searches, events.
struct StripeListTests {
    var shop: StripeShop
    init() throws { shop = try StripeShop() }

    @Test mutating func listsArePagedNewestFirst() {
        let made = (1...5).map { shop.create(attempt: "pay_\($0)") }
        let path = "/v1/payment_intents?limit=2"
        let first = shop.call("GET", path)
        #expect(first.ids == [made[4], made[3]])
        #expect(first["has_more"] == .boolean(true))
        #expect(shop.call("GET", "\(path)&starting_after=\(made[3])").ids == [made[2], made[1]])
        let last = shop.call("GET", "\(path)&starting_after=\(made[1])")
        #expect(last.ids == [made[0]])
        #expect(last["has_more"] == .boolean(false))
        #expect(shop.call("GET", "\(path)&ending_before=\(made[1])").ids == [made[3], made[2]])
        #expect(shop.call("GET", "\(path)&starting_after=pi_none").code == "resource_missing")
        #expect(shop.call("GET", "/v1/payment_intents?limit=101").status == 400)
    }

    @Test mutating func listsFilterByCreationTime() {
        _ = shop.create()
        shop.pass(10)
        let id = shop.create()
        let time = shop.now.rawValue / 1_000
        #expect(shop.call("GET", "/v1/payment_intents?created[gte]=\(time)").ids == [id])
        #expect(shop.call("GET", "/v1/payment_intents?created[gt]=\(time)").ids == [])
        #expect(shop.call("GET", "/v1/payment_intents?created=\(time)").ids == [id])
    }

    @Test mutating func aSearchLagsAMinuteBehind() {
        let id = shop.create(attempt: "pay_7")
        _ = shop.create(attempt: "pay_8")
        let query =
            "/v1/payment_intents/search?query=metadata%5B%27holdfast_attempt%27%5D%3A%27pay_7%27"
        #expect(shop.call("GET", query).ids == [])
        shop.pass(60)
        let found = shop.call("GET", query)
        #expect(found.ids == [id])
        #expect(found["object"]?.text == "search_result")
    }

    @Test mutating func theEventListShowsWhatAnEndpointMissed() throws {
        let id = shop.create()
        _ = shop.confirm(id, key: "pay_1:confirm:1")
        _ = shop.refund(id)
        let path = "/v1/events?types[]=payment_intent.succeeded&types[]=refund.created"
        let missed = "\(path)&delivery_success=false"
        #expect(shop.call("GET", missed).ids.count == 2)
        for webhook in shop.stripe.takeWebhooks(at: shop.now) {
            shop.stripe.recordWebhookResponse(200, to: webhook, at: shop.now)
        }
        #expect(shop.call("GET", missed).ids == [])
        let events = shop.call("GET", path)
        #expect(events.ids.count == 2)
        let event = shop.call("GET", "/v1/events/\(events.ids[1])")
        #expect(event["type"]?.text == "payment_intent.succeeded")
        #expect(event["data"]?["object"]?["id"]?.text == id)
        #expect(event["request"]?["idempotency_key"]?.text == "pay_1:confirm:1")
        #expect(event["livemode"] == .boolean(false))
        shop.pass(30 * 24 * 3_600 + 1)
        #expect(shop.call("GET", path).ids == [])
    }
}
