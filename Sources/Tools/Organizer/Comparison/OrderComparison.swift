import CommandSupport
import HTTPProtocol
import Primitives
import SystemIO

/// `holdfast order compare`: after a restoration, finds orders that the cluster has lost, and those
/// whose seats or money were given back since.
enum OrderComparison {
    static var verb: Subcommand.Verb {
        .init(
            "compare", ["CHARGES"], options: ["--changes", "--keep-for"], repeatable: ["--event"],
            flags: ["--honour"], run)
    }

    private static func run(_ arguments: ParsedArguments) throws {
        let file = try ChargeFile(arguments.words[0])
        let comparison = try compare(file, arguments)
        let (findings, honoured) = (comparison.findings, comparison.honoured)
        guard arguments.form == .text else {
            return writeList((findings + (arguments.has("--honour") ? honoured : [])).map(json))
        }
        let head = ["PAYMENT", "AMOUNT", "PAID", "BUYER", "EVENT", "SEATS", "CONTACT", "DO"]
        if !findings.isEmpty { writeToStandardOutput(textTable(head, findings.map(row))) }
        let foreign = file.foreignCount > 0 ? ", \(file.foreignCount) of other shops ignored" : ""
        writeToStandardOutput(
            "\(file.charges.count) charges\(foreign); \(findings.count) lines need your attention\n"
        )
        printCodes(of: findings)
        guard !honoured.isEmpty else { return }
        let rows = honoured.map {
            [$0.order?.user ?? "", $0.contact, $0.order?.id ?? "", "/#order/\($0.newOrder ?? "")"]
        }
        writeToStandardOutput(
            "Write to these buyers. Their old links and ticket codes no longer work:\n"
                + textTable(["BUYER", "CONTACT", "OLD ORDER", "NEW LINK"], rows))
    }

    private static func printCodes(of findings: [Comparison.Finding]) {
        let codes = Dictionary(
            findings.compactMap { finding in
                finding.code.map { (finding.order?.event ?? "", $0) }
            }
        ) { first, _ in first }
        guard !codes.isEmpty else { return }
        writeToStandardOutput(
            """
            To honour the orders, resume their events and add --honour. To do it yourself, hold the
            seats with the allotment and its code, and commit with `paid` and the first column as
            its `reference`. Then send each buyer the new order's link. The codes:

            """)
        for (event, code) in codes.sorted(by: { $0.key < $1.key }) {
            writeToStandardOutput("  \(event)  \(code)\n")
        }
    }

    static func compare(_ file: ChargeFile, _ arguments: ParsedArguments) throws -> Comparison {
        let client = try OrganizerClient(arguments)
        // Groups may share an account and a shop, and what another group has isn't lost.
        let groups = client.groupsThatKnowKey
        let isCompared = { (id: String) in
            let group = Int(GroupID(ofID: id.utf8)?.rawValue ?? .max)
            return group >= groups.count || groups.numbers.contains(group)
        }
        let charges = file.charges.filter { $0.names.allSatisfy(isCompared) }
        if charges.count < file.charges.count {
            writeToStandardError(
                "\(file.charges.count - charges.count) of the charges are NOT compared, because "
                    + "this address or key doesn't reach their groups. Compare them there.\n")
        }
        let shop =
            try arguments.value("--changes").map { try ShopRecords($0, keeping: isCompared) }
            ?? ShopRecords()
        let keeper = arguments.value("--keep-for").map {
            SeatKeeper(client, allotment: $0, books: arguments.has("--honour"))
        }
        guard keeper != nil || !arguments.has("--honour") else {
            throw CommandFailure.misused("--honour needs --keep-for")
        }
        // An exchange frees seats that another lost order may wait for, and its order may have
        // later changes.
        while true {
            let books = try ClusterBooks(
                client, named: arguments.values("--event"), others: Set(shop.events.keys))
            var comparison = Comparison(shop, books, charges, keeper: keeper)
            try comparison.run()
            if !comparison.hasBooked { return comparison }
        }
    }

    private static func row(_ finding: Comparison.Finding) -> [String] {
        let (charge, order) = (finding.charge, finding.order)
        let currency = charge?.currency ?? order?.currency
        let amount = charge.map { $0.amount - $0.refunded } ?? order?.amount
        let money = currency.flatMap { code in amount.map { "\(code.text($0)) \(code.code)" } }
        return [
            finding.id, money ?? "", charge?.paidAt ?? order?.payment ?? "",
            order?.user ?? charge?.payer ?? "", order?.event ?? "",
            order?.seats.joined(separator: " ") ?? "", finding.contact, finding.advice,
        ]
    }

    private static func json(_ finding: Comparison.Finding) -> JSONValue {
        let (charge, order) = (finding.charge, finding.order)
        let bytes = jsonBody { object in
            object.field("reference", finding.id)
            object.field("charge", charge?.id)
            object.field("amount", charge?.amount ?? order?.amount)
            object.field("amount_refunded", charge?.refunded)
            object.field("currency", (charge?.currency ?? order?.currency)?.code)
            object.field("order_id", order?.id)
            object.field("event_id", order?.event)
            object.field("user_id", order?.user)
            object.array("seat_ids") { array in
                for seat in order?.seats ?? [] { array.element(seat) }
            }
            object.field("code", finding.code)
            object.field("contact", finding.contact.isEmpty ? nil : finding.contact)
            object.field("new_order_id", finding.newOrder)
            object.field("advice", finding.advice)
        }
        return (try? JSONValue(parsing: bytes)) ?? .null
    }
}
