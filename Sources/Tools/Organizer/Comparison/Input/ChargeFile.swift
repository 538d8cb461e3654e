import CommandSupport
import HTTPProtocol
import Primitives
import SeatingPlans

// Reads a payment provider's list of charges for `holdfast reconcile` and `holdfast order compare`.

extension Charge {
    /// Decodes an element of `GET /charges`. Nil if it lacks an amount or an id.
    fileprivate init?(_ charge: JSONValue, for purpose: ChargeFile.Purpose) {
        let holdfastID = charge.id("attempt_id")
        let names = [holdfastID, charge.id("payment_id")].compactMap(\.self)
        let refunded = charge["amount_refunded"] == nil ? 0 : charge.money("amount_refunded")
        guard let amount = charge.money("amount"), let refunded, let id = names.last else {
            return nil
        }
        self.init(
            id: id, names: names, amount: amount, refunded: refunded, currency: charge.currency,
            isOurs: holdfastID != nil, chargedBack: charge.money("amount_lost") ?? 0)
        guard purpose == .repair else { return }
        let keys = charge["metadata"]?.members.map(\.key) ?? []
        add(fromStripe: Purchase(reference: id, keys: keys) { charge["metadata"]?.id($0) })
        purchase?.isDisputed = chargedBack > 0 || charge["amount_withheld"] != nil
    }
}

/// A list of charges: a CSV from Stripe's or Razorpay's dashboard or from the shop's own provider,
/// or the JSON of `GET /charges` from the simulated provider and the stand-ins.
///
/// A shop's own CSV has the columns `reference,amount,currency,refund_of`. The rows
/// `ch_1,80.00,EUR,` and `re_1,15.00,EUR,ch_1` are one charge of 80 EUR, of which 15 EUR were
/// refunded. The further columns `payment_id`, `event_id`, `seat_ids` and `user_id` say what a
/// charge has bought.
struct ChargeFile {
    enum Purpose {
        /// Needs the metadata of Holdfast or of the shop, and leaves out the charges that lack it.
        case repair
        /// Takes every charge whose money has arrived, once.
        case reconciliation
    }

    private let purpose: Purpose
    private let words: StatusWords
    private(set) var charges: [Charge] = []
    /// The number of charges that don't come from a Holdfast cluster.
    private(set) var foreignCount = 0
    /// Whether the file has nothing at all.
    private(set) var isBlank = false
    /// The columns that the provider can export, and without which charges may seem to differ.
    private(set) var missingColumns: [String] = []
    /// Whether one of those columns is needed to see all the money that has gone back.
    private(set) var hidesLosses = false
    /// The charges that the file lacks although it has their refunds, as a month's export does.
    private(set) var chargesWithOnlyRefunds: [String] = []
    /// One for each row without an id.
    private(set) var warnings: [String] = []

    /// - Parameter statuses: the values of `--status`.
    init(
        _ path: String, for purpose: Purpose = .repair, statuses: [String] = [],
        encoding: String? = nil
    ) throws {
        self.purpose = purpose
        words = try StatusWords(statuses)
        let text = try InputFile.export(at: path, encoding: encoding)
        if text.isBlank {
            isBlank = true
        } else if text.bytes.first(where: { $0 > 0x20 }) == UInt8(ascii: "{") {
            try read(InputFile.naming(path, text.json), path)
        } else if let table = try ChargeTable(text, path) {
            let isShopsOwnList = Set(Self.shopColumns).isSubset(of: table.names)
            try isShopsOwnList ? readShopsList(table, path) : readExport(table, path)
        } else {
            throw DashboardColumns.error(missing: "amount", path)
        }
        if purpose == .reconciliation { try removeRepetitions(path) }
    }

    /// Exports that were joined may overlap.
    private mutating func removeRepetitions(_ path: String) throws {
        var nets: [String: Int64] = [:]
        charges = try charges.filter { charge in
            guard charge.unknownStatuses.isEmpty else { return true }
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
            guard let charge = Charge(document, for: purpose) else {
                throw CommandError("\(path) has a charge without an amount or an id")
            }
            return charge
        }
    }

    private mutating func readExport(_ table: ChargeTable, _ path: String) throws(CommandError) {
        let columns = try DashboardColumns(table.names, path, for: purpose, words)
        missingColumns = columns.missing
        hidesLosses = columns.hidesLosses
        // One id of theirs is enough, because the export may also have a line with totals.
        var isTheirs: Bool?
        try table.forEachRow(of: path) { row in
            guard columns.meaning(of: row) != .failed else { return }
            guard let id = row["id", "payment_id"] else { return warnOfMissingID(row, path) }
            isTheirs = isTheirs == true || columns.isTheirs(id, row)
            let charge = try columns.charge(id, row)
            if purpose == .repair, columns.identifiesForeignCharges, !charge.isOurs {
                foreignCount += 1
            } else {
                charges.append(charge)
            }
        }
        guard isTheirs != false else {
            throw DashboardColumns.error("\(path) has neither Stripe's nor Razorpay's ids")
        }
    }

    private mutating func warnOfMissingID(_ row: ChargeTable.Row, _ path: String) {
        let effect = row["refund_of"].map { "counts as a refund of \($0)" } ?? "isn't compared"
        warnings.append("\(path), line \(row.line) has no id, and \(effect)")
    }

    // MARK: the shop's own provider

    private static let shopColumns = ["reference", "amount", "currency", "refund_of"]

    /// A charge, or a refund of the charge that `refundOf` names.
    private struct ShopRow {
        let reference: String
        let refundOf: String?
        let currency: Currency
        let amount: Int64
        let status: String
        let purchase: Charge.Purchase?

        init(_ row: ChargeTable.Row, reference: String) throws(CommandError) {
            self.reference = reference
            refundOf = row["refund_of"]
            currency = row.currency
            amount = try row.amount()
            status = row.status
            purchase = Charge.Purchase(reference: reference) { row[$0] }
            guard currency.code.count == 3, !row.isTooLong else {
                throw CommandError("this line lacks its currency, or has more cells")
            }
        }
    }

    private mutating func shopRows(_ table: ChargeTable, _ path: String) throws(CommandError)
        -> [ShopRow]
    {
        var rows: [ShopRow] = []
        var listed: Set<[String?]> = []
        let furtherColumns = table.names.filter { !Self.shopColumns.contains($0) && $0 != "status" }
        try table.forEachRow(of: path) { line in
            guard words[line.status] != .failed else { return }
            if line["reference"] == nil { warnOfMissingID(line, path) }
            // If a refund were left out for lack of an id, the repair would have it paid again.
            guard let reference = line["reference"] ?? line["refund_of"] else { return }
            let row = try ShopRow(line, reference: reference)
            // Exports that were joined may overlap. But if a further cell differs, such as a date,
            // the provider has done the same thing twice. Only a status may change in between.
            let cells =
                [row.reference, row.refundOf, row.currency.code, "\(row.amount)"]
                + furtherColumns.map { line[$0] } + [words[row.status]?.rawValue ?? row.status]
            if listed.insert(cells).inserted || purpose == .repair { rows.append(row) }
        }
        return rows
    }

    private mutating func readShopsList(_ table: ChargeTable, _ path: String) throws(CommandError) {
        let rows = try shopRows(table, path)
        var rowsByCharge = Dictionary(grouping: rows) { $0.refundOf ?? $0.reference }
        for row in rows where row.refundOf == nil {
            guard let own = rowsByCharge.removeValue(forKey: row.reference) else { continue }
            charges.append(try charge(row, among: own, path))
        }
        chargesWithOnlyRefunds = rowsByCharge.keys.sorted()
        if purpose == .repair, let charge = chargesWithOnlyRefunds.first {
            throw CommandError("\(path) has a refund of \(charge), but not that charge")
        }
    }

    /// - Parameter rows: all rows of the charge and its refunds.
    private func charge(_ row: ShopRow, among rows: [ShopRow], _ path: String) throws(CommandError)
        -> Charge
    {
        let known = rows.filter { words[$0.status] != nil }
        let refunds = known.filter { $0.refundOf != nil }
        guard known.count - refunds.count <= 1 else {
            throw CommandError("\(path) has the charge \(row.reference) twice")
        }
        guard purpose == .repair || refunds.allSatisfy({ $0.currency.code == row.currency.code })
        else { throw CommandError("\(path) has a refund of \(row.reference) in another currency") }
        let isRefundedWithoutRow = row.status == "refunded" && refunds.isEmpty
        var charge = Charge(
            id: row.reference, names: [row.reference], amount: row.amount,
            refunded: isRefundedWithoutRow ? row.amount : refunds.sum(\.amount),
            currency: row.currency, isOwn: true, refunds: refunds.map { ($0.reference, $0.amount) },
            unknownStatuses: rows.filter { words[$0.status] == nil }.map {
                UnknownStatus(row: $0.reference, word: $0.status)
            })
        if purpose == .repair { charge.add(row.purchase) }
        return charge
    }
}
