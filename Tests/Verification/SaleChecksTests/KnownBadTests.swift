import SaleChecks
import Testing

/// Histories that must be refuted, each beside a similar one that is valid.
@Suite struct KnownBadTests {
    @Test func aStaleReadOfAHoldIsRefuted() throws {
        let story: [Lines.Line] = [
            .held("k", ["A"], id: "h").at(0, 10), .released("h").at(20, 30),
        ]
        try expectLinearizable(story + [.read("h", "held").at(25, 40)])
        let contradiction = try expectContradiction(
            story + [.read("h", "held").at(31, 40)], among: [1, 2])
        #expect(contradiction.reason.contains("the answer in line 4"))
    }

    @Test func aStaleSeatMapIsRefuted() throws {
        let story: [Lines.Line] = [.held("k", ["A", "B"], id: "h").at(0, 10)]
        try expectLinearizable(story + [.map([("A", "available"), ("B", "available")]).at(5, 20)])
        _ = try expectContradiction(
            story + [.map([("A", "held"), ("B", "available")]).at(11, 20)], among: [0, 1])
    }

    @Test func aMapThatShowsHalfOfAHoldIsRefuted() throws {
        _ = try expectContradiction(
            [
                .held("k", ["A", "B"], id: "h").at(0, 100),
                .map([("A", "held"), ("B", "available")]).at(5, 20),
            ], among: [1])
    }

    @Test func aLostUpdateIsRefuted() throws {
        let story: [Lines.Line] = [
            .held("k", ["A"], id: "h").at(0, 10), .extended("h", "x", until: 15_000).at(20, 30),
        ]
        // The order was confirmed, and is later forgotten.
        _ = try expectContradiction(
            story + [
                .confirmed("h", "c", order: "o").at(40, 50),
                .held("l", ["A"], id: "i", expires: 10_060).at(60, 70),
            ], among: [2, 3])
        // The extension was granted, but somebody else gets the seats before it is over.
        _ = try expectContradiction(
            story + [.held("l", ["A"], id: "i", expires: 24_000).at(14_000, 14_010)],
            among: [1, 2])
        try expectLinearizable(
            story + [.held("l", ["A"], id: "i", expires: 26_000).at(15_500, 16_000)])
    }

    @Test func aDoubleBookingIsRefuted() throws {
        let one: Lines.Line = .held("k", ["A", "B"], id: "h").at(0, 30)
        let other: Lines.Line = .held("l", ["B", "C"], id: "i").at(5, 25)
        _ = try expectContradiction([one, other], among: [0, 1])
        try expectLinearizable([
            one, .released("h").at(12, 15), other.at(5, 25), .read("h", "released").at(26, 30),
        ])
        try expectLinearizable([
            one, .refusedHold("l", ["B", "C"], taken: ["B"], "held").at(5, 25),
        ])
        // Both were booked, whatever happened to the first answers.
        _ = try expectContradiction(
            [
                one.at(0, 10), .confirmed("h", "c", order: "o").at(20, 30),
                other.at(40, 50), .confirmed("i", "d", order: "p").at(60, 70),
            ], among: [1, 2])
    }

    @Test func aResurrectedHoldIsRefuted() throws {
        let story: [Lines.Line] = [.held("k", ["A"], id: "h").at(0, 10)]
        for end in ["released", "expired"] {
            _ = try expectContradiction(
                story + [
                    .read("h", end).at(20_000, 20_010), .read("h", "held").at(20_020, 20_030),
                ], among: end == "released" ? [1] : [1, 2])
        }
        _ = try expectContradiction(
            story + [
                .released("h").at(20, 30), .confirmed("h", "c", order: "o").at(40, 50),
            ], among: [1, 2])
        try expectLinearizable(
            story + [
                .read("h", "held").at(20_000, 20_010), .read("h", "expired").at(20_020, 20_030),
            ])
    }

    @Test func anEarlyExpiryIsRefuted() throws {
        let story: [Lines.Line] = [.held("k", ["A"], id: "h").at(0, 10)]
        _ = try expectContradiction(
            story + [.read("h", "expired").at(9_000, 9_990)], among: [1])
        try expectLinearizable(story + [.read("h", "expired").at(9_000, 10_001)])
    }

    @Test func theExpiryThatAnExpiredHoldShowsIsNoSecondDeadline() throws {
        let read = Lines.Line(
            call: 20_000, returned: 20_010,
            fields: #"""
                "op": "read_hold", "hold_id": "h", "outcome": "ok", "answer": {"hold_id": "h", \#
                "status": "expired", "expires_at": "\#(Lines.time(9_000))"}
                """#)
        try expectLinearizable([.held("k", ["A"], id: "h").at(0, 10), read])
    }

    @Test func aRetryThatWasAppliedTwiceIsRefuted() throws {
        let lost: Lines.Line = .lostHold("k", ["A"]).at(0, nil)
        // One key, two holds.
        _ = try expectContradiction(
            [
                .held("k", ["A"], id: "h").at(0, 10), .released("h").at(20, 30),
                .held("k", ["A"], id: "i").at(40, 50),
            ], among: [0, 2])
        // Two answers say that the same key created its hold.
        _ = try expectContradiction(
            [.held("k", ["A"], id: "h").at(0, 10), .held("k", ["A"], id: "h").at(20, 30)],
            among: [0, 1])
        // A replay without an original.
        _ = try expectContradiction(
            [.held("k", ["A"], id: "h", replayed: "true").at(0, 10)], among: [0])
        try expectLinearizable([
            lost, .held("k", ["A"], id: "h", replayed: "true").at(20, 30),
        ])
        // A retried extension that extended twice.
        _ = try expectContradiction(
            [
                .held("k", ["A"], id: "h").at(0, 10), .extended("h", "x", until: 15_000).at(20, 30),
                .extended("h", "x", until: 20_000).at(40, 50),
            ], among: [0, 1, 2])
    }

    /// The log's clock may be off by the tolerance, either way.
    @Test func aChangeAfterTheDeadlineIsRefuted() throws {
        let story: [Lines.Line] = [.held("k", ["A"], id: "h").at(0, 10)]
        let late: [Lines.Line] = [
            .released("h"), .refusedPurchase("h", "c", "payment_declined"),
            .extended("h", "x", until: 15_000),
        ]
        for change in late {
            try expectLinearizable(story + [change.at(10_000, 20_000)])
            _ = try expectContradiction(story + [change.at(10_001, 20_000)], among: [1])
            try expectLinearizable(story + [change.at(10_500, 20_000)], tolerance: 500)
        }
        // A call that began in time may end late, and may be retried.
        try expectLinearizable(
            story + [
                .refusedPurchase("h", "c", "idempotency_in_progress").at(9_000, 9_010),
                .confirmed("h", "d", order: "o").at(8_000, 30_000),
                .confirmed("h", "d", order: "o").at(40_000, 40_010),
            ])
    }

    @Test func anOrderThatDiffersFromItsHoldIsRefuted() throws {
        let story: [Lines.Line] = [
            .held("k", ["A", "B"], id: "h").at(0, 10),
            .dropped("h", ["A"], kept: ["B"]).at(20, 30),
        ]
        func order(_ rest: String) -> Lines.Line {
            .order("h", "c", #""order_id": "o", "status": "confirmed", \#(rest)"#).at(40, 50)
        }
        try expectLinearizable(story + [order(#""hold_id": "h", "seat_ids": ["B"]"#)])
        _ = try expectContradiction(story + [order(#""hold_id": "i""#)], among: [2])
        _ = try expectContradiction(story + [order(#""seat_ids": ["C"]"#)], among: [2])
        _ = try expectContradiction(story + [order(#""seat_ids": ["A", "B"]"#)], among: [1, 2])
        // A read must not show an order for a hold that is still held either.
        _ = try expectContradiction(
            [
                .held("k", ["A"], id: "h").at(0, 10),
                .readOrder("h", "held", order: "o", "linearizable").at(20, 30),
            ], among: [1])
    }

    @Test func aForgottenOrderIsRefuted() throws {
        let unknown = #""outcome": "refused", "answer": {"code": "not_found"}"#
        _ = try expectContradiction(
            [
                .held("k", ["A"], id: "h").at(0, 10), .confirmed("h", "c", order: "o").at(20, 30),
                .cancelled("o", unknown).at(40, 50),
            ], among: [1, 2])
    }

    @Test func aSeatThatWasNeverRequestedIsRefuted() throws {
        _ = try expectContradiction(
            [
                .held("k", ["A"], id: "h").at(0, 10),
                .dropped("h", ["Z"], kept: ["A"]).at(20, 30),
            ], among: [1])
    }

    @Test func aCommitKeyThatPaysForTwoHoldsIsRefuted() throws {
        let story: [Lines.Line] = [
            .held("k", ["A"], id: "h").at(0, 10), .held("l", ["B"], id: "i").at(0, 10),
            .refusedPurchase("h", "c", "payment_declined").at(20, 30),
        ]
        _ = try expectContradiction(
            story + [.refusedPurchase("i", "c", "payment_declined").at(40, 50)], among: [2, 3])
        try expectLinearizable(
            story + [.refusedPurchase("i", "c", "idempotency_key_reused").at(40, 50)])
    }

    /// A hold that can't be judged must not hide violations elsewhere.
    @Test func aDoubleBookingIsRefutedBesideAHoldWithTooManyKeys() throws {
        let payments = (0...64).map { key in
            Lines.Line.refusedPurchase("i", "c\(key)", "payment_declined").at(20, 30)
        }
        _ = try expectContradiction(
            [
                .held("k", ["A"], id: "h").at(0, 10), .held("l", ["A"], id: "j").at(20, 30),
                .held("m", ["B"], id: "i").at(0, 10),
            ] + payments, among: [0, 1])
    }

    @Test func aRefusalOfFreeSeatsIsRefuted() throws {
        let refused: Lines.Line = .refusedHold("k", ["A", "B"], taken: ["A"], "held").at(20, 30)
        _ = try expectContradiction([refused], among: [0])
        _ = try expectContradiction(
            [.refusedHold("k", ["A"], taken: ["A"], "available").at(20, 30)], among: [0])
        try expectLinearizable([.lostHold("l", ["A"]).at(0, nil), refused])
        _ = try expectContradiction([.lostHold("l", ["A"]).at(31, nil), refused], among: [1])
        _ = try expectContradiction([.lostHold("l", ["A", "B"]).at(0, nil), refused], among: [1])
    }
}
