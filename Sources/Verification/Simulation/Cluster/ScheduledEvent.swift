import Inventory
import NodeCore
import Primitives
import Raft

/// An event in the simulation's queue. Large payloads are stored elsewhere to keep it small.
///
/// `slot` is a node's index in the cluster's machines. `boot` counts the starts of its process, so
/// that an event for a process that has ended can be dropped.
enum ScheduledEvent: Sendable {
    /// A tick of the host's loop, which schedules the next tick.
    case tick(slot: Int, boot: Int)
    /// An iteration of the host's loop, triggered by new input or by unfinished work.
    case iteration(slot: Int, boot: Int)
    case delivery(NodeEnvelope)
    indirect case requested(slot: Int, boot: Int, ClientRequest)
    /// The log's thread has finished its writes.
    case synced(slot: Int, boot: Int)
    /// The log's thread has had nothing to do for a while.
    case logIdle(slot: Int, boot: Int)
    /// The queued rows are written to the shards' files. `flushes` are the requests that wait for
    /// that.
    indirect case stored(slot: Int, boot: Int, flushes: [RequestID])
    /// Checkpoints one shard's file, and schedules the next.
    case checkpoint(slot: Int, boot: Int)
    /// Entries that Raft no longer has in memory are read from the log.
    indirect case fetched(slot: Int, boot: Int, LogFetch)
    /// The thread that reads cold orders (those of archived events) runs these queries.
    indirect case coldOrderQueries(slot: Int, boot: Int, [ColdOrderQuery])
    /// That thread's answers arrive. The files may have changed in the meantime.
    indirect case coldOrderAnswers(slot: Int, boot: Int, [ColdOrderAnswer])
    /// The log's thread compacts the log.
    indirect case compaction(slot: Int, boot: Int, LogCompaction)
    /// A snapshot arrives, if its source can still send it.
    case snapshot(slot: Int, boot: Int, from: NodeID)
    /// A node's call reaches the payment provider.
    indirect case providerCall(slot: Int, boot: Int, ProviderCall)
    /// A node's call reaches the payment provider after the node has given up on it.
    indirect case lateProviderCall(ProviderCall)
    indirect case answered(slot: Int, boot: Int, ProviderCallID, ProviderResult)
    /// A step of a shop's request to the nodes (see `Callers`).
    indirect case shopRequest(CallAttempt, CallStep)
    /// A timer set by the cluster's driver.
    case timer(Int)

    /// Whether the event makes the node check its clock.
    var checksClock: Bool {
        switch self {
        case .tick, .iteration: true
        case .delivery, .requested, .synced, .logIdle, .stored, .checkpoint, .fetched, .compaction,
            .snapshot, .providerCall, .lateProviderCall, .answered, .timer, .coldOrderQueries,
            .coldOrderAnswers, .shopRequest:
            false
        }
    }
}

/// A frame in flight between nodes.
struct NodeEnvelope: Sendable {
    var from: NodeID
    var to: NodeID
    /// The incarnations of both ends. A connection ends when either changes.
    var fromIncarnation: UInt8
    var toIncarnation: UInt8
    var frame: NodeFrames.Handle
}

/// Future events in chronological order. Simultaneous events keep their scheduling order.
struct EventQueue {
    /// Small, so that the heap's moves are cheap.
    private struct Entry: Comparable {
        var at: UInt64
        var sequence: UInt64
        /// The event's index in `events`.
        var eventIndex: Int
        static func < (a: Entry, b: Entry) -> Bool {
            a.at == b.at ? a.sequence < b.sequence : a.at < b.at
        }
        static func == (a: Entry, b: Entry) -> Bool { a.sequence == b.sequence }
    }

    /// Events scheduled for the current moment (mostly iterations), oldest first. They skip the
    /// heap, because they always run after the heap's events for the same moment.
    private var immediate: [(at: UInt64, event: ScheduledEvent)] = []
    private var firstImmediate = 0
    private var heap = BinaryHeap<Entry>()
    private var events: [ScheduledEvent?] = []
    private var free: [Int] = []
    private var lastSequence: UInt64 = 0

    /// The time of the next event.
    var nextAt: UInt64? {
        guard firstImmediate < immediate.count else { return heap.min?.at }
        return min(immediate[firstImmediate].at, heap.min?.at ?? .max)
    }

    /// Inserts an event that is due right now. No later call may pass an earlier time.
    mutating func insert(_ event: ScheduledEvent, now time: UInt64) {
        immediate.append((time, event))
    }

    private mutating func removeImmediate() -> (at: UInt64, event: ScheduledEvent) {
        if immediate.count == 1, let only = immediate.popLast() { return only }
        let first = immediate[firstImmediate]
        firstImmediate += 1
        if firstImmediate == immediate.count {
            immediate.removeAll(keepingCapacity: true)
            firstImmediate = 0
        }
        return first
    }

    /// Inserts a future event.
    mutating func insert(_ event: ScheduledEvent, at time: UInt64) {
        lastSequence += 1
        let index: Int
        if let vacant = free.popLast() {
            index = vacant
            events[index] = event
        } else {
            index = events.count
            events.append(event)
        }
        heap.insert(Entry(at: time, sequence: lastSequence, eventIndex: index))
    }

    mutating func removeFirst() -> (at: UInt64, event: ScheduledEvent)? {
        // An immediate event goes first, unless the heap has one for the same time or earlier.
        if firstImmediate < immediate.count {
            guard let scheduled = heap.min else { return removeImmediate() }
            if scheduled.at > immediate[firstImmediate].at { return removeImmediate() }
        }
        guard let first = heap.removeMin(), let event = events[first.eventIndex].take() else {
            return nil
        }
        free.append(first.eventIndex)
        return (first.at, event)
    }
}
