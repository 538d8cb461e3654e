import CommandSupport
import SystemIO
import Testing

@testable import holdfast

/// The declarations from which parsing, help and completion come.
struct DeclarationTests {
    private let commands = CommandLineProgram.tree.commands
    private let cluster = ["HOLDFAST_URL": "http://a:1", "HOLDFAST_KEY_FILE": "k"]

    /// Each command and verb, with the words that lead to it.
    private var all: [(title: String, command: Subcommand)] {
        commands.flatMap { command in
            [("holdfast \(command.name)", command)]
                + command.verbs.map { ("holdfast \(command.name) \($0.name)", $0) }
        }
    }

    /// Parses a line as a shell would pass it, up to a redirection.
    private func parse(
        _ line: String, _ environment: [String: String] = [:]
    ) throws -> (command: Subcommand, arguments: ParsedArguments) {
        let argumentList = line.matches(of: /'([^']*)'|"([^"]*)"|(\S+)/)
            .map { String($0.1 ?? $0.2 ?? $0.3 ?? "") }.prefix { $0 != ">" }
        let command = try #require(commands.first { $0.name == argumentList[1] })
        let (verb, rest) = command.verb(in: Array(argumentList.dropFirst(2)))
        var defaults = ClusterDefaults { environment[$0] }
        return (verb ?? command, try (verb ?? command).parse(rest, &defaults))
    }

    @Test func everyCommandHasExamplesThatParse() throws {
        for (title, command) in all {
            #expect(!command.examples.isEmpty || !command.verbs.isEmpty, "\(title)")
            for example in command.examples {
                #expect(example.hasPrefix(title))
                #expect(throws: Never.self, "\(example)") { try parse(example) }
            }
        }
    }

    @Test func optionsAreDeclaredOnceWithHelp() {
        for (title, command) in all {
            let options = command.parameters.filter { $0.name != nil }
            let names = Set(options.compactMap(\.name))
            #expect(names.count == options.count, "\(title)")
            #expect(options.allSatisfy { !$0.help.isEmpty }, "\(title)")
            let inUsage = command.forms.flatMap { $0.matches(of: /--[a-z-]+/).map { String($0.0) } }
            #expect(names.isSuperset(of: inUsage), "\(title)")
        }
    }

    @Test(
        arguments: [
            ("holdfast event --json --url http://a:1 show e", "show"),
            ("holdfast event e show", "show"), ("holdfast event show list", "show"),
            ("holdfast event --search add list", "list"),
            ("holdfast certificate e", "certificate"),
        ])
    func theVerbIsFoundAnywhere(_ line: String, _ verb: String) throws {
        #expect(try parse(line).command.name == verb)
    }

    @Test(
        arguments: [
            ("event list", ["http://a:1", "k"]), ("event list --url u", ["u", nil]),
            ("event --key-file=f list", [nil, "f"]), ("event show -- --url", ["http://a:1", "k"]),
            ("cluster status", ["http://a:1", "k"]), ("cluster add u", ["http://a:1", "k"]),
            ("order compare c", ["http://a:1", "k"]), ("certificate e", ["http://a:1", "k"]),
            ("draw beacon", ["http://a:1", "k"]), ("mail --from a", ["http://a:1", "k"]),
            ("webhooks --to t --secret-file s", ["http://a:1", "k"]),
            ("venue check f", [nil, nil]),
        ] as [(String, [String?])])
    func variablesCountOnlyWithoutBothOptions(_ line: String, _ values: [String?]) throws {
        let arguments = try parse("holdfast \(line)", cluster).arguments
        #expect([arguments.value("--url"), arguments.keyFile] == values)
    }

    @Test(
        arguments: [
            ("backup --to f", ["http://a:1", "k"]), ("backup u --to f", ["u", "k"]),
            ("offsite --follow f --to t --state s", ["http://a:1", "k"]),
            ("draw check e", ["http://a:1", "k"]),
            ("draw check http://a:1/ e", ["http://a:1/", "k"]),
            // Somebody else's shop must not get the key.
            ("draw check http://b:1 e", ["http://b:1", nil]),
            ("ballot check http://b:1 e", ["http://b:1", nil]),
        ] as [(String, [String?])])
    func theURLWordMayComeFromTheEnvironment(_ line: String, _ values: [String?]) throws {
        let arguments = try parse("holdfast \(line)", cluster).arguments
        #expect([arguments.positionals[0], arguments.keyFile] == values)
    }

    @Test func emptyVariablesAreUnset() throws {
        let arguments = try parse("holdfast event list", cluster.mapValues { _ in "" }).arguments
        #expect(arguments.url == "http://127.0.0.1:8101" && arguments.keyFile == nil)
    }
}
