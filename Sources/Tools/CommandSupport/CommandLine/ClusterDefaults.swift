import SystemIO

/// Supplies a command's `--url` and `--key-file` from the environment variables `HOLDFAST_URL` and
/// `HOLDFAST_KEY_FILE`. If the user types either option, both variables are ignored, so that
/// `--url` never sends one cluster's key to another cluster.
package struct ClusterDefaults {
    package static let help = """
        HOLDFAST_URL is the address of any node, or of an edge. HOLDFAST_KEY_FILE is the path of a
        file with your key. They count only if a command has neither --url nor --key-file, so that
        an option can't combine one cluster's address with another's key. An empty variable counts
        as unset.

        `backup`, `offsite`, `draw check` and `ballot check` take the address as their first word,
        and use HOLDFAST_URL if you leave it out. The two checks are also for other people's shops,
        so they send the key of HOLDFAST_KEY_FILE only to the address in HOLDFAST_URL.

        For https addresses, SSL_CERT_FILE names a file with further certificates to trust, and
        https_proxy names a proxy.
        """

    private var values: [ClusterVariable: String] = [:]
    private var used: [(variable: ClusterVariable, value: String)] = []
    /// The variables that the command would have used without `--url` or `--key-file`.
    private var overridden: [ClusterVariable] = []

    package init(_ environment: (String) -> String?) {
        for variable in ClusterVariable.allCases {
            values[variable] = environment(variable.rawValue).flatMap { $0.isEmpty ? nil : $0 }
        }
    }

    /// Returns the arguments that the variables add in front of those that were typed.
    mutating func arguments(
        for command: Subcommand, options: Set<String>, words: [String]
    ) -> [String] {
        let hasURLWord =
            command.positionals.first?.variable == .url && words.count >= command.positionals.count
        let ownURL = (values[.url] ?? Parameter.defaultURL).withoutTrailingSlashes
        // `draw check` and `ballot check` take a URL and an event. The URL may be somebody else's
        // shop, which must not get the key.
        if hasURLWord, command.positionals.count > 1, words[0].withoutTrailingSlashes != ownURL {
            return []
        }
        return command.parameters.compactMap { parameter in
            guard let variable = parameter.variable, let value = values[variable],
                parameter.name != nil || !hasURLWord
            else { return nil }
            guard options.isDisjoint(with: ["--url", "--key-file"]) else {
                let isTyped = parameter.name.map(options.contains) ?? false
                if !isTyped { overridden.append(variable) }
                return nil
            }
            used.append((variable, value))
            return parameter.name.map { "\($0)=\(value)" } ?? value
        }
    }

    /// Returns a warning if the error suggests `--key-file`, which would change the address too.
    func keyFileNote(after error: String) -> String {
        guard error.contains("--key-file"), used.contains(where: { $0.variable == .url })
        else { return "" }
        return "note: --key-file turns HOLDFAST_URL off, so pass the address too, "
            + "or set HOLDFAST_KEY_FILE instead\n"
    }

    /// Returns notes that say which variables were used or ignored, because nothing on the command
    /// line shows that. A second call returns nothing.
    /// - Parameter misuse: an error in the command line. Values that it doesn't name are left out.
    mutating func takeNotes(misuse: String? = nil) -> String {
        defer { (used, overridden) = ([], []) }
        let sources = used.filter { misuse?.contains($0.value.withoutTrailingSlashes) ?? true }
            .map { "\($0.value) is from the environment variable \($0.variable.rawValue)" }
        let reason = "counts only if a command has neither --url nor --key-file"
        return (sources + overridden.map { "\($0.rawValue) \(reason)" })
            .map { "note: \($0)\n" }.joined()
    }
}
