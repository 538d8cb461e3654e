import Primitives
import Testing

@Suite struct TextCursorTests {
    @Test func aCursorAppendsOnlyWhatWasPut() {
        var bytes = Array("a".utf8)
        bytes.appendText(countMax: 100) { text in
            text.put("=")
            text.put([UInt8]())
            text.put(Array("b ".utf8))
            text.put(WallTime(86_399_999))
        }
        #expect(String(decoding: bytes, as: UTF8.self) == "a=b 1970-01-01T23:59:59.999Z")
    }

    @Test(arguments: [0, 9, 10, -1, .max, .min] as [Int64])
    func aCursorHasSpaceForEveryNumber(number: Int64) {
        var bytes: [UInt8] = []
        bytes.appendText(countMax: TextCursor.decimalLengthMax) { $0.put(decimal: number) }
        bytes.appendDecimal(UInt64.max)
        #expect(String(decoding: bytes, as: UTF8.self) == "\(number)\(UInt64.max)")
    }

    @Test func writingBeyondACursorsSpaceTraps() async {
        await #expect(processExitsWith: .failure) {
            var bytes: [UInt8] = []
            bytes.reserveCapacity(100)
            bytes.appendText(countMax: 3) { text in
                text.put("ab")
                text.put("cd")
            }
        }
    }
}
