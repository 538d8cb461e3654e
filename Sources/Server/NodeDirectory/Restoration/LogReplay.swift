package import Primitives
package import Raft
import Wire

/// An entry's position in the Raft log, and the log's time after that entry. The log's time is the
/// latest timestamp that a leader has given to an entry.
package struct LogMoment: Hashable, Sendable, CustomStringConvertible {
    package var position: LogPosition
    package var time: WallTime
    package var index: LogIndex { position.index }

    package var description: String {
        "entry \(index.rawValue), \(time > .zero ? time.text : "before the first sale")"
    }
}

extension LogMoment {
    /// - Parameter time: the log's time before the entry. Only commands move it.
    package init(_ entry: Entry, after time: WallTime) {
        let stamp = entry.kind == .commands ? CommandBatch.head(of: entry.data)?.stamp : nil
        self.init(position: entry.position, time: max(time, stamp ?? time))
    }
}

/// Where a restore stops: at the end of the source, or as `--before` or `--until` says.
package enum RestorePoint: Hashable, Sendable {
    case end
    /// This entry is the first one that is left out.
    case before(LogIndex)
    /// Entries of this time are the last ones that are restored.
    case until(WallTime)

    func includes(_ moment: LogMoment) -> Bool {
        switch self {
        case .end: true
        case .before(let index): moment.index < index
        case .until(let time): moment.time <= time
        }
    }

    /// Throws unless a state that has reached `moment` is the one that was asked for.
    func require(_ moment: LogMoment) throws(BackupError) {
        guard includes(moment) else { throw .beginsLater(moment) }
        if case .before(let index) = self, moment.index.next < index { throw .endsEarlier(moment) }
    }
}

/// Controls the replay of a log during a restore. It stops the replay at the restore point, and
/// reports the progress.
package final class LogReplay {
    package let point: RestorePoint
    /// The entry that is being applied, so that a trap can be blamed on it.
    package private(set) var currentIndex: LogIndex?
    /// Whether an entry was left out.
    private(set) var hasStopped = false
    private let progress: (_ index: LogIndex, _ last: LogIndex) -> Void

    package init(
        to point: RestorePoint = .end,
        progress: @escaping (LogIndex, LogIndex) -> Void = { _, _ in }
    ) {
        self.point = point
        self.progress = progress
    }

    /// Call this before applying an entry. Returns false if the entry is beyond the restore point.
    func begin(_ entry: Entry, of last: LogIndex) -> Bool {
        // The time before this entry doesn't matter, because all earlier entries were included.
        hasStopped = !point.includes(LogMoment(entry, after: .zero))
        guard !hasStopped else { return false }
        progress(entry.index, last)
        currentIndex = entry.index
        return true
    }

    /// Records that no entry is being applied, so that a later trap isn't blamed on one.
    func pause() { currentIndex = nil }
}
