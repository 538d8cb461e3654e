// Formats the `--help` of commands, wrapped to 80 columns. `scripts/package` makes the manual pages
// from these texts, so it depends on their layout.

extension Subcommand {
    /// - Parameter title: the words that lead to this command, such as `holdfast event add`.
    package func help(_ title: String) -> String {
        let required = parameters.filter(\.isRequired).map(\.label)
        let rest = options.count > required.count ? ["[OPTIONS]"] : []
        let own =
            forms.isEmpty
            ? [(positionals.map(\.label) + required + rest).joined(separator: " ")] : forms
        let usages = (action == nil ? [] : own) + (verbs.isEmpty ? [] : ["COMMAND [OPTIONS]"])
        let list = verbs.map {
            (([$0.name] + $0.positionals.map(\.label)).joined(separator: " "), $0.summary)
        }
        return HelpText.page(
            "\(title): \(summary)", usages.map { "\(title) \($0)" },
            HelpText.paragraphs(description), HelpText.list("COMMANDS", list),
            HelpText.list("ARGUMENTS", positionals.filter { !$0.help.isEmpty }.map(\.helpEntry)),
            HelpText.list("OPTIONS", options.map(\.helpEntry)),
            HelpText.examples(examples + verbs.prefix(3).compactMap(\.examples.first)),
            verbs.isEmpty ? "" : "For a command's options, use `\(title) COMMAND --help`.\n")
    }
}

extension Parameter {
    fileprivate var helpEntry: (String, String) {
        guard case .choice(let values) = kind else { return (label, help) }
        return (label, "\(help) {\(values.joined(separator: "|"))}")
    }
}

/// The parts of a help text. Each ends with a line feed, or is empty.
enum HelpText {
    private static let columnsMax = 80
    /// A longer name in a list gets a line of its own.
    private static let nameColumnsMax = 26

    static func page(_ title: String, _ usages: [String], _ parts: String...) -> String {
        let usage = usages.enumerated().map { index, line in
            wrap(phrases(line), after: index == 0 ? "USAGE: " : "       ", indentation: 11)
        }
        return (["\(title)\n", usage.joined()] + parts).filter { !$0.isEmpty }.joined(
            separator: "\n")
    }

    /// Wraps each paragraph. A paragraph that is indented stays as it is.
    static func paragraphs(_ text: String) -> String {
        text.split(separator: "\n\n").map { paragraph in
            paragraph.hasPrefix(" ")
                ? "\(paragraph)\n" : wrap(paragraph.split(whereSeparator: \.isWhitespace))
        }.joined(separator: "\n")
    }

    static func list(_ heading: String, _ entries: [(String, String)]) -> String {
        guard !entries.isEmpty else { return "" }
        let width = entries.map(\.0.count).filter { $0 <= nameColumnsMax }.max() ?? 0
        let lines = entries.map { name, text in
            let (own, shared) = name.count > width ? ("  \(name)\n", "") : ("", name)
            let start = "  \(shared)" + String(repeating: " ", count: width - shared.count + 2)
            return own
                + wrap(
                    text.split(whereSeparator: \.isWhitespace), after: start, indentation: width + 4
                )
        }
        return "\(heading)\n\(lines.joined())"
    }

    static func examples(_ lines: [String]) -> String {
        let wrapped = lines.map { wrap(phrases($0), after: "  ", indentation: 6, lineEnd: " \\") }
        return lines.isEmpty ? "" : "EXAMPLES\n\(wrapped.joined())"
    }

    /// Splits a command line in front of each option, so that a value stays with its option.
    private static func phrases(_ line: String) -> [Substring] {
        line.replacing(" --", with: "\n--").replacing(" [", with: "\n[")
            .split(separator: "\n").map { $0.last == " " ? $0.dropLast() : $0 }
    }

    private static func wrap(
        _ pieces: [Substring], after start: String = "", indentation: Int = 0, lineEnd: String = ""
    ) -> String {
        var (text, line) = ("", start + (pieces.first ?? ""))
        for piece in pieces.dropFirst() {
            if line.count + 1 + piece.count + lineEnd.count > columnsMax {
                text += line + lineEnd + "\n"
                line = String(repeating: " ", count: indentation) + piece
            } else {
                line += " " + piece
            }
        }
        return text + line + "\n"
    }
}
