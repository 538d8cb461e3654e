/// Declares a positional argument or an option of a command. Parsing, help, completion and the
/// manual page all come from this one declaration.
package struct Parameter: Sendable {
    /// What a shell offers as the value.
    package enum Kind: Equatable, Sendable {
        case text
        case file
        case folder
        case choice([String])
    }

    /// An option's name, such as `--name`. Nil for a positional argument.
    package let name: String?
    /// The value's name in the help, such as `FILE`. Nil for a flag, which has no value.
    package let placeholder: String?
    package let help: String
    package private(set) var kind: Kind
    private(set) var isRequired = false
    private(set) var isRepeatable = false
    private(set) var variable: ClusterVariable?

    /// The parameter as it is typed, such as `--name NAME`.
    package var label: String { [name, placeholder].compactMap(\.self).joined(separator: " ") }

    private init(_ name: String?, _ placeholder: String?, _ help: [String]) {
        self.name = name
        self.placeholder = placeholder
        self.help = help.joined(separator: " ")
        let bare = placeholder?.filter(\.isLetter)
        kind = bare == "FILE" ? .file : bare == "DIR" ? .folder : .text
    }

    /// A positional argument. `[SEAT]` is optional, and `SEAT…` may be repeated. The placeholders
    /// `FILE` and `DIR` imply their kinds, here and in an option.
    package static func positional(_ placeholder: String, _ help: String...) -> Parameter {
        Parameter(nil, placeholder, help)
    }

    /// An option with a value, such as `--name NAME`, or a flag without one, such as `--yes`.
    /// - Parameter help: pieces of one text, which are joined with blanks.
    package static func option(_ label: String, _ help: String...) -> Parameter {
        let parts = label.split(separator: " ").map(String.init)
        return Parameter(parts[0], parts.dropFirst().first, help)
    }

    package var required: Parameter { with { $0.isRequired = true } }
    package var repeatable: Parameter { with { $0.isRepeatable = true } }
    package var file: Parameter { with { $0.kind = .file } }

    /// The values that the help lists and a shell offers. The command itself checks the value.
    package func choices(_ values: [String]) -> Parameter { with { $0.kind = .choice(values) } }

    private func with(_ change: (inout Parameter) -> Void) -> Parameter {
        var copy = self
        change(&copy)
        return copy
    }
}

/// The environment variables that name a cluster.
enum ClusterVariable: String, CaseIterable {
    case url = "HOLDFAST_URL"
    case keyFile = "HOLDFAST_KEY_FILE"
}

/// The parameters that several commands share.
extension Parameter {
    static let defaultURL = "http://127.0.0.1:8101"

    package static let url = urlOption("")
    /// `--url` of a command that goes on when a node fails.
    package static let urls = urlOption(
        ". If you repeat it, the next node takes over when one fails")
    package static let json = option("--json", "print JSON")
    package static let yes = option("--yes", "don't ask for confirmation")
    package static let organizerKey = keyFile("an organizer's or administrator's key").repeatable
    package static let operatorKey = keyFile("an operator's or administrator's key").repeatable

    /// The options of an organizer's command that calls a cluster.
    package static let client: [Parameter] = [
        url, organizerKey, option("--json", "print the API's response instead of a table"),
    ]

    package static func keyFile(_ key: String) -> Parameter {
        option("--key-file FILE", "file with \(key); HOLDFAST_KEY_FILE by default")
            .with { $0.variable = .keyFile }
    }

    /// A command's first argument, if that is the cluster's address.
    package static func positionalURL(_ help: String) -> Parameter {
        positional("URL", "\(help); HOLDFAST_URL by default").with { $0.variable = .url }
    }

    private static func urlOption(_ note: String) -> Parameter {
        option("--url URL", "any node's address; by default HOLDFAST_URL, or \(defaultURL)\(note)")
            .repeatable.with { $0.variable = .url }
    }
}
