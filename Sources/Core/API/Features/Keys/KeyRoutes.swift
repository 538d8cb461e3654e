import HTTPProtocol
import Inventory
import NodeCore
import Primitives

extension RouteGroup {
    /// Routes that issue, list and revoke API keys.
    static let keys = RouteGroup(
        routes: [
            Route(
                .issueKey, .post, "/keys", for: .admin, "Create an API key", body: .json(.newKey),
                answers: [.json(.created, .key)], refusals: [.limitExceeded, .notFound]
            ) { request, random throws(Problem) in
                let text = KnownKeys.newKey(random: random)
                let key = try request.body(KeyBody()).command(text, for: request)
                // The cluster stores only the key's digest, so keep its text for the response.
                request.incoming.keep(secret: text)
                return .write(.keys(.issue(key)))
            },
            Route(
                .listKeys, .get, "/keys", for: .admin, "List API keys", [.read, .largeResponse],
                query: [.limit(QueryParameters.pageSizes), .cursor],
                answers: [.json(.ok, .keyPage)]
            ) { request, _ throws(Problem) in
                let query = try request.query()
                let page = KeyRead.list(
                    after: try query.cursor { CursorFormat.keys.timeAndID($0) },
                    limit: try query.limit(QueryParameters.pageSizes) ?? 1_000)
                return try request.read(.feature(.keys(page)), query, byDefault: .linearizable)
            },
            Route(
                .revokeKey, .delete, "/keys/{id}", [.id(KeyID.self)], for: .admin,
                "Revoke an API key", answers: [.empty]
            ) { request, _ throws(Problem) in
                guard var key = KeyID(request.incoming.parameter),
                    key.group == request.configuration.group
                else {
                    throw KeyRefusal.notFound.problem
                }
                // Several clusters (groups) may share an address. A key's public id names its
                // group, but its stored id always has `GroupID.first`. `shown` below converts the
                // other way.
                key.group = .first
                return .write(.keys(.revoke(RevokeKey(key: key))))
            },
        ],
        documents: [.newKey, .key, .keyPage],
        problem: { refusal, _ in
            guard case .feature(.keys(let refusal)) = refusal else { return nil }
            return refusal.problem
        },
        response: { answer, rendering in
            switch answer {
            case .outcome(.feature(.key(let key))): return rendering.issued(key)
            case .feature(.keys(let keys, let hasMore)):
                let last = hasMore ? keys.last?.position : nil
                let next = last.map { CursorFormat.keys.text($0.time, $0.id) }
                return rendering.uncached(.keyPage, (keys.map { rendering.shown($0) }, next))
            default: return nil
            }
        })
}

extension CursorFormat {
    fileprivate static let keys = CursorFormat(number: 10)
}

/// `POST /keys`
private struct KeyBody: RequestBody {
    private var name = ""
    private var role = KeyRole.buyer
    private var organization: String?
    private var expiresAt: WallTime?
    private var event: String?

    mutating func visitFields(_ fields: inout BodyReader) {
        let roles = KeyRole.allCases.map { (name: $0.rawValue, value: $0) }
        fields.required("name", &name, .label)
        fields.required(
            "role", &role,
            .choice(roles, "must be one of \(roles.map(\.name).joined(separator: ", "))"))
        fields.nullable("organization", &organization, .label)
        fields.nullable("expires_at", &expiresAt, .time)
        fields.nullable("event_id", &event, .text(.id(EventID.self)))
    }

    func check() throws(Problem) {
        guard let event else { return }
        guard EventID(event) != nil else { throw .invalid("event_id", "must be an event's id") }
        guard role == .door else { throw .unprocessable("event_id", "is only for the role door") }
    }

    /// Returns the command that stores the key. It has only the digest of the key's `text`.
    func command(_ text: String, for request: Request) throws(Problem) -> IssueKey {
        let ownOrganization = request.incoming.organization
        let key = IssueKey(
            digest: SHA256.digest(Array(text.utf8)), name: name, role: role.rawValue,
            organization: organization ?? ownOrganization, expiresAt: expiresAt,
            issuer: Owner(request.incoming.owner).name, event: event.flatMap { EventID($0) })
        try request.configuration.requireOwnGroup(key.event?.group)
        guard key.isVisible(to: ownOrganization) else {
            throw Problem(.forbidden, field: "organization", "must be your own organization")
        }
        // The roles for the whole cluster are `operator` and `monitoring`. They are the only ones
        // that can neither buy nor admit guests.
        let isClusterRole = !role.permits(.buyer) && role != .door
        guard key.organization == nil || !isClusterRole else {
            throw .unprocessable(
                "role", "is for the whole cluster, so it can't have an organization")
        }
        if let expiresAt, expiresAt <= request.now {
            throw .unprocessable("expires_at", "must be in the future")
        }
        return key
    }
}

extension KeyRefusal {
    var problem: Problem {
        switch self {
        case .invalid:
            Problem(.unauthenticated, "The API key has expired or was revoked.").with(.authenticate)
        case .notFound: Problem(.notFound, "There is no key with this id.")
        case .otherEvent: Problem(.forbidden, "The key or token is for another event.")
        case .tooMany(let inOrganization):
            Problem(
                .limitExceeded,
                (inOrganization
                    ? "An organization can have at most \(Keyring.organizationCountMax) keys."
                    : "A cluster can have at most \(Keyring.countMax) keys.")
                    + " Revoke some first. Expired keys count, too.")
        }
    }
}

// MARK: documents

extension NamedSchema {
    fileprivate static let newKey = NamedSchema(
        "KeyRequest",
        examples: [("till", #"{"name": "till-1", "role": "seller", "organization": "globe"}"#)]
    ) { _ in KeyBody().schema }

    fileprivate static let key = ResponseBody<ShownKey>("Key") { key, fields in
        fields.always("key_id", key?.id)
        fields.always("name", key?.row.content.name)
        fields.always("role", key?.row.content.roleName, as: .oneOf(KeyRole.self))
        fields.nullable("organization", key?.row.content.organization)
        fields.nullable("event_id", key?.row.content.event)
        fields.nullable("expires_at", key?.row.content.expiresAt)
        fields.always("created_at", key?.row.createdAt)
        fields.always("created_by", key?.row.content.issuer)
        fields.when(key?.row.content.isForRepair) { $0.always("repair", true) }
        fields.optional("key", key?.secret)
    }

    fileprivate static let keyPage = key.page("KeyPage")
}

private typealias ShownKey = (id: KeyID, row: KeyRow, secret: String?)

extension Rendering {
    fileprivate func issued(_ row: KeyRow) -> HTTPResponse {
        let key = shown(row, secret: incoming.secret)
        return incoming.json(.created, .key, key) { headers in
            headers.addLocation("/keys/", key.id)
            headers.add("Cache-Control", "no-store")
        }
    }

    /// The key as the API shows it, with an id that names this cluster's group.
    fileprivate func shown(_ row: KeyRow, secret: String? = nil) -> ShownKey {
        (KeyID(group: configuration.group, shard: .system, bits: row.content.id.bits), row, secret)
    }
}
