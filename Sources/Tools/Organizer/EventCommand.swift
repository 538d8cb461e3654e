package import CommandSupport
import HTTPProtocol
import SystemIO

/// `holdfast event …`: manages events, their prices and their seats.
package enum EventCommand {
    private static let id = Parameter.positional("ID")
    private static let name = Parameter.option("--name NAME", "the name that buyers see")
    private static let starts = Parameter.option(
        "--starts TIME", "start of the event, such as 2099-01-16T19:30+01:00.",
        "If the venue has a time zone, times need no offset")
    private static let price = Parameter.option(
        "--price SECTION=AMOUNT",
        "a section's price, such as STALLS=45.00; STALLS-A=60 for a row, STALLS-A-5=20 for a seat, "
            + "STALLS-A-5..12=70 for a run of seats, '*=30' for the rest.",
        "Repeat for each"
    ).repeatable
    private static let settings: [Parameter] = [
        .option(
            "--prices FILE", "a table of sections, rows or seats, with a column named Price.",
            "A column of categories names them. --price applies on top"),
        .option(
            "--column NAME=ROLE", "how to read a column of that table, as for `venue add`.",
            "The role may also be price, price_cents or category"
        ).repeatable, InputFile.encoding,
        .option("--ends TIME", "end of the event, until which it counts as running; none: unknown"),
        .option("--on-sale TIME", "start of the sale; none: immediately"),
        .option("--off-sale TIME", "end of the sale to the public; none: with the show"),
        .option("--max-seats N", "most seats per user; none: no limit"),
        .option(
            "--hold-seconds A,B,C",
            "shortest, default and longest time for which unpaid seats are held"),
        .yes,
    ]

    package static var command: Subcommand {
        Subcommand(
            "event", "add, change, end and cancel shows; take seats off sale",
            verbs: eventVerbs + saleVerbs + seatVerbs)
    }

    private static var eventVerbs: [Subcommand] {
        [
            .client(
                "list", "list events",
                parameters: [
                    .option(
                        "--from TIME", "only events that start or still run from this time on"),
                    .option("--to TIME", "only events that start by this time"),
                    .option("--search WORDS", "only events that match these words"),
                    .option("--all", "include drafts and unlisted shows"),
                ],
                examples: ["holdfast event list --from 2027-01-01T00:00+01:00 --search concert"],
                action: list),
            .client(
                "add", "create an event",
                parameters: [
                    .option("--venue ID", "the event's venue").required,
                    name.required,
                    starts.required,
                    .option("--currency CODE", "the currency, such as EUR").required,
                    .option("--key WORD", "create another event with the same details"),
                    price,
                ] + settings,
                examples: [
                    "holdfast event add --venue ven_… --name 'Winter Concert' --starts "
                        + "2099-01-16T19:30+01:00 --currency EUR --price Stalls=45.00"
                ], action: EventEdit.add),
            .client(
                "show", "show what buyers see, and how many seats are sold", parameters: [id],
                examples: ["holdfast event show evt_…"], action: show),
            .client(
                "set", "change what the options name",
                description: "Prices that you don't name stay. --price SECTION=none removes one, "
                    + "and --price Premium=95 prices all seats of a category.",
                parameters: [
                    id, name, starts, price,
                    .option(
                        "--venue VENUE", "a venue with more seats, from `holdfast venue extend`"),
                ] + settings,
                examples: [
                    "holdfast event set evt_… --price Stalls-A=60",
                    "holdfast event set evt_… --prices seats.csv",
                ], action: EventEdit.set),
        ]
    }

    private static var saleVerbs: [Subcommand] {
        [
            .client(
                "pause", "stop new holds; buyers who hold seats can still pay", parameters: [id],
                examples: ["holdfast event pause evt_…"]
            ) { try setStatus(.paused, $0) },
            .client(
                "resume", "continue the sale", parameters: [id, .yes],
                examples: ["holdfast event resume evt_…"], action: resume),
            .client(
                "end", "like `pause`, but permanent", parameters: [id, .yes],
                examples: ["holdfast event end evt_… --yes"]
            ) { try end(.ended, $0) { "End the sale of \($0)?" } },
            .client(
                "cancel", "cancel permanently: release all holds, cancel and refund all orders",
                description: "This happens at once, unless you add --in or --at.",
                parameters: [
                    id,
                    .option("--in MINUTES", "pause the sale now, and cancel after so many minutes"),
                    .option("--at TIME", "the same, at this time"),
                    .option(
                        "--undo", "take that back before its time, and leave the sale as it was"),
                    .yes,
                ],
                examples: [
                    "holdfast event cancel evt_… --in 10",
                    "holdfast event cancel evt_… --undo",
                ], action: EventCancellation.run),
        ]
    }

    private static var seatVerbs: [Subcommand] {
        [
            .client(
                "block", "take seats off sale",
                description:
                    "A SEAT may also be a section, a row, or a run such as Stalls-C-5..12.",
                parameters: [
                    id, .positional("SEAT…"),
                    .option(
                        "--include-taken",
                        "also take out held and sold seats, and list their orders. They stay valid",
                        "until you move their guests, and nobody else gets them"),
                ],
                examples: [
                    "holdfast event block evt_… Stalls-A-1 Stalls-A-2",
                    "holdfast event block evt_… Stalls-A --include-taken",
                ], action: SeatBlocks(blocked: true).send),
            .client(
                "unblock", "put blocked seats back on sale",
                parameters: [
                    id, .positional("SEAT…"),
                    .option("--include-taken", "don't refuse seats that are held or sold"),
                    .option("--until-booked", "lift only the blocks of imports and repairs"),
                ],
                examples: ["holdfast event unblock evt_… Stalls-A-1"],
                action: SeatBlocks(blocked: false).send),
            .client(
                "capacity", "block or free standing places until N are on sale or sold",
                parameters: [id, .positional("SECTION"), .positional("N")],
                examples: ["holdfast event capacity evt_… Pit 400"],
                action: SeatBlocks.setCapacity),
            .client(
                "allot", "keep seats for buyers who name the allotment, such as a presale",
                description: "Without seats, only the settings change. `none` removes a setting.",
                parameters: [
                    id,
                    .positional("NAME"),
                    .positional("[SEAT…]"),
                    .option("--code CODE", "the code that buyers need"),
                    .option("--opens-at TIME", "when the allotment opens"),
                    .option("--closes-at TIME", "when it closes"),
                    .option(
                        "--then WORD", "with `public`, its seats go on general sale when it closes"
                    ).choices(["public", "none"]),
                    .yes,
                ],
                examples: ["holdfast event allot evt_… fanclub Stalls-B-1 Stalls-B-2 --code SNOW"],
                action: Allotments.allot),
            .client(
                "allotments", "list allotments with codes, times and seats left", parameters: [id],
                examples: ["holdfast event allotments evt_…"], action: Allotments.list),
        ]
    }

    private static func list(_ arguments: ParsedArguments) throws {
        var query = [("limit", "200")]
        for (option, name) in [("--from", "from"), ("--to", "to")] {
            guard let text = arguments.value(option) else { continue }
            query.append((name, try moment(text, option)))
        }
        if arguments.has("--all") { query.append(("listed", "any")) }
        if let search = arguments.value("--search") { query.append(("q", search)) }
        let events = try OrganizerClient(arguments).listInAllGroups("/events", query)
            .map { (document: $0, overview: EventOverview($0)) }
            .sorted { $0.overview.startsAt < $1.overview.startsAt }
        guard arguments.form == .text else { return writeList(events.map(\.document)) }
        let rows = events.map(\.overview).map { event in
            [event.id, event.startsAt.description, event.status?.description, event.name]
        }
        writeToStandardOutput(textTable(["EVENT", "STARTS", "STATUS", "NAME"], sparse: rows))
    }

    private static func show(_ arguments: ParsedArguments) throws {
        let client = try OrganizerClient(arguments)
        let answer = try client.read(path("/events", arguments.positionals[0]))
        // Read linearizably, because a cached map may not show what the organizer has just done.
        let seats = "/seatmap?include=availability&consistency=linearizable"
        // An event that is long past no longer has a map.
        let map =
            arguments.form == .json
            ? nil
            : try? client.read(path("/events", arguments.positionals[0], seats))
        printEvent(answer, arguments, map?.document?["availability"]?["counts"])
    }

    /// Shows an event as it is now.
    static func printEvent(
        _ answer: ClusterClient.Answer, _ arguments: ParsedArguments, _ seats: JSONValue? = nil
    ) {
        guard arguments.form == .text, let event = answer.document else {
            return writeToStandardOutput(json: answer.bytes)
        }
        writeToStandardOutput(EventSummary(EventOverview(event), seats).text)
    }

    private static func resume(_ arguments: ParsedArguments) throws {
        let warnings = DateWarnings(
            arguments, try OrganizerClient(arguments), EventTimes(arguments))
        try confirm(despite: try warnings.ofResuming(arguments.positionals[0]), arguments)
        try setStatus(.onSale, arguments)
    }

    private static func setStatus(_ status: APIEventStatus, _ arguments: ParsedArguments) throws {
        let body = jsonBody { $0.field("status", status.description) }
        let answer = try OrganizerClient(arguments).sendWrite(
            .patch, path("/events", arguments.positionals[0]), body)
        printEvent(answer, arguments)
    }

    /// Ends or cancels an event. That can't be undone, so it first asks a question that names the
    /// event and its date.
    static func end(
        _ status: APIEventStatus, _ arguments: ParsedArguments, _ question: (String) -> String
    ) throws {
        let answer = try OrganizerClient(arguments).read(path("/events", arguments.positionals[0]))
        let event = EventOverview(answer.document)
        let start = EventSummary.withLocalTime(event.startsAt, in: event.timeZone)
        try confirm(question("\"\(event.name ?? "")\" of \(start)"), arguments)
        try setStatus(status, arguments)
    }
}
