import CAllocations
import Fuzzing
import HTTPProtocol
import Inventory
import Primitives
import SystemIO
import Testing

/// An allocation costs about 250 instructions, and a new one is hard to see in the source. If you
/// have to add one, raise the budget here. If you remove one, lower it.
@Suite(.enabled(if: NodeStage.isOptimised, "only optimised code has a budget"))
struct AllocationBudgetTests {
    /// The request's `Incoming`, its operation, its command before and after the log, and its
    /// outcome.
    @Test func holdStaysWithinItsAllocationBudget() throws {
        let sale = try CountedSale()
        let allocations = try sale.allocationsOfEach { try sale.hold($0).allocations }
        #expect(allocations == 5)
    }

    /// Each buyer has a new token, and a name.
    @Test func browsersHoldStaysWithinItsAllocationBudget() throws {
        let sale = try CountedSale(fromBrowsers: true)
        let allocations = try sale.allocationsOfEach { try sale.hold($0).allocations }
        #expect(allocations == 35)
    }

    /// Includes the simulated provider, which runs on the same thread.
    @Test func browsersCardPurchaseStaysWithinItsAllocationBudget() throws {
        let sale = try CountedSale(fromBrowsers: true)
        let allocations = try sale.allocationsOfEach { try sale.pay(for: sale.hold($0).bodies) }
        #expect(allocations == 59)
    }
}

/// Buyers who keep their connections, and whose requests arrive in the same iteration of a node.
private final class CountedSale {
    private final class Buyer {
        let socket: StreamSocket
        var headers = ""
        init(_ address: SocketAddress) throws { socket = try .connect(to: address) }
    }

    private let stage: NodeStage
    private let buyers: [Buyer]
    private let fromBrowsers: Bool
    private var holdCount = 0
    private static let (few, many) = (8, 24)

    init(fromBrowsers: Bool = false) throws {
        self.fromBrowsers = fromBrowsers
        let fixture = Fixture(.small, shardCount: NodeStage.shardCount, at: NodeStage.start)
        stage = try NodeStage(fixture.inventory, hasLimits: false)
        buyers = try (0..<Self.many).map { [stage] _ in try Buyer(stage.address) }
    }

    /// What one more request adds to an iteration. Tables that grow add to some iterations, so the
    /// cheapest of many counts.
    /// - Parameter iterate: sends this many requests, and returns their allocations.
    func allocationsOfEach(_ iterate: (Int) throws -> Int) throws -> Int {
        func cheapest(_ count: Int) throws -> Int {
            try (0..<150).map { _ in try iterate(count) }.min() ?? 0
        }
        let difference = try cheapest(Self.many) - cheapest(Self.few)
        let each = Double(difference) / Double(Self.many - Self.few)
        // Arrays that double within an iteration add up to a half, which mustn't round up.
        return Int((each - 0.25).rounded())
    }

    func hold(_ count: Int) throws -> (allocations: Int, bodies: [JSONValue]) {
        let path = "/events/\(Show.plain.id(NodeStage.shardCount).text)/reservations"
        let requests = buyers.prefix(count).map { buyer in
            holdCount += 1
            let id = Self.uuid(holdCount)
            let seat = 50_000 + 2 * holdCount
            if fromBrowsers { buyer.headers = Self.browserHeaders(user: id) }
            let holder =
                #"{"name": "Zoë Müller-Lee", "email": "zoe@example.com", "language": "de"}"#
            let user = fromBrowsers ? #""holder": \#(holder)"# : #""user_id": "\#(id)""#
            let body = """
                {"client_reservation_id": "\(id)", \(user),
                 "seat_ids": ["S-A-\(seat)", "S-A-\(seat + 1)"]}
                """
            return (path, body)
        }
        return try post(requests)
    }

    /// - Returns: the allocations.
    func pay(for holds: [JSONValue]) throws -> Int {
        let body = #"{"idempotency_key": "\#(Self.uuid(0))", "payment_token": "tok_visa"}"#
        let ids = try holds.map { try #require($0["hold_id"]?.text) }
        let (allocations, orders) = try post(ids.map { ("/reservations/\($0)/commit", body) })
        try #require(orders.allSatisfy { $0["status"]?.text == "confirmed" })
        return allocations
    }

    private static func browserHeaders(user: String) -> String {
        let signed = [#"{"alg":"HS256","kid":"shop"}"#, #"{"sub":"\#(user)","exp":4000000000}"#]
            .map { Base64.encode(Array($0.utf8)) }.joined(separator: ".")
        let code = HMACSHA256.authenticate(
            Array(signed.utf8), key: Array(NodeStage.tokenSecret.utf8))
        return [
            "Authorization: Bearer \(signed).\(Base64.encode(code))", "Connection: keep-alive",
            "Content-Type: application/json", "Origin: https://tickets.example.com",
            "Prefer: handling=strict", "Sec-Fetch-Site: same-origin", "Accept-Encoding: gzip, br",
        ].map { $0 + "\r\n" }.joined()
    }

    private static func uuid(_ number: Int) -> String {
        "8b1f3c0e-8f7e-4a59-9c57-\(100_000_000_000 + number)"
    }

    private func post(
        _ requests: [(path: String, body: String)]
    ) throws -> (allocations: Int, bodies: [JSONValue]) {
        for (buyer, (path, body)) in zip(buyers, requests) {
            let head = "POST \(path) HTTP/1.1\r\nHost: a\r\nContent-Length: \(body.utf8.count)"
            var output = OutputBuffer(byteLimit: .max)
            output.append(Array("\(head)\r\n\(buyer.headers)\r\n\(body)".utf8))
            _ = try output.flush(to: buyer.socket)
        }
        let before = holdfast_allocation_count()
        for _ in 0..<Self.iterationsMax { stage.iterate() }
        let allocations = Int(holdfast_allocation_count() - before)
        return (allocations, try buyers.prefix(requests.count).map(body(receivedBy:)))
    }

    /// A purchase needs about half as many.
    private static let iterationsMax = 24

    private func body(receivedBy buyer: Buyer) throws -> JSONValue {
        var buffer = [UInt8](repeating: 0, count: 4_096)
        var received: [UInt8] = []
        if case .bytes(let count) = try buyer.socket.receiveBytes(into: &buffer) {
            received = Array(buffer[..<count])
        }
        try #require(received.starts(with: "HTTP/1.1 20".utf8))
        return try JSONValue(parsing: Array(received.drop { $0 != UInt8(ascii: "{") }))
    }
}
