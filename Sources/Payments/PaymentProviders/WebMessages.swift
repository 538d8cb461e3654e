package import HTTPProtocol

// The HTTP messages that adapters exchange with a payment provider, as plain values.

/// A request to a payment provider. The same value goes over TLS to the real provider, or to a test
/// double.
package struct WebRequest: Hashable, Sendable {
    package var method: String
    /// The percent-encoded path and query.
    package var target: String
    package var headers: WebHeaders
    package var body: [UInt8]
    package init(
        _ method: String, _ target: String, headers: WebHeaders = WebHeaders(), body: [UInt8] = []
    ) {
        self.method = method
        self.target = target
        self.headers = headers
        self.body = body
    }
}

/// A provider's answer.
package struct WebResponse: Hashable, Sendable {
    package var status: Int
    package var headers: WebHeaders
    package var body: [UInt8]
    package init(_ status: Int, headers: WebHeaders = WebHeaders(), body: [UInt8] = []) {
        self.status = status
        self.headers = headers
        self.body = body
    }
}

/// Header fields with unique, case-insensitive names (RFC 9110 §5.1).
package struct WebHeaders: Hashable, Sendable, ExpressibleByDictionaryLiteral {
    /// Sorted by lowercase name.
    package private(set) var fields: [Field] = []

    /// A name in lower case, and its value.
    package struct Field: Hashable, Sendable {
        package let name: String
        package var value: String
    }

    package init() {}

    package init(_ received: HTTPFields) {
        for (name, value) in received.all {
            self[String(decoding: name, as: UTF8.self)] = String(decoding: value, as: UTF8.self)
        }
    }

    package init(dictionaryLiteral elements: (String, String)...) {
        for (name, value) in elements { self[name] = value }
    }

    package subscript(name: String) -> String? {
        get {
            let name = name.lowercased()
            return fields.first { $0.name == name }?.value
        }
        set {
            let name = name.lowercased()
            let index = fields.firstIndex { $0.name >= name } ?? fields.count
            if index < fields.count, fields[index].name == name { fields.remove(at: index) }
            if let newValue { fields.insert(Field(name: name, value: newValue), at: index) }
        }
    }
}

/// Percent-encoded names and values, for a query or an `application/x-www-form-urlencoded` body.
struct FormBody: ExpressibleByDictionaryLiteral {
    private(set) var text = ""

    init(dictionaryLiteral fields: (String, String)...) {
        for (name, value) in fields { add(name, value) }
    }

    mutating func add(_ name: String, _ value: String) {
        if !text.isEmpty { text += "&" }
        text += "\(percentEncoded(name))=\(percentEncoded(value))"
    }

    var bytes: [UInt8] { Array(text.utf8) }
}
