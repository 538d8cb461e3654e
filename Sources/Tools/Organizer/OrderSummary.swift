import CommandSupport
import HTTPProtocol
import Inventory
import SystemIO

/// An order as the commands print it for people. The API's `refunded` includes money that is still
/// owed, but here the word is only used for money that has gone back.
struct OrderSummary {
    let order: OrderOverview
    /// The orders that this one has reissued. They still owe refunds that count in its `refunded`.
    var formerIssues: [OrderOverview] = []
    /// The rows of `GET /events/{id}/payments` for the refunds that wait for a review, by id.
    var reviewed: [String: JSONValue] = [:]

    var openRefunds: [OrderOverview.OpenRefund] { (formerIssues + [order]).flatMap(\.openRefunds) }

    var text: String {
        var lines: [(String, String?)] = [
            ("order", order.id), ("event", order.event), ("user", order.user),
            ("status", order.status), ("seats", order.seats.joined(separator: " ")),
            ("amount", order.money(order.amount)),
        ]
        func add(_ name: String, _ cells: String?...) {
            let known = cells.compactMap(\.self)
            if !known.isEmpty { lines.append((name, known.joined(separator: "  "))) }
        }
        let returned = (formerIssues + [order]).reduce(order.refunded) { max(0, $0 - $1.owed) }
        if returned > 0 || openRefunds.isEmpty { add("refunded", order.money(returned)) }
        for refund in openRefunds {
            add("owed", order.money(refund.amount), refund.id, why(refund))
        }
        lines += [("confirmed", order.confirmedAt?.description), ("number", order.number)]
        add("reference", order.reference)
        add("holder", order.holder.name, order.holder.email)
        add("moved to", order.movedTo)
        for payment in order.payments {
            let amount = order.money(payment.amount)
            add("payment", payment.id, payment.provider, payment.status, amount, payment.reference)
            for dispute in payment.disputes {
                add("dispute", dispute.id, dispute.status.rawValue, order.money(dispute.amount))
            }
        }
        return factList(lines.map { ($0, $1 ?? "-") })
    }

    private func why(_ refund: OrderOverview.OpenRefund) -> String? {
        if let payout = refund.pendingPayout { return "payout \(payout) is pending; pay nothing" }
        return switch refund.wait {
        case .provider: "waits for the provider"
        case .balance: "waits for you to top up your balance at the provider"
        case .payout: "waits for your payout"
        case .dispute: "waits for the bank to decide a dispute; pay nothing"
        case .review: "waits for review: \(reasonForReview(of: refund))"
        case nil: nil
        }
    }

    private func reasonForReview(of refund: OrderOverview.OpenRefund) -> String {
        let row = reviewed[refund.id]
        if row?["status"]?.text == "failed" {
            return "payout \(row?["reference"]?.text ?? "without a reference") has failed"
        }
        guard refund.isExternal else { return "ask the provider whether the buyer has the money" }
        return (row == nil ? "a payout has failed, or " : "")
            + "two sellers may have recorded the same payment"
    }
}

extension OrganizerClient {
    private static let formerIssuesMax = 100

    /// Shows an order as it is now. A change has been made by then, so a failure to read more about
    /// the order must not fail the command.
    func printOrder(_ answer: ClusterClient.Answer, _ arguments: ParsedArguments) {
        guard arguments.form == .text, let order = answer.document.map(OrderOverview.init) else {
            return writeToStandardOutput(json: answer.bytes)
        }
        var summary = OrderSummary(order: order)
        while summary.formerIssues.count < Self.formerIssuesMax,
            let id = (summary.formerIssues.last ?? order).formerIssue,
            let former = try? readIfKnown(path("/orders", id))
        {
            summary.formerIssues.append(OrderOverview(former))
        }
        for refund in summary.openRefunds where refund.wait == .review {
            // A seller's key may not read this list.
            let query = [("q", refund.paymentReference ?? order.id ?? "")]
            let rows = try? list(path("/events", order.event ?? "", "/payments"), query)
            summary.reviewed[refund.id] = rows?.first { $0["refund_id"]?.text == refund.id }
        }
        writeToStandardOutput(summary.text)
    }
}
