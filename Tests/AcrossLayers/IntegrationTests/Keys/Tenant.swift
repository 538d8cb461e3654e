import HTTPProtocol
import Primitives
import Testing

extension TestCluster {
    /// Creates a key, and returns its document.
    /// - Parameter more: further members of the body, each after a comma.
    func issue(
        _ name: String, _ role: String, _ more: String = "", by key: String = ClusterFiles.adminKey
    ) throws -> (text: String, id: String) {
        let body = #"{"name":"\#(name)","role":"\#(role)"\#(more)}"#
        let answer = try persist(.post("/keys", body).key(key))
        return (try #require(answer["key"]?.text, "\(answer.text)"), answer["key_id"]?.text ?? "")
    }
}

extension Call {
    init(_ method: HTTPMethod, _ path: String, _ json: String) {
        self.init(method: method, path: path, body: Array(json.utf8))
    }
}

extension Answer {
    /// The elements of a page.
    var elements: [JSONValue] { if case .array(let all)? = self["data"] { all } else { [] } }
}

/// An organization with an admin's key, a venue and an event. All tenants use the same names.
struct Tenant {
    let cluster: TestCluster
    let admin: (text: String, id: String)
    private(set) var venue = ""
    private(set) var event = ""

    init(_ organization: String, seats: Int = 20, in cluster: TestCluster) throws {
        self.cluster = cluster
        admin = try cluster.issue("boss", "admin", #","organization":"\#(organization)""#)
        let hall =
            #"{"name":"Hall","sections":[{"id":"S","name":"S","rows":["#
            + #"{"id":"A","seats":{"from":1,"to":\#(seats)}}]}]}"#
        venue = try text("venue_id", .post("/venues", hall).with("Idempotency-Key", "k"))
        event = try text("event_id", Self.newEvent(at: venue).with("Idempotency-Key", "k"))
    }

    static func newEvent(at venue: String) -> Call {
        .post(
            "/events",
            #"{"name":"Show","venue_id":"\#(venue)","starts_at":"2086-01-01T20:00:00Z","#
                + #""currency":"EUR","prices":{"*":1000}}"#)
    }

    @discardableResult
    func ask(_ call: Call, as key: String? = nil) throws -> Answer {
        try cluster.persist(call.key(key ?? admin.text))
    }

    func text(_ field: String, _ call: Call, as key: String? = nil) throws -> String {
        let answer = try ask(call, as: key)
        return try #require(answer[field]?.text, "\(call.path): \(answer.text)")
    }

    func hold(_ seat: Int, exchanging former: (order: String, seat: Int)? = nil) -> Call {
        let exchange = former.map {
            #","exchange":{"order_id":"\#($0.order)","seat_ids":["S-A-\#($0.seat)"]}"#
        }
        return .post(
            "/events/\(event)/reservations",
            #"{"client_reservation_id":"\#(seat)","user_id":"u","seat_ids":["S-A-\#(seat)"]"#
                + (exchange ?? "") + "}")
    }

    /// Sells a seat for cash, or for another seat.
    /// - Returns: the order's id.
    func sell(
        _ seat: Int, exchanging former: (order: String, seat: Int)? = nil, as key: String? = nil
    ) throws -> String {
        let hold = try text("hold_id", hold(seat, exchanging: former), as: key)
        let paid = #","paid":{"method":"cash","reference":"r","amount":1000,"currency":"EUR"}"#
        let body = #"{"idempotency_key":"\#(seat)"\#(former == nil ? paid : "")}"#
        return try text("order_id", .post("/reservations/\(hold)/commit", body), as: key)
    }

    /// The id of the newest refund.
    func lastRefund() throws -> String {
        let changes = try ask(.get("/changes?consistency=linearizable")).elements
        let refunds: [String] = changes.compactMap { $0["refund"]?["refund_id"]?.text }
        return try #require(refunds.last)
    }
}

extension Tenant {
    func code(of order: String) throws -> String {
        try #require(try ask(.get("/orders/\(order)"))["tickets"]?[0]?["code"]?.text)
    }
}
