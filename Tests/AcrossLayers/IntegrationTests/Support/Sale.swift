import HTTPProtocol
import Primitives
import Testing

/// An event on sale in a cluster under test.
struct Sale {
    let cluster: TestCluster
    let event: String

    /// The price of every seat, in cents.
    static let price = 5_000

    /// Creates a venue of one section, `S`, with rows `A`, `B`, … and an event in it.
    /// - Parameters:
    ///   - key: distinguishes it from other sales in the cluster.
    ///   - startsAt: when the event begins.
    ///   - terms: more members of the event, each after a comma.
    ///   - sections: more sections of the venue, each after a comma.
    init(
        in cluster: TestCluster, key: String = "sale",
        startsAt: String = "2086-01-01T20:00:00.000Z", terms: String = "",
        sections: String = "", rows: Int = 4, seatsPerRow: Int = 25, startingAt node: Int? = nil
    ) throws {
        self.cluster = cluster
        let rowList = (0..<rows).map {
            #"{"id":"\#(Self.rowName($0))","seats":{"from":1,"to":\#(seatsPerRow)}}"#
        }
        let venue = try cluster.persist(
            .post(
                "/venues",
                #"{"name":"Hall","sections":[{"id":"S","name":"Stalls","rows":["#
                    + rowList.joined(separator: ",") + "]}\(sections)]}"
            ).asAdmin.with("Idempotency-Key", key), startingAt: node)
        let venueID = try #require(venue["venue_id"]?.text, "\(venue.text)")
        let answer = try cluster.persist(
            .post(
                "/events",
                #"{"name":"Concert","venue_id":"\#(venueID)","starts_at":"#
                    + #""\#(startsAt)","currency":"EUR","#
                    + #""prices":{"*":\#(Self.price)}\#(terms)}"#
            ).asAdmin.with("Idempotency-Key", key), startingAt: node)
        event = try #require(answer["event_id"]?.text, "\(answer.text)")
    }

    /// The same event, in a cluster that was restored.
    init(_ sale: Sale, in cluster: TestCluster) {
        self.cluster = cluster
        event = sale.event
    }

    /// Terms with which even a past show sells.
    static let withoutEnd = #","off_sale_at":"9000-01-01T00:00:00Z""#

    static func rowName(_ row: Int) -> String { String(UnicodeScalar(UInt8(65 + row))) }

    /// The request for a hold.
    func hold(
        _ seats: [String], key: String, user: String = "ann", ttlSeconds: Int? = 600
    ) -> Call {
        let list = seats.map { "\"\($0)\"" }.joined(separator: ",")
        let body =
            #"{"client_reservation_id":"\#(key)","user_id":"\#(user)","seat_ids":[\#(list)]"#
            + (ttlSeconds.map { #","ttl_seconds":\#($0)"# } ?? "") + "}"
        return asBuyer(.post("/events/\(event)/reservations", body))
    }

    func purchase(_ hold: String, key: String, token: String = "tok_visa") -> Call {
        asBuyer(
            .post(
                "/reservations/\(hold)/commit",
                #"{"payment_token":"\#(token)","idempotency_key":"\#(key)"}"#))
    }

    func amend(_ hold: String, _ body: String) -> Call {
        asBuyer(Call(method: .patch, path: "/reservations/\(hold)", body: Array(body.utf8)))
    }

    func release(_ hold: String) -> Call { asBuyer(.delete("/reservations/\(hold)")) }

    func order(_ order: String) -> Call { asBuyer(.get("/orders/\(order)")) }

    var paymentForm: Call { asBuyer(.get("/payment-form")) }

    func read(_ hold: String) -> Call {
        asBuyer(.get("/reservations/\(hold)"))
    }

    func seatMapCall(_ query: String = "") -> Call {
        asBuyer(.get("/events/\(event)/seatmap\(query)"))
    }

    /// The single-node example has open sales and no shop key.
    func asBuyer(_ call: Call) -> Call {
        cluster.files.size == .one ? call : call.key(ClusterFiles.shopKey)
    }

    /// Every seat's letter by seat name, from a node's local state.
    func seats(at node: Int) throws -> [String: Character] {
        try Self.letters(try cluster.send(seatMapCall("?include=availability"), to: node))
    }

    /// Like `seats(at:)`, but linearizable.
    func seatsNow(at node: Int) throws -> [String: Character] {
        let query = "?include=availability&consistency=linearizable"
        return try Self.letters(try cluster.send(seatMapCall(query), to: node))
    }

    /// The seats that are not available.
    func taken(at node: Int) throws -> Set<String> {
        Set(try seatsNow(at: node).filter { $0.value != "A" }.keys)
    }

    static func letters(_ answer: Answer) throws -> [String: Character] {
        guard case .object(let members)? = answer["availability"]?["sections"] else {
            throw ClusterFailure("no seats: \(answer.text)")
        }
        var letters: [String: Character] = [:]
        for section in members {
            guard case .object(let rows) = section.value else { continue }
            for row in rows {
                for (position, letter) in (row.value.text ?? "").enumerated() {
                    letters["\(section.key)-\(row.key)-\(position + 1)"] = letter
                }
            }
        }
        return letters
    }
}
