import CommandSupport
import HTTPProtocol
import SystemIO

/// `holdfast event allot` and `holdfast event allotments`. An allotment is a named set of seats
/// that only buyers who name it can hold, for example in a presale. It can have a code and opening
/// times.
enum Allotments {
    private static let options: Set = ["--code", "--opens-at", "--closes-at", "--then"]

    /// `allot ID NAME [SEAT…]`.
    static func allot(_ arguments: ParsedArguments) throws {
        let event = arguments.positionals[0]
        let name = arguments.positionals[1]
        let seats = Array(arguments.positionals.dropFirst(2))
        guard !seats.isEmpty || arguments.hasAny(options) else {
            throw CommandError.misused("allot requires seats or an option")
        }
        // Set the code before adding the seats, so that nobody can hold them without it in between.
        // Settings that no option names stay as they are.
        if arguments.hasAny(options) {
            let client = try OrganizerClient(arguments)
            if seats.isEmpty {
                let known = try client.read(path("/events", event, "/allotments")).document
                guard AllotmentState.all(in: known).contains(where: { $0.name == name }) else {
                    throw CommandError(
                        "there is no allotment \(name); to create it, name its seats")
                }
            }
            let times = EventTimes(arguments)
            let terms = try terms(by: arguments, times)
            try confirm(despite: DateWarnings(arguments, client, times).pastTimes, arguments)
            let answer = try client.sendWrite(
                .put, path("/events", event, path("/allotments", name)), terms)
            if seats.isEmpty {
                return printAllotments(answer.document.map { [$0] } ?? [], arguments, answer)
            }
        }
        try SeatBlocks(blocked: true, allotment: name).send(seats, arguments)
    }

    /// The request body for the options. `none` removes a value.
    private static func terms(by arguments: ParsedArguments, _ times: EventTimes) throws -> [UInt8]
    {
        var fields: [JSONValue.Member] = []
        for field in ["code", "then"] {
            guard let text = arguments.value("--\(field)") else { continue }
            fields.append(.init(field, text == "none" ? .null : .string(text)))
        }
        for (option, field) in [("--opens-at", "opens_at"), ("--closes-at", "closes_at")] {
            guard let text = arguments.value(option) else { continue }
            fields.append(.init(field, try times.timeOrNull(text, option)))
        }
        return jsonBody(fields)
    }

    /// `allotments ID`.
    static func list(_ arguments: ParsedArguments) throws {
        let answer = try OrganizerClient(arguments).read(
            path("/events", arguments.positionals[0], "/allotments"))
        printAllotments(answer.document?.list("data") ?? [], arguments, answer)
    }

    private static func printAllotments(
        _ allotments: [JSONValue], _ arguments: ParsedArguments, _ answer: ClusterClient.Answer
    ) {
        guard arguments.form == .text else {
            return writeToStandardOutput(json: answer.bytes)
        }
        let rows = allotments.map { allotment in
            ["allotment", "code", "opens_at", "closes_at"].map { allotment[$0]?.text ?? "-" }
                + ["seats", "available"].map { "\(allotment[$0]?.integer ?? 0)" }
        }
        let head = ["ALLOTMENT", "CODE", "OPENS", "CLOSES", "SEATS", "AVAILABLE"]
        writeToStandardOutput(textTable(head, rows))
    }
}
