import HTTPProtocol

/// Reads a seating plan from the editor or API of pretix, another ticket shop. Such a plan has
/// zones with rows of seats, each with a position and a category. In pretix, prices belong to
/// categories, as they belong to sections here. So each category in a zone becomes a section.
struct PretixReader {
    /// A section's row, collected from all rows of the zone with the same number. A row in the
    /// editor is one straight line, so an aisle in the middle often splits a row in two.
    private struct Row {
        var section: PlanBuilder.SectionText
        var id: String
        var location: PlanError.Location
        var seats: [PlacedSeat] = []
    }

    private struct Seat {
        var zone: String
        var category: String
        var row: String
        var rowLocation: PlanError.Location
        var seat: PlacedSeat
    }

    /// The square of the distance between neighbours, for a plan with no row to measure it in. It
    /// is generous, 100 units, so that only seats that are clearly apart get an aisle.
    private static let assumedSpacing: Int128 = 100_000 * 100_000

    private var builder = PlanBuilder()
    private var seats: [Seat] = []
    private var shapes: [PlanShape] = []
    private var unreadAreas: [String] = []

    static func read(
        _ document: JSONValue
    ) throws(PlanErrors) -> (plan: SeatingPlan, notes: [String]) {
        var reader = PretixReader()
        reader.builder.ignored = IgnoredMembers(
            besides: ["seat_guid", "uuid", "seat_number", "category"])
        let plan = JSONNode(document)
        for zone in reader.builder.elements("zones", of: plan) {
            guard !reader.builder.isFull else { break }
            reader.gather(zone)
        }
        let colors = Dictionary(
            (plan.elements("categories") ?? .init()).lazy.map {
                ($0["name"]?.label ?? "", $0["color"]?.label)
            },
            uniquingKeysWith: { first, _ in first })
        let spacing = lowerMedian(reader.seats.compactMap(\.seat.spacing)) ?? assumedSpacing
        let rows = reader.rows(colors: colors.compactMapValues(\.self))
        for row in rows {
            reader.builder.add(
                RowDraft(inOrder(row.seats, spacing: spacing)), toRow: row.id, of: row.section,
                at: row.location)
        }
        var read = try reader.builder.plan(name: plan["name"]?.label)
        read.drawing = reader.drawing(of: rows, size: Position(plan["size"], "width", "height"))
        return (read, reader.notes(isDrawn: read.drawing != nil) + reader.builder.ignored.notes)
    }

    /// Builds the drawing. If something lies outside the plan's own size, the size grows, and
    /// everything moves. Nil if the result is too large.
    private func drawing(of rows: [Row], size: Position?) -> PlanDrawing? {
        let shapes = shapes.prefix(PlanLimits.shapes)
        let points = seats.map(\.seat.position) + shapes.flatMap(\.points)
        // A drawing of one seat or one row needs a size, too.
        let (low, high) = (points + [.zero, size ?? .zero, Position(x: 1_000, y: 1_000)]).bounds
        let shift = Position(x: -low.x, y: -low.y)
        let whole = high + shift
        guard max(whole.x, whole.y) <= PlanLimits.extent * 1_000 else { return nil }
        var drawing = PlanDrawing(
            size: whole.json, positions: [:], shapes: shapes.map { $0.json(movedBy: shift) })
        for row in rows {
            for seat in row.seats {
                let name = PlanDrawing.Seat(section: row.section.id, row: row.id, label: seat.label)
                drawing.positions[name] = (seat.position + shift).json
            }
        }
        return drawing
    }

    private func notes(isDrawn: Bool) -> [String] {
        guard isDrawn else {
            return ["there is no drawing, because the plan is larger than \(PlanLimits.extent)"]
        }
        let others = unreadAreas.count > 1 ? ", and \(unreadAreas.count - 1) more" : ""
        return [
            unreadAreas.first.map {
                "areas whose shape can't be read were left out: \($0)\(others)"
            },
            shapes.count > PlanLimits.shapes
                ? "only the first \(PlanLimits.shapes) shapes were kept" : nil,
        ].compactMap(\.self)
    }

    /// Collects a zone's seats and shapes.
    private mutating func gather(_ zone: JSONNode) {
        let name = [zone["name"]?.label, zone["zone_id"]?.label].compactMap(\.self)
            .first { !$0.isEmpty }
        let corner = Position(zone["position"]) ?? .zero
        for area in zone.elements("areas") ?? .init() where shapes.count <= PlanLimits.shapes {
            let read = PretixArea(node: area).shapes(from: corner)
            shapes += read ?? []
            if read == nil { unreadAreas.append(area.path) }
        }
        for row in builder.elements("rows", of: zone) {
            guard !builder.isFull else { return }
            let names = [row["row_number"]?.label, row["row_label"]?.label].compactMap(\.self)
            guard let id = names.first(where: { !$0.isEmpty }) else {
                builder.recordError(
                    "the row has no \"row_number\"; add one in pretix", at: row.location)
                continue
            }
            let first = seats.count
            let start = corner + (Position(row["position"]) ?? .zero)
            let nodes = builder.elements("seats", of: row)
            guard
                nodes.isEmpty
                    || checkLength(of: id, "row", row)
                        && checkLength(of: name ?? "", "section", row)
            else { continue }
            for seat in nodes {
                guard !builder.isFull else { return }
                guard let label = seat["seat_number"]?.label, !label.isEmpty else {
                    builder.recordError(
                        "the seat has no \"seat_number\"; add one in pretix", at: seat.location)
                    continue
                }
                guard let position = Position(seat["position"]) else {
                    builder.recordError(
                        "the seat has no position such as {\"x\": 0, \"y\": 0}", value: label,
                        at: seat.location)
                    continue
                }
                builder.ignored.read(seat)
                let category = seat["category"]?.label ?? ""
                seats.append(
                    Seat(
                        zone: name ?? "", category: category, row: id, rowLocation: row.location,
                        seat: PlacedSeat(
                            label: label,
                            isAccessible: AccessibleWords.isAccessible(category: category),
                            position: start + position)))
            }
            // Give the row's seats its usual distance between neighbours, to find aisles later.
            let drawn = spacing(of: seats[first...].map(\.seat))
            for index in first..<seats.count { seats[index].seat.spacing = drawn }
        }
    }

    /// Records an error, and returns false, if a name is too long. `PlanBuilder` checks this
    /// too, but only after `rows(colors:)` has hashed the name once for each seat, which is slow
    /// for a huge name.
    private mutating func checkLength(of name: String, _ kind: String, _ row: JSONNode) -> Bool {
        guard name.utf8.count > PlanLimits.textBytes,
            let reason = PlanLimits.invalidReason(in: name)
        else {
            return true
        }
        builder.recordError("the \(kind) \(reason)", value: name, at: row.location)
        return false
    }

    /// Groups the seats into rows, in the order of their first appearance in the file.
    private func rows(colors: [String: String]) -> [Row] {
        var categories: [String: Set<String>] = [:]
        for seat in seats { categories[seat.zone, default: []].insert(seat.category) }
        var rows: [Row] = []
        var indexes: [[String]: Int] = [:]
        for seat in seats {
            // The section is named after the zone. The category is added if the zone has several,
            // or has no name.
            let isMixed = categories[seat.zone, default: []].count > 1
            let names = [seat.zone, isMixed || seat.zone.isEmpty ? seat.category : ""]
            let section = names.filter { !$0.isEmpty }.joined(separator: " ")
            let index = indexes[[section, seat.row], default: rows.count]
            if index == rows.count {
                indexes[[section, seat.row]] = index
                rows.append(
                    Row(
                        section: .init(id: section, color: colors[seat.category]), id: seat.row,
                        location: seat.rowLocation))
            }
            rows[index].seats.append(seat.seat)
        }
        return rows
    }
}
