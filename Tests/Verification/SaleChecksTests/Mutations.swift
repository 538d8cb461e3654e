@testable import SaleChecks
import Primitives

/// Alters something in a history. The result may or may not still be linearizable.
struct Mutation {
    private var random: PRNG
    private var seats: Set<String> = []
    /// The hold of each key, and the order of each hold, as far as they are known.
    private var holds: [String: String] = [:]
    private var orders: [String: String] = [:]

    static func history(_ history: History, seed: UInt64) -> History {
        var mutation = Mutation(history, PRNG(seed: seed))
        var mutated = history
        repeat {
            let index = mutation.random.next(in: 0...(history.operations.count - 1))
            mutation.change(&mutated.operations[index])
        } while mutation.happens(oneIn: 3)
        return mutated
    }

    private init(_ history: History, _ random: PRNG) {
        self.random = random
        for operation in history.operations {
            switch operation.action {
            case .hold(let request, let outcome):
                seats.formUnion(request.seats)
                if case .ok(let answer, _) = outcome { holds[request.key] = answer.view.hold }
            case .purchase(let request, .ok(let answer, _)): orders[request.hold] = answer.order
            case .purchase, .release, .amend, .cancel, .readHold, .readSeats: break
            }
        }
    }

    private mutating func happens(oneIn count: UInt64) -> Bool { random.next(below: count) == 0 }

    private mutating func pick<Element>(_ elements: [Element]) -> Element {
        elements[random.next(in: 0...(elements.count - 1))]
    }

    private mutating func change(_ operation: inout History.Operation) {
        let returned =
            operation.action.returned
            ?? .init(nanoseconds: operation.call.nanoseconds + 3_000_000_000)
        if happens(oneIn: 3) {
            let shift = Int64(random.next(in: -9...9)) * 1_000_000_000
            let length = Int64(random.next(in: 0...9)) * 1_000_000_000
            operation.call.nanoseconds = max(0, operation.call.nanoseconds + shift)
            operation.action = operation.action.returning(
                at: .init(nanoseconds: operation.call.nanoseconds + length))
        } else {
            operation.action = changed(operation.action, returned)
        }
    }

    private mutating func changed(
        _ action: History.Action, _ returned: History.Instant
    ) -> History.Action {
        switch action {
        case .hold(let request, let outcome): changed(request, outcome, returned)
        case .purchase(let request, _): .purchase(request, purchaseOutcome(request, returned))
        case .release(let hold, _):
            .release(
                hold: hold,
                pick([
                    .ok(History.Done(), at: returned), .unknown,
                    .refused(
                        .said(pick([.holdExpired, .holdCommitted, .paymentPending])), at: returned),
                ]))
        case .amend(let request, let outcome): .amend(request, changed(outcome, returned))
        case .cancel(let order, _):
            .cancel(
                order: order,
                pick([
                    .ok(History.Done(), at: returned), .unknown,
                    .refused(.said(.paymentPending), at: returned),
                ]))
        case .readHold(let hold, let consistency, .ok(let view, _)):
            .readHold(hold: hold, consistency, .ok(changed(view), at: returned))
        case .readHold(let hold, let consistency, _):
            .readHold(
                hold: hold, consistency, pick([.unknown, .refused(.said(.notFound), at: returned)]))
        case .readSeats(let event, let consistency, _):
            .readSeats(
                event: event, consistency, .ok(views(of: seats.sorted()), at: returned))
        }
    }

    private mutating func changed(
        _ request: History.HoldRequest, _ outcome: History.Outcome<History.HoldAnswer>,
        _ returned: History.Instant
    ) -> History.Action {
        switch random.next(below: 6) {
        case 0: return .hold(request, .unknown)
        case 1:
            let code: History.Refusal.Code = pick([
                .holdExpired, .holdReleased, .idempotencyKeyReused,
            ])
            return .hold(request, .refused(.said(code), at: returned))
        case 2...3:
            var conflicts = views(of: request.seats).filter { $0.state != .available }
            if conflicts.isEmpty { conflicts = [.init(seat: request.seats[0], state: .held)] }
            return .hold(request, .refused(.seatsUnavailable(conflicts), at: returned))
        default:
            var answer = History.HoldAnswer(
                view: .init(
                    hold: holds[request.key] ?? "h-" + request.key, status: .held,
                    seats: request.seats))
            if case .ok(let given, _) = outcome { answer = given }
            if happens(oneIn: 2) {
                answer.isReplayed = pick([nil, true, false])
            } else {
                answer.view = changed(answer.view)
            }
            return .hold(request, .ok(answer, at: returned))
        }
    }

    private mutating func views(of seats: [String]) -> [History.SeatView] {
        seats.map { seat in
            let state: History.SeatState = pick([.available, .available, .held, .booked])
            return History.SeatView(seat: seat, state: state)
        }
    }

    private mutating func purchaseOutcome(
        _ request: History.PurchaseRequest, _ returned: History.Instant
    ) -> History.Outcome<History.OrderAnswer> {
        if happens(oneIn: 2) {
            let code: History.Refusal.Code = pick([
                .holdExpired, .holdReleased, .paymentDeclined, .idempotencyInProgress,
            ])
            return .refused(.said(code), at: returned)
        }
        let answer = History.OrderAnswer(
            order: orders[request.hold] ?? "o-" + request.hold,
            status: pick([.confirmed, .pending]))
        return .ok(answer, at: returned)
    }

    private mutating func changed(
        _ outcome: History.Outcome<History.HoldView>, _ returned: History.Instant
    ) -> History.Outcome<History.HoldView> {
        if case .ok(let view, _) = outcome, !happens(oneIn: 3) {
            return .ok(changed(view), at: returned)
        }
        return pick([
            .unknown,
            .refused(
                .said(pick([.holdExpired, .holdReleased, .holdCommitted, .paymentPending])),
                at: returned),
        ])
    }

    private mutating func changed(_ view: History.HoldView) -> History.HoldView {
        var view = view
        switch random.next(below: 4) {
        case 0: view.status = pick(History.Status.allCases)
        case 1: view.seats = view.seats.map { Array($0.dropLast()) }
        case 2: view.expiresAt = view.expiresAt.map { $0 + .seconds(10) }
        default: view.expiresAt = nil
        }
        return view
    }
}

extension History.Outcome {
    func returning(at instant: History.Instant) -> Self {
        switch self {
        case .ok(let success, _): .ok(success, at: instant)
        case .refused(let refusal, _): .refused(refusal, at: instant)
        case .unknown: .unknown
        }
    }
}

extension History.Action {
    func returning(at instant: History.Instant) -> Self {
        switch self {
        case .hold(let request, let outcome): .hold(request, outcome.returning(at: instant))
        case .purchase(let request, let outcome): .purchase(request, outcome.returning(at: instant))
        case .release(let hold, let outcome):
            .release(hold: hold, outcome.returning(at: instant))
        case .amend(let request, let outcome): .amend(request, outcome.returning(at: instant))
        case .cancel(let order, let outcome): .cancel(order: order, outcome.returning(at: instant))
        case .readHold(let hold, let consistency, let outcome):
            .readHold(hold: hold, consistency, outcome.returning(at: instant))
        case .readSeats(let event, let consistency, let outcome):
            .readSeats(event: event, consistency, outcome.returning(at: instant))
        }
    }
}
