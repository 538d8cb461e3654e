import Inventory
import Primitives

// Checks of answers. A refusal's claim must be true, and an accepted change must be stored.

extension Outcome {
    var refusal: Refusal? { if case .refused(let refusal) = self { refusal } else { nil } }
}

extension Refusal {
    /// Whether a keyless request may get this answer when it is repeated after a success.
    var mayAnswerARepeat: Bool {
        switch self {
        // A hold is extended once, and one without seats has ended.
        case .limitExceeded(.extensions), .holdReleased: true
        // A revoked key is deleted.
        case .feature(.keys(.notFound)): true
        default: false
        }
    }
}

extension Command {
    /// Whether the command leaves the choice of seats to the inventory.
    var isChoice: Bool {
        if case .shard(_, .hold(let hold)) = unattributed {
            hold.options?.pick != nil
        } else {
            false
        }
    }
}

extension ShardCommand {
    /// The command that a retry of the same request produces.
    func again(_ sale: inout Sale) -> ShardCommand {
        switch self {
        case .hold(var hold):
            hold.hold = HoldID(group: Sale.group, shard: Sale.shard, bits: sale.bits())
            return .hold(hold)
        case .beginPayment(var payment):
            payment.payment = PaymentID(group: Sale.group, shard: Sale.shard, bits: sale.bits())
            payment.order = OrderID(group: Sale.group, shard: Sale.shard, bits: sale.bits())
            return .beginPayment(payment)
        case .bookPaid(var payment):
            payment.payment = PaymentID(group: Sale.group, shard: Sale.shard, bits: sale.bits())
            payment.order = OrderID(group: Sale.group, shard: Sale.shard, bits: sale.bits())
            return .bookPaid(payment)
        default: return self
        }
    }
}

extension Inventory {
    /// Whether the command's values are stored exactly as they were sent.
    func has(_ command: Command, by outcome: Outcome) -> Bool {
        guard outcome.refusal == nil else { return true }
        switch command {
        case .shard(_, .feature(.allotments(let sent))): return hasCode(of: sent)
        case .shard(_, .amendEvent(let sent)):
            guard let name = sent.name else { return true }
            let stored = event(sent.event)?.content.event.name
            return stored.map { Array($0.utf8) == Array(name.utf8) } ?? false
        default: return true
        }
    }
}

extension Inventory {
    /// How many refunds a cancelled event owes, or is about to owe.
    func refundsOwed(byEvent id: EventID) -> Int {
        let known = orders(ofEvent: id, skipping: 0, status: nil, limit: .max)?.orders ?? []
        return known.reduce(0) { sum, known in
            let isPaid = known.order.status == .confirmed && known.order.amount > 0
            return sum + (isPaid ? 1 : 0) + known.refunds.count { $0.status == .due }
        }
    }
}

extension Sale {
    /// The false claim in a refusal, or nil if the refusal is true or can't be checked.
    func lie(in refusal: Refusal, to command: Command) -> String? {
        switch (refusal, command) {
        case (.feature(.waitingRoom(.admissionRequired)), .shard(_, .hold(let hold))):
            if hold.options?.exchange != nil { return "an exchange needs no turn" }
            return hold.options?.allotment != nil ? "a presale needs no turn" : nil
        case (.limitExceeded(.seatsPerUser(let max)), .shard(_, .hold(let hold))):
            let count = hold.options?.pick.map { Int($0.quantity) } ?? hold.seats.count
            let back = hold.options?.exchange?.seats.count ?? 0
            return lie(in: max, of: hold.user, count - back, at: hold.event)
        case (.limitExceeded(.seatsPerUser(let max)), .shard(_, .amendHold(let change))):
            guard let hold = inventory.hold(change.hold, at: now) else { return nil }
            let kept = hold.seats.filter { !change.releaseSeats.contains($0) }
            let added = change.addSeats.count { !kept.contains($0) }
            let count = kept.count + added - hold.seats.count
            return lie(in: max, of: hold.user, count, at: hold.event.content.event.event)
        case (_, _): return nil
        }
    }

    /// The false claim in a refund that says the money came too late for its seats.
    func lie(in refund: RefundRow) -> String? {
        guard refund.reason == RefundReason.seatsTaken.rawValue, refund.createdAt == now,
            let payment = inventory.refund(refund.id)?.payment,
            let details = inventory.payment(payment), let hold = inventory.hold(details.hold),
            let map = inventory.seatMap(hold.event.content.event.event),
            map.event.content.status != .cancelled,
            hold.seats.allSatisfy({ map.states[Int($0.rawValue)] == .available })
        else { return nil }
        if let exchange = hold.terms?.exchange {
            guard let order = inventory.order(exchange.order), order.status == .confirmed,
                exchange.seats.allSatisfy(order.seats.contains)
            else { return nil }
        }
        let back = hold.terms?.exchange?.seats.count ?? 0
        let content = map.event.content.event
        return lie(
            in: content.maxSeatsPerUser ?? .max, of: hold.user, hold.seats.count - back,
            at: content.event)
    }

    /// - Parameter more: the additional seats that the user would have.
    private func lie(in max: UInt32, of user: String, _ more: Int, at event: EventID) -> String? {
        var inventory = inventory
        inventory.indexHoldsByUser(ofEvent: event)
        let held = (inventory.holds(ofUser: user, at: event) ?? []).reduce(0) {
            $0 + $1.seats.count - ($1.terms?.exchange?.seats.count ?? 0)
        }
        let bought = inventory.orders(ofUser: user).reduce(0) { sum, order in
            order.event.content.event.event == event && order.status == .confirmed
                ? sum + order.seats.count : sum
        }
        let count = held + bought + more
        return count > max ? nil : "\(user) would have \(count) of \(max) seats"
    }
}
