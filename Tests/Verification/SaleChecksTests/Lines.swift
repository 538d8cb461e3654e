import SaleChecks
import Primitives
import Testing

/// Histories as a recorder writes them, a line for each operation, with times in milliseconds.
enum Lines {
    /// 2026-11-22T00:00:00Z.
    private static let start: Int64 = 1_795_305_600_000

    /// - Parameters:
    ///   - lines: the fields of each operation, apart from times and outcome. See `Line`.
    ///   - tolerance: how far the log's clock may be off, in milliseconds.
    static func history(_ lines: [Line], tolerance: Int = 0) throws -> History {
        try HistoryReader.history(file(lines, tolerance: tolerance))
    }

    static func file(_ lines: [Line], tolerance: Int = 0) -> [UInt8] {
        var file =
            #"{"history": "holdfast", "version": 1, "clock_tolerance_ms": \#(tolerance)}"# + "\n"
        for (number, line) in lines.enumerated() {
            let times =
                line.returned.map { #", "return": \#((start + $0) * 1_000_000)"# } ?? ""
            file +=
                #"{"process": \#(number), "call": \#((start + line.call) * 1_000_000)\#(times), "#
                + line.fields + "}\n"
        }
        return Array(file.utf8)
    }

    /// The text of a time, for `expires_at`.
    static func time(_ milliseconds: Int64) -> String {
        var text: [UInt8] = []
        WallTime(start + milliseconds).appendRFC3339(to: &text)
        return String(decoding: text, as: UTF8.self)
    }

    struct Line {
        var call: Int64
        /// Nil if the call never returned.
        var returned: Int64?
        var fields: String

        func at(_ call: Int64, _ returned: Int64?) -> Line {
            Line(call: call, returned: returned, fields: fields)
        }
    }
}

extension Lines.Line {
    private static func list(_ seats: [String]) -> String {
        "[" + seats.map { "\"\($0)\"" }.joined(separator: ", ") + "]"
    }

    private static func hold(_ key: String, _ seats: [String], _ rest: String) -> Self {
        Self(
            call: 0, returned: 0,
            fields: #"""
                "op": "hold", "event_id": "e", "user_id": "u", \#
                "client_reservation_id": "\#(key)", \#
                "seat_ids": \#(list(seats)), "ttl_seconds": 10, \#(rest)
                """#)
    }

    /// An answer that says that the hold was created, or that it already exists.
    static func held(
        _ key: String, _ seats: [String], id: String, expires: Int64 = 10_000,
        replayed: String = "false"
    ) -> Self {
        hold(
            key, seats,
            #"""
            "replayed": \#(replayed), "outcome": "ok", "answer": {"hold_id": "\#(id)", \#
            "status": "held", "seat_ids": \#(list(seats)), "expires_at": "\#(Lines.time(expires))"}
            """#)
    }

    static func lostHold(_ key: String, _ seats: [String]) -> Self {
        hold(key, seats, #""outcome": "unknown""#)
    }

    static func refusedHold(_ key: String, _ seats: [String], taken: [String], _ state: String)
        -> Self
    {
        let conflicts = taken.map { #"{"seat_id": "\#($0)", "state": "\#(state)"}"# }
        return hold(
            key, seats,
            #"""
            "outcome": "refused", "answer": {"code": "seats_unavailable", \#
            "conflicts": [\#(conflicts.joined(separator: ", "))]}
            """#)
    }

    static func map(_ seats: [(String, String)]) -> Self {
        let states = seats.map { #"{"seat_id": "\#($0.0)", "state": "\#($0.1)"}"# }
        return Self(
            call: 0, returned: 0,
            fields: #"""
                "op": "read_seats", "event_id": "e", "outcome": "ok", \#
                "answer": {"seats": [\#(states.joined(separator: ", "))]}
                """#)
    }

    private static func on(_ hold: String, _ op: String, _ rest: String) -> Self {
        Self(call: 0, returned: 0, fields: #""op": "\#(op)", "hold_id": "\#(hold)", \#(rest)"#)
    }

    static func read(_ hold: String, _ status: String) -> Self {
        on(
            hold, "read_hold",
            #""outcome": "ok", "answer": {"hold_id": "\#(hold)", "status": "\#(status)"}"#)
    }

    static func read(_ hold: String, _ status: String, kept: [String]) -> Self {
        on(
            hold, "read_hold",
            #"""
            "outcome": "ok", "answer": \#
            {"hold_id": "\#(hold)", "status": "\#(status)", "seat_ids": \#(list(kept))}
            """#)
    }

    static func readOrder(
        _ hold: String, _ status: String, order: String, _ consistency: String
    ) -> Self {
        on(
            hold, "read_hold",
            #"""
            "consistency": "\#(consistency)", "outcome": "ok", \#
            "answer": {"hold_id": "\#(hold)", "status": "\#(status)", "order_id": "\#(order)"}
            """#)
    }

    static func released(_ hold: String) -> Self { on(hold, "release", #""outcome": "ok""#) }
    static func lostRelease(_ hold: String) -> Self {
        on(hold, "release", #""outcome": "unknown""#)
    }

    static func confirmed(_ hold: String, _ key: String, order id: String) -> Self {
        order(hold, key, #""order_id": "\#(id)", "status": "confirmed""#)
    }

    static func order(_ hold: String, _ key: String, _ answer: String) -> Self {
        on(
            hold, "commit",
            #""idempotency_key": "\#(key)", "outcome": "ok", "answer": {\#(answer)}"#)
    }

    static func lostPurchase(_ hold: String, _ key: String) -> Self {
        on(hold, "commit", #""idempotency_key": "\#(key)", "outcome": "unknown""#)
    }

    static func refusedPurchase(_ hold: String, _ key: String, _ code: String) -> Self {
        on(
            hold, "commit",
            #"""
            "idempotency_key": "\#(key)", "outcome": "refused", "answer": {"code": "\#(code)"}
            """#)
    }

    static func cancelled(_ order: String, _ outcome: String) -> Self {
        Self(
            call: 0, returned: 0,
            fields: #""op": "cancel", "order_id": "\#(order)", \#(outcome)"#)
    }

    static func dropped(_ hold: String, _ seats: [String], kept: [String]) -> Self {
        on(
            hold, "amend",
            #"""
            "release_seat_ids": \#(list(seats)), "outcome": "ok", "answer": \#
            {"hold_id": "\#(hold)", "status": "held", "seat_ids": \#(list(kept))}
            """#)
    }

    static func lostDrop(_ hold: String, _ seats: [String]) -> Self {
        on(hold, "amend", #""release_seat_ids": \#(list(seats)), "outcome": "unknown""#)
    }

    static func refusedAmendment(_ hold: String, _ request: String) -> Self {
        on(
            hold, "amend",
            #"\#(request), "outcome": "refused", "answer": {"code": "limit_exceeded"}"#)
    }

    static func extended(_ hold: String, _ key: String, until: Int64) -> Self {
        on(
            hold, "amend",
            #"""
            "extend_seconds": 5, "idempotency_key": "\#(key)", "outcome": "ok", "answer": \#
            {"hold_id": "\#(hold)", "status": "held", "expires_at": "\#(Lines.time(until))"}
            """#)
    }
}

func expectLinearizable(
    _ lines: [Lines.Line], tolerance: Int = 0,
    sourceLocation: SourceLocation = #_sourceLocation
) throws {
    let history = try Lines.history(lines, tolerance: tolerance)
    #expect(
        LinearizabilityCheck.verdict(of: history).judgement == .linearizable,
        sourceLocation: sourceLocation)
}

/// - Parameter lines: the indices of the lines that contradict each other, from 0.
func expectContradiction(
    _ lines: [Lines.Line], among named: Set<Int>,
    sourceLocation: SourceLocation = #_sourceLocation
) throws -> Contradiction {
    let verdict = LinearizabilityCheck.verdict(of: try Lines.history(lines))
    guard case .contradictory(let contradictions) = verdict.judgement else {
        Issue.record("\(verdict.judgement)", sourceLocation: sourceLocation)
        throw NotContradictory()
    }
    let first = try #require(contradictions.first, sourceLocation: sourceLocation)
    #expect(Set(first.operations) == named, "\(first)", sourceLocation: sourceLocation)
    return first
}

struct NotContradictory: Error {}
