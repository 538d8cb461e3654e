import Primitives
import SystemIO

/// Creates a stadium and an event for one benchmark run, then sells all its seats and audits the
/// result.
struct SaleFixture {
    let writer: SaleWriter
    private let driver: Driver
    private let options: SaleOptions
    private let venueID: String
    /// The ids of the payments that were charged before this run, and so aren't ours.
    private let earlierCharges: Set<String>

    /// Creates the venue and the event in the cluster.
    /// - Parameter onSaleAt: when the sale begins. Nil means now.
    init(_ driver: Driver, _ options: SaleOptions, onSaleAt: WallTime? = nil) throws(BenchError) {
        let stadium = options.stadium
        let name = driver.name
        self.driver = driver
        self.options = options
        driver.progress.show("loading \(grouped(stadium.seatCount)) seats")
        earlierCharges = Set(try Charge.list(driver.loop, options.provider).map(\.attemptID))
        venueID = try driver.create(
            "/venues", "venue_id", part: "venue",
            body: stadium.venueBody(name: "Stadium \(name)"))
        let eventID = try driver.create(
            "/events", "event_id", part: "event",
            body: stadium.eventBody(
                name: "Final \(name)", venueID: venueID,
                startsAt: SystemClock.wallNow() + .seconds(30 * 86_400), onSaleAt: onSaleAt,
                holdTTLSeconds: Int(options.holdTTL.rawValue / 1_000)...60))
        writer = SaleWriter(
            eventID: eventID, run: name, stadium: stadium, key: driver.key,
            cards: options.cashBookFile == nil ? .simulated : .stripe)
    }

    /// Sells every seat to the people that `visitors` supplies, then audits each confirmed order.
    /// - Parameter front: the addresses that buyers call.
    func sell(
        at front: ClusterNodes, to visitors: any VisitorSource
    ) throws(BenchError) -> SaleReport {
        let deadline = SystemClock.monotonicNow() + options.timeLimit
        let sale = try SaleRun(
            driver, at: front, options: options, writer: writer, visitors: visitors)
        front.tally = CallTally()
        sale.run(until: deadline)
        let tally = front.tally
        let auditor = Auditor(
            driver: driver, provider: options.provider, hall: options.stadium,
            eventID: writer.eventID, earlierCharges: earlierCharges)
        let audit = try auditor.audit(
            sale.acknowledgedOrders, of: visitors.users, settlingMax: options.refundTimeout,
            until: deadline)
        var findings = sale.findings
        findings.add(audit.findings)
        return SaleReport(
            stadium: options.stadium, venueID: venueID, eventID: writer.eventID,
            figures: sale.figures, tally: tally, audit: audit, findings: findings)
    }
}
