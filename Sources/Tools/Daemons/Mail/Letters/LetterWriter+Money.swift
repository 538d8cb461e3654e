import CommandSupport
import Inventory
import Primitives

// The letters about refunds. Only the refund's *payee*, the person whom it is owed to, hears of it.
// If the letter about the refund's cause goes to the payee, it covers the refund too. Otherwise the
// refund gets a letter of its own.
//
// For example, Ann cancels a seat for 45 EUR. Her letter about the cancellation mentions the
// refund, so the job for the refund sends nothing. If Ann gives the order to Bob before that letter
// is sent, the letter goes to Bob, and Ann gets a separate letter about her 45 EUR.
extension LetterWriter {
    /// A letter about money has no tickets this long after the show.
    private static let ticketsAgeMax = Milliseconds.seconds(86_400)

    func refund(_ subject: Booking) throws(TooEarly) -> Letter? {
        let order = facts.order(withRefundsOf: job, likely: subject)
        var refunds = order.refunds.filter(job.concerns)
        // An order doesn't always show that a payout has failed, but the job does.
        if job.kind == .settlement, !job.isAboutArrival, refunds.first?.wait == .review {
            refunds[0].hasFailedPayout = true
        }
        let payee = refunds.first.map { facts.payee(of: $0, in: order) } ?? facts.holder(of: order)
        guard var letter = Letter(\.refund, to: payee.holder, about: order.show) else { return nil }
        if job.kind == .debt,
            refunds.allSatisfy({ isCoveredByCauseLetter($0, of: order, to: payee) })
        {
            // The letter about the cause mentions the refund, so this job sends nothing. But wait
            // until that letter is sent, because the order may change hands before then.
            guard facts.unsent.contains(where: \.isAboutLostSeats) else { return nil }
            throw TooEarly(awaited: "the letter about its cause")
        }
        if hasUnreportedChanges(refunds) {
            try add(refunds, of: order, to: &letter)
        } else if refunds.isEmpty, !facts.isComplete {
            // The refund is for an order that can't be found, so only the job knows about it.
            letter.add(letter.wording.money.due, job.amountDue, order.show)
        }
        return letter.paragraphs.isEmpty ? nil : finish(letter, to: payee)
    }

    /// The letter to the person whose card gets a refund for somebody else's tickets. Money goes
    /// back to the card that paid, even if somebody else has the tickets now. Money that staff pay
    /// out is promised only to its payee.
    func refund(toPayer paid: Booking) -> Letter? {
        let order = facts.order(withRefundsOf: job, likely: facts[job.otherOrder] ?? paid)
        guard let refund = order.refunds.first(where: job.concerns) else { return nil }
        let (payer, payee) = (facts.holder(of: paid), facts.payee(of: refund, in: order).holder)
        let isPayerThePayee = payer.holder.isSame(as: payee)
        let isToCard = !paid.isPaidToSeller
        // A payee with the same user and no name may be the payer, with a corrected address.
        let mayBePayer = payee.user == payer.holder.user && payee.name == nil
        // The refund couldn't go back to the payer's card, so staff pay it to the payee.
        let isBounced = refund.isByHand && !isPayerThePayee
        // A payer who is also the payee needs this letter only if the payee has no address.
        let needsLetter =
            isPayerThePayee ? payee.address == nil : isToCard && !mayBePayer && !facts.isHandedOver
        guard needsLetter,
            !payee.has(payer.holder.address), !(isBounced && job.isAboutArrival),
            hasUnreportedChanges([refund]),
            var letter = Letter(\.refund, to: payer.holder, about: payer.order.show)
        else { return nil }
        letter.paragraphs = [letter.wording.money.toPayer(order.show.title)]
        if isBounced {
            letter.add(letter.wording.money.bounced, refund.amount, order.show)
        } else {
            letter.add([refund], of: order)
        }
        letter.statements = [statement(about: refund)]
        return finish(letter, to: payer)
    }

    /// Adds what an exchange has cost or given back.
    func addDifference(of order: Booking, to letter: inout Letter) throws(TooEarly) {
        guard let former = facts[order.formerID], !order.isReissue else { return }
        let time = facts.timeOfExchange(order, from: former)
        if former.holder.has(letter.recipient) || former.holder.isSame(as: order.holder) {
            if time == nil { throw TooEarly(awaited: "the last step of an exchange") }
            letter.add(letter.wording.money.surcharge, order.document.paymentAmount, order.show)
        }
        let refunds = former.refunds(forSeatsAt: time)
        if !refunds.isEmpty { try add(refunds, of: former, to: &letter) }
    }

    /// Adds those of the refunds that belong to the letter's recipient.
    func add(_ refunds: [Refund], of order: Booking, to letter: inout Letter) throws(TooEarly) {
        let recipient = letter.recipient
        func own(_ refunds: [Refund], of order: Booking) -> [Refund] {
            refunds.filter { facts.payee(of: $0, in: order).holder.has(recipient) }
        }
        let refunds = own(refunds, of: order)
        if refunds.contains(where: \.isBeingPassedOn) {
            throw TooEarly(awaited: "the event that has the money")
        }
        letter.add(refunds, of: order)
        letter.statements += refunds.map(statement)
        // The total includes the orders that this one has reissued, because their refunds stay with
        // them.
        let issues = sequence(first: order) { $0.isReissue ? facts[$0.formerID] : nil }
        let owed = issues.flatMap { own($0.refunds, of: $0) }.filter { !$0.isSurplus }.owed
        if owed > refunds.owed { letter.add(letter.wording.money.owedInAll, owed, order.show) }
    }

    /// Whether a refund's state differs from what the last letter said. A job about the money's
    /// arrival ignores refunds that were paid at once, or that are still waiting.
    func hasUnreportedChanges(_ refunds: [Refund]) -> Bool {
        refunds.contains { refund in
            !(job.isAboutArrival && (refund.wasPrompt || refund.wait != nil))
                && sentMail.hasChanged(statement(about: refund), in: job)
        }
    }

    private func statement(about refund: Refund) -> SentMailCache.Statement {
        SentMailCache.Statement(
            topic: job.kind == .payer ? "payer of \(refund.id)" : refund.id,
            state: "\(refund.returned) \(refund.wait?.rawValue ?? "") \(refund.hasFailedPayout)")
    }

    /// Whether the letter about the refund's cause reaches its payee.
    private func isCoveredByCauseLetter(_ refund: Refund, of order: Booking, to payee: Facts.Payee)
        -> Bool
    {
        let readers = [order, facts.successor(of: order, at: refund.at)]
        return !refund.isRenewed
            && (refund.reason == .goodwill
                || readers.contains { payee.holder.has($0?.holder.address) })
    }

    private func finish(_ letter: Letter, to payee: Facts.Payee) -> Letter {
        var letter = letter
        let order = payee.order
        let isOver = (order.show.end ?? order.show.start) + Self.ticketsAgeMax < job.at
        let hasTickets = order.isValid && !isOver && !payee.isFormer
        if hasTickets { letter.paragraphs.append(letter.wording.validBelow) }
        letter.add(order, of: payee.holder, link: hasTickets ? link(to: order) : nil)
        return letter
    }
}

extension [Refund] {
    fileprivate var owed: Int64 { reduce(0) { $0 + $1.owed } }
}
