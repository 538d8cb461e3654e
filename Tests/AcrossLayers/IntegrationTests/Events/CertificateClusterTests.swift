import Foundation
import HTTPProtocol
import Testing

extension ClusterTests {
    /// More orders than one page of the list has.
    @Test func aCertificateIsCheckedWithoutAKeyAfterARefundAndAFailover() throws {
        try withCluster(.three, .bySilence) { cluster in
            // A new cluster keeps no records until its leader knows all members' versions.
            _ = try eventually("the leader knows the members' versions") {
                let status = try cluster.send(.get("/cluster/status"), to: try cluster.awaitReady())
                return status["feature_level"]?.integer ?? 0 >= 9 ? true : nil
            }
            let sale = try Sale(in: cluster, terms: #","max_seats_per_user":2"#, rows: 11)
            let orders = try (0..<260).map { number in
                let seat = "S-\(Sale.rowName(number / 25))-\(number % 25 + 1)"
                let held = try cluster.persist(
                    sale.hold([seat], key: seat, user: "user-\(number / 2)"))
                let hold = try #require(held["hold_id"]?.text, "\(held.text)")
                let paid =
                    #"{"paid":{"method":"cash","reference":"R","amount":\#(Sale.price),"#
                    + #""currency":"EUR"},"idempotency_key":"\#(seat)"}"#
                let order = try cluster.persist(.post("/reservations/\(hold)/commit", paid).asAdmin)
                return try #require(order["order_id"]?.text, "\(order.text)")
            }
            let key = "\(cluster.files.folder.path)/key"
            let file = "\(cluster.files.folder.path)/sale"
            try ClusterFiles.adminKey.write(toFile: key, atomically: false, encoding: .utf8)
            func url(_ node: Int) -> [String] {
                ["--url", "http://127.0.0.1:\(cluster.files.httpPort(of: node))"]
            }
            let leader = try cluster.awaitReady()
            let follower = leader % 3 + 1
            let command = ["certificate", sale.event, "--key-file", key] + url(follower)
            let early = try Program.run(command)
            #expect(early.exitCode == 1 && "\(early)".contains("finished"), "\(early)")
            let end = Call(.patch, "/events/\(sale.event)", #"{"status":"ended"}"#)
            #expect(try cluster.persist(end.asAdmin).status == 200)
            let written = try Program.run(command)
            #expect(written.output.contains("\norders 260\nbuyers 130\nsold 260\n"), "\(written)")
            #expect(!written.output.contains("user-") && !written.output.contains("ord_"))
            try written.output.write(toFile: file, atomically: false, encoding: .utf8)

            #expect(try cluster.persist(.post("/orders/\(orders[0])/cancel").asAdmin).status == 200)
            try cluster.kill([leader])
            let check = try Program.run(
                ["certificate", "check", file, "--order", orders[259]]
                    + url(try cluster.awaitReady()))
            #expect(check.exitCode == 0 && check.output.contains("your orders: 2"), "\(check)")
            #expect(try Program.run(command).output.contains("\nsold 259\n"))
        }
    }
}
