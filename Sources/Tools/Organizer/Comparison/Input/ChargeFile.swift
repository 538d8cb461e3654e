import CommandSupport
import HTTPProtocol
import Primitives
import API
import SeatingPlans
import SystemIO

// Reads a payment provider's list of charges for `holdfast order compare`. After a restore, a
// charge that the cluster doesn't know is evidence of a lost order.

/// Money that a payment provider has taken, as its dashboard exports it.
struct Charge {
    /// The provider's id.
    var id: String
    /// Every id that the cluster may know the payment by: Holdfast's own, and the provider's.
    var names: [String]
    var amount: Int64
    var refunded: Int64
    var currency: Currency
    /// Whether a Holdfast cluster certainly created the charge.
    var isOurs = true
    /// Whether the charge was made by a provider that the shop calls itself, without Holdfast. The
    /// cluster then has `id` as the payment's reference.
    var isOwn = false
    /// Only the export of the shop's own provider lists the refunds one by one.
    var refunds: [(reference: String, amount: Int64)] = []
    /// The time and the payer's email address, if the export has them. They are only printed.
    var paidAt, payer: String?
}

extension Charge {
    /// Decodes an element of `GET /charges`. Nil if it lacks an amount or an id.
    fileprivate init?(_ charge: JSONValue) {
        let holdfastID = charge["attempt_id"]?.text
        let names = [holdfastID, charge["payment_id"]?.text].compactMap(\.self)
        let refunded = charge["amount_refunded"] == nil ? 0 : charge.money("amount_refunded")
        guard let amount = charge.money("amount"), let refunded, let id = names.last else {
            return nil
        }
        self.init(
            id: id, names: names, amount: amount, refunded: refunded, currency: charge.currency,
            isOurs: holdfastID != nil)
    }
}

/// A list of charges: a CSV from Stripe's or Razorpay's dashboard or from the shop's own provider,
/// or the JSON of `GET /charges` from the simulated provider and the stand-ins.
///
/// A shop's own CSV has the columns `reference,amount,currency,refund_of`. The rows
/// `ch_1,80.00,EUR,` and `re_1,15.00,EUR,ch_1` are one charge of 80 EUR, of which 15 EUR were
/// refunded.
struct ChargeFile {
    private(set) var charges: [Charge] = []
    /// The number of charges that don't come from a Holdfast cluster.
    private(set) var foreignCount = 0
    /// Whether the file has nothing at all.
    private(set) var isBlank = false

    init(_ path: String) throws {
        let bytes = try readFile(path == "-" ? "/dev/stdin" : path)
        let text = bytes.decodedText ?? bytes
        let first = text.first { $0 > 0x20 }
        if first == nil {
            isBlank = true
        } else if first == UInt8(ascii: "{") {
            try read(JSONValue(parsing: text), path)
        } else {
            // A spreadsheet with decimal commas separates fields with semicolons.
            let head = text.prefix { $0 != UInt8(ascii: "\n") }
            let usesSemicolons =
                !head.contains(UInt8(ascii: ",")) && head.contains(UInt8(ascii: ";"))
            let separator = usesSemicolons ? UInt8(ascii: ";") : UInt8(ascii: ",")
            try read(DelimitedText(text, separator: separator), path)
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

    private mutating func read(_ table: DelimitedText, _ path: String) throws(CommandError) {
        var table = table
        let head = (table.next()?.cells ?? []).map { $0.lowercased().replacing(" ", with: "_") }
        let isShopsOwnList = Set(Self.shopColumns).isSubset(of: head)
        let columns = isShopsOwnList ? nil : try ChargeColumns(head, path)
        var rows: [ShopRow] = []
        while let record = table.next() {
            do throws(CommandError) {
                guard !record.hasUnclosedQuote else { throw CommandError("unclosed quote") }
                guard record.cells.contains(where: { !$0.isEmpty }) else { continue }
                guard let columns else {
                    // The shop's own list has refunds as separate rows, which are joined below.
                    rows.append(try ShopRow(record.cells, head))
                    continue
                }
                guard let charge = try columns.charge(record.cells) else { continue }
                if columns.identifiesForeignCharges, !charge.isOurs {
                    foreignCount += 1
                } else {
                    charges.append(charge)
                }
            } catch {
                throw CommandError("\(path), line \(record.line): \(error)")
            }
        }
        try addShopCharges(rows, path)
    }

    // MARK: the shop's own provider

    private static let shopColumns = ["reference", "amount", "currency", "refund_of"]

    /// A charge, or a refund of the charge that `refundOf` names.
    private struct ShopRow {
        let reference: String
        let refundOf: String?
        let currency: Currency
        let amount: Int64

        init(_ cells: [String], _ head: [String]) throws(CommandError) {
            let row = Dictionary(zip(head, cells)) { first, _ in first }
            (reference, refundOf) = (row["reference"] ?? "", row["refund_of"]?.nonEmpty)
            currency = Currency(row["currency"] ?? "")
            amount = try currency.minorUnits(inTable: row["amount"] ?? "")
            guard !reference.isEmpty, currency.code.count == 3, cells.count <= head.count else {
                throw CommandError("this line lacks its reference or currency, or has more cells")
            }
        }
    }

    private mutating func addShopCharges(_ rows: [ShopRow], _ path: String) throws(CommandError) {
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
            charges.append(
                Charge(
                    id: row.reference, names: [row.reference], amount: row.amount,
                    refunded: own.sum(\.amount), currency: row.currency, isOwn: true,
                    refunds: own.map { ($0.reference, $0.amount) }))
        }
        if let charge = refunds.keys.min() {
            throw CommandError("\(path) has a refund of \(charge), but not that charge")
        }
    }
}

/// Finds the needed columns in Stripe's or Razorpay's table, and reads a row as a charge.
private struct ChargeColumns {
    private let columnIndexes: [String: Int]

    /// The field of Stripe's metadata or Razorpay's notes that has Holdfast's payment id.
    private static let ourIDField = "holdfast_attempt"
    private static let ourIDColumn = "\(ourIDField) (metadata)"
    /// Razorpay's dashboard says `id`, its report `Payment ID`.
    private static let idColumns = ["id", "payment_id"]
    private static let refundColumns = ["amount_refunded"]
    private static let orderIDColumn = "order_id"

    /// The statuses that the two dashboards export, in lower case.
    private enum Status: String {
        case paid, succeeded, captured, refunded
        case failed, canceled, cancelled, blocked, created, authorized, uncaptured

        var hasTakenMoney: Bool { [.paid, .succeeded, .captured, .refunded].contains(self) }
    }

    init(_ names: [String], _ path: String) throws(CommandError) {
        columnIndexes = Dictionary(zip(names, names.indices)) { first, _ in first }
        let isFromRazorpay = columnIndexes[Self.orderIDColumn] != nil
        // Razorpay's report has no refund column. Its status shows what was refunded.
        let refunds = isFromRazorpay ? [] : [Self.refundColumns]
        for names in [Self.idColumns, ["amount"], ["currency"]] + refunds
        where !names.contains(where: { columnIndexes[$0] != nil }) {
            throw CommandError(
                "\(path) has no column \(names[0]); export all columns. Your own provider's list "
                    + "needs the columns reference, amount, currency and refund_of")
        }
        guard identifiesForeignCharges || isFromRazorpay else {
            throw CommandError(
                "\(path) has no column \(Self.ourIDColumn); export all columns and the metadata. "
                    + "If you already did, none of the charges came from Holdfast")
        }
    }

    /// Whether a charge without a Holdfast id certainly belongs to another shop.
    var identifiesForeignCharges: Bool { columnIndexes[Self.ourIDKey] != nil }
    private static let ourIDKey = ourIDColumn.replacing(" ", with: "_")

    /// Nil if no money was taken.
    func charge(_ cells: [String]) throws(CommandError) -> Charge? {
        /// The cell in the first of these columns that the table has. Nil if it is blank.
        func cell(_ names: [String]) -> String? {
            let index = names.lazy.compactMap { columnIndexes[$0] }.first
            return index.flatMap { cells.indices.contains($0) ? cells[$0].nonEmpty : nil }
        }
        let statusText = cell(["status"])?.lowercased()
        let status = statusText.flatMap(Status.init)
        guard let id = cell(Self.idColumns) else {
            // Stripe lists an attempt that has charged nothing without an id.
            if statusText != nil, status?.hasTakenMoney != true { return nil }
            throw CommandError("this charge has no id")
        }
        // A charge with an id counts as paid, unless a cell says that it isn't.
        let isUncaptured = ["false", "0"].contains(cell(["captured"])?.lowercased())
        guard !isUncaptured, status?.hasTakenMoney != false else { return nil }
        let notes = cell(["notes"]).flatMap { try? JSONValue(parsing: Array($0.utf8)) }
        let holdfastID = (notes?[Self.ourIDField]?.text ?? cell([Self.ourIDKey]))?.nonEmpty
        let names = [holdfastID, cell(["paymentintent_id"]), cell([Self.orderIDColumn]), id]
        let currency = Currency(cell(["currency"]) ?? "")
        let amount = try currency.minorUnits(inTable: cell(["amount"]) ?? "")
        var refunded = status == .refunded ? amount : 0
        if let text = cell(Self.refundColumns) { refunded = try currency.minorUnits(inTable: text) }
        return Charge(
            id: id, names: names.compactMap(\.self), amount: amount, refunded: refunded,
            currency: currency, isOurs: holdfastID != nil,
            paidAt: cell(["created_date_(utc)", "created_(utc)", "created_at"]),
            payer: cell(["customer_email", "email"]))
    }
}
