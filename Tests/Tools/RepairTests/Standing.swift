import CommandSupport
import HTTPProtocol
import Primitives

@testable import Organizer

/// A summary of each customer's seats and money, and of each show's status and prices. The summary
/// leaves out ids and ticket codes, because a repair can't bring them back. It reads the API
/// without the repair's decoders.
struct Standing {
    /// What a fact is about. A payment is named by its `key(ofPayment:by:)`.
    enum Subject: Hashable {
        case status(show: String), price(show: String)
        case ticket(customer: String, show: String, String)
        /// Whether a seat without an order is on sale, blocked or in the presale.
        case freeSeat(show: String, String)
        case wish(customer: String)
        /// A payment's money in the ledger, its open refunds, and what the provider has refunded.
        case net(String), debt(String), providersRefunds(String)
        case payout(String), dispute(String)
    }

    struct Difference {
        let subject: Subject
        let size: Int64
        let text: String
    }

    private struct Fact: Hashable {
        let subject: Subject
        let text: String
    }

    /// Amounts, or 1 for a fact without an amount.
    private var facts: [Fact: Int64] = [:]
    /// The rows of the shows' payments and refunds.
    private var ledger: [JSONValue] = []
    private let provider: CardProvider
    private(set) var archived: Set<String> = []
    /// The id of the payment that has bought each ticket.
    private(set) var purchases: [Subject: String] = [:]
    /// The key of each payment, by its id.
    private(set) var keys: [String: String] = [:]

    /// First lets the node and its provider finish their work.
    init(_ theatre: Theatre) throws {
        theatre.node.settle()
        var owed = try theatre.owed()
        for _ in 0..<20 where !owed.allSatisfy(\.isExternal) {
            theatre.node.pass(.seconds(1))
            owed = try theatre.owed()
        }
        provider = theatre.node.provider
        for charge in provider.refundedPayments {
            add(.providersRefunds(charge), "", provider.refunded(of: charge))
        }
        for show in theatre.shows {
            let event = try theatre.read("/events/\(show)")
            add(.status(show: show), event.string("status"))
            add(.price(show: show), "", event["prices"]?.number("S") ?? 0)
            if try theatre.isArchived(show) { archived.insert(show) }
            // Until a sale resumes, the repair's allotment keeps its seats, and no wish gets any.
            if event.eventStatus == .onSale, !archived.contains(show) {
                try addFreeSeats(of: show, theatre)
            }
            ledger += try theatre.read("/events/\(show)/payments").list("data")
            for order in try theatre.orders(of: show) { addSeats(of: order) }
        }
        addLedger()
        for refund in owed {
            // Money that has bought nothing returns to its charge, whoever has the order by now.
            let row = ledger.first { $0["refund_id"] == refund["refund_id"] }
            let creditor = row?.isRefundForSeats == false ? "the payer" : name(refund)
            let text = """
                \(refund.string("seller")) owes \(creditor), waiting for \
                \(refund.string("waits_for"))
                """
            let payment = Self.key(
                ofPayment: refund.string("payment_reference"), by: refund.string("user_id"))
            add(.debt(payment), text, refund.number("amount"))
        }
    }

    /// A payment's reference, and also its customer if other payments have the same reference.
    private static func key(ofPayment reference: String, by user: String) -> String {
        ["", "box office: cash"].contains(reference)
            ? "\(reference) of \(customer(of: user))" : reference
    }

    /// The facts whose amounts differ, in a fixed order.
    func differences(from later: Standing) -> [Difference] {
        if facts == later.facts { return [] }
        return Set(facts.keys).union(later.facts.keys).compactMap { fact in
            // An archived show has no free seats, and its terms no longer matter.
            switch fact.subject {
            case .freeSeat(let show, _) where archived.union(later.archived).contains(show),
                .status(let show) where later.archived.contains(show),
                .price(let show) where later.archived.contains(show):
                return nil
            default: break
            }
            let (old, new) = (facts[fact] ?? 0, later.facts[fact] ?? 0)
            let text = "\(fact.subject) \(fact.text): \(old), now \(new)"
            return old == new
                ? nil : Difference(subject: fact.subject, size: abs(old - new), text: text)
        }.sorted { $0.text < $1.text }
    }

    /// What the cluster's provider and the shop's own would export.
    var charges: [Charge] {
        var charges: [Charge] = []
        for row in ledger {
            guard let reference = row["reference"]?.text, row.paymentStatus == .succeeded,
                row["refund_id"] == nil, row["method"]?.text != "cash"
            else { continue }
            var charge = Charge(
                id: reference, names: [reference], amount: row.number("amount"), refunded: 0,
                currency: row.currency, isOwn: row.isExternal)
            if charge.isOwn {
                for refund in ledger where refund["payment_id"] == row["payment_id"] {
                    let name = refund.string("reference")
                    guard refund.paymentStatus == .succeeded, name.hasPrefix("out_") else {
                        continue
                    }
                    let moved = refund.list("movements").sum { $0.number("amount") }
                    charge.refunds.append((name, -moved))
                }
                charge.refunded = charge.refunds.sum(\.amount)
            } else {
                charge.names.insert(row.string("payment_id"), at: 0)
                charge.refunded = provider.refunded(of: reference)
            }
            charges.append(charge)
        }
        return charges
    }

    private mutating func add(_ subject: Subject, _ text: String, _ amount: Int64 = 1) {
        facts[Fact(subject: subject, text: text), default: 0] += amount
    }

    private func name(_ document: JSONValue) -> String {
        "\(document.string("user_id")) (\(document["holder"]?.string("name") ?? ""))"
    }

    private mutating func addFreeSeats(of show: String, _ theatre: Theatre) throws {
        let event = "/events/\(show)"
        func letters(_ query: String) throws -> String {
            let map = try theatre.read("\(event)/seatmap?consistency=linearizable\(query)")
            return map["availability"]?["sections"]?["S"]?.string("A") ?? ""
        }
        // Only the first show can have a presale and a waiting list.
        let isFirst = show == theatre.shows[0]
        let open = try letters("")
        let presale = try isFirst && theatre.hasPresale ? letters("&allotment=fans&code=X") : open
        for (seat, letters) in zip(Theatre.seats, zip(open, presale)) where letters.0 == "X" {
            add(.freeSeat(show: show, seat), letters.1 == "A" ? "in the presale" : "blocked")
        }
        guard isFirst, theatre.hasWaitingList else { return }
        for wish in try theatre.read("\(event)/wishes/open").list("data") {
            add(.wish(customer: customer(of: wish)), "")
        }
    }

    /// No change reports that a checkout has begun, so its seats don't count.
    private mutating func addSeats(of order: JSONValue) {
        guard order.orderStatus == .confirmed || order.isPayLater else { return }
        for seat in order.list("seats") {
            let text = """
                \(name(order)), \(order.string("status")), \(seat.string("ticket_type")), \
                worth \(seat.number("amount") - seat.number("refunded")), \
                as "\(order.string("reference"))"
                """
            let ticket = Subject.ticket(
                customer: customer(of: order), show: order.string("event_id"),
                seat.string("seat_id"))
            add(ticket, text)
            purchases[ticket] = order["payment"]?.string("payment_id")
        }
    }

    private mutating func addLedger() {
        // Each refund's row comes after its payment's.
        var payment = JSONValue.null
        for row in ledger {
            if row["refund_id"] == nil { payment = row }
            let key = Self.key(
                ofPayment: payment.string("reference"), by: payment.string("user_id"))
            keys[payment.string("payment_id")] = key
            for movement in row.list("movements") {
                let amount = movement.number("amount")
                add(.net(key), customer(of: row), amount)
                let reference = movement.string("reference")
                // Money that has bought nothing, and has gone back, may be missing from the ledger.
                if reference.hasPrefix("out_"), row.isRefundForSeats {
                    add(.payout(reference), customer(of: row), amount)
                }
            }
            for dispute in row.list("disputes") {
                add(.dispute(dispute.string("reference")), dispute.string("status"))
            }
        }
    }
}

extension JSONValue {
    fileprivate var isRefundForSeats: Bool {
        ["order_cancelled", "goodwill"].contains(string("reason"))
    }
}
