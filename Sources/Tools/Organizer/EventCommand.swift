package import CommandSupport
import HTTPProtocol
import SystemIO

/// `holdfast event …`: manages events, their prices and their seats.
package enum EventCommand {
    private static let help = """
        USAGE: holdfast event COMMAND [OPTIONS]

        COMMANDS
          list                    list events; filter with --from TIME, --to TIME, --search WORDS
          add                     create an event (--venue, --name, --starts, --currency, --price)
          show ID                 show what buyers see, and how many seats are sold
          set ID                  change what the options name
          pause ID                stop new holds; buyers who hold seats can still pay
          resume ID               continue the sale
          end ID                  like `pause`, but permanent
          cancel ID               cancel permanently: release all holds, cancel and refund all
                                  orders. This happens at once, unless you add --in or --at
          block ID SEAT…          take free seats off sale
          unblock ID SEAT…        put them back on sale
          allot ID NAME SEAT…     keep seats for buyers who name the allotment, such as a presale.
                                  Set --code CODE, --opens-at TIME, --closes-at TIME, or none to
                                  remove one. With --then public, seats go on general sale when it
                                  closes. Without seats, only these settings change
          allotments ID           list allotments with codes, times and seats left

        OPTIONS TO ADD AND SET
          --venue ID              `add`: the event's venue
          --name NAME             the name that buyers see
          --starts TIME           start of the event, such as 2027-01-16T19:30+01:00
          --ends TIME             end of the event, until which it counts as running; none: unknown
          --on-sale TIME          start of the sale; none: immediately
          --off-sale TIME         end of the sale to the public; none: no end
          --currency CODE         `add`: the currency, such as EUR
          --price SECTION=AMOUNT  a section's price, such as STALLS=45.00; STALLS-A=60 for a row,
                                  '*=30' for the rest. Repeat for each. `set` keeps prices that you
                                  don't name, and SECTION=none removes one
          --max-seats N           most seats per user; none: no limit
          --hold-seconds A,B,C    shortest, default and longest time for which unpaid seats are
                                  held
          --key WORD              `add`: create another event with the same details
          --yes                   don't ask for confirmation

        OPTIONS TO CANCEL
          --in MINUTES            pause the sale now, and cancel the event after so many minutes
          --at TIME               the same, at this time
          --undo                  take that back before its time, and leave the sale as it was

        OPTIONS

        """ + Subcommand.clientOptions

    private static let shared: Set = [
        "--name", "--starts", "--ends", "--on-sale", "--off-sale", "--max-seats", "--hold-seconds",
    ]

    package static var command: Subcommand {
        Subcommand(
            "event", "add, change, end and cancel shows; take seats off sale", help: help,
            verbs: [
                .init("list", options: ["--from", "--to", "--search"], list),
                .init(
                    "add", options: shared.union(["--venue", "--currency", "--key"]),
                    repeatable: ["--price"], flags: ["--yes"], EventEdit.add),
                .init("show", ["ID"], show),
                .init(
                    "set", ["ID"], options: shared, repeatable: ["--price"], flags: ["--yes"],
                    EventEdit.set),
                .init("pause", ["ID"]) { try setStatus("paused", $0) },
                .init("resume", ["ID"], flags: ["--yes"], resume),
                .init("end", ["ID"], flags: ["--yes"]) {
                    try end("ended", $0) { "End the sale of \($0)?" }
                },
                .init(
                    "cancel", ["ID"], options: ["--in", "--at"], flags: ["--yes", "--undo"],
                    EventCancellation.run),
                .init("block", ["ID", "SEAT…"]) { try SeatBlocks(blocked: true).send($0) },
                .init("unblock", ["ID", "SEAT…"]) { try SeatBlocks(blocked: false).send($0) },
                .init(
                    "allot", ["ID", "NAME", "[SEAT…]"],
                    options: ["--code", "--opens-at", "--closes-at", "--then"], flags: ["--yes"],
                    Allotments.allot),
                .init("allotments", ["ID"], Allotments.list),
            ])
    }

    private static func list(_ arguments: ParsedArguments) throws {
        var query = [("limit", "200")]
        for (option, name) in [("--from", "from"), ("--to", "to")] {
            guard let text = arguments.value(option) else { continue }
            query.append((name, try moment(text, option)))
        }
        if let words = arguments.value("--search") { query.append(("q", words)) }
        let events = try OrganizerClient(arguments).listInAllGroups("/events", query)
            .sorted { $0["starts_at"]?.text ?? "" < $1["starts_at"]?.text ?? "" }
        guard arguments.form == .text else { return writeList(events) }
        let rows = events.map { event in
            ["event_id", "starts_at", "status", "name"].map { event[$0]?.text ?? "" }
        }
        writeToStandardOutput(textTable(["EVENT", "STARTS", "STATUS", "NAME"], rows))
    }

    private static func show(_ arguments: ParsedArguments) throws {
        let client = try OrganizerClient(arguments)
        let answer = try client.read(path("/events", arguments.words[0]))
        // A cached map may not show what the organizer has just done.
        let seats = "/seatmap?include=availability&consistency=linearizable"
        // An event that is long past no longer has a map.
        let map =
            arguments.form == .json
            ? nil
            : try? client.read(path("/events", arguments.words[0], seats))
        printEvent(answer, arguments, map?.document?["availability"]?["counts"])
    }

    /// Shows an event as it is now.
    static func printEvent(
        _ answer: ClusterClient.Answer, _ arguments: ParsedArguments, _ seats: JSONValue? = nil
    ) {
        guard arguments.form == .text, let event = answer.document else {
            return writeToStandardOutput(json: answer.bytes)
        }
        writeToStandardOutput(EventSummary(event, seats).text)
    }

    private static func resume(_ arguments: ParsedArguments) throws {
        let doubts = DateDoubts(arguments, try OrganizerClient(arguments))
        try confirm(despite: try doubts.ofResuming(arguments.words[0]), arguments)
        try setStatus("on_sale", arguments)
    }

    private static func setStatus(_ status: String, _ arguments: ParsedArguments) throws {
        let body = jsonBody { $0.field("status", status) }
        let answer = try OrganizerClient(arguments).sendWrite(
            .patch, path("/events", arguments.words[0]), body)
        printEvent(answer, arguments)
    }

    /// This can't be undone, so it first asks a question that names the event and its date.
    static func end(
        _ status: String, _ arguments: ParsedArguments, _ question: (String) -> String
    ) throws {
        let event = try OrganizerClient(arguments).read(path("/events", arguments.words[0]))
        let name = event.document?["name"]?.text ?? ""
        let start = EventSummary.withLocalTime(
            event.document?["starts_at"]?.text ?? "", in: event.document?["time_zone"]?.text)
        try confirm(question("\"\(name)\" of \(start)"), arguments)
        try setStatus(status, arguments)
    }
}
