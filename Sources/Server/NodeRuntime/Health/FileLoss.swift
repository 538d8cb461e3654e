import NodeDirectory
import SystemIO

/// Files that a running node has lost, and that its next start needs.
enum FileLoss: Equatable, Sendable {
    /// The node has written the log's files again, or somebody has put the files back.
    case repaired
    case log
    case identity
    /// The file may still be there, but the node may not use it.
    case inaccessible(path: String, errno: Int32)

    /// Nil if the node may use all that exist of the directory's main parts.
    static func ofAccess(to layout: DirectoryLayout) -> FileLoss? {
        let paths = [layout.path, layout.identityFile, layout.logDirectory, layout.shardDirectory]
        for path in paths {
            let isFolder = path != layout.identityFile
            if let errno = FileSystem.accessError(at: path, isFolder: isFolder) {
                return .inaccessible(path: path, errno: errno)
            }
        }
        return nil
    }

    var summary: StaticString {
        switch self {
        case .repaired, .log, .identity: "files were deleted"
        case .inaccessible: "files can't be used"
        }
    }

    var advice: String {
        let danger =
            "so this node can't start again. Don't restart it before you have read \"Deleted "
            + "files\" in the runbook."
        return switch self {
        case .repaired:
            "Its Raft log or its identity was deleted, but is back in place. Nothing is lost. Stop "
                + "whatever deletes files in its `data_dir`, and then restart the node."
        case .log: "Files of its Raft log were deleted and can't be written again, \(danger)"
        case .identity: "The file `identity` in its `data_dir` was deleted, \(danger)"
        case .inaccessible(let path, let errno):
            "It can't use \(path): \(SystemError.text(errno)). Check the owner, the permissions "
                + "and the disk: see \"Files that the node can't use\" in the runbook."
        }
    }
}
