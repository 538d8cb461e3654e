import HTTPProtocol
import SystemIO
import Testing

// An organizer's day, typed into a shell.

/// A shell whose commands ask one node of a cluster.
private struct OrganizersShell {
    let cluster: TestCluster
    let keyFile: String

    init(_ cluster: TestCluster) throws {
        self.cluster = cluster
        try cluster.files.folder.write(ClusterFiles.adminKey, to: "organizer-key")
        keyFile = cluster.files.folder.file("organizer-key")
    }

    /// Runs a command that must succeed, and returns its output.
    func type(_ arguments: String..., at node: Int = 1) throws -> String {
        let url = "http://127.0.0.1:\(cluster.files.httpPort(of: node))"
        let result = try Program.run(arguments + ["--url", url, "--key-file", keyFile])
        #expect(result.exitCode == 0, "\(arguments): \(result.errors)")
        return result.output
    }

    /// Like `type`, but returns the output as JSON.
    func read(_ arguments: String..., at node: Int = 1) throws -> JSONValue {
        let url = "http://127.0.0.1:\(cluster.files.httpPort(of: node))"
        let result = try Program.run(arguments + ["--json", "--url", url, "--key-file", keyFile])
        #expect(result.exitCode == 0, "\(arguments): \(result.errors)")
        return try JSONValue(parsing: Array(result.output.utf8))
    }

    /// Sells seats at the box office.
    /// - Returns: the order's id.
    func sell(_ seats: [String], of event: String, for amount: Int) throws -> String {
        let list = seats.map { "\"\($0)\"" }.joined(separator: ",")
        let held = try cluster.persist(
            .post(
                "/events/\(event)/reservations",
                #"{"client_reservation_id":"\#(seats[0])","user_id":"ann","seat_ids":[\#(list)]}"#
            ).asAdmin)
        let hold = try #require(held["hold_id"]?.text, "\(held.text)")
        let order = try cluster.persist(
            .post(
                "/reservations/\(hold)/commit",
                #"{"paid":{"method":"cash","reference":"R-1","amount":\#(amount),"#
                    + #""currency":"EUR"},"idempotency_key":"p"}"#
            ).asAdmin)
        return try #require(order["order_id"]?.text, "\(order.text)")
    }
}

extension ClusterTests {
    @Suite struct OrganizerTests {
        @Test func organizerCommandsLeadFromAPlanToTheDoorList() throws {
            try withCluster(.one) { cluster in
                let shell = try OrganizersShell(cluster)
                let folder = cluster.files.folder
                try folder.write(
                    "Bereich;Reihe;Platz\nParkett;A;1-9\nRang;A;1,3,5\n", to: "Saal.csv")
                let file = folder.file("Saal.csv")
                let venue = try shell.read("venue", "add", file)["venue_id"]?.text ?? ""
                #expect(try shell.read("venue", "add", file)["venue_id"]?.text == venue)
                #expect(
                    try Program.run(["venue", "check", file]).output.contains("Parkett  1     9"))
                let made = try shell.read(
                    "event", "add", "--venue", venue, "--name", "Show", "--currency", "EUR",
                    "--starts", "2086-01-16T19:30+01:00", "--price", "Parkett=45", "--price", "*=30"
                )
                let event = try #require(made["event_id"]?.text)
                #expect(try shell.type("venue", "list").contains("\(venue)  1       Saal"))
                _ = try shell.type("venue", "edit", venue, "--time-zone", "America/New_York")
                #expect(try shell.type("venue", "list").contains("Saal  America/New_York"))
                let hasZones = (try? readFile("/usr/share/zoneinfo/America/New_York")) != nil
                let summary = try shell.type("event", "show", event)
                #expect(summary.contains("(2086-01-16 13:30 EST)") == hasZones)
                let changed = try shell.read(
                    "event", "set", event, "--price", "Rang=12.50", "--yes")
                #expect(changed["prices"]?["Parkett"]?.integer == 4_500)
                let order = try shell.sell(["Parkett-A-1", "Rang-A-3"], of: event, for: 5_750)
                _ = try shell.type("event", "block", event, "Parkett-A-9")
                #expect(
                    try shell.type("event", "show", event)
                        .contains("9 available, 0 held, 2 booked, 1 blocked"))
                _ = try shell.type("order", "cancel", order, "Rang-A-3")
                let door = try shell.type("order", "list", event, "--csv", "--status", "confirmed")
                #expect(door.contains("\(order),confirmed,ann,Parkett-A-1,Parkett,A,1,4500,EUR,"))
                #expect(try shell.type("order", "list", event).contains("45.00 EUR  12.50 EUR"))
                let cancelled = try shell.read("event", "cancel", event, "--yes")
                #expect(cancelled["status"]?.text == "cancelled")
            }
        }

        /// Commands work through any node, even during an election.
        @Test func organizerCommandsSurviveTheLeadersDeath() throws {
            try withCluster(.three) { cluster in
                let sale = try Sale(in: cluster)
                let shell = try OrganizersShell(cluster)
                let leader = try cluster.awaitReady()
                let follower = try #require(cluster.followers(of: leader).first)
                #expect(
                    try shell.type("event", "pause", sale.event, at: follower).contains("paused"))
                try cluster.kill([leader])
                #expect(
                    try shell.type("event", "resume", sale.event, at: follower).contains("on_sale"))
            }
        }
    }
}
