// The part of a node's gossip, its regular status report, that describes its log.
//
// A node that may have lost its last entries is "in doubt", and votes only for the newest of all
// logs. So it needs to know where the others' logs end. If it stops waiting for them, the election
// is "forced", and all members must learn of that (`LogDoubt.swift`).

import Primitives
package import Raft

/// What a node says about its log. Part of the gossip from protocol 9.
package struct LogReport: Hashable, Sendable {
    package var last: LogPosition
    /// Whether the node votes only for the newest log.
    package var awaitsAllLogs: Bool
    /// Each election is passed on until every voter has an entry of its term or a later one.
    package var forcedElections: [ForcedElection]

    /// The first byte of the encoding. It differs from every `Headroom` and from the tag of
    /// `SharedSettings`, so a reader can tell which part of the gossip comes next.
    static let tag = UInt8.max - 1

    package init(
        last: LogPosition, awaitsAllLogs: Bool = false, forcedElections: [ForcedElection] = []
    ) {
        (self.last, self.awaitsAllLogs) = (last, awaitsAllLogs)
        self.forcedElections = forcedElections
    }

    /// The tag, the last entry, the flag, the number of elections, and each one's term and entry.
    func encode(into writer: inout ByteWriter) {
        writer.u8(Self.tag)
        writer.u64(last.term.rawValue)
        writer.u64(last.index.rawValue)
        writer.u8(awaitsAllLogs ? 1 : 0)
        writer.u8(UInt8(forcedElections.count))
        for election in forcedElections {
            writer.u64(election.term.rawValue)
            writer.u64(election.lastKept.term.rawValue)
            writer.u64(election.lastKept.index.rawValue)
        }
    }

    /// Reads what follows the tag. Nil if a field has a value that no sender writes.
    static func decode(from reader: inout ByteReader) throws(ByteReaderError) -> LogReport? {
        guard let last = try position(from: &reader), case let flag = try reader.u8(), flag <= 1,
            case let count = try reader.u8(), count <= ForcedElection.countMax
        else { return nil }
        var report = LogReport(last: last, awaitsAllLogs: flag == 1)
        for _ in 0..<count {
            guard let term = Term(encoded: try reader.u64()), let kept = try position(from: &reader)
            else { return nil }
            report.forcedElections.append(ForcedElection(term: term, lastKept: kept))
        }
        return report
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
