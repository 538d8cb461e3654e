import HTTPProtocol
import Inventory

/// One route of the HTTP API: its method and path, who may call it, and how its request is decoded.
/// Each route is declared once, in a `RouteGroup`. The router, the checks of keys, rate limits,
/// metric labels and `/openapi.json` all use that declaration.
final class Route: Sendable {
    let endpoint: Endpoint
    let method: HTTPMethod
    let path: StaticString
    let access: Access
    let grants: Grants
    /// The class whose limits apply.
    let limit: CallClass?
    let traits: Traits
    /// Whether the path's first variable is an id. An id names the cluster (group) that owns it.
    let hasID: Bool
    /// A description in one line.
    let summary: String
    let body: Body
    /// The path's variable segments.
    let segments: [Schema]
    let query: [DescribedParameter]
    /// The names that a query may have.
    let queryNames: [StaticString]
    let headers: [DescribedParameter]
    /// The answers if the request succeeds.
    let answers: [DescribedAnswer]
    /// Codes of refusals, besides those that follow from its access, its body and its path.
    let refusals: [ProblemCode]
    /// Decides the next step for a request whose body has arrived.
    let decide: Decide

    /// - Parameter random: returns 128 bits that nobody can guess, different in each call.
    typealias Decide =
        @Sendable (
            _ request: inout Request, _ random: () -> UInt128
        ) throws(Problem) -> Decision

    /// Properties that only some routes have.
    struct Traits: OptionSet {
        let rawValue: UInt16

        /// Reads the replicated state, which may be stale.
        static let read = Traits(rawValue: 1)
        /// Answers may have megabytes.
        static let largeResponse = Traits(rawValue: 2)
        /// Answers have an `ETag`, so that `If-None-Match` can save a read's bytes.
        static let hasETag = Traits(rawValue: 4)
        /// A write that every node handles itself or forwards. Clients are never redirected.
        static let anyNode = Traits(rawValue: 8)
        /// The path's variable is a free name, such as a user's id, so no value of it gives 404.
        static let anyPathValue = Traits(rawValue: 16)
        /// Web pages of the configured origins may call it, as they may call all routes for buyers.
        static let forBuyersPages = Traits(rawValue: 32)
        /// The operator's web page calls it on every node, so the other nodes' origins are allowed.
        static let forOperatorsPage = Traits(rawValue: 64)
    }

    /// How a request's body is read.
    enum Body: Sendable {
        case absent
        case json(NamedSchema)
        /// JSON, or no body.
        case optionalJSON(NamedSchema)
        /// The exact bytes, because they are signed.
        case signed
    }

    init(
        _ endpoint: Endpoint, _ method: HTTPMethod, _ path: StaticString,
        _ segments: [Schema] = [.id(EventID.self)], for access: Access, also grants: Grants = [],
        limit: CallClass? = nil, _ summary: String, _ traits: Traits = [],
        query: [DescribedParameter] = [], headers: [DescribedParameter] = [],
        body: Body = .absent, answers: [DescribedAnswer], refusals: [ProblemCode] = [],
        decide: @escaping Decide
    ) {
        self.endpoint = endpoint
        self.method = method
        self.path = path
        self.segments = segments
        self.access = access
        self.grants = grants
        self.limit = limit ?? access.usualLimit
        self.traits = traits
        hasID =
            "\(path)".split(separator: "/").dropFirst().first == "{id}"
            && !traits.contains(.anyPathValue)
        self.summary = summary
        self.query = query + (traits.contains(.read) ? [.consistency] : [])
        // `GET /changes` also takes `cursor` for `after`, because all other lists use that name.
        queryNames = self.query.map(\.name) + (endpoint == .listChanges ? ["cursor"] : [])
        self.headers = headers
        self.body = body
        self.answers = answers
        self.refusals = refusals
        self.decide = decide
    }
}

extension Route {
    var isRead: Bool { traits.contains(.read) }

    /// Whether the call only reads, but may keep a thread busy for milliseconds. The server runs
    /// such calls in turns between other work.
    var isScheduled: Bool {
        traits.contains(.largeResponse) && method == .get
            && (isRead || limit != nil || access == .monitoring)
    }

    /// Whether the response is a list that is built anew for each request, not a cached document. A
    /// thread works on fewer such requests at once (`Endpoint.readsAtOnceMax`).
    var isList: Bool {
        // Routes for buyers and the public serve cached documents, unless they have pages.
        (access != .buyer && access != .open) || query.contains { "\($0.name)" == "limit" }
    }

    /// Whether a node that isn't the leader may redirect the client.
    var isForLeader: Bool { method != .get && !traits.contains(.anyNode) }

    /// Whether the answer to a successful call has a field with this name.
    func showsField(_ name: String) -> Bool { answers.contains { $0.fields?[name] != nil } }

    var isJSON: Bool { if case .json = body { true } else { false } }

    var takesBody: Bool { if case .absent = body { false } else { true } }

    /// The body's schema. Nil if the route takes no body, or if only its signature is checked.
    var request: NamedSchema? {
        switch body {
        case .json(let name), .optionalJSON(let name): name
        case .absent, .signed: nil
        }
    }
}

extension Access {
    /// Nil for calls without limits, which are those for the cluster and the payment program.
    fileprivate var usualLimit: CallClass? {
        switch self {
        case .buyer, .keyedBuyer: .reads
        case .seller, .organizer, .organizerOrOperator, .admin: .backOffice
        case .door: .door
        case .open, .monitoring, .operator, .sellerOrOperator: nil
        }
    }
}
