import Primitives
import SystemIO

/// The options of `holdfast-bench crowd`.
struct CrowdOptions: Hashable, Sendable {
    /// The sale that the crowd waits for.
    var sale = SaleOptions(buyers: 600)
    /// The addresses that buyers call. If empty, they call the nodes directly.
    var edges: [SocketAddress] = []
    /// How many people join before the sale, if the cluster accepts them in time.
    var people = 1_000_000
    /// The time in which they join.
    var joinSeconds = 60
    /// How many people from the front of the line stay until their turn comes or the event sells
    /// out.
    var stay = 100_000
    /// How many of those who stay follow the waiting room's stream. The others poll.
    var listeners = 1_000
    /// How often each person polls.
    var lookInterval = Milliseconds.seconds(10)
    var admittedPerSecond = 500
    /// How many people may buy at the same time.
    var activeMax = 3_000
    /// Processes whose CPU time is measured while people read their places.
    var watched: [ProcessNumber] = []

    /// A run that takes only seconds.
    var small: CrowdOptions {
        var options = CrowdOptions()
        options.sale.stadium = .small
        options.sale.buyers = 100
        options.people = 20_000
        options.joinSeconds = 5
        options.stay = 2_000
        options.listeners = 100
        options.admittedPerSecond = 50
        options.activeMax = 500
        return options
    }

    /// The number of connections for joining and for reading places.
    static var connections: Int { 256 }
    /// The gap between the last scheduled join and the start of the sale.
    static var lull: Milliseconds { .seconds(5) }
}
