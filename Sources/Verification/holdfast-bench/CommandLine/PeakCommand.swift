import Primitives
import SystemIO

/// `holdfast-bench peak`.
enum PeakCommand {
    static let help = """
        holdfast-bench peak: hold, pay and browse at fixed rates, as browsers do

        USAGE: holdfast-bench peak --browser FILE [OPTIONS]

        At the peak, 100,000 people each send a request every five seconds. Each second, 5,000 new
        buyers hold two seats, and 2,000 of them pay by card at once. The other 13,000 requests
        read the list of events or a whole seat map of 80,000 seats, in equal parts and without a
        token. Writes go to the leader, and reads to all nodes.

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
          --connections N   most connections for each of holds, payments and reads, 1…10000;
                            default 2000
          --seconds N       time to measure, after two seconds of warm-up, 1…600; default 10
          --watch LIST      process ids, separated by commas, whose CPU time is measured
          --json            print the report as one line of JSON, and text to standard error

        """

    static func run(_ arguments: ArraySlice<String>) throws(BenchError) -> Bool {
        var arguments = Arguments(arguments)
        var (options, mix, form) = (LoadOptions(), PeakMix(), ReportForm.text)
        var (connections, seconds) = (2_000, 10)
        while let option = try arguments.next() {
            switch option {
            case "--browser": options.tokenSecretFile = try arguments.value()
            case "--nodes": options.nodes = try arguments.addresses()
            case "--key-file": options.keyFile = try arguments.value()
            case "--share": mix.percent = try arguments.integer(in: 1...2_000)
            case "--reads": mix.wholeReadsPerSecond = try arguments.integer(in: 0...100_000)
            case "--connections": connections = try arguments.integer(in: 1...10_000)
            case "--seconds": seconds = try arguments.integer(in: 1...600)
            case "--watch": options.watched = try arguments.processes()
            case "--json": form = .json
            default: throw .usage("unknown option '\(option)'")
            }
        }
        let run = BenchProgram.drawRunName()
        guard let browsers = try options.browsers(run: run) else {
            throw .usage("--browser is required")
        }
        options.length = .count(mix.holdsPerSecond * (PeakRun.warmUpSeconds + seconds))
        let (loop, nodes) = (try BenchProgram.loop(), ClusterNodes(options.nodes))
        let setup = LoadSetup(
            loop: loop, nodes: nodes, options: options, key: try AdminKey.read(options.keyFile),
            run: run, progress: Progress())
        let holds = HoldWorkload(
            options, eventIDs: try setup.createEvents(), run: run, browsers: browsers)
        try setup.flush()
        let traffic = PeakTraffic(
            loop: loop, nodes: nodes, workload: holds, browsers: browsers, connections: connections)
        let report = PeakRun(
            loop: loop, traffic: traffic, mix: mix, seconds: seconds, watched: options.watched
        ).run()
        BenchProgram.print(form, text: report.text, json: report.json)
        return report.isClean
    }
}
