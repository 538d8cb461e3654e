import Inventory
import Primitives

/// What a log entry's commands say about wishes, which are buyers' standing requests for seats.
struct WishFacts {
    var made: [MakeWish] = []
    var withdrawn: Set<WishID> = []
    /// The layouts of the events for which the entry sets up wishes.
    var layouts: [EventID: Layout] = [:]
    /// Events whose terms or wish settings may have changed between two of its commands. No row
    /// shows what they were in between.
    var unsteady: Set<EventID> = []

    init() {}

    init(_ commands: [Command], _ inventory: Inventory) {
        for case .shard(_, let command) in commands.lazy.map(\.unattributed) {
            switch command {
            case .feature(.wishes(.make(let wish))): made.append(wish)
            case .feature(.wishes(.withdraw(let withdrawal))): withdrawn.insert(withdrawal.wish)
            case .feature(.wishes(.set(let settings))):
                layouts[settings.event] = inventory.event(settings.event)?.content.layout
                // If this is the entry's only command, no other command can have seen the old
                // settings.
                if commands.count > 1 { unsteady.insert(settings.event) }
            case .amendEvent(let change) where commands.count > 1: unsteady.insert(change.event)
            case .createEvent, .amendEvent, .setBlocked, .feature, .hold, .amendHold, .releaseHold,
                .beginPayment, .bookPaid, .trackPayment, .observePayment, .observeDispute,
                .settlePayment, .cancelOrder, .cancelSeats, .giveOrder, .correctOrder, .moveStep,
                .bookOrders,
                .erasePersonalData, .observeRefund, .expireDue, .archiveEvent, .purgeEvent:
                break
            }
        }
    }
}

/// Checks the rules of a shard's waiting lists and ballots using only their rows. It keeps an
/// `AuditedLine` for each event that takes wishes. An offer is the hold that a wish gets, and a
/// ballot is a round of offers in an order that was drawn.
struct WishAudit {
    /// By event number.
    private var lines: [UInt32: AuditedLine] = [:]

    /// Checks the changes of one entry.
    mutating func take(
        _ delta: ShardDelta, _ rows: RowsAfterEntry, _ holds: [HoldChange], _ facts: EntryFacts
    ) -> [Violation] {
        let changes = delta.changes
        let offers = holds.filter { facts.isOffer($0) }.map(\.row)
        for row in changes.features.wishes.lists where lines[row.eventNumber] == nil {
            guard let event = rows.events[row.eventNumber],
                let layout = facts.wishing.layouts[event.content.event]
            else { continue }
            lines[row.eventNumber] = AuditedLine(row, event, AuditedHall(layout))
        }
        var violations = offers.filter { lines[$0.eventNumber] == nil }.map {
            Violation(.offerAsWished, "nobody asked for \($0)")
        }
        guard !lines.isEmpty else { return violations }
        let touched =
            changes.events.map(\.number) + changes.features.wishes.lists.map(\.eventNumber)
            + changes.features.wishes.wishes.map(\.eventNumber)
        for number in Set(touched).sorted() {
            guard var line = lines.removeValue(forKey: number), let event = rows.events[number],
                let seats = rows.seats[number], event.archivedAt == nil
            else { continue }
            let entry = AuditedLine.Entry(
                delta: delta, event: event, seats: seats, holds: rows.holds, changedHolds: holds,
                facts: facts)
            violations += line.take(entry, offers.filter { $0.eventNumber == number })
            lines[number] = line
        }
        return violations
    }

    /// Reports draws, ballots and searches that could continue at this time, but haven't ended.
    func unfinished(at clock: WallTime) -> [Violation] {
        lines.keys.sorted().compactMap { number in
            guard let line = lines[number], line.hasWork(at: clock) else { return nil }
            return Violation(.convergence, "wishes still wait at \(clock): \(line.row)")
        }
    }
}
