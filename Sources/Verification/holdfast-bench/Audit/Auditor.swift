import Primitives
import SystemIO

/// Reads everything that the nodes and the payment provider know about a sale, and repeats until it
/// is consistent or time runs out. Refunds take a while, and are retried when they fail.
struct Auditor {
    let loop: EventLoop
    let nodes: ClusterNodes
    let provider: SocketAddress
    let key: AdminKey
    let hall: Stadium
    let eventID: String
    /// Attempts that were charged before this run, and so aren't ours.
    let earlierCharges: Set<String>
    let progress: Progress

    private static var callersMax: Int { 64 }

    /// Any mismatch that remains after `settlingMax`, or at `deadline`, is final.
    func audit(
        _ promises: [Promise], of users: [String], settlingMax: Milliseconds,
        until deadline: MonotonicTime
    ) throws(BenchError) -> SaleAudit {
        let settled = min(SystemClock.monotonicNow() + settlingMax, deadline)
        while true {
            var evidence = readOrders(of: users, until: deadline)
            try readMaps(&evidence)
            evidence.charges = try Charge.list(loop, provider)
                .filter { !earlierCharges.contains($0.attemptID) }
            let audit = SaleAudit(evidence, promises, in: hall)
            guard !audit.findings.isEmpty, loop.now < settled else { return audit }
            progress.show("waiting for \(audit.findings.count) orders, refunds or seats to settle")
            let again = loop.now + .seconds(1)
            while loop.now < again { loop.turn(waitingAtMost: Milliseconds(100)) }
        }
    }

    /// Reads each user's orders from one node, rotating through the nodes.
    private func readOrders(of users: [String], until deadline: MonotonicTime) -> Evidence {
        var evidence = Evidence()
        let round = ReadRound(loop: loop, nodes: nodes, callers: min(users.count, Self.callersMax))
        round.run(
            users.count, until: deadline, progress: progress, "reading orders by user",
            write: { number, bytes in
                bytes.appendRequest(
                    "GET", "/users/\(users[number])/orders?consistency=linearizable", key: key)
            },
            read: { number, status, body in
                guard status == 200, let orders = OrderReceipt.list(body, hall) else {
                    return evidence.failures.add(
                        "a user's orders can't be read", "status \(status)")
                }
                evidence.orders.append((users[number], orders))
            })
        if round.finished < users.count {
            evidence.failures.add(
                "the audit did not finish in time", "\(round.finished) of \(users.count) users")
        }
        return evidence
    }

    private func readMaps(_ evidence: inout Evidence) throws(BenchError) {
        let client = BlockingClient(loop: loop, nodes: nodes)
        for node in nodes.places {
            let what = "the seat map of the node at \(nodes.address(of: node))"
            let answer = try client.perform(what, .node(node)) {
                $0.appendSeatMapRequest(eventID: eventID)
            }
            guard answer.status == 200,
                let map = SeatMap(answer.body, seatCount: hall.seatCount)
            else { throw .unexpected(call: what, status: answer.status, body: "") }
            evidence.maps.append(map)
        }
    }
}
