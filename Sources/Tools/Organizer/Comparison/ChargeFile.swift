import CommandSupport
import HTTPProtocol
import Primitives
import API
import SeatingPlans
import SystemIO

/// Money that a payment provider has taken, as its dashboard exports it.
struct Charge {
    /// The provider's id.
    var id: String
    /// The ids that the cluster may know the payment by: its own, and the provider's.
    var names: [String]
    var amount: Int64
    var refunded: Int64
    var currency: Currency
    /// Whether a Holdfast cluster certainly created the charge.
    var isOurs = true
    var paidAt = ""
    var payer = ""
}

/// A list of charges: a CSV from Stripe's or Razorpay's dashboard, or the JSON of `GET /charges`
/// from the simulated provider and the stand-ins.
struct ChargeFile {
    private(set) var charges: [Charge] = []
    /// The number of charges that don't come from a Holdfast cluster.
    private(set) var foreignCount = 0

    init(_ path: String) throws {
        let bytes = try readFile(path == "-" ? "/dev/stdin" : path)
        let text = bytes.decodedText ?? bytes
        if text.first(where: { $0 > 0x20 }) == UInt8(ascii: "{") {
            try read(JSONValue(parsing: text), path)
        } else {
            // A spreadsheet with decimal commas separates fields with semicolons.
            let head = text.prefix { $0 != UInt8(ascii: "\n") }
            let isSaved = !head.contains(UInt8(ascii: ",")) && head.contains(UInt8(ascii: ";"))
            let separator = isSaved ? UInt8(ascii: ";") : UInt8(ascii: ",")
            try read(DelimitedText(text, separator: separator), path)
        }
    }

    private mutating func read(_ report: JSONValue, _ path: String) throws(CommandFailure) {
        guard case .array? = report["data"] else {
            throw CommandFailure("\(path) has no list of charges, `data`")
        }
        charges = try report.list("data").map { charge throws(CommandFailure) in
            guard let amount = charge["amount"]?.integer else {
                throw CommandFailure("\(path) has a charge without an amount")
            }
            let names = ["attempt_id", "payment_id"].compactMap { charge[$0]?.text }
            return Charge(
                id: names.last ?? "", names: names, amount: amount,
                refunded: charge["amount_refunded"]?.integer ?? 0,
                currency: Currency(charge["currency"]?.text ?? ""),
                isOurs: charge["attempt_id"]?.text != nil)
        }
    }

    private mutating func read(_ table: DelimitedText, _ path: String) throws(CommandFailure) {
        var table = table
        let columns = try ChargeColumns(table.next()?.cells ?? [], path)
        while let record = table.next() {
            do throws(CommandFailure) {
                guard !record.isOpen else { throw CommandFailure("unclosed quote") }
                guard let charge = try columns.charge(record.cells) else { continue }
                if columns.tellForeign, !charge.isOurs {
                    foreignCount += 1
                } else {
                    charges.append(charge)
                }
            } catch {
                throw CommandFailure("\(path), line \(record.line): \(error)")
            }
        }
    }
}

/// The column layouts of Stripe's and Razorpay's tables.
private struct ChargeColumns {
    private let places: [String: Int]

    /// The field of Stripe's metadata or Razorpay's notes that has Holdfast's payment id.
    private static let ownIDField = "holdfast_attempt"
    private static let ownIDColumn = "\(ownIDField) (metadata)"
    /// Razorpay's dashboard says `id`, its report `Payment ID`.
    private static let idColumns = ["id", "payment_id"]
    private static let refundColumns = ["amount_refunded"]
    private static let orderIDColumn = "order_id"
    /// Statuses in which no money was taken.
    private static let unpaid: Set = [
        "failed", "canceled", "cancelled", "blocked", "created", "authorized", "uncaptured",
    ]

    init(_ head: [String], _ path: String) throws(CommandFailure) {
        let names = head.map { $0.lowercased().replacing(" ", with: "_") }
        places = Dictionary(zip(names, names.indices)) { first, _ in first }
        let isRazorpays = places[Self.orderIDColumn] != nil
        // Razorpay's report has no refund column. Its status shows what was refunded.
        let refunds = isRazorpays ? [] : [Self.refundColumns]
        for names in [Self.idColumns, ["amount"], ["currency"]] + refunds
        where !names.contains(where: { places[$0] != nil }) {
            throw CommandFailure("\(path) has no column \(names[0]); export all columns")
        }
        guard tellForeign || isRazorpays else {
            throw CommandFailure(
                "\(path) has no column \(Self.ownIDColumn); export all columns and the metadata. "
                    + "If you already did, none of the charges came from Holdfast")
        }
    }

    /// Whether a charge without a Holdfast id certainly belongs to another shop.
    var tellForeign: Bool { places[Self.ownIDKey] != nil }
    private static let ownIDKey = ownIDColumn.replacing(" ", with: "_")

    /// Nil if no money was taken.
    func charge(_ cells: [String]) throws(CommandFailure) -> Charge? {
        func cell(_ names: [String]) -> String {
            let place = names.lazy.compactMap { places[$0] }.first
            return place.flatMap { cells.indices.contains($0) ? cells[$0] : nil } ?? ""
        }
        let id = cell(Self.idColumns)
        let status = cell(["status"]).lowercased()
        guard !id.isEmpty, !["false", "0"].contains(cell(["captured"]).lowercased()),
            !Self.unpaid.contains(status)
        else { return nil }
        let notes = try? JSONValue(parsing: Array(cell(["notes"]).utf8))
        let ownID = notes?[Self.ownIDField]?.text ?? cell([Self.ownIDKey])
        let names = [ownID, cell(["paymentintent_id"]), cell([Self.orderIDColumn]), id]
        let currency = Currency(cell(["currency"]))
        let amount = try currency.minorUnits(inTable: cell(["amount"]))
        let refunded = cell(Self.refundColumns)
        return Charge(
            id: id, names: names.filter { !$0.isEmpty }, amount: amount,
            refunded: refunded.isEmpty
                ? status == "refunded" ? amount : 0 : try currency.minorUnits(inTable: refunded),
            currency: currency, isOurs: !ownID.isEmpty,
            paidAt: cell(["created_date_(utc)", "created_(utc)", "created_at"]),
            payer: cell(["customer_email", "email"]))
    }
}
