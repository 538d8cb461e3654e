import Inventory
import NodeCore
import PaymentProtocol
import Primitives
import Simulation
import Testing

/// One payment's conversation with the provider, call by call. The inventory is a real one, with
/// an open payment in it.
@Suite struct PaymentDriverTests {
    /// A driver at work on payment 2 of a checkout, in a world where time is set by hand.
    private struct Drive {
        var driver = PaymentDriver()
        var now = MonotonicTime(nanoseconds: 1)
        var inventory: Inventory
        let id: PaymentID

        init(cancelling: Bool = false, isNew: Bool = false) {
            var checkout = Checkout { if cancelling { $0.paymentDeadline = .seconds(1) } }
            checkout.cluster.provider.isDown = true
            _ = checkout.beginPurchase()
            checkout.cluster.run(for: .seconds(cancelling ? 3 : 1))
            inventory = checkout.inventory
            id = checkout.sale.paymentID(2)
            driver.drive(.payment(id), isNew: isNew, at: now)
        }

        /// The next call after `span` has passed, or nil if none is due by then.
        mutating func call(after span: Milliseconds = .zero) -> ProviderCall? {
            now = now + span
            guard let id = driver.dueCalls(at: now).first else { return nil }
            return driver.request(of: id, in: inventory)
        }

        mutating func requireCall() throws -> ProviderCall {
            let due = call()
            return try #require(due)
        }

        /// The call that is due within 2 s.
        mutating func nextCall() throws -> ProviderCall {
            let call = call(after: .seconds(2))
            return try #require(call)
        }

        /// The names of the calls that are made while the provider gives `answers`.
        mutating func summaries(_ answers: [ProviderResult]) -> [String] {
            var summaries: [String] = []
            for answer in answers {
                guard let call = call(after: .seconds(2)) else { break }
                summaries.append(call.summary)
                _ = driver.resolve(call.id, answer, in: inventory, at: now)
            }
            if let call = call(after: .seconds(2)) { summaries.append(call.summary) }
            return summaries
        }
    }

    private static func shown(
        _ status: ProviderPayment.Status, amount: Int64 = 5_000
    ) -> ProviderResult {
        .payment(
            ProviderPayment(
                id: "pay_2", reference: "p1", status: status, amount: amount, currency: "EUR"))
    }
    private static let silence = ProviderResult.unknown(reason: "silence")

    @Test func paymentIsCreatedThenConfirmedThenPolled() {
        var drive = Drive()
        #expect(
            drive.summaries([
                Self.shown(.requiresConfirmation), Self.shown(.processing),
                Self.shown(.processing),
            ]) == ["create", "confirm", "fetch", "fetch"])
    }

    @Test func onlyTheFirstCallForAPaymentInTimeMayAlsoConfirmIt() throws {
        var drive = Drive(isNew: true)
        var permissions: [Bool] = []
        for answer in [.notTaken(reason: "busy"), Self.silence, .absent, Self.silence] {
            let call = try drive.nextCall()
            if call.summary == "create" { permissions.append(call.confirmsAtOnce) }
            _ = drive.driver.resolve(call.id, answer, in: drive.inventory, at: drive.now)
        }
        #expect(permissions == [true, true, false])
        for var other in [Drive(), Drive(cancelling: true, isNew: true)] {
            let call = try other.nextCall()
            #expect(!call.confirmsAtOnce)
        }
    }

    @Test func theCallsCarryTheProvidersReference() throws {
        var drive = Drive()
        let create = try drive.requireCall()
        _ = drive.driver.resolve(
            create.id, Self.shown(.requiresConfirmation), in: drive.inventory, at: drive.now)
        guard case .confirm(let payment)? = drive.call()?.request else {
            Issue.record("no confirmation")
            return
        }
        #expect(payment.reference == "p1")
        #expect(payment.id == drive.id)
        #expect(payment.amount == 5_000)
    }

    @Test func aLostAnswerIsFetchedAndAnAbsentPaymentCreatedAgain() {
        var drive = Drive()
        #expect(
            drive.summaries([
                Self.silence, .absent, Self.shown(.requiresConfirmation), Self.silence,
            ])
                == ["create", "fetch", "create", "confirm", "fetch"])
    }

    @Test func afterItsDeadlineAPaymentIsCancelledNeverConfirmed() {
        var drive = Drive(cancelling: true)
        #expect(drive.inventory.payment(drive.id)?.status == .cancelling)
        #expect(
            drive.summaries([
                Self.silence, .absent, Self.shown(.requiresConfirmation),
                Self.shown(.processing), Self.shown(.processing), Self.silence, .absent,
                Self.shown(.requiresConfirmation),
            ]) == [
                "create", "fetch", "create", "cancel", "fetch", "cancel", "fetch", "cancel",
                "fetch",
            ])
    }

    /// The provider is rate limiting, so fetching the result would only add another call.
    @Test func rejectedProviderCallIsRepeated() {
        var drive = Drive()
        let busy = ProviderResult.notTaken(reason: "too many")
        #expect(
            drive.summaries([busy, Self.shown(.requiresConfirmation), busy, busy])
                == ["create", "create", "confirm", "confirm", "confirm"])
    }

    /// The payment program was down throughout, so no money was requested and the buyer keeps the
    /// hold. After a call that may have arrived, or under another leader, only the provider can
    /// tell.
    @Test func paymentThatWasNeverSentIsDeclinedAtItsDeadline() throws {
        let away = ProviderResult.notTaken(reason: "not sent")
        for (isNew, isLate, answers, isDeclined) in [
            (true, true, [away], true), (true, false, [away, away], false),
            (false, true, [away, away], false), (true, true, [Self.silence, away], false),
        ] {
            var drive = Drive(cancelling: isLate)
            drive.driver = PaymentDriver()
            drive.driver.drive(.payment(drive.id), isNew: isNew, at: drive.now)
            var causes: [DeclineCause] = []
            for answer in answers {
                let call = try drive.nextCall()
                let verdict = drive.driver.resolve(
                    call.id, answer, in: drive.inventory, at: drive.now)
                if case .observed(let summary) = verdict { causes.append(summary.cause) }
            }
            #expect(causes == (isDeclined ? [.tryAgain] : []))
        }
    }

    /// The provider has taken the money, but its search lags. A second payment would charge again.
    @Test func knownPaymentIsNotRecreatedWhenTheSearchMissesIt() {
        var drive = Drive()
        #expect(
            drive.summaries([
                Self.shown(.requiresConfirmation), Self.silence, .absent, .absent, Self.silence,
            ]) == ["create", "confirm", "fetch", "confirm", "create", "fetch"])
    }

    /// The provider's search lags. A missing result must not lead to a confirmation.
    @Test func aPaymentForAnotherAmountIsNotConfirmedWhenItIsNotFound() {
        var drive = Drive()
        let other = Self.shown(.requiresConfirmation, amount: 70)
        #expect(
            drive.summaries([other, .absent, .absent, other]) == [
                "create", "fetch", "fetch", "fetch", "fetch",
            ])
    }

    /// The deadline passes between the plan and the call.
    @Test func providerCallIsChosenByThePaymentsLatestState() throws {
        var drive = Drive()
        let create = try drive.requireCall()
        _ = drive.driver.resolve(
            create.id, Self.shown(.requiresConfirmation), in: drive.inventory, at: drive.now)
        let confirm = drive.driver.dueCalls(at: drive.now)
        drive.inventory = Drive(cancelling: true).inventory
        #expect(confirm.count == 1)
        #expect(
            confirm.first.flatMap {
                drive.driver.request(of: $0, in: drive.inventory)?.summary
            } == "cancel")
    }

    @Test func finalStatusIsReportedOnceAndEndsTheCalls() throws {
        for (status, isFinal) in [
            (ProviderPayment.Status.succeeded, true), (.declined, true), (.cancelled, true),
            (.processing, false), (.requiresConfirmation, false),
        ] {
            var drive = Drive()
            let create = try drive.requireCall()
            let verdict = drive.driver.resolve(
                create.id, Self.shown(status), in: drive.inventory, at: drive.now)
            if case .observed(let observation) = verdict {
                #expect(isFinal)
                #expect(observation.payment == drive.id)
                #expect(drive.call(after: .seconds(60)) == nil)
                drive.driver.settled(.payment(drive.id))
                #expect(drive.driver.count == 0)
            } else {
                #expect(!isFinal)
            }
        }
    }

    /// A webhook ends the payment while a call to the provider is in flight.
    @Test func successReportedAfterThePaymentEndedStillCounts() throws {
        for (status, counts) in [
            (ProviderPayment.Status.succeeded, true), (.declined, false), (.cancelled, false),
        ] {
            var drive = Drive()
            let call = try drive.nextCall()
            drive.driver.settled(.payment(drive.id))
            let verdict = drive.driver.resolve(
                call.id, Self.shown(status), in: drive.inventory, at: drive.now)
            if case .observed(let observation) = verdict {
                #expect(counts && observation.status == .succeeded)
            } else {
                #expect(!counts)
            }
        }
    }

    /// Only the two answers together show that the payment will never exist.
    @Test func aPaymentThatIsRefusedAndAbsentIsDeclined() throws {
        var drive = Drive()
        let refused = ProviderResult.refused(reason: "no such token")
        #expect(
            drive.summaries([refused, Self.shown(.requiresConfirmation), Self.silence, .absent])
                == ["create", "fetch", "confirm", "fetch", "confirm"])
        drive = Drive()
        let create = try drive.nextCall()
        _ = drive.driver.resolve(create.id, refused, in: drive.inventory, at: drive.now)
        let fetch = try drive.nextCall()
        let verdict = drive.driver.resolve(
            fetch.id, .absent, in: drive.inventory, at: drive.now)
        guard case .observed(let observation) = verdict else {
            Issue.record("\(verdict)")
            return
        }
        #expect(observation.status == .declined)
    }

    /// One garbled answer must not decide the amount of a refund.
    @Test func differentAmountIsAcceptedOnlyIfReportedTwice() throws {
        func paid(_ amount: Int64) -> ProviderResult { Self.shown(.succeeded, amount: amount) }
        for (answers, isBelieved) in [
            ([paid(50), paid(50)], true), ([paid(50), paid(5_000)], true),
            ([paid(50), paid(60)], false), ([paid(50), Self.silence], false),
        ] {
            var drive = Drive()
            var observed: [ObservePayment] = []
            for answer in answers {
                let call = try drive.nextCall()
                let verdict = drive.driver.resolve(
                    call.id, answer, in: drive.inventory, at: drive.now)
                if case .observed(let observation) = verdict { observed.append(observation) }
            }
            #expect(observed.count == (isBelieved ? 1 : 0))
            #expect(observed.first?.amount == (isBelieved ? answers[1].amount : nil))
        }
    }

    @Test func paymentHasOneCallInFlightAtATime() {
        var drive = Drive()
        #expect(drive.call() != nil)
        drive.driver.drive(.payment(drive.id), at: drive.now)
        #expect(drive.call(after: .seconds(60)) == nil)
    }

    @Test func withdrawnProviderCallIsRetried() throws {
        var drive = Drive()
        let create = try #require(drive.driver.dueCalls(at: drive.now).first)
        drive.driver.withdraw(create, at: drive.now)
        #expect(drive.call(after: Milliseconds(249)) == nil)
        #expect(drive.call(after: Milliseconds(1))?.summary == "create")
    }

    @Test func answersToAnEarlierLeadershipAreIgnored() throws {
        var drive = Drive()
        let create = try drive.requireCall()
        drive.driver.reset()
        drive.driver.drive(.payment(drive.id), at: drive.now)
        let verdict = drive.driver.resolve(
            create.id, Self.shown(.succeeded), in: drive.inventory, at: drive.now)
        guard case .goesOn = verdict else {
            Issue.record("\(verdict)")
            return
        }
        let next = drive.call()
        #expect(next?.summary == "create")
        #expect(next?.id != create.id)
    }

    /// A mistake in the shell must not leave a payment without a call forever.
    @Test func answerOfTheWrongKindCountsAsNoAnswer() {
        var drive = Drive()
        #expect(
            drive.summaries([.refunded(reference: "r"), .refunded(reference: "r")])
                == ["create", "fetch", "fetch"])
    }

    @Test func unreachableProviderIsReportedOnceAndRetriedWithBackoff() {
        var drive = Drive()
        var reportCount = 0
        var calls = 0
        for _ in 0..<6_000 {
            // Safe to skip: `calls` is checked below.
            guard let call = drive.call(after: Milliseconds(10)) else { continue }
            calls += 1
            if case .unreachable = drive.driver.resolve(
                call.id, Self.silence, in: drive.inventory, at: drive.now)
            {
                reportCount += 1
            }
        }
        #expect(reportCount == 1)
        #expect(28...34 ~= calls)
    }
}

extension ProviderResult {
    fileprivate var amount: Int64? {
        if case .payment(let payment) = self { payment.amount } else { nil }
    }
}
