import Primitives

/// Keeps the ledger's past from changing. The ledger's rows, the *movements*, are usually derived
/// from a payment and its refunds. If a change to those would alter earlier movements, the payment
/// stores its movements from then on.
///
/// For example, a refund of 40 EUR is confirmed on Monday, and bounces on Friday. Its row is then
/// due again, so Monday's movement could no longer be derived. The payment therefore stores it, and
/// adds one of +40 EUR for Friday.
extension EventShard {
    func movements(ofPayment index: PaymentIndex) -> [Movement] {
        payments[index].row.movements(with: payments[index].refunds.map { refunds[$0].row })
    }

    /// Called when the payment has taken money, before any of it is refunded.
    mutating func postCapture(of amount: Int64, to index: PaymentIndex, at now: WallTime) {
        guard amount > 0 else { return }
        let new = Movement(at: now, amount: amount)
        updateTimelines(now, of: index) { $0.insert($1) }
        let canBeDerived =
            payments[index].row.disputes.isEmpty
            && payments[index].row.status == .succeeded && payments[index].row.amount == amount
        if !canBeDerived {
            storeMovementsIfNeeded(
                movements(ofPayment: index).filter { $0.kind != .payment }, and: new, of: index)
        } else if level.keepsLedger, now <= clock {
            // An earlier log entry may have a movement with the same time. This entry's index sorts
            // the new movement after it.
            let entry = Int64(clamping: feed.openEntry?.rawValue ?? 0)
            updatePayment(index) { $0.paidEntry = entry }
        }
    }

    /// Makes a change to the payment's refunds or disputes, and keeps its earlier movements as they
    /// were.
    /// - Parameter new: the money that moves with the change, if any.
    mutating func post(
        _ new: Movement?, to index: PaymentIndex, _ change: (inout EventShard) -> Void
    ) {
        let earlier = movements(ofPayment: index)
        change(&self)
        storeMovementsIfNeeded(earlier, and: new?.amount == 0 ? nil : new, of: index)
        updateTimelines(ofPayment: index) { $0.insert($1) }
    }

    private mutating func storeMovementsIfNeeded(
        _ earlier: [Movement], and new: Movement?, of index: PaymentIndex
    ) {
        guard level.keepsLedger else { return }
        // A planted bug, which only the simulator can switch on.
        if Mutant.ledgerRewritten.isPlanted { return }
        var all = earlier
        if var new {
            // The log entry's index breaks the tie with earlier entries of the same time.
            if new.at <= clock { new.entry = feed.openEntry?.rawValue ?? 0 }
            all.append(new)
        }
        if movements(ofPayment: index) != all { updatePayment(index) { $0.storedMovements = all } }
    }

    /// Adds the payment's movements to the timelines, or removes them.
    mutating func updateTimelines(ofPayment index: PaymentIndex, _ change: Timeline.Change) {
        for movement in movements(ofPayment: index) {
            updateTimelines(movement.at, of: index, change)
        }
    }

    private mutating func updateTimelines(
        _ time: WallTime, of index: PaymentIndex, _ change: Timeline.Change
    ) {
        let mark = Timeline.Mark(at: time, payment: index)
        change(&timeline, mark)
        // An owner's text begins with its organization, if it has one.
        guard let owner = owner(ofOrder: orderIndex(ofPayment: index)),
            let end = owner.utf8.firstIndex(of: Owner.separator)
        else { return }
        change(&timelinesByOrganization[String(owner[..<end]), default: Timeline()], mark)
    }
}

/// Finds the payments in memory by the times of their movements. It isn't part of the state, and
/// may have marks that no longer stand for a movement.
struct Timeline: Sendable {
    /// A time at which a payment has a movement.
    struct Mark: Comparable, Sendable {
        var at: WallTime
        var payment: PaymentIndex
        static func < (a: Mark, b: Mark) -> Bool { (a.at, a.payment) < (b.at, b.payment) }
    }

    typealias Change = (inout Timeline, Mark) -> Void

    /// The marks in rising order, in chunks of which none is empty. Cold orders are loaded and
    /// evicted at any position, so a single array would have to move megabytes for each.
    private var chunks: [[Mark]] = []
    private static let chunkCountMax = 510

    /// Where the mark is or belongs. There must be a chunk.
    private func location(of mark: Mark) -> (chunk: Int, slot: Int) {
        let chunk = max(0, chunks.partitionIndex { $0[0] > mark } - 1)
        return (chunk, chunks[chunk].partitionIndex { $0 >= mark })
    }

    mutating func insert(_ mark: Mark) {
        guard !chunks.isEmpty else { return chunks.append([mark]) }
        let (chunk, slot) = location(of: mark)
        if slot < chunks[chunk].count, chunks[chunk][slot] == mark { return }
        chunks[chunk].insert(mark, at: slot)
        guard chunks[chunk].count == Self.chunkCountMax else { return }
        let (full, half) = (chunks[chunk], Self.chunkCountMax / 2)
        chunks.replaceSubrange(chunk...chunk, with: [Array(full[..<half]), Array(full[half...])])
    }

    mutating func remove(_ mark: Mark) {
        guard !chunks.isEmpty else { return }
        let (chunk, slot) = location(of: mark)
        guard slot < chunks[chunk].count, chunks[chunk][slot] == mark else { return }
        chunks[chunk].remove(at: slot)
        if chunks[chunk].isEmpty { chunks.remove(at: chunk) }
    }

    func marks(from time: WallTime) -> some Sequence<Mark> {
        let first = chunks.partitionIndex { $0[$0.count - 1].at >= time }
        return chunks[first...].joined().lazy.drop { $0.at < time }
    }
}
