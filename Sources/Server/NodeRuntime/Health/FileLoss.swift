/// Files that were deleted under a running node, and that its next start needs.
enum FileLoss: Sendable {
    /// The node has written the log's files again, or somebody has put the files back.
    case repaired
    case log
    case identity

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
        }
    }
}
