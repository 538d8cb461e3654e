import Inventory
import NodeCore
import Primitives

/// Postpones a sold show without a new date, and ends that pause some seconds later, often when the
/// show is old enough to be archived. It never touches the first event, which the run needs.
struct Postponer: Participant {
    let interval = Milliseconds(900)

    private var random: PRNG
    private var postponed: EventID?

    init(_ random: PRNG) { self.random = random }

    mutating func act(_ cluster: inout NodeCluster, _ sales: ArraySlice<NodeSale>) {
        let inventory = cluster.safety.sale.inventory
        if let event = postponed {
            guard random.next(below: 5) == 0 else { return }
            var change = AmendEvent(event: event)
            change.status = [.onSale, .ended, .cancelled].pick(&random)
            cluster.submit(.amendEvent(change), by: &random)
            postponed = nil
        } else if let sale = sales.dropFirst().last(where: {
            inventory.counts(of: $0.event)?.booked ?? 0 > 0
        }) {
            var change = AmendEvent(event: sale.event)
            (change.startsAt, change.status) = (inventory.clock + .seconds(1), .paused)
            cluster.submit(.amendEvent(change), by: &random)
            postponed = sale.event
        }
    }
}
