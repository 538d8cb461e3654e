import Testing

/// The simulator's planted bugs stand in the product's sources, and must never reach its programs.
@Suite struct PlantedBugTests {
    /// The bugs exist only if the compiler gets `-DMUTANTS`. `scripts/parts/package/programs` also
    /// checks each program that it ships.
    @Test func theProductHasNoPlantedBug() throws {
        let manifests = try ["Package.swift", "cluster-configs/container/Dockerfile"].map {
            try #require(SourceFile($0))
        }
        let uses = (manifests + Tree.scripts).flatMap { file in
            file.lines.indices.filter { file.lines[$0].contains(/^[^#]*(-D|")MUTANTS/) }.map {
                // The declaration that the line belongs to.
                let start = file.lines[...$0].last { $0.first?.isLetter == true }
                return "\(file.path): \(start ?? "")"
            }
        }
        #expect(uses == ["scripts/parts/prerequisites: test_build=("])
        let users = Tree.scripts.filter { $0.has("{test_build[") }.map(\.path)
        #expect(users.allSatisfy { !$0.contains("package") && $0 != "scripts/cluster" }, "\(users)")
    }

    /// A reviewer must be able to verify a safety rule without reading around a bug.
    @Test func eachPlantedBugStandsOnItsOwn() {
        let files = Tree.swift.filter {
            $0.path.hasPrefix("Sources/") && !$0.path.hasSuffix("/Mutant.swift")
        }
        let lines = files.flatMap { $0.lines.filter { $0.hasBytes(of: ".isPlanted") } }
        #expect(!lines.isEmpty)
        expectNone(
            lines.filter { $0.prefixMatch(of: /\s*if Mutant\.\w+\.isPlanted( \{|,|$)/) == nil }
                .map { "use `plant`, or begin an `if` with the bug: \($0)" })
    }
}
