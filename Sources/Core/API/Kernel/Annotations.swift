import HTTPProtocol
import Inventory
import NodeCore
import Primitives

/// Reads the annotations of a hold or an order from a request's body: the shop's `reference`, its
/// `metadata`, and the `holder` of the tickets.
///
/// Each property is nil if its field was omitted, and `.some(nil)` if it was `null`.
struct AnnotationFields {
    private var reference: String??
    private var metadata: [MetadataEntry]??
    private var holder: HolderBody??

    mutating func visit(_ fields: inout BodyReader) {
        fields.removable("reference", &reference, .idOrEmpty)
        fields.removable("metadata", &metadata, MetadataKind())
        visitHolder(&fields)
    }

    /// Visits only `holder`, for a route that takes no other annotation.
    mutating func visitHolder(_ fields: inout BodyReader) {
        fields.removable("holder", &holder, .object(HolderBody(), .holder))
    }

    var areGiven: Bool { reference != nil || metadata != nil || holder != nil }

    /// The annotations of a `PATCH`, in which `null` removes a field. Nil if none was sent.
    var change: Annotations? {
        guard areGiven else { return nil }
        // In `Annotations`, an empty value means that the field is removed.
        return Annotations(
            reference: reference.map { $0 ?? "" }, metadata: metadata.map { $0 ?? [] },
            holder: holder.map { $0?.holder ?? TicketHolder() })
    }

    /// The annotations of other requests, in which `null` is the same as no value.
    var additions: Annotations? {
        guard areGiven else { return nil }
        let annotations = Annotations().changed(by: change)
        return annotations.isEmpty ? nil : annotations
    }
}

/// A holder's name. It may be empty, because a form that was left empty sends an empty name.
private struct HolderNameKind: FieldKind {
    var schema: Schema { .text(bytesMin: 0, bytesMax: FieldRule.nameBytesMax) }

    func read(_ body: inout BodyReader) throws(JSONError) -> String {
        try body.peek() == .string("") ? body.json.string() : NameKind().read(&body)
    }
}

/// A language tag, such as `de-CH`.
struct LanguageKind: FieldKind {
    var name = "holder.language"
    var schema: Schema { .text(bytesMin: 2, bytesMax: Self.bytesMax) }

    /// RFC 5646 §4.4.1.
    private static let bytesMax = 35

    func read(_ body: inout BodyReader) throws(JSONError) -> String {
        let tag = try body.json.string()
        let isPlain = tag.unicodeScalars.allSatisfy {
            switch $0 {
            case "a"..."z", "A"..."Z", "0"..."9", "-", "_": true
            default: false
            }
        }
        if !isPlain || !(2...Self.bytesMax ~= tag.utf8.count) {
            body.reject(.invalid(name, "must be a language tag, such as de or de-CH"))
        }
        return tag
    }
}

/// An object of strings. Numbers and Booleans are stored as strings, and `null` is dropped.
private struct MetadataKind: FieldKind {
    var schema: Schema { .map(to: .string).with("maxProperties", .integer(Int64(Self.countMax))) }

    private static let countMax = 20
    private static let bytesMax = 2_048

    func read(_ body: inout BodyReader) throws(JSONError) -> [MetadataEntry] {
        // PHP writes an empty map as a list.
        if try body.peek() == .array([]) {
            try body.json.skipValue()
            return []
        }
        var values: [String: String] = [:]
        try body.json.beginObject()
        while let key = try body.json.nextKey() {
            let key = key.text
            try body.json.refuseDuplicate(values[key])
            switch try body.peek() {
            case .null: try body.json.skipValue()
            // For an object or a list, `string()` throws the error for a wrong type.
            case .string, .object, .array: values[key] = try body.json.string()
            case .integer, .number, .boolean:
                var text: [UInt8] = []
                try body.json.value().appendJSON(to: &text)
                values[key] = String(decoding: text, as: UTF8.self)
            }
            guard !key.isPrintable(bytesMax: FieldRule.idBytesMax) else { continue }
            body.reject(
                .invalid(
                    "metadata",
                    "must have keys of 1 to \(FieldRule.idBytesMax) bytes of printable UTF-8"))
        }
        let bytes = values.reduce(0) { $0 + $1.key.utf8.count + $1.value.utf8.count }
        if values.count > Self.countMax {
            body.reject(
                .unprocessable(
                    "metadata", "has \(values.count) keys; the limit is \(Self.countMax)"))
        } else if bytes > Self.bytesMax {
            body.reject(
                .unprocessable(
                    "metadata",
                    "has \(bytes) bytes in keys and values; the limit is \(Self.bytesMax)"))
        }
        return values.map { MetadataEntry(key: $0, value: $1) }
            .sorted { $0.key.utf8.lexicographicallyPrecedes($1.key.utf8) }
    }
}

/// `"holder": {"name", "email", "language"}`
private struct HolderBody: RequestBody {
    var name: String?
    var email: String?
    var language: String?

    private static let emailSchema = Schema.text(bytesMin: 0, bytesMax: EmailAddress.bytesMax)

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.nullable("name", &name, HolderNameKind())
        fields.nullable("email", &email, .text(Self.emailSchema))
        fields.nullable("language", &language, LanguageKind())
    }

    var holder: TicketHolder {
        TicketHolder(name: name?.visible.nilIfEmpty, email: email, language: language)
    }

    /// A blank address counts as none, because a form that was left empty sends one.
    mutating func check() throws(Problem) {
        guard let typed = email else { return }
        email = EmailAddress(typed)?.text
        guard email == nil, !typed.normalized.isEmpty else { return }
        throw .invalid("holder.email", "must be an email address, such as name@example.com")
    }
}

extension NamedSchema {
    static let holder = NamedSchema("Holder") { _ in HolderBody().sharedSchema }

    static let shownHolder = ResponseBody<TicketHolder>(holder.name) { holder, fields in
        fields.optional("name", holder?.name)
        fields.optional("email", holder?.email)
        fields.optional("language", holder?.language)
    }
}

struct Metadata: EncodedValue {
    static var schema: Schema { .map(to: .string) }
    let entries: [MetadataEntry]

    func appendJSON(to bytes: inout [UInt8]) {
        bytes.appendJSONObject { for entry in entries { $0.field(key: entry.key, entry.value) } }
    }
}

extension Annotations {
    /// As JSON, for a table's cell.
    var metadataText: String {
        var bytes: [UInt8] = []
        metadata.map(Metadata.init)?.appendJSON(to: &bytes)
        return String(decoding: bytes, as: UTF8.self)
    }
}

extension RouteGroup {
    /// The route that erases a user's names, email addresses and metadata.
    static let personalData = RouteGroup(
        routes: [
            Route(
                .erasePersonalData, .delete, "/users/{id}/personal-data", [.text()],
                for: .organizer, "Erase a user's names, email addresses and metadata",
                [.anyPathValue],
                answers: [.empty]
            ) { request, _ throws(Problem) in
                let user = request.incoming.parameter
                try FieldRule.requireID(user, "user_id")
                let organization = Owner(request.incoming.owner).organization
                return .write(
                    .erasePersonalData(ErasePersonalData(user: user, organization: organization)))
            }
        ], documents: [])
}
