import HTTPProtocol
import Primitives
import SystemIO

/// Implements `holdfast-bench crowd`. A crowd joins a waiting room, is put in order by a random
/// draw, and buys every seat in a stadium. The run then compares everything that anybody was told
/// with the cluster's state.
///
/// Each person has a *place* in the waiting room. The draw gives each place a *number*, which is
/// its rank in the order of admission. `serving` is the highest number that has been admitted.
final class CrowdRun {
    private let driver: Driver
    private var loop: EventLoop { driver.loop }
    private var options: CrowdOptions
    private let fixture: SaleFixture
    private let edges: ClusterNodes
    private let crowd: Crowd
    private let path: String

    init(_ driver: Driver, _ options: CrowdOptions) throws(BenchError) {
        self.driver = driver
        self.options = options
        let saleBeginsAt =
            SystemClock.wallNow() + .seconds(Int64(options.joinSeconds))
            + CrowdOptions.pauseBeforeSale
        fixture = try SaleFixture(driver, options.sale, onSaleAt: saleBeginsAt)
        edges = options.edges.isEmpty ? driver.nodes : ClusterNodes(options.edges)
        crowd = Crowd(options.people, run: driver.name)
        path = "/events/\(fixture.writer.eventID)/queue"
    }

    func run() throws(BenchError) -> CrowdReport {
        // Nobody is admitted until everybody knows their number.
        try setQueue(
            #"{"state": "paused", "draw": true, "active_max": \#(options.activeMax), "#
                + #""rate_per_second": \#(options.admittedPerSecond), "#
                + #""beacon": {"chain": "holdfast-bench", "round": 1}}"#)
        let joined = join()
        try awaitDraw()
        driver.progress.show("\(grouped(options.people)) people read their numbers")
        let numbered = measure(places(options.people, serving: nil), count: options.people)
        let line = WaitingLine(
            loop: loop, edges: edges, crowd: crowd, options: options,
            eventID: fixture.writer.eventID)
        let jumpers = QueueJumpers(
            loop: loop, edges: edges, crowd: crowd, writer: fixture.writer)
        line.begin()
        // Let the last people in line try to buy too early. Skip that in a small crowd, where even
        // they may be admitted.
        if options.people > 2 * options.sale.stadium.seatCount { jumpers.begin() }
        try setQueue(#"{"state": "open"}"#)
        let sale = try fixture.sell(at: edges, to: line)
        jumpers.end()
        let finalQueue = try readQueue(.leader)
        let stillWaiting = awaitSoldOutNotices(line)
        driver.progress.show("\(grouped(options.stayingCount)) people read their places again")
        let served = measure(
            places(options.stayingCount, serving: finalQueue.serving), count: options.stayingCount)
        var findings = sale.findings
        for others in [crowd.findings, line.findings, jumpers.findings] { findings.add(others) }
        if finalQueue.state != "sold_out" {
            findings.add("the waiting room doesn't show that everything is sold", finalQueue.state)
        }
        if stillWaiting > 0 {
            findings.add("people still wait although everything is sold", "\(stillWaiting) of them")
        }
        for load in [joined, numbered, served] where !load.isClean {
            findings.add("requests about places failed", load.text)
        }
        return CrowdReport(
            options: options, sale: sale, joined: joined, numbered: numbered,
            groups: CrowdGroups(crowd, line, serving: finalQueue.serving),
            serving: finalQueue.serving,
            line: line.figures, jumpers: jumpers.attempts, findings: findings)
    }

    /// Has the crowd join the waiting room. People whom the cluster can't accept in time are left
    /// out of the run.
    private func join() -> LoadReport {
        driver.progress.show("\(grouped(options.people)) people join")
        let workload = CrowdJoinWorkload(
            crowd, path: path,
            until: SystemClock.monotonicNow() + .seconds(Int64(options.joinSeconds + 1)))
        let report = measure(
            workload, count: CrowdJoinWorkload.requests(of: options.people),
            .perSecond(max(options.people / options.joinSeconds, 1)))
        crowd.close(after: workload.people)
        options.people = crowd.count
        options.stayingCount = min(options.stayingCount, options.people)
        options.listeners = min(options.listeners, options.stayingCount)
        return report
    }

    private func measure(
        _ workload: any Workload, count: Int, _ pace: LoadOptions.Pace = .asAnswered
    ) -> LoadReport {
        var load = LoadOptions()
        load.connections = CrowdOptions.connections
        load.length = .count(count)
        load.pace = pace
        load.watched = options.watched
        var result: LoadReport?
        LoadRun(driver, options: load, workload: workload).run { result = $0 }
        guard let result else { invariantFailure("a load has no report") }
        return result
    }

    /// A load in which the first `count` people read their places.
    /// - Parameter serving: the highest admitted number, or nil if it isn't checked.
    private func places(_ count: Int, serving: Int?) -> CrowdPlacesWorkload {
        CrowdPlacesWorkload(crowd, first: count, serving: serving, path: path, nodes: driver.nodes)
    }

    private func setQueue(_ body: String) throws(BenchError) {
        try driver.setQueue(of: fixture.writer.eventID, body)
    }

    private func readQueue(_ node: Destination) throws(BenchError) -> QueueAnswer {
        try driver.client.expect(
            200, "GET \(path)", node, { $0.appendRequest("GET", path) }, reading: QueueAnswer.init)
    }

    /// Supplies the public random value that the draw needs (its *beacon*), once nobody can join
    /// the draw any more. Then waits until every node knows the draw, and puts the crowd in the
    /// drawn order.
    private func awaitDraw() throws(BenchError) {
        driver.progress.show("waiting for the sale to begin")
        let deadline = SystemClock.monotonicNow() + .seconds(60) + CrowdOptions.pauseBeforeSale
        // This replaces drand, a public source of randomness, because a benchmark stays on this
        // machine.
        let value = SHA256.digest(Array(path.utf8)).bytes
        for node in driver.nodes.indices {
            while true {
                let draw = try readQueue(.node(node)).draw
                // The secret is published only when the draw has taken place.
                if let draw, draw.secret.isEmpty {
                    let areEntriesClosed = !draw.entriesDigest.isEmpty
                    if areEntriesClosed { try setQueue(#"{"value": "\#(Hex.encode(value))"}"#) }
                    guard loop.now < deadline else {
                        throw .system(
                            "the sale should have begun, but the draw has not taken place")
                    }
                    loop.run(until: loop.now + Milliseconds(100))
                    continue
                }
                // Take the draw from the first node. The others only need to know of it.
                if node.rawValue == 0 {
                    guard draw?.beaconValue == value else {
                        throw .system("the draw didn't use the public value")
                    }
                    crowd.draw(draw ?? QueueAnswer.Draw())
                }
                break
            }
        }
    }

    /// Once everything is sold, waits for the people still in line to learn of it.
    /// - Returns: how many of them never did.
    private func awaitSoldOutNotices(_ line: WaitingLine) -> Int {
        let deadline = SystemClock.monotonicNow() + options.pollInterval + .seconds(20)
        while line.waitingCount > 0, loop.now < deadline {
            loop.iterate(waitingAtMost: Milliseconds(10))
            driver.progress.tick { _ in
                "\(grouped(line.waitingCount)) have yet to hear that all is sold"
            }
        }
        return line.waitingCount
    }
}
