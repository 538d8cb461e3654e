import API
import NodeDirectory
import Primitives
import Raft
import SystemIO
import Telemetry

/// Finds the addresses at which to connect to the other members: first the one in the Raft log,
/// then those in the configuration. The latter matter if all members moved before the log recorded
/// it. They couldn't otherwise elect a leader to record their new addresses.
struct MemberAddresses {
    private let own: NodeID
    private let configured: [MemberAddress]

    init(_ configuration: NodeConfiguration) {
        own = configuration.nodeID
        configured = configuration.members
    }

    /// The endpoints to dial, and the names that couldn't be resolved.
    struct Endpoints: Sendable {
        var peers: [PeerEndpoint] = []
        var unresolved: [String] = []
        /// Whether any were resolved from names, and so may change later.
        var usesNames = false
    }

    /// Another member, and every known `host:port` for it, starting with the log's.
    typealias Target = (node: NodeID, strings: [String])

    /// Returns the members to connect to. A joining node knows no members yet, so it uses those in
    /// its configuration. Dialling back the host that a leader connects from isn't enough, because
    /// the leader may listen at another address.
    func targets(of membership: ClusterMembership) -> [Target] {
        if membership.members.isEmpty {
            return configured.filter { $0.id != own }.map { ($0.id, [$0.raftAddress]) }
        }
        return membership.members.compactMap { member in
            var strings = configured.filter { $0.id == member.id }.map(\.raftAddress)
            if let known = member.contact?.raftAddress {
                strings = [known] + strings.filter { $0 != known }
            }
            guard member.id != own, !strings.isEmpty else { return nil }
            return (member.id, strings)
        }
    }

    /// Parses the addresses. Returns nil if any is a name, for which a name server has to be asked.
    static func numeric(_ targets: [Target]) -> Endpoints? {
        var endpoints = Endpoints()
        for target in targets {
            let addresses = target.strings.compactMap { SocketAddress($0) }
            guard addresses.count == target.strings.count else { return nil }
            endpoints.peers.append(PeerEndpoint(node: target.node, addresses: addresses))
        }
        return endpoints
    }

    /// Also resolves names, which may take seconds.
    static func resolve(_ targets: [Target]) -> Endpoints {
        var endpoints = Endpoints()
        endpoints.usesNames = true
        for target in targets {
            var addresses: [SocketAddress] = []
            for text in target.strings {
                do throws(AddressError) {
                    addresses += try SocketAddress.resolve(text).filter { !addresses.contains($0) }
                } catch {
                    endpoints.unresolved.append("\(error)")
                }
            }
            guard !addresses.isEmpty else { continue }
            endpoints.peers.append(PeerEndpoint(node: target.node, addresses: addresses))
        }
        return endpoints
    }
}

/// Keeps the connections to peers in line with the cluster's members.
extension Node {
    private static let nameRetry = Milliseconds.seconds(5)

    /// Dials the members of a membership. Names are resolved on a separate thread, so that a slow
    /// name server can't delay the node's heartbeats.
    func connect(_ membership: ClusterMembership) {
        self.membership = membership
        // The storage thread records the voters in the data directory, for the next startup.
        if !membership.members.isEmpty {
            post(.voters(membership.voterSets.voters, isFromLog: membership.isBootstrapped))
        }
        membershipNumber += 1
        resolveMemberAddresses()
    }

    private func resolveMemberAddresses() {
        let targets = addresses.targets(of: membership)
        let number = membershipNumber
        let inbox = inbox
        if let endpoints = MemberAddresses.numeric(targets) { return take(endpoints, of: number) }
        let thread = try? Thread.start(name: "holdfast-names") {
            _ = inbox.offer(.resolved(MemberAddresses.resolve(targets), membership: number))
        }
        if thread == nil { scheduleAddressCheck(number) }
    }

    /// Passes resolved addresses to the `PeerMesh`, which dials them, unless the members have
    /// changed during the lookup.
    func take(_ endpoints: MemberAddresses.Endpoints, of number: Int) {
        guard number == membershipNumber else { return }
        mesh?.setPeers(endpoints.peers)
        if !endpoints.unresolved.isEmpty {
            logger.warn(
                "members' addresses can't be resolved",
                ["reason": "\(endpoints.unresolved.joined(separator: "; "))"])
        }
        if endpoints.usesNames { scheduleAddressCheck(number) }
    }

    /// Resolves names again while a member is unreachable, because it may have moved.
    /// - Parameter number: the `membershipNumber` that the check is for. A later change of members
    /// cancels the check.
    private func scheduleAddressCheck(_ number: Int) {
        loop.schedule(after: Self.nameRetry) { [weak self] in
            guard let self, number == membershipNumber else { return }
            let areAllConnected = mesh?.connectedPeers == addresses.targets(of: membership).count
            if areAllConnected { scheduleAddressCheck(number) } else { resolveMemberAddresses() }
        }
    }
}
