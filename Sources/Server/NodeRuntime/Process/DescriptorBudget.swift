import HTTPConnections
import NodeCore
import NodeDirectory

/// Divides the limit on open files. The node's own files come first, and then its clients. Calls to
/// the payment program get the rest, and whatever the clients aren't using.
struct DescriptorBudget {
    let clientsMax: Int
    /// For clients and payments together.
    let sharedMax: Int

    /// Clients and payments each get this many, however low the limit is.
    private static let shareMin = 16

    init(_ configuration: NodeConfiguration, limit: Int) {
        let loops = configuration.httpLoops
        // Peers, the log, and each shard's files and their copies.
        let sockets = limit - 64 - 10 * (configuration.shardCount + 1)
        // Operators have chosen their limits by this reserve, so it must not grow.
        let reserve = 256 + 3 * loops
        clientsMax = min(configuration.server.connectionsMax, max(Self.shareMin, sockets - reserve))
        // An HTTP loop has three epoll sets, a wakeup, and a listener for IPv4 and for IPv6.
        sharedMax = max(clientsMax + Self.shareMin, sockets - 6 * loops - RefundShare.callsMax)
    }

    func makeAllowance() -> ConnectionAllowance {
        ConnectionAllowance(connectionsMax: clientsMax, descriptorsMax: sharedMax)
    }
}
