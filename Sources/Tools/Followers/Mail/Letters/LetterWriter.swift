import CommandSupport
import HTTPProtocol
import Inventory
import Primitives

/// Decides who gets a notice's letter, and what it says. The notice says what has happened, but
/// tickets and money are described as they are now, so a late letter is still true.
final class LetterWriter {
    /// The letter can only be written later.
    struct TooEarly: Error {
        let awaited: String
    }

    private let lookup: Lookup
    private let shopURL: String
    /// What each address was last told about each refund, and by which notice. Forgetting it only
    /// costs a message that has no news.
    private var told: [[String]: (notice: String, returned: Int64, wait: RefundWait?)] = [:]
    /// The last letter that had only an order's tickets, by the order's id.
    private var ticketsTold: [String: (notice: String, digest: UInt128)] = [:]

    private static let toldCountMax = 100_000
    /// A letter about money has no tickets this long after the show.
    private static let ticketsAgeMax = Milliseconds.seconds(86_400)

    init(_ lookup: Lookup, shopURL: String) { (self.lookup, self.shopURL) = (lookup, shopURL) }

    /// Nil if there is no address, or nothing to say any more.
    func letter(for notice: Notice, in outbox: Outbox) throws -> Letter? {
        if notice.kind == .offer { return try offer(notice) }
        guard let order = try lookup.order(notice.subject) else { return nil }
        let isPurchase = notice.kind == .tickets && order.document["exchange"] == nil
        guard order.hasHistory || isPurchase || [.copy, .newDate].contains(notice.kind) else {
            throw TooEarly(awaited: "the upgrade of the nodes")
        }
        return switch notice.kind {
        case .offer: nil
        case .tickets: try isPurchase ? ticketsOnce(order, notice) : exchange(order, notice)
        case .copy: tickets(order, notice)
        case .newTickets: try change(order, notice)
        case .cancellation: try cancellation(order, notice)
        case .replacement: try replacement(order, notice, outbox)
        case .newDate: newDate(order, notice)
        case .lostReservation: lostReservation(order, notice)
        case .refund: try refund(order, notice)
        case .settlement:
            try refund(lookup.order(with: notice.refund, from: order) ?? order, notice)
        case .payer: try refund(toPayer: order, notice)
        }
    }

    // MARK: tickets

    private func offer(_ notice: Notice) throws -> Letter? {
        guard let show = try lookup.show(notice.event),
            let wish = try lookup.reader.document("/events/\(show.id)/wishes/\(notice.subject)"),
            wish["state"]?.text == "offered", let end = wish.time("expires_at"),
            var letter = begin(\.offer, to: wish, show, notice)
        else { return nil }
        let words = letter.words
        letter.paragraphs = [words.payBy(words.text(of: end, in: show.zone)), words.ask]
        letter.sections = [letter.section(about: show, [show.names(ofSeats: wish.seatIDs)])]
        letter.sections[0].link = (words.pay, "\(shopURL)/#event/\(show.id)/wish/\(notice.subject)")
        return letter
    }

    private func tickets(_ order: Booking, _ notice: Notice) -> Letter? {
        guard order.isValid, var letter = begin(\.tickets, to: order.document, order.show, notice)
        else { return nil }
        addWithCalendar(order, to: &letter)
        return letter
    }

    /// If an address is corrected while the tickets wait, two notices lead to the same letter.
    private func ticketsOnce(_ order: Booking, _ notice: Notice) -> Letter? {
        guard let letter = tickets(order, notice) else { return nil }
        let digest = SHA256.first128(Array("\(letter.recipient.text) \(letter.text)".utf8))
        if let last = ticketsTold[order.id], last.notice != notice.id, last.digest == digest {
            return nil
        }
        if ticketsTold.count > Self.toldCountMax { ticketsTold = [:] }
        ticketsTold[order.id] = (notice.id, digest)
        return letter
    }

    private func newDate(_ order: Booking, _ notice: Notice) -> Letter? {
        // The show may have moved back since.
        guard notice.number != order.show.start.rawValue,
            order.isValid || order.document.isReservation, !order.show.isCancelled,
            var letter = begin(\.newDate, to: order.document, order.show, notice)
        else { return nil }
        let dates = [WallTime(notice.number), order.show.start]
            .map { letter.words.text(of: $0, in: order.show.zone) }
        let stays = order.isValid ? letter.words.staysValid : letter.words.staysReserved
        letter.paragraphs = ["\(letter.words.moved(dates[0], dates[1])) \(stays)"]
        addWithCalendar(order, to: &letter)
        return letter
    }

    private func lostReservation(_ order: Booking, _ notice: Notice) -> Letter? {
        guard var letter = begin(\.showCancelled, to: order.document, order.show, notice) else {
            return nil
        }
        letter.add(letter.words.notReserved, seats: order.document.seatIDs, of: order.show)
        letter.add(order, link: nil)
        return letter
    }

    /// If both orders have one address, this is the only letter about the exchange.
    private func exchange(_ order: Booking, _ notice: Notice) throws -> Letter? {
        let exchange = order.document["exchange"]
        let former = try lookup.order(exchange?["order_id"]?.text)
        let heading = order.isValid ? \Wording.newTickets : \.changed
        guard var letter = begin(heading, to: order.document, order.show, notice) else {
            return nil
        }
        guard let former, former.hasAddress(of: order) else {
            if order.isValid { letter.paragraphs = [letter.words.issued] }
            if let former, order.correctsAddress(of: former) {
                try addDifference(from: former, to: order, in: &letter, notice)
            }
            addWithCalendar(order, to: &letter)
            return letter.paragraphs.isEmpty ? nil : letter
        }
        letter.add(letter.words.replaced, seats: exchange?.seatIDs ?? [], of: former.show)
        if former.show.id != order.show.id {
            let date = letter.words.text(of: former.show.start, in: former.show.zone)
            letter.paragraphs[0] += "\n\(former.show.title), \(date)"
        }
        try addDifference(from: former, to: order, in: &letter, notice)
        addWithCalendar(order, to: &letter)
        if former.isValid {
            letter.paragraphs.append(letter.words.validBelow)
            letter.add(former, link: link(to: former))
        } else if former.show.id != order.show.id {
            try leave(former.show, in: &letter)
        }
        return letter
    }

    private func addDifference(
        from former: Booking, to order: Booking, in letter: inout Letter, _ notice: Notice
    ) throws {
        guard order.document["exchange"]?["reissued"] == nil else { return }
        let move = former.document.list("removals").first { $0["moved_to"]?.text == order.id }
        guard let time = former.show.id == order.show.id ? notice.at : move?.time("at") else {
            throw TooEarly(awaited: "the last step of an exchange")
        }
        let id = order.document["payment"]?["payment_id"]
        let paid = order.document.list("payments").first { $0["payment_id"] == id }
        letter.add(letter.words.money.surcharge, paid?.money("amount") ?? 0, order.show)
        try add(former.refunds(forSeatsAt: time), of: former, to: &letter, notice)
    }

    /// The other side of an exchange.
    private func replacement(_ order: Booking, _ notice: Notice, _ outbox: Outbox) throws -> Letter?
    {
        let next = try lookup.order(notice.otherOrder ?? order.document["moved_to"]?.text)
        if let next, next.hasAddress(of: order) {
            // Until those are sent, their address may still change.
            if outbox.hasTickets(of: next.id) { throw TooEarly(awaited: "the new tickets") }
            return nil
        }
        let isPassedOn = next.map { $0.address != nil || !$0.hasHolder(of: order) } ?? false
        guard
            var letter = begin(
                isPassedOn ? \.passedOn : \.changed, to: order.document, order.show, notice)
        else { return nil }
        letter.add(
            isPassedOn ? letter.words.givenAway : letter.words.replaced,
            seats: next?.document["exchange"]?.seatIDs ?? [], of: order.show)
        if next?.correctsAddress(of: order) != true {
            try add(order.refunds(forSeatsAt: notice.at), of: order, to: &letter, notice)
        }
        try addRemainder(of: order, to: &letter)
        return letter
    }

    /// Some seats were cancelled, or the order has a new address.
    private func change(_ order: Booking, _ notice: Notice) throws -> Letter? {
        let removal = order.document.list("removals").first { $0.time("at") == notice.at }
        let refunds = order.refunds(forSeatsAt: notice.at)
        guard removal != nil || !refunds.isEmpty else { return ticketsOnce(order, notice) }
        guard var letter = begin(\.changed, to: order.document, order.show, notice) else {
            return nil
        }
        // Version 6a18edf also saved this notice, with an amount, beside that of an exchange.
        if notice.number > 0, !refunds.isEmpty, !hasNews(refunds, for: letter, notice) {
            return nil
        }
        if let removal { letter.add(letter.words.notValid, seats: removal.seatIDs, of: order.show) }
        if order.hasNoRefund(forSeatsAt: notice.at) {
            letter.paragraphs.append(letter.words.money.nothing)
        }
        try add(refunds, of: order, to: &letter, notice)
        try addRemainder(of: order, to: &letter)
        return letter
    }

    private func cancellation(_ order: Booking, _ notice: Notice) throws -> Letter? {
        // A cancelled show refunds its orders, so an order without a refund has ended before it.
        let isRefunded =
            !order.hasNoRefund(forSeatsAt: notice.at)
            || order.document.money("refunded") >= order.document.money("amount")
        let isByShow = order.show.isCancelled && isRefunded
        let heading = isByShow ? \Wording.showCancelled : \.orderCancelled
        guard var letter = begin(heading, to: order.document, order.show, notice) else {
            return nil
        }
        letter.add(letter.words.notValid, seats: order.lastSeats, of: order.show)
        if order.hasNoRefund(forSeatsAt: notice.at) {
            letter.paragraphs.append(letter.words.money.nothing)
        }
        try add(order.refunds(forSeatsAt: notice.at), of: order, to: &letter, notice)
        try addRemainder(of: order, to: &letter)
        return letter
    }

    // MARK: money

    private func refund(_ order: Booking, _ notice: Notice) throws -> Letter? {
        let refunds = order.refunds.filter(notice.concerns)
        let holder = try lookup.latest(lookup.corrected(order, at: refunds.first?.at) ?? order)
        guard var letter = begin(\.refund, to: holder.document, order.show, notice) else {
            return nil
        }
        if refunds.isEmpty {
            // The refund is for an order that can't be found, so only the notice knows about it.
            letter.add(letter.words.money.due, notice.number, order.show)
        } else if hasNews(refunds, for: letter, notice) {
            try add(refunds, of: order, to: &letter, notice)
        }
        guard !letter.paragraphs.isEmpty else { return nil }
        addIfComing(holder, to: &letter, notice)
        return letter
    }

    /// Money goes back to the card that paid, even if somebody else has the tickets now. Money that
    /// a person pays out is promised to only one of the two.
    private func refund(toPayer order: Booking, _ notice: Notice) throws -> Letter? {
        guard let owed = try lookup.order(notice.otherOrder) else { return nil }
        let (payer, holder) = (try lookup.latest(order), try lookup.latest(owed))
        let isToCard = order.document["payment"]?["provider"]?.text != PaymentRow.external
        let isAnother = !holder.hasHolder(of: payer) && !holder.hasAddress(of: payer)
        let refunds = owed.refunds.filter(notice.concerns)
            .filter { holder.address == nil || !($0.isByHand && notice.isAboutArrival) }
        guard holder.address == nil || isToCard && isAnother,
            var letter = begin(\.refund, to: payer.document, payer.show, notice),
            hasNews(refunds, for: letter, notice)
        else { return nil }
        letter.paragraphs = [letter.words.money.toPayer(owed.show.title)]
        for refund in refunds {
            if holder.address != nil, refund.isByHand {
                letter.add(letter.words.money.bounced, refund.amount, owed.show)
            } else {
                letter.add([refund], of: owed)
            }
        }
        remember(refunds, in: letter, notice)
        addIfComing(payer, to: &letter, notice)
        return letter
    }

    private func hasNews(_ refunds: [Refund], for letter: Letter, _ notice: Notice) -> Bool {
        refunds.contains { refund in
            if notice.isAboutArrival, refund.wasPrompt || refund.wait != nil { return false }
            guard let last = told[[letter.recipient.text, refund.id]], last.notice != notice.id
            else { return true }
            return (last.returned, last.wait) != (refund.returned, refund.wait)
        }
    }

    private func remember(_ refunds: [Refund], in letter: Letter, _ notice: Notice) {
        if told.count > Self.toldCountMax { told = [:] }
        for refund in refunds {
            told[[letter.recipient.text, refund.id]] = (notice.id, refund.returned, refund.wait)
        }
    }

    private func add(
        _ refunds: [Refund], of order: Booking, to letter: inout Letter, _ notice: Notice
    ) throws {
        if refunds.contains(where: \.isBeingPassedOn) {
            throw TooEarly(awaited: "the event that has the money")
        }
        letter.add(refunds, of: order)
        remember(refunds, in: letter, notice)
        let owed = order.document.money("refund_owed")
        // A reissue's total may have money that was promised to the former holder.
        if owed > refunds.reduce(0, { $0 + $1.owed }), try !lookup.isPassedOn(order) {
            letter.add(letter.words.money.owedInAll, owed, order.show)
        }
    }

    // MARK: parts

    /// - Parameter document: the order or the wish whose holder gets the letter.
    private func begin(
        _ heading: KeyPath<Wording, String>, to document: JSONValue, _ show: Show, _ notice: Notice
    ) -> Letter? {
        guard let holder = document["holder"], let text = holder["email"]?.text else { return nil }
        guard let address = EmailAddress(text) else {
            report("\(notice.name) is dropped, because no server would take its address")
            return nil
        }
        let words = Wording(language: holder["language"]?.text ?? show.seller.language)
        return Letter(
            recipient: address, seller: show.seller, words: words, title: show.title,
            heading: words[keyPath: heading])
    }

    private func link(to order: Booking) -> String { "\(shopURL)/#order/\(order.id)" }

    private func addWithCalendar(_ order: Booking, to letter: inout Letter) {
        letter.add(order, link: link(to: order))
        guard order.isValid else { return }
        letter.calendar.append(CalendarEntry(show: order.show, link: link(to: order)))
    }

    private func addIfComing(_ order: Booking, to letter: inout Letter, _ notice: Notice) {
        let isOver = (order.show.end ?? order.show.start) + Self.ticketsAgeMax < notice.at
        if order.isValid, !isOver { letter.paragraphs.append(letter.words.validBelow) }
        letter.add(order, link: isOver ? nil : link(to: order))
    }

    private func addRemainder(of order: Booking, to letter: inout Letter) throws {
        addWithCalendar(order, to: &letter)
        guard order.isValid else { return try leave(order.show, in: &letter) }
        letter.paragraphs.append(letter.words.validBelow)
    }

    /// An address has one calendar entry for a show, however many orders it has.
    private func leave(_ show: Show, in letter: inout Letter) throws {
        if try lookup.hasTickets(letter.recipient, for: show) {
            letter.paragraphs.append(letter.words.othersStay)
        } else {
            letter.calendar.append(CalendarEntry(show: show, link: nil))
        }
    }
}
