import CommandSupport
import HTTPProtocol
import Primitives
import SystemIO

// Reads a payment provider's list of charges for `holdfast reconcile` and `holdfast order compare`.

extension Charge {
    /// Decodes an element of `GET /charges`. Nil if it lacks an amount or an id.
    fileprivate init?(_ charge: JSONValue) {
        let holdfastID = charge.id("attempt_id")
        let names = [holdfastID, charge.id("payment_id")].compactMap(\.self)
        let refunded = charge["amount_refunded"] == nil ? 0 : charge.money("amount_refunded")
        guard let amount = charge.money("amount"), let refunded, let id = names.last else {
            return nil
        }
        self.init(
            id: id, names: names, amount: amount, refunded: refunded, currency: charge.currency,
            isOurs: holdfastID != nil, chargedBack: charge.money("amount_lost") ?? 0)
    }
}

/// A list of charges: a CSV from Stripe's or Razorpay's dashboard or from the shop's own provider,
/// or the JSON of `GET /charges` from the simulated provider and the stand-ins.
///
/// A shop's own CSV has the columns `reference,amount,currency,refund_of`. The rows
/// `ch_1,80.00,EUR,` and `re_1,15.00,EUR,ch_1` are one charge of 80 EUR, of which 15 EUR were
/// refunded.
struct ChargeFile {
    enum Purpose {
        /// Needs Holdfast's metadata, and leaves out the charges that lack it.
        case repair
        /// Takes every charge whose money has arrived, once.
        case reconciliation
    }

    private let purpose: Purpose
    private(set) var charges: [Charge] = []
    /// The number of charges that don't come from a Holdfast cluster.
    private(set) var foreignCount = 0
    /// Whether the file has nothing at all.
    private(set) var isBlank = false
    /// The columns that the provider can export, and without which charges may seem to differ.
    private(set) var missingColumns: [String] = []
    /// Whether a charge is disputed, and the file doesn't say how that has ended.
    private(set) var hasUnknownOutcome = false
    /// The charges that the file lacks although it has their refunds, as a month's export does.
    private(set) var chargesWithOnlyRefunds: [String] = []

    init(_ path: String, for purpose: Purpose = .repair) throws {
        self.purpose = purpose
        let bytes = try readFile(path == "-" ? "/dev/stdin" : path)
        // Text that isn't Unicode is read as Latin-1.
        let text = bytes.decodedText ?? bytes.flatMap { Unicode.Scalar($0).utf8 }
        let first = text.first { $0 > 0x20 }
        if first == nil {
            isBlank = true
        } else if first == UInt8(ascii: "{") {
            try read(JSONValue(parsing: text), path)
        } else if let table = ChargeTable(text) {
            let isShopsOwnList = Set(Self.shopColumns).isSubset(of: table.names)
            try isShopsOwnList ? readShopsList(table, path) : readExport(table, path)
        } else {
            throw ChargeColumns.error(missing: "amount", path)
        }
        if purpose == .reconciliation { try removeRepetitions(path) }
    }

    /// Exports that were joined may overlap.
    private mutating func removeRepetitions(_ path: String) throws {
        var nets: [String: Int64] = [:]
        charges = try charges.filter { charge in
            guard let first = nets.updateValue(charge.net, forKey: charge.id) else { return true }
            if first == charge.net { return false }
            throw CommandError("\(path) has the charge \(charge.id) twice, with different sums")
        }
    }

    private mutating func read(_ report: JSONValue, _ path: String) throws(CommandError) {
        guard case .array? = report["data"] else {
            throw CommandError("\(path) has no list of charges, `data`")
        }
        guard report["has_more"] != .boolean(true) else {
            throw CommandError("\(path) has only the first page of the charges")
        }
        charges = try report.list("data").map { document throws(CommandError) in
            guard let charge = Charge(document) else {
                throw CommandError("\(path) has a charge without an amount or an id")
            }
            return charge
        }
    }

    private mutating func readExport(_ table: ChargeTable, _ path: String) throws(CommandError) {
        let columns = try ChargeColumns(table.names, path, for: purpose)
        missingColumns = columns.missing
        try table.forEachRow(of: path) { row in
            guard let charge = try columns.charge(row) else { return }
            if row.status == "disputed", row["dispute_status"] == nil { hasUnknownOutcome = true }
            if purpose == .repair, columns.identifiesForeignCharges, !charge.isOurs {
                foreignCount += 1
            } else {
                charges.append(charge)
            }
        }
    }

    // MARK: the shop's own provider

    private static let shopColumns = ["reference", "amount", "currency", "refund_of"]

    /// A charge, or a refund of the charge that `refundOf` names.
    private struct ShopRow {
        let reference: String
        let refundOf: String?
        let currency: Currency
        let amount: Int64

        init(_ row: ChargeTable.Row) throws(CommandError) {
            reference = row["reference"] ?? ""
            refundOf = row["refund_of"]
            currency = row.currency
            amount = try row.amount()
            guard !reference.isEmpty, currency.code.count == 3, !row.isTooLong else {
                throw CommandError("this line lacks its reference or currency, or has more cells")
            }
        }
    }

    private mutating func readShopsList(_ table: ChargeTable, _ path: String) throws(CommandError) {
        var rows: [ShopRow] = []
        var listed: Set<[String?]> = []
        let furtherColumns = table.names.filter { !Self.shopColumns.contains($0) && $0 != "status" }
        try table.forEachRow(of: path) { [purpose] line in
            let row = try ShopRow(line)
            guard !ChargeColumns.hasFailed(line) else { return }
            // Exports that were joined may overlap. But if a further cell differs, such as a date,
            // the provider has done the same thing twice. Only a status may change in between.
            let cells =
                [row.reference, row.refundOf, row.currency.code, "\(row.amount)"]
                + furtherColumns.map { line[$0] }
            if listed.insert(cells).inserted || purpose == .repair { rows.append(row) }
        }
        var refunds: [String: [ShopRow]] = [:]
        for row in rows {
            if let charge = row.refundOf { refunds[charge, default: []].append(row) }
        }
        var seen: Set<String> = []
        for row in rows where row.refundOf == nil {
            guard seen.insert(row.reference).inserted else {
                throw CommandError("\(path) has the charge \(row.reference) twice")
            }
            let own = refunds.removeValue(forKey: row.reference) ?? []
            guard purpose == .repair || own.allSatisfy({ $0.currency.code == row.currency.code })
            else {
                throw CommandError("\(path) has a refund of \(row.reference) in another currency")
            }
            charges.append(
                Charge(
                    id: row.reference, names: [row.reference], amount: row.amount,
                    refunded: own.sum(\.amount), currency: row.currency, isOwn: true,
                    refunds: own.map { ($0.reference, $0.amount) }))
        }
        chargesWithOnlyRefunds = refunds.keys.sorted()
        if purpose == .repair, let charge = chargesWithOnlyRefunds.first {
            throw CommandError("\(path) has a refund of \(charge), but not that charge")
        }
    }
}

/// Finds the needed columns in Stripe's or Razorpay's table, and reads a row as a charge.
private struct ChargeColumns {
    private let purpose: ChargeFile.Purpose
    /// Whether a charge without a Holdfast id certainly wasn't made by a cluster.
    let identifiesForeignCharges: Bool
    let missing: [String]
    /// The columns in which a shop's own checkout may have put the payment's id.
    private let metadata: [String]

    /// The field of Stripe's metadata or Razorpay's notes that has Holdfast's payment id.
    private static let ourIDField = "holdfast_attempt"
    private static let ourIDColumn = "\(ourIDField) (metadata)"
    private static let ourIDKey = ourIDColumn.replacing(" ", with: "_")
    /// How the statuses begin of a charge whose money hasn't arrived, such as a direct debit.
    private static let unpaidStatuses = [
        "pending", "processing", "incomplete", "requires", "expired",
    ]

    /// The statuses that the two dashboards export, in lower case.
    private enum Status: String {
        case paid, succeeded, captured, refunded
        case failed, canceled, cancelled, blocked, created, authorized, uncaptured

        var hasTakenMoney: Bool { [.paid, .succeeded, .captured, .refunded].contains(self) }
    }

    static func hasFailed(_ row: ChargeTable.Row) -> Bool {
        [.failed, .canceled, .cancelled].contains(Status(rawValue: row.status))
    }

    static func error(missing column: String, _ path: String) -> CommandError {
        CommandError(
            "\(path) has no column \(column); export all columns as CSV. Your own provider's list "
                + "needs the columns reference, amount, currency and refund_of")
    }

    init(_ names: [String], _ path: String, for purpose: ChargeFile.Purpose) throws(CommandError) {
        self.purpose = purpose
        identifiesForeignCharges = names.contains(Self.ourIDKey)
        metadata = names.filter { $0.hasSuffix("(metadata)") && $0 != Self.ourIDKey }
        let isFromRazorpay = names.contains("order_id")
        let useful = isFromRazorpay ? ["Amount Refunded"] : ["PaymentIntent ID", "Dispute Status"]
        missing = useful.filter { !names.contains($0.lowercased().replacing(" ", with: "_")) }
        // Razorpay's report says `Payment ID`, and only its status shows what was refunded.
        let refunds = isFromRazorpay ? [] : [["amount_refunded"]]
        for choices in [["id", "payment_id"], ["currency"]] + refunds
        where !choices.contains(where: names.contains) {
            throw Self.error(missing: choices[0], path)
        }
        guard identifiesForeignCharges || isFromRazorpay || purpose == .reconciliation else {
            throw CommandError(
                "\(path) has no column \(Self.ourIDColumn); export all columns and the metadata. "
                    + "If you already did, none of the charges came from Holdfast")
        }
    }

    /// Nil if no money was taken.
    func charge(_ row: ChargeTable.Row) throws(CommandError) -> Charge? {
        let statusText = row["status"]?.lowercased()
        let status = statusText.flatMap(Status.init)
        guard let id = row["id", "payment_id"] else {
            // Stripe lists an attempt that has charged nothing without an id.
            if statusText != nil, status?.hasTakenMoney != true { return nil }
            throw CommandError("this charge has no id")
        }
        // A charge with an id counts as paid, unless a cell says that it isn't.
        let isUncaptured = ["false", "0"].contains(row["captured"]?.lowercased())
        guard !isUncaptured, status?.hasTakenMoney != false else { return nil }
        let notes = row["notes"].flatMap { try? JSONValue(parsing: Array($0.utf8)) }
        let holdfastID = (notes?[Self.ourIDField]?.text ?? row[Self.ourIDKey])?.nonEmpty
        let names = [holdfastID, row["paymentintent_id", "payment_intent_id"], row["order_id"], id]
        let amount = try row.amount()
        let refunded = try row.money("amount_refunded") ?? (status == .refunded ? amount : 0)
        var charge = Charge(
            id: id, names: names.compactMap(\.self), amount: amount, refunded: refunded,
            currency: row.currency, isOurs: holdfastID != nil,
            paidAt: row["created_date_(utc)", "created_(utc)", "created_at"],
            payer: row["customer_email", "email"])
        guard purpose == .reconciliation else { return charge }
        if let statusText, Self.unpaidStatuses.contains(where: statusText.hasPrefix) { return nil }
        guard charge.currency.code.utf8.count == 3, !row.isTooLong else {
            throw CommandError("this line lacks a currency such as EUR, or has more cells")
        }
        if let session = row["checkout_session_id"] { charge.names.append(session) }
        charge.names += metadata.compactMap { row[$0] }.filter { $0.hasPrefix("pay_") }
        if row["dispute_status", "status"]?.lowercased().hasSuffix("lost") == true {
            charge.chargedBack = try row.money("disputed_amount") ?? amount
        }
        return charge
    }
}
