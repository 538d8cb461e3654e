import Primitives

/// Stores the *annotations* of holds and their orders: a shop's reference, its metadata, and the
/// name and email address of the ticket holder. They are kept in the hold's `HoldTermsRow`, whose
/// `subjects` records whose personal data these are, so that an erasure can find them.
extension EventShard {
    func annotations(ofHold number: UInt64) -> Annotations {
        holdTerms.annotations(ofHold: number) ?? Annotations()
    }

    /// Whether the change would make a difference. Digests are compared, because the result of `==`
    /// for texts depends on the version of the standard library.
    func alters(_ change: Annotations?, hold number: UInt64) -> Bool {
        guard let change else { return false }
        let present = annotations(ofHold: number)
        return present.changed(by: change).fieldsDigest != present.fieldsDigest
    }

    mutating func annotate(_ hold: HoldRow, with change: Annotations?) {
        if change != nil, let order = hold.orderIndex { lookupIndex.didChange(order) }
        annotate(hold: hold.number, of: hold.user, eventNumber: hold.eventNumber, with: change)
    }

    /// Applies a change to the hold's annotations.
    /// - Parameter user: the user who has the hold or its order now.
    mutating func annotate(
        hold number: UInt64, of user: String, eventNumber: UInt32, with change: Annotations?
    ) {
        guard let change else { return }
        let user = KeyDigest.of(.holder, user)
        updateTerms(ofHold: number) { row in
            row.annotations = row.annotations.changed(by: change)
            // Metadata that stays may still be about earlier users, so they remain its subjects.
            let keepsMetadata = change.metadata == nil && row.annotations.metadata != nil
            let others = keepsMetadata ? row.subjects?.users.filter { $0 != user } ?? [] : []
            row.subjects =
                row.annotations.arePersonal
                ? DataSubjects(eventNumber: eventNumber, users: others + [user]) : nil
        }
    }

    /// Whether a request that repeats a hold's idempotency key has the annotations that the hold
    /// was created with. Also true if it was created without any, because nodes of an older version
    /// may have dropped them.
    func isAnnotated(_ hold: HoldRow, as command: HoldSeats) -> Bool {
        guard !holdTerms.isEmpty, let row = holdTerms[hold.number] else { return true }
        let asked = command.annotations
        // Nodes at feature level 9 stored the annotations without the holder's language.
        return row.wasCreated(with: asked) || row.wasCreated(with: asked?.withoutLanguage)
    }
}

extension HoldTermsRow {
    /// Whether the hold was created with these annotations. Also true if their digest wasn't
    /// stored, or was erased.
    func wasCreated(with asked: Annotations?) -> Bool {
        guard let first = firstAnnotations, first != asked?.fieldsDigest else { return true }
        // Earlier versions stored email addresses as they were typed, and requests now have them
        // normalized or left out. So the comparison is repeated with the stored address.
        guard let stored = annotations.holder?.email,
            EmailAddress(stored)?.text.hasSameUTF8(as: asked?.holder?.email ?? "")
                ?? (asked?.holder?.email == nil)
        else { return false }
        var former = asked ?? Annotations()
        var holder = asked?.holder ?? TicketHolder()
        holder.email = stored
        former.holder = holder
        return first == former.fieldsDigest
    }
}
