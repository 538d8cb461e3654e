import HTTPProtocol
import Inventory
import Primitives

/// `"tickets": {"STALLS-A-1": "child"}`
struct TicketsKind: FieldKind {
    var remark: StaticString? = "Ticket type per seat. Other seats keep theirs, or get the first."
    var schema: Schema { .map(to: .text()) }

    static var synonyms: Synonyms {
        [("tickets", ["ticket_types", "seat_types"]), ("amounts", ["seat_prices"])]
    }

    func read(_ body: inout BodyReader) throws(JSONError) -> [String: String] {
        // Shops have sent their number of tickets, which released versions ignored.
        if case .integer = try body.peek() {
            try body.json.skipValue()
            return [:]
        }
        var tickets: [String: String] = [:]
        try body.json.beginObject()
        while let seat = try body.json.nextKey() {
            let seat = seat.text
            try body.json.refuseDuplicate(tickets[seat])
            tickets[seat] = try IDKind(isNormalized: true).read(&body)
        }
        if tickets.count > HoldSeats.seatsMax {
            body.note(.unprocessable("tickets", "names more seats than a hold can have"))
        }
        return tickets
    }
}

extension NamedSchema {
    static let pricedSeat = NamedSchema(
        "PricedSeat",
        [
            .always("seat_id", .word), .always("amount", .count.orNull),
            .always("ticket_type", .word.orNull),
        ])
}

/// The seats of a hold or an order, each with its fare.
struct PricedSeats: JSONEncodable {
    let seats: [SeatIndex]
    let event: EventContent
    /// The hold's number. Nil if the prices are no longer known.
    let hold: UInt64?
    let own: [Fare]

    /// Every hold's answer has this list, so the constant parts are written in one piece.
    func appendJSON(to bytes: inout [UInt8]) {
        bytes.append(UInt8(ascii: "["))
        for (place, seat) in seats.enumerated() {
            let fare = hold.map { event.fare(of: seat, atHold: $0, own: own) }
            bytes.append(place == 0 ? #"{"seat_id":"# : #",{"seat_id":"# as StaticString)
            SeatName(seat: seat, layout: event.layout).appendJSON(to: &bytes)
            bytes.append(#","amount":"# as StaticString)
            fare?.amount.appendJSON(to: &bytes) ?? bytes.append("null" as StaticString)
            guard let type = fare?.type else {
                bytes.append(#","ticket_type":null}"# as StaticString)
                continue
            }
            bytes.append(#","ticket_type":"# as StaticString)
            type.appendJSON(to: &bytes)
            bytes.append(UInt8(ascii: "}"))
        }
        bytes.append(UInt8(ascii: "]"))
    }
}

extension FareFault {
    var problem: Problem {
        switch self {
        case .unknownType(let seat, let known) where known.isEmpty:
            .unprocessable("tickets.\(seat)", "can't be set, because the event has no ticket types")
        case .unknownType(let seat, let known):
            .unprocessable("tickets.\(seat)", "must be one of \(known.joined(separator: ", "))")
        case .seatNotHeld(let seat, let hasType):
            .unprocessable(
                "\(hasType ? "tickets" : "amounts").\(seat)", "is not a seat of the hold")
        }
    }
}
