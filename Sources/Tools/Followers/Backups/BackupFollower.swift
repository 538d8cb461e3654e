import CommandSupport
import NodeDirectory
import Primitives
import Raft
import SystemIO

/// Copies the log into a folder as it grows, and adds a snapshot each day.
struct BackupFollower: ~Copyable {
    private typealias Download = Result<SnapshotManifest, CommandFailure>

    private var folder: FolderWriter
    private let nodes: LogNodes
    private let keyFile: String?
    private let bytesPerSecond: Int?
    private let kept: Milliseconds
    /// The thread that downloads a snapshot, so that the log is copied meanwhile.
    private var download: (url: String, file: String, thread: Thread, result: Mailbox<Download>)?
    private var downloadCount = 0
    /// Why a snapshot is wanted, apart from a log that waits for one.
    private var snapshotReason: String?
    private var mayDownloadAt = MonotonicTime.zero
    private var failedDownloads = 0
    /// When this run last added a snapshot. The log's clock may differ from this machine's.
    private var snapshotAt = WallTime.zero
    private var tidiesAt = MonotonicTime.zero
    /// The answers since the last new entry that said that the next entry is gone.
    private var goneCount = 0

    private static let day = Milliseconds.seconds(86_400)
    private static let pause = Milliseconds(100)
    /// The pause after a page of `backlogBytes`, which means that more is waiting.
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
        kept = Milliseconds(Int64(keepDays) * Self.day.rawValue)
    }

    /// Runs until an error needs an operator's attention.
    mutating func run() throws -> Never {
        if let next = folder.next { report("continuing \(folder.path) at entry \(next.rawValue)") }
        let flaws = try checkFolder()
        while true {
            try tidy()
            try finishDownload()
            var found: [String] = []
            flaws.drain(into: &found)
            snapshotReason = snapshotReason ?? found.first
            let bytes = try copyPage()
            let pause = bytes >= Self.backlogBytes ? Self.backlogPause : Self.pause
            SystemClock.sleep(until: SystemClock.monotonicNow() + pause)
        }
    }

    /// Finds out in the background whether the folder can be restored to its end. If somebody has
    /// removed or damaged a file, a new snapshot repairs that.
    private func checkFolder() throws -> Mailbox<String> {
        let flaws = Mailbox<String>(capacity: 1, wakeup: try Wakeup())
        guard folder.next != nil else { return flaws }
        let found = try BackupFolder(folder.path)
        _ = try Thread.start(name: "holdfast-check", priority: .low) {
            do throws(BackupError) {
                let snapshot = try found.snapshot(for: .end)
                try BackupFile(snapshot.path).check()
                var end = snapshot.moment
                try found.walk(from: snapshot, to: .end, end: &end)
            } catch {
                _ = flaws.offer("\(error)")
            }
        }
        return flaws
    }

    /// - Returns: the size of the entries that were added.
    private mutating func copyPage() throws -> Int {
        let after = folder.next.map { "&after=\($0.previous.rawValue)" } ?? ""
        let query = "saved=\(folder.saved.rawValue)\(after)"
        guard let (page, url) = try nodes.page(query, of: folder.source) else { return 0 }
        if let next = folder.next, page.first != next {
            // Another node may still have the entry, so each one gets its turn first.
            goneCount += 1
            guard goneCount >= nodes.count else { return 0 }
            report("the nodes no longer have entry \(next.rawValue), so the folder has a gap")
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

    /// - Parameter url: a node that has just shown that it has the folder's log.
    private mutating func beginDownload(from url: String) throws {
        // A node may be silent for long while it copies its files, but it then still sends its log.
        if let download, nodes.isLost(download.url) { self.download = nil }
        guard download == nil, SystemClock.monotonicNow() >= mayDownloadAt,
            let reason = folder.needsSnapshot ? "the log needs one to begin with" : snapshotReason
        else { return }
        report("taking a snapshot from \(url): \(reason)")
        let result = Mailbox<Download>(capacity: 1, wakeup: try Wakeup())
        downloadCount += 1
        let (file, keyFile, rate) = (folder.snapshotDraft(downloadCount), keyFile, bytesPerSecond)
        let cluster = folder.source?.cluster
        let thread = try Thread.start(name: "holdfast-snap") {
            do throws(CommandFailure) {
                let download = try BackupDownload(
                    from: url, to: file, mayReplace: true, bytesPerSecond: rate)
                let manifest = try download.run(ClusterClient(keyFile: keyFile))
                // Without a leader, a node also sends entries that may never be committed.
                guard download.committed == nil, manifest.cluster == cluster else {
                    throw CommandFailure("no leader of the folder's cluster has confirmed it")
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
            (snapshotReason, failedDownloads) = (nil, 0)
            (snapshotAt, tidiesAt) = (SystemClock.wallNow(), .zero)
        case .failure(let failure):
            let seconds = Int64(1) << min(failedDownloads, 8)
            report("the snapshot failed: \(failure.reason); retrying in \(seconds) s")
            mayDownloadAt = SystemClock.monotonicNow() + .seconds(seconds)
            failedDownloads += 1
        }
    }

    /// Every ten seconds, removes old files and decides whether the daily snapshot is due.
    private mutating func tidy() throws {
        guard SystemClock.monotonicNow() >= tidiesAt else { return }
        tidiesAt = SystemClock.monotonicNow() + .seconds(10)
        let now = SystemClock.wallNow()
        let newest = try folder.removeFiles(before: now + (.zero - kept)).snapshots.last?.moment
        guard let newest, folder.saved > newest.index,
            now - max(newest.time, snapshotAt) >= Self.day
        else { return }
        snapshotReason = "the last one is a day old"
    }
}
