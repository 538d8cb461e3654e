// Refuses new commands before the members run out of memory.
//
// Every member has the same state, so their memories fill up together, and the fullest member
// counts. With a limit of 8 GB, memory is scarce from 6 GB, and new holds are refused. It is
// exhausted from 7 GB, and only commands that end something are accepted, such as payments
// (`SpaceNeed`).
//
// The leader refuses before it proposes. Applying an entry never depends on memory, because all
// members must apply it alike.

import Inventory
import Primitives
import Raft
import Wire

/// How much space is left in the members' memories.
struct MemoryState: Sendable {
    /// Nil until the host has measured it.
    fileprivate(set) var own: MemoryReport?
    /// The fullest member's, as of the last tick.
    fileprivate(set) var ofCluster = MemoryReport(headroom: .ample, spareBytes: .max)
    /// Whether there is space to remember more ended holds, as of the last tick.
    fileprivate var canRememberHolds = true
    /// Memory that is set aside for the events and venues that this leader has just accepted, until
    /// the members' reports include them.
    fileprivate var promised = (bytes: 0, until: MonotonicTime.zero)

    /// Updates this node's report. To count as recovered, a node must be below the threshold by a
    /// sixteenth of its limit. With 8 GB, memory is scarce from 6 GB, and ample again only below
    /// 5.5 GB. Otherwise, its state would change with every buffer that is freed.
    fileprivate mutating func record(_ use: MemoryUse, neededBytes: Int) {
        let before = own?.headroom ?? .ample
        let margin = use.bytesMax / 16
        let exhaustedMargin = before == .exhausted ? margin : 0
        let scarceMargin = before == .ample ? 0 : margin
        let headroom: Headroom =
            if neededBytes >= use.exhaustedBytes - exhaustedMargin {
                .exhausted
            } else if neededBytes >= use.scarceBytes - scarceMargin {
                .scarce
            } else {
                .ample
            }
        own = MemoryReport(
            headroom: headroom, spareBytes: max(0, use.scarceBytes - neededBytes),
            isAtLimit: use.usedBytes >= use.bytesMax - margin)
    }
}

extension NodeCore {
    /// Older reports are ignored, so that a member that is down doesn't stop the sale with its last
    /// one.
    private static let reportAgeMax = Milliseconds.seconds(10)
    /// Within this time, every member has measured and reported what it has applied.
    private static let reportDelayMax = Milliseconds.seconds(1)
    private static let endedHoldBytesTypical = 84
    /// The memory for one seat of a new event: its state, version and claim, and its share of the
    /// tables and maps that are made later.
    private static let bytesPerSeat = 16
    /// The memory for a layout's tables, for each byte of its encoding.
    private static let bytesPerImportedByte = 16

    /// Whether any member is short of memory.
    package var isMemoryFull: Bool { memory.ofCluster.headroom != .ample }

    mutating func recordMemoryUse(_ use: MemoryUse, _ effects: inout Effects) {
        let before = memory.own?.headroom ?? .ample
        // Also count memory that isn't in use yet, such as that for the orders of open holds.
        let neededBytes = use.usedBytes + inventory.reservedBytes
        memory.record(use, neededBytes: neededBytes)
        guard let headroom = memory.own?.headroom, headroom != before else { return }
        watchMemory()
        effects.events.append(.memory(headroom, neededBytes: neededBytes, use))
    }

    /// Finds the fullest member. Called with each tick.
    mutating func watchMemory() {
        // All current holds may end without an order, and are then remembered for a while.
        let live = inventory.activeHolds * Self.endedHoldBytesTypical
        memory.canRememberHolds = inventory.endedHoldBytes + live < configuration.endedHoldBytesMax
        var fullest = memory.own ?? MemoryReport(headroom: .ample, spareBytes: .max)
        for member in raft.membership.members {
            guard let report = members.reports.memory(of: member.id),
                let age = clocks.peers.silence(of: member.id, at: now.monotonic),
                age <= Self.reportAgeMax
            else { continue }
            // A larger raw value means less space.
            if report.headroom.rawValue > fullest.headroom.rawValue {
                fullest.headroom = report.headroom
            }
            fullest.spareBytes = min(fullest.spareBytes, report.spareBytes)
            if report.isAtLimit { fullest.isAtLimit = true }
        }
        memory.ofCluster = fullest
        // Promised memory counts until the members' reports include it. A venue that is still being
        // imported isn't in any report yet.
        if proposals.hasImports { memory.promised.until = now.monotonic + Self.reportDelayMax }
        if now.monotonic >= memory.promised.until { memory.promised.bytes = 0 }
    }

    /// Why the cluster has no space for a client's command. Nil if it has, and then the space is
    /// promised to the command.
    /// - Parameter importedBytes: if the command completes a venue or a drawing, the size of all
    ///   its parts.
    mutating func shortage(for command: Command, importedBytes: Int = 0) -> Unavailability? {
        if space.ofCluster != .ample || isMemoryFull,
            let shortage = shortage(of: command.spaceNeed(in: inventory))
        {
            return shortage
        }
        // Ended holds are kept for a while to answer repeated requests, and have their own limit.
        if !memory.canRememberHolds, case .shard(_, .hold) = command.unattributed {
            return .overloaded
        }
        // Estimate the memory for a new venue or event, and set it aside. Otherwise a few small
        // requests for large halls could fill the memory between two reports.
        var bytes = importedBytes * Self.bytesPerImportedByte
        if case .shard(_, .createEvent(let event)) = command.unattributed {
            bytes += (inventory.venue(event.venue)?.layout.seatCount ?? 0) * Self.bytesPerSeat
        }
        if case .shard(_, .amendEvent(let change)) = command.unattributed, let id = change.venue {
            let present = inventory.event(change.event)?.content.layout.seatCount ?? 0
            let added = (inventory.venue(id)?.layout.seatCount ?? 0) - present
            bytes += max(0, added) * Self.bytesPerSeat
        }
        guard bytes > 0 else { return nil }
        guard memory.promised.bytes + bytes <= memory.ofCluster.spareBytes else {
            return .memoryFull
        }
        // All promises share one deadline. A small promise doesn't extend it, or a steady stream of
        // them would never expire, and their sum would grow for ever.
        if memory.promised.bytes == 0 || bytes >= memory.ofCluster.spareBytes / 64 {
            memory.promised.until = now.monotonic + Self.reportDelayMax
        }
        memory.promised.bytes += bytes
        return nil
    }

    /// Why a command with this need is refused. Each need names the headroom that the command
    /// requires. A new hold requires `ample` memory, so it is refused first. A change to a hold
    /// requires only a `little`. A payment is accepted while memory is `belowLimit`. The memory for
    /// a release is `reserved`, so only a full disk stops it.
    private func shortage(of need: SpaceNeed) -> Unavailability? {
        if space.ofCluster == .exhausted || (space.ofCluster == .scarce && need == .ample) {
            return .storageFull
        }
        let isExhausted = memory.ofCluster.headroom == .exhausted
        return switch need {
        case .ample: isMemoryFull ? .memoryFull : nil
        case .little: isExhausted ? .memoryFull : nil
        case .belowLimit: isExhausted && memory.ofCluster.isAtLimit ? .memoryFull : nil
        case .reserved: nil
        }
    }

}
