// The part of a node's gossip, its regular status report, that describes its log.
//
// A node that may have lost its last entries is "in doubt", and votes only for the newest of all
// logs. So it needs to know where the others' logs end. If it stops waiting for them, the election
// is "forced", and all members must learn of that (`LogDoubt.swift`).

import Primitives
package import Raft

/// What a node says about its log. Part of the gossip from protocol 9.
package struct LogReport: Hashable, Sendable {
    package var claim: LogClaim
    /// Each election is passed on until every voter has an entry of its term or a later one.
    package var forcedElections: [ForcedElection]

    /// The first byte of the encoding. It differs from every `Headroom` and from the tag of
    /// `SharedSettings`, so a reader can tell which part of the gossip comes next.
    static let tag = UInt8.max - 1

    /// The bits of the byte with the flags. Protocol 9 has only the first, and 10 lacks the last.
    private struct Flags: OptionSet {
        let rawValue: UInt8
        static let isInDoubt = Flags(rawValue: 1)
        static let hasStanding = Flags(rawValue: 2)
        static let hasLed = Flags(rawValue: 4)
        static let canCampaign = Flags(rawValue: 8)
        static let hasDoubt = Flags(rawValue: 16)
    }

    package init(_ claim: LogClaim, forcedElections: [ForcedElection] = []) {
        self.claim = claim
        self.forcedElections = forcedElections
    }

    /// In protocol 10, `hasLed` is about the standing's term, and a standing has no doubt.
    package mutating func limitToProtocol10() {
        if claim.standing?.term != claim.last.term { claim.standing?.hasLed = false }
        claim.standing?.doubt = nil
    }

    private var flags: Flags {
        var flags: Flags = claim.isInDoubt ? .isInDoubt : []
        guard let standing = claim.standing else { return flags }
        if standing.hasLed { flags.insert(.hasLed) }
        if standing.canCampaign { flags.insert(.canCampaign) }
        if standing.doubt != nil { flags.insert(.hasDoubt) }
        return flags.union(.hasStanding)
    }

    /// The tag, the last entry, the flags, the standing's term and doubt if it has them, the
    /// number of elections, and each one's term and entry.
    func encode(into writer: inout ByteWriter) {
        writer.u8(Self.tag)
        writer.u64(claim.last.term.rawValue)
        writer.u64(claim.last.index.rawValue)
        writer.u8(flags.rawValue)
        if let standing = claim.standing { writer.u64(standing.term.rawValue) }
        if let doubt = claim.standing?.doubt {
            writer.u64(doubt.term.rawValue)
            writer.u32(doubt.waitedTicks)
        }
        writer.u8(UInt8(forcedElections.count))
        for election in forcedElections {
            writer.u64(election.term.rawValue)
            writer.u64(election.lastKept.term.rawValue)
            writer.u64(election.lastKept.index.rawValue)
        }
    }

    /// Reads what follows the tag. Nil if a field has a value that no sender writes.
    static func decode(from reader: inout ByteReader) throws(ByteReaderError) -> LogReport? {
        guard let last = try position(from: &reader) else { return nil }
        let flags = Flags(rawValue: try reader.u8())
        var report = LogReport(LogClaim(last: last, isInDoubt: flags.contains(.isInDoubt)))
        if flags.contains(.hasStanding) {
            guard let term = Term(encoded: try reader.u64()) else { return nil }
            report.claim.standing = LogClaim.Standing(
                term: term, hasLed: flags.contains(.hasLed),
                canCampaign: flags.contains(.canCampaign))
        }
        if flags.contains(.hasDoubt) {
            guard let term = Term(encoded: try reader.u64()) else { return nil }
            let doubt = LogClaim.Doubt(term: term, waitedTicks: try reader.u32())
            report.claim.standing?.doubt = doubt
        }
        let count = try reader.u8()
        guard report.flags == flags, count <= ForcedElection.countMax else { return nil }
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
