import PaymentProtocol
import Testing

/// A restored cluster asks for a refund of 1,000 with the id `new`.
struct ForgottenRefundTests {
    private func made(
        _ id: String, _ amount: Int64, _ status: ProviderRefund.Status = .succeeded
    ) -> ProviderRefund {
        ProviderRefund(
            id: id, reference: "re_\(id)", paymentReference: "pi", amount: amount, status: status)
    }

    private func terms(_ settled: [SettledRefund]?) -> RefundTerms {
        RefundTerms(id: "new", paymentReference: "pi", amount: 1_000, settled: settled)
    }

    private func step(_ found: ProviderRefund..., settled: [SettledRefund]? = []) -> String {
        switch terms(settled).step(after: found) {
        case .answer(let it): "\(it.id) \(it.amount) \(it.status.rawValue) as \(it.reference)"
        case .make(let amount, let part): "make \(amount), part \(part)"
        case .review: "review"
        }
    }

    @Test func forgottenRefundsCountTowardsTheNextOne() {
        #expect(step(made("lost", 800)) == "make 200, part 0")
        #expect(step(made("a", 800), made("b", 800)) == "new 1000 succeeded as re_a")
        #expect(step(made("lost", 800), made("new", 200)) == "new 1000 succeeded as re_new")
        #expect(step(made("a", .max), made("b", .max)) == "new 1000 succeeded as re_a")
        #expect(step(made("lost", 800), settled: nil) == "make 1000, part 0")
    }

    @Test func forgottenMoneyCountsOnlyOnce() {
        let other = SettledRefund(id: "other", reference: "re_new", amount: 700)
        #expect(step(made("new", 1_000), settled: [other]) == "make 700, part 1")
    }

    @Test func refundsByPeopleNeedAReviewUntilTheyAreRecorded() {
        #expect(step(made("", 800)) == "review")
        #expect(step(made("", 800, .failed)) == "make 1000, part 0")
        #expect(step(made("", 800), made("new", 1_000)) == "new 1000 succeeded as re_new")
        var recorded = terms(nil)
        recorded.paidOut = 800
        #expect(recorded.step(after: [made("", 800)]) == .make(amount: 1_000, part: 0))
        #expect(recorded.step(after: [made("", 800), made("", .max)]) == .review)
    }

    @Test func payoutsThatTheProviderLacksDoNotCount() {
        let transfer = SettledRefund(id: "rejected", reference: "transfer 17", amount: 500)
        #expect(step(made("lost", 1_000), settled: [transfer]) == "new 1000 succeeded as re_lost")
    }

    @Test func nodeAsksAnOlderProgramForTheRemainder() {
        func remainder(_ total: Int64, _ settled: SettledRefund...) -> String? {
            terms(settled).remainder(afterTotal: total).map { "\($0.id) \($0.amount)" }
        }
        let known = SettledRefund(id: "old", reference: "re_old", amount: 500)
        #expect(remainder(500, known) == "new 1000")
        #expect(remainder(1_300, known) == "new-1300 200")
        #expect(remainder(1_500, known) == nil)
        #expect(remainder(.min, known) == "new 1000" && remainder(.max, known) == nil)
        let covered = SettledRefund(id: "old", reference: RefundTerms.totalReference, amount: 500)
        #expect(remainder(500, covered) == "new-500 1000")
        // The program has been upgraded since.
        #expect(step(made("lost", 500), settled: [covered]) == "make 1000, part 0")
    }

    @Test func unsettledRefundsDecideTheStatus() {
        #expect(step(made("lost", 800, .pending)) == "new 1000 pending as re_lost")
        #expect(step(made("lost", 800, .failed)) == "make 1000, part 0")
        #expect(step(made("lost", 800), made("new", 200, .failed)) == "new 1000 failed as re_new")
        // The node is about to learn of this failure, and a person will pay.
        let known = SettledRefund(id: "old", reference: "re_old", amount: 500)
        let found = (made("old", 500, .failed), made("new", 1_000))
        #expect(step(found.0, found.1, settled: [known]) == "new 1000 succeeded as re_new")
    }
}
