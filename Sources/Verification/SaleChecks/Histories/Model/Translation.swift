import Primitives

/// Translates a history of requests and answers into the input of the linearizability checker's
/// search. Each answer becomes a claim about a hold or about seats, and each write a possible
/// effect.
///
/// For example, a request for seats is refused because A-2 is held. It has no effect,
/// and claims that at one moment its idempotency key had no hold, A-1 was for sale and A-2 was
/// held.
///
/// `Registry` has numbered the holds' idempotency keys. Each key stands for at most one hold, so
/// `hold` and `key` are both indexes into `registry.keys`.
struct Translation {
    private(set) var registry: Registry
    private(set) var input = SearchInput()
    /// Counts operations without a claim or an effect: refusals for reasons that aren't checked,
    /// and requests about holds that appear in no answer.
    private(set) var idleCount = 0
    private(set) var localReadCount = 0
    private let clockTolerance: Milliseconds

    init(_ history: History) {
        registry = Registry(history)
        clockTolerance = history.clockTolerance
        for (index, operation) in history.operations.enumerated() {
            if operation.action.isLocalRead {
                localReadCount += 1
            } else if let step = step(operation, index), step.isOfInterest {
                input.steps.append(step)
            } else {
                idleCount += 1
            }
        }
        input.steps.sort { ($0.call, $0.operation) < ($1.call, $1.operation) }
        input.seats = registry.seats.indices.map { Int32($0) }
        input.holds = registry.keys.indices.map(facts)
        input.collectHoldFacts()
        checkPurchaseKeys()
    }

    /// Checks that no idempotency key has begun payments for two holds.
    private mutating func checkPurchaseKeys() {
        var firstUses: [Registry.KeyName: (hold: Int, operation: Int)] = [:]
        for step in input.steps {
            guard let hold = step.hold.map(Int.init), let payment = step.claim?.begunPayment
            else { continue }
            // A purchase's idempotency key identifies one payment per user and event, regardless of
            // the hold.
            var name = registry.keys[hold].name
            name.key = registry.keys[hold].purchaseKeys[Int(payment)]
            let first = firstUses[name, default: (hold, Int(step.operation))]
            firstUses[name] = first
            if first.hold != hold {
                registry.contradict(
                    [first.operation, Int(step.operation)], "one key began to pay for two holds")
            }
        }
    }

    private func facts(_ number: Int) -> HoldFacts {
        let key = registry.keys[number]
        // The hold's first deadline and its extended one, as far as answers have shown them.
        let terms = key.terms
        // If no answer shows the extended deadline, assume the longest requested extension.
        let longest = key.amendments.compactMap(\.request.extend).max() ?? .zero
        let lastDeadline = terms.extended ?? terms.first.map { $0 + longest }
        return HoldFacts(
            key: Int32(number), bodies: key.bodies, lapsesFrom: terms.first.map(lapseTime),
            extendedLapsesFrom: terms.extended.map(lapseTime),
            usableUntil: terms.first.map(lastUse) ?? Step.never,
            extendedUsableUntil: lastDeadline.map(lastUse) ?? Step.never,
            paymentCount: UInt8(min(key.purchaseKeys.count, HoldState.Payments.countMax)))
    }

    /// The earliest time at which a hold can lapse, because the log's clock may be ahead of the
    /// recorder's by the tolerance.
    private func lapseTime(_ deadline: WallTime) -> Int64 {
        nanoseconds(deadline.rawValue - clockTolerance.rawValue)
    }

    /// The latest time at which a hold can be used, because the log's clock may also be behind.
    private func lastUse(_ deadline: WallTime) -> Int64 {
        nanoseconds(deadline.rawValue + clockTolerance.rawValue)
    }

    private func nanoseconds(_ milliseconds: Int64) -> Int64 {
        let (time, isTooLate) = milliseconds.multipliedReportingOverflow(by: 1_000_000)
        return isTooLate ? Step.never - 1 : time
    }

    // MARK: steps

    private mutating func step(_ operation: History.Operation, _ index: Int) -> Step? {
        let returned = operation.action.returned?.nanoseconds ?? Step.never
        var step = Step(
            operation: Int32(index), call: operation.call.nanoseconds, returned: returned)
        switch operation.action {
        case .hold(let request, let outcome): translate(request, outcome, &step)
        case .readSeats(let event, _, let outcome): translate(event, outcome, &step)
        case .purchase(let request, _): locate(request.hold, operation.action.ending, &step)
        case .release(let hold, _): locate(hold, operation.action.ending, &step)
        case .amend(let request, _): locate(request.hold, operation.action.ending, &step)
        case .readHold(let hold, _, _): locate(hold, operation.action.ending, &step)
        case .cancel(let order, _):
            step.hold = registry.key(ofOrder: order).map { Int32($0) }
            expectKnown(order, operation.action.ending, step)
        }
        guard let hold = step.hold.map(Int.init) else { return step }
        switch operation.action {
        case .hold, .readSeats: break
        case .purchase(let request, let outcome): translate(request, outcome, hold, &step)
        case .release(_, let outcome):
            step.effect = outcome.mayHaveActed ? .release : nil
            step.claim = claim(outcome.ending, ok: .seen(ObservedHold(statuses: .released)))
        case .amend(let request, let outcome): translate(request, outcome, hold, &step)
        case .cancel(_, let outcome):
            step.effect = outcome.mayHaveActed ? .cancel : nil
            step.claim = claim(outcome.ending, ok: .cancelled)
            // For a cancellation, "not found" means that the hold has no order.
            if step.claim == .absent { step.claim = .unordered }
        case .readHold(_, _, let outcome):
            let seen = outcome.success.map { Claim.seen(observed($0, hold, index)) }
            step.claim = claim(outcome.ending, ok: seen)
        }
        return step
    }

    /// Finds the hold that a request names.
    private mutating func locate(_ hold: String, _ ending: Ending, _ step: inout Step) {
        step.hold = registry.key(ofHold: hold).map { Int32($0) }
        expectKnown(hold, ending, step)
    }

    /// Records a contradiction if a request found a hold or an order whose id no answer has shown.
    private mutating func expectKnown(_ id: String, _ ending: Ending, _ step: Step) {
        guard step.hold == nil else { return }
        switch ending {
        case .unknown, .refused(.other), .refused(.said(.notFound)): break
        case .ok, .refused:
            registry.contradict([Int(step.operation)], "nobody was told of \(id)")
        }
    }

    private mutating func translate(
        _ request: History.HoldRequest, _ outcome: History.Outcome<History.HoldAnswer>,
        _ step: inout Step
    ) {
        guard let key = registry.key(of: request),
            let body = registry.keys[key].requests.firstIndex(of: request).map({ UInt8($0) })
        else { return }
        step.hold = Int32(key)
        let creatorOperation = registry.keys[key].creator
        switch outcome {
        case .unknown:
            // A lost request may have created the hold, unless another request is known to have.
            if creatorOperation == nil { step.effect = .accept(body: body) }
        case .ok(let answer, _):
            var observed = observed(answer.view, key, Int(step.operation))
            observed.body = body
            // A success shows that the hold is live, because an ended hold is answered with 410.
            observed.statuses.formIntersection(.live)
            step.claim = .seen(observed)
            // If an answer says that it created the hold, only that request did. Otherwise, any
            // success may have, unless it is marked as a replay.
            let mayHaveMade =
                creatorOperation == nil
                ? answer.isReplayed != true : creatorOperation == Int(step.operation)
            if mayHaveMade { step.effect = .accept(body: body) }
        case .refused(.seatsUnavailable(let conflicts), _):
            step.claim = .absent
            step.observedSeats = observedSeats(conflicts, request, Int(step.operation))
        case .refused(.said(.holdExpired), _):
            step.claim = .seen(ObservedHold(statuses: .expired, body: body))
        case .refused(.said(.holdReleased), _):
            step.claim = .seen(ObservedHold(statuses: .released, body: body))
        case .refused(.said(.idempotencyKeyReused), _):
            step.claim = .otherBody(than: body)
        case .refused: break
        }
    }

    private mutating func translate(
        _ request: History.PurchaseRequest, _ outcome: History.Outcome<History.OrderAnswer>,
        _ hold: Int, _ step: inout Step
    ) {
        guard let number = registry.keys[hold].purchaseKeys.firstIndex(of: request.key),
            number < HoldState.Payments.countMax
        else { return }
        let payment = UInt8(number)
        let claim: PaymentClaim?
        var kept: UInt64?
        switch outcome {
        case .unknown: claim = nil
        case .ok(let answer, _):
            claim = answer.status == .confirmed ? .booked : .underWay
            kept = seats(of: answer, asked: request.hold, hold, Int(step.operation))
        case .refused(.said(let code), _): claim = PaymentClaim(code)
        case .refused: claim = nil
        }
        step.claim = claim.map { .payment($0, payment: payment, kept: kept) }
        if case .refused(.said(.notFound), _) = outcome { step.claim = .absent }
        if outcome.ending == .unknown || claim?.mayHaveBegunPayment == true {
            step.effect = .pay(payment: payment)
        }
    }

    private mutating func translate(
        _ request: History.AmendRequest, _ outcome: History.Outcome<History.HoldView>,
        _ hold: Int, _ step: inout Step
    ) {
        let amendments = registry.keys[hold].amendments
        let name = Registry.AmendmentName(request, Int(step.operation))
        // Each distinct amendment of a hold has one bit. `bit` is this request's, and `ofKey` also
        // has the bits of other amendments with the same idempotency key.
        var amendment = Amendment(
            bit: 0, ofKey: 0, extends: request.extend != nil,
            dropped: mask(request.releases ?? [], hold))
        for (number, other) in amendments.prefix(UInt64.bitWidth).enumerated() {
            if other == name { amendment.bit = 1 << UInt64(number) }
            if other == name || request.key != nil && other.request.key == request.key {
                amendment.ofKey |= 1 << UInt64(number)
            }
        }
        if outcome.mayHaveActed { step.effect = .amend(amendment) }
        let seen = outcome.success.map { view in
            var observed = observed(view, hold, Int(step.operation))
            observed.amendment = amendment.bit
            return Claim.seen(observed)
        }
        step.claim = claim(outcome.ending, ok: seen)
        if case .seen(var observed) = step.claim, outcome.success == nil {
            // A refusal shows that no amendment with this key was made, because the node would have
            // replayed that amendment's answer before it checked the hold.
            observed.notAmended = amendment.ofKey
            step.claim = .seen(observed)
        }
        // A hold can be extended only once, so `limit_exceeded` for a plain extension proves an
        // earlier extension. For other requests, the code may be about the list of seats, or about
        // too many amendments.
        if case .refused(.said(.limitExceeded), _) = outcome, request.extend != nil,
            request.key == nil, request.releases == nil
        {
            step.claim = .extended
        }
        if outcome.success != nil,
            let unrequested = unrequested(among: request.releases ?? [], hold)
        {
            registry.contradict(
                [Int(step.operation)], "the hold gave up seat \(unrequested), never asked for")
        }
    }

    private mutating func translate(
        _ event: String, _ outcome: History.Outcome<[History.SeatView]>, _ step: inout Step
    ) {
        for view in outcome.success ?? [] {
            if let seat = registry.seat(view.seat, of: event) {
                step.observedSeats.append(
                    ObservedSeat(seat: seat, kinds: SeatKinds(onMap: view.state)))
            } else if view.state != .available {
                registry.contradict(
                    [Int(step.operation)], "nobody ever asked for seat \(view.seat)")
            }
        }
    }

    // MARK: parts

    /// The claim about the request's hold: `ok` for a success, or else what the refusal implies.
    private func claim(_ ending: Ending, ok: Claim?) -> Claim? {
        switch ending {
        case .ok: ok
        case .unknown, .refused(.seatsUnavailable), .refused(.other): nil
        case .refused(.said(let code)):
            switch code {
            case .holdExpired: .seen(ObservedHold(statuses: .expired))
            case .holdReleased: .seen(ObservedHold(statuses: .released))
            case .holdCommitted: .seen(ObservedHold(statuses: .booked))
            case .paymentPending: .seen(ObservedHold(statuses: .paying))
            case .notFound: .absent
            case .paymentDeclined, .idempotencyInProgress, .idempotencyKeyReused, .limitExceeded:
                nil
            }
        }
    }

    private mutating func observed(
        _ view: History.HoldView, _ hold: Int, _ operation: Int
    ) -> ObservedHold {
        ObservedHold(
            statuses: StatusSet(view.status),
            kept: view.seats.map { seats($0, shownOf: hold, operation) },
            isExtended: registry.keys[hold].isExtended(at: view.expiresAt))
    }

    private mutating func seats(
        of order: History.OrderAnswer, asked name: String, _ hold: Int, _ operation: Int
    ) -> UInt64? {
        if let other = order.hold, other != name {
            registry.contradict([operation], "the order is of another hold: \(other)")
        }
        return order.seats.map { seats($0, shownOf: hold, operation) }
    }

    private mutating func seats(_ seats: [String], shownOf hold: Int, _ operation: Int) -> UInt64 {
        if let unrequested = unrequested(among: seats, hold) {
            registry.contradict([operation], "the hold shows seat \(unrequested), never asked for")
        }
        return mask(seats, hold)
    }

    private func unrequested(among seats: [String], _ hold: Int) -> String? {
        let key = registry.keys[hold]
        // The key may have been accepted with a request that isn't checked.
        guard key.exceededLimit == nil else { return nil }
        let requested = key.requests[Int(key.acceptedBody)].seats
        return seats.first { !requested.contains($0) }
    }

    /// Returns a bit for each of the hold's seats that is in `seats`.
    private func mask(_ seats: [String], _ hold: Int) -> UInt64 {
        let key = registry.keys[hold]
        let requested = key.requests[Int(key.acceptedBody)].seats
        return requested.indices.reduce(0) { mask, index in
            seats.contains(requested[index]) ? mask | 1 << UInt64(index) : mask
        }
    }

    /// Returns what a refusal says about seats: those that it names were taken, and the others were
    /// for sale.
    private mutating func observedSeats(
        _ conflicts: [History.SeatView], _ request: History.HoldRequest, _ operation: Int
    ) -> [ObservedSeat] {
        if let unrequested = conflicts.first(where: { !request.seats.contains($0.seat) }) {
            registry.contradict([operation], "it is refused \(unrequested.seat), never asked for")
        }
        if conflicts.isEmpty {
            registry.contradict([operation], "it is refused although every seat is available")
        }
        if let free = conflicts.first(where: { $0.state == .available }) {
            registry.contradict([operation], "it is refused \(free.seat), which is available")
        }
        return request.seats.compactMap { seat in
            registry.seat(seat, of: request.event).map { number in
                let conflict = conflicts.first { $0.seat == seat }
                return ObservedSeat(seat: number, kinds: SeatKinds(inRefusal: conflict?.state))
            }
        }
    }
}

extension Step {
    fileprivate var isOfInterest: Bool { effect != nil || claim != nil || !observedSeats.isEmpty }
}

extension History.Action {
    fileprivate var isLocalRead: Bool {
        switch self {
        case .readHold(_, .local, _), .readSeats(_, .local, _): true
        case .readHold, .readSeats, .hold, .purchase, .release, .amend, .cancel: false
        }
    }
}

extension History.Outcome {
    fileprivate var success: Success? {
        if case .ok(let success, _) = self { success } else { nil }
    }

    fileprivate var mayHaveActed: Bool {
        switch self {
        case .ok, .unknown: true
        case .refused: false
        }
    }
}

extension PaymentClaim {
    /// The claim that a purchase's refusal makes.
    fileprivate init?(_ code: History.Refusal.Code) {
        switch code {
        case .holdExpired: self = .expired
        case .holdReleased: self = .released
        case .paymentDeclined: self = .declined
        case .idempotencyInProgress: self = .otherUnderWay
        case .holdCommitted, .paymentPending, .idempotencyKeyReused, .limitExceeded, .notFound:
            return nil
        }
    }

    /// Whether a purchase with this answer may have begun the payment itself.
    fileprivate var mayHaveBegunPayment: Bool {
        switch self {
        case .booked, .underWay, .declined, .released, .expired: true
        case .otherUnderWay: false
        }
    }
}

extension StatusSet {
    fileprivate init(_ status: History.Status) {
        switch status {
        case .held: self = .held
        case .paymentPending: self = .paying
        case .booked: self = .booked
        case .released: self = .released
        case .expired: self = .expired
        }
    }
}

extension SeatKinds {
    fileprivate init(onMap state: History.SeatState) {
        switch state {
        case .available: self = .free
        case .held: self = [.held, .lapsed]
        case .booked: self = .booked
        }
    }

    /// Nil means that the refusal doesn't name the seat.
    fileprivate init(inRefusal state: History.SeatState?) {
        switch state {
        case nil, .available: self = .forSale
        case .held: self = .held
        case .booked: self = .booked
        }
    }
}
