import Glibc
import HTTPProtocol
import Testing

// Somebody has changed a row in the files of a running node. The node can't know whether a seat was
// sold twice, so it stops.

extension ClusterTests {
    @Suite(.enabled(if: Program.sqlite3 != nil, "sqlite3 is not installed"))
    struct OversellTests {
        private enum Victim: CaseIterable {
            case leader
            case follower
        }

        @Test(arguments: Victim.allCases)
        private func tamperedRowStopsOnlyItsOwnNode(_ kind: Victim) throws {
            try withCluster(.three, settings: ["leader_routing": #""redirect""#]) { cluster in
                let leader = try cluster.awaitReady()
                let sale = try Sale(in: cluster)
                let victim = kind == .leader ? leader : cluster.followers(of: leader)[0]
                let held = try cluster.persist(sale.hold(["S-A-1", "S-A-2"], key: "k"))
                let hold = try #require(held["hold_id"]?.text)
                let term = try cluster.status(leader).term
                let process = try cluster.process(victim)
                try tamper(cluster, victim, sale)
                // Nothing is written to the seat yet, so nothing is noticed.
                #expect(try cluster.persist(sale.hold(["S-A-9"], key: "other")).status == 201)
                #expect(try cluster.persist(sale.release(hold)).status == 204)

                try expectQuarantine(cluster, victim)
                // The node exits by itself, or sooner on a signal.
                if kind == .leader { process.signal(SIGTERM) }
                #expect(try process.wait() == .exited(1))
                try expectReport(cluster, victim, sale)
                let others = cluster.followers(of: victim)
                try cluster.awaitReady(others)
                if kind == .leader {
                    // Leadership was handed over, so the term rose by one without a timeout.
                    #expect(try cluster.messages(of: victim).contains("no longer leads"))
                    #expect(try cluster.status(others[0]).term == term + 1)
                }
                for node in others {
                    #expect(try cluster.metrics(of: node)["holdfast_oversell_total"] == 0)
                    #expect(try !cluster.messages(of: node).contains("oversell"))
                }
                let again = try cluster.persist(
                    sale.hold(["S-A-1"], key: "next"), startingAt: others[0])
                #expect(again.status == 201, "\(again.text)")
                #expect(try cluster.digestsWhenEqual(others).count == 1)
                #expect(try sale.taken(at: others[1]) == ["S-A-1", "S-A-9"])
                try expectRebuilt(cluster, victim)
            }
        }

        @Test func nodeWithATamperedRowStillAnswersEveryRequest() throws {
            try withCluster(.one) { cluster in
                let sale = try Sale(in: cluster)
                let held = try cluster.send(sale.hold(["S-A-1"], key: "k"), to: 1)
                let hold = try #require(held["hold_id"]?.text)
                try tamper(cluster, 1, sale)
                #expect(try cluster.send(sale.release(hold), to: 1).status == 204)
                let flushed = try cluster.ask(.post("/cluster/flush").asAdmin, of: 1)
                #expect(flushed.status == 503)
                #expect(flushed.code == "not_ready", "\(flushed.text)")
                #expect(try cluster.metric("holdfast_oversell_total", of: 1) == 1)
            }
        }

        /// Frees a held seat, as somebody who wants to help a buyer might.
        private func tamper(_ cluster: TestCluster, _ node: Int, _ sale: Sale) throws {
            // A follower may not have the hold yet, and then there would be no row to change.
            _ = try cluster.digestsWhenEqual(Array(cluster.nodes))
            #expect(try cluster.send(.post("/cluster/flush").asAdmin, to: node).status == 204)
            let update = """
                UPDATE seat_blocks SET images =
                    CAST('a' || substr(images, 2, 6) || '00000000' || substr(images, 16) AS BLOB)
                WHERE first_seat_key IN
                    (SELECT seat_key FROM seats WHERE seat_no = 0 AND status = 'held');
                SELECT changes()
                """
            let changed = try (0..<8).map { shard in
                let file = "\(cluster.files.dataFolder(of: node))/shards/0\(shard).sqlite"
                let result = try Program.query(file, update)
                #expect(result.exitCode == 0, "\(result.errors)")
                return result.output
            }
            #expect(changed.sorted() == Array(repeating: "0\n", count: 7) + ["1\n"])
        }

        /// Expects that the node serves only its metrics.
        private func expectQuarantine(_ cluster: TestCluster, _ node: Int) throws {
            _ = try eventually("the oversell can be scraped") {
                let scrape = try cluster.metrics(of: node)
                return scrape["holdfast_oversell_total"] == 1 ? true : nil
            }
            for path in ["/events", "/readyz", "/cluster/status"] {
                #expect(try cluster.ask(.get(path).asAdmin, of: node).status == 503, "\(path)")
            }
        }

        private func expectReport(_ cluster: TestCluster, _ node: Int, _ sale: Sale) throws {
            let log = try cluster.log(of: node)
            let reports = log.filter { $0["message"]?.text == "oversell" }
            #expect(reports.count == 1)
            let report = try #require(reports.first)
            #expect(report["level"]?.text == "error")
            #expect(report["oversell_total"]?.integer == 1)
            #expect(report["event_id"]?.text == sale.event)
            #expect(report["seat_no"]?.integer == 0)
            let reason = try #require(report["reason"]?.text)
            for phrase in [
                sale.event, "seat 0 of event number 1", "memory has held", "the row has available",
            ] {
                #expect(reason.contains(phrase), "\(reason)")
            }
            #expect(log.last?["message"]?.text == "ended by a failure")
        }

        /// The wrong row remains, so the node sets its files aside and gets the others' state.
        private func expectRebuilt(_ cluster: TestCluster, _ node: Int) throws {
            try cluster.start(node)
            try cluster.awaitReady()
            let report = try #require(
                try cluster.log(of: node).first {
                    $0["message"]?.text?.hasPrefix("files are damaged") == true
                })
            #expect(report["reason"]?.text?.contains("its rows have the digest") == true)
            let aside = "\(cluster.files.dataFolder(of: node))/damaged/shards/system.sqlite"
            #expect(access(aside, R_OK) == 0)
            #expect(try cluster.digestsWhenEqual(Array(cluster.nodes)).count == 1)
        }
    }
}
