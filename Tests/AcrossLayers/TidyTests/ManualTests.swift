import Testing

@Test func noPageOfTheManualHasOver3000Words() {
    let pages = Tree.pages.filter { $0.path.hasPrefix("Sources/Documentation/") }
    #expect(pages.count > 50)
    expectNone(
        pages.filter { $0.lines.flatMap { $0.split(separator: " ") }.count > 3_000 }
            .map { "\($0.path) is too long. Remove whole cases" })
}

/// The compiler checks an example if it is a part of a source file.
@Test func swiftExamplesForContributorsAreExcerpts() throws {
    func flattened(_ lines: some Sequence<Substring>) -> String {
        lines.map { $0.drop { $0 == " " } }.filter { !$0.isEmpty }.joined(separator: "\n")
    }
    let page = try #require(SourceFile("Sources/Documentation/Contributing/Extending.md"))
    let examples = page.lines.split { $0.hasSuffix("```swift") }.dropFirst()
        .map { flattened($0.prefix { !$0.hasSuffix("```") }) }
    #expect(!examples.isEmpty)
    for example in examples {
        let beginning = String(example.prefix { $0 != "\n" })
        let files = Tree.swift.filter { $0.has(beginning) }
        #expect(files.contains { flattened($0.lines).hasBytes(of: example) }, "\(example)")
    }
}
