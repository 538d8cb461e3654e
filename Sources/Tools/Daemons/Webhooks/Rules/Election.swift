import API
import Primitives

/// Decides whether this copy of `holdfast webhooks --standby` sends. Each copy (a *standby*) posts
/// a report to the nodes, and reads the others' reports from the *board*, a list in `GET /health`.
/// If the board shows no sender, the waiting standbys take over in the order of their names: the
/// first after 8 s, the second after 16 s, and the others after 24 s.
///
/// It needs no consensus, because delivery is at least once. If two standbys send, the receiver
/// gets repeats until one of them sees the other's report.
struct Election {
    let name: String
    /// A digest of the receiver's URL.
    let receiver: String
    private let startedAt: MonotonicTime
    private(set) var isSending = false
    /// Since when each view of the board has shown no sender.
    private var vacantSince: MonotonicTime?

    static let reportInterval = Milliseconds.seconds(3)
    /// An older report counts as that of a dead standby. This leaves time for a report to try a
    /// silent node first.
    private static let reportLifetime = Milliseconds.seconds(20)
    /// How long each rank waits before it takes over. That is longer than a report takes to reach
    /// all nodes, because a node that has just started has an empty board.
    private static let takeoverDelay = Milliseconds.seconds(8)
    /// With this limit, a takeover takes less than a minute.
    private static let rankMax = 2

    init(name: String, receiver: String, startedAt: MonotonicTime) {
        self.name = name
        self.receiver = receiver
        self.startedAt = startedAt
    }

    /// The reports of the other standbys that have the same receiver, and whose cursors aren't
    /// from the other side of a restore.
    func peers(among reports: [StandbyReport], cursor: ChangeCursor) -> [StandbyReport] {
        reports.filter {
            $0.name != name && $0.receiver == receiver
                && cursor.sharesHistory(with: ChangeCursor($0))
        }
    }

    /// The peer that has stopped all senders. A stop before this program's start doesn't count,
    /// because a restart is how you try again.
    func stopper(among peers: [StandbyReport], at now: MonotonicTime) -> StandbyReport? {
        peers.first { $0.state == .stopped && $0.age < now.milliseconds(since: startedAt) }
    }

    /// No node has shown the board. A sender goes on, and a waiting standby starts its wait anew.
    mutating func didMissBoard() { vacantSince = nil }

    /// Updates `isSending` from a view of the board.
    /// - Parameter isStalled: whether the receiver has stopped responding to this standby.
    mutating func observe(
        _ peers: [StandbyReport], hasCursor: Bool, isStalled: Bool, at now: MonotonicTime
    ) {
        let running = peers.filter { $0.age <= Self.reportLifetime }
        let senders = running.filter { $0.state == .sending }
        if isSending {
            // Give way to another sender if this one is stalled, or if the other's name sorts
            // first.
            isSending = !senders.contains { isStalled || $0.name < name }
            return
        }
        guard senders.isEmpty else {
            vacantSince = nil
            return
        }
        // The rank is the number of waiting standbys ahead of this one. Standbys without a cursor
        // come last, because they would replay the whole feed.
        let rank = running.count { peer in
            guard peer.state == .waiting else { return false }
            let peerHasCursor = peer.cursor != nil
            return peerHasCursor == hasCursor ? peer.name < name : peerHasCursor
        }
        let since = vacantSince ?? now
        let turns = Int64(1 + min(rank, Self.rankMax))
        isSending = now >= since + Milliseconds(Self.takeoverDelay.rawValue * turns)
        vacantSince = isSending ? nil : since
    }
}

extension ChangeCursor {
    /// What the report says that the receiver has accepted. A standby whose first message isn't
    /// accepted yet has no cursor, and reports that message's id (`msg_…`) instead.
    init(_ report: StandbyReport) {
        switch (report.start, report.cursor) {
        case (_, nil): self = .oldest
        case (_, let id?) where id.hasPrefix("msg_"): self = .first(id)
        case (nil, let end?): self = .after(end)
        case (let start?, let end?): self = .between(start, end)
        }
    }

    /// The reported cursors that would change this one.
    func candidates(in reports: [StandbyReport], for receiver: String) -> [ChangeCursor] {
        reports.filter { $0.receiver == receiver }.map { ChangeCursor($0) }
            .filter { merged(with: [$0]) != self }
    }

    /// The `cursor` of a report.
    var reported: String? { if case .first(let id) = self { id } else { end } }
}
