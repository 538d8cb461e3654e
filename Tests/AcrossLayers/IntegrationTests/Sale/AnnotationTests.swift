import Foundation
import HTTPProtocol
import Testing

extension ClusterTests {
    @Suite struct AnnotationTests {
        private static let person =
            #","metadata":{"school":"Northfield"},"#
            + #""holder":{"name":"Quixotic Name","email":"quixotic@example.com"}"#

        @Test func annotationsAreShownAndErased() throws {
            try withCluster(.one) { cluster in
                try cluster.startProvider()
                let sales = try ["a", "b", "c"].map { try Sale(in: cluster, key: $0) }
                let orders = try sales.map { try $0.buy("S-A-1", Self.person) }
                try cluster.expect(200, .patch, orders[0], #"{"reference":"R-1"}"#)
                try cluster.restartFromFiles()
                let seen = try cluster.persist(sales[0].asBuyer(.get(orders[0])))
                #expect(seen["holder"]?["name"]?.text == "Quixotic Name" && seen["metadata"] == nil)
                let lists = [
                    Call.get("/changes"),
                    .get("/events/\(sales[0].event)/orders").with("Accept", "text/csv"),
                ]
                for list in lists {
                    let text = try cluster.persist(list.asAdmin).text
                    #expect(["R-1", "Northfield", "Quixotic Name"].allSatisfy(text.contains))
                }
                #expect(try backup(of: cluster).contains("Northfield"))

                try cluster.expect(204, .delete, "/users/ann/personal-data")
                try cluster.restartFromFiles()
                for call in lists + orders.map(Call.get) {
                    let text = try cluster.persist(call.asAdmin).text
                    #expect(!text.contains("Northfield") && !text.contains("uixotic"), "\(text)")
                }
                #expect(try cluster.expect(200, .get, orders[0])["reference"]?.text == "R-1")
                let backup = try backup(of: cluster)
                #expect(backup.contains("R-1") && !backup.contains("uixotic"))
            }
        }

        private func backup(of cluster: TestCluster) throws -> String {
            try cluster.persist(.get("/cluster/backup").asAdmin).text
        }

        @Test func annotationsCanChangeUntilTheCommit() throws {
            try withCluster(.one) { cluster in
                let sale = try Sale(in: cluster)
                let id = try #require(
                    try cluster.persist(sale.hold(["S-A-1"], key: "k"))["hold_id"]?.text)
                let path = "/reservations/\(id)"
                try cluster.expect(200, .patch, path, #"{"reference":"R"\#(Self.person)}"#)
                let removed = try cluster.expect(200, .patch, path, #"{"metadata":null}"#)
                #expect(removed["metadata"] == nil && removed["holder"] != nil)
                let loose = try cluster.expect(
                    200, .patch, path,
                    #"{"metadata":{"a":1.5,"b":true,"c":null}}"#)
                #expect(loose.text.contains(#""metadata":{"a":"1.5","b":"true"}"#))
                let empty = #"{"reference":"R","metadata":[],"holder":{"name":"","email":""}}"#
                #expect(try cluster.expect(200, .patch, path, empty)["holder"] == nil)
                let many = (0...20).map { #""k\#($0)":"v""# }.joined(separator: ",")
                for (status, body) in [
                    (422, #"{"metadata":{\#(many)}}"#), (400, #"{"metadata":{"n":[1]}}"#),
                    (422, #"{"metadata":{"k":"\#(String(repeating: "v", count: 2_048))"}}"#),
                    (400, #"{"holder":{"email":"nobody"}}"#), (400, #"{"holder_name":"N"}"#),
                ] { try cluster.expect(status, .patch, path, body) }
                let order = try cluster.expect(
                    200, .post, "\(path)/commit",
                    #"{"idempotency_key":"p","holder":{"name":"Other"},"paid":{"method":"cash","#
                        + #""reference":"1","amount":5000,"currency":"EUR"}}"#)
                #expect(
                    order["reference"]?.text == "R" && order["holder"]?["name"]?.text == "Other")
            }
        }
    }
}
