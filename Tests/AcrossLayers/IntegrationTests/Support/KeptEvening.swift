import HTTPProtocol
import Testing

/// A sale with everything that feature level 9 and the file formats 13 to 15 store, and the answers
/// that never change.
struct KeptEvening {
    private let sale: Sale
    private let key: String
    private var cluster: TestCluster { sale.cluster }
    private var paths: [String] = []

    /// - Parameter key: distinguishes it from other sales in the cluster.
    static func play(in cluster: TestCluster, key: String) throws -> [KeptRelease.Exchange] {
        var evening = try KeptEvening(in: cluster, key: key)
        try evening.describeVenue()
        try evening.issueKeys()
        try evening.sellTickets()
        try evening.draw()
        try evening.holdBallot()
        try evening.certify()
        try evening.sale.awaitRefunds()
        return try cluster.record(reads: evening.paths)
    }

    private init(in cluster: TestCluster, key: String) throws {
        self.key = key
        let types =
            #"[{"id":"adult","name":"Adult"},{"id":"child","name":"Child","prices":{"*":2000}}]"#
        sale = try Sale(
            in: cluster, key: "\(key) evening", startsAt: KeptSale.start,
            terms: #","ends_at":"2999-01-01T22:00:00Z","ticket_types":\#(types),"#
                + #""status":"paused","listed":false"#, rows: 1, seatsPerRow: 10)
        try sale.change("", #""status":"on_sale","listed":true"#, method: .patch)
    }

    private mutating func newSale(_ name: String, terms: String = "") throws -> Sale {
        let new = try Sale(
            in: cluster, key: "\(key) \(name)", startsAt: KeptSale.start, terms: terms, rows: 1,
            seatsPerRow: 2)
        paths.append("/events/\(new.event)")
        return new
    }

    private mutating func describeVenue() throws {
        let event = try cluster.read("/events/\(sale.event)")
        let venue = "/venues/\(try #require(event["venue_id"]?.text))"
        try sale.expect(.patch, venue, #""name":"Globe","time_zone":"Europe/London""#)
        let points = (1...10).map { "[\($0 * 20),80]" }.joined(separator: ",")
        try sale.expect(
            .put, venue + "/drawing",
            #""size":[240,100],"seats":{"S":{"A":[\#(points)]}},"#
                + #""shapes":[{"points":[[120,20]],"text":"Stage"}]"#)
        paths += [venue, venue + "/drawing"]
    }

    /// A key that stays, and one that is revoked.
    private func issueKeys() throws {
        try sale.expect(
            .post, "/keys",
            #""name":"\#(key)","role":"seller","organization":"globe","#
                + #""expires_at":"2999-01-01T00:00:00Z""#)
        let lost = try sale.expect(.post, "/keys", #""name":"lost","role":"door""#)
        try sale.expect(.delete, "/keys/\(try #require(lost["key_id"]?.text))", "")
    }

    /// Ticket types, names, a fee, an erasure, an exchange to another event, and the door.
    private mutating func sellTickets() throws {
        let named =
            #""reference":"cart-1","metadata":{"channel":"web"},"#
            + #""holder":{"name":"Zoë","email":"zoe@example.com"}"#
        let family = try sale.buy(
            with: #""seat_ids":["S-A-1","S-A-2","S-A-3"],"tickets":{"S-A-2":"child"},\#(named)"#,
            user: "zoe")
        try sale.order(family, cancel: #""seat_ids":["S-A-3"],"refund":4000"#)
        let erased = try sale.buy(with: #""seat_ids":["S-A-4"],\#(named)"#, user: "yan")
        try sale.expect(.delete, "/users/yan/personal-data", "")
        let former = try sale.buy(with: #""seat_ids":["S-A-5"]"#, user: "xia")
        let other = try newSale("matinee")
        let exchange = #""exchange":{"order_id":"\#(former)","seat_ids":["S-A-5"]}"#
        let hold = try other.hold(with: #""seat_ids":["S-A-1"],\#(exchange)"#, user: "xia")
        let moved = try sale.expect(
            .post, "/reservations/\(hold)/commit", #""idempotency_key":"move""#)
        let code = try #require(try cluster.read("/orders/\(family)")["tickets"]?[0]?["code"]?.text)
        try sale.change("admissions", #""code":"\#(code)","gate":"North","scan_id":"1""#)
        let offline = #"{"code":"\#(code)","gate":"South","admitted_at":"2020-01-01T19:00:00Z"}"#
        try sale.change("admissions", #""admissions":[\#(offline)]"#)
        let orders = [family, erased, former, try #require(moved["order_id"]?.text)]
        paths += orders.map { "/orders/\($0)" }
        paths += ["", "/admissions", "/admissions/list", "/log", "/seats/S-A-3/history"].map {
            "/events/\(sale.event)\($0)"
        }
    }

    /// A waiting room whose lobby is drawn with a beacon.
    private mutating func draw() throws {
        let room = try newSale("draw", terms: #","on_sale_at":"2998-01-01T00:00:00Z""#)
        let beacon = #""beacon":{"chain":"drand-quicknet","round":7}"#
        try room.change("queue", #""state":"open","rejoin":false,\#(beacon)"#, method: .put)
        for user in ["ann", "ben", "cem"] { try room.change("queue", #""user_id":"\#(user)""#) }
        try room.change("", #""on_sale_at":"2020-01-01T00:00:00Z""#, method: .patch)
        let value = String(repeating: "5a", count: 32)
        try room.change("queue", #""value":"\#(value)""#, method: .put)
        paths.append("/events/\(room.event)/queue/entries")
    }

    /// Wishes that are served, withdrawn and still waiting.
    private mutating func holdBallot() throws {
        let ballot = try newSale("ballot", terms: #","on_sale_at":"2998-01-01T00:00:00Z""#)
        let list = "/events/\(ballot.event)/wishes"
        try ballot.change("wishes", #""state":"open","order":"lot""#, method: .put)
        let wishes = try [("ann", 5_000), ("ben", 1), ("cem", 1)].map { user, price in
            let fields = #""user_id":"\#(user)","pick":{"quantity":2,"price_max":\#(price)}"#
            return "\(list)/\(try #require(try sale.expect(.post, list, fields)["wish_id"]?.text))"
        }
        try ballot.change("", #""on_sale_at":"2020-01-01T00:00:00Z""#, method: .patch)
        let offer = try eventually("the winner has an offer") {
            try cluster.read(wishes[0])["hold_id"]?.text
        }
        try sale.expect(
            .post, "/reservations/\(offer)/commit",
            #""payment_token":"tok_visa","idempotency_key":"offer""#)
        try sale.expect(.delete, wishes[1], "")
        paths += wishes + ["/entries", "/results", "/hall"].map { list + $0 }
    }

    private mutating func certify() throws {
        let ended = try newSale("certificate")
        _ = try ended.buy(with: #""seat_ids":["S-A-1"]"#, user: "ann")
        try ended.change("", #""status":"ended""#, method: .patch)
        let path = "/events/\(ended.event)/certificates"
        let id = try #require(try sale.expect(.post, path, "")["certificate_id"]?.text)
        paths.append("\(path)/\(id)")
    }
}
