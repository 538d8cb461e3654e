import HTTPProtocol
import Inventory
import Primitives

// The JSON responses for waiting lists and ballots. A wish is a buyer's standing request for seats,
// and an offer is the hold that it gets. A ballot is the first round of offers, in the order of a
// random draw.

extension NamedSchema {
    static let wishList = ResponseBody<WishListView>("WishList") { list, fields in
        fields.always("state", list?.state.rawValue, as: .oneOf(WishListState.self))
        fields.always(
            "order", list?.draw == nil ? "arrival" : "lot", as: .oneOf(["arrival", "lot"]))
        fields.always("offer_seconds", list?.offerSeconds)
        fields.always("wishes", list?.count)
        fields.always("waiting", list?.waitingCount)
        fields.optional("draw", list?.draw, .draw)
        fields.optional("hall_digest", list?.hallDigest)
        fields.optional("ballot", list?.ballot, .ballotProgress)
    }

    static let ballotProgress = ResponseBody<WishListView.Progress>("BallotProgress") {
        ballot, fields in
        fields.always("decided", ballot?.decided)
        fields.nullable("ended_at", ballot?.endedAt)
    }

    static let wish = ResponseBody<WishView>("Wish") { wish, fields in
        var state = "waiting"
        var position = Int?.none
        var ending = WishView.Ending?.none
        var offer = WishOffer?.none
        var order = OrderID?.none
        switch wish?.state {
        case .waiting(let rank): position = rank
        case .offered(let seats): (state, offer) = ("offered", seats)
        case .served(let seats, let id):
            state = "served"
            offer = seats
            order = id
        case .over(let reason): (state, ending) = ("over", reason)
        case nil: break
        }
        fields.always("wish_id", wish?.id)
        fields.always("user_id", wish?.user)
        fields.always("pick", wish, .wishedPick)
        fields.nullable("valid_until", wish?.validUntil)
        fields.always("state", state, as: .oneOf(["waiting", "offered", "served", "over"]))
        fields.optional("hold_id", offer?.hold)
        fields.optional("seat_ids", SeatNames(offer?.seats, wish?.event.layout))
        // An offer that has become an order no longer expires.
        fields.optional("expires_at", order == nil ? offer?.expiresAt : nil)
        fields.optional("order_id", order)
        fields.optional("reason", ending?.rawValue, as: .oneOf(WishView.Ending.self))
        fields.nullable("position", position)
        fields.nullable("number", wish?.number)
        fields.optional("holder", wish?.holder, .shownHolder)
    }

    static let wishPage = wish.page("WishPage")

    private static let wishedPick = ResponseBody<WishView>(pick.name) { wish, fields in
        let pick = wish?.pick
        let all = wish?.event.layout.sections ?? []
        let sections = pick?.sections.map { all[Int($0)].id }
        fields.always("quantity", pick?.quantity)
        fields.optional("sections", sections == [] ? nil : sections)
        fields.optional("price_max", pick?.priceMax)
        fields.always("together", pick?.isTogether)
        fields.optional("accessible", pick?.accessibleCount)
        // `accessible` is either the number above or a flag.
        if pick?.accessibleCount == nil { fields.ifTrue("accessible", pick?.isAccessible) }
    }

    static let wishOffer = ResponseBody<(FeedChange.Offer, Layout)>("WishOffer") {
        subject, fields in
        let (change, layout) = (subject?.0, subject?.1)
        fields.always("wish_id", change?.wish)
        fields.always("user_id", change?.user)
        fields.always("hold_id", change?.offer.hold)
        fields.always("seat_ids", SeatNames(change?.offer.seats, layout))
        fields.always("expires_at", change?.offer.expiresAt)
        fields.optional("holder", change?.holder, .shownHolder)
    }

    /// The free seats and the prices when a ballot's lobby closed, so that anybody can recompute
    /// the ballot's result.
    static let ballotHall = ResponseBody<HallRow>("BallotHall") { hall, fields in
        let free = hall.map { Hex.encode($0.free) }
        fields.always("free", free)
        fields.always("prices", Prices(list: hall?.prices))
        fields.always("ticket_type_prices", Prices(list: hall?.typePrices))
    }
}

extension Rendering {
    func wishList(_ list: WishListView) -> HTTPResponse {
        incoming.json(.ok, .wishList, list) { headers in
            let isRead = incoming.endpoint == .readWishes
            headers.add("Cache-Control", isRead ? "public, max-age=1" : "no-store")
            addRevision(nil, to: &headers)
        }
    }

    func wish(_ wish: WishView, _ replay: Replay) -> HTTPResponse {
        let isNew = incoming.endpoint == .makeWish
        if isNew, replay == .replayed {
            if incoming.isStranger(toWish: wish.id) {
                return incoming.problemResponse(.madeWithKey)
            }
            if incoming.provenance == .keyed, Provenance(of: wish.id) == .keyless {
                return incoming.problemResponse(Problem(existing: wish.id, hidesKeyless: true))
            }
        }
        var shown = wish
        // The holder is a person's name and email address, so only sellers and the request that
        // created the wish get it. Knowing the wish's id isn't enough, because it can be learned
        // from the wish's order, which may have been handed to another person.
        let isByCreator = isNew && replay == .first
        shown.holder = incoming.isBySeller || isByCreator ? wish.holder : nil
        return incoming.json(isNew ? .created : .ok, .wish, shown) { headers in
            headers.add("Cache-Control", "no-store")
            if isNew {
                let location = "/events/\(wish.event.event.event.text)/wishes/\(wish.id.text)"
                headers.add("Location", HTTPHeaderValue(location) ?? "")
                addReplay(replay, to: &headers)
            }
            addRevision(nil, to: &headers)
        }
    }
}
