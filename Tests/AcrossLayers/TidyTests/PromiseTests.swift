import Foundation
import Testing

/// A reader who doubts a promise must be able to find its proof.
@Test func everyPromiseHasItsProof() throws {
    let page = try #require(SourceFile("Sources/Verification/README.md"))
    let rows = page.lines.drop { !$0.hasPrefix("| promise |") }.dropFirst(2)
        .prefix { $0.hasPrefix("|") }
        .map { $0.split(separator: "|").map { $0.trimmingCharacters(in: .whitespaces) } }
    #expect(rows.count > 10)
    let rules = try #require(Tree.swift.first { $0.path.hasSuffix("/Violation.swift") })
    let mutants = try #require(Tree.swift.first { $0.path.hasSuffix("/Mutant.swift") })
    let invariants = try #require(SourceFile("Sources/Documentation/Reference/Invariants.md"))
    let catches = try #require(SourceFile("Sources/Documentation/Contributing/Simulation.md")).lines
        .drop { !$0.hasPrefix("| caught by |") }.prefix { $0.hasPrefix("|") }
    #expect(catches.count > 10)
    // The page's command runs these layers.
    let layers = ["Raft", "Inventory", "NodeCore"]
    #expect(page.has("scripts/test \(layers.joined(separator: " ")) "))
    let tests = Tree.swift.filter { file in
        layers.contains { file.path.contains("/\($0)Tests/") }
    }
    for row in rows {
        try #require(row.count == 6)
        var names = row.map { $0.trimmingCharacters(in: ["`"]) }
        let invariant = names.remove(at: 2)
        #expect(invariant == "—" || invariants.has("| \(invariant) |"), "\(invariant)")
        #expect(rules.has("= \"\(names[1])\""), "no rule: \(names[1])")
        #expect(tests.contains { $0.has("func \(names[2])(") }, "no test: \(names[2])")
        #expect(names[4] == "—" || SourceFile("chaos/\(names[4])") != nil, "no \(names[4])")
        // A bug proves only the rule that catches it.
        let caught = catches.first { $0.hasPrefix("| \(names[1]) |") }
        if names[3] == "—" {
            #expect(caught == nil, "has a planted bug: \(names[1])")
        } else {
            #expect(mutants.has("\"\(names[3])\""), "no planted bug: \(names[3])")
            #expect(
                caught?.contains("`\(names[3])`") == true, "\(names[1]) does not catch \(names[3])")
        }
    }
}
