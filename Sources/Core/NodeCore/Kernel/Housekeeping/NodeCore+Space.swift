// Keeps a node running when disks fill up.
//
// Each disk's headroom is ample, scarce or exhausted. While it is scarce on a majority, new holds
// are refused, but payments and releases still finish. A follower whose disk is exhausted ignores
// new entries, and a leader that is short of space transfers leadership to a member that has more.

import Inventory
import Primitives
import Raft

/// How much space is left on the disks.
struct SpaceState: Sendable {
    private let freeBytesMin: Int
    /// The space on this node's disk.
    private(set) var own = Headroom.ample
    /// The space that the leader can count on, as of the last tick.
    fileprivate(set) var ofCluster = Headroom.ample
    /// The earliest time at which a leader that is short of space may transfer leadership.
    fileprivate var mayTransferAt = MonotonicTime.zero

    /// - Parameter freeBytesMin: below this, space is scarce; below a quarter of it, exhausted. 0:
    ///   only a full disk is short of space.
    init(freeBytesMin: Int) { self.freeBytesMin = freeBytesMin }

    /// Updates `own`. To count as recovered, a disk that is short of space needs an eighth more
    /// than the limit. Otherwise, a disk near its limit would change its state with every file that
    /// is written or deleted.
    fileprivate mutating func record(freeBytes: Int) {
        let recoveredBytes = freeBytesMin + freeBytesMin / 8
        let exhaustedBelow = (own == .exhausted ? recoveredBytes : freeBytesMin) / 4
        let scarceBelow = own == .ample ? freeBytesMin : recoveredBytes
        if freeBytes == 0 || freeBytes < exhaustedBelow {
            own = .exhausted
        } else {
            own = freeBytes < scarceBelow ? .scarce : .ample
        }
    }

    /// Disks may fill up at the same time, so a new leader first waits for the others to report
    /// their space.
    mutating func beginLeadership(at now: MonotonicTime) {
        mayTransferAt = now + Milliseconds(500)
    }
}

extension NodeCore {
    /// Entries stay in memory until they are applied. While a follower can't apply them, they may
    /// take this many times Raft's usual limit, `tailBytesMax`.
    private static let unappliedTailsMax = 8

    /// How long a leader that could not transfer leadership waits before it tries again.
    private static let transferInterval = Milliseconds.seconds(5)

    mutating func recordFreeSpace(bytes: Int, _ effects: inout Effects) {
        let before = space.own
        space.record(freeBytes: bytes)
        guard space.own != before else { return }
        space.ofCluster = headroomOfCluster
        effects.events.append(.diskSpace(space.own, freeBytes: bytes))
    }

    /// Whether a message needs more space than there is. The message then counts as lost. That is
    /// safe, because Raft sends lost messages again.
    @inline(__always) func lacksSpace(for message: Message) -> Bool {
        switch message {
        case .appendRequest(let request):
            // Entries without commands are small, and elections and membership changes need them.
            (space.own == .exhausted || hasEntryBacklog)
                && request.entries.contains { $0.kind == .commands }
        case .snapshotOffer: space.own != .ample
        case .voteRequest, .voteResponse, .appendResponse, .heartbeat, .heartbeatResponse,
            .readRequest, .readResponse, .timeoutNow:
            false
        }
    }

    /// Whether entries have piled up in memory because the files can't keep up.
    private var hasEntryBacklog: Bool {
        mustPauseApplying
            && raft.cachedBytes > Self.unappliedTailsMax * configuration.raft.tailBytesMax
    }

    /// Called with each tick. If a leader's own disk fills up, it transfers leadership to a member
    /// with more space.
    mutating func watchSpace(_ effects: inout Effects) {
        guard isLeading else { return }
        space.ofCluster = headroomOfCluster
        if space.ofCluster == .exhausted {
            // Reject the requests that wait for an entry, because nobody knows when there will be
            // space for one.
            for waiter in proposals.withdraw() {
                answer(waiter, .unavailable(.storageFull), &effects)
            }
        }
        guard space.own != .ample, now.monotonic >= space.mayTransferAt,
            let successor = raft.bestSuccessor(where: {
                // A smaller raw value means more space.
                let hasMoreSpace = members.reports.space(of: $0).rawValue < space.own.rawValue
                return hasMoreSpace
            })
        else { return }
        space.mayTransferAt = now.monotonic + Self.transferInterval
        // Fails if another transfer is already in progress, which is fine, too.
        try? raft.transferLeadership(to: successor, effects: &raftEffects)
    }

    /// The headroom that the leader can count on. A majority must be able to store each entry, and
    /// so must the leader.
    @inline(__always) private var headroomOfCluster: Headroom {
        space.own == .exhausted ? .exhausted : headroomOfMajority
    }

    @inline(__always) var headroomOfMajority: Headroom {
        let own = space.own
        let id = raft.id
        let voterSets = raft.voterSets
        let reports = members.reports
        // A node that waits to join knows no members.
        guard !voterSets.voters.isEmpty else { return own }
        func quorumHas(atLeast worst: Headroom) -> Bool {
            voterSets.hasQuorum { member in
                let space = member == id ? own : reports.space(of: member)
                // A smaller raw value means more space.
                return space.rawValue <= worst.rawValue
            }
        }
        if quorumHas(atLeast: .ample) { return .ample }
        return quorumHas(atLeast: .scarce) ? .scarce : .exhausted
    }
}
