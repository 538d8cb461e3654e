import HTTPProtocol
import PaymentProviders

/// The fields of a request to our test double of Razorpay: the members of its JSON body, or its
/// query parameters as strings.
struct RazorpayFields: Hashable, Sendable {
    private let value: JSONValue

    /// - Parameter known: the names that the call accepts. Others are rejected.
    init(of request: WebRequest, known: [String]) throws(RazorpayProblem) {
        do {
            if request.method == "GET" {
                value = try FormTree(request.query).value
            } else {
                value = request.body.isEmpty ? .object([]) : try JSONValue(parsing: request.body)
            }
        } catch {
            throw RazorpayProblem(400, "The request can't be read: \(error).")
        }
        try Self.check(value, known: known)
    }

    private static func check(_ value: JSONValue, known: [String]) throws(RazorpayProblem) {
        guard case .object(let members) = value else {
            throw RazorpayProblem(400, "The body must be an object.")
        }
        for member in members where !known.contains(member.key) {
            throw RazorpayProblem(field: member.key, "\(member.key) should not be sent.")
        }
    }

    subscript(name: String) -> JSONValue? { value[name] }

    /// Reads an optional string member.
    func text(_ name: String) throws(RazorpayProblem) -> String? {
        guard let member = value[name], member != .null else { return nil }
        guard let text = member.text else {
            throw RazorpayProblem(field: name, "\(name) must be a text.")
        }
        return text
    }

    /// Reads an optional integer member.
    func integer(_ name: String) throws(RazorpayProblem) -> Int64? {
        guard let member = value[name], member != .null else { return nil }
        guard let integer = member.integer ?? member.text.flatMap({ Int64($0) }) else {
            throw RazorpayProblem(field: name, "\(name) must be an integer.")
        }
        return integer
    }

    /// Reads a nested object, and checks its member names too.
    func object(_ name: String, known: [String]) throws(RazorpayProblem) -> JSONValue? {
        guard let member = value[name] else { return nil }
        try Self.check(member, known: known)
        return member
    }

    /// The shop's own key-value metadata.
    func notes() throws(RazorpayProblem) -> [Metadatum] {
        guard let value = value["notes"], value != .array([]) else { return [] }
        guard case .object(let members) = value, members.count <= 15 else {
            throw RazorpayProblem(field: "notes", "notes must be an object with up to 15 members.")
        }
        return try members.map { member throws(RazorpayProblem) in
            guard let text = member.value.text, text.count <= 256 else {
                throw RazorpayProblem(field: "notes", "notes are texts of up to 256 characters.")
            }
            return Metadatum(key: member.key, value: text)
        }
    }
}

extension [Metadatum] {
    /// Writes the member `notes`. Like Razorpay, writes an array if there are none.
    func writeNotes(to object: inout JSONObjectWriter) {
        guard !isEmpty else { return object.array("notes") { _ in } }
        object.object("notes") { notes in
            for note in self { notes.field(key: note.key, note.value) }
        }
    }
}
