// Encodes and decodes the membership in a configuration entry. The bytes are:
//
// - the format (u8)
// - the bootstrap node's id (u16) and incarnation (u64), which the first format lacks
// - the number of members (u8)
// - for each member: its id (u16), voting status (u8), incarnation (u64), pending promotion (u8),
//   the id of the voter that it will replace or 0 (u16), and its two addresses, which are empty
//   strings if it has no contact

import Primitives

extension ClusterMembership {
    private enum Format: UInt8 {
        case withoutBootstrapNode = 1
        case current = 2
    }

    /// Limit for an address or a URL.
    package static let textBytesMax = 300

    /// Which sets of voters a member is in. Only joint consensus has two sets.
    private enum VotingStatus: UInt8 {
        case learner = 0
        case voter = 1
        case outgoingVoter = 2
        case bothVoters = 3
    }

    /// The data of a configuration entry.
    package var encoded: [UInt8] {
        var writer = ByteWriter(capacity: 64 * members.count)
        writer.u8((bootstrapNode == nil ? Format.withoutBootstrapNode : .current).rawValue)
        if let bootstrapNode {
            writer.u16(bootstrapNode.node.rawValue)
            writer.u64(bootstrapNode.incarnation.rawValue)
        }
        writer.u8(UInt8(members.count))
        for member in members {
            writer.u16(member.id.rawValue)
            writer.u8(votingStatus(of: member.id).rawValue)
            writer.u64((member.incarnation ?? .zero).rawValue)
            let (promotion, predecessor): (UInt8, UInt16) =
                switch member.pendingPromotion {
                case .none: (0, 0)
                case .voter: (1, 0)
                case .successor(let other): (2, other.rawValue)
                }
            writer.u8(promotion)
            writer.u16(predecessor)
            writer.string(member.contact?.raftAddress ?? "")
            writer.string(member.contact?.httpURL ?? "")
        }
        return writer.bytes
    }

    private func votingStatus(of id: NodeID) -> VotingStatus {
        switch (voterSets.voters.contains(id), voterSets.outgoingVoters.contains(id)) {
        case (true, true): .bothVoters
        case (true, false): .voter
        case (false, true): .outgoingVoter
        case (false, false): .learner
        }
    }

    /// Nil if the bytes are not something that `encoded` returns, for example because a newer
    /// version wrote them.
    package init?(decoding bytes: [UInt8]) {
        var reader = ByteReader(bytes)
        guard let membership = try? Self.read(&reader), membership.encoded == bytes else {
            return nil
        }
        self = membership
    }

    private static func read(_ reader: inout ByteReader) throws -> ClusterMembership? {
        guard let format = Format(rawValue: try reader.u8()) else { return nil }
        var bootstrapNode: NodeInstance?
        if format == .current {
            let instance = NodeInstance(NodeID(try reader.u16()), Incarnation(try reader.u64()))
            guard instance.node.rawValue > 0 else { return nil }
            bootstrapNode = instance
        }
        var members: [Member] = []
        var voters: [NodeID] = []
        var outgoingVoters: [NodeID] = []
        for _ in 0..<(try reader.u8()) {
            let id = NodeID(try reader.u16())
            guard id.rawValue > 0, let status = VotingStatus(rawValue: try reader.u8()) else {
                return nil
            }
            if status == .voter || status == .bothVoters { voters.append(id) }
            if status == .outgoingVoter || status == .bothVoters { outgoingVoters.append(id) }
            var member = Member(id: id, incarnation: Incarnation(try reader.u64()))
            let promotion = try reader.u8()
            let predecessor = NodeID(try reader.u16())
            // 0 is no promotion, 1 a promotion to voter, and 2 one that replaces `predecessor`.
            guard promotion <= 2 else { return nil }
            if promotion == 1 { member.pendingPromotion = .voter }
            if promotion == 2 { member.pendingPromotion = .successor(of: predecessor) }
            let contact = Contact(
                raftAddress: try reader.string(max: textBytesMax),
                httpURL: try reader.string(max: textBytesMax))
            if !contact.raftAddress.isEmpty { member.contact = contact }
            members.append(member)
        }
        return try ClusterMembership(
            members, voters: voters, outgoingVoters: outgoingVoters, bootstrapNode: bootstrapNode)
    }
}
