import Primitives

/// Adds to the *ledger*, the list of all money that has moved, and keeps its past from changing.
/// Each item of the ledger is a *movement*. Movements usually aren't stored, because
/// `PaymentRow.movements(with:)` derives them from a payment and its refunds. If that would give a
/// wrong result after a change, the payment keeps them in `storedMovements` from then on.
///
/// For example, a refund of 40 EUR is confirmed on Monday, and bounces on Friday. The refund is
/// then due again, and a due refund has no movement, so Monday's movement could no longer be
/// derived. The payment therefore stores it, and adds one of +40 EUR for Friday.
extension EventShard {
    func movements(ofPayment index: PaymentIndex) -> [Movement] {
        payments[index].row.movements(with: payments[index].refunds.map { refunds[$0].row })
    }

    /// Adds the movement for money that the payment has taken. Call this before any of it is
    /// refunded.
    mutating func postCapture(of amount: Int64, to index: PaymentIndex, at now: WallTime) {
        guard amount > 0 else { return }
        let new = Movement(at: now, amount: amount)
        updateTimelines(now, of: index) { $0.insert($1) }
        // For example, a payment that took the wrong amount counts as declined, so its status and
        // amount don't show the money.
        let canBeDerived =
            payments[index].row.disputes.isEmpty
            && payments[index].row.status == .succeeded && payments[index].row.amount == amount
        if !canBeDerived {
            storeMovementsIfNeeded(
                movements(ofPayment: index).filter { $0.kind != .payment }, and: new, of: index)
        } else if level.keepsLedger, now <= clock {
            // `clock` is still the previous log entry's time, so that entry may have a movement
            // with the same time as this one. The ledger breaks such ties by log index, and
            // `feed.openEntry` is the index of the entry that is being applied.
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

    /// Stores `earlier` and `new` in the payment, unless it already yields exactly those movements.
    private mutating func storeMovementsIfNeeded(
        _ earlier: [Movement], and new: Movement?, of index: PaymentIndex
    ) {
        guard level.keepsLedger else { return }
        // A planted bug, which only the simulator can switch on.
        if Mutant.ledgerRewritten.isPlanted { return }
        var all = earlier
        if var new {
            // Breaks a tie in time by log index, as in `postCapture`.
            if new.at <= clock { new.entry = feed.openEntry?.rawValue ?? 0 }
            all.append(new)
        }
        // A derived movement may take its time from the payment, and a late success changes that.
        let payment = payments[index].row
        var mayShift =
            level.keepsEarlyChargebacks && payment.status != .succeeded
            && payment.storedMovements == nil && !all.isEmpty
        plant(.earlyChargebackMoves) { mayShift = false }
        guard mayShift || movements(ofPayment: index) != all else { return }
        updatePayment(index) { $0.storedMovements = all }
    }

    /// Adds the payment's movements to the shard's timeline and to its organization's, or removes
    /// them.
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
        // The owner is the API key that created the event. Its text is `organization`, a separator
        // and `name`, or only `name` if it has no organization.
        guard let owner = owner(ofOrder: orderIndex(ofPayment: index)),
            let end = owner.utf8.firstIndex(of: Owner.separator)
        else { return }
        change(&timelinesByOrganization[String(owner[..<end]), default: Timeline()], mark)
    }
}

/// Finds the payments in memory by the times of their movements. It is an index that is rebuilt at
/// startup. A mark may outlive its movement, so readers check the payment itself.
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
    private static let marksPerChunkMax = 510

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
        guard chunks[chunk].count == Self.marksPerChunkMax else { return }
        let full = chunks[chunk]
        let half = Self.marksPerChunkMax / 2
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
