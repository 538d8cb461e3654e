/// Updates the lists of the members' addresses in the files that `holdfast new-cluster` has
/// written, and leaves the rest of each file as it is.
struct AddressChange {
    private let urls: [String]
    /// The URLs of present and former members, by which a list is recognised.
    private let known: Set<String>

    init(from former: [String], to urls: [String]) {
        self.urls = urls
        known = Set(former + urls)
    }

    /// Updates a service's settings file. Its `ARGUMENTS` line names the nodes as `A,B`,
    /// `--url A --url B` or `--node A --node B`.
    func applied(toArguments text: String) -> String {
        let (prefix, suffix) = ("ARGUMENTS=\"", "\"")
        return text.split(separator: "\n", omittingEmptySubsequences: false).map { line in
            guard line.hasPrefix(prefix), line.dropFirst(prefix.count).hasSuffix(suffix) else {
                return String(line)
            }
            var tokens: [String] = []
            var isListed = false
            for token in line.dropFirst(prefix.count).dropLast().split(separator: " ") {
                guard token.split(separator: ",").contains(where: { known.contains(String($0)) })
                else {
                    tokens.append(String(token))
                    continue
                }
                // This token names a node. Replace the first such token with the whole new list,
                // and drop the others, each with its option.
                let option = ["--url", "--node"].contains(tokens.last) ? tokens.popLast() : nil
                guard !isListed else { continue }
                isListed = true
                tokens +=
                    option.map { name in urls.flatMap { [name, $0] } }
                    ?? [urls.joined(separator: ",")]
            }
            return prefix + tokens.joined(separator: " ") + suffix
        }.joined(separator: "\n")
    }

    /// Updates an nginx site, which names each node in lines such as `server A backup;`.
    /// Consecutive lines with the same parameters are one list.
    func applied(toUpstreams text: String) -> String {
        var lines: [String] = []
        var listed: ArraySlice<Substring>?
        for line in text.split(separator: "\n", omittingEmptySubsequences: false) {
            let tokens = line.split { $0 == " " || $0 == ";" }
            guard tokens.count > 1, tokens[0] == "server", known.contains("http://\(tokens[1])")
            else {
                lines.append(String(line))
                listed = nil
                continue
            }
            // `listed` has the parameters of the list that was just written. Drop that list's other
            // old lines.
            guard listed != tokens.dropFirst(2) else { continue }
            listed = tokens.dropFirst(2)
            lines += urls.map { url in
                String(line).replacing(tokens[1], with: url.dropFirst("http://".count))
            }
        }
        return lines.joined(separator: "\n")
    }
}
