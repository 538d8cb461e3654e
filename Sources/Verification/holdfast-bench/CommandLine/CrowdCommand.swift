import Primitives
import SystemIO

/// The command line of `holdfast-bench crowd`. `CrowdRun` does the work.
extension CrowdOptions: BenchCommand {
    var help: String {
        """
        holdfast-bench crowd: fill a waiting room, then sell a stadium to the people it admits

        USAGE: holdfast-bench crowd [OPTIONS]

        Creates a stadium of 82,500 seats whose sale begins in a minute, and a waiting room with a
        draw. A million people join, some of them twice. When the lobby has closed, the command
        passes in a beacon's value. Each person reads their number, which must match the draw. The
        first 100,000 stay: most poll the waiting room every ten seconds, and the others follow its
        stream. Admitted people buy as in `sale`. Some try too early, and must be rejected. When
        everything is sold, everybody must be told. Then the command verifies every acknowledged
        result and reports who got seats. It exits with 0 if everything is correct.

        OPTIONS
          --nodes LIST          host:port of every node, separated by commas;
                                default 127.0.0.1:8101,127.0.0.1:8102,127.0.0.1:8103
          --edges LIST          host:port, without TLS, of the edges that people call; default: the
                                nodes
          --key-file FILE       file with an administrator's key; default .holdfast/admin-key
          --provider HOST:PORT  the simulated payment provider; default 127.0.0.1:10100
          --people N            people who join, 100…3000000; default 1000000
          --join-seconds N      time in which they join, 1…600; default 60
          --stay N              people who stay, from the front of the line, 1…1000000; default
                                100000
          --listeners N         people of these who follow the stream, 0…20000; default 1000
          --admit N             people admitted per second, 1…10000; default 500
          --active N            admitted people who may buy at once, 1…1000000; default 3000
          --small               1,500 seats in 6 sections; 20,000 people join in 5 s, and 2,000
                                stay, 100 of them on the stream; 50 are admitted per second, and
                                500 may buy at once
          --buyers N            most buyers at once, 1…4000; default 600, with --small 100
          --watch LIST          process ids, separated by commas, whose CPU time is measured while
                                people read their numbers
          --seed N              seed for the buyers' choices; default 1
          --progress-file FILE  file that shows the share sold, in thousandths, during the sale
          --seconds-max N       time limit for the sale and its audit, 1…3600; default 480
          --json                print the report as one line of JSON, and text to standard
                                error

        """
    }

    var nodes: [SocketAddress] { sale.nodes }

    mutating func readOption(_ arguments: inout Arguments) throws(BenchError) {
        switch arguments.option {
        case "--edges": edges = try arguments.addresses()
        case "--people": people = try arguments.integer(in: 100...3_000_000)
        case "--join-seconds": joinSeconds = try arguments.integer(in: 1...600)
        case "--stay": stayingCount = try arguments.integer(in: 1...1_000_000)
        case "--listeners": listeners = try arguments.integer(in: 0...20_000)
        case "--admit": admittedPerSecond = try arguments.integer(in: 1...10_000)
        case "--active": activeMax = try arguments.integer(in: 1...1_000_000)
        case "--watch": watched = try arguments.processes()
        case "--nodes", "--key-file", "--provider", "--small", "--buyers", "--seed",
            "--progress-file", "--seconds-max":
            try sale.readOption(&arguments)
        default: throw arguments.notAnOption
        }
    }

    func finishOptions() throws(BenchError) {
        guard stayingCount <= people else {
            throw .usage("--stay must not exceed --people, \(people)")
        }
        guard listeners <= stayingCount else {
            throw .usage("--listeners must not exceed --stay, \(stayingCount)")
        }
    }

    func run(on loop: EventLoop, at nodes: ClusterNodes, show: ShowReport) throws(BenchError) {
        let driver = Driver(loop: loop, nodes: nodes, key: try AdminKey.read(sale.keyFile))
        show(try CrowdRun(driver, self).run())
    }
}

/// The options of `holdfast-bench crowd`.
struct CrowdOptions: Hashable, Sendable {
    /// The sale that the crowd waits for.
    var sale = SaleOptions(buyers: 600)
    /// The addresses that buyers call, such as proxies in front of the nodes. If empty, they call
    /// the nodes directly.
    var edges: [SocketAddress] = []
    /// How many people join before the sale, if the cluster accepts them in time.
    var people = 1_000_000
    /// The time in which they join.
    var joinSeconds = 60
    /// How many people from the front of the line stay until they are admitted or the event sells
    /// out.
    var stayingCount = 100_000
    /// How many of those who stay follow the waiting room's stream. The others poll.
    var listeners = 1_000
    /// How often each person polls.
    var pollInterval = Milliseconds.seconds(10)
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
        options.stayingCount = 2_000
        options.listeners = 100
        options.admittedPerSecond = 50
        options.activeMax = 500
        return options
    }

    /// The number of connections for joining and for reading places.
    static var connections: Int { 256 }
    /// The gap between the last scheduled join and the start of the sale.
    static var pauseBeforeSale: Milliseconds { .seconds(5) }
}
