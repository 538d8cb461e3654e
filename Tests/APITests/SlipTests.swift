import Testing

@testable import API

/// Unknown fields that mean a known one.
@Suite struct Slips {
    struct Call: Sendable {
        let method: String
        let path: String
        /// The fields that the call needs, each followed by a comma.
        var fields = ""
    }

    private static let event = "/events/\(Sample.eventText)"
    private static let buyer = #""client_reservation_id":"k","user_id":"u","#
    private static let noSeats = Call(method: "POST", path: event + "/reservations", fields: buyer)
    private static let hold = Call(
        method: "POST", path: noSeats.path, fields: buyer + #""seat_ids":["P-A-1"],"#)
    private static let pick = Call(
        method: "POST", path: noSeats.path, fields: buyer + #""pick":{"quantity":2},"#)
    private static let holdChange = Call(
        method: "PATCH", path: "/reservations/\(Sample.holdText)",
        fields: #""add_seat_ids":["P-A-1"],"#)
    private static let commit = Call(
        method: "POST", path: holdChange.path + "/commit", fields: #""payment_token":"t","#)
    private static let paying = Call(method: "POST", path: commit.path, fields: #""paying":{},"#)
    private static let cancel = Call(method: "POST", path: "/orders/\(Sample.orderText)/cancel")
    private static let eventChange = Call(method: "PATCH", path: event, fields: #""name":"N","#)

    private func refusal(_ call: Call, _ more: String) throws -> (
        blamed: [String], advice: [String]
    )? {
        var client = Client()
        let refusal = try client.refusal(
            call.method, call.path, headers: [("Idempotency-Key", "k")], "{\(call.fields)\(more)}")
        #expect(refusal == nil || refusal?.status == 400)
        return refusal.map { ($0.blamed, $0.advice) }
    }

    @Test(arguments: [
        (cancel, "seat_ids", ["seat", "seats", "Seat", "seatNumber", "seat_list", "ticket"]),
        (noSeats, "seat_ids", ["seat", "seats", "seat_numbers"]),
        (
            hold, "ttl_seconds",
            ["ttl", "TTL", "ttlMs", "ttl_minutes", "hold_seconds", "expires_in"]
        ),
        (hold, "queue_ticket", ["queue"]),
        (paying, "paying.seconds", ["seconds"]),
        (hold, "code", ["access_code", "presaleCode"]),
        (pick, "pick.price_max", ["price_max", "max_price"]),
        (pick, "pick.together", ["together"]),
        (holdChange, "extend_seconds", ["extend", "ttl", "ttl_seconds"]),
        (holdChange, "release_seat_ids", ["release", "release_seats", "remove_seat_ids"]),
        (commit, "payment_signature", ["signature"]),
        (eventChange, "starts_at", ["start", "start_time", "startDate"]),
        (eventChange, "max_seats_per_user", ["max_seats", "max_per_user", "limit"]),
        (eventChange, "hold_ttl_seconds", ["ttl", "hold_ttl", "hold_seconds"]),
        (eventChange, "off_sale_at", ["sale_ends_at", "sales_end", "off_sale"]),
        (eventChange, "status", ["paused", "draft"]),
    ])
    func areNamedWithTheirField(_ call: Call, _ field: String, _ names: [String]) throws {
        for name in names {
            let refusal = try refusal(call, "\"\(name)\":\"1\"")
            #expect(refusal?.blamed == [name])
            #expect(refusal?.advice == ["is unknown; use \(field)"], "\(name)")
        }
    }

    @Test(arguments: ["ttl", "ttl_seconds", "timeout", "minutes"])
    func doNotLockSeatsWithoutADeadline(_ name: String) throws {
        let call = Call(method: "POST", path: Self.commit.path)
        #expect(try refusal(call, #""paying":{"\#(name)":2}"#)?.blamed == ["paying.\(name)"])
    }

    @Test func areFoundInNestedObjects() throws {
        let refusal = try refusal(Self.noSeats, #""pick":{"quantity":2,"max_price":900}"#)
        #expect(refusal?.blamed == ["pick.max_price"])
        #expect(refusal?.advice == ["is unknown; use price_max"])
    }

    @Test(arguments: [
        // The field itself is there, too.
        (hold, #""seats":[{"seat_id":"P-A-1"}],"user":{"name":"A"}"#),
        (hold, #""ttl":5,"ttl_seconds":60"#), (commit, #""payment":{},"token":"t""#),
        // The field can't be combined with the others.
        (pick, #""seats":2"#), (paying, #""payment":{},"token":"t","signature":"s""#),
        (commit, #""is_paid":false"#),
        // The value has another type, or there is none.
        (commit, #""paid_at":"x","payment_date":"x""#),
        (eventChange, #""published_at":"x","status_id":1"#),
        (hold, #""reference_id":"r","queue_time":3,"folder":2,"tickets":2,"ttl":null"#),
        (cancel, #""refund":"full","refund_reason":"ill""#),
        // A document that was sent back.
        (holdChange, #""ttl_seconds":600,"seat_ids":["P-A-2"],"revision":3"#),
        // A shop's own fields.
        (
            hold,
            #""amount":1,"preference":"aisle","hold_name":"n","session_id":"s","":1,"_":2,"é":3"#
        ),
        (cancel, #""reason":"ill","refund":true,"order_id":"o","user_id":"u""#),
        (eventChange, #""seats":500,"user":"u","sale":"summer","date":"x","time":"y","id":1"#),
    ])
    func otherFieldsAreIgnored(_ call: Call, _ fields: String) throws {
        #expect(try refusal(call, fields) == nil)
    }

    @Test(arguments: [
        #""refund":false"#, #""amount":1500"#, #""refundAmount":"15.00""#, #""no_refund":true"#,
        #""refund":"none""#, #""refund":15.5"#, #""cancellation_fee":500"#,
    ])
    func anotherRefundIsNotTakenForAFullOne(_ field: String) throws {
        #expect(try refusal(Self.cancel, field)?.blamed.count == 1)
    }
}
