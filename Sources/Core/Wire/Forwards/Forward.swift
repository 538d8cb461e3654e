// Forwards: HTTP requests that a follower passes to the leader over their peer connection, and the
// leader's responses. This file has the two messages and their encoding. `ForwardSender` splits a
// long one into chunks, and `ForwardAssembly` joins them again.

import Primitives

/// An HTTP request that a follower forwards to the leader.
package struct ForwardRequest: Hashable, Sendable {
    /// Chosen by the follower. Unique among its open forwards on this connection.
    package var id: UInt64
    package var method: String
    package var target: String
    package var headers: ForwardHeaders
    package var body: [UInt8]

    package init(
        id: UInt64, method: String, target: String, headers: ForwardHeaders, body: [UInt8]
    ) {
        self.id = id
        self.method = method
        self.target = target
        self.headers = headers
        self.body = body
    }
}

/// The leader's answer to the forward with the same id.
package struct ForwardResponse: Hashable, Sendable {
    package var id: UInt64
    package var status: UInt16
    package var headers: ForwardHeaders
    package var body: [UInt8]

    package init(id: UInt64, status: UInt16, headers: ForwardHeaders, body: [UInt8]) {
        self.id = id
        self.status = status
        self.headers = headers
        self.body = body
    }
}

extension ForwardRequest {
    /// The number of bytes that `encodePayload` writes.
    package var payloadBytes: Int {
        method.wireBytes + target.wireBytes + headers.wireBytes + body.count
    }

    func encodePayload(into writer: inout ByteWriter) {
        writer.string(method)
        writer.string(target)
        headers.encode(into: &writer)
        writer.raw(body)
    }

    init(id: UInt64, payload reader: inout ByteReader) throws(ByteReaderError) {
        self.init(
            id: id, method: try reader.string(max: reader.remaining),
            target: try reader.string(max: reader.remaining),
            headers: try ForwardHeaders(from: &reader),
            body: try reader.raw(count: reader.remaining))
    }
}

extension ForwardResponse {
    /// The number of bytes that `encodePayload` writes.
    var payloadBytes: Int { 2 + headers.wireBytes + body.count }

    func encodePayload(into writer: inout ByteWriter) {
        writer.u16(status)
        headers.encode(into: &writer)
        writer.raw(body)
    }

    init(id: UInt64, payload reader: inout ByteReader) throws(ByteReaderError) {
        self.init(
            id: id, status: try reader.u16(), headers: try ForwardHeaders(from: &reader),
            body: try reader.raw(count: reader.remaining))
    }
}

extension String {
    fileprivate var wireBytes: Int { utf8.count.varintBytes + utf8.count }
}

extension Int {
    /// The size of this number as a varint, which is its significant bits divided by seven, rounded
    /// up. 0 to 127 take one byte, and 128 takes two. Must not be negative.
    var varintBytes: Int {
        (bitWidth - (self | 1).leadingZeroBitCount + 6) / 7
    }
}
