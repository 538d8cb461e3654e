import HTTPProtocol
import Inventory
import Primitives

extension NamedSchema {
    static let wishList = NamedSchema(
        "WishList",
        [
            .always("state", .oneOf(WishListState.allCases.map(\.rawValue))),
            .always("order", .oneOf(["arrival", "lot"])), .always("offer_seconds", .count),
            .always("wishes", .count), .always("waiting", .count), .maybe("draw", .named(.draw)),
            .maybe("hall_digest", .word), .maybe("ballot", .named(.ballotProgress)),
        ])

    static let ballotProgress = NamedSchema(
        "BallotProgress", [.always("decided", .count), .always("ended_at", .time.orNull)])

    static let wish = NamedSchema(
        "Wish",
        [
            .always("wish_id", .id(WishID.self)), .always("user_id", .word),
            .always("pick", .named(.pick)), .always("valid_until", .time.orNull),
            .always("state", .oneOf(["waiting", "offered", "served", "over"])),
            .always("position", .count.orNull), .always("number", .count.orNull),
            .maybe("hold_id", .id(HoldID.self)), .maybe("seat_ids", .list(of: .word)),
            .maybe("expires_at", .time), .maybe("order_id", .id(OrderID.self)),
            .maybe("reason", .oneOf(WishView.Ending.allCases.map(\.rawValue))),
            .maybe("holder", .named(.holder)),
        ])

    static let wishOffer = NamedSchema(
        "WishOffer",
        [
            .always("wish_id", .id(WishID.self)), .always("user_id", .word),
            .always("hold_id", .id(HoldID.self)), .always("seat_ids", .list(of: .word)),
            .always("expires_at", .time), .maybe("holder", .named(.holder)),
        ])

    static let ballotHall = NamedSchema(
        "BallotHall",
        [
            .always("free", .word.saying("A bit for each seat, in hexadecimal digits.")),
            .always("prices", .map(to: .price)), .always("ticket_type_prices", .map(to: .price)),
        ])
}

extension Rendering {
    func wishList(_ list: WishListView) -> HTTPResponse {
        exchange.json(.ok) { headers in
            let isRead = exchange.endpoint == .readWishes
            headers.add("Cache-Control", isRead ? "public, max-age=1" : "no-store")
            addRevision(nil, to: &headers)
        } _: { body in
            body.field("state", list.state.rawValue)
            body.field("order", list.draw == nil ? "arrival" : "lot")
            body.field("offer_seconds", Int(list.offerSeconds))
            body.field("wishes", list.count)
            body.field("waiting", list.waitingCount)
            list.draw?.writeDraw(to: &body)
            if let hall = list.hallDigest { body.field("hall_digest", Hex.encode(hall.bytes)) }
            guard let ballot = list.ballot else { return }
            body.object("ballot") { object in
                object.field("decided", Int(ballot.decided))
                object.field("ended_at", ballot.endedAt.map(Timestamp.init))
            }
        }
    }

    func wish(_ wish: WishView, _ replay: Replay) -> HTTPResponse {
        let isNew = exchange.endpoint == .makeWish
        return exchange.json(isNew ? .created : .ok) { headers in
            headers.add("Cache-Control", "no-store")
            if isNew {
                let place = "/events/\(wish.event.event.event.text)/wishes/\(wish.id.text)"
                headers.add("Location", HTTPHeaderValue(place) ?? "")
                addReplay(replay, to: &headers)
            }
            addRevision(nil, to: &headers)
        } _: { body in
            wish.writeWish(to: &body)
            // An order leads to its wish's id, and may have been handed on.
            if exchange.isBySeller || isNew && replay == .first {
                wish.holder?.writeHolder(to: &body)
            }
        }
    }

    func ballotHall(_ hall: HallRow) -> HTTPResponse {
        uncached { body in
            body.field("free", Hex.encode(hall.free))
            body.object("prices") { for price in hall.prices { price.write(to: &$0) } }
            body.object("ticket_type_prices") {
                for price in hall.typePrices { price.write(to: &$0) }
            }
        }
    }
}

extension SectionPrice {
    fileprivate func write(to prices: inout JSONObjectWriter) { prices.field(key: section, amount) }
}

extension WishView {
    fileprivate func writeWish(to object: inout JSONObjectWriter) {
        object.field("wish_id", id)
        object.field("user_id", user)
        object.object("pick") { pick.writePick(to: &$0, event.layout) }
        object.field("valid_until", validUntil.map(Timestamp.init))
        var position: Int?
        switch state {
        case .waiting(let place):
            object.field("state", "waiting")
            position = place
        case .offered(let offer):
            object.field("state", "offered")
            offer.writeSeats(to: &object, event.layout)
            object.field("expires_at", Timestamp(offer.expiresAt))
        case .served(let offer, let order):
            object.field("state", "served")
            offer.writeSeats(to: &object, event.layout)
            object.field("order_id", order)
        case .over(let reason):
            object.field("state", "over")
            object.field("reason", reason.rawValue)
        }
        object.field("position", position)
        object.field("number", number)
    }
}

extension SeatPick {
    /// In the form of a request.
    fileprivate func writePick(to object: inout JSONObjectWriter, _ layout: Layout) {
        object.field("quantity", Int(quantity))
        if !sections.isEmpty {
            object.array("sections") { list in
                for section in sections { list.element(layout.sections[Int(section)].id) }
            }
        }
        if let priceMax { object.field("price_max", priceMax) }
        object.field("together", isTogether)
        if let accessibleCount {
            object.field("accessible", Int(accessibleCount))
        } else if isAccessible {
            object.field("accessible", true)
        }
    }
}

extension WishOffer {
    fileprivate func writeSeats(to object: inout JSONObjectWriter, _ layout: Layout) {
        object.field("hold_id", hold)
        object.field("seat_ids", SeatNames(seats: seats, layout: layout))
    }
}

extension FeedChange.Offer {
    func writeOffer(to change: inout JSONObjectWriter, _ layout: Layout) {
        change.object("wish") { object in
            object.field("wish_id", wish)
            object.field("user_id", user)
            offer.writeSeats(to: &object, layout)
            object.field("expires_at", Timestamp(offer.expiresAt))
            holder?.writeHolder(to: &object)
        }
    }
}
