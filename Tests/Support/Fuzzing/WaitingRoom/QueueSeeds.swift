import Inventory
import Primitives

extension CommandSeeds {
    static let queues: [ShardCommand] = [
        .setQueue(
            SetQueue(
                event: id(1), state: .open, ratePerSecond: 50, activeMax: 9, sessionSeconds: 600,
                hasDraw: true, secret: Digest256(high: 1, low: 2))),
        .joinQueue(JoinQueue(event: id(1), user: "u", ticketBits: 3)),
        .admitNext(AdmitNext(event: id(1), limit: 9)),
    ]
}
