// Parses the first line of a request, such as `GET /events HTTP/1.1`, as its bytes arrive.

/// The parts of a request line. `target` is a range of the head's bytes.
struct RequestLine {
    var method: HTTPMethod
    var target: Range<Int>
    var version: HTTPVersion
}

/// Reads `method SP request-target SP HTTP-version CRLF` (RFC 9112 §3) as it arrives. Only single
/// spaces are accepted, although §3 allows more. If a proxy and this server split a line
/// differently, an attacker could hide one request in another (request smuggling).
struct RequestLineScanner {
    private enum Step {
        case start
        case emptyLineEnd
        case method
        case target
        case version
        case lineEnd
    }

    /// Longer than any registered method.
    private static let methodBytesMax = 24

    private(set) var cursor = 0
    private var step = Step.start
    /// Where the method, target or version that is being read began.
    private var partStart = 0
    private var line = RequestLine(method: .unknown, target: 0..<0, version: .http11)

    /// Continues in the buffer, which holds the message from its start. Returns the line once it is
    /// complete. `cursor` is then just after it.
    mutating func scan(
        _ buffer: ReceiveBuffer, limits: HTTPLimits
    ) throws(HTTPParseError) -> RequestLine? {
        let bytes = buffer.bytes.span.extracting(buffer.unread)
        let end = min(bytes.count, limits.headBytesMax)
        while cursor < end {
            switch step {
            case .start:
                // §2.2: an empty line before a request is ignored. One is enough.
                if bytes[cursor] == ASCII.carriageReturn, cursor == 0 {
                    cursor += 1
                    step = .emptyLineEnd
                } else {
                    partStart = cursor
                    step = .method
                }
            case .emptyLineEnd:
                guard bytes[cursor] == ASCII.lineFeed else { throw .bareCarriageReturn }
                cursor += 1
                step = .start
            case .method: try scanMethod(bytes, end)
            case .target: try scanTarget(bytes, end, limits)
            case .version: try scanVersion(bytes, end)
            case .lineEnd:
                guard bytes[cursor] == ASCII.lineFeed else { throw .bareCarriageReturn }
                cursor += 1
                return line
            }
        }
        guard bytes.count < limits.headBytesMax else { throw .headTooLarge }
        return nil
    }

    private mutating func scanMethod(_ bytes: Span<UInt8>, _ end: Int) throws(HTTPParseError) {
        let stop = min(end, partStart + RequestLineScanner.methodBytesMax)
        while cursor < stop, ASCIISet.token.contains(bytes[cursor]) { cursor += 1 }
        guard cursor < end else { return }
        guard bytes[cursor] == ASCII.space, cursor > partStart else {
            // If the next byte is valid, the loop has only stopped at the length limit.
            throw ASCIISet.token.contains(bytes[cursor]) ? .methodTooLong : .invalidMethod
        }
        line.method = HTTPMethod(bytes.extracting(partStart..<cursor))
        cursor += 1
        partStart = cursor
        step = .target
    }

    private mutating func scanTarget(
        _ bytes: Span<UInt8>, _ end: Int, _ limits: HTTPLimits
    ) throws(HTTPParseError) {
        let stop = min(end, partStart + limits.targetBytesMax)
        var position = cursor
        while position < stop, ASCIISet.target.contains(bytes[position]) { position += 1 }
        cursor = position
        guard cursor < end else { return }
        guard bytes[cursor] == ASCII.space, cursor > partStart else {
            throw ASCIISet.target.contains(bytes[cursor]) ? .targetTooLong : .invalidTarget
        }
        line.target = partStart..<cursor
        cursor += 1
        partStart = cursor
        step = .version
    }

    /// `HTTP/` DIGIT `.` DIGIT and a carriage return.
    private mutating func scanVersion(_ bytes: Span<UInt8>, _ end: Int) throws(HTTPParseError) {
        // Each `d` in the pattern stands for a digit.
        let pattern: StaticString = "HTTP/d.d\r"
        while cursor < end {
            let byte = bytes[cursor]
            let expected = pattern.utf8Start[cursor - partStart]
            let fits = expected == UInt8(ascii: "d") ? byte.isDigit : byte == expected
            guard fits else { throw .invalidVersion }
            cursor += 1
            guard cursor - partStart == pattern.utf8CodeUnitCount else { continue }
            // The pattern's digits are at offsets 5 and 7.
            line.version = try HTTPVersion(major: bytes[partStart + 5], minor: bytes[partStart + 7])
            step = .lineEnd
            return
        }
    }
}
