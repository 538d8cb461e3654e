import CommandSupport
import Glibc
import HTTPProtocol
import NodeDirectory
import Primitives
import SystemIO

/// Downloads a snapshot of the cluster from a node into a file. The file has a temporary name until
/// it is complete, checked and synced.
final class BackupDownload {
    private let url: String
    private let file: String
    private let mayReplace: Bool
    private let folder: String
    /// The file's name until the backup is complete.
    private let draft: String
    private var disk = PosixDisk()
    private var target: FileHandle?
    private var pace: Pacer?
    private(set) var received = 0
    private var lastProgressAt = SystemClock.monotonicNow()
    private var failure: DiskError?
    /// The last entry that the node knows to be committed. Set only if it has no leader.
    private(set) var committed: LogIndex?

    /// How long the node may stay silent. It copies its files before it sends the first byte.
    private static let silenceTimeout = Milliseconds.seconds(1_800)
    private static let progressInterval = Milliseconds.seconds(2)
    private static let stalenessMillisecondsMax = 5_000

    init(
        from url: String, to file: String, mayReplace: Bool, bytesPerSecond: Int?
    ) throws(CommandError) {
        self.url = url
        self.file = file
        self.mayReplace = mayReplace
        pace = bytesPerSecond.map { Pacer(bytesPerSecond: $0) }
        let names = file.split(separator: "/", omittingEmptySubsequences: false)
        folder = names.count == 1 ? "." : names.dropLast().joined(separator: "/") + "/"
        var random = SecureRandom()
        // Two commands with the same FILE must not share a draft.
        draft = "\(file).\(Hex.encode(random.nextUInt64())).part"
        try checkExistingFile()
    }

    func run(_ client: ClusterClient) throws(CommandError) -> SnapshotManifest {
        do throws(DiskError) {
            target = try disk.open(draft, mode: .create)
        } catch {
            throw CommandError("\(error)")
        }
        do throws(CommandError) {
            say("the node is copying its data")
            try client.stream("\(url)/cluster/backup", silence: Self.silenceTimeout) {
                self.take($1, of: $0)
            }
            return try finish()
        } catch {
            // A file that is still open would keep its space.
            if let target = target.take() { disk.close(target) }
            try? disk.remove(draft)
            throw error
        }
    }

    private func take(_ piece: [UInt8], of head: ResponseHead) -> ClusterClient.Demand {
        guard let target else { return .enough }
        let isFirstPiece = received == 0
        if isFirstPiece { warnOfStaleness(head) }
        do throws(DiskError) {
            if isFirstPiece { try requireSpace(head) }
            try disk.write(target, at: received, piece)
        } catch {
            failure = error
            return .enough
        }
        received += piece.count
        reportProgress(head)
        pace?.record(piece.count, at: SystemClock.monotonicNow())
        if let pace { SystemClock.sleep(until: pace.dueAt) }
        return .more
    }

    /// Throws if the backup won't fit with 5 % to spare. A disk that fills up would also stop the
    /// backup of the log, and perhaps a node.
    private func requireSpace(_ head: ResponseHead) throws(DiskError) {
        guard let bytes = head.fields.text("content-length").flatMap({ Int($0) }),
            let free = try? FileSystem.freeBytes(at: folder), free - bytes / 20 < bytes
        else { return }
        throw DiskError(operation: "write", path: draft, errno: ENOSPC)
    }

    /// Checks the archive, and only then gives the file its final name.
    private func finish() throws(CommandError) -> SnapshotManifest {
        do {
            if let failure { throw failure }
            if let target = target.take() {
                defer { disk.close(target) }
                try disk.sync(target)
            }
            let backup = try BackupFile(draft)
            try backup.check()
            try checkExistingFile()
            try disk.rename(draft, to: file)
            try disk.sync(directory: folder)
            return backup.manifest
        } catch let error as CommandError {
            throw error
        } catch {
            throw CommandError("\(error)")
        }
    }

    private func checkExistingFile() throws(CommandError) {
        guard !mayReplace, FileSystem.exists(file) else { return }
        throw CommandError(
            "\(file) already exists; choose another name or use --replace")
    }

    // MARK: messages

    private func warnOfStaleness(_ head: ResponseHead) {
        committed = head.fields.text("holdfast-committed-index").flatMap { UInt64($0) }
            .map { LogIndex($0) }
        guard committed == nil else { return }
        guard let text = head.fields.text("holdfast-staleness-ms"), let age = Int(text) else {
            return say("this node has not heard from a leader yet; recent sales may be missing")
        }
        guard age > Self.stalenessMillisecondsMax else { return }
        say("this node lost its leader \(age / 1_000) s ago; sales since then are missing")
    }

    private func reportProgress(_ head: ResponseHead) {
        let now = SystemClock.monotonicNow()
        guard now.milliseconds(since: lastProgressAt) >= Self.progressInterval,
            let text = head.fields.text("content-length"), let bytes = Int(text), bytes > 0
        else { return }
        lastProgressAt = now
        say("\(received * 100 / bytes)% of \(bytes) bytes")
    }

    private func say(_ text: String) { writeToStandardError("holdfast backup: \(text)\n") }
}
