import HTTPProtocol

/// Reads a body's values straight into its variables, without a tree.
struct BodyReader: FieldVisitor {
    var json: JSONReader
    /// The first value that has the right type but isn't allowed. It is reported only if the whole
    /// body can be read, because errors of form come first.
    private(set) var fault: Problem?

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
        /// The names of all fields, once an unknown field was found.
        var names: [StaticString]?

        // Inlined, so that a field that isn't the next one costs only this check.
        @inline(__always) mutating func takes(_ name: StaticString) -> Bool {
            guard isOpen else {
                names?.append(name)
                return false
            }
            guard name ~= key.unsafelyUnwrapped else { return false }
            isOpen = false
            return true
        }
    }

    private var progress = Progress()
    private var error: JSONError?

    init(_ bytes: [UInt8]) { json = JSONReader(bytes) }

    /// Reads the next value, which must be an object.
    mutating func readObject(into body: inout some RequestBody) throws(JSONError) {
        let outer = progress
        defer { progress = outer }
        progress = Progress()
        var known: [StaticString] = []
        var unknown: [String] = []
        try json.beginObject()
        while let key = try json.nextKey() {
            progress.key = key
            (progress.isOpen, progress.number) = (true, 0)
            body.visitFields(&self)
            if let error { throw error }
            guard progress.isOpen else { continue }
            // There may be thousands of unknown fields.
            if known.isEmpty {
                (progress.isOpen, progress.number, progress.names) = (false, 0, [])
                body.visitFields(&self)
                known = progress.names.take() ?? []
            }
            if unknown.count < SlipSearch.namesMax {
                var ahead = json
                if (try? ahead.takeNull()) == false { unknown.append(key.text) }
            }
            try body.readOther(key, from: &json, known: known)
        }
        if !unknown.isEmpty,
            let slip = SlipSearch(of: &body, required: progress.come)
                .firstSlip(among: unknown, body.synonyms)
        {
            throw json.slip(slip.name, for: slip.field)
        }
        guard progress.key == nil || progress.come != 1 << progress.number - 1 else { return }
        (progress.isOpen, progress.number, progress.isIncomplete) = (false, 0, true)
        body.visitFields(&self)
        if let error { throw error }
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
        }
    }

    @inline(__always) mutating func optional<Kind: FieldKind>(
        _ name: StaticString, _ value: inout Kind.Value?, _ kind: @autoclosure () -> Kind
    ) {
        guard progress.takes(name) else { return }
        if let new = read(kind(), isFirst: value == nil) { value = new }
    }

    @inline(__always) mutating func nullable<Kind: FieldKind>(
        _ name: StaticString, _ value: inout Kind.Value?, _ kind: @autoclosure () -> Kind
    ) {
        guard progress.takes(name), !takesNull() else { return }
        if let new = read(kind(), isFirst: value == nil) { value = new }
    }

    /// Nil if the value can't be read.
    private mutating func read<Kind: FieldKind>(_ kind: Kind, isFirst: Bool) -> Kind.Value? {
        do {
            if !isFirst { try json.refuseDuplicate(true) }
            return try kind.read(&self)
        } catch {
            self.error = error
            return nil
        }
    }

    private mutating func takesNull() -> Bool {
        do { return try json.takeNull() } catch { self.error = error }
        return true
    }
}
