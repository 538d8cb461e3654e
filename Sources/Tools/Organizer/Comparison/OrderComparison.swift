import CommandSupport
import HTTPProtocol
import SystemIO

/// `holdfast order compare`: after a restoration, finds orders that the cluster has lost, and those
/// whose seats or money were given back since.
enum OrderComparison {
    static var verb: Subcommand.Verb {
        .init(
            "compare", ["CHARGES"], options: ["--changes", "--keep-for"], repeatable: ["--event"],
            run)
    }

    private static func run(_ arguments: CommandWords) throws {
        let file = try ChargeFile(arguments.words[0])
        let findings = try findings(in: file, arguments)
        guard arguments.form == .text else { return writeList(findings.map(json)) }
        if !findings.isEmpty {
            let head = ["PAYMENT", "AMOUNT", "PAID", "BUYER", "EVENT", "SEATS", "DO"]
            writeToStandardOutput(textTable(head, findings.map(row)))
        }
        let foreign = file.foreignCount > 0 ? ", \(file.foreignCount) of other shops ignored" : ""
        writeToStandardOutput(
            "\(file.charges.count) charges\(foreign); \(findings.count) lines need your attention\n"
        )
        let codes = Dictionary(
            findings.compactMap { finding in
                finding.code.map { (finding.order?.event ?? "", $0) }
            }
        ) { first, _ in first }
        guard !codes.isEmpty else { return }
        writeToStandardOutput(
            """
            To honour an order, hold its seats with the allotment and its code, and commit with
            `paid` and the first column as its `reference`. The codes:

            """)
        for (event, code) in codes.sorted(by: { $0.key < $1.key }) {
            writeToStandardOutput("  \(event)  \(code)\n")
        }
    }

    static func findings(
        in file: ChargeFile, _ arguments: CommandWords
    ) throws -> [Comparison.Finding] {
        let client = try OrganizerClient(arguments)
        let shop = try arguments.value("--changes").map { try ShopRecords($0) } ?? ShopRecords()
        let books = try ClusterBooks(
            client, named: arguments.values("--event"), others: Set(shop.events.keys))
        var comparison = Comparison(
            client, shop, books, file.charges, keptFor: arguments.value("--keep-for"))
        return try comparison.run()
    }

    private static func row(_ finding: Comparison.Finding) -> [String] {
        let (charge, order) = (finding.charge, finding.order)
        let currency = charge?.currency ?? order?.currency
        let amount = charge.map { $0.amount - $0.refunded } ?? order?.amount
        let money = currency.flatMap { code in amount.map { "\(code.text($0)) \(code.code)" } }
        return [
            finding.id, money ?? "", charge?.paidAt ?? order?.payment ?? "",
            order?.user ?? charge?.payer ?? "", order?.event ?? "",
            order?.seats.joined(separator: " ") ?? "", finding.advice,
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
            object.field("advice", finding.advice)
        }
        return (try? JSONValue(parsing: bytes)) ?? .null
    }
}
