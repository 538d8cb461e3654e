import Foundation
import Synchronization
import Testing

@testable import HoldfastClient

// Calls while a node's machine is silent. Tests/EndToEnd/clients/test_silence.py has the same cases
// for the other clients.

/// The nodes a and b. A silent node holds its requests until it is back.
private final class Machines: Sendable {
    let silent = Mutex<Set<String>>(["a"])
    /// The nodes that got a request other than a probe, in order.
    let asked = Mutex("")
    let probed = Mutex("")
    /// Node a answers calls once it has had so many probes.
    let probesAwaited = Mutex(0)
    let redirects = Mutex(0)
    let cutOff = Mutex<Set<String>>([])

    func clients() -> () -> HoldfastClient {
        let silence = Silence(memory: .init(), roundTrip: answer)
        let nodes = ["http://a:1/", "http://b:2"].compactMap { URL(string: $0) }
        return {
            HoldfastClient(
                nodes: nodes, key: nil, timeLimit: .seconds(600), silence: silence,
                roundTrip: self.answer)
        }
    }

    @Sendable private func answer(_ request: HoldfastRequest) async -> WebAnswer? {
        let (node, isProbe) = (request.url.host ?? "", request.url.path == "/healthz")
        if isProbe { probed.withLock { $0 += node } } else { asked.withLock { $0 += node } }
        try? await until {
            let probes = probed.withLock { $0.count { $0 == "a" } }
            return !silent.withLock { $0.contains(node) }
                && (isProbe || probes >= probesAwaited.withLock { $0 })
        }
        if Task.isCancelled { return nil }
        if !isProbe, cutOff.withLock({ $0.contains(node) }) { return WebAnswer(status: 503) }
        let isRedirected = redirects.withLock { count in
            guard !isProbe, count > 0 else { return false }
            count -= 1
            return true
        }
        return WebAnswer(status: isRedirected ? 307 : 204, location: URL(string: "http://a:1"))
    }

    /// Makes a read, and returns the nodes that it asked.
    func read(with client: HoldfastClient) async throws -> String {
        asked.withLock { $0 = "" }
        _ = try await client.call("GET", ["shop"])
        return asked.withLock { $0 }
    }
}

private func until(_ condition: () async throws -> Bool) async throws {
    while try await !condition() { try await Task.sleep(for: .milliseconds(20)) }
}

@Suite(.timeLimit(.minutes(2))) struct SilenceTests {
    private let machines = Machines()

    @Test(arguments: ["client_reservation_id", "idempotency_key", "scan_id", nil])
    func aWriteWithAKeyLeavesASilentNode(_ field: String?) async throws {
        defer { machines.silent.withLock { $0 = [] } }
        let body = field.map { Data(#"{"\#($0)": "k"}"#.utf8) }
        let header = field == nil ? "k" : nil
        _ = try await machines.clients()().call("POST", ["x"], body: body, key: header)
        #expect(machines.asked.withLock { $0 } == "ab")
    }

    @Test func aPaymentReportLeavesASilentNode() async throws {
        defer { machines.silent.withLock { $0 = [] } }
        _ = try await machines.clients()().call("POST", ["payments", "pay_1"])
        #expect(machines.asked.withLock { $0 } == "ab")
    }

    @Test func aSilentNodeIsAvoidedByAllClientsUntilItIsBack() async throws {
        let client = machines.clients()
        #expect(try await machines.read(with: client()) == "ab")
        #expect(try await machines.read(with: client()) == "b")
        machines.redirects.withLock { $0 = 1 }
        #expect(try await machines.read(with: client()) == "bb")
        machines.silent.withLock { $0 = [] }
        try await until { try await machines.read(with: client()) == "a" }
    }

    @Test func aNewClientDoesNotBeginAtANodeThatIsCutFromItsPeers() async throws {
        machines.silent.withLock { $0 = [] }
        machines.cutOff.withLock { $0 = ["a"] }
        let client = machines.clients()
        #expect(try await machines.read(with: client()) == "ab")
        #expect(try await machines.read(with: client()) == "b")
    }

    @Test func aWriteWithoutAKeyStaysWithASilentNode() async throws {
        let (client, machines) = (machines.clients()(), machines)
        let write = Task { try await client.call("POST", ["keys"]) }
        try await until { client.silence?.isSilent(client.nodes[0]) == true }
        // Time for a wrong client to leave.
        try await Task.sleep(for: .milliseconds(300))
        machines.silent.withLock { $0 = [] }
        _ = try await write.value
        #expect(machines.asked.withLock { $0 } == "a")
    }

    @Test func aSlowAnswerIsAwaited() async throws {
        defer { machines.silent.withLock { $0 = [] } }
        machines.silent.withLock { $0 = ["b"] }
        machines.probesAwaited.withLock { $0 = 3 }
        #expect(try await machines.read(with: machines.clients()()) == "a")
    }
}
