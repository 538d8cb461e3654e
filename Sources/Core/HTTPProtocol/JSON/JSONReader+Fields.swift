package import Primitives

/// Helpers for reading an object's fields: they reject duplicate, missing and unknown ones.
extension JSONReader {
    /// Reads a string into a variable that must still be nil. Otherwise the field is a `duplicate`.
    package mutating func read(into field: inout String?) throws(JSONError) {
        guard field == nil else { throw duplicate() }
        field = try string()
    }

    /// The same for a value of any type.
    package mutating func read(into field: inout JSONValue?) throws(JSONError) {
        guard case nil = field else { throw duplicate() }
        field = try value()
    }

    /// The same for an array of strings. If there are more than the limit, the array has the error
    /// `tooManyElements`.
    package mutating func read(
        into field: inout [String]?, countMax: Int
    ) throws(JSONError) {
        guard field == nil else { throw duplicate() }
        field = try texts(countMax: countMax).wrappedValue
    }

    /// Reads an array of at most `countMax` strings.
    package mutating func texts(countMax: Int) throws(JSONError) -> InlineTexts {
        try beginArray()
        let start = valueStart
        var elements = InlineTexts()
        while try nextElement() {
            guard elements.count < countMax else {
                throw error(.tooManyElements(countMax: countMax), at: start)
            }
            try sharedText().utf8.withUnsafeBufferPointer { elements.append($0) }
        }
        return elements
    }

    /// The field's value. If it is nil, throws the error that the object which has just ended lacks
    /// it. Hot paths use `guard let` and `missing` instead, because Swift 6.3 doesn't specialise
    /// `package` generics for other targets.
    package func required<Value>(
        _ field: Value?, _ name: StaticString
    ) throws(JSONError) -> Value {
        guard let field else { throw missing(name) }
        return field
    }

    /// The error for a field that is missing in the object which has just ended.
    package func missing(_ name: StaticString) -> JSONError {
        let object = JSONPath(in: bytes, upTo: position)
        return JSONError(path: object.appending(name), reason: .missing, offset: position)
    }

    /// Skips members up to the value of this one. Returns false if the object ends first.
    package mutating func skip(toMember name: StaticString) throws(JSONError) -> Bool {
        while let key = try nextKey() {
            if name ~= key { return true }
            try skipValue()
        }
        return false
    }

    /// The error for the key that was just read, if the object must not have that field. If the
    /// rest of the text isn't JSON, that error comes first, because a wrong quote makes up keys.
    package func unwanted(_ message: String) -> JSONError {
        var whole = JSONReader(bytes)
        do {
            try whole.skipValue()
            try whole.finish()
        } catch { return error }
        return error(.unwanted(message), at: position)
    }

    /// Throws `duplicate` if the field already has a value, because the key that was just read then
    /// occurs twice. For types that `read(into:)` doesn't cover.
    package func refuseDuplicate<Value>(_ field: Value?) throws(JSONError) {
        guard field == nil else { throw duplicate() }
    }

    func duplicate() -> JSONError { error(.duplicate, at: position) }
}
