package import Primitives

/// What `GET /health` and the metrics need to know about the sale: who is selling, how much money
/// there is, and which payments and refunds still wait for the payment provider or for a person. A
/// `Census` adds it up. An *owner* is the API key that has created an event (`Owner.text`).
package struct InventoryTotals: Equatable, Sendable {
    /// A sold event that was moved into the past before it took place, and isn't ended, cancelled
    /// or archived. Its date is probably mistyped.
    package struct EventInPast: Equatable, Sendable {
        package var id: EventID
        package var name, owner: String
        package var since: WallTime
        package init(id: EventID, name: String, owner: String, since: WallTime) {
            (self.id, self.name, self.owner, self.since) = (id, name, owner, since)
        }
    }

    /// The start of an event, as its organizer meant it.
    package struct MeantStart: Equatable, Sendable {
        package var venue: VenueID
        package var owner: String
        package var time: WallTime
        package var utcOffsetSeconds: Int64
        package init(venue: VenueID, owner: String, time: WallTime, utcOffsetSeconds: Int64) {
            (self.venue, self.owner) = (venue, owner)
            (self.time, self.utcOffsetSeconds) = (time, utcOffsetSeconds)
        }
    }

    /// The money of all events together, ignoring currencies.
    package var money = EventMoney()
    /// Must be zero.
    package var unbalancedEvents = 0
    package var ownersOfLiveEvents: Set<String> = []
    package var eventsInPast: [EventInPast] = []
    /// Those of events that are yet to come, and can still be changed.
    package var meantStarts: [MeantStart] = []
    package var features = FeatureCounts()

    /// The open payments and due refunds that wait for a provider.
    package var paymentsAtProvider = 0
    package var refundsAtProvider = 0
    /// Payments that their seller has left open for a long time.
    package var overduePayments = 0
    /// The due refunds of money that a seller took, and those that have bounced.
    package var refundsByHand = 0
    /// A seller's refunds that have waited for their payout for a day. Cash is left out, because it
    /// waits for its buyer to come, and so is a refund that waits for a dispute.
    package var overduePayouts = 0
    /// The owners with refunds that the provider or a bank has sent back.
    package var ownersOfBouncedRefunds: Set<String> = []
    /// The owners with refunds that the provider refuses, or lacks the money for. Refunds that wait
    /// for the result of a dispute are left out.
    package var ownersOfBlockedRefunds: Set<String> = []
    /// The owners with refunds that the provider has refused because of a dispute that it hasn't
    /// reported.
    package var ownersOfUnexplainedRefunds: Set<String> = []

    package init() {}

    mutating func count(event index: EventIndex, of shard: EventShard) {
        guard shard.events.contains(index) else { return }
        money += shard.events[index].money
        if !shard.isBalanced(event: index) { unbalancedEvents += 1 }
        guard !shard.events[index].isArchived else { return }
        ownersOfLiveEvents.insert(shard.events[index].row.content.owner)
        shard.count(event: index, in: &features)
        let event = shard.events[index].row.content
        if let offset = event.utcOffsetSeconds, shard.clock < event.startsAt,
            shard.events[index].row.terms?.status.isFinal != true
        {
            meantStarts.append(
                MeantStart(
                    venue: event.venue, owner: event.owner, time: event.startsAt,
                    utcOffsetSeconds: offset))
        }
        guard let since = shard.timeOfMoveIntoPast(ofEvent: index) else { return }
        eventsInPast.append(
            EventInPast(id: event.event, name: event.name, owner: event.owner, since: since))
    }

    mutating func count(openPayment index: PaymentIndex, of shard: EventShard) {
        // These two names aren't providers. They mean that a seller or the shop takes the money.
        let provider = shard.payments[index].row.provider
        if provider != PaymentRow.external, provider != PaymentRow.own { paymentsAtProvider += 1 }
        if shard.payments[index].row.deadlineRule == .reported { overduePayments += 1 }
    }

    mutating func count(
        dueRefund index: RefundIndex, of shard: EventShard, at now: WallTime,
        _ isBlocked: (RefundID) -> Bool
    ) {
        let refund = shard.refunds[index].row
        let payment = shard.payments[refund.paymentIndex].row
        guard payment.provider != PaymentRow.external else {
            refundsByHand += 1
            let isOld = max(now, shard.clock) - refund.createdAt >= .seconds(86_400)
            if isOld, !payment.isCash, !payment.isDisputed { overduePayouts += 1 }
            return
        }
        let owner = shard.owner(ofOrder: payment.orderIndex) ?? ""
        if refund.failedAt == nil { refundsAtProvider += 1 }
        if isBlocked(refund.id), shard.openRefund(index)?.wait ?? .dispute != .dispute {
            ownersOfBlockedRefunds.insert(owner)
        }
        if refund.wait == .dispute, payment.disputes.isEmpty {
            ownersOfUnexplainedRefunds.insert(owner)
        } else if refund.failedAt != nil || !payment.disputes.isEmpty,
            [.payout, .review].contains(shard.openRefund(index)?.wait)
        {
            refundsByHand += 1
            ownersOfBouncedRefunds.insert(owner)
        }
    }
}
