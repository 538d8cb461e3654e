/// Puts the members' addresses into the lists that `holdfast new-cluster` has written, and leaves
/// the rest of each file as it is.
struct AddressChange {
    private let urls: [String]
    /// Of present and former members.
    private let known: Set<String>

    init(from former: [String], to urls: [String]) {
        self.urls = urls
        known = Set(former + urls)
    }

    /// A program's settings name the nodes as `A,B`, `--url A --url B` or `--node A --node B`.
    func applied(toArguments text: String) -> String {
        let (prefix, suffix) = ("ARGUMENTS=\"", "\"")
        return text.split(separator: "\n", omittingEmptySubsequences: false).map { line in
            guard line.hasPrefix(prefix), line.dropFirst(prefix.count).hasSuffix(suffix) else {
                return String(line)
            }
            var words: [String] = []
            var isListed = false
            for word in line.dropFirst(prefix.count).dropLast().split(separator: " ") {
                guard word.split(separator: ",").contains(where: { known.contains(String($0)) })
                else {
                    words.append(String(word))
                    continue
                }
                let option = ["--url", "--node"].contains(words.last) ? words.popLast() : nil
                guard !isListed else { continue }
                isListed = true
                words +=
                    option.map { name in urls.flatMap { [name, $0] } }
                    ?? [urls.joined(separator: ",")]
            }
            return prefix + words.joined(separator: " ") + suffix
        }.joined(separator: "\n")
    }

    /// nginx names each node in lines such as `server A backup;`. Consecutive lines with the same
    /// parameters are one list.
    func applied(toUpstreams text: String) -> String {
        var lines: [String] = []
        var listed: ArraySlice<Substring>?
        for line in text.split(separator: "\n", omittingEmptySubsequences: false) {
            let words = line.split { $0 == " " || $0 == ";" }
            guard words.count > 1, words[0] == "server", known.contains("http://\(words[1])") else {
                lines.append(String(line))
                listed = nil
                continue
            }
            guard listed != words.dropFirst(2) else { continue }
            listed = words.dropFirst(2)
            lines += urls.map { url in
                String(line).replacing(words[1], with: url.dropFirst("http://".count))
            }
        }
        return lines.joined(separator: "\n")
    }
}
