import Foundation
import Testing

/// The manual names a test for each rule of the providers that Holdfast depends on.
struct RuleTableTests {
    @Test func eachRuleHasItsTest() throws {
        let folder = URL(filePath: #filePath).deletingLastPathComponent()
        let page = folder.appending(path: "../../../Sources/Documentation/Contributing/StandIns.md")
        let names = try String(contentsOf: page, encoding: .utf8)
            .matches(of: /`(\w+Tests)\.(\w+)` \|\n/)
        #expect(names.count >= 19)
        for name in names {
            let file = folder.appending(path: "\(name.1).swift")
            let text = try String(contentsOf: file, encoding: .utf8)
            #expect(text.contains("func \(name.2)("), "\(name.1).\(name.2)")
        }
    }
}
