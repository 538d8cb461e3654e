import Foundation

/// The repository's text files, read once.
enum Tree {
    /// Two levels above this file's folder.
    static let root = URL(filePath: #filePath)
        .deletingLastPathComponent().deletingLastPathComponent().deletingLastPathComponent()

    static let swift = files(in: ["Sources", "Tests"]) { $0.hasSuffix(".swift") }
    static let scripts = files(in: ["scripts", "chaos", ".ci"]) { path in
        !(path.split(separator: "/").last ?? "").contains(".") || path.hasSuffix(".py")
    }
    static let pages = files(in: ["."]) { $0.hasSuffix(".md") }
    /// Paths of the pages that nodes serve.
    static let webPages = paths(in: [":(glob)Sources/Web/*/*", ":!Sources/Web/CPages"])

    private static func files(in folders: [String], _ isWanted: (String) -> Bool) -> [SourceFile] {
        paths(in: folders).filter(isWanted).compactMap(SourceFile.init)
    }

    /// Files that Git tracks or doesn't ignore.
    private static func paths(in folders: [String]) -> [String] {
        let git = Process()
        git.executableURL = URL(filePath: "/usr/bin/env")
        git.arguments =
            [
                "git", "-C", root.path, "ls-files", "-z", "--cached", "--others",
                "--exclude-standard",
            ] + folders
        let output = Pipe()
        git.standardOutput = output
        guard (try? git.run()) != nil else { return [] }
        let names = output.fileHandleForReading.readDataToEndOfFile()
        git.waitUntilExit()
        return names.split(separator: 0).map { String(decoding: $0, as: UTF8.self) }
    }
}

struct SourceFile {
    /// Relative to the package's root, with slashes.
    let path: String
    let lines: [Substring]
    private let text: String

    /// Returns nil if the file was deleted or isn't text.
    init?(_ path: String) {
        let file = Tree.root.appending(path: path)
        guard let text = try? String(contentsOf: file, encoding: .utf8) else { return nil }
        self.path = path
        self.text = text
        lines = text.split(separator: "\n", omittingEmptySubsequences: false)
    }

    func has(_ word: String) -> Bool { text.hasBytes(of: word) }

    /// Whether it belongs to one of these targets.
    func isPart(of targets: Set<Substring>) -> Bool {
        path.hasPrefix("Sources/")
            && targets.contains(path.split(separator: "/").dropFirst(2).first ?? "")
    }

    /// Lines that have one of the words, outside of comments.
    func findings(of words: [String], _ reason: String) -> [String] {
        // Most files contain none of the words, and this is much faster than checking each line.
        let words = words.filter { text.hasBytes(of: $0) }
        guard !words.isEmpty else { return [] }
        return lines.enumerated().flatMap { number, line -> [String] in
            let code = line.drop { $0 == " " }
            guard !code.hasPrefix("//") else { return [] }
            return words.filter(line.contains).map { "\(path):\(number + 1): `\($0)`: \(reason)" }
        }
    }
}

extension StringProtocol {
    /// Much faster than `contains`, which compares characters.
    func hasBytes(of word: String) -> Bool { withCString { strstr($0, word) != nil } }
}
