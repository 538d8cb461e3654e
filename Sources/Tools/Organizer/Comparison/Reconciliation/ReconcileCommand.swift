package import CommandSupport
import HTTPProtocol
import Primitives
import SystemIO

/// `holdfast reconcile`: reads a provider's export and the ledger, and prints what `Reconciliation`
/// finds. It prints nothing if they agree, so that a nightly job mails only differences.
package enum ReconcileCommand {
    private static let differenceExitCode: Int32 = 3

    private static let parameters: [Parameter] = [
        .positional(
            "FILE",
            "the payments export from Stripe's or Razorpay's dashboard, or a CSV with the columns",
            "reference, amount, currency and refund_of"
        ).file,
        .option("--provider NAME", "expect only this provider's payments, such as stripe"),
        .option("--method NAME", "expect only the payments that were reported with this method"),
        .option("--seller NAME", "expect only the payments that the key with this name took"),
        .option("--from TIME", "expect only the payments from this time on"),
        .option("--to TIME", "expect only the payments before this time"),
        StatusWords.option, InputFile.encoding,
    ]

    package static var command: Subcommand {
        Subcommand(
            "reconcile", "compare a payment provider's export with the ledger",
            description: """
                It prints a line for each difference, and then exits with 3. It also does so if a
                row has no id, or if the export lacks the columns that show chargebacks or refunds.
                """,
            parameters: parameters + Parameter.client,
            examples: [
                "holdfast reconcile payments.csv --provider stripe --from 2027-01-01T00:00Z"
            ],
            action: run)
    }

    private static func run(_ arguments: ParsedArguments) throws -> Int32 {
        var expected = try period(arguments)
        let path = arguments.positionals[0]
        let file = try ChargeFile(
            path, for: .reconciliation, statuses: arguments.values("--status"),
            encoding: arguments.value("--encoding"))
        // A download that has failed leaves an empty file.
        guard !file.isBlank else { throw CommandError("\(path): no content") }
        let client = try OrganizerClient(arguments)
        let groups = client.groupsThatKnowKey
        let payments = try readLedger(client, groups)
        if groups.numbers.count < groups.count {
            warn(
                "this address or key reaches only \(groups.numbers.count) of \(groups.count) "
                    + "groups, so the others' charges show as unknown")
        }
        narrow(&expected, by: arguments, payments)
        file.warnings.forEach(warn)
        if let first = file.chargesWithOnlyRefunds.first {
            warn(
                "\(path) has refunds of charges that it lacks, such as \(first). To compare "
                    + "those, export further back")
        }
        let progress = Progress()
        let found = try Reconciliation.differences(
            between: file.charges, and: payments, expecting: expected
        ) { payment in
            progress.add(1) { "looked at the orders of \($0) charges" }
            return try addingOrder(to: payment, client)
        }
        if arguments.form == .json {
            writeList(found.map(\.json))
        } else {
            writeToStandardOutput(found.map { $0.line.lineForTerminal + "\n" }.joined())
        }
        if !found.isEmpty || file.hidesLosses, !file.missingColumns.isEmpty {
            warn("\(path) lacks \(file.missingColumns.joined(separator: ", ")); export all columns")
        }
        // What couldn't be compared isn't known to agree.
        let agrees = found.isEmpty && file.warnings.isEmpty && !file.hidesLosses
        return agrees ? ExitCode.success : differenceExitCode
    }

    private static func period(_ arguments: ParsedArguments) throws -> Reconciliation.Expectation {
        let from = try arguments.value("--from").map { try WallTime(typed: $0, for: "--from") }
        let to = try arguments.value("--to").map { try WallTime(typed: $0, for: "--to") }
        if let from, let to, from >= to { throw CommandError.misused("--from must be before --to") }
        return .init(from: from, to: to)
    }

    /// A mistyped name narrows nothing, because otherwise no payment could be found missing.
    private static func narrow(
        _ expected: inout Reconciliation.Expectation, by arguments: ParsedArguments,
        _ payments: [LedgerPayment]
    ) {
        for column in Reconciliation.Column.allCases {
            guard let name = arguments.value("--\(column)") else { continue }
            if payments.contains(where: { column.name(in: $0) == name }) {
                expected.names.append((column, name))
            } else {
                warn("no payment has a \(column) named \(name), so --\(column) narrows nothing")
            }
        }
        if !expected.names.isEmpty, !payments.contains(where: expected.hasNames) {
            warn("no payment has all of these names, so none can show as missing")
        }
    }

    private static func addingOrder(to payment: LedgerPayment, _ client: OrganizerClient) throws
        -> LedgerPayment
    {
        var order = try client.listInAllGroups("/orders/search", [("q", payment.orderNumber)])
            .map(OrderOverview.init).first { $0.payments.contains { $0.id == payment.id } }
        let disputes = order?.payments.first { $0.id == payment.id }?.disputes ?? []
        var payment = payment
        payment.openDispute = disputes.first { $0.status == .open }
        payment.hasEndedDispute = disputes.contains { $0.status != .open }
        payment.lostAmount = disputes.filter { $0.status == .lost }.sum(\.amount)
        func hasSibling(_ order: OrderOverview?) -> Bool {
            order?.payments.contains { $0.id != payment.id && $0.status == "succeeded" } == true
        }
        payment.hasSiblings = order?.isExchange == true || hasSibling(order)
        while order?.wasExchanged == true, let next = order?.movedTo {
            order = try client.readIfKnown(path("/orders", next)).map(OrderOverview.init)
            payment.successorNumber = order?.number
            if hasSibling(order) { payment.hasSiblings = true }
            if order?.event != payment.event { payment.hasMoved = true }
        }
        return payment
    }

    /// Reads the whole ledger, because a charge is compared over its whole life.
    private static func readLedger(_ client: OrganizerClient, _ groups: ReachedGroups) throws
        -> [LedgerPayment]
    {
        var totals = LedgerTotals()
        let progress = Progress()
        for group in groups.numbers {
            let query = groups.count > 1 ? [("group", "\(group)")] : []
            // In the other order, a payout that succeeds meanwhile would be in neither list.
            let owed = try client.list("/ledger/owed", query)
            let first = "/ledger?limit=1000" + query.map { "&\($0)=\($1)" }.joined()
            var next: String? = first
            while let target = next {
                guard let page = try client.read(target).document, case .array? = page["data"]
                else { throw CommandError("the answer to GET /ledger isn't a list") }
                for row in page.list("data") { try totals.add(entry: row) }
                progress.add(page.list("data").count) { "read \($0) rows of the ledger" }
                next = page["next_cursor"]?.text.map { "\(first)&cursor=\(percentEncoded($0))" }
            }
            for row in owed { totals.add(owed: row) }
        }
        for event in totals.eventsWithLaterReferences {
            for row in try client.list(path("/events", event, "/payments")) {
                totals.add(present: row)
            }
        }
        return totals.distinctPayments
    }
}

extension Reconciliation.Difference {
    /// Staff may give thousands of sales the same reference.
    private static let ordersShownMax = 3

    private var providersNet: Int64? { kind == .unknownStatus ? nil : charge?.net ?? 0 }

    fileprivate var line: String {
        func money(_ amount: Int64, _ currency: Currency?) -> String {
            currency.map { "\($0.text(amount)) \($0.code)" } ?? ""
        }
        let currency = charge?.currency ?? payments.first?.currency
        let atProvider = providersNet.map { money($0, currency) } ?? "unclear"
        let inLedger = money(payments.sum(\.net), payments.first?.currency ?? charge?.currency)
        let others =
            (charge?.names ?? []).filter { $0 != reference }
            + payments.prefix(Self.ordersShownMax).map { "order \($0.orderNumber)" }
        let details = others.isEmpty ? "" : " (\(others.joined(separator: ", ")))"
        return "\(reference)\(details): provider \(atProvider), ledger \(inLedger). \(advice)."
    }

    fileprivate var json: JSONValue {
        .fields([
            "reference": .string(reference), "kind": .string(kind.rawValue),
            "charge_ids": .texts(charge?.names ?? []), "payment_ids": .texts(payments.map(\.id)),
            "provider_net": .integer(providersNet ?? 0),
            "ledger_net": .integer(payments.sum(\.net)),
            "currency": (charge?.currency ?? payments.first?.currency).map { .string($0.code) },
            "advice": .string(advice),
        ])
    }
}
