import HTTPProtocol
import Testing

/// Sales with the rows of feature levels 11 to 15, and the answers that never change.
enum KeptCashDesk {
    /// A type for sellers only, a moved show, two pay-later orders, and a refund that is paid out.
    /// - Parameter key: distinguishes it from other sales in the cluster.
    static func play(in cluster: TestCluster, key: String) throws -> [KeptRelease.Exchange] {
        let types =
            #","ticket_types":[{"id":"adult","name":"Adult"},"#
            + #"{"id":"guest","name":"Guest","prices":{"*":0},"sellers_only":true}]"#
        let sale = try Sale(
            in: cluster, key: "\(key) till", startsAt: KeptSale.start, terms: types, rows: 1,
            seatsPerRow: 10)
        let reserved = try ["S-A-1", "S-A-2"].map { seat in
            let hold = try sale.hold(with: #""seat_ids":["\#(seat)"]"#, user: "rex", key: seat)
            let body = #"{"paying":{"reservation":true},"idempotency_key":"\#(seat)"}"#
            return try cluster.persist(.post("/reservations/\(hold)/commit", body).asAdmin)
        }
        try sale.change("", #""starts_at":"2999-06-01T20:00:00Z""#, method: .patch)
        let payment = try #require(reserved[0]["payment_id"]?.text)
        try sale.expect(.post, "/payments/\(payment)", #""status":"succeeded","method":"cash""#)
        let orders = try reserved.map { "/orders/\(try #require($0["order_id"]?.text))" }
        let refunded = try cluster.persist(
            .post(orders[0] + "/refunds", #"{"amount":500}"#).asAdmin.with("Idempotency-Key", "r")
        )
        let refund = try #require(refunded["open_refunds"]?[0]?["refund_id"]?.text)
        try sale.expect(.post, "/payments/\(refund)/refunded", #""reference":"R-2""#)
        return try cluster.record(reads: orders + ["/events/\(sale.event)/log"])
    }

    /// An order is handed over while a refund is owed to its former holder, who is
    /// then paid out in cash.
    static func handOver(in cluster: TestCluster, key: String) throws -> [KeptRelease.Exchange] {
        let sale = try Sale(
            in: cluster, key: "\(key) handover", startsAt: KeptSale.start, rows: 1, seatsPerRow: 10)
        let hold = try sale.hold(
            with: #""seat_ids":["S-A-1"],"holder":{"name":"Ida"}"#, user: "ida", key: "ida")
        let body = #"{"paying":{},"idempotency_key":"ida"}"#
        let begun = try cluster.persist(.post("/reservations/\(hold)/commit", body).asAdmin)
        let payment = try #require(begun["payment_id"]?.text)
        let order = "/orders/\(try #require(begun["order_id"]?.text))"
        try sale.expect(.post, "/payments/\(payment)", #""status":"succeeded""#)
        let refunded = try cluster.persist(
            .post(order + "/refunds", #"{"amount":500}"#).asAdmin.with("Idempotency-Key", "r"))
        let refund = try #require(refunded["open_refunds"]?[0]?["refund_id"]?.text)
        try sale.expect(
            .patch, order, #""user_id":"joe","keep_tickets":true,"holder":{"name":"Joe"}"#)
        try sale.expect(.post, "/payments/\(refund)/refunded", #""method":"cash""#)
        return try cluster.record(reads: [order, "/events/\(sale.event)/payments"])
    }

    /// A seat with its own price is paid twice. The second charge goes back at the
    /// second attempt, and the first is disputed.
    static func chargeTwice(in cluster: TestCluster, key: String) throws -> [KeptRelease.Exchange] {
        let sale = try Sale(
            in: cluster, key: "\(key) checkout", startsAt: KeptSale.start, rows: 1, seatsPerRow: 10)
        try sale.change("", #""prices":{"*":5000,"S-A-1":2000,"S-A-2..4":7500}"#, method: .patch)
        let hold = try sale.hold(with: #""seat_ids":["S-A-1"]"#, user: "kim", key: "kim")
        let begun = try sale.expect(
            .post, "/reservations/\(hold)/commit", #""paying":{},"idempotency_key":"kim""#)
        let payment = "/payments/\(try #require(begun["payment_id"]?.text))"
        let paid = #""status":"succeeded","refund_if_unused":true,"reference":"#
        try sale.expect(.post, payment, paid + #""ch_1""#)
        let twice = try sale.expect(.post, payment, paid + #""ch_2""#)
        let refund = try #require(twice["open_refunds"]?[0]?["refund_id"]?.text)
        let payout = "/payments/\(refund)/payout"
        try sale.expect(.post, payout, #""status":"pending","reference":"re_1""#)
        try sale.expect(.post, payout, #""status":"failed","reference":"re_1""#)
        try sale.expect(.post, payout, #""status":"succeeded","reference":"re_2""#)
        try sale.expect(
            .post, payment + "/disputes",
            #""reference":"dp_1","status":"open","amount":2000,"payment_reference":"ch_1""#)
        let order = "/orders/\(try #require(begun["order_id"]?.text))"
        return try cluster.record(reads: [order, "/events/\(sale.event)/payments"])
    }

    /// Prices with categories change twice. A payment gets its reference later, and a refund
    /// names that payment.
    static func changePrices(in cluster: TestCluster, key: String) throws -> [KeptRelease.Exchange]
    {
        let categories = #","price_categories":[{"name":"Standard","price":5000}]"#
        let sale = try Sale(
            in: cluster, key: "\(key) prices", startsAt: KeptSale.start, terms: categories, rows: 1,
            seatsPerRow: 10)
        try sale.change(
            "",
            #""prices":{"*":5000,"S-A-1..2":7500},"price_categories":[{"name":"Standard","#
                + ##""price":5000},{"name":"Premium","price":7500,"color":"#7a0a8c"}]"##,
            method: .patch)
        let hold = try sale.hold(with: #""pick":{"quantity":1,"price_min":7500}"#, user: "lou")
        try sale.change("", #""prices":{"*":5000,"S-A-1..3":7500}"#, method: .patch)
        let begun = try sale.expect(
            .post, "/reservations/\(hold)/commit", #""paying":{},"idempotency_key":"lou""#)
        let payment = try #require(begun["payment_id"]?.text)
        let order = "/orders/\(try #require(begun["order_id"]?.text))"
        let paid = #""status":"succeeded","method":"stripe""#
        try sale.expect(.post, "/payments/\(payment)", paid)
        try sale.expect(
            .post, "/payments/\(payment)",
            paid + #","refund_if_unused":true,"reference":"ch_\#(key)""#)
        let refund = Call.post(order + "/refunds", #"{"amount":500,"payment_id":"\#(payment)"}"#)
        let refunded = try cluster.persist(refund.asAdmin.with("Idempotency-Key", "r"))
        let owed = try #require(refunded["open_refunds"]?[0]?["refund_id"]?.text)
        try sale.expect(.post, "/payments/\(owed)/refunded", #""reference":"re_\#(key)""#)
        let event = "/events/\(sale.event)"
        return try cluster.record(reads: [
            order, event, event + "/log", event + "/totals", "/orders/search?q=ch_\(key)",
        ])
    }
}
