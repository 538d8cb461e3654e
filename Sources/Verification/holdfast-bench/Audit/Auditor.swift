import HTTPProtocol
import Primitives
import SystemIO

/// Checks the results of a benchmark's sale. It reads everything that the nodes and the payment
/// provider know about the sale, and has `SaleAudit` compare that with what buyers were told. It
/// repeats this until all is consistent or time runs out, because refunds take a while, and are
/// retried when they fail.
struct Auditor {
    let driver: Driver
    let provider: SocketAddress
    let hall: Stadium
    let eventID: String
    /// The ids of the payments that were charged before this run, and so aren't ours.
    let earlierCharges: Set<String>

    private static var callersMax: Int { 64 }

    /// Audits the orders that were confirmed to buyers. Any mismatch that remains after
    /// `settlingMax`, or at `deadline`, is final.
    func audit(
        _ acknowledged: [AcknowledgedOrder], of users: [String], settlingMax: Milliseconds,
        until deadline: MonotonicTime
    ) throws(BenchError) -> SaleAudit {
        let settlingEnd = min(SystemClock.monotonicNow() + settlingMax, deadline)
        while true {
            var evidence = readOrders(of: users, until: deadline)
            evidence.maps = try driver.nodes.indices.map(readMap)
            evidence.charges = try Charge.list(driver.loop, provider)
                .filter { !earlierCharges.contains($0.attemptID) }
            let audit = SaleAudit(evidence, acknowledged, in: hall)
            guard !audit.findings.isEmpty, driver.loop.now < settlingEnd else { return audit }
            driver.progress.show(
                "waiting for \(audit.findings.count) orders, refunds or seats to settle")
            driver.loop.run(until: driver.loop.now + .seconds(1))
        }
    }

    /// Reads each user's orders from one node, rotating through the nodes.
    func readOrders(of users: [String], until deadline: MonotonicTime) -> AuditEvidence {
        var evidence = AuditEvidence()
        var finished = 0
        let reads = ConnectionPool<Int>(
            loop: driver.loop, nodes: driver.nodes, connections: Self.callersMax, retries: true
        ) { number, caller in
            let path = "/users/\(users[number])/orders?consistency=linearizable"
            caller.call(.node(NodeIndex(number % driver.nodes.addresses.count))) {
                $0.appendRequest("GET", path, key: driver.key)
            }
        } answered: { number, status, body in
            finished += 1
            guard status == 200, let orders = OrderReceipt.list([UInt8](copying: body), hall) else {
                return evidence.failures.add("a user's orders can't be read", "status \(status)")
            }
            evidence.orders.append((users[number], orders))
        }
        for number in users.indices { reads.add(number) }
        driver.loop.run(until: deadline) {
            driver.progress.tick { _ in
                "reading orders by user: \(grouped(finished)) of \(grouped(users.count))"
            }
            return !reads.isIdle
        }
        if !reads.abandon().isEmpty {
            evidence.failures.add(
                "the audit did not finish in time", "\(finished) of \(users.count) users")
        }
        return evidence
    }

    private func readMap(at node: NodeIndex) throws(BenchError) -> SeatMap {
        let what = "the seat map of the node at \(driver.nodes.address(of: node))"
        return try driver.client.expect(200, what, .node(node)) {
            $0.appendSeatMapRequest(eventID: eventID)
        } reading: {
            SeatMap($0, seatCount: hall.seatCount)
        }
    }
}

/// A payment that took money, as the provider lists it.
struct Charge: Hashable, Sendable {
    /// Holdfast's id of the payment attempt.
    var attemptID: String
    var amount: Int64
    var amountRefunded: Int64

    /// Asks the provider for all charges that it ever made.
    static func list(
        _ loop: EventLoop, _ provider: SocketAddress
    ) throws(BenchError) -> [Charge] {
        let client = BlockingClient(loop: loop, nodes: ClusterNodes([provider]))
        return try client.expect(
            200, "GET /charges of the provider", .leader, { $0.appendRequest("GET", "/charges") },
            reading: list)
    }

    /// Parses the answer to `GET /charges`. Returns nil if it is malformed.
    static func list(_ body: [UInt8]) -> [Charge]? {
        guard let data = (try? JSONValue(parsing: body))?["data"]?.elements else { return nil }
        let charges = data.compactMap { charge -> Charge? in
            guard let attempt = charge["attempt_id"]?.text, let amount = charge["amount"]?.integer,
                let refunded = charge["amount_refunded"]?.integer
            else { return nil }
            return Charge(attemptID: attempt, amount: amount, amountRefunded: refunded)
        }
        return charges.count == data.count ? charges : nil
    }
}
