import HTTPProtocol
import PaymentProviders
import Primitives

/// The parameters of a call to our test double of Stripe, validated before it begins. A rejection
/// at this stage isn't stored, even if the request has an idempotency key.
struct StripeParameters: Hashable, Sendable {
    private let tree: JSONValue
    let version: StripeVersion

    init(of request: WebRequest, _ endpoint: StripeEndpoint) throws(StripeProblem) {
        version = StripeVersion(request.headers["stripe-version"])
        do throws(FormError) {
            tree = try FormTree(request.method == "POST" ? request.body[...] : request.query).value
        } catch {
            throw .invalidParameter(
                error.parameter, "The parameter \(error.parameter) \(error.reason).")
        }
        guard case .object(let members) = tree else { return }
        let rules = endpoint.parameters
        for member in members {
            let name = try version.nameInRules(of: member.key)
            guard let rule = rules.first(where: { $0.names.contains(name) }) else {
                throw .unknownParameter(member.key)
            }
            try Self.check(member, rule.kind)
            if rule.kind == .other, let type = StripeType(of: member.key, in: endpoint),
                let mistake = type.mistake(in: member.value, named: member.key)
            {
                throw mistake
            }
        }
        for name in endpoint.requiredParameters where tree[name] == nil {
            throw .missingParameter(name)
        }
    }

    private static func check(
        _ member: JSONValue.Member, _ kind: StripeParameterKind
    ) throws(StripeProblem) {
        let text = member.value.text
        let name = member.key
        switch kind {
        case .other: return
        case .integer:
            if text.flatMap({ Int64($0) }) != nil { return }
            throw StripeProblem(
                code: "parameter_invalid_integer", parameter: name, "\(name) must be an integer.")
        case .boolean:
            if text == "true" || text == "false" { return }
            throw .invalidParameter(name, "\(name) must be true or false.")
        case .choice(let choices):
            if let text, choices.contains(text) { return }
            throw .invalidParameter(
                name, "\(name) must be one of \(choices.joined(separator: ", ")).")
        case .text:
            guard let text else { throw .invalidParameter(name, "\(name) must be a text.") }
            guard name != "description" || text.count <= 1_000 else {
                throw .invalidParameter(name, "description has up to 1,000 characters.")
            }
            if !text.isEmpty { return }
            throw StripeProblem(
                code: "parameter_invalid_empty", parameter: name, "\(name) must not be empty.")
        }
    }

    subscript(name: String) -> JSONValue? { tree[name] }

    func text(_ name: String) -> String? { tree[name]?.text }

    func integer(_ name: String) -> Int64? { text(name).flatMap { Int64($0) } }

    /// Nil if the parameter is absent.
    func flag(_ name: String) -> Bool? { text(name).map { $0 == "true" } }

    /// The members of `metadata`, in order.
    /// - Parameter parent: the parameter that contains it, unless it is a parameter itself.
    func metadata(in parent: String? = nil) throws(StripeProblem) -> [Metadatum] {
        let owner = if let parent { tree[parent] } else { Optional(tree) }
        guard let value = owner?["metadata"], value != .string("") else { return [] }
        guard case .object(let members) = value, members.count <= 50 else {
            throw .invalidParameter("metadata", "metadata must be an object with up to 50 members.")
        }
        return try members.map { member throws(StripeProblem) in
            guard let text = member.value.text, text.count <= 500, member.key.count <= 40 else {
                throw .invalidParameter(
                    "metadata[\(member.key)]",
                    "metadata has keys of up to 40 characters and texts of up to 500.")
            }
            return Metadatum(key: member.key, value: text)
        }
    }

    /// Equal for equal parameters, regardless of their order.
    var fingerprint: String { Self.sorted(tree) }

    private static func sorted(_ value: JSONValue) -> String {
        if let elements = value.formElements {
            return "[\(elements.map(sorted).joined(separator: ","))]"
        }
        switch value {
        case .object(let members):
            let parts = members.sorted { $0.key < $1.key }.map {
                "\($0.key.debugDescription):\(sorted($0.value))"
            }
            return "{\(parts.joined(separator: ","))}"
        case .string(let text): return text.debugDescription
        case .array, .integer, .number, .boolean, .null: return "\(value)"
        }
    }
}

/// The API version that a request asks for with the header `Stripe-Version`.
enum StripeVersion: Hashable, Sendable {
    /// No header, as from `curl`. The stand-in then plays an older account, which is on `dahlia`.
    case unnamed
    /// The version of Holdfast's own adapter, and of `StripeParameterRules.swift`.
    case dahlia
    /// The version of Stripe's library, which the example shop uses.
    case endive

    /// A version's name begins with its date, so names are in order.
    init(_ header: String?) {
        self = header.map { $0 < "2026-09-30" ? .dahlia : .endive } ?? .unnamed
    }

    var name: String { self == .endive ? StripeLibrary.version : "2026-05-27.dahlia" }

    /// The parameter that limits the payment methods (docs.stripe.com/changelog/endive).
    var methodTypes: String {
        self == .endive ? "allowed_payment_method_types" : "payment_method_types"
    }

    /// The name that `dahlia` has for a parameter of this version.
    func nameInRules(of parameter: String) throws(StripeProblem) -> String {
        if parameter == methodTypes { return Self.dahlia.methodTypes }
        guard parameter == Self.dahlia.methodTypes else { return parameter }
        throw StripeProblem(
            code: "payment_method_types_no_longer_supported", parameter: parameter,
            "This version has \(methodTypes) instead of \(parameter).")
    }
}

/// A key and a value that the shop attaches to an object.
struct Metadatum: Hashable, Sendable {
    let key: String
    let value: String
}

/// A request that Stripe has begun to execute.
struct StripeCall: Sendable {
    let endpoint: StripeEndpoint
    let parameters: StripeParameters
    let time: WallTime
    let isWrite: Bool
    /// Its idempotency key.
    let key: String?
    /// The request's id. It doesn't come from the account's id sequence, because read-only requests
    /// aren't replayed.
    let id: String
    /// Equal for equivalent requests, regardless of how they were encoded.
    let fingerprint: String
    /// The host that the request was sent to, for links to the stand-in's pages.
    let host: String

    init(
        _ request: WebRequest, _ endpoint: StripeEndpoint, _ parameters: StripeParameters,
        at now: WallTime
    ) {
        self.endpoint = endpoint
        self.parameters = parameters
        time = now
        isWrite = request.method == "POST"
        key = request.headers["idempotency-key"]
        fingerprint = "\(request.path) \(parameters.fingerprint)"
        id = IDMaker.id("req", length: 14, from: "\(now.rawValue) \(key ?? "") \(fingerprint)")
        host = request.headers["host"] ?? "localhost"
    }

    /// Whether the response should contain this object instead of its id.
    func expands(_ name: String) -> Bool {
        parameters["expand"]?.formElements?.contains(.string(name)) ?? false
    }

    var cause: StripeEvent.Cause { StripeEvent.Cause(request: id, key: key) }
}
