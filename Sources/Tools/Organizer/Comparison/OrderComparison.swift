import CommandSupport
import HTTPProtocol
import Primitives
import SystemIO

/// `holdfast order compare`: after a restore, finds what the cluster has lost, and repeats it.
///
/// This file has the options and the output. `Comparison` produces the report, which has a *line*
/// for each thing that the cluster lacks. With `--apply`, `Repair` carries out the lines that need
/// no decision. "The lock" is the state after `restore --repair`, in which shops and tills are
/// locked out until the repair ends. To *honour* a lost order is to sell its seats to the same
/// buyer again.
enum OrderComparison {
    /// The exit code of `--apply` if lines are left for a person.
    private static let unfinishedExitCode: Int32 = 3

    private static let parameters: [Parameter] = [
        .positional(
            "[CHARGES]",
            "the payments export from Stripe's or Razorpay's dashboard, or a CSV of your own",
            "provider's charges and refunds with the columns reference, amount, currency and",
            "refund_of. A charge with event_id, seat_ids and user_id is booked again"
        ).file,
        .option(
            "--changes FILE",
            "the webhooks' bodies that the shop has stored, its copy of `GET /changes`, or",
            "left-out.json. You can give several files"
        ).repeatable,
        .option(
            "--apply",
            "do everything that needs no decision. With the key of `restore --repair`, then",
            "resume the sales and end the lock. Exits with 3 if lines are left for you. After any",
            "other failure, run it again"),
        .option(
            "--unlock",
            "with --apply: end the lock even if lines are left. Events with errors stay paused"),
        .option(
            "--keep-paused ID", "with --apply: don't resume this event's sale. You can give several"
        ).repeatable,
        .option(
            "--keep-for NAME",
            "keep the seats of lost orders in an allotment with a code, so that nobody else gets",
            "them, and report seats that are taken"),
        .option(
            "--honour",
            "sell or reserve the kept seats again, and list whom to send new tickets. The events",
            "must be on sale. With --apply, after a restore that undoes a mistake: repeat only",
            "those orders, and payments"),
        .option("--event ID", "include an event that isn't listed").repeatable,
        OrderRepairs.secretFile, StatusWords.option, InputFile.encoding,
    ]

    static var verb: Subcommand {
        Subcommand(
            "compare", "after a restore, list what the cluster has lost",
            description: "It needs --changes, or CHARGES, or both.",
            parameters: parameters + Parameter.client,
            examples: [
                "holdfast order compare payments.csv --changes changes.json",
                "holdfast order compare --changes changes.json --apply --key-file "
                    + "repair-key",
            ], action: run)
    }

    private static func run(_ arguments: ParsedArguments) throws -> Int32 {
        var (repair, summary) = try prepare(arguments)
        let unlocks = arguments.has("--unlock")
        let comparison = try repair.run(unlocksAfterFailure: unlocks)
        let lines = comparison.lines
        let codes = repair.keeper?.codes ?? [:]
        let applies = arguments.has("--apply")
        if arguments.form == .json {
            let honoured = applies || arguments.has("--honour") ? comparison.honoured : []
            writeList((lines + honoured).map { json($0, codes) })
        } else {
            print(comparison, summary, codes: applies ? [:] : codes)
        }
        if !arguments.positionals.isEmpty {
            writeToStandardError(
                "This finds only what a restore has lost. To check each charge's sum, run "
                    + "`holdfast reconcile`.\n")
        }
        guard applies else { return ExitCode.success }
        func say(_ text: String) {
            arguments.form == .json ? writeToStandardError(text) : writeToStandardOutput(text)
        }
        guard lines.isEmpty || unlocks else {
            let command = shellLine(CommandLine.arguments.dropFirst() + ["--unlock"])
            let locked =
                "Shops and tills stay locked out. To resume the sales and end the lock in spite of "
                + "these lines, run:\n  holdfast \(command)\n"
            let unlocked = "Lost orders are sold again only after `holdfast event resume`.\n"
            let skip = arguments.has("--honour") ? ", except those that repeat your mistake" : ""
            say("Settle these lines\(skip), and run the command again.\n")
            if comparison.books.lock.isHeld {
                say(locked)
            } else if !comparison.bookings.isEmpty {
                say(unlocked)
            }
            return unfinishedExitCode
        }
        if comparison.books.lock.isHeld {
            say(
                "Admissions since the backup are lost, so those tickets get in once more. Tell the "
                    + "door, also that orders that were sold again have new ticket codes.\n")
        }
        let keepsPaused = arguments.values("--keep-paused")
        say(try repair.finish(comparison, keepsPaused: keepsPaused, unlocks: unlocks))
        return ExitCode.success
    }

    /// Reads the files and the cluster.
    /// - Returns: also what the files contain, such as `3 charges, 40 changes`.
    static func prepare(_ arguments: ParsedArguments) throws -> (Repair, summary: String) {
        let paths = arguments.values("--changes")
        let (applies, honours) = (arguments.has("--apply"), arguments.has("--honour"))
        let allotment =
            arguments.value("--keep-for") ?? (applies ? OwnAllotment.usual : nil)
        let misuses = [
            (arguments.positionals.isEmpty && paths.isEmpty, "give CHARGES, --changes, or both"),
            (honours && allotment == nil, "--honour needs --keep-for"),
            (arguments.has("--unlock") && !applies, "--unlock needs --apply"),
        ]
        if let misuse = misuses.first(where: \.0) { throw CommandError.misused(misuse.1) }
        let encoding = arguments.value("--encoding")
        let export = try arguments.positionals.first.map {
            try ChargeFile($0, statuses: arguments.values("--status"), encoding: encoding)
        }
        export?.warnings.forEach(warn)
        // `--encoding` is about one kind of file, because a spreadsheet never saves the changes.
        let files = try paths.map { try ChangeFile($0, encoding: export == nil ? encoding : nil) }
        // A download that has failed leaves an empty file.
        guard export?.isBlank == false || files.contains(where: { !$0.isBlank }) else {
            throw CommandError(
                "\((arguments.positionals + paths).joined(separator: ", ")): no content")
        }
        let client = try OrganizerClient(arguments)
        // Skip the charges and changes of groups (clusters) that this key doesn't reach. Groups may
        // share a provider's account and a shop, so those orders would look lost.
        let groups = client.groupsThatKnowKey
        func isCompared(_ id: String?) -> Bool {
            // An id that names no existing group, such as a provider's id, is always compared.
            let group = Int(id.flatMap { GroupID(ofID: $0.utf8) }?.rawValue ?? .max)
            return group >= groups.count || groups.numbers.contains(group)
        }
        let allCharges = export?.charges ?? []
        let allChanges = files.flatMap(\.changes)
        let charges = allCharges.filter { ($0.names + [$0.purchase?.event]).allSatisfy(isCompared) }
        let changes = allChanges.filter { isCompared($0.ownerID) }
        let skipped = [
            ("charges", allCharges.count - charges.count),
            ("changes", allChanges.count - changes.count),
        ]
        for (kind, count) in skipped where count > 0 {
            writeToStandardError(
                "\(count) of the \(kind) are NOT compared, because this address or key doesn't "
                    + "reach their groups. Compare them there.\n")
        }
        let foreign = export?.foreignCount ?? 0
        let unknown = files.map(\.unknownCount).reduce(0, +)
        let summary = [
            export == nil ? nil : "\(allCharges.count) charges",
            foreign > 0 ? "\(foreign) of other shops ignored" : nil,
            files.isEmpty ? nil : "\(allChanges.count) changes",
            unknown > 0 ? "\(unknown) of unknown types skipped" : nil,
        ]
        let input = Comparison.Input(
            shop: ShopRecords(changes), charges: charges.filter(\.unknownStatuses.isEmpty),
            unreadFiles: zip(paths, files).filter { $0.1.isUnread }.map { $0.0 },
            allotment: allotment, unclearCharges: charges.filter { !$0.unknownStatuses.isEmpty },
            now: SystemClock.wallNow())
        let scopeWithoutHonour: Comparison.Scope = applies ? .everything : .none
        let repair = try Repair(
            client, input, scope: honours ? .lostOrders : scopeWithoutHonour,
            events: arguments.values("--event") + arguments.values("--keep-paused"),
            secretFile: arguments.value("--secret-file"))
        return (repair, summary.compactMap(\.self).joined(separator: ", "))
    }

    private static func print(_ comparison: Comparison, _ summary: String, codes: [String: String])
    {
        let (lines, honoured) = (comparison.lines, comparison.honoured)
        let head = ["PAYMENT", "AMOUNT", "PAID", "BUYER", "EVENT", "SEATS", "CONTACT", "DO"]
        if !lines.isEmpty { writeToStandardOutput(textTable(head, sparse: lines.map(row))) }
        writeToStandardOutput("\(summary); \(lines.count) lines need your attention\n")
        let events = Set(comparison.bookings.map(\.order.event))
        let codeLines = codes.filter { events.contains($0.key) }.map { "  \($0)  \($1)\n" }.sorted()
        if !codeLines.isEmpty {
            writeToStandardOutput(
                """
                To honour the orders, resume their events and add --honour. To do it yourself, hold
                the seats with the allotment and its code, and commit with `paid` and the first
                column as its `reference`. Use the key of the order's seller, or else the headers in
                its line. Then send each buyer the new order's link. The codes:

                """ + codeLines.joined())
        }
        guard !honoured.isEmpty else { return }
        let rows = honoured.map {
            [$0.order?.user, $0.contact, $0.order?.id, "/#order/\($0.newOrder ?? "")"]
        }
        writeToStandardOutput(
            "Write to these buyers. Their old links and ticket codes no longer work:\n"
                + textTable(["BUYER", "CONTACT", "OLD ORDER", "NEW LINK"], sparse: rows))
    }

    private static func row(_ line: Comparison.Line) -> [String?] {
        let (charge, order) = (line.charge, line.order)
        let currency = charge?.currency ?? order?.currency
        let amount = charge.map { $0.amount - $0.refunded } ?? order?.amount
        let money = currency.flatMap { code in amount.map { "\(code.text($0)) \(code.code)" } }
        let receipt = [order?.payment?.method?.description, order?.payment?.reference]
            .compactMap(\.self).joined(separator: " ")
        return [
            line.id, money, charge == nil ? receipt : charge?.paidAt, order?.user ?? charge?.payer,
            order?.event, order?.listedSeats.joined(separator: " "), line.contact, line.advice,
        ]
    }

    private static func json(_ line: Comparison.Line, _ codes: [String: String]) -> JSONValue {
        let (charge, order) = (line.charge, line.order)
        let bytes = jsonBody { object in
            object.field("reference", line.id)
            object.field("charge", charge?.id)
            object.field("amount", charge?.amount ?? order?.amount)
            object.field("amount_refunded", charge?.refunded)
            object.field("currency", (charge?.currency ?? order?.currency)?.code)
            object.field("order_id", order?.id)
            object.field("event_id", order?.event)
            object.field("user_id", order?.user)
            object.field("seat_ids", JSONValue.texts(order?.listedSeats ?? []))
            object.field("code", order.flatMap { codes[$0.event] })
            object.field("contact", line.contact)
            object.field("new_order_id", line.newOrder)
            object.field("advice", line.advice)
        }
        return (try? JSONValue(parsing: bytes)) ?? .null
    }
}

extension Comparison.Line {
    /// Whom to write to.
    fileprivate var contact: String? { order?.holder.contact ?? charge?.payer }
}
