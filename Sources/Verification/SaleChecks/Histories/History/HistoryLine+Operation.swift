import HTTPProtocol
import Primitives

/// Parses the two kinds of lines in a history file: the header, and an operation. `HistoryReader`
/// describes the format.
extension HistoryLine {
    /// Parses the header line.
    func clockTolerance() throws(ParseError) -> Milliseconds {
        guard object["history"]?.text == "holdfast" else {
            throw ParseError(message: "the first line must say \"history\": \"holdfast\"")
        }
        let version = try required("version", \.integer)
        guard version == 1 else {
            throw ParseError(message: "version is \(version); this program reads 1")
        }
        // At most a day, because a larger tolerance makes deadlines meaningless.
        return try required("clock_tolerance_ms") { value in
            value.integer.flatMap { 0...86_400_000 ~= $0 ? Milliseconds($0) : nil }
        }
    }

    /// Parses any line after the header.
    func operation() throws(ParseError) -> History.Operation {
        History.Operation(
            process: try required("process", \.integer), call: try required("call", \.instant),
            action: try action())
    }

    private func action() throws(ParseError) -> History.Action {
        let kind: Kind = try required("op") { $0.enumCase() }
        switch kind {
        case .hold:
            let request = History.HoldRequest(
                event: try required("event_id", \.text), user: try required("user_id", \.text),
                key: try required("client_reservation_id", \.text),
                seats: try required("seat_ids", \.strings),
                ttl: try optional("ttl_seconds", \.seconds))
            let isReplayed = try optional("replayed", \.flag)
            return .hold(
                request,
                try outcome { answer throws(ParseError) in
                    History.HoldAnswer(view: try answer.holdView(), isReplayed: isReplayed)
                })
        case .purchase:
            return .purchase(
                History.PurchaseRequest(
                    hold: try required("hold_id", \.text),
                    key: try required("idempotency_key", \.text)),
                try outcome { answer throws(ParseError) in
                    History.OrderAnswer(
                        order: try answer.required("order_id", \.text),
                        status: try answer.required("status") { $0.enumCase() },
                        hold: try answer.optional("hold_id", \.text),
                        seats: try answer.optional("seat_ids", \.strings))
                })
        case .release: return .release(hold: try required("hold_id", \.text), try done())
        case .amend:
            let request = History.AmendRequest(
                hold: try required("hold_id", \.text),
                extend: try optional("extend_seconds", \.seconds),
                releases: try optional("release_seat_ids", \.strings),
                key: try optional("idempotency_key", \.text))
            return .amend(
                request, try outcome { answer throws(ParseError) in try answer.holdView() })
        case .cancel: return .cancel(order: try required("order_id", \.text), try done())
        case .readHold:
            return .readHold(
                hold: try required("hold_id", \.text), try consistency(),
                try outcome { answer throws(ParseError) in try answer.holdView() })
        case .readSeats:
            return .readSeats(
                event: try required("event_id", \.text), try consistency(),
                try outcome { answer throws(ParseError) in try answer.seatViews("seats") })
        }
    }

    private func consistency() throws(ParseError) -> History.Consistency {
        try optional("consistency") { $0.enumCase() } ?? .linearizable
    }

    private func done() throws(ParseError) -> History.Outcome<History.Done> {
        try outcome { _ in History.Done() }
    }

    private func outcome<Success>(
        _ success: (HistoryLine) throws(ParseError) -> Success
    ) throws(ParseError) -> History.Outcome<Success> {
        let kind: Ending = try required("outcome") { $0.enumCase() }
        guard kind != .unknown else { return .unknown }
        let returned = try required("return", \.instant)
        guard returned >= (try required("call", \.instant)) else {
            throw ParseError(message: "return is before call")
        }
        // A missing body is treated as a body without fields.
        let answer = HistoryLine(object["answer"] ?? .null)
        if kind == .ok { return .ok(try success(answer), at: returned) }
        return .refused(try answer.refusal(), at: returned)
    }

    private func refusal() throws(ParseError) -> History.Refusal {
        let code = try required("code", \.text)
        switch code {
        case "seats_unavailable": return .seatsUnavailable(try seatViews("conflicts"))
        case "outcome_unknown":
            throw ParseError(message: "outcome_unknown is no refusal: the outcome is unknown")
        default:
            return History.Refusal.Code(rawValue: code).map { .said($0) } ?? .other(code: code)
        }
    }

    private func holdView() throws(ParseError) -> History.HoldView {
        let hold = try required("hold_id", \.text)
        let status: History.Status = try required("status") { $0.enumCase() }
        return History.HoldView(
            hold: hold, status: status,
            seats: try optional("seat_ids", \.strings),
            // A hold that expired with its payment shows that time instead of its deadline.
            expiresAt: status == .expired ? nil : try optional("expires_at", \.time),
            order: try optional("order_id", \.text))
    }

    private func seatViews(_ name: String) throws(ParseError) -> [History.SeatView] {
        try required(name) { value throws(ParseError) in
            guard case .array(let elements) = value else { return nil }
            return try elements.map { element throws(ParseError) in
                let seat = HistoryLine(element)
                return History.SeatView(
                    seat: try seat.required("seat_id", \.text),
                    state: try seat.required("state") { $0.enumCase() })
            }
        }
    }

    /// The values of `op`.
    private enum Kind: String {
        case hold
        case purchase = "commit"
        case release
        case amend
        case cancel
        case readHold = "read_hold"
        case readSeats = "read_seats"
    }

    /// The values of `outcome`.
    private enum Ending: String {
        case ok
        case refused
        case unknown
    }
}
