import HTTPProtocol
import Inventory
import NodeCore
import Primitives
import Testing

@testable import API

@Test func seatMapOfAnUnknownAllotmentIsABadRequest() throws {
    var client = Client()
    let answer = try client.response(
        "GET", "/events/\(Sample.eventText)/seatmap?allotment=fans&code=x",
        to: .outcome(.refused(.optionRefused(.unknownAllotment))))
    #expect(answer.status == 400)
    #expect(answer.document?["errors"]?[0]?["field"]?.text == "allotment")
}

@Test func allotmentUpdateKeepsOmittedFields() throws {
    var client = Client()
    client.key = Client.organizer
    let path = "/events/\(Sample.eventText)/allotments/fan%20club"
    guard
        case .feature(.allotments(let allotment)) = try client.write(
            "PUT", path, #"{"code":null,"opens_at":"2026-11-22T10:15:30Z"}"#)
    else { throw UnreadableResponse() }
    #expect(allotment.name == "fan club")
    #expect(allotment.code == .some(nil))
    #expect(allotment.closesAt == nil)
    #expect((allotment.opensAt ?? nil) != nil)
}

@Test func blockRequestMayNameAnAllotment() throws {
    var client = Client()
    client.key = Client.organizer
    let path = "/events/\(Sample.eventText)/blocks"
    func allotment(_ body: String) throws -> String? {
        let write = try client.write("POST", path, body)
        guard case .setBlocked(_, _, _, let allotment, false, false) = write
        else {
            throw UnreadableResponse()
        }
        return allotment
    }
    #expect(try allotment(#"{"seat_ids":["P-A-1"],"allotment":"fans"}"#) == "fans")
    #expect(try allotment(#"{"seat_ids":["P-A-1"],"blocked":true}"#) == nil)
    let many = (0..<1_000).map { "\"P-A-\($0)\"" }.joined(separator: ",")
    #expect(try allotment(#"{"seat_ids":[\#(many)],"allotment":"fans"}"#) == "fans")
}
