// Percent-encoding of URLs (RFC 3986 §2.1), and the splitting of a path into decoded segments.

/// Why percent-encoded text could not be decoded.
package enum PercentCodingError: Error, Hashable, Sendable {
    /// A `%` that isn't followed by two hexadecimal digits.
    case badEscape
    case invalidUTF8
    /// `%00`. No name or id has a NUL, and C libraries take it for the end of the text.
    case nul
}

/// The meaning of a plus sign: itself in a path, a space in a query (as HTML forms send it).
package enum PlusSign: Sendable {
    case plus
    case space
}

/// Decodes percent-encoded UTF-8 (RFC 3986 §2.1), strictly.
package func percentDecoded(
    _ text: ArraySlice<UInt8>, _ plus: PlusSign
) throws(PercentCodingError) -> String {
    let isPlain = text.allSatisfy { $0 != ASCII.percent && $0 != UInt8(ascii: "+") }
    let bytes = isPlain ? text : try unescaped(text, plus)[...]
    do { return String(copying: try UTF8Span(validating: bytes.span)) } catch {
        throw .invalidUTF8
    }
}

private func unescaped(
    _ text: ArraySlice<UInt8>, _ plus: PlusSign
) throws(PercentCodingError) -> [UInt8] {
    var bytes: [UInt8] = []
    bytes.reserveCapacity(text.count)
    var index = text.startIndex
    while index < text.endIndex {
        switch (text[index], plus) {
        case (ASCII.percent, _):
            guard index + 2 < text.endIndex, let high = text[index + 1].hexadecimalValue,
                let low = text[index + 2].hexadecimalValue
            else { throw .badEscape }
            if high == 0, low == 0 { throw .nul }
            bytes.append(high << 4 | low)
            index += 3
        case (UInt8(ascii: "+"), .space):
            bytes.append(ASCII.space)
            index += 1
        case (let byte, _):
            bytes.append(byte)
            index += 1
        }
    }
    return bytes
}

/// The text as one path segment or query value. Everything except RFC 3986's unreserved characters
/// is escaped.
package func percentEncoded(_ text: String) -> String {
    let digits: StaticString = "0123456789ABCDEF"
    var bytes: [UInt8] = []
    bytes.reserveCapacity(text.utf8.count + 8)
    for byte in text.utf8 {
        if ASCIISet.unreserved.contains(byte) {
            bytes.append(byte)
        } else {
            bytes.append(ASCII.percent)
            bytes.append(digits.utf8Start[Int(byte >> 4)])
            bytes.append(digits.utf8Start[Int(byte & 15)])
        }
    }
    return String(decoding: bytes, as: UTF8.self)
}

/// A path, split at its slashes. Each segment is decoded on its own, so an encoded slash stays in
/// its segment. Nothing is normalised: `/a/` has an empty last segment, `/` has one empty segment,
/// and dots have no meaning.
package struct PathSegments: Hashable, Sendable {
    private let segments: [ArraySlice<UInt8>]

    /// From a path as sent, with its first slash. `*` is one segment.
    package init(_ path: ArraySlice<UInt8>) {
        let rest = path.first == ASCII.slash ? path.dropFirst() : path
        segments = rest.split(separator: ASCII.slash, omittingEmptySubsequences: false)
    }

    /// At least 1.
    package var count: Int { segments.count }

    /// Whether the segment at `index` is this text, once decoded.
    package func segment(_ index: Int, is text: StaticString) -> Bool {
        let segment = segments[index]
        if segment.elementsEqual(text.utf8) { return true }
        guard segment.contains(ASCII.percent), let decoded = try? self.text(index) else {
            return false
        }
        return decoded.utf8.elementsEqual(text.utf8)
    }

    /// The segment at `index`, decoded.
    package func text(_ index: Int) throws(PercentCodingError) -> String {
        try percentDecoded(segments[index], .plus)
    }
}

extension StaticString {
    var utf8: UnsafeBufferPointer<UInt8> {
        UnsafeBufferPointer(start: utf8Start, count: utf8CodeUnitCount)
    }
}
