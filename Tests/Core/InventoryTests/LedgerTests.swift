import Inventory
import Primitives
import Testing

/// A card payment for seats 0 and 1, which cost 500 each.
private struct Books {
    var world: World
    let event: EventID
    let payment: PaymentDetails

    init(level: FeatureLevel = .current) throws {
        (world, event) = World.withEvent()
        world.level = level
        payment = try world.begun(try world.held(event, [0, 1]).id)
        _ = world.observe(payment, .succeeded)
    }

    var entries: [LedgerEntry] {
        var page = LedgerPage(from: LedgerPosition(at: .zero), limit: .max)
        while !page.isComplete { world.inventory.fill(&page) }
        return page.entries
    }

    var totals: InventoryTotals { world.inventory.totals(at: world.now) }
    var story: [String] { entries.dropFirst().map { "\($0.kind) \($0.amount)" } }
    var owed: [String] {
        world.inventory.order(payment.order)?.openRefunds.map { "\($0.wait) \($0.amount)" } ?? []
    }

    mutating func cancel() { _ = world.cancel(payment.order) }

    mutating func report(
        _ result: ObserveRefund.Status, _ reference: String = "r", wait: RefundWait? = nil
    ) {
        let id = world.inventory.refunds(ofPayment: payment.id)[0].id
        apply(
            .observeRefund(
                ObserveRefund(refund: id, reference: reference, status: result, wait: wait)))
    }

    mutating func dispute(_ status: Dispute.Status, _ amount: Int64 = 1_000, id: String = "dp") {
        let dispute = Dispute(reference: id, status: status, amount: amount)
        apply(.observeDispute(ObserveDispute(payment: payment.id, dispute: dispute)))
    }

    /// Each message arrives twice, and a restart follows.
    private mutating func apply(_ command: ShardCommand) {
        let before = entries
        world.now = world.now + .seconds(1)
        for _ in 1...2 { _ = world.apply(.shard(event.shard, command)) }
        let after = entries
        #expect(!world.level.keepsLedger || after.starts(with: before))
        #expect(throws: Never.self) { world.inventory = try world.restored() }
        #expect(entries == after)
    }
}

@Test(arguments: [FeatureLevel.v10, .current])
func bouncedRefundKeepsEachOfItsSteps(firstLevel: FeatureLevel) throws {
    var books = try Books(level: firstLevel)
    books.cancel()
    books.report(.succeeded)
    books.world.level = .current
    books.report(.failed)
    #expect(books.owed == ["payout 1000"])
    books.report(.paidOut)
    #expect(books.story == ["refund -1000", "refundReturned 1000", "payout -1000"])
}

@Test(arguments: [FeatureLevel.v10, .current])
func lostDisputeCountsOnceIfItsRefundIsConfirmedByHand(level: FeatureLevel) throws {
    var books = try Books(level: level)
    books.dispute(.lost)
    books.cancel()
    #expect(books.owed.isEmpty)
    var walk = ShardWalk()
    let reports = books.world.inventory.nextChargedBackRefunds(&walk)
    #expect(reports.map(\.reference) == (level == .v10 ? ["dp"] : []) && walk.isOver)
    books.report(.paidOut, "dp")
    #expect(books.story == ["disputeLost -1000"])
}

@Test func refundThatFailsForADisputeWaitsEvenBeforeTheDisputeIsKnown() throws {
    var books = try Books()
    books.cancel()
    books.report(.failed, wait: .dispute)
    #expect(books.owed == ["dispute 1000"] && books.totals.ownersOfBouncedRefunds.isEmpty)
    #expect(books.totals.ownersOfUnexplainedRefunds.count == 1)
    books.dispute(.open)
    #expect(books.totals.ownersOfUnexplainedRefunds.isEmpty)
    books.dispute(.won)
    #expect(books.owed == ["payout 1000"])
}

@Test func onlyTheRestOfAPartlyLostDisputeIsPaidOut() throws {
    var books = try Books()
    books.dispute(.lost, 300)
    books.cancel()
    books.report(.paidOut, "dp")
    #expect(books.owed == ["payout 700"])
    books.report(.paidOut)
    #expect(books.story == ["disputeLost -300", "payout -700"])
}

@Test func payoutReportedAfterASecondDisputeIsWhatWasOwedBeforeIt() throws {
    var books = try Books()
    books.dispute(.lost, 300)
    books.cancel()
    books.dispute(.lost, 700, id: "second")
    books.report(.paidOut)
    #expect(books.story == ["disputeLost -300", "disputeLost -700", "payout -700"])
}

@Test func providersLateReportsAfterAPayoutReachTheLedgerButOweNothing() throws {
    var books = try Books()
    books.cancel()
    for result in [.paidOut, .succeeded, .failed] as [ObserveRefund.Status] { books.report(result) }
    #expect(books.story == ["payout -1000", "refund -1000", "refundReturned 1000"])
    #expect(books.owed.isEmpty)
}

@Test func movementsOfOneMillisecondStayInTheOrderOfTheLog() throws {
    var books = try Books()
    let payments = try (2...4 as ClosedRange<UInt32>).map { seat in
        let hold = try books.world.held(books.event, [seat], user: "u\(seat)")
        return try books.world.begun(hold.id)
    }
    books.world.now = books.world.now + .seconds(1)
    for payment in payments.reversed() { _ = books.world.observe(payment, .succeeded) }
    #expect(books.entries.dropFirst().map(\.payment) == payments.reversed().map(\.id))
}

/// Level 13 moves the chargeback, and its entries must replay in the same way.
@Test(arguments: [FeatureLevel.v13, .v14])
func chargebackInTheEntryOfADeclineKeepsItsTimeAfterALateSuccess(level: FeatureLevel) throws {
    var books = try Books(level: level)
    let id = try books.world.begun(try books.world.held(books.event, [2]).id, key: "late").id
    let reports = [ObservePayment.Status.declined, .succeeded].map { status in
        ShardCommand.observePayment(
            ObservePayment(
                payment: id, status: status, amount: 500, currency: books.payment.currency,
                reference: "pi_2", refund: id.refund))
    }
    let dispute = Dispute(reference: "dp", status: .lost, amount: 500)
    let chargeback = ShardCommand.observeDispute(ObserveDispute(payment: id, dispute: dispute))
    var ledgers: [[LedgerEntry]] = []
    for commands in [[reports[0], chargeback], [reports[1]]] {
        books.world.now = books.world.now + .seconds(1)
        books.world.index = books.world.index.next
        books.world.inventory.beginEntry(books.world.index, stamp: books.world.now, level: level)
        for command in commands { _ = books.world.inventory.apply(.shard(id.shard, command)) }
        books.world.inventory.endEntry()
        ledgers.append(books.entries)
    }
    #expect(ledgers[0].map(\.amount) == [1_000, -500])
    #expect(ledgers[1].starts(with: ledgers[0]) == (level == .v14))
}

@Test func refundThatWasRefusedForADisputeIsLeftToTheProviderOnceTheShopWins() throws {
    var books = try Books()
    books.dispute(.open)
    books.cancel()
    books.report(.delayed, wait: .dispute)
    books.dispute(.won)
    #expect(books.owed == ["provider 1000"])
}

@Test func payoutThatIsReportedAfterALostDisputeStillCounts() throws {
    var books = try Books()
    books.cancel()
    books.report(.succeeded)
    books.report(.failed)
    books.dispute(.lost)
    books.report(.paidOut)
    #expect(books.story.suffix(2) == ["disputeLost -1000", "payout -1000"])
}

@Test(arguments: [FeatureLevel.v10, .current])
func ordersThatShareAPaymentEachOweOnlyTheirOwnRefund(level: FeatureLevel) throws {
    var books = try Books(level: level)
    let exchange = SeatExchange(order: books.payment.order, seats: [SeatIndex(0)])
    let user = try #require(books.world.inventory.order(exchange.order)?.user)
    let command = HoldSeats(
        event: books.event, hold: HoldID(beside: books.event, bits: books.world.bits()), user: user,
        key: "x", seats: [SeatIndex(2)], ttlSeconds: nil, options: HoldOptions(exchange: exchange))
    _ = books.world.apply(.shard(books.event.shard, .hold(command)))
    let part = try #require(books.world.begin(command.hold, key: "k").order)
    books.world.now = books.world.now + .seconds(1)
    _ = books.world.cancel(part.id)
    #expect(books.world.inventory.order(part.id)?.refundOwed == 500)
    books.report(.succeeded)
    books.cancel()
    #expect(books.world.inventory.order(part.id)?.refundOwed == 0 && books.owed.count == 1)
}

@Test func providerIsNoLongerAskedForARefundOnceADisputeHasTakenAPart() throws {
    var books = try Books()
    books.cancel()
    books.dispute(.lost, 300)
    #expect(books.owed == ["review 700"])
    #expect(books.world.inventory.dueRefunds().map(\.isByHand) == [true])
}

@Test(arguments: [FeatureLevel.v10, .current])
func refundThatALostDisputeCoveredIsOwedAgainOnceItIsWon(firstLevel: FeatureLevel) throws {
    var books = try Books(level: firstLevel)
    books.dispute(.lost)
    books.cancel()
    books.world.level = .current
    for status in [.won, .lost] as [Dispute.Status] { books.dispute(status) }
    #expect(books.story == ["disputeLost -1000", "disputeWon 1000"])
    #expect(books.owed == ["provider 1000"])
    let order = try #require(books.world.inventory.order(books.payment.order))
    #expect(order.refunded == 1_000 && !order.hasLostDispute)
    #expect(
        order.openRefunds[0].id != books.world.inventory.refunds(ofPayment: books.payment.id)[0].id)
}

@Test(arguments: [false, true])
func wonDisputeRenewsOnlyThePartThatItHadCovered(isRestPaid: Bool) throws {
    var books = try Books()
    books.dispute(.lost, 300)
    books.cancel()
    if isRestPaid { books.report(.paidOut) }
    books.dispute(.won, 300)
    #expect(books.owed == (isRestPaid ? [] : ["payout 700"]) + ["provider 300"])
}

@Test(arguments: [false, true])
func refundThatWasPaidOutBesideALostDisputeIsNotOwedAgain(isReportedLast: Bool) throws {
    var books = try Books()
    books.cancel()
    books.report(.failed)
    books.dispute(.lost)
    if isReportedLast { books.dispute(.won) }
    books.report(.paidOut)
    books.dispute(.won)
    #expect(books.owed.isEmpty && books.entries.reduce(0) { $0 + $1.amount } == 0)
}

@Test(arguments: [FeatureLevel.v12, .current])
func latePayoutSettlesItsRenewalBesideAnotherRefund(level: FeatureLevel) throws {
    var books = try Books(level: level)
    let rebate = OrderCorrection(order: books.payment.order, key: "k", .refund(300))
    _ = books.world.apply(.shard(books.event.shard, .correctOrder(rebate)))
    books.cancel()
    books.dispute(.lost, 900)
    books.dispute(.won, 900)
    books.report(.paidOut)
    let order = try #require(books.world.inventory.order(books.payment.order))
    #expect(order.refundOwed == (level == .current ? 700 : 800))
}

@Test func otherLostDisputeStillCoversItsPart() throws {
    var books = try Books()
    books.dispute(.lost, 300)
    books.dispute(.lost, 700, id: "second")
    books.cancel()
    books.dispute(.won, 300)
    #expect(books.owed == ["provider 300"])
    books.dispute(.won, 700, id: "second")
    #expect(books.owed == ["provider 300", "provider 700"])
}

@Test func lostDisputeStaysLostAtTheReleasedLevel() throws {
    var books = try Books(level: .v11)
    books.dispute(.lost)
    books.dispute(.won)
    #expect(books.story == ["disputeLost -1000"])
}
