import Primitives

/// A request to be sent. `append(to:)` adds `Host` and `Content-Length`.
package struct HTTPRequest: Hashable, Sendable {
    package var method: HTTPMethod
    package var target: RequestTarget
    /// The `Host` header.
    package var host: HTTPHost
    package var headers: HeaderBlock
    package var body: [UInt8]

    package init(
        _ method: HTTPMethod, _ target: RequestTarget, host: HTTPHost,
        headers: HeaderBlock = HeaderBlock(), body: [UInt8] = []
    ) {
        invariant(method != .unknown, "HTTPRequest: a method without a name")
        self.method = method
        self.target = target
        self.host = host
        self.headers = headers
        self.body = body
    }

    /// Appends the request in wire form, for a connection that stays open. If the method gives a
    /// body a meaning, the length is stated even when it is zero (RFC 9110 §8.6).
    package func append(to output: inout [UInt8]) {
        output.append(method.name)
        output.append(ASCII.space)
        output.appendUTF8(of: target.text)
        output.append(" HTTP/1.1\r\nHost: ")
        output.appendUTF8(of: host.text)
        output.appendLineEnd()
        output.append(contentsOf: headers.bytes)
        if !body.isEmpty || method.hasBodyMeaning {
            output.append("Content-Length: ")
            output.appendDecimal(UInt64(body.count))
            output.appendLineEnd()
        }
        output.appendLineEnd()
        output.append(contentsOf: body)
    }
}

/// A request target in origin form. It is validated, so no text can end the request line early.
package struct RequestTarget: Hashable, Sendable {
    let text: String

    /// A percent-encoded path that begins with a slash, optionally with a query. Nil if it has a
    /// byte that RFC 3986 allows in neither.
    package init?(_ text: String) {
        guard text.utf8.first == ASCII.slash, text.utf8.allSatisfy(ASCIISet.target.contains)
        else { return nil }
        self.text = text
    }
}

/// A host, optionally with a port, validated.
package struct HTTPHost: Hashable, Sendable {
    package let text: String

    /// Such as `127.0.0.1:8101` or `[::1]:80`. Nil if empty or if a byte can't be part of a host.
    package init?(_ text: String) {
        guard !text.isEmpty, text.utf8.allSatisfy(ASCIISet.host.contains) else { return nil }
        self.text = text
    }
}

extension HTTPMethod {
    /// Whether a request with this method is expected to enclose content.
    var hasBodyMeaning: Bool {
        switch self {
        case .post, .put, .patch: true
        case .get, .head, .delete, .options, .trace, .connect, .unknown: false
        }
    }
}
