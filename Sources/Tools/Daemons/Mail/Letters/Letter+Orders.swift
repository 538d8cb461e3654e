import CommandSupport
import Inventory
import Primitives

// Builds the passages that the mails to buyers are made of: an order with its tickets, a list of
// seats, and the state of refunds. `LetterWriter` chooses among them.
extension Letter {
    /// Nil if the holder has no address.
    init?(_ heading: KeyPath<Wording, String>, to holder: Holder, about show: Show) {
        guard let address = holder.address else { return nil }
        let words = show.seller.languages.wording(for: holder.language ?? show.seller.language)
        self.init(
            recipient: address, seller: show.seller, wording: words, title: show.title,
            heading: words[keyPath: heading])
    }

    init?(_ heading: KeyPath<Wording, String>, to order: Booking) {
        self.init(heading, to: order.holder, about: order.show)
    }

    func section(about show: Show, _ more: [String?]) -> Section {
        let time = wording.notation.text(of: show.localStart, until: show.localEnd)
        let lines = [time] + show.venueLines + more.compactMap(\.self)
        return Section(title: show.title, lines: lines)
    }

    /// Adds a section about the order, with its tickets and its link if it is valid, or with its
    /// reserved seats.
    /// - Parameters:
    ///   - holder: nil for the order's holder.
    ///   - link: nil for no tickets.
    mutating func add(_ order: Booking, of holder: Holder? = nil, link: String?) {
        let show = order.show
        let document = order.document
        let number = document.number.map { "\(wording.order) \($0)" }
        var section = section(about: show, [number, (holder ?? order.holder).name])
        let fares = document.fares.map { fare in
            let type = fare.ticketType.map { show.typeNames[$0] ?? $0 }
            let price = fare.amount.map { wording.price($0, in: show.currency) }
            return [type, price].compactMap(\.self).joined(separator: ", ")
        }
        if order.isValid, let link {
            section.link = (wording.open, link)
            section.tickets = zip(document.tickets, fares).map { ticket, fare in
                let seat = wording.name(ofSeat: ticket.seat, at: show)
                return Ticket(seat: seat, code: ticket.code, fare: fare)
            }
        } else if order.isReserved {
            section.lines += zip(document.seatIDs, fares).map {
                "\(wording.name(ofSeat: $0, at: show)): \($1)"
            }
        }
        if section.link != nil || order.isReserved {
            let total = wording.notation.text(of: document.amount, in: show.currency)
            section.total =
                "\(wording.page.total)\(wording.notation.colon) \(total)"
                + (seller.priceNote.map { "\n\($0)" } ?? "")
        }
        sections.append(section)
        let key = KnownStart.key(of: order, for: recipient)
        starts[key] = KnownStart(show)
    }

    /// Says that the seats no longer admit anybody.
    mutating func add(_ sentence: String, seats: [String], of show: Show) {
        let names = seats.map { wording.name(ofSeat: $0, at: show) }
        paragraphs.append(([sentence] + names).joined(separator: "\n"))
    }

    /// Adds sentences that say where the refunds' money is. Refunds in the same state are added up.
    /// For example, two refunds of 15 EUR that have reached the card and one of 10 EUR that is owed
    /// give two sentences, about 30 EUR and 10 EUR.
    mutating func add(_ refunds: [Refund], of order: Booking) {
        var sums: [(sentence: KeyPath<Wording.Money, Wording.Sentence>, amount: Int64)] = []
        for refund in refunds {
            // A part that was neither returned nor is owed has gone back through a lost dispute.
            let rest = refund.amount - refund.returned - refund.owed
            let parts: [(KeyPath<Wording.Money, Wording.Sentence>, Int64)] = [
                (refund.sentenceIfReturned, refund.returned), (refund.sentenceIfOwed, refund.owed),
                (\.chargedBack, order.document.hasLostDispute ? rest : 0),
            ]
            for (sentence, amount) in parts where amount > 0 {
                if let index = sums.firstIndex(where: { $0.sentence == sentence }) {
                    sums[index].amount += amount
                } else {
                    sums.append((sentence, amount))
                }
            }
        }
        if refunds.contains(where: \.isSurplus) { paragraphs.append(wording.money.surplus) }
        if refunds.contains(where: \.isRenewed) { paragraphs.append(wording.money.renewed) }
        for (sentence, amount) in sums { add(wording.money[keyPath: sentence], amount, order.show) }
    }

    mutating func add(_ sentence: Wording.Sentence, _ amount: Int64, _ show: Show) {
        if amount > 0 {
            paragraphs.append(sentence(wording.notation.text(of: amount, in: show.currency)))
        }
    }
}

extension Refund {
    fileprivate var sentenceIfReturned: KeyPath<Wording.Money, Wording.Sentence> {
        wentToCard ? \.refundedToCard : \.refunded
    }

    fileprivate var sentenceIfOwed: KeyPath<Wording.Money, Wording.Sentence> {
        switch wait {
        case .provider: \.inProgress
        case .review where hasFailedPayout: isCash ? \.collect : \.failed
        case .balance, .review, nil: \.delayed
        case .dispute: \.disputed
        // If staff must pay out a refund that was meant for a card, the provider has failed.
        case .payout where isByProvider: \.failed
        // A shop that reports unused money returns it without being asked.
        case .payout where isSurplus && !isCash: \.inProgress
        case .payout: isCash ? \.collect : \.owed
        }
    }
}
