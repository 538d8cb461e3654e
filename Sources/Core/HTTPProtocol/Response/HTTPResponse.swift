package import Primitives

/// A response to be sent. `ResponseWriter` adds the headers for framing, date and connection.
package struct HTTPResponse: Hashable, Sendable {
    package var status: HTTPStatus
    package var headers: HeaderBlock
    /// Must be empty for 204 and 304.
    package var body: [UInt8]

    package init(
        _ status: HTTPStatus, headers: HeaderBlock = HeaderBlock(), body: [UInt8] = []
    ) {
        self.status = status
        self.headers = headers
        self.body = body
    }
}

/// A `Date` header (RFC 9110 §5.6.7). The server renders it once a second, for all responses.
package struct HTTPDate: Hashable, Sendable {
    /// The whole line, including its own line break and the one before it.
    let line: [UInt8]

    /// The time as an IMF-fixdate, without milliseconds. It has the parts of the RFC 3339 text in
    /// another order. The time must be in `WallTime.rfc3339Range`.
    package init(_ time: WallTime) {
        // For example, `2026-11-22T10:15:30…` becomes `Sun, 22 Nov 2026 10:15:30 GMT`.
        var parts: [UInt8] = []
        time.appendRFC3339(to: &parts)
        let daysSinceEpoch = time.rawValue / 86_400_000
        var text: [UInt8] = []
        text.reserveCapacity(40)
        text.append("\r\nDate: ")
        text.append(HTTPDate.weekdays[Int(daysSinceEpoch % 7)])
        text.append(", ")
        text.append(contentsOf: parts[8..<10])
        text.append(ASCII.space)
        let month = Int(parts[5] - UInt8(ascii: "0")) * 10 + Int(parts[6] - UInt8(ascii: "0"))
        text.append(HTTPDate.months[month - 1])
        text.append(ASCII.space)
        text.append(contentsOf: parts[0..<4])
        text.append(ASCII.space)
        text.append(contentsOf: parts[11..<19])
        text.append(" GMT\r\n")
        line = text
    }

    /// 1970-01-01 was a Thursday.
    private static let weekdays: [StaticString] = [
        "Thu", "Fri", "Sat", "Sun", "Mon", "Tue", "Wed",
    ]
    private static let months: [StaticString] = [
        "Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec",
    ]
}
