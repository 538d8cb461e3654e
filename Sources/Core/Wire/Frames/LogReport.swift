// The part of a node's gossip, its regular status report, that describes its log.
//
// A node that may have lost its last entries is "in doubt", and votes only for the newest of all
// logs. So it needs to know where the others' logs end. If it stops waiting for them, the election
// is "forced", and all members must learn of that (`LogDoubt.swift`).

import Primitives
package import Raft

/// What a node says about its log.
package struct LogReport: Hashable, Sendable {
    package var claim: LogClaim
    /// Each election is passed on until every voter has an entry of its term or a later one.
    package var forcedElections: [ForcedElection]

    /// The first byte of the encoding.
    private static let tag = UInt8.max - 1

    /// The bits of the byte with the flags.
    private struct Flags: OptionSet {
        let rawValue: UInt8
        static let isInDoubt = Flags(rawValue: 1)
        /// Always set.
        static let hasStanding = Flags(rawValue: 2)
        static let hasLed = Flags(rawValue: 4)
        static let canCampaign = Flags(rawValue: 8)
        static let hasDoubt = Flags(rawValue: 16)
    }

    package init(_ claim: LogClaim, forcedElections: [ForcedElection] = []) {
        self.claim = claim
        self.forcedElections = forcedElections
    }

    private var flags: Flags {
        var flags: Flags = claim.isInDoubt ? .isInDoubt : []
        if claim.standing.hasLed { flags.insert(.hasLed) }
        if claim.standing.canCampaign { flags.insert(.canCampaign) }
        if claim.standing.doubt != nil { flags.insert(.hasDoubt) }
        return flags.union(.hasStanding)
    }

    /// The tag, the last entry, the flags, the standing's term, its doubt if it has one, the number
    /// of elections, and each one's term and entry.
    func encode(into writer: inout ByteWriter) {
        writer.u8(Self.tag)
        writer.u64(claim.last.term.rawValue)
        writer.u64(claim.last.index.rawValue)
        writer.u8(flags.rawValue)
        writer.u64(claim.standing.term.rawValue)
        if let doubt = claim.standing.doubt {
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

    /// Nil if a field has a value that no sender writes.
    static func decode(from reader: inout ByteReader) throws(ByteReaderError) -> LogReport? {
        guard try reader.u8() == tag, let last = try position(from: &reader) else { return nil }
        let flags = Flags(rawValue: try reader.u8())
        guard let term = Term(encoded: try reader.u64()) else { return nil }
        let standing = LogClaim.Standing(
            term: term, hasLed: flags.contains(.hasLed), canCampaign: flags.contains(.canCampaign))
        var report = LogReport(
            LogClaim(last: last, isInDoubt: flags.contains(.isInDoubt), standing: standing))
        if flags.contains(.hasDoubt) {
            guard let term = Term(encoded: try reader.u64()) else { return nil }
            let doubt = LogClaim.Doubt(term: term, waitedTicks: try reader.u32())
            report.claim.standing.doubt = doubt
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
