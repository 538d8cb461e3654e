import Foundation
import HTTPProtocol
import Testing

// A cluster that is restored from a backup reuses log indexes for different states.

extension ClusterTests {
    @Suite struct HistoryTests {
        private func backUp(_ cluster: TestCluster) throws -> String {
            let file = cluster.files.folder.file("backup.tar")
            try cluster.files.folder.write(ClusterFiles.adminKey, to: "key")
            let made = try Program.run([
                "backup", "http://127.0.0.1:\(cluster.files.httpPort(of: 1))", "--to", file,
                "--key-file", cluster.files.folder.file("key"),
            ])
            try #require(made.exitCode == 0, "\(made.errors)")
            return file
        }

        private func restored(_ file: String, payingAt port: UInt16) throws -> TestCluster {
            let files = try ClusterFiles(.one, ports: freePorts(2) + [port])
            let made = try Program.run(["restore", file, "--config", files.config(of: 1), "--open"])
            try #require(made.exitCode == 0, "\(made.errors)")
            let cluster = try TestCluster(files, .byOrder)
            try cluster.startAll()
            return cluster
        }

        private func rename(_ sale: Sale, _ name: String, seen tag: String? = nil) throws -> Answer
        {
            let body = Array(#"{"name": "\#(name)"}"#.utf8)
            let call = Call(method: .patch, path: "/events/\(sale.event)", body: body).asAdmin
            return try sale.cluster.persist(tag.map { call.with("If-Match", $0) } ?? call)
        }

        /// The cursor after the last change.
        private func feedCursor(_ cluster: TestCluster) throws -> String {
            let page = try cluster.persist(.get("/changes?limit=1000").asAdmin)
            return try #require(page["next"]?.text, "\(page.text)")
        }

        private func follows(_ cluster: TestCluster, _ cursor: String) throws -> Answer {
            try cluster.persist(.get("/changes?after=\(cursor)").asAdmin)
        }

        /// Expects that a tag and a cursor from the other history are rejected.
        private func expectUnknown(_ tag: String, _ cursor: String, _ sale: Sale) throws {
            let cluster = sale.cluster
            let event = Call.get("/events/\(sale.event)").asAdmin
            let read = try cluster.persist(event.with("If-None-Match", tag))
            #expect(read.status == 200)
            let late = try rename(sale, "Late", seen: tag)
            #expect(late.status == 412 && late.code == "revision_mismatch", "\(late.text)")
            let gone = try follows(cluster, cursor)
            #expect(gone.status == 410 && gone.code == "changes_gone", "\(gone.text)")
            let listener = try RawConversation(to: cluster.files.httpPort(of: 1))
            listener.send(
                "GET /events/\(sale.event)/stream HTTP/1.1\r\nHost: a\r\n"
                    + "Last-Event-ID: \(tag)\r\n\r\n")
            #expect(try listener.line(with: "event: ") == "event: snapshot")
        }

        @Test func tagsAndCursorsOfAnotherHistoryAreRejected() throws {
            try withCluster(.one) { old in
                let sale = try Sale(in: old)
                _ = try rename(sale, "First")
                let shared = try feedCursor(old)
                let file = try backUp(old)
                let tag = try #require(try rename(sale, "Second").header("etag"))
                let lost = try feedCursor(old)
                #expect(try rename(sale, "Third", seen: tag).status == 200)
                try old.kill([1])

                let one = Sale(sale, in: try restored(file, payingAt: old.files.providerPort))
                let itsTag = try #require(try rename(one, "Other").header("etag"))
                try expectUnknown(tag, lost, one)
                let changes = try follows(one.cluster, shared)["data"]
                #expect(changes?[0]?["event"]?["name"]?.text == "Other" && changes?[1] == nil)
                // The same backup once more.
                let two = Sale(sale, in: try restored(file, payingAt: old.files.providerPort))
                _ = try rename(two, "Another")
                try expectUnknown(itsTag, try feedCursor(one.cluster), two)
                // A backup of a restored cluster. The first cluster's change has a smaller index
                // than this cluster's start.
                for round in 0..<5 { _ = try rename(one, "Other \(round)") }
                let later = try feedCursor(one.cluster)
                let next = try backUp(one.cluster)
                try one.cluster.kill([1])
                let last = Sale(sale, in: try restored(next, payingAt: old.files.providerPort))
                try expectUnknown(tag, lost, last)
                for cursor in [shared, later] {
                    #expect(try follows(last.cluster, cursor).status == 200)
                }
                // A restart from the files gives the same result.
                try last.cluster.kill([1])
                try last.cluster.startAll()
                try expectUnknown(tag, lost, last)
                #expect(try follows(last.cluster, later).status == 200)
                let own = try #require(try rename(last, "Last").header("etag"))
                #expect(try rename(last, "The very last", seen: own).status == 200)
            }
        }

        /// Exchanges the seat for one that is now cheaper.
        private func exchange(
            _ order: String, for seat: String, costing price: Int, _ sale: Sale
        ) throws {
            let cluster = sale.cluster
            let prices = Array(#"{"prices": {"*": \#(price)}}"#.utf8)
            _ = try cluster.persist(
                Call(method: .patch, path: "/events/\(sale.event)", body: prices).asAdmin)
            let hold = try cluster.persist(
                .post(
                    "/events/\(sale.event)/reservations",
                    #"{"client_reservation_id":"x","user_id":"ann","seat_ids":["\#(seat)"],"#
                        + #""exchange":{"order_id":"\#(order)","seat_ids":["S-A-1"]}}"#
                ).asAdmin)
            let id = try #require(hold["hold_id"]?.text, "\(hold.text)")
            let commit = Call.post("/reservations/\(id)/commit", #"{"idempotency_key":"x"}"#)
            let booked = try cluster.persist(commit.asAdmin)
            #expect(booked["status"]?.text == "confirmed", "\(booked.text)")
        }

        private func awaitRefunds(_ amount: Int64, _ provider: TestCluster) throws {
            _ = try eventually("\(amount) are given back") {
                let charge = try provider.charges().first
                return charge?["amount_refunded"]?.integer == amount ? true : nil
            }
        }

        /// The first history has refunded 1,000 of the 1,300 that the second one owes.
        @Test func refundsOfALostHistoryCount() throws {
            try withCluster(.one) { old in
                try old.startProvider()
                let sale = try Sale(in: old)
                let held = try old.persist(sale.hold(["S-A-1"], key: "a"))
                let hold = try #require(held["hold_id"]?.text)
                let paid = try old.persist(sale.purchase(hold, key: "pay"))
                let order = try #require(paid["order_id"]?.text, "\(paid.text)")
                let file = try backUp(old)
                try exchange(order, for: "S-A-2", costing: Sale.price - 1_000, sale)
                try awaitRefunds(1_000, old)
                try old.kill([1])
                let new = Sale(sale, in: try restored(file, payingAt: old.files.providerPort))
                try exchange(order, for: "S-A-2", costing: Sale.price - 1_300, new)
                try awaitRefunds(1_300, old)
            }
        }
    }
}
