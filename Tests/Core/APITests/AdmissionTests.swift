import HTTPProtocol
import Inventory
import NodeCore
import Primitives
import Raft
import Testing

@testable import API

private func path(of endpoint: Endpoint) -> String {
    "\(endpoint.path)".replacing(/\{\w+\}/, with: "x")
}

private func status(_ client: Client, _ endpoint: Endpoint) throws -> Int {
    switch try client.admit("\(endpoint.method.name)", path(of: endpoint)) {
    case .admitted: 200
    case .refused(let response): Int(response.status.rawValue)
    }
}

/// Each endpoint with the keys that open it when sales are keyed: anonymous, buyer, seller,
/// organizer, operator, monitoring, admin.
private let rights: [(endpoints: [Endpoint], statuses: [Int])] = [
    (
        [
            .readVenue, .listEvents, .readEvent, .readSeatMap, .readLayout, .hold, .readHold,
            .amendHold, .releaseHold, .purchase, .readOrder, .followEvent, .readPaymentForm,
            .readDrawing, .beginSession, .resendTickets, .readShop,
        ], [401, 200, 200, 200, 403, 403, 200]
    ),
    ([.listUserHolds], [401, 200, 200, 200, 403, 403, 200]),
    (
        [
            .settlePayment, .listChanges, .cancelOrder, .listEventOrders, .payOutRefund,
            .amendOrder, .reissueOrder, .refundOrder, .listOpenRefunds, .reportPayout,
            .reportDispute, .searchOrders, .readEventTotals, .suggestSeats,
        ],
        [401, 403, 200, 200, 403, 403, 200]
    ),
    (
        [
            .createVenue, .createEvent, .amendEvent, .setBlocked, .readEventLog,
            .listEventPayments, .readSeatHistory, .readLedger, .listVenues, .amendVenue,
            .readSeatingPlan, .bookOrders,
            .erasePersonalData, .setDrawing, .admitGuests, .letOut, .readAttendance, .listTickets,
            .searchTickets, .readTicketEvent,
        ], [401, 403, 403, 200, 403, 403, 200]
    ),
    ([.listUserOrders, .issueKey, .listKeys, .revokeKey], [401, 403, 403, 403, 403, 403, 200]),
    ([.setAllotment, .listAllotments, .setShop], [401, 403, 403, 200, 403, 403, 200]),
    ([.issueCertificate, .listOpenWishes], [401, 403, 403, 200, 403, 403, 200]),
    ([.readCertificate], [200, 200, 200, 200, 200, 200, 200]),
    ([.setQueue, .setWishes], [401, 403, 403, 200, 200, 403, 200]),
    ([.joinQueue, .readTicket], [401, 200, 200, 200, 403, 403, 200]),
    ([.makeWish, .readWish, .withdrawWish], [401, 200, 200, 200, 403, 403, 200]),
    (
        [.readWishes, .listBallotEntries, .listBallotResults, .readBallotHall],
        [200, 200, 200, 200, 200, 200, 200]
    ),
    ([.reportHealth], [401, 403, 200, 200, 200, 403, 200]),
    ([.readQueue, .listDrawEntries], [200, 200, 200, 200, 200, 200, 200]),
    (
        [
            .webhook, .readDescription, .readBuyerPage, .readOperatorPage, .readPageFile,
            .readOrganizerPage, .readDoorPage, .listGroups, .returnFromPayment, .listProblems,
        ],
        [200, 200, 200, 200, 200, 200, 200]
    ),
    (
        [.health, .readiness, .leadership, .metrics, .readLastDay, .clusterStatus],
        [200, 200, 200, 200, 200, 200, 200]
    ),
    (
        [
            .addMember, .removeMember, .transferLeadership, .flush, .beginSnapshot, .backup,
            .readLog, .acceptLoss,
            .killNode,
        ],
        [401, 403, 403, 403, 200, 403, 200]
    ),
]

private let callers: [String?] = [
    nil, Client.buyer, Client.seller, Client.organizer, Client.operating, Client.monitoring,
    Client.admin,
]

@Test func everyEndpointAdmitsItsRoles() throws {
    #expect(Set(rights.flatMap(\.endpoints)) == Set(Endpoint.allCases))
    var client = Client()
    for (endpoints, statuses) in rights {
        for endpoint in endpoints {
            for (caller, expected) in zip(callers, statuses) {
                client.key = caller
                #expect(try status(client, endpoint) == expected, "\(endpoint) \(caller ?? "-")")
            }
        }
    }
}

@Test func openSaleNeedsNoKeyOnlyForBuyerEndpoints() throws {
    var client = Client()
    client.configuration.openSales = true
    for (endpoints, statuses) in rights {
        for endpoint in endpoints {
            for (caller, expected) in zip(callers, statuses) {
                client.key = caller
                let opened = endpoint.route.access == .buyer ? 200 : expected
                #expect(try status(client, endpoint) == opened, "\(endpoint) \(caller ?? "-")")
            }
        }
    }
}

@Test func aKeyThatIsNotKnownIsRefusedEvenWhereNoneIsNeeded() throws {
    var client = Client()
    client.configuration.openSales = true
    for key in ["wrong", "Buyer-key", "buyer-key  x", "buyer-keyx", " "] {
        client.key = key
        #expect(try status(client, .hold) == 401, "\(key)")
    }
    #expect(try status(client, .health) == 200)
    #expect(try status(client, .webhook) == 200)
}

@Test func onlyTheBearerSchemeIsAccepted() throws {
    var client = Client()
    client.key = nil
    for (value, expected) in [
        ("bearer buyer-key", 200), ("BEARER buyer-key", 200), ("Bearer", 401), ("buyer-key", 401),
        ("Basic buyer-key", 401), ("Bearer  buyer-key", 200), ("", 401),
    ] {
        switch try client.admit(
            "GET", "/events", headers: [("Authorization", value)])
        {
        case .admitted(let incoming, _):
            #expect(expected == 200, "\(value)")
            guard case .holder(let key) = incoming.caller else {
                Issue.record("\(incoming.caller)")
                continue
            }
            #expect(key == "buyer-key")
        case .refused(let response):
            #expect(Int(response.status.rawValue) == expected, "\(value)")
        }
    }
}

/// Both halves of a digest are compared.
@Test func keyWithOnlyARelatedDigestIsUnknown() throws {
    var client = Client()
    let digest = SHA256.digest(Array("x".utf8))
    let related = Digest256(high: digest.high ^ digest.low, low: 0)
    client.configuration.keys = [APIKey(name: "other", digest: related, role: .admin)]
    client.key = "x"
    #expect(try client.refusal("POST", "/venues")?.status == 401)
}

@Test(arguments: [("a.b.c", true), ("a.b.d", false)])
func keyThatLooksLikeATokenIsAKey(text: String, isAdmitted: Bool) throws {
    var configuration = Client.configuration
    configuration.tokenSecrets = [TokenSecret(id: "a", secret: [1])]
    configuration.keys = [
        APIKey(name: "dots", digest: SHA256.digest(Array("a.b.c".utf8)), role: .admin)
    ]
    let head = try Client.head("POST", "/venues", headers: [("Authorization", "Bearer \(text)")])
    let keys = KnownKeys(Keyring(), TokenVerifier(configuration.tokenSecrets), at: Sample.now)
    switch RequestDecoder(configuration).admit(head, random: { 1 }, keys: { keys }) {
    case .admitted: #expect(isAdmitted)
    case .refused(let response): #expect(!isAdmitted && response.status.rawValue == 401)
    }
}

@Test func authenticationProblemsSayHowToSendAKey() throws {
    var client = Client()
    client.key = nil
    let missing = try #require(try client.refusal("POST", "/venues"))
    #expect(missing.status == 401)
    #expect(missing.code == "unauthenticated")
    #expect(missing["www-authenticate"] == "Bearer")
    client.key = "wrong"
    let wrong = try #require(try client.refusal("POST", "/venues"))
    #expect(wrong["www-authenticate"] == "Bearer")
    client.key = Client.buyer
    let weak = try #require(try client.refusal("POST", "/venues"))
    #expect(weak.status == 403)
    #expect(weak.code == "forbidden")
    #expect(weak["www-authenticate"] == nil)
}

@Test func monitoringAsksForAKeyWhenConfiguredSo() throws {
    var client = Client()
    client.configuration.openMonitoring = false
    for endpoint in [Endpoint.metrics, .readLastDay, .clusterStatus] {
        for (caller, expected) in zip(callers, [401, 403, 403, 403, 200, 200, 200]) {
            client.key = caller
            #expect(try status(client, endpoint) == expected, "\(endpoint) \(caller ?? "-")")
        }
    }
    client.key = nil
    for endpoint in [Endpoint.health, .readiness, .leadership] {
        #expect(try status(client, endpoint) == 200, "\(endpoint)")
    }
}

@Test func onlyVenuePlanAndDrawingBodiesMayBeLarge() throws {
    let client = Client()
    for endpoint in Endpoint.allCases {
        guard
            case .admitted(_, let bodyBytesMax) = try client.admit(
                "\(endpoint.method.name)", path(of: endpoint))
        else {
            Issue.record("\(endpoint)")
            continue
        }
        let isLarge = [.createVenue, .readSeatingPlan, .setDrawing].contains(endpoint)
        let usual = [.admitGuests: 256_000, .bookOrders: 1 << 20][endpoint] ?? 64 << 10
        #expect(bodyBytesMax == (isLarge ? 16 << 20 : usual))
    }
}

@Test func bodyMustBeJSONOrHaveNoContentType() throws {
    var client = Client()
    for type in ["text/plain", "application/x-www-form-urlencoded", "application/jsonx", ""] {
        let refusal = try #require(
            try client.refusal("POST", "/venues", headers: [("Content-Type", type)]))
        #expect(refusal.status == 415, "\(type)")
        #expect(refusal.code == "unsupported_media_type")
    }
    for type in ["application/json", "Application/JSON; charset=UTF-8", "application/ld+json"] {
        _ = try client.incoming("POST", "/venues", headers: [("Content-Type", type)])
    }
    // Endpoints that ignore the body, or take it raw, take any type.
    for path in ["/payments/webhooks/simulated", "/orders/o/cancel", "/cluster/flush"] {
        _ = try client.incoming("POST", path, headers: [("Content-Type", "text/plain")])
    }
}

@Test func unknownPathsAndMethodsGetProblemDocuments() throws {
    var client = Client()
    let missing = try #require(try client.refusal("GET", "/nothing?x=1"))
    #expect(missing.status == 404)
    #expect(
        missing.body
            == #"{"type":"urn:holdfast:problem:not_found","title":"Not found","status":404,"#
            + #""detail":"There is nothing at this path.","instance":"/nothing","#
            + #""code":"not_found","request_id":"req_00000000000000000000000034"}"#)
    #expect(missing["content-type"] == "application/problem+json")
    #expect(missing["request-id"] == "req_00000000000000000000000034")
    #expect(missing["cache-control"] == "no-store")
    let method = try #require(try client.refusal("PUT", "/events"))
    #expect(method.status == 405)
    #expect(method.code == "method_not_allowed")
    #expect(method["allow"] == "POST, GET, HEAD")
    let escape = try #require(try client.refusal("GET", "/events/%zz"))
    #expect(escape.status == 400)
    #expect(escape.code == "malformed_request")
}

@Test func theClientsOwnRequestIDIsKeptIfItIsUsable() throws {
    var client = Client()
    for (sent, kept) in [
        ("abc-1", true), (String(repeating: "x", count: 128), true),
        (String(repeating: "x", count: 129), false), ("a b", false), ("é", false), ("", false),
    ] {
        let answer = try #require(
            try client.refusal("GET", "/nothing", headers: [("X-Request-Id", sent)]))
        #expect(answer["request-id"] == (kept ? sent : "req_00000000000000000000000034"))
        #expect(answer.document?["request_id"]?.text == answer["request-id"])
    }
}

@Test func everyParseErrorHasAProblemCode() throws {
    let decoder = RequestDecoder(Client.configuration)
    for (error, status, code) in [
        (HTTPParseError.bodyTooLarge, 413, "content_too_large"),
        (.targetTooLong, 414, "uri_too_long"),
        (.headTooLarge, 431, "request_header_fields_too_large"),
        (.tooManyFields, 431, "request_header_fields_too_large"),
        (.unsupportedExpectation, 417, "expectation_failed"),
        (.unknownTransferCoding, 501, "not_implemented"),
        (.unsupportedVersion, 505, "http_version_not_supported"),
        (.severalHosts, 400, "malformed_request"),
        (.lengthAndTransferCoding, 400, "malformed_request"),
    ] {
        let answer = try Client.receive(decoder.problemResponse(error, of: nil) { 1 })
        #expect(answer.status == status)
        #expect(answer.code == code)
        #expect(answer.document?["instance"] == nil)
    }
    for error in HTTPParseError.allCases {
        #expect(Problem(error).status == error.status)
    }
    let slow = try Client.receive(
        decoder.problemResponse(Problem(.requestTimeout, "The request took too long."), of: nil) {
            1
        })
    #expect(slow.status == 408)
    #expect(slow.code == "request_timeout")
}

/// The head may carry a request id.
@Test func aProblemAfterTheHeadHasTheClientsRequestID() throws {
    let decoder = RequestDecoder(Client.configuration)
    let head = try Client.head("POST", "/venues?x=1", headers: [("X-Request-Id", "mine")])
    let answer = try Client.receive(decoder.problemResponse(.bodyTooLarge, of: head) { 1 })
    #expect(answer["request-id"] == "mine")
    #expect(answer.document?["request_id"]?.text == "mine")
    #expect(answer.document?["instance"]?.text == "/venues")
}

@Test(arguments: [("/venues", 4_096), ("/events", 1_024)])
func aBodyThatIsTooLargeIsAnsweredWithTheLimit(_ path: String, _ limit: Int) throws {
    var configuration = Client.configuration
    configuration.bodyBytesMax = 1_024
    configuration.venueBodyBytesMax = 4_096
    let head = try Client.head("POST", path, headers: [])
    let answer = try Client.receive(
        RequestDecoder(configuration).problemResponse(.bodyTooLarge, of: head) { 1 })
    #expect(answer.status == 413)
    #expect(
        answer.document?["detail"]?.text
            == "The body is too large. The limit for this call is \(limit) bytes.")
}

/// Payment providers treat a redirect as a failure, and a leader that is asked to remove itself
/// first hands over.
@Test(arguments: Endpoint.allCases)
func someWritesAreForwardedWhateverTheRouting(_ endpoint: Endpoint) throws {
    var configuration = Client.configuration
    configuration.leaderRouting = .redirect
    func isForwarded(about node: NodeID) throws -> Bool {
        let incoming = Incoming(
            route: endpoint.route, head: try Client.head("POST", "/", headers: []),
            requestID: RequestTag(random: 1), credential: Credential(),
            parameter: SharedText(wrappedValue: "\(node)"))
        let leader = LeaderHint(leader: NodeID(1), term: Term(7))
        return RequestDecoder(configuration).shouldForward(incoming, bodyBytes: 0, to: leader)
    }
    let (own, other) = (configuration.node, NodeID(1))
    #expect(try isForwarded(about: other) == (endpoint == .webhook))
    #expect(try isForwarded(about: own) == [.webhook, .removeMember].contains(endpoint))
    configuration.leaderRouting = .forward
    #expect(try isForwarded(about: other))
}
