import HTTPProtocol
import PaymentProviders
import Primitives
import ProviderStandIns
import Testing

/// Every request gets an answer, and a replay reaches the same state.
struct RandomRequestTests {
    private var random: PRNG

    init() { random = PRNG(seed: 1) }

    private mutating func pick(_ list: [String]) -> String {
        list[random.next(in: 0...list.count - 1)]
    }

    private static let values = [
        "0", "-1", "1", "4500", "9223372036854775807", "-9223372036854775808", "1e9", "true", "",
        "eur", "INR", "card", "manual", "pm_card_visa", "pm_", "_", "ctoken_slow", "%00", "%zz",
        "%F0%9F%8E%AB", "normal", "[]", "{}",
    ]

    private mutating func form(ids: [String]) -> String {
        let names = [
            "amount", "currency", "payment_method", "confirm", "created", "created[gt]",
            "created[lt]", "limit", "metadata[a]", "metadata[]", "metadata[a][b]", "types[]",
            "payment_method_types[]", "return_url", "starting_after", "ending_before", "query",
            "payment_intent", "]", "[a]", "a[", "confirmation_method", "expand[]",
        ]
        return (0..<random.next(in: 0...5)).map { _ in
            "\(pick(names))=\(pick(Self.values + ids))"
        }.joined(separator: "&")
    }

    @Test mutating func stripeAnswersEveryRandomRequest() throws {
        var shop = try StripeShop()
        var ids = [shop.create(), shop.create(), shop.create()]
        for number in 0..<3_000 {
            let path = pick([
                "payment_intents", "payment_intents/search", "payment_intents/\(pick(ids))",
                "payment_intents/\(pick(ids))/confirm", "payment_intents/\(pick(ids))/cancel",
                "refunds", "events", "payment_methods", "", "x/y/z/a/b",
            ])
            let isWrite = random.next(below: 2) == 0
            let form = form(ids: ids)
            let target = "/v1/\(path)\(isWrite || form.isEmpty ? "" : "?\(form)")"
            let request = StripeShop.request(
                isWrite ? "POST" : "GET", target, isWrite ? form : "",
                key: number.isMultiple(of: 3) ? "k\(number % 50)" : nil)
            let reply = StripeReply(shop.stripe.respond(to: request, at: shop.now))
            #expect([200, 400, 402, 404].contains(reply.status), "\(request)")
            #expect(reply.json != nil)
            if let id = reply["id"]?.text { ids.append(id) }
            shop.pass(Int64(random.next(below: 3)))
        }
        var later = try StripeShop()
        for input in shop.stripe.takeInputs() { later.stripe.replay(input) }
        #expect(later.charges() == shop.charges())
    }

    @Test mutating func razorpayAnswersEveryRandomRequest() {
        var shop = RazorpayShop()
        var ids = [shop.order("a"), shop.authorized("b"), shop.authorized("c")]
        for _ in 0..<3_000 {
            let path = pick([
                "orders", "orders/\(pick(ids))", "orders/\(pick(ids))/payments",
                "payments/\(pick(ids))", "payments/\(pick(ids))/capture",
                "payments/\(pick(ids))/refund", "refunds/\(pick(ids))", "", "x/y/z/a/b",
            ])
            let members = (0..<random.next(in: 0...4)).map { _ in
                let name = pick([
                    "amount", "currency", "receipt", "notes", "payment", "speed", "order_id",
                ])
                let value = pick([
                    "100", "450000", "-1", "9223372036854775807", "1.5", "null", "[]", "{}",
                    #""INR""#, #""normal""#, #"{"capture":"manual"}"#, #""\#(pick(ids))""#,
                ])
                return #""\#(name)":\#(value)"#
            }
            let body = "{\(members.joined(separator: ","))}"
            let reply =
                random.next(below: 2) == 0
                ? shop.call("POST", "/v1/\(path)", body)
                : shop.call("GET", "/v1/\(path)?count=\(pick(Self.values))")
            #expect([200, 400, 404].contains(reply.status))
            #expect(reply.json != nil)
            if let id = reply["id"]?.text { ids.append(id) }
            _ = shop.checkout(pick(ids), pick(["success", "late", "failure", "never"]))
            shop.pass(Int64(random.next(below: 3)))
        }
        var later = RazorpayShop()
        later.now = shop.now
        for input in shop.razorpay.takeInputs() { later.razorpay.replay(input) }
        #expect(later.charges() == shop.charges())
    }
}
