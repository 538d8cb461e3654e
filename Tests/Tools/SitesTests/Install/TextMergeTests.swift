import Testing

@testable import Sites

struct TextMergeTests {
    /// Each letter is a line, and the base is `abcde`.
    @Test(
        arguments: [
            ("Xbcde", "abcdY", "XbcdY"), ("abXcde", "abcd", "abXcd"), ("aXcde", "aXcdeY", "aXcdeY"),
            ("aXcde", "aYcde", nil), ("aXcde", "abYde", nil), ("acde", "aXcde", nil),
        ] as [(String, String, String?)])
    func changesAreMergedUnlessTheyTouch(first: String, second: String, merged: String?) {
        func text(_ letters: String) -> [UInt8] { Array(letters.map { "\($0)\n" }.joined().utf8) }
        #expect(merge(text(first), and: text(second), from: text("abcde")) == merged.map(text))
    }

    @Test(arguments: [
        ("  listen 443 ssl http2 reuseport;\n", "  listen 443 ssl http2;\n"),
        ("  http2 on;\n  listen 443 ssl reuseport;\nmine\n", "  listen 443 ssl http2;\nmine\n"),
        ("  listen 443 ssl;\n", "  listen 443 ssl;\n"),
    ])
    func onlyTheFittingOfAnNginxSiteIsTakenBack(found: String, expected: String) {
        let model = Array("  listen 443 ssl http2;\n".utf8)
        #expect(unfitted(Array(found.utf8), like: model).asText == expected)
    }
}
