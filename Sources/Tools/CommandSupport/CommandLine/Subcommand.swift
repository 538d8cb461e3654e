import Glibc
import HTTPProtocol
package import SystemIO

/// Declares a command such as `holdfast event`, or one of its verbs such as `add`: its help, its
/// parameters and its action. `run` parses the arguments, calls the action, and prints any error.
package struct Subcommand {
    package typealias Action = (ParsedArguments) throws -> Int32

    package let name: String
    /// Appears in the list of commands, and as the first line of the command's help.
    package let summary: String
    /// What follows the name in each usage line. If there are none, the parameters give one line.
    package let forms: [String]
    /// Paragraphs, which the help wraps anew.
    let description: String
    package let parameters: [Parameter]
    /// Whole command lines. A test parses each of them.
    package let examples: [String]
    package let verbs: [Subcommand]
    /// Returns the exit code. Nil if the command needs a verb.
    let action: Action?
    /// Whether the command keeps running after errors. Such a command says at startup which
    /// settings come from the environment, because no final error would show that.
    private var isService = false

    package var service: Subcommand {
        var copy = self
        copy.isService = true
        return copy
    }

    package init(
        _ name: String, _ summary: String, forms: [String] = [], description: String = "",
        parameters: [Parameter] = [], examples: [String] = [], verbs: [Subcommand] = [],
        action: Action? = nil
    ) {
        self.name = name
        self.summary = summary
        self.forms = forms
        self.description = description
        self.parameters = parameters
        self.examples = examples
        self.verbs = verbs
        self.action = action
    }

    /// An organizer's verb. It also has `Parameter.client`, and succeeds unless it throws.
    package static func client(
        _ name: String, _ summary: String, description: String = "", parameters: [Parameter] = [],
        examples: [String], action: @escaping (ParsedArguments) throws -> Void
    ) -> Subcommand {
        Subcommand(
            name, summary, description: description, parameters: parameters + Parameter.client,
            examples: examples
        ) { arguments in
            try action(arguments)
            return ExitCode.success
        }
    }

    var positionals: [Parameter] { parameters.filter { $0.name == nil } }
    var options: [Parameter] { parameters.filter { $0.name != nil } }

    package var syntax: CommandSyntax {
        func names(_ isWanted: (Parameter) -> Bool) -> Set<String> {
            Set(parameters.filter(isWanted).compactMap(\.name))
        }
        return CommandSyntax(
            positionals: positionals.map(\.label), options: names { $0.placeholder != nil },
            repeatable: names(\.isRepeatable), flags: names { $0.placeholder == nil })
    }

    /// Runs the command, and prints its help or its errors.
    /// - Parameter arguments: those after the command's name.
    /// - Returns: the exit code.
    package func run(_ arguments: [String], of program: String = "holdfast") -> Int32 {
        let (verb, rest) = verb(in: arguments)
        let command = verb ?? self
        let title = "\(program) \(name)" + (verb.map { " \($0.name)" } ?? "")
        if asksForHelp(arguments) {
            writeToStandardOutput(command.help(title))
            return ExitCode.success
        }
        if arguments.isEmpty, action == nil {
            writeToStandardError(help(title))
            return ExitCode.usage
        }
        var defaults = ClusterDefaults { getenv($0).map { String(cString: $0) } }
        do {
            guard let action = command.action else { throw missingVerb(in: rest) }
            let parsed = try command.parse(rest, &defaults)
            if command.isService { writeToStandardError(defaults.takeNotes()) }
            return try action(parsed)
        } catch {
            let isMisuse = error is UsageError || (error as? CommandError)?.isMisuse == true
            let advice = isMisuse ? "; see `\(title) --help`" : ""
            let keyFileNote = defaults.keyFileNote(after: "\(error)")
            let notes = defaults.takeNotes(misuse: isMisuse ? "\(error)" : nil) + keyFileNote
            writeToStandardError(
                "\(JournalPriority.error.prefix)\(program) \(name): \(error)\(advice)\n\(notes)")
            return isMisuse ? ExitCode.usage : ExitCode.failure
        }
    }

    /// Separates the verb from the other arguments, which may also precede it.
    package func verb(in arguments: [String]) -> (Subcommand?, rest: [String]) {
        let matches = arguments.indices.filter { index in
            verbs.contains { $0.name == arguments[index] }
        }
        guard let index = matches.first(where: { !isValue($0, of: arguments) }) ?? matches.first
        else { return (nil, arguments) }
        var rest = arguments
        let name = rest.remove(at: index)
        return (verbs.first { $0.name == name }, rest)
    }

    /// Whether the argument follows an option that has a value in any of the verbs.
    private func isValue(_ index: Int, of arguments: [String]) -> Bool {
        index > 0 && verbs.contains { $0.syntax.options.contains(arguments[index - 1]) }
    }

    private func missingVerb(in arguments: [String]) -> UsageError {
        let names = verbs.map(\.name)
        let known = "; use one of: \(names.joined(separator: ", "))"
        let index = arguments.indices.first {
            !arguments[$0].hasPrefix("-") && !isValue($0, of: arguments)
        }
        guard let word = index.map({ arguments[$0] }) else {
            return UsageError("missing command\(known)")
        }
        // Other programs, such as gh, use these verbs.
        let meant = ["create": "add", "view": "show", "edit": "set", "ls": "list"][word] ?? word
        let advice = suggestion(for: meant, among: names) ?? known
        return UsageError("\(word): unknown command\(advice)")
    }

    /// Parses the arguments after the verb, and adds the environment's values.
    package func parse(
        _ arguments: [String], _ defaults: inout ClusterDefaults
    ) throws(UsageError) -> ParsedArguments {
        let syntax = syntax
        let options = Set(parameters.compactMap(\.name))
        var reader = CommandLineReader<UsageError>(
            arguments, positionals: ["[WORD…]"], options: options)
        var given: Set<String> = []
        while let option = try reader.next() {
            guard options.contains(option) else {
                let known = parameters.compactMap(\.name) + ["--help"]
                throw UsageError(
                    "\(reader.unknownOption)\(suggestion(for: option, among: known) ?? "")")
            }
            if syntax.options.contains(option) { _ = try reader.value() }
            given.insert(option)
        }
        if reader.positionals.count > positionals.count, let word = reader.positionals.first,
            let meant = suggestion(for: word, among: verbs.map(\.name))
        {
            throw UsageError("\(word): unknown command\(meant)")
        }
        let added = defaults.arguments(for: self, options: given, words: reader.positionals)
        let parsed = try ParsedArguments(added + arguments, syntax)
        for name in parameters.filter(\.isRequired).compactMap(\.name) {
            _ = try parsed.required(name)
        }
        return parsed
    }
}

/// Returns a text such as ` (did you mean event?)`, with the closest names that `typed` may be a
/// misspelling or an abbreviation of. For `cluster status`, only the last word counts.
func suggestion(for typed: String, among names: [String]) -> String? {
    func letters(_ text: Substring) -> [UInt8] {
        Array(text.lowercased().filter { $0 != "-" }.utf8)
    }
    let own = letters(typed.prefix(64))
    let distances = names.map { name in
        let other = letters(name.split(separator: " ").last ?? "")
        let distance = editDistance(from: own, to: other)
        let isClose = distance <= min(2, other.count / 3)
        let isAbbreviation = min(own.count, other.count) >= 3 && zip(own, other).allSatisfy(==)
        return isClose ? distance : isAbbreviation ? 2 : Int.max
    }
    guard let least = distances.min(), least < .max else { return nil }
    let closest = zip(names, distances).filter { $0.1 == least }.map(\.0)
    return " (did you mean \(closest.joined(separator: " or "))?)"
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
    package var url: String { (value("--url") ?? Parameter.defaultURL).withoutTrailingSlashes }
}
