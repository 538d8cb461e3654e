import HTTPProtocol
import Inventory
import Primitives

/// The body of a request, or an object in it. `visitFields` is the only list of its fields. Reading
/// them, naming unknown ones, and the schema in the API's description all use it.
protocol RequestBody {
    /// Names each field with the variable for its value, required fields first.
    mutating func visitFields(_ fields: inout BodyReader)

    /// Fields of the call's answer that look like misspellings. Some clients send them back.
    static var answerFields: [StaticString] { get }

    /// Looks at a field that is ignored, so that `check` can refuse it if that would do harm.
    mutating func notice(_ field: IgnoredField) throws(JSONError)

    /// Checks rules that involve several fields.
    mutating func check() throws(Problem)
}

extension RequestBody {
    static var answerFields: [StaticString] { [] }

    func notice(_ field: IgnoredField) throws(JSONError) {}

    func check() throws(Problem) {}

    /// Reads the values that a client has sent.
    /// - Parameter isStrict: whether to refuse the fields that would otherwise be ignored.
    mutating func read(
        with reader: inout BodyReader, isStrict: @autoclosure () -> Bool
    ) throws(Problem) {
        do {
            try reader.readObject(into: &self)
            try reader.json.finish()
        } catch {
            throw Problem(error)
        }
        if !reader.ignored.isEmpty, isStrict(), let refusal = reader.ignored.refusal {
            throw refusal
        }
        if let fault = reader.fault ?? reader.harm { throw fault }
        do { try check() } catch {
            // If a change's only value doesn't fit, say why, instead of asking for another field.
            throw reader.hasValue ? error : reader.ignored.misfit() ?? error
        }
    }

    /// Reads a body as a node does when one of our commands sends it.
    mutating func read(_ bytes: [UInt8]) throws(Problem) {
        var reader = BodyReader(bytes)
        try read(with: &reader, isStrict: true)
    }

    var schema: Schema {
        .object(BodyReader.describe(self))
    }
}

extension ResourceID {
    /// For a command's schema, which doesn't depend on the id.
    static var blank: Self { Self(group: .first, shard: ShardID(0), bits: 0) }
}

/// A body with only a user.
struct UserBody: RequestBody {
    @SharedText private(set) var user = ""

    init() {}

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.user(&_user)
    }
}

extension BodyReader {
    /// A field of something that exists. If it is omitted, its value doesn't change. `null` removes
    /// the value.
    mutating func settable<Kind: FieldKind>(
        _ name: StaticString, _ value: inout Kind.Value??, _ kind: @autoclosure () -> Kind
    ) {
        optional(name, &value, OrNull(kind: kind()))
    }
}

private struct OrNull<Kind: FieldKind>: FieldKind {
    let kind: Kind

    func read(_ body: inout BodyReader) throws(JSONError) -> Kind.Value? {
        try body.json.takeNull() ? nil : kind.read(&body)
    }

    var schema: Schema { kind.schema.orNull }
}
