import Primitives
import SystemIO

/// Creates the halls and the people of a peak.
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
        let (holds, browsers) = try open(try stadiumOffer(), loop, nodes)
        let smallHall = mix.sellsOut ? try open(smallOffer, loop, nodes).holds : nil
        let traffic = PeakTraffic(
            loop: loop, nodes: nodes, mix: mix, workload: holds, smallHall: smallHall,
            browsers: browsers, connections: connections)
        var audience: Audience?
        if mix.visitors > 0 {
            audience = Audience(
                loop: loop, nodes: nodes, event: holds.eventOnSale, count: mix.visitors,
                streamsMax: streamsMax, connections: connections)
            traffic.changeHandler = { audience?.history.noteChange(to: $0, at: loop.now) }
        }
        return PeakRun(
            loop: loop, traffic: traffic, audience: audience, mix: mix, seconds: seconds,
            watched: options.watched)
    }

    /// Visitors stay at one event, so it needs seats for the whole run.
    private func stadiumOffer() throws(BenchError) -> Offer {
        var offer = Offer()
        guard mix.visitors > 0, holdCount > offer.holdsPerEvent else { return offer }
        // `Stadium` rounds down by less than this.
        let seats = holdCount * offer.seatsPerHold + 5_000
        guard seats <= 1_000_000 else {
            throw .usage("no hall has seats for this run with --visitors; lower --seconds")
        }
        offer.stadium = Stadium(about: seats)
        return offer
    }

    /// Seats for one second's latecomers.
    private var smallOffer: Offer {
        let rows = max(mix.latecomersPerSecond / 10, 1)
        return Offer(
            stadium: Stadium(sections: 1, rowsPerSection: rows, seatsPerRow: 20),
            whenSoldOut: .sameSeats)
    }

    private func open(
        _ offer: Offer, _ loop: EventLoop, _ nodes: ClusterNodes
    ) throws(BenchError) -> (holds: HoldWorkload, browsers: Browsers) {
        var options = options
        (options.offer, options.length) = (offer, .count(holdCount))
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
