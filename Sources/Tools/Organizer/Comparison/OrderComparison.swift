import CommandSupport
import HTTPProtocol
import Inventory
import Primitives
import SystemIO

/// `holdfast order compare`: the options and the output of the `Repair` after a restore.
enum OrderComparison {
    /// The exit code of `--apply` if lines are left for a person.
    private static let unfinishedExitCode: Int32 = 3

    private static let description = """
        It needs --changes, or CHARGES, or both. A lost order comes back with its link, its
        payment's id and its tickets. You can run the command again at any time.

        Orders that are `restored` are only counted. Every other result has a line with advice:
          check_money     restored, but somebody must look at its money
          not_restored    an order or its change is missing. Its seats are blocked
          event_changed   the event was changed or created after the backup. It stays paused
        """

    private static let parameters: [Parameter] = [
        .positional(
            "[CHARGES]",
            "the payments export from Stripe's or Razorpay's dashboard, or a CSV of your own",
            "provider's charges and refunds with the columns reference, amount, currency and",
            "refund_of. A charge with event_id, seat_ids and user_id can be booked"
        ).file,
        .option(
            "--changes FILE",
            "the webhooks' bodies that the shop has stored, its copy of `GET /changes`, or",
            "left-out.json. You can give several files"
        ).repeatable,
        .option(
            "--apply",
            "restore the orders, and don't only list them. If no line is left, resume the sales",
            "and end the lock. Otherwise exit with 3"),
        .option("--unlock", "with --apply: resume the sales and end the lock in spite of lines"),
        .option(
            "--honour",
            "after a restore that undoes a mistake: restore lost orders and payouts, and only list",
            "the other changes of the backup's orders"),
        .option("--seller NAME", "the name of the key that took the money, if no webhook says so"),
        .option(
            "--keep-paused ID", "with --apply: don't resume this event's sale. You can give several"
        ).repeatable,
        .option("--keep-for NAME", "put the free seats of lines into this allotment"),
        .option("--event ID", "fail unless the cluster has this event").repeatable,
        .option("--secret-file FILE", "has no effect, because disputes are only listed"),
        StatusWords.option, InputFile.encoding,
    ]

    static func verb(readVenue: @escaping @Sendable ([UInt8]) -> Layout?) -> Subcommand {
        Subcommand(
            "compare", "after a restore, bring back the orders that the cluster has lost",
            description: description, parameters: parameters + Parameter.client,
            examples: [
                "holdfast order compare payments.csv --changes changes.json",
                "holdfast order compare --changes changes.json --apply --key-file repair-key",
            ], action: { try run($0, readVenue) })
    }

    private static func run(
        _ arguments: ParsedArguments, _ readVenue: @escaping @Sendable ([UInt8]) -> Layout?
    ) throws -> Int32 {
        let (applies, unlocks) = (arguments.has("--apply"), arguments.has("--unlock"))
        let (repair, summary) = try prepare(arguments, readVenue)
        func say(_ text: String) {
            arguments.form == .json ? writeToStandardError(text) : writeToStandardOutput(text)
        }
        do {
            try repair.run()
        } catch  where unlocks && repair.lock.isHeld {
            // Any event may lack orders, so none is resumed.
            guard (try? repair.lock.end(repair.client)) != nil else { throw error }
            throw CommandError(
                "\(error)\n  The lock has ended, but no sale was resumed. Run the command again "
                    + "with an admin's key, before you resume them")
        }
        let findings = repair.findings
        if arguments.form == .json {
            writeList(findings.map(\.json))
        } else {
            say(findings.map(\.text).joined())
        }
        for id in repair.newOrders { say("\(id) is booked from its charge. Send its tickets.\n") }
        say("\(summary); \(repair.restoredCount) orders restored; ")
        say(findings.count == 1 ? "1 line needs" : "\(findings.count) lines need")
        say(" your attention\n")
        guard applies else { return ExitCode.success }
        if findings.isEmpty || unlocks {
            say(try repair.finish())
            say("Scans since the backup are lost, so those tickets get in once more.\n")
        } else if repair.lock.isHeld {
            say(
                "Shops and tills stay locked out. Settle these lines with the repair's key, and "
                    + "run the command again. To go on in spite of them, add --unlock.\n")
        }
        return findings.isEmpty ? ExitCode.success : unfinishedExitCode
    }

    /// Reads the files, and the cluster's lock.
    /// - Returns: also what the files contain, such as `3 charges, 40 changes`.
    static func prepare(
        _ arguments: ParsedArguments, _ readVenue: @escaping @Sendable ([UInt8]) -> Layout?
    ) throws -> (Repair, summary: String) {
        if arguments.has("--unlock"), !arguments.has("--apply") {
            throw CommandError.misused("--unlock needs --apply")
        }
        let (export, files) = try readFiles(arguments)
        let client = try OrganizerClient(arguments)
        for event in arguments.values("--event") + arguments.values("--keep-paused") {
            _ = try client.read(path("/events", event))
        }
        // Skip the charges and changes of groups (clusters) that this key doesn't reach. Groups may
        // share a provider's account and a shop, so those orders would look lost.
        let groups = client.groupsThatKnowKey
        func isCompared(_ id: String?) -> Bool {
            // An id that names no existing group, such as a provider's id, is always compared.
            let group = Int(id.flatMap { GroupID(ofID: $0.utf8) }?.rawValue ?? .max)
            return group >= groups.count || groups.numbers.contains(group)
        }
        let (allCharges, allChanges) = (export?.charges ?? [], files.flatMap(\.changes))
        let charges = allCharges.filter { ($0.names + [$0.purchase?.event]).allSatisfy(isCompared) }
        let changes = allChanges.filter { isCompared($0.event) }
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
        let options = Repair.Options(
            applies: arguments.has("--apply"), honours: arguments.has("--honour"),
            seller: arguments.value("--seller"), allotment: arguments.value("--keep-for"),
            keptPaused: arguments.values("--keep-paused"))
        let repair = try Repair(client, changes, charges, options, readVenue: readVenue)
        return (repair, summary.compactMap(\.self).joined(separator: ", "))
    }

    private static func readFiles(_ arguments: ParsedArguments) throws
        -> (export: ChargeFile?, changes: [ChangeFile])
    {
        let (paths, encoding) = (arguments.values("--changes"), arguments.value("--encoding"))
        if arguments.positionals.isEmpty, paths.isEmpty {
            throw CommandError.misused("give CHARGES, --changes, or both")
        }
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
        if let (path, _) = zip(paths, files).first(where: { $0.1.isUnread }) {
            throw CommandError("\(path): no change has a known type. Give the webhooks' bodies")
        }
        return (export, files)
    }
}
