import HTTPProtocol
import Inventory
import NodeCore
import Primitives

extension RouteGroup {
    /// The routes for waiting lists and ballots. A buyer makes a wish, which is a standing request
    /// for seats, and gets a hold (an offer) once matching seats are free. A waiting list serves
    /// wishes in the order of arrival, and a ballot in the order of a random draw.
    static let wishes = RouteGroup(
        routes: [
            Route(
                .setWishes, .put, "/events/{id}/wishes", for: .organizerOrOperator,
                "Open or close a waiting list or ballot", body: .json(.wishSettings),
                answers: [.json(.ok, .wishList)], refusals: [.eventArchived]
            ) { request, random throws(Problem) in
                let event: EventID = try request.id(.event)
                let settings = try request.body(WishSettings())
                let secret = Digest256(high: random(), low: random())
                return .write(.feature(.wishes(.set(settings.command(at: event, secret)))))
            },
            publicRead(
                .readWishes, "/events/{id}/wishes", "Read a waiting list's or ballot's status",
                .list, [.read, .forBuyersPages], .json(.ok, .wishList)),
            Route(
                .makeWish, .post, "/events/{id}/wishes", for: .buyer, limit: .wishes,
                "Join a waiting list or ballot", body: .json(.newWish),
                answers: [.json(.created, .wish)],
                refusals: [
                    .eventArchived, .limitExceeded, .notOnSale, .wishExists, .admissionRequired,
                ]
            ) { request, random throws(Problem) in
                let event: EventID = try request.id(.event)
                let body = try request.body(
                    WishBody(seatsMax: request.configuration.seatsPerRequestMax))
                var wish = body.command(at: event, bits: request.incoming.provenance.mark(random()))
                wish.user = try request.incoming.user(named: wish.user)
                return .write(.feature(.wishes(.make(wish))))
            },
            Route(
                .readWish, .get, "/events/{id}/wishes/{wish}",
                [.id(EventID.self), .id(WishID.self)], for: .buyer, limit: .queue, "Read a wish",
                [.read], answers: [.json(.ok, .wish)], refusals: [.eventArchived]
            ) { request, _ throws(Problem) in
                let (event, wish) = try request.incoming.eventAndWish()
                return try request.read(.feature(.wishes(event, .wish(wish))))
            },
            Route(
                .withdrawWish, .delete, "/events/{id}/wishes/{wish}",
                [.id(EventID.self), .id(WishID.self)], for: .buyer, limit: .queue,
                "Withdraw a wish, or decline its offer", answers: [.empty],
                refusals: [.eventArchived, .paymentPending, .holdCommitted]
            ) { request, _ throws(Problem) in
                let (event, wish) = try request.incoming.eventAndWish()
                return .write(.feature(.wishes(.withdraw(WithdrawWish(event: event, wish: wish)))))
            },
            publicRead(
                .listBallotEntries, "/events/{id}/wishes/entries", "List the entries in a ballot",
                .lines(.entries, from: 0), [.largeResponse], .other("text/plain")),
            publicRead(
                .listBallotResults, "/events/{id}/wishes/results", "List the results of a ballot",
                .lines(.results, from: 0), [.largeResponse], .other("text/plain")),
            publicRead(
                .readBallotHall, "/events/{id}/wishes/hall", "Read what a ballot had to give",
                .hall,
                [.read, .largeResponse], .json(.ok, .ballotHall)),
            Route(
                .listOpenWishes, .get, "/events/{id}/wishes/open", for: .organizer,
                "List the wishes that wait or have an offer", [.read, .largeResponse],
                query: [.cursor],
                answers: [.json(.ok, .wishPage)], refusals: [.eventArchived]
            ) { request, _ throws(Problem) in
                let skipped = try request.query().cursor(OffsetCursor.skipped) ?? 0
                let event: EventID = try request.id(.event)
                return try request.read(.feature(.wishes(event, .openWishes(skipped: skipped))))
            },
        ],
        documents: [
            .wishSettings, .newWish, .wishList, .ballotProgress, .wish, .wishOffer, .ballotHall,
            .wishPage,
        ],
        problem: { refusal, _ in
            if case .feature(.wishes(let refusal)) = refusal { refusal.problem } else { nil }
        },
        response: { answer, rendering in
            switch answer {
            case .outcome(.feature(.wishes(.list(let list)))): rendering.wishList(list)
            case .outcome(.feature(.wishes(.wish(let wish, let replay)))):
                rendering.wish(wish, replay)
            case .feature(.ballotHall(let hall)): rendering.uncached(.ballotHall, hall)
            case .feature(.openWishes(let wishes, let next)):
                rendering.uncached(.wishPage, (wishes, next.map(OffsetCursor.text)))
            default: nil
            }
        })

    /// A `GET` route that needs no key.
    private static func publicRead(
        _ endpoint: Endpoint, _ path: StaticString, _ summary: String, _ read: WishRead,
        _ traits: Route.Traits, _ answer: DescribedAnswer
    ) -> Route {
        Route(
            endpoint, .get, path, for: .open, limit: .queue, summary, traits, answers: [answer],
            refusals: [.eventArchived]
        ) { request, _ throws(Problem) in
            try request.read(.feature(.wishes(try request.id(.event), read)))
        }
    }
}

extension Incoming {
    fileprivate func eventAndWish() throws(Problem) -> (EventID, WishID) {
        let (event, name) = try eventAndName()
        guard let wish = WishID(name) else { throw WishRefusal.noWish.problem }
        return (event, wish)
    }
}

extension WishRefusal {
    fileprivate var problem: Problem {
        switch self {
        case .noList: Problem(.notFound, "This event has no waiting list or ballot.")
        case .noWish: Problem(.notFound, "There is no wish with this id.")
        case .noState: .invalid("state", "is missing; a new waiting list or ballot requires it")
        case .outOfRange: Problem(.invalidField, "A field is out of range.")
        case .lotTooLate:
            .unprocessable("order", "can only be lot if the event's on_sale_at is in the future")
        case .orderFixed: .unprocessable("order", "can't change after the first wish")
        case .closed: Problem(.notOnSale, "This event no longer takes new wishes.")
        case .full:
            Problem(.limitExceeded, "This event has reached its \(MakeWish.countMax) wishes.")
        case .validUntilPassed: .unprocessable("valid_until", "must be in the future")
        case .neverFits: .unprocessable("pick", "fits no seats of this venue, even if all are free")
        case .needsTurn:
            Problem(
                .admissionRequired, "Seats are still being sold. Join the waiting room to buy them."
            )
        case .beyondQuota: Problem(.rateLimited, "Too many seats are held without payment.")
        case .exists(let wish): Problem(existing: wish)
        case .ballotRuns:
            Problem(.notOnSale, "The ballot is being drawn. The public sale begins right after it.")
                .with(.retryAfter(seconds: 1))
        case .searchRuns:
            Problem(.overloaded, "The waiting list is being served first. Nothing was done.")
                .with(.retryAfter(seconds: 1))
        case .noRecord:
            Problem(.notFound, "This event has no ballot, or this part of it isn't complete yet.")
        }
    }
}

extension Problem {
    init(existing wish: WishID, hidesKeyless: Bool = false) {
        self.init(.wishExists, "This user already has a different wish for this event.")
        // A stranger may have made it. If the user took it over, its id would lead to their order.
        if hidesKeyless, Provenance(of: wish) == .keyless { return }
        members = [JSONValue.Member("wish_id", .string(wish.text))]
    }
}
