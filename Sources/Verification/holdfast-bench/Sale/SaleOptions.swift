import Primitives
import SystemIO

/// The options of `holdfast-bench sale`.
struct SaleOptions: Hashable, Sendable {
    var nodes = ClusterNodes.local
    /// The file with an administrator's key.
    var keyFile = AdminKey.localFile
    /// The simulated payment provider, whose charges are counted at the end.
    var provider = SocketAddress.ipv4(0x7F00_0001, port: 10_100)
    var stadium = Stadium.full
    /// The number of concurrent buyers, each with its own connection.
    var buyers = 320
    /// A buyer with a hold thinks for up to this long.
    var thinkMax = Milliseconds(50)
    var holdTTL = Milliseconds.seconds(4)
    /// The file that records what the shop collects without a provider. If nil, there is no shop,
    /// and everybody pays through the simulated provider.
    var tillFile: String?
    /// Decides what every buyer wants. The results also depend on timing.
    var seed: UInt64 = 1
    /// Receives the sale's progress in thousandths, as four digits and a line feed.
    var progressFile: String?
    /// The time limit for the sale and its audit.
    var limit = Milliseconds.seconds(480)

    /// Refunds happen after their orders are cancelled, and are retried when they fail.
    var refundsLimit = Milliseconds.seconds(30)
}
