import HTTPProtocol
import Primitives
import Testing

@testable import API

private let methods: [HTTPMethod] = [
    .get, .head, .post, .put, .patch, .delete, .options, .trace, .connect, .unknown,
]

@Test(arguments: Endpoint.allCases)
func everyEndpointIsFoundByItsMethodAndPath(_ endpoint: Endpoint) {
    let path = "\(endpoint.path)".replacing("{id}", with: "x%2Fy")
        .replacing("{hash}", with: "x%2Fy").replacing("{provider}", with: "x%2Fy")
        .replacing("{wish}", with: "z").replacing("{ticket}", with: "z").replacing(
            "{name}", with: "z"
        )
        .replacing("{seat}", with: "z").replacing("{folder}", with: "x%2Fy")
        .replacing("{file}", with: "z").replacing("{code}", with: "z")
    let hasSecond = path.hasSuffix("/z") || path.contains("/z/")
    let parameter = (path.contains("%") ? "x/y" : "") + (hasSecond ? "/z" : "")
    let result = Router().route(endpoint.method, Array(path.utf8)[...])
    #expect(result == .found(endpoint, parameter: SharedText(wrappedValue: parameter)))
}

/// The contract's paths, and the methods that each allows.
@Test(arguments: [
    ("/venues", "POST, GET, HEAD"), ("/venues/v", "GET, HEAD, PATCH"),
    ("/events", "POST, GET, HEAD"),
    ("/events/e", "GET, HEAD, PATCH"),
    ("/events/e/seatmap", "GET, HEAD"), ("/layouts/h", "GET, HEAD"),
    ("/events/e/reservations", "POST, GET, HEAD"), ("/events/e/blocks", "POST"),
    ("/", "GET, HEAD"), ("/operate", "GET, HEAD"), ("/pages/buyer/app.js", "GET, HEAD"),
    ("/events/e/seats/s/history", "GET, HEAD"), ("/cluster/kill", "POST"),
    ("/events/e/allotments", "GET, HEAD"), ("/events/e/allotments/a", "PUT"),
    ("/reservations/h", "GET, HEAD, PATCH, DELETE"), ("/reservations/h/commit", "POST"),
    ("/orders/o", "GET, HEAD, PATCH"), ("/orders/o/cancel", "POST"),
    ("/users/u/orders", "GET, HEAD"),
    ("/events/e/queue", "PUT, GET, HEAD, POST"), ("/events/e/queue/t", "GET, HEAD"),
    ("/events/e/wishes", "PUT, GET, HEAD, POST"), ("/events/e/wishes/w", "GET, HEAD, DELETE"),
    ("/events/e/orders", "GET, HEAD, POST"), ("/events/e/payments", "GET, HEAD"),
    ("/payments/p", "POST"), ("/payments/r/refunded", "POST"), ("/changes", "GET, HEAD"),
    ("/payments/r/payout", "POST"), ("/payments/p/disputes", "POST"),
    ("/payments/webhooks/p", "POST"), ("/healthz", "GET, HEAD"), ("/readyz", "GET, HEAD"),
    ("/leaderz", "GET, HEAD"), ("/metrics", "GET, HEAD"), ("/cluster/status", "GET, HEAD"),
    ("/cluster/members", "POST"), ("/cluster/members/4", "DELETE"),
    ("/cluster/transfer", "POST"), ("/cluster/flush", "POST"), ("/cluster/accept-loss", "POST"),
    ("/cluster/snapshot", "POST"), ("/cluster/backup", "GET, HEAD"),
])
func wrongMethodIsAnsweredWithTheAllowedOnes(_ path: String, _ allow: String) {
    let router = Router()
    let allowed = allow.split(separator: ", ")
    for method in methods {
        let result = router.route(method, Array(path.utf8)[...])
        if allowed.contains("\(method.name)") {
            guard case .found(let endpoint, _) = result else {
                Issue.record("\(method) \(path): \(result)")
                continue
            }
            #expect(endpoint.method == (method == .head ? .get : method))
        } else {
            #expect(result == .methodNotAllowed(allow: allow))
        }
    }
}

@Test(arguments: [
    "/event", "/eventsx", "/events/", "/events/e/", "/events/e/seatmap/", "/events//seatmap",
    "/events/e/reservations/h", "/reservations", "/orders", "/users/u", "/payments/webhooks",
    "/payments/webhooks/", "/layouts", "/cluster", "/cluster/backups", "*", "/EVENTS", "//events",
])
func unknownPathsMatchNoRoute(_ path: String) {
    for method in methods {
        #expect(Router().route(method, Array(path.utf8)[...]) == .noSuchPath)
    }
}

@Test func aPathIsDecodedSegmentBySegment() {
    let router = Router()
    #expect(
        router.route(.get, Array("/%65vents/%C3%A9".utf8)[...])
            == .found(.readEvent, parameter: SharedText(wrappedValue: "é")))
    #expect(router.route(.get, Array("/events%2Fe".utf8)[...]) == .noSuchPath)
    for bad in ["/events/%zz", "/events/%", "/events/%FF", "/%00"] {
        #expect(router.route(.get, Array(bad.utf8)[...]) == .malformedPath)
    }
}

@Test func labelsOfMetricsHoldNoIDs() {
    let labels = Endpoint.allCases.map { "\($0.method.name) \($0.path)" }
    #expect(Set(labels).count == labels.count)
    #expect("\(Endpoint.hold.path)" == "/events/{id}/reservations")
}
