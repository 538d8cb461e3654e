import HTTPProtocol
import Primitives

/// The `Request-Id` that names a request in answers and logs. It is the client's own `X-Request-Id`
/// if that is usable, or otherwise random.
package struct RequestTag: Hashable, Sendable {
    /// Neither case allocates. Random bits only become text in the response.
    private enum Value: Hashable {
        case given(ArraySlice<UInt8>)
        case drawn(UInt128)
    }

    private let value: Value
    private static var prefix: StaticString { "req_" }
    private static var drawnLength: Int { prefix.utf8CodeUnitCount + Base32.uint128Length }

    package var text: String {
        switch value {
        case .given(let bytes): String(decoding: bytes, as: UTF8.self)
        case .drawn(let bits): Base32.encode(bits, after: Self.prefix)
        }
    }

    init(random bits: UInt128) { value = .drawn(bits) }

    /// A client's id is usable if it has 1…128 visible ASCII characters.
    init(of head: RequestHead, random: () -> UInt128) {
        if let bytes = head.fields.first("x-request-id"), 1...128 ~= bytes.count,
            bytes.withUnsafeBufferPointer({ $0.allSatisfy { 0x21...0x7E ~= $0 } })
        {
            value = .given(bytes)
        } else {
            value = .drawn(random())
        }
    }

    func addHeader(to headers: inout HeaderBlock) {
        switch value {
        case .given(let bytes):
            bytes.withUnsafeBufferPointer { id in
                headers.add("Request-Id", countMax: id.count) { $0.put(id) }
            }
        case .drawn(let bits):
            headers.add("Request-Id", countMax: Self.drawnLength) { text in
                text.put(Self.prefix)
                Base32.writeBase32(bits, to: text.next(Base32.uint128Length))
            }
        }
    }

    /// Passes on the id if this node drew it. A client's own id is already in the request's head.
    package func withDrawnText(_ use: (UnsafeBufferPointer<UInt8>) -> Void) {
        guard case .drawn(let bits) = value else { return }
        withUnsafeTemporaryAllocation(of: UInt8.self, capacity: Self.drawnLength) { space in
            let text = space.extracting(0..<Self.drawnLength)
            text.put(Self.prefix, at: 0)
            let digits = text.extracting(Self.prefix.utf8CodeUnitCount..<Self.drawnLength)
            Base32.writeBase32(bits, to: digits)
            use(UnsafeBufferPointer(text))
        }
    }
}
