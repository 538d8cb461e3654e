import HTTPProtocol
import Testing

// An organizer's changes to an event, on real processes.

extension ClusterTests {
    @Suite struct EventChangeTests {
        @Test func saleFollowsTheOrganizersChanges() throws {
            try withCluster(.three) { cluster in
                let sale = try Sale(in: cluster)
                func change(_ body: String, seen tag: String? = nil) throws -> Answer {
                    let call = sale.change(body)
                    return try cluster.persist(tag.map { call.with("If-Match", $0) } ?? call)
                }
                let read = try cluster.ask(.get("/events/\(sale.event)").asAdmin, of: 1)
                let tag = try #require(read.header("etag"))
                let paused = try change(#"{"status": "paused"}"#, seen: tag)
                #expect(paused.status == 200 && paused["status"]?.text == "paused")
                #expect(try cluster.persist(sale.hold(["S-A-1"], key: "a")).code == "not_on_sale")
                let late = try change(#"{"name": "Late"}"#, seen: tag)
                #expect(late.status == 412 && late.code == "revision_mismatch")
                #expect(try change(#"{"status": "on_sale", "prices": {"*": 700}}"#).status == 200)
                let hold = try cluster.persist(sale.hold(["S-A-1"], key: "b"))
                #expect(hold["amount"]?.integer == 700)
            }
        }

        @Test func draftStaysUnpublishedThroughARestart() throws {
            try withCluster(.three) { cluster in
                let sale = try Sale(in: cluster, terms: #","status":"paused","listed":false"#)
                try cluster.kill([1, 2, 3])
                for node in 1...3 { try cluster.start(node) }
                let list = Call.get("/events?consistency=linearizable").asAdmin
                #expect(try cluster.persist(list)["data"] == .array([]))
                #expect(try cluster.persist(sale.hold(["S-A-1"], key: "a")).code == "not_on_sale")
                _ = try cluster.persist(sale.change(#"{"status": "on_sale", "listed": true}"#))
                #expect(try cluster.persist(list)["data"]?[0]?["event_id"]?.text == sale.event)
                #expect(try cluster.persist(sale.hold(["S-A-1"], key: "b")).status == 201)
            }
        }

        @Test func cancelledEventIsFullyRefundedDespiteTheLeadersDeath() throws {
            try withCluster(.three, .late) { cluster in
                try cluster.startProvider()
                let sale = try Sale(in: cluster)
                var orders: [String] = []
                for seat in 1...6 {
                    let name = "S-A-\(seat)"
                    let hold = try cluster.persist(sale.hold([name], key: name))
                    let id = try #require(hold["hold_id"]?.text)
                    let order = try cluster.persist(sale.purchase(id, key: "pay \(seat)"))
                    orders.append(try #require(order["order_id"]?.text))
                }
                _ = try cluster.persist(sale.hold(["S-B-1"], key: "held"))
                let leader = try cluster.awaitReady()
                let cancelled = try cluster.persist(sale.change(#"{"status": "cancelled"}"#))
                #expect(cancelled["status"]?.text == "cancelled")
                try cluster.kill([leader])
                _ = try eventually("every order is refunded") {
                    let event = try? cluster.persist(.get("/events/\(sale.event)").asAdmin)
                    return event?["refunds"]?["done"]?.integer == 6 ? true : nil
                }
                let charges = try cluster.charges()
                #expect(charges.count == 6)
                #expect(charges.allSatisfy { $0["amount_refunded"] == $0["amount"] })
                for order in orders {
                    #expect(
                        try cluster.persist(sale.order(order))["status"]?.text == "cancelled")
                }
                let node = try #require(cluster.runningNodes.first)
                #expect(try sale.taken(at: node).isEmpty)
            }
        }
    }
}

extension Sale {
    /// The organizer's request to change the event.
    fileprivate func change(_ body: String) -> Call {
        Call(method: .patch, path: "/events/\(event)", body: Array(body.utf8)).asAdmin
    }
}
