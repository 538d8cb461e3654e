import CommandSupport
import HTTPProtocol
import Inventory
import Primitives

// The passages that letters are made of.
extension Letter {
    func section(about show: Show, _ more: [String?]) -> Section {
        Section(
            title: show.title,
            lines: [words.text(of: show.start, in: show.zone)] + show.place
                + more.compactMap(\.self)
        )
    }

    /// Names the order, with its tickets and its link if it is valid.
    /// - Parameter link: nil for no tickets.
    mutating func add(_ order: Booking, link: String?) {
        let (show, document) = (order.show, order.document)
        let number = document.line("number").map { "\(words.order) \($0)" }
        var section = section(about: show, [number, order.name])
        if order.isValid, let link {
            section.link = (words.open, link)
            section.tickets = zip(document.list("tickets"), document.list("seats")).map {
                ticket, seat in
                let type = seat.line("ticket_type").map { show.typeNames[$0] ?? $0 }
                let price = seat["amount"]?.integer.map { words.text(of: $0, in: show.currency) }
                return Ticket(
                    seat: show.name(ofSeat: ticket["seat_id"]?.text ?? ""),
                    code: ticket.line("code") ?? "",
                    fare: [type, price].compactMap(\.self).joined(separator: ", "))
            }
            let total = words.text(of: document.money("amount"), in: show.currency)
            section.total = "\(words.total) \(total)" + (seller.priceNote.map { "\n\($0)" } ?? "")
        }
        sections.append(section)
    }

    /// Says that the seats no longer admit anybody.
    mutating func add(_ sentence: String, seats: [String], of show: Show) {
        paragraphs.append("\(sentence)\n\(show.names(ofSeats: seats))")
    }

    /// Says where the money is. Refunds in the same state are added up.
    mutating func add(_ refunds: [Refund], of order: Booking) {
        var sums: [(sentence: KeyPath<Wording.Money, Wording.Sentence>, amount: Int64)] = []
        for refund in refunds {
            let rest = refund.amount - refund.returned - refund.owed
            let parts: [(KeyPath<Wording.Money, Wording.Sentence>, Int64)] = [
                (refund.sentenceIfReturned, refund.returned), (refund.sentenceIfOwed, refund.owed),
                (\.chargedBack, order.document["dispute_lost"] == nil ? 0 : rest),
            ]
            for (sentence, amount) in parts where amount > 0 {
                if let place = sums.firstIndex(where: { $0.sentence == sentence }) {
                    sums[place].amount += amount
                } else {
                    sums.append((sentence, amount))
                }
            }
        }
        if refunds.contains(where: \.isSurplus) { paragraphs.append(words.money.surplus) }
        for (sentence, amount) in sums { add(words.money[keyPath: sentence], amount, order.show) }
    }

    mutating func add(_ sentence: Wording.Sentence, _ amount: Int64, _ show: Show) {
        if amount > 0 { paragraphs.append(sentence(words.text(of: amount, in: show.currency))) }
    }
}

extension Refund {
    fileprivate var sentenceIfReturned: KeyPath<Wording.Money, Wording.Sentence> {
        wentToCard ? \.refundedToCard : \.refunded
    }

    fileprivate var sentenceIfOwed: KeyPath<Wording.Money, Wording.Sentence> {
        switch wait {
        case .provider: \.underWay
        case .balance, .review, nil: \.delayed
        case .dispute: \.disputed
        case .payout: isByProvider ? \.failed : isCash ? \.collect : \.owed
        }
    }
}
