import API
import Inventory
import Primitives

// Venues and events.
extension WorstCalls {
    var newVenues: [Call] {
        let head = #"{"name":"N","sections":[{"id":"S","name":"N","rows":["#
        let range = #"{"id":"A","seats":{"from":1,"to":\#(size.rows * Fixture.seatsOfRow)}}"#
        let row = #"{"id":"A","seats":["#
        let labels = { (number: Int) in "\"\(number)\"" }
        return [
            Call(.createVenue, "all seats in one range", "/venues", head + range + "]}]}"),
            Call(
                .createVenue, "labels in a small body", "/venues",
                Call.repeated(head + row, "]}]}]}", labels)),
            Call(
                .createVenue, "all labels", "/venues",
                Call.repeated(
                    head + row, "]}]}]}", bytesMax: 16 << 20, countMax: size.labels, labels)),
            Call(
                .createVenue, "odd labels", "/venues",
                Call.repeated(
                    head + row, "]}]}]}", bytesMax: 16 << 20, countMax: size.labels,
                    { "\"\(Hall.oddLabel($0))\"" })),
        ]
    }

    var seatingPlans: [Call] {
        let head = #"{"text":"Row,Seat\n"#
        let seats = size.rows * Fixture.seatsOfRow
        return [
            Call(.readSeatingPlan, "one range", "/seating-plans", head + #"A,1-\#(seats)"}"#),
            Call(
                .readSeatingPlan, "all labels in one range", "/seating-plans",
                head + #"A,\#(String(repeating: "X", count: 120))1-\#(size.labels)"}"#),
            Call(
                .readSeatingPlan, "a range with a long prefix", "/seating-plans",
                head + #"A,\#(String(repeating: "X", count: 1_000))1-200000"}"#),
            Call(
                .readSeatingPlan, "all rows on every line", "/seating-plans",
                Call.repeated(head, #""}"#, separator: #"\n"#) { "1-20000,\($0)-\($0)" }),
            Call(
                .readSeatingPlan, "every line wrong", "/seating-plans",
                Call.repeated(head, #""}"#, separator: #"\n"#) { "\($0),?" }),
        ]
    }

    private func newEvent(in hall: Hall, _ more: String = "") -> String {
        #""name":"N","venue_id":"\#(hall.id.text)","starts_at":"2999-01-01T00:00:00Z","#
            + #""currency":"EUR"\#(more)"#
    }

    /// As many row prices as fit into a body.
    /// - Parameter dash: the separator between the ids of a section and a row.
    private func prices(behind known: String, dash: String = "-") -> String {
        let before = "{" + known + #","prices":{"*":1"#
        return Call.repeated(before, "}}", separator: "", countMax: size.rows) { row in
            ",\"\(Hall.great.rowID(row).replacing("-", with: dash))\":\(row % 2)"
        }
    }

    var newEvents: [Call] {
        [
            Call(
                .createEvent, "in the largest hall", "/events",
                "{" + newEvent(in: .great, #","prices":{"*":1}}"#)),
            Call(
                .createEvent, "a price for each row", "/events",
                prices(behind: newEvent(in: .great))),
            Call(
                .createEvent, "rows that are misspelt", "/events",
                prices(behind: newEvent(in: .great), dash: " - ")),
            Call(
                .createEvent, "unknown fields", "/events",
                Self.unknownFields(behind: newEvent(in: .small, #","prices":{"*":1}"#))),
        ]
    }

    var changedEvents: [Call] {
        [
            Call(
                .amendEvent, "prices of rows, often", path(.priced),
                prices(behind: #""name":"@""#)),
            Call(
                .amendEvent, "a name, after many prices", path(.priced), #"{"name":"N@"}"#),
            Call(
                .amendEvent, "a limit for its buyers", path(.sold), #"{"max_seats_per_user":@}"#),
            Call(
                .amendEvent, "unknown fields", path(.plain),
                Self.unknownFields(behind: #""name":"N""#)),
        ]
    }

    var seatMaps: [Call] {
        let map = path(.great, "/seatmap")
        let availability = map + "?include=availability"
        return [
            Call(.readSeatMap, "with its layout", map),
            Call(.readSeatMap, "of odd labels", path(.odd, "/seatmap")),
            Call(.readSeatMap, "availability", availability),
            Call(
                .readSeatMap, "two bits a seat", availability,
                headers: ["Accept: application/octet-stream"]),
            Call(.readSeatMap, "of an allotment") { "\(map)?allotment=a\($0)" },
        ]
    }

    func catalog(_ endpoint: Endpoint) -> [Call] {
        switch endpoint {
        case .listEvents:
            [
                Call(endpoint, "a full page", "/events?limit=200"),
                Call(
                    endpoint, "a search in vain",
                    "/events?q=konzert+gross+ubersee+koln+nummer+zebra"),
                Call(
                    endpoint, "unknown parameters",
                    Call.repeated("/events?", "", separator: "&", bytesMax: 8_000) { "p\($0)" }),
            ]
        case .readVenue:
            Hall.allCases.map { Call(endpoint, $0.rawValue, "/venues/\($0.id.text)") }
        case .readLayout:
            [Hall.great, .odd].map { hall in
                let layout = LayoutCodec.hash(ofEncoded: LayoutCodec.encode(hall.sections(size)))
                return Call(endpoint, hall.rawValue, "/layouts/\(Layout.text(ofHash: layout))")
            }
        case .readEvent: [Call(endpoint, "many prices", path(.priced))]
        case .followEvent:
            [
                Call(endpoint, "the largest hall", path(.great, "/stream")),
                Call(endpoint, "once more", path(.great, "/stream")),
            ]
        case .readSeatHistory:
            [
                Call(endpoint, "of many orders", path(.sold, "/seats/S0-R0-1/history")),
                Call(endpoint, "misspelt", path(.odd, "/seats/S-A-S%C3%BCd%20-7/history")),
            ]
        default: []
        }
    }
}
