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
    /// Called when an exchange within the event is booked.
    mutating func followCorrections(of former: OrderIndex, into hold: HoldRow) {
        guard let terms = holdTerms[forRules: hold.number], let marks = terms.inheritedMarks
        else { return }
        let source = annotations(inheritedFrom: orders[former].row, by: hold.user)
        annotate(hold, with: terms.annotations.corrections(in: source, since: marks))
    }
}

extension Inventory {
    /// A commit's annotations, with the corrections of the order in another event that its hold
    /// replaces. No rule can see that order, so the leader has to look.
    package func withCorrections(_ change: Annotations?, for id: HoldID) -> Annotations? {
        let corrections = read(id.shard) { shard -> Annotations? in
            guard !shard.holdTerms.isEmpty, let slot = shard.holdPlace(id) else { return nil }
            let hold = shard.holds.row(at: slot)
            guard let terms = shard.holdTerms[forRules: hold.number],
                let marks = terms.inheritedMarks, let order = terms.moveSource?.order.id,
                let (place, former) = locate(order)
            else { return nil }
            let source = eventShards[place].annotations(
                inheritedFrom: eventShards[place].orders[former].row, by: hold.user)
            return terms.annotations.changed(by: change).corrections(in: source, since: marks)
        }
        guard let corrections else { return change }
        return Annotations(
            reference: corrections.reference ?? change?.reference,
            metadata: corrections.metadata ?? change?.metadata,
            holder: corrections.holder ?? change?.holder)
    }
}
