import HTTPProtocol
import HTTPConnections
import TestSupport
import Testing

@testable import Organizer

/// The requests that the organizer's commands send to the nodes.
struct OrganizerCommandTests {
    /// An answer that serves as an event and as its venue.
    static let hall =
        #"{"venue_id":"ven_1","name":"Hall","sections":[{"id":"S","name":"S","#
        + #""rows":[{"id":"A","seats":{"from":1,"to":3}}]}]}"#
    private static let event =
        #"{"event_id":"evt_1","name":"Show","currency":"EUR","prices":{"S":4500,"*":3000}}"#

    @Test func venueIsSentWithAKeyDerivedFromItsContent() throws {
        let shell = try Shell { _ in .json(.created, #"{"venue_id":"ven_1"}"#) }
        let file = try shell.directory.write("City Hall.csv", "Row,Seat\nA,1-3\n")
        #expect(try shell.type("venue", "add", file) == 0)
        #expect(try shell.type("venue", "add", file) == 0)
        #expect(try shell.type("venue", "add", file, "--name", "Other") == 0)
        #expect(try shell.type("venue", "add", file, "--key", "again") == 0)
        let body =
            #""sections":[{"id":"","name":"Seats","rows":[{"id":"A","seats":{"from":1,"to":3}}]}]}"#
        #expect(shell.requests[0] == #"POST /venues {"name":"City Hall",\#(body)"#)
        #expect(shell.requests[2] == #"POST /venues {"name":"Other",\#(body)"#)
        let keys = shell.node.requests.map { $0.head.fields.text("idempotency-key") }
        #expect(keys[0] == keys[1] && keys[0] != keys[2] && keys[3] == "again")
    }

    @Test func aDrawingFollowsItsVenueButReplacesOnlyOnRequest() throws {
        let venue =
            #""venue_id":"ven_1","sections":[{"id":"S","name":"S","#
            + #""rows":[{"id":"A","seats":["1"]}]}]"#
        let drawing = #"{"size":[9,9],"seats":{"S":{"A":[[1,2]]}},"shapes":[]}"#
        let shell = try Shell { _ in .json(.ok, "{\(venue)}") }
        let file = try shell.directory.write("hall.json", #"{\#(venue),"drawing":\#(drawing)}"#)
        #expect(try shell.type("venue", "add", file) == 0)
        #expect(try shell.type("venue", "draw", "ven_1", file) == 0)
        let put = "PUT /venues/ven_1/drawing \(drawing)"
        #expect(!shell.requests[0].contains("drawing"))
        #expect(shell.requests[1...] == [put, "GET /venues/ven_1", put])
        let conditions = shell.node.requests.map { $0.head.fields.text("if-none-match") }
        #expect(conditions == [nil, "*", nil, nil])
    }

    @Test func aVenueGetsATimeZoneAndLosesIt() throws {
        let shell = try Shell { _ in .json(.ok, #"{"venue_id":"ven_1"}"#) }
        let body =
            #"{"time_zone":"Asia/Tokyo","name":"Pit","#
            + #""sections":[{"id":"P","name":"P","standing":9}]}"#
        let file = try shell.directory.write("pit.json", body)
        #expect(try shell.type("venue", "add", file) == 0)
        #expect(try shell.type("venue", "add", file, "--time-zone", "Europe/Rome") == 0)
        #expect(try shell.type("venue", "edit", "ven_1", "--name", "N", "--time-zone", "none") == 0)
        #expect(try shell.type("venue", "edit", "ven_1") != 0)
        #expect(shell.requests[0] == "POST /venues \(body)")
        #expect(shell.requests[1].hasPrefix(#"POST /venues {"time_zone":"Europe/Rome","name":"#))
        #expect(shell.requests.last == #"PATCH /venues/ven_1 {"name":"N","time_zone":null}"#)
    }

    @Test func faultyPlanFileIsNotSent() throws {
        let shell = try Shell { _ in .json(.created, "{}") }
        let file = try shell.directory.write("hall.csv", "Row,Seat\nA,12-Jan\n")
        #expect(try shell.type("venue", "check", file) == 1)
        #expect(try shell.type("venue", "add", file, "--json") == 1)
        #expect(try shell.type("venue", "add", shell.directory.file("nowhere")) == 1)
        #expect(shell.requests.isEmpty)
    }

    @Test func settingOnePriceKeepsTheOthers() throws {
        let shell = try Shell { _ in .json(.ok, Self.event) }
        #expect(
            try shell.type("event", "set", "evt_1", "--price", "S=50", "--price", "S-A=12,50") == 0)
        #expect(
            shell.requests.filter { !$0.hasPrefix("GET /venues/") } == [
                "GET /events/evt_1?consistency=linearizable",
                #"PATCH /events/evt_1 {"prices":{"S":5000,"*":3000,"S-A":1250}}"#,
            ])
        #expect(try shell.type("event", "set", "evt_1", "--price", "*=none", "--name", "N") == 0)
        #expect(shell.requests.last == #"PATCH /events/evt_1 {"name":"N","prices":{"S":4500}}"#)
    }

    @Test func aNewEventGetsTheEndOfItsSaleAtOnce() throws {
        let shell = try Shell { _ in .json(.created, Self.event) }
        #expect(
            try shell.type(
                "event", "add", "--venue", "ven_1", "--name", "Show", "--currency", "eur",
                "--price", "*=30", "--starts", "2027-01-16 19:30+01:00", "--off-sale",
                "2027-01-16T18:00Z", "--max-seats", "4", "--hold-seconds", "1,300,600") == 0)
        #expect(
            shell.requests.filter { !$0.hasPrefix("GET") } == [
                #"POST /events {"name":"Show","starts_at":"2027-01-16T18:30:00.000Z","#
                    + #""max_seats_per_user":4,"hold_ttl_seconds":{"min":1,"default":300,"#
                    + #""max":600},"venue_id":"ven_1","currency":"EUR","prices":{"*":3000}}"#,
                #"PATCH /events/evt_1 {"off_sale_at":"2027-01-16T18:00:00.000Z"}"#,
            ])
    }

    /// One request may name at most a thousand seats.
    @Test func manySeatsAreBlockedInParts() throws {
        let shell = try Shell { _ in .json(.ok, Self.hall) }
        let line = ["event", "block", "evt_1"] + (1...1_002).map { "S-A-\($0)" }
        #expect(try shell.type(line) == 0)
        #expect(shell.requests.count(where: { $0.hasPrefix("POST") }) == 2)
        #expect(
            shell.requests.last
                == #"POST /events/evt_1/blocks {"seat_ids":["S-A-1001","S-A-1002"],"#
                + #""blocked":true}"#)
    }

    @Test func irreversibleCommandsNeedConfirmation() throws {
        let shell = try Shell { request in
            .json(.ok, request.path.hasPrefix("/orders") ? "{}" : Self.event)
        }
        for line in [
            ["event", "end", "evt_1"], ["event", "cancel", "e"], ["order", "cancel", "ord_1"],
        ] {
            #expect(try shell.type(line) == 1)
            #expect(shell.requests.last?.hasPrefix("GET") == true)
            #expect(try shell.type(line + ["--yes"]) == 0)
            #expect(shell.requests.last?.hasPrefix("GET") == false)
        }
        #expect(shell.requests.last == "POST /orders/ord_1/cancel {}")
        #expect(try shell.type("order", "cancel", "ord_1", "S-A-1") == 0)
        #expect(shell.requests.last == #"POST /orders/ord_1/cancel {"seat_ids":["S-A-1"]}"#)
    }

    @Test func cancellationIsScheduledAndTakenBackWithoutAQuestion() throws {
        let shell = try Shell { _ in .json(.ok, #"{"cancel_at":"2999-01-01T00:00:00.000Z"}"#) }
        #expect(try shell.type("event", "cancel", "e", "--at", "2999-01-01T01:00+01:00") == 0)
        #expect(try shell.type("event", "cancel", "e", "--undo") == 0)
        #expect(try shell.type("event", "cancel", "e", "--in", "10") == 0)
        for wrong in [["--in", "0"], ["--in", "\(Int64.max)"], ["--in", "1", "--undo"]] {
            #expect(try shell.type(["event", "cancel", "e", "--yes"] + wrong) == 2)
        }
        try #require(shell.requests.count == 4)
        #expect(shell.requests[0] == #"PATCH /events/e {"cancel_at":"2999-01-01T00:00:00.000Z"}"#)
        #expect(shell.requests[1] == #"PATCH /events/e {"cancel_at":null}"#)
        #expect(shell.requests[3].hasPrefix(#"PATCH /events/e {"cancel_at":""#))
    }

    @Test func undoingACancellationThatHasHappenedIsAFailure() throws {
        let shell = try Shell { _ in .json(.ok, #"{"status":"cancelled"}"#) }
        #expect(try shell.type("event", "cancel", "e", "--undo") == 1)
    }

    @Test func orderGiveTransfersTheOrder() throws {
        let shell = try Shell { _ in .json(.ok, "{}") }
        #expect(try shell.type("order", "give", "ord_1", "u-2") == 0)
        #expect(shell.requests == [#"POST /orders/ord_1/reissue {"user_id":"u-2"}"#])
    }

    @Test func aListIsReadToItsEnd() throws {
        let shell = try Shell { request in
            request.path.contains("cursor=")
                ? .json(.ok, #"{"data":[],"next_cursor":null}"#)
                : .json(.ok, #"{"data":[{"order_id":"ord_1"}],"next_cursor":"a b"}"#)
        }
        #expect(try shell.type("order", "list", "evt_1", "--status", "confirmed") == 0)
        #expect(
            shell.requests == [
                "GET /events/evt_1/orders?status=confirmed",
                "GET /events/evt_1/orders?status=confirmed&cursor=a%20b",
            ])
    }

    /// The request may have been applied. A retry finds out, and does nothing twice.
    @Test func unansweredRequestIsRetried() throws {
        var answers: [StubServer.Answer] = [
            .hangUp, .json(.gatewayTimeout, #"{"code":"outcome_unknown","detail":"?"}"#),
            .json(.ok, Self.event),
        ]
        let shell = try Shell { request in
            request.path == "/cluster/status" ? .json(.notFound, "{}") : answers.removeFirst()
        }
        #expect(try shell.type("event", "pause", "evt_1") == 0)
        let changes = shell.requests.filter { !$0.hasSuffix("/cluster/status") }
        #expect(changes == Array(repeating: #"PATCH /events/evt_1 {"status":"paused"}"#, count: 3))
    }

    @Test(
        arguments: [
            ["venue"], ["venue", "make"], ["venue", "add"], ["venue", "list", "x"],
            ["venue", "check", "f", "--key", "k"], ["event", "show"], ["event", "set", "e"],
            ["event", "add", "--name", "N"], ["event", "allot", "e", "n"],
            ["event", "set", "e", "--price", "S"],
            ["event", "set", "e", "--name", "a", "--name", "b"],
            ["order", "give", "o"], ["order", "list", "e", "--csv=yes"],
            ["order", "show", "o", "p"],
        ])
    func invalidOrganizerArgumentsAreRefused(_ argumentList: [String]) throws {
        let shell = try Shell { _ in .json(.ok, Self.event) }
        #expect(try shell.type(argumentList) == 2)
        #expect(shell.requests.isEmpty)
    }
}
