import CommandSupport
import NodeDirectory
import Primitives
import Raft
import SystemIO

/// Chooses the best of several off-site copies of a backup folder, and prints what it has found.
/// For example, if `node-1/now` is intact up to entry 900 and `node-2/now` up to 950, it takes the
/// second.
struct NewestCopy {
    private struct Candidate {
        let folder: BackupFolder
        /// How far the copy is sound, up to the point that was asked for.
        let end: LogMoment
        let isWhole: Bool

        /// Ranks by how far the copy can be restored, then by whether it is undamaged, and then by
        /// the length of its log, because a longer log can list more of what a restore leaves out.
        var rank: (LogIndex, Int, LogIndex) {
            (end.index, isWhole ? 1 : 0, folder.logs.last?.first ?? .zero)
        }
    }

    let path: String
    /// Whether any copy is damaged or incomplete. Nobody can tell how far that copy went.
    let mayMissLaterEntries: Bool

    /// Nil unless `source` has folders such as `node-1/now`.
    init?(in source: String, of cluster: String?, to point: RestorePoint) throws {
        let paths = FileSystem.names(in: source).map { "\(source)/\($0)/now" }
            .filter(BackupFolder.exists)
        guard !paths.isEmpty, !BackupFolder.exists(source) else { return nil }
        var candidates: [Candidate] = []
        var isAnyFlawed = false
        for path in paths {
            do throws(BackupError) {
                let folder = try BackupFolder(path, of: cluster)
                // Skip a copy that has no files of the cluster that `--cluster` names.
                guard folder.source != nil || cluster == nil else { continue }
                let (_, end, flaw) = try folder.restorePlan(to: point)
                Self.report("\(path) reaches \(end)\(flaw.map { ", because \($0)" } ?? "")")
                candidates.append(Candidate(folder: folder, end: end, isWhole: flaw == nil))
                if flaw != nil { isAnyFlawed = true }
            } catch {
                if case .mixed = error { throw error }
                Self.report("\(path) can't be used: \(error)")
                isAnyFlawed = true
            }
        }
        guard let best = candidates.max(by: { $0.rank < $1.rank }) else {
            throw CommandError("none of the copies in \(source) can be restored")
        }
        // Refuse to choose between copies of different clusters. After a restore to an earlier
        // time, the old cluster's copy still has the longer log, and would win.
        guard candidates.allSatisfy({ $0.folder.source == best.folder.source }) else {
            let choices = candidates.map {
                "\n  --cluster \($0.folder.source?.cluster.hex ?? "")   # \($0.folder.path)"
            }
            throw CommandError(
                "\(source) has copies from before and after a restore. Choose one:"
                    + choices.joined()
            )
        }
        path = best.folder.path
        Self.report("using \(path)")
        mayMissLaterEntries = isAnyFlawed
        if isAnyFlawed {
            Self.report(
                "WARNING: entries after \(best.end) may be MISSING, because a copy is flawed")
        }
    }

    private static func report(_ text: String) {
        writeToStandardError("holdfast restore: \(text)\n")
    }
}
