import CommandSupport
import HTTPProtocol
import Inventory
import Primitives
import SystemIO

/// `holdfast venue extend`: creates a venue that begins with another's sections, and has its
/// address, time zone and drawing.
enum VenueExtension {
    static func run(_ arguments: ParsedArguments, _ file: SeatFile) throws {
        writeToStandardError(file.columnTable + file.notes)
        let client = try OrganizerClient(arguments)
        let id = arguments.positionals[0]
        let old =
            try client.read(path("/venues", id, "?consistency=linearizable")).document ?? .null
        let listed = try JSONValue(parsing: file.body).list("sections")
        var fields = [
            JSONValue.Member("sections", .array(try sections(old.list("sections"), with: listed)))
        ]
        for (name, option) in [("name", "--name"), ("time_zone", "--time-zone"), ("address", nil)] {
            let text = option.flatMap { arguments.value($0) } ?? old[name]?.text
            if let text { fields.append(.init(name, .string(text))) }
        }
        let body = jsonBody(fields)
        let answer = try client.create(
            path("/venues", in: GroupID(ofID: id.utf8)), body,
            key: OrganizerClient.idempotencyKey(of: id.utf8 + body))
        let new = VenueOverview(answer.document).id ?? ""
        if let drawing = try client.readIfKnown(path("/venues", id, "/drawing")) {
            let added = answer.document?.list("sections").dropFirst(old.list("sections").count)
            let whole = Self.drawing(drawing, adding: Array(added ?? []))
            _ = try client.putIfAbsent(path("/venues", new, "/drawing"), jsonBody(whole))
        }
        guard arguments.form == .text else { return writeToStandardOutput(json: answer.bytes) }
        writeToStandardError("To sell its seats: holdfast event set EVENT --venue \(new)\n")
        writeToStandardOutput("\(new)\n")
    }

    /// A drawing needs every seat, so the new sections get plain blocks below the others.
    private static func drawing(_ old: JSONValue, adding sections: [JSONValue]) -> [JSONValue
        .Member]
    {
        func number(_ value: JSONValue) -> Int64 {
            guard case .number(let text) = value else { return value.integer ?? 0 }
            return Double(text).flatMap { Int64(exactly: $0.rounded(.up)) } ?? 0
        }
        func point(_ x: Int64, _ y: Int64) -> JSONValue { .array([.integer(x), .integer(y)]) }
        let size = old.list("size").map(number)
        var (width, y) = (size.first ?? 0, size.last ?? 0)
        var (seats, shapes) = (old["seats"]?.members ?? [], old.list("shapes"))
        // The distance between two seats, as in the first row that has two.
        let pair = seats.lazy.flatMap(\.value.members).map {
            $0.value.elements.prefix(2).map { $0.elements.map(number) }
        }
        .first { $0.count == 2 }
        let pitch = max(
            1, pair.flatMap { zip($0[0], $0[1]).map { abs($0 - $1) }.max() } ?? width / 20)
        for section in sections {
            let id = section["id"] ?? .null
            y += pitch
            guard section["standing"] == nil else {
                let corners = [(0, y), (width, y), (width, y + 3 * pitch), (0, y + 3 * pitch)]
                shapes.append(
                    .object([.init("points", .array(corners.map(point))), .init("section", id)]))
                y += 4 * pitch
                continue
            }
            let rows = section.list("rows").map { row in
                let places = row.list("seats").enumerated().filter { $1 != .null }.map {
                    Int64($0.offset + 1)
                }
                width = max(width, ((places.last ?? 0) + 1) * pitch)
                defer { y += pitch }
                return JSONValue.Member(
                    row["id"]?.text ?? "", .array(places.map { point($0 * pitch, y) }))
            }
            seats.append(.init(id.text ?? "", .object(rows)))
        }
        return [
            .init("size", point(width, y)), .init("seats", .object(seats)),
            .init("shapes", .array(shapes)),
        ]
    }

    /// The present sections, and then the file's new ones.
    private static func sections(_ present: [JSONValue], with listed: [JSONValue])
        throws(CommandError) -> [JSONValue]
    {
        var all = present
        for section in listed {
            let id = section["id"]?.text?.lowercased()
            guard
                let index = present.firstIndex(where: { $0["id"] == section["id"] })
                    ?? present.firstIndex(where: { $0["id"]?.text?.lowercased() == id })
            else {
                all.append(section)
                continue
            }
            let (old, new) = (present[index]["standing"]?.integer, section["standing"]?.integer)
            if index == present.count - 1, let old, let new, new > old {
                let others = present[index].members.filter { $0.key != "standing" }
                all[index] = .object(others + [.init("standing", .integer(new))])
            } else if old != new || labels(of: present[index]) != labels(of: section) {
                throw CommandError(
                    "the file has other seats for the section \"\(section["id"]?.text ?? "")\". "
                        + "Only a last standing section can grow, so put new seats into a new "
                        + "section")
            }
        }
        guard all != present else {
            throw CommandError("the file has no seat that the venue lacks")
        }
        return all
    }

    /// Each row's id and its seats. A request may have a range where an answer lists the labels.
    private static func labels(of section: JSONValue) -> [[JSONValue]] {
        section.list("rows").map { row in
            let range = row["seats"]?["from"]?.integer.map {
                $0...max($0, row["seats"]?["to"]?.integer ?? 0)
            }
            return [row["id"] ?? .null] + (range?.map { .string("\($0)") } ?? row.list("seats"))
        }
    }
}

extension JSONValue {
    fileprivate var elements: [JSONValue] { if case .array(let all) = self { all } else { [] } }
}
