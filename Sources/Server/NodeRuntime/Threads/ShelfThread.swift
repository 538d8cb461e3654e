import Inventory
import Primitives
import Storage
import SystemIO

/// A task for the shelf's thread.
enum ShelfTask: Sendable {
    case read([PastQuery])
    /// Many orders have left memory, so it can be given back to the system.
    case trimMemory
}

/// Reads shelved orders for the node, over connections of its own, so that no read waits for a
/// write. While it is idle, it checks all of them again and again.
struct ShelfThread {
    private let shelves: Shelves
    private let shardCount: Int
    private let mailboxes: NodeMailboxes
    private var check = (shard: 0, progress: ShelfCheck())

    private init(shelves: Shelves, shardCount: Int, mailboxes: NodeMailboxes) {
        (self.shelves, self.shardCount, self.mailboxes) = (shelves, shardCount, mailboxes)
    }

    /// The check works for one part of the time in this many.
    private static let checkShare: Int64 = 20
    private static let firstCheckDelay = Milliseconds.seconds(2)
    private static let checkInterval = Milliseconds.seconds(3_600)

    static func start(
        in directory: String, shardCount: Int, _ mailboxes: NodeMailboxes
    ) throws(SystemError) -> Thread {
        try Thread.start(name: "holdfast-shelf", priority: .low) {
            var thread = ShelfThread(
                shelves: Shelves(directory: directory), shardCount: shardCount, mailboxes: mailboxes
            )
            thread.run()
        }
    }

    private mutating func run() {
        // The start has freed the rows that it read.
        trimMalloc()
        var tasks: [ShelfTask] = []
        var checkAt = SystemClock.monotonicNow() + Self.firstCheckDelay
        while true {
            let now = SystemClock.monotonicNow()
            let wait = checkAt > now ? checkAt.milliseconds(since: now) : .zero
            if case .closed = mailboxes.shelf.wait(into: &tasks, atMost: wait) { return }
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

    /// Stops early if the node has enough to do with the answers. It asks for the rest again.
    private func read(_ queries: [PastQuery]) {
        var (answers, failed, orderCount) = ([PastAnswer](), [PastQuery](), 0)
        for query in queries where orderCount < PastQuery.ordersMax {
            do throws(StoreError) {
                let answer = try shelves.answer(query)
                orderCount += answer.orders.count + answer.numbers.count / 64
                answers.append(answer)
            } catch {
                failed.append(query)
                _ = mailboxes.node.offer(.pastUnreadable(error))
            }
        }
        _ = mailboxes.node.offer(.past(answers, failed: failed))
    }

    /// - Returns: the time until the next step.
    private mutating func advanceCheck() -> Milliseconds {
        let (shard, began) = (ShardID(UInt8(check.shard)), SystemClock.monotonicNow())
        var goesOn = false
        do throws(StoreError) {
            goesOn = try shelves.advance(&check.progress, in: shard)
        } catch {
            _ = mailboxes.node.offer(.pastUnreadable(error))
        }
        if !goesOn { check = ((check.shard + 1) % shardCount, ShelfCheck()) }
        if !goesOn, check.shard == 0 { return Self.checkInterval }
        let spent = SystemClock.monotonicNow().milliseconds(since: began)
        return Milliseconds((spent.rawValue + 1) * Self.checkShare)
    }
}
