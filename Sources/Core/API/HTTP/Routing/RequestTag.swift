import HTTPProtocol
import Primitives

/// The `Request-Id` that names a request in answers and logs. It is the client's own `X-Request-Id`
/// if that is usable, or otherwise random.
package struct RequestTag: Hashable, Sendable {
    /// Random bits only become text in the response.
    private enum Value: Hashable {
        case given(HTTPHeaderValue)
        case drawn(UInt128)
    }

    private let value: Value
    private static var prefix: StaticString { "req_" }

    package var text: String {
        switch value {
        case .given(let header): header.text
        case .drawn(let bits): Base32.encode(bits, after: Self.prefix)
        }
    }

    /// Nil unless the text is 1…128 visible ASCII characters.
    init?(_ text: String) {
        guard 1...128 ~= text.utf8.count, text.utf8.allSatisfy({ 0x21...0x7E ~= $0 }),
            let header = HTTPHeaderValue(text)
        else { return nil }
        value = .given(header)
    }

    init(random bits: UInt128) { value = .drawn(bits) }

    init(of head: RequestHead, random: () -> UInt128) {
        self = head.fields.text("x-request-id").flatMap(RequestTag.init) ?? Self(random: random())
    }

    func addHeader(to headers: inout HeaderBlock) {
        switch value {
        case .given(let header): headers.add("Request-Id", header)
        case .drawn(let bits):
            let length = Self.prefix.utf8CodeUnitCount + Base32.uint128Length
            headers.add("Request-Id", countMax: length) { text in
                text.put(Self.prefix)
                Base32.writeBase32(bits, to: text.next(Base32.uint128Length))
            }
        }
    }
}
