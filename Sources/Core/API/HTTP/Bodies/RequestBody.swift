import HTTPProtocol
import Inventory
import Primitives

/// The JSON body of a request, or an object in it. `visitFields` is the only list of its fields.
/// `BodyReader` uses that list to read them, to reject unknown fields, and to make the body's
/// schema in `/openapi.json`.
protocol RequestBody {
    /// Names each field with the variable for its value, required fields first.
    mutating func visitFields(_ fields: inout BodyReader)

    /// Checks rules that involve several fields.
    mutating func check() throws(Problem)
}

extension RequestBody {
    func check() throws(Problem) {}

    /// Reads the values that a client has sent.
    mutating func read(with reader: inout BodyReader) throws(Problem) {
        do {
            try reader.readObject(into: &self)
            try reader.json.finish()
        } catch {
            throw Problem(error)
        }
        if let problem = reader.firstProblem { throw problem }
        try check()
    }

    mutating func read(_ bytes: [UInt8]) throws(Problem) {
        var reader = BodyReader(bytes)
        try read(with: &reader)
    }

    var schema: Schema { .object(BodyReader.describe(self), allowsOthers: false) }

    /// The schema of an object that answers have too, where later versions may add fields.
    var sharedSchema: Schema { .object(BodyReader.describe(self)) }
}

extension ResourceID {
    /// A placeholder, for building a command whose only use is to make a schema.
    static var blank: Self { Self(group: .first, shard: ShardID(0), bits: 0) }
}

/// A body with only a user.
struct UserBody: RequestBody {
    @SharedText private(set) var user = ""

    init() {}

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.userID(&_user)
    }
}

extension BodyReader {
    /// Visits a field that changes a stored value. If the field is omitted, `value` stays nil and
    /// the stored value doesn't change. `null` gives `.some(nil)`, which removes the stored value.
    mutating func removable<Kind: FieldKind>(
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
