import Primitives
import SystemIO

// The benchmark's view of the cluster: the nodes' addresses, which one leads, and how often calls
// had to be retried.

/// A node's index in the list that the program was given.
struct NodeIndex: Hashable, Sendable {
    var rawValue: Int
    init(_ rawValue: Int) { self.rawValue = rawValue }
}

/// The nodes and their presumed leader. All callers share what any of them learns.
final class ClusterNodes {
    let addresses: [SocketAddress]
    /// Where writes go now.
    var leader = NodeIndex(0)
    /// The leader according to the latest `Location`, if it isn't in `addresses`.
    private(set) var unknownLeader: SocketAddress?
    /// Counts the attempts that had to be retried.
    var tally = CallTally()

    init(_ addresses: [SocketAddress]) {
        invariant(!addresses.isEmpty, "a cluster without nodes")
        self.addresses = addresses
    }

    /// The default addresses of the three nodes of `scripts/cluster up`.
    static var local: [SocketAddress] { (8_101...8_103).map { .ipv4(0x7F00_0001, port: $0) } }

    var indices: [NodeIndex] { addresses.indices.map(NodeIndex.init) }

    func address(of node: NodeIndex) -> SocketAddress { addresses[node.rawValue] }

    /// Follows a redirect. A `Location` that names an unknown node doesn't change where writes go.
    func follow(location: String) {
        let scheme = "http://"
        guard location.hasPrefix(scheme) else { return }
        let authority = location.dropFirst(scheme.count).prefix { $0 != "/" }
        guard let address = SocketAddress(String(authority)) else { return }
        let index = addresses.firstIndex(of: address)
        unknownLeader = index == nil ? address : nil
        if let index { leader = NodeIndex(index) }
    }

    /// Moves on from a node that wasn't the leader to the next one, unless another caller has found
    /// the leader meanwhile.
    func suspect(_ node: NodeIndex) {
        guard leader == node else { return }
        leader = NodeIndex((node.rawValue + 1) % addresses.count)
    }
}

/// Counts the attempts that had to be retried, by reason.
struct CallTally: Hashable, Sendable {
    /// 307: another node leads.
    var redirected = 0
    /// 503 or 429: nothing was done.
    var unavailable = 0
    /// 504: the outcome is unknown.
    var outcomeUnknown = 0
    /// The connection broke or timed out, so the outcome is unknown.
    var lost = 0
    /// The connection couldn't be opened.
    var refused = 0

    /// Counts an attempt that is retried.
    mutating func count(_ result: AttemptResult) {
        switch result {
        case .status(307): redirected += 1
        case .status(504): outcomeUnknown += 1
        case .status: unavailable += 1
        case .unreachable: refused += 1
        case .lost: lost += 1
        }
    }
}
