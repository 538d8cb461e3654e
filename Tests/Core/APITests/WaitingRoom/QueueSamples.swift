import HTTPProtocol
import Inventory
import NodeCore
import Primitives
import Testing

@testable import API

extension Sample {
    static let queueView = QueueView(
        event: event, state: .open, isSoldOut: false, serving: 40, joined: 100, active: 7,
        ratePerSecond: 50, activeMax: 9, sessionSeconds: 600, remaining: 12,
        draw: DrawView(commitment: Digest256(high: 1, low: 2), secret: nil))

    static func ticketView(_ state: TicketView.State) -> TicketView {
        TicketView(ticket: ticket, state: state, queue: queueView)
    }
}

extension EventStreamTests {
    @Test func streamReportsTheNumberBeingServed() {
        func view(_ serving: UInt32, joined: Int) -> SeatMapView {
            var view = self.view(7)
            view.features.queue = QueueView(
                event: Sample.event, state: .open, isSoldOut: false, serving: serving,
                joined: joined, active: 1, ratePerSecond: 5, activeMax: 0, sessionSeconds: 600,
                remaining: 3, draw: nil)
            return view
        }
        func text(_ piece: [UInt8]?) -> String { String(decoding: piece ?? [], as: UTF8.self) }
        var stream = EventStream(view(1, joined: 4))
        #expect(text(stream.beginning(after: nil)).contains("event: queue\ndata: {"))
        #expect(text(stream.beginning(after: known(7))).contains(#""serving":1"#))
        // A new arrival doesn't matter to the buyers who are ahead.
        #expect(stream.advance(to: view(1, joined: 5)) == nil)
        let next = text(stream.advance(to: view(2, joined: 6)))
        #expect(next.hasPrefix("event: queue\n") && next.contains(#""serving":2"#))
        #expect(stream.advance(to: view(2, joined: 6)) == nil)
    }
}

/// A client that has cached the event must learn that it now has a waiting room.
@Test func eventShowsThatItHasAWaitingRoom() throws {
    var client = Client()
    var view = Sample.eventView()
    let before = try client.response(
        "GET", "/events/\(Sample.eventText)", to: .outcome(.event(view, .first)))
    view.needsTicket = true
    let known = [("If-None-Match", try #require(before["etag"]))]
    let answer = try client.response(
        "GET", "/events/\(Sample.eventText)", headers: known, to: .outcome(.event(view, .first)))
    #expect(answer.status == 200)
    #expect(answer.document?["waiting_room"] == .boolean(true))
}
