import HTTPProtocol
import Testing

// Nodes of two consecutive versions form one cluster for as long as an upgrade takes.

extension ClusterTests {
    @Suite struct UpgradeTests {
        /// Every node starts at the last release's level, and is restarted at this one's. One of
        /// them dies as the leader in between.
        @Test func rollingUpgradeKeepsSelling() throws {
            let old = ["feature_level_max": "15"]
            try withCluster(.three, .late, settings: old) { cluster in
                try cluster.startProvider()
                let sale = try Sale(in: cluster)
                var orders: [String] = []
                func sell(_ row: Int) throws {
                    for seat in 1...5 {
                        let name = "S-\(Sale.rowName(row))-\(seat)"
                        let hold = try cluster.persist(sale.hold([name], key: name))
                        let id = try #require(hold["hold_id"]?.text, "\(hold.text)")
                        let order = try cluster.persist(sale.purchase(id, key: "pay \(name)"))
                        orders.append(try #require(order["order_id"]?.text, "\(order.text)"))
                    }
                }
                try sell(0)
                for node in cluster.nodes {
                    try cluster.lead(node)
                    try expectLevel(15, of: node, in: cluster)
                    try cluster.kill([node])
                    try cluster.start(
                        node,
                        with: cluster.files.variant(of: node, settings: ["feature_level_max": "16"])
                    )
                    try sell(node)
                    try cluster.awaitReady()
                    if node == 2 { try expectHeldBack(by: 3, in: cluster) }
                    if node == 1 { try expectReportWithAmount(sale, gets: 503) }
                }
                for node in cluster.nodes { try expectLevel(16, of: node, in: cluster) }
                try expectReportWithAmount(sale, gets: 409)
                #expect(try cluster.persist(sale.hold(["S-A-25"], key: "new")).status == 201)
                #expect(try cluster.digestsWhenEqual(Array(cluster.nodes)).count == 1)
                for order in orders {
                    let answer = try cluster.persist(sale.order(order))
                    #expect(answer["status"]?.text == "confirmed")
                }
                #expect(try cluster.charges().count == orders.count)
            }
        }

        /// The field `amount` is new at level 16. Each node is asked, whether it leads or follows.
        private func expectReportWithAmount(_ sale: Sale, gets status: UInt16) throws {
            let hold = try sale.hold(with: #""seat_ids":["S-D-25"]"#, user: "eva")
            let order = try sale.expect(
                .post, "/reservations/\(hold)/commit", #""paying":{},"idempotency_key":"eva""#)
            let report = Call.post(
                "/payments/\(try #require(order["payment_id"]?.text))",
                #"{"status":"succeeded","amount":1}"#)
            for node in sale.cluster.nodes {
                let answer = try sale.cluster.send(report.asAdmin, to: node)
                #expect(Int(answer.status) == Int(status), "\(answer.text)")
            }
        }

        private func expectHeldBack(by node: Int, in cluster: TestCluster) throws {
            let url = "http://127.0.0.1:\(cluster.files.httpPort(of: 1))"
            let lines = "feature level 15\nheld back by node \(node): its feature_level_max is 15\n"
            _ = try eventually("the status has the lines \(lines)") {
                try Program.run(["cluster", "status", "--url", url]).output.contains(lines)
                    ? true : nil
            }
        }

        /// A node knows the level once it has heard from all members.
        private func expectLevel(_ level: Int64, of node: Int, in cluster: TestCluster) throws {
            _ = try eventually("node \(node) writes entries of level \(level)") {
                let status = try cluster.ask(.get("/cluster/status"), of: node)
                return status["feature_level"]?.integer == level ? true : nil
            }
        }
    }
}
