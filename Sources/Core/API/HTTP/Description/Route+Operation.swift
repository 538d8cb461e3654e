import HTTPProtocol

// Describes a `Route` as an "Operation Object" of OpenAPI, for `/openapi.json`: who may call it,
// its parameters and body, and all its possible responses.

extension Route {
    func operation(_ configuration: APIConfiguration, _ texts: Descriptions) -> JSONValue {
        let about = [texts["\(endpoint)"], roles(configuration)].compactMap { $0 }
        var members: [(String, JSONValue)] = [
            ("operationId", .string("\(endpoint)")), ("tags", .array([.string(tag)])),
            ("summary", .string(summary)),
            ("description", .string(about.joined(separator: "\n\n"))),
        ]
        let parameters = parameters + sharedParameters(configuration)
        members.append(("parameters", .array(parameters.map { describe($0, texts) })))
        if let body = requestBody {
            let text = texts[request?.name ?? "\(endpoint).body"]
            members.append(("requestBody", body.described(as: text)))
        }
        members.append(("responses", .object(responses(configuration, texts))))
        members.append(("security", .array(security(configuration))))
        return .members(members)
    }

    // MARK: who may call

    /// In the order in which viewers list them.
    static let tags = [
        "buyers", "sellers", "organizers", "door", "administrators", "operators", "monitoring",
        "payments", "webhooks",
    ]

    /// Clients generated from the description group calls by tag.
    private var tag: String {
        switch access {
        case .buyer, .keyedBuyer: "buyers"
        case .seller: "sellers"
        case .organizer, .organizerOrOperator: "organizers"
        case .door: "door"
        case .admin: "administrators"
        case .operator: "operators"
        case .monitoring, .sellerOrOperator: "monitoring"
        case .open:
            // Among routes without a key, only providers' webhooks are signed, and only buyers'
            // calls have a rate limit.
            if case .signed = body { "payments" } else { limit == nil ? "monitoring" : "buyers" }
        }
    }

    private func roles(_ configuration: APIConfiguration) -> String {
        guard configuration.needsKey(for: self) else { return "No key required." }
        let roles = KeyRole.allCases.filter(isOpen).map { "`\($0.rawValue)`" }
        return "Requires a key with one of these roles: \(roles.joined(separator: ", "))."
    }

    private func security(_ configuration: APIConfiguration) -> [JSONValue] {
        let key: JSONValue = .members([("key", .array([]))])
        if configuration.needsKey(for: self) { return [key] }
        // Some routes need no key, but allow more with one: a buyer's route with a seller's key,
        // and `GET /health`. In OpenAPI, an empty object is the alternative of sending no key.
        return access == .buyer || endpoint == .listProblems ? [.object([]), key] : []
    }

    // MARK: the request

    private var parameters: [JSONValue] {
        let variables = "\(path)".split(separator: "/").filter { $0.hasPrefix("{") }
        let inPath = zip(variables, segments).map { variable, schema in
            JSONValue.parameter(
                "path", String(variable.dropFirst().dropLast()), schema, isRequired: true)
        }
        let tag = [DescribedParameter("If-None-Match", .string)]
        return inPath
            + query.map {
                .parameter("query", "\($0.name)", $0.schema, isRequired: $0.isRequired)
            }
            + (headers + (supportsNotModified ? tag : []) + (request == nil ? [] : [.prefer])).map {
                .parameter("header", "\($0.name)", $0.schema, isRequired: $0.isRequired)
            }
    }

    /// The parameters that a route reads without declaring them. Add new ones at the end, because
    /// generated clients take their arguments in this order.
    private func sharedParameters(_ configuration: APIConfiguration) -> [JSONValue] {
        var names = endpoint == .setDrawing ? ["If-None-Match"] : []
        if method != .get { names.append("Holdfast-Call") }
        let headers = (names + ["X-Request-Id"]).map {
            JSONValue.parameter("header", $0, .string, isRequired: false)
        }
        guard configuration.groupCount > 1, !hasID else { return headers }
        let isRequired = endpoint == .erasePersonalData
        return headers + [.parameter("query", "group", .count, isRequired: isRequired)]
    }

    /// Adds the parameter's description: the route's own text, or else a shared one. The shared
    /// text of a path variable is found under the path up to it, such as `/events/{id}`, because
    /// `id` alone has many meanings.
    private func describe(_ parameter: JSONValue, _ texts: Descriptions) -> JSONValue {
        let name = parameter["name"]?.text ?? ""
        let segments = "\(path)".split(separator: "/")
        let shared = segments.firstIndex(of: "{\(name)}").map {
            "/" + segments[...$0].joined(separator: "/")
        }
        return parameter.described(
            as: texts["\(endpoint).\(name)"] ?? texts["parameters.\(shared ?? name)"])
    }

    private var requestBody: JSONValue? {
        guard takesBody else { return nil }
        guard let request else {
            // A webhook's body is signed as a whole, and may be any object.
            return .members([("required", .boolean(true)), ("content", .json(Schema("object")))])
        }
        let examples = request.examples.map { example in
            let value = try? JSONValue(parsing: Array(example.body.utf8))
            return JSONValue.Member(example.name, .members([("value", value ?? .null)]))
        }
        return .members([
            ("required", .boolean(isJSON)),
            ("content", .json(.named(request), examples: examples)),
        ])
    }

    // MARK: the answer

    private func responses(
        _ configuration: APIConfiguration, _ texts: Descriptions
    ) -> [JSONValue.Member] {
        var responses = answers.map { response($0, texts["\(endpoint).\($0.status.rawValue)"]) }
        if supportsNotModified {
            responses.append(response(.bare(.notModified), texts["responses.304"]))
        }
        if isForLeader {
            responses.append(response(.bare(.temporaryRedirect), texts["responses.307"]))
        }
        let problems = problems(configuration)
        for status in HTTPStatus.allCases {
            let codes = problems.filter { $0.status == status }.map(\.code)
            guard !codes.isEmpty else { continue }
            let list = codes.map { "- `\($0.rawValue)`: \(texts["problems.\($0.rawValue)"] ?? "")" }
            let answer = DescribedAnswer.bare(status)
                .or("application/problem+json", .named(.problem))
            responses.append(response(answer, list.joined(separator: "\n")))
        }
        return responses
    }

    /// Whether the route answers 304 if the client already has the current body.
    private var supportsNotModified: Bool { method == .get && traits.contains(.hasETag) }

    /// Every error that the route can answer with. For each status, a code occurs only once.
    func problems(_ configuration: APIConfiguration) -> [(status: HTTPStatus, code: ProblemCode)] {
        var codes: [ProblemCode] = [.malformedRequest, .targetTooLong]
        if access != .open || takesBody || !parameters.isEmpty { codes.append(.invalidField) }
        if configuration.needsKey(for: self) || access == .buyer {
            codes.append(.unauthenticated)
        }
        if configuration.needsKey(for: self) { codes.append(.forbidden) }
        if "\(path)".contains("{"), !traits.contains(.anyPathValue) { codes.append(.notFound) }
        if configuration.groupCount > 1 { codes.append(.wrongGroup) }
        if takesBody { codes += [.contentTooLarge, .unsupportedMediaType] }
        if limit != nil { codes.append(.rateLimited) }
        if isRead { codes += [.noLeader, .notReady, .overloaded] }
        if method != .get {
            codes += [.noLeader, .notReady, .overloaded, .storageFull, .outcomeUnknown]
        }
        if isRead && traits.contains(.largeResponse) || method != .get { codes.append(.memoryFull) }
        // A slow request waits for its turn on a thread, and is rejected if too many wait.
        if isScheduled, !isRead { codes.append(.overloaded) }
        codes += refusals.filter { !codes.contains($0) }
        var problems = codes.map { (status: $0.status, code: $0) }
        // A JSON body may have a value that is out of range, which gets 422 instead of 400. So may
        // a query, if its route says so.
        if request != nil || refusals.contains(.invalidField) {
            problems.append((.unprocessableContent, .invalidField))
        }
        return problems
    }

    /// The "Response Object" under its status.
    private func response(_ answer: DescribedAnswer, _ text: String?) -> JSONValue.Member {
        let headers = (headers(of: answer) + sharedHeaders).map {
            ($0, JSONValue.members([("$ref", .string("#/components/headers/\($0)"))]))
        }
        var members: [(String, JSONValue)] = [("headers", .members(headers))]
        let forms = answer.contents.map {
            ($0.type, JSONValue.members([("schema", $0.schema.value)]))
        }
        if !forms.isEmpty { members.append(("content", .members(forms))) }
        return JSONValue.Member("\(answer.status.rawValue)", .members(members).described(as: text))
    }

    /// The headers that an answer of any status may have.
    private var sharedHeaders: [String] {
        var names = ["Request-Id", "Holdfast-Warning"]
        if isRead || endpoint == .backup { names.append("Holdfast-Staleness-Ms") }
        if method != .get { names.append("Holdfast-Lost-Attempt") }
        return names
    }

    private func headers(of answer: DescribedAnswer) -> [String] {
        switch answer.status {
        case .temporaryRedirect: ["Location", "Holdfast-Leader"]
        case .unauthorized: ["WWW-Authenticate"]
        case .conflict, .serviceUnavailable: ["Retry-After"]
        case .tooManyRequests: ["Retry-After", "RateLimit", "RateLimit-Policy"]
        default: answer.status.rawValue < 400 ? headers(ofSuccess: answer) : []
        }
    }

    private func headers(ofSuccess answer: DescribedAnswer) -> [String] {
        var names: [String] =
            switch endpoint {
            case .readEvent, .readSeatMap, .readSeatHistory, .readHold, .readOrder:
                ["Holdfast-Revision"]
            case .backup: ["Content-Disposition", "Holdfast-Committed-Index"]
            case .readLog: ["Holdfast-Clock-Ms"]
            default: []
            }
        // These two have no `Location`, because what they create can't be read again.
        let hasLocation = endpoint != .beginSession && endpoint != .resendTickets
        if [.created, .accepted, .seeOther].contains(answer.status), hasLocation {
            names.append("Location")
        }
        if traits.contains(.hasETag) { names.append("ETag") }
        if answer.status == .accepted, endpoint == .purchase { names.append("Retry-After") }
        if method != .get, limit != nil, !answer.contents.isEmpty {
            names.append("Idempotent-Replayed")
        }
        return names
    }
}

extension JSONValue {
    static func parameter(
        _ location: String, _ name: String, _ schema: Schema, isRequired: Bool
    ) -> JSONValue {
        .members([
            ("name", .string(name)), ("in", .string(location)), ("required", .boolean(isRequired)),
            ("schema", schema.value),
        ])
    }

    /// The "Media Type Object" of a JSON body.
    static func json(_ schema: Schema, examples: [Member] = []) -> JSONValue {
        var media: [(String, JSONValue)] = [("schema", schema.value)]
        if !examples.isEmpty { media.append(("examples", .object(examples))) }
        return .members([("application/json", .members(media))])
    }
}
