import HTTPProtocol

/// Reads a seating plan in Holdfast's own format: a body of `POST /venues`, or a venue from the
/// API's answer.
enum VenueReader {
    static func read(_ document: JSONValue) throws(PlanErrors) -> (
        plan: SeatingPlan, notes: [String]
    ) {
        var builder = PlanBuilder()
        builder.ignored = IgnoredMembers(besides: ["id", "name", "color", "accessible"])
        let venue = JSONNode(document)
        var ids: Set<String> = []
        for section in builder.elements("sections", of: venue) {
            guard !builder.isFull else { break }
            builder.requireKnown(["id", "name", "color", "rows", "standing"], of: section)
            guard let id = builder.label("id", of: section),
                let name = builder.label("name", of: section)
            else { continue }
            guard ids.insert(id).inserted else {
                builder.recordError(
                    "is the id of an earlier section", value: id, at: section.location)
                continue
            }
            let text = PlanBuilder.SectionText(id: id, name: name, color: section["color"]?.label)
            if let standing = section["standing"] {
                guard let count = standing.value.integer, section["rows"] == nil else {
                    builder.recordError(
                        "must be a number of places, in a section without rows",
                        at: standing.location)
                    continue
                }
                builder.add(standing: Int(count), to: text, at: section.location)
            } else {
                for row in builder.elements("rows", of: section) {
                    guard !builder.isFull else { break }
                    builder.add(row, of: text)
                }
            }
        }
        var plan = try builder.plan(name: venue["name"]?.label)
        if let node = venue["drawing"] { plan.drawing = try PlanDrawing(node, of: plan.sections) }
        return (plan, builder.ignored.notes)
    }
}

extension PlanBuilder {
    fileprivate mutating func add(_ row: JSONNode, of section: SectionText) {
        requireKnown(["id", "seats"], of: row)
        guard let id = label("id", of: row) else { return }
        guard let seats = row["seats"] else {
            return recordError("the row has no \"seats\"", value: id, at: row.location)
        }
        guard let places = places(seats, row) else { return }
        guard places.seatCount > 0 else {
            return recordError("the row has no seats", value: id, at: row.location)
        }
        add(places, toRow: id, of: section, at: row.location)
    }

    /// Reads a row's seats, which are a range or a list. Nil after an error.
    private mutating func places(_ seats: JSONNode, _ row: JSONNode) -> RowDraft? {
        if case .object = seats.value {
            guard let first = seats["from"]?.value.integer, let last = seats["to"]?.value.integer,
                0...Int64(UInt32.max) ~= first, first <= last, last <= UInt32.max,
                last - first < PlanLimits.seats
            else {
                recordError(
                    "must be {\"from\": 1, \"to\": 20}, with at most \(PlanLimits.seats) seats",
                    at: seats.location)
                return nil
            }
            return RowDraft(LabelRun(from: Int(first), count: Int(last - first) + 1))
        }
        var places = RowDraft()
        for seat in elements("seats", of: row) {
            if seat.value == .null {
                places.appendAisle()
            } else if let label = (seat["id"] ?? seat).label {
                let isAccessible = seat["accessible"]?.value == .boolean(true)
                // A text such as "no" is tolerated, because it loses nothing. "yes" is an error.
                if let mark = seat["accessible"], !isAccessible, mark.value != .boolean(false),
                    mark.label.flatMap(AccessibleWords.yesOrNo) != false
                {
                    recordError("must be true or false", at: mark.location)
                }
                requireKnown(["id", "accessible"], of: seat)
                places.append(LabelRun(label), isAccessible: isAccessible)
            } else {
                recordError(
                    "must be a string, null for an aisle, or {\"id\": \"7\", \"accessible\": true}",
                    at: seat.location)
                return nil
            }
        }
        return places
    }

    /// Records an error for each member that is probably misspelt, because the API refuses those,
    /// too.
    fileprivate mutating func requireKnown(_ names: [StaticString], of node: JSONNode) {
        guard case .object(let members) = node.value else { return }
        ignored.read(node)
        for member in members where !names.contains(where: { "\($0)" == member.key }) {
            guard let name = similarName(to: member.key, among: names) else { continue }
            recordError("\"\(member.key.excerpt)\" is unknown; use \"\(name)\"", at: node.location)
        }
    }
}
