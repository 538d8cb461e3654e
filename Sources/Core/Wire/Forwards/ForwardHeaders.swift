// The HTTP headers of a request that a follower forwards to the leader, or of the leader's
// response.

import Primitives

/// The header fields of a forwarded request or response. They stay in the form in which they
/// travel, so the node's thread passes them on with one copy, and makes no strings of them.
package struct ForwardHeaders: Hashable, Sendable {
    package typealias Text = UnsafeBufferPointer<UInt8>

    package private(set) var count = 0
    /// Names and values in turn, each after its length.
    private var bytes: [UInt8] = []

    /// - Parameter capacity: the bytes to make space for.
    package init(capacity: Int) { bytes.reserveCapacity(capacity) }

    package mutating func append(_ name: Text, _ value: Text) {
        var writer = ByteWriter(appendingTo: exchange(&bytes, with: []))
        writer.bytes(UnsafeRawBufferPointer(name))
        writer.bytes(UnsafeRawBufferPointer(value))
        bytes = writer.bytes
        count += 1
    }

    package mutating func append(_ name: String, _ value: String) {
        var (name, value) = (name, value)
        name.withUTF8 { name in value.withUTF8 { append(name, $0) } }
    }

    /// Calls `isAccepted` with each name and value in order, and stops when it returns false.
    package func allSatisfy(_ isAccepted: (Text, Text) -> Bool) -> Bool {
        var reader = ByteReader(bytes)
        return bytes.withUnsafeBufferPointer { all in
            for _ in 0..<count {
                guard let name = try? reader.skipBytes(), let value = try? reader.skipBytes(),
                    isAccepted(Text(rebasing: all[name]), Text(rebasing: all[value]))
                else { return false }
            }
            return true
        }
    }

    package var wireBytes: Int { count.varintBytes + bytes.count }

    func encode(into writer: inout ByteWriter) {
        writer.varint(UInt64(count))
        writer.raw(bytes)
    }

    init(from reader: inout ByteReader) throws(ByteReaderError) {
        let stated = try reader.varint()
        // A header takes at least two bytes.
        guard stated <= reader.remaining / 2 else {
            throw .lengthOverLimit(length: stated, limit: reader.remaining / 2)
        }
        count = Int(stated)
        // Find the end of the headers with a copy of the reader, and then take them in one piece.
        var end = reader
        for _ in 0..<2 * count { _ = try end.skipBytes() }
        bytes = try reader.raw(count: end.offset - reader.offset)
    }
}

extension ForwardHeaders: ExpressibleByDictionaryLiteral {
    package init(dictionaryLiteral fields: (String, String)...) {
        for (name, value) in fields { append(name, value) }
    }
}

extension ByteReader {
    /// Skips a length and that many bytes, and returns their range in the reader's array.
    fileprivate mutating func skipBytes() throws(ByteReaderError) -> Range<Int> {
        try slice(max: remaining).indices
    }
}
