import HTTPProtocol
import Testing

// A waiting room of real nodes, over HTTP.

/// An event's waiting room, as its operator and its buyers see it.
private struct Door {
    let sale: Sale
    private var path: String { "/events/\(sale.event)/queue" }

    func set(_ settings: String) throws {
        let call = Call(method: .put, path: path, body: Array("{\(settings)}".utf8)).asAdmin
        let answer = try sale.cluster.persist(call)
        #expect(answer.status == 200, "\(answer.text)")
    }

    /// - Returns: the user's ticket.
    func join(_ user: String) throws -> String {
        let answer = try sale.cluster.persist(.post(path, #"{"user_id":"\#(user)"}"#).asAdmin)
        return try #require(answer["ticket"]?.text, "\(answer.text)")
    }

    /// The ticket's place, from the node's local state.
    func place(_ ticket: String, at node: Int) throws -> Answer {
        try sale.cluster.send(.get("\(path)/\(ticket)").asAdmin, to: node)
    }

    /// The room's public state.
    func look(at node: Int) throws -> Answer { try sale.cluster.send(.get(path), to: node) }

    func awaitState(_ state: String, of ticket: String, at node: Int) throws {
        _ = try eventually("\(ticket) is \(state) at node \(node)") {
            try place(ticket, at: node)["state"]?.text == state ? true : nil
        }
    }

    func hold(_ seat: String, _ user: String, _ ticket: String) throws -> Answer {
        let call = sale.hold([seat], key: "\(user) \(seat)", user: user)
        return try sale.cluster.persist(call.with("Queue-Ticket", ticket))
    }

    func buy(_ seat: String, _ user: String, _ ticket: String) throws -> String {
        let held = try hold(seat, user, ticket)
        let hold = try #require(held["hold_id"]?.text, "\(held.text)")
        let paid =
            #"{"paid":{"method":"cash","reference":"R","amount":\#(Sale.price),"#
            + #""currency":"EUR"},"idempotency_key":"\#(user)"}"#
        let order = try sale.cluster.persist(.post("/reservations/\(hold)/commit", paid).asAdmin)
        return try #require(order["order_id"]?.text, "\(order.text)")
    }
}

extension ClusterTests {
    @Suite struct WaitingRoomTests {
        private static let users = ["ann", "bob", "cem", "dan", "eve"]

        @Test func waitingRoomSurvivesTheLeadersDeath() throws {
            try withCluster(.three, .bySilence) { cluster in
                let door = Door(sale: try Sale(in: cluster))
                try door.set(#""state":"open","rate_per_second":100,"active_max":2"#)
                let tickets = try Self.users.map { try door.join($0) }
                let leader = try cluster.awaitReady()
                try door.awaitState("admitted", of: tickets[1], at: leader)
                try cluster.kill([leader])

                let next = try cluster.awaitReady()
                for (number, user) in Self.users.enumerated() {
                    #expect(try door.join(user) == tickets[number])
                }
                let third = try door.place(tickets[2], at: next)
                #expect(third["number"]?.integer == 3 && third["ahead"]?.integer == 0)
                let early = try door.hold("S-A-1", "cem", tickets[2])
                #expect(early.status == 403 && early.code == "admission_required", "\(early.text)")
                // A buyer who completes an order makes way for the next.
                _ = try door.buy("S-A-1", "ann", tickets[0])
                let follower = cluster.followers(of: next)[0]
                try door.awaitState("admitted", of: tickets[2], at: follower)
                #expect(try door.place(tickets[0], at: next)["state"]?.text == "over")
                #expect(try door.hold("S-A-2", "cem", tickets[2]).status == 201)
                try cluster.start(leader)
                try cluster.awaitReady(Array(cluster.nodes))
                #expect(try cluster.digestsWhenEqual(Array(cluster.nodes)).count == 1)
                #expect(try door.place(tickets[4], at: leader)["number"]?.integer == 5)
            }
        }

        @Test func buyerCanRejoinAfterAMissedTurn() throws {
            try withCluster(.one) { cluster in
                let door = Door(sale: try Sale(in: cluster, rows: 1, seatsPerRow: 3))
                try door.set(#""state":"open","session_seconds":1"#)
                let first = try door.join("ann")
                try door.awaitState("over", of: first, at: 1)
                try door.set(#""session_seconds":600"#)
                let second = try door.join("ann")
                try cluster.kill([1])
                try cluster.start(1)
                try cluster.awaitReady()
                #expect(try door.join("ann") == second && second != first)
                try door.awaitState("admitted", of: second, at: 1)
                #expect(try door.hold("S-A-1", "ann", first).code == "admission_required")
                _ = try door.buy("S-A-2", "ann", second)
                #expect(try door.join("ann") == second)
                let seen = try door.look(at: 1).text
                #expect(seen.contains(#""prices":[{"amount":\#(Sale.price),"remaining":2}]"#))
            }
        }

        /// This includes adding seats to a hold that was made during a turn. A seller doesn't wait.
        @Test func buyerGetsNoSeatWithoutATurn() throws {
            try withCluster(.one) { cluster in
                let sale = try Sale(in: cluster)
                let door = Door(sale: sale)
                try door.set(#""state":"open","rate_per_second":100,"active_max":1"#)
                let ticket = try door.join("ann")
                try door.awaitState("admitted", of: ticket, at: 1)
                let held = try door.hold("S-A-1", "ann", ticket)
                let hold = try #require(held["hold_id"]?.text, "\(held.text)")
                _ = try door.buy("S-A-2", "ann", ticket)
                #expect(try door.place(ticket, at: 1)["state"]?.text == "over")
                let growth = sale.amend(hold, #"{"add_seat_ids":["S-A-3"]}"#)
                for call in [growth, growth.asAdmin, sale.hold(["S-A-3"], key: "k")] {
                    let refused = try cluster.persist(call)
                    #expect(
                        refused.status == 403 && refused.code == "admission_required",
                        "\(refused.text)")
                }
                #expect(
                    try cluster.persist(sale.hold(["S-A-4"], key: "till").asAdmin).status == 201)
            }
        }

        @Test func lobbyDrawCanBeCheckedByAnybody() throws {
            try withCluster(.one) { cluster in
                let sale = try Sale(in: cluster, terms: #","on_sale_at":"2085-01-01T10:00:00Z""#)
                let door = Door(sale: sale)
                try door.set(#""state":"open","beacon":{"chain":"dice","round":7}"#)
                let tickets = try Self.users.map { try door.join($0) }
                #expect(try door.place(tickets[0], at: 1)["state"]?.text == "lobby")
                let list = Call.get("/events/\(sale.event)/queue/entries")
                #expect(try cluster.send(list, to: 1).code == "not_on_sale")
                let value = String(repeating: "c4", count: 32)
                let news = Call(
                    method: .put, path: "/events/\(sale.event)/queue",
                    body: Array(#"{"beacon":{"value":"\#(value)"}}"#.utf8)
                ).asAdmin
                #expect(try cluster.persist(news).status == 422)

                let opening = Call(
                    method: .patch, path: "/events/\(sale.event)",
                    body: Array(#"{"on_sale_at":null}"#.utf8))
                #expect(try cluster.persist(opening.asAdmin).status == 200)
                let closed = try eventually("the lobby is closed") {
                    let draw = try door.look(at: 1)["draw"]
                    return draw?["entries"] == nil ? nil : draw
                }
                #expect(closed["entries"]?.integer == 5 && closed["secret"] == nil)
                let drawn = try cluster.persist(news)
                #expect(drawn["draw"]?["rests_on"]?.text == "beacon", "\(drawn.text)")
                #expect(try cluster.send(list, to: 1).text.split(separator: "\n").count == 5)
                let url = "http://127.0.0.1:\(cluster.files.httpPort(of: 1))"
                let arguments = ["draw", "check", url, sale.event]
                let late = try door.join("fay")
                for (ticket, reason) in [(tickets[3], "entry 4 of 5"), (late, "6, because it")] {
                    let check = try Program.run(arguments + ["--ticket", ticket, "--value", value])
                    // There is no proof of when this random value was chosen.
                    #expect(check.exitCode == 3 && check.output.contains(reason), "\(check)")
                }
                let real = String(repeating: "d5", count: 32)
                #expect(try Program.run(arguments + ["--value", real]).exitCode == 1)
            }
        }

        @Test func waitingRoomReportsASoldOutEvent() throws {
            try withCluster(.one) { cluster in
                let sale = try Sale(in: cluster, rows: 1, seatsPerRow: 1)
                let door = Door(sale: sale)
                try door.set(#""state":"open","rate_per_second":100,"active_max":1"#)
                let (first, second) = (try door.join("ann"), try door.join("bob"))
                try door.awaitState("admitted", of: first, at: 1)
                _ = try door.buy("S-A-1", "ann", first)
                let seen = try door.look(at: 1)
                #expect(seen["state"]?.text == "sold_out" && seen["remaining"]?.integer == 0)
                #expect(seen.header("Cache-Control") == "public, max-age=1")
                let place = try door.place(second, at: 1)
                #expect(place["queue_state"]?.text == "sold_out", "\(place.text)")
                #expect(place["state"]?.text == "waiting" && place["wait_seconds"] == .null)
            }
        }
    }
}
