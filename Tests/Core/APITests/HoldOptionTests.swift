import HTTPProtocol
import Inventory
import NodeCore
import Primitives
import Testing

@testable import API

private let holds = "/events/\(Sample.eventText)/reservations"

private func hold(_ more: String, as key: String = Client.seller) throws -> NewHold? {
    var client = Client()
    client.key = key
    let body = #"{"client_reservation_id":"k","user_id":"u",\#(more)}"#
    guard case .hold(let hold) = try client.write("POST", holds, body) else { return nil }
    return hold
}

// MARK: what a hold may ask for

@Test func holdMayAskForAPick() throws {
    let plain = try #require(try hold(#""pick":{"quantity":2}"#)?.options)
    #expect(plain.pick == SeatPick(quantity: 2))
    let fussy = try #require(
        try hold(
            #""pick":{"quantity":3,"sections":["PIT"],"price_max":6000,"together":false,"#
                + #""accessible":true},"allotment":" fans","code":"F4N""#)?.options)
    #expect(
        fussy.pick
            == SeatPick(quantity: 3, priceMax: 6_000, isTogether: false, isAccessible: true))
    let party = try hold(#""pick":{"quantity":4,"accessible":1}"#)?.options
    #expect(party?.pick == SeatPick(quantity: 4, accessibleCount: 1))
    #expect(try hold(#""pick":{"quantity":2,"accessible":0}"#)?.options?.pick == plain.pick)
    #expect(fussy.sections == ["PIT"])
    #expect(fussy.allotment == AllotmentKey(name: "fans", code: "F4N"))
    #expect(try hold(#""seat_ids":["P-A-1"]"#)?.options == nil, "usual holds stay small")
    let costly = try hold(#""pick":{"price_max":null,"quantity":2,"price_max":9}"#)?.options
    #expect(costly?.pick?.priceMax == 9, "null is as good as nothing")
}

@Test(arguments: [
    (#""pick":{}"#, 400, "pick.quantity"), (#""pick":{"quantity":0}"#, 422, "pick.quantity"),
    (#""pick":{"quantity":11}"#, 422, "pick.quantity"),
    (#""pick":{"quantity":1},"seat_ids":["P-A-1"]"#, 422, "pick"),
    (#""pick":{"quantity":2,"accessible":3}"#, 422, "pick.accessible"),
    (#""pick":{"quantity":2,"accessible":"yes"}"#, 400, "pick.accessible"),
    (#""pick":null"#, 400, "pick"),
    (#""pick":{"quantity":1,"prise_max":7}"#, 400, "pick.prise_max"),
    (
        #""seat_ids":["P-A-1"],"exchange":{"order_id":"\#(Sample.orderText)"}"#, 400,
        "exchange.seat_ids"
    ),
])
func invalidHoldOptionsAreRefused(_ more: String, _ status: Int, _ field: String) throws {
    var client = Client()
    client.key = Client.seller
    let body = #"{"client_reservation_id":"k","user_id":"u",\#(more)}"#
    let refused = try client.refusal("POST", holds, body)
    #expect(refused?.status == status, "\(body)")
    #expect(refused?.blamed == [field], "\(body)")
}

@Test func onlySellersExchange() throws {
    let exchange =
        #""seat_ids":["P-A-1"],"exchange":{"order_id":"\#(Sample.orderText)","seat_ids":["P-A-2"]}"#
    let options = try #require(try hold(exchange)?.options)
    #expect(options.exchange?.seats == ["P-A-2"])
    var client = Client()
    client.key = Client.buyer
    let body = #"{"client_reservation_id":"k","user_id":"u",\#(exchange)}"#
    #expect(try client.refusal("POST", holds, body)?.status == 403)
}

/// `PATCH /orders` needs the same role.
@Test func onlyOrganizersGiveSeatsToAnotherUser() throws {
    let exchange =
        #""seat_ids":["P-A-1"],"exchange":{"order_id":"\#(Sample.orderText)","seat_ids":["P-A-2"]}"#
    for (key, isTaken) in [(Client.seller, false), (Client.organizer, true), (Client.admin, true)] {
        #expect(try hold(exchange, as: key)?.options?.mayChangeHands == isTaken, "\(key)")
    }
    var client = Client()
    client.key = Client.seller
    let refused = try client.response(
        "POST", holds, to: .outcome(.refused(.optionRefused(.seatsOfAnother))))
    #expect(refused.status == 403 && refused.code == "forbidden")
    #expect(refused.blamed == ["exchange.order_id"])
}

/// Anybody who knows an order's id can read the order.
@Test func buyerDoesNotSeeAnotherUsersOrderIDInAnExchange() throws {
    var client = Client()
    var held = Sample.holdView()
    var bought = Sample.orderView()
    let pages: [(String, String, () -> Answer)] = [
        ("GET", "/reservations/\(Sample.holdText)", { .outcome(.hold(held, .first)) }),
        ("GET", holds + "?user_id=u", { .holds([held]) }),
        ("GET", "/orders/\(Sample.orderText)", { .outcome(.order(bought, .first)) }),
        (
            "POST", "/reservations/\(Sample.holdText)/commit",
            { .outcome(.order(bought, .first)) }
        ),
        ("POST", "/reservations/\(Sample.holdText)/commit", { .paymentPending(bought) }),
    ]
    let former = OrderID(beside: Sample.event, bits: 77)
    for changesHands in [false, true] {
        let exchange = SeatExchange(
            order: former, seats: [SeatIndex(1)], changesHands: changesHands)
        held.terms = HoldTermsView(allotment: nil, exchange: exchange)
        bought.terms = held.terms
        for (method, path, answer) in pages {
            for (key, isSeller) in [(Client.buyer, false), (Client.seller, true)] {
                client.key = key
                let body = try client.response(method, path, to: answer()).body
                #expect(body.contains(#""exchange":{"#), "\(body)")
                #expect(body.contains(former.text) == (isSeller || !changesHands), "\(path)")
            }
        }
    }
}

@Test func refusalForTooFewSeatsReportsHowManyAreAvailable() throws {
    var client = Client()
    let answer = try client.response(
        "POST", holds, to: .outcome(.refused(.tooFewSeats(available: 1))))
    #expect(answer.status == 409)
    #expect(answer.code == "seats_unavailable")
    #expect(answer.document?["available"]?.integer == 1)
}

// MARK: related calls

/// Otherwise anybody who can guess a user id would see what that user buys.
@Test func listingAUsersHoldsAlwaysNeedsAKey() throws {
    var client = Client()
    client.configuration.openSales = true
    client.key = nil
    #expect(try client.refusal("GET", holds + "?user_id=u", "")?.status == 401)
    client.key = Client.buyer
    guard
        case (.userHolds("u", Sample.event), .linearizable) = try client.read(holds + "?user_id=u")
    else { throw UnreadableResponse() }
}

// MARK: venues

@Test func aVenueHasAislesAccessibleSeatsAndStandingPlaces() throws {
    let sections =
        #"[{"id":"PIT","name":"Pit","standing":400},{"id":"S","name":"S","rows":[{"id":"A","#
        + #""seats":["1",null,{"id":"2","accessible":true},{"id":"3"}]}]}]"#
    let venue = try VenueBody(Array(#"{"name":"Club","sections":\#(sections)}"#.utf8))
    let layout = try LayoutCodec.decode(venue.layout)
    #expect(layout.seatCount == 403)
    #expect(layout.index(ofSeat: "PIT-400") == SeatIndex(399))
    #expect(layout.index(ofSeat: "S-A-2") == SeatIndex(401))
    var bytes: [UInt8] = []
    try JSONValue(parsing: .json(.layout, layout))["sections"].appendJSON(to: &bytes)
    #expect(
        String(decoding: bytes, as: UTF8.self)
            == sections.replacing(#"{"id":"3"}"#, with: #""3""#))
}

@Test(arguments: [
    (#"{"id":"","name":"P","standing":4}"#, 400, "sections[0].id"),
    (#"{"id":"P","name":"P","standing":0}"#, 422, "sections[0].standing"),
    (#"{"id":"P","name":"P"}"#, 400, "sections[0].rows"),
    (
        #"{"id":"P","name":"P","standing":4,"rows":[{"id":"A","seats":["1"]}]}"#, 422,
        "sections[0].rows"
    ),
    (#"{"id":"P","name":"P","rows":[{"id":" ","seats":["1"]}]}"#, 400, "sections[0].rows[0].id"),
    (
        #"{"id":"P","name":"P","rows":[{"id":"A","seats":[{"id":"1","acessible":true}]}]}"#, 400,
        "sections[0].rows[0].seats[0].acessible"
    ),
    (
        #"{"id":"P","name":"P","rows":[{"id":"A","seats":[null]}]}"#, 400,
        "sections[0].rows[0].seats"
    ),
])
func invalidSectionsAreRefused(_ section: String, _ status: Int, _ field: String) throws {
    do {
        _ = try VenueBody(Array(#"{"name":"Club","sections":[\#(section)]}"#.utf8))
        Issue.record("\(section) is taken")
    } catch {
        #expect(error.status.rawValue == status, "\(section)")
        #expect(error.errors.map(\.field) == [field], "\(section)")
    }
}
