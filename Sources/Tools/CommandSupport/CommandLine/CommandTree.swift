import SystemIO

/// The top level of a command-line program. It finds the command that the first argument names, and
/// runs it. It adds the commands `help`, `version` and `completion`, which every program has.
package struct CommandTree {
    package struct Group {
        let title: String
        /// Whether the first screen has the commands' summaries, and not just their names.
        let isFeatured: Bool
        let commands: [Subcommand]

        package init(_ title: String, isFeatured: Bool = false, _ commands: [Subcommand]) {
            self.title = title
            self.isFeatured = isFeatured
            self.commands = commands
        }
    }

    /// A page of the help that isn't about one command.
    package struct Topic {
        let name: String
        let summary: String
        let text: String

        package init(
            _ name: String, _ summary: String, list: [(String, String)] = [], text: String = ""
        ) {
            self.name = name
            self.summary = summary
            let heading = name.uppercased().replacing("-", with: " ")
            self.text = HelpText.list(heading, list) + HelpText.paragraphs(text)
        }

        fileprivate init(listing groups: [Group]) {
            name = "commands"
            summary = "all commands, and what each one does"
            text = groups.map(\.list).joined(separator: "\n")
        }
    }

    let name: String
    private let title: String
    private let groups: [Group]
    let topics: [Topic]

    package var commands: [Subcommand] { groups.flatMap(\.commands) }

    /// - Parameters:
    ///   - title: the first line of the help.
    ///   - version: a summary of the command `version`, and what it prints.
    package init(
        _ name: String, title: String, version: (summary: String, text: String), groups: [Group],
        topics: [Topic] = []
    ) {
        let builtIn = [
            Subcommand.completion(of: name),
            Subcommand("version", version.summary, examples: ["\(name) version"]) { _ in
                writeToStandardOutput(version.text)
                return ExitCode.success
            },
            // `run` answers this one, because it needs the whole tree.
            Subcommand(
                "help", "print the help of a command or a topic",
                parameters: [.positional("[COMMAND…]")], examples: ["\(name) help commands"]
            ) { _ in ExitCode.success },
        ]
        self.name = name
        self.title = title
        self.groups = groups + [Group("other", builtIn)]
        self.topics = [Topic(listing: self.groups)] + topics
    }

    /// - Returns: the exit code.
    package func run(_ arguments: [String]) -> Int32 {
        guard let first = arguments.first else {
            writeToStandardError(firstScreen)
            return ExitCode.usage
        }
        var (word, rest) = (first, Array(arguments.dropFirst()))
        switch first {
        case "help", "--help", "-h":
            printHelp(of: rest.filter { !$0.hasPrefix("-") })
            return ExitCode.success
        case Self.completionRequest:
            writeToStandardOutput(completions(of: rest).map { "\($0)\n" }.joined())
            return ExitCode.success
        case "version", "--version", "-V":
            (word, rest) = ("version", asksForHelp(rest) ? ["--help"] : [])
        default: break
        }
        if let command = commands.first(where: { $0.name == word }) {
            return command.run(rest, of: name)
        }
        let verbs = commands.flatMap { command in
            command.verbs.filter { $0.name == word }.map { "\(command.name) \($0.name)" }
        }
        let names = commands.map(\.name) + topics.map { "help \($0.name)" }
        let meant = suggestion(for: word, among: names + verbs) ?? ""
        writeToStandardError("\(name): unknown command \(word)\(meant); see `\(name) --help`\n")
        return ExitCode.usage
    }

    /// Prints the help of a command or a topic. For an unknown name, it prints the nearest help
    /// and a hint.
    private func printHelp(of words: [String]) {
        if let topic = topics.first(where: { $0.name == words.first }) {
            return writeToStandardOutput(
                "\(name) help \(topic.name): \(topic.summary)\n\n\(topic.text)")
        }
        var text = firstScreen
        var title = name
        var choices = commands
        for word in words where !choices.isEmpty {
            guard let command = choices.first(where: { $0.name == word }) else {
                let names = choices.map(\.name) + (title == name ? topics.map(\.name) : [])
                let meant = suggestion(for: word, among: names) ?? ""
                writeToStandardOutput(text)
                return writeToStandardError("\n\(title): unknown help topic \(word)\(meant)\n")
            }
            title += " \(word)"
            (text, choices) = (command.help(title), command.verbs)
        }
        writeToStandardOutput(text)
    }

    private var firstScreen: String {
        let others = groups.filter { !$0.isFeatured }.map { group in
            ("\(group.title):", group.commands.map(\.name).joined(separator: ", "))
        }
        return HelpText.page(
            title, ["\(name) COMMAND [OPTIONS]"],
            groups.filter(\.isFeatured).map(\.list).joined(separator: "\n"),
            HelpText.list("MORE COMMANDS", others),
            HelpText.list("HELP TOPICS", topics.map { ($0.name, $0.summary) }),
            "For options and examples, use `\(name) help COMMAND`.\n")
    }
}

extension CommandTree.Group {
    fileprivate var list: String {
        HelpText.list("\(title.uppercased()) COMMANDS", commands.map { ($0.name, $0.summary) })
    }
}
