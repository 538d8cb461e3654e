import CommandSupport
import Inventory
import Primitives

/// Writes the mail for one job, which says only what has happened to which order. It decides who
/// gets the letter and what it says, without any I/O. Tickets and money are described as they are
/// now, so a late letter is still true.
///
/// For example, a job says that Ann's order was confirmed. If she has cancelled one of her two
/// seats before the job runs, the letter has only the remaining ticket. If she has cancelled both,
/// the job sends nothing.
struct LetterWriter {
    /// The letter can only be written later.
    struct TooEarly: Error {
        let awaited: String
        /// Nil if nobody knows how long it takes.
        var pause: Milliseconds?
    }

    let job: MailJob
    let facts: Facts
    let sentMail: SentMailCache
    let shopURL: String
    let now: WallTime

    /// Nil if there is no address, or nothing to say any more.
    func letter() throws(TooEarly) -> Letter? {
        // If the subject isn't an order, it may be a wish (a place on the waiting list) with an
        // offer.
        guard let order = facts[job.subject] else { return offer() }
        let isPurchase = job.kind == .tickets && order.document.exchange == nil
        return switch job.kind {
        case .offer: nil
        case .tickets: try isPurchase ? unlessAlreadySent(tickets(order)) : exchange(order)
        case .copy: tickets(order)
        case .newTickets: try change(order)
        case .cancellation: try cancellation(order)
        case .replacement: try replacement(order)
        case .newDate, .newDetails: try showChange(order)
        case .payLater: try unlessAlreadySent(payLaterLetter(order))
        case .release, .lostPayLater: unlessAlreadySent(release(order))
        case .refund, .debt, .settlement: try refund(order)
        case .payer: refund(toPayer: order)
        }
    }

    private func offer() -> Letter? {
        guard let (wish, show) = facts.wish, wish.state == .offered,
            let wishID = job.subject, let end = facts.offerEnd,
            var letter = Letter(\.page.offered, to: wish.holder, about: show)
        else { return nil }
        let words = letter.wording
        letter.paragraphs = [words.payBy(words.notation.deadline(end)), words.ask]
        let seats = wish.seatIDs.map { words.name(ofSeat: $0, at: show) }
        letter.sections = [letter.section(about: show, seats)]
        letter.sections[0].link = (words.pay, "\(shopURL)/#event/\(show.id)/wish/\(wishID)")
        return letter
    }

    private func tickets(_ order: Booking) -> Letter? {
        guard order.isValid, var letter = Letter(\.tickets, to: order) else { return nil }
        addWithCalendar(order, to: &letter)
        // If an address is corrected while the tickets wait, two jobs lead to the same letter.
        if job.kind != .copy {
            letter.statements = [.init(topic: order.id, state: letter.recipient.text + letter.text)]
        }
        return letter
    }

    /// The letter to the holder of an exchange's new order. If both orders have the same address,
    /// this is the only letter about the exchange.
    private func exchange(_ order: Booking) throws(TooEarly) -> Letter? {
        guard var letter = Letter(order.isValid ? \.newTickets : \.changed, to: order) else {
            return nil
        }
        guard let former = facts[order.formerID], former.holder.has(letter.recipient) else {
            // The old order has another address, so this letter describes only the new order.
            if order.isValid { letter.paragraphs = [letter.wording.issued] }
            if order.isValid, facts[order.formerID]?.holder.isSame(as: order.holder) != false {
                letter.paragraphs[0] += " \(letter.wording.replaceEarlier)"
            }
            try addDifference(of: order, to: &letter)
            addWithCalendar(order, to: &letter)
            return letter.paragraphs.isEmpty ? nil : letter
        }
        letter.add(letter.wording.replaced, seats: order.exchangedSeats, of: former.show)
        if former.show.id != order.show.id {
            let start = facts.knownStarts[former.id]?.local ?? former.show.localStart
            let date = letter.wording.notation.text(of: start)
            letter.paragraphs[0] += "\n\(former.show.title), \(date)"
        } else {
            // Mention changes to the show here. Their own job names only the former order, which
            // may have no tickets left.
            letter.paragraphs += changes(since: former, in: letter.wording).paragraphs
        }
        try addDifference(of: order, to: &letter)
        addWithCalendar(order, to: &letter)
        if former.isValid {
            letter.paragraphs.append(letter.wording.validBelow)
            letter.add(former, link: link(to: former))
        } else if former.show.id != order.show.id {
            cancelCalendarEntry(former, in: &letter)
        }
        return letter
    }

    /// The letter to the holder of an exchange's old order.
    private func replacement(_ order: Booking) throws(TooEarly) -> Letter? {
        let next = facts[job.otherOrder ?? order.nextID]
        if let next, next.holder.has(order.holder.address) {
            // The letter with the new tickets covers this address. Wait until it is sent, because
            // its address may still change.
            guard facts.unsent.contains(where: { $0.kind == .tickets && $0.subject == next.id })
            else { return nil }
            throw TooEarly(awaited: "the new tickets")
        }
        if hasNewReader(order) { return unlessAlreadySent(tickets(order)) }
        // The seats count as passed on, unless the same person has them without any address.
        let isPassedOn =
            next.map { $0.holder.address != nil || !order.holder.isSame(as: $0.holder) } ?? false
        guard var letter = Letter(isPassedOn ? \.passedOn : \.changed, to: order) else {
            return nil
        }
        let sentence = isPassedOn ? letter.wording.givenAway : letter.wording.replaced
        letter.add(sentence, seats: next?.exchangedSeats ?? [], of: order.show)
        return try finish(letter, about: order)
    }

    /// The letter about an order that has lost some seats, or has a new address.
    private func change(_ order: Booking) throws(TooEarly) -> Letter? {
        let removal = order.removals.first { $0.at == job.at }
        let refunds = order.refunds(forSeatsAt: job.at)
        // If no seats were lost, or the reader never had them, send only the tickets.
        guard removal != nil || !refunds.isEmpty, !hasNewReader(order) else {
            return unlessAlreadySent(tickets(order))
        }
        // Version 0.2.0 also saved this job, with an amount, beside the job of an exchange, and an
        // outbox may still have it. Skip it if its refunds were already announced.
        guard job.amountDue == 0 || refunds.isEmpty || hasUnreportedChanges(refunds),
            var letter = Letter(\.changed, to: order)
        else { return nil }
        if let removal { letter.add(letter.wording.notValid, seats: removal.seats, of: order.show) }
        return try finish(letter, about: order)
    }

    private func cancellation(_ order: Booking) throws(TooEarly) -> Letter? {
        // A cancelled show refunds its orders, so an order without a refund has ended before it.
        let isRefunded =
            !order.hasNoRefund(forSeatsAt: job.at)
            || order.document.refunded >= order.document.amount
        let isDueToCancelledShow = order.show.isCancelled && isRefunded
        guard
            var letter = Letter(
                isDueToCancelledShow ? \.showCancelled : \.orderCancelled, to: order)
        else {
            return nil
        }
        letter.add(letter.wording.notValid, seats: order.lastSeats, of: order.show)
        return try finish(letter, about: order)
    }

    // MARK: parts

    /// Returns nil if an earlier letter has already made this letter's first statement.
    func unlessAlreadySent(_ letter: Letter?) -> Letter? {
        guard let statement = letter?.statements.first else { return nil }
        return sentMail.hasChanged(statement, in: job) ? letter : nil
    }

    /// Whether the order now has an address that never had the cancelled seats, and that gets no
    /// money for them. Such a reader gets only the tickets, and no news of the cancellation.
    private func hasNewReader(_ order: Booking) -> Bool {
        guard order.isValid else { return false }
        let refunds = order.refunds(forSeatsAt: job.at)
        if !refunds.isEmpty {
            return refunds.allSatisfy { $0.formerHolder?.has(order.holder.address) == false }
        }
        // The address counts as new if it has had no letter, or only these same tickets.
        guard facts.knownStarts[order.id] == nil || unlessAlreadySent(tickets(order)) == nil else {
            return false
        }
        // A later job for new tickets, at a time when no seats were lost, means a new address.
        return facts.unsent.contains { later in
            later.kind == .newTickets && later.subject == order.id && later.at > job.at
                && !order.removals.contains { $0.at == later.at }
        }
    }

    func link(to order: Booking) -> String { "\(shopURL)/#order/\(order.id)" }

    /// Ends a letter about lost seats with their money and the remaining tickets.
    private func finish(_ letter: Letter, about order: Booking) throws(TooEarly) -> Letter {
        var letter = letter
        if job.kind != .replacement, order.hasNoRefund(forSeatsAt: job.at) {
            letter.paragraphs.append(letter.wording.money.nothing)
        }
        try add(order.refunds(forSeatsAt: job.at), of: order, to: &letter)
        addWithCalendar(order, to: &letter)
        if order.isValid {
            letter.paragraphs.append(letter.wording.validBelow)
        } else {
            cancelCalendarEntry(order, in: &letter)
        }
        return letter
    }

    func addWithCalendar(_ order: Booking, to letter: inout Letter) {
        letter.add(order, link: link(to: order))
        guard order.isValid else { return }
        letter.calendar.append(CalendarEntry(show: order.show, isCancelled: false))
    }

    /// Cancels the show's calendar entry, unless the address has other tickets for the show. An
    /// address has one entry for a show, however many orders it has.
    private func cancelCalendarEntry(_ order: Booking, in letter: inout Letter) {
        if facts.withOtherTickets.contains(order.id) {
            letter.paragraphs.append(letter.wording.othersStay)
        } else {
            letter.calendar.append(CalendarEntry(show: order.show, isCancelled: true))
        }
    }
}
