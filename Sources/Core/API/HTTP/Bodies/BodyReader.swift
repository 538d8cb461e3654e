import HTTPProtocol

/// Reads a request's JSON body straight into a `RequestBody`'s variables, without building a tree.
///
/// For each key in the JSON, the reader calls the body's `visitFields`, which lists all its fields
/// with calls such as `fields.required("amount", &amount, …)`. The call whose name matches the key
/// reads the value, and the other calls do nothing. If no call matches, the body is rejected. The
/// same calls also produce the body's schema in `/openapi.json`.
struct BodyReader {
    var json: JSONReader
    /// The problem with the first value that has the right JSON type but isn't allowed. It is
    /// reported only if the whole body can be read, because syntax and type errors come first.
    private(set) var firstProblem: Problem?
    /// Whether the request's token names its user.
    var hasBuyer = false
    /// The request's route, if it changes a stored object. A field that its answer shows, but that
    /// the body doesn't take, gets a message of its own.
    var changing: Route?

    /// The state of reading one JSON object.
    private struct Progress {
        /// The field whose value comes next.
        var key: JSONKey?
        /// Whether no field has read that value yet.
        var isValuePending = false
        /// Required fields are numbered in the order in which `visitFields` lists them.
        /// `requiredIndex` counts them during a visit, and `requiredSeen` has a bit for each one
        /// that was read.
        var requiredIndex: UInt64 = 0
        var requiredSeen: UInt64 = 0
        /// Whether the object ended without all its required fields.
        var isIncomplete = false
        /// Collects the names of all fields, once an unknown field was found.
        var names: [StaticString]?

        // Returns whether the pending value belongs to the field with this name, and claims it if
        // so. Inlined, so that every other field costs only this check.
        @inline(__always) mutating func claim(_ name: StaticString) -> Bool {
            guard isValuePending else {
                names?.append(name)
                return false
            }
            guard name ~= key.unsafelyUnwrapped else { return false }
            isValuePending = false
            return true
        }
    }

    private var progress = Progress()
    private var error: JSONError?
    /// Nil, unless the reader describes a body instead of reading one.
    private var described: [Schema.Field]?

    static func describe(_ body: some RequestBody) -> [Schema.Field] {
        var body = body
        var reader = BodyReader([])
        reader.described = []
        body.visitFields(&reader)
        return reader.described ?? []
    }

    init(_ bytes: [UInt8]) { json = JSONReader(bytes) }

    /// Reads the next value, which must be an object.
    mutating func readObject(into body: inout some RequestBody) throws(JSONError) {
        let outer = progress
        defer { progress = outer }
        progress = Progress()
        try json.beginObject()
        while let key = try json.nextKey() {
            progress.key = key
            progress.isValuePending = true
            progress.requiredIndex = 0
            body.visitFields(&self)
            if let error { throw error }
            if progress.isValuePending { throw refusal(of: key.text, in: &body) }
        }
        // If a required field's bit is missing, visit the fields once more, so that the first
        // missing one reports itself. An empty object needs that too, because its fields were never
        // counted.
        let isEmpty = progress.key == nil
        let allRequiredBits: UInt64 = (1 << progress.requiredIndex) - 1
        guard isEmpty || progress.requiredSeen != allRequiredBits else { return }
        progress.isValuePending = false
        progress.requiredIndex = 0
        progress.isIncomplete = true
        body.visitFields(&self)
        if let error { throw error }
    }

    /// The error for a key that no field has taken.
    @inline(never) private mutating func refusal(
        of name: String, in body: inout some RequestBody
    ) -> JSONError {
        // With no value pending, every field only records its name.
        progress.isValuePending = false
        progress.requiredIndex = 0
        progress.names = []
        body.visitFields(&self)
        let known = progress.names ?? []
        if changing?.showsField(name) == true, json.path == name {
            return json.unwanted("can't be changed; this call takes only \(known.listed)")
        }
        return json.unwanted(UnknownName(name, among: known).message)
    }

    /// The next value, without reading it.
    func peek() throws(JSONError) -> JSONValue {
        var ahead = json
        return try ahead.value()
    }

    /// Rejects the value that was read last. Reading continues, and only the first problem is kept.
    mutating func reject(_ problem: Problem) { firstProblem = firstProblem ?? problem }

    // MARK: fields

    @inline(__always) mutating func required<Kind: FieldKind>(
        _ name: StaticString, _ value: inout Kind.Value, _ kind: @autoclosure () -> Kind
    ) {
        let bit: UInt64 = 1 << progress.requiredIndex
        progress.requiredIndex += 1
        if progress.claim(name) {
            if let new = read(kind(), isFirst: progress.requiredSeen & bit == 0) { value = new }
            progress.requiredSeen |= bit
        } else if progress.isIncomplete, progress.requiredSeen & bit == 0, error == nil {
            error = json.missing(name)
        } else if described != nil {
            describe(name, kind(), as: Schema.Field.always)
        }
    }

    @inline(__always) mutating func optional<Kind: FieldKind>(
        _ name: StaticString, _ value: inout Kind.Value?, _ kind: @autoclosure () -> Kind
    ) {
        if described != nil { return describe(name, kind(), as: Schema.Field.optional) }
        guard progress.claim(name) else { return }
        if let new = read(kind(), isFirst: value == nil) { value = new }
    }

    /// An optional field, which may also be sent as `null` with the same meaning.
    @inline(__always) mutating func nullable<Kind: FieldKind>(
        _ name: StaticString, _ value: inout Kind.Value?, _ kind: @autoclosure () -> Kind
    ) {
        if described != nil { return describe(name, kind()) { .optional($0, $1.orNull) } }
        guard progress.claim(name), !takeNull() else { return }
        if let new = read(kind(), isFirst: value == nil) { value = new }
    }

    @inline(never) private mutating func describe(
        _ name: StaticString, _ kind: any FieldKind, as field: (String, Schema) -> Schema.Field
    ) { described?.append(field("\(name)", kind.schema)) }

    /// Nil if the value can't be read.
    private mutating func read<Kind: FieldKind>(_ kind: Kind, isFirst: Bool) -> Kind.Value? {
        do {
            // If the key occurs twice, throw. `refuseDuplicate` takes the earlier value, and throws
            // unless that is nil, so any value will do.
            if !isFirst { try json.refuseDuplicate(true) }
            return try kind.read(&self)
        } catch {
            self.error = error
            return nil
        }
    }

    /// Reads the next value if it is `null`. Also true after an error, so that the caller stops.
    private mutating func takeNull() -> Bool {
        do { return try json.takeNull() } catch { self.error = error }
        return true
    }
}
