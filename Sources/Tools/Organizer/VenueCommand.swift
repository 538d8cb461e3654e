package import CommandSupport
import HTTPProtocol
import Primitives
package import SeatingPlans
import SystemIO

/// `holdfast venue …`: manages halls and their seats.
///
/// A venue's seats never change. Its *drawing*, which says where each seat is on the map, can be
/// replaced.
package struct VenueCommand {
    private static let file = Parameter.positional(
        "FILE",
        "a table of seats (CSV), a pretix seating plan (JSON), or the body of POST /venues; `-`",
        "reads standard input. For the formats, see SeatingPlans.md in the manual")
    private static let timeZone = Parameter.option(
        "--time-zone ZONE",
        "such as Europe/Berlin. Buyers see the times of the venue's events in this zone")
    /// The parameters of `check` and `add`.
    private static let reading: [Parameter] = [
        file, InputFile.encoding,
        .option("--name NAME", "the venue's name; by default the plan's, or the file's"),
        timeZone,
        .option(
            "--first SECTION",
            "\"Best available\" begins with this section. Repeat it for the next ones. The others",
            "keep the file's order"
        ).repeatable,
        .option(
            "--column NAME=ROLE",
            "how to read a table's column, instead of the guess. NAME may be the column's number.",
            "The roles are \(ColumnOverride.roles.joined(separator: ", "))"
        ).repeatable,
    ]

    private let drawingError: PlanFile.DrawingCheck

    /// - Parameter drawingError: the nodes' rule, so that this target needn't wait for `API`.
    package static func command(drawingError: @escaping PlanFile.DrawingCheck) -> Subcommand {
        Subcommand(
            "venue", "check and add venues from a table of seats or a pretix plan",
            verbs: VenueCommand(drawingError: drawingError).verbs)
    }

    private var verbs: [Subcommand] {
        [
            Subcommand(
                "check",
                "show the sections that a file would create, and every line that can't be read",
                description: "It changes nothing, and exits with 1 if there are errors.",
                parameters: Self.reading + [.json],
                examples: [
                    "holdfast venue check hall.csv",
                    "holdfast venue check hall.csv --column Level=section --column 4=ignore",
                ]
            ) { arguments in
                try check(arguments)
                return ExitCode.success
            },
            .client(
                "add", "create the venue, with the file's drawing, and print its id",
                description: "A venue's seats can't be changed later, but `extend` adds some.",
                parameters: Self.reading + [
                    .option("--key WORD", "create another venue from the same file"),
                    .option(
                        "--group N", "the group that has the venue and its events, 0 by default"),
                ],
                examples: [
                    "holdfast venue add hall.csv --name 'City Hall' --time-zone Europe/Berlin"
                ], action: add),
            .client(
                "extend", "create a venue with a venue's seats and the file's, and print its id",
                description: "The file has the new sections, or the whole hall. A last standing "
                    + "section may be longer. `holdfast event set --venue` moves a show there.",
                parameters: [.positional("VENUE")] + Self.reading,
                examples: ["holdfast venue extend ven_… orchestra-pit.csv"]
            ) { try VenueExtension.run($0, SeatFile($0, drawingError: drawingError)) },
            .client(
                "draw", "replace a venue's drawing with the file's, also during a sale",
                parameters: [.positional("VENUE"), Self.file, InputFile.encoding],
                examples: ["holdfast venue draw ven_… plan.json"], action: draw),
            .client(
                "edit", "change a venue's name or time zone",
                description: "--time-zone none removes the time zone. If coming shows would start "
                    + "at another hour in the zone, it offers to move them, so that they keep "
                    + "theirs. Use the same zone again after its rules have changed.",
                parameters: [
                    .positional("VENUE"), .option("--name NAME", "the new name"), Self.timeZone,
                    .option(
                        "--new-hours", "don't move such shows, because their new hour is right"),
                    .yes,
                ],
                examples: ["holdfast venue edit ven_… --time-zone Europe/Vienna"], action: edit),
            .client(
                "list", "list all venues, each with the number of its listed events",
                examples: ["holdfast venue list"], action: list),
        ]
    }

    private func check(_ arguments: ParsedArguments) throws {
        let file = try SeatFile(arguments, drawingError: drawingError)
        switch arguments.form {
        case .json:
            writeToStandardError(file.explanation)
            writeToStandardOutput(json: file.bodyWithDrawing)
        case .text: writeToStandardOutput(file.table)
        }
    }

    private func add(_ arguments: ParsedArguments) throws {
        let file = try SeatFile(arguments, drawingError: drawingError)
        writeToStandardError(file.explanation)
        let client = try OrganizerClient(arguments)
        let group: UInt8? = try arguments.integer("--group")
        // Check the group here, because a cluster without groups would ignore the parameter.
        if let group, !client.groups.numbers.contains(Int(group)) {
            throw CommandError("\(arguments.url) doesn't lead to group \(group)")
        }
        let answer = try client.create(
            path("/venues", in: group.map { GroupID($0) }), file.body, key: arguments.value("--key")
        )
        let id = VenueOverview(answer.document).id ?? ""
        switch arguments.form {
        case .json: writeToStandardOutput(json: answer.bytes)
        case .text:
            writeToStandardError("\(file.name): \(file.summary)\n")
            writeToStandardOutput("\(id)\n")
        }
        guard file.hasDrawing else { return }
        let retry = "holdfast venue draw \(id) FILE"
        do throws(CommandError) {
            // Keep an existing drawing. Somebody may have corrected it since this command first
            // ran.
            let isNew = try client.putIfAbsent(
                path("/venues", id, "/drawing"), file.drawing(for: answer.bytes))
            writeToStandardError(
                isNew ? saved : "It already has a drawing. To replace that, run: \(retry)\n")
        } catch {
            let advice = "The venue exists, and can sell seats. To add its drawing, run: \(retry)"
            throw CommandError("\(error)\n\(advice)")
        }
    }

    private let saved = "The drawing was saved.\n"

    private func draw(_ arguments: ParsedArguments) throws {
        let id = arguments.positionals[0]
        let client = try OrganizerClient(arguments)
        let file = try SeatFile(arguments, drawingError: drawingError)
        writeToStandardError(file.notes)
        let drawing = try file.drawing(for: client.read(path("/venues", id)).bytes)
        let answer = try client.sendWrite(.put, path("/venues", id, "/drawing"), drawing)
        switch arguments.form {
        case .json: writeToStandardOutput(json: answer.bytes)
        case .text: writeToStandardOutput(saved)
        }
    }

    private func edit(_ arguments: ParsedArguments) throws {
        let name = arguments.value("--name")
        let zone = arguments.value("--time-zone")
        guard name != nil || zone != nil else {
            throw CommandError.misused("edit requires --name or --time-zone")
        }
        let body = jsonBody { change in
            if let name { change.field("name", name) }
            if let zone { change.field("time_zone", zone == "none" ? nil : zone) }
        }
        let (client, id) = (try OrganizerClient(arguments), arguments.positionals[0])
        let shows = try zone.map { try LocalStart.all(in: id, becoming: $0, client) } ?? []
        let keepsHours = !arguments.has("--new-hours")
        for show in shows { warn(show.warning) }
        if keepsHours, !shows.isEmpty {
            try awaitYes(
                to: "Move these shows, so that they keep their hours? Otherwise use --new-hours.",
                arguments)
        }
        let answer = try client.sendWrite(.patch, path("/venues", id), body)
        for show in shows { try show.settle(keepsHour: keepsHours, client) }
        switch arguments.form {
        case .json: writeToStandardOutput(json: answer.bytes)
        case .text:
            let venue = VenueOverview(answer.document)
            let facts = [("venue", venue.id), ("name", venue.name), ("time zone", venue.timeZone)]
            writeToStandardOutput(factList(facts.map { ($0.0, $0.1 ?? "none") }))
        }
    }

    private func list(_ arguments: ParsedArguments) throws {
        let client = try OrganizerClient(arguments)
        let venues = try client.listInAllGroups("/venues", [("limit", "200")])
        var counts: [String?: Int64] = [:]
        for event in try client.listInAllGroups("/events", [("limit", "200")]) {
            counts[EventOverview(event).venue, default: 0] += 1
        }
        func eventCount(at venue: VenueOverview) -> Int64 { counts[venue.id] ?? 0 }
        switch arguments.form {
        case .text:
            let rows = venues.map(VenueOverview.init).map { venue in
                [venue.id, "\(eventCount(at: venue))", venue.name, venue.timeZone ?? "-"]
            }
            writeToStandardOutput(
                textTable(["VENUE", "EVENTS", "NAME", "TIME ZONE"], sparse: rows))
        case .json:
            let counted = venues.map { venue -> JSONValue in
                let count = eventCount(at: VenueOverview(venue))
                return .object(venue.members + [.init("events", .integer(count))])
            }
            writeList(counted)
        }
    }
}

/// Writes a list as the API does, in one page.
func writeList(_ elements: [JSONValue]) {
    let body = jsonBody { list in
        list.field("data", JSONValue.array(elements))
        list.field("next_cursor", String?.none)
        list.field("has_more", false)
    }
    writeToStandardOutput(json: body)
}
