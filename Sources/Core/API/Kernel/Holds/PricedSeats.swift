import HTTPProtocol
import Inventory
import Primitives

// The price and ticket type of each seat: `tickets` in a request, and the lists `seat_ids` and
// `seats` in the response for a hold or an order.

/// `"tickets": {"STALLS-A-1": "child"}`
struct TicketsKind: FieldKind {
    var schema: Schema { .map(to: .text()) }

    func read(_ body: inout BodyReader) throws(JSONError) -> [String: String] {
        var tickets: [String: String] = [:]
        try body.json.beginObject()
        while let seat = try body.json.nextKey() {
            let seat = seat.text
            try body.json.refuseDuplicate(tickets[seat])
            tickets[seat] = try IDKind(isNormalized: true).read(&body)
        }
        if tickets.count > HoldSeats.seatsMax {
            body.reject(.unprocessable("tickets", "names more seats than a hold can have"))
        }
        return tickets
    }
}

extension NamedSchema {
    static let pricedSeat = NamedSchema(
        "PricedSeat",
        [
            .always("seat_id", .string), .always("amount", .count.orNull),
            .always("ticket_type", .string.orNull), .optional("refunded", .count),
            .optional("category", .string.orNull),
        ])
}

/// Writes the fields `seat_ids` and `seats` of a hold or an order.
struct PricedSeats {
    static let fields: [Schema.Field] = [
        .always("seat_ids", .list(of: .string)), .always("seats", .list(of: .named(.pricedSeat))),
    ]

    let seats: UnsafeBufferPointer<SeatIndex>
    let event: EventContent
    /// The hold's serial number in its event. An event's prices may change, and
    /// `fare(of:atHold:own:)` uses this number to find those that applied to the hold. Nil if they
    /// are no longer known.
    let hold: UInt64?
    /// The seats that have a price or a ticket type of their own.
    let ownFares: [Fare]
    /// What was already refunded for single seats.
    var rebates: [Fare] = []
    /// The hold whose categories the seats have, if that isn't `hold`.
    var firstHold: UInt64?

    /// Every hold's answer has these lists, so names are looked up once, and copied from the first
    /// list to the second. A `ResponseBody` can't do that.
    func appendFields(to bytes: inout [UInt8]) {
        withUnsafeTemporaryAllocation(of: Range<Int>.self, capacity: seats.count) { names in
            bytes.appendLiteral(#","seat_ids":["#)
            for (index, seat) in seats.enumerated() {
                if index > 0 { bytes.append(UInt8(ascii: ",")) }
                let start = bytes.count
                SeatName(seat: seat, layout: event.layout).appendJSON(to: &bytes)
                names.initializeElement(at: index, to: start..<bytes.count)
            }
            bytes.appendLiteral(#"],"seats":["#)
            for (index, seat) in seats.enumerated() {
                if index > 0 { bytes.append(UInt8(ascii: ",")) }
                append(seat, named: names[index], to: &bytes)
            }
            bytes.append(UInt8(ascii: "]"))
        }
    }

    /// Appends one element of `seats`. It leaves a gap for the seat's name, and then copies the
    /// name into it.
    /// - Parameter name: where `bytes` has the seat's name already.
    private func append(_ seat: SeatIndex, named name: Range<Int>, to bytes: inout [UInt8]) {
        let before: StaticString = #"{"seat_id":"#
        let gapStart = bytes.count + before.utf8CodeUnitCount
        let fare = hold.map { event.fare(of: seat, atHold: $0, own: ownFares) }
        bytes.appendText(countMax: name.count + 64) { text in
            text.put(before)
            _ = text.next(name.count)
            text.put(#","amount":"#)
            if let fare { text.put(decimal: fare.amount) }
        }
        bytes.withUnsafeMutableBufferPointer { all in
            all.put(UnsafeBufferPointer(rebasing: all[name]), at: gapStart)
        }
        // The seat's price is no longer known.
        guard let fare else { return bytes.appendLiteral(#"null,"ticket_type":null}"#) }
        if let rebate = rebates.first(where: { $0.seat == seat }) {
            bytes.appendLiteral(#","refunded":"#)
            bytes.appendDecimal(rebate.amount)
        }
        if event.categories != nil, let number = firstHold ?? hold {
            bytes.appendLiteral(#","category":"#)
            (fare.category ?? event.category(of: seat, atHold: number)).appendJSON(to: &bytes)
        }
        guard let type = fare.type else { return bytes.appendLiteral(#","ticket_type":null}"#) }
        bytes.appendLiteral(#","ticket_type":"#)
        type.appendJSON(to: &bytes)
        bytes.append(UInt8(ascii: "}"))
    }
}

extension [UInt8] {
    @inline(__always) fileprivate mutating func appendLiteral(_ text: StaticString) {
        appendText(count: text.utf8CodeUnitCount) { $0.put(text, at: 0) }
    }
}

extension FareError {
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
