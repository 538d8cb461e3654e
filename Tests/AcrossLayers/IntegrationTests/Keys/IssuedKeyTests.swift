import Foundation
import HTTPProtocol
import Primitives
import Testing

extension ClusterTests {
    @Suite struct IssuedKeyTests {
        private func follow(
            _ sale: Sale, with key: String, at node: Int
        ) throws -> RawConversation {
            let listener = try RawConversation(to: sale.cluster.files.httpPort(of: node))
            listener.send(
                "GET /events/\(sale.event)/stream HTTP/1.1\r\nHost: a\r\n"
                    + "Authorization: Bearer \(key)\r\n\r\n")
            #expect(try listener.line(with: "event: ") == "event: snapshot")
            return listener
        }

        @Test(arguments: HTTPThreads.allCases)
        func keyWorksAndIsRevokedOnEveryNode(_ threads: HTTPThreads) throws {
            try withCluster(.three, .late, settings: threads.settings()) { cluster in
                let follower = try cluster.awaitReady() % 3 + 1
                let sale = try Sale(in: cluster)
                // A node that was paused while a key was created must not refuse the key.
                try cluster.pause(follower)
                let made = try cluster.persist(
                    .post("/keys", #"{"name":"till","role":"seller"}"#).asAdmin,
                    startingAt: follower % 3 + 1)
                let (key, id) = (
                    try #require(made["key"]?.text), try #require(made["key_id"]?.text)
                )
                try cluster.resume(follower)
                #expect(try cluster.send(.get("/changes").key(key), to: follower).status != 401)
                func statuses() throws -> Set<Int> {
                    Set(
                        try cluster.nodes.flatMap { node in
                            try [
                                .get("/events/\(sale.event)/seatmap"),
                                Call.post("/events/\(sale.event)/reservations", "{}"),
                            ].map { try cluster.persist($0.key(key), startingAt: node).status }
                        })
                }
                #expect(try statuses() == [200, 400])
                #expect(try cluster.persist(.get("/keys").key(key)).status == 403)
                #expect(try !cluster.persist(.get("/keys").asAdmin).text.contains(key))

                let revoked = try follow(sale, with: key, at: follower)
                let other = try follow(sale, with: ClusterFiles.shopKey, at: follower)
                #expect(try cluster.persist(.delete("/keys/\(id)").asAdmin).status == 204)
                #expect(try statuses() == [401])
                #expect(try cluster.persist(sale.hold(["S-A-1"], key: "a")).status == 201)
                #expect(try other.line(with: "changes").contains(#"[[0,"H"]]"#))
                #expect(throws: (any Error).self) { try revoked.line(with: "changes") }
                #expect(try cluster.persist(.delete("/keys/\(id)").asAdmin).status == 404)
            }
        }

        @Test func keyExpiresEvenDuringAStreamOrLongPoll() throws {
            try withCluster(.one) { cluster in
                let sale = try Sale(in: cluster)
                let end = Date(timeIntervalSinceNow: 4).ISO8601Format()
                let key = try cluster.issue("till", "seller", #","expires_at":"\#(end)""#).text
                let stream = try follow(sale, with: key, at: 1)
                let waiting = Call.get("/changes?after=latest&wait_seconds=15").key(key)
                #expect(try cluster.ask(waiting, of: 1).status == 401)
                #expect(throws: (any Error).self) { try stream.line(with: "event: ") }
                #expect(try cluster.ask(.get("/events").key(key), of: 1).status == 401)
            }
        }

        @Test func keysSurviveARestartAndARestore() throws {
            try withCluster(.one) { cluster in
                let tenant = try Tenant("globe", in: cluster)
                let gone = try cluster.issue("gone", "admin")
                try cluster.persist(.delete("/keys/\(gone.id)").asAdmin).expect(204)
                func check(_ cluster: TestCluster) throws {
                    try cluster.awaitReady()
                    let log = Call.get("/events/\(tenant.event)/log")
                    #expect(try cluster.persist(log.key(tenant.admin.text)).elements.count == 1)
                    try cluster.persist(log.key(gone.text)).expect(401)
                }
                try cluster.persist(.post("/cluster/flush").asAdmin).expect(204)
                try cluster.kill([1])
                try cluster.start(1)
                try check(cluster)
                let file = cluster.files.folder.file("backup.tar")
                let backup = try cluster.persist(.get("/cluster/backup").asAdmin).body
                #expect(Data(backup).range(of: Data(tenant.admin.text.utf8)) == nil)
                try Data(backup).write(to: URL(filePath: file))
                let files = try ClusterFiles(.one, settings: [:], ports: freePorts(3))
                let made = try Program.run([
                    "restore", file, "--config", files.config(of: 1), "--open",
                ])
                #expect(made.exitCode == 0, "\(made.errors)")
                let restored = try TestCluster(files, .byOrder)
                try restored.startAll()
                try check(restored)
            }
        }

        @Test func invalidKeyRequestsAreRefusedAndKeysArePaged() throws {
            try withCluster(.one) { cluster in
                for (more, status) in [
                    (#""role":"king""#, 400), (#""role":"operator","organization":"o""#, 422),
                    (#""role":"buyer","expires_at":"2020-01-01T00:00:00Z""#, 422),
                    (#""role":"buyer","organisation":"o""#, 400), (#""role":"buyer","ttl":9"#, 400),
                    (#""role":"buyer","organization":"""#, 400),
                ] {
                    try cluster.persist(.post("/keys", #"{"name":"n",\#(more)}"#).asAdmin)
                        .expect(status)
                }
                let ids = try (1...3).map { _ in try cluster.issue("n", "buyer").id }
                let first = try cluster.persist(.get("/keys?limit=2").asAdmin)
                let cursor = try #require(first["next_cursor"]?.text)
                let rest = try cluster.persist(.get("/keys?cursor=\(cursor)").asAdmin)
                #expect((first.elements + rest.elements).map { $0["key_id"]?.text } == ids)
            }
        }
    }
}
