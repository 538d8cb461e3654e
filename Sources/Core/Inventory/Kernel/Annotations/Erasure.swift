import Primitives

// Erases a user's personal data on request. The orders and their money stay. The leader repeats the
// command, shard by shard, until nothing is left.
//
// For example, Ann has bought an order with metadata, and has handed it over to Ben. Her erasure
// removes the metadata, which may be about her, but keeps Ben's name and address.

/// Removes a user's names, email addresses and metadata from some of a shard's holds and orders.
package struct ErasePersonalData: Hashable, Sendable {
    /// The user's digest, so that the log doesn't record who asked to be forgotten.
    package var user: UInt128
    /// If set, other organizations' events are left alone, because they have users of their own.
    package var organization: String?
    package init(user: String, organization: String? = nil) {
        self.user = KeyDigest.of(.holder, user)
        self.organization = organization
    }

    /// The most holds in one step. A box office may use one id for all of its buyers.
    static let holdsMax = 500
}

extension EventShard {
    /// The plan has the numbers of the holds to erase.
    func decideErasure(_ command: ErasePersonalData) -> Decision<[UInt64]> {
        var found: [UInt64] = []
        for number in personalHolds[command.user] {
            let event = EventIndex(number: holdTerms[number]?.allSubjects?.eventNumber ?? 0)
            guard Owner.isVisible(owner(ofEvent: event), to: command.organization) else { continue }
            found.append(number)
            if found.count == ErasePersonalData.holdsMax { break }
        }
        return found.isEmpty && !hasPersonalData(inFeatures: command)
            ? .answer(.done) : .perform(found)
    }

    /// Erases the user's data in these holds. If the user has handed an order over, its name and
    /// address are somebody else's, and stay.
    mutating func performErasure(_ command: ErasePersonalData, _ numbers: [UInt64]) -> Outcome {
        let marksHolders = level.marksErasedHolders
        for number in numbers {
            updateTerms(ofHold: number) { row in
                row.eraseFormerHolders(command.user)
                guard row.subjects?.users.contains(command.user) == true else { return }
                row.annotations.metadata = nil
                // These two are hashes of the annotations. They go, too, because they could confirm
                // a guess of the erased data.
                row.firstAnnotations = nil
                row.inheritedFingerprints = nil
                // `subjects` lists the users whose data the row may have. The last of them has the
                // order now, so the name and address are theirs.
                if row.subjects?.users.last == command.user {
                    if marksHolders, row.annotations.holder?.namesSomebody == true {
                        row.isHolderErased = true
                    }
                    row.annotations.holder = nil
                }
                // The metadata is gone, so only the present holder can still have data here.
                let last = row.subjects?.users.suffix(1) ?? []
                row.subjects?.users = Array(last)
                if !row.annotations.arePersonal { row.subjects = nil }
            }
        }
        erasePersonalData(inFeatures: command)
        return .done
    }

    /// Keeps `personalHolds` up to date.
    mutating func indexSubjects(
        ofHold number: UInt64, from old: DataSubjects?, to new: DataSubjects?
    ) {
        guard old != new else { return }
        for user in old?.users ?? [] { personalHolds.remove(number, for: user) }
        for user in new?.users ?? [] { personalHolds.insert(number, for: user) }
    }
}

extension HoldTermsRow {
    /// Removes the names and addresses of the order's former holders.
    /// - Parameter user: the digest of the only user to erase, or nil for all of them.
    mutating func eraseFormerHolders(_ user: UInt128?) {
        for index in formerHolders.indices where user == nil || formerHolders[index].digest == user
        {
            formerHolders[index].holder = nil
        }
    }

    /// The users whose data the row may have: its `subjects`, and the former holders whose names it
    /// still has.
    var allSubjects: DataSubjects? {
        var all = subjects
        for former in formerHolders where former.holder != nil {
            all = all ?? DataSubjects(eventNumber: former.eventNumber, users: [])
            if all?.users.contains(former.digest) == false { all?.users.append(former.digest) }
        }
        return all
    }
}

extension Inventory {
    /// The buyers and holders of the orders in memory whose digests are among these.
    package func users(withDigests digests: Set<UInt128>) -> [UInt128: String] {
        var found: [UInt128: String] = [:]
        for shard in eventShards.indices where !digests.isEmpty {
            for order in eventShards[shard].orders.presentIndices {
                let row = eventShards[shard].orders[order].row
                let former = eventShards[shard].holdTerms[forRules: row.holdNumber]?.formerHolders
                for user in [row.user, row.holder] + (former ?? []).map(\.user) {
                    let digest = KeyDigest.of(.holder, user)
                    if digests.contains(digest) { found[digest] = user }
                }
            }
        }
        return found
    }

    /// The next step of an erasure. Nil if nothing is left.
    package func nextStep(of erasure: ErasePersonalData) -> Command? {
        var searched = eventShards.indices
        // A planted bug, which only the simulator can switch on.
        plant(.erasureEndsEarly) { searched = searched.prefix(1) }
        let next = searched.first { eventShards[$0].decideErasure(erasure).answer == nil }
        return next.map { .shard(eventShards[$0].id, .erasePersonalData(erasure)) }
    }
}
