import HTTPProtocol
import Primitives
import SystemIO
import Testing

// Simulates a full disk by configuring the node to need more free space than there is.

extension ClusterTests {
    @Suite struct DiskSpaceTests {
        @Test func nearlyFullDiskRefusesNewHoldsButAllowsReleases() throws {
            try withCluster(.one) { cluster in
                let sale = try Sale(in: cluster)
                let held = try cluster.send(sale.hold(["S-A-1"], key: "a"), to: 1)
                let hold = try #require(held["hold_id"]?.text)
                try cluster.kill([1])
                let free = try FileSystem.freeBytes(at: cluster.files.dataFolder(of: 1))
                let wanted = ["disk_free_bytes_min": "\(min(free * 2, 1 << 40))"]
                try cluster.start(
                    1, with: try cluster.files.variant(of: 1, settings: wanted))
                try cluster.awaitReady()
                try cluster.awaitMessage("disk space is low, so this node rejects new work", of: 1)
                let refused = try cluster.send(sale.hold(["S-A-2"], key: "b"), to: 1)
                #expect(refused.status == 503)
                #expect(refused.code == "storage_full")
                #expect(refused.header("Retry-After") != nil)
                #expect(try cluster.send(sale.hold(["S-A-1"], key: "a"), to: 1).status == 201)
                #expect(try cluster.send(sale.release(hold), to: 1).status == 204)
                #expect(try cluster.metric("holdfast_disk_free_bytes", of: 1) ?? 0 > 0)
            }
        }
    }

    /// The disk rejects writes for a while, although the system reports free space.
    @Suite(.enabled(if: FaultyDisk.compiler != nil, "there is no C compiler"))
    struct RefusedWriteTests {
        private static let refused = "the disk rejects writes; retrying"
        private static let accepted = "the disk accepts writes again"

        private func withNode(_ body: (TestCluster, Sale, FaultyDisk) throws -> Void) throws {
            try withCluster(.one) { cluster in
                let disk = try FaultyDisk(in: cluster.files.folder)
                let sale = try Sale(in: cluster)
                try cluster.kill([1])
                try cluster.start(1, environment: disk.environment)
                try cluster.awaitReady()
                try body(cluster, sale, disk)
                try cluster.awaitMessage(Self.accepted, of: 1)
                #expect(try cluster.send(.post("/cluster/flush").asAdmin, to: 1).status == 204)
                let seats = try cluster.persist(sale.hold(["S-A-9"], key: "z"))
                #expect(seats.status == 201, "\(seats.text)")
            }
        }

        @Test func rejectedShardWritesAreReportedWhileTheSaleContinues() throws {
            try withNode { cluster, sale, disk in
                try disk.refuse([.writes, .ofShardsOnly, .forWantOfSpace])
                #expect(try cluster.send(sale.hold(["S-A-1"], key: "a"), to: 1).status == 201)
                let flushed = try cluster.ask(.post("/cluster/flush").asAdmin, of: 1)
                #expect(flushed.code == "storage_full", "\(flushed.text)")
                #expect(try cluster.messages(of: 1).contains(Self.refused))
                #expect(try cluster.send(sale.hold(["S-A-2"], key: "b"), to: 1).status == 201)
                let probe = try cluster.ask(.get("/readyz"), of: 1)
                #expect(probe.status == 200)
                #expect(probe.text.contains("disk_full"), "\(probe.text)")
                let refusals = #"holdfast_disk_refusals_total{file="shards"}"#
                #expect(try cluster.metric(refusals, of: 1) ?? 0 > 0)
                try disk.refuse([])
            }
        }

        @Test func rejectedLogWritesRefuseNewHoldsUntilTheDiskRecovers() throws {
            try withNode { cluster, sale, disk in
                try disk.refuse([.writes, .ofLogOnly, .forWantOfSpace])
                // The first request already has an entry in flight, and waits for it.
                let first = try? cluster.ask(
                    sale.hold(["S-A-1"], key: "a"), of: 1, timeout: .seconds(1))
                #expect(first?.status != 201)
                _ = try eventually("it says that there is no room") {
                    try cluster.ask(sale.hold(["S-A-2"], key: "b"), of: 1).code == "storage_full"
                        ? true : nil
                }
                #expect(
                    try cluster.ask(.post("/cluster/flush").asAdmin, of: 1).code == "storage_full")
                #expect(try cluster.messages(of: 1).contains(Self.refused))
                try disk.refuse([])
                #expect(try cluster.persist(sale.hold(["S-A-1"], key: "a")).status == 201)
            }
        }
    }
}
