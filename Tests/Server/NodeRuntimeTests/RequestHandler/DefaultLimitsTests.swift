import Inventory
import NodeCore
import Primitives
import SystemIO
import TestSupport
import Testing
import Wire

@testable import NodeRuntime

/// A node with the limits of the example configurations, which `new-cluster` writes too.
private final class OpenSale {
    private static let event = "evt_001g0000000000000000000000004"
    let stage: HandlerStage
    private let client: WireClient

    init() throws {
        let example = try readFile("\(repository)/cluster-configs/three/node-1.json")
        let lines = String(decoding: example, as: UTF8.self).split(separator: "\n")
        // Quotas refill within a day here, so that the speed of the test doesn't matter.
        let limits = lines.filter { $0.contains("\"calls\"") }.map {
            $0.split(separator: ":").dropLast().joined(separator: ":") + ": 86400 }"
        }
        let keys = ["buyer", "seller", "door"].map { role in
            let digest = Hex.encode(SHA256.digest(Array(Self.key(role).utf8)).bytes)
            return #"{"name": "\#(role)", "sha256": "\#(digest)", "role": "\#(role)"}"#
        }
        stage = try HandlerStage(
            .onTheNodesThread,
            [
                "limits": "[\(limits.joined(separator: ","))]",
                "api_keys": "[\(keys.joined(separator: ","))]", "leader_routing": #""forward""#,
            ])
        client = try WireClient(stage)
    }

    private static func key(_ role: String) -> String { "key-of-the-\(role)-0123456789abcdef" }

    /// Sends the request, and returns whether it reached the core. Otherwise it must get a 429.
    /// - Parameter status: the leader's answer.
    private func submit(_ request: String, as role: String?, status: UInt16) throws -> Bool {
        let (asked, answered) = (stage.node.submitted.count, client.responses.count)
        try client.send([request], key: role.map(Self.key))
        stage.iterate {
            client.receive()
            return stage.node.submitted.count > asked || client.responses.count > answered
        }
        guard stage.node.submitted.count > asked else {
            try #require(client.responses.last?.status == 429)
            return false
        }
        stage.answer(asked, .notLeader(LeaderHint(leader: NodeID(1), term: Term(1))))
        let id = try #require(stage.node.forwarded.last).request.id
        stage.handlers[0].receiveForwardResponse(
            ForwardResponse(id: id, status: status, headers: [:], body: Array("{}".utf8)))
        client.await(answered + 1)
        return true
    }

    func post(_ path: String, _ body: String, as role: String? = nil) throws -> Bool {
        try submit("POST /events/\(Self.event)/\(path)\n\(body)", as: role, status: 201)
    }

    func wish(for user: String, as role: String? = nil) throws -> Bool {
        try post("wishes", #"{"user_id": "\#(user)", "pick": {"quantity": 1}}"#, as: role)
    }

    func join(for user: String, as role: String? = nil) throws -> Bool {
        try post("queue", #"{"user_id": "\#(user)"}"#, as: role)
    }

    func hold(for user: String, as role: String? = nil) throws -> HoldID {
        let body = #"{"client_reservation_id": "k", "user_id": "\#(user)", "seat_ids": ["A"]}"#
        try #require(try post("reservations", body, as: role))
        guard case .write(.hold(let hold))? = stage.node.submitted.last?.operation else {
            throw NoHold()
        }
        return HoldID(beside: hold.event, bits: hold.holdBits)
    }

    private struct NoHold: Error {}

    func pay(
        _ hold: HoldID, key: Int = 0, as role: String? = nil,
        with form: String = #""payment_token": "tok_visa""#, succeeds: Bool = false
    ) throws -> Bool {
        try submit(
            "POST /reservations/\(hold.text)/commit\n{\(form), \"idempotency_key\": \"k\(key)\"}",
            as: role, status: succeeds ? 200 : 402)
    }
}

/// How many of `count` calls pass before the first is refused.
private func passing(of count: Int, _ call: (Int) throws -> Bool) rethrows -> Int {
    try (0..<count).first { try !call($0) } ?? count
}

struct DefaultLimitsTests {
    @Test(arguments: [nil, "buyer"])
    func oneUserCannotWishOrJoinInALoop(_ role: String?) throws {
        let sale = try OpenSale()
        #expect(try passing(of: 100) { _ in try sale.wish(for: "a", as: role) } == 30)
        #expect(try passing(of: 100) { _ in try sale.join(for: "b", as: role) } == 30)
    }

    @Test func newUserIDsDoNotEscapeTheLimitsOnWishesAndJoins() throws {
        let sale = try OpenSale()
        // These quotas are so large that a little refills during the test.
        #expect((300..<310).contains(try passing(of: 400) { try sale.wish(for: "u\($0)") }))
        #expect((1_000..<1_050).contains(try passing(of: 1_100) { try sale.join(for: "u\($0)") }))
        #expect(try sale.wish(for: "a", as: "buyer") && sale.join(for: "a", as: "buyer"))
    }

    @Test func aRefusedUserDoesNotUseUpTheQuotaOfTheAddress() throws {
        let sale = try OpenSale()
        for _ in 0..<400 { _ = try sale.wish(for: "a") }
        #expect(try sale.wish(for: "b"))
    }

    @Test(arguments: [nil, "buyer", "seller"])
    func oneHoldCannotTestManyCards(_ role: String?) throws {
        let sale = try OpenSale()
        let hold = try sale.hold(for: "a", as: role)
        #expect(try passing(of: 50) { try sale.pay(hold, key: $0, as: role) } == 10)
        // A refused attempt does not count as a repeat when it is sent again.
        #expect(try !sale.pay(hold, key: 10, as: role))
    }

    @Test(arguments: [nil, "buyer"])
    func newHoldsDoNotEscapeTheLimitOnPayments(_ role: String?) throws {
        let sale = try OpenSale()
        let count = try passing(of: 20) { _ in
            try sale.pay(sale.hold(for: "a", as: role), as: role)
        }
        #expect(count == 10)
    }

    @Test func newUserIDsDoNotEscapeTheLimitOnPayments() throws {
        let sale = try OpenSale()
        #expect(try passing(of: 100) { try sale.pay(sale.hold(for: "u\($0)")) } == 60)
    }

    @Test func aRepeatedPaymentPassesEvenWhenTheQuotaIsEmpty() throws {
        let sale = try OpenSale()
        let hold = try sale.hold(for: "a")
        #expect(try passing(of: 100) { _ in try sale.pay(hold) } == 100)
        #expect(try passing(of: 50) { try sale.pay(hold, key: $0 + 1) } == 9)
        #expect(try sale.pay(hold, key: 9))
    }

    @Test func successfulPaymentsDoNotCount() throws {
        let sale = try OpenSale()
        let count = try passing(of: 200) {
            try sale.pay(sale.hold(for: "u\($0 / 20)"), succeeds: true)
        }
        #expect(count == 200)
    }

    @Test func repeatingASuccessfulPaymentEarnsNoAttempts() throws {
        let sale = try OpenSale()
        let (paid, other) = (try sale.hold(for: "a"), try sale.hold(for: "a"))
        #expect(try sale.pay(paid, succeeds: true))
        let count = try passing(of: 50) {
            try sale.pay(paid, succeeds: true) && sale.pay(other, key: $0)
        }
        #expect(count == 10)
    }

    @Test func aShopsKeyIsNotLimitedByItsBuyersDeclinedCards() throws {
        let sale = try OpenSale()
        let count = try passing(of: 100) {
            try sale.pay(sale.hold(for: "u\($0)", as: "buyer"), as: "buyer")
        }
        #expect(count == 100)
    }

    @Test func aTillMaySellEverythingToOneUser() throws {
        let sale = try OpenSale()
        let holds = try (0..<20).map { _ in try sale.hold(for: "till", as: "seller") }
        #expect(try passing(of: 20) { try sale.pay(holds[$0], as: "seller") } == 20)
        let count = try passing(of: 20) {
            try sale.pay(holds[0], key: $0 + 1, as: "seller", with: #""paying": {}"#)
        }
        #expect(count == 20)
    }

    @Test func gatesThatShareAKeyAreNotThrottled() throws {
        let sale = try OpenSale()
        let count = try passing(of: 2_000) { _ in
            try sale.post("admissions", #"{"code": "7G2KQ9XA41MZC8RT5VW0"}"#, as: "door")
        }
        #expect(count == 2_000)
    }
}
