import Primitives
import Testing

/// The lists lie on both sides of the limits for the number of inline texts and for their bytes.
@Test(
    arguments: [
        [], [0], [112], [113], [111, 1, 0, 1], [100, 20, 2], Array(repeating: 14, count: 8),
        Array(repeating: 3, count: 9),
    ] as [[Int]])
func inlineTextsKeepTheirTextsInOrder(lengths: [Int]) {
    let texts = lengths.enumerated().map { String(repeating: "\($0)", count: $1) }
    let list = InlineTexts(wrappedValue: texts)
    #expect(list.count == texts.count)
    #expect(list.wrappedValue == texts)
    for (index, text) in texts.enumerated() {
        #expect(list.withText(at: index) { Array($0) } == Array(text.utf8))
    }
}
