package import Primitives

// The headers of a message to be sent, and a type for values that are safe to put into them.

/// A header's value without line breaks, NULs and other control characters. Only such values are
/// written into messages, so that a client's text can't add headers.
package struct HTTPHeaderValue: Hashable, Sendable {
    package let text: String

    /// Nil if the text has a control character other than a tab.
    package init?(_ text: String) {
        guard text.isFieldContent else { return nil }
        self.text = text
    }

    /// For text that a grammar within this module has already checked.
    init(validated text: String) { self.text = text }

    package init(_ number: some BinaryInteger) { text = number.description }
}

extension HTTPHeaderValue: ExpressibleByStringLiteral {
    /// A literal is part of the program, so a control character in it is a bug.
    package init(stringLiteral text: String) {
        invariant(
            text.isFieldContent, "HTTPHeaderValue: literal \(text.debugDescription)")
        self.text = text
    }
}

extension String {
    /// Reads the bytes in place, which costs a tenth of iterating over `utf8`.
    fileprivate var isFieldContent: Bool {
        var text = self
        return text.withUTF8(\.isFieldContent)
    }
}

extension UnsafeBufferPointer<UInt8> {
    fileprivate var isFieldContent: Bool { isPrintableASCII || allSatisfy(\.isFieldContent) }
}

/// The header lines of a message to be sent, already in wire form.
package struct HeaderBlock: Hashable, Sendable {
    var bytes: [UInt8] = []

    package init(capacity: Int = 256) { bytes.reserveCapacity(capacity) }

    /// Removes all lines, and keeps their storage.
    package mutating func clear() { bytes.clear() }

    /// Appends a line. The name must be a token, and not `Content-Length` or `Transfer-Encoding`,
    /// because `HTTPRequest` and `ResponseWriter` add those.
    package mutating func add(_ name: StaticString, _ value: HTTPHeaderValue) {
        var text = value.text
        text.withUTF8 { value in
            let start = name.utf8CodeUnitCount + 2
            let end = start + value.count
            bytes.appendText(count: end + 2) { line in
                line.put(name, at: 0)
                line.put(": ", at: start - 2)
                line.put(value, at: start)
                line.put("\r\n", at: end)
            }
        }
    }

    /// Appends a line whose value the program makes up itself, in at most `countMax` bytes. The
    /// value is not checked.
    @inline(__always)
    package mutating func add(
        _ name: StaticString, countMax: Int, _ value: (inout TextCursor) -> Void
    ) {
        bytes.appendText(countMax: name.utf8CodeUnitCount + countMax + 4) { line in
            line.put(name)
            line.put(": ")
            value(&line)
            line.put("\r\n")
        }
    }

    /// The same for a constant.
    package mutating func add(_ name: StaticString, fixed value: StaticString) {
        add(name, countMax: value.utf8CodeUnitCount) { $0.put(value) }
    }

    /// Appends a line whose value is written in place. It must never contain a client's text,
    /// because a control character in it ends the process.
    package mutating func add(_ name: StaticString, writing value: (inout [UInt8]) -> Void) {
        bytes.append(name)
        bytes.append(": ")
        let start = bytes.count
        value(&bytes)
        let isContent = bytes[start...].withUnsafeBufferPointer(\.isFieldContent)
        invariant(isContent, "HeaderBlock: a control character in \(name)")
        bytes.appendLineEnd()
    }
}

/// Headers that pass through other nodes of the cluster, for example those of forwarded requests.
extension HeaderBlock {
    /// Calls `use` with each line's name and value, in order.
    package func forEachLine(_ use: (HeaderText, HeaderText) -> Void) {
        bytes.withUnsafeBufferPointer { all in
            var start = 0
            while let colon = all[start...].firstIndex(of: ASCII.colon),
                let end = all[colon...].firstIndex(of: ASCII.carriageReturn)
            {
                // Every line was written as `name: value\r\n`, so both separators have two bytes.
                let value = HeaderText(rebasing: all[colon + 2..<end])
                use(HeaderText(rebasing: all[start..<colon]), value)
                start = end + 2
            }
        }
    }

    /// Appends the lines in wire form.
    package func append(to output: inout [UInt8]) { output.append(contentsOf: bytes) }

    /// Appends a line that another process sent. Returns false, and appends nothing, if the name
    /// isn't a token, the value has a control character, or the header is `Content-Length` or
    /// `Transfer-Encoding`.
    package mutating func add(received name: HeaderText, _ value: HeaderText) -> Bool {
        guard !name.isEmpty, name.allSatisfy(ASCIISet.token.contains), value.isFieldContent,
            !equalsIgnoringCase(name, "content-length"),
            !equalsIgnoringCase(name, "transfer-encoding")
        else { return false }
        bytes.appendText(countMax: name.count + value.count + 4) { line in
            line.put(name)
            line.put(": ")
            line.put(value)
            line.put("\r\n")
        }
        return true
    }

    package mutating func add(received name: String, _ value: String) -> Bool {
        var (name, value) = (name, value)
        return name.withUTF8 { name in value.withUTF8 { add(received: name, $0) } }
    }
}

extension [UInt8] {
    @inline(__always) mutating func appendLineEnd() { append("\r\n") }
}
