import Primitives
import Testing

struct Base64Tests {
    /// RFC 4648 §10.
    @Test(arguments: [
        ("", ""), ("f", "Zg=="), ("fo", "Zm8="), ("foo", "Zm9v"), ("foob", "Zm9vYg=="),
    ])
    func base64MatchesRFC4648sVectors(text: String, encoded: String) {
        #expect(Base64.encode(Array(text.utf8)) == encoded)
        #expect(Base64.decode(encoded.utf8) == Array(text.utf8))
        #expect(Base64.decode(encoded.utf8.filter { $0 != UInt8(ascii: "=") }) == Array(text.utf8))
    }

    @Test func base64RoundTripsEveryByte() {
        #expect(Base64.decode(Base64.encode(Array(0...255)).utf8) == Array(0...255))
    }

    @Test(arguments: ["Z", "Zm9vY", "Zg==Zg==", "Zm 9v", "Zm-_"])
    func invalidBase64IsRejected(text: String) { #expect(Base64.decode(text.utf8) == nil) }
}
