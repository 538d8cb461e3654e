import Inventory
import NodeCore
import Primitives
import Raft
import SaleChecks

/// Checks that no past event is removed too early. Archiving removes an event's seats and holds,
/// and purging removes the rest.
///
/// Each node has its own minimum ages for these steps, and simulated node 2 has half the usual
/// ones. The cluster must go by the longest. If the usual archive age is 8 s, for example, a
/// command that archives an event after 4 s is a violation.
///
/// An event with buyers is kept beyond its age while it is paused, or its cancellation is
/// scheduled. This file calls both a pause. After the pause ends, it must stay for another 30 days.
struct ArchiveCheck {
    /// The longest ages that any node is configured with. Nil turns the check off.
    var ages: RetentionPolicy?
    private var rows: [EventID: EventRow] = [:]
    /// The events that have buyers and are paused.
    private var paused: Set<EventID> = []
    /// For each event that is old enough to be archived, when the pause that had kept it ended.
    private var pauseEnds: [EventID: WallTime] = [:]
    /// Whether one early archiving or purge is excusable. While node 2 is the only member, its own
    /// ages are the longest. A command that it proposed then may reach the log just after the entry
    /// that adds another member.
    private var excusesEarlyStep = false
    private var hasOneMember = false

    private static let grace = Milliseconds.seconds(30 * 86_400)

    /// Whether the event may still be live at the end of a run.
    func mayStay(_ event: EventID) -> Bool {
        rows[event]?.endedPause != nil || rows[event]?.dateHistory?.isPausedEarly == true
    }

    mutating func recordMembers(of inventory: Inventory) {
        hasOneMember = inventory.membership?.members.count == 1
        if hasOneMember { excusesEarlyStep = true }
    }

    /// Checks an entry that has just been applied, and returns the rules that it breaks.
    mutating func take(
        _ commands: [Command], _ deltas: [ShardDelta], _ inventory: Inventory
    ) -> [Violation] {
        guard let ages else { return [] }
        var flaws = earlySteps(of: commands, ages)
        // Excuses the early steps. The excuse is used up, unless the cluster still has one member.
        if !flaws.isEmpty, excusesEarlyStep {
            flaws = []
            excusesEarlyStep = hasOneMember
        }
        for row in deltas.flatMap(\.changes.events) {
            let id = row.content.event
            let now = inventory.clock
            // Records when a pause stops keeping an overdue event, unless the event got a new date.
            if let before = rows.updateValue(row, forKey: id),
                paused.contains(id), !row.isPaused, before.isOverdue(ages, at: now),
                row.dateHistory?.changedAt == before.dateHistory?.changedAt
            {
                pauseEnds[id] = now
            }
            if let archivedAt = row.archivedAt, let end = pauseEnds.removeValue(forKey: id),
                archivedAt < end + Self.grace
            {
                flaws.append("\(id.text) is archived \(archivedAt - end) after its pause")
            }
            if row.isPaused, inventory.counts(of: id)?.booked ?? 0 > 0 {
                paused.insert(id)
            } else {
                paused.remove(id)
            }
        }
        return flaws.map { Violation(.eventsStay, $0) }
    }

    /// Describes each command that archives or purges an event at less than the required age.
    private func earlySteps(of commands: [Command], _ ages: RetentionPolicy) -> [String] {
        commands.compactMap { command in
            var found: (step: RetireEvent, age: Milliseconds)?
            if case .shard(_, .archiveEvent(let step)) = command { found = (step, ages.archiveAge) }
            if case .shard(_, .purgeEvent(let step)) = command { found = (step, ages.purgeAge) }
            guard let (step, age) = found, .seconds(Int64(step.ageMinSeconds)) < age else {
                return nil
            }
            return "\(step.event.text) is retired after \(step.ageMinSeconds) s, not \(age)"
        }
    }
}

extension EventRow {
    fileprivate var isPaused: Bool {
        scheduledCancellation != nil || dateHistory?.isPausedEarly == true
    }

    fileprivate func isOverdue(_ ages: RetentionPolicy, at now: WallTime) -> Bool {
        let times = [content.startsAt, content.endsAt, createdAt, dateHistory?.changedAt]
        return times.allSatisfy { now - ($0 ?? createdAt) >= ages.archiveAge }
    }
}
