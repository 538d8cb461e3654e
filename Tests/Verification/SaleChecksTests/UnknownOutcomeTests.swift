import RandomSales
import SaleChecks
import Testing

/// An unanswered call may have taken effect once, at any time after it was made, or never.
@Suite struct UnknownOutcomeTests {
    @Test func aLostReleaseMayOrMayNotHaveFreedItsSeat() throws {
        let story: [Lines.Line] = [
            .held("k", ["A"], id: "h").at(0, 10), .lostRelease("h").at(20, nil),
        ]
        try expectLinearizable(story + [.map([("A", "available")]).at(30, 40)])
        try expectLinearizable(
            story + [.map([("A", "held")]).at(30, 40), .map([("A", "available")]).at(50, 60)])
        _ = try expectContradiction(
            story + [
                .map([("A", "available")]).at(30, 40), .read("h", "held").at(50, 60),
            ], among: [0, 2, 3])
    }

    @Test func aLostHoldExplainsOnlyOneHeldPeriod() throws {
        let story: [Lines.Line] = [
            .lostHold("k", ["A"]).at(0, nil), .map([("A", "held")]).at(10, 20),
            .map([("A", "available")]).at(10_500, 10_600),
        ]
        try expectLinearizable(story)
        let verdict = LinearizabilityCheck.verdict(
            of: try Lines.history(story + [.map([("A", "held")]).at(10_700, 10_800)]))
        #expect(verdict.judgement != .linearizable)
    }

    /// The checker once wrongly refuted such a history from a full disk. The map was read during a
    /// later hold but took effect before it, so a lapsed hold's expiry must come first.
    @Test func aMapMayBeOvertakenByAHoldThatItDoesNotShow() throws {
        try expectLinearizable([
            .held("k", ["A"], id: "h", expires: 1_000).at(0, 10),
            .map([("A", "held"), ("B", "available")]).at(1_190, 1_218),
            .map([("A", "available"), ("B", "available")]).at(1_240, 1_254),
            .held("l", ["B"], id: "i", expires: 11_249).at(1_248, 1_249),
            .confirmed("i", "c", order: "o").at(1_727, 1_730),
        ])
    }

    /// The hold was made while the log's clock was behind, and lapsed when it was ahead.
    @Test func aLostHoldMayBeShorterByTwiceTheTolerance() throws {
        try expectLinearizable(
            [
                .lostHold("k", ["A"]).at(0, nil), .map([("A", "held")]).at(10, 20),
                .map([("A", "available")]).at(8_000, 8_001),
            ], tolerance: 1_000)
    }

    /// The id of an order whose answer was lost is learnt elsewhere.
    @Test func anOrderMayBeLearntFromALocalRead() throws {
        try expectLinearizable([
            .held("k", ["A"], id: "h").at(0, 10), .lostPurchase("h", "c").at(20, nil),
            .readOrder("h", "booked", order: "o", "local").at(40, 50),
            .cancelled("o", #""outcome": "ok""#).at(60, 70),
        ])
    }

    /// An empty list of seats is refused, whatever the hold's state.
    @Test func anAmendmentMayBeRefusedForItsOwnFields() throws {
        let hold: Lines.Line = .held("k", ["A"], id: "h").at(0, 10)
        let longer = #""extend_seconds": 5"#
        let nothing = #", "release_seat_ids": []"#
        try expectLinearizable([hold, .refusedAmendment("h", longer + nothing).at(20, 30)])
        _ = try expectContradiction(
            [hold, .refusedAmendment("h", longer).at(20, 30)], among: [1])
    }

    /// A hold loses a seat without an answer. The other lost calls make the history too large to
    /// try every order.
    private var lostDropInACrowd: [Lines.Line] {
        let others = (0..<30).map { "S\($0)" }
        return others.map { .lostHold($0, [$0]).at(0, nil) } + [
            .map((others + ["A"]).map { ($0, "available") }).at(0, 5),
            .held("k", ["A", "B"], id: "h").at(0, 10), .lostDrop("h", ["B"]).at(20, nil),
        ]
    }

    @Test func aLostAmendmentIsFoundIfOnlyTheReleasedHoldShowsIt() throws {
        let story: [Lines.Line] = [
            .released("h").at(30, 40), .read("h", "released", kept: ["A"]).at(50, 60),
        ]
        try expectLinearizable(lostDropInACrowd + story)
    }

    @Test func aLostAmendmentIsFoundIfACancellationEndsTheHold() throws {
        let story: [Lines.Line] = [
            .order("h", "p", #""order_id": "o", "status": "pending""#).at(10, 11),
            .refusedPurchase("h", "p", "payment_declined").at(12, 15),
            .cancelled("o", #""outcome": "ok""#).at(30, 40),
            .read("h", "released", kept: ["A"]).at(50, 60),
        ]
        try expectLinearizable(lostDropInACrowd + story)
    }

    @Test func aLostAmendmentIsFoundIfOnlyALatePaymentsOrderShowsIt() throws {
        let order = #""order_id": "o", "status": "confirmed", "seat_ids": ["A"]"#
        let story: [Lines.Line] = [
            .refusedPurchase("h", "p", "payment_declined").at(12, 15),
            .lostPurchase("h", "q").at(21, nil), .released("h").at(30, 40),
            .order("h", "q", order).at(50, 60),
        ]
        try expectLinearizable(lostDropInACrowd + story)
    }

    @Test func aSeatThatIsMissingWithoutACauseIsBlamedOnTheRead() throws {
        let story: [Lines.Line] = [
            .held("k", ["A", "B"], id: "h").at(0, 10), .released("h").at(30, 40),
            .read("h", "released", kept: ["A"]).at(50, 60),
        ]
        _ = try expectContradiction(story, among: [2])
    }

    /// One payment is open while a late one books the hold, whose order is then cancelled.
    @Test func anOpenPaymentMayBeDeclinedAfterItsOrderEnds() throws {
        try expectLinearizable([
            .held("k", ["A"], id: "h").at(0, 10),
            .refusedPurchase("h", "c", "payment_declined").at(20, 30),
            .order("h", "d", #""order_id": "o", "status": "pending""#).at(40, 50),
            .read("h", "booked").at(60, 70), .cancelled("o", #""outcome": "ok""#).at(80, 90),
            .refusedPurchase("h", "d", "hold_released").at(100, 110),
            .refusedPurchase("h", "d", "payment_declined").at(120, 130),
        ])
    }

    /// The checker tracks 64 keys per hold. Keys that no node received don't count.
    @Test func attemptsThatReachedNobodyAreNotTracked() throws {
        let story: [Lines.Line] = [.held("k", ["A"], id: "h").at(0, 10)]
        func payments(_ line: (Int) -> Lines.Line) -> [Lines.Line] {
            (1...65).map { line($0).at(Int64($0) * 20, Int64($0) * 20 + 10) }
        }
        try expectLinearizable(
            story + payments { .refusedPurchase("h", "c\($0)", "no_leader") }
                + [.confirmed("h", "c", order: "o").at(1_400, 1_410)])
        let verdict = LinearizabilityCheck.verdict(
            of: try Lines.history(
                story + payments { .refusedPurchase("h", "c\($0)", "hold_expired") }))
        guard case .undecided = verdict.judgement else {
            Issue.record("\(verdict)")
            return
        }
    }

    @Test func runningOutOfStepsIsUndecided() throws {
        let good = RandomSale(
            RandomSale.Plan(seed: 1, operationCount: 500)
        ).history
        let bad = try Lines.history([
            .held("k", ["A"], id: "h").at(0, 10), .held("l", ["A"], id: "i").at(0, 10),
        ])
        for history in [good, bad] {
            for stepsMax in 1...4 {
                let verdict = LinearizabilityCheck.verdict(
                    of: history, limits: .init(stepsMax: stepsMax))
                guard case .undecided(let doubts) = verdict.judgement else {
                    Issue.record("\(verdict)")
                    continue
                }
                #expect(!doubts.isEmpty)
            }
        }
    }
}
