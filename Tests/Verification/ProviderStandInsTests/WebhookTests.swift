import HTTPProtocol
import PaymentProviders
import Primitives
import ProviderStandIns
import Testing

/// How webhooks are signed, and how often they are sent.
struct WebhookTests {
    var shop: StripeShop
    init() throws { shop = try StripeShop() }

    private mutating func pay() { _ = shop.confirm(shop.create()) }

    @Test mutating func stripeSignsTimeAndBody() throws {
        pay()
        let webhook = try #require(shop.stripe.takeWebhooks(at: shop.now).first)
        let code = HMACSHA256.authenticate(
            Array("1800000000.".utf8) + webhook.body, key: Array("whsec_1".utf8))
        #expect(webhook.headers["stripe-signature"] == "t=1800000000,v1=\(Hex.encode(code))")
        #expect(shop.stripe.takeWebhooks(at: shop.now).isEmpty)
    }

    @Test mutating func afterARotationBothSecretsSign() throws {
        pay()
        shop.stripe.changeWebhookSecret(to: "whsec_2")
        let webhook = try #require(shop.stripe.takeWebhooks(at: shop.now).first)
        let parts = try #require(webhook.headers["stripe-signature"]).split(separator: ",")
        #expect(parts.count == 3)
        let alone = StripeSignature.header(
            webhook.body, secrets: WebhookSecrets("whsec_1"), at: shop.now)
        #expect(alone.split(separator: ",").last == parts[2])
    }

    @Test mutating func aWebhookIsResentUntilItIsAccepted() throws {
        pay()
        for (pause, status) in [(60, 500), (120, nil), (240, 301), (480, 204)] {
            let webhook = try #require(shop.stripe.takeWebhooks(at: shop.now).first)
            #expect(
                webhook.headers["stripe-signature"]?.hasPrefix("t=\(shop.now.rawValue / 1_000),")
                    == true)
            shop.stripe.recordWebhookResponse(status, to: webhook, at: shop.now)
            shop.pass(Int64(pause) - 1)
            #expect(shop.stripe.takeWebhooks(at: shop.now).isEmpty)
            shop.pass(1)
        }
        shop.pass(3_600)
        #expect(shop.stripe.takeWebhooks(at: shop.now).isEmpty)
    }

    @Test mutating func stripeGivesUpAfterThreeDays() throws {
        pay()
        let begin = shop.now
        while let webhook = shop.stripe.takeWebhooks(at: shop.now).first {
            shop.stripe.recordWebhookResponse(nil, to: webhook, at: shop.now)
            shop.pass(4_096)
        }
        let days = (shop.now - begin).rawValue / (24 * 3_600 * 1_000)
        #expect((2...3).contains(days))
    }

    @Test mutating func aSeedSendsSomeWebhooksTwiceLateAndOutOfOrder() throws {
        shop = try StripeShop(Misbehaviour(seed: 7))
        for number in 1...60 {
            let id = shop.create(attempt: "pay_\(number)")
            if !id.isEmpty { _ = shop.confirm(id) }
            shop.pass(1)
        }
        var ids: [String] = []
        var times: [Int64] = []
        for _ in 0..<40 {
            for webhook in shop.stripe.takeWebhooks(at: shop.now) {
                let event = try JSONValue(parsing: webhook.body)
                ids.append(try #require(event["id"]?.text))
                times.append(try #require(event["created"]?.integer))
            }
            shop.pass(1)
        }
        #expect(Set(ids).count < ids.count)
        #expect(times != times.sorted())
    }

    @Test mutating func aSeedSendsSomeWebhooksMinutesLateAndSomeNever() throws {
        shop = try StripeShop(Misbehaviour(seed: 7))
        for _ in 1...100 {
            let id = shop.create()
            if !id.isEmpty { _ = shop.confirm(id) }
        }
        shop.stripe.misbehaviour = .none
        var counts: [Int] = []
        for seconds: Int64 in [15 * 60, 4 * 24 * 3_600] {
            shop.pass(seconds)
            let webhooks = shop.stripe.takeWebhooks(at: shop.now)
            for one in webhooks { shop.stripe.recordWebhookResponse(200, to: one, at: shop.now) }
            counts.append(webhooks.count)
        }
        #expect(counts[0] > counts[1] && counts[1] > 0)
        #expect(shop.call("GET", "/v1/events?delivery_success=false").ids != [])
    }
}
