import CommandSupport
import HTTPProtocol
import Primitives

@testable import Organizer

/// A summary of each customer's seats and money, and of each show's status and prices. The summary
/// leaves out ids and ticket codes, because a repair can't bring them back. It reads the API
/// without the repair's decoders.
struct Standing {
    struct Fact: Hashable {
        /// A customer, a show, a show's seats, or a charge of the cluster's provider.
        let subject: String
        let text: String
        /// Set if the fact is what the ledger has of this charge.
        var charge: String?
    }

    /// Amounts, or 1 for a fact without an amount.
    private var facts: [Fact: Int64] = [:]
    /// The rows of the shows' payments and refunds.
    private var ledger: [JSONValue] = []
    private let provider: CardProvider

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
            add("the charge \(charge)", "was refunded", provider.refunded(of: charge))
        }
        for show in theatre.shows {
            let event = try theatre.read("/events/\(show)")
            add(show, "\(event.string("status")) at \(event["prices"]?.number("S") ?? 0)")
            // Until a sale resumes, the repair's allotment keeps its seats, and no wish gets any.
            if event.eventStatus == .onSale { try addFreeSeats(of: show, theatre) }
            for order in try theatre.orders(of: show) { addSeats(of: order) }
            ledger += try theatre.read("/events/\(show)/payments").list("data")
        }
        addLedger()
        for refund in owed {
            // Money that has bought nothing returns to its charge, whoever has the order by now.
            let row = ledger.first { $0["refund_id"] == refund["refund_id"] }
            let creditor = row?.isRefundForSeats == false ? "the payer" : name(refund)
            let text = """
                \(refund.string("seller")) owes \(creditor) from \
                \(refund.string("payment_reference")), waiting for \(refund.string("waits_for"))
                """
            add(customer(of: refund), text, refund.number("amount"))
        }
    }

    /// The facts whose amounts differ, in a fixed order.
    func differences(from later: Standing) -> [(fact: Fact, text: String)] {
        if facts == later.facts { return [] }
        return Set(facts.keys).union(later.facts.keys).compactMap { fact in
            let (old, new) = (facts[fact] ?? 0, later.facts[fact] ?? 0)
            return old == new ? nil : (fact, "\(fact.subject): \(fact.text): \(old), now \(new)")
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

    /// The customer who has paid this charge.
    func payer(of charge: Charge) -> String? {
        ledger.first { $0["reference"]?.text == charge.id }.map(customer)
    }

    private mutating func add(
        _ subject: String, _ text: String, _ amount: Int64 = 1, charge: String? = nil
    ) {
        facts[Fact(subject: subject, text: text, charge: charge), default: 0] += amount
    }

    private func name(_ document: JSONValue) -> String {
        "\(document.string("user_id")) (\(document["holder"]?.string("name") ?? ""))"
    }

    private mutating func addFreeSeats(of show: String, _ theatre: Theatre) throws {
        let event = "/events/\(show)"
        let seats = try theatre.read("\(event)/seatmap?consistency=linearizable")
        let counts = seats["availability"]?["counts"] ?? .null
        add("the seats of \(show)", "blocked", counts.number("blocked"))
        // Only the first show can have a presale and a waiting list.
        guard show == theatre.shows[0] else { return }
        for row in try theatre.read("\(event)/allotments").list("data")
        where row.string("allotment") == "fans" {
            add("the seats of \(show)", "in the presale", row.number("available"))
        }
        guard theatre.hasWaitingList else { return }
        for wish in try theatre.read("\(event)/wishes/open").list("data") {
            add(customer(of: wish), "is on the waiting list")
        }
    }

    /// No change reports that a checkout has begun, so its seats don't count.
    private mutating func addSeats(of order: JSONValue) {
        guard order.orderStatus == .confirmed || order.isPayLater else { return }
        for seat in order.list("seats") {
            let text = """
                \(name(order)) has \(seat.string("seat_id")) at \(order.string("event_id")), \
                \(order.string("status")), \(seat.string("ticket_type")), \
                worth \(seat.number("amount") - seat.number("refunded")), \
                as "\(order.string("reference"))"
                """
            add(customer(of: order), text)
        }
    }

    private mutating func addLedger() {
        // Each refund's row comes after its payment's.
        var payment = JSONValue.null
        for row in ledger {
            let subject = customer(of: row)
            if row["refund_id"] == nil { payment = row }
            let charge = payment.string("reference")
            for movement in row.list("movements") {
                let amount = movement.number("amount")
                add(subject, "the net of \(charge)", amount, charge: charge)
                let reference = movement.string("reference")
                // Money that has bought nothing, and has gone back, may be missing from the ledger.
                if reference.hasPrefix("out_"), row.isRefundForSeats {
                    add(subject, "paid out as \(reference)", amount)
                }
            }
            for dispute in row.list("disputes") {
                add(subject, "\(dispute.string("reference")) is \(dispute.string("status"))")
            }
        }
    }
}

extension JSONValue {
    fileprivate var isRefundForSeats: Bool {
        ["order_cancelled", "goodwill"].contains(string("reason"))
    }
}
