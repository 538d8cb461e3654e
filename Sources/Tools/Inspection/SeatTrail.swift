import Inventory
import Primitives
import Raft
import Wire

/// Builds the timeline of one seat for `holdfast history`. It finds the log's commands that concern
/// the seat, entry by entry. A command that names a hold, a payment or an order concerns the seat
/// while the hold has or requests it.
///
/// The log doesn't record outcomes, so they are inferred from the stored rows (`SeatClaims`). For
/// example, a `hold` command succeeded if its hold has a row.
struct SeatTrail {
    private let claims: SeatClaims
    private let seats: SeatNames
    /// The last entry that is known to be committed.
    private let committed: LogIndex
    /// Holds that ended by this time may have lost their rows, because the cluster keeps an ended
    /// hold only for its replay window.
    private var forgottenUpTo = WallTime.zero
    /// The indexes in `moments` of holds that have no row.
    private var holdsWithoutRow: [Int] = []
    /// The ids that concern the seat at the current entry.
    private var holds: Set<HoldID>
    private var payments: Set<PaymentID>
    private var orders: Set<OrderID>
    private var refunds: Set<RefundID>
    private var moments: [SeatHistory.Moment] = []
    /// The kind and the id of each item in `moments`, such as `hold hold_id=…`.
    private var seen: Set<Item> = []
    /// The log entry with each timestamp, or nil if several entries share the timestamp.
    private var entries: [WallTime: LogIndex?] = [:]

    init(_ claims: SeatClaims, _ seats: SeatNames, committed: LogIndex) {
        self.claims = claims
        self.seats = seats
        self.committed = committed
        holds = Set(claims.holds.map(\.id))
        payments = Set(claims.payments.map(\.id))
        orders = Set(claims.orders.map(\.id))
        refunds = Set(claims.refunds.map(\.id))
    }

    /// Processes the next entry of the log.
    mutating func follow(_ entry: Entry) {
        guard entry.kind == .commands, let batch = try? CommandBatch(decoding: entry.data) else {
            return
        }
        let isFirst = entries[batch.stamp] == nil
        entries[batch.stamp] = .some(isFirst ? entry.index : nil)
        for command in batch.commands {
            guard case .shard(claims.event.shard, let inner) = command.unattributed else {
                continue
            }
            if case .expireDue(let step) = inner {
                forgottenUpTo = max(forgottenUpTo, batch.stamp + (.zero - step.replayWindow))
            }
            let concernsSeat = track(inner)
            guard concernsSeat else { continue }
            let plain = command.item(seats)
            let isNew = seen.insert(plain.name(fields: 1)).inserted
            guard entry.index <= committed else {
                // The rows don't have its outcome yet.
                record(plain.with("committed", "unknown"), batch.stamp, entry)
                continue
            }
            let outcome = outcome(of: inner, at: batch.stamp, isNew ? .first : .repeated)
            if case .hold = inner, outcome == nil { holdsWithoutRow.append(moments.count) }
            record(plain.with("outcome", outcome), batch.stamp, entry)
        }
    }

    private mutating func record(_ item: Item, _ time: WallTime, _ entry: Entry) {
        moments.append(SeatHistory.Moment(time: time, index: entry.index, item: item))
    }

    /// Tracks which holds and payments have the seat.
    /// - Returns: whether the command concerns the seat.
    private mutating func track(_ command: ShardCommand) -> Bool {
        switch command {
        case .createEvent(let event): return event.event == claims.event
        case .amendEvent(let change): return change.event == claims.event
        case .setBlocked(let command):
            return command.event == claims.event && command.seats.contains(claims.seat)
        case .hold(let hold):
            // If the cluster chose the seats ("best available"), only the hold's row names them.
            guard hold.event == claims.event,
                hold.seats.contains(claims.seat)
                    || hold.options?.pick != nil && wasChosen(for: hold.hold)
            else { return false }
            holds.insert(hold.hold)
            return true
        case .amendHold(let command):
            if command.addSeats.contains(claims.seat), isKept(by: command.hold) {
                holds.insert(command.hold)
            }
            guard holds.contains(command.hold) else { return false }
            // The hold continues without the seat.
            if command.releaseSeats.contains(claims.seat), !isKept(by: command.hold) {
                holds.remove(command.hold)
            }
            return true
        case .releaseHold(let hold): return holds.contains(hold)
        case .beginPayment(let command):
            guard holds.contains(command.hold) else { return false }
            payments.insert(command.payment)
            return true
        case .bookPaid(let command):
            guard holds.contains(command.hold) else { return false }
            payments.insert(command.payment)
            return true
        case .trackPayment(let command): return payments.contains(command.payment)
        case .observePayment(let observation): return payments.contains(observation.payment)
        case .observeDispute(let command): return payments.contains(command.payment)
        case .settlePayment(let command): return payments.contains(command.payment)
        case .cancelOrder(let command): return orders.contains(command.order)
        case .giveOrder(let command): return orders.contains(command.order)
        case .correctOrder(let command): return orders.contains(command.order)
        case .bookOrders(let command):
            return command.event == claims.event
                && command.orders.contains { order in
                    orders.contains(order.id) || order.seats.contains { $0.seat == claims.seat }
                }
        case .cancelSeats(let command):
            return orders.contains(command.order) && command.seats.contains(claims.seat)
        case .observeRefund(let refund): return refunds.contains(refund.refund)
        case .archiveEvent(let command), .purgeEvent(let command):
            return command.event == claims.event
        case .moveStep(let step): return orders.contains(step.order)
        case .feature, .expireDue, .erasePersonalData: return false
        }
    }

    /// Whether the command repeats an earlier one, as a webhook repeats a provider's answer.
    private enum Occurrence {
        case first
        case repeated
    }

    private func wasChosen(for hold: HoldID) -> Bool {
        claims.holds.contains { $0.id == hold && $0.firstSeats.contains(claims.seat) }
    }

    /// Whether the hold's row has the seat.
    private func isKept(by hold: HoldID) -> Bool {
        claims.holds.contains { $0.id == hold && $0.seats.contains(claims.seat) }
    }

    /// A command's outcome, as far as the rows show. It may have changed nothing.
    private func outcome(
        of command: ShardCommand, at time: WallTime, _ occurrence: Occurrence
    ) -> String? {
        switch command {
        case .hold(let hold):
            // The holds of an archived event's orders have no rows.
            let isHeld =
                claims.holds.contains { $0.id == hold.hold } || claims.paidHolds.contains(hold.hold)
            if isHeld { return "held" }
            // A retry has a new hold id, but the user and the idempotency key of the first attempt.
            let repeated = claims.holds.first {
                $0.user == hold.user && $0.key == hold.key && $0.createdAt <= time
            }
            return repeated.map { "repeats \($0.id.text)" }
        case .beginPayment(let command):
            return claims.eventPayments.contains(command.payment)
                ? nil : "refused, or a duplicate"
        case .bookPaid(let command):
            return claims.eventPayments.contains(command.payment)
                ? nil : "refused, or a duplicate"
        case .observePayment, .observeDispute, .settlePayment, .observeRefund:
            return occurrence == .repeated ? "known already" : nil
        case .amendHold(let command):
            let wasToDrop = command.releaseSeats.contains(claims.seat)
            return wasToDrop && isKept(by: command.hold) ? "refused" : nil
        case .releaseHold(let hold):
            guard let row = claims.holds.first(where: { $0.id == hold }) else { return nil }
            guard row.status == .released, let end = row.endedAt, end <= time else {
                return "refused"
            }
            return end == time ? nil : "known already"
        case .createEvent, .amendEvent, .setBlocked, .giveOrder, .correctOrder, .bookOrders,
            .trackPayment,
            .cancelOrder,
            .cancelSeats, .expireDue, .archiveEvent, .purgeEvent, .feature, .moveStep,
            .erasePersonalData:
            return nil
        }
    }

    /// All moments in order. They come from the log, except for expiries and anything older than
    /// the log, which come from the rows.
    func timeline(_ formatter: RowFormatter) -> [SeatHistory.Moment] {
        let fromRows = claims.moments(formatter).filter { !seen.contains($0.item.name(fields: 1)) }
            .map { time, item in
                SeatHistory.Moment(
                    time: time, index: cause(of: item, at: time) ?? entries[time] ?? nil,
                    item: item)
            }
        var moments = moments
        for offset in holdsWithoutRow {
            let isRemembered = moments[offset].time > forgottenUpTo
            moments[offset].item = moments[offset].item.with(
                "outcome", isRemembered ? "refused" : "refused, or ended and forgotten since")
        }
        // An expiry precedes the command that takes its seat. Everything else follows its command.
        let expiries = fromRows.filter { $0.item.what == SeatClaims.expired }
        let all = expiries + moments + fromRows.filter { $0.item.what != SeatClaims.expired }
        return all.enumerated().sorted { one, other in
            // Several entries may have the same time.
            (one.element.time, one.element.index ?? .zero, one.offset)
                < (other.element.time, other.element.index ?? .zero, other.offset)
        }
        .map(\.element)
    }

    /// The entry that caused a moment that only the rows show. Among the entries with its time,
    /// prefers the one whose command usually causes it, and otherwise takes the first.
    private func cause(of item: Item, at time: WallTime) -> LogIndex? {
        let causes = moments.filter { $0.time == time }
        let usual = ["booked": "payment_succeeded", "refund_due": "cancel"][item.what]
        return (causes.first { $0.item.what == usual } ?? causes.first)?.index
    }
}
