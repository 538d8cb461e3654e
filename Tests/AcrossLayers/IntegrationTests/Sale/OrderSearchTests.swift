import HTTPProtocol
import Testing

extension ClusterTests {
    @Suite struct OrderSearchTests {
        @Test func orderIsFoundByNameReferenceSeatOrCode() throws {
            try withCluster(.one) { cluster in
                let globe = try Tenant("globe", in: cluster)
                let orders = try [1, 2].map { try globe.sell($0) }
                let notes =
                    #"{"reference":"INV-77","holder":{"name":"Jörg Müller","#
                    + #""email":"jm@example.com"}}"#
                try globe.ask(Call(.patch, "/orders/\(orders[1])", notes)).expect(200)
                func found(_ text: String) throws -> [String?] {
                    try globe.ask(.get("/events/\(globe.event)/orders?q=\(text)")).elements
                        .map { $0["order_id"]?.text }
                }
                for text in [
                    "mull", "MUELLER%20joerg", "inv-77", "jm%40example.com", "s-a-2", orders[1],
                    try globe.code(of: orders[1]).lowercased(),
                ] {
                    #expect(try found(text) == [orders[1]], "\(text)")
                }
                #expect(try found("muller%20anna") == [] && found("ord") == [])
                try globe.ask(.delete("/users/u/personal-data")).expect(204)
                #expect(try found("muller") == [] && found("u") == orders)
            }
        }

        @Test func draftsAreListedOnlyForStaff() throws {
            try withCluster(.one) { cluster in
                let globe = try Tenant("globe", in: cluster)
                let hide = Call(.patch, "/events/\(globe.event)", #"{"listed":false}"#)
                try globe.ask(hide).expect(200)
                let all = try globe.ask(.get("/events?listed=any&consistency=local"))
                #expect(all.elements.count == 1 && all.header("cache-control") == "no-store")
                #expect(try globe.ask(.get("/events")).elements.isEmpty)
                try cluster.persist(.get("/events?listed=any")).expect(403)
            }
        }
    }
}
