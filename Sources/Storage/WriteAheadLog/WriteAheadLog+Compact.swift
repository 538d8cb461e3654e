// Compacts the log by removing old entries from its front, or replaces it after a snapshot.
// (Removing entries from its end is called truncation.)
//
// This node no longer needs an entry once all shards' files durably contain its changes. But a
// member that was away catches up much faster from the log than from a snapshot. So old entries
// stay for `log_retention_seconds`, or until the log exceeds `log_bytes_max`.
//
// Only whole segments are removed, so nothing is copied. Each segment's header has the term, the
// vote and the position of the entry before it, called its base. That is enough for the log to
// begin there, with one exception. If a later truncation has removed the base, the header describes
// a log that no longer exists, and the segment can't be the first (`baseIsLive`).

package import Primitives
package import Raft

extension WriteAheadLog {
    /// Compacts the log by removing whole segments that no shard and no snapshot needs. `base` says
    /// how far it got. Term and vote are safe in the next segment's header. If there is no spare
    /// segment, a removed file becomes the spare. After `refused`, the next call continues.
    /// - Parameters:
    ///   - targetIndex: entries up to here are always removed.
    ///   - safeIndex: entries up to here are removed while the log has more than `bytesMax` bytes.
    package mutating func compact(
        targetIndex: LogIndex, safeIndex: LogIndex, bytesMax: Int
    ) throws(WALError) {
        // Choose the first segment to keep. Then move it forward while the log is too large.
        var firstKept = beginning(after: targetIndex) ?? 0
        var keptBytes = segments[firstKept...].reduce(0) { $0 + $1.end }
        while keptBytes > bytesMax,
            let next = segments.indices[(firstKept + 1)...].first(where: mayBegin),
            segments[next].base.index <= safeIndex
        {
            keptBytes -= segments[firstKept..<next].reduce(0) { $0 + $1.end }
            firstKept = next
        }
        // Even with nothing to remove, a log that has stopped reports that.
        guard firstKept > 0 else { return try requireRunning() }
        try stoppingOnFailure { (log) throws(WALError) in
            defer { log.metadata.terms.compact(to: log.segments[0].base) }
            for _ in 0..<firstKept { try log.removeOldest() }
        }
    }

    /// The newest segment with which the log can begin while still having every entry after
    /// `index`.
    private func beginning(after index: LogIndex) -> Int? {
        segments.indices.last { mayBegin(at: $0) && segments[$0].base.index <= index }
    }

    private func mayBegin(at position: Int) -> Bool {
        segments[position].baseIsLive && segments[position].base.index >= metadata.base.index
    }

    /// Each removal is synced before the next, so that a crash leaves no gap in the sequence.
    private mutating func removeOldest() throws(WALError) {
        let oldest = segments[0]
        let name = path(oldest.number.fileName)
        try retryable { () throws(DiskError) in
            if case .none = spare, try disk.size(oldest.file) >= options.segmentBytes {
                try disk.rename(name, to: path(SpareSegment.fileName))
                spare = .ready(oldest.file)
            } else {
                try disk.remove(name)
                disk.close(oldest.file)
            }
        }
        segments.removeFirst()
        try onDisk { () throws(DiskError) in try disk.sync(directory: directory) }
    }
}

/// Where a log without entries begins.
package struct LogBeginning: Hashable, Sendable {
    /// The last entry of the snapshot that replaces all earlier entries.
    package var base: LogPosition
    package var hardState: HardState
    /// Higher than that of every segment of the log that it replaces.
    package var segment: SegmentNumber
    package init(base: LogPosition, hardState: HardState, segment: SegmentNumber) {
        self.base = base
        self.hardState = hardState
        self.segment = segment
    }
}

extension WriteAheadLog {
    /// Whether the log has every entry after the snapshot.
    package func continues(_ snapshot: LogPosition) -> Bool {
        metadata.terms.term(at: snapshot.index) == snapshot.term
    }

    /// Where this log continues if a snapshot replaces all its entries. Nil if it holds the
    /// snapshot's last entry, and so needs no snapshot.
    package func beginning(after snapshot: LogPosition) -> LogBeginning? {
        guard metadata.terms.term(at: snapshot.index) != snapshot.term,
            metadata.base.index < snapshot.index
        else { return nil }
        // The stored term must never be below an entry's. If the snapshot's term is later, the node
        // adopts it, and has not voted in it.
        let hardState =
            metadata.hardState.term < snapshot.term
            ? HardState(term: snapshot.term, vote: nil) : metadata.hardState
        return LogBeginning(
            base: snapshot, hardState: hardState,
            segment: segments[segments.count - 1].number.next)
    }

    /// Replaces the log in the directory by an empty one. If interrupted, call it again with the
    /// same beginning.
    package static func replace(
        disk: inout D, directory: String, identity: NodeIdentity, by beginning: LogBeginning
    ) throws(WALError) {
        let names = try onDisk { () throws(DiskError) in try disk.list(directory: directory) }
        if !names.contains(beginning.segment.fileName) {
            let header = SegmentHeader(
                identity: identity, number: beginning.segment, base: beginning.base,
                hardState: beginning.hardState, previousEnd: 0, previousChecksum: 0)
            disk.close(
                try install(header.encoded, as: header.number, in: directory, &disk))
        }
        try onDisk { () throws(DiskError) in
            for name in names {
                guard let number = SegmentNumber(fileName: name), number < beginning.segment
                else { continue }
                try disk.remove(directory + "/" + name)
                try disk.sync(directory: directory)
            }
        }
    }
}
