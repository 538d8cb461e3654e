import CommandSupport
import Inventory

// The letters about pay-later orders, whose seats are reserved until the guest pays at a till.
// These letters have no link to the order. A link would show the ticket codes once the order is
// paid, and by then the order may have another address.
extension LetterWriter {
    /// The letter about a new or changed reservation. A subscription gets one letter for all its
    /// dates, because it is paid at once.
    func payLaterLetter(_ order: Booking) throws(TooEarly) -> Letter? {
        // An order gets a payment at the moment when it is reserved.
        let isNew = job.at == order.document.payments.last?.createdAt
        // If the address was corrected, this is the first letter that it gets, so the heading
        // doesn't speak of a change.
        let isFirst = isNew || facts.knownStarts[order.id] == nil
        guard order.isReserved, var letter = Letter(isFirst ? \.reserved : \.changed, to: order)
        else { return nil }
        if isNew, facts.awaitsDates { throw TooEarly(awaited: "the other dates") }
        add([order] + facts.otherDates, to: &letter)
        return letter
    }

    /// The letter about a reservation that has ended without a payment.
    func release(_ order: Booking) -> Letter? {
        let isShowCancelled = order.show.isCancelled
        // Send nothing if the order was paid after all, or has been reserved again.
        guard order.document.confirmedAt == nil, !order.isReserved,
            var letter = Letter(isShowCancelled ? \.showCancelled : \.released, to: order)
        else { return nil }
        letter.add(letter.wording.notReserved, seats: order.document.seatIDs, of: order.show)
        letter.add(order, link: nil)
        // If the show is cancelled, the order has one job from the show and one from the order.
        // Both make this statement, so `unlessAlreadySent` drops the second letter.
        let payment = order.document.payment?.id ?? ""
        letter.statements = [.init(topic: payment, state: letter.recipient.text)]
        if !facts.otherDates.isEmpty { add(facts.otherDates, to: &letter) }
        return letter
    }

    private func add(_ dates: [Booking], to letter: inout Letter) {
        let dates = dates.sorted { ($0.show.start, $0.id) < ($1.show.start, $1.id) }
        let due = dates.reduce(0) { $0 + $1.document.amount }
        let words = letter.wording
        letter.paragraphs.append(
            words.toPay(words.notation.text(of: due, in: dates[0].show.currency)))
        for date in dates { letter.add(date, link: nil) }
        // Only the holder, the seats and the payment count as a change. A new phone number or a
        // note is in the order's metadata, and needs no letter.
        let state = dates.flatMap(\.document.terms).map { "\($0)" }.joined()
        letter.statements += dates.map { .init(topic: $0.id, state: state) }
    }
}
