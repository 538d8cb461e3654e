/// The benchmark's quick parser of HTTP responses. It extracts only what a client of a known server
/// needs, for a fraction of a full parser's cost. It never copies or decodes the body.
enum ResponseScan: Hashable {
    /// More bytes are needed.
    case incomplete
    /// Not a response with a stated length or chunks, so the connection is unusable.
    case malformed
    case whole(ScannedResponse)

    /// Reads the first response of `bytes`.
    init(_ bytes: Span<UInt8>) {
        var response = ScannedResponse()
        var cursor = 0
        while let end = Self.lineFeed(in: bytes, from: cursor) {
            if cursor == 0 {
                guard let status = Self.status(bytes, end) else {
                    self = .malformed
                    return
                }
                response.status = status
            } else if end - cursor <= 1 {
                // An empty line ends the head.
                self = response.finished(headBytes: end + 1, of: bytes)
                return
            } else if !response.record(line: cursor..<end, of: bytes) {
                self = .malformed
                return
            }
            cursor = end + 1
        }
        self = .incomplete
    }

    fileprivate static func lineFeed(in bytes: Span<UInt8>, from start: Int) -> Int? {
        var index = start
        while index < bytes.count {
            if bytes[index] == UInt8(ascii: "\n") { return index }
            index += 1
        }
        return nil
    }

    /// The three digits of `HTTP/1.1 201 Created`.
    private static func status(_ bytes: Span<UInt8>, _ end: Int) -> UInt16? {
        guard end >= 12, bytes[0] == UInt8(ascii: "H"), bytes[8] == UInt8(ascii: " ") else {
            return nil
        }
        var status: UInt16 = 0
        for index in 9..<12 {
            guard let digit = bytes[index].digit else { return nil }
            status = status * 10 + UInt16(digit)
        }
        return status
    }
}

/// The positions of a response's parts.
struct ScannedResponse: Hashable {
    var status: UInt16 = 0
    var headBytes = 0
    /// Includes the framing of chunks. Only compressed answers have chunks, and no load reads them.
    var bodyBytes = 0
    private var isChunked = false
    /// The value of `Location`, if there is one.
    var location: Range<Int>?
    /// The value of `ETag`, if there is one.
    var tag: Range<Int>?
    var ending = Ending.keepAlive

    /// Whether the server closes the connection after this response.
    enum Ending: Hashable {
        case keepAlive
        case close
    }

    /// The bytes of the whole response.
    var byteCount: Int { headBytes + bodyBytes }

    /// Finds the body's end, once the head is complete.
    fileprivate func finished(headBytes: Int, of bytes: Span<UInt8>) -> ResponseScan {
        var whole = self
        whole.headBytes = headBytes
        while isChunked {
            let start = whole.byteCount
            guard let end = ResponseScan.lineFeed(in: bytes, from: start) else {
                return .incomplete
            }
            let line = [UInt8](copying: bytes.extracting(start..<end)).dropLast()
            guard let size = UInt32(String(decoding: line, as: UTF8.self), radix: 16) else {
                return .malformed
            }
            // The line with the size, the data, and the line break after it.
            whole.bodyBytes += (end + 1 - start) + Int(size) + 2
            if size == 0 { break }
        }
        return whole.byteCount <= bytes.count ? .whole(whole) : .incomplete
    }

    /// Records a header field. Returns false if the field makes the length unknown.
    fileprivate mutating func record(line: Range<Int>, of bytes: Span<UInt8>) -> Bool {
        // The first letter, in lower case, is enough to skip most fields.
        switch bytes[line.lowerBound] | 0x20 {
        case UInt8(ascii: "c"):
            if let value = fieldValue(line, of: bytes, named: "content-length") {
                guard let count = number(in: value, of: bytes) else { return false }
                bodyBytes = count
            } else if let value = fieldValue(line, of: bytes, named: "connection"),
                equals(value, of: bytes, "close")
            {
                ending = .close
            }
        case UInt8(ascii: "e"):
            tag = fieldValue(line, of: bytes, named: "etag") ?? tag
        case UInt8(ascii: "l"):
            location = fieldValue(line, of: bytes, named: "location") ?? location
        case UInt8(ascii: "t"):
            guard let value = fieldValue(line, of: bytes, named: "transfer-encoding") else { break }
            isChunked = equals(value, of: bytes, "chunked")
            return isChunked
        default:
            break
        }
        return true
    }
}

/// The field's trimmed value, or nil if the field has another name.
private func fieldValue(
    _ line: Range<Int>, of bytes: Span<UInt8>, named name: StaticString
) -> Range<Int>? {
    let colon = line.lowerBound + name.utf8CodeUnitCount
    guard colon < line.upperBound, bytes[colon] == UInt8(ascii: ":"),
        equals(line.lowerBound..<colon, of: bytes, name)
    else { return nil }
    var start = colon + 1
    var end = line.upperBound
    while start < end, bytes[start] == UInt8(ascii: " ") { start += 1 }
    while start < end, bytes[end - 1] <= UInt8(ascii: " ") { end -= 1 }
    return start..<end
}

/// Compares the bytes with `lowercase`, ignoring case.
private func equals(
    _ range: Range<Int>, of bytes: Span<UInt8>, _ lowercase: StaticString
) -> Bool {
    guard range.count == lowercase.utf8CodeUnitCount else { return false }
    var expected = lowercase.utf8Start
    for index in range {
        // Uppercase and lowercase differ by one bit, which `-` already has set.
        guard bytes[index] | 0x20 == expected.pointee else { return false }
        expected += 1
    }
    return true
}

private func number(in range: Range<Int>, of bytes: Span<UInt8>) -> Int? {
    guard (1...12).contains(range.count) else { return nil }
    var number = 0
    for index in range {
        guard let digit = bytes[index].digit else { return nil }
        number = number * 10 + Int(digit)
    }
    return number
}

extension UInt8 {
    /// The value of a decimal digit.
    fileprivate var digit: UInt8? {
        let value = self &- UInt8(ascii: "0")
        return value < 10 ? value : nil
    }
}
