package import HTTPProtocol
package import Inventory
package import NodeCore
package import Primitives

/// A request whose head was accepted: its route, its caller, and the form that its response must
/// have. It is kept while the core (`NodeCore`) works on the request, because rendering the
/// response needs it.
package struct Incoming: Sendable {
    /// The data from the head. A class, so that a request is cheap to copy.
    private final class Call: Sendable {
        let route: Route
        let head: RequestHead
        let requestID: RequestTag
        let credential: Credential
        /// A newly created API key. Only the response may show it.
        let secret: String?
        let parameter: SharedText
        let sharing: OriginSharing?
        /// The value of `Holdfast-Warning`.
        let warning: HTTPHeaderValue?
        /// Only the request's handler changes this, and never while another thread has the request.
        @exclusivity(unchecked) nonisolated(unsafe) var timing = RequestTiming()

        init(
            _ route: Route, _ head: RequestHead, _ requestID: RequestTag, _ credential: Credential,
            _ parameter: SharedText, _ sharing: OriginSharing?, secret: String? = nil,
            warning: HTTPHeaderValue? = nil
        ) {
            self.route = route
            self.head = head
            self.requestID = requestID
            self.credential = credential
            self.secret = secret
            self.parameter = parameter
            self.sharing = sharing
            self.warning = warning
        }
    }

    private var call: Call
    package var endpoint: Endpoint { call.route.endpoint }
    var route: Route { call.route }
    /// The request's head as received.
    package var head: RequestHead { call.head }
    /// The request's name in answers and logs.
    package var requestID: RequestTag { call.requestID }
    /// All copies of a request share its timing.
    package var timing: RequestTiming {
        get { call.timing }
        nonmutating set { call.timing = newValue }
    }
    // Every request uses the next three members, so they avoid copying `timing`.
    package var arrivedAt: MonotonicTime { call.timing.arrivedAt }
    package func arrive(at time: MonotonicTime) { call.timing.begin(at: time) }
    package func enter(_ phase: RequestTiming.Phase, at time: MonotonicTime) {
        call.timing.enter(phase, at: time)
    }
    package var caller: Caller { call.credential.caller }
    var role: KeyRole? { call.credential.role }
    /// The user that a buyer's token proves. Nil without a token.
    var buyer: Buyer? { call.credential.buyer }
    /// The caller's name and restrictions, for a key from `POST /keys` or a token that is limited
    /// to an organization or an event. Nil for keys from the configuration file and for other
    /// tokens.
    package var issued: Requester? { call.credential.issued }
    package var organization: String? { issued?.organization }
    /// Whether the caller's key is from the configuration file.
    package var hasConfiguredKey: Bool { role != nil && issued?.issuedKey == nil }
    /// Whether this node doesn't know the request's key, which may have just been issued. The node
    /// then catches up with the leader, and admits the request again.
    package var hasUnconfirmedKey: Bool { call.credential.isUnconfirmed }
    /// Whether the caller has the key of the repair after a restore.
    var isByRepair: Bool { call.credential.isRepair }
    var secret: String? { call.secret }
    /// Whether the caller's key has the role seller, organizer or admin.
    var isBySeller: Bool { role?.permits(.seller) ?? false }
    /// Whether the caller's key has the role organizer or admin.
    var isByOrganizer: Bool { role?.permits(.organizer) ?? false }
    /// The path's variable segment, decoded.
    var parameter: String { call.parameter.wrappedValue }
    var sharedParameter: SharedText { call.parameter }
    /// The event whose seat map is requested. Set by decoding.
    package internal(set) var event: EventID?
    package internal(set) var consistency = Consistency.local
    var seatMapForm = SeatMapForm.full
    /// Whether the client accepts an event from a cache.
    var acceptsCached = false
    /// Whether a list of events has a search text, so that their names have to be compared.
    package internal(set) var isSearch = false
    var wantsOrderHistory = false
    /// The feature level that the request's newest field needs. Set by decoding.
    package internal(set) var level = FeatureLevel.oldestWritten
    /// How long a reader of the feed waits for the next change. Set by decoding.
    package internal(set) var changesWait = Milliseconds.zero

    init(
        route: Route, head: RequestHead, requestID: RequestTag, credential: Credential,
        parameter: SharedText, sharing: OriginSharing? = nil
    ) {
        call = Call(route, head, requestID, credential, parameter, sharing)
    }

    /// Keeps a secret for the answer, so that the core never sees it.
    mutating func keep(secret: String) { replaceCall(secret: secret, warning: call.warning) }

    var hasWarning: Bool { call.warning != nil }

    /// Returns the request with a warning for its answer, about a value that is probably a mistake.
    /// - Parameter text: printable ASCII.
    func warning(_ text: String) -> Incoming {
        var incoming = self
        incoming.replaceCall(secret: secret, warning: HTTPHeaderValue(text))
        return incoming
    }

    private mutating func replaceCall(secret: String?, warning: HTTPHeaderValue?) {
        let timing = call.timing
        call = Call(
            route, head, requestID, call.credential, call.parameter, call.sharing, secret: secret,
            warning: warning)
        call.timing = timing
    }

    private func addFirstHeaders(to headers: inout HeaderBlock) {
        requestID.addHeader(to: &headers)
        addCommonHeaders(to: &headers)
    }

    private func addCommonHeaders(to headers: inout HeaderBlock) {
        call.sharing?.addSharingHeaders(to: &headers)
        if let warning = call.warning { headers.add("Holdfast-Warning", warning) }
    }

    /// The answer to a failed request, as a problem document.
    package func problemResponse(_ problem: Problem) -> HTTPResponse {
        var response = problem.response(
            requestID, instance: String(decoding: head.path, as: UTF8.self))
        addCommonHeaders(to: &response.headers)
        return response
    }

    /// An answer to this request, with `Request-Id` first, then the headers that `headers` adds.
    func response(
        _ status: HTTPStatus, _ body: [UInt8] = [], headers add: (inout HeaderBlock) -> Void
    ) -> HTTPResponse {
        var headers = HeaderBlock()
        addFirstHeaders(to: &headers)
        add(&headers)
        return HTTPResponse(status, headers: headers, body: body)
    }

    /// The same with a JSON body.
    func json<Subject>(
        _ status: HTTPStatus, _ body: ResponseBody<Subject>, _ subject: Subject,
        isForSeller: Bool? = nil, headers add: (inout HeaderBlock) -> Void = { _ in }
    ) -> HTTPResponse {
        var response = HTTPResponse(status)
        json(status, over: &response, isForSeller: isForSeller, headers: add) {
            body.visitFields(subject, &$0)
        }
        return response
    }

    /// Like `json(_:_:_:isForSeller:headers:)`, but reuses the storage of an earlier response.
    func json(
        _ status: HTTPStatus, over response: inout HTTPResponse, isForSeller: Bool? = nil,
        headers add: (inout HeaderBlock) -> Void, _ visit: (inout BodyWriter) -> Void
    ) {
        response.status = status
        response.body.clear()
        response.body.reserveCapacity(960)
        BodyWriter.append(to: &response.body, isForSeller: isForSeller ?? isBySeller, visit)
        response.headers.clear()
        addFirstHeaders(to: &response.headers)
        response.headers.add("Content-Type", fixed: "application/json")
        add(&response.headers)
    }
}

/// The three forms of a seat map.
enum SeatMapForm: Int, Hashable, Sendable, CaseIterable {
    /// Layout and availability, JSON.
    case full
    /// Availability alone, JSON.
    case availability
    /// Availability alone, two bits per seat.
    case binary
}

// The header `Holdfast-Call`. A client or proxy sends the same value with every attempt of one
// call, so that the leader can recognize a retry. See `NodeCore+Attempts.swift`.

extension Incoming {
    /// Whether closing the connection withdraws the request, unless it has begun. Otherwise a write
    /// that its caller has given up could undo their next one. A hold undoes nothing, and expires.
    package var canBeWithdrawn: Bool { endpoint != .hold && endpoint.method != .get }

    /// The call that this request is an attempt of. Nil for reads and holds, and for requests
    /// without `Holdfast-Call`.
    ///
    /// The id also covers the request and its API key. So a caller who reuses a `Holdfast-Call` by
    /// mistake, or learns somebody else's, doesn't get the answer to another request. Entries name
    /// calls by these ids, so every version must compute the same ones.
    package func callID(body: [UInt8]) -> CallID? {
        guard canBeWithdrawn, let id = head.fields.first("holdfast-call"), !id.isEmpty else {
            return nil
        }
        var hash = StableHash(seed: 0)
        endpoint.method.name.withUTF8Buffer { hash.combine(UnsafeRawBufferPointer($0)) }
        id.withUnsafeBytes { hash.combine($0) }
        let high = hash.value
        head.pathAndQuery.withUnsafeBytes { hash.combine($0) }
        // The last 64 bytes identify the caller: API keys are shorter, and a token ends with its
        // signature.
        head.fields.first("authorization")?.suffix(64).withUnsafeBytes { hash.combine($0) }
        // For a change to a hold, the idempotency key is left out, because a proxy makes up a new
        // one for each request that has none.
        if endpoint != .amendHold {
            head.fields.first("idempotency-key")?.withUnsafeBytes { hash.combine($0) }
        }
        head.fields.first("if-match")?.withUnsafeBytes { hash.combine($0) }
        hash.combine(body)
        return CallID(high: high, low: hash.value)
    }

    /// The answer to an attempt whose caller has closed the connection.
    package var withdrawnResponse: HTTPResponse {
        problemResponse(
            Problem(.requestTimeout, "Nothing was done. Closing the connection withdraws a write."))
    }
}
