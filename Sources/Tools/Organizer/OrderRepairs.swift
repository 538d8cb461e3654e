import CommandSupport
import HTTPProtocol
import PaymentProtocol
import Primitives
import SystemIO

/// `holdfast order change`, `paid`, `release` and `dispute`. After a restore, an operator uses them
/// to repeat what a till or a payment provider had reported.
enum OrderRepairs {
    private static let secretFile = Parameter.option(
        "--secret-file FILE", "the nodes' `webhook_secret_file`, for their provider's disputes")

    static var verbs: [Subcommand] {
        [
            verb(
                "change", "change an order or a reservation, with the fields of its PATCH",
                [.positional("JSON")],
                example: #"holdfast order change ord_… '{"release_seat_ids": ["Stalls-B-8"]}'"#,
                change),
            verb(
                "paid", "record that a seller was paid for a reservation or an open payment",
                [
                    .positional("AMOUNT"),
                    .option("--method WORD", "how the seller was paid, such as cash"),
                    .option("--reference TEXT", "the seller's own id for the payment"),
                    .option(
                        "--refund-if-unused",
                        "the money is already taken, so it becomes due back if it buys nothing"),
                ], example: "holdfast order paid ord_… 45.00 --method cash", reportPayment),
            verb(
                "release", "free the seats of a reservation or an open payment that wasn't paid",
                [], example: "holdfast order release ord_…"
            ) { order, client, _ in try release(order, client) },
            verb(
                "dispute", "record a dispute. For a seller's payment, it needs no secret",
                [
                    .positional("PAYMENT"),
                    .positional("DISPUTE"),
                    .positional("STATUS", "the dispute's status").choices(["open", "lost", "won"]),
                    .positional("AMOUNT"),
                    secretFile,
                ],
                example: "holdfast order dispute ord_… pay_… dp_1 lost 45.00",
                reportDispute),
        ]
    }

    /// A verb that acts on an order, and then shows it.
    private static func verb(
        _ name: String, _ summary: String, _ parameters: [Parameter], example: String,
        _ act: @escaping (OrderState, OrganizerClient, ParsedArguments) throws -> Void
    ) -> Subcommand {
        .client(name, summary, parameters: [.orderID] + parameters, examples: [example]) {
            arguments in
            let client = try OrganizerClient(arguments)
            let order = try client.pathOfOrder(arguments.positionals[0])
            try act(try OrderState(client.read(order).document ?? .null), client, arguments)
            client.printOrder(try client.read(order), arguments)
        }
    }

    private static func change(
        _ order: OrderState, _ client: OrganizerClient, _ arguments: ParsedArguments
    ) throws {
        let target =
            order.status == .pending ? hold(of: order) : path("/orders", order.id)
        _ = try client.sendWrite(.patch, target, Array(arguments.positionals[1].utf8))
    }

    private static func reportPayment(
        _ order: OrderState, _ client: OrganizerClient, _ arguments: ParsedArguments
    ) throws {
        let amount = try order.currency.minorUnits(of: arguments.positionals[1])
        let body = jsonBody { object in
            object.field("status", APIPaymentStatus.succeeded.rawValue)
            object.field("expected_amount", amount)
            if let method = arguments.value("--method") { object.field("method", method) }
            if let text = arguments.value("--reference") { object.field("reference", text) }
            if arguments.has("--refund-if-unused") { object.field("refund_if_unused", true) }
        }
        // The nodes take a report without a new reference for a repetition of the first.
        let reference = arguments.value("--reference")
        guard
            !order.isBooked || arguments.has("--refund-if-unused")
                || order.payments.contains(where: { reference != nil && $0.reference == reference })
        else {
            throw CommandError(
                "\(order.id) is paid already, so nothing was recorded. If you have taken money, "
                    + "give it back, or record it with --reference and --refund-if-unused")
        }
        try client.report(body, to: payment(of: order))
    }

    /// Reports the order's payment as failed. That gives the hold back to its buyer, so the hold is
    /// released as well.
    static func release(_ order: OrderState, _ client: OrganizerClient) throws {
        let body = jsonBody { $0.field("status", "failed") }
        _ = try client.sendWrite(.post, payment(of: order), body)
        do throws(CommandError) {
            _ = try client.sendWrite(.delete, hold(of: order))
        } catch {
            guard error.problem == .holdExpired else { throw error }
        }
    }

    /// The sum of a charge's payments, which may be those of several orders.
    private static func charged(as reference: String?, _ client: OrganizerClient) throws -> Int64 {
        guard let reference, !reference.isEmpty else { return 0 }
        let payments = try client.listInAllGroups("/orders/search", [("q", reference)])
            .flatMap { $0.list("payments") }.filter { $0["reference"]?.text == reference }
        let amounts = payments.map { ($0["payment_id"]?.text, $0["amount"]?.integer ?? 0) }
        return Dictionary(amounts) { first, _ in first }.values.reduce(0, &+)
    }

    private static func reportDispute(
        _ order: OrderState, _ client: OrganizerClient, _ arguments: ParsedArguments
    ) throws {
        let positionals = arguments.positionals
        guard let status = Dispute.Status(rawValue: positionals[3]) else {
            throw CommandError.misused("STATUS must be open, lost or won")
        }
        let amount = try order.currency.minorUnits(of: positionals[4])
        let payment = order.payments.first { $0.id == positionals[1] }
        // A lost dispute can't be corrected. Exchange rates may put it a little above its payment.
        let own = payment?.amount ?? amount
        let paid = amount > own ? max(own, try charged(as: payment?.reference, client)) : own
        guard amount / 2 <= paid else {
            throw CommandError("AMOUNT is far more than the payment, which is \(order.money(paid))")
        }
        // The nodes take these reports for late notices, and answer as if they had recorded them.
        if let known = payment?.disputes.first(where: { $0.id == positionals[2] }),
            status != known.status || paid == own,
            !status.isLater(than: known.status), (status, amount) != (known.status, known.amount)
        {
            let text =
                "\(known.id) stays \(known.status.rawValue), with \(order.money(known.amount)). "
                + "A second chargeback needs a new reference, such as \(known.id)-2"
            if status == .lost, known.status == .won { throw CommandError(text) }
            warn(text)
        }
        try report(
            Dispute(id: positionals[2], status: status, amount: amount), of: positionals[1],
            of: order,
            secretFile: arguments.value("--secret-file"), client)
    }

    /// Reports a dispute. Unless a seller took the payment, the nodes accept that only from their
    /// payment program, so the report is a webhook that is signed with that program's secret.
    private static func report(
        _ known: Dispute, of payment: String, of order: OrderState, secretFile: String?,
        _ client: OrganizerClient
    ) throws {
        guard let paid = order.payments.first(where: { $0.id == payment }),
            let status = ProviderDispute.Status(rawValue: known.status.rawValue)
        else { throw CommandError("\(order.id) has no payment \(payment)") }
        if paid.isExternal {
            let body = jsonBody { object in
                object.field("reference", known.id)
                object.field("status", known.status.rawValue)
                object.field("amount", known.amount)
            }
            return try client.report(body, to: path("/payments", payment, "/disputes"))
        }
        guard let secretFile else {
            throw CommandError.misused("a payment through \(paid.provider) needs --secret-file")
        }
        let dispute = ProviderDispute(
            reference: known.id, payment: payment, paymentReference: paid.reference ?? "",
            status: status, amount: known.amount, currency: order.currency.code)
        let secret = SavedSecret(file: try readFile(secretFile))
        let now = SystemClock.wallNow()
        let body = PaymentEvent.dispute(dispute).body(id: "evt_repeated", at: now)
        let signature = WebhookSignature(body, secret: secret, at: now)
        let parts =
            ["t=" + String(decoding: signature.timestamp, as: UTF8.self)]
            + signature.codes.map { "v1=" + Hex.encode($0) }
        _ = try client.sendWrite(
            .post, path("/payments/webhooks", paid.provider), body,
            headers: [("Stripe-Signature", parts.joined(separator: ","))])
    }

    private static func hold(of order: OrderState) -> String { path("/reservations", order.hold) }

    private static func payment(of order: OrderState) -> String {
        path("/payments", order.payments.last?.id ?? "")
    }
}

extension OrganizerClient {
    /// Sends a report about money, and shows the node's warning, such as that it kept another
    /// reference.
    func report(_ body: [UInt8], to path: String) throws(CommandError) {
        let answer = try sendWrite(.post, path, body)
        if let warning = answer.fields.text("holdfast-warning") { warn(warning) }
    }
}

func warn(_ text: String) { writeToStandardError("warning: \(text)\n") }
