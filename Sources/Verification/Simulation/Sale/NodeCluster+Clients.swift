package import Inventory
package import NodeCore
package import Primitives
import Raft

// How tests and simulated users send requests to a simulated cluster. Every request is recorded in
// `history`, so that its answer can be checked later.
extension NodeCluster {
    /// Sends a request to a node. The answer appears in `replies`, unless the node stops first.
    @discardableResult
    package mutating func submit(
        _ operation: Operation, as attempt: Attempt? = nil, to id: NodeID
    ) -> RequestID {
        let (request, event) = request(operation, as: attempt, to: id)
        dispatch(event)
        return request
    }

    /// Creates a request that hasn't reached its node yet.
    mutating func request(
        _ operation: Operation, as attempt: Attempt? = nil, to id: NodeID
    ) -> (RequestID, ScheduledEvent) {
        lastRequest += 1
        let request = RequestID(lastRequest)
        history.begins(request, operation, commit: safety.commitIndex, at: time)
        let slot = slot(id)
        if machines[slot].isUp { machines[slot].unanswered.insert(request) }
        return (
            request,
            .requested(
                slot: slot, boot: machines[slot].boot,
                ClientRequest(id: request, operation: operation, attempt: attempt))
        )
    }

    @discardableResult
    package mutating func submit(_ operation: WriteOperation, to id: NodeID) -> RequestID {
        submit(.write(operation), to: id)
    }

    /// Sends a request and waits for its answer.
    /// - Returns: nil if no answer arrives within `span`.
    package mutating func answer(
        to operation: Operation, at id: NodeID, within span: Milliseconds = .seconds(10)
    ) -> Answer? {
        let request = submit(operation, to: id)
        run(atMost: span) { $0.replies[request] != nil }
        return replies[request]?.answer
    }

    /// Sends a write to the leader and waits for its answer.
    package mutating func answer(
        to operation: WriteOperation, within span: Milliseconds = .seconds(10)
    ) -> Answer? {
        guard let leader else { return nil }
        return answer(to: .write(operation), at: leader, within: span)
    }

    /// Runs until a leader has committed in its term.
    /// - Returns: nil if there is no such leader within `span`.
    @discardableResult
    package mutating func elect(within span: Milliseconds = .seconds(5)) -> NodeID? {
        run(atMost: span) { cluster in
            cluster.machines.contains { $0.core?.raft.hasCommittedInTerm == true }
        }
        return leader
    }

    /// Requests a new event, which always succeeds. Use it to add an entry to the log.
    @discardableResult
    package mutating func submitEvent(_ number: Int, to id: NodeID) -> RequestID {
        let event = NodeSale(shardCount: shardCount, key: "extra \(number)").event
        return submit(NodeSale.newEvent(event, ttlSeconds: 60), to: id)
    }

    /// Elects a leader and puts an event on sale.
    package mutating func openSale(
        ttlSeconds: UInt32 = 60, onSaleAt: WallTime? = nil,
        sections: [LayoutSection] = NodeSale.sections,
        prepare: (inout CreateEvent) -> Void = { _ in }
    ) -> NodeSale {
        let sale = NodeSale(shardCount: shardCount)
        // Slow disks and split votes may cost several rounds.
        elect(within: .seconds(60))
        let venue = answer(to: NodeSale.newVenue(with: sections))
        let event = answer(
            to: NodeSale.newEvent(
                sale.event, ttlSeconds: ttlSeconds, onSaleAt: onSaleAt, prepare: prepare))
        guard case .outcome(.venue(_, _))? = venue, case .outcome(.event(_, _))? = event else {
            invariantFailure("no sale: \(venue as Any), \(event as Any)")
        }
        return sale
    }
}
