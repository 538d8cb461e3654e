import Primitives
import SystemIO

/// Lets `holdfast verify` wait for the first snapshot of a backup folder. If `holdfast backup
/// --follow` has only just started, the folder has only unfinished files (*drafts*), and there is
/// nothing to check yet.
struct FirstSnapshot {
    let folder: String
    /// Whether to print no progress. That is for `--json`, whose reader may have joined standard
    /// error to standard output.
    let isQuiet: Bool

    /// How long the backup program may take to start and lock the folder.
    private static let startTimeout = Milliseconds.seconds(5)
    /// How long the running backup program may receive nothing.
    private static let silenceTimeout = Milliseconds.seconds(60)

    /// Returns at once if the folder has anything but drafts.
    func wait() {
        var progressAt = SystemClock.monotonicNow()
        var reportedBytes: Int?
        while let bytes = draftBytes {
            let now = SystemClock.monotonicNow()
            let isRunning = isProgramRunning
            if isRunning, bytes != reportedBytes {
                say("waiting for the first snapshot: \(bytes) bytes so far\n")
                (reportedBytes, progressAt) = (bytes, now)
            }
            if now >= progressAt + (isRunning ? Self.silenceTimeout : Self.startTimeout) {
                guard isRunning else { return }
                return say("no snapshot arrives; see the backup program's log\n")
            }
            SystemClock.sleep(until: now + Milliseconds(500))
        }
    }

    private func say(_ text: String) { if !isQuiet { writeToStandardError(text) } }

    /// How much of the snapshot has arrived. Nil if there is no reason to wait.
    private var draftBytes: Int? {
        guard FileSystem.exists(folder) else { return 0 }
        var disk = PosixDisk(for: .reading)
        guard let names = try? disk.list(directory: folder),
            names.allSatisfy({ ["lock", "lost+found"].contains($0) || Self.isDraft($0) })
        else { return nil }
        // Count only the snapshot's drafts, whose names begin with zeros. The log's drafts grow
        // even if no snapshot ever arrives.
        return names.filter { $0.hasPrefix("00000000000000000000.") }.reduce(0) { sum, name in
            guard let file = try? disk.open("\(folder)/\(name)", mode: .existing) else {
                return sum
            }
            defer { disk.close(file) }
            return sum + ((try? disk.size(file)) ?? 0)
        }
    }

    private static func isDraft(_ name: String) -> Bool {
        name.hasSuffix(".part") || name.hasSuffix(".new")
    }

    /// Whether the backup program runs. This only reads the process id in the lock file, because
    /// testing the lock could make the program fail to get it.
    private var isProgramRunning: Bool {
        let text = String(decoding: (try? readFile("\(folder)/lock")) ?? [], as: UTF8.self)
        return Int(text.dropLast()).map { FileSystem.exists("/proc/\($0)") } ?? false
    }
}
