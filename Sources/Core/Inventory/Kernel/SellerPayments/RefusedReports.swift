// Makes "return the money" final.
//
// A seller who is refused returns the money. If the same report arrived again and found the seats
// free, the buyer would have both the tickets and the money. So the payment remembers each refusal.
//
// For example, the report of "charge 1" is refused because a rival holds the seat. Then the rival
// releases it. "charge 1" is still refused, and so is a report without a reference, which may be
// about the same money. "charge 2" is new money, and books the seat.

import Primitives

/// A seller's report that they have the money, which was refused because the seats couldn't be
/// booked.
package struct RefusedReport: Hashable, Sendable {
    /// Raw values are those in the database column.
    package enum Cause: String, CaseIterable, Sendable {
        case seatsUnavailable = "seats_unavailable"
        /// The buyer would have had more seats than the event allows.
        case seatLimit = "seat_limit"
        case showOver = "show_over"
        case holdCommitted = "hold_committed"
        case holdReleased = "hold_released"
        case eventArchived = "event_archived"
    }

    package var reference: String
    package var cause: Cause
    package init(reference: String, cause: Cause) {
        self.reference = reference
        self.cause = cause
    }

    /// The limit for one payment. A payment that has reached it refuses all further reports.
    static let countMax = 16
}

extension RefusedReport: FieldValue {
    package static var blank: Self { RefusedReport(reference: "", cause: .seatsUnavailable) }
    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("reference", &reference)
        try visitor.field("cause", &cause)
    }
}

extension RefusedReport.Cause: FieldValue { package static var blank: Self { .seatsUnavailable } }

extension PaymentRow {
    /// The earlier refusal that a report with this reference repeats. Nil if the report is new.
    func refusedReport(repeatedBy reference: String) -> RefusedReport? {
        // A planted bug, which only the simulator can switch on.
        if Mutant.refusedReportBooked.isPlanted { return nil }
        if let same = refusedReports.first(where: { $0.reference.hasSameUTF8(as: reference) }) {
            return same
        }
        // Once the money is booked, a report without a reference may be about that money.
        guard status != .succeeded else { return nil }
        return reference.isEmpty || refusedReports.count == RefusedReport.countMax
            ? refusedReports.last : nil
    }
}

extension EventShard {
    /// Refuses a report for the same cause as before. A report without a reference is also
    /// recorded, so that it stays refused if another one books the seats.
    func decideRepetition(
        of earlier: RefusedReport, by command: SettlePayment, _ index: PaymentIndex,
        at now: WallTime
    ) -> Decision<SettlementPlan> {
        let order = orderIndex(ofPayment: index)
        let refusal: Refusal
        switch earlier.cause {
        case .seatLimit, .showOver: refusal = .seatsRefused(earlier.cause)
        case .holdCommitted: refusal = .holdCommitted(orders[order].row.id)
        case .holdReleased: refusal = .holdReleased
        case .eventArchived: refusal = .eventArchived
        case .seatsUnavailable:
            // Names the seats that are taken now. If they are all free again, the refusal names
            // none.
            let present = self.refusal(toCollect: index) ?? self.refusal(toBook: order, at: now)
            refusal =
                if case .seatsUnavailable = present { present } else {
                    .seatsRefused(.seatsUnavailable)
                }
        }
        let isRecorded =
            earlier.reference.hasSameUTF8(as: command.reference)
            || payments[index].row.refusedReports.count == RefusedReport.countMax
        return isRecorded ? .refuse(refusal) : .perform(.refuse(index, refusal, earlier.cause))
    }

    /// Refuses a new report, and records that.
    func decideRefusal(_ refusal: Refusal, of index: PaymentIndex) -> Decision<SettlementPlan> {
        guard level.hasFinalReports else { return .refuse(refusal) }
        let cause: RefusedReport.Cause
        if case .seatsUnavailable = refusal {
            cause = .seatsUnavailable
        } else if case .seatsRefused(let reason) = refusal {
            cause = reason
        } else if case .holdCommitted = refusal {
            cause = .holdCommitted
        } else if case .holdReleased = refusal {
            cause = .holdReleased
        } else {
            // The remaining refusal is that the event is archived. That can't change, so it only
            // needs a record since the same money can be reported with `refundsIfUnused`.
            let event = orders[orderIndex(ofPayment: index)].row.eventIndex
            guard level.relaysProviders, isKnown(event: event) else { return .refuse(refusal) }
            cause = .eventArchived
        }
        return .perform(.refuse(index, refusal, cause))
    }

    /// Refuses the money for a pay-later order that another till has collected. Two tills may use
    /// the same reference, and a record of that one would refuse the first till's retry, too.
    func decideRefusal(ofSecondCashier report: SettlePayment, _ index: PaymentIndex)
        -> Decision<SettlementPlan>
    {
        let payment = payments[index].row
        let order = orders[orderIndex(ofPayment: index)].row
        let refusal = Refusal.holdCommitted(order.id)
        let needsRecord =
            level.relaysProviders && isKnown(event: order.eventIndex)
            && !report.reference.hasSameUTF8(as: payment.reference)
            && payment.refusedReports.count < RefusedReport.countMax
        return needsRecord ? decideRefusal(refusal, of: index) : .refuse(refusal)
    }
}
