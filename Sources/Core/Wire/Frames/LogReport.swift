import Primitives
package import Raft

/// What a node says about its log, for members that are in doubt about theirs (`LogDoubt.swift`).
/// Part of the gossip from protocol 9.
package struct LogReport: Hashable, Sendable {
    package var last: LogPosition
    /// Passed on until every voter is known to have the log of that election's winner.
    package var forcedElection: ForcedElection?

    /// Comes first, and is neither a `Headroom` nor the tag of `SharedSettings`.
    static let tag = UInt8.max - 1

    package init(last: LogPosition, forcedElection: ForcedElection? = nil) {
        (self.last, self.forcedElection) = (last, forcedElection)
    }

    /// The tag, the last entry, and the election's term. Unless that is zero, its entry follows.
    func encode(into writer: inout ByteWriter) {
        writer.u8(Self.tag)
        writer.u64(last.term.rawValue)
        writer.u64(last.index.rawValue)
        writer.u64(forcedElection?.term.rawValue ?? 0)
        guard let kept = forcedElection?.lastKept else { return }
        writer.u64(kept.term.rawValue)
        writer.u64(kept.index.rawValue)
    }

    /// Reads what follows the tag. Nil if a field has a value that no sender writes.
    static func decode(from reader: inout ByteReader) throws(ByteReaderError) -> LogReport? {
        guard let last = try position(from: &reader), let term = Term(encoded: try reader.u64())
        else { return nil }
        guard term > .zero else { return LogReport(last: last) }
        return try position(from: &reader).map {
            LogReport(last: last, forcedElection: ForcedElection(term: term, lastKept: $0))
        }
    }

    private static func position(
        from reader: inout ByteReader
    ) throws(ByteReaderError) -> LogPosition? {
        guard let term = Term(encoded: try reader.u64()),
            let index = LogIndex(encoded: try reader.u64())
        else { return nil }
        return LogPosition(term: term, index: index)
    }
}
