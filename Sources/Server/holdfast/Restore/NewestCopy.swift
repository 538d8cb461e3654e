import CommandSupport
import Glibc
import NodeDirectory
import Primitives
import Raft
import SystemIO

/// Chooses among the copies that several machines have made off site, and says what it has found.
struct NewestCopy {
    private struct Candidate {
        let folder: BackupFolder
        /// How far the copy is sound, up to the point that was asked for.
        let end: LogMoment
        let isWhole: Bool

        /// Among equals, the longest log can list the most of what a restore leaves out.
        var rank: (LogIndex, Int, LogIndex) {
            (end.index, isWhole ? 1 : 0, folder.logs.last?.first ?? .zero)
        }
    }

    let path: String
    /// Whether a flawed copy shows that the cluster went on after the end of this one.
    let missesLaterEntries: Bool

    /// Nil unless `source` has folders such as `node-1/now`.
    init?(in source: String, of cluster: String?, to point: RestorePoint) throws {
        let paths = Self.names(in: source).map { "\(source)/\($0)/now" }.filter(BackupFolder.isAt)
        guard !paths.isEmpty, !BackupFolder.isAt(source) else { return nil }
        var candidates: [Candidate] = []
        var flawed: [String] = []
        for path in paths {
            do throws(BackupError) {
                let folder = try BackupFolder(path, of: cluster)
                guard folder.source != nil || cluster == nil else { continue }
                let (_, end, flaw) = try folder.way(to: point)
                Self.say("\(path) reaches \(end)\(flaw.map { ", because \($0)" } ?? "")")
                candidates.append(Candidate(folder: folder, end: end, isWhole: flaw == nil))
                if flaw != nil { flawed.append(path) }
            } catch {
                if case .mixed = error { throw error }
                Self.say("\(path) can't be used: \(error)")
                flawed.append(path)
            }
        }
        guard let best = candidates.max(by: { $0.rank < $1.rank }) else {
            throw CommandFailure("none of the copies in \(source) can be restored")
        }
        // After a restore to an earlier time, the old cluster's copy still has the longer log.
        guard candidates.allSatisfy({ $0.folder.source == best.folder.source }) else {
            let choices = candidates.map {
                "\n  --cluster \($0.folder.source?.cluster.hex ?? "")   # \($0.folder.path)"
            }
            throw CommandFailure(
                "\(source) has copies from before and after a restore. Choose one:"
                    + choices.joined()
            )
        }
        path = best.folder.path
        Self.say("using \(path)")
        // A file's name begins with an index.
        let indexes = flawed.flatMap { (try? BackupFolder.names(in: $0)) ?? [] }
            .compactMap { UInt64($0.prefix(20)) }
        missesLaterEntries = point == .end && indexes.contains { $0 > best.end.index.rawValue }
        if missesLaterEntries {
            Self.say("WARNING: a flawed copy has entries after \(best.end), which are MISSING")
        }
    }

    /// Unlike a disk's list, this one includes folders.
    private static func names(in folder: String) -> [String] {
        guard let stream = opendir(folder) else { return [] }
        defer { closedir(stream) }
        var names: [String] = []
        while let entry = readdir(stream) {
            names.append(
                withUnsafeBytes(of: &entry.pointee.d_name) {
                    String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self)
                })
        }
        return names.filter { !$0.hasPrefix(".") }.sorted()
    }

    private static func say(_ text: String) { writeToStandardError("holdfast restore: \(text)\n") }
}
