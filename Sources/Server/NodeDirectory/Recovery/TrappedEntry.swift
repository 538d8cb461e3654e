package import Primitives
import SystemIO

/// The entry that a node was applying when it trapped. The node's last act is to write this note,
/// so a kill or a power failure leaves none.
package struct TrappedEntry: Hashable, Sendable {
    package var index: LogIndex
    /// The command's place in the entry, from 0.
    package var command: Int

    package init(index: LogIndex, command: Int) {
        self.index = index
        self.command = command
    }

    /// Returns nil if the directory has no such note.
    package init?(in directory: DirectoryLayout) {
        let bytes = (try? readFile(Self.file(in: directory))) ?? []
        let words = String(decoding: bytes, as: UTF8.self).split(whereSeparator: \.isWhitespace)
        guard words.count == 2, let index = UInt64(words[0]), let command = UInt32(words[1]),
            1...UInt64(Int64.max) ~= index
        else { return nil }
        self.init(index: LogIndex(index), command: Int(command))
    }

    package func write(to directory: DirectoryLayout) {
        var disk = PosixDisk()
        let text = Array("\(index.rawValue) \(command)\n".utf8)
        try? disk.writeFile(DirectoryLayout.trappedName, in: directory.path, text)
    }

    package static func remove(from directory: DirectoryLayout) {
        var disk = PosixDisk()
        try? disk.remove(file(in: directory))
    }

    private static func file(in directory: DirectoryLayout) -> String {
        "\(directory.path)/\(DirectoryLayout.trappedName)"
    }

    /// The runbook's page, as the package installs it.
    package static let runbook =
        "Sources/Documentation/Operations/Runbook/Restore.md#an-entry-that-stops-every-node"
}
