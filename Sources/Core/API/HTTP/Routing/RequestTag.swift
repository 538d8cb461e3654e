import HTTPProtocol
import Primitives

/// The `Request-Id` that names a request in answers and logs. It is the client's own `X-Request-Id`
/// if that is usable, or otherwise random.
package struct RequestTag: Hashable, Sendable {
    /// Neither case allocates. Random bits only become text in the response.
    private enum Value: Hashable {
        case fromClient(ArraySlice<UInt8>)
        case generated(UInt128)
    }

    private let value: Value
    private static var prefix: StaticString { "req_" }
    private static var generatedLength: Int { prefix.utf8CodeUnitCount + Base32.uint128Length }

    package var text: String {
        switch value {
        case .fromClient(let bytes): String(decoding: bytes, as: UTF8.self)
        case .generated(let bits): Base32.encode(bits, after: Self.prefix)
        }
    }

    init(random bits: UInt128) { value = .generated(bits) }

    /// A client's id is usable if it has 1…128 visible ASCII characters.
    init(of head: RequestHead, random: () -> UInt128) {
        if let bytes = head.fields.first("x-request-id"), 1...128 ~= bytes.count,
            bytes.withUnsafeBufferPointer({ $0.allSatisfy { 0x21...0x7E ~= $0 } })
        {
            value = .fromClient(bytes)
        } else {
            value = .generated(random())
        }
    }

    func addHeader(to headers: inout HeaderBlock) {
        switch value {
        case .fromClient(let bytes):
            bytes.withUnsafeBufferPointer { id in
                headers.add("Request-Id", countMax: id.count) { $0.put(id) }
            }
        case .generated(let bits):
            headers.add("Request-Id", countMax: Self.generatedLength) { text in
                text.put(Self.prefix)
                Base32.writeBase32(bits, to: text.next(Base32.uint128Length))
            }
        }
    }

    /// Calls `use` with the id if this node generated it. It isn't called for a client's own id,
    /// which is already in the request's head.
    package func withGeneratedText(_ use: (UnsafeBufferPointer<UInt8>) -> Void) {
        guard case .generated(let bits) = value else { return }
        withUnsafeTemporaryAllocation(of: UInt8.self, capacity: Self.generatedLength) { space in
            let text = space.extracting(0..<Self.generatedLength)
            text.put(Self.prefix, at: 0)
            let digits = text.extracting(Self.prefix.utf8CodeUnitCount..<Self.generatedLength)
            Base32.writeBase32(bits, to: digits)
            use(UnsafeBufferPointer(text))
        }
    }
}
