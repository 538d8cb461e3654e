import Primitives

// Carries late corrections of an order's annotations over to the order that replaces it.
//
// An exchange's hold begins with a copy of the old order's annotations: the shop's reference, the
// metadata, and the holder's name and email address. Staff may correct the old order before the
// hold is paid for. Each corrected field is then copied again, unless the hold has changed that
// field itself.
//
// For example, a hold copies the name "Jon" and the reference "R1". Then staff correct the old
// order's name to "John", and the shop sets the hold's reference to "R2". The new order has "John"
// and "R2".

extension Annotations {
    /// Sixteen bits of the digest of each field, from the highest bits down: the reference, the
    /// metadata, the name and the email address. They show which field has changed, but are too few
    /// to confirm a guessed name.
    var fingerprints: UInt64 {
        [
            reference.fieldsDigest, metadata.fieldsDigest, (holder?.name).fieldsDigest,
            (holder?.email).fieldsDigest,
        ].reduce(0) { $0 << 16 | $1 & 0xFFFF }
    }

    /// The change that copies the source's corrections to these annotations. Nil if there are none.
    /// - Parameter copied: the source's `fingerprints` when these annotations were copied.
    fileprivate func corrections(in source: Annotations, since copied: UInt64) -> Annotations? {
        // A field's bits are zero if it is still as it was copied.
        let (ownChanges, sourceChanges) = (fingerprints ^ copied, source.fingerprints ^ copied)
        // For each field, in the order of `fingerprints`: whether only the source has changed it.
        // The numbers are the offsets of the fields' bits.
        let follows = [48, 32, 16, 0].map {
            ownChanges >> $0 & 0xFFFF == 0 && sourceChanges >> $0 & 0xFFFF != 0
        }
        guard follows.contains(true) else { return nil }
        // A planted bug, which only the simulator can switch on.
        if Mutant.correctionLost.isPlanted { return nil }
        let (copiesReference, copiesMetadata) = (follows[0], follows[1])
        let (copiesName, copiesEmail) = (follows[2], follows[3])
        var change = Annotations()
        var person = holder ?? .blank
        if copiesReference { change.reference = source.reference ?? .blank }
        if copiesMetadata { change.metadata = source.metadata ?? .blank }
        if copiesName { person.name = source.holder?.name }
        // A hold that names somebody else must not get the old order's address. It names the same
        // person if its name (bits 16 to 31) is still the copied one, or equals the corrected one.
        let isSamePerson =
            ownChanges >> 16 & 0xFFFF == 0 || (ownChanges ^ sourceChanges) >> 16 & 0xFFFF == 0
        if copiesEmail, isSamePerson { person.email = source.holder?.email }
        if copiesName || copiesEmail { change.holder = person }
        return change
    }
}

extension EventShard {
    /// Copies the old order's corrections to the hold. This happens only when a payment begins and
    /// when it books the hold, because in between the provider must get the same annotations in
    /// every attempt.
    /// - Parameter inherited: the old order's annotations, if that order is of another event.
    mutating func followCorrections(_ inherited: Annotations?, into slot: HoldSlot) {
        guard !holdTerms.isEmpty, let terms = holdTerms[forRules: holds[slot].row.number],
            let copiedFingerprints = terms.inheritedFingerprints
        else { return }
        let hold = holds[slot].row
        let former = OrderIndex(number: terms.exchangedOrder)
        let source =
            orders.contains(former)
            ? annotations(inheritedFrom: orders[former].row, by: hold.user) : inherited
        guard let source, source.fingerprints != copiedFingerprints else { return }
        annotate(hold, with: terms.annotations.corrections(in: source, since: copiedFingerprints))
        updateTerms(ofHold: hold.number) { $0.inheritedFingerprints = source.fingerprints }
    }

    /// The hold that the command pays for.
    fileprivate func hold(paidBy command: ShardCommand) -> HoldSlot? {
        if case .beginPayment(let payment) = command { return findHold(payment.hold) }
        if case .bookPaid(let payment) = command { return findHold(payment.hold) }
        if Mutant.reportLacksCorrection.isPlanted { return nil }
        var id: PaymentID?
        if case .settlePayment(let report) = command, report.isPaid { id = report.payment }
        if case .observePayment(let report) = command, report.status == .succeeded {
            id = report.payment
        }
        guard let id, let index = paymentIndex(id) else { return nil }
        return orders[orderIndex(ofPayment: index)].holdSlot
    }
}

extension Inventory {
    /// If the command pays for a hold that replaces seats of another event, the annotations that
    /// the hold inherits from their order.
    /// - Parameter changes: the commands that aren't applied yet, but will be before this one.
    package func inheritedAnnotations(
        of command: Command, after changes: @autoclosure () -> [Command]
    )
        -> Annotations?
    {
        guard case .shard(let id, let command) = command.unattributed else { return nil }
        let move = read(id) { shard -> (user: String, order: OrderID)? in
            guard !shard.holdTerms.isEmpty, let slot = shard.hold(paidBy: command) else {
                return nil
            }
            let hold = shard.holds.row(at: slot)
            guard let terms = shard.holdTerms[forRules: hold.number],
                terms.inheritedFingerprints != nil
            else { return nil }
            return terms.moveSource.map { (hold.user, $0.order.id) }
        }
        guard let move, let (shardNumber, index) = locate(move.order) else { return nil }
        let former = eventShards[shardNumber].orders[index].row
        var all = eventShards[shardNumber].annotations(inheritedFrom: former, by: move.user)
        // Applies the changes and erasures that are in the log before this command, so that the
        // result is what the old order will have by then.
        for case .shard(former.id.shard, let change) in changes().map(\.unattributed) {
            // A command that names another user is skipped. It will be refused, because the order's
            // seats are pledged, or locked, for this exchange.
            if case .giveOrder(let change) = change, change.order == former.id,
                change.user?.hasSameUTF8(as: former.holder) != false
            {
                all = all.changed(by: change.annotations)
            } else if case .erasePersonalData(let erasure) = change,
                erasure.user == KeyDigest.of(.holder, move.user),
                Owner.isVisible(
                    eventShards[shardNumber].owner(ofOrder: index), to: erasure.organization)
            {
                all = Annotations(reference: all.reference)
            }
        }
        // Another user only inherits the shop's reference.
        return former.holder.hasSameUTF8(as: move.user)
            ? all : Annotations(reference: all.reference)
    }
}

extension Command {
    /// Whether the command can change an order's annotations.
    @inline(__always) package var mayChangeAnnotations: Bool {
        if case .shard(_, .hold) = self { return false }
        if case .shard(_, .giveOrder) = unattributed { return true }
        if case .shard(_, .erasePersonalData) = unattributed { return true }
        return false
    }

    /// Returns the command with these annotations. A rule sees only its own shard, and an order of
    /// another event may be in another. So the leader adds that order's annotations to each command
    /// that pays for the exchange.
    package func inheriting(_ annotations: Annotations?) -> Command {
        guard case .shard(let shard, var command) = unattributed else { return self }
        if case .beginPayment(var payment) = command {
            payment.inherited = annotations
            command = .beginPayment(payment)
        } else if case .bookPaid(var payment) = command {
            payment.inherited = annotations
            command = .bookPaid(payment)
        } else if case .settlePayment(var report) = command {
            report.inherited = annotations
            command = .settlePayment(report)
        } else if case .observePayment(var report) = command {
            report.inherited = annotations
            command = .observePayment(report)
        }
        guard case .attributed(let key, _, _) = self else { return .shard(shard, command) }
        return .attributed(by: key, shard, command)
    }
}
