import Foundation
import HTTPProtocol
import Testing

// Days can't pass in these tests, so the nodes restart with shorter retention settings instead.

extension TestCluster {
    fileprivate func restartProcess(_ settings: [String: String]) throws {
        try kill(nodes)
        for node in nodes {
            try start(node, with: try files.variant(of: node, settings: settings))
        }
        try awaitReady()
    }
}

extension ClusterTests {
    @Suite struct PastEventTests {
        @Test func pastEventIsArchivedAndThenPurged() throws {
            try withCluster(.three) { cluster in
                try cluster.startProvider()
                let sale = try Sale(
                    in: cluster, startsAt: "2020-01-01T20:00:00.000Z", terms: Sale.withoutEnd)
                let hold = try cluster.persist(sale.hold(["S-A-1", "S-A-2"], key: "a").asAdmin)
                let id = try #require(hold["hold_id"]?.text, "\(hold.text)")
                let commit = try cluster.persist(sale.purchase(id, key: "pay"))
                let order = try #require(commit["order_id"]?.text, "\(commit.text)")
                #expect(commit.status == 200)

                try cluster.restartProcess(["archive_after_days": "0"])
                let event = Call.get("/events/\(sale.event)")
                for node in cluster.nodes {
                    try cluster.awaitMetric(
                        #"holdfast_events{stage="archived"}"#, of: node, toBe: 1)
                }
                for call in [
                    sale.hold(["S-B-1"], key: "b"), sale.purchase(id, key: "pay"),
                    sale.release(id), sale.read(id), sale.seatMapCall(),
                ] {
                    let answer = try cluster.persist(call)
                    #expect(answer.status == 410 && answer.code == "event_archived", "\(call.path)")
                }
                let kept = try cluster.persist(sale.order(order))
                #expect(kept["status"]?.text == "confirmed")
                #expect(kept["hold_id"]?.text == id)
                #expect(try cluster.persist(event.asAdmin).status == 200)
                let cancel = Call.post("/orders/\(order)/cancel", "{}").asAdmin
                #expect(try cluster.persist(cancel)["status"]?.text == "cancelled")
                _ = try eventually("the money is given back") {
                    try cluster.charges().first?["amount_refunded"]?.integer
                        == Int64(2 * Sale.price) ? true : nil
                }

                try cluster.restartProcess(["archive_after_days": "0", "history_days": "0"])
                _ = try eventually("the event is forgotten") {
                    try cluster.persist(event.asAdmin).status == 404 ? true : nil
                }
                #expect(try cluster.persist(sale.order(order)).status == 404)
                #expect(try cluster.digestsWhenEqual(Array(cluster.nodes)).count == 1)
                // A restart from the files gives the same result.
                try cluster.restartProcess([:])
                #expect(try cluster.persist(event.asAdmin).status == 404)
                let next = try Sale(in: cluster, key: "next")
                #expect(try cluster.persist(next.hold(["S-A-1"], key: "a")).status == 201)
                #expect(try cluster.digestsWhenEqual(Array(cluster.nodes)).count == 1)
            }
        }
    }
}
