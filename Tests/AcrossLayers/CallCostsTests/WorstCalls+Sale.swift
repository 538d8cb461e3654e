import API
import Inventory
import Primitives

// Calls that create and change holds.
extension WorstCalls {
    private static let known = #""client_reservation_id":"@","user_id":"u""#
    /// The names of many seats, each typed a little differently.
    private func misspelt(_ count: Int) -> String {
        (1...count).map { "\"S-A-Süd -\($0)\"" }.joined(separator: ",")
    }

    var holds: [Call] {
        let path = path(.plain, "/reservations")
        let seats = Self.known + #","seat_ids":["S-A-1@"]"#
        let many = (1...100).map { "\"S-A-5@\($0 + 100)\"" }.joined(separator: ",")
        return [
            Self.hold,
            Call(
                .hold, "unknown fields", path,
                Self.unknownFields(behind: seats.replacing("1@", with: "3@"))),
            Call(
                .hold, "deep fields", path,
                Self.deepFields(behind: seats.replacing("1@", with: "4@"))),
            Call(.hold, "100 seats", path, "{\(Self.known),\"seat_ids\":[\(many)]}"),
            Call(
                .hold, "100 seats that are misspelt", self.path(.odd, "/reservations"),
                "{\(Self.known),\"seat_ids\":[\(misspelt(100))]}"),
            Call(
                .hold, "100 seats that are not there", self.path(.odd, "/reservations"),
                "{\(Self.known),\"seat_ids\":[\(misspelt(100).replacing("Süd", with: "Sud"))]}"),
            Call(
                .hold, "prices of other seats", path,
                Call.repeated("{" + seats + #","amounts":{"S-A-1@":1"#, "}}", separator: "") {
                    ",\"\($0)\":1"
                }),
            Call(
                .hold, "not JSON at its end", path,
                String(Self.unknownFields(behind: seats).dropLast()) + "!"),
        ]
    }

    private func pick(_ name: String, _ show: Show, _ pick: String) -> Call {
        Call(
            .hold, name, path(show, "/reservations"), "{\(Self.known) ,\"pick\":{\(pick)}}")
    }

    /// Seats that the cluster chooses.
    var chosen: [Call] {
        let sections = (0..<size.rows / Fixture.rowsOfSection).map { "\"S\($0) \"" }
        return [
            pick("two, where every second is taken", .great, #""quantity":2"#),
            pick(
                "100 apart, where every second is taken", .great,
                #""quantity":100,"together":false"#),
            pick("40 together, where there are 33", .accessible, #""quantity":40"#),
            pick(
                "accessible, in every second row", .accessible,
                #""quantity":34,"accessible":true,"price_max":0"#),
            pick("of an allotment", .great, #""quantity":1"#),
            pick(
                "sections that are misspelt", .great,
                #""quantity":2,"sections":[\#(sections.joined(separator: ","))]"#),
        ]
    }

    var blocks: [Call] {
        let path = path(.odd, "/blocks")
        return [
            Call(
                .setBlocked, "1,000 seats that are misspelt", path,
                #"{"seat_ids":[\#(misspelt(1_000))],"blocked":true}"#),
            Call(
                .setBlocked, "1,000 seats for some", path,
                #"{"seat_ids":[\#(misspelt(1_000).replacing(" -", with: " - "))],"allotment":"a@"}"#
            ),
            Call(
                .setBlocked, "names of dashes", path,
                Call.repeated(#"{"blocked":true,"seat_ids":["#, "]}", countMax: 1_000) {
                    "\"" + String(repeating: "-", count: 120) + "\($0)\""
                }),
        ]
    }

    var changedHolds: [Call] {
        let event = Show.plain.id(8)
        return [
            Call(
                .amendHold, "100 seats that are not there",
                { "/reservations/\(Fixture.hold(2 * $0, of: event).text)" },
                #"{"release_seat_ids":[\#(misspelt(100))]}"#),
            Call(
                .amendHold, "unknown fields",
                { "/reservations/\(Fixture.hold(2 * $0, of: event).text)" },
                Self.unknownFields(behind: #""extend_seconds":1"#)),
        ]
    }

    var purchases: [Call] {
        let event = Show.plain.id(8)
        func path(_ repetition: Int) -> String {
            "/reservations/\(Fixture.hold(50 + 2 * repetition, of: event).text)/commit"
        }
        let known = #""idempotency_key":"p","payment_token":"tok_visa""#
        return [
            Call(.purchase, "100 seats", path, "{\(known)}"),
            Call(.purchase, "unknown fields", path, Self.unknownFields(behind: known)),
        ]
    }
}
