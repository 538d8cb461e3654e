import Primitives
import SystemIO

/// A dedicated stadium and event, to sell and to audit.
struct SaleGround {
    let loop: EventLoop
    let nodes: ClusterNodes
    let writer: SaleWriter
    let client: BlockingClient
    private let options: SaleOptions
    private let progress: Progress
    private let venueID: String
    /// Attempts that were charged before this run, and so aren't ours.
    private let earlierCharges: Set<String>

    /// Creates both in the cluster.
    /// - Parameters:
    ///   - name: makes this run's keys unique.
    ///   - onSaleAt: when the sale begins. Nil means now.
    init(
        _ options: SaleOptions, key: AdminKey, name: String, onSaleAt: WallTime? = nil,
        loop: EventLoop, progress: Progress
    ) throws(BenchError) {
        let stadium = options.stadium
        self.loop = loop
        self.options = options
        self.progress = progress
        nodes = ClusterNodes(options.nodes)
        client = BlockingClient(loop: loop, nodes: nodes)
        progress.show("loading \(grouped(stadium.seatCount)) seats")
        earlierCharges = Set(try Charge.list(loop, options.provider).map(\.attemptID))
        venueID = try client.create(
            "/venues", "venue_id", key: key, idempotencyKey: "\(name)-venue",
            body: stadium.venueBody(name: "Stadium \(name)"))
        let eventID = try client.create(
            "/events", "event_id", key: key, idempotencyKey: "\(name)-event",
            body: stadium.eventBody(
                name: "Final \(name)", venueID: venueID,
                startsAt: SystemClock.wallNow() + .seconds(30 * 86_400), onSaleAt: onSaleAt,
                holdTTLSeconds: Int(options.holdTTL.rawValue / 1_000)...60))
        writer = SaleWriter(
            eventID: eventID, run: name, stadium: stadium, key: key,
            cards: options.tillFile == nil ? .simulated : .stripe)
    }

    /// Sells every seat to the visitors that the door admits, then audits each promise.
    /// - Parameter front: the addresses that buyers call.
    func sell(
        at front: ClusterNodes, to door: any SaleDoor
    ) throws(BenchError) -> SaleReport {
        let deadline = SystemClock.monotonicNow() + options.limit
        var progressFile: ProgressFile?
        if let path = options.progressFile { progressFile = try ProgressFile(path) }
        var till: Till?
        if let path = options.tillFile { till = try Till(path) }
        let sale = SaleRun(
            loop: loop, nodes: front, options: options, writer: writer, progress: progress,
            progressFile: progressFile, till: till, door: door)
        front.tally = CallTally()
        sale.run(until: deadline)
        let tally = front.tally
        let auditor = Auditor(
            loop: loop, nodes: nodes, provider: options.provider, key: writer.key,
            hall: options.stadium, eventID: writer.eventID, earlierCharges: earlierCharges,
            progress: progress)
        let audit = try auditor.audit(
            sale.promises, of: door.users, settlingMax: options.refundsLimit, until: deadline)
        return SaleReport(
            options, venueID: venueID, eventID: writer.eventID, sale, audit, tally)
    }
}
