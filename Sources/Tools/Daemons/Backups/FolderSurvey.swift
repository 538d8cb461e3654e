import NodeDirectory
import Primitives
import SystemIO

/// Checks on a background thread that a backup folder can be restored. Each check (a *survey*)
/// reads the newest snapshot and the log after it, as a restore would. Surveys repeat for as long
/// as `holdfast backup --follow` runs.
struct FolderSurvey {
    private var running: (thread: Thread, flaw: Mailbox<String?>, since: MonotonicTime)?
    private var dueAt = MonotonicTime.zero
    /// Whether a survey has succeeded. Until then, nothing shows that the folder can be restored.
    private(set) var hasPassed = false

    private static let pauseMin = Milliseconds.seconds(30)

    /// Begins the next survey if it is due.
    /// - Returns: what is wrong, if a survey has just found something.
    mutating func flaw(in path: String, upTo saved: LogIndex) throws -> String? {
        let now = SystemClock.monotonicNow()
        if running == nil, now >= dueAt, saved > .zero {
            let flaw = Mailbox<String?>(capacity: 1, wakeup: try Wakeup())
            let thread = try Thread.start(name: "holdfast-check", priority: .low) {
                _ = flaw.offer(Self.read(path, upTo: saved))
            }
            running = (thread, flaw, now)
        }
        var results: [String?] = []
        running?.flaw.drain(into: &results)
        guard let flaw = results.first, let done = running.take() else { return nil }
        done.thread.join()
        hasPassed = flaw == nil
        // Pause for 50 times as long as the survey took, so that surveys use little of the machine.
        let pause = Milliseconds(50 * now.milliseconds(since: done.since).rawValue)
        dueAt = now + (hasPassed ? max(Self.pauseMin, pause) : .seconds(5))
        return flaw
    }

    var isRunning: Bool { running != nil }

    private static func read(_ path: String, upTo saved: LogIndex) -> String? {
        do throws(BackupError) {
            let folder = try BackupFolder(path)
            let snapshot = try folder.snapshot(for: .end)
            try BackupFile(snapshot.path).check()
            var end = snapshot.moment
            if end.index < saved {
                try folder.walk(from: snapshot, to: .before(saved.next), end: &end)
            }
            return end.index < saved ? "entry \(end.index.next.rawValue) has disappeared" : nil
        } catch {
            return "\(error)"
        }
    }
}
