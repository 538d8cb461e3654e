import SystemIO

/// The command line of `holdfast-bench peak`. `PeakRun` does the work.
extension PeakSetup: BenchCommand {
    var help: String {
        """
        holdfast-bench peak: hold, pay and browse at fixed rates, as browsers do

        USAGE: holdfast-bench peak --browser FILE [OPTIONS]

        At the peak, 100,000 people each send a request every five seconds. Each second, 5,000 new
        buyers hold two seats, and 2,000 of them pay by card at once. The other 13,000 requests
        read the list of events or a whole seat map of 80,000 seats, in equal parts and without a
        token. Writes go to the leader, and reads to all nodes. Everybody has their own address in
        X-Forwarded-For. `scripts/bench peak` adds --visitors, --bank-ms, --ttl and --sell-out.

        A checkout lasts from when its hold is due until its order arrives, including any wait for
        a connection. A hold or read that gets 429, 503 or 504 counts as refused. An unfinished
        payment is repeated every second.

        The load is carried if each kind of request has a p99 under 2 s, at most 1 % of it is
        refused, and at least 95 % of its rate is completed. Exits with 0 if no answer was wrong.

        OPTIONS
          --browser FILE    file with the secret that the nodes' `buyer_tokens` list with the
                            kid "\(Browsers.keyID)"
          --nodes LIST      host:port of every node, separated by commas;
                            default 127.0.0.1:8101,127.0.0.1:8102,127.0.0.1:8103
          --key-file FILE   file with an organizer's key; default .holdfast/admin-key
          --share N         percent of the peak to send, 1…2000; default 100
          --reads N         reads a second at 100 %, 0…100000; default 13000
          --visitors N      people with the map open, 0…1000000; default 0. Like the buyer's page,
                            they load the map, follow its stream, and poll if they get none. They
                            replace the other reads of maps, and the warm-up lasts until all have
                            a map. The hall grows if the run needs more seats. A map's age is the
                            time since the answer to the first hold that it lacks
          --streams N       most streams at once, 0…60000; default 6000. Further visitors poll, as
                            they would behind a full edge
          --bank-ms N       time that the simulated provider takes for a payment, 1…60000
          --ttl N           seconds that a hold lasts, 1…900; default 600
          --sell-out        add a latecomer for every ten buyers. Their hall sells out in a second,
                            and again when holds expire. After a refusal, they load the newest map
          --unpaid          nobody pays
          --at-once         instead of fixed rates: one second's buyers hold, and then pay at the
                            same moment. Measures the time until all have their orders, and gives
                            up after --seconds
          --slowdown N      divide all rates by N, for a leader that is slowed down, 1…1000
          --connections N   most connections for each of holds, payments, reads and polls,
                            1…10000; default 2000
          --seconds N       time to measure, after two seconds of warm-up, 1…600; default 10
          --watch LIST      process ids, separated by commas, whose CPU time is measured
          --json            print the report as one line of JSON, and text to standard error

        """
    }

    var nodes: [SocketAddress] { options.nodes }

    mutating func readOption(_ arguments: inout Arguments) throws(BenchError) {
        switch arguments.option {
        case "--share": mix.percent = try arguments.integer(in: 1...2_000)
        case "--reads": mix.wholeReadsPerSecond = try arguments.integer(in: 0...100_000)
        case "--visitors": mix.visitors = try arguments.integer(in: 0...1_000_000)
        case "--streams": streamsMax = try arguments.integer(in: 0...60_000)
        case "--bank-ms": bankMilliseconds = try arguments.integer(in: 1...60_000)
        case "--sell-out": mix.sellsOut = true
        case "--unpaid": mix.isPaid = false
        case "--at-once": isAtOnce = true
        case "--slowdown": mix.slowdown = try arguments.integer(in: 1...1_000)
        case "--connections": connections = try arguments.integer(in: 1...10_000)
        case "--seconds": seconds = try arguments.integer(in: 1...600)
        case "--browser", "--nodes", "--key-file", "--ttl", "--watch":
            try options.readOption(&arguments)
        default: throw arguments.notAnOption
        }
    }

    func run(on loop: EventLoop, at nodes: ClusterNodes, show: ShowReport) throws(BenchError) {
        let run = try prepareRun(loop, nodes)
        show(isAtOnce ? run.runAtOnce() : run.run())
    }
}
