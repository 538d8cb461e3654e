import HTTPProtocol
import Inventory
import Primitives

/// The body of a request, or an object in it. `visitFields` is the only list of its fields. Reading
/// them, finding misspelt ones, and the schema in the API's description all use it.
protocol RequestBody {
    /// Names each field with the variable for its value, required fields first.
    mutating func visitFields(_ fields: inout some FieldVisitor)

    /// Reads or skips the value of a field that `visitFields` doesn't name.
    mutating func readOther(
        _ name: JSONKey, from reader: inout JSONReader, known: [StaticString]
    ) throws(JSONError)

    /// Names that have other words than the fields they mean. Shortened names needn't be listed.
    var synonyms: Synonyms { get }

    /// Fields that can't be combined with those that were sent, so no unknown name means them.
    var excludedFields: [StaticString] { get }

    /// Checks rules that involve several fields.
    mutating func check() throws(Problem)
}

extension RequestBody {
    func readOther(
        _ name: JSONKey, from reader: inout JSONReader, known: [StaticString]
    ) throws(JSONError) {
        try reader.skipValue(of: name, besides: known)
    }

    var synonyms: Synonyms { [] }
    var excludedFields: [StaticString] { [] }

    func check() throws(Problem) {}

    /// Reads the values that a client has sent.
    mutating func read(_ bytes: [UInt8]) throws(Problem) {
        var reader = BodyReader(bytes)
        do {
            try reader.readObject(into: &self)
            try reader.json.finish()
        } catch {
            throw Problem(error)
        }
        if let fault = reader.fault { throw fault }
        try check()
    }

    var schema: Schema {
        var (body, fields) = (self, SchemaFields())
        body.visitFields(&fields)
        return .object(fields.fields)
    }
}

extension ResourceID {
    /// For a command's schema, which doesn't depend on the id.
    static var blank: Self { Self(shard: ShardID(0), bits: 0) }
}

/// A body with only a user.
struct UserBody: RequestBody {
    private(set) var user = ""

    init() {}

    mutating func visitFields(_ fields: inout some FieldVisitor) {
        fields.required("user_id", &user, .id)
    }
}

/// An operation on every field of a body.
protocol FieldVisitor {
    /// A field that must be there.
    mutating func required<Kind: FieldKind>(
        _ name: StaticString, _ value: inout Kind.Value, _ kind: @autoclosure () -> Kind)

    /// An optional field.
    mutating func optional<Kind: FieldKind>(
        _ name: StaticString, _ value: inout Kind.Value?, _ kind: @autoclosure () -> Kind)

    /// An optional field, which may also be sent as `null` with the same meaning.
    mutating func nullable<Kind: FieldKind>(
        _ name: StaticString, _ value: inout Kind.Value?, _ kind: @autoclosure () -> Kind)
}

extension FieldVisitor {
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
    var remark: StaticString?

    func read(_ body: inout BodyReader) throws(JSONError) -> Kind.Value? {
        try body.json.takeNull() ? nil : kind.read(&body)
    }

    var schema: Schema { kind.schema.orNull }
}

/// Collects the fields for the API's description.
private struct SchemaFields: FieldVisitor {
    var fields: [Schema.Field] = []

    mutating func required<Kind: FieldKind>(
        _ name: StaticString, _ value: inout Kind.Value, _ kind: @autoclosure () -> Kind
    ) {
        fields.append(.always("\(name)", kind().describedSchema))
    }

    mutating func optional<Kind: FieldKind>(
        _ name: StaticString, _ value: inout Kind.Value?, _ kind: @autoclosure () -> Kind
    ) {
        fields.append(.maybe("\(name)", kind().describedSchema))
    }

    mutating func nullable<Kind: FieldKind>(
        _ name: StaticString, _ value: inout Kind.Value?, _ kind: @autoclosure () -> Kind
    ) {
        fields.append(.maybe("\(name)", kind().describedSchema.orNull))
    }
}
