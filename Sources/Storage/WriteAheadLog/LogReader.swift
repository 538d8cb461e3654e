// Reads the Raft log of a stopped node without changing it, for tools such as `holdfast log dump`.

package import Primitives
package import Raft

/// A source of log entries.
package protocol EntrySource {
    /// Returns the entries from `index` on, in order: as many as fit in `bytesMax`, but at least
    /// one. Returns none if the log ends before `index`.
    mutating func read(from index: LogIndex, bytesMax: Int) throws(WALError) -> [Entry]
}

extension WriteAheadLog: EntrySource {}

/// Entries in memory, in order. `bytesMax` does not limit them.
extension [Entry]: EntrySource {
    package func read(from index: LogIndex, bytesMax: Int) throws(WALError) -> [Entry] {
        filter { $0.index >= index }
    }
}

/// The log of a stopped node. It is read as in the node's own recovery, but nothing is written, so
/// a torn tail stays. If the log is damaged, the reader has the entries before the damage.
package struct LogReader<D: Disk>: EntrySource {
    /// The first damage in the log, if there is any.
    package let damage: WALError?
    /// The bytes after the last record, left by a write that a crash cut short. None of them was
    /// acknowledged, and the node's next startup drops them.
    package let tornBytes: Int
    private var log: WriteAheadLog<D>
    private let scan: LogScan

    /// Reads the whole log once. Throws if no entry can be read.
    /// - Parameters:
    ///   - identity: the node that must own the log. Nil accepts any node.
    ///   - old: the last of the files to skip. Nil reads all files.
    package init(
        disk: D, directory: String, identity: NodeIdentity?, after old: SegmentNumber? = nil
    ) throws(WALError) {
        var recovery = LogRecovery(disk: disk, directory: directory, identity: identity)
        var found: [LogRecovery<D>.OpenSegment] = []
        var damage: WALError?
        do {
            try recovery.findSegments(after: old, into: &found)
        } catch {
            guard !found.isEmpty else { throw error }
            damage = error
        }
        var scan = LogScan(oldest: found[0].header)
        var tornBytes = 0
        do {
            let newest = try recovery.scan(found, into: &scan)
            let end = scan.segments[scan.segments.count - 1].end
            if damage == nil {
                tornBytes = newest.bytesWritten(behind: end)
                let owner = newest.header.identity
                try HardStateCopies.newest(in: directory, of: owner, on: &recovery.disk)?
                    .requireNoSegment(after: newest.header.number)
            }
        } catch {
            // Only the files before any damage that `findSegments` found were scanned, so this
            // damage comes first.
            damage = error
        }
        self.damage = damage
        self.tornBytes = tornBytes
        self.scan = scan
        log = WriteAheadLog(
            disk: recovery.disk, directory: directory, identity: found[0].header.identity,
            options: WALOptions(), metadata: scan.metadata, segments: scan.segments,
            lastChecksum: scan.lastChecksum, fileEnd: 0)
    }

    /// The position before the oldest entry, and that of the last one.
    package var base: LogPosition { log.base }
    package var last: LogPosition { log.last }
    /// The number of files that were read.
    package var segmentCount: Int { log.segmentCount }

    /// Throws if the log doesn't continue from an entry that is known to be committed. Startup
    /// makes the same check.
    package func requireReaching(_ committed: LogIndex) throws(WALError) {
        try scan.requireReaching(committed, nil)
    }

    package mutating func read(
        from index: LogIndex, bytesMax: Int
    ) throws(WALError) -> [Entry] {
        try log.read(from: index, bytesMax: bytesMax)
    }

    /// Passes the log's entries to `body` in order, as far as the log has them.
    package mutating func forEachEntry(
        in indexes: Range<LogIndex> = .zero..<LogIndex(.max), _ body: (Entry) -> Void
    ) throws(WALError) {
        let bytesAtOnce = 4 << 20
        var next = max(indexes.lowerBound, base.index.next)
        while next < indexes.upperBound,
            case let entries = try read(from: next, bytesMax: bytesAtOnce), let last = entries.last
        {
            for entry in entries where entry.index < indexes.upperBound { body(entry) }
            next = last.index.next
        }
    }

    /// Closes the files.
    package consuming func close() { log.close() }
}
