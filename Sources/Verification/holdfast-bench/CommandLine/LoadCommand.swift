import Primitives
import SystemIO

/// The command line of `holdfast-bench holds` and similar commands, which measure one kind of
/// request or a mixture. `LoadRun` does the work.
extension LoadOptions: BenchCommand {
    var help: String {
        """
        holdfast-bench \(kind.rawValue): \(kind.summary)

        USAGE: holdfast-bench \(kind.rawValue) [OPTIONS]

        \(kind.explanation)
        Sends requests to the current leader. Exits with 0 if every request got the expected answer.

        OPTIONS
          --nodes LIST      host:port of every node, separated by commas;
                            default 127.0.0.1:8101,127.0.0.1:8102,127.0.0.1:8103
          --key-file FILE   file with an organizer's key; default .holdfast/admin-key
          --group N         create the events in this group, if --nodes are edges
          --connections N   connections at once, 1…10000; default 64
          --pipeline N      requests that each connection sends at once, 1…64; default 1. A node
                            processes the writes of one connection in order. Not for `commit`,
                            `sellout` and `mixed`, nor with --rate
          --idle N          additional connections that stay idle, 0…60000; default 0
          --seconds N       time to measure, after a second of warm-up, 1…600; default 10
          --repeat N        number of measurements in a row, with a report for each, 1…1000;
                            default 1
          --count N         number of answers to measure, instead of --seconds
          --rate N          requests per second, 1…100000, sent regardless of earlier answers.
                            Requests that wait for a connection count as late. Without --rate, a
                            connection sends its next request after the last answer
          --seats N         seats per hold, 1…10; default 2
          --pick            let the cluster choose the seats; with --count, until none are left
          --named           give each hold a name, an email address and a reference
          --browser FILE    hold and pay as browsers do: with Chrome's headers, UUIDs, a holder,
                            and a new buyer's token for each hold. FILE has the secret that the
                            nodes' `buyer_tokens` list with the kid "\(Browsers.keyID)"
          --cash            pay at the till, without a provider
          --paying DIR      sell as a shop with its own checkout does: hold with DIR/shop-key, then
                            commit with `paying` and report the payment with DIR/seller-key. DIR is
                            the folder that `holdfast new-cluster` wrote
          --ttl N           seconds that a hold lasts, 1…900; default 600
          --event-seats N   approximate seats per event, 1000…1000000; default 80000
          --events N        events on sale at once, 1…10000; default 1
          --again           after requesting all seats of these events, start over with the same
                            seats instead of new events. --ttl must be shorter than one round
          --watch LIST      process ids, separated by commas, whose CPU time is measured
                            too
          --json            print the report as one line of JSON, and text to standard error

        """
    }

    mutating func readOption(_ arguments: inout Arguments) throws(BenchError) {
        switch arguments.option {
        case "--nodes": nodes = try arguments.addresses()
        case "--key-file": keyFile = try arguments.value()
        case "--group": group = try arguments.integer(in: 0...255)
        case "--connections": connections = try arguments.integer(in: 1...10_000)
        case "--pipeline": pipelined = try arguments.integer(in: 1...64)
        case "--idle": idleConnections = try arguments.integer(in: 0...60_000)
        case "--seconds": length = .seconds(try arguments.integer(in: 1...600))
        case "--repeat": spans = try arguments.integer(in: 1...1_000)
        case "--count": length = .count(try arguments.integer(in: 1...50_000_000))
        case "--rate": pace = .perSecond(try arguments.integer(in: 1...100_000))
        case "--seats": seatsOnSale.seatsPerHold = try arguments.integer(in: 1...10)
        case "--pick": seatsOnSale.clusterPicksSeats = true
        case "--named": seatsOnSale.holdsHaveNames = true
        case "--browser": tokenSecretFile = try arguments.value()
        case "--cash": paysCash = true
        case "--paying": shopFolder = try arguments.value()
        case "--ttl": ttlSeconds = try arguments.integer(in: 1...900)
        case "--event-seats":
            seatsOnSale.stadium = Stadium(
                about: try arguments.integer(in: 1_000...1_000_000))
        case "--events": seatsOnSale.eventsAtOnce = try arguments.integer(in: 1...10_000)
        case "--again": seatsOnSale.whenSoldOut = .sameSeats
        case "--watch": watched = try arguments.processes()
        default: throw arguments.notAnOption
        }
    }

    mutating func finishOptions() throws(BenchError) {
        if pipelined > 1 {
            guard ![.purchase, .sellout, .mixed].contains(kind), pace == .asAnswered else {
                throw .usage("--pipeline can't be used with this command or with --rate")
            }
        }
        if shopFolder != nil, paysCash || tokenSecretFile != nil {
            throw .usage("--paying can't be used with --cash or --browser")
        }
        if kind == .sellout {
            seatsOnSale.stadium = .full
            length = .count(seatsOnSale.holdsPerEvent)
        }
    }

    func run(on loop: EventLoop, at nodes: ClusterNodes, show: ShowReport) throws(BenchError) {
        let driver = Driver(loop: loop, nodes: nodes, key: try AdminKey.read(keyFile))
        let workload = try LoadSetup(driver: driver, options: self).prepare()
        driver.progress.show("\(connections) connections ask")
        LoadRun(driver, options: self, workload: workload).run(show)
    }
}

extension WorkloadKind {
    /// A one-line description.
    var summary: String {
        switch self {
        case .holds: "hold free seats"
        case .purchase: "hold seats and pay for them"
        case .sellout: "hold and pay for all seats of an event"
        case .refuse: "request seats that are already taken"
        case .seatmap: "read a whole seat map"
        case .revalidate: "revalidate a cached seat map"
        case .browse: "read the list of events"
        case .join: "join a waiting room"
        case .mixed: "mix requests of browsers and buyers"
        }
    }

    fileprivate var explanation: String {
        switch self {
        case .holds: "Creates as many events as the run needs, so that every seat is free."
        case .purchase:
            """
            Creates as many events as the run needs. Each connection holds seats, then pays with a
            token that the simulated provider accepts. Only the payment is measured.
            """
        case .sellout:
            """
            Like `commit`, for all 82,500 seats of one event. The run ends with the last payment.
            """
        case .refuse:
            """
            Makes 1,000 holds at a new event, then requests the same seats again for other users.
            """
        case .seatmap: "Reads the binary map of a new event, from every node."
        case .revalidate: "Reads it with `If-None-Match`, from every node: the answer is 304."
        case .browse: "Reads GET /events from every node."
        case .join:
            "Opens the waiting room of a new event. Each request comes from a different user."
        case .mixed:
            """
            Of ten requests on each connection, six are as in `revalidate`, three as in `browse`,
            and one holds seats. `If-None-Match: *` matches although the map changes meanwhile.
            """
        }
    }
}
