import Primitives
import Testing

/// `vectors_sip128` of the authors' reference implementation: the message is 0, 1, 2 and so on, as
/// many bytes as the first figure says.
@Test(
    arguments: [
        (0, "a3817f04ba25a8e66df67214c7550293"), (1, "da87c1d86b99af44347659119b22fc45"),
        (7, "a1f1ebbed8dbc153c0b84aa61ff08239"), (8, "3b62a9ba6258f5610f83e264f31497b4"),
        (15, "5493e99933b0a8117e08ec0f97cfc3d9"), (16, "6ee2a4ca67b054bbfd3315bf85230577"),
        (63, "5150d1772f50834a503e069a973fbd7c"),
    ])
func sipHashMatchesThePublishedVectors(count: Int, expected: String) {
    let message = [UInt8](0..<UInt8(count))
    let key = SipHash.Key([UInt8](0..<16))
    for words in 0...count / 8 {
        var hash = SipHash(key: key)
        for word in 0..<words {
            hash.update(
                message[word * 8..<word * 8 + 8].reversed().reduce(0) { $0 << 8 | UInt64($1) })
        }
        let code = message[(words * 8)...].withUnsafeBytes { hash.finish($0) }
        #expect(Hex.encode(code.byteSwapped) == expected, "\(words) words first")
    }
}

@Test(arguments: [0, 1, 7, 8, 9, 16])
func sipHashPadsBytesWithZeros(count: Int) {
    let bytes = (0..<count).map { UInt8($0 + 1) }
    let key = SipHash.Key([UInt8](0..<16))
    var hash = SipHash(key: key)
    bytes.withUnsafeBytes { hash.update(padding: $0) }
    let whole = bytes + repeatElement(0, count: (8 - count % 8) % 8) + [9]
    let expected = whole.withUnsafeBytes { SipHash(key: key).finish($0) }
    #expect([UInt8(9)].withUnsafeBytes { hash.finish($0) } == expected)
}
