import HTTPProtocol

/// Reads a body's values straight into its variables, without a tree. A body names each of its
/// fields to the reader, which also makes the schema in the API's description from these calls.
struct BodyReader {
    var json: JSONReader
    /// The first value that has the right type but isn't allowed. It is reported only if the whole
    /// body can be read, because errors of form come first.
    private(set) var fault: Problem?
    /// Like `fault`, but it counts even inside an added field, because ignoring it would do harm.
    var harm: Problem?
    var ignored: IgnoredFields
    /// Whether a name that is nearly a known one is an error.
    private var refusesMisspellings: Bool
    /// Whether the request's token names its user.
    var hasBuyer = false
    /// Whether any field has been given a value.
    private(set) var hasValue = false

    /// How far an object has been read.
    private struct Progress {
        /// The field whose value comes next.
        var key: JSONKey?
        /// Whether that value is still unread.
        var isOpen = false
        /// The number of the next required field, and a bit for each one that was found.
        var number: UInt64 = 0
        var come: UInt64 = 0
        /// Whether the object ended without all its required fields.
        var isIncomplete = false
        /// Whether the fields that are being visited were added to a released call.
        var isAdded = false
        /// Whether the next value is left unread, although its field is known.
        var isMisfit = false
        /// Collects the names of all fields, once an unknown field was found.
        var names: [(name: StaticString, isAdded: Bool)]?

        // Inlined, so that a field that isn't the next one costs only this check.
        @inline(__always) mutating func takes(_ name: StaticString) -> Bool {
            guard isOpen else {
                names?.append((name, isAdded))
                return false
            }
            guard name ~= key.unsafelyUnwrapped else { return false }
            isOpen = false
            return true
        }
    }

    private var progress = Progress()
    private var error: JSONError?
    /// Nil, unless the reader describes a body instead of reading one.
    private var described: [Schema.Field]?

    static func describe(_ body: some RequestBody) -> [Schema.Field] {
        var (body, reader) = (body, BodyReader([]))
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
            (progress.isOpen, progress.number) = (true, 0)
            let named = ignored.count
            body.visitFields(&self)
            if let error { throw error }
            if progress.isOpen {
                try ignore(key, of: &body, &known)
            } else if ignored.count > named {
                ignored.nest(from: named, in: key.text)
            }
        }
        guard progress.key == nil || progress.come != 1 << progress.number - 1 else { return }
        (progress.isOpen, progress.number, progress.isIncomplete) = (false, 0, true)
        body.visitFields(&self)
        if let error { throw error }
    }

    /// All names of an object's fields, and those that can't be misspelt.
    private typealias KnownNames = (all: [StaticString], guarded: [StaticString])

    /// Skips a value that no field has taken.
    /// - Parameter known: made once for an object, because it may have thousands of unknown fields.
    private mutating func ignore<Body: RequestBody>(
        _ key: JSONKey, of body: inout Body, _ known: inout KnownNames?
    ) throws(JSONError) {
        let name = key.text
        let field = IgnoredField(
            name: name, misfit: progress.isMisfit ? ignored.misfit(name) : nil, reader: json)
        if progress.isMisfit {
            progress.isMisfit = false
            try json.skipValue()
        } else {
            let names = known ?? names(of: &body)
            known = names
            let isInAnswer = Body.answerFields.contains { $0 ~= key }
            try json.skipValue(of: key, besides: isInAnswer ? [] : names.guarded)
            ignored.addUnknown(name, of: Body.self, known: names.all)
        }
        try body.notice(field)
    }

    private mutating func names(of body: inout some RequestBody) -> KnownNames {
        (progress.isOpen, progress.number, progress.names) = (false, 0, [])
        body.visitFields(&self)
        let names = progress.names.take() ?? []
        return (names.map(\.name), names.filter { refusesMisspellings && !$0.isAdded }.map(\.name))
    }

    /// The next value, without reading it.
    func peek() throws(JSONError) -> JSONValue {
        var ahead = json
        return try ahead.value()
    }

    /// Notes that the value that was read last isn't allowed.
    mutating func note(_ problem: Problem) { fault = fault ?? problem }

    // MARK: fields

    @inline(__always) mutating func required<Kind: FieldKind>(
        _ name: StaticString, _ value: inout Kind.Value, _ kind: @autoclosure () -> Kind
    ) {
        let bit: UInt64 = 1 << progress.number
        progress.number += 1
        if progress.takes(name) {
            if let new = read(kind(), isFirst: progress.come & bit == 0) { value = new }
            progress.come |= bit
        } else if progress.isIncomplete, progress.come & bit == 0, error == nil {
            error = json.missing(name)
        } else if described != nil {
            describe(name, kind(), as: Schema.Field.always)
        }
    }

    @inline(__always) mutating func optional<Kind: FieldKind>(
        _ name: StaticString, _ value: inout Kind.Value?, _ kind: @autoclosure () -> Kind
    ) {
        if described != nil { return describe(name, kind(), as: Schema.Field.maybe) }
        guard progress.takes(name) else { return }
        if let new = read(kind(), isFirst: value == nil) { value = new }
    }

    /// An optional field, which may also be sent as `null` with the same meaning.
    @inline(__always) mutating func nullable<Kind: FieldKind>(
        _ name: StaticString, _ value: inout Kind.Value?, _ kind: @autoclosure () -> Kind
    ) {
        if described != nil { return describe(name, kind()) { .maybe($0, $1.orNull) } }
        guard progress.takes(name), !takesNull() else { return }
        if let new = read(kind(), isFirst: value == nil) { value = new }
    }

    /// Optional fields that were added after the call was released. A shop may already send a field
    /// of its own under such a name, so a value that doesn't fit is ignored.
    @inline(__always) mutating func added(_ visit: (inout Self) -> Void) {
        progress.isAdded = true
        visit(&self)
        progress.isAdded = false
    }

    @inline(never) private mutating func describe(
        _ name: StaticString, _ kind: any FieldKind, as field: (String, Schema) -> Schema.Field
    ) { described?.append(field("\(name)", kind.schema)) }

    /// Nil if the value can't be read.
    private mutating func read<Kind: FieldKind>(_ kind: Kind, isFirst: Bool) -> Kind.Value? {
        do {
            if !isFirst { try json.refuseDuplicate(true) }
            if progress.isAdded { return readIfValid(kind) }
            hasValue = true
            return try kind.read(&self)
        } catch {
            self.error = error
            return nil
        }
    }

    /// Leaves a value that doesn't fit unread, like that of an unknown field.
    private mutating func readIfValid<Kind: FieldKind>(_ kind: Kind) -> Kind.Value? {
        let name = progress.key?.text ?? ""
        if ignored.misfit(name) == nil {
            var trial = self
            (trial.fault, trial.refusesMisspellings) = (nil, false)
            defer { harm = trial.harm }
            do {
                let value = try kind.read(&trial)
                guard let problem = trial.fault else {
                    (json, ignored, hasValue) = (trial.json, trial.ignored, true)
                    return value
                }
                ignored.addInvalid(name, problem)
            } catch {
                ignored.addInvalid(name, Problem(error))
            }
        }
        (progress.isOpen, progress.isMisfit) = (true, true)
        return nil
    }

    private mutating func takesNull() -> Bool {
        do { return try json.takeNull() } catch { self.error = error }
        return true
    }
}
