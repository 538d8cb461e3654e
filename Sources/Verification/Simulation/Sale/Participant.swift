import Inventory
import NodeCore
import Primitives

/// A simulated user other than a plain buyer (`NodeClient`), such as an organizer or a cashier. It
/// acts at regular intervals, and never waits for an answer.
protocol Participant {
    var interval: Milliseconds { get }
    mutating func act(_ cluster: inout NodeCluster, _ sales: ArraySlice<NodeSale>)
}

/// Collects the answers to a participant's requests: the latest holds, orders and open refunds.
struct Inbox {
    private var awaited: [RequestID] = []
    private(set) var holds: [HoldView] = []
    private(set) var orders: [OrderView] = []
    /// The orders that waited for a seller's report, as they were then.
    private(set) var unpaidOrders: [OrderView] = []
    private(set) var owed: [OpenRefund] = []
    /// The provider's failed refunds, as they were first listed. A cashier who pays one out from
    /// this outdated list may name an amount that a dispute has changed since.
    private(set) var owedEarlier: [OpenRefund] = []

    mutating func expect(_ request: RequestID) { awaited.append(request) }

    mutating func collect(from cluster: NodeCluster) {
        awaited.removeAll { request in
            guard let answer = cluster.replies[request]?.answer else { return false }
            if case .outcome(.hold(let hold, _)) = answer { holds.append(hold) }
            if case .outcome(.order(let order, _)) = answer {
                orders.append(order)
                unpaidOrders.removeAll { $0.id == order.id && order.confirmedAt != nil }
            }
            if case .paymentAwaits(let order, .seller) = answer {
                orders.append(order)
                unpaidOrders = unpaidOrders.suffix(7) + [order]
            }
            if case .feature(.openRefunds(let page)) = answer {
                owed = page.rows.map(\.refund)
                let new = owed.filter { refund in
                    refund.wait == .payout && refund.provider != PaymentRow.external
                        && !owedEarlier.contains { $0.id == refund.id }
                }
                owedEarlier = (owedEarlier + new).suffix(4)
            }
            return true
        }
        // Keeps only the newest of each. A request to a node that has stopped is never answered.
        awaited.removeFirst(max(0, awaited.count - 64))
        holds.removeFirst(max(0, holds.count - 8))
        orders.removeFirst(max(0, orders.count - 8))
    }
}

extension NodeCluster {
    /// Sends a participant's write, usually to the leader. With `playsCalls`, it goes through a
    /// model of a client library or a proxy instead (see `Callers`).
    @discardableResult
    mutating func submit(_ operation: WriteOperation, by random: inout PRNG) -> RequestID {
        submit(.write(operation), by: &random)
    }

    mutating func submit(_ operation: Operation, by random: inout PRNG) -> RequestID {
        if playsCalls, case .write(let write) = operation { return call(write) }
        let any = NodeID(UInt16(random.next(in: 1...machines.count)))
        if case .read = operation { return submit(operation, to: any) }
        return submit(operation, to: random.next(below: 4) == 0 ? any : leader ?? any)
    }
}

extension ClientLoad {
    /// Creates the participants of this workload. Each has its own random generator, so that they
    /// don't affect each other.
    func participants(seed: UInt64) -> [any Participant] {
        let usher = hasDoor ? Usher(PRNG(seed: mix64(seed ^ 0xD002))) : nil
        let staff = hasBackOffice ? BackOffice(PRNG(seed: mix64(seed ^ 0x57AFF))) : nil
        let all: [(isThere: Bool, person: any Participant)] = [
            (hasCrowds, Crowd(PRNG(seed: mix64(seed)))),
            (changesEvents, Organizer(PRNG(seed: mix64(~seed)))),
            (postponesShows, Postponer(PRNG(seed: mix64(seed ^ 0x9057)))),
            (hasBoxOffice, BoxOffice(PRNG(seed: mix64(seed ^ 0x5EA75)), usher)),
            (hasAgency, Agency(PRNG(seed: mix64(seed ^ 0xA6E7C1)), self)),
            (hasExchangeChainClient, ExchangeChainClient(PRNG(seed: mix64(seed ^ 0x3A7E)))),
            (hasTwoDeviceClient, TwoDeviceClient(PRNG(seed: mix64(seed ^ 0xC0091E)))),
            (hasOwnCheckout, OwnCheckout(PRNG(seed: mix64(seed ^ 0xC4EC)))),
            (hasOwnCheckout, Renamer()),
            (hasHostedCheckout, HostedCheckout(PRNG(seed: mix64(seed ^ 0x4057)), staff)),
            (sellsSeasons, SeasonShop(PRNG(seed: mix64(seed ^ 0x5EA5)))),
            (usesDashboard, DashboardUser(PRNG(seed: mix64(seed ^ 0xDA5B)))),
            (
                pricesSeats,
                SeatPricer(PRNG(seed: mix64(seed ^ 0x9A1CE)), setsMinimums: setsMinimums)
            ),
            // The audit of wishes knows only one hall.
            (changesHalls && !hasWishes, HallManager(PRNG(seed: mix64(seed ^ 0x4A11)))),
            (statesOrders, Restorer(PRNG(seed: mix64(seed ^ 0x4E57)), blocks: awaitsSeats)),
            (hasWishes, WishOrganizer(PRNG(seed: mix64(seed ^ 0xBA1107)))),
            (hasWishes, Wishers(seed: seed)),
        ]
        return all.filter(\.isThere).map(\.person)
    }
}
