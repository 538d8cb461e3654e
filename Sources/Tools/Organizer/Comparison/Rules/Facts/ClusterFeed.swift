import CommandSupport

/// The restored cluster's own `GET /changes`. It shows which of the shop's changes the restore has
/// lost. It also shows what has happened since the restore, because tills work even while a sale is
/// paused.
struct ClusterFeed {
    private var oldest: Stamp?
    /// The last change of each order and event that the restore has kept.
    private var kept: [String: Stamp] = [:]
    /// The time of the last change that the restore has kept. Unknown if the feed has none.
    private(set) var restoredAt = RecordedTime.unknown
    /// The orders and refunds that have had a change since the restore.
    private(set) var recent: Set<String> = []
    /// When an order was last edited between the restore and the start of this command.
    private(set) var edits: [String: RecordedTime] = [:]
    /// The events that the restore itself has paused. Their change is in the last restored entry.
    private(set) var changedByRestore: Set<String> = []
    /// When each venue was last changed since the restore.
    private(set) var venueEdits: [String: RecordedTime] = [:]

    /// - Parameters:
    ///   - restored: the position that the change's group (cluster) was restored to. Nil if the
    ///     group was never restored.
    ///   - precedesRepair: false once the command has begun to take steps, so that `edits` leaves
    ///     out what the repair itself does.
    mutating func record(_ change: Change, restored: Stamp.Position?, precedesRepair: Bool) {
        let stamp = change.stamp
        var isNew = false
        if let restored { isNew = restored < stamp.position }
        oldest = min(oldest ?? stamp, stamp)
        if change.type == .eventChanged, case .event(let event, _) = change.subject {
            if change.changesVenue {
                if isNew { venueEdits[event.venue] = stamp.at }
            } else if stamp.position.logIndex == restored?.logIndex {
                changedByRestore.insert(event.id)
            }
        }
        var id = change.ownerID ?? ""
        if case .order(let order) = change.subject { id = order.id }
        if case .refund(let refund, let order) = change.subject {
            id = refund.id
            if !isNew { kept[order.id] = stamp }
        }
        if !isNew {
            kept[id] = stamp
            restoredAt = max(restoredAt, stamp.at)
            return
        }
        recent.insert(id)
        if precedesRepair, [.orderReserved, .orderChanged].contains(change.type),
            change.movedTo == nil
        {
            edits[id] = stamp.at
        }
    }

    /// Whether the restore has lost the change with this stamp, which means that the restored order
    /// or event is older. Webhooks come late, so the cluster may be newer than the shop's last
    /// record. That change must then not be repeated.
    func hasLost(_ stamp: Stamp, of id: String) -> Bool {
        // Without a time, or without a kept change to compare with, the change counts as lost.
        guard stamp.at != .unknown, let lastKept = kept[id] ?? oldest else { return true }
        return lastKept < stamp
    }

    /// Whether this is the last change that the restored order has had.
    func ends(with stamp: Stamp, of id: String) -> Bool { kept[id] == stamp }
}
