import HTTPProtocol
import Primitives
import Testing

/// A small theatre that sells on real nodes, and keeps its own records of the answers it gets.
/// Years pass in minutes, because the nodes' settings decide when shows are over.
final class Theatre {
    struct Tally: CustomStringConvertible {
        var shows = 0
        var orders = 0
        var changes = 0
        var restarts = 0
        var lostDisks = 0
        var restores = 0
        var description: String {
            "\(shows) shows, \(orders) orders, \(changes) changes of them, \(restarts) restarts, "
                + "\(lostDisks) lost disks, \(restores) restores"
        }
    }

    let cluster: TestCluster
    var random: PRNG
    /// The shows that the cluster must still know.
    var shows: [Show] = []
    /// Card payments for shows that are purged by now, minus refunds.
    var earlierTakings = 0
    var tally = Tally()
    /// Permanent changes to the nodes' first configuration.
    var settings: [String: String] = [:]
    private let hall: String
    private var keys = 0

    private static let rows = ["A", "B", "C"]
    private static let seatsPerRow = 8

    init(in cluster: TestCluster, seed: UInt64) throws {
        self.cluster = cluster
        random = PRNG(seed: seed)
        let rows = Self.rows.map {
            #"{"id":"\#($0)","seats":{"from":1,"to":\#(Self.seatsPerRow)}}"#
        }
        let body =
            #"{"name":"Theatre","sections":[{"id":"S","name":"Stalls","rows":["#
            + rows.joined(separator: ",") + "]}]}"
        let venue = Call.post("/venues", body).asAdmin.with("Idempotency-Key", "hall")
        hall = try #require(try cluster.persist(venue)["venue_id"]?.text)
    }

    // MARK: requests

    func nextKey() -> String {
        keys += 1
        return "k-\(keys)"
    }

    func happens(_ percent: UInt64) -> Bool { random.next(below: 100) < percent }

    func some(_ count: Int, of elements: [String]) -> [String] {
        var left = elements
        return (0..<min(count, left.count)).map { _ in
            left.remove(at: Int(random.next(below: UInt64(left.count))))
        }
    }

    func pick<Element>(_ elements: [Element]) -> Element {
        elements[Int(random.next(below: UInt64(elements.count)))]
    }

    /// Retries until there is an answer, which must have the expected status.
    @discardableResult
    func ask(
        _ method: HTTPMethod, _ path: String, _ body: String = "", key: String? = nil,
        expecting status: Int = 200
    ) throws -> Answer {
        var call = Call(method: method, path: path, body: Array(body.utf8)).asAdmin
        if let key { call = call.with("Idempotency-Key", key) }
        let answer = try cluster.persist(call)
        try #require(answer.status == status, "\(method) \(path) \(body): \(answer.text)")
        return answer
    }

    // MARK: a show

    static let past = "2020-01-01T20:00:00.000Z"
    private static let nextYear = "2999-01-01T20:00:00.000Z"

    /// - Parameter isOver: whether it can be archived as soon as the settings allow. Holds are
    ///   accepted until then.
    func announce(isOver: Bool, takesCash: Bool) throws {
        let price = 1_000 + 100 * random.next(in: 0...40)
        let body =
            #"{"name":"Show \#(tally.shows)","venue_id":"\#(hall)","starts_at":"#
            + #""\#(isOver ? Self.past : Self.nextYear)","currency":"EUR","#
            + #""off_sale_at":"\#(Self.nextYear)","#
            + #""prices":{"*":\#(price)}}"#
        let answer = try ask(.post, "/events", body, key: nextKey(), expecting: 201)
        let seats = Self.rows.flatMap { row in (1...Self.seatsPerRow).map { "S-\(row)-\($0)" } }
        shows.append(
            Show(
                event: try #require(answer["event_id"]?.text), takesCash: takesCash,
                price: price, free: seats, isOver: isOver))
        tally.shows += 1
    }

    struct Hold {
        let id: String
        var seats: [String]
        let user: String
        var amount: Int
    }

    /// - Parameter wish: the request's members that say which seats.
    func hold(_ wish: String, at show: Int, user: String? = nil) throws -> Hold {
        let key = nextKey()
        let user = user ?? "user \(random.next(below: 500))"
        let answer = try ask(
            .post, "/events/\(shows[show].event)/reservations",
            #"{"client_reservation_id":"\#(key)","user_id":"\#(user)",\#(wish)}"#, expecting: 201)
        let seats = try Self.seats(of: answer)
        // The seats must belong to nobody else, however they were chosen.
        try #require(seats.allSatisfy(shows[show].free.contains), "\(answer.text)")
        return Hold(
            id: try #require(answer["hold_id"]?.text), seats: seats, user: user,
            amount: Int(try #require(answer["amount"]?.integer)))
    }

    static func seats(of answer: Answer) throws -> [String] {
        try answer.list("seat_ids").compactMap(\.text)
    }

    /// - Returns: the order's id.
    func pay(for hold: Hold, at show: Int) throws -> String {
        let key = nextKey()
        let money =
            if hold.amount <= 0 {
                ""
            } else if shows[show].takesCash {
                #","paid":{"method":"cash","reference":"\#(key)","amount":\#(hold.amount),"#
                    + #""currency":"EUR"}"#
            } else {
                #","payment_token":"tok_visa""#
            }
        let answer = try ask(
            .post, "/reservations/\(hold.id)/commit", #"{"idempotency_key":"\#(key)"\#(money)}"#)
        return try #require(answer["order_id"]?.text)
    }

    /// Records an order for seats at the current price.
    func recordOrder(_ id: String, _ hold: Hold, at show: Int) {
        let price = shows[show].price
        shows[show].take(hold.seats)
        shows[show].orders.append(
            Show.Order(
                id: id, user: hold.user,
                seats: Dictionary(uniqueKeysWithValues: hold.seats.map { ($0, price) })))
        tally.orders += 1
    }

    static func list(_ seats: [String]) -> String {
        "[\(seats.map { "\"\($0)\"" }.joined(separator: ","))]"
    }
}
