import Foundation
import HTTPProtocol
import Testing

// The commands that inspect stopped nodes: `verify`, `log dump`, `history`, `state diff`.

extension ClusterTests {
    @Suite(.enabled(if: Program.sqlite3 != nil, "sqlite3 is not installed"))
    struct StoppedNodeTests {
        /// A sale with everything that can happen to a seat: S-A-1 was released, held until it
        /// expired, bought, cancelled, and bought again.
        private func sell(_ sale: Sale, in cluster: TestCluster) throws {
            func hold(_ seats: [String], _ key: String, _ user: String, ttl: Int = 600) throws
                -> String
            {
                let call = sale.hold(seats, key: key, user: user, ttlSeconds: ttl)
                return try eventually("\(user) holds \(seats)") {
                    try cluster.persist(call)["hold_id"]?.text
                }
            }
            let released = try hold(["S-A-1", "S-A-2"], "1", "ann")
            #expect(try cluster.persist(sale.release(released)).status == 204)
            _ = try hold(["S-A-1"], "2", "bob", ttl: 1)
            let cancelled = try hold(["S-A-1"], "3", "cleo")
            let order = try cluster.persist(sale.purchase(cancelled, key: "3"))
            let cancel = Call.post("/orders/\(order["order_id"]?.text ?? "")/cancel").asAdmin
            #expect(try cluster.persist(cancel.with("Idempotency-Key", "c")).status == 200)
            let bought = try hold(["S-A-1", "S-A-3"], "4", "dan")
            #expect(try cluster.persist(sale.purchase(bought, key: "4")).status == 200)
            let former = try hold(["S-B-1", "S-B-2"], "5", "eve")
            let paid = try cluster.persist(sale.purchase(former, key: "5"))
            try exchange("S-B-1", of: paid["order_id"]?.text ?? "", for: "S-B-3", sale)
        }

        /// The new order has money from the former order's payment.
        private func exchange(
            _ old: String, of order: String, for new: String, _ sale: Sale
        ) throws {
            let hold = try sale.cluster.persist(
                .post(
                    "/events/\(sale.event)/reservations",
                    #"{"client_reservation_id":"6","user_id":"eve","seat_ids":["\#(new)"],"#
                        + #""exchange":{"order_id":"\#(order)","seat_ids":["\#(old)"]}}"#
                ).asAdmin)
            let id = try #require(hold["hold_id"]?.text, "\(hold.text)")
            let commit = Call.post("/reservations/\(id)/commit", #"{"idempotency_key":"6"}"#)
            #expect(try sale.cluster.persist(commit.asAdmin)["status"]?.text == "confirmed")
        }

        @Test func stoppedNodesFilesCanBeInspected() throws {
            try withCluster(.three, .late) { cluster in
                try cluster.startProvider()
                let sale = try Sale(in: cluster)
                try sell(sale, in: cluster)
                _ = try eventually("the refund is confirmed") {
                    try cluster.nodes.allSatisfy {
                        try cluster.messages(of: $0).contains("refund confirmed")
                    } ? true : nil
                }
                let folders = cluster.nodes.map { cluster.files.dataFolder(of: $0) }
                let digests = try cluster.digestsWhenEqual(Array(cluster.nodes))
                let digest = try #require(digests.first)
                #expect(digests.count == 1)

                let refused = try Program.run(["verify", folders[0]])
                #expect(refused.exitCode == 1 && refused.output.isEmpty)
                #expect(
                    refused.errors.contains(
                        "uses this directory; stop the node first, or use a copy"))

                for node in cluster.nodes {
                    let flush = Call.post("/cluster/flush").asAdmin
                    #expect(try cluster.send(flush, to: node).status == 204)
                }
                // One node shuts down cleanly, and the others leave their WALs.
                try cluster.process(1).signal(SIGTERM)
                #expect(try cluster.process(1).wait() == .exited(0))
                try cluster.kill([2, 3])
                let before = try folders.map(Self.contents)
                for folder in folders { try expectSound(folder, digest: digest) }
                try expectEqual(folders)
                try expectLog(folders[1], sale)
                try expectHistory(folders[2], sale)
                #expect(try folders.map(Self.contents) == before)

                for damage in Damage.all { try expect(damage, of: folders) }
                try expectDifference(folders[0])
                try cluster.startAll()
                #expect(try cluster.digestsWhenEqual(Array(cluster.nodes)) == digests)
            }
        }

        private func expectSound(_ folder: String, digest: String) throws {
            let result = try Program.run(["verify", folder])
            #expect(result.exitCode == 0, "\(result.output)\(result.errors)")
            #expect(result.output.contains("\(folder) is sound: state_digest \(digest) at entry "))
            let report = try Program.run(["verify", "--json", folder])
            let json = try JSONValue(parsing: Array(report.output.utf8))
            #expect(json["sound"] == .boolean(true))
            #expect(json["state_digest"]?["value"]?.text == digest)
        }

        private func expectEqual(_ folders: [String]) throws {
            for other in folders.dropFirst() {
                let result = try Program.run(["state", "diff", folders[0], other])
                #expect(result.exitCode == 0, "\(result.output)\(result.errors)")
                #expect(result.output.split(separator: "\n").count == 9)
            }
        }

        private func expectLog(_ folder: String, _ sale: Sale) throws {
            let all = try Program.run(["log", "dump", folder])
            #expect(all.exitCode == 0, "\(all.errors)")
            for message in [
                "members voters=1,2,3", "term_begins", "create_event event_id=\(sale.event)",
                "user_id=ann client_reservation_id=1 seat_ids=S-A-1,S-A-2", "release hold_id=hold_",
                "payment_succeeded payment_id=pay_", "cancel order_id=ord_",
            ] {
                #expect(all.output.contains(message), "\(message) in:\n\(all.output)")
            }
            let some = try Program.run([
                "log", "dump", folder, "--from", "2", "--to", "3", "--json",
            ])
            let entries = try some.output.split(separator: "\n").map {
                try JSONValue(parsing: Array($0.utf8))
            }
            #expect(entries.compactMap { $0["index"]?.integer } == [2, 3])
            let none = try Program.run(["log", "dump", folder, "--from", "3", "--to", "2"])
            #expect(none.exitCode == 1 && none.output.isEmpty)
            #expect(none.errors.contains("no such entries: there are 1 to "), "\(none.errors)")
        }

        private func expectHistory(_ folder: String, _ sale: Sale) throws {
            let result = try Program.run(["history", folder, sale.event, "S-A-1"])
            #expect(result.exitCode == 0, "\(result.errors)")
            let steps = [
                "create_event", "user_id=ann", "release ", "user_id=bob", "expired ",
                "user_id=cleo",
                "pay ", "booked ", "cancel ", "refund_due ", "user_id=dan", "pay ", "booked ",
                "now  seat seat_id=S-A-1", "status=booked", "now  hold", "now  order",
                "now  payment",
            ]
            var rest = result.output[...]
            for step in steps {
                guard let found = rest.firstRange(of: step) else {
                    Issue.record("no \(step) in its place:\n\(result.output)")
                    return
                }
                rest = rest[found.upperBound...]
            }
            let unknown = try Program.run(["history", folder, sale.event, "S-Z-1"])
            #expect(unknown.exitCode == 1 && unknown.errors.contains("no seat S-Z-1"))
        }

        /// Damage to a copy of the first node's folder.
        private struct Damage {
            /// The text that the report must contain.
            let message: String
            let inflict: (_ folder: String, _ other: String) throws -> Void

            init(_ message: String, _ inflict: @escaping (String, String) throws -> Void) {
                self.message = message
                self.inflict = inflict
            }

            static var all: [Damage] {
                [
                    Damage("identity is damaged") { folder, _ in
                        try flip(folder + "/identity", byte: 20)
                    },
                    Damage("identity is missing") { folder, _ in try remove(folder + "/identity") },
                    Damage("is damaged at byte") { folder, _ in
                        try flip(folder + "/wal/00000000000000000001.wal", byte: 700)
                    },
                    Damage("the log is missing") { folder, _ in
                        try remove(folder + "/wal/00000000000000000001.wal")
                    },
                    Damage("03.sqlite") { folder, _ in try remove(folder + "/shards/03.sqlite") },
                    Damage("shard is 01, expected 00") { folder, _ in
                        try replaceFirstShard(of: folder, by: folder + "/shards/01.sqlite")
                    },
                    Damage("node_id is 2, expected 1") { folder, other in
                        try replaceFirstShard(of: folder, by: other + "/shards/00.sqlite")
                    },
                    edit(
                        "but not booked",
                        "UPDATE seat_blocks SET images = CAST(replace(images, 'b', 'a') AS BLOB)"),
                    edit("not in booked_seats", "DELETE FROM booked_seats"),
                    edit("have the digest", "UPDATE orders SET amount = amount + 1"),
                    edit("have the seal", "UPDATE meta SET applied_index = applied_index - 1"),
                ]
            }

            /// The old WAL goes too, because SQLite would prefer its pages to the new file's.
            private static func replaceFirstShard(of folder: String, by file: String) throws {
                let path = folder + "/shards/00.sqlite"
                for suffix in ["", "-wal", "-shm"] { try? remove(path + suffix) }
                try FileManager.default.copyItem(atPath: file, toPath: path)
            }

            private static func flip(_ path: String, byte: Int) throws {
                var bytes = try Data(contentsOf: URL(filePath: path))
                bytes[byte] ^= 4
                try bytes.write(to: URL(filePath: path))
            }

            private static func remove(_ path: String) throws {
                try FileManager.default.removeItem(atPath: path)
            }

            /// Edits every shard's file by hand.
            private static func edit(_ message: String, _ statement: String) -> Damage {
                Damage(message) { folder, _ in
                    for shard in 0..<8 {
                        _ = try Program.query("\(folder)/shards/0\(shard).sqlite", statement)
                    }
                }
            }
        }

        /// Expects that the damage is found and reported, and that nothing is changed.
        private func expect(_ damage: Damage, of folders: [String]) throws {
            let temporary = try TemporaryFolder()
            let copy = temporary.file("data")
            try FileManager.default.copyItem(atPath: folders[0], toPath: copy)
            try damage.inflict(copy, folders[1])
            let before = try Self.contents(of: copy)
            let result = try Program.run(["verify", copy])
            #expect(result.exitCode == 1, "\(damage.message): \(result.output)")
            #expect(result.output.contains(damage.message), "\(result.output)\(result.errors)")
            #expect(result.output.contains("is FLAWED"))
            #expect(try Self.contents(of: copy) == before)
        }

        /// Rows that no longer form a valid state are compared as they are stored.
        private func expectDifference(_ folder: String) throws {
            let temporary = try TemporaryFolder()
            let copy = temporary.file("data")
            try FileManager.default.copyItem(atPath: folder, toPath: copy)
            for shard in 0..<8 {
                let update = "UPDATE orders SET amount = 1 WHERE status = 'confirmed'"
                _ = try Program.query("\(copy)/shards/0\(shard).sqlite", update)
            }
            let result = try Program.run(["state", "diff", folder, copy])
            #expect(result.exitCode == 1)
            for message in [
                "DIFFERENT", "order order_id=ord_", "first:  amount=10000", "amount=1\n",
            ] {
                #expect(result.output.contains(message), "\(result.output)\(result.errors)")
            }
        }

        /// Every file's bytes, by its path in the folder.
        private static func contents(of folder: String) throws -> [String: Data] {
            var contents: [String: Data] = [:]
            for path in try FileManager.default.subpathsOfDirectory(atPath: folder) {
                contents[path] = FileManager.default.contents(atPath: "\(folder)/\(path)")
            }
            return contents
        }
    }
}
