package import HTTPProtocol
import PaymentProviders
package import Primitives

/// An input that changes the account of a stand-in (a test double of a payment provider). These are
/// written to disk, because replaying them in order rebuilds the account.
package enum StandInInput: Hashable, Sendable {
    case request(Request)
    /// The webhook receiver has acknowledged an event.
    case delivered(event: String, at: WallTime)

    /// A request that reached the provider.
    package struct Request: Hashable, Sendable {
        let request: WebRequest
        let fault: Fault?
        let time: WallTime

        /// Keeps only the headers that responses depend on, which excludes the API key. Keeps only
        /// the body text that can be read back from JSON.
        init(_ request: WebRequest, fault: Fault?, time: WallTime) {
            var kept = WebRequest(request.method, request.target)
            for name in Self.headerNames { kept.headers[name] = request.headers[name] }
            let bytes = request.body.map { $0 == 0 ? UInt8(ascii: " ") : $0 }
            kept.body = Array(String(decoding: bytes, as: UTF8.self).utf8)
            self.request = kept
            self.fault = fault
            self.time = time
        }

        var failure: Fault.Failure? {
            guard case .failed(let failure) = fault else { return nil }
            return failure
        }

        private static let headerNames = [
            "host", "idempotency-key", "stripe-version", "x-refund-idempotency",
        ]
    }

    var time: WallTime {
        switch self {
        case .request(let input): input.time
        case .delivered(_, let time): time
        }
    }
}

extension StandInInput {
    /// Writes the members that `init(_:)` reads back.
    package func writeRecord(to object: inout JSONObjectWriter) {
        object.field("at_ms", time.rawValue)
        switch self {
        case .request(let input):
            object.field("method", input.request.method)
            object.field("target", input.request.target)
            object.object("headers") { headers in
                for field in input.request.headers.fields {
                    headers.field(key: field.name, field.value)
                }
            }
            object.field("body", String(decoding: input.request.body, as: UTF8.self))
            object.field("fault", input.fault?.name)
        case .delivered(let event, _):
            object.field("delivered", event)
        }
    }

    /// Returns nil if a member is missing or invalid.
    package init?(_ value: JSONValue) {
        guard let time = value["at_ms"]?.integer.map({ WallTime($0) }) else { return nil }
        if let event = value["delivered"]?.text {
            self = .delivered(event: event, at: time)
            return
        }
        guard let method = value["method"]?.text, let target = value["target"]?.text,
            case .object(let headers)? = value["headers"], let body = value["body"]?.text
        else { return nil }
        var request = WebRequest(method, target, body: Array(body.utf8))
        for header in headers { request.headers[header.key] = header.value.text }
        let name = value["fault"]?.text
        let fault = name.flatMap(Fault.init(name:))
        // A record may have no fault, but not an unknown one.
        guard (name == nil) == (fault == nil) else { return nil }
        self = .request(Request(request, fault: fault, time: time))
    }
}
