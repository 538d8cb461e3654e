package import Inventory
package import Primitives

/// The answer that a client received, in the detail that a history needs.
package enum RecordedAnswer: Sendable {
    /// No answer, or an answer that says the outcome is unknown.
    case unknown
    case outcome(Outcome)
    case paymentUnderWay(OrderView)
    /// A code that implies nothing about holds or seats.
    case other(code: String)
}

/// Translates the inventory's requests and outcomes for the linearizability checker, which shares
/// no types with the inventory.
package struct HistoryRecorder: Sendable {
    let seatName: @Sendable (SeatIndex) -> String

    package init(seatName: @escaping @Sendable (SeatIndex) -> String) { self.seatName = seatName }

    /// Records a client's write.
    /// - Parameter returned: when the answer arrived.
    /// - Returns: nil for commands that histories don't cover.
    package func action(
        _ command: ShardCommand, _ answer: RecordedAnswer, at returned: History.Instant
    ) -> History.Action? {
        switch command {
        case .hold(let hold):
            return .hold(
                History.HoldRequest(
                    event: hold.event.text, user: hold.user, key: hold.key,
                    seats: hold.seats.map(seatName),
                    ttl: hold.ttlSeconds.map { .seconds(Int64($0)) }),
                outcome(answer, returned) { outcome in
                    guard case .hold(let hold, let replay) = outcome else { return nil }
                    return History.HoldAnswer(view: view(hold), isReplayed: replay == .replayed)
                })
        case .beginPayment(let payment):
            return .purchase(
                History.PurchaseRequest(hold: payment.hold.text, key: payment.key),
                purchaseOutcome(answer, returned))
        case .bookPaid(let payment):
            return .purchase(
                History.PurchaseRequest(hold: payment.hold.text, key: payment.key),
                purchaseOutcome(answer, returned))
        case .releaseHold(let hold):
            return .release(
                hold: hold.text,
                outcome(answer, returned) { if case .released = $0 { History.Done() } else { nil } }
            )
        case .amendHold(let amendment):
            let seats = amendment.releaseSeats.map(seatName)
            return .amend(
                History.AmendRequest(
                    hold: amendment.hold.text,
                    extend: amendment.extendSeconds.map { .seconds(Int64($0)) },
                    releases: seats.isEmpty ? nil : seats, key: amendment.key),
                outcome(answer, returned, shownHold))
        case .cancelOrder(let order):
            return .cancel(
                order: order.order.text,
                outcome(answer, returned) { if case .order = $0 { History.Done() } else { nil } })
        case .createEvent, .amendEvent, .setBlocked, .expireDue, .giveOrder, .correctOrder,
            .bookOrders,
            .trackPayment,
            .observePayment, .observeDispute, .settlePayment, .cancelSeats, .observeRefund,
            .archiveEvent, .purgeEvent, .feature, .moveStep, .erasePersonalData:
            return nil
        }
    }

    /// Records a read of a hold.
    package func read(
        _ hold: HoldID, _ consistency: History.Consistency, _ answer: RecordedAnswer,
        at returned: History.Instant
    ) -> History.Action {
        .readHold(hold: hold.text, consistency, outcome(answer, returned, shownHold))
    }

    /// Translates the states of a seat map. Seats that are off sale are left out.
    package func seats(_ states: [(SeatIndex, SeatState)]) -> [History.SeatView] {
        states.compactMap { seat, state in
            // Clients see a seat that is being paid for as held.
            let shown: History.SeatState? =
                switch state {
                case .available: .available
                case .held, .paymentPending: .held
                case .booked: .booked
                case .blocked: nil
                }
            return shown.map { History.SeatView(seat: seatName(seat), state: $0) }
        }
    }

    /// Translates an answer into an operation's outcome.
    /// - Parameter success: extracts the result from a successful outcome, or returns nil.
    package func outcome<Success>(
        _ answer: RecordedAnswer, _ returned: History.Instant, _ success: (Outcome) -> Success?
    ) -> History.Outcome<Success> {
        switch answer {
        case .unknown, .paymentUnderWay: .unknown
        case .other(let code): .refused(.other(code: code), at: returned)
        case .outcome(.refused(let refusal)): .refused(self.refusal(refusal), at: returned)
        case .outcome(let outcome):
            success(outcome).map { .ok($0, at: returned) }
                ?? .refused(.other(code: "\(outcome)"), at: returned)
        }
    }

    private func purchaseOutcome(
        _ answer: RecordedAnswer, _ returned: History.Instant
    ) -> History.Outcome<History.OrderAnswer> {
        if case .paymentUnderWay(let order) = answer {
            return .ok(view(order, .pending), at: returned)
        }
        return outcome(answer, returned) { outcome in
            switch outcome {
            case .order(let order, _): view(order, .confirmed)
            case .payment(let payment, _):
                History.OrderAnswer(order: payment.order.text, status: .pending)
            case .done, .refundsDue, .venue, .event, .blocked, .hold, .released, .refused,
                .orders, .paidOut, .payout, .feature:
                nil
            }
        }
    }

    private func shownHold(_ outcome: Outcome) -> History.HoldView? {
        if case .hold(let hold, _) = outcome { view(hold) } else { nil }
    }

    private func view(_ hold: HoldView) -> History.HoldView {
        let status: History.Status =
            switch hold.status {
            case .held: .held
            case .paymentPending: .paymentPending
            case .booked: .booked
            case .released: .released
            case .expired: .expired
            }
        return History.HoldView(
            hold: hold.id.text, status: status, seats: hold.seats.map(seatName),
            expiresAt: hold.expiresAt, order: hold.order?.text)
    }

    private func view(_ order: OrderView, _ status: History.OrderStatus) -> History.OrderAnswer {
        History.OrderAnswer(
            order: order.id.text, status: status, hold: order.hold.text,
            seats: order.seats.map(seatName))
    }

    private func refusal(_ refusal: Refusal) -> History.Refusal {
        switch refusal {
        case .seatsUnavailable(let conflicts, in: _):
            .seatsUnavailable(
                conflicts.map { conflict in
                    History.SeatView(
                        seat: seatName(conflict.seat),
                        state: conflict.state == .booked ? .booked : .held)
                })
        case .holdExpired: .said(.holdExpired)
        case .holdReleased: .said(.holdReleased)
        case .holdCommitted: .said(.holdCommitted)
        case .paymentPending: .said(.paymentPending)
        case .paymentDeclined: .said(.paymentDeclined)
        case .idempotencyInProgress: .said(.idempotencyInProgress)
        case .idempotencyKeyReused: .said(.idempotencyKeyReused)
        case .limitExceeded(.extensions): .said(.limitExceeded)
        case .notFound(.hold), .notFound(.order): .said(.notFound)
        case .notFound, .eventArchived, .notOnSale, .saleClosed, .eventInvalid, .limitExceeded,
            .ttlOutOfRange, .unknownSeat, .layoutIncomplete, .pricesInvalid, .amountMismatch,
            .factsRefused, .tooFewSeats, .optionRefused, .feature, .fareInvalid, .refundTooHigh,
            .refundDiffers,
            .orderReplaced, .amountChanged, .noProvider, .refundPaid, .seatsRefused:
            .other(code: "\(refusal)")
        }
    }
}

extension HistoryRecorder {
    /// Returns the offers in the feed, which is the inventory's list of changes. An offer is the
    /// hold that a waiting buyer gets without a request of their own, so it is recorded as if its
    /// user had asked for that hold.
    /// - Parameters:
    ///   - position: the last change read so far.
    ///   - span: the times between which a change took effect.
    package func offers(
        in inventory: Inventory, after position: inout FeedPosition?,
        span: (FeedPosition) -> ClosedRange<History.Instant>
    ) -> [History.Operation] {
        var operations: [History.Operation] = []
        while let page = inventory.changes(after: position, limit: 1_000),
            let last = page.changes.last
        {
            position = last.position
            for change in page.changes {
                guard let made = change.offer, let event = change.event else { continue }
                let seats = made.offer.seats.map(seatName)
                let times = span(change.position)
                let request = History.HoldRequest(
                    event: event.content.event.event.text, user: made.user, key: made.wish.text,
                    seats: seats, ttl: made.offer.expiresAt - change.at)
                let view = History.HoldView(
                    hold: made.offer.hold.text, status: .held, seats: seats,
                    expiresAt: made.offer.expiresAt)
                let answer = History.HoldAnswer(view: view, isReplayed: false)
                operations.append(
                    History.Operation(
                        process: 0, call: times.lowerBound,
                        action: .hold(request, .ok(answer, at: times.upperBound))))
            }
        }
        return operations
    }
}
