import HTTPProtocol
import API
import SystemIO

/// The file that an organizer names, and the venue that it becomes.
struct SeatFile {
    let name: String
    private let timeZone: String?
    private let path: String
    private let file: PlanFile

    /// Every line at fault is told before this throws.
    init(_ arguments: CommandWords) throws {
        path = arguments.words[0]
        let bytes = try readFile(path == "-" ? "/dev/stdin" : path)
        do throws(PlanFaults) {
            file = try PlanFile(bytes)
        } catch {
            throw Self.failure(error, of: path, arguments.form)
        }
        name = arguments.value("--name") ?? file.plan.name ?? Self.name(of: path)
        timeZone =
            arguments.value("--time-zone") ?? (try? JSONValue(parsing: bytes))?["time_zone"]?.text
    }

    /// The file's own, without folders and what stands behind the last point.
    private static func name(of path: String) -> String {
        let file = path.split(separator: "/").last.map(String.init) ?? path
        let stem = file.split(separator: ".").dropLast().joined(separator: ".")
        return path == "-" ? "Venue" : stem.isEmpty ? file : stem
    }

    private static func failure(
        _ error: PlanFaults, of path: String, _ form: CommandWords.Form
    ) -> CommandFailure {
        if form == .json {
            let body = jsonBody { object in
                object.array("errors") { errors in
                    for fault in error.faults { errors.element(fault) }
                }
            }
            writeToStandardOutput(json: body)
        }
        let path = path == "-" ? "standard input" : path
        for fault in error.faults { writeToStandardError("\(path): \(fault)\n") }
        let count = error.faults.count == 1 ? "one place" : "\(error.faults.count) places"
        return CommandFailure("\(path) has errors in \(count), so nothing was created")
    }

    /// What was understood otherwise than it stands there, a line for each.
    var notes: String { file.notes.map { "note: \($0)\n" }.joined() }

    /// Of `POST /venues`.
    var body: [UInt8] {
        let body = file.plan.body(name: name)
        guard let timeZone else { return body }
        // Joins the two objects, so that a large plan isn't parsed again.
        let zone = jsonBody { $0.field("time_zone", timeZone) }
        return Array(zone.dropLast()) + [UInt8(ascii: ",")] + body.dropFirst()
    }

    /// For people, in one line.
    var summary: String {
        let counts = file.plan.counts
        let parts = [
            (file.plan.sections.count, "section"), (counts.rows, "row"), (counts.seats, "seat"),
            (counts.accessible, "accessible seat"), (counts.standing, "standing place"),
        ]
        return parts.filter { $0.0 > 0 }.map { "\($0) \($1)\($0 == 1 ? "" : "s")" }
            .joined(separator: ", ")
    }

    /// What would be made, for people.
    var table: String {
        // Most sections are called by their ids.
        let hasNames = file.plan.sections.contains { $0.name != $0.id }
        let rows = file.plan.sections.map { section in
            let counts = section.counts
            return [section.id.isEmpty ? "-" : section.id] + (hasNames ? [section.name] : [])
                + [counts.rows, counts.seats, counts.accessible, counts.standing].map { "\($0)" }
        }
        let head =
            ["SECTION"] + (hasNames ? ["NAME"] : []) + ["ROWS", "SEATS", "ACCESSIBLE", "STANDING"]
        return "\(name): \(summary)\n" + textTable(head, rows) + notes
    }
}
