import Primitives
import Testing

@testable import holdfast_bench

/// Answers one session as the cluster does.
private struct TestSession {
    let stadium = Stadium(sections: 2, rowsPerSection: 4, seatsPerRow: 10)
    var session: BuyerSession
    var now = MonotonicTime(nanoseconds: 1_000_000_000)

    static let think = Milliseconds(30)
    static let ttl = Milliseconds.seconds(4)

    init(_ intent: Intent, by method: PaymentMethod? = nil, seats: [Int] = [3, 4]) {
        session = BuyerSession(
            SessionPlan(
                number: 9, seats: seats.map(SeatNumber.init), intent: intent, think: Self.think,
                shopMethod: method),
            of: Visitor(user: "fan"), stadium: stadium, ttl: Self.ttl,
            startingAt: MonotonicTime(nanoseconds: 1_000_000_000))
    }

    mutating func receive(_ answer: SaleAnswer) -> SessionStep {
        session.takeAnswer(answer, at: now)
    }

    mutating func pass(_ span: Milliseconds) { now = now + span }

    func hold(_ seats: [Int], status: String = "held", amount: Int64? = nil) -> SaleAnswer {
        let seats = seats.map(SeatNumber.init)
        return .hold(
            HoldReceipt(
                holdID: "hold_1", userID: "fan", seats: seats, status: status,
                amount: amount ?? stadium.price(of: seats)))
    }

    func receipt(_ seats: [Int], status: String = "confirmed") -> OrderReceipt {
        let seats = seats.map(SeatNumber.init)
        return OrderReceipt(
            orderID: "ord_1", holdID: "hold_1", userID: "fan", seats: seats,
            status: status, amount: stadium.price(of: seats))
    }

    /// Advances to the buyer's decision: the hold exists and the think time has passed.
    mutating func arrive(_ seats: [Int] = [3, 4]) -> SessionStep {
        #expect(session.firstStep == .call(.hold))
        #expect(receive(hold(seats)) == .pause(Self.think))
        #expect(session.seats == seats.map(SeatNumber.init))
        #expect(session.holdID == "hold_1")
        return session.resume()
    }
}

struct BuyerSessionTests {
    @Test func aBuyerAuthenticatesAndPaysAgainWithTheSameKey() {
        var test = TestSession(.buy, by: .authenticated)
        #expect(test.arrive() == .call(.purchase(.authenticated, attempt: 1)))
        var asked = test.receipt([3, 4], status: "pending")
        asked.bankPath = "/act/pi_1"
        #expect(test.receive(.order(asked)) == .call(.authenticate(path: "/act/pi_1")))
        #expect(test.receive(.done) == .call(.purchase(.authenticated, attempt: 1)))
        let order = test.receipt([3, 4])
        #expect(test.receive(.order(order)) == .leave(.booked(order)))
    }

    @Test func aShopsOwnCheckoutReportsThePayment() {
        var test = TestSession(.buy, by: .ownCheckout)
        #expect(test.arrive() == .call(.purchase(.ownCheckout, attempt: 1)))
        var kept = test.receipt([3, 4], status: "pending")
        kept.openPayment = "pay_1"
        #expect(test.receive(.order(kept)) == .call(.reportPaid("pay_1")))
        let order = test.receipt([3, 4])
        #expect(test.receive(.order(order)) == .leave(.booked(order)))
    }

    @Test func aBuyerHoldsPaysAndIsBooked() {
        var test = TestSession(.buy)
        #expect(test.arrive() == .call(.purchase(.visa, attempt: 1)))
        let order = test.receipt([3, 4])
        #expect(test.receive(.order(order)) == .leave(.booked(order)))
        #expect(test.session.seats == [SeatNumber(3), SeatNumber(4)])
    }

    @Test func aBuyerLeavesIfTheSeatIsTaken() {
        var test = TestSession(.buy)
        let refusal = SaleAnswer.problem(status: 409, code: "seats_unavailable")
        #expect(test.receive(refusal) == .leave(.refused))
        #expect(test.session.seats.isEmpty)
    }

    @Test func aHoldMayLapseBeforeItsAnswerArrives() {
        var test = TestSession(.buy)
        #expect(test.receive(.problem(status: 410, code: "hold_expired")) == .leave(.lapsed))
    }

    @Test(arguments: [(Intent.buySlowly, PaymentMethod.slow), (.buyWithLostAnswer, .answerLost)])
    func aPendingPaymentIsRetriedWithTheSameKey(intent: Intent, token: PaymentMethod) {
        var test = TestSession(intent)
        #expect(test.arrive() == .call(.purchase(token, attempt: 1)))
        for _ in 0..<3 {
            guard case .pause = test.receive(.order(test.receipt([3, 4], status: "pending"))) else {
                Issue.record("no pause")
                return
            }
            #expect(test.session.resume() == .call(.purchase(token, attempt: 1)))
        }
        let order = test.receipt([3, 4])
        #expect(test.receive(.order(order)) == .leave(.booked(order)))
    }

    @Test(arguments: ["idempotency_in_progress", "payment_pending"])
    func aBuyerWaitsForAnAttemptInProgress(code: String) {
        var test = TestSession(.buy)
        _ = test.arrive()
        guard case .pause = test.receive(.problem(status: 409, code: code)) else {
            Issue.record("no pause")
            return
        }
        #expect(test.session.resume() == .call(.purchase(.visa, attempt: 1)))
    }

    @Test func aDeclinedBuyerPaysAgainUnderAnotherKey() {
        var test = TestSession(.buyAfterDecline)
        #expect(test.arrive() == .call(.purchase(.declined, attempt: 1)))
        let declined = SaleAnswer.problem(status: 402, code: "payment_declined")
        #expect(test.receive(declined) == .call(.purchase(.visa, attempt: 2)))
        let order = test.receipt([3, 4])
        #expect(test.receive(.order(order)) == .leave(.booked(order)))
    }

    @Test func aSeatIsGivenBackBeforeThePayment() {
        var test = TestSession(.buyFewer)
        #expect(test.arrive() == .call(.drop(SeatNumber(4))))
        #expect(test.receive(test.hold([3])) == .call(.purchase(.visa, attempt: 1)))
        #expect(test.session.seats == [SeatNumber(3)])
        let order = test.receipt([3])
        #expect(test.receive(.order(order)) == .leave(.booked(order)))
    }

    @Test func theOnlySeatIsNotGivenBack() {
        var test = TestSession(.buyFewer, seats: [7])
        #expect(test.arrive([7]) == .call(.purchase(.visa, attempt: 1)))
    }

    @Test func anOrderIsCancelledByTheOrganizer() {
        var test = TestSession(.buyThenCancel)
        #expect(test.arrive() == .call(.purchase(.visa, attempt: 1)))
        let order = test.receipt([3, 4])
        #expect(test.receive(.order(order)) == .call(.cancelOrder("ord_1")))
        #expect(test.session.seats.count == 2)
        let cancelled = SaleAnswer.order(test.receipt([3, 4], status: "cancelled"))
        #expect(test.receive(cancelled) == .leave(.cancelled(order)))
        #expect(test.session.seats.isEmpty)
    }

    @Test func aHoldIsGivenBack() {
        var test = TestSession(.cancel)
        #expect(test.arrive() == .call(.release))
        #expect(test.receive(.done) == .leave(.released))
        #expect(test.session.seats.isEmpty)
    }

    @Test func aLapsedHoldReadsAsExpired() {
        var test = TestSession(.lapse)
        guard case .pause(let span) = test.arrive() else {
            Issue.record("no pause")
            return
        }
        #expect(span > TestSession.ttl)
        #expect(test.session.resume() == .call(.readHold))
        // The node that was asked is a little behind.
        guard case .pause = test.receive(test.hold([3, 4])) else {
            Issue.record("no second look")
            return
        }
        #expect(test.session.seats.count == 2)
        #expect(test.session.resume() == .call(.readHold))
        #expect(test.receive(test.hold([3, 4], status: "expired")) == .leave(.lapsed))
        #expect(test.session.seats.isEmpty)
    }

    @Test(arguments: [Intent.buy, .cancel, .buyFewer])
    func aHoldMayExpireOnlyAfterItsTTL(intent: Intent) {
        let gone = SaleAnswer.problem(status: 410, code: "hold_expired")
        var late = TestSession(intent)
        _ = late.arrive()
        late.pass(.seconds(4))
        #expect(late.receive(gone) == .leave(.lapsed))
        #expect(late.session.seats.isEmpty)
        var early = TestSession(intent)
        _ = early.arrive()
        early.pass(.seconds(2))
        guard case .leave(.wrong(let what)) = early.receive(gone) else {
            Issue.record("a hold may not expire after half its time")
            return
        }
        #expect(what.contains("expired 2000 ms"))
    }
}

struct WrongAnswerTests {
    private func expectWrong(_ step: SessionStep, sourceLocation: SourceLocation = #_sourceLocation)
    {
        guard case .leave(.wrong) = step else {
            Issue.record("\(step) where the answer was wrong", sourceLocation: sourceLocation)
            return
        }
    }

    @Test func aHoldOfOtherSeatsIsAnError() {
        var test = TestSession(.buy)
        expectWrong(test.receive(test.hold([3, 5])))
    }

    @Test func aHoldOfTheWrongAmountIsAnError() {
        var test = TestSession(.buy)
        expectWrong(test.receive(test.hold([3, 4], amount: 1)))
    }

    @Test func aHoldWithTheWrongStatusIsAnError() {
        var test = TestSession(.buy)
        expectWrong(test.receive(test.hold([3, 4], status: "booked")))
    }

    @Test(arguments: [
        SaleAnswer.done, .unreadable(status: 200), .problem(status: 404, code: "not_found"),
        .problem(status: 422, code: "idempotency_key_reused"),
    ])
    func anUnexpectedAnswerToAHoldIsAnError(answer: SaleAnswer) {
        var test = TestSession(.buy)
        expectWrong(test.receive(answer))
    }

    @Test func anOrderOfOtherSeatsIsAnError() {
        var test = TestSession(.buy)
        _ = test.arrive()
        expectWrong(test.receive(.order(test.receipt([3]))))
        #expect(test.session.seats.count == 2, "what became of the seats is not known")
    }

    @Test func aFailedOrderWithAGoodCardIsAnError() {
        var test = TestSession(.buy)
        _ = test.arrive()
        expectWrong(test.receive(.order(test.receipt([3, 4], status: "failed"))))
    }

    @Test func decliningAGoodCardIsAnError() {
        var test = TestSession(.buy)
        _ = test.arrive()
        expectWrong(test.receive(.problem(status: 402, code: "payment_declined")))
    }

    @Test func acceptingABadCardIsAnError() {
        var test = TestSession(.buyAfterDecline)
        _ = test.arrive()
        expectWrong(test.receive(.order(test.receipt([3, 4]))))
    }

    @Test func keepingADroppedSeatIsAnError() {
        var test = TestSession(.buyFewer)
        _ = test.arrive()
        expectWrong(test.receive(test.hold([3, 4])))
    }

    @Test func notFindingTheHoldToReleaseIsAnError() {
        var test = TestSession(.cancel)
        _ = test.arrive()
        expectWrong(test.receive(.problem(status: 404, code: "not_found")))
    }

    @Test func aHoldThatNeverLapsesIsAnError() {
        var test = TestSession(.lapse)
        _ = test.arrive()
        for _ in 0..<100 {
            _ = test.session.resume()
            let step = test.receive(test.hold([3, 4]))
            // Safe to skip: the test fails if the loop runs out.
            if case .pause = step { continue }
            return expectWrong(step)
        }
        Issue.record("it was looked at for ever")
    }

    @Test func anOrderThatSurvivesCancellationIsAnError() {
        var test = TestSession(.buyThenCancel)
        _ = test.arrive()
        _ = test.receive(.order(test.receipt([3, 4])))
        expectWrong(test.receive(.order(test.receipt([3, 4]))))
    }
}
