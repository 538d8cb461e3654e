import CommandSupport
import HTTPProtocol
import Primitives
import SystemIO

/// Keeps the seats of lost orders in an allotment, and sells them to their buyers again.
struct SeatKeeper {
    private let client: OrganizerClient
    private let allotment: String
    /// Whether the user has asked to sell them.
    let books: Bool
    /// The allotment's codes, by event.
    private(set) var codes: [String: String] = [:]

    init(_ client: OrganizerClient, allotment: String, books: Bool) {
        self.client = client
        self.allotment = allotment
        self.books = books
    }

    /// Idempotent.
    mutating func keep(_ order: ShopRecords.Order) throws(CommandFailure) {
        try lock(order.event)
        guard !order.seatsToKeep.isEmpty else { return }
        let body = jsonBody { object in
            object.array("seat_ids") { array in
                for seat in order.seatsToKeep { array.element(seat) }
            }
            object.field("allotment", allotment)
        }
        let blocks = path("/events", order.event, "/blocks")
        do throws(CommandFailure) {
            _ = try client.sendWrite(.post, blocks, body)
        } catch {
            guard error.problemCode == "seats_unavailable", try endOffers(of: order) else {
                throw error
            }
            _ = try client.sendWrite(.post, blocks, body)
        }
    }

    /// Buyers may guess an allotment's name, so it needs a code.
    private mutating func lock(_ event: String) throws(CommandFailure) {
        guard codes[event] == nil else { return }
        let known = try client.list(path("/events", event, "/allotments"))
        let present = known.first { $0["allotment"]?.text == allotment }?["code"]?.text
        let code = present ?? Self.randomWord()
        if present == nil {
            let body = jsonBody { $0.field("code", code) }
            _ = try client.sendWrite(
                .put, path("/events", event, path("/allotments", allotment)), body)
        }
        codes[event] = code
    }

    /// A restore keeps offers. If a lost order has an offer's seats, the offer was paid for or had
    /// ended. The sale must be paused, because the seats would go to the next wish otherwise.
    /// - Returns: whether there was such an offer.
    private func endOffers(of order: ShopRecords.Order) throws(CommandFailure) -> Bool {
        let event = path("/events", order.event)
        guard try client.read(event).document?["status"]?.text == "paused" else { return false }
        var hasEnded = false
        for seat in order.seats {
            guard let last = try client.list(event + path("/seats", seat, "/history")).last,
                last["type"]?.text == "held", let id = last["hold_id"]?.text,
                let hold = try client.read(path("/reservations", id)).document,
                hold["status"]?.text == "held",
                hold["client_reservation_id"]?.text?.hasPrefix("wish_") == true
            else { continue }
            _ = try client.sendWrite(.delete, path("/reservations", id))
            hasEnded = true
        }
        return hasEnded
    }

    /// Sells or reserves kept seats with the prices, ticket types and names of the lost order.
    /// - Parameter reference: lets the next comparison see that the order was honoured.
    /// - Returns: the new order's id.
    func book(
        _ order: ShopRecords.Order, for exchange: ShopRecords.Exchange?, reference: String
    ) throws(CommandFailure) -> String {
        let hold = try client.sendWrite(
            .post, path("/events", order.event, "/reservations"), holdBody(order, exchange)
        ).document
        let id = hold?["hold_id"]?.text ?? ""
        let body = jsonBody { object in
            object.field("idempotency_key", id)
            guard !order.isPayLater else {
                return object.object("paying") { $0.field("reservation", true) }
            }
            object.object("paid") { paid in
                paid.field("method", order.document["payment"]?["method"]?.text ?? "card")
                paid.field("reference", reference)
                paid.field("amount", max(0, hold?["amount"]?.integer ?? 0))
                paid.field("currency", order.currency.code)
            }
        }
        let new = try client.sendWrite(.post, path("/reservations", id, "/commit"), body)
        return new.document?["order_id"]?.text ?? ""
    }

    private func holdBody(_ order: ShopRecords.Order, _ exchange: ShopRecords.Exchange?) -> [UInt8]
    {
        jsonBody { object in
            // An interrupted run leaves a hold that expires, and its key can't be used again.
            object.field("client_reservation_id", Self.randomWord())
            object.field("user_id", order.user)
            object.array("seat_ids") { array in for seat in order.seats { array.element(seat) } }
            object.field("allotment", allotment)
            object.field("code", codes[order.event])
            let seats = order.document.list("seats").map {
                (id: $0["seat_id"]?.text ?? "", fare: $0)
            }
            // Money that was given back for a seat must not be refunded a second time. If it came
            // from the old order's payments, the next comparison has it recorded again instead.
            let isRepeated = exchange != nil && order.isPaidByExchange
            let amounts = seats.compactMap { id, fare in
                fare.money("amount").map {
                    (id, JSONValue.integer($0 - (isRepeated ? 0 : fare.money("refunded") ?? 0)))
                }
            }
            let types = seats.compactMap { id, fare in
                fare["ticket_type"]?.text.map { (id, JSONValue.string($0)) }
            }
            for (name, values) in [("amounts", amounts), ("tickets", types)] where !values.isEmpty {
                object.object(key: name) { map in
                    for (seat, value) in values { map.field(key: seat, value) }
                }
            }
            for name in ["reference", "metadata", "holder"] {
                if let value = order.document[name] { object.field(key: name, value) }
            }
            guard let exchange else { return }
            object.object("exchange") { old in
                old.field("order_id", exchange.order)
                old.array("seat_ids") { array in for seat in exchange.seats { array.element(seat) }
                }
            }
        }
    }

    private static func randomWord() -> String { Hex.encode(SecureRandom.bytes(count: 8)) }
}
