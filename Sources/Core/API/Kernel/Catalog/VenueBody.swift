import HTTPProtocol
package import Inventory
import NodeCore
import Primitives

/// The checked body of `POST /venues`, which creates a venue with its layout: sections, their rows,
/// and each row's seats. `VenueFields` reads the JSON, and this type validates and encodes it.
struct VenueBody {
    /// Without invisible characters, like the names of its sections.
    let name: String
    /// The sections, with normalized ids and labels, so two different ones never look the same.
    let sections: [LayoutSection]
    /// `sections`, encoded for storage.
    let layout: [UInt8]
    /// A hash that tells a retry from another request with the same idempotency key. It covers the
    /// name and the sections as they were spelled.
    let hash: UInt128

    init(_ body: [UInt8]) throws(Problem) {
        var sent = VenueFields()
        try sent.read(body)
        try self.init(sent)
    }

    fileprivate init(_ sent: VenueFields) throws(Problem) {
        let sections = try VenueBody.sections(sent.sections)
        self.sections = sections.map(\.normalized)
        name = sent.name.visible
        try VenueBody.requireRowsNamed(self.sections, sent.sections)
        do { try Layout.validate(self.sections) } catch { throw Problem(error) }
        try VenueBody.requireRowsDiffer(self.sections)
        layout = LayoutCodec.encode(self.sections)
        hash = VenueBody.hash(sent.name, LayoutCodec.encode(sections))
        guard layout.count <= ImportVenuePart.layoutBytesMax else {
            throw Problem(
                .limitExceeded, field: "sections",
                "take \(layout.count) bytes; the limit is \(ImportVenuePart.layoutBytesMax)")
        }
    }

    private static func hash(_ name: String, _ layout: [UInt8]) -> UInt128 {
        var writer = ByteWriter(capacity: layout.count + name.utf8.count + 16)
        writer.string(name)
        writer.bytes(layout)
        return SHA256.first128(writer.bytes)
    }

    private static func sections(_ bodies: [SectionFields]) throws(Problem) -> [LayoutSection] {
        var sections: [LayoutSection] = []
        for (index, body) in bodies.enumerated() {
            var rows: [LayoutRow] = []
            guard body.standing != nil || body.rows != nil else {
                throw .invalid("sections[\(index)].rows", "is missing")
            }
            rows.reserveCapacity(body.rows?.count ?? 0)
            if let count = body.standing { rows.append(.standing(count)) }
            for (position, row) in (body.rows ?? []).enumerated() {
                let field = "sections[\(index)].rows[\(position)].seats"
                rows.append(try LayoutRow(id: row.id, row.seats, field))
            }
            sections.append(
                LayoutSection(id: body.id, name: body.name, color: body.color, rows: rows))
        }
        return sections
    }

    /// Requires an id for every row. A standing section instead needs an id of its own, and must
    /// have no rows.
    private static func requireRowsNamed(
        _ sections: [LayoutSection], _ bodies: [SectionFields]
    ) throws(Problem) {
        for (index, (section, body)) in zip(sections, bodies).enumerated() {
            if body.standing != nil {
                guard !section.id.isEmpty else {
                    throw .invalid("sections[\(index)].id", "must not be empty for standing places")
                }
                guard body.rows?.isEmpty != false else {
                    throw .unprocessable(
                        "sections[\(index)].rows", "must be left out when standing is set")
                }
                continue
            }
            for (position, row) in section.rows.enumerated() where row.id.isEmpty {
                throw Problem(
                    LayoutError(field: "sections[\(index)].rows[\(position)].id", kind: .text))
            }
        }
    }

    /// Requires that the rows of a section have different ids, because a seat map lists them by id.
    private static func requireRowsDiffer(_ sections: [LayoutSection]) throws(Problem) {
        for (index, section) in sections.enumerated() {
            var seen: Set<[UInt8]> = []
            for (position, row) in section.rows.enumerated()
            where !seen.insert(Array(row.id.utf8)).inserted {
                throw .invalid(
                    "sections[\(index)].rows[\(position)].id", "is the id of an earlier row")
            }
        }
    }
}

extension Layout {
    /// Reads the answer of `GET /venues/{id}`.
    package convenience init?(venue answer: [UInt8]) {
        guard case .object(let members)? = try? JSONValue(parsing: answer) else { return nil }
        var body: [UInt8] = []
        JSONValue.object(members.filter { ["name", "sections"].contains($0.key) })
            .appendJSON(to: &body)
        guard let venue = try? VenueBody(body) else { return nil }
        self.init(sections: venue.sections, hash: LayoutCodec.hash(ofEncoded: venue.layout))
    }
}

// MARK: the body

private struct VenueFields: RequestBody {
    var name = ""
    var sections: [SectionFields] = []
    var timeZone, address: String?

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.required("name", &name, .name)
        fields.required(
            "sections", &sections,
            .objects(SectionFields(), .newSection, 1...Layout.sectionCountMax))
        fields.nullable("time_zone", &timeZone, TimeZoneKind())
        fields.nullable("address", &address, .address)
    }
}

private struct SectionFields: RequestBody {
    var id = ""
    var name = ""
    var color: String?
    /// Rows of seats.
    var rows: [RowFields]?
    /// The number of standing places.
    var standing: UInt32?

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.required("id", &id, .text(.text(bytesMin: 0)))
        fields.required("name", &name, .text(.text()))
        fields.nullable("color", &color, .text(.text()))
        fields.optional(
            "rows", &rows, .objects(RowFields(), .newRow, 1...Layout.rowCountMax))
        fields.optional("standing", &standing, IntegerKind(1...UInt32(Layout.seatCountMax)))
    }
}

private struct RowFields: RequestBody {
    var id = ""
    var seats = JSONValue.null

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.required("id", &id, .text(.text()))
        fields.required("seats", &seats, SeatsOfRowKind())
    }
}

/// `{"from","to"}`, or a list of seats and aisles.
private struct SeatsOfRowKind: FieldKind {
    var schema: Schema {
        .either([
            .named(.seatRange), .list(of: .seatOrAisle(.text()), 1...Layout.labelCountMax),
        ])
    }

    func read(_ body: inout BodyReader) throws(JSONError) -> JSONValue {
        try body.json.value()
    }
}

extension NamedSchema {
    static let newVenue = NamedSchema(
        "VenueRequest",
        examples: [
            (
                "hall",
                #"""
                {"name": "Small Hall", "sections": [{"id": "STALLS", "name": "Stalls",
                 "rows": [{"id": "A", "seats": {"from": 1, "to": 6}},
                 {"id": "B", "seats": ["1", "2a"]}]}]}
                """#
            ),
            (
                "club",
                #"""
                {"name": "Club", "sections": [{"id": "PIT", "name": "Pit", "standing": 400},
                 {"id": "BAR", "name": "Bar", "rows": [{"id": "A",
                 "seats": ["1", "2", null, {"id": "3", "accessible": true}]}]}]}
                """#
            ),
        ]
    ) { _ in VenueFields().schema }

    static let newSection = NamedSchema("SectionRequest") { _ in
        SectionFields().sharedSchema.withEither("rows", "standing")
    }

    static let newRow = NamedSchema("RowRequest") { _ in RowFields().sharedSchema }
    static let seatRange = NamedSchema(
        "SeatRange",
        [.always("from", .integer(0...UInt32.max)), .always("to", .integer(0...UInt32.max))])
    static let namedSeat = NamedSchema(
        "NamedSeat", [.always("id", .text()), .optional("accessible", .flag)])
}

extension Request {
    mutating func newVenue() throws(Problem) -> WriteOperation {
        let key = try incoming.requiredIdempotencyKey()
        let sent = try body(VenueFields())
        let venue = try VenueBody(sent)
        let layoutHash = LayoutCodec.hash(ofEncoded: venue.layout)
        return try key.operation { key in
            var new = NewVenue(
                venue: VenueID.derived(owner: incoming.owner, key: key, in: configuration.group),
                owner: incoming.owner,
                name: venue.name, layout: venue.layout, layoutHash: layoutHash,
                bodyHash: venue.hash)
            new.content.timeZone = sent.timeZone
            new.content.address = sent.address
            return .createVenue(new)
        }
    }
}

extension LayoutRow {
    /// Reads a row's `seats`, which is a range or a list. `field` is the value's path in the body.
    fileprivate init(id: String, _ value: JSONValue, _ field: String) throws(Problem) {
        switch value {
        case .object(let members):
            try LayoutRow.require(members, among: ["from", "to"], field)
            self.init(
                id: id,
                seats: .range(
                    first: try LayoutRow.bound(value, "from", field),
                    last: try LayoutRow.bound(value, "to", field)))
        case .array(let elements):
            var labels: [String] = []
            var marks: [SeatMarks] = []
            labels.reserveCapacity(elements.count)
            // A `null` in the list is an aisle, which is stored as a mark on the next seat.
            var mark: SeatMarks = []
            for (index, element) in elements.enumerated() {
                guard element != .null else {
                    // An aisle before the first seat separates nothing.
                    if !labels.isEmpty { mark = .aisleBefore }
                    continue
                }
                let seat = try LayoutRow.seat(element, "\(field)[\(index)]")
                labels.append(seat.label)
                marks.append(seat.isAccessible ? mark.union(.accessible) : mark)
                mark = []
            }
            self.init(id: id, seats: .labels(labels), marks: marks)
        case .string, .integer, .number, .boolean, .null:
            throw .invalid(field, "must be an object with from and to, or an array of labels")
        }
    }

    /// A label, or `{"id", "accessible"}`.
    private static func seat(
        _ value: JSONValue, _ field: String
    ) throws(Problem) -> (label: String, isAccessible: Bool) {
        if let label = value.text { return (label, false) }
        guard case .object(let members) = value else {
            throw .invalid(field, "must be a string, an object with id and accessible, or null")
        }
        try require(members, among: ["id", "accessible"], field)
        guard let label = value["id"]?.text else {
            throw .invalid("\(field).id", "must be a string")
        }
        switch value["accessible"] {
        case nil: return (label, false)
        case .boolean(let isAccessible)?: return (label, isAccessible)
        case _?: throw .invalid("\(field).accessible", "must be true or false")
        }
    }

    private static func require(
        _ members: [JSONValue.Member], among known: [StaticString], _ field: String
    ) throws(Problem) {
        for name in members.lazy.map(\.key) where !known.has(name) {
            throw .invalid("\(field).\(name)", UnknownName(name, among: known).message)
        }
    }

    private static func bound(
        _ range: JSONValue, _ name: String, _ field: String
    ) throws(Problem) -> UInt32 {
        let field = "\(field).\(name)"
        switch range[name] {
        case .integer(let number):
            guard let bound = UInt32(exactly: number) else {
                throw .unprocessable(field, "must be from 0 to \(UInt32.max)")
            }
            return bound
        case nil: throw .invalid(field, "is missing")
        case .object, .array, .string, .number, .boolean, .null:
            throw .invalid(field, "must be an integer")
        }
    }
}

extension Problem {
    fileprivate init(_ error: LayoutError) {
        switch error.kind {
        case .text:
            self = .invalid(
                error.field, "must be 1 to \(Layout.textBytesMax) bytes of printable UTF-8")
        case .tooMany(let max):
            self.init(.limitExceeded, field: error.field, "exceeds the limit of \(max)")
        case .tooManyLabels(let max):
            self.init(
                .limitExceeded, field: error.field,
                "exceeds \(max) listed seats; use from and to for numbered rows")
        case .empty:
            self = .invalid(error.field, "must not be empty")
        case .range:
            self = .unprocessable(error.field, "must not end before it starts")
        case .repeatedSection:
            self = .invalid(error.field, "is the id of an earlier section")
        case .longSeat:
            self = .invalid(
                error.field, "leads to a seat id longer than \(Layout.textBytesMax) bytes")
        case .repeatedSeat(let name):
            self = .invalid(error.field, "repeats the seat id \(name)")
        }
    }
}
