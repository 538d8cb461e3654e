import HTTPProtocol
import Primitives
import Testing

/// Writing JSON, and reading it back.
struct JSONWriterTests {
    func json(_ write: (inout [UInt8]) -> Void) -> String {
        var bytes: [UInt8] = []
        write(&bytes)
        return String(decoding: bytes, as: UTF8.self)
    }

    @Test func commasAppearOnlyBetweenMembersAndElements() {
        let text = json { bytes in
            bytes.appendJSONObject { hold in
                hold.field("hold_id", "hold_1")
                hold.array("seat_ids") { seats in
                    for seat in ["A-1", "A-2"] { seats.element(seat) }
                }
                hold.array("none") { _ in }
                hold.object("inner") { inner in
                    inner.object("empty") { _ in }
                    inner.array("nested") { nested in
                        nested.element(JSONValue.array([.integer(1)]))
                        nested.object { $0.field("a", true) }
                        nested.element(false)
                    }
                }
                hold.field("amount", 12_345)
            }
        }
        #expect(
            text == #"{"hold_id":"hold_1","seat_ids":["A-1","A-2"],"none":[],"#
                + #""inner":{"empty":{},"nested":[[1],{"a":true},false]},"amount":12345}"#)
    }

    @Test func aWriterAppends() {
        let text = json { bytes in
            bytes = utf8("[")
            bytes.appendJSONArray { _ in }
            bytes.appendJSONObject { $0.field("a", 1) }
        }
        #expect(text == #"[[]{"a":1}"#)
    }

    /// Tried at every position, alone or after another, in texts shorter and longer than a word.
    @Test func charactersThatNeedEscapingAreFoundAnywhere() {
        for character in (0..<0x180).compactMap(Unicode.Scalar.init) {
            let needsEscape = character.value < 0x20 || "\"\\".unicodeScalars.contains(character)
            for (before, after) in [(0, 0), (3, 2), (7, 8), (8, 0), (13, 9)] {
                let text =
                    String(repeating: "!", count: before) + String(character)
                    + String(repeating: "~", count: after)
                let written = json { text.appendJSON(to: &$0) }
                #expect((written != "\"\(text)\"") == needsEscape, "\(written)")
            }
        }
    }

    @Test func dynamicKeysAreEscaped() {
        let text = json { bytes in
            bytes.appendJSONObject { sections in
                sections.field(key: "a\"b", 1)
                sections.object(key: "\n") { $0.field("x", 2) }
                sections.array(key: "é") { $0.element(3) }
            }
        }
        #expect(text == #"{"a\"b":1,"\n":{"x":2},"é":[3]}"#)
    }

    @Test(
        arguments: [
            ("", "\"\""), ("plain", "\"plain\""), ("a\"b\\c", #""a\"b\\c""#),
            ("\n\r\t", #""\n\r\t""#),
            ("\u{0}\u{8}\u{B}\u{C}\u{1F}", #""\u0000\u0008\u000b\u000c\u001f""#),
            ("\u{7F}/é€🎫\u{2028}", "\"\u{7F}/é€🎫\u{2028}\""), ("{", "\"{\""), ("[", "\"[\""),
            (
                "a long text, without an escape, that needs the heap",
                "\"a long text, without an escape, that needs the heap\""
            ),
        ])
    func onlyRequiredCharactersAreEscaped(text: String, expected: String) {
        #expect(json { text.appendJSON(to: &$0) } == expected)
    }

    @Test func scalarsAreWrittenCorrectly() {
        #expect(json { Int64.min.appendJSON(to: &$0) } == "-9223372036854775808")
        #expect(json { Int64.max.appendJSON(to: &$0) } == "9223372036854775807")
        #expect(json { UInt64.max.appendJSON(to: &$0) } == "18446744073709551615")
        #expect(json { 0.appendJSON(to: &$0) } == "0")
        #expect(json { (-10).appendJSON(to: &$0) } == "-10")
        #expect(json { String?.none.appendJSON(to: &$0) } == "null")
        #expect(json { String?.some("x").appendJSON(to: &$0) } == "\"x\"")
        #expect(json { JSONFragment(utf8("{\"a\":[]}")).appendJSON(to: &$0) } == "{\"a\":[]}")
    }

    @Test func aBraceAtTheEndOfAStringOpensNothing() {
        let text = json { bytes in
            bytes.appendJSONArray { array in
                array.element("{")
                array.element(JSONFragment(utf8("[]")))
                array.element("[")
                array.element(1)
            }
        }
        #expect(text == #"["{",[],"[",1]"#)
    }

    @Test func randomTreesSurviveTheRoundTrip() throws {
        var random = PRNG(seed: 8_259)
        for _ in 0..<500 {
            let tree = randomTree(&random, depth: 0)
            var bytes: [UInt8] = []
            tree.appendJSON(to: &bytes)
            #expect(try JSONValue(parsing: bytes) == tree)
        }
    }
}
