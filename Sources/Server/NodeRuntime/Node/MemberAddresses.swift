import API
import NodeDirectory
import Primitives
import Raft
import SystemIO

/// Looks for members at the addresses in the log, then at those in the configuration. If all
/// members moved before the log recorded it, they couldn't otherwise elect a leader to record their
/// new addresses.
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
        var areNamed = false
    }

    /// Another member, and every known `host:port` for it, starting with the log's.
    typealias Place = (node: NodeID, strings: [String])

    /// A joining node knows no members yet, so it dials those in its configuration. A leader that
    /// has reached it may listen at another address than it connects from.
    func places(of membership: ClusterMembership) -> [Place] {
        if membership.members.isEmpty {
            return configured.filter { $0.id != own }.map { ($0.id, [$0.raftAddress]) }
        }
        return membership.members.compactMap { member in
            var strings = configured.filter { $0.id == member.id }.map(\.raftAddress)
            if let known = member.contact?.raftAddress {
                strings = [known] + strings.filter { $0 != known }
            }
            return member.id == own || strings.isEmpty ? nil : (member.id, strings)
        }
    }

    /// Returns nil if a name server would have to be asked.
    static func numeric(_ places: [Place]) -> Endpoints? {
        var endpoints = Endpoints()
        for place in places {
            let addresses = place.strings.compactMap { SocketAddress($0) }
            guard addresses.count == place.strings.count else { return nil }
            endpoints.peers.append(PeerEndpoint(node: place.node, addresses: addresses))
        }
        return endpoints
    }

    /// Also resolves names, which may take seconds.
    static func resolve(_ places: [Place]) -> Endpoints {
        var endpoints = Endpoints()
        endpoints.areNamed = true
        for place in places {
            var addresses: [SocketAddress] = []
            for text in place.strings {
                do throws(AddressError) {
                    addresses += try SocketAddress.resolve(text).filter { !addresses.contains($0) }
                } catch {
                    endpoints.unresolved.append("\(error)")
                }
            }
            guard !addresses.isEmpty else { continue }
            endpoints.peers.append(PeerEndpoint(node: place.node, addresses: addresses))
        }
        return endpoints
    }
}
