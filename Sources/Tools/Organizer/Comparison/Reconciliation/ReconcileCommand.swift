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
        .option("--seller NAME", "expect only the payments that the key with this name took"),
        .option("--from TIME", "expect only the payments from this time on"),
        .option("--to TIME", "expect only the payments before this time"),
    ]

    package static var command: Subcommand {
        Subcommand(
            "reconcile", "compare a payment provider's export with the ledger",
            description: "It prints a line for each difference, and then exits with 3.",
            parameters: parameters + Parameter.client,
            examples: ["holdfast reconcile payments.csv --seller shop --from 2027-01-01T00:00Z"],
            action: run)
    }

    private static func run(_ arguments: ParsedArguments) throws -> Int32 {
        let expected = try expectation(arguments)
        let path = arguments.positionals[0]
        let file = try ChargeFile(path, for: .reconciliation)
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
        if let seller = expected.seller, !payments.contains(where: { $0.seller == seller }) {
            warn("the ledger has no payment that a key named \(seller) took")
        }
        if let first = file.chargesWithOnlyRefunds.first {
            warn(
                "\(path) has refunds of charges that it lacks, such as \(first). To compare "
                    + "those, export further back")
        }
        let found = Reconciliation.differences(
            between: file.charges, and: payments, expecting: expected)
        if arguments.form == .json {
            writeList(found.map(\.json))
        } else {
            writeToStandardOutput(found.map { $0.line.lineForTerminal + "\n" }.joined())
        }
        if !found.isEmpty || file.hasUnknownOutcome, !file.missingColumns.isEmpty {
            warn("\(path) lacks \(file.missingColumns.joined(separator: ", ")); export all columns")
        }
        return found.isEmpty ? ExitCode.success : differenceExitCode
    }

    private static func warn(_ text: String) { writeToStandardError("warning: \(text)\n") }

    private static func expectation(_ arguments: ParsedArguments) throws
        -> Reconciliation.Expectation
    {
        let from = try arguments.value("--from").map { try WallTime(typed: $0, for: "--from") }
        let to = try arguments.value("--to").map { try WallTime(typed: $0, for: "--to") }
        if let from, let to, from >= to { throw CommandError.misused("--from must be before --to") }
        return .init(seller: arguments.value("--seller"), from: from, to: to)
    }

    /// Reads the whole ledger, because a charge is compared over its whole life.
    private static func readLedger(_ client: OrganizerClient, _ groups: ReachedGroups) throws
        -> [LedgerPayment]
    {
        var totals = LedgerTotals()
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
                next = page["next_cursor"]?.text.map { "\(first)&cursor=\(percentEncoded($0))" }
            }
            for row in owed { totals.add(owed: row) }
        }
        return totals.payments
    }
}

extension Reconciliation.Difference {
    /// Staff may give thousands of sales the same reference.
    private static let ordersShownMax = 3

    private var advice: String {
        switch kind {
        case .unknown:
            "The charge is unknown to the ledger. Look it up. Unless staff have booked an order "
                + "with this money, report or refund it"
        case .missing:
            "The charge is missing from the file. Look it up at the provider. If it has failed, "
                + "collect the money or take the seats back"
        case .otherCurrency: "The currencies differ. Check what the buyer was charged"
        case .providerHasMore:
            "The provider has more. Report a failed refund or a won dispute, or else return what "
                + "was overcharged"
        case .providerHasLess:
            "The provider has less. Record its refund or lost dispute without paying again, or "
                + "else collect what was undercharged"
        }
    }

    fileprivate var line: String {
        func money(_ amount: Int64, _ currency: Currency?) -> String {
            currency.map { "\($0.text(amount)) \($0.code)" } ?? ""
        }
        let atProvider = money(charge?.net ?? 0, charge?.currency ?? payments.first?.currency)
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
            "provider_net": .integer(charge?.net ?? 0), "ledger_net": .integer(payments.sum(\.net)),
            "currency": (charge?.currency ?? payments.first?.currency).map { .string($0.code) },
            "advice": .string(advice),
        ])
    }
}
