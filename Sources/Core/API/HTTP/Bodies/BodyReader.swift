import HTTPProtocol

/// Reads a request's JSON body straight into a `RequestBody`'s variables, without building a tree.
///
/// For each key in the JSON, the reader calls the body's `visitFields`, which lists all its fields
/// with calls such as `fields.required("amount", &amount, …)`. The call whose name matches the key
/// reads the value, and the other calls do nothing. If no call matches, the field is ignored with a
/// warning. The same calls also produce the body's schema in `/openapi.json`.
struct BodyReader {
    var json: JSONReader
    /// The problem with the first value that has the right JSON type but isn't allowed. It is
    /// reported only if the whole body can be read, because syntax and type errors come first.
    private(set) var firstProblem: Problem?
    /// Like `firstProblem`, but it rejects the request even inside `ignoringIfInvalid`, because
    /// ignoring the value would do harm.
    var unignorableProblem: Problem?
    var ignored: IgnoredFields
    /// Whether an unknown name that resembles a known one is an error.
    private var refusesMisspellings: Bool
    /// Whether the request's token names its user.
    var hasBuyer = false
    /// Whether any field has been given a value.
    private(set) var hasValue = false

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
        /// Whether the fields that are being visited are inside `ignoringIfInvalid`.
        var isLenient = false
        /// Whether the next value was left unread because it is invalid, although its field is
        /// known.
        var isInvalid = false
        /// Collects the names of all fields, once an unknown field was found.
        var names: [(name: StaticString, isLenient: Bool)]?

        // Returns whether the pending value belongs to the field with this name, and claims it if
        // so. Inlined, so that every other field costs only this check.
        @inline(__always) mutating func claim(_ name: StaticString) -> Bool {
            guard isValuePending else {
                names?.append((name, isLenient))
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

    /// - Parameter ignored: the fields that an earlier reading of this body has ignored.
    init(
        _ bytes: [UInt8], refusesMisspellings: Bool = false,
        ignored: IgnoredFields = IgnoredFields()
    ) {
        json = JSONReader(bytes)
        self.refusesMisspellings = refusesMisspellings
        self.ignored = ignored
    }

    /// Reads the next value, which must be an object.
    mutating func readObject(into body: inout some RequestBody) throws(JSONError) {
        let outer = progress
        defer { progress = outer }
        progress = Progress()
        var known: KnownNames?
        try json.beginObject()
        while let key = try json.nextKey() {
            progress.key = key
            progress.isValuePending = true
            progress.requiredIndex = 0
            let ignoredBefore = ignored.count
            body.visitFields(&self)
            if let error { throw error }
            if progress.isValuePending {
                try ignore(key, of: &body, &known)
            } else if ignored.count > ignoredBefore {
                // The value had ignored fields inside it. Prefix their paths with this key.
                ignored.nest(from: ignoredBefore, in: key.text)
            }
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

    /// The names of an object's fields: all of them, and those whose misspelling is an error.
    private typealias KnownNames = (all: [StaticString], spellChecked: [StaticString])

    /// Skips a value that no field has taken.
    /// - Parameter known: made once for an object, because it may have thousands of unknown fields.
    private mutating func ignore<Body: RequestBody>(
        _ key: JSONKey, of body: inout Body, _ known: inout KnownNames?
    ) throws(JSONError) {
        let name = key.text
        let field = IgnoredField(
            name: name,
            invalidValueProblem: progress.isInvalid ? ignored.invalidValueProblem(name) : nil,
            reader: json)
        if progress.isInvalid {
            progress.isInvalid = false
            try json.skipValue()
        } else {
            let names = known ?? names(of: &body)
            known = names
            // Skipping throws if the key looks like a misspelling of a known name. That check is
            // left out for a field that the client may have copied from a response.
            let isInAnswer = Body.answerFields.contains { $0 ~= key }
            try json.skipValue(of: key, besides: isInAnswer ? [] : names.spellChecked)
            ignored.addUnknown(name, of: Body.self, known: names.all)
        }
        try body.inspectIgnored(field)
    }

    /// Visits the body with no value pending, so that every field only records its name.
    private mutating func names(of body: inout some RequestBody) -> KnownNames {
        progress.isValuePending = false
        progress.requiredIndex = 0
        progress.names = []
        body.visitFields(&self)
        let names = progress.names.take() ?? []
        return (
            names.map(\.name), names.filter { refusesMisspellings && !$0.isLenient }.map(\.name)
        )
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

    /// Visits optional fields whose invalid values are ignored with a warning. Use it for every
    /// field that is added to a released route, because a shop may already send a field of its own
    /// under that name, and its requests must keep working.
    @inline(__always) mutating func ignoringIfInvalid(_ visit: (inout Self) -> Void) {
        progress.isLenient = true
        visit(&self)
        progress.isLenient = false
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
            if progress.isLenient { return readIfValid(kind) }
            hasValue = true
            return try kind.read(&self)
        } catch {
            self.error = error
            return nil
        }
    }

    /// Reads the value with a copy of the reader. If the value is invalid, it stays unread, and is
    /// then skipped like the value of an unknown field.
    private mutating func readIfValid<Kind: FieldKind>(_ kind: Kind) -> Kind.Value? {
        let name = progress.key?.text ?? ""
        // A field that was already found invalid, even in an earlier reading, stays ignored.
        if ignored.invalidValueProblem(name) == nil {
            var trial = self
            trial.firstProblem = nil
            trial.refusesMisspellings = false
            defer { unignorableProblem = trial.unignorableProblem }
            do {
                let value = try kind.read(&trial)
                if let problem = trial.firstProblem {
                    ignored.addInvalid(name, problem)
                } else {
                    // The value is valid, so continue from where the copy has stopped.
                    json = trial.json
                    ignored = trial.ignored
                    hasValue = true
                    return value
                }
            } catch {
                ignored.addInvalid(name, Problem(error))
            }
        }
        progress.isValuePending = true
        progress.isInvalid = true
        return nil
    }

    /// Reads the next value if it is `null`. Also true after an error, so that the caller stops.
    private mutating func takeNull() -> Bool {
        do { return try json.takeNull() } catch { self.error = error }
        return true
    }
}
