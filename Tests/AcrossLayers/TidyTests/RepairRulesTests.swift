import Testing

/// The repair's rules share their module with code that calls the cluster, so their imports don't
/// prove that they are pure. They also must not name anything that such code declares.
@Test func repairRulesReachNoNetworkFileOrClock() {
    let files = Tree.swift.filter { $0.isPart(of: ["Organizer", "CommandSupport"]) }
    let rules = files.filter { $0.path.contains("/Comparison/Rules/") }
    let effects = ["import SystemIO", "import HTTPConnections", "OrganizerClient"]
    let declaration = /(?:package |final )*(?:(?:struct|enum|class|protocol) (\w+)|func (\w+\())/
    let impure = Set(
        files.filter { file in effects.contains(where: file.has) }.flatMap(\.lines)
            .filter { $0.first?.isLetter == true }
            .compactMap { $0.prefixMatch(of: declaration).flatMap { $0.1 ?? $0.2 } })
    #expect(rules.count > 10 && impure.isSuperset(of: ["ClusterClient", "SeatKeeper", "path("]))
    // These are constants.
    let allowed = ["ImportFence.pauseRecord", "ImportFence.Allotment"]
    expectNone(
        rules.flatMap { file in
            let names = impure.filter { file.has(String($0)) }
            let uses = file.lines.filter { line in
                guard !line.drop(while: \.isWhitespace).hasPrefix("//"),
                    names.contains(where: { line.hasBytes(of: String($0)) })
                else { return false }
                let code = allowed.reduce(line) { $0.replacing($1, with: "") }
                    .replacing(/"[^"\\]*"/, with: "")
                return code.matches(of: /(\w+)\(?/).contains {
                    names.contains($0.0) || names.contains($0.1)
                }
            }
            return file.findings(of: effects, "the rules get values")
                + uses.map { "\(file.path): this may have an effect: \($0)" }
        })
}
