import HTTPProtocol
import Inventory
import NodeCore
import Primitives

// The JSON response for a hold. Every new hold gets one, so this is the hot path, and the code
// avoids copies and allocations.

extension NamedSchema {
    static let hold = ResponseBody<HoldView>("Hold") { $1.hold($0) }
    static let holdList = hold.page("HoldList")

    static let exchangedSeats = ResponseBody<(terms: HoldTermsView, Layout)>("ExchangedSeats") {
        subject, fields in
        // `exchange` is set if the replaced seats are in the same event, and `move` if they are in
        // another.
        let (exchange, move) = (subject?.terms.exchange, subject?.terms.move)
        let seats = subject.flatMap { terms, layout in terms.exchange?.seats.map(layout.seatName) }
        // Anyone who knows an order's id can read the order. So a buyer sees the exchanged order's
        // id only if it was their own, which means that the seats haven't changed hands.
        let isShown = fields.isForSeller || (exchange?.changesHands ?? move?.changesHands) == false
        fields.optional("order_id", isShown ? exchange?.order ?? move?.order : nil)
        fields.always("seat_ids", seats ?? move?.seats)
        fields.ifTrue("reissued", subject?.terms.isReissue)
    }
}

extension BodyWriter {
    /// Lists a hold's fields. This is a function, not a `ResponseBody`'s closure, so that the
    /// response to a new hold can inline it and needn't copy the hold.
    @inline(__always) fileprivate mutating func hold(_ hold: HoldView?) {
        let content = hold?.event.content
        // Nil for most holds. Only holds with extras, such as ticket types or metadata, have
        // `terms`.
        let fares = hold?.terms?.fares
        let firstHold = content?.categories == nil ? nil : hold?.terms?.firstHold
        always("hold_id", hold?.id)
        always("event_id", content?.event.event)
        // Write these two from the hold's own bytes, because a `String` for each would allocate.
        custom([.always("user_id", .string), .always("client_reservation_id", .string)]) { json in
            hold?.withStrings { user, key in
                user.withMemoryRebound(to: UInt8.self) { json.appendField("user_id", utf8: $0) }
                key.withMemoryRebound(to: UInt8.self) {
                    json.appendField("client_reservation_id", utf8: $0)
                }
            }
        }
        custom(PricedSeats.fields) { json in
            guard let content, let number = hold?.number else { return }
            hold?.withSeats {
                PricedSeats(
                    seats: $0, event: content, hold: number, ownFares: fares ?? [],
                    firstHold: firstHold
                ).appendFields(to: &json)
            }
        }
        always("status", hold?.status.apiName, as: .oneOf(HoldStatus.all.map(\.apiName)))
        always("created_at", hold?.createdAt)
        always("expires_at", hold?.shownExpiry)
        always("ttl_seconds", hold.map { ($0.shownExpiry - $0.createdAt).rawValue / 1_000 })
        always("amount", hold?.amount, as: .integer())
        always("currency", content?.event.currency, as: .currency)
        always("revision", hold?.event.revision.rawValue)
        when(hold?.status == .booked) { $0.optional("order_id", hold?.order) }
        when(hold?.status == .paymentPending && isForSeller) {
            $0.optional("payment_id", hold?.payment)
        }
        let hasTerms = fares != nil
        when(hasTerms) {
            $0.optional("allotment", hold?.terms?.allotment)
            $0.terms(hold?.terms, content?.layout)
        }
    }

    /// The fields that a hold and its order share.
    mutating func terms(_ terms: HoldTermsView?, _ layout: Layout?) {
        when(terms?.exchange != nil || terms?.move != nil) {
            $0.always("exchange", both(terms, layout), .exchangedSeats)
        }
        optional("reference", terms?.annotations.reference)
        optional("metadata", isForSeller ? terms?.annotations.metadata.map(Metadata.init) : nil)
        optional("holder", terms?.annotations.holder, .shownHolder)
    }
}

extension HoldStatus {
    fileprivate static let all: [HoldStatus] = [
        .held, .paymentPending, .booked, .released, .expired,
    ]

    var apiName: String {
        switch self {
        case .held: "held"
        case .paymentPending: "payment_pending"
        case .booked: "booked"
        case .released: "released"
        case .expired: "expired"
        }
    }
}

extension Rendering {
    func hold(_ hold: HoldView, _ replay: Replay) -> HTTPResponse {
        var response = HTTPResponse(.ok)
        write(hold, replay, over: &response)
        return response
    }

    func write(_ hold: HoldView, _ replay: Replay, over response: inout HTTPResponse) {
        let isCreation = incoming.endpoint == .hold
        var problem = isCreation ? hold.endedProblem : nil
        if isCreation, replay == .replayed, incoming.isStranger(to: hold) {
            problem = incoming.provenance == .keyless ? .madeWithKey : .madeWithoutKey
        }
        if let problem {
            response = incoming.problemResponse(problem)
            return
        }
        incoming.json(isCreation ? .created : .ok, over: &response) { headers in
            headers.add("Cache-Control", fixed: "no-store")
            if isCreation { headers.addLocation("/reservations/", hold.id) }
            addReplay(replay, to: &headers)
            addRevision(hold.event.revision, to: &headers)
        } _: { body in
            body.hold(hold)
        }
    }
}

extension HoldView {
    /// The error for a retry of the request that created this hold, if the hold has ended since.
    fileprivate var endedProblem: Problem? {
        switch status {
        case .held, .paymentPending, .booked: nil
        case .expired: Problem(.holdExpired, "The hold created with this key has expired.")
        case .released: Problem(.holdReleased, "The hold created with this key was released.")
        }
    }
}
