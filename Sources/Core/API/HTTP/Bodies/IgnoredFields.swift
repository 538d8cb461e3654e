import HTTPProtocol

/// The fields and query parameters of a request that were ignored. The response lists them in its
/// header `Holdfast-Warning`, for example `unknown field "ttl"; did you mean "ttl_seconds"?`.
///
/// A client that sends `Prefer: handling=strict` (strict handling) gets an error for most of them
/// instead: see `refusal`.
struct IgnoredFields: Sendable {
    /// A body may have thousands of unknown fields. Only the first are named.
    private static let countMax = 32
    /// By default, nginx passes on an answer only if all its headers fit into 4 KiB.
    private static let warningBytesMax = 2_000
    private static let nameBytesMax = 128
    private static let reasonBytesMax = 256

    private struct Field {
        /// The path of the field's object. Empty until that object has been read.
        var parent = ""
        let name: String
        let reason: Reason

        var path: String { parent.isEmpty ? name : "\(parent).\(name)" }
    }

    private enum Reason {
        /// `object` is the type of the object that has the field, so that a field which all
        /// elements of a list have is reported only once.
        case unknown(object: ObjectIdentifier, meant: StaticString?)
        /// The field is known, but its value is invalid.
        case invalid(Problem)
        /// The value is invalid, but an earlier version accepted it, so even strict handling only
        /// warns.
        case formerlyAccepted(Problem)
        case parameter(meant: StaticString?)
        /// The payment was already reported, with the reference that is given here.
        case recorded(String)
        /// Nothing was ignored, but a value is probably a mistake. The text is the whole warning.
        case remark(String)
    }

    private var fields: [Field] = []
    /// Whether fields were left out because of `countMax`.
    private var hasMore = false

    var count: Int { fields.count }
    var isEmpty: Bool { fields.isEmpty }
    /// Whether `addReference` has been called.
    var hasReference: Bool { if case .recorded? = fields.first?.reason { true } else { false } }

    mutating func addUnknown(_ name: String, of object: Any.Type, known: [StaticString]) {
        guard !hasMore else { return }
        let object = ObjectIdentifier(object)
        for field in fields {
            if case .unknown(object, _) = field.reason, field.name == name { return }
        }
        hasMore = count >= Self.countMax
        guard !hasMore else { return }
        let meant = FieldName(name).intendedName(among: known)
        fields.append(Field(name: name, reason: .unknown(object: object, meant: meant)))
    }

    mutating func addParameter(_ name: String, known: [StaticString]) {
        for field in fields {
            if case .parameter = field.reason, field.name == name { return }
        }
        hasMore = hasMore || count >= Self.countMax
        guard !hasMore else { return }
        let meant = FieldName(name).intendedName(among: known)
        fields.append(Field(name: name, reason: .parameter(meant: meant)))
    }

    /// Warns that a payment was already recorded with another reference. This warning comes first,
    /// so that other warnings can't crowd it out.
    mutating func addReference(_ name: String, recorded: String) {
        fields.insert(Field(name: name, reason: .recorded(recorded)), at: 0)
    }

    /// Warns of a value that was accepted. Like `addReference`, this comes first.
    mutating func addRemark(_ text: String) {
        fields.insert(Field(name: "", reason: .remark(text)), at: 0)
    }

    /// Adds a known field whose value is invalid.
    /// - Parameter wasAccepted: whether an earlier version accepted this value.
    mutating func addInvalid(_ name: String, _ problem: Problem, wasAccepted: Bool = false) {
        fields.append(
            Field(name: name, reason: wasAccepted ? .formerlyAccepted(problem) : .invalid(problem)))
    }

    /// Returns the problem for which a field of the current object was ignored, or nil.
    /// - Parameter name: the field's name, or nil for the first invalid field.
    func invalidValueProblem(_ name: String? = nil) -> Problem? {
        for field in fields where field.parent.isEmpty && (name == nil || field.name == name) {
            if case .invalid(let problem) = field.reason { return problem }
        }
        return nil
    }

    /// Prefixes the paths of the fields from `start` on with `step`, which is the name of their
    /// object or an index in brackets. For example, `name` becomes `holder.name`.
    mutating func nest(from start: Int, in step: String) {
        for index in start..<count {
            let inner = fields[index].parent
            fields[index].parent = step + (inner.isEmpty || inner.first == "[" ? "" : ".") + inner
        }
    }

    /// The error for a client that asked for strict handling. Nil if warnings are enough.
    var refusal: Problem? {
        var (unknown, invalid): (Problem?, Problem?)
        for field in fields {
            switch field.reason {
            case .unknown(_, let meant):
                let problem = Problem.unknownField(field.path, use: meant)
                if unknown == nil { unknown = problem } else { unknown?.errors += problem.errors }
            case .invalid(let problem): invalid = invalid ?? problem
            case .formerlyAccepted, .parameter, .recorded, .remark: break
            }
        }
        return unknown ?? invalid
    }

    /// The header's value, in printable ASCII.
    var warning: HTTPHeaderValue {
        var parts = [String]()
        var bytes = 0
        for field in fields {
            let name = field.path.escaped(bytesMax: Self.nameBytesMax)
            let part =
                switch field.reason {
                case .unknown(_, let meant): "unknown field \"\(name)\"" + Self.hint(meant)
                case .parameter(let meant): "unknown parameter \"\(name)\"" + Self.hint(meant)
                case .recorded(let reference):
                    "ignored field \"\(name)\"; the recorded reference is "
                        + "\"\(reference.escaped(bytesMax: Self.warningBytesMax / 2))\""
                case .remark(let text): text.escaped(bytesMax: Self.reasonBytesMax)
                case .invalid(let problem), .formerlyAccepted(let problem):
                    "ignored field \"\(name)\"; "
                        + problem.firstError.escaped(bytesMax: Self.reasonBytesMax)
                }
            // The separator between two parts takes two bytes.
            bytes += part.utf8.count + 2
            guard bytes <= Self.warningBytesMax else { break }
            parts.append(part)
        }
        if hasMore || parts.count < count { parts.append("and more") }
        return HTTPHeaderValue(parts.joined(separator: ", ")) ?? ""
    }

    private static func hint(_ meant: StaticString?) -> String {
        meant.map { "; did you mean \"\($0)\"?" } ?? ""
    }
}

/// A field that is about to be ignored. A body inspects it if ignoring it could do harm.
struct IgnoredField {
    let name: String
    /// Why the value is invalid. Nil if the field is unknown.
    let invalidValueProblem: Problem?
    /// A reader that is positioned just before the field's value.
    let reader: JSONReader

    func value() throws(JSONError) -> JSONValue {
        var reader = reader
        return try reader.value()
    }

    /// The answer if the field can't be ignored, because it probably means `known`.
    func refusal(use known: StaticString) -> Problem {
        invalidValueProblem ?? .unknownField(name, use: known)
    }
}

extension Problem {
    static func unknownField(_ path: String, use known: StaticString?) -> Problem {
        .invalid(path, known.map { "is unknown; use \($0)" } ?? "is unknown")
    }

    fileprivate var firstError: String {
        errors.first.map { "\($0.field) \($0.message)" } ?? detail
    }
}

extension String {
    /// Escapes everything but printable ASCII as a JSON string does, and truncates a long text.
    fileprivate func escaped(bytesMax: Int) -> String {
        var text = ""
        for unit in utf16 {
            guard text.utf8.count < bytesMax else { return text + "..." }
            switch unit {
            case 0x22, 0x5C: text += "\\\(Unicode.Scalar(UInt8(unit)))"
            case 0x20...0x7E: text.unicodeScalars.append(Unicode.Scalar(UInt8(unit)))
            default: text += "\\u" + ("000" + String(unit, radix: 16)).suffix(4)
            }
        }
        return text
    }
}
