import CommandSupport
import HTTPProtocol
import Inventory

/// Restores the orders of one event. It states each order's newest facts, and then compares what
/// the cluster has made of them with the records. So a run that was killed leaves nothing to undo.
struct OrderRepair {
    /// Orders that exchanges connect, which are booked together.
    private typealias Group = [(record: OrderRecord, facts: JSONValue)]

    private let repair: Repair
    private let event: String
    private let records: [OrderRecord]
    private var known: [String: KnownOrder] = [:]
    /// Why an order's facts weren't sent, or were refused.
    private var obstacles: [String: String] = [:]
    /// For a lost order, the order that an earlier run has booked from its charge alone.
    private var standIns: [String: String] = [:]
    /// The orders that this run has changed, or would change.
    private var booked: Set<String> = []

    private var client: OrganizerClient { repair.client }

    init(_ repair: Repair, event: String) {
        (self.repair, self.event) = (repair, event)
        records = repair.shop.orders[event] ?? []
    }

    /// - Returns: also the number of orders that are as they were.
    mutating func run(seller: Seller?) throws -> (findings: [Finding], restoredCount: Int) {
        if repair.options.applies { try recordPayouts() }
        try read(records.map(\.id))
        var waiting = groups(seller: seller)
        if repair.options.applies {
            if !waiting.isEmpty, repair.lock.covers(event) { try releaseOutdatedClaims() }
            // A group may need seats that a later one gives up.
            while case let refused = try book(waiting), refused.count < waiting.count {
                waiting = refused
            }
            // Facts don't change a known order's reference, by which an import knows to book anew.
            for record in records
            where record.newest.isMarkedUnimported && booked.contains(record.id)
                && known[record.id] != nil
            {
                _ = try OrderUnimport.setMark(on: record.id, client)
            }
            let released = records.filter { $0.newest.status == .failed }.map(\.id)
            try read(Array(booked) + released + records.compactMap { $0.state?.exchange?.order })
            try findStandIns(for: waiting.joined().map(\.record))
        } else {
            booked = Set(waiting.joined().map(\.record.id))
            try foreseePayouts()
        }
        let findings = records.compactMap { finding(about: $0) }
        return (findings, records.count { $0.newest.isBooked } - findings.count(where: isOfBooked))
    }

    private func isOfBooked(_ finding: Finding) -> Bool { finding.order?.isBooked == true }

    private mutating func read(_ ids: [String]) throws {
        let found = try client.inParallel(ids) { [try KnownOrder($0, $1)] }
        for (id, order) in zip(ids, found.joined()) { known[id] = order }
    }

    /// The refunds that were paid out, and that the backup has as due, with their sellers' names.
    private func lostPayouts(of record: OrderRecord) throws -> [(refund: Refund, seller: String?)] {
        let disputes = record.newest.payments.flatMap(\.disputes)
        return try (record.refunds + record.leftOutRefunds).compactMap { refund in
            guard refund.status == .succeeded, refund.isExternal || refund.method != nil,
                !disputes.contains(where: { $0.id == refund.reference })
            else { return nil }
            return try repair.owedRefund(refund.id).map { (refund, $0.id("seller")) }
        }
    }

    /// This works whatever else has happened to the refunds' orders and their event.
    private func recordPayouts() throws {
        for (refund, seller) in try records.flatMap(lostPayouts) {
            // Only a payout by hand has no reference.
            let reference = refund.reference?.nonEmpty
            let body: JSONValue = .fields([
                "status": reference.map { _ in .string("succeeded") },
                "reference": reference.map(JSONValue.string),
                "method": refund.method.map(JSONValue.string),
            ])
            let target = path("/payments", refund.id, reference == nil ? "/refunded" : "/payout")
            // After a refusal, the refund stays due, and gets a line.
            _ = try refusal {
                _ = try client.sendWrite(
                    .post, target, body.bytes,
                    headers: seller.map { Seller(name: $0).headers } ?? [])
            }
        }
    }

    /// Keeps a run without `--apply` from asking a person for what `--apply` would record.
    private mutating func foreseePayouts() throws {
        for record in records {
            let stated = record.refunds.filter {
                booked.contains(record.id) && $0.status == .succeeded
                    && known[record.id]?.refunds.contains($0.id) != true
            }
            let refunds = try lostPayouts(of: record).map(\.refund) + stated
            if !refunds.isEmpty, obstacles[record.id] == nil { booked.insert(record.id) }
            for refund in refunds {
                let payment = record.newest.payments.first { $0.id == refund.payment }
                repair.foreseenPayouts[payment?.reference ?? refund.payment, default: 0] &+=
                    refund.amount
            }
        }
    }

    // MARK: booking

    private mutating func groups(seller: Seller?) -> [Group] {
        var replaced: [String: [String]] = [:]
        let due = records.filter { record in
            guard let order = record.state, order.isBooked else { return false }
            let stored = known[record.id].flatMap { $0.order.isBooked ? $0 : nil }
            guard stored.map({ record.isAhead(order, of: $0) }) ?? true else { return false }
            obstacles[record.id] = obstacle(to: record, order, hasSeller: seller != nil)
            return obstacles[record.id] == nil
        }
        for exchange in due.compactMap(\.state?.exchange) {
            replaced[exchange.order, default: []] += exchange.seats
        }
        var groups: [Group] = []
        var slots: [String: Int] = [:]
        for record in due {
            guard let order = record.state else { continue }
            var slot = order.exchange.flatMap { slots[$0.order] } ?? groups.count
            if slot < groups.count, groups[slot].count == BookOrders.ordersMax {
                slot = groups.count
            }
            if slot == groups.count { groups.append([]) }
            slots[record.id] = slot
            let needsSeller = !record.hasConfirmation && known[record.id] == nil
            let facts = record.facts(
                order,
                seller: needsSeller && order.payment?.isExternal == true ? seller : record.seller,
                replaced: replaced[record.id] ?? [],
                hasNames: !repair.shop.erasedUsers.contains(order.user))
            groups[slot].append((record, facts))
        }
        return groups
    }

    private func obstacle(to record: OrderRecord, _ order: OrderState, hasSeller: Bool) -> String? {
        let isPaid = known[record.id]?.order.isBooked == true
        if let former = order.exchange?.order, !isPaid {
            guard let before = records.first(where: { $0.id == former }) else {
                return "it replaces seats of \(former), which is of another event, or whose change "
                    + "the files lack"
            }
            if obstacles[former] != nil || before.lostSuccessor != nil {
                return "it replaces seats of \(former), which isn't restored"
            }
        }
        if isPaid, repair.options.honours {
            return "--honour leaves the changes of the backup's orders to you"
        }
        let lacksSeller = known[record.id] == nil && !record.hasConfirmation && !hasSeller
        return lacksSeller && order.payment?.isExternal == true
            ? "the files lack its order.confirmed. Name your shop's key with --seller" : nil
    }

    /// Ends the holds and checkouts of the backup whose seats were sold afterwards. They had ended
    /// by then, but no change says so. Money that comes for one all the same becomes due back.
    private func releaseOutdatedClaims() throws {
        let sold = records.compactMap(\.state).filter { $0.isBooked && obstacles[$0.id] == nil }
        let (seats, own) = (Set(sold.flatMap(\.seats)), Set(sold.map(\.hold)))
        let released = Set(records.filter { $0.newest.status == .failed }.map(\.id))
        let pending = try client.list(path("/events", event, "/orders"), [("status", "pending")])
        for order in try pending.map(OrderState.init)
        where order.awaitsSeller && (!order.isPayLater || released.contains(order.id))
            && !own.contains(order.hold) && order.seats.contains(where: seats.contains)
        {
            _ = try refusal { try OrderRepairs.release(order, client) }
        }
        var holds: [JSONValue] = []
        _ = try refusal { holds = try client.list(path("/events", event, "/reservations")) }
        for hold in holds.compactMap(OpenHold.init)
        where !own.contains(hold.id) && hold.seats.contains(where: seats.contains) {
            _ = try refusal { _ = try client.sendWrite(.delete, path("/reservations", hold.id)) }
        }
    }

    /// - Returns: the groups that the cluster has refused.
    private mutating func book(_ groups: [Group]) throws -> [Group] {
        var refused: [Group] = []
        for batch in OrganizerClient.batches(of: groups, orders: { $0.map(\.facts) }) {
            let ids = batch.joined().map(\.record.id)
            let failure = try refusal {
                _ = try client.book(batch.joined().map(\.facts), at: event)
            }
            if let failure, batch.count > 1, failure.isAboutAnOrder {
                for half in batch.chunks(of: (batch.count + 1) / 2) { refused += try book(half) }
                continue
            }
            for id in ids { obstacles[id] = failure?.reason }
            if failure == nil { booked.formUnion(ids) } else { refused += batch }
            repair.progress.add(failure == nil ? ids.count : 0) { "booked \($0) orders" }
        }
        return refused
    }

    private mutating func findStandIns(for refused: [OrderRecord]) throws {
        for record in refused where known[record.id] == nil && record.newest.exchange == nil {
            guard let payment = record.newest.payment?.id.nonEmpty else { continue }
            standIns[record.id] = try client.listInAllGroups("/orders/search", [("q", payment)])
                .last?.id("order_id")
        }
    }

    // MARK: comparing

    private func finding(about record: OrderRecord) -> Finding? {
        let (order, stored) = (record.newest, known[record.id])
        let has = stored?.order.status == .confirmed ? stored?.order.seats ?? [] : []
        let lacks = stored?.order.isBooked == true ? [] : (record.state ?? order).seats
        let missing = lacks.filter { !has.contains($0) }
        if !repair.options.applies, booked.contains(record.id) {
            return Finding(.lost, "--apply restores it.", order, seats: missing)
        }
        if let standIn = standIns[record.id] {
            let advice =
                "An earlier run without its webhooks has booked its charge as \(standIn). Send the "
                + "buyer that order's tickets. \(record.summary)."
            return Finding(.notRestored, advice, order)
        }
        if let reason = obstacles[record.id] {
            let advice =
                stored?.order.isBooked == true
                ? "Repeat that by hand, unless it is your mistake."
                : "Remove the cause and run the repair again. Or add --unlock, unblock its seats, "
                    + "and settle it with the buyer."
            let cause = reason.asSentence
            return Finding(
                .notRestored, "Not restored: \(cause) \(record.summary). \(advice)", order,
                seats: missing)
        }
        if let successor = record.lostSuccessor,
            stored.map({ record.isAhead(order, of: $0) }) ?? true
        {
            let place = record.isSuccessorElsewhere ? "of another event" : "which the files lack"
            return Finding(
                .notRestored,
                "Seats of it were exchanged for \(successor), \(place). \(record.summary). Add "
                    + "--unlock, unblock the new seats, and make that exchange again.", order,
                seats: record.isSuccessorElsewhere ? missing : nil)
        }
        if let finding = finding(aboutUnpaid: order, stored?.order) { return finding }
        let money = record.moneyAdvice(stored)
        if let edit = stored.flatMap({ edit(of: record, $0.order) }) {
            return Finding(.notRestored, ([edit] + money).joined(separator: " "), order)
        }
        return money.isEmpty ? nil : Finding(.checkMoney, money.joined(separator: " "), order)
    }

    private func finding(aboutUnpaid order: OrderState, _ stored: OrderState?) -> Finding? {
        guard !order.isBooked, stored?.isBooked != true else { return nil }
        if order.status == .failed {
            guard stored?.isPayLater == true else { return nil }
            let advice = "It was released. Run `holdfast order release \(stored?.id ?? "")`."
            return Finding(.notRestored, advice, order)
        }
        guard stored?.status != .pending || stored?.seats != order.seats else { return nil }
        return Finding(
            .notRestored,
            "These seats were reserved, to be paid later. Add --unlock. Once the event is on sale, "
                + "unblock them and reserve them again.",
            order, seats: order.seats.filter { stored?.seats.contains($0) != true })
    }

    /// The changes of a paid order that facts don't repeat.
    private func edit(of record: OrderRecord, _ stored: OrderState) -> String? {
        let order = record.newest
        guard stored.isBooked, stored.status == order.status else { return nil }
        let isValid = order.status == .confirmed
        if isValid, record.tickets.isEmpty, booked.contains(record.id), record.hasConfirmation {
            return "It is booked, but the files lack its tickets. Send the buyer the new ones."
        }
        if isValid, order.user != stored.user {
            return "It was handed over to this user. Repeat that with `holdfast order give`."
        }
        let isEdited =
            order.holder.details != stored.holder.details || order.metadata != stored.metadata
        let hasNames = !repair.shop.erasedUsers.contains(order.user)
        guard
            hasNames && isEdited || order.reference != stored.reference || order.user != stored.user
        else { return nil }
        return isValid
            ? "Its holder, reference or metadata was changed. Repeat that, unless it was erased."
            : "It is cancelled, but has its former user, holder, reference or metadata."
    }
}

extension CommandError {
    /// Whether the other orders of a refused request may succeed without this one.
    fileprivate var isAboutAnOrder: Bool {
        ![.notFound, .notOnSale, .eventArchived, .forbidden].contains(problem)
    }
}
