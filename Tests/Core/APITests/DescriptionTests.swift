import HTTPProtocol
import NodeCore
import Testing

@testable import API

// Checks the OpenAPI description against the decoders and the table of routes.

private let requests = Endpoint.allCases.filter { $0.route.request != nil }

/// A path of the endpoint with ids that this cluster could have given.
private func target(_ endpoint: Endpoint, _ bodies: DescribedBodies) throws -> String {
    let parameters = bodies.description.operation(endpoint)?["parameters"]?.elements ?? []
    return parameters.filter { $0["in"] == .string("path") }.reduce("\(endpoint.path)") {
        let id = bodies.value($1["schema"] ?? .null, .low).text ?? ""
        return $0.replacing("{\($1["name"]?.text ?? "")}", with: id)
    }
}

/// The decoder's refusal of a body, or nil if it accepts the body.
private func refusal(
    _ body: JSONValue, _ endpoint: Endpoint, _ bodies: DescribedBodies
) throws -> Received? {
    var client = Client()
    var text: [UInt8] = []
    body.appendJSON(to: &text)
    // The header repeats the body's key, unless the key isn't a valid header value.
    let key = body["idempotency_key"]?.text ?? "k"
    let headers = key.utf8.allSatisfy { $0 > 0x20 } ? [("Idempotency-Key", key)] : []
    let answer = try client.refusal(
        "\(endpoint.method.name)", try target(endpoint, bodies),
        headers: headers,
        String(decoding: text, as: UTF8.self))
    return answer?.status == 200 ? nil : answer
}

private func parameters(of operation: JSONValue?) -> [String] {
    operation?["parameters"]?.elements?.compactMap { $0["name"]?.text } ?? []
}

@Test func everyRouteIsDescribed() throws {
    let description = try #require(Description.ordinary)
    var count = 0
    for endpoint in Endpoint.allCases {
        let operation = try #require(description.operation(endpoint))
        #expect(operation["operationId"] == .string("\(endpoint)"))
        #expect(operation["summary"]?.text?.isEmpty == false)
        count += 1
    }
    let paths = description.document["paths"] ?? .null
    #expect(paths.keys.reduce(0) { $0 + (paths[$1]?.keys.count ?? 0) } == count)
}

/// Generated clients take their arguments in this order, so the released ones stay in front.
@Test func sharedHeadersAreTheLastParameters() throws {
    let description = try #require(Description.ordinary)
    #expect(
        parameters(of: description.operation(.setDrawing))
            == ["id", "If-Match", "Prefer", "If-None-Match", "Holdfast-Call", "X-Request-Id"])
    for endpoint in Endpoint.allCases {
        let names = parameters(of: description.operation(endpoint))
        #expect(names.last == "X-Request-Id")
        #expect(names.contains("Holdfast-Call") == (endpoint.method != .get), "\(endpoint)")
    }
}

@Test func callsWithoutAnIDCanNameTheirGroup() throws {
    var configuration = Client.configuration
    configuration.groupCount = 2
    let description = try Description(configuration)
    func isRequired(by endpoint: Endpoint) -> JSONValue? {
        let parameters = description.operation(endpoint)?["parameters"]?.elements
        return parameters?.first { $0["name"] == .string("group") }?["required"]
    }
    #expect(isRequired(by: .listChanges) == .boolean(false))
    #expect(isRequired(by: .erasePersonalData) == .boolean(true))
    #expect(isRequired(by: .hold) == nil)
}

@Test func everyDocumentHasOneSchemaAndAUse() throws {
    let names = NamedSchema.all.map(\.name)
    #expect(Set(names).count == names.count)
    var text: [UInt8] = []
    try #require(Description.ordinary).document.appendJSON(to: &text)
    let references = String(decoding: text, as: UTF8.self)
        .matches(of: /"#\/components\/schemas\/(\w+)"/).map { String($0.output.1) }
    #expect(Set(references) == Set(names))
}

@Test(arguments: requests)
func everyExampleIsAccepted(_ endpoint: Endpoint) throws {
    let bodies = DescribedBodies(description: try #require(Description.ordinary))
    let examples = try #require(
        bodies.description.operation(endpoint)?["requestBody"]?["content"]?["application/json"]?[
            "examples"])
    #expect(!examples.keys.isEmpty)
    for name in examples.keys {
        let body = try #require(examples[name]?["value"])
        let refusal = try refusal(body, endpoint, bodies)
        #expect(refusal == nil, "\(name): \(refusal?.body ?? "")")
    }
}

@Test(arguments: requests, DescribedBodies.Edge.allCases)
func everyBodyThatFitsItsSchemaIsAccepted(_ endpoint: Endpoint, _ edge: DescribedBodies.Edge) throws
{
    // Safe to skip: the names of a section, a row and a seat must fit into one id together.
    if endpoint == .createVenue, edge == .high { return }
    // Safe to skip: a schema can't say which texts are seating plans.
    if endpoint == .readSeatingPlan { return }
    let bodies = DescribedBodies(description: try #require(Description.ordinary))
    let schema = try #require(endpoint.route.request.flatMap(bodies.description.schema))
    for body in bodies.sound(schema, edge) {
        if endpoint == .issueKey, body["event_id"]?.text != nil, body["role"]?.text != "door" {
            // Safe to skip: only a door key may have an event, which no schema can say.
            continue
        }
        // Safe to skip: only a failed payout may have an empty reference.
        if endpoint == .reportPayout, body["reference"]?.text == "" { continue }
        let isForOtherProgram = body["program"]?.text ?? "webhooks" != "webhooks"
        let contradictsItself =
            body["blocked"] == .boolean(false) && body["allotment"]?.text != nil
            || body["keep_tickets"] != nil && body["user_id"] == nil
            || endpoint == .hold && body["code"]?.text != nil
            || endpoint == .bookOrders && body["orders"]?.elements?[0]["seats"] == .array([])
            || isForOtherProgram && body["standby"] ?? body["oldest_change_at"] != nil
        // Safe to skip: no schema can say that these fields contradict the others.
        if contradictsItself { continue }
        let refusal = try refusal(body, endpoint, bodies)
        #expect(refusal == nil, "\(body): \(refusal?.body ?? "")")
    }
}

/// The refusal must have a code that is described.
@Test(arguments: requests)
func everyBodyThatBreaksItsSchemaIsRefused(_ endpoint: Endpoint) throws {
    let bodies = DescribedBodies(description: try #require(Description.ordinary))
    let schema = try #require(endpoint.route.request.flatMap(bodies.description.schema))
    let broken = bodies.broken(schema)
    #expect(broken.count > 2)
    for body in broken {
        let answer = try #require(try refusal(body, endpoint, bodies), "\(body) is taken")
        #expect(bodies.description.findings(answer, of: endpoint) == [], "\(body)")
    }
}

/// Clients that validate bodies against the description must be able to send these.
@Test(
    arguments: [
        (Endpoint.setBlocked, #"{"seat_ids":["A-1"],"allotment":"fanclub"}"#),
        (Endpoint.amendEvent, #"{"description":"Größe\r\n\tÄ € 🎭"}"#),
        (
            Endpoint.hold,
            #"{"client_reservation_id":"k","user_id":"u","pick":{"quantity":2,"price_max":null}}"#
        ),
    ])
func acceptedBodyFitsItsSchema(_ endpoint: Endpoint, _ text: String) throws {
    let bodies = DescribedBodies(description: try #require(Description.ordinary))
    let schema = try #require(endpoint.route.request.flatMap(bodies.description.schema))
    let body = try JSONValue(parsing: Array(text.utf8))
    let refusal = try refusal(body, endpoint, bodies)
    #expect(refusal == nil, "\(refusal?.body ?? "")")
    #expect(bodies.description.findings(body, schema, at: "") == [])
}

@Test(arguments: [Endpoint.listEvents, .listEventOrders, .searchOrders, .searchTickets])
func aSearchMayHaveAnyCharacters(_ endpoint: Endpoint) throws {
    let description = try #require(Description.ordinary)
    let parameters = description.operation(endpoint)?["parameters"]?.elements
    let schema = try #require(parameters?.first { $0["name"] == .string("q") }?["schema"])
    #expect(description.findings(.string("a\u{1}"), schema, at: "") == [])
}

@Test func describedLimitsFollowTheConfiguration() throws {
    var configuration = Client.configuration
    configuration.seatsPerRequestMax = 4
    configuration.openSales = true
    let description = try Description(configuration)
    let seats = description.schema(.newHold)?["properties"]?["seat_ids"]
    #expect(seats?["maxItems"] == .integer(4))
    #expect(description.operation(.hold)?["security"]?.elements?.first == .object([]))
    #expect(description.operation(.createEvent)?["security"]?.elements?.count == 1)
}

@Test func theDescriptionNeedsNoKeyAndIsCached() throws {
    var client = Client()
    client.key = nil
    let description = APIDescription(Client.configuration, Descriptions(parsing: []))
    let (incoming, _) = try client.decode("GET", "/openapi.json", body: [])
    let first = try Client.receive(description.response(to: incoming))
    #expect(first.status == 200)
    #expect(first["cache-control"]?.hasPrefix("public") == true)
    let tag = try #require(first["etag"])
    let (again, _) = try client.decode(
        "GET", "/openapi.json", headers: [("If-None-Match", tag)], body: [])
    let second = try Client.receive(description.response(to: again))
    #expect(second.status == 304)
    #expect(second.bytes.isEmpty)
}
