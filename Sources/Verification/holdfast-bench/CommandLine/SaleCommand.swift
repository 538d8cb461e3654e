import Primitives
import SystemIO

/// The command line of `holdfast-bench sale`. `SaleRun` does the work.
extension SaleOptions: BenchCommand {
    var help: String {
        """
        holdfast-bench sale: sell out a stadium, then verify every acknowledged result

        USAGE: holdfast-bench sale [OPTIONS]

        Creates an event in a stadium of 82,500 seats in 60 sections. Buyers hold one to four
        seats, think, pay, are declined and pay again, release seats or the whole hold, or let it
        expire, until every seat is booked. If a failing leader leaves a call unanswered, the buyer
        repeats it with the same key. Then the command reads every node's seat map, all orders, and
        the provider's charges, and reports what differs from the answers that buyers got. It exits
        with 0 if nothing differs.

        OPTIONS
          --nodes LIST          host:port of every node, separated by commas;
                                default 127.0.0.1:8101,127.0.0.1:8102,127.0.0.1:8103
          --key-file FILE       file with an administrator's key; default .holdfast/admin-key
          --provider HOST:PORT  the simulated payment provider; default 127.0.0.1:10100
          --till FILE           sell like a shop: cards go to Stripe, and some buyers pay at the
                                till or in the shop's own checkout. FILE gets a line for each such
                                payment or refund, `reference,amount`
          --small               use 1,500 seats in 6 sections
          --buyers N            buyers at once, 1…4000; default 320, with --small 24
          --think-ms N          longest time that a buyer thinks, 0…60000; default 50
          --seed N              seed for the buyers' choices; default 1
          --progress-file FILE  file that shows the share sold, in thousandths, during the sale
          --seconds-max N       time limit for the sale and its audit, 1…3600; default 480
          --json                print the report as one line of JSON, and text to standard
                                error

        """
    }

    var small: SaleOptions { SaleOptions(stadium: .small, buyers: 24) }

    mutating func readOption(_ arguments: inout Arguments) throws(BenchError) {
        switch arguments.option {
        case "--nodes": nodes = try arguments.addresses()
        case "--key-file": keyFile = try arguments.value()
        case "--provider": provider = try arguments.address()
        case "--till": cashBookFile = try arguments.value()
        case "--small": break
        case "--buyers": buyers = try arguments.integer(in: 1...4_000)
        case "--think-ms":
            thinkMax = Milliseconds(Int64(try arguments.integer(in: 0...60_000)))
        case "--seed": seed = UInt64(try arguments.integer(in: 0...Int.max))
        case "--progress-file": progressFile = try arguments.value()
        case "--seconds-max":
            timeLimit = .seconds(Int64(try arguments.integer(in: 1...3_600)))
        default: throw arguments.notAnOption
        }
    }

    func run(on loop: EventLoop, at nodes: ClusterNodes, show: ShowReport) throws(BenchError) {
        let driver = Driver(loop: loop, nodes: nodes, key: try AdminKey.read(keyFile))
        let visitors = DirectVisitorSource(self, run: driver.name)
        show(try SaleFixture(driver, self).sell(at: nodes, to: visitors))
    }
}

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
    var cashBookFile: String?
    /// The seed for every buyer's choices. The results also depend on timing.
    var seed: UInt64 = 1
    /// The file that receives the sale's progress in thousandths, as four digits and a line feed.
    var progressFile: String?
    /// The time limit for the sale and its audit.
    var timeLimit = Milliseconds.seconds(480)

    /// How long the audit waits for refunds. They happen after their orders are cancelled, and are
    /// retried when they fail.
    var refundTimeout = Milliseconds.seconds(30)
}
