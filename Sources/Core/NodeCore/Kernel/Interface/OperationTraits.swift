// Classifies each operation, so that the general checks needn't list operations themselves. The
// subject is the thing that an operation names, which decides who may make it. The priority decides
// how early it is rejected under overload. A command's `SpaceNeed` decides whether it is accepted
// when disks or memory are nearly full.

import Inventory

/// What the node must know about an operation before it looks at the details.
struct OperationTraits {
    /// What the operation names. A key of an organization may only name what belongs to it.
    enum Subject {
        case venue(VenueID)
        case layout(hash: UInt128)
        case event(EventID)
        /// A new hold that replaces seats of the order.
        case exchange(OrderID, at: EventID)
        case hold(HoldID)
        /// A hold that is changed or paid for. If it is an exchange, its old order is affected,
        /// too.
        case changingHold(HoldID)
        case order(OrderID)
        case payment(PaymentID)
        case refund(RefundID)
        /// The shop of an organization.
        case shop(of: String)
        indirect case personalData(ErasePersonalData)
        indirect case key(KeyCommand)
        indirect case notice(ProviderNotice.Subject)
        /// No check is needed. The operation creates something that the requester will own, or
        /// lists only what belongs to their organization.
        case own
    }

    let subject: Subject
    let priority: RequestPriority

    fileprivate init(_ subject: Subject, _ priority: RequestPriority) {
        self.subject = subject
        self.priority = priority
    }
}

extension WriteOperation {
    var traits: OperationTraits {
        switch self {
        case .createVenue: .init(.own, .backOffice)
        case .amendVenue(let change): .init(.venue(change.venue), .backOffice)
        case .setDrawing(let drawing): .init(.venue(drawing.venue), .backOffice)
        case .setShop(let shop): .init(.shop(of: shop.organization), .backOffice)
        case .createEvent(let event): .init(.venue(event.venue), .backOffice)
        // `payment` is the highest priority. It must be possible to stop a sale even under
        // overload.
        case .amendEvent(let change, _): .init(.event(change.event), .payment)
        case .setBlocked(let event, _, _, _, _, _): .init(.event(event), .backOffice)
        case .feature(let command):
            .init(.event(command.traits.event), command.traits.isUrgent ? .payment : .backOffice)
        case .hold(let hold):
            .init(
                hold.options?.exchange.map { .exchange($0.order, at: hold.event) }
                    ?? .event(hold.event), .sale)
        case .amendHold(let change): .init(.changingHold(change.hold), .sale)
        case .releaseHold(let hold): .init(.hold(hold), .payment)
        case .purchase(let payment): .init(.changingHold(payment.hold), .payment)
        case .cancelOrder(let order, _, _, _): .init(.order(order), .backOffice)
        case .giveOrder(let change): .init(.order(change.order), .backOffice)
        case .correctOrder(let change): .init(.order(change.order), .backOffice)
        case .bookOrders(let orders): .init(.event(orders.command.event), .backOffice)
        case .erasePersonalData(let erasure): .init(.personalData(erasure), .backOffice)
        case .settlePayment(let report): .init(.payment(report.payment), .payment)
        case .payOutRefund(let refund, _, _, _): .init(.refund(refund), .payment)
        case .reportPayout(let report): .init(.refund(report.refund), .payment)
        case .reportDispute(let report): .init(.payment(report.payment), .payment)
        case .webhook(let notice): .init(.notice(notice.subject), .payment)
        case .keys(.issue(let key)): .init(.key(.issue(key)), .backOffice)
        // A stolen API key may be the cause of the overload, so revoking it has the highest
        // priority.
        case .keys(.revoke(let key)): .init(.key(.revoke(key)), .payment)
        // `remembered` has one request in two forms, which differ only in their idempotency keys.
        case .remembered(let operation, _), .by(_, let operation): operation.traits
        }
    }
}

extension ReadOperation {
    var traits: OperationTraits {
        switch self {
        case .venue(let venue), .feature(.drawing(let venue)): .init(.venue(venue), .sale)
        case .layout(let hash): .init(.layout(hash: hash), .sale)
        case .event(let event), .seatMap(let event, _), .followedSeats(let event),
            .userHolds(_, let event), .feature(.waitingRoom(.ticket(_, let event))),
            .feature(.wishes(let event, .list)), .feature(.wishes(let event, .wish)),
            .feature(.waitingRoom(.queue(let event))), .feature(.shop(let event?)):
            .init(.event(event), .sale)
        case .feature(.door(let event, _)), .feature(.wishes(let event, .lines)),
            .feature(.wishes(let event, .hall)), .feature(.wishes(let event, .openWishes)),
            .liveHolds(let event, _, _),
            .feature(.allotments(let event)), .feature(.seatHistory(_, let event)),
            .feature(.eventLog(let event, _, _)), .feature(.certificate(_, let event, _)),
            .feature(.waitingRoom(.drawEntries(let event, _))), .feature(.totals(let event, _)):
            .init(.event(event), .backOffice)
        case .eventOrders(let query): .init(.event(query.event), .backOffice)
        case .hold(let hold): .init(.hold(hold), .sale)
        case .order(let order): .init(.order(order), .sale)
        case .events, .feature(.keys(.catchUp)), .feature(.shop(nil)): .init(.own, .sale)
        case .orders, .changes, .feature(.venues), .feature(.keys(.list)), .feature(.ledger),
            .feature(.openRefunds), .feature(.lookup), .feature(.suggestion):
            .init(.own, .backOffice)
        case .by(_, let operation): operation.traits
        }
    }
}

/// How much free space a client's command requires on the disks and in memory. As they fill up, the
/// cases are refused in this order (`NodeCore.shortage`).
enum SpaceNeed {
    /// The command begins something, such as a hold, so it requires ample space.
    case ample
    /// The command changes something, such as an order's holder. It takes little space, but could
    /// be repeated until the memory is full.
    case little
    /// The command completes something, as a payment does, and may take more memory than was
    /// reserved for that. It is accepted until memory reaches its limit.
    case belowLimit
    /// The command ends something, as a release does, and its memory is reserved. Only a full disk
    /// stops it.
    case reserved
}

extension Command {
    /// This many attempts to pay for one hold are accepted even when memory is exhausted.
    private static let earlyAttemptsMax = 2

    /// How much space the command needs. This belongs to the command rather than the operation,
    /// because an operation's commands depend on the state. For example, a webhook either ends a
    /// payment or is kept as a new row.
    func spaceNeed(in inventory: borrowing Inventory) -> SpaceNeed {
        switch self {
        case .system(.importVenuePart), .system(.publishVenue), .system(.feature(.drawingPart)),
            .system(.feature(.keys(.issue))), .shard(_, .createEvent), .shard(_, .hold),
            .shard(_, .bookOrders):
            return .ample
        case .system(.amendVenue), .system(.feature(.setShop)), .system(.keepWebhook),
            .shard(_, .setBlocked),
            .shard(_, .giveOrder), .shard(_, .correctOrder), .shard(_, .amendHold):
            return .little
        case .shard(_, .cancelOrder), .shard(_, .cancelSeats): return .belowLimit
        case .shard(_, .beginPayment(let payment)):
            // A buyer who has a hold should be able to pay for it. But endless attempts, or large
            // metadata, could fill the memory.
            let isEarlyAttempt =
                inventory.paymentCount(ofHold: payment.hold) < Self.earlyAttemptsMax
            return isEarlyAttempt && payment.annotations?.metadata == nil ? .belowLimit : .little
        case .shard(_, .bookPaid(let payment)):
            return payment.annotations?.metadata == nil ? .belowLimit : .little
        case .shard(_, .amendEvent(let change)):
            // Stopping a sale must always be possible.
            if let status = change.status, status != .onSale { return .reserved }
            // So must changing the time at which the event is to be cancelled, for example to call
            // that off.
            guard let time = change.cancelAt else { return .little }
            return time == inventory.event(change.event)?.content.cancelAt ? .little : .reserved
        case .shard(_, .feature(let command)):
            // Only commands that crowds send, such as joining a waiting room, name a user.
            if command.traits.user != nil { return .ample }
            return command.traits.isUrgent ? .reserved : .little
        case .system(.expireDue), .system(.feature(.keys(.revoke))), .shard(_, .releaseHold),
            .shard(_, .trackPayment), .shard(_, .observePayment), .shard(_, .observeDispute),
            .shard(_, .settlePayment), .shard(_, .observeRefund), .shard(_, .expireDue),
            .shard(_, .archiveEvent), .shard(_, .purgeEvent), .shard(_, .moveStep),
            .shard(_, .erasePersonalData):
            return .reserved
        case .attributed: return unattributed.spaceNeed(in: inventory)
        }
    }
}

/// Which requests come first under overload. If a payment can't continue, the sale loses the seats
/// that are being paid for. Organizers, on the other hand, can wait until a rush is over.
package enum RequestPriority: Sendable {
    /// Requests from organizers, accountants and shops' databases. Also places in a waiting room,
    /// because nobody should lose a seat for them.
    case backOffice
    /// New holds, and what buyers look at.
    case sale
    /// Everything that ends a hold: its payment, its release, or news from the provider. Also
    /// requests that can end an overload, such as pausing the sale.
    case payment

    /// The queue depth from which requests of this priority are rejected. With a `limit` of 1,000,
    /// that is 750 for the back office, 1,000 for the sale and 1,250 for payments.
    package func share(of limit: Int) -> Int {
        switch self {
        case .backOffice: limit - limit / 4
        case .sale: limit
        case .payment: limit + limit / 4
        }
    }
}

extension Operation {
    /// How early the request is rejected under overload.
    package var priority: RequestPriority {
        switch self {
        case .write(let operation): operation.traits.priority
        case .read(let operation, _): operation.traits.priority
        case .administer: .payment
        }
    }
}
