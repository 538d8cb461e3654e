import CommandSupport
import HTTPProtocol
import SeatingPlans
import SystemIO

/// Takes seats off sale, puts them back, or reserves them for an allotment.
struct SeatBlocks {
    var blocked: Bool
    var allotment: String?

    /// The API's limit for one request.
    static let seatsMax = 1_000

    func send(_ arguments: ParsedArguments) throws {
        try send(Array(arguments.positionals.dropFirst()), arguments)
    }

    /// - Parameter keys: sections, rows, runs or seats, as a price list names them.
    func send(_ keys: [String], _ arguments: ParsedArguments) throws {
        let client = try OrganizerClient(arguments)
        let hall = try Self.hall(arguments, client)
        var seen: Set<String> = []
        let seats = keys.flatMap { hall.seats(named: $0) ?? [$0] }.filter {
            seen.insert($0).inserted
        }
        var count = seats.count
        if liftsOnlyWaits(arguments) {
            count = try client.awaitedSeats(at: arguments.positionals[0]).intersection(seats).count
        }
        let includesTaken = allotment == nil && arguments.has("--include-taken")
        let (last, orders) = try send(seats, includesTaken: includesTaken, arguments, client)
        guard arguments.form == .text else {
            let others = last.members.filter { $0.key != "order_ids" }
            let all = JSONValue.Member("order_ids", .array(orders.map(JSONValue.string)))
            return writeToStandardOutput(json: jsonBody(others + (includesTaken ? [all] : [])))
        }
        let lifted = liftsOnlyWaits(arguments) ? "no longer blocked until booked" : "on sale"
        let state = allotment.map { "for \($0) only" } ?? (blocked ? "off sale" : lifted)
        writeToStandardOutput(
            "\(count == 1 ? "1 seat is" : "\(count) seats are") \(state)\n")
        guard blocked, !orders.isEmpty else { return }
        let progress = Progress()
        let rows = try client.inParallel(orders) { [seen] id, client -> [String?] in
            progress.add(1) { "read \($0) of \(orders.count) orders" }
            let order = OrderOverview(try client.read(path("/orders", id)).document)
            let concerned = order.seats.filter(seen.contains).joined(separator: " ")
            return [id, order.status, order.holder.name ?? order.user, concerned]
        }
        writeToStandardOutput(
            "These guests keep their seats until you move them:\n"
                + textTable(["ORDER", "STATUS", "GUEST", "SEATS"], sparse: rows))
    }

    private func liftsOnlyWaits(_ arguments: ParsedArguments) -> Bool {
        !blocked && arguments.has("--until-booked")
    }

    private static func hall(_ arguments: ParsedArguments, _ client: OrganizerClient) throws
        -> PriceDraft
    {
        let event = path("/events", arguments.positionals[0], "?consistency=linearizable")
        return try client.draft(atVenue: EventOverview(try client.read(event).document).venue)
    }

    /// - Returns: the last answer, and the orders of all answers.
    private func send(
        _ seats: [String], includesTaken: Bool, _ arguments: ParsedArguments,
        _ client: OrganizerClient
    ) throws(CommandError) -> (last: JSONValue, orders: [String]) {
        var last = JSONValue.null
        var (orders, seen) = ([String](), Set<String>())
        for start in stride(from: 0, to: seats.count, by: Self.seatsMax) {
            let part = seats[start..<min(start + Self.seatsMax, seats.count)]
            let body = jsonBody { object in
                object.array("seat_ids") { array in for seat in part { array.element(seat) } }
                object.field("blocked", blocked)
                if let allotment { object.field("allotment", allotment) }
                if includesTaken { object.field("include_taken", true) }
                if liftsOnlyWaits(arguments) { object.field("until_booked", true) }
            }
            do throws(CommandError) {
                let blocks = path("/events", arguments.positionals[0], "/blocks")
                last = try client.sendWrite(.post, blocks, body).document ?? .null
                orders += last.list("order_ids").compactMap(\.text).filter {
                    seen.insert($0).inserted
                }
            } catch {
                var text = "\(error)"
                if error.problem == .seatsUnavailable, allotment == nil {
                    text += "\n  to include held and sold seats, add --include-taken"
                }
                if start > 0 {
                    text += "\n  already done: \(seats[..<start].joined(separator: " "))"
                }
                throw CommandError(text)
            }
        }
        return (last, orders)
    }

    /// `capacity ID SECTION N`: blocks the last free standing places, or frees the last blocked
    /// ones, because earlier ones were probably taken out. Places of an allotment count as on sale,
    /// and stay in it. Those that wait for an import count as sold.
    static func setCapacity(_ arguments: ParsedArguments) throws {
        let client = try OrganizerClient(arguments)
        let (event, section) = (arguments.positionals[0], arguments.positionals[1])
        guard let wanted = UInt32(arguments.positionals[2]).map({ Int($0) }) else {
            throw CommandError.misused("N must be a whole number")
        }
        let places = try StandingPlaces(section, of: event, client)
        let least = places.count - places.blocked.count - places.free.count
        guard least...places.count ~= wanted else {
            throw CommandError(
                wanted < least
                    ? "\(least) places of \(section) are held, sold or in an allotment"
                    : "\(section) has only \(places.count) places; to add some, see holdfast "
                        + "venue extend --help")
        }
        let surplus = least + places.free.count - wanted
        let changed = surplus > 0 ? places.free.suffix(surplus) : places.blocked.suffix(-surplus)
        _ = try SeatBlocks(blocked: surplus > 0)
            .send(Array(changed), includesTaken: false, arguments, client)
        guard arguments.form == .text else {
            return writeToStandardOutput(
                json: jsonBody([.init("capacity", .integer(Int64(wanted)))]))
        }
        writeToStandardOutput("\(section): \(wanted) of \(places.count) are on sale or sold\n")
    }
}

/// The places of one standing section, by their states.
private struct StandingPlaces {
    let count: Int
    let free, blocked: [String]

    init(_ section: String, of event: String, _ client: OrganizerClient) throws {
        func states(_ query: String) throws -> [UInt8] {
            let map = "/seatmap?include=availability&consistency=linearizable\(query)"
            let sections = try client.read(path("/events", event, map)).document?["availability"]?[
                "sections"]
            // Standing places are a row without an id.
            guard let letters = sections?[section]?[""]?.text else {
                throw CommandError("the event has no standing section \(section)")
            }
            return Array(letters.utf8)
        }
        let own = try states("")
        // An allotment's own map shows its free places as available.
        let allotments = try client.read(
            path("/events", event, "/allotments?consistency=linearizable")
        ).document
        let others = try (allotments?.list("data") ?? []).map { allotment in
            let code = allotment["code"]?.text.map { "&code=\(percentEncoded($0))" } ?? ""
            return try states(
                "&allotment=\(percentEncoded(allotment["allotment"]?.text ?? ""))\(code)")
        }
        let (available, off) = (UInt8(ascii: "A"), UInt8(ascii: "X"))
        func names(_ places: [Int]) -> [String] {
            places.map { (section.isEmpty ? "" : "\(section)-") + "\($0 + 1)" }
        }
        let awaited = Set(allotments?.list("until_booked").compactMap(\.text) ?? [])
        count = own.count
        free = names(own.indices.filter { own[$0] == available })
        blocked = names(
            own.indices.filter { place in
                own[place] == off && !others.contains { $0[place] == available }
            }
        ).filter { !awaited.contains($0) }
    }
}
