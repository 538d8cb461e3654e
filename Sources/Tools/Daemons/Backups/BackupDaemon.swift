import CommandSupport
import Inventory
import NodeDirectory
import Primitives
import Raft
import SystemIO

/// The main loop of `holdfast backup --follow`. It copies the cluster's Raft log into a folder as
/// the log grows, and adds a snapshot each day. A restore starts from a snapshot, and replays the
/// log after it.
///
/// The daemon also checks the folder in the background, takes a new snapshot if a file is damaged,
/// and removes old files. An *incident* is a problem that it reports to the nodes' `GET /health`.
struct BackupDaemon: ~Copyable {
    private typealias Download = Result<SnapshotManifest, CommandError>

    private var folder: FolderWriter
    private let nodes: LogNodes
    private let keyFile: String?
    private let bytesPerSecond: Int?
    private var retention: Retention
    /// Reads the folder back from time to time, as a restore would.
    private var survey = FolderSurvey()
    /// The thread that downloads a snapshot, so that the log is copied meanwhile.
    private var download: (url: String, file: String, thread: Thread, result: Mailbox<Download>)?
    private var downloadCount = 0
    private var downloadBeganAt = MonotonicTime.zero
    private var mayDownloadAt = MonotonicTime.zero
    private var failedDownloads = 0
    private var snapshotIncident: String?
    /// When this run last added a snapshot. The log's clock may differ from this machine's.
    private var snapshotAt = WallTime.zero
    private var nextCleanupAt = MonotonicTime.zero
    /// How many answers since the last new entry have said that the next entry is compacted away.
    private var goneCount = 0

    private static let pause = Milliseconds(100)
    /// The pause after a page of at least `backlogBytes`, which suggests that more entries are
    /// waiting.
    private static let backlogPause = Milliseconds(5)
    private static let backlogBytes = 128 * 1_024

    init(
        _ urls: [String], into path: String, keyFile: String?, keepDays: Int, bytesPerSecond: Int?
    ) throws {
        let nodes = try LogNodes(urls, keyFile: keyFile)
        folder = try FolderWriter(path)
        self.nodes = nodes
        self.keyFile = keyFile
        self.bytesPerSecond = bytesPerSecond
        retention = Retention(days: keepDays)
    }

    /// Runs until it is stopped, or an error needs an operator's attention.
    mutating func run(telling health: MachineReporter, until isStopped: () -> Bool) throws {
        try folder.findEnd()
        if let next = folder.next { report("continuing \(folder.path) at entry \(next.rawValue)") }
        // Close the open log file at the end, because `holdfast offsite` copies only closed files.
        defer { try? folder.closeFile() }
        while !isStopped() {
            try beginAgainIfDamaged()
            if folder.isFileDue { try folder.closeFile() }
            try finishDownload()
            let bytes = try copyPage()
            if bytes != nil {
                try removeOldFiles()
                health.record(nodes.incident ?? snapshotIncident)
            }
            let hasBacklog = (bytes ?? 0) >= Self.backlogBytes
            let pause = hasBacklog ? Self.backlogPause : Self.pause
            SystemClock.sleep(until: SystemClock.monotonicNow() + pause)
        }
    }

    /// Checks whether a file was removed or damaged. If so, the backup begins again with a new
    /// snapshot.
    private mutating func beginAgainIfDamaged() throws {
        let loss = folder.missingFile.map { "\($0) has disappeared" }
        guard let flaw = try loss ?? survey.flaw(in: folder.path, upTo: folder.saved) else {
            return
        }
        report(flaw, as: .error)
        download = nil
        try folder.beginAgain()
    }

    /// The query of `GET /cluster/log`. It says where the folder ends, with a checksum of its last
    /// entries, so that the node can verify that the folder has the same log.
    private var logQuery: String {
        guard let last = folder.next?.previous, let source = folder.source else { return "saved=0" }
        let history = "history=\(source.history.rawValue)"
        // If the folder's last entries are unknown, begin one entry earlier to get the last one.
        guard let tail = folder.tail else { return "\(history)&after=\(max(last.rawValue, 1) - 1)" }
        // Claim that entries are saved only once a survey has shown that they can be restored.
        let saved = survey.hasPassed ? folder.saved : .zero
        let proof = "&entries=\(tail.count)&checksum=\(LogFile.checksum(of: tail))"
        return
            "\(history)&after=\(last.rawValue)&saved=\(saved.rawValue)\(tail.isEmpty ? "" : proof)"
    }

    /// - Returns: the size of the entries that were added. Nil if the node has failed.
    private mutating func copyPage() throws -> Int? {
        guard let (page, url) = try nodes.page(logQuery, of: folder.source) else { return nil }
        if let next = folder.next, folder.tail == nil {
            // The folder doesn't know its last entry, so take it from this page. If the node
            // doesn't have it yet, ask again later.
            let entry = page.entries.first { $0.index.next == next }
            let isBehind = entry == nil && page.first < next
            guard isBehind || folder.adopt(tail: entry) else { throw LogNodes.divergence(of: url) }
            return 0
        }
        if let next = folder.next, page.first != next {
            // This node has compacted the next entry away. Ask every other node before skipping it.
            goneCount += 1
            guard goneCount >= nodes.count else { return 0 }
            report(
                "the nodes no longer have entry \(next.rawValue), so the folder has a gap",
                as: .warning)
            goneCount = 0
            try folder.skipAhead()
            return 0
        }
        try folder.append(page)
        if !page.entries.isEmpty { goneCount = 0 }
        try beginDownload(from: url)
        return page.entries.reduce(0) { $0 + $1.bytes }
    }

    // MARK: snapshots

    /// Why a new snapshot is needed. Nil if none is.
    private var snapshotReason: String? {
        if folder.needsSnapshot { return "the log needs one to begin with" }
        guard let newest = folder.newestSnapshot?.moment, folder.saved > newest.index else {
            return nil
        }
        // A time in the future is from a wrong clock, and must not put off the next snapshot.
        let ages = [newest.time, snapshotAt].map { abs((SystemClock.wallNow() - $0).rawValue) }
        return ages.allSatisfy { $0 >= Retention.day.rawValue } ? "the last one is a day old" : nil
    }

    /// - Parameter url: a node that has just shown that it has the folder's log.
    private mutating func beginDownload(from url: String) throws {
        // Give up a download only if its node has stopped sending the log too. A node may send no
        // snapshot for a long time while it copies its files.
        if let download, nodes.isLost(download.url) { self.download = nil }
        guard download == nil, SystemClock.monotonicNow() >= mayDownloadAt,
            let reason = snapshotReason, !nodes.shouldPassOver(url)
        else { return }
        report("taking a snapshot from \(url): \(reason)")
        let result = Mailbox<Download>(capacity: 1, wakeup: try Wakeup())
        downloadCount += 1
        downloadBeganAt = SystemClock.monotonicNow()
        let file = folder.snapshotDraft(downloadCount)
        let keyFile = keyFile
        let rate = bytesPerSecond
        let cluster = folder.source?.cluster
        // On the first attempt, tell the client about the other nodes, so that it gives up early on
        // a silent node. Later attempts wait, because the node may be busy copying its files.
        let spares = failedDownloads == 0 ? nodes.answering : []
        let thread = try Thread.start(name: "holdfast-snap") {
            do throws(CommandError) {
                let download = try BackupDownload(
                    from: url, to: file, mayReplace: true, bytesPerSecond: rate)
                let client = try ClusterClient(keyFile: keyFile)
                client.nodes = spares
                let manifest = try download.run(client)
                // Without a leader, a node also sends entries that may never be committed.
                guard download.committed == nil, manifest.cluster == cluster else {
                    throw CommandError.nodeUnavailable(
                        "no leader of the folder's cluster has confirmed it")
                }
                _ = result.offer(.success(manifest))
            } catch {
                _ = result.offer(.failure(error))
            }
        }
        download = (url, file, thread, result)
    }

    private mutating func finishDownload() throws {
        var results: [Download] = []
        download?.result.drain(into: &results)
        guard let result = results.first, let source = folder.source, let done = download.take()
        else { return }
        done.thread.join()
        switch result {
        case .success(let manifest):
            try folder.addSnapshot(done.file, manifest, from: source)
            report("saved a snapshot of \(manifest.summary)")
            snapshotIncident = nil
            failedDownloads = 0
            snapshotAt = SystemClock.wallNow()
            nextCleanupAt = .zero
        case .failure(let failure):
            // Each attempt makes a node copy all its files, so long attempts are repeated rarely.
            let now = SystemClock.monotonicNow()
            // Wait at least four times as long as the attempt took, up to 256 seconds.
            let backoffSecondsMin = min(
                now.milliseconds(since: downloadBeganAt).rawValue / 250, 256)
            // Retry the first failure at once if another node can be asked. Then double the pause.
            let hasSpare = failure.isNodeUnavailable && failedDownloads == 0 && nodes.count > 1
            let seconds = hasSpare ? 0 : max(Int64(1) << min(failedDownloads, 5), backoffSecondsMin)
            report("the snapshot failed: \(failure.reason); retrying in \(seconds) s", as: .error)
            mayDownloadAt = now + .seconds(seconds)
            failedDownloads += 1
            guard failedDownloads > 3 else { return }
            snapshotIncident =
                "The backup can't take its daily snapshot. Free up disk space on its machine and "
                + "on the nodes, or see `journalctl -u holdfast-backup`: \(failure.reason)"
        }
    }

    /// Removes old files, but only while the newest snapshot is known to be good.
    private mutating func removeOldFiles() throws {
        let start = SystemClock.monotonicNow()
        guard start >= nextCleanupAt, survey.hasPassed, !survey.isRunning else { return }
        let own = SystemClock.wallNow()
        let now = Instant(monotonic: start, wall: min(own, nodes.clock ?? own))
        var retention = retention
        try folder.removeFiles { retention.horizon(snapshots: $0, at: now) }
        self.retention = retention
        // Wait 10 s, plus one second for each millisecond that this took. A month has tens of
        // thousands of files, and the log isn't copied while they are listed.
        nextCleanupAt =
            start + .seconds(10 + SystemClock.monotonicNow().milliseconds(since: start).rawValue)
    }
}

/// Decides which part of a backup folder is old enough to be deleted.
///
/// A clock that is wrong for some hours must not delete the backup. So elapsed time counts at once
/// only if the daily snapshots confirm it. A longer gap counts after the clock has kept to it for
/// at least 12 hours. For example, if the clock jumps a year ahead, the jump counts as only one day
/// until then.
struct Retention {
    static let day = Milliseconds.seconds(86_400)
    /// The usual time between two snapshots, with a margin for a slow download.
    private static let stepMax = day + .seconds(3_600)
    /// How long the clock must keep to a longer gap before it is trusted. Such gaps can be real,
    /// because a cluster without changes gets no snapshots.
    private static let probation = Milliseconds.seconds(12 * 3_600)

    private let kept: Milliseconds
    /// A reading of the wall clock that is still on probation, and when it was taken.
    private var claim: (time: WallTime, madeAt: MonotonicTime)?
    /// Gaps before this time are trusted.
    private var trustedUntil = WallTime.zero

    init(days: Int) { kept = Milliseconds(Int64(days) * Self.day.rawValue) }

    /// The earliest time that the folder must still restore.
    /// - Parameter snapshots: their times, oldest first.
    mutating func horizon(snapshots: [WallTime], at now: Instant) -> WallTime {
        // When a claim's probation is over, trust the time that it implies, and make a new claim.
        let isOnProbation =
            if let claim { now.monotonic < claim.madeAt + Self.probation } else { false }
        if !isOnProbation {
            trustedUntil = claim.map { $0.time + Self.probation } ?? .zero
            claim = (now.wall, now.monotonic)
        }
        // A cluster's first snapshot may have no time.
        let times = snapshots.filter { $0 > .zero && $0 < now.wall } + [now.wall]
        // Add up the untrusted time: the part of each gap between snapshots that exceeds `stepMax`.
        var doubted = Milliseconds.zero
        for (earlier, later) in zip(times, times.dropFirst()) {
            let gap = later - max(earlier, trustedUntil)
            doubted = doubted + max(.zero, gap - Self.stepMax)
        }
        // The folder keeps its days plus the untrusted time, unless it is to keep no days at all.
        let margin = kept == .zero ? .zero : doubted
        return now.wall + (.zero - kept - margin)
    }
}
