import Inventory
import Primitives
import SeatStore
import SystemIO

/// A task for the thread that reads cold orders.
enum ColdOrderTask: Sendable {
    case read([ColdOrderQuery])
    /// Many orders have left memory, so it can be given back to the system.
    case trimMemory
}

/// The thread that reads cold orders for the node. These are the orders of archived events, which
/// stay in the shards' files and are loaded only when needed.
///
/// It has its own SQLite connections, so that no read waits for a write. While it is idle, it
/// checks all cold orders for damage, and begins again an hour later.
struct ColdOrderThread {
    private let files: ColdOrderStore
    private let shardCount: Int
    private let mailboxes: NodeMailboxes
    private var check = (shard: 0, progress: ColdOrderCheck())

    private init(files: ColdOrderStore, shardCount: Int, mailboxes: NodeMailboxes) {
        self.files = files
        self.shardCount = shardCount
        self.mailboxes = mailboxes
    }

    /// After each step, the check pauses for this many times as long as the step took.
    private static let checkPauseFactor: Int64 = 20
    private static let firstCheckDelay = Milliseconds.seconds(2)
    private static let checkInterval = Milliseconds.seconds(3_600)

    static func start(
        in directory: String, shardCount: Int, _ mailboxes: NodeMailboxes
    ) throws(SystemError) -> Thread {
        try Thread.start(name: "holdfast-shelf", priority: .low) {
            var thread = ColdOrderThread(
                files: ColdOrderStore(directory: directory), shardCount: shardCount,
                mailboxes: mailboxes
            )
            thread.run()
        }
    }

    private mutating func run() {
        // Return the memory of the rows that were read at startup.
        trimMalloc()
        var tasks: [ColdOrderTask] = []
        var checkAt = SystemClock.monotonicNow() + Self.firstCheckDelay
        while true {
            let now = SystemClock.monotonicNow()
            let wait = checkAt > now ? checkAt.milliseconds(since: now) : .zero
            if case .closed = mailboxes.coldOrders.wait(into: &tasks, atMost: wait) { return }
            for task in tasks {
                switch task {
                case .read(let queries): read(queries)
                case .trimMemory: trimMalloc()
                }
            }
            tasks.removeAll()
            guard SystemClock.monotonicNow() >= checkAt else { continue }
            let pause = advanceCheck()
            checkAt = SystemClock.monotonicNow() + pause
        }
    }

    /// Answers the queries. Stops early once the answers have as many orders as the node can handle
    /// at once. The node asks for the rest again.
    private func read(_ queries: [ColdOrderQuery]) {
        var answers = [ColdOrderAnswer]()
        var failed = [ColdOrderQuery]()
        var orderCount = 0
        for query in queries where orderCount < ColdOrderQuery.ordersMax {
            do throws(StoreError) {
                let answer = try files.answer(query)
                // A list of an event's orders has only their numbers. 64 of these count as one
                // order.
                orderCount += answer.orders.count + answer.numbers.count / 64
                answers.append(answer)
            } catch {
                failed.append(query)
                _ = mailboxes.node.offer(.coldOrdersUnreadable(error))
            }
        }
        _ = mailboxes.node.offer(.coldOrdersRead(answers, failed: failed))
    }

    /// Does one step of the check for damage, and returns the time until the next step.
    private mutating func advanceCheck() -> Milliseconds {
        let shard = ShardID(UInt8(check.shard))
        let began = SystemClock.monotonicNow()
        var hasMore = false
        do throws(StoreError) {
            hasMore = try files.advance(&check.progress, in: shard)
        } catch {
            _ = mailboxes.node.offer(.coldOrdersUnreadable(error))
        }
        // Go on to the next shard. After the last one, wait for the next pass.
        if !hasMore { check = ((check.shard + 1) % shardCount, ColdOrderCheck()) }
        if !hasMore, check.shard == 0 { return Self.checkInterval }
        let spent = SystemClock.monotonicNow().milliseconds(since: began)
        return Milliseconds((spent.rawValue + 1) * Self.checkPauseFactor)
    }
}
