import API
import HTTPConnections
import Inventory
import NodeCore
import Primitives
import SystemIO

// The requests that a request handler has passed to the core or to the leader, and whose answers it
// still owes.

/// Where an answer goes.
enum Origin: Sendable {
    case client(ResponseSlot)
    /// A peer forwarded the request, so it isn't forwarded again.
    case peer(NodeID, forward: UInt64)
    /// No client has asked. The handler polls an event's seats for all its subscribers.
    case subscribers(EventID)
}

/// A request whose answer is awaited.
struct PendingRequest {
    enum Waiting {
        case forCore
        /// Forwarded to the leader. Without an answer by the deadline, its outcome is unknown.
        case forLeader(NodeID, until: MonotonicTime)
    }

    var incoming: Incoming
    var origin: Origin
    var body: [UInt8]
    var startedAt: MonotonicTime
    var waiting = Waiting.forCore
    /// The pages so far of an answer that is a table, such as an export of orders.
    var table: [[UInt8]] = []
    /// Reserved for its body and its answer, until it is answered.
    var memory: [MemoryBudget.Grant] = []
    /// Whether it is a long read that the handler's `ReadScheduler` counts as in flight.
    var hasSlot = false
    /// Whether a part of its answer was sent.
    var isStreaming = false
    /// Whether its answer has waited for other nodes to learn a change of API keys.
    var wasDelayed = false
    /// What it has been charged to the quota of unpaid seats.
    var seats: SeatCharge?
    /// Set if the client has given the call an id, by which the leader recognises its retries.
    var attempt: Attempt?

    /// Marks the operation with the request's API key, so that the core can check who asks.
    func attributed(_ operation: Operation) -> Operation {
        // An event's subscribers share one request, which must not depend on the first one's API
        // key.
        if case .subscribers = origin { operation } else { incoming.attributed(operation) }
    }
}

/// One request handler's requests in progress. Each has a slot in an array, and its id combines
/// that slot with a generation, so a late answer can't reach the slot's next request. Generations
/// begin at a random number, because a leader may still answer a request that this node forwarded
/// before it restarted.
struct PendingRequests {
    private let handler: Int
    private let firstGeneration = UInt64.random(in: 0..<1 << 31)
    private var slots: [(generation: UInt64, request: PendingRequest?)] = []
    private var free: [Int] = []
    private(set) var purchaseCount = 0

    init(handler: Int) { self.handler = handler }

    var count: Int { slots.count - free.count }
    var isEmpty: Bool { count == 0 }

    mutating func insert(_ request: PendingRequest) -> RequestID {
        if request.incoming.endpoint == .purchase { purchaseCount += 1 }
        if let slot = free.popLast() {
            slots[slot].request = request
            return id(slot)
        }
        slots.append((generation: firstGeneration, request: request))
        return id(slots.count - 1)
    }

    /// Whether the request was forwarded to a leader.
    func isForwarded(_ id: RequestID) -> Bool {
        guard id.slot < slots.count, id == self.id(id.slot),
            case .forLeader? = slots[id.slot].request?.waiting
        else { return false }
        return true
    }

    mutating func remove(_ id: RequestID) -> PendingRequest? {
        let slot = id.slot
        guard slot < slots.count, id == self.id(slot), let request = slots[slot].request.take()
        else { return nil }
        slots[slot].generation += 1
        free.append(slot)
        if request.incoming.endpoint == .purchase { purchaseCount -= 1 }
        return request
    }

    /// Removes and returns the matching requests.
    mutating func removeAll(where matches: (PendingRequest) -> Bool) -> [PendingRequest] {
        var removed: [PendingRequest] = []
        for slot in slots.indices {
            guard let request = slots[slot].request, matches(request) else { continue }
            if let request = remove(id(slot)) { removed.append(request) }
        }
        return removed
    }

    private func id(_ slot: Int) -> RequestID {
        RequestID(handler: handler, slot: slot, generation: slots[slot].generation)
    }
}

/// A request's id names its handler and its slot there. From the lowest bit: 26 bits for the slot,
/// 7 for the request handler, and 31 for the generation, which counts the slot's uses and wraps
/// after two billion.
extension RequestID {
    private static let slotBits = 26
    private static let handlerBits = 7

    init(handler: Int, slot: Int, generation: UInt64) {
        self.init(
            generation << UInt64(Self.slotBits + Self.handlerBits)
                | UInt64(handler) << UInt64(Self.slotBits) | UInt64(slot))
    }

    /// The number of the request handler that owns the request.
    var handler: Int { Int(rawValue >> UInt64(Self.slotBits)) & (1 << Self.handlerBits - 1) }

    fileprivate var slot: Int { Int(rawValue & (1 << UInt64(Self.slotBits) - 1)) }
}
