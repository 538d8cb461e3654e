import HTTPProtocol
import Testing

/// A sale with the rows of feature level 10 and the file formats 16 and 18, and the answers that
/// never change. `KeptSale.leavePast` leaves the shelved orders of format 17.
struct KeptShop {
    private let sale: Sale
    private let key: String
    private var cluster: TestCluster { sale.cluster }
    private var paths: [String] = []

    /// - Parameter key: distinguishes it from other sales in the cluster.
    static func play(in cluster: TestCluster, key: String) throws -> [KeptRelease.Exchange] {
        var shop = try KeptShop(in: cluster, key: key)
        try shop.describe()
        try shop.correctOrders()
        try shop.scheduleCancellation()
        try shop.sale.awaitRefunds()
        return try cluster.record(reads: shop.paths)
    }

    private static func types(childPrice: Int) -> String {
        #""ticket_types":[{"id":"adult","name":"Adult"},"#
            + #"{"id":"child","name":"Child","prices":{"*":\#(childPrice)}}]"#
    }

    private init(in cluster: TestCluster, key: String) throws {
        self.key = key
        sale = try Sale(
            in: cluster, key: "\(key) shop", startsAt: KeptSale.start,
            terms: #","description":"A comedy",\#(Self.types(childPrice: 2_000))"#, rows: 1,
            seatsPerRow: 10)
    }

    /// The seller, an address, a picture, a presale that becomes public, and a key for one door.
    private mutating func describe() throws {
        let event = "/events/\(sale.event)"
        let venue = "/venues/\(try #require(try cluster.read(event)["venue_id"]?.text))"
        try sale.expect(.put, "/shop", #""name":"Globe","terms_url":"/t","email_required":true"#)
        try sale.expect(.patch, venue, #""address":"21 New Globe Walk""#)
        try sale.change("", #""image_url":"/pictures/comedy.png""#, method: .patch)
        try sale.change("blocks", #""seat_ids":["S-A-10"],"blocked":true,"allotment":"fans""#)
        try sale.change(
            "allotments/fans", #""closes_at":"2998-01-01T00:00:00Z","then":"public""#, method: .put)
        try sale.expect(.post, "/keys", #""name":"gate","role":"door","event_id":"\#(sale.event)""#)
        paths += ["/shop", venue] + ["", "/allotments", "/admissions", "/log"].map { event + $0 }
    }

    /// Former prices of types, an inherited type, goodwill, a reissue, and a cancelled ticket that
    /// a scanner without a network let in.
    private mutating func correctOrders() throws {
        let holder = #""holder":{"name":"Uli","email":"uli@example.com","language":"de-CH"}"#
        let family = try sale.buy(
            with: #""seat_ids":["S-A-1","S-A-2"],"tickets":{"S-A-2":"child"},\#(holder)"#,
            user: "uli")
        let exchange = #""exchange":{"order_id":"\#(family)","seat_ids":["S-A-2"]}"#
        let hold = try sale.hold(with: #""seat_ids":["S-A-3"],\#(exchange)"#, user: "uli", key: "x")
        let exchanged = try sale.expect(
            .post, "/reservations/\(hold)/commit", #""idempotency_key":"exchange""#)
        try sale.change("", Self.types(childPrice: 2_500), method: .patch)
        try sale.change("resend", #""email":"uli@example.com""#)
        let corrected = try [("refunds", #"{"amount":500}"#), ("reissue", "{}")].map { name, body in
            try cluster.persist(
                .post("/orders/\(family)/\(name)", body).asAdmin.with("Idempotency-Key", name))
        }
        let void = try sale.buy(with: #""seat_ids":["S-A-4"]"#, user: "vic")
        let code = try #require(try cluster.read("/orders/\(void)")["tickets"]?[0]?["code"]?.text)
        try sale.order(void, cancel: #""refund":4000"#)
        let offline = #"{"code":"\#(code)","gate":"South","admitted_at":"2020-01-01T19:00:00Z"}"#
        try sale.change("admissions", #""admissions":[\#(offline)]"#)
        let orders = try (corrected + [exchanged]).map {
            try #require($0["order_id"]?.text, "\($0.text)")
        }
        paths += (orders + [void]).map { "/orders/\($0)" }
    }

    /// A restore from a file removes `cancel_at`, so only the event's log is compared.
    private mutating func scheduleCancellation() throws {
        let show = try Sale(
            in: cluster, key: "\(key) cancellation", startsAt: KeptSale.start, rows: 1,
            seatsPerRow: 2)
        try show.change("wishes", #""state":"open""#, method: .put)
        let list = "/events/\(show.event)/wishes"
        let wish = try show.expect(
            .post, list,
            #""user_id":"wen","pick":{"quantity":1,"price_max":1},"#
                + #""holder":{"email":"wen@example.com"}"#)
        try show.change("", #""cancel_at":"2998-01-01T00:00:00Z""#, method: .patch)
        paths += ["/events/\(show.event)/log", "\(list)/\(try #require(wish["wish_id"]?.text))"]
    }
}
