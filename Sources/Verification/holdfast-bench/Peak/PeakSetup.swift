import Primitives
import SystemIO

/// The options of `holdfast-bench peak`, which simulates the busiest moment of a sale. It creates
/// the halls and the simulated people for a `PeakRun`.
struct PeakSetup {
    var options = LoadOptions()
    var mix = PeakMix()
    var connections = 2_000
    var streamsMax = 6_000
    var seconds = 10
    var isAtOnce = false
    var bankMilliseconds: Int?

    private var holdCount: Int {
        mix.holdsPerSecond * (isAtOnce ? 1 : PeakRun.warmUpSeconds(for: mix) + seconds)
    }

    func prepareRun(_ loop: EventLoop, _ nodes: ClusterNodes) throws(BenchError) -> PeakRun {
        let (holds, browsers) = try open(try mainHallSeats(), loop, nodes)
        let smallHall = mix.sellsOut ? try open(smallHallSeats, loop, nodes).holds : nil
        let traffic = PeakTraffic(
            loop: loop, nodes: nodes, mix: mix, workload: holds, smallHall: smallHall,
            browsers: browsers, connections: connections)
        var audience: Audience?
        if mix.visitors > 0 {
            audience = Audience(
                loop: loop, nodes: nodes, event: holds.eventOnSale, count: mix.visitors,
                streamsMax: streamsMax, connections: connections)
            traffic.changeHandler = { audience?.history.recordChange(to: $0, at: loop.now) }
        }
        return PeakRun(
            loop: loop, traffic: traffic, audience: audience, mix: mix, seconds: seconds,
            watched: options.watched)
    }

    /// The main hall. Normally the run moves on to another event when one is sold out. Visitors
    /// watch the map of a single event, so with visitors that event needs seats for the whole run.
    private func mainHallSeats() throws(BenchError) -> SeatsOnSale {
        var onSale = SeatsOnSale()
        guard mix.visitors > 0, holdCount > onSale.holdsPerEvent else { return onSale }
        // `Stadium(about:)` rounds down to whole rows in each section, by less than 5,000 seats.
        let seats = holdCount * onSale.seatsPerHold + 5_000
        guard seats <= 1_000_000 else {
            throw .usage("no hall has seats for this run with --visitors; lower --seconds")
        }
        onSale.stadium = Stadium(about: seats)
        return onSale
    }

    /// A hall with seats for one second's latecomers, who find it sold out after that.
    private var smallHallSeats: SeatsOnSale {
        let rows = max(mix.latecomersPerSecond / 10, 1)
        return SeatsOnSale(
            stadium: Stadium(sections: 1, rowsPerSection: rows, seatsPerRow: 20),
            whenSoldOut: .sameSeats)
    }

    /// Creates the events for these seats, and returns the load that holds them.
    private func open(
        _ onSale: SeatsOnSale, _ loop: EventLoop, _ nodes: ClusterNodes
    ) throws(BenchError) -> (holds: HoldWorkload, browsers: Browsers) {
        var options = options
        options.seatsOnSale = onSale
        options.length = .count(holdCount)
        guard let file = options.tokenSecretFile else { throw .usage("--browser is required") }
        let driver = Driver(loop: loop, nodes: nodes, key: try AdminKey.read(options.keyFile))
        var browsers = try driver.browsers(secretFile: file)
        browsers.namesAddresses = true
        if let bankMilliseconds { browsers.paymentToken = "tok_slow_\(bankMilliseconds)" }
        let setup = LoadSetup(driver: driver, options: options)
        let events = try setup.createEvents()
        try setup.flush()
        let holds = HoldWorkload(options, eventIDs: events, run: driver.name, browsers: browsers)
        return (holds, browsers)
    }
}

/// The load that Holdfast is designed for, or a share of it. 100,000 people each send a request
/// every five seconds. These 20,000 requests a second are 5,000 holds, 2,000 payments and 13,000
/// reads.
struct PeakMix: Hashable, Sendable {
    /// The share of the full load to send.
    var percent = 100
    /// Divides every rate, for a leader that runs this many times slower.
    var slowdown = 1
    /// The reads a second of the whole load.
    var wholeReadsPerSecond = 13_000
    /// The people who have the map open. Their requests replace the half of the reads that is maps.
    var visitors = 0
    var isPaid = true
    /// Whether latecomers ask for the seats of a second hall, which is too small for them.
    var sellsOut = false

    var holdsPerSecond: Int { max(share(of: 5_000), 1) }
    var purchasesPerSecond: Int { isPaid ? holdsPerSecond * 2 / 5 : 0 }
    var readsPerSecond: Int { share(of: wholeReadsPerSecond) / (visitors > 0 ? 2 : 1) }
    var latecomersPerSecond: Int { sellsOut ? holdsPerSecond / 10 : 0 }

    /// Two of five buyers pay: the second and the fourth. The others abandon their holds.
    func pays(buyer: Int) -> Bool { isPaid && buyer % 5 % 2 == 1 }

    private func share(of whole: Int) -> Int { whole * percent / 100 / slowdown }
}
