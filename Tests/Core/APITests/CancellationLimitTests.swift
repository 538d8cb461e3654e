import HTTPProtocol
import Inventory
import NodeCore
import Primitives
import Testing

@testable import API

/// Cancellations with ignored fields, of an order that has P-A-1 and P-A-2 for 4,500 each.
@Suite struct CancellationLimitTests {
    private var order = Sample.orderView()

    init() { (order.seats, order.amount) = ([SeatIndex(0), SeatIndex(1)], 9_000) }

    /// Nil if the order is cancelled.
    private func refusal(_ fields: String) throws -> Received? {
        var (incoming, decision) = try OpenCall.cancel.decode(fields)
        let found = Answer.outcome(.order(order, .first))
        if case .submit(.read(.order, .linearizable)) = decision {
            incoming = try #require(incoming.requestToDecodeAgain(after: found))
            decision = RequestDecoder(Client.configuration)
                .decode(&incoming, body: OpenCall.cancel.body(fields), at: Sample.now) { 1 }
        }
        if case .respond(let response) = decision { return try Client.receive(response) }
        guard case .submit(.write(.cancelOrder)) = decision else { throw UnreadableResponse() }
        #expect(incoming.requestToDecodeAgain(after: found) == nil)
        return nil
    }

    @Test(arguments: [
        #""refund":false"#, #""refund":"none""#, #""refund":15.5"#, #""refund":"1500""#,
        #""refund":{"amount":1500}"#, #""refund":"50%""#, #""amount":8999"#, #""amount":0"#,
        #""amount":1500.0"#, #""refundAmount":"15.00""#, #""refund_cents":"€15""#,
        #""no_refund":true"#, #""full_refund":false"#, #""partial_refund":true"#,
        #""refund_type":"partial""#, #""refund_percent":50"#, #""cancellation_fee":500"#,
        #""fee":"0.50""#, #""keep_fee":true"#, #""refunds":1"#,
        #""seat_ids":["P-A-1"],"amount":4499"#,
    ])
    func partialRefundIsNotMistakenForAFullOne(_ fields: String) throws {
        let refusal = try #require(try refusal(fields))
        #expect(refusal.status == 400 && refusal.blamed.count == 1)
    }

    @Test(arguments: [
        #""seat":"P-A-1""#, #""seats":"A1""#, #""seatNumber":7"#, #""seats":1"#, #""quantity":1"#,
        #""only":"P-A-2""#, #""ticket":"P-A-1""#, #""seat_to_free":"P-A-1""#, #""items":[1]"#,
        #""seat":{"id":"P-A-1"}"#, #""seat_id":"P-A-1""#,
    ])
    func someSeatsAreNotMistakenForAll(_ fields: String) throws {
        #expect(try refusal(fields)?.advice == ["is unknown; use seat_ids"])
    }

    @Test func oneTicketIsNotMistakenForAll() throws {
        #expect(try refusal(#""ticket_id":"\#(order.tickets[0].code.text)""#)?.status == 400)
    }

    @Test(arguments: [
        #""amount":9000"#, #""amount":"90.00""#, #""refund_amount":90.0"#, #""amount":9500"#,
        #""seat_ids":["P-A-1"],"amount":4500"#, #""refund":100,"amount":50"#,
        #""refund_reason":"2 guests ill""#, #""refund_id":4711"#, #""refund_reference":"12""#,
        #""full_refund":true"#, #""no_refund":false"#, #""refund_percent":100"#,
        #""cancellation_fee":0"#, #""fee":"0.00""#, #""waive_fee":true"#, #""tax_amount":760"#,
        #""refund":"R-4711""#, #""refund":{"reason":"ill"}"#, #""refund_notified":false"#,
        #""seats":"all""#, #""seats":2"#, #""seats":"P-A-1, P-A-2""#, #""release_seats":true"#,
        #""ticket_id":"ZD-4711""#, #""support_ticket":4711"#, #""seat_note":"by the aisle""#,
        #""seat_ids":["P-A-1"],"seat":"P-A-1""#, #""feedback":1,"coffee":2,"amount":null"#,
    ])
    func fieldThatDoesNotNarrowACancellationIsIgnored(_ fields: String) throws {
        #expect(try refusal(fields)?.body == nil)
    }

    @Test mutating func theOnlySeatOfAnOrderMayBeNamedInAnyWay() throws {
        order.seats = [SeatIndex(0)]
        #expect(try refusal(#""seat":"1""#) == nil)
    }
}
