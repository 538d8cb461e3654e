package import HTTPProtocol

/// Where a plan's seats are, and what else the hall has. Seats are known by their names, so the
/// drawing also fits a venue that lists them in another order.
package struct PlanDrawing: Hashable, Sendable {
    struct Seat: Hashable {
        var section: String
        var row: String
        var label: String
    }

    /// The size, positions and shapes are JSON, as in the body of `PUT /venues/{id}/drawing`.
    var size: JSONValue
    var positions: [Seat: JSONValue]
    var shapes: [JSONValue]

    package var shapeCount: Int { shapes.count }

    /// The body of `PUT /venues/{id}/drawing` for a venue with these sections.
    package func body(for sections: [PlanSection]) throws(PlanErrors) -> JSONValue {
        var missing: [Seat] = []
        let seats = sections.compactMap { section -> JSONValue.Member? in
            guard case .rows(let rows) = section.content else { return nil }
            let lists = rows.map { row in
                let seats = row.labels.map { Seat(section: section.id, row: row.id, label: $0) }
                missing += seats.filter { positions[$0] == nil }
                return JSONValue.Member(row.id, .array(seats.compactMap { positions[$0] }))
            }
            return JSONValue.Member(section.id, .object(lists))
        }
        if let seat = missing.first {
            let id = [seat.section, seat.row, seat.label].filter { !$0.isEmpty }.joined(
                separator: "-")
            let others = missing.count > 1 ? ", nor for \(missing.count - 1) more" : ""
            throw PlanErrors("it has no position for the seat \(id)\(others)")
        }
        return .object([
            .init("size", size), .init("seats", .object(seats)), .init("shapes", .array(shapes)),
        ])
    }
}

extension SeatingPlan {
    /// The body of `PUT /venues/{id}/drawing` for the plan's own venue. Nil without a drawing.
    package var drawingBody: JSONValue? { try? drawing?.body(for: sections) }
}

extension PlanDrawing {
    /// Reads the `"drawing"` of a file in the venue format.
    init(_ drawing: JSONNode, of sections: [PlanSection]) throws(PlanErrors) {
        self.init(
            size: drawing["size"]?.value ?? .null, positions: [:],
            shapes: drawing.elements("shapes")?.values ?? [])
        var errors: [PlanError] = []
        let seats = drawing["seats"]?.members ?? [:]
        for section in sections {
            guard case .rows(let rows) = section.content else { continue }
            let lists = seats[section.id]?.members ?? [:]
            for row in rows {
                let count = row.counts.seats
                guard case .array(let points)? = lists[row.id]?.value, points.count == count else {
                    let field = "drawing.seats.\(section.id).\(row.id)"
                    let message = "must have \(count) positions, one for each seat"
                    errors.append(PlanError(location: .init(field: field), message: message))
                    continue
                }
                for (label, point) in zip(row.labels, points) {
                    positions[Seat(section: section.id, row: row.id, label: label)] = point
                }
            }
        }
        guard errors.isEmpty else { throw PlanErrors(errors) }
    }

    /// Throws if the nodes would refuse the drawing. It is checked beforehand, because the drawing
    /// is sent after the venue was created.
    /// - Parameter refusalReason: returns the nodes' reason to refuse a body, if they have one.
    func check(as sections: [PlanSection], refusalReason: ([UInt8]) -> String?) throws(PlanErrors) {
        let location = PlanError.Location(field: "drawing")
        var bytes: [UInt8] = []
        try body(for: sections).appendJSON(to: &bytes)
        if let reason = refusalReason(bytes) { throw PlanErrors(reason, at: location) }
        let named = shapes.compactMap { JSONNode($0)["section"]?.label }
        let ids = Set(sections.map(\.id))
        if let id = named.first(where: { !ids.contains($0) }) {
            throw PlanErrors(
                "a shape names this section, which is missing", value: id, at: location)
        }
        let counts = Dictionary(named.map { ($0, 1) }, uniquingKeysWith: +)
        for section in sections {
            guard case .standing = section.content, counts[section.id] != 1 else { continue }
            throw PlanErrors(
                "this standing section needs exactly one shape", value: section.id, at: location)
        }
    }
}
