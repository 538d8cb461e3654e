import Primitives

// A hold's *terms* are what it stores besides its own row: the pool of seats that it may take from,
// the seats that it gives back in an exchange, its *fares* (each seat's price and ticket type), and
// its annotations. Most holds have none of these, so the terms are a separate row. The hold's order
// goes on using that row.

/// The terms of a hold that is being planned.
struct OptionTerms {
    /// The digest of the request's options.
    let digest: UInt128?
    /// The pool that the hold may take seats from; 0 for none.
    var pool: UInt8 = 0
    /// The number of the order whose seats are given back; 0 for none.
    var exchangedOrder: UInt64 = 0
    var exchangedSeats: [SeatIndex] = []
    var exchangedTypes: [String]
    /// The fares of the seats that the hold gives back and also takes again.
    var keptFares: [Fare] = []
    /// The value of the seats that are given back.
    var amountGivenBack: Int64 = 0
    /// How many of them belong to the same user.
    var seatsGivenBack = 0
    /// The `ownershipDigest` of their order.
    var formerHolder: UInt128?
    var moveSource: MoveSource?
    var fares: [Fare] = []
    /// The annotations of the order whose seats are given back.
    var inherited: Annotations?
    /// The hold whose seats are taken over.
    let replaced: HoldID?

    init(_ options: HoldOptions) {
        replaced = options.replaced
        digest = options.digest
        inherited = options.inherited
        moveSource = options.move
        amountGivenBack = options.move?.worth ?? 0
        exchangedTypes = options.exchangedTypes
    }

    /// The price of the hold's seats. Nil if it has no fares.
    var amount: Int64? { fares.isEmpty ? nil : fares.reduce(0) { $0 + $1.amount } }

    /// The parts that the hold's own row remembers.
    var amendmentRecords: [AmendmentRecord] {
        [
            digest.map { AmendmentRecord(optionsDigest: $0) },
            formerHolder.map { AmendmentRecord(formerHolder: $0) },
        ].compactMap(\.self)
    }
}

extension EventShard {
    /// Stores nothing for a hold without terms and annotations.
    mutating func setTerms(
        _ terms: OptionTerms?, _ annotations: Annotations?, of hold: HoldRow, in slot: HoldSlot
    ) {
        var row = HoldTermsRow(
            holdNumber: hold.number, pool: 0, exchangedOrder: 0, exchangedSeats: [])
        if let terms {
            let needsRow =
                terms.pool > 0 || terms.exchangedOrder > 0 || terms.moveSource != nil
                || annotations != nil || terms.inherited != nil || !terms.fares.isEmpty
            guard needsRow else { return }
            row.pool = terms.pool
            row.exchangedOrder = terms.exchangedOrder
            row.exchangedSeats = terms.exchangedSeats
            row.exchangedTypes = terms.exchangedTypes
            row.moveSource = terms.moveSource
            row.fares = terms.fares
            row.annotations = terms.inherited ?? Annotations()
            // Short hashes of the copied fields show later whether the old order was corrected.
            if level.followsCorrections {
                row.inheritedFingerprints = terms.inherited?.fingerprints
            }
        }
        row.annotations = row.annotations.changed(by: annotations)
        row.firstAnnotations = annotations?.fieldsDigest
        if row.annotations.arePersonal {
            row.subjects = DataSubjects(
                eventNumber: hold.eventNumber, users: [KeyDigest.of(.holder, hold.user)])
        }
        insertTerms(row, slot)
        digest &+= RowHash.holdTerms(row)
        journal.changes.terms.holds.append(row)
    }

    /// Changes a hold's fares or annotations. The hold gets a row if it has none.
    mutating func updateTerms(ofHold number: UInt64, _ change: (inout HoldTermsRow) -> Void) {
        makeOrderHot(hold: number)
        let before = holdTerms[number]
        var row =
            before
            ?? HoldTermsRow(holdNumber: number, pool: 0, exchangedOrder: 0, exchangedSeats: [])
        change(&row)
        holdTerms.set(row)
        indexSubjects(ofHold: number, from: before?.allSubjects, to: row.allSubjects)
        digest &+= RowHash.holdTerms(row) &- (before.map(RowHash.holdTerms) ?? 0)
        journal.changes.terms.holds.append(row)
    }

    /// Puts the row into memory and into the indexes. Doesn't change the digest or the journal.
    /// - Parameter slot: the hold's slot. Nil if the hold has ended.
    mutating func insertTerms(_ row: HoldTermsRow, _ slot: HoldSlot?) {
        holdTerms.set(row)
        indexSubjects(ofHold: row.holdNumber, from: nil, to: row.allSubjects)
        guard row.exchangedOrder > 0 else { return }
        // An ended hold gets a slot that doesn't exist, so no lookup finds it.
        exchangesByOrder[row.exchangedOrder, default: [:]][row.holdNumber] =
            slot ?? HoldSlot(position: .max)
    }

    /// Called when neither the hold nor its order can be requested any more.
    mutating func forgetTermsAndPrices(ofHold number: UInt64) {
        forgetPrices(ofHold: number)
        guard !holdTerms.isEmpty, let row = unloadTerms(ofHold: number) else { return }
        digest &-= RowHash.holdTerms(row)
        journal.changes.terms.forgottenHolds.append(number)
    }

    /// Undoes `insertTerms`.
    mutating func unloadTerms(ofHold number: UInt64) -> HoldTermsRow? {
        guard let row = holdTerms.removeValue(forKey: number) else { return nil }
        indexSubjects(ofHold: number, from: row.allSubjects, to: nil)
        guard row.exchangedOrder > 0 else { return row }
        exchangesByOrder[row.exchangedOrder]?[number] = nil
        if exchangesByOrder[row.exchangedOrder]?.isEmpty == true {
            exchangesByOrder[row.exchangedOrder] = nil
        }
        return row
    }

    /// The hold's terms as clients see them. Nil if it has none.
    /// - Parameter holder: the user who has the hold or its order now.
    func terms(
        ofHold number: UInt64, of holder: @autoclosure () -> String, event index: EventIndex
    ) -> HoldTermsView? {
        if holdTerms.isEmpty, holdPrices.isEmpty { return nil }
        // `forRules` is nil for a hold that has no row, or only annotations.
        guard let row = holdTerms[forRules: number] else {
            var view = HoldTermsView(exchange: nil)
            view.fares = ownFares(ofHold: number)
            guard let annotations = holdTerms.annotations(ofHold: number) else {
                return view.fares.isEmpty ? nil : view
            }
            view.annotations = annotations
            return view
        }
        let order = OrderIndex(number: row.exchangedOrder)
        var view = HoldTermsView(
            exchange: orders.contains(order)
                ? SeatExchange(
                    order: orders[order].row.id, seats: row.exchangedSeats,
                    changesHands: !orders[order].row.holder.hasSameUTF8(as: holder())) : nil)
        if row.pool > 0 { describe(pool: row.pool, ofEvent: index, in: &view) }
        view.move = row.moveSource.map {
            MoveView(
                order: $0.order.id, seats: $0.names,
                changesHands: $0.holder != KeyDigest.of(.holder, holder()))
        }
        view.fares = ownFares(ofHold: number)
        view.annotations = row.annotations
        view.rebates = row.rebates
        view.firstIssue = row.firstIssue
        view.firstHold = row.firstHold
        return view
    }
}
