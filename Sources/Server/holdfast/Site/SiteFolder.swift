import CommandSupport
import SystemIO

/// A folder that `holdfast new-cluster` has written. The commands that change members or keys keep
/// it true, and `holdfast-install` copies it to the machines.
struct SiteFolder {
    let path: String

    init(_ path: String) { self.path = path.withoutTrailingSlashes }

    /// The ids of its folders `node-N`, in ascending order. Some may have yet to join.
    var nodeIDs: [Int] { numbers(after: "node-") }

    /// The folders of its groups, if it has several.
    var groups: [SiteFolder] { numbers(after: "group-").map { SiteFolder("\(path)/group-\($0)") } }

    func configuration(of id: Int) -> String { "\(path)/node-\(id)/holdfast/node.json" }

    /// The file whose `members` count.
    var firstConfiguration: String { configuration(of: nodeIDs.first ?? 1) }

    /// The paths of the files in one of its folders. Empty if there is no such folder.
    func files(in folder: String) -> [String] {
        FileSystem.names(in: "\(path)/\(folder)").map { "\(path)/\(folder)/\($0)" }
            .filter(FileSystem.isFile)
    }

    /// Replaces a file in one step.
    static func write(_ bytes: [UInt8], to path: String) throws {
        guard (try? readFile(path)) != bytes else { return }
        let parts = path.split(separator: "/", omittingEmptySubsequences: false)
        var disk = PosixDisk()
        try disk.writeFile(
            String(parts.last ?? ""), in: parts.dropLast().joined(separator: "/"), bytes)
    }

    private func numbers(after prefix: String) -> [Int] {
        FileSystem.names(in: path).filter { $0.hasPrefix(prefix) }
            .compactMap { Int($0.dropFirst(prefix.count)) }.sorted()
    }
}
