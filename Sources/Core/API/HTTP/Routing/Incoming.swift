package import HTTPProtocol
package import Inventory
package import NodeCore
package import Primitives

/// One request: its endpoint, its caller, and the form of its answer. It is kept while the core
/// works on the request, because rendering the answer needs it.
package struct Incoming: Sendable {
    /// The data from the head. A class, so that a request is cheap to copy.
    private final class Call: Sendable {
        let route: Route
        let head: RequestHead
        let requestID: RequestTag
        let credential: Credential
        /// Something that only the answer may show.
        let secret: String?
        let parameter: SharedText
        let sharing: OriginSharing?
        let notes: BodyNotes
        /// Only the request's handler changes this, and never while another thread has the request.
        @exclusivity(unchecked) nonisolated(unsafe) var timing = RequestTiming()

        init(
            _ route: Route, _ head: RequestHead, _ requestID: RequestTag, _ credential: Credential,
            _ parameter: SharedText, _ sharing: OriginSharing?, secret: String? = nil,
            notes: BodyNotes = BodyNotes()
        ) {
            self.route = route
            self.head = head
            self.requestID = requestID
            self.credential = credential
            self.secret = secret
            self.parameter = parameter
            self.sharing = sharing
            self.notes = notes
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
    // Every request uses these three, so they don't copy the timing.
    package var arrivedAt: MonotonicTime { call.timing.arrivedAt }
    package func arrive(at time: MonotonicTime) { call.timing.begin(at: time) }
    package func enter(_ phase: RequestTiming.Phase, at time: MonotonicTime) {
        call.timing.enter(phase, at: time)
    }
    package var caller: Caller { call.credential.caller }
    var role: KeyRole? { call.credential.role }
    var buyer: Buyer? { call.credential.buyer }
    /// The caller, if the cluster has issued their key, or their token is restricted.
    package var issued: Requester? { call.credential.issued }
    package var organization: String? { issued?.organization }
    /// Whether the request must be admitted again once the core has answered.
    package var hasUnconfirmedKey: Bool { call.credential.isUnconfirmed }
    var secret: String? { call.secret }
    /// Whether the caller takes money itself, or has a role that includes this.
    var isBySeller: Bool { role?.permits(.seller) ?? false }
    /// Whether the caller may give one user's seats to another.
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
    /// Whether a list of events has to compare their names.
    package internal(set) var isSearch = false
    var wantsOrderHistory = false
    /// How long a reader of the feed waits for the next change. Set by decoding.
    package internal(set) var changesWait = Milliseconds.zero

    init(
        route: Route, head: RequestHead, requestID: RequestTag, credential: Credential,
        parameter: SharedText, sharing: OriginSharing? = nil
    ) {
        call = Call(route, head, requestID, credential, parameter, sharing)
    }

    /// Keeps a secret for the answer, so that the core never sees it.
    mutating func keep(secret: String) { replaceCall(secret: secret, notes: notes) }

    var notes: BodyNotes {
        get { call.notes }
        set { replaceCall(secret: secret, notes: newValue) }
    }

    private mutating func replaceCall(secret: String?, notes: BodyNotes) {
        let timing = call.timing
        call = Call(
            route, head, requestID, call.credential, call.parameter, call.sharing, secret: secret,
            notes: notes)
        call.timing = timing
    }

    private func addFirstHeaders(to headers: inout HeaderBlock) {
        requestID.addHeader(to: &headers)
        addCommonHeaders(to: &headers)
    }

    private func addCommonHeaders(to headers: inout HeaderBlock) {
        call.sharing?.addSharingHeaders(to: &headers)
        if !call.notes.ignored.isEmpty { headers.add("Holdfast-Warning", notes.ignored.warning) }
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

    /// The same in the storage of an earlier response.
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
