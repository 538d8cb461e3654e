import NodeCore
import SystemIO

/// The mailboxes between a node's threads.
struct NodeMailboxes {
    /// An HTTP loop's mailbox and wakeup.
    struct Loop {
        let wakeup: Wakeup
        let inbox: Mailbox<HandlerMessage>
    }

    /// Wakes the node's loop.
    let wakeup: Wakeup
    let node: Mailbox<NodeMessage>
    /// The HTTP loops' requests to the node. This is the only mailbox that is expected to fill up.
    let requests: Mailbox<NodeRequest>
    /// How many requests may wait, apart from payments.
    let requestsMax: Int
    let log: Mailbox<LogTask>
    let storage: Mailbox<StorageTask>
    let snapshots: Mailbox<SnapshotTask>
    let coldOrders: Mailbox<ColdOrderTask>
    let loops: [Loop]
    /// Read by the first HTTP loop. Nil if there is none.
    let payments: Mailbox<PaymentTask>?
    /// The memory for large requests. The node updates it, and every thread reserves from it.
    let memory = MemoryBudget()
    let health: SharedHealth

    /// The capacity of the mailboxes that must never fill up. The core limits its uncommitted
    /// entries and its unwritten rows, so far fewer messages are ever in flight.
    private static let capacity = 1 << 20
    /// The snapshot thread's capacity is small, because a sender that finds no space retries.
    private static let snapshotTasksMax = 256

    init(requestsMax: Int, loopCount: Int, health: SharedHealth = SharedHealth())
        throws(SystemError)
    {
        self.health = health
        wakeup = try Wakeup()
        node = Mailbox(capacity: Self.capacity, wakeup: wakeup)
        self.requestsMax = requestsMax
        requests = Mailbox(capacity: RequestPriority.payment.share(of: requestsMax), wakeup: wakeup)
        log = Mailbox(capacity: Self.capacity, wakeup: try Wakeup())
        storage = Mailbox(capacity: Self.capacity, wakeup: try Wakeup())
        snapshots = Mailbox(capacity: Self.snapshotTasksMax, wakeup: try Wakeup())
        coldOrders = Mailbox(capacity: Self.capacity, wakeup: try Wakeup())
        var loops: [Loop] = []
        for _ in 0..<loopCount {
            let wakeup = try Wakeup()
            loops.append(
                Loop(wakeup: wakeup, inbox: Mailbox(capacity: Self.capacity, wakeup: wakeup)))
        }
        self.loops = loops
        payments = loops.first.map { Mailbox(capacity: Self.capacity, wakeup: $0.wakeup) }
    }

    /// Ends the other threads, each after it has handled its messages.
    func close() {
        log.close()
        storage.close()
        snapshots.close()
        coldOrders.close()
        for loop in loops { loop.inbox.close() }
    }
}
