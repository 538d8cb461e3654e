import HTTPProtocol
import Testing

extension ClusterTests {
    /// An operator restores a nightly backup, and does what `holdfast order compare` says.
    @Suite struct RepairTests {
        /// A show whose two seats are offered to wishes, and have become dearer since.
        private func makeOffers(_ desk: Desk) throws -> (Sale, holds: [String]) {
            let sale = try Sale(
                in: desk.cluster, key: "3", startsAt: "2086-01-03T20:00:00Z", rows: 1,
                seatsPerRow: 2)
            let event = "/events/\(sale.event)"
            let returned = try desk.buy(sale.event, #""seat_ids":["S-A-1","S-A-2"]"#)
            try desk.send(.put, "\(event)/wishes", #"{"state":"open"}"#)
            let wishes = try ["paul", "olga"].map { user in
                let body = #"{"user_id":"\#(user)","pick":{"quantity":1}}"#
                return try desk.send(.post, "\(event)/wishes", body)["wish_id"]?.text ?? ""
            }
            try desk.send(.post, "/orders/\(returned)/cancel")
            try desk.send(.patch, event, #"{"prices":{"*":9000}}"#)
            let offers = try wishes.map { try desk.send(.get, "\(event)/wishes/\($0)") }
            return (sale, offers.compactMap { $0["hold_id"]?.text })
        }

        private func restore(_ backup: String, of old: TestCluster) throws -> TestCluster {
            try old.kill([1])
            let files = try ClusterFiles(.one, ports: freePorts(2) + [old.files.providerPort])
            let made = try Program.run(["restore", backup, "--config", files.config(of: 1)])
            try #require(made.exitCode == 0, "\(made.errors)")
            let new = try TestCluster(files, .byOrder)
            try new.startAll()
            try new.awaitReady()
            return new
        }

        @Test func adviceRepairsEverythingThatWasLost() throws {
            try withCluster(.one) { old in
                try old.startProvider()
                let (first, second) = (
                    try Sale(in: old), try Sale(in: old, key: "2", startsAt: "2086-01-02T20:00:00Z")
                )
                var desk = Desk(cluster: old)
                let withFee = try desk.buy(first.event, #""seat_ids":["S-A-1","S-A-2"]"#)
                let moved = try desk.buy(first.event, #""seat_ids":["S-A-3"]"#)
                let (small, offers) = try makeOffers(desk)
                let backup = old.files.folder.file("backup.tar")
                try desk.run("backup", desk.url, "--to", backup)

                try desk.send(
                    .post, "/orders/\(withFee)/cancel", #"{"seat_ids":["S-A-1"],"refund":800}"#)
                try desk.buy(
                    second.event,
                    #""seat_ids":["S-B-1"],"amounts":{"S-B-1":4000},"#
                        + #""exchange":{"order_id":"\#(moved)","seat_ids":["S-A-3"]}"#)
                try desk.pay(offers[0])
                let late = try Sale(in: old, key: "4", startsAt: "2086-01-04T20:00:00Z")
                try desk.buy(
                    late.event, #""seat_ids":["S-C-1"],"holder":{"email":"ann@a.example"}"#)
                let refunded: [Int64] = [800, 1_000, 10_000, 0, 0]
                func atProvider() throws -> [Int64?] {
                    try old.charges().map { $0["amount_refunded"]?.integer }
                }
                _ = try eventually("all is refunded") { try atProvider() == refunded ? true : nil }
                let folder = old.files.folder
                try folder.write(try desk.send(.get, "/changes?limit=1000").text, to: "changes")
                let charges = try old.client.send(.get("/charges"), to: old.files.providerPort)
                try folder.write(charges.text, to: "charges")

                let new = try restore(backup, of: old)
                desk = Desk(cluster: new)
                #expect(try desk.commit(offers[0])["code"]?.text == "not_on_sale")
                let compare = [
                    "order", "compare", folder.file("charges"), "--changes", folder.file("changes"),
                    "--keep-for", "paid",
                ]
                let advice = try desk.run(compare)
                for phrase in [
                    "cancel S-A-1 of \(withFee) again with --refund 8.00", "S-C-1", "ann@a.example",
                    "in exchange for S-A-3 of \(moved)",
                    #"the name "Concert" and the start 2086-01-04"#,
                ] {
                    #expect(advice.contains(phrase), "\(advice)")
                }
                try desk.run("order", "cancel", withFee, "S-A-1", "--refund", "8.00")
                _ = try Sale(in: new, key: "another key", startsAt: "2086-01-04T20:00:00Z")
                for sale in [first, second, small] { try desk.run("event", "resume", sale.event) }
                for _ in 1...2 {
                    let rest = try desk.run(compare + ["--honour"])
                    #expect(rest.contains("; 0 lines need your attention"), "\(rest)")
                    #expect(rest.split(separator: "/#order/ord_").count == 4, "\(rest)")
                    #expect(rest.contains("ann@a.example"), "\(rest)")
                }
                #expect(try desk.send(.get, "/orders/\(moved)")["status"]?.text == "cancelled")
                #expect(
                    try desk.send(.get, "/reservations/\(offers[1])")["amount"]?.integer == 5_000)
                try desk.pay(offers[1])
                _ = try eventually("no refund is due") {
                    let ledger = try desk.send(.get, "/events/\(first.event)/payments").text
                    return ledger.contains(#""status":"due""#) ? nil : true
                }
                #expect(try atProvider() == refunded + [0])
            }
        }
    }
}

/// An organizer's requests and commands. All must succeed.
private struct Desk {
    let cluster: TestCluster
    var url: String { "http://127.0.0.1:\(cluster.files.httpPort(of: 1))" }

    @discardableResult
    func send(_ method: HTTPMethod, _ path: String, _ body: String = "") throws -> Answer {
        let call = Call(method: method, path: path, body: Array(body.utf8))
        let answer = try cluster.persist(call.asAdmin)
        try #require(answer.status < 300, "\(path): \(answer.text)")
        return answer
    }

    /// - Parameter members: those of the hold's body, besides its key and user.
    @discardableResult
    func buy(_ event: String, _ members: String) throws -> String {
        let key = members.utf8.count
        let body = #"{"client_reservation_id":"\#(key)","user_id":"ann",\#(members)}"#
        return try pay(send(.post, "/events/\(event)/reservations", body)["hold_id"]?.text ?? "")
    }

    func commit(_ hold: String) throws -> Answer {
        let body = #"{"idempotency_key":"\#(hold)","payment_token":"tok_visa"}"#
        return try cluster.persist(Call.post("/reservations/\(hold)/commit", body).asAdmin)
    }

    @discardableResult
    func pay(_ hold: String) throws -> String {
        try eventually("the hold is paid") {
            let order = try commit(hold)
            return order.status == 200 ? order["order_id"]?.text : nil
        }
    }

    @discardableResult
    func run(_ arguments: String...) throws -> String { try run(arguments) }

    func run(_ arguments: [String]) throws -> String {
        try cluster.files.folder.write(ClusterFiles.adminKey, to: "key")
        let key = ["--key-file", cluster.files.folder.file("key")]
        let result = try Program.run(
            arguments + key + (arguments[0] == "backup" ? [] : ["--url", url]))
        try #require(result.exitCode == 0, "\(result.errors)")
        return result.output
    }
}
