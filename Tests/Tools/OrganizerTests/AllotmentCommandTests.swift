import HTTPConnections
import HTTPProtocol
import TestSupport
import Testing

@testable import Organizer

extension OrganizerCommandTests {
    @Test func allotCommandSetsTheCodeBeforeTheSeats() throws {
        let shell = try Shell { _ in .json(.ok, Self.hall) }
        #expect(
            try shell.type(
                "event", "allot", "evt_1", "fan club", "S-A-1", "--code", "SNOW", "--opens-at",
                "2026-12-01T10:00Z") == 0)
        #expect(try shell.type("event", "allot", "evt_1", "fan club", "S-A-2") == 0)
        #expect(try shell.type("event", "allotments", "evt_1") == 0)
        let blocks = #"POST /events/evt_1/blocks {"seat_ids":["#
        #expect(
            shell.requests.filter { !$0.hasPrefix("GET") } == [
                #"PUT /events/evt_1/allotments/fan%20club {"code":"SNOW","#
                    + #""opens_at":"2026-12-01T10:00:00.000Z"}"#,
                blocks + #""S-A-1"],"blocked":true,"allotment":"fan club"}"#,
                blocks + #""S-A-2"],"blocked":true,"allotment":"fan club"}"#,
            ])
        #expect(shell.requests.last == "GET /events/evt_1/allotments")
    }

    @Test func allotCommandRemovesACodeButCreatesNoMisspeltAllotment() throws {
        let shell = try Shell { _ in .json(.ok, #"{"data":[{"allotment":"fans"}]}"#) }
        #expect(try shell.type("event", "allot", "evt_1", "fan", "--code", "X") == 1)
        #expect(shell.requests == ["GET /events/evt_1/allotments"])
        let line = ["event", "allot", "evt_1", "fans", "--code", "none", "--closes-at", "none"]
        #expect(try shell.type(line) == 0)
        #expect(
            shell.requests.last
                == #"PUT /events/evt_1/allotments/fans {"code":null,"closes_at":null}"#)
    }
}
