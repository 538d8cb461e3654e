import HTTPProtocol
import Inventory
import Primitives

/// Reads the request fields about a draw's beacon. A draw puts buyers in a random order. A beacon
/// is a public source of random values, such as drand, which nobody can predict, so the organizer
/// can't steer the draw.
///
/// Before buyers join, the organizer names a future round: `"beacon": {"chain": "drand-quicknet",
/// "round": 34800000}`. Once that round is published, another request delivers its `value`.
struct BeaconSettings {
    private var object: BeaconFields?
    /// A `value` that was sent next to `beacon` instead of inside it.
    private var topLevelValue: Digest256?

    /// The chain and round, if the request names them.
    var named: DrawBeacon? { object?.named }
    var value: Digest256? { topLevelValue ?? object?.value }

    mutating func visit(_ fields: inout BodyReader) {
        fields.optional("beacon", &object, .object(BeaconFields(), .beaconSettings))
        fields.optional("value", &topLevelValue, BeaconValueKind())
    }

    /// - Parameter hasDraw: whether the request asks for a draw. Nil if it doesn't say.
    func check(hasDraw: Bool?) throws(Problem) {
        if let inner = object?.value, inner != value {
            throw .unprocessable("value", "differs from beacon.value")
        }
        if hasDraw == false, named != nil { throw .unprocessable("beacon", "requires a draw") }
    }
}

/// `"beacon": {"chain", "round"}`. The value is sent later, either in this object or beside it.
private struct BeaconFields: RequestBody {
    var chain: String?
    var round: Int64?
    var value: Digest256?

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.optional("chain", &chain, .id)
        fields.optional("round", &round, IntegerKind(1...Int64.max))
        fields.optional("value", &value, BeaconValueKind())
    }

    func check() throws(Problem) {
        let deliversOnlyValue = value != nil && chain == nil && round == nil
        if deliversOnlyValue { return }
        if chain == nil { throw .invalid("beacon.chain", "is missing") }
        if round == nil { throw .invalid("beacon.round", "is missing") }
    }

    var named: DrawBeacon? {
        guard let chain, let round else { return nil }
        return DrawBeacon(chain: chain, round: UInt64(round))
    }
}

/// A beacon's value in the form that drand publishes.
private struct BeaconValueKind: FieldKind {
    var schema: Schema {
        Schema("string").with("pattern", .string("^[0-9A-Fa-f]{64}$"))
            .withExample("9f02c1d5e8a34b7690fe12ab34cd56ef7890a1b2c3d4e5f60718293a4b5c6d7e")
    }

    func read(_ body: inout BodyReader) throws(JSONError) -> Digest256 {
        let text = try body.json.string()
        if let value = Hex.decode(text.lowercased().utf8).flatMap({ Digest256($0) }) {
            return value
        }
        body.reject(.invalid("beacon.value", "must be 64 hexadecimal digits"))
        return .zero
    }
}

extension NamedSchema {
    static let beaconSettings = NamedSchema("BeaconSettings") { _ in
        BeaconFields().schema.requiring("chain").requiring("round")
    }
}
