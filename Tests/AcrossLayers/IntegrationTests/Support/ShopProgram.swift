import HTTPProtocol
import Testing

/// A shop's program that makes every call with a body that a sale needs, as the manual shows it. It
/// records the requests and a release's answers. Add each new call before a release is kept.
struct ShopProgram {
    private let cluster: TestCluster
    private(set) var kept: KeptRequests
    private var venue = ""
    private var event = ""
    private var seatsSold = 0

    init(in cluster: TestCluster) throws {
        self.cluster = cluster
        kept = KeptRequests(level: try cluster.programLevel())
        try cluster.awaitFeatureLevel(kept.level)
        try createEvents()
        try sell()
        try changeSales()
        try runEvening()
        try runShop()
        try runBoxOffice()
        try checkAmounts()
        try runOwnCheckout()
        try sellByCategory()
        try send("GET", "/events/\(event)/seatmap?include=availability&consistency=linearizable")
    }

    private mutating func createEvents() throws {
        let hall =
            #""name":"Hall","sections":[{"id":"S","name":"Stalls","rows":[{"id":"A","#
            + #""seats":{"from":1,"to":40}}]}]"#
        venue = try text("venue_id", "POST", "/venues", hall)
        let show =
            #""name":"Concert","venue_id":"\#(venue)","starts_at":"2999-01-01T20:00:00Z","#
            + #""currency":"EUR","prices":{"*":5000}"#
        event = try text("event_id", "POST", "/events", show)
        try send("POST", "/events/\(event)/blocks", #""seat_ids":["S-A-40"],"blocked":true"#)
    }

    private mutating func sell() throws {
        let hold = "/reservations/\(try hold(with: #""metadata":{"cart":"1"}"#))"
        try send("PATCH", hold, #""extend_seconds":60"#)
        try send("DELETE", hold)
        let order = try buy(try self.hold())
        try send("POST", "/orders/\(order)/cancel", "")
        try send("GET", "/orders/\(order)")
    }

    private mutating func changeSales() throws {
        let path = "/events/\(event)"
        try send("PATCH", path, #""name":"Late concert""#)
        try send("PUT", path + "/allotments/fans", #""code":"SNOW""#)
        let hold = try hold()
        try send("PATCH", "/reservations/\(hold)", #""add_seat_ids":["S-A-39"]"#)
        let order = "/orders/" + (try buy(hold, #","expected_amount":10000"#))
        try send("PATCH", order, #""user_id":"ben","keep_tickets":true"#)
        try send("POST", order + "/cancel", #""seat_ids":["S-A-39"]"#)
        let invoice = try send(
            "POST", "/reservations/\(try self.hold())/commit",
            #""paying":{"seconds":600},"idempotency_key":"invoice""#)
        let payment = try #require(invoice?["payment"]?["payment_id"]?.text)
        try send("POST", "/payments/\(payment)", #""status":"succeeded","reference":"R-1""#)
        try send(
            "POST", path + "/reservations",
            #""client_reservation_id":"pick","user_id":"cem","pick":{"quantity":2}"#)
        try send("PUT", path + "/queue", #""state":"paused""#)
        try send("POST", path + "/queue", #""user_id":"dee""#)
        try send("PUT", path + "/queue", #""state":"off""#)
    }

    private mutating func runEvening() throws {
        let path = "/events/\(event)"
        try send("PATCH", "/venues/\(venue)", #""time_zone":"Europe/Berlin""#)
        let points = (1...40).map { "[\($0 * 10),50]" }.joined(separator: ",")
        try send(
            "PUT", "/venues/\(venue)/drawing", #""size":[500,99],"seats":{"S":{"A":[\#(points)]}}"#)
        try send("POST", "/seating-plans", #""text":"Row,Seat\nA,1-4""#)
        try send("POST", "/keys", #""name":"gate","role":"door""#)
        try send("PATCH", path, #""ticket_types":[{"id":"adult","name":"Adult"}]"#)
        let hold = try hold(with: #""reference":"17","holder":{"name":"Ann"}"#)
        let order = "/orders/\(try buy(hold))"
        let code = try #require(try send("GET", order)?["tickets"]?[0]?["code"]?.text)
        try send("POST", path + "/admissions", #""code":"\#(code)","gate":"North""#)
        try send("POST", order + "/cancel", #""refund":1500"#)
        try send("PUT", path + "/wishes", #""state":"open""#)
        try send("POST", path + "/wishes", #""user_id":"eva","pick":{"quantity":1,"price_max":1}"#)
    }

    private mutating func runShop() throws {
        let path = "/events/\(event)"
        try send("PUT", "/shop", #""name":"Globe","terms_url":"/terms","email_required":true"#)
        try send("GET", "/shop?event_id=\(event)&consistency=linearizable")
        try send("PATCH", "/venues/\(venue)", #""address":"21 New Globe Walk""#)
        try send("PATCH", path, #""description":"A comedy","image_url":"/comedy.png""#)
        try send(
            "PUT", path + "/allotments/fans",
            #""closes_at":"2999-01-01T00:00:00Z","then":"public""#)
        try send("POST", "/keys", #""name":"north","role":"door","event_id":"\#(event)""#)
        let holder = #""holder":{"email":"ann@example.com","language":"de-CH"}"#
        let order = "/orders/\(try buy(try hold(with: holder)))"
        try send("POST", path + "/resend", #""email":"ann@example.com""#)
        try send("POST", order + "/reissue", #""user_id":"ben","holder":{"name":"Ben"}"#)
        try send("POST", "/orders/\(try buy(try hold()))/refunds", #""amount":500"#)
        try send(
            "POST", path + "/wishes",
            #""user_id":"fay","pick":{"quantity":1,"price_max":1},\#(holder)"#)
        try send("PATCH", path, #""cancel_at":"2999-01-01T00:00:00Z""#)
        try send("PATCH", path, #""cancel_at":null"#)
    }

    private mutating func runBoxOffice() throws {
        let path = "/events/\(event)"
        try send("PUT", "/shop", #""name":"Globe","language":"de""#)
        let guest = #"{"id":"guest","name":"Guest","prices":{"*":0},"sellers_only":true}"#
        try send("PATCH", path, #""ticket_types":[{"id":"adult","name":"Adult"},\#(guest)]"#)
        let order = try send(
            "POST", "/reservations/\(try hold())/commit",
            #""paying":{"reservation":true},"idempotency_key":"by phone""#)
        let payment = try #require(order?["payment_id"]?.text)
        try send("POST", "/payments/\(payment)", #""status":"succeeded","method":"cash""#)
        let id = try #require(order?["order_id"]?.text)
        let refunded = try send("POST", "/orders/\(id)/refunds", #""amount":500"#)
        let refund = try #require(refunded?["open_refunds"]?[0]?["refund_id"]?.text)
        try send("POST", "/payments/\(refund)/refunded", #""reference":"R-2""#)
        try send("POST", "/health/reports", #""program":"mail","name":"tickets""#)
    }

    private mutating func checkAmounts() throws {
        let hold = "/reservations/\(try hold())"
        let order = try send(
            "POST", hold + "/commit",
            #""paying":{"reservation":true},"expected_amount":5000,"idempotency_key":"later""#)
        try send("PATCH", hold, #""add_seat_ids":["S-A-38"]"#)
        let payment = try #require(order?["payment_id"]?.text)
        try send("POST", "/payments/\(payment)", #""status":"succeeded","expected_amount":10000"#)
        let id = try #require(order?["order_id"]?.text)
        let refunded = try send("POST", "/orders/\(id)/refunds", #""amount":500"#)
        let refund = try #require(refunded?["open_refunds"]?[0]?["refund_id"]?.text)
        try send("POST", "/payments/\(refund)/refunded", #""reference":"R-3","method":"cash""#)
        try send("GET", "/events/\(event)?cached=true&consistency=linearizable")
    }

    private mutating func runOwnCheckout() throws {
        try send(
            "PATCH", "/events/\(event)", #""prices":{"*":5000,"S-A-30":2000,"S-A-31..35":7500}"#)
        let order = try send(
            "POST", "/reservations/\(try hold())/commit", #""paying":{},"idempotency_key":"own""#)
        let payment = "/payments/\(try #require(order?["payment_id"]?.text))"
        let paid = #""status":"succeeded","refund_if_unused":true,"reference":"#
        try send("POST", payment, paid + #""ch_1""#)
        let twice = try send("POST", payment, paid + #""ch_2""#)
        let refund = try #require(twice?["open_refunds"]?[0]?["refund_id"]?.text)
        for status in ["pending", "succeeded", "failed"] {
            try send(
                "POST", "/payments/\(refund)/payout",
                #""status":"\#(status)","reference":"re_1","expected_amount":5000"#)
        }
        try send(
            "POST", payment + "/disputes",
            #""reference":"dp_1","status":"lost","amount":3000,"payment_reference":"ch_1""#)
    }

    private mutating func sellByCategory() throws {
        let path = "/events/\(event)"
        try send("PATCH", path, #""price_categories":[{"name":"Premium","price":7500}]"#)
        let hold = try text(
            "hold_id", "POST", path + "/reservations",
            #""client_reservation_id":"best","user_id":"gil","#
                + #""pick":{"quantity":1,"price_min":7500,"price_max":7500}"#)
        let order = try send(
            "POST", "/reservations/\(hold)/commit", #""paying":{},"idempotency_key":"best""#)
        let id = try #require(order?["order_id"]?.text)
        let payment = try #require(order?["payment_id"]?.text)
        try send("POST", "/payments/\(payment)", #""status":"succeeded","reference":"R-4""#)
        try send("POST", "/orders/\(id)/refunds", #""amount":500,"payment_id":"\#(payment)""#)
        try send("GET", "/orders/search?q=R-4&consistency=linearizable")
        try send("GET", path + "/orders?order_id=\(id)&consistency=linearizable")
        try send("GET", path + "/totals?consistency=linearizable")
    }

    /// Holds the next seat.
    private mutating func hold(with fields: String? = nil) throws -> String {
        seatsSold += 1
        let seat = "S-A-\(seatsSold)"
        return try text(
            "hold_id", "POST", "/events/\(event)/reservations",
            #""client_reservation_id":"\#(seat)","user_id":"ann","seat_ids":["\#(seat)"]"#
                + (fields.map { "," + $0 } ?? ""))
    }

    private mutating func buy(_ hold: String, _ more: String = "") throws -> String {
        try text(
            "order_id", "POST", "/reservations/\(hold)/commit",
            #""payment_token":"tok_visa","idempotency_key":"pay-\#(seatsSold)"\#(more)"#)
    }

    private mutating func text(
        _ member: String, _ method: String, _ path: String, _ fields: String
    ) throws -> String {
        try #require(try send(method, path, fields)?[member]?.text)
    }

    /// - Parameter fields: nil for a request without a body.
    @discardableResult
    private mutating func send(
        _ method: String, _ path: String, _ fields: String? = nil
    ) throws -> JSONValue? {
        var exchange = KeptRelease.Exchange(
            method: method, path: path, body: fields.map { "{\($0)}" } ?? "")
        if ["/venues", "/events", "/refunds", "/reissue"].contains(where: path.hasSuffix) {
            exchange.key = "\(kept.exchanges.count)"
        }
        exchange = try exchange.asked(cluster)
        try #require(exchange.status < 300, "\(method) \(path): \(exchange.answer)")
        kept.exchanges.append(exchange)
        return try? JSONValue(parsing: Array(exchange.answer.utf8))
    }
}
