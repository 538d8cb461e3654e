import HTTPProtocol
import Testing

/// A shop's program that makes every call with a body that a sale needs, and adds fields of its
/// own. It records the requests that a release accepts. Add each new call under its feature level.
struct ShopProgram {
    private let cluster: TestCluster
    private(set) var kept: KeptRequests
    private var venue = ""
    private var event = ""
    private var seatsSold = 0

    /// Each of these is sent in a request of its own, so that a release can refuse some of them.
    private enum Own {
        static let any = #""shop":{"id":7,"tags":["a"]},"trace_id":"t-1""#
        static let venue = [#""timezone":"Europe/Berlin""#, #""time_zone":"CET+1","capacity":40"#]
        static let event = [
            #""published":true"#, #""draft":false"#, #""status":"published""#,
            #""end_time":"22:00""#, #""ends_at":"22:00","listed":"yes","ticket_types":["adult"]"#,
        ]
        static let hold = [
            #""holder_name":"Ann""#, #""amount":5000,"ticket":1"#, #""tickets":["adult"]"#,
            #""holder":7,"reference":{"cart":1},"metadata":{"cart":{"id":1}}"#,
            #""tickets":{"SEAT":"adult"}"#,
        ]
        static let cancellation = [
            #""refund_reason":"2 guests ill""#, #""refund_id":4711"#, #""full_refund":true"#,
            #""cancellation_fee":0"#, #""amount":5000"#, #""refund":"to the card""#,
        ]
    }

    init(in cluster: TestCluster) throws {
        self.cluster = cluster
        kept = KeptRequests(level: try cluster.programLevel())
        try cluster.awaitFeatureLevel(kept.level)
        try createEvents()
        try sell()
        if kept.level >= 8 { try changeSales() }
        if kept.level >= 9 { try runEvening() }
        if kept.level >= 10 { try runShop() }
        if kept.level >= 11 { try runBoxOffice() }
        if kept.level >= 12 { try checkAmounts() }
        if kept.level >= 14 { try runOwnCheckout() }
        try send("GET", "/events/\(event)/seatmap?include=availability&consistency=linearizable")
    }

    private mutating func createEvents() throws {
        let hall =
            #""name":"Hall","sections":[{"id":"S","name":"Stalls","floor":0,"rows":[{"id":"A","#
            + #""note":"front","seats":{"from":1,"to":40,"step":1}}]}]"#
        for own in Own.venue { venue = try text("venue_id", "POST", "/venues", hall, own) }
        let show =
            #""name":"Concert","venue_id":"\#(venue)","starts_at":"2999-01-01T20:00:00Z","#
            + #""currency":"EUR","prices":{"*":5000}"#
        for own in Own.event { event = try text("event_id", "POST", "/events", show, own) }
        try send("POST", "/events/\(event)/blocks", #""seat_ids":["S-A-40"],"blocked":true"#)
    }

    private mutating func sell() throws {
        for own in Own.hold {
            let hold = "/reservations/\(try self.hold(own: own))"
            try send("PATCH", hold, #""extend_seconds":60"#, #""ttl":60,"amounts":[5000]"#)
            try send("DELETE", hold)
        }
        for own in Own.cancellation {
            let order = try buy(try hold())
            try send("POST", "/orders/\(order)/cancel", "", own)
            try send("GET", "/orders/\(order)")
        }
    }

    private mutating func changeSales() throws {
        let path = "/events/\(event)"
        try send("PATCH", path, #""name":"Late concert""#, #""ends_at":"23:00","published":true"#)
        try send("PUT", path + "/allotments/fans", #""code":"SNOW""#)
        let hold = try hold()
        try send("PATCH", "/reservations/\(hold)", #""add_seat_ids":["S-A-39"]"#)
        let order = "/orders/\(try buy(hold))"
        try send("PATCH", order, #""user_id":"ben""#, #""holder":false,"holder_email":"b""#)
        try send("POST", order + "/cancel", #""seat_ids":["S-A-39"]"#, #""amount":5000"#)
        let invoice = try send(
            "POST", "/reservations/\(try self.hold())/commit",
            #""paying":{"seconds":600,"terms":"net"},"idempotency_key":"invoice""#)
        let payment = try #require(invoice?["payment"]?["payment_id"]?.text)
        try send("POST", "/payments/\(payment)", #""status":"succeeded","reference":"R-1""#)
        try send(
            "POST", path + "/reservations",
            #""client_reservation_id":"pick","user_id":"cem","pick":{"quantity":2,"view":"good"}"#)
        try send("PUT", path + "/queue", #""state":"paused""#, #""rejoin":"never","value":1"#)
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
        try send("PATCH", path, #""ticket_types":[{"id":"adult","name":"Adult","vat":7}]"#)
        let hold = try hold(own: #""reference":17,"holder":{"name":"Ann","phone":"1"}"#)
        let order = "/orders/\(try buy(hold))"
        let code = try #require(try send("GET", order)?["tickets"]?[0]?["code"]?.text)
        try send("POST", path + "/admissions", #""code":"\#(code)","gate":"North""#)
        try send("POST", order + "/cancel", #""refund":1500"#, #""fee":3500"#)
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
        let order = "/orders/\(try buy(try hold(own: holder)))"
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

    /// Holds the next seat. `SEAT` in `own` is replaced with its name.
    private mutating func hold(own: String = Own.any) throws -> String {
        seatsSold += 1
        let seat = "S-A-\(seatsSold)"
        return try text(
            "hold_id", "POST", "/events/\(event)/reservations",
            #""client_reservation_id":"\#(seat)","user_id":"ann","seat_ids":["\#(seat)"]"#,
            own.replacing("SEAT", with: seat))
    }

    private mutating func buy(_ hold: String) throws -> String {
        try text(
            "order_id", "POST", "/reservations/\(hold)/commit",
            #""payment_token":"tok_visa","idempotency_key":"pay-\#(seatsSold)""#,
            #""holder":[],"token":"t""#)
    }

    private mutating func text(
        _ member: String, _ method: String, _ path: String, _ fields: String, _ own: String
    ) throws -> String {
        try #require(try send(method, path, fields, own)?[member]?.text)
    }

    /// Sends a request. If the release refuses the shop's own fields, sends it again without them.
    /// - Parameter fields: nil for a request without a body.
    @discardableResult
    private mutating func send(
        _ method: String, _ path: String, _ fields: String? = nil, _ own: String = Own.any
    ) throws -> JSONValue? {
        let bodies = fields.map { ["{\($0)\($0.isEmpty ? "" : ",")\(own)}", "{\($0)}"] } ?? [""]
        var refusal = ""
        for body in bodies {
            var exchange = KeptRelease.Exchange(method: method, path: path, body: body)
            if ["/venues", "/events", "/refunds", "/reissue"].contains(where: path.hasSuffix) {
                exchange.key = "\(kept.exchanges.count)"
            }
            exchange = try exchange.asked(cluster)
            refusal = exchange.answer
            guard exchange.status < 300 else { continue }
            kept.exchanges.append(exchange)
            return try? JSONValue(parsing: Array(exchange.answer.utf8))
        }
        throw ClusterFailure("\(method) \(path): \(refusal)")
    }
}
