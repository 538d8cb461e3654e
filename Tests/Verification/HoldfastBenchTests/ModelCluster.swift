import HTTPProtocol
import HTTPConnections
import Primitives
import SystemIO
import TestSupport
import Testing

@testable import holdfast_bench

/// Three nodes that share one inventory and lead one after the other, and their payment provider,
/// all on the test's loop.
final class ModelCluster {
    /// The faults that writes run into.
    enum Faults {
        case none
        /// Every few writes, the leader changes, an answer is lost, or a node says 503 or 504.
        case many
    }

    private let loop: EventLoop
    private let faults: Faults
    private(set) var inventory: ModelInventory
    private(set) var nodes: [StubServer] = []
    private var providers: [StubServer] = []
    private var leader = 0
    private var writes = 0

    init(
        _ loop: EventLoop, stadium: Stadium, ttl: Milliseconds, _ faults: Faults,
        defect: ModelInventory.Defect? = nil
    ) throws {
        self.loop = loop
        self.faults = faults
        inventory = ModelInventory(stadium: stadium, ttl: ttl, defect: defect)
        for number in 0..<3 {
            nodes.append(try StubServer(loop: loop) { [unowned self] in reply(to: $0, at: number) })
        }
        providers.append(
            try StubServer(loop: loop) { [unowned self] _ in Self.reply(inventory.chargeList) })
    }

    var provider: SocketAddress { providers[0].address }

    private func reply(to request: IncomingRequest, at node: Int) -> StubServer.Answer {
        inventory.expire(at: SystemClock.monotonicNow())
        let isWrite = request.head.method != .get
        guard isWrite else { return Self.reply(answer(request)) }
        guard node == leader else {
            return .redirect("http://\(nodes[leader].address)\(request.pathText)")
        }
        writes += 1
        guard faults == .many else { return Self.reply(answer(request)) }
        if writes % 13 == 0 { return .answer(.serviceUnavailable, body: #"{"code":"no_leader"}"#) }
        if writes % 17 == 0 { leader = (leader + 1) % nodes.count }
        let answer = answer(request)
        if writes % 7 == 0 { return .hangUp }
        if writes % 11 == 0 { return .answer(.gatewayTimeout) }
        return Self.reply(answer)
    }

    private static func reply(_ answer: ModelInventory.Answer) -> StubServer.Answer {
        .response(HTTPResponse(answer.status, body: answer.body))
    }

    private func answer(_ request: IncomingRequest) -> ModelInventory.Answer {
        let path = request.pathText.split(separator: "/").map(String.init)
        let body = (try? JSONValue(parsing: request.body)) ?? .null
        switch (request.head.method, path[0], path.count) {
        case (.post, "venues", 1):
            return .init(status: .created, body: Array(#"{"venue_id":"ven_1"}"#.utf8))
        case (.post, "events", 1):
            return .init(status: .created, body: Array(#"{"event_id":"evt_1"}"#.utf8))
        case (.post, "events", _): return inventory.hold(body, at: SystemClock.monotonicNow())
        case (.get, "events", _): return inventory.map
        case (.get, "orders", _): return inventory.readOrder(path[1])
        case (.post, "orders", _): return inventory.cancel(order: path[1])
        case (.get, "users", _): return inventory.readOrders(of: path[1])
        case (_, "reservations", _):
            guard let index = inventory.index(ofHold: path[1]) else { return inventory.notFound }
            return answer(request, index, body)
        default: return inventory.notFound
        }
    }

    private func answer(
        _ request: IncomingRequest, _ index: Int, _ body: JSONValue
    ) -> ModelInventory.Answer {
        switch request.head.method {
        case .post: inventory.purchase(index, body)
        case .patch: inventory.drop(index, body)
        case .delete: inventory.release(index)
        default: inventory.show(index, .ok)
        }
    }
}
