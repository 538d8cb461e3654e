import CommandSupport
import HTTPProtocol
import Primitives
import SystemIO

/// `holdfast order unimport`: takes back orders that were imported by mistake.
///
/// The ledger's rows never change, so a payment is reversed by a payout with the method `import`.
/// An order is first marked, then cancelled, and then paid out. The mark lets a later run finish
/// the order, and tells `ImportPlan` that its number is free again.
enum OrderUnimport {
    /// The `reference` of such an order, and of its payout.
    static let mark = "unimported"

    static var verb: Subcommand {
        .client(
            "unimport", "take back orders that were imported by mistake",
            description: """
                Cancels the orders and reverses their payments in the ledger. Nobody gets money or
                mail. The seats stay off sale until you have imported the corrected table.
                """,
            parameters: [
                .positional("EVENT"),
                .positional("[ORDER…]", "their old numbers or their ids; all if none is named"),
                .yes,
            ], examples: ["holdfast order unimport evt_… 1001 1002"], action: run)
    }

    /// An order stays if money or seats have moved since its import, because a new import would
    /// undo that. If it was cancelled without a refund, it is taken back only if the user names it.
    static func canTakeBack(_ order: OrderState, isNamed: Bool, exchanged: Set<String>) -> Bool {
        order.isMarkedUnimported
            || (order.status == .confirmed || isNamed) && order.refunded == 0
                && order.amount == order.payment?.amount && !exchanged.contains(order.id)
                && order.payments.allSatisfy(\.disputes.isEmpty)
    }

    private static func run(_ arguments: ParsedArguments) throws {
        let client = try OrganizerClient(arguments)
        let id = arguments.positionals[0]
        let names = Set(arguments.positionals.dropFirst())
        let eventPath = path("/events", id)
        let event = try client.read(eventPath + "?consistency=linearizable").document ?? .null
        guard EventState(event).status.isOnSaleOrPaused else {
            throw CommandError(
                "the event is \(EventState(event).status), so nothing can be imported again")
        }
        let orders = try client.list(eventPath + "/orders").map(OrderState.init)
        let due = try select(names, from: orders)
        let amount = "\(event.currency.text(due.sum(\.amount))) \(event.currency.code)"
        let former = try FormerImport(client, event, try client.hall(of: id) ?? HallSeats(.null))
        if !due.isEmpty {
            try confirm(
                "Take back imported orders for \(amount), \(due.count) in all? "
                    + "Their tickets stop working.",
                arguments)
            try client.keepUntilBooked(due.flatMap(\.seats), at: id, includingTaken: true)
            let progress = Progress(isShown: true)
            _ = try client.inParallel(due) { order, client in
                try takeBack(order, client)
                progress.add(1) { "\(due.count - $0) orders are left" }
            }
        }
        try former.undoPreparations()
        if case let awaited = try client.awaitedSeats(at: id), !awaited.isEmpty {
            OrderImport.report([OrderImport.advice(aboutAwaited: awaited.count, at: id)])
        }
        if !former.keptSeats.isEmpty, let advice = former.advice { OrderImport.report([advice]) }
        guard arguments.form == .text else {
            return writeToStandardOutput(json: jsonBody { $0.field("orders", due.count) })
        }
        writeToStandardOutput(
            factList([("orders taken back", "\(due.count)"), ("amount", amount)]))
    }

    private static func select(_ names: Set<String>, from orders: [OrderState]) throws
        -> [OrderState]
    {
        var (due, kept) = ([OrderState](), [String]())
        var unknown = names
        let exchanged = orders.exchangedIDs
        for order in orders where order.isImported {
            let number = String((order.payment?.reference ?? "").trimmingPrefix("import-"))
            let isNamed = !names.isDisjoint(with: [order.id, number])
            unknown.subtract([order.id, number])
            guard isNamed || names.isEmpty, !order.isUnimported else { continue }
            if canTakeBack(order, isNamed: isNamed, exchanged: exchanged) {
                due.append(order)
            } else {
                kept.append("order \(number) stays, because its seats or its money have changed")
            }
        }
        if let name = unknown.min() {
            throw CommandError("the event has no imported order \(name)")
        }
        if let reason = kept.first, !names.isEmpty {
            throw CommandError("\(reason). Nothing was done")
        }
        OrderImport.report(kept)
        return due
    }

    static func setMark(on order: String, _ client: OrganizerClient) throws -> OrderState {
        // Without a holder, nobody gets mail about a cancellation or a refund.
        let marks: JSONValue = .fields(["reference": .string(mark), "holder": JSONValue.null])
        let answer = try client.sendWrite(.patch, path("/orders", order), marks.bytes)
        return try OrderState(answer.document ?? .null)
    }

    private static func takeBack(_ listed: OrderState, _ client: OrganizerClient) throws {
        let target = path("/orders", listed.id)
        var order = try setMark(on: listed.id, client)
        if order.status == .confirmed {
            let answer = try client.sendWrite(.post, target + "/cancel", jsonBody { _ in })
            order = try OrderState(answer.document ?? .null)
        } else if order.refunded == 0, order.amount > 0 {
            let body = jsonBody { $0.field("amount", order.amount) }
            let answer = try client.create(target + "/refunds", body, key: "\(mark)-\(order.id)")
            order = try OrderState(answer.document ?? .null)
        }
        for refund in order.openRefunds {
            let payout: JSONValue = .fields([
                "reference": .string(mark), "method": .string(ImportMark.method),
                "expected_amount": .integer(refund.amount),
            ])
            _ = try client.sendWrite(.post, path("/payments", refund.id, "/refunded"), payout.bytes)
        }
    }
}

extension OrderState {
    /// An exchange shows the payments of the order that it replaces, but wasn't imported itself.
    var isImported: Bool { exchange == nil && payment?.method == .imported }
    var isMarkedUnimported: Bool { isImported && reference?.text == OrderUnimport.mark }
    /// Whether `holdfast order unimport` has finished with the order.
    var isUnimported: Bool {
        isMarkedUnimported && status == .cancelled && refunded == amount && openRefunds.isEmpty
    }
}
