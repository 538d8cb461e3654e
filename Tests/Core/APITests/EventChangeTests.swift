import HTTPProtocol
import Inventory
import NodeCore
import Primitives
import Testing

@testable import API

private let path = "/events/\(Sample.eventText)"

private func change(
    _ body: String, headers: [(String, String)] = []
) throws -> AmendEvent? {
    var client = Client()
    let operation = try client.write("PATCH", path, headers: headers, body)
    guard case .amendEvent(let change, _) = operation else { return nil }
    return change
}

private func seenHistory(_ tag: String) throws -> HistoryID? {
    var client = Client()
    let operation = try client.write("PATCH", path, headers: [("If-Match", tag)], "{}")
    guard case .amendEvent(_, let history) = operation else { return nil }
    return history
}

@Test func eventPatchChangesOnlyTheNamedFields() throws {
    var expected = AmendEvent(event: Sample.event)
    #expect(try change("{}") == expected)
    expected.name = "Show"
    expected.onSaleAt = .some(nil)
    expected.offSaleAt = .some(WallTime(1_000))
    expected.maxSeatsPerUser = .some(nil)
    expected.prices = [SectionPrice(section: "*", amount: 5)]
    expected.isListed = false
    expected.status = .cancelled
    #expect(
        try change(
            #"{"name":"Show","on_sale_at":null,"off_sale_at":"1970-01-01T00:00:01Z","#
                + #""max_seats_per_user":null,"prices":{"*":5},"listed":false,"#
                + #""status":"cancelled"}"#) == expected)
}

@Test func eventPatchTakesItsRevisionFromIfMatch() throws {
    #expect(try change("{}", headers: [("If-Match", "*")])?.seen == nil)
    #expect(try seenHistory("*") == nil)
    var client = Client()
    var view = Sample.eventView(revision: 17)
    view.history = HistoryID(0xBEEF)
    let read = try client.response("GET", path, to: .outcome(.event(view, .first)))
    let tag = try #require(read["etag"])
    #expect(try change("{}", headers: [("If-Match", tag)])?.seen == Revision(17))
    #expect(try seenHistory(tag) == HistoryID(0xBEEF))
    let refused = try client.refusal(
        "PATCH", path, headers: [("If-Match", #""17-1795343400000""#)], "{}")
    #expect(refused?.status == 412 && refused?.code == "revision_mismatch")
}

@Test(arguments: [
    (#"{"status":"sold"}"#, 400, "status"), (#"{"name":""}"#, 400, "name"),
    (#"{"starts_at":null}"#, 400, "starts_at"), (#"{"off_sale_at":"soon"}"#, 400, "off_sale_at"),
    (#"{"prices":{}}"#, 400, "prices"), (#"{"max_seats_per_user":0}"#, 422, "max_seats_per_user"),
    (#"{"on_sale_at":null,"on_sale_at":null}"#, 400, "on_sale_at"),
    (#"{"nmae":"x"}"#, 400, "nmae"),
])
func invalidEventPatchIsRefused(_ body: String, _ status: Int, _ field: String) throws {
    var client = Client()
    let refused = try client.refusal("PATCH", path, body)
    #expect(refused?.status == status, "\(body)")
    #expect(refused?.blamed == [field], "\(body)")
}

@Test func anEndAndTicketTypesAreSetAndRemoved() throws {
    let set = try change(
        #"{"ends_at":"1970-01-01T00:00:01Z","ticket_types":[{"id":"adult","name":"Adult"},"#
            + #"{"id":"child","name":"Under 14","prices":{"P":2000}}]}"#)
    let child = TicketType(
        id: "child", name: "Under 14", prices: [SectionPrice(section: "P", amount: 2_000)])
    #expect(set?.endsAt == WallTime(1_000))
    #expect(set?.ticketTypes == [TicketType(id: "adult", name: "Adult"), child])
    for none in ["null", "[]"] {
        let removal = try change(#"{"ends_at":null,"ticket_types":\#(none)}"#)
        #expect(removal?.endsAt == .some(nil) && removal?.ticketTypes == [])
    }
}

@Test func aCancellationIsScheduledAndTakenBack() throws {
    #expect(try change(#"{"cancel_at":"1970-01-01T00:00:01Z"}"#)?.cancelAt == WallTime(1_000))
    #expect(try change(#"{"cancel_at":null}"#)?.cancelAt == .some(nil))
    #expect(try change(#"{"cancel_at":null,"status":"cancelled"}"#)?.kindInLog == .amendEvent)
}

@Test func anEventShowsItsEndAndTicketTypes() throws {
    var content = Sample.eventContent()
    content.endsAt = Sample.now
    content.ticketTypes = [
        TicketType(id: "a", name: "A"),
        TicketType(id: "c", name: "C", prices: [SectionPrice(section: "P", amount: 2)]),
    ]
    let tail =
        #""ends_at":"\#(Sample.nowText)","ticket_types":[{"id":"a","name":"A"},"#
        + #"{"id":"c","name":"C","prices":{"P":2}}],"cancel_at":null,"#
        + #""description":null,"image_url":null,"venue_address":null,"group":0,"#
        + #""price_categories":[]}"#
    let bytes = [UInt8].json(.event, Sample.eventView(content))
    #expect(String(decoding: bytes, as: UTF8.self).hasSuffix(tail))
}

@Test(arguments: [
    (#"{"id":"a"}"#, 400, "[0].name"), (#"{"id":"","name":"A"}"#, 400, "[0].id"),
    (#"{"id":"a b","name":"A"}"#, 400, "[0].id"), (#"{"id":"é","name":"A"}"#, 400, "[0].id"),
    (#"{"id":"a","name":"A"},{"id":"a","name":"B"}"#, 422, "[1].id"),
    (#"{"id":"a","name":"A","price":5}"#, 400, "[0].price"),
    (#"{"id":"a","name":"A","prices":{"P":-1}}"#, 422, "[0].prices.P"),
    ((0...20).map { #"{"id":"t\#($0)","name":"T"}"# }.joined(separator: ","), 422, ""),
])
func invalidTicketTypesAreRefused(_ types: String, _ status: Int, _ field: String) throws {
    var client = Client()
    let refused = try client.refusal("PATCH", path, #"{"ticket_types":[\#(types)]}"#)
    #expect(refused?.status == status)
    #expect(refused?.blamed == ["ticket_types" + field])
}
