import Primitives
import HTTPProtocol
import Inventory
import NodeCore

// Reads the parts of a request that many routes need: ids in the path, the idempotency key, and the
// caller's identity.

extension Incoming {
    /// The id in the path. If it is malformed, this throws 404 for the kind of thing that `missing`
    /// names.
    func id<Kind>(_ missing: Missing) throws(Problem) -> ResourceID<Kind> {
        guard let id = ResourceID<Kind>(sharedParameter) else { throw Problem(missing) }
        return id
    }

    /// The two variables of a path such as `/events/{id}/allotments/{name}`.
    func eventAndName() throws(Problem) -> (event: EventID, name: String) {
        let parts = parameter.split(
            separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
        guard parts.count == 2, let event = EventID(String(parts[0])) else { throw Problem(.event) }
        return (event, String(parts[1]))
    }

    /// The header `Idempotency-Key`, if there is one.
    func idempotencyKey() throws(Problem) -> IdempotencyKey? {
        guard let value = head.fields.first("idempotency-key") else { return nil }
        guard head.fields.values("idempotency-key").count == 1 else {
            throw Problem(.invalidField, "The request has more than one Idempotency-Key header.")
        }
        let sent = String(validating: value, as: UTF8.self) ?? ""
        try FieldRule.requireID(sent, "Idempotency-Key")
        return IdempotencyKey(sent)
    }

    func requiredIdempotencyKey() throws(Problem) -> IdempotencyKey {
        guard let key = try idempotencyKey() else {
            throw Problem(.idempotencyKeyMissing, "This call requires an Idempotency-Key header.")
        }
        return key
    }

    /// Throws 403 unless the caller is a seller. Use it for a field that only sellers may send.
    func requireSeller(_ field: String) throws(Problem) {
        guard isBySeller else {
            throw Problem(
                .forbidden, field: field, "requires a key with role seller, organizer or admin")
        }
    }

    /// The name and organization of the caller's API key, as one text (see `Owner`). It owns what
    /// the caller creates. Only for routes that need a key.
    var owner: String {
        switch caller {
        case .holder(let key): key
        case .anonymous: invariantFailure("INV-91: \(endpoint) admitted nobody")
        }
    }
}

/// The value of the header `Idempotency-Key`. It is a string in quotes
/// (draft-ietf-httpapi-idempotency-key-header §2.1), but most clients omit the quotes.
struct IdempotencyKey {
    let text: String
    /// The value with its quotes, if any, as version 0.1 stored it.
    let quoted: String?

    init(_ sent: String) {
        let inner = structuredString(Array(sent.utf8)[...]).map {
            String(decoding: $0, as: UTF8.self)
        }
        if let inner, !inner.isEmpty {
            (text, quoted) = (inner, sent)
        } else {
            (text, quoted) = (sent, nil)
        }
    }

    /// Whether an idempotency key in the body is the same as this header.
    func matches(_ key: String) -> Bool {
        [text, quoted].contains { $0?.utf8.elementsEqual(key.utf8) == true }
    }

    /// Builds the operation for this idempotency key. Version 0.1 stored it with its quotes, and a
    /// retry must find that result even after an upgrade. So if the header has quotes, the core
    /// first looks for a stored result under the quoted form, and otherwise runs the operation
    /// without them.
    func operation(
        _ make: (_ key: String) throws(Problem) -> WriteOperation
    ) throws(Problem) -> WriteOperation {
        guard let quoted else { return try make(text) }
        return .remembered(try make(quoted), otherwise: try make(text))
    }
}

extension Problem {
    init(_ missing: Missing) {
        let thing =
            switch missing {
            case .venue: "venue"
            case .event: "event"
            case .hold: "reservation"
            case .order: "order"
            case .payment: "seller's payment"
            case .refund: "refund awaiting manual payout"
            // The routes for these have their own messages.
            case .queue, .ticket, .draw: "place"
            }
        self.init(.notFound, "There is no \(thing) with this id.")
    }
}
