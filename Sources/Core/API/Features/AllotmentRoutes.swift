import HTTPProtocol
import Inventory
import NodeCore
import Primitives

extension RouteGroup {
    /// The routes that list allotments and set who may hold their seats. An allotment is a set of
    /// seats that are set aside under a name, for example for a fan club's presale.
    static let allotments = RouteGroup(
        routes: [
            Route(
                .setAllotment, .put, "/events/{id}/allotments/{name}",
                [.id(EventID.self), .text().withExample("fanclub")], for: .organizer,
                "Set who may hold the seats of an allotment", body: .json(.allotmentChange),
                answers: [.json(.ok, .allotment)], refusals: [.eventArchived, .limitExceeded]
            ) { request, _ throws(Problem) in
                let (event, name) = try request.incoming.eventAndName()
                let label = name.normalized
                try FieldRule.requireID(label, "allotment")
                return .write(
                    .setAllotment(try request.body(SetAllotment(event: event, name: label))))
            },
            Route(
                .listAllotments, .get, "/events/{id}/allotments", for: .organizer,
                "List an event's allotments", [.read, .largeResponse],
                answers: [.json(.ok, .allotmentList)]
            ) { request, _ throws(Problem) in
                try request.read(.allotments(try request.id(.event)))
            },
        ],
        documents: [.allotmentChange, .allotment, .allotmentList],
        problem: { refusal, endpoint in
            guard case .optionRefused(let error) = refusal else { return nil }
            return error.allotmentProblem(at: endpoint)
        },
        response: { answer, rendering in
            switch answer {
            case .outcome(.feature(.allotments(let allotment))):
                rendering.incoming.json(.ok, .allotment, allotment)
            case .feature(.allotments(let allotments, let awaited, let layout)):
                rendering.uncached(
                    .allotmentList, (allotments, awaited.isEmpty ? nil : SeatNames(awaited, layout))
                )
            default: nil
            }
        })
}

/// The body of `PUT /events/{id}/allotments/{name}`, which is read straight into its command.
/// `"then": "public"` puts the remaining seats on public sale when the allotment closes.
extension SetAllotment: RequestBody {
    mutating func visitFields(_ fields: inout BodyReader) {
        fields.removable("code", &code, .id)
        fields.removable("opens_at", &opensAt, .time)
        fields.removable("closes_at", &closesAt, .time)
        fields.removable(
            "then", &afterClosing, .choice([("public", AllotmentEnd.public)], "must be public"))
    }
}

extension HoldOptionError {
    /// Nil for errors that have nothing to do with allotments.
    fileprivate func allotmentProblem(at endpoint: Endpoint) -> Problem? {
        switch self {
        // For a seat map, the name is a query parameter, and an invalid parameter always gets 400.
        case .unknownAllotment where endpoint == .readSeatMap:
            .invalid("allotment", "is not an allotment of this event")
        case .unknownAllotment: .unprocessable("allotment", "is not an allotment of this event")
        case .wrongCode: Problem(.forbidden, field: "code", "is wrong for this allotment")
        case .allotmentForSellers:
            Problem(
                .forbidden, field: "allotment",
                "has no code and no opens_at, so it requires a key with role seller")
        case .allotmentClosed: Problem(.notOnSale, "The allotment is closed.")
        case .allotmentWithoutTime: .unprocessable("closes_at", "must be after opens_at")
        case .tooManyAllotments:
            Problem(.limitExceeded, "An event can have at most 250 allotments.")
        default: nil
        }
    }
}

// MARK: documents

extension NamedSchema {
    fileprivate static let allotmentChange = NamedSchema(
        "AllotmentChange",
        examples: [("presale", #"{"code": "F4N", "opens_at": "2026-11-20T10:00:00Z"}"#)]
    ) { _ in SetAllotment(event: .blank, name: "").schema }

    fileprivate static let allotment = ResponseBody<AllotmentView>("Allotment") { view, fields in
        fields.always("allotment", view?.name)
        fields.nullable("code", view?.code)
        fields.nullable("opens_at", view?.opensAt)
        fields.nullable("closes_at", view?.closesAt)
        fields.always("seats", view?.seatCount)
        fields.always("available", view?.freeCount)
        fields.nullable("then", view?.afterClosing.map { "\($0)" })
    }

    fileprivate static let allotmentList = ResponseBody<([AllotmentView], SeatNames?)>(
        "AllotmentList"
    ) { list, fields in
        fields.list("data", list?.0, allotment)
        fields.optional("until_booked", list?.1)
    }
}
