import CommandSupport
import HTTPProtocol
import Primitives
import SeatingPlans
import SystemIO

/// `holdfast order import`: books the orders that another system has sold.
///
/// `OrderTable` reads the file, `ImportPlan` finds the orders that aren't booked yet, and
/// `ImportBooking` books them as they were. No payment provider is asked.
struct OrderImport {
    struct Options {
        var event: String
        var file: String
        var columns: [ColumnChoice]
        var skips: [String]
        var expectedSeats: Int?
        var expectedTotal: String?
        /// The command line, which may answer the question about the figures.
        var arguments: ParsedArguments
        var isDryRun: Bool
        var sendsMail: Bool
        var form: ParsedArguments.Form
    }

    /// How many orders a dry run shows, and how many errors or notes of one kind are printed.
    private static let examplesMax = 5

    let options: Options
    let client: OrganizerClient
    private var eventPath: String { path("/events", options.event) }

    static var verb: Subcommand {
        .client(
            "import", "book the orders that another system has sold",
            description: """
                FILE is a CSV table with a line for each seat or for each order, under a header such
                as Order,Seat,Amount,Name,Email. It may also come from `holdfast order list --csv`.
                No card is charged, and the ledger shows the method `import`.

                Give the old system's figures with --expect-seats and --expect-total, because the
                import can't know what other columns mean. It shows their values, and asks unless
                both figures match. Nothing is booked if a line is bad, or if a figure differs.

                If the import is interrupted, its seats stay off sale. Run it again, and it books
                the remaining orders. See MovingIn.md in the manual.
                """,
            parameters: [
                .positional("EVENT"), .positional("FILE", "the table; `-` reads standard input"),
                .option("--expect-seats N", "how many seats the old system has sold"),
                .option("--expect-total AMOUNT", "what was paid for them, such as 1250.00"),
                .option(
                    "--skip COLUMN=VALUE",
                    "leave out the lines with this value. `COLUMN=` leaves out those without one"
                ).repeatable,
                .option("--dry-run", "check the table, show a few orders, and change nothing"),
                .option(
                    "--column NAME=ROLE",
                    "how to read a column. NAME may be the column's number.",
                    "The roles are \(ColumnChoice.roles)"
                ).repeatable,
                .option("--mail", "have `holdfast mail` send the buyers their new tickets"),
                InputFile.encoding, .yes,
            ],
            examples: [
                "holdfast order import evt_… sold.csv --dry-run",
                "holdfast order import evt_… sold.csv --expect-seats 50 --expect-total 1250.00",
                "holdfast order import evt_… sold.csv --skip Night=Friday --mail",
            ]
        ) { arguments in
            if let skip = arguments.values("--skip").first(where: { !$0.contains("=") }) {
                throw CommandError.misused("--skip \(skip) must be COLUMN=VALUE")
            }
            let options = Options(
                event: arguments.positionals[0], file: arguments.positionals[1],
                columns: try ColumnChoice.parse(arguments.values("--column")),
                skips: arguments.values("--skip"),
                expectedSeats: try arguments.integer("--expect-seats"),
                expectedTotal: arguments.value("--expect-total"),
                arguments: arguments,
                isDryRun: arguments.has("--dry-run"), sendsMail: arguments.has("--mail"),
                form: arguments.form)
            try OrderImport(options: options, client: OrganizerClient(arguments)).run()
        }
    }

    func run() throws {
        let file = try InputFile.bytes(
            at: options.file, encoding: options.arguments.value("--encoding"))
        var (event, hall) = try readEvent()
        let expected = try ExpectedTotals(
            seats: options.expectedSeats, total: options.expectedTotal, in: event.currency)
        let table = try readTable(file, for: event, hall)
        try check(table, against: expected)
        var work = try prepare(table, event, hall)
        Self.report(work.plan.notes)
        if !options.isDryRun, !options.arguments.has("--yes"), !expected.confirm(table),
            !work.plan.orders.isEmpty
        {
            try ask(about: table, work.plan)
            // The sale has gone on while the user was thinking.
            (event, hall) = try readEvent()
            work = try prepare(table, event, hall)
        }
        if !options.isDryRun {
            do {
                try book(work.plan, of: table.orders, work.sale, work.former)
            } catch {
                throw CommandError(
                    "\(error)\nThe import is incomplete. Run it again to continue.")
            }
        }
        printSummary(work.plan, event.currency)
    }

    // MARK: checking

    private func readEvent() throws -> (JSONValue, HallSeats) {
        let event = try client.read(eventPath + "?consistency=linearizable").document
        let map = try client.read(eventPath + "/seatmap?consistency=linearizable").document
        return (event ?? .null, HallSeats(map ?? .null))
    }

    private func readTable(_ file: [UInt8], for event: JSONValue, _ hall: HallSeats) throws
        -> OrderTable
    {
        do {
            return try OrderTable(
                file, choices: options.columns, skips: options.skips, for: EventOverview(event),
                hall)
        } catch let error as PlanErrors {
            throw failure(error.errors)
        } catch let fault as PlanError {
            throw failure([fault])
        }
    }

    /// Shows how the table was read. Unless both figures match, throws if that is in doubt.
    private func check(_ table: OrderTable, against expected: ExpectedTotals) throws {
        Self.report(table.notes)
        for line in table.ignoredValues.compactMap(\.summary) { writeToStandardError(line + "\n") }
        guard !expected.confirm(table) else { return }
        // The table's other errors may only follow from a wrong reading, and they spoil its totals.
        let difference = table.errors.isEmpty ? expected.difference(from: table) : nil
        let faults = table.idleSkips + table.doubts + [difference].compactMap(\.self)
        guard faults.isEmpty else { throw failure(faults + table.errors) }
    }

    /// Finds what is left to book, and throws if a line or the event prevents it.
    private func prepare(_ table: OrderTable, _ event: JSONValue, _ hall: HallSeats) throws
        -> (plan: ImportPlan, sale: ImportPlan.Sale, former: FormerImport)
    {
        let former = try FormerImport(client, event, hall)
        let sale = try readSale(event, hall, former, table.orders)
        let plan = ImportPlan(table.orders, void: table.voidLines + table.skippedLines, sale)
        guard table.errors.isEmpty, plan.errors.isEmpty else {
            Self.report(plan.notes)
            throw failure(table.errors + plan.errors)
        }
        guard !table.orders.isEmpty else {
            Self.report(plan.notes)
            throw failure([PlanError(line: nil, "the table has no sold seats")])
        }
        if !plan.orders.isEmpty, !sale.event.status.isOnSaleOrPaused {
            throw CommandError("the event is \(sale.event.status), so it takes no orders")
        }
        return (plan, sale, former)
    }

    private func ask(about table: OrderTable, _ plan: ImportPlan) throws {
        let earlier =
            plan.imported.isEmpty
            ? "" : ", including orders that are already imported (\(plan.imported.count))"
        try awaitYes(
            to: "The table has \(table.figures)\(earlier). Are these the old system's figures?",
            options.arguments)
    }

    private func readOrders() throws -> [OrderState] {
        try client.list(eventPath + "/orders").map(OrderState.init)
    }

    private func readSale(
        _ event: JSONValue, _ hall: HallSeats, _ former: FormerImport, _ table: [SoldOrder]
    ) throws -> ImportPlan.Sale {
        var sale = ImportPlan.Sale(event: EventState(event), hall: hall, orders: try readOrders())
        sale.keptSeats = former.keptSeats
        for exchange in sale.orders.filter(\.isBooked).compactMap(\.exchange) {
            sale.lostSeats[exchange.order, default: []] += exchange.seats
        }
        // If an imported order has fewer seats than the table, read which seats were cancelled.
        let imported = sale.orders.byImportReference
        for order in table {
            guard let booked = imported[order.paymentReference],
                booked.listedSeats.count < order.tickets.count
            else { continue }
            let history = try client.read(path("/orders", booked.id, "?expand=history")).document
            sale.lostSeats[booked.id, default: []] +=
                history?.list("removals").flatMap(\.seatIDs) ?? []
        }
        sale.awaitedSeats = try client.awaitedSeats(at: sale.event.id)
        return sale
    }

    // MARK: booking

    private func book(
        _ plan: ImportPlan, of table: [SoldOrder], _ sale: ImportPlan.Sale, _ former: FormerImport
    ) throws {
        let event = sale.event.id
        try former.undoPreparations()
        if options.sendsMail { try resendTickets(of: plan.imported) }
        try ImportBooking(plan, at: event, sendsMail: options.sendsMail, client).run()
        try former.handOver(plan.imported, to: table)
        if case let left = plan.abandonedSeats.subtracting(sale.keptSeats), !left.isEmpty {
            Self.report([Self.advice(aboutAwaited: left.count, at: event)])
        }
        guard !plan.abandonedSeats.isDisjoint(with: sale.keptSeats), let advice = former.advice
        else { return try former.close() }
        Self.report([advice])
    }

    static func advice(aboutAwaited count: Int, at event: String) -> String {
        "\(count == 1 ? "1 seat stays" : "\(count) seats stay") off sale until an import, or a "
            + "restore's repair, books their orders. If nobody has paid for any of them, run "
            + "`holdfast event unblock \(event) '*' --until-booked`"
    }

    /// Asks for the tickets of orders that an earlier run has booked without `--mail`.
    private func resendTickets(of orders: [OrderState]) throws {
        let silent = orders.filter {
            $0.status == .confirmed && $0.metadata?[ImportMark.mailKey] == nil
        }
        let addresses = Set(silent.compactMap { $0.holder.email }).sorted()
        for (index, address) in addresses.enumerated() {
            if index.isMultiple(of: 1_000) {
                writeToStandardError("requesting mail for \(addresses.count - index) addresses\n")
            }
            _ = try client.sendWrite(
                .post, eventPath + "/resend", jsonBody { $0.field("email", address) })
        }
    }

    // MARK: output

    static func report(_ notes: [String]) {
        let shown = Self.countingRepeats(notes.map { ($0, $0) })
        for note in shown { writeToStandardError("note: \(note.lineForTerminal)\n") }
    }

    /// Keeps the first few messages of each kind, and counts the others. Messages are of one kind
    /// if they begin alike, apart from quoted texts, ids and numbers.
    private static func countingRepeats(_ messages: [(text: String, kind: String)]) -> [String] {
        let kinds = messages.map { message in
            let parts = message.kind.split(
                omittingEmptySubsequences: false, whereSeparator: "\"`".contains)
            return stride(from: 0, to: parts.count, by: 2).flatMap {
                parts[$0].split(separator: " ")
            }
            .filter { !$0.contains { $0.isNumber || $0.isUppercase } }.prefix(5)
        }
        let groups = Dictionary(grouping: messages.indices) { kinds[$0] }
        return messages.indices.flatMap { index -> [String] in
            let group = groups[kinds[index]] ?? []
            guard group.count > examplesMax, index >= group[examplesMax - 1] else {
                return [messages[index].text]
            }
            let count = "and \(group.count - examplesMax) more like this, \(group.count) in all"
            return index == group[examplesMax - 1] ? [messages[index].text, count] : []
        }
    }

    private func failure(_ faults: [PlanError]) -> CommandError {
        let sorted = faults.sorted { $0.location.line ?? 0 < $1.location.line ?? 0 }
        if options.form == .json {
            writeToStandardOutput(
                json: jsonBody { object in
                    object.array("errors") { errors in for fault in sorted { errors.element(fault) }
                    }
                })
        }
        let file = options.file == "-" ? "standard input" : options.file
        for line in Self.countingRepeats(sorted.map { ("\($0)", $0.message) }) {
            writeToStandardError("\(file): \(line)\n")
        }
        let count = faults.count == 1 ? "one place" : "\(faults.count) places"
        return CommandError("\(file) has errors in \(count), so nothing was booked")
    }

    private func printSummary(_ plan: ImportPlan, _ currency: Currency) {
        let seats = plan.orders.sum { Int64($0.tickets.count) }
        let amount = plan.orders.sum(\.amount)
        guard options.form == .text else {
            let summary: JSONValue = .fields([
                "dry_run": .boolean(options.isDryRun), "orders": .integer(Int64(plan.orders.count)),
                "seats": .integer(seats), "amount": .integer(amount),
                "currency": .string(currency.code),
                "already_imported": .integer(Int64(plan.imported.count)),
            ])
            return writeToStandardOutput(json: summary.bytes)
        }
        writeToStandardOutput(
            factList([
                (options.isDryRun ? "orders to book" : "orders booked", "\(plan.orders.count)"),
                ("seats", "\(seats)"),
                ("amount", "\(currency.text(amount)) \(currency.code)"),
                ("already imported", "\(plan.imported.count)"),
            ]))
        guard options.isDryRun, !plan.orders.isEmpty else { return }
        let rows = plan.orders.prefix(Self.examplesMax).map { order -> [String?] in
            let seats = order.tickets.map { "\($0.seat) (\(currency.text($0.price)))" }
            return [
                order.number, order.name, currency.text(order.amount),
                seats.joined(separator: ", "),
            ]
        }
        writeToStandardOutput("\n" + textTable(["ORDER", "NAME", "AMOUNT", "SEATS"], sparse: rows))
    }
}
