package import SystemIO

/// A command of `holdfast`, with its usage and its implementation.
package struct Subcommand {
    /// A word after the command's name, such as `block` in `holdfast event block`. A new one also
    /// needs a line in the command's help.
    package struct Verb {
        /// Nil for the command's default action.
        package var name: String?
        package var syntax: CommandSyntax
        /// Returns the exit code.
        package var run: (ParsedArguments) throws -> Int32

        /// A verb that calls a cluster.
        package init(
            _ name: String, _ words: [String] = [], options: Set<String> = [],
            repeatable: Set<String> = [], flags: Set<String> = [],
            _ run: @escaping (ParsedArguments) throws -> Void
        ) {
            self.name = name
            syntax = CommandSyntax(
                words: words, options: options,
                repeatable: repeatable.union(["--url", "--key-file"]),
                flags: flags.union(["--json"]))
            self.run = { words in
                try run(words)
                return ExitCode.success
            }
        }

        package init(
            _ name: String?, _ syntax: CommandSyntax,
            _ run: @escaping (ParsedArguments) throws -> Int32
        ) {
            self.name = name
            self.syntax = syntax
            self.run = run
        }
    }

    package let name: String
    /// Appears in the list of commands, and as the first line of the command's help.
    package let summary: String
    /// The rest of its help.
    package let help: String
    package let verbs: [Verb]

    /// The last lines of the help for commands that call a cluster.
    package static let clientOptions = """
          --url URL          any node's address, http://127.0.0.1:8101 by default
          --key-file FILE    file with an organizer's or administrator's key
          --json             print the API's response instead of a table

        """

    /// The last lines of the help for commands that inspect a stopped node's directory.
    package static let stoppedNodeOptions = """
          --json      print JSON

        DIR is the `data_dir` of the node's configuration. Stop the node first. It can't start while
        this command runs. The command changes nothing in DIR.

        """

    package init(_ name: String, _ summary: String, help: String, verbs: [Verb]) {
        self.name = name
        self.summary = summary
        self.help = help
        self.verbs = verbs
    }

    /// A command without verbs.
    package init(
        _ name: String, _ summary: String, help: String, _ syntax: CommandSyntax,
        _ run: @escaping (ParsedArguments) throws -> Int32
    ) {
        self.init(name, summary, help: help, verbs: [Verb(nil, syntax, run)])
    }

    /// Runs the command, and prints its help or its errors.
    /// - Parameter arguments: those after the command's name.
    /// - Returns: the exit code.
    package func run(_ arguments: [String]) -> Int32 {
        if asksForHelp(arguments) {
            writeToStandardOutput("holdfast \(name): \(summary)\n\n\(help)")
            return ExitCode.success
        }
        do {
            let (verb, rest) = try verb(of: arguments)
            return try verb.run(try ParsedArguments(rest, verb.syntax))
        } catch {
            return report(error)
        }
    }

    /// Separates the verb from the other arguments. Options may precede the verb.
    private func verb(of arguments: [String]) throws(UsageError) -> (Verb, [String]) {
        for (place, argument) in arguments.enumerated() {
            guard let verb = verbs.first(where: { $0.name == argument }) else { continue }
            var rest = arguments
            rest.remove(at: place)
            return (verb, rest)
        }
        if let plain = verbs.first(where: { $0.name == nil }) { return (plain, arguments) }
        let known = "use one of: \(verbs.compactMap(\.name).joined(separator: ", "))"
        guard let word = arguments.first(where: { !$0.hasPrefix("-") }) else {
            throw UsageError("missing command; \(known)")
        }
        throw UsageError("\(word): unknown command; \(known)")
    }

    private func report(_ error: any Error) -> Int32 {
        let isMisuse = error is UsageError || (error as? CommandFailure)?.isMisuse == true
        let advice = isMisuse ? "; see `holdfast \(name) --help`" : ""
        writeToStandardError("\(JournalPriority.error.prefix)holdfast \(name): \(error)\(advice)\n")
        return isMisuse ? ExitCode.usage : ExitCode.failure
    }
}

/// The options that several commands share.
extension ParsedArguments {
    package enum Form {
        case text
        case json
    }

    package var form: Form { has("--json") ? .json : .text }
    package var keyFile: String? { value("--key-file") }
    /// The URL of a node, without a trailing slash.
    package var url: String { (value("--url") ?? "http://127.0.0.1:8101").withoutTrailingSlashes }
}
