import CommandSupport
import HTTPProtocol
import Inventory
import Primitives
import SystemIO

/// `holdfast order payout`: records that a refund has gone back, by hand or in a provider's
/// dashboard. It moves no money.
enum OrderPayout {
    static var verb: Subcommand {
        .client(
            "payout", "record that a refund has gone back to the buyer",
            parameters: [
                .positional("ID", "the refund's id, or an order that has one open refund"),
                .positional("AMOUNT", "what has gone back. It must be what is owed"),
                .option(
                    "--method WORD",
                    "how it has gone back; the payment's method by default. `same_money` says that",
                    "the buyer has paid only once, although two payments are recorded"),
                .option("--reference TEXT", "your provider's or your bank's id for it"),
                .option(
                    "--payment ID",
                    "record this payment's newest refunds that add up to AMOUNT, even if a lost",
                    "dispute covers them. ID is then the order"),
            ],
            examples: [
                "holdfast order payout 46DS-9KQ2 45.00 --reference re_3Nq8…",
                "holdfast order payout ref_… 45.00 --method cash",
            ], action: run)
    }

    private static func run(_ arguments: ParsedArguments) throws {
        let client = try OrganizerClient(arguments)
        let typed = arguments.positionals[0]
        let orderPath = try pathOfOrder(typed, client)
        let order = OrderOverview(try client.read(orderPath).document)
        let amount = try order.currency.minorUnits(of: arguments.positionals[1])
        if let payment = arguments.value("--payment") {
            for refund in try unpaidRefunds(of: payment, order, addingUpTo: amount, client) {
                try report(refund.id, expecting: refund.owed, client, arguments)
            }
        } else {
            try record(amount, of: try openRefund(typed, of: order), order, client, arguments)
        }
        client.printOrder(try client.read(orderPath), arguments)
    }

    private static func report(
        _ refund: String, expecting amount: Int64?, _ client: OrganizerClient,
        _ arguments: ParsedArguments
    ) throws(CommandError) {
        // Without a reference, a colleague's payout or one that has failed would pass for this one.
        let reference =
            arguments.value("--reference") ?? "payout \(Hex.encode(SecureRandom.bytes(count: 6)))"
        let body = jsonBody { object in
            object.field("reference", reference)
            if let amount { object.field("expected_amount", amount) }
            if let method = arguments.value("--method") { object.field("method", method) }
        }
        try client.report(body, to: path("/payments", refund, "/refunded"))
    }

    private static func record(
        _ amount: Int64, of refund: OrderOverview.OpenRefund, _ order: OrderOverview,
        _ client: OrganizerClient, _ arguments: ParsedArguments
    ) throws {
        do throws(CommandError) {
            try report(refund.id, expecting: amount, client, arguments)
        } catch {
            if error.problem == .amountChanged, amount != refund.amount {
                throw CommandError(
                    "nothing was recorded, because \(order.money(refund.amount)) is owed")
            }
            guard error.problem == .notFound, !refund.isExternal else { throw error }
            throw CommandError("nothing was recorded, because the provider still makes this refund")
        }
    }

    /// Newest first. `owed` is nil if a lost dispute may cover the refund, which lowers the debt.
    private static func unpaidRefunds(
        of payment: String, _ order: OrderOverview, addingUpTo amount: Int64,
        _ client: OrganizerClient
    ) throws -> [(id: String, owed: Int64?)] {
        let query =
            order.payments.contains { $0.id == payment } ? [("order_id", order.id ?? "")] : []
        let rows = try client.list(path("/events", order.event ?? "", "/payments"), query)
            .filter { $0.id("payment_id") == payment }
        let isCovered = rows.flatMap { $0.list("disputes") }.contains {
            Dispute($0)?.status == .lost
        }
        var found: [(id: String, owed: Int64?)] = []
        var rest = amount
        for row in rows.reversed() where rest > 0 && row.list("movements").isEmpty {
            guard let id = row.id("refund_id"), let part = row.money("amount") else { continue }
            found.append((id, isCovered ? nil : part))
            rest -= part
        }
        guard rest != 0 else { return found }
        throw CommandError("the newest unpaid refunds of \(payment) don't add up to that amount")
    }

    private static func pathOfOrder(_ typed: String, _ client: OrganizerClient) throws -> String {
        guard RefundID(typed) != nil else { return try client.pathOfOrder(typed) }
        let owed = try client.listInAllGroups("/ledger/owed", [])
        guard let order = owed.first(where: { $0.id("refund_id") == typed })?.id("order_id") else {
            throw CommandError("\(typed) isn't owed. Its payout may be recorded already")
        }
        return path("/orders", order)
    }

    private static func openRefund(_ typed: String, of order: OrderOverview) throws
        -> OrderOverview.OpenRefund
    {
        let open = order.openRefunds.filter { RefundID(typed) == nil || $0.id == typed }
        if open.count == 1 { return open[0] }
        guard !open.isEmpty else { throw CommandError("\(typed) has no open refund") }
        let rows = open.map {
            [$0.id, order.money($0.amount), $0.wait?.rawValue, $0.paymentReference]
        }
        writeToStandardError(textTable(["REFUND", "AMOUNT", "WAITS FOR", "CHARGE"], sparse: rows))
        throw CommandError("\(typed) has \(open.count) open refunds; name one by its id")
    }
}
