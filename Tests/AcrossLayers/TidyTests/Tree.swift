import Foundation
import Testing

/// The repository's text files, read once.
enum Tree {
    /// Three levels above this file's folder.
    static let root = URL(filePath: #filePath)
        .deletingLastPathComponent().deletingLastPathComponent().deletingLastPathComponent()
        .deletingLastPathComponent()

    static let swift = files(in: ["Sources", "Tests"]) { $0.hasSuffix(".swift") }
    static let scripts = files(in: ["scripts", "chaos", ".ci"]) { path in
        !(path.split(separator: "/").last ?? "").contains(".") || path.hasSuffix(".py")
    }
    static let pages = paths.filter { $0.hasSuffix(".md") }.compactMap(SourceFile.init)
    static let pythonTests = files(in: ["Tests"]) { $0.hasSuffix(".py") }
    /// Paths of the pages that nodes serve.
    static let webPages = paths.filter {
        $0.hasPrefix("Sources/Web/") && !$0.hasPrefix("Sources/Web/CPages/")
            && $0.split(separator: "/").count == 4
    }

    static let paths = paths(below: "") + paths(below: ".ci/")

    private static func files(in folders: [String], _ isWanted: (String) -> Bool) -> [SourceFile] {
        paths.filter { path in folders.contains { path.hasPrefix($0 + "/") } && isWanted(path) }
            .compactMap(SourceFile.init)
    }

    /// Leaves out hidden and generated files. Git can't list them in an unpacked archive.
    private static func paths(below folder: String) -> [String] {
        let names = try? FileManager.default.contentsOfDirectory(atPath: root.path + "/" + folder)
        return (names ?? []).sorted()
            .filter { !$0.hasPrefix(".") && !["__pycache__", "dist"].contains($0) }
            .flatMap { name in
                let file = root.appending(path: folder + name, directoryHint: .checkFileSystem)
                return file.hasDirectoryPath ? paths(below: folder + name + "/") : [folder + name]
            }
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

func expectNone(
    _ findings: [String], sourceLocation: SourceLocation = #_sourceLocation
) {
    guard !findings.isEmpty else { return }
    Issue.record("\n\(findings.joined(separator: "\n"))", sourceLocation: sourceLocation)
}
