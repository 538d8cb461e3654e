import Foundation
import NodeCore
import NodeDirectory
import Primitives
import Raft
import SeatStore
import SystemIO
import TestSupport
import Testing
import Wire

@testable import NodeRuntime

@Suite struct SnapshotThreadTests {
    /// Otherwise the backup's client would wait forever, and its slot would never be freed.
    @Test func everyBackupIsAnsweredAfterAFailedSnapshot() throws {
        let folder = try TemporaryDirectory()
        let directory = DataDirectory(
            of: try sampleConfiguration(["data_dir": "\"\(folder.path)\""]))
        let identity = DirectoryIdentity(
            node: NodeIdentity(
                cluster: ClusterID(0xC1), group: .first, node: NodeID(2),
                incarnation: Incarnation(1)),
            bootstrap: .none, shardCount: 2)
        let wakeup = try Wakeup()
        var backups = AwaitedBackups(wakeup: wakeup)
        let inbox = Mailbox<SnapshotTask>(capacity: 4, wakeup: try Wakeup())
        for number in UInt64(1)...2 {
            let order = backups.makeRequest(RequestID(number))
            _ = inbox.offer(
                .backUp(
                    WaitingBackups.Request(
                        backup: try #require(order), appliedIndex: .zero, staleness: nil)))
            _ = inbox.offer(.copyFailed(.interrupted))
        }
        inbox.close()
        let outbox = Mailbox<NodeMessage>(capacity: 16, wakeup: wakeup)
        try SnapshotThread.start(
            directory, identity, inbox: inbox, outbox: outbox, memory: MemoryBudget()
        ).join()
        var reports: [NodeMessage] = []
        outbox.drain(into: &reports)
        let ended = reports.count {
            if case .snapshot(.backupEnded(_, .failed)) = $0 { true } else { false }
        }
        #expect(ended == 2)
        #expect(backups.takeUpdates().count == 2)
    }
}
