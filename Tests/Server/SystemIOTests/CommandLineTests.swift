import SystemIO
import Testing

/// The command lines that all programs accept and refuse.
struct CommandLineTests {
    private static let syntax = CommandSyntax(
        positionals: ["FILE", "[SEAT…]"], options: ["--name", "--count"], repeatable: ["--node"],
        flags: ["--json"])

    /// The parsed arguments, in one line.
    private static func read(_ line: [String]) -> String {
        do throws(UsageError) {
            let parsed = try ParsedArguments(line, syntax)
            var parts = parsed.positionals
            if let name = parsed.value("--name") { parts.append("name=\(name)") }
            if let count = try parsed.integer("--count", in: 1...9) {
                parts.append("count=\(count)")
            }
            if parsed.has("--json") { parts.append("json") }
            return (parts + parsed.values("--node").map { "node=\($0)" }).joined(separator: " ")
        } catch {
            return "\(error)"
        }
    }

    @Test(
        arguments: [
            (["f"], "f"),
            (["f", "A-1", "A-2"], "f A-1 A-2"),
            // Options may appear anywhere, with their values after a blank or an equals sign.
            (["--name", "n", "f", "--json", "A-1"], "f A-1 name=n json"),
            (["f", "--name=a=b", "--count=3"], "f name=a=b count=3"),
            (["f", "--name", "-x"], "f name=-x"),
            (["f", "--name", "--other"], "f name=--other"),
            (["f", "--name=--json"], "f name=--json"),
            (["f", "--node", "a", "--node=b"], "f node=a node=b"),
            (["f", "--json", "--json"], "f json"),
            // Standard input, and arguments that begin like options.
            (["-"], "-"),
            (["f", "--json", "--", "-1", "--name"], "f -1 --name json"),

            ([], "expected FILE [SEAT…]"),
            (["f", "--nope", "x"], "--nope: unknown argument"),
            (["f", "-j"], "-j: unknown argument"),
            (["f", "--name"], "--name: missing value"),
            (["f", "--name", "--json"], "--name: missing value"),
            (["f", "--name="], "--name: empty"),
            (["f", "--name", ""], "--name: empty"),
            (["f", "--name", "a", "--name", "b"], "--name: given twice"),
            (["f", "--json=yes"], "--json: doesn't take a value"),
            (["f", "--count", "10"], "--count: must be a whole number, 1…9, not '10'"),
            (["f", "--count", "many"], "--count: must be a whole number, 1…9, not 'many'"),
        ])
    func aCommandLineIsParsedOrItsErrorIsNamed(_ line: [String], _ result: String) {
        #expect(Self.read(line) == result)
    }

    @Test func anExtraArgumentIsNamed() {
        #expect(throws: UsageError("x: unknown argument")) {
            try ParsedArguments(["--json", "x"], CommandSyntax(flags: ["--json"]))
        }
        #expect(throws: UsageError("expected FILE")) {
            try ParsedArguments(["f", "x"], CommandSyntax(positionals: ["FILE"]))
        }
    }

    @Test(
        arguments: [
            (["--help"], true), (["-h"], true), (["--nope", "x", "--help"], true), ([], false),
            (["help"], false), (["f", "--", "-h"], false),
        ])
    func helpIsGivenWhateverElseIsAsked(_ line: [String], _ isHelp: Bool) {
        #expect(asksForHelp(line) == isHelp)
    }
}
