// Records, while a sale runs, the facts that its certificates will show. A certificate is a public
// account of a finished sale, and `SaleRecord.swift` defines the facts. The kernel calls these
// functions through `Hooks.swift`.
//
// For example, the first public hold records that 900 seats were on sale and 100 blocked. A buyer
// with number 57 in the waiting room holds seats when everybody up to number 60 is admitted, so the
// hold stores that `AdmissionBasis`. When the hold is paid, its order gets a copy, and the order's
// line in a certificate ends with `turn 57 60`.

import Primitives

/// Keeps a record of each sale, and issues certificates from it. Recording never changes what a
/// command decides. This type has no state, because the record is stored in the rows of events and
/// orders.
enum Certificates {}

/// What certificates need from the kernel and from other features.
protocol CertificateKernel: PresaleView {
    func formerOrder(ofHold number: UInt64) -> OrderIndex?
    func hasWaitingRoom(atEvent index: EventIndex) -> Bool
    /// The buyer's number in the waiting room, and the highest admitted number. The buyer's number
    /// is 0 if they have none, which certificates show as a broken rule.
    func turn(ofTicket bits: UInt128?, atEvent index: EventIndex) -> AdmissionBasis
    func turn(ofUser user: String, atEvent index: EventIndex) -> AdmissionBasis
    mutating func updateEvent(_ index: EventIndex, _ change: (inout EventRow) -> Void)
    mutating func updateOrigin(ofOrder index: OrderIndex, _ change: (inout OrderOrigin) -> Void)
}

extension SaleRecord {
    /// Nil during an upgrade, while some nodes are too old to keep a record.
    init?(ofNew event: CreateEvent, at now: WallTime, _ level: FeatureLevel) {
        guard level.hasCertificates else { return nil }
        limits = [LimitPeriod(since: now, seatsMax: event.maxSeatsPerUser ?? .max)]
    }
}

extension Certificates {
    static func updateRecord(
        ofEvent index: EventIndex, _ kernel: inout some CertificateKernel,
        _ change: (inout SaleRecord?) -> Void
    ) {
        var record = kernel.events[index].row.record
        change(&record)
        if record != kernel.events[index].row.record {
            kernel.updateEvent(index) { $0.record = record }
        }
    }

    // MARK: seats and limits

    /// Counts the event's seats just before the first hold of the public sale. That is the closest
    /// moment to `on_sale_at` at which a rule runs, because the log has no entry for that time. The
    /// event's creation would be too early, because organizers block seats afterwards.
    @inline(__always) static func recordOpening(
        ofEvent index: EventIndex, at now: WallTime, _ kernel: inout some CertificateKernel
    ) {
        // Continue only if the event has a record without an opening, and the public sale has
        // begun.
        guard case .some(nil) = kernel.events[index].row.record.map(\.opening),
            kernel.events[index].row.content.onSaleAt ?? now <= now
        else { return }
        let counts = kernel.events[index].counts
        let allotted = kernel.events[index].pools.keptCount
        updateRecord(ofEvent: index, &kernel) {
            $0?.opening = SaleOpening(
                at: now, onSale: UInt32(counts.available), allotted: UInt32(allotted),
                blocked: UInt32(counts.blocked - allotted),
                taken: UInt32(counts.held + counts.booked))
        }
    }

    /// Counts seats that the organizer has put on the public sale or taken off it after the
    /// opening.
    static func recordBlocking(
        of count: Int, as target: SetBlocked.Target, ofEvent index: EventIndex,
        _ kernel: inout some CertificateKernel
    ) {
        guard kernel.events[index].row.record?.opening != nil else { return }
        updateRecord(ofEvent: index, &kernel) { record in
            switch target {
            case .available: record?.released += UInt64(count)
            case .blocked: record?.withdrawn += UInt64(count)
            }
        }
    }

    /// Seats that are added after the opening count as blocked then, and as released later.
    static func recordGrowth(
        by count: Int, ofEvent index: EventIndex, _ kernel: inout some CertificateKernel
    ) {
        updateRecord(ofEvent: index, &kernel) { $0?.opening?.blocked += UInt32(count) }
        recordBlocking(of: count, as: .available, ofEvent: index, &kernel)
    }

    /// Begins a new `LimitPeriod` if the organizer has changed the limit of seats per user.
    static func recordLimit(
        ofEvent index: EventIndex, at now: WallTime, _ kernel: inout some CertificateKernel
    ) {
        let seatsMax = kernel.events[index].row.content.maxSeatsPerUser ?? .max
        guard var limits = kernel.events[index].row.record?.limits, let last = limits.last,
            last.seatsMax != seatsMax
        else { return }
        let certifiedPeriodCount =
            kernel.events[index].row.record?.certificates.last?.limitCount ?? 0
        let isLastPeriodCertified =
            kernel.level.sealsCertificates && certifiedPeriodCount == limits.count
        // If the list is full, the last period gets the higher of the two limits instead. But a
        // period that a certificate already shows must not change.
        if limits.count < LimitPeriod.countMax || isLastPeriodCertified {
            limits.append(
                LimitPeriod(since: now, lastHold: kernel.holds.lastNumber, seatsMax: seatsMax))
        } else {
            limits[limits.count - 1].seatsMax = max(last.seatsMax, seatsMax)
        }
        updateRecord(ofEvent: index, &kernel) { $0?.limits = limits }
    }

    // MARK: admission

    /// Why a new hold may take its seats. Nil if the hold needs no reason, or the event has no
    /// record.
    ///
    /// The kernel is `inout` only because Swift would otherwise copy it for the call.
    /// - Parameter isRequested: false if the hold is an offer for a wish, and no client asked for
    ///   it.
    @inline(__always)
    static func admissionBasis(
        of command: HoldSeats, _ plan: HoldPlan, isRequested: Bool,
        _ kernel: inout some CertificateKernel
    ) -> AdmissionBasis? {
        let index = plan.eventIndex
        guard case .some = kernel.events[index].row.record else { return nil }
        guard isRequested else { return AdmissionBasis(kind: .wish) }
        if let terms = plan.terms {
            let exchanged = kernel.returnedSeatCount(terms.exchangedSeats, terms.moveSource)
            if plan.seats.count <= exchanged { return AdmissionBasis(kind: .exchange) }
            // `pool` is the number of the allotment that the hold names, or 0 for none.
            if plan.pool > 0, kernel.isPresale(plan.seats, of: plan.pool, ofEvent: index) {
                return AdmissionBasis(kind: .presale)
            }
        }
        guard kernel.hasWaitingRoom(atEvent: index) else { return nil }
        if command.isBySeller, command.ticketBits == nil { return AdmissionBasis(kind: .seller) }
        return kernel.turn(ofTicket: command.ticketBits, atEvent: index)
    }

    /// A hold's basis after these seats are added. It stays the same unless the new seats need a
    /// turn in the waiting room. A hold that has skipped the waiting room with a seller's help
    /// always keeps `.seller`. `count` is the number of seats that the hold will have.
    static func admissionBasis(
        of hold: HoldRow, adding seats: [SeatIndex], having count: Int, isBySeller: Bool,
        _ kernel: some CertificateKernel
    ) -> AdmissionBasis? {
        let index = hold.eventIndex
        let former = AdmissionBasis(of: hold)
        guard kernel.events[index].row.record != nil, former?.kind != .seller,
            !kernel.areExemptFromTurn(seats, toHold: hold.number, having: count, ofEvent: index)
        else { return former }
        guard kernel.hasWaitingRoom(atEvent: index) else {
            // Without a waiting room, the seats need no basis. An offer for a wish stays marked.
            return kernel.level.sealsCertificates && former?.kind == .wish ? former : nil
        }
        let turn = kernel.turn(ofUser: hold.user, atEvent: index)
        let isAdmitted = turn.number > 0 && turn.number <= turn.serving
        return isBySeller && !isAdmitted ? AdmissionBasis(kind: .seller) : turn
    }

    // MARK: orders

    /// Copies the facts about a hold that has been paid to its order.
    static func recordOrigin(
        ofHold slot: HoldSlot, event index: EventIndex, _ kernel: inout some CertificateKernel
    ) {
        guard kernel.events[index].row.record != nil, let order = kernel.holds[slot].row.orderIndex
        else {
            return
        }
        let basis = AdmissionBasis(of: kernel.holds[slot].row)
        let received =
            kernel.holdTerms.isEmpty ? 0 : receivedSeats(of: kernel.holds[slot].row, kernel)
        guard basis != nil || received > 0 else { return }
        kernel.updateOrigin(ofOrder: order) { origin in
            origin.admissionBasis = basis
            origin.receivedSeatCount = received > 0 ? received : nil
        }
    }

    /// Copies the facts of the `former` order to its *reissue*, a new order for the same seats with
    /// new ticket codes. Otherwise a reissue would hide how the seats were bought. A turn is copied
    /// only if the buyer is the same.
    static func recordReissue(
        _ index: OrderIndex, of former: OrderIndex, _ kernel: inout some CertificateKernel
    ) {
        let old = kernel.orders[former].row
        guard let limits = kernel.events[old.eventIndex].row.record?.limits else { return }
        let isSameBuyer = kernel.orders[index].row.user.hasSameUTF8(as: old.user)
        kernel.updateOrigin(ofOrder: index) { origin in
            origin.limit = limits[...].highest(for: old)
            if isSameBuyer || old.origin.admissionBasis?.kind == .seller {
                origin.admissionBasis = old.origin.admissionBasis
            }
        }
    }

    /// Shows an order as a seller's, under no limit, so that it doesn't seem to break a rule.
    static func recordExemption(of index: OrderIndex, _ kernel: inout some CertificateKernel) {
        kernel.updateOrigin(ofOrder: index) { origin in
            (origin.admissionBasis, origin.limit) = (AdmissionBasis(kind: .seller), .max)
        }
    }

    /// How many of the hold's seats replace seats that another buyer has handed over.
    ///
    /// For example, the limit is 4 seats per user. Bob buys 4, and Ann hands him 2 more, which
    /// still count towards her limit. If Bob exchanges those 2, he has orders for 6 seats. The
    /// certificate shows 2 of them as received, so that he doesn't seem to have exceeded the limit.
    private static func receivedSeats(of hold: HoldRow, _ kernel: some CertificateKernel) -> UInt32
    {
        guard let former = kernel.formerOrder(ofHold: hold.number),
            let terms = kernel.holdTerms[hold.number]
        else { return 0 }
        let order = kernel.orders[former].row
        let count = UInt32(terms.exchangedSeats.count)
        // The order's `user` bought it, and its `holder` has it now. If the buyer exchanges seats,
        // they count as received only as far as the former order's seats did.
        if order.user.hasSameUTF8(as: hold.user) {
            return min(count, order.origin.receivedSeatCount ?? 0)
        }
        return order.holder.hasSameUTF8(as: hold.user) || terms.isReissue ? count : 0
    }

    /// Called when the number of an order's seats has changed.
    /// - Parameter seats: the number before the change. Nil if the order wasn't booked.
    /// - Returns: what the order must remember, so that the certificates so far stay the same. Nil
    ///   if no certificate was issued since the order last changed.
    static func certifiedSeatsToSave(
        _ seats: UInt32?, ofOrder index: OrderIndex, _ kernel: inout some CertificateKernel
    ) -> CertifiedSeats? {
        let event = kernel.orders[index].row.eventIndex
        let count = UInt32(kernel.events[event].row.record?.certificates.count ?? 0)
        // Mark the latest certificate as outdated, so that the next request issues a new one. A
        // live event doesn't need this, because `decideCertificate` sees its new revision. An
        // archived event's revision no longer changes with its orders.
        if count > 0, kernel.level.outdatesCertificates, kernel.events[event].isArchived,
            !kernel.events[event].row.isForgotten
        {
            updateRecord(ofEvent: event, &kernel) {
                $0?.certificates[Int(count) - 1].sold = Certificate.soldOnceOutdated
            }
        }
        guard count > kernel.orders[index].row.origin.certified.last?.certificateCount ?? 0 else {
            return nil
        }
        return CertifiedSeats(certificateCount: count, seats: seats)
    }

    /// Removes the record before the event's orders are purged, because a certificate must not be
    /// read or issued while some of its orders are gone. A forgotten event is skipped: it can't be
    /// found anyway, and its row must not be written again.
    static func forgetRecord(ofEvent index: EventIndex, _ kernel: inout some CertificateKernel) {
        if !kernel.events[index].row.isForgotten {
            updateRecord(ofEvent: index, &kernel) { $0 = nil }
        }
    }
}
