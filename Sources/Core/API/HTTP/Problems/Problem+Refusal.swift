import HTTPProtocol
import Inventory
import NodeCore
import Primitives

// Turns a `Refusal`, with which the inventory's rules reject a command, into a `Problem`: the HTTP
// error with its code and its message for the client.

extension Incoming {
    /// The problem for an order whose seats have moved to `successor` by a reissue or an exchange.
    /// Routes that rejected such an order before `order_replaced` existed keep their old codes.
    private func replaced(by successor: OrderID) -> Problem {
        var problem =
            switch endpoint {
            case .cancelOrder: Problem(.orderReplaced, "Nothing was cancelled.")
            case .refundOrder: Problem.unprocessable("amount", "is more than this order has left")
            case .hold: self.problem(.optionRefused(.orderNotExchangeable))
            default: Problem(.holdReleased, "The order has no tickets.")
            }
        // Anyone who knows an order's id can read its tickets, so only sellers learn the new id.
        guard isBySeller else { return problem }
        problem.detail += " The seats were reissued or exchanged. Use order \(successor.text)."
        problem.members = [JSONValue.Member("moved_to", .string(successor.text))]
        return problem
    }

    /// A suggestion has the fields of a pick as its parameters.
    private func problem(_ reason: HoldOptionError) -> Problem? {
        guard endpoint == .suggestSeats else { return reason.problem }
        if case .unknownSection = reason {
            return .unprocessable("sections", "names a section that one of the dates lacks")
        }
        if case .unknownCategory = reason {
            return .unprocessable("category", "is not a category of every date")
        }
        return reason.problem
    }

    /// The problem for a refusal by the rules.
    func problem(_ refusal: Refusal) -> Problem {
        switch refusal {
        case .notFound(.queue), .notFound(.ticket), .notFound(.draw): routeGroupProblem(refusal)
        case .notFound(let missing): Problem(missing)
        case .seatsUnavailable(let conflicts, let layout): unavailable(conflicts, layout)
        case .seatsRefused(let cause): refusedSeats(cause)
        case .idempotencyKeyReused:
            Problem(
                .idempotencyKeyReused,
                "This idempotency key was already used for a different request.")
        case .idempotencyInProgress: inProgress("payment request for this hold")
        // A large venue is stored in parts. Two requests with the same idempotency key have mixed
        // their parts, so neither has created the venue, and the client should try again.
        case .layoutIncomplete: inProgress("import with this key")
        case .paymentPending:
            Problem(.paymentPending, "A payment for this hold is in progress.")
        case .holdCommitted(let order):
            Problem(.holdCommitted, "The hold was already booked as order \(order.text).")
        case .orderReplaced(let successor): replaced(by: successor)
        case .factsRefused(let position, let reason): reason.problem(at: position)
        case .holdExpired: Problem(.holdExpired, "The hold has expired.")
        case .holdReleased where endpoint == .reissueOrder:
            Problem(.holdReleased, "The order has no tickets. It is unpaid or cancelled.")
        case .holdReleased: Problem(.holdReleased, "The hold was released.")
        case .eventArchived:
            Problem(.eventArchived, "The event is archived, so you can't change it or sell seats.")
        case .notOnSale(let opensAt): Problem(.notOnSale, "Sales open at \(opensAt.text).")
        case .saleClosed(.paused): Problem(.notOnSale, "The sale is paused.")
        case .saleClosed(.cancelled): Problem(.notOnSale, "The event is cancelled.")
        case .saleClosed: Problem(.notOnSale, "The sale is over.")
        case .limitExceeded(let limit): exceeded(limit)
        case .ttlOutOfRange(let bounds):
            Problem(
                .ttlOutOfRange, field: ttlField,
                "must be from \(bounds.minSeconds) to \(bounds.maxSeconds)")
        case .paymentDeclined(let payment): payment.cause.problem
        case .unknownSeat: unknownSeats([])
        case .pricesInvalid(let reason): reason.problem(in: "prices")
        case .amountMismatch(let amount, let currency):
            Problem(.amountMismatch, "The hold costs \(amount) \(currency) (in minor units).")
        case .noProvider: .noProvider
        case .refundPaid: .refundPaid
        case .amountChanged(let amount, let currency):
            .amountChanged(to: amount, currency, at: endpoint)
        case .eventInvalid(let reason): reason.problem
        case .tooFewSeats(let available): tooFewSeats(available)
        case .optionRefused(let reason): problem(reason) ?? routeGroupProblem(refusal)
        case .fareInvalid(let reason): reason.problem
        case .refundTooHigh(let max) where endpoint == .refundOrder:
            .unprocessable("amount", "must be at most \(max), which was paid and not refunded")
        case .refundDiffers(let refunded):
            .unprocessable(
                "refund",
                "must be \(refunded), because the seats are already cancelled with that refund; "
                    + "to give more back, use POST /orders/{id}/refunds")
        case .refundTooHigh(let max):
            .unprocessable("refund", "must be at most \(max), which was paid for these seats")
        case .feature(.wishes(.exists(let wish))) where isStranger(toWish: wish): .madeWithKey
        case .feature(.wishes(.exists(let wish))):
            Problem(existing: wish, hidesKeyless: provenance == .keyed)
        case .feature(.paymentDisputed): .paymentDisputed
        case .feature(.soldByAnother):
            Problem(
                .forbidden,
                "This key didn't make the sale, so this call requires an organizer's key.")
        case .feature: routeGroupProblem(refusal)
        }
    }

    private func tooFewSeats(_ available: Int) -> Problem {
        Problem(
            .seatsUnavailable,
            available == 0
                ? "No matching seats are available."
                : "Too few matching seats are available, or they aren't next to each other.",
            available: available)
    }

    private func inProgress(_ subject: String) -> Problem {
        Problem(.idempotencyInProgress, "Another \(subject) is in progress.")
            .with(.retryAfter(seconds: 1))
    }

    /// The problem for a refusal that only one `RouteGroup` knows.
    private func routeGroupProblem(_ refusal: Refusal) -> Problem {
        for group in RouteGroup.all {
            if let problem = group.problem(refusal, endpoint) { return problem }
        }
        invariantFailure("\(endpoint) was refused for a reason that has no message")
    }

    /// The problem for seat ids that the event, or the hold or order, doesn't have.
    /// - Parameter positions: where the request's list names unknown seats. Empty if not known.
    func unknownSeats(_ positions: [Int], _ list: SeatList = .main) -> Problem {
        if case .path = list {
            return Problem(.notFound, "This event has no seat with this id.")
        }
        var problem = Problem(
            .unknownSeat, "Some of the requested seats don't exist here. See errors.")
        if case .key(let field) = list {
            problem.errors = [
                Problem.FieldError(field: field, message: "is not a seat of this event")
            ]
            return problem
        }
        let seatsField =
            switch list {
            case .main: endpoint == .amendHold ? "release_seat_ids" : "seat_ids"
            case .added: "add_seat_ids"
            case .exchanged, .path, .key: "exchange.seat_ids"
            }
        problem.errors = positions.map {
            Problem.FieldError(
                field: "\(seatsField)[\($0)]", message: "is not a seat of this event")
        }
        if positions.isEmpty {
            let owner = endpoint == .cancelOrder ? "order" : "hold"
            problem.errors = [
                Problem.FieldError(field: seatsField, message: "must be seats of this \(owner)")
            ]
        }
        return problem
    }

    /// The problem for an exceeded limit. All limits share one code, and clients take it to mean
    /// too many seats. So the other limits on a hold name a field in `errors`.
    private func exceeded(_ limit: Limit) -> Problem {
        var problem = Problem(.limitExceeded, limit.message)
        let error: (field: String, message: String)? =
            switch (limit, endpoint) {
            case (.amendments, .amendHold): ("Idempotency-Key", "exceeds the limit of changes")
            case (.extensions, .amendHold): ("extend_seconds", "was already used for this hold")
            case (.payments, .purchase): ("idempotency_key", "exceeds the limit of payments")
            case (_, _): nil
            }
        if let error {
            problem.errors = [Problem.FieldError(field: error.field, message: error.message)]
        }
        return problem
    }

    private func unavailable(_ conflicts: [SeatConflict], _ layout: Layout) -> Problem {
        var problem = Problem(.seatsUnavailable, "Some of these seats are not available.")
        problem.conflicts = conflicts.map {
            Problem.Conflict(seat: SeatName(seat: $0.seat, layout: layout), state: $0.state)
        }
        return problem
    }

    /// The problem for a seller who reports a late payment whose seats can't be booked.
    private func refusedSeats(_ cause: RefusedReport.Cause) -> Problem {
        let text =
            switch cause {
            case .seatLimit: "With these seats, the buyer would have more than max_seats_per_user."
            case .showOver: "The payment's lock had ended, and the show was over."
            case .seatsUnavailable, .holdCommitted, .holdReleased, .eventArchived:
                "The seats weren't available when this payment was first reported."
            }
        var problem = Problem(.seatsUnavailable, "\(text) Return the money.")
        // Shops read this member of every `seats_unavailable`.
        problem.members = [JSONValue.Member("conflicts", .array([]))]
        return problem
    }

    private var ttlField: String {
        endpoint == .amendHold
            ? "extend_seconds" : endpoint == .createEvent ? "hold_ttl_seconds" : "ttl_seconds"
    }
}

extension DeclineCause {
    fileprivate var problem: Problem {
        guard self != .requestRefused else {
            return Problem(
                .paymentRefused,
                "The payment provider rejected the request without trying the card. See the "
                    + "payment program's log, and use a new idempotency key to retry.")
        }
        var problem = Problem(
            .paymentDeclined, "The payment was declined. To retry, use a new idempotency key.")
        problem.reason = rawValue
        return problem
    }
}

extension HoldOptionError {
    fileprivate var problem: Problem? {
        switch self {
        case .unknownSection(let position):
            .unprocessable("pick.sections[\(position)]", "is not a section of this event")
        case .unknownCategory: .unprocessable("pick.category", "is not a category of this event")
        case .otherHall:
            .unprocessable("event_ids", "must be dates of one venue, or of its extensions")
        case .holdNotReplaceable:
            .unprocessable(
                "replaces", "must be a hold of this event without an order, exchange or wish")
        case .seatsNotInHold:
            .unprocessable("seat_ids", "must be the seats of the replaced hold, or be left out")
        case .exchangeReserved:
            .unprocessable("paying.reservation", "can't be used for an exchange")
        case .orderNotExchangeable:
            .unprocessable(
                "exchange.order_id",
                "is not a confirmed order, or its event is cancelled or archived")
        case .otherCurrency:
            .unprocessable("exchange.order_id", "was paid in another currency")
        case .seatsPledged:
            Problem(
                .paymentPending,
                "An exchange of this order's seats is being paid for. Wait for it, or release its "
                    + "hold.")
        case .paidAtOtherEvent:
            .unprocessable(
                "paid",
                "can't be used for money that was paid for another event; name a payment_id of "
                    + "this event, or report the refund's payout afterwards")
        case .paidAlready: .unprocessable("paid.reference", "is recorded already")
        case .ticketsWouldStay:
            .unprocessable(
                "user_id",
                "would leave the former user a working link and tickets; use POST "
                    + "/orders/{id}/reissue, or add \"keep_tickets\": true")
        case .seatsNotInOrder:
            .unprocessable("exchange.seat_ids", "must be seats of the order, without repetition")
        case .seatsOfAnother:
            Problem(
                .forbidden, field: "exchange.order_id",
                "belongs to another user; exchanging its seats requires a key with role organizer")
        case .unknownAllotment, .wrongCode, .allotmentClosed, .allotmentWithoutTime,
            .tooManyAllotments, .allotmentForSellers:
            nil
        }
    }
}

extension EventChangeError {
    fileprivate var problem: Problem {
        switch self {
        case .changedSince:
            Problem(
                .revisionMismatch,
                "The event has changed since you read it. Read it again, then retry.")
        case .otherHistory:
            Problem(
                .revisionMismatch,
                "If-Match predates a restore or an update of the cluster. Read the event again."
            )
        case .final(.cancelled): Problem(.notOnSale, "The event is permanently cancelled.")
        case .final:
            Problem(.notOnSale, "The sale has ended permanently. It can only be cancelled.")
        case .saleWithoutTime: .unprocessable("off_sale_at", "must be after on_sale_at")
        case .saleAfterStart:
            .unprocessable("starts_at", "must not be before on_sale_at, unless ends_at is later")
        case .offSaleAfterStart:
            .unprocessable(
                "starts_at", "must not be before off_sale_at until all nodes are upgraded")
        case .saleEndMissing:
            .unprocessable(
                "off_sale_at",
                "is required if starts_at moves; send the sale's new end, its present one, or null")
        case .endBeforeStart: .unprocessable("ends_at", "must be after starts_at")
        case .startAfterEnd:
            .unprocessable("starts_at", "must be before ends_at; to move the event, send both")
        case .pricesOfType(let index, let reason):
            reason.problem(in: "ticket_types[\(index)].prices")
        case .defaultTypeForSellers:
            .unprocessable("ticket_types[0].sellers_only", "can't be set for the default type")
        case .cancellationScheduled:
            Problem(
                .notOnSale,
                "The event is about to be cancelled. To take that back, set cancel_at to null.")
        case .cancellationInThePast: .cancellationInThePast
        case .unknownVenue:
            .unprocessable(
                "venue_id", "must be in the event's group, and made with a key of its organization")
        case .otherSeats:
            .unprocessable(
                "venue_id",
                "must begin with the present venue's sections, unchanged; only a last standing "
                    + "section may be longer")
        case .sectionIDTaken(let id):
            .unprocessable("venue_id", "has a new section \(id), which already names a row or seat")
        case .tooManyVenues:
            .unprocessable("venue_id", "can be changed at most \(FormerVenue.countMax) times")
        case .drawPending:
            Problem(.notOnSale, "Seats can't be added until the event's ballot has been drawn.")
        case .category(let reason): reason.problem
        }
    }
}

extension Limit {
    fileprivate var message: String {
        switch self {
        case .seatsPerUser(let max): "A user can have at most \(max) seats for this event."
        case .seatsPerHold(let max):
            "A hold must have 1 to \(max) seats, without duplicates, however they are spelled."
        case .extensions: "A hold can be extended only once."
        case .amendments: "This hold has been changed too many times."
        case .payments(let max): "This hold has had \(max) payment attempts. Create a new hold."
        case .queuePlaces(let max): "The waiting room is full; its limit is \(max) places."
        case .unpublishedVenues(let max): "At most \(max) venue imports can be in progress."
        case .refunds(let max): "An order can have at most \(max) refunds without a cancellation."
        case .disputes(let max): "A payment can have at most \(max) disputes."
        }
    }
}

extension PriceError {
    func problem(in field: String) -> Problem {
        switch self {
        case .missing(let section):
            .unprocessable(field, "has no price for section \(section)")
        case .unknownSection(let section):
            .unprocessable(
                "\(field).\(section)",
                "is not a section, row or seat of the venue, or a run such as STALLS-C-5..12")
        case .missingSeat(let seat): .unprocessable(field, "has no price for seat \(seat)")
        case .standingPlace(let key):
            .unprocessable("\(field).\(key)", "names standing places; price their whole section")
        case .backwardRun(let key):
            .unprocessable("\(field).\(key)", "goes against the row's order; swap its two labels")
        case .overlappingRun(let key, let other):
            .unprocessable("\(field).\(key)", "shares a seat with the run \(other)")
        case .tooMany:
            .unprocessable(field, "and ticket_types have too many keys; join seats into runs")
        case .repeated(let section):
            .invalid("\(field).\(section)", "is given twice")
        case .outOfRange(let section):
            .unprocessable("\(field).\(section)", "must be from 0 to \(SectionPrice.amountMax)")
        }
    }
}
