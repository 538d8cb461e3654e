import API
import HTTPProtocol
import Primitives
import SystemIO
import Testing

@testable import NodeRuntime

/// How a request handler serves backups. The node only supplies the start of each.
@Suite struct BackupTests {
    /// The key is `boss`.
    private static let keys = [
        "api_keys": """
        [{"name": "boss", "sha256": \
        "\(Hex.encode(SHA256.digest(Array("boss".utf8)).bytes))", "role": "operator"}]
        """
    ]

    private func stage(_ threads: HTTPThreads) throws -> HandlerStage {
        try HandlerStage(threads, Self.keys)
    }

    @Test(arguments: HTTPThreads.allCases)
    func aBackupIsStreamedFromItsPipe(_ threads: HTTPThreads) throws {
        let stage = try stage(threads)
        let client = try WireClient(stage)
        try client.send(["GET /cluster/backup", "GET /healthz"], key: "boss")
        stage.iterate { stage.node.backups.count == 1 }
        let order = stage.node.backups[0]
        let body = #"{"a":"\#(String(repeating: "b", count: 60_000))"}"#
        order.begin(BackupView(bytes: body.utf8.count, index: LogIndex(7), staleness: nil))
        let sender = try Thread.start(name: "sender") {
            for start in stride(from: 0, to: body.utf8.count, by: 7_000) {
                _ = order.pipe.send(Array(body.utf8.dropFirst(start).prefix(7_000)))
            }
            _ = order.pipe.finish()
        }
        // Responses keep the order of the requests, however fast the second one was.
        try #require(client.await(2).count == 2)
        sender.join()
        #expect(client.responses.map(\.status) == [200, 200])
        #expect(client.responses[0].body?["a"]?.text?.utf8.count == 60_000)
        #expect(client.responses[1].body?["status"]?.text == "alive")
    }

    @Test(arguments: HTTPThreads.allCases)
    func aRefusedBackupGivesTheReason(_ threads: HTTPThreads) throws {
        let stage = try stage(threads)
        let client = try WireClient(stage)
        try client.send(["GET /cluster/backup"], key: "boss")
        stage.iterate { stage.node.backups.count == 1 }
        stage.node.backups[0].refuse(.busy)
        #expect(client.await(1).map(\.status) == [503])
        #expect(client.responses[0].body?["code"]?.text == "overloaded")
        try client.send(["GET /cluster/backup"])
        #expect(client.await(2).last?.status == 401)
        #expect(stage.node.backups.count == 1)
    }
}
