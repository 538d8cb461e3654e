import HTTPProtocol

// Writes a seating plan as the JSON that creates its venue.

extension SeatingPlan {
    /// The body of `POST /venues`.
    /// - Parameter name: replaces the plan's own name.
    package func body(name: String?) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.appendJSONObject { venue in
            if let name { venue.field("name", name) }
            venue.array("sections") { array in
                for section in sections { array.object { section.writeSection(to: &$0) } }
            }
        }
        return bytes
    }
}

extension PlanSection {
    fileprivate func writeSection(to object: inout JSONObjectWriter) {
        object.field("id", id)
        object.field("name", name)
        if let color { object.field("color", color) }
        switch content {
        case .standing(let places): object.field("standing", places)
        case .rows(let rows):
            object.array("rows") { array in
                for row in rows { array.object { row.writeRow(to: &$0) } }
            }
        }
    }
}

extension PlanRow {
    fileprivate func writeRow(to object: inout JSONObjectWriter) {
        object.field("id", id)
        switch seats {
        case .range(let range):
            object.object("seats") { seats in
                seats.field("from", Int(range.lowerBound))
                seats.field("to", Int(range.upperBound))
            }
        case .list(let places):
            object.array("seats") { seats in
                for place in places { place.writePlace(to: &seats) }
            }
        }
    }
}

extension RowPlace {
    fileprivate func writePlace(to seats: inout JSONArrayWriter) {
        switch self {
        case .aisle: seats.element(String?.none)
        case .seat(let label, false): seats.element(label)
        case .seat(let label, true):
            seats.object { seat in
                seat.field("id", label)
                seat.field("accessible", true)
            }
        }
    }
}
