import Testing

/// A test that leaves before its assertions passes, whatever the code does.
@Suite struct EarlyExitTests {
    @Test func noSwiftTestPassesByLeavingEarly() {
        let files = Tree.swift.filter { $0.has("@Test") }
        #expect(files.count > 100)
        expectNone(files.flatMap { findings(in: $0, Outline($0.lines).swiftExits) })
    }

    @Test func noPythonTestPassesByLeavingEarly() {
        #expect(Tree.pythonTests.count > 20)
        expectNone(Tree.pythonTests.flatMap { findings(in: $0, Outline($0.lines).pythonExits) })
    }

    @Test(arguments: [
        ("guard let a else { return }", 1), ("guard let a else {\n  return\n }", 1),
        ("if a { continue }  // why", 1), ("guard let a else { break }", 1),
        ("if let a {\n  #expect(a)\n }", 1), ("if case .a = b { #expect(c) }", 1),
        ("if let a,\n  b\n {\n  #expect(a)\n }", 1),
        ("if let a {\n  #expect(a)\n } else {\n  #expect(b)\n }", 0),
        ("guard let a else {\n  Issue.record(\n   b)\n  return\n }", 0),
        ("// Safe to skip: why.\n guard let a\n else { continue }", 0),
    ])
    func earlyExitsAreFoundInSwift(body: String, count: Int) {
        let lines = "@Test func a() {\n \(body)\n}".split(separator: "\n")
        #expect(Outline(lines).swiftExits.count == count)
    }

    @Test(arguments: [
        ("if a:\n  return\n assert b", 1), ("for a in b:\n  continue", 1), ("if a: return", 1),
        ("if a:\n  assert b", 1), ("def b():\n  return\n assert b", 0),
    ])
    func earlyExitsAreFoundInPython(body: String, count: Int) {
        let lines = "def test_a():\n \(body)".split(separator: "\n")
        #expect(Outline(lines).pythonExits.count == count)
    }

    private func findings(in file: SourceFile, _ exits: [Int]) -> [String] {
        exits.map { "\(file.path):\($0 + 1): fail here, or explain `Safe to skip:` in a comment" }
    }
}

/// Formatted code, whose indentation shows its structure. Places are line numbers from zero.
private struct Outline {
    private let lines: [String]
    private let depths: [Int]

    init(_ text: [Substring]) {
        lines = text.map { String($0.drop { $0 == " " }) }
        depths = zip(text, lines).map { $1.isEmpty ? .max : $0.utf8.count - $1.utf8.count }
    }

    var swiftExits: [Int] {
        let exit = /(^|[{:;] )(return|continue( \w+)?)( \})?( +\/\/.*)?$|else \{ break \}/
        return lines.indices.filter { lines[$0].hasPrefix("@Test") }
            .compactMap { lines[$0...].firstIndex { $0.hasBytes(of: "func ") } }
            .flatMap { test in
                statement(at: test).filter {
                    has($0, "return", "continue", "break") && lines[$0].contains(exit)
                        && !lines[start(of: $0 - 1, at: depths[$0])].hasPrefix("Issue.record(")
                } + conditionsAroundAllAssertions(of: test)
            }
            .filter { !isExplained($0) }
    }

    var pythonExits: [Int] {
        // A line that ends with a semicolon is JavaScript in a string.
        let exit = /(^|: )(return|continue)\b(?!.*;$)/
        return lines.indices.filter { begins($0, "def test", "async def test") }
            .flatMap { test in
                let body = statement(at: test).dropFirst()
                let nested = body.filter { begins($0, "def ", "async def ") }.flatMap(statement)
                return body.filter {
                    has($0, "return", "continue") && lines[$0].contains(exit)
                        && !nested.contains($0)
                } + conditionsAroundAllAssertions(of: test)
            }
            .filter { !isExplained($0) }
    }

    private func conditionsAroundAllAssertions(of test: Int) -> [Int] {
        let body = statement(at: test)
        let conditions = body.filter { lines[$0].hasPrefix("if ") }.map(statement).filter { block in
            !block.contains { has($0, "} else {", "else:", "Issue.record") }
        }
        guard !conditions.isEmpty else { return [] }
        let around = body.filter { has($0, "expect", "assert ", "Issue.record") }
            .map { assertion in conditions.first { $0.contains(assertion) }?.lowerBound }
        return around.contains(nil) ? [] : Set(around.compactMap { $0 }).sorted()
    }

    private func isExplained(_ lineIndex: Int) -> Bool {
        has(start(of: lineIndex, at: depths[lineIndex]) - 1, "Safe to skip: ")
    }

    private func statement(at lineIndex: Int) -> Range<Int> {
        let next = lines.indices[(lineIndex + 1)...].first {
            startsStatement($0, at: depths[lineIndex])
        }
        return lineIndex..<(next ?? lines.count)
    }

    private func start(of lineIndex: Int, at depth: Int) -> Int {
        (0...lineIndex).last { startsStatement($0, at: depth) } ?? lineIndex
    }

    private func startsStatement(_ lineIndex: Int, at depth: Int) -> Bool {
        depths[lineIndex] < depth
            || depths[lineIndex] == depth && !begins(lineIndex, ")", "{", "}", "else", "elif")
    }

    private func begins(_ lineIndex: Int, _ words: String...) -> Bool {
        words.contains { lines[lineIndex].hasPrefix($0) }
    }

    private func has(_ lineIndex: Int, _ words: String...) -> Bool {
        words.contains { lines[lineIndex].hasBytes(of: $0) }
    }
}
