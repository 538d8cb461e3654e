import Inventory
import Primitives
import Raft
import Wire

/// How much room is left in the members' memories.
struct MemoryState: Sendable {
    /// Nil until the host has measured it.
    fileprivate(set) var own: MemoryReport?
    /// The fullest member's, as of the last tick.
    fileprivate(set) var ofCluster = MemoryReport(room: .ample, spareBytes: .max)
    /// Whether there is room to remember more ended holds, as of the last tick.
    fileprivate var canRememberHolds = true
    /// Bytes for the events and venues that this leader has accepted lately. The members' reports
    /// may not include them yet.
    fileprivate var promised = (bytes: 0, until: MonotonicTime.zero)

    /// To recover, a node needs a sixteenth of its limit more. Otherwise, its state would change
    /// with every buffer that is freed.
    fileprivate mutating func note(_ use: MemoryUse, neededBytes: Int) {
        let (before, margin) = (own?.room ?? .ample, use.bytesMax / 16)
        let room: Headroom =
            if neededBytes >= use.exhaustedBytes - (before == .exhausted ? margin : 0) {
                .exhausted
            } else if neededBytes >= use.scarceBytes - (before == .ample ? 0 : margin) {
                .scarce
            } else {
                .ample
            }
        own = MemoryReport(
            room: room, spareBytes: max(0, use.scarceBytes - neededBytes),
            isAtLimit: use.usedBytes >= use.bytesMax - margin)
    }
}

// Every member has the same state, so their memories fill up together. The leader refuses before it
// proposes. Applying an entry never depends on memory, because all members must apply it alike.
extension NodeCore {
    /// A member that is down doesn't stop the sale with its last report.
    private static let reportAgeMax = Milliseconds.seconds(10)
    /// By then every member has measured and reported what it has applied.
    private static let reportDelayMax = Milliseconds.seconds(1)
    /// The attempts to pay for a hold that are accepted even when memory is exhausted.
    private static let lastAttemptsMax = 2
    private static let endedHoldBytesTypical = 84
    /// A seat's state, version and claim, and its share of the tables and maps that are made later.
    private static let bytesPerSeat = 16
    /// A layout's tables, for each byte of its encoding.
    private static let bytesPerImportedByte = 16

    /// Whether any member is short of memory.
    package var isMemoryFull: Bool { memory.ofCluster.room != .ample }

    mutating func noteMemory(_ use: MemoryUse, _ effects: inout Effects) {
        let before = memory.own?.room ?? .ample
        let neededBytes = use.usedBytes + inventory.reservedBytes
        memory.note(use, neededBytes: neededBytes)
        guard let room = memory.own?.room, room != before else { return }
        watchMemory()
        effects.events.append(.memory(room, neededBytes: neededBytes, use))
    }

    mutating func watchMemory() {
        // All current holds may end without an order, and are then remembered for a while.
        let live = inventory.activeHolds * Self.endedHoldBytesTypical
        memory.canRememberHolds = inventory.endedHoldBytes + live < configuration.endedHoldBytesMax
        var fullest = memory.own ?? MemoryReport(room: .ample, spareBytes: .max)
        for member in raft.membership.members {
            guard let report = members.reports.memory(of: member.id),
                let age = clocks.peers.silence(of: member.id, at: now.monotonic),
                age <= Self.reportAgeMax
            else { continue }
            if report.room.rawValue > fullest.room.rawValue { fullest.room = report.room }
            fullest.spareBytes = min(fullest.spareBytes, report.spareBytes)
            if report.isAtLimit { fullest.isAtLimit = true }
        }
        memory.ofCluster = fullest
        if proposals.hasImports { memory.promised.until = now.monotonic + Self.reportDelayMax }
        if now.monotonic >= memory.promised.until { memory.promised.bytes = 0 }
    }

    /// Why the cluster has no room for a client's command. Nil if it has, and then the room is
    /// promised to the command.
    /// - Parameter importedBytes: the size of the parts that come before the command.
    mutating func shortage(for command: Command, importedBytes: Int = 0) -> Unavailability? {
        guard hasDiskSpace(for: command) else { return .storageFull }
        switch memory.ofCluster.room {
        case .ample: break
        case .scarce: if command.startsNewWork { return .memoryFull }
        case .exhausted: if !finishesExistingWork(command) { return .memoryFull }
        }
        if !memory.canRememberHolds, case .shard(_, .hold) = command.unsigned { return .overloaded }
        // A few small requests for large halls could fill the memory between two reports.
        var bytes = importedBytes * Self.bytesPerImportedByte
        if case .shard(_, .createEvent(let event)) = command.unsigned {
            bytes += (inventory.venue(event.venue)?.layout.seatCount ?? 0) * Self.bytesPerSeat
        }
        guard bytes > 0 else { return nil }
        guard memory.promised.bytes + bytes <= memory.ofCluster.spareBytes else {
            return .memoryFull
        }
        // Promises that follow each other closely end together, or they would add up for ever.
        if memory.promised.bytes == 0 || bytes >= memory.ofCluster.spareBytes / 64 {
            memory.promised.until = now.monotonic + Self.reportDelayMax
        }
        memory.promised.bytes += bytes
        return nil
    }

    /// Whether the command brings something to its end. Unlike changes, such commands can't be
    /// repeated until the memory is full. But purchases and cancellations may take more than was
    /// reserved for them, so they stop at the limit. Payments that have begun always finish.
    private func finishesExistingWork(_ command: Command) -> Bool {
        switch command {
        case .signed: finishesExistingWork(command.unsigned)
        case .shard(_, .cancelOrder), .shard(_, .cancelSeats): !memory.ofCluster.isAtLimit
        case .shard(_, .beginPayment(let payment)):
            !memory.ofCluster.isAtLimit && payment.annotations?.metadata == nil
                && inventory.paymentCount(ofHold: payment.hold) < Self.lastAttemptsMax
        case .shard(_, .bookPaid(let payment)):
            !memory.ofCluster.isAtLimit && payment.annotations?.metadata == nil
        case .shard(_, .amendEvent(let change)):
            // A full memory must not keep an organizer from taking a cancellation back.
            change.status.map { $0 != .onSale } == true
                || change.cancelAt.map { $0 != inventory.event(change.event)?.content.cancelAt }
                    == true
        case .shard(_, .feature(let command)): command.traits.isUrgent
        case .system(.importVenuePart), .system(.publishVenue), .system(.keys(.issue)),
            .system(.drawingPart), .system(.amendVenue), .system(.setShop), .system(.keepWebhook),
            .shard(_, .createEvent), .shard(_, .hold), .shard(_, .setBlocked),
            .shard(_, .giveOrder), .shard(_, .correctOrder), .shard(_, .amendHold):
            false
        case .system(.expireDue), .system(.keys(.revoke)), .shard(_, .releaseHold),
            .shard(_, .trackPayment), .shard(_, .observePayment), .shard(_, .observeDispute),
            .shard(_, .settlePayment), .shard(_, .observeRefund), .shard(_, .expireDue),
            .shard(_, .archiveEvent), .shard(_, .purgeEvent), .shard(_, .moveStep),
            .shard(_, .erasePersonalData):
            true
        }
    }
}
