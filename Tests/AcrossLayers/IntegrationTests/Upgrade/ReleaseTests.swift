import Foundation
import HTTPProtocol
import Testing

// Data that a released version stored opens in this version, and users' programs still work.

extension ClusterTests {
    @Suite struct ReleaseTests {
        /// `HOLDFAST_KEEP_RELEASE` names the commit, `HOLDFAST_RELEASED_PROGRAM` its program.
        private static let environment = ProcessInfo.processInfo.environment
        private static let released = environment["HOLDFAST_KEEP_RELEASE"]

        private static func verdict(_ files: ClusterFiles, _ program: String) throws -> String {
            let folder = files.dataFolder(of: 1)
            let result = try Program.run(["verify", folder], of: program)
            #expect(result.exitCode == 0, "\(result.output)\(result.errors)")
            let line = try #require(result.output.split(separator: "\n").last)
            return String(line.replacing(folder, with: ""))
        }

        @Test(arguments: KeptRelease.all)
        func releasedDataOpensAndGivesTheSameAnswers(_ release: KeptRelease) throws {
            let (files, notes) = try release.unpacked()
            #expect(try Self.verdict(files, Program.holdfast) == notes.verdict)
            let cluster = try TestCluster(files, .byOrder)
            try cluster.startProvider()
            try cluster.startAll()
            try cluster.expect(notes.exchanges + notes.laterExchanges)
            try expectBalancedLedger(cluster)
            try cluster.awaitFeatureLevel(try cluster.programLevel())
            _ = try Sale(in: cluster, key: "new")
            // The files take the index by time with this write, and a start then relies on it.
            try cluster.persist(Call.post("/cluster/flush").asAdmin).expect(204)
            try cluster.kill([1])
            try cluster.startAll()
            try expectBalancedLedger(cluster)
        }

        @Test(arguments: KeptRelease.all)
        func releasedRefundsKeepTheirCreditorsWhenArchived(_ release: KeptRelease) throws {
            let (files, _) = try release.unpacked()
            let cluster = try TestCluster(files, .byOrder)
            try cluster.startProvider()
            try cluster.startAll()
            try cluster.awaitFeatureLevel(try cluster.programLevel())
            let events = try cluster.rows(Self.allEvents).compactMap { $0["event_id"]?.text }
            let first = try cluster.creditors(at: events)
            for event in events { try cluster.windUp(event) }
            let owed = try cluster.rows("/ledger/owed")
            let before = try cluster.creditors(at: events)
            #expect(!first.isEmpty)
            for (id, was) in first {
                #expect(before[id]?.order == was.order, "\(id)")
                #expect(before[id]?.creditor["user_id"] == was.creditor["user_id"], "\(id)")
            }
            // The first release had no cash, and could only cancel whole orders.
            let hasFormerHolders = before.values.contains { $0.creditor["former_holder"] != nil }
            #expect(release.name == "bb6ec39" || hasFormerHolders && !owed.isEmpty)
            for row in owed {
                let id = try #require(row["refund_id"]?.text)
                #expect(before[id]?.order == row["order_id"]?.text)
                #expect(before[id]?.creditor["user_id"] == row["user_id"])
                try cluster.persist(Call.post("/payments/\(id)/refunded", "{}").asAdmin).expect(200)
            }

            let archiving = try files.variant(of: 1, settings: ["archive_after_days": "0"])
            // A start trusts only the time in the files. The second start reads shelved orders.
            for _ in 1...2 {
                try cluster.persist(Call.post("/cluster/flush").asAdmin).expect(204)
                try cluster.kill([1])
                try cluster.start(1, with: archiving)
                for event in Set(before.values.map(\.event)) {
                    _ = try eventually("\(event) is archived") {
                        let map = try cluster.persist(Call.get("/events/\(event)/seatmap").asAdmin)
                        return map.status == 410 ? true : nil
                    }
                }
                #expect(try cluster.creditors(at: events) == before)
                try expectBalancedLedger(cluster)
            }
        }

        private static let allEvents = "/events?listed=any&limit=200&consistency=linearizable"

        /// Compares each payment's sum with the released list of its event's payments.
        private func expectBalancedLedger(_ cluster: TestCluster) throws {
            let rows = cluster.rows
            // Payments that the release has left open may end between two reads.
            _ = try eventually("the ledger balances") { () -> Bool? in
                var sums: [JSONValue?: Int64] = [:]
                for row in try rows("/ledger") where row["type"]?.text != "dispute_lost" {
                    sums[row["payment_id"], default: 0] += row["amount"]?.integer ?? 0
                }
                for event in try rows(Self.allEvents) {
                    for row in try rows("/events/\(event["event_id"]?.text ?? "")/payments")
                    where row["status"]?.text == "succeeded" {
                        let sign: Int64 = row["type"]?.text == "payment" ? 1 : -1
                        sums[row["payment_id"], default: 0] -= sign * (row["amount"]?.integer ?? 0)
                    }
                }
                return sums.count > 1 && sums.values.allSatisfy { $0 == 0 } ? true : nil
            }
        }

        @Test(arguments: KeptRelease.all)
        func releasedBackupIsRestored(_ release: KeptRelease) throws {
            let (old, notes) = try release.unpacked()
            try Self.restore(KeptRelease.backup(in: old), expecting: notes.exchanges)
        }

        @Test(arguments: KeptRelease.withBackupFolder)
        func releasedBackupFolderIsSoundAndRestoredToItsEnd(_ release: KeptRelease) throws {
            let (old, notes) = try release.unpacked()
            let check = try Program.run(["verify", KeptRelease.backupFolder(in: old)])
            #expect(check.exitCode == 0, "\(check.output)\(check.errors)")
            try Self.restore(
                KeptRelease.backupFolder(in: old), expecting: notes.exchanges + notes.laterExchanges
            )
        }

        private static func restore(_ source: String, expecting: [KeptRelease.Exchange]) throws {
            let files = try ClusterFiles(.one, settings: ["shards": "2"])
            let made = try Program.run([
                "restore", source, "--config", files.config(of: 1), "--open",
            ])
            #expect(made.exitCode == 0, "\(made.errors)")
            let cluster = try TestCluster(files, .byOrder)
            try cluster.startProvider()
            try cluster.startAll()
            try cluster.expect(expecting)
        }

        /// Through a follower, which forwards the writes.
        @Test(arguments: KeptRequests.releases)
        func releasedRequestsGetTheSameAnswers(_ release: String) throws {
            try withCluster(.three) { cluster in
                try cluster.startProvider()
                let follower = cluster.followers(of: try cluster.awaitReady())[0]
                try KeptRequests(of: release).replay(in: cluster, startingAt: follower)
            }
        }

        @Test func everyReleaseWithRequestsHasFiles() {
            #expect(!KeptRequests.releases.isEmpty)
            #expect(Set(KeptRequests.releases).isSubset(of: KeptRelease.all.map(\.name)))
        }

        @Test(.enabled(if: released != nil, "scripts/parts/keep-release asks for it"))
        func keepReleaseRequests() throws {
            let program = try #require(Self.environment["HOLDFAST_RELEASED_PROGRAM"])
            let files = try ClusterFiles(.one)
            let cluster = try TestCluster(files, .byOrder, program: program)
            try cluster.initialise()
            try cluster.startProvider()
            try cluster.startAll()
            try ShopProgram(in: cluster).kept.write(of: try #require(Self.released))
        }

        @Test(.enabled(if: released != nil, "scripts/parts/keep-release asks for it"))
        func keepReleaseFiles() throws {
            let release = KeptRelease(name: try #require(Self.released))
            // Safe to skip: this only writes a release's files, which must never change.
            guard !release.exists else { return }
            let program = try #require(Self.environment["HOLDFAST_RELEASED_PROGRAM"])
            let files = try ClusterFiles(
                .one,
                settings: [
                    "shards": "2", "log_segment_bytes": "65536", "commit_patience_ms": "500",
                    // Tests open these files years later, with this configuration.
                    "history_days": "36500",
                ])
            let cluster = try TestCluster(files, .byOrder, program: program)
            try cluster.initialise()
            try cluster.startProvider()
            try cluster.startAll()
            try cluster.awaitFeatureLevel(try cluster.programLevel())
            func sell(_ key: String) throws -> [KeptRelease.Exchange] {
                let plays = [
                    KeptEvening.play, KeptShop.play, KeptCashDesk.play, KeptCashDesk.handOver,
                    KeptCashDesk.chargeTwice, KeptCashDesk.changePrices,
                ]
                return try KeptSale(in: cluster, key: key).exchanges
                    + plays.flatMap { try $0(cluster, key) }
            }
            let first = try sell("first")
            let saved = try Program.run(
                [
                    "backup", "http://127.0.0.1:\(files.httpPort(of: 1))",
                    "--to", KeptRelease.backup(in: files), "--key-file", try keyFile(files),
                ], of: program)
            #expect(saved.exitCode == 0, "\(saved.errors)")
            let past = try KeptSale.leavePast(in: cluster)
            let follower = try follow(cluster)
            // Much of this is in the log alone.
            let later = try sell("second") + cluster.record(reads: ["/keys"])
            try KeptSale.leaveOpen(in: cluster)
            try awaitBackupFolder(of: cluster)
            try follower.kill()
            try cluster.kill([1])
            try release.write(
                KeptRelease.Notes(
                    ports: files.ports, exchanges: first,
                    laterExchanges: past + later,
                    // Uses today's `verify`, because the released one may misjudge its files.
                    verdict: try Self.verdict(files, Program.holdfast)), files)
        }

        /// Starts the release's backup program, and waits for its snapshot.
        private func follow(_ cluster: TestCluster) throws -> ChildProcess {
            let files = cluster.files
            let follower = try ChildProcess(
                cluster.program,
                [
                    "backup", "http://127.0.0.1:\(files.httpPort(of: 1))", "--follow",
                    KeptRelease.backupFolder(in: files), "--key-file", try keyFile(files),
                ], output: "/dev/null", errors: "/dev/null")
            try awaitBackupFolder(of: cluster)
            return follower
        }

        private func awaitBackupFolder(of cluster: TestCluster) throws {
            let index = try cluster.status(1).commitIndex
            let verify = ["verify", KeptRelease.backupFolder(in: cluster.files), "--json"]
            _ = try eventually("the backup folder has entry \(index)") {
                let report = try Program.run(verify, of: cluster.program).output
                let span = (try? JSONValue(parsing: Array(report.utf8)))?["spans"]?[0]
                return span?["last_index"]?.integer ?? 0 >= index ? true : nil
            }
        }

        private func keyFile(_ files: ClusterFiles) throws -> String {
            try files.folder.write(ClusterFiles.adminKey, to: "key")
            return files.folder.file("key")
        }
    }
}
