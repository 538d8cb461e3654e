import HTTPProtocol
import Inventory
import NodeCore
import Primitives
import SeatingPlans

/// The body of `PUT /venues/{id}/drawing`. A drawing says where a venue's seats are: a point for
/// each seat, by section and row, and shapes such as the stage. Numbers are stored as they were
/// written.
struct DrawingBody: RequestBody {
    fileprivate static let shapesMax = PlanLimits.shapes
    /// The most sections and rows together that a venue can have.
    private static let idsMax = Layout.sectionCountMax + Layout.rowCountMax
    private static var tooLarge: Problem {
        Problem(.limitExceeded, field: "seats", "is larger than any venue")
    }

    private var size = JSONValue.null
    private var seats: [SectionPositions]?
    private var shapes: [ShapeFields]?

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.required("size", &size, PointKind())
        fields.optional("seats", &seats, PositionsKind())
        fields.optional("shapes", &shapes, .objects(ShapeFields(), .shape, 0...Self.shapesMax))
    }

    func check() throws(Problem) {
        guard [size[0], size[1]].allSatisfy({ $0?.coordinate ?? 0 > 0 }) else {
            throw .unprocessable("size", "must be two positive numbers")
        }
        guard shapes?.count ?? 0 <= Self.shapesMax else {
            throw Problem(.limitExceeded, field: "shapes", "exceeds the limit of \(Self.shapesMax)")
        }
        for (index, shape) in (shapes ?? []).enumerated() {
            try shape.check(as: "shapes[\(index)]")
        }
        let sections = seats ?? []
        let sectionAndRowCount = sections.reduce(0) { $0 + 1 + $1.rows.count }
        guard sectionAndRowCount <= Self.idsMax else {
            throw Self.tooLarge
        }
        guard sections.allSatisfy({ $0.id.mayBeID && $0.rows.allSatisfy(\.id.mayBeID) }) else {
            throw .unprocessable("seats", "has an id of more than \(Layout.textBytesMax) bytes")
        }
    }

    /// Returns the write that stores the drawing. It has the JSON in parts, and the number of
    /// points for each row, which the core compares with the venue's layout.
    /// - Parameter seen: the hash of the drawing that the client has seen. The write fails if the
    ///   venue has another one by now. Nil replaces any drawing.
    func drawing(of venue: VenueID, seen: UInt128?) throws(Problem) -> NewDrawing {
        let document = document
        guard document.count <= ImportVenuePart.layoutBytesMax else { throw Self.tooLarge }
        var drawing = NewDrawing(
            venue: venue, parts: DrawingPart.parts(of: document, for: venue, replacing: seen))
        for section in seats ?? [] {
            let id = NewDrawing.SectionID(section.id)
            // `add` counts a row's points or a section's shapes, and returns whether that row or
            // section was added before. Adding 0 shapes only registers the section.
            let isRepeated = drawing.add(0, section: id)
            if isRepeated {
                throw .invalid("seats.\(section.id)", "is given twice")
            }
            for row in section.rows where drawing.add(row.points.count, section: id, row: row.id) {
                throw .invalid("seats.\(section.id).\(row.id)", "is given twice")
            }
        }
        for case let section? in (shapes ?? []).map(\.section) {
            // Count one shape for the section that this shape outlines.
            drawing.add(1, section: NewDrawing.SectionID(section))
        }
        guard drawing.idCount <= Self.idsMax else { throw Self.tooLarge }
        return drawing
    }

    /// The drawing as it is stored and served, with normalized ids.
    private var document: [UInt8] {
        var bytes: [UInt8] = []
        bytes.appendJSONObject { drawing in
            drawing.field("size", size)
            drawing.object("seats") { sections in
                for section in seats ?? [] {
                    sections.object(key: section.id.normalized) { rows in
                        for row in section.rows { rows.field(key: row.id.normalized, row.points) }
                    }
                }
            }
            drawing.array("shapes") { list in
                for shape in shapes ?? [] { list.object { shape.writeShape(to: &$0) } }
            }
        }
        return bytes
    }
}

private struct ShapeFields: RequestBody {
    private static let pointCounts = 1...PlanLimits.points
    private static let charactersMax = PlanLimits.shapeText

    var points = Points()
    var text: String?
    var color: String?
    var section: String?

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.required("points", &points, PointsKind(counts: Self.pointCounts))
        fields.nullable("text", &text, .string)
        fields.nullable("color", &color, .text(.string.withExample("#cdd3df")))
        fields.nullable("section", &section, .string)
    }

    func check(as field: String) throws(Problem) {
        // A shape that outlines a section is a polygon, so it needs three points.
        let counts = section == nil ? Self.pointCounts : 3...Self.pointCounts.upperBound
        guard counts.contains(points.count) else {
            throw .unprocessable(
                "\(field).points", "must have \(counts.lowerBound) to \(counts.upperBound) points")
        }
        guard text?.unicodeScalars.count ?? 0 <= Self.charactersMax else {
            throw .unprocessable(
                "\(field).text", "must have at most \(Self.charactersMax) characters")
        }
        guard let color else { return }
        // Either `#rgb` or `#rrggbb`.
        guard color.first == "#", [4, 7].contains(color.utf8.count),
            color.dropFirst().allSatisfy({ $0.isASCII && $0.isHexDigit })
        else { throw .unprocessable("\(field).color", "must be a colour such as #cdd3df") }
    }

    func writeShape(to shape: inout JSONObjectWriter) {
        shape.field("points", points)
        if let text { shape.field("text", text) }
        if let color { shape.field("color", color) }
        if let section { shape.field("section", section.normalized) }
    }
}

/// A list of points, as JSON without its brackets.
private struct Points: JSONEncodable {
    var count = 0
    var bytes: [UInt8] = []

    func appendJSON(to text: inout [UInt8]) {
        text += [UInt8(ascii: "[")] + bytes + [UInt8(ascii: "]")]
    }
}

private struct SectionPositions {
    let id: String
    var rows: [(id: String, points: Points)] = []
}

private struct PointKind: FieldKind {
    var schema: Schema {
        .list(of: Schema("number").with("examples", .array([.integer(24)])), 2...2)
    }

    func read(_ body: inout BodyReader) throws(JSONError) -> JSONValue {
        let point = try body.json.value()
        let hasThirdElement = point[2] != nil
        let isValid = !hasThirdElement && point[0]?.coordinate != nil && point[1]?.coordinate != nil
        // Finding the path reads the body again, so only the first invalid point does it.
        if !isValid, body.firstProblem == nil {
            body.reject(
                .unprocessable(body.json.path, "must be two numbers from -1000000 to 1000000"))
        }
        return point
    }
}

private struct PointsKind: FieldKind {
    var counts: ClosedRange<Int>?
    var schema: Schema { .list(of: PointKind().schema, counts) }

    func read(_ body: inout BodyReader) throws(JSONError) -> Points {
        var points = Points()
        try body.json.beginArray()
        while try body.json.nextElement() {
            if points.count > 0 { points.bytes.append(UInt8(ascii: ",")) }
            try PointKind().read(&body).appendJSON(to: &points.bytes)
            points.count += 1
        }
        return points
    }
}

private struct PositionsKind: FieldKind {
    var schema: Schema { .map(to: .map(to: PointsKind().schema)) }

    func read(_ body: inout BodyReader) throws(JSONError) -> [SectionPositions] {
        var sections: [SectionPositions] = []
        try body.json.beginObject()
        while let key = try body.json.nextKey() {
            var section = SectionPositions(id: key.text)
            try body.json.beginObject()
            while let row = try body.json.nextKey() {
                section.rows.append((row.text, try PointsKind().read(&body)))
            }
            sections.append(section)
        }
        return sections
    }
}

extension String {
    /// Whether the text is short enough to be an id in a layout, as it is or once normalized.
    fileprivate var mayBeID: Bool {
        utf8.count <= Layout.textBytesMax || normalized.utf8.count <= Layout.textBytesMax
    }
}

extension JSONValue {
    /// The number in thousandths. Nil unless it is a coordinate that a drawing may have.
    fileprivate var coordinate: Int64? {
        let number: Int64? =
            switch self {
            case .integer(let number): Int64(Int32(clamping: number)) * 1_000
            case .number(let text): text.utf8.count <= 32 ? DecimalNumber(text)?.thousandths : nil
            case .object, .array, .string, .boolean, .null: nil
            }
        return number.flatMap { $0.magnitude <= 1_000_000_000 ? $0 : nil }
    }
}

extension NamedSchema {
    static let drawing = NamedSchema(
        "Drawing",
        examples: [
            (
                "hall",
                #"""
                {"size": [400, 300], "seats": {"STALLS": {"A": [[100, 200], [124, 200]]}},
                 "shapes": [{"points": [[80, 20], [300, 20], [300, 90], [80, 90]],
                 "text": "Stage", "color": "#cdd3df"}]}
                """#
            )
        ]
    ) { _ in DrawingBody().sharedSchema }

    static let shape = NamedSchema("Shape") { _ in ShapeFields().sharedSchema }
}
