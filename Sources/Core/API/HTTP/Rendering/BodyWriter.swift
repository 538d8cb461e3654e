import HTTPProtocol

/// Writes a response's JSON, or collects its schema for `/openapi.json`. A `ResponseBody` lists its
/// fields with calls such as `fields.always("amount", order?.amount)`, and the same calls serve
/// both purposes. While the writer describes, all values are nil.
struct BodyWriter {
    /// Whether the client may see metadata, disputes and the ids of other users' orders.
    private(set) var isForSeller = false
    private var bytes: [UInt8] = []
    /// The schema's fields so far. Nil while a response is written.
    private var described: [Schema.Field]?

    static func describe(_ visit: (inout BodyWriter) -> Void) -> [Schema.Field] {
        var writer = BodyWriter(described: [])
        visit(&writer)
        return writer.described ?? []
    }

    static func append(
        to bytes: inout [UInt8], isForSeller: Bool, _ visit: (inout BodyWriter) -> Void
    ) {
        var writer = BodyWriter(isForSeller: isForSeller)
        swap(&bytes, &writer.bytes)
        writer.object(visit)
        swap(&bytes, &writer.bytes)
    }

    // MARK: values

    /// A field that always has a value. Its schema follows from its type, unless you give one.
    @inline(__always) mutating func always<Value: ResponseValue>(
        _ name: StaticString, _ value: Value?, as schema: @autoclosure () -> Schema? = nil
    ) {
        add(name, value, .always, described == nil ? nil : schema())
    }

    /// A field that is `null` if it has no value.
    @inline(__always) mutating func nullable<Value: ResponseValue>(
        _ name: StaticString, _ value: Value?, as schema: @autoclosure () -> Schema? = nil
    ) {
        add(name, value, .nullable, described == nil ? nil : schema())
    }

    /// A field that is left out if it has no value.
    @inline(__always) mutating func optional<Value: ResponseValue>(
        _ name: StaticString, _ value: Value?, as schema: @autoclosure () -> Schema? = nil
    ) {
        add(name, value, .optional, described == nil ? nil : schema())
    }

    /// A flag that is left out unless it is true.
    mutating func ifTrue(_ name: StaticString, _ flag: Bool?) {
        optional(name, flag == true ? flag : nil)
    }

    /// Fields that a response has only if `condition` is true. Use this instead of an `if`, which
    /// would hide them from the schema.
    mutating func when(_ condition: Bool?, _ visit: (inout BodyWriter) -> Void) {
        let start = described?.count
        if start != nil || condition == true { visit(&self) }
        if let start { makeOptional(from: start) }
    }

    // MARK: objects

    mutating func always<Part>(_ name: StaticString, _ part: Part?, _ body: ResponseBody<Part>) {
        if begin(name, part != nil, .always, body) { object { body.visitFields(part, &$0) } }
    }

    mutating func nullable<Part>(_ name: StaticString, _ part: Part?, _ body: ResponseBody<Part>) {
        if begin(name, part != nil, .nullable, body) { object { body.visitFields(part, &$0) } }
    }

    mutating func optional<Part>(_ name: StaticString, _ part: Part?, _ body: ResponseBody<Part>) {
        if begin(name, part != nil, .optional, body) { object { body.visitFields(part, &$0) } }
    }

    mutating func list<Part>(_ name: StaticString, _ parts: [Part]?, _ body: ResponseBody<Part>) {
        guard begin(name, true, .list, body) else { return }
        let start = bytes.count
        for part in parts ?? [] {
            addComma()
            object { body.visitFields(part, &$0) }
        }
        enclose(from: start, "[", "]")
    }

    /// The fields of another body, as fields of this body.
    mutating func include<Part>(_ part: Part?, _ body: ResponseBody<Part>) {
        body.visitFields(part, &self)
    }

    /// Fields that `write` appends itself, each after a comma.
    mutating func custom(
        _ fields: @autoclosure () -> [Schema.Field], _ write: (inout [UInt8]) -> Void
    ) {
        if described == nil { write(&bytes) } else { described?.append(contentsOf: fields()) }
    }

    /// Fields whose names are data, such as those from a payment provider.
    mutating func members(
        _ members: [JSONValue.Member]?, as known: @autoclosure () -> [Schema.Field]
    ) {
        custom(known()) { bytes in
            for member in members ?? [] {
                bytes.append(UInt8(ascii: ","))
                member.key.appendJSON(to: &bytes)
                bytes.append(UInt8(ascii: ":"))
                member.value.appendJSON(to: &bytes)
            }
        }
    }

    // MARK: shared steps, which aren't inlined because hundreds of copies would slow the build

    private enum Form { case always, nullable, optional, list }

    @inline(never) private mutating func add<Value: ResponseValue>(
        _ name: StaticString, _ value: Value?, _ form: Form, _ schema: Schema?
    ) {
        guard described == nil else { return describe(name, schema ?? Value.schema, form) }
        guard let value else { return addMissing(name, form) }
        value.append(as: name, to: &bytes)
    }

    /// - Returns: whether the caller has to write the field's value.
    @inline(never) private mutating func begin(
        _ name: StaticString, _ exists: Bool, _ form: Form, _ body: NamedSchema
    ) -> Bool {
        guard described == nil else {
            describe(name, form == .list ? .list(of: body.reference) : body.reference, form)
            return false
        }
        if exists { bytes.appendName(name) } else { addMissing(name, form) }
        return exists
    }

    private mutating func object(_ visit: (inout BodyWriter) -> Void) {
        let start = bytes.count
        visit(&self)
        enclose(from: start, "{", "}")
    }

    /// Every field and element begins with a comma. The opening bracket replaces the first comma.
    @inline(never)
    private mutating func enclose(from start: Int, _ open: Unicode.Scalar, _ end: Unicode.Scalar) {
        if bytes.count == start { addComma() }
        bytes[start] = UInt8(ascii: open)
        bytes.append(UInt8(ascii: end))
    }

    @inline(never) private mutating func addComma() { bytes.append(UInt8(ascii: ",")) }

    private mutating func addMissing(_ name: StaticString, _ form: Form) {
        if form != .optional { bytes.appendField(name, literal: "null") }
    }

    @inline(never)
    private mutating func describe(_ name: StaticString, _ schema: Schema, _ form: Form) {
        let schema = form == .nullable ? schema.orNull : schema
        described?.append(.init(name: "\(name)", schema: schema, isRequired: form != .optional))
    }

    @inline(never) private mutating func makeOptional(from start: Int) {
        for index in start..<(described?.count ?? start) { described?[index].isRequired = false }
    }
}
