import HTTPProtocol
import Testing

/// A sale that produces every kind of stored row, and its answers that never change.
struct KeptSale {
    /// So far ahead that no version archives the event.
    static let start = "2999-01-01T20:00:00.000Z"
    /// Aisles, a seat for a wheelchair, and standing places.
    private static let sections =
        #",{"id":"T","name":"Terrace","rows":[{"id":"A","seats":["1","2",null,"3",{"id":"4","#
        + #""accessible":true}]}]},{"id":"PIT","name":"Pit","standing":40}"#

    private let sale: Sale
    private var cluster: TestCluster { sale.cluster }
    private(set) var exchanges: [KeptRelease.Exchange] = []

    init(in cluster: TestCluster, key: String) throws {
        sale = try Sale(
            in: cluster, key: key, startsAt: Self.start, terms: #","max_seats_per_user":8"#,
            sections: Self.sections)
        let buyer = "ann-\(key)"
        var orders = [try book(#""seat_ids":["S-A-1"]"#, user: buyer)]
        // The cancellation changes the answer to this order's commit.
        let cancelled = try book(#""seat_ids":["S-A-2"]"#, user: "ben")
        exchanges.removeLast()
        try sale.order(cancelled, cancel: "")
        let declined = try sale.hold(with: #""seat_ids":["S-A-3"]"#, user: "cem")
        try ask("POST", "/reservations/\(declined)/commit", Self.card("tok_declined", "no"))
        _ = try cluster.persist(sale.release(declined))
        try sale.change("blocks", #""seat_ids":["S-B-1"],"blocked":true"#)
        orders += [cancelled] + (try sellToSome()) + (try changeOrders())
        try sale.wait(for: ["dee", "eva"])
        try sale.change("", #""name":"Concert, moved","prices":{"*":6000}"#, method: .patch)
        try sale.awaitRefunds()
        let event = try ask("GET", "/events/\(sale.event)")
        try ask("GET", "/venues/\(try #require(event["venue_id"]?.text))")
        try ask("GET", "/events/\(sale.event)/seatmap")
        try ask("GET", "/events/\(sale.event)/allotments")
        for order in orders { try ask("GET", "/orders/\(order)") }
        try ask("GET", "/users/\(buyer)/orders")
    }

    /// Presales, sellers' prices and payments, and picked seats.
    /// - Returns: the orders.
    private mutating func sellToSome() throws -> [String] {
        let kept = #""seat_ids":["S-B-2","S-B-3"],"blocked":true,"allotment":"fans""#
        try sale.change("blocks", kept)
        try sale.change("allotments/fans", #""code":"SNOW""#, method: .put)
        let priced = try sale.hold(
            with: #""seat_ids":["S-B-5"],"amounts":{"S-B-5":3900}"#, user: "fay")
        let cash =
            #"{"paid":{"method":"cash","reference":"R-17","amount":3900,"currency":"EUR"},"#
            + #""idempotency_key":"till"}"#
        return [
            try book(#""seat_ids":["S-B-2"],"allotment":"fans","code":"SNOW""#, user: "gil"),
            try book(#""pick":{"quantity":2,"sections":["T"]}"#, user: "hal"),
            try commit(priced, cash),
        ]
    }

    /// Partly cancels, exchanges and transfers orders.
    private mutating func changeOrders() throws -> [String] {
        let part = try sale.buy(with: #""seat_ids":["S-C-1","S-C-2"]"#, user: "ida")
        try sale.order(part, cancel: #""seat_ids":["S-C-2"]"#)
        let former = try sale.buy(with: #""seat_ids":["S-C-3"]"#, user: "jon")
        let exchange = #""exchange":{"order_id":"\#(former)","seat_ids":["S-C-3"]}"#
        let new = try sale.hold(
            with: #""seat_ids":["S-C-4"],\#(exchange)"#, user: "jon", key: "other")
        let given = try sale.buy(with: #""seat_ids":["S-C-5"]"#, user: "kim")
        try sale.order(given, giveTo: "friend")
        return [part, former, given, try commit(new, #"{"idempotency_key":"difference"}"#)]
    }

    /// An event that was archived, and two of its orders that were changed since.
    static func leavePast(in cluster: TestCluster) throws -> [KeptRelease.Exchange] {
        let sale = try Sale(
            in: cluster, key: "past", startsAt: "2020-01-01T20:00:00.000Z", terms: Sale.withoutEnd)
        let given = try sale.buy(with: #""seat_ids":["S-A-1","S-A-2"]"#, user: "ann")
        let part = try sale.buy(with: #""seat_ids":["S-A-3","S-A-4"]"#, user: "ben")
        try cluster.kill([1])
        let config = try cluster.files.variant(of: 1, settings: ["archive_after_days": "0"])
        try cluster.start(1, with: config)
        try cluster.awaitReady()
        try cluster.awaitMetric(#"holdfast_events{stage="archived"}"#, of: 1, toBe: 1)
        // Rows that are written together would not show that the archive came first.
        let flush = Call.post("/cluster/flush").asAdmin
        #expect(try cluster.persist(flush).status == 204)
        try sale.order(given, giveTo: "friend")
        try sale.order(part, cancel: #""seat_ids":["S-A-4"]"#)
        try sale.awaitRefunds()
        try cluster.awaitMetric("holdfast_orders_shelved", of: 1, toBe: 2)
        #expect(try cluster.persist(flush).status == 204)
        return try cluster.record(reads: [given, part].map { "/orders/\($0)" })
    }

    /// Leaves a hold, and a payment whose result is unknown.
    static func leaveOpen(in cluster: TestCluster) throws {
        let sale = try Sale(in: cluster, key: "open", startsAt: Self.start)
        _ = try sale.hold(with: #""seat_ids":["S-A-1"]"#, user: "dee")
        let paying = try sale.hold(with: #""seat_ids":["S-A-2"]"#, user: "eva")
        let answer = try cluster.persist(sale.purchase(paying, key: "slow", token: "tok_timeout"))
        #expect(answer.status == 202)
    }

    fileprivate static func card(_ token: String, _ key: String) -> String {
        #"{"payment_token":"\#(token)","idempotency_key":"\#(key)"}"#
    }

    /// - Returns: the order.
    private mutating func book(_ options: String, user: String) throws -> String {
        try commit(try sale.hold(with: options, user: user), Self.card("tok_visa", user))
    }

    private mutating func commit(_ hold: String, _ body: String) throws -> String {
        let answer = try ask("POST", "/reservations/\(hold)/commit", body)
        return try #require(answer["order_id"]?.text)
    }

    @discardableResult
    private mutating func ask(
        _ method: String, _ path: String, _ body: String = ""
    ) throws -> JSONValue {
        exchanges.append(
            try KeptRelease.Exchange(method: method, path: path, body: body).asked(cluster))
        return try JSONValue(parsing: Array(exchanges[exchanges.count - 1].answer.utf8))
    }
}

// Calls by organizers and sellers. Each must succeed.
extension Sale {
    @discardableResult
    func expect(_ method: HTTPMethod, _ path: String, _ fields: String) throws -> Answer {
        let call = Call(method: method, path: path, body: Array("{\(fields)}".utf8))
        let answer = try cluster.persist(call.asAdmin)
        try #require(200..<300 ~= answer.status, "\(path) {\(fields)}: \(answer.text)")
        return answer
    }

    func change(
        _ part: String, _ fields: String, method: HTTPMethod = .post
    ) throws {
        try expect(method, "/events/\(event)\(part.isEmpty ? "" : "/")\(part)", fields)
    }

    /// - Returns: the hold.
    func hold(with options: String, user: String, key: String = "first") throws -> String {
        let fields = #""client_reservation_id":"\#(key)","user_id":"\#(user)",\#(options)"#
        let hold = try expect(.post, "/events/\(event)/reservations", fields)
        return try #require(hold["hold_id"]?.text)
    }

    /// - Returns: the order.
    func buy(with options: String, user: String) throws -> String {
        let paid = try cluster.persist(
            .post(
                "/reservations/\(try hold(with: options, user: user))/commit",
                KeptSale.card("tok_visa", user)
            ).asAdmin)
        return try #require(paid["order_id"]?.text, "\(paid.text)")
    }

    func order(_ order: String, cancel seats: String) throws {
        try expect(.post, "/orders/\(order)/cancel", seats)
    }

    func order(_ order: String, giveTo user: String) throws {
        try expect(.patch, "/orders/\(order)", #""user_id":"\#(user)","keep_tickets":true"#)
    }

    /// Opens a waiting room, lets the users join it, and ends it.
    func wait(for users: [String]) throws {
        try change("queue", #""state":"open","rate_per_second":1"#, method: .put)
        for user in users { try change("queue", #""user_id":"\#(user)""#) }
        try change("queue", #""state":"off""#, method: .put)
    }

    func awaitRefunds() throws {
        try cluster.awaitMetric(#"holdfast_money{kind="refund_due"}"#, of: 1, toBe: 0)
    }
}
