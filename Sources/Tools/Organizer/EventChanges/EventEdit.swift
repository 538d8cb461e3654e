import CommandSupport
import HTTPProtocol
import Primitives
import SystemIO

/// `holdfast event add` and `holdfast event set`: turns their options into requests, and sends
/// them.
struct EventEdit {
    private let arguments: ParsedArguments
    private let times: EventTimes
    private let prices: EventPrices

    /// How many times to try if somebody else changes the event first.
    private static let attemptsMax = 5

    private init(_ arguments: ParsedArguments, _ times: EventTimes) throws {
        self.arguments = arguments
        self.times = times
        prices = try EventPrices(arguments)
    }

    static func add(_ arguments: ParsedArguments) throws {
        let venue = try arguments.required("--venue")
        let edit = try EventEdit(arguments, EventTimes(arguments, atVenue: venue))
        let currency = Currency(try arguments.required("--currency"))
        guard !edit.prices.isEmpty else {
            throw CommandError.misused("add requires --price or --prices")
        }
        var fields = try edit.fields()
        fields.append(.init("venue_id", .string(venue)))
        fields.append(.init("currency", .string(currency.code)))
        let client = try OrganizerClient(arguments)
        let change = try edit.prices.change(of: .object(fields), client)
        fields += change.fields
        // A second request sets `off_sale_at`. The idempotency key is derived from the body, and
        // the keys that earlier releases have stored don't cover that field. So a command that is
        // repeated after an upgrade creates no second event.
        let offSaleIndex = fields.firstIndex { $0.key == "off_sale_at" }
        let offSaleField = offSaleIndex.map { fields.remove(at: $0) }
        // The event is created in the group (cluster) that has its venue.
        let group = GroupID(ofID: venue.utf8)
        let key = arguments.value("--key") ?? OrganizerClient.idempotencyKey(of: jsonBody(fields))
        let warnings = DateWarnings(arguments, client, edit.times).ofNewEvent(key: key)
        try confirm(despite: change.warnings + warnings, arguments)
        var answer = try EventPrices.send(fields) {
            try client.create(path("/events", in: group), $0, key: key)
        }
        if let offSaleField, let id = EventOverview(answer.document).id {
            answer = try client.sendWrite(.patch, path("/events", id), jsonBody([offSaleField]))
        }
        EventCommand.printEvent(answer, arguments)
    }

    static func set(_ arguments: ParsedArguments) throws {
        let edit = try EventEdit(arguments, EventTimes(arguments))
        let venue = arguments.value("--venue").map { JSONValue.Member("venue_id", .string($0)) }
        let fields = try edit.fields() + [venue].compactMap(\.self)
        let client = try OrganizerClient(arguments)
        let eventPath = path("/events", arguments.positionals[0])
        let warnings = try DateWarnings(arguments, client, edit.times).ofChange(
            to: arguments.positionals[0])
        try confirm(despite: warnings, arguments)
        guard !edit.prices.isEmpty else {
            guard !fields.isEmpty else {
                throw CommandError.misused(
                    "set requires an option that says what to change")
            }
            return EventCommand.printEvent(
                try client.sendWrite(.patch, eventPath, jsonBody(fields)), arguments)
        }
        // The API replaces all prices at once, so read the current prices first. If the event
        // changes between the read and the write, the write returns nil, and the loop tries again.
        var confirmed: [String] = []
        for _ in 0..<attemptsMax {
            let old = try client.read(eventPath + "?consistency=linearizable")
            let change = try edit.prices.change(of: old.document ?? .null, client)
            try confirm(despite: change.warnings.filter { !confirmed.contains($0) }, arguments)
            confirmed = change.warnings
            let new = try EventPrices.send(fields + change.fields) {
                try client.sendWrite(.patch, eventPath, $0, ifUnchangedSince: old)
            }
            if let new { return EventCommand.printEvent(new, arguments) }
        }
        throw CommandError("somebody else keeps changing this event; try again")
    }

    /// The request fields that the options set, except for prices.
    private func fields() throws -> [JSONValue.Member] {
        var fields: [JSONValue.Member] = []
        if let name = arguments.value("--name") { fields.append(.init("name", .string(name))) }
        if let text = arguments.value("--starts") {
            fields.append(.init("starts_at", .string(try times.time(text, "--starts").text)))
        }
        let optionalTimes = [
            ("--ends", "ends_at"), ("--on-sale", "on_sale_at"), ("--off-sale", "off_sale_at"),
        ]
        for (option, field) in optionalTimes {
            guard let text = arguments.value(option) else { continue }
            fields.append(.init(field, try times.timeOrNull(text, option)))
        }
        if let text = arguments.value("--max-seats") {
            let number = text == "none" ? nil : try Self.number(text, "--max-seats")
            fields.append(.init("max_seats_per_user", number.map { .integer($0) } ?? .null))
        }
        if let text = arguments.value("--hold-seconds") {
            let numbers = try text.split(separator: ",").map {
                try Self.number(String($0), "--hold-seconds")
            }
            guard numbers.count == 3 else {
                throw CommandError.misused(
                    "--hold-seconds must be three numbers, such as 1,600,900")
            }
            let members = zip(["min", "default", "max"], numbers).map {
                JSONValue.Member($0, .integer($1))
            }
            fields.append(.init("hold_ttl_seconds", .object(members)))
        }
        return fields
    }

    private static func number(_ text: String, _ option: String) throws(CommandError) -> Int64 {
        guard let number = UInt32(text) else {
            throw .misused("\(option) must be a whole number")
        }
        return Int64(number)
    }
}

func jsonBody(_ fields: [JSONValue.Member]) -> [UInt8] {
    jsonBody { object in
        for field in fields { object.field(key: field.key, field.value) }
    }
}

/// `holdfast event cancel`: cancels an event now or later, or takes a later cancellation back.
enum EventCancellation {
    /// A year.
    private static let minutesMax: Int64 = 525_600

    static func run(_ arguments: ParsedArguments) throws {
        let (minutes, time) = (arguments.value("--in"), arguments.value("--at"))
        let isUndo = arguments.has("--undo")
        guard [minutes != nil, time != nil, isUndo].count(where: \.self) <= 1 else {
            throw CommandError.misused("cancel takes only one of --in, --at and --undo")
        }
        if isUndo { return try send(nil, arguments) }
        let times = EventTimes(arguments)
        if let time { return try send(try times.time(time, "--at").text, arguments) }
        guard let minutes else {
            return try EventCommand.end(.cancelled, arguments) {
                "Cancel \($0) and refund all orders?"
            }
        }
        guard let count = Int64(minutes), 1...minutesMax ~= count else {
            throw CommandError.misused("--in must be a number of minutes, 1 to \(minutesMax)")
        }
        let end = try times.clusterNow() + .seconds(60 * count)
        try send(min(end, WallTime.rfc3339Range.upperBound).text, arguments)
    }

    /// - Parameter time: nil takes the cancellation back.
    private static func send(_ time: String?, _ arguments: ParsedArguments) throws {
        let id = arguments.positionals[0]
        let body = jsonBody([.init("cancel_at", time.map { .string($0) } ?? .null)])
        let answer = try OrganizerClient(arguments).sendWrite(.patch, path("/events", id), body)
        let event = EventOverview(answer.document)
        if time == nil, event.status == .cancelled {
            throw CommandError("The event is permanently cancelled.")
        }
        EventCommand.printEvent(answer, arguments)
        guard event.cancelAt != nil, arguments.form == .text else { return }
        writeToStandardError("To take this back in time: holdfast event cancel \(id) --undo\n")
    }
}
