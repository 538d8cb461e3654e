import HTTPProtocol
import Inventory
import NodeCore
import Testing

@testable import API

/// A valid request for a route, which a test spoils in one place.
private struct ValidCall {
    let route: Route
    let bodies: DescribedBodies
    /// The schema of the body. Nil if the route takes none.
    let schema: JSONValue?

    init(_ endpoint: Endpoint) throws {
        route = endpoint.route
        bodies = DescribedBodies(description: try #require(Description.ordinary))
        schema = route.request?.schema(Client.configuration).value
    }

    private var example: JSONValue? {
        guard let schema else { return nil }
        let text = route.request?.examples.first?.body
        return text.flatMap { try? JSONValue(parsing: Array($0.utf8)) }
            ?? bodies.value(schema, .low)
    }

    /// The refusal, or nil if the request is accepted.
    func refusal(query: String = "", field: (name: String, value: JSONValue)? = nil) throws
        -> Received?
    {
        var text: [UInt8] = []
        let body = field.map { (example ?? .object([])).setting($0.name, $0.value) } ?? example
        body?.appendJSON(to: &text)
        var target = sampleTarget(of: route.endpoint)
        if !query.isEmpty { target += (target.contains("?") ? "&" : "?") + query }
        var client = Client()
        client.configuration.isDev = route.endpoint == .advanceClock
        client.configuration.openSales = route.endpoint == .beginSession
        client.configuration.mayBeKilled = route.endpoint == .killNode
        let answer = try client.refusal(
            "\(route.method.name)", target,
            headers: [("Idempotency-Key", body?["idempotency_key"]?.text ?? "k")],
            String(decoding: text, as: UTF8.self))
        return answer?.status ?? 0 < 400 ? nil : answer
    }
}

private func expect(
    _ refusal: Received?, _ status: Int, blames field: String,
    sourceLocation: SourceLocation = #_sourceLocation
) {
    #expect(
        refusal?.status == status && refusal?.code == "invalid_field" && refusal?.blamed == [field],
        "\(field): \(refusal?.body ?? "accepted")", sourceLocation: sourceLocation)
}

@Suite struct StrictCallTests {
    /// A payment provider decides what its webhook has, and the webhook's signature covers it.
    @Test(arguments: Route.withDevRoutes.map(\.endpoint).filter { $0 != .webhook })
    func everyRouteRefusesWhatItDoesNotUnderstand(_ endpoint: Endpoint) throws {
        let call = try ValidCall(endpoint)
        let route = call.route
        #expect(try call.refusal()?.body == nil)
        #expect(try call.refusal(query: "_=17&group=0")?.body == nil)

        let isForEverybody = [.open, .monitoring, .buyer, .keyedBuyer].contains(route.access)
        let unknown = [
            try call.refusal(query: "dry_run=true"),
            try call.refusal(field: ("dry_run", .boolean(true))),
        ]
        if isForEverybody && route.method == .get || endpoint == .returnFromPayment {
            #expect(unknown.allSatisfy { $0 == nil })
        } else {
            for refusal in unknown { expect(refusal, 400, blames: "dry_run") }
        }

        // No field takes a fraction.
        for name in call.schema?["properties"]?.keys ?? [] where name != "size" {
            expect(try call.refusal(field: (name, .number("1.5"))), 400, blames: name)
        }
        for parameter in route.query {
            let name = "\(parameter.name)"
            let isFreeText = [
                "q", "seat_id", "user_id", "code", "allotment", "sections", "category",
            ].contains(name)
            // A malformed id of the shop's event is 404, like one in a path.
            if !isFreeText, endpoint != .readShop {
                expect(try call.refusal(query: "\(name)=nonsense"), 400, blames: name)
            }
            if name == "cursor" || name == "after" && endpoint == .listChanges {
                #expect(try call.refusal(query: "\(name)=")?.body == nil)
            } else {
                expect(try call.refusal(query: "\(name)="), 400, blames: name)
            }
        }
    }

    @Test(arguments: Endpoint.allCases.filter { $0.route.request != nil })
    func everyNestedObjectRefusesAnUnknownField(_ endpoint: Endpoint) throws {
        let call = try ValidCall(endpoint)
        /// Values with one unknown field each, and that field's path.
        func spoilt(_ schema: JSONValue) -> [(value: JSONValue, path: String)] {
            let schema = call.bodies.description.resolved(schema)
            if let choices = schema["oneOf"]?.elements { return choices.flatMap(spoilt) }
            if let items = schema["items"] {
                return spoilt(items).map { (.array([$0.value]), "[0]" + $0.path) }
            }
            guard let properties = schema["properties"] else { return [] }
            let object = call.bodies.value(schema, .low)
            return [(object.setting("zzz", .null), ".zzz")]
                + properties.keys.flatMap { key in
                    spoilt(properties[key] ?? .null).map {
                        (object.setting(key, $0.value), ".\(key)\($0.path)")
                    }
                }
        }
        let properties = try #require(call.schema?["properties"])
        for name in properties.keys {
            for (value, path) in spoilt(properties[name] ?? .null) {
                expect(try call.refusal(field: (name, value)), 400, blames: name + path)
            }
        }
    }

    @Test(arguments: [
        (OpenCall.event, "on_sale", #"is unknown; did you mean "on_sale_at"?"#),
        (.event, "max_seats", #"is unknown; did you mean "max_seats_per_user"?"#),
        (.commit, "expectedAmount", #"is unknown; did you mean "expected_amount"?"#),
        (.noSeats, "seats", #"is unknown; did you mean "seat_ids"?"#),
        (.hold, "access_code", #"is unknown; did you mean "code"?"#),
        (.hold, "cart_id", "is unknown; put your own data into metadata"),
        (.cancel, "dry_run", "is unknown; use only seat_ids, refund"),
        (.eventChange, "currency", "can't be changed"),
        (.orderChange, "seat_ids", "can't be changed"),
        (.holdChange, "user_id", "can't be changed"),
    ])
    func refusedFieldComesWithAdvice(_ call: OpenCall, _ name: String, _ advice: String) throws {
        let refusal = try call.refusal("\"\(name)\":1")
        expect(refusal, 400, blames: name)
        #expect(refusal?.advice.first?.hasPrefix(advice) == true, "\(refusal?.body ?? "")")
        #expect(refusal?.document?["detail"]?.text?.hasSuffix("?.") == false)
    }

    @Test(arguments: [
        (OpenCall.cancel, #""refund":true"#, "refund"), (.cancel, #""refund":"full""#, "refund"),
        (.hold, #""holder":"Ann""#, "holder"), (.hold, #""reference":7"#, "reference"),
        (.hold, #""holder":{"name":"Ann","email":"ann@example,org"}"#, "holder.email"),
        (.commit, #""expected_amount":"3000""#, "expected_amount"),
        (.event, #""off_sale_at":"2099-01-01T17:00:00""#, "off_sale_at"),
        (.wish, #""pick":{"quantity":1,"price_min":5}"#, "pick.price_min"),
    ])
    func valueOfTheWrongFormIsRefused(_ call: OpenCall, _ fields: String, _ name: String) throws {
        expect(try call.refusal(fields), 400, blames: name)
    }

    private static let later = #""2999-01-01T00:00:00Z""#
    private static let beacon = #""beacon":{"chain":"c","round":1}"#
    private static func beaconValue(_ digit: String) -> String {
        #""value":"\#(String(repeating: digit, count: 64))""#
    }
    private static func call(_ method: String, _ endpoint: Endpoint) -> OpenCall {
        OpenCall(method: method, path: sampleTarget(of: endpoint))
    }

    private static let contradictions: [(OpenCall, String, String)] = [
        (.eventChange, #""status":"cancelled","cancel_at":\#(later)"#, "cancel_at"),
        (.eventChange, #""status":"on_sale","cancel_at":\#(later)"#, "cancel_at"),
        (.hold, #""pick":{"quantity":1}"#, "pick"), (.hold, #""code":"F4N""#, "code"),
        (.hold, #""tickets":{"P-A-2":"child"}"#, "tickets.P-A-2"),
        (.commit, #""paying":{}"#, "paying"),
        (.key, #""event_id":"\#(Sample.eventText)""#, "event_id"),
        (.queue, #""draw":false,\#(beacon)"#, "beacon"),
        (.queue, #""beacon":{\#(beaconValue("1"))},\#(beaconValue("2"))"#, "value"),
        (call("PUT", .setWishes), #""order":"arrival",\#(beacon)"#, "beacon"),
        (
            call("POST", .setBlocked), #""seat_ids":["a"],"blocked":false,"allotment":"f""#,
            "allotment"
        ),
        (call("POST", .admitGuests), #""admissions":[],"scan_id":"1""#, "scan_id"),
        (
            call("POST", .settlePayment), #""status":"failed","amount":1,"expected_amount":2"#,
            "amount"
        ),
    ]

    @Test(arguments: contradictions)
    func contradictoryFieldsAreRefused(_ call: OpenCall, _ fields: String, _ name: String) throws {
        expect(try call.refusal(fields), 422, blames: name)
    }

    @Test func writeWithoutFieldsAcceptsOnlyABodyThatSaysNothing() throws {
        var client = Client()
        let hold = sampleTarget(of: .releaseHold)
        for body in ["", "{}", "{ }\n", "[]", "null", "\r\n"] {
            #expect(try client.refusal("DELETE", hold, body)?.body == nil)
        }
        for body in [#"["A-1"]"#, "seat_ids=A-1", "{", "0"] {
            #expect(try client.refusal("DELETE", hold, body)?.status == 400, "\(body)")
        }
    }

    @Test func buyersReadIsStrictIfItShowsMoreThanBuyersSee() throws {
        var client = Client()
        let holds = "/events/\(Sample.eventText)/reservations"
        expect(try client.refusal("GET", holds + "?user=ann"), 400, blames: "user")
        expect(try client.refusal("GET", "/events?listed=any&name=x"), 400, blames: "name")
    }

    @Test func blankSearchForOrdersIsRefused() throws {
        var client = Client()
        expect(try client.refusal("GET", "/orders/search?q=%20"), 400, blames: "q")
    }

    @Test func writeForAGroupThatDoesNotExistIsRefused() throws {
        var client = Client()
        let erasure = sampleTarget(of: .erasePersonalData)
        #expect(try client.refusal("DELETE", erasure + "?group=1")?.status == 404)
        expect(try client.refusal("DELETE", erasure + "?group="), 400, blames: "group")
        let cancel = OpenCall.cancel.path + "?group=banana"
        expect(try client.refusal("POST", cancel, "{}"), 400, blames: "group")
    }

    @Test(arguments: ["handling=strict", "handling=lenient"])
    func preferChangesNothing(_ preference: String) throws {
        var client = Client()
        let (path, headers) = (OpenCall.cancel.path, [("Prefer", preference)])
        #expect(try client.refusal("POST", path, headers: headers, "{}")?.body == nil)
        expect(try client.refusal("POST", path, headers: headers, #"{"x":1}"#), 400, blames: "x")
    }
}
