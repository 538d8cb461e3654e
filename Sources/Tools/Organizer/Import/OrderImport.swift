import CommandSupport
import HTTPProtocol
import Primitives
import SeatingPlans
import SystemIO

/// `holdfast order import`: books the orders that another system has sold.
///
/// Each order becomes a hold with the old prices, and a commit with `paid`, so no payment provider
/// is asked. `OrderTable` reads the file, `ImportPlan` finds the orders that aren't booked yet,
/// `ImportFence` keeps buyers away from their seats, and `ImportWorkers` books them.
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

    /// A new cluster allows each user 20 holds a minute. If a user has more orders than this, such
    /// as a box office, each order is booked for a user of its own, and then handed over.
    private static let ordersPerUserMax = 10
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
                try book(work.plan, of: table.orders, work.sale, work.fence)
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
        -> (plan: ImportPlan, sale: ImportPlan.Sale, fence: ImportFence)
    {
        let fence = try ImportFence(client, event, hall)
        let sale = try readSale(event, hall, fence, table.orders)
        let plan = ImportPlan(table.orders, void: table.voidLines + table.skippedLines, sale)
        guard table.errors.isEmpty, plan.errors.isEmpty else {
            Self.report(plan.notes)
            throw failure(table.errors + plan.errors)
        }
        guard !table.orders.isEmpty else {
            Self.report(plan.notes)
            throw failure([PlanError(line: nil, "the table has no sold seats")])
        }
        if !plan.orders.isEmpty { try fence.checkEvent(at: SystemClock.wallNow()) }
        return (plan, sale, fence)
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
        _ event: JSONValue, _ hall: HallSeats, _ fence: ImportFence, _ table: [SoldOrder]
    ) throws -> ImportPlan.Sale {
        var sale = ImportPlan.Sale(event: EventState(event), hall: hall, orders: try readOrders())
        sale.keptSeats = Set(fence.keptSeats.keys)
        sale.seatsPerUserMax = event["max_seats_per_user"]?.integer
        // The limit of seats in a hold is a node's setting, which only the OpenAPI document shows.
        let schemas = (try? client.read("/openapi.json"))?.document?["components"]?["schemas"]
        if let limit = schemas?["HoldRequest"]?["properties"]?["seat_ids"]?["maxItems"]?.integer {
            sale.seatsPerOrderMax = limit
        }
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
        return sale
    }

    // MARK: booking

    private func book(
        _ plan: ImportPlan, of table: [SoldOrder], _ sale: ImportPlan.Sale, _ fence: ImportFence
    ) throws {
        let event = sale.event
        let allotments = try fence.keep(plan.orders, sale.hall)
        if options.sendsMail { try resendTickets(of: plan.imported) }
        var orderCountByUser: [String?: Int] = [:]
        for order in table { orderCountByUser[order.user, default: 0] += 1 }
        let jobs = zip(plan.orders, allotments).map { order, allotment in
            let user =
                orderCountByUser[order.user, default: 0] > Self.ordersPerUserMax ? nil : order.user
            let placeholder = SoldOrder.placeholderUser(
                for: order.paymentReference, event: event.id)
            return job(for: order, user: user ?? placeholder, event, allotment, code: fence.code)
        }
        do {
            if !jobs.isEmpty { try fence.resume() }
            try ImportWorkers(jobs, event: event.id).run(like: client)
        } catch {
            guard (try? fence.isTakenOver()) != true else {
                throw CommandError("another import of this event has begun; wait for its end")
            }
            try? fence.restorePause(hasResumed: true)
            throw error
        }
        try fence.restorePause(hasResumed: !jobs.isEmpty)
        // An order that was taken back and hasn't returned may be in another table.
        let current = sale.orders.filter { $0.isImported && !$0.isUnimported }
        let references = Set(
            table.map(\.paymentReference) + current.compactMap { $0.payment?.reference })
        let imported = sale.orders.filter {
            $0.isImported && references.contains($0.payment?.reference ?? "")
        }.flatMap { $0.listedSeats + (sale.lostSeats[$0.id] ?? []) }
        let left = try fence.release(imported: Set(imported))
        if !left.isEmpty {
            Self.report([
                "\(left.count) seats of an unfinished or mistaken import aren't in this table, "
                    + "and stay off sale. Import their table again. If they aren't sold, run "
                    + "`holdfast event unblock \(shellLine(positionals: [event.id] + left))`, "
                    + "and repeat this "
                    + "import"
            ])
        }
        // Orders have placeholder users if their user has too many, or after an interrupted run.
        let mayHavePlaceholders =
            orderCountByUser.contains { $0 != nil && $1 > Self.ordersPerUserMax }
            || plan.imported.contains { Self.hasPlaceholderUser($0, event: event.id) }
        if mayHavePlaceholders, table.contains(where: { $0.user != nil }) {
            try handOver(table, event: event.id)
        }
    }

    private func job(
        for order: SoldOrder, user: String, _ event: EventState, _ allotment: ImportFence.Allotment,
        code: String
    ) -> ImportWorkers.Job {
        // The key of a hold that has ended can't be used again, so each run has its own keys.
        let key = JSONValue.string(
            ImportFence.holdPrefix + Hex.encode(SecureRandom.bytes(count: 12)))
        let holder = JSONValue.members([
            "name": order.name.map(JSONValue.string), "email": order.email.map(JSONValue.string),
        ])
        let metadata =
            order.metadata + (options.sendsMail ? [.init(ImportMark.mailKey, .string("true"))] : [])
        let hold = JSONValue.members([
            "client_reservation_id": key, "user_id": .string(user),
            "seat_ids": .texts(order.tickets.map(\.seat)),
            "allotment": .string(allotment.rawValue), "code": .string(code),
            "ttl_seconds": event.holdSecondsMax.map(JSONValue.integer),
            "reference": .string(order.reference ?? order.number),
            "holder": holder.isEmpty ? nil : .object(holder),
            "metadata": metadata.isEmpty ? nil : .object(metadata),
        ])
        let fares = order.tickets.map {
            OrderState.Fare(seat: $0.seat, amount: $0.price, ticketType: $0.type)
        }
        let paid: JSONValue = .fields([
            "method": .string(ImportMark.method), "reference": .string(order.paymentReference),
            "amount": .integer(order.amount), "currency": .string(event.currency),
        ])
        return ImportWorkers.Job(
            line: order.line, hold: JSONValue.object(hold + Booking.fields(of: fares)).bytes,
            commit: JSONValue.fields(["idempotency_key": key, "paid": paid]).bytes)
    }

    private static func hasPlaceholderUser(_ order: OrderState, event: String) -> Bool {
        order.user == SoldOrder.placeholderUser(for: order.payment?.reference ?? "", event: event)
    }

    /// Gives each order that still has a placeholder user to the user in the table.
    private func handOver(_ table: [SoldOrder], event: String) throws {
        let imported = try readOrders().byImportReference
        let due = table.compactMap { order -> (id: String, body: JSONValue)? in
            guard let booked = imported[order.paymentReference], booked.status == .confirmed,
                Self.hasPlaceholderUser(booked, event: event), let user = order.user,
                user != booked.user
            else { return nil }
            // A handover removes the holder unless the request repeats it.
            return (
                booked.id,
                .fields([
                    "user_id": .string(user), "holder": booked.holder.details?.json,
                    "keep_tickets": .boolean(true),
                ])
            )
        }
        for (index, order) in due.enumerated() {
            if index.isMultiple(of: 100) {
                writeToStandardError(
                    "\(due.count - index) orders are still to be given to their users\n")
            }
            _ = try client.sendWrite(.patch, path("/orders", order.id), order.body.bytes)
        }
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
