// Moves cold orders between memory and the shards' files.
//
// An order of an archived event becomes cold: the node writes it to its file, and may then evict it
// from memory. Suppose that a client asks for such an order. The request is put aside while others
// go on, the host reads the order from the file, and the request is resumed. The order stays cached
// for a while, and is then evicted again. A committed entry that needs a cold order waits in the
// same way.

import Inventory
package import Primitives
import Raft

/// Limits for moving cold orders between a node's memory and its files. Nodes may differ in these.
package struct ColdOrderLimits: Equatable, Sendable {
    /// The most orders that one step makes cold or evicts.
    package var stepMax = 512
    /// The most memory for orders that stay in case they are needed again.
    package var cachedBytesMax = 16 << 20
    /// All cached orders are evicted once none has been loaded or written for this long.
    package var idleTime = Milliseconds.seconds(5)
    /// How long a request may wait for the files.
    package var waitMax = Milliseconds.seconds(5)
    package init() {}
}

/// Work that needs orders which are only in the files.
enum ColdOrderWork: Sendable {
    case localRead(RequestID, ReadOperation)
    case read(RequestID, ReadOperation)
    /// A write. This node's leadership was confirmed after it arrived.
    case write(RequestID, WriteOperation)
    case command(Command, Waiter)
}

/// The work that waits for cold orders. The node queries its files in rounds, one at a time, and
/// evicts only between two rounds. Otherwise an order could change and be evicted during a query,
/// and the query's answer would bring the old version back.
struct ColdOrderLoader: Sendable {
    fileprivate struct Waiting: Sendable {
        var number: Int
        var work: ColdOrderWork
        var since: MonotonicTime
    }

    /// Oldest first.
    fileprivate var waiting: [Waiting] = []
    fileprivate var lastNumber = 0
    /// The queries for the orders that the next entry needs. Nothing is applied meanwhile.
    var entryQueries: [ColdOrderQuery] = []
    fileprivate var isReading = false
    /// Whether the end of this iteration has something to do.
    fileprivate var isDue = false
    /// What the last round was for: the index of an entry, and the `number` of the oldest work.
    fileprivate var lastRound: (entry: LogIndex?, work: Int?)
    /// When cold orders were last loaded or written.
    fileprivate var usedAt = MonotonicTime.zero
    /// Queries that have just failed, and when they may be repeated.
    fileprivate var failed: (queries: Set<ColdOrderQuery>, until: MonotonicTime) = ([], .zero)
    /// The progress of `makeOrdersCold`: the current shard, the steps taken in it so far, and the
    /// applied index at the last tick.
    fileprivate var cooling = (shard: 0, steps: 0, index: LogIndex.zero)

    var count: Int { waiting.count }
    var needsIteration: Bool { isDue && !isReading }
}

extension NodeCore {
    /// The most waiting requests that one round is for.
    private static let worksPerRound = 64

    /// Puts the work aside if it needs orders from the files, and returns whether it did. Other
    /// work goes on meanwhile.
    @inline(__always) mutating func putAsideForColdOrders(_ work: @autoclosure () -> ColdOrderWork)
        -> Bool
    {
        inventory.hasColdOrders && putAside(work())
    }

    private mutating func putAside(_ work: ColdOrderWork) -> Bool {
        guard !queries(for: work).isEmpty else { return false }
        coldOrders.lastNumber += 1
        coldOrders.waiting.append(
            .init(number: coldOrders.lastNumber, work: work, since: now.monotonic))
        coldOrders.isDue = true
        return true
    }

    /// Whether the next entry, which has these commands, needs orders from the files. If so, the
    /// next round loads them.
    mutating func entryAwaitsColdOrders(_ commands: [Command]) -> Bool {
        coldOrders.entryQueries = inventory.queries(for: commands, at: appliedIndex.next)
        guard !coldOrders.entryQueries.isEmpty else { return false }
        coldOrders.isDue = true
        return true
    }

    /// Whether the files can't give the next entry its orders.
    var isStuckOnColdOrders: Bool {
        !coldOrders.failed.queries.isDisjoint(with: coldOrders.entryQueries)
    }

    private mutating func queries(for work: ColdOrderWork) -> [ColdOrderQuery] {
        switch work {
        case .localRead(_, let operation), .read(_, let operation): queries(for: operation)
        case .write(_, let operation): queries(for: operation)
        case .command(let command, _): queries(forProposing: command)
        }
    }

    /// Puts the orders that the host has read into memory.
    /// - Parameter failed: queries that the files can't answer.
    mutating func receiveColdOrders(_ answers: [ColdOrderAnswer], failed: [ColdOrderQuery]) {
        for answer in answers { inventory.load(answer) }
        if !failed.isEmpty {
            coldOrders.failed = (
                coldOrders.failed.queries.union(failed), now.monotonic + .seconds(1)
            )
        }
        coldOrders.isReading = false
        coldOrders.isDue = true
        coldOrders.usedAt = now.monotonic
        coldOrders.entryQueries = []
    }

    mutating func didWriteColdOrders(in shard: ShardID) {
        inventory.didWriteColdOrders(in: shard)
        coldOrders.usedAt = now.monotonic
    }

    /// Makes more orders cold, and gives up requests that have waited too long. Called with each
    /// tick.
    mutating func watchColdOrders(_ effects: inout Effects) {
        makeOrdersCold()
        guard inventory.hasColdOrders else { return }
        if now.monotonic >= coldOrders.failed.until { coldOrders.failed.queries = [] }
        coldOrders.isDue =
            coldOrders.count > 0 || !coldOrders.entryQueries.isEmpty || inventory.evictableBytes > 0
        let time = now.monotonic
        let waitMax = configuration.coldOrders.waitMax
        giveUpColdOrderWork(.unavailable(.overloaded), &effects) {
            $0.work.hasRequest && time.milliseconds(since: $0.since) > waitMax
        }
    }

    /// Makes up to `stepMax` orders cold, unless the storage thread is busy with the sale. Writing
    /// an order changes random pages of a SQLite index. So an idle node collects several steps of
    /// one shard before it writes them, and each page is written less often.
    private mutating func makeOrdersCold() {
        let step = configuration.coldOrders.stepMax
        let isIdle = coldOrders.cooling.index == appliedIndex
        coldOrders.cooling.index = appliedIndex
        guard writeBehind.backlogRows <= step, space.own == .ample else { return }
        for _ in 0..<inventory.shardCount {
            let shard = coldOrders.cooling.shard
            let didMakeCold = inventory.makeOrdersCold(in: inventory.shards[shard], atMost: step)
            if didMakeCold { coldOrders.cooling.steps += 1 }
            // An idle node stays with this shard, and takes another step at the next tick.
            if didMakeCold, isIdle, coldOrders.cooling.steps < Self.idleStepsMax { return }
            // Otherwise it goes on to the next shard, and has this one written if it has changed.
            coldOrders.cooling.shard = (shard + 1) % inventory.shardCount
            guard coldOrders.cooling.steps > 0 else { continue }
            coldOrders.cooling.steps = 0
            return writeBehind.hurry(shardAt: shard)
        }
    }

    private static let idleStepsMax = 16

    /// Gives up the waiting commands when a leadership ends. The next leadership has schedules of
    /// its own, and proposes its own commands.
    mutating func dropColdOrderCommands(_ effects: inout Effects) {
        giveUpColdOrderWork(notLeading, &effects) {
            if case .command = $0.work { true } else { false }
        }
    }

    private mutating func giveUpColdOrderWork(
        _ reply: Answer, _ effects: inout Effects, where isOver: (ColdOrderLoader.Waiting) -> Bool
    ) {
        let over = coldOrders.waiting.filter(isOver)
        coldOrders.waiting.removeAll(where: isOver)
        for waiting in over { giveUp(waiting.work, reply, &effects) }
    }

    private mutating func giveUp(_ work: ColdOrderWork, _ reply: Answer, _ effects: inout Effects) {
        switch work {
        case .localRead(let request, _), .read(let request, _), .write(let request, _):
            answer(request, reply, &effects)
        case .command(_, let waiter): answer(waiter, reply, &effects)
        }
    }

    /// Does the work whose orders have arrived, and begins the next round.
    mutating func beginColdOrderRound(_ effects: inout Effects) {
        coldOrders.isDue = false
        let (queries, oldest) = resumeColdOrderWork(&effects)
        let entryQueries = coldOrders.entryQueries.filter {
            !coldOrders.failed.queries.contains($0)
        }
        let entry = entryQueries.isEmpty ? nil : appliedIndex.next
        // The next entry or the oldest work may need several rounds to load all its orders. Evict
        // nothing in between, or it might never have them all at once.
        let continuesLastRound =
            (entry != nil && entry == coldOrders.lastRound.entry)
            || (oldest != nil && oldest == coldOrders.lastRound.work)
        if !continuesLastRound, evict() { return }
        var seen: Set<ColdOrderQuery> = []
        effects.coldOrderQueries = (entryQueries + queries).filter { seen.insert($0).inserted }
        coldOrders.isReading = !seen.isEmpty
        coldOrders.lastRound = (entry, oldest)
    }

    /// Resumes the work whose orders are now in memory.
    /// - Returns: the queries of the work that must keep waiting, and the number of the oldest such
    ///   work.
    private mutating func resumeColdOrderWork(_ effects: inout Effects) -> ([ColdOrderQuery], Int?)
    {
        let works = coldOrders.waiting.prefix(Self.worksPerRound)
        coldOrders.waiting.removeFirst(works.count)
        var allQueries: [ColdOrderQuery] = []
        var stillWaiting: [ColdOrderLoader.Waiting] = []
        var oldest: Int?
        for waiting in works {
            let queries = queries(for: waiting.work)
            if queries.isEmpty {
                resume(waiting.work, &effects)
            } else if coldOrders.failed.queries.isDisjoint(with: queries) {
                allQueries += queries
                stillWaiting.append(waiting)
                oldest = oldest ?? waiting.number
            } else if waiting.work.hasRequest {
                // The files have just failed to answer one of its queries.
                giveUp(waiting.work, .unavailable(.overloaded), &effects)
            } else if !workAround(waiting.work, &effects) {
                stillWaiting.append(waiting)
            }
        }
        // Some work has left the list, so more may fit into another round.
        if stillWaiting.count < works.count, !coldOrders.waiting.isEmpty { coldOrders.isDue = true }
        coldOrders.waiting.insert(contentsOf: stillWaiting, at: 0)
        return (allQueries, oldest)
    }

    /// Handles a command whose orders can't be read. One unreadable order must not keep holds from
    /// expiring, or other events from being archived.
    /// - Returns: false if the work has to wait until damaged files are replaced.
    private mutating func workAround(_ work: ColdOrderWork, _ effects: inout Effects) -> Bool {
        switch work {
        case .command(.shard(let shard, .expireDue(var step)), _):
            // Expire the holds without trimming the feed, which is the part that needs the orders.
            step.feedSeconds = nil
            enqueue(.shard(shard, .expireDue(step)), &effects)
        case .command(.shard(_, .purgeEvent), _): retirement.skip()
        case .command, .localRead, .read, .write: return false
        }
        return true
    }

    private mutating func resume(_ work: ColdOrderWork, _ effects: inout Effects) {
        switch work {
        case .localRead(let request, let operation): readLocally(operation, for: request, &effects)
        case .read(let request, let operation): perform(.read(request, operation), &effects)
        case .write(let request, let operation): submitConfirmed(operation, from: request, &effects)
        case .command(let command, let waiter):
            // A step of an exchange between events was planned without its cold order. Now that the
            // order is loaded, `moveStep` may return the step to propose in its place.
            enqueue(inventory.moveStep(afterLoadingFor: command) ?? command, waiter, &effects)
        }
    }

    /// Evicts cached orders if they take too much memory or haven't been used lately.
    /// - Returns: whether more must be evicted before anything else is loaded.
    private mutating func evict() -> Bool {
        let limits = configuration.coldOrders
        let isIdle = now.monotonic.milliseconds(since: coldOrders.usedAt) >= limits.idleTime
        let bytes = inventory.evictableBytes
        // `buggify` makes rare but legal choices in simulations. In a server it never takes one.
        guard bytes > limits.cachedBytesMax || (bytes > 0 && (isIdle || buggify.takes(.evictEarly)))
        else { return false }
        inventory.evict(atMost: limits.stepMax)
        let isFull = inventory.evictableBytes > limits.cachedBytesMax
        if isFull { coldOrders.isDue = true }
        return isFull
    }
}

extension ColdOrderWork {
    /// Whether a request waits for this work. If not, one of the leader's schedules waits for the
    /// command, so it is never given up.
    fileprivate var hasRequest: Bool {
        if case .command(_, .nobody) = self { false } else { true }
    }
}
