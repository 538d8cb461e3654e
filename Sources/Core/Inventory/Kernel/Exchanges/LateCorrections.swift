import Primitives

// An exchange's hold begins with a copy of the old order's annotations. Staff may correct those
// before the hold is paid for. Each part that the hold still has as it was copied then follows.

extension Annotations {
    /// Sixteen bits of the digest of each part, which are too few to confirm a guessed name.
    var marks: UInt64 {
        [
            reference.fieldsDigest, metadata.fieldsDigest, (holder?.name).fieldsDigest,
            (holder?.email).fieldsDigest,
        ].reduce(0) { $0 << 16 | $1 & 0xFFFF }
    }

    /// The change that brings the source's corrections. Nil if there are none.
    /// - Parameter copied: the source's `marks` when these annotations were copied.
    fileprivate func corrections(in source: Annotations, since copied: UInt64) -> Annotations? {
        let (own, present) = (marks ^ copied, source.marks ^ copied)
        let follows = [48, 32, 16, 0].map { own >> $0 & 0xFFFF == 0 && present >> $0 & 0xFFFF != 0 }
        guard follows.contains(true), !Mutant.correctionLost.isPlanted else { return nil }
        var (change, person) = (Annotations(), holder ?? .blank)
        if follows[0] { change.reference = source.reference ?? .blank }
        if follows[1] { change.metadata = source.metadata ?? .blank }
        if follows[2] { person.name = source.holder?.name }
        // A hold that names somebody else must not get the old order's address.
        let isSamePerson = own >> 16 & 0xFFFF == 0 || (own ^ present) >> 16 & 0xFFFF == 0
        if follows[3], isSamePerson { person.email = source.holder?.email }
        if follows[2] || follows[3] { change.holder = person }
        return change
    }
}

extension EventShard {
    /// Called when a payment begins and when it books its hold. In between, the provider must get
    /// the same annotations in every attempt.
    /// - Parameter inherited: the old order's annotations, if that order is of another event.
    mutating func followCorrections(_ inherited: Annotations?, into slot: HoldSlot) {
        guard !holdTerms.isEmpty, let terms = holdTerms[forRules: holds[slot].row.number],
            let marks = terms.inheritedMarks
        else { return }
        let (hold, former) = (holds[slot].row, OrderIndex(number: terms.exchangedOrder))
        let source =
            orders.contains(former)
            ? annotations(inheritedFrom: orders[former].row, by: hold.user) : inherited
        guard let source, source.marks != marks else { return }
        annotate(hold, with: terms.annotations.corrections(in: source, since: marks))
        updateTerms(ofHold: hold.number) { $0.inheritedMarks = source.marks }
    }

    /// The hold that the command pays for.
    fileprivate func hold(paidBy command: ShardCommand) -> HoldSlot? {
        if case .beginPayment(let payment) = command { return holdPlace(payment.hold) }
        if case .bookPaid(let payment) = command { return holdPlace(payment.hold) }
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
    package func inheritance(of command: Command, after changes: @autoclosure () -> [Command])
        -> Annotations?
    {
        guard case .shard(let id, let command) = command.unsigned else { return nil }
        let move = read(id) { shard -> (user: String, order: OrderID)? in
            guard !shard.holdTerms.isEmpty, let slot = shard.hold(paidBy: command) else {
                return nil
            }
            let hold = shard.holds.row(at: slot)
            guard let terms = shard.holdTerms[forRules: hold.number], terms.inheritedMarks != nil
            else { return nil }
            return terms.moveSource.map { (hold.user, $0.order.id) }
        }
        guard let move, let (place, index) = locate(move.order) else { return nil }
        let former = eventShards[place].orders[index].row
        var all = eventShards[place].annotations(inheritedFrom: former, by: move.user)
        for case .shard(former.id.shard, let change) in changes().map(\.unsigned) {
            // An order with pledged seats can't be handed over.
            if case .giveOrder(let change) = change, change.order == former.id,
                change.user?.hasSameUTF8(as: former.holder) != false
            {
                all = all.changed(by: change.annotations)
            } else if case .erasePersonalData(let erasure) = change,
                erasure.user == KeyDigest.of(.holder, move.user),
                Owner.isVisible(eventShards[place].owner(ofOrder: index), to: erasure.organization)
            {
                all = Annotations(reference: all.reference)
            }
        }
        return former.holder.hasSameUTF8(as: move.user)
            ? all : Annotations(reference: all.reference)
    }
}

extension Command {
    /// Whether `inheritance(of:after:)` has to know of it.
    @inline(__always) package var changesInheritance: Bool {
        if case .shard(_, .hold) = self { return false }
        if case .shard(_, .giveOrder) = unsigned { return true }
        if case .shard(_, .erasePersonalData) = unsigned { return true }
        return false
    }

    /// No rule can see an order of another event. So the leader adds that order's annotations to
    /// each command that pays for the exchange.
    package func inheriting(_ annotations: Annotations?) -> Command {
        guard case .shard(let shard, var command) = unsigned else { return self }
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
        guard case .signed(let key, _, _) = self else { return .shard(shard, command) }
        return .signed(by: key, shard, command)
    }
}
