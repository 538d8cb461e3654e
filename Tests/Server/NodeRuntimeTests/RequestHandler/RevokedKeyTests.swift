import API
import Inventory
import NodeCore
import Primitives
import SystemIO
import Testing
import Wire

@testable import NodeRuntime

/// A node learns that it has missed a change of keys while a request waits.
@Suite struct RevokedKeyTests {
    private static let digest = SHA256.digest(Array("boss".utf8))
    private let stage: HandlerStage
    private let client: WireClient
    private let read = "GET /orders/ord_001g0000000000000000000000006"
    private let answer = Answer.outcome(.refused(.notFound(.order)))

    init() throws {
        let digest = Hex.encode(Self.digest.bytes)
        let key = #"[{"name": "boss", "sha256": "\#(digest)", "role": "admin"}]"#
        stage = try HandlerStage(.onTheNodesThread, ["api_keys": key])
        client = try WireClient(stage)
    }

    private func learn(_ standing: KeyStanding) { stage.handlers[0].learn(standing) }

    /// The role is the one that the other nodes give the key. Nil if they have revoked it.
    @Test(arguments: [(nil, 401), ("monitoring", 503), ("admin", 404)] as [(String?, Int)])
    func aReadThatHasWaitedIsCheckedAgain(_ role: String?, _ status: Int) throws {
        try client.send([read], key: "boss")
        stage.iterate { stage.node.submitted.count == 1 }
        let valid = role.map {
            [
                InstalledKeys.fingerprint(of: Self.digest),
                InstalledKeys.fingerprint(of: Self.digest, inRole: $0),
            ]
        }
        learn(.outdated(valid: valid ?? []))
        stage.answer(0, answer)
        #expect(client.await(1).map(\.status) == [status])
    }

    @Test func aReadIsNotAnsweredBeforeTheKeysAreCompared() throws {
        learn(.unknown)
        try client.send([read], key: "boss")
        stage.iterate { stage.node.submitted.count == 1 }
        stage.answer(0, answer)
        learn(.outdated(valid: []))
        // On a busy machine, the read may have waited for too long already.
        #expect([401, 503].contains(client.await(1).first?.status))
    }

    @Test func aBackupIsCheckedAgainBeforeItIsSent() throws {
        try client.send(["GET /cluster/backup"], key: "boss")
        stage.iterate { stage.node.backups.count == 1 }
        learn(.outdated(valid: []))
        stage.node.backups[0].begin(BackupView(bytes: 0, index: LogIndex(7), staleness: nil))
        _ = stage.node.backups[0].pipe.finish()
        #expect(client.await(1).map(\.status) == [401])
    }
}
