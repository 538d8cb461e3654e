import Primitives
import Raft
import SystemIO
import Telemetry

extension Node {
    private static let nameRetry = Milliseconds.seconds(5)

    /// Dials the members of a membership. Names are resolved on a separate thread, so that a slow
    /// name server can't delay the node's heartbeats.
    func dial(_ membership: ClusterMembership) {
        self.membership = membership
        if !membership.members.isEmpty {
            post(.voters(membership.voterSets.voters, areOfLog: membership.isBootstrapped))
        }
        membershipNumber += 1
        lookUp()
    }

    private func lookUp() {
        let (places, number, inbox) = (addresses.places(of: membership), membershipNumber, inbox)
        if let endpoints = MemberAddresses.numeric(places) { return take(endpoints, of: number) }
        let thread = try? Thread.start(name: "holdfast-names") {
            _ = inbox.offer(.resolved(MemberAddresses.resolve(places), membership: number))
        }
        if thread == nil { retry(number) }
    }

    /// Ignores the endpoints of an earlier membership.
    func take(_ endpoints: MemberAddresses.Endpoints, of number: Int) {
        guard number == membershipNumber else { return }
        mesh?.setPeers(endpoints.peers)
        if !endpoints.unresolved.isEmpty {
            logger.warn(
                "members' addresses can't be resolved",
                ["reason": "\(endpoints.unresolved.joined(separator: "; "))"])
        }
        if endpoints.areNamed { retry(number) }
    }

    /// Resolves names again while a member is unreachable, because it may have moved.
    private func retry(_ number: Int) {
        loop.schedule(after: Self.nameRetry) { [weak self] in
            guard let self, number == membershipNumber else { return }
            let areReached = mesh?.connectedPeers == addresses.places(of: membership).count
            if areReached { retry(number) } else { lookUp() }
        }
    }
}
