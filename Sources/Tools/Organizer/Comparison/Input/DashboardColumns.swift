import CommandSupport
import HTTPProtocol
import Primitives

/// Finds the needed columns in Stripe's or Razorpay's table, and reads a row as a charge.
struct DashboardColumns {
    private let purpose: ChargeFile.Purpose
    private let words: StatusWords
    /// Whether a charge without a Holdfast id certainly wasn't made by a cluster.
    let identifiesForeignCharges: Bool
    let missing: [String]
    /// Whether Stripe's table lacks the chargebacks, or Razorpay's the partial refunds.
    let hidesLosses: Bool
    /// The columns in which a shop's own checkout may have put the payment's id.
    private let metadata: [String]
    private let hasStripesColumn, hasIntents, hasOrders, hasDisputes: Bool

    /// The field of Stripe's metadata or Razorpay's notes that has Holdfast's payment id.
    private static let ourIDField = "holdfast_attempt"
    private static let ourIDKey = key(ourIDField)
    /// How the statuses begin of a charge whose money hasn't arrived, such as a direct debit.
    private static let unpaidStatuses = [
        "pending", "processing", "incomplete", "requires", "expired",
    ]
    /// The words that only these two dashboards are known to use.
    private static let meanings: [String: StatusWords.Meaning] = [
        "partially_refunded": .arrived, "partial_refund": .arrived, "refund_pending": .arrived,
        "disputed": .arrived, "dispute_lost": .arrived, "dispute_won": .arrived,
        "blocked": .failed, "created": .failed, "authorized": .failed, "uncaptured": .failed,
    ]
    /// Stripe's statuses of a dispute. Those with `warning` are an inquiry's.
    private static let outcomes: [String: Charge.DisputeOutcome] = [
        "": .undecided, "needs_response": .undecided, "under_review": .undecided,
        "warning_needs_response": .undecided, "warning_under_review": .undecided,
        "appeal_needs_response": .undecided, "appeal_under_review": .undecided,
        "won": .won, "warning_closed": .won, "lost": .lost, "prevented": .prevented,
    ]

    private static func key(_ field: String) -> String { "\(field) (metadata)".asWord }

    static func error(_ problem: String) -> CommandError {
        CommandError(
            "\(problem). Your own provider's list needs the columns reference, amount, currency "
                + "and refund_of")
    }

    static func error(missing column: String, _ path: String) -> CommandError {
        error("\(path) has no column \(column); export all columns as CSV")
    }

    init(
        _ names: [String], _ path: String, for purpose: ChargeFile.Purpose, _ words: StatusWords
    ) throws(CommandError) {
        self.purpose = purpose
        self.words = words
        identifiesForeignCharges = [Self.ourIDKey, Self.key("payment_id")].contains(
            where: names.contains)
        hasStripesColumn = names.contains(Self.ourIDKey) || names.contains("paymentintent_id")
        hasIntents = names.contains("paymentintent_id") || names.contains("payment_intent_id")
        hasOrders = names.contains("order_id")
        hasDisputes = names.contains("dispute_status")
        metadata = names.filter { $0.hasSuffix("(metadata)") && $0 != Self.ourIDKey }
        let useful = hasOrders ? ["Amount Refunded"] : ["PaymentIntent ID", "Dispute Status"]
        missing = useful.filter { !names.contains($0.asWord) }
        hidesLosses = hasOrders ? !missing.isEmpty : !hasDisputes
        // Razorpay's report says `Payment ID`, and only its status shows what was refunded.
        let refunds = hasOrders ? [] : [["amount_refunded"]]
        for choices in [["id", "payment_id"], ["currency"]] + refunds
        where !choices.contains(where: names.contains) {
            throw Self.error(missing: choices[0], path)
        }
        let hasMetadata =
            identifiesForeignCharges || names.contains(Self.key("seat_ids"))
            || metadata.contains { $0.hasPrefix("pay_") }
        guard hasMetadata || hasOrders || purpose == .reconciliation else {
            throw CommandError(
                "\(path) has no column \(Self.ourIDField) (metadata) or payment_id (metadata); "
                    + "export all columns and the metadata. If you already did, none of the "
                    + "charges came from Holdfast")
        }
    }

    /// Whether the row with this id is Stripe's or Razorpay's. Other providers have columns with
    /// the same names, but their amounts may be in cents, and their refunds may be rows.
    func isTheirs(_ id: String, _ row: ChargeTable.Row) -> Bool {
        if hasStripesColumn { return true }
        guard hasOrders else { return ["ch_", "py_", "pi_"].contains(where: id.hasPrefix) }
        return id.hasPrefix("pay_") && row["order_id"]?.hasPrefix("order_") != false
    }

    /// Nil if the row's status isn't known.
    func meaning(of row: ChargeTable.Row) -> StatusWords.Meaning? {
        if ["false", "0"].contains(row["captured"]?.lowercased()) { return .failed }
        if let meaning = words[row.status] ?? Self.meanings[row.status] { return meaning }
        guard Self.unpaidStatuses.contains(where: row.status.hasPrefix) else { return nil }
        // A debit that is under way may arrive after the repair, which must look for its order.
        return purpose == .repair && row["id", "payment_id"] != nil ? .arrived : .failed
    }

    func charge(_ id: String, _ row: ChargeTable.Row) throws(CommandError) -> Charge {
        let notes = row["notes"].flatMap { try? JSONValue(parsing: Array($0.utf8)) }
        let holdfastID = (notes?[Self.ourIDField]?.text ?? row[Self.ourIDKey])?.nonEmpty
        let names = [holdfastID, row["paymentintent_id", "payment_intent_id"], row["order_id"], id]
        let amount = try row.amount()
        let refunded = try row.money("amount_refunded") ?? (row.status == "refunded" ? amount : 0)
        var charge = Charge(
            id: id, names: names.compactMap(\.self), amount: amount, refunded: refunded,
            currency: row.currency, isOurs: holdfastID != nil,
            paidAt: row["created_date_(utc)", "created_(utc)", "created_at"],
            payer: row["customer_email", "email"])
        if meaning(of: row) == nil { charge.unknownStatuses = [.init(row: id, word: row.status)] }
        guard purpose == .reconciliation else {
            try addPurchase(of: row, to: &charge)
            return charge
        }
        guard charge.currency.code.utf8.count == 3, !row.isTooLong else {
            throw CommandError("this line lacks a currency such as EUR, or has more cells")
        }
        if let session = row["checkout_session_id"] { charge.names.append(session) }
        charge.names += metadata.compactMap { row[$0] }.filter { $0.hasPrefix("pay_") }
        try addDispute(of: row, to: &charge)
        return charge
    }

    private func addPurchase(of row: ChargeTable.Row, to charge: inout Charge) throws(CommandError)
    {
        let intent = row["paymentintent_id", "payment_intent_id"] ?? charge.id
        let keys = metadata.map { String($0.dropLast("_(metadata)".count)) }
        var purchase = Charge.Purchase(reference: intent, keys: keys) { row[Self.key($0)] }
        purchase?.isUnderWay =
            words[row.status] == nil && Self.unpaidStatuses.contains(where: row.status.hasPrefix)
        purchase?.isDisputed = row["dispute_status"] != nil || row.status.contains("dispute")
        charge.add(fromStripe: purchase)
        // Under another reference, the shop's own report would look like a second charge, and the
        // shop would refund it.
        guard charge.purchase == nil || hasIntents || charge.id.hasPrefix("pi_") else {
            throw CommandError("the column PaymentIntent ID is missing; export all columns")
        }
    }

    private func addDispute(of row: ChargeTable.Row, to charge: inout Charge) throws(CommandError) {
        let isInStatus = row.status.hasPrefix("dispute_")
        let word = (row["dispute_status"]?.asWord ?? (isInStatus ? row.status : ""))
            .replacing("dispute_", with: "")
        if word.isEmpty, !hasDisputes || row.status == "disputed" {
            charge.dispute = .notShown
        } else if let outcome = Self.outcomes[word] {
            charge.dispute = outcome
        } else if let meaning = words[word] {
            charge.dispute = meaning == .arrived ? .undecided : .lost
        } else {
            charge.unknownStatuses.append(
                UnknownStatus(row: charge.id, word: word, isOfDispute: true))
        }
        guard charge.dispute == .lost else { return }
        charge.chargedBack = try row.money("disputed_amount") ?? charge.amount
    }
}
