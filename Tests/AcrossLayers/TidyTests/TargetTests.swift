import Testing

/// The targets decide how long a layer's tests take to build, and where a test belongs.
@Suite struct TargetTests {
    /// A target as `Package.swift` declares it.
    private struct Target {
        let dependencies: [Substring]
        let path: Substring

        var files: [SourceFile] { Tree.swift.filter { $0.path.hasPrefix(path + "/") } }

        var linesOfCode: Int {
            files.flatMap(\.lines).map { $0.drop { $0 == " " } }
                .count { !$0.isEmpty && !$0.hasPrefix("//") }
        }
    }

    private let targets: [Substring: Target]

    init() throws {
        let manifest = try #require(SourceFile("Package.swift")).lines.joined()
        let declaration = /name: "([\w-]+)",\s*(?:dependencies: \[(.*?)\],\s*)?path: "(.*?)"/
        targets = Dictionary(
            uniqueKeysWithValues: manifest.matches(of: declaration).map {
                let dependencies = ($0.2 ?? "").matches(of: /"(.+?)"/).map(\.1)
                return ($0.1, Target(dependencies: dependencies, path: $0.3))
            })
    }

    private func allDependencies(of name: Substring) -> Set<Substring> {
        Set((targets[name]?.dependencies ?? []).flatMap { allDependencies(of: $0).union([$0]) })
    }

    @Test func everyDependencyIsImported() {
        #expect(targets.count > 80)
        expectNone(
            targets.flatMap { name, target in
                let imported = target.files.flatMap(\.lines).filter { $0.hasBytes(of: "import ") }
                    .compactMap { $0.wholeMatch(of: /(?:@?\w+ )*import (\w+)/)?.1 }
                return target.dependencies.filter {
                    !imported.contains($0.replacing("-", with: "_"))
                }
                .map { "\(name) doesn't import \($0)" }
            }.sorted())
    }

    @Test(arguments: [("RaftTests", 10_000), ("WriteAheadLogTests", 15_000)])
    func lowLayersTestsCompileLittleElse(tests: Substring, linesMax: Int) {
        let lines = allDependencies(of: tests).compactMap { targets[$0]?.linesOfCode }.reduce(0, +)
        #expect((1...linesMax).contains(lines))
    }

    @Test func commandsThatOnlyCallANodeDoNotWaitForItsCode() {
        let dependencies = allDependencies(of: "Organizer")
        #expect(dependencies.contains("CommandSupport"))
        #expect(dependencies.isDisjoint(with: ["Raft", "NodeCore", "API"]))
    }

    @Test func programOnlyStartsThings() throws {
        #expect(try #require(targets["holdfast"]).linesOfCode <= 2_000)
    }

    @Test func noFolderHasMoreThanFortyFilesOfTestCode() {
        let files = Tree.paths.filter {
            $0.hasPrefix("Tests/") && $0.contains(/\.(swift|py|m?js)$/)
        }
        let folders = Dictionary(grouping: files) { $0.split(separator: "/").dropLast() }
        expectNone(
            folders.filter { $0.value.count > 40 }
                .map { "\($0.key.joined(separator: "/")) has \($0.value.count) files" })
    }

    @Test func nothingImportsAPythonTestFile() {
        #expect(Tree.pythonTests.count > 100)
        let words = ["from test_", "from try_", "import test_", "import try_"]
        expectNone(Tree.pythonTests.flatMap { $0.findings(of: words, "use a module of helpers") })
    }
}
