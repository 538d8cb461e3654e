/// The JSON body of a response, or an object in it. Its closure is the only list of its fields. To
/// write a response, the closure is called with the value to show (the subject). To make the schema
/// in `/openapi.json`, it is called with nil.
///
/// ```
/// static let beacon = ResponseBody<DrawBeacon>("Beacon") { beacon, fields in
///     fields.always("chain", beacon?.chain)
///     fields.optional("value", beacon?.value)
/// }
/// ```
///
/// Swift may copy the whole subject for each `?.`. Large subjects that are written often avoid that
/// by replacing nil with a blank value.
final class ResponseBody<Subject>: NamedSchema, @unchecked Sendable {
    typealias Fields = @Sendable (Subject?, inout BodyWriter) -> Void

    let visitFields: Fields

    /// - Parameter name: without a name, the schema is spelled out wherever it is used. An object
    ///   that another schema describes, such as a request's, takes that schema's name.
    init(_ name: String = "", _ visitFields: @escaping Fields) {
        self.visitFields = visitFields
        super.init(name, BodyWriter.describe { visitFields(nil, &$0) })
    }

    /// A complete list of such objects.
    func list(_ name: String) -> ResponseBody<[Subject]> {
        ResponseBody<[Subject]>(name) { $1.list("data", $0, self) }
    }

    /// A page of a list that continues at `next`.
    func page(_ name: String) -> ResponseBody<(data: [Subject], next: String?)> {
        .init(name) { page, fields in
            fields.list("data", page?.data, self)
            fields.nullable("next_cursor", page?.next)
            fields.always("has_more", page?.next != nil)
        }
    }
}

/// Pairs two values, for a body whose subject is a tuple. Nil if either is missing.
func both<First, Second>(_ first: First?, _ second: Second?) -> (First, Second)? {
    if let first, let second { (first, second) } else { nil }
}

extension [UInt8] {
    static func json<Subject>(
        _ body: ResponseBody<Subject>, _ subject: Subject, capacity: Int = 0,
        isForSeller: Bool = false
    ) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(capacity)
        BodyWriter.append(to: &bytes, isForSeller: isForSeller) { body.visitFields(subject, &$0) }
        return bytes
    }
}
