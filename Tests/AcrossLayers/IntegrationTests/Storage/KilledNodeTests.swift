@testable import NodeDirectory
import HTTPProtocol
import Inventory
import NodeCore
import Primitives
import Raft
import SystemIO
import Testing
import WriteAheadLog

// A single node is killed repeatedly during a sale. No other node has its data.

extension ClusterTests {
    @Suite struct KilledNodeTests {
        @Test func killedNodesFilesAgreeWithItsLog() throws {
            try withCluster(.one) { cluster in
                try cluster.startProvider()
                let sale = try Sale(in: cluster, rows: 8, seatsPerRow: 50)
                let rush = Rush(at: sale)
                for acknowledgements in [1, 20, 45, 60] {
                    let flushed = try cluster.send(.post("/cluster/flush").asAdmin, to: 1)
                    #expect(flushed.status == 204, "\(flushed.text)")
                    try rush.run(untilAcknowledged: rush.held.count + acknowledgements)
                    try cluster.kill([1])
                    try rush.awaitSilence()
                    try checkFiles(cluster.files)
                    try cluster.startAll()
                    for (attempt, hold) in rush.held {
                        let answer = try cluster.send(sale.read(hold), to: 1)
                        #expect(answer["client_reservation_id"]?.text == attempt.key)
                    }
                }
            }
        }

        /// Expects that the shards' rows, once aligned by the log, equal a replay of the log alone.
        private func checkFiles(_ files: ClusterFiles) throws {
            let configuration = try NodeConfiguration(file: files.config(of: 1))
            let directory = DataDirectory(of: configuration)
            let recovered = try RecoveredNode(
                directory, try directory.identity(), on: PosixDisk())
            // With a single node, the log entries that the shards lack are committed too.
            var inventory = recovered.inventory
            let applied = inventory.largestAppliedIndex
            #expect(applied > .zero)
            var log = recovered.log
            var alone = Inventory(shardCount: configuration.shardCount)
            for entry in try log.read(from: LogIndex(1), bytesMax: .max) {
                try alone.replay(entry)
                if entry.index > applied { try inventory.replay(entry) }
            }
            for shard in alone.shards {
                #expect(
                    inventory.position(of: shard) == alone.position(of: shard),
                    "shard \(shard.rawValue), whose files came up to \(applied)")
            }
        }
    }
}
