import HTTPProtocol

// A call as OpenAPI's "Operation Object".

extension Route {
    func operation(_ configuration: APIConfiguration) -> JSONValue {
        var members: [(String, JSONValue)] = [
            ("operationId", .string("\(endpoint)")), ("tags", .array([.string(tag)])),
            ("summary", .string(summary)), ("description", .string(roles(configuration))),
        ]
        if !parameters.isEmpty {
            members.append(("parameters", .array(parameters)))
        }
        if let body = requestBody { members.append(("requestBody", body)) }
        members.append(("responses", .object(responses(configuration))))
        members.append(("security", .array(security(configuration))))
        return .members(members)
    }

    // MARK: who may call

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
            if case .signed = body { "payments" } else { limit == nil ? "monitoring" : "buyers" }
        }
    }

    private func roles(_ configuration: APIConfiguration) -> String {
        guard configuration.needsKey(for: self) else { return "No key required." }
        let roles = KeyRole.allCases.filter(isOpen).map(\.rawValue)
        return "Requires a key with role \(roles.joined(separator: ", "))."
    }

    private func security(_ configuration: APIConfiguration) -> [JSONValue] {
        let key: JSONValue = .members([("key", .array([]))])
        if configuration.needsKey(for: self) { return [key] }
        // If buyers need no key, it is optional, because a seller's key still allows more.
        return access == .buyer || endpoint == .listProblems ? [.object([]), key] : []
    }

    // MARK: the request

    private var parameters: [JSONValue] {
        let variables = "\(path)".split(separator: "/").filter { $0.hasPrefix("{") }
        let inPath = zip(variables, segments).map { variable, schema in
            JSONValue.parameter(
                "path", String(variable.dropFirst().dropLast()), schema, isRequired: true)
        }
        let tag = [DescribedParameter("If-None-Match", .word)]
        return inPath
            + (isRead ? query : []).map {
                .parameter("query", "\($0.name)", $0.schema, isRequired: $0.isRequired)
            }
            + (headers + (savesBytes ? tag : []) + (request == nil ? [] : [.prefer])).map {
                .parameter("header", "\($0.name)", $0.schema, isRequired: $0.isRequired)
            }
    }

    private var requestBody: JSONValue? {
        guard takesBody else { return nil }
        guard let request else {
            // Signed bytes with any content.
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

    private func responses(_ configuration: APIConfiguration) -> [JSONValue.Member] {
        var responses = answers.map { answer in
            JSONValue.Member("\(answer.status.rawValue)", answer.value(of: self))
        }
        if savesBytes { responses.append(Self.bare(.notModified, "Your copy is up to date.")) }
        if isForLeader {
            responses.append(Self.bare(.temporaryRedirect, "Repeat the request at the leader."))
        }
        let problems = problems(configuration)
        for status in HTTPStatus.allCases {
            let codes = problems.filter { $0.status == status }.map(\.code)
            guard !codes.isEmpty else { continue }
            responses.append(JSONValue.Member("\(status.rawValue)", Self.problem(status, codes)))
        }
        return responses
    }

    /// Whether the answer is 304 if the client already has it.
    private var savesBytes: Bool { method == .get && traits.contains(.tagged) }

    /// Every possible refusal. For each status, a code occurs only once.
    func problems(_ configuration: APIConfiguration) -> [(status: HTTPStatus, code: ProblemCode)] {
        var codes: [ProblemCode] = [.malformedRequest, .targetTooLong]
        if takesBody || !parameters.isEmpty { codes.append(.invalidField) }
        if configuration.needsKey(for: self) || access == .buyer {
            codes.append(.unauthenticated)
        }
        if configuration.needsKey(for: self) { codes.append(.forbidden) }
        if "\(path)".contains("{"), !traits.contains(.anyName) { codes.append(.notFound) }
        if configuration.groupCount > 1 { codes.append(.wrongGroup) }
        if takesBody { codes += [.contentTooLarge, .unsupportedMediaType] }
        if limit != nil { codes.append(.rateLimited) }
        if isRead { codes += [.noLeader, .notReady, .overloaded] }
        if method != .get {
            codes += [.noLeader, .notReady, .overloaded, .storageFull, .outcomeUnknown]
        }
        if isRead && traits.contains(.long) || method != .get { codes.append(.memoryFull) }
        if isScheduled, !isRead { codes.append(.overloaded) }
        codes += refusals.filter { !codes.contains($0) }
        var problems = codes.map { (status: $0.status, code: $0) }
        if request != nil { problems.append((.unprocessableContent, .invalidField)) }
        return problems
    }

    private static func bare(_ status: HTTPStatus, _ text: String) -> JSONValue.Member {
        JSONValue.Member("\(status.rawValue)", .members([("description", .string(text))]))
    }

    private static func problem(_ status: HTTPStatus, _ codes: [ProblemCode]) -> JSONValue {
        let names = codes.map { "`\($0.rawValue)`" }.joined(separator: ", ")
        let waits = [.tooManyRequests, .serviceUnavailable].contains(status)
        return .members([
            ("description", .string(names)), ("headers", .headers(waits ? ["Retry-After"] : [])),
            (
                "content",
                .members([
                    (
                        "application/problem+json",
                        .members([("schema", Schema.named(.problem).value)])
                    )
                ])
            ),
        ])
    }
}

extension DescribedAnswer {
    fileprivate func value(of route: Route) -> JSONValue {
        var members: [(String, JSONValue)] = [("description", .string("\(status.reason)"))]
        members.append(("headers", .headers(headers(of: route))))
        if !contents.isEmpty {
            let forms = contents.map {
                JSONValue.Member($0.type, .members([("schema", $0.schema.value)]))
            }
            members.append(("content", .object(forms)))
        }
        return .members(members)
    }

    private func headers(of route: Route) -> [String] {
        var names: [String] = []
        if [.created, .accepted].contains(status) { names.append("Location") }
        if route.traits.contains(.tagged) { names.append("ETag") }
        if status == .accepted { names.append("Retry-After") }
        if route.isRead { names.append("Holdfast-Staleness-Ms") }
        if route.method != .get, route.limit != nil, !contents.isEmpty {
            names.append("Idempotent-Replayed")
        }
        if route.request != nil { names.append("Holdfast-Warning") }
        return names
    }
}

extension JSONValue {
    fileprivate static func parameter(
        _ place: String, _ name: String, _ schema: Schema, isRequired: Bool
    ) -> JSONValue {
        .members([
            ("name", .string(name)), ("in", .string(place)), ("required", .boolean(isRequired)),
            ("schema", schema.value),
        ])
    }

    fileprivate static func headers(_ names: [String]) -> JSONValue {
        .object(names.map { Member($0, .members([("schema", Schema.word.value)])) })
    }

    /// The "Media Type Object" of a JSON body.
    fileprivate static func json(_ schema: Schema, examples: [Member] = []) -> JSONValue {
        var media: [(String, JSONValue)] = [("schema", schema.value)]
        if !examples.isEmpty { media.append(("examples", .object(examples))) }
        return .members([("application/json", .members(media))])
    }
}
