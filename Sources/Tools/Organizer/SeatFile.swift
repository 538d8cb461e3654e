import CommandSupport
import HTTPProtocol
import SeatingPlans
import SystemIO

/// A seating plan that `holdfast venue` reads from a file: a table of seats, a pretix plan, or
/// Holdfast's own JSON. It provides the requests that create the venue, and a preview for people.
struct SeatFile {
    let name: String
    private let timeZone: String?
    private let address: String?
    private let path: String
    private let drawingError: PlanFile.DrawingCheck
    private var file: PlanFile

    /// Reports every invalid line before it throws.
    init(_ arguments: ParsedArguments, drawingError: @escaping PlanFile.DrawingCheck) throws {
        self.drawingError = drawingError
        path = arguments.positionals.last ?? "-"
        let overrides: [ColumnOverride]
        do { overrides = try ColumnOverride.parse(arguments.values("--column")) } catch {
            throw CommandError.misused("--column \(error.errors[0])")
        }
        let bytes = try InputFile.bytes(at: path, encoding: arguments.value("--encoding"))
        do throws(PlanErrors) {
            file = try PlanFile(bytes, overrides: overrides, drawingError: drawingError)
            try file.sellFirst(arguments.values("--first"))
        } catch {
            throw Self.failure(error, of: path, arguments.form)
        }
        name = arguments.value("--name") ?? file.plan.name ?? Self.name(of: path)
        let document = file.format == .venue ? try? FileText(bytes).json() : nil
        timeZone = arguments.value("--time-zone") ?? document?["time_zone"]?.text
        address = document?["address"]?.text
    }

    /// The file's name, without its folders and its extension.
    private static func name(of path: String) -> String {
        let file = path.split(separator: "/").last.map(String.init) ?? path
        let stem = file.split(separator: ".").dropLast().joined(separator: ".")
        return path == "-" ? "Venue" : stem.nonEmpty ?? file
    }

    /// Prints the errors, and returns the one that ends the command.
    static func failure(
        _ error: PlanErrors, of path: String, _ form: ParsedArguments.Form
    ) -> CommandError {
        if form == .json {
            let body = jsonBody { object in
                object.array("errors") { errors in
                    for fault in error.errors { errors.element(fault) }
                }
            }
            writeToStandardOutput(json: body)
        }
        let path = path == "-" ? "standard input" : path
        for fault in error.errors { writeToStandardError("\(path): \(fault)\n") }
        if let columns = error.columns {
            let roles = ColumnOverride.roles.joined(separator: ", ")
            writeToStandardError(Self.table(of: columns) + Self.advice + "Roles: \(roles).\n")
        }
        let count = error.errors.count == 1 ? "one place" : "\(error.errors.count) places"
        return CommandError("\(path) has errors in \(count)")
    }

    private static let advice =
        "To say how a column is read, add --column NAME=ROLE. NAME may be the column's number.\n"

    private static func table(of columns: [ColumnReading]) -> String {
        let rows = columns.map {
            ["\($0.number)", $0.name.isEmpty ? "-" : $0.name, $0.role ?? "ignored"]
        }
        return rows.isEmpty ? "" : textTable(["COLUMN", "NAME", "READ AS"], rows)
    }

    /// How the file was read: its columns, which seats are sold first, and the notes.
    var explanation: String { columnTable + salesOrder + notes }

    var columnTable: String {
        file.columns.isEmpty ? "" : Self.table(of: file.columns) + Self.advice
    }

    /// One line for each value that was reinterpreted.
    var notes: String { file.notes.map { "note: \($0)\n" }.joined() }

    /// Which seats are sold first, and how to change that.
    private var salesOrder: String {
        let option = file.plan.sections.count > 1 ? "use --first SECTION, or " : ""
        let advice = "For a venue with another order, \(option)reorder the file."
        return file.plan.salesOrder.map { "\($0).\n\(advice)\n" } ?? ""
    }

    /// The body of `POST /venues`.
    var body: [UInt8] {
        let body = file.plan.body(name: name)
        guard timeZone != nil || address != nil else { return body }
        let location = jsonBody { location in
            if let timeZone { location.field("time_zone", timeZone) }
            if let address { location.field("address", address) }
        }
        return Self.joined(location, body)
    }

    /// The body with its `"drawing"`, if it has one. This is a file in the venue format.
    var bodyWithDrawing: [UInt8] {
        guard let drawing = file.plan.drawingBody else { return body }
        return Self.joined(body, jsonBody { $0.field("drawing", drawing) })
    }

    /// Joins the bytes of two JSON objects, so that a large plan isn't parsed again: `{"a":1}` and
    /// `{"b":2}` give `{"a":1,"b":2}`.
    private static func joined(_ one: [UInt8], _ other: [UInt8]) -> [UInt8] {
        Array(one.dropLast()) + [UInt8(ascii: ",")] + other.dropFirst()
    }

    var hasDrawing: Bool { file.plan.drawing != nil }

    /// The body of `PUT /venues/{id}/drawing`.
    /// - Parameter venue: the API's answer. Its seats may be in a different order.
    func drawing(for venue: [UInt8]) throws(CommandError) -> [UInt8] {
        guard let drawing = file.plan.drawing else {
            throw CommandError("\(path) has no drawing; use a pretix plan, or draw at /organize")
        }
        var bytes: [UInt8] = []
        do {
            let sections = try PlanFile(venue, drawingError: drawingError).plan.sections
            try drawing.body(for: sections).appendJSON(to: &bytes)
        } catch {
            throw CommandError("\(path) doesn't fit this venue: \(error.errors[0])")
        }
        return bytes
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

    /// A preview of the venue, for people.
    var table: String {
        // Most sections' names are just their ids.
        let hasNames = file.plan.sections.contains { $0.name != $0.id }
        let rows = file.plan.sections.map { section in
            let counts = section.counts
            return [section.id.isEmpty ? "-" : section.id] + (hasNames ? [section.name] : [])
                + [counts.rows, counts.seats, counts.accessible, counts.standing].map { "\($0)" }
        }
        let head =
            ["SECTION"] + (hasNames ? ["NAME"] : []) + ["ROWS", "SEATS", "ACCESSIBLE", "STANDING"]
        let drawing = file.plan.drawing.map {
            "The file has a drawing, with every seat's position and \($0.shapeCount) "
                + "\($0.shapeCount == 1 ? "shape" : "shapes").\n"
        }
        return "\(name): \(summary)\n" + textTable(head, rows) + (drawing ?? "") + explanation
    }
}
