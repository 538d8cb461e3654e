import HTTPProtocol
import Inventory
import Primitives

/// The response bodies for one event's seat map at one revision. A seat map says which seats are
/// free, and has three forms (`SeatMapForm`). Each is rendered when it is first requested.
struct SeatMapBodies: Sendable {
    let view: SeatMapView
    /// By the form's raw value.
    private let tags: [EntityTag?]
    private var full: [UInt8]?
    private var availability: [UInt8]?
    private var binary: [UInt8]?

    init(of view: SeatMapView) {
        self.view = view
        tags = SeatMapForm.allCases.map { form in
            view.event.version.tag("\(view.asOf.rawValue)-\(form.letter)-\(SchemaFingerprint.text)")
        }
    }

    /// The form's `ETag`. Different bytes must have different tags, so the tag includes `as_of`,
    /// which differs between nodes at the same revision.
    func tag(_ form: SeatMapForm) -> EntityTag? { tags[form.rawValue] }

    /// - Parameter layout: the layout's document, called only if it is needed.
    mutating func body(_ form: SeatMapForm, layout: () -> [UInt8]) -> [UInt8] {
        switch form {
        case .full:
            let body = full ?? json(JSONFragment(layout()))
            full = body
            return body
        case .availability: return availabilityBody()
        case .binary:
            let body = binary ?? packedStates()
            binary = body
            return body
        }
    }

    mutating func availabilityBody() -> [UInt8] {
        let body = availability ?? json(nil)
        availability = body
        return body
    }

    private func json(_ layout: JSONFragment?) -> [UInt8] {
        let capacity = (layout?.bytes.count ?? 0) + view.states.count * 2 + 4_096
        return .json(.seatMap, (view, layout), capacity: capacity)
    }

    /// The binary form: revision (u64) and seat count (u32), little-endian, then two bits per seat
    /// in layout order, with the first seat in the lowest bits of the first byte. 0 is available, 1
    /// held, 2 booked, 3 blocked.
    private func packedStates() -> [UInt8] {
        var writer = ByteWriter(capacity: 12 + view.states.count / 4 + 1)
        writer.u64(view.event.revision.rawValue)
        writer.u32(UInt32(view.states.count))
        var byte: UInt8 = 0
        // `seenStates` is like `states`, but if the request names an allotment, that allotment's
        // free seats count as available instead of blocked.
        for (seat, state) in view.seenStates.enumerated() {
            byte |= SeatClass(state).rawValue << UInt8(seat % 4 * 2)
            if seat % 4 == 3 {
                writer.u8(byte)
                byte = 0
            }
        }
        if view.states.count % 4 != 0 { writer.u8(byte) }
        return writer.bytes
    }
}

extension SeatMapForm {
    /// The form's letter in tags.
    fileprivate var letter: Character {
        switch self {
        case .full: "f"
        case .availability: "a"
        case .binary: "b"
        }
    }
}

/// A seat's state as clients see it.
enum SeatClass: UInt8, CaseIterable {
    case available = 0
    case held = 1
    case booked = 2
    case blocked = 3

    init(_ state: SeatState) {
        switch state {
        case .available: self = .available
        case .held, .paymentPending: self = .held
        case .booked: self = .booked
        case .blocked: self = .blocked
        }
    }

    var apiName: String { "\(self)" }

    var letter: UInt8 {
        switch self {
        case .available: UInt8(ascii: "A")
        case .held: UInt8(ascii: "H")
        case .booked: UInt8(ascii: "B")
        case .blocked: UInt8(ascii: "X")
        }
    }
}

extension NamedSchema {
    static let seatMap = ResponseBody<(view: SeatMapView, layout: JSONFragment?)>("SeatMap") {
        map, fields in
        fields.always("event_id", map?.view.event.content.event.event)
        fields.always("revision", map?.view.event.revision.rawValue)
        fields.optional("layout", map?.layout, as: .named(.layout))
        fields.always("availability", map?.view, .availability)
        fields.optional("allotment", map?.view.allotment?.name)
    }

    static let availability = ResponseBody<SeatMapView>("Availability") { view, fields in
        let seats = view.map(Availability.init)
        fields.always("as_of", view?.asOf)
        fields.always("counts", seats, .seatCounts)
        fields.always("sections", seats)
    }

    private static let seatCounts = ResponseBody<Availability> { seats, fields in
        fields.always("available", seats?.count(.available))
        fields.always("held", seats?.count(.held))
        fields.always("booked", seats?.count(.booked))
        fields.always("blocked", seats?.count(.blocked))
    }
}

/// `{"<section>": {"<row>": "AAHHB…"}}`
private struct Availability: EncodedValue {
    static let schema = Schema.map(to: .map(to: .string))

    private let layout: Layout
    /// One letter per seat, in layout order.
    private let letters: [UInt8]
    /// By `SeatClass`.
    private var counts = InlineArray<4, Int>(repeating: 0)

    init(_ view: SeatMapView) {
        layout = view.event.content.layout
        let states = view.seenStates
        var counts = counts
        letters = [UInt8](unsafeUninitializedCapacity: states.count) { letters, count in
            for (seat, state) in states.enumerated() {
                let seen = SeatClass(state)
                counts[Int(seen.rawValue)] += 1
                letters.initializeElement(at: seat, to: seen.letter)
            }
            count = states.count
        }
        self.counts = counts
    }

    func count(_ seen: SeatClass) -> Int { counts[Int(seen.rawValue)] }

    func appendJSON(to bytes: inout [UInt8]) {
        bytes.appendJSONObject { sections in
            var start = 0
            for section in layout.sections {
                sections.object(key: section.id) { rows in
                    for row in section.rows {
                        let end = start + row.seats.count
                        rows.field(key: row.id, Letters(letters: letters[start..<end]))
                        start = end
                    }
                }
            }
        }
    }
}

/// Letters as a JSON string. None needs an escape.
private struct Letters: JSONEncodable {
    let letters: ArraySlice<UInt8>

    func appendJSON(to bytes: inout [UInt8]) {
        bytes.append(UInt8(ascii: "\""))
        bytes.append(contentsOf: letters)
        bytes.append(UInt8(ascii: "\""))
    }
}
