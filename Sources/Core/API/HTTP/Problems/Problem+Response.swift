import HTTPProtocol
import Inventory
import Primitives

// Renders a `Problem` as an HTTP response with a problem document (RFC 9457), and describes that
// document for `/openapi.json`.

extension NamedSchema {
    /// The schemas of a problem document and its parts.
    static let problems: [NamedSchema] = [problem, fieldError, conflict]

    static let problem = NamedSchema(
        "Problem", BodyWriter.describe { Problem(.notFound, "").visitFields(&$0, "", nil) })

    fileprivate static let fieldError = ResponseBody<Problem.FieldError>("FieldError") {
        error, fields in
        fields.always("field", error?.field)
        fields.always("message", error?.message)
    }

    fileprivate static let conflict = ResponseBody<Problem.Conflict>("Conflict") {
        conflict, fields in
        fields.always("seat_id", conflict?.seat)
        fields.always("state", conflict?.state.apiName, as: .oneOf(["held", "booked", "blocked"]))
    }
}

extension Problem {
    /// Lists the document's fields. This isn't a `ResponseBody`, because that would copy the
    /// problem, and problems are on the hot path: a busy sale rejects most holds.
    fileprivate func visitFields(_ fields: inout BodyWriter, _ request: String, _ instance: String?)
    {
        fields.always("type", ProblemType(code: code))
        fields.always("title", code.title)
        fields.always("status", status.rawValue)
        fields.always("detail", detail)
        fields.optional("instance", instance)
        fields.always("code", code.rawValue, as: .oneOf(ProblemCode.self))
        fields.always("request_id", request)
        // A plain `if` is faster than `fields.optional`, but hides the field from the schema. So
        // `available` is also listed among the members below.
        if let available { fields.always("available", available) }
        fields.optional("reason", reason, as: .oneOf(DeclineCause.self))
        fields.members(
            members,
            as: [
                .optional("seat_id", .string), .optional("admitted_at", .time),
                .optional("gate", .string.orNull), .optional("group", .count),
                .optional("moved_to", .string),
                .optional("amount", .integer()), .optional("currency", .currency),
                .optional("available", .count), .optional("wish_id", .string),
            ])
        fields.when(!errors.isEmpty) { $0.list("errors", errors, .fieldError) }
        fields.when(!conflicts.isEmpty) {
            $0.list("conflicts", conflicts, .conflict)
        }
    }

    /// The answer with the problem document.
    /// - Parameters:
    ///   - requestID: the same as in the `Request-Id` header.
    ///   - instance: the request's path. Nil if the head could not be read.
    func response(_ requestID: RequestTag, instance: String?) -> HTTPResponse {
        var headers = HeaderBlock()
        headers.add("Content-Type", "application/problem+json")
        requestID.addHeader(to: &headers)
        headers.add("Cache-Control", "no-store")
        switch hint {
        case .none: break
        case .retryAfter(let seconds): headers.add("Retry-After", HTTPHeaderValue(seconds))
        case .limited(let limit, let seconds):
            headers.add("Retry-After", HTTPHeaderValue(seconds))
            headers.add("RateLimit", limit.headerValue("r=0;t=\(seconds)"))
            headers.add(
                "RateLimit-Policy",
                limit.headerValue("q=\(limit.quota);w=\(limit.windowSeconds)"))
        case .allow(let methods): headers.add("Allow", HTTPHeaderValue(methods) ?? "")
        case .authenticate: headers.add("WWW-Authenticate", "Bearer")
        case .acceptEncoding: headers.add("Accept-Encoding", "identity")
        case .redirectInEdge: headers.add("X-Accel-Redirect", "@refused")
        }
        var body: [UInt8] = []
        body.reserveCapacity(384)
        BodyWriter.append(to: &body, isForSeller: false) {
            visitFields(&$0, requestID.text, instance)
        }
        return HTTPResponse(status, headers: headers, body: body)
    }
}

extension SeatConflict.State {
    var apiName: String {
        switch self {
        case .held: "held"
        case .booked: "booked"
        case .blocked: "blocked"
        }
    }
}

extension CallLimit {
    /// A name with parameters, as in draft-ietf-httpapi-ratelimit-headers-11.
    fileprivate func headerValue(_ parameters: String) -> HTTPHeaderValue {
        HTTPHeaderValue("\"\(name)\";\(parameters)") ?? ""
    }
}

/// The URI of a problem's type. It needs no escapes.
private struct ProblemType: EncodedValue {
    static var schema: Schema { .string }
    let code: ProblemCode

    func appendJSON(to bytes: inout [UInt8]) {
        bytes.append("\"urn:holdfast:problem:")
        bytes.appendUTF8(of: code.rawValue)
        bytes.append(UInt8(ascii: "\""))
    }
}
