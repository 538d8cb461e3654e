import HTTPProtocol
import Primitives

/// A cardholder's dispute of a payment, in our test double of Razorpay
/// (razorpay.com/docs/api/disputes/entity).
struct RazorpayDispute: Identifiable, Hashable, Sendable {
    let id: String
    let payment: String
    let amount: Int64
    let currency: String
    let createdAt: WallTime
    var status = "open"
    /// Whether the money was taken from the shop.
    var isDeducted = false

    /// The ways in which a dispute can go on after `open`. Each lists statuses in order, so `lost
    /// won` is lost first and won later.
    static let statusSequences = ["won", "lost", "closed", "lost won", "lost closed"]

    /// The entity as it appears in responses and events.
    var json: JSONFragment {
        var bytes: [UInt8] = []
        bytes.appendJSONObject { dispute in
            dispute.field("id", id)
            dispute.field("entity", "dispute")
            dispute.field("payment_id", payment)
            dispute.field("amount", amount)
            dispute.field("currency", currency)
            dispute.field("amount_deducted", isDeducted ? amount : 0)
            dispute.field("reason_code", "chargeback")
            dispute.field("status", status)
            dispute.field("phase", "chargeback")
            dispute.field("created_at", createdAt.rawValue / 1_000)
        }
        return JSONFragment(bytes)
    }
}

extension RazorpayAccount {
    func dispute(_ id: String) throws(RazorpayProblem) -> RazorpayDispute {
        guard let dispute = disputes[id] else { throw .missing(id) }
        return dispute
    }

    mutating func openDispute(of id: String, end: String, at now: WallTime) {
        guard let payment = payments[id] else { return }
        let dispute = RazorpayDispute(
            id: ids.next("disp", at: now), payment: id, amount: payment.amount,
            currency: payment.currency, createdAt: now)
        disputes.append(dispute)
        emit(
            "payment.dispute.created", [("payment", payment.json), ("dispute", dispute.json)],
            at: now)
        schedule.add(.closeDispute(dispute.id, end: end), at: now + Self.taskDelay)
    }

    /// Moves the dispute to the first status in `end`, and schedules the remaining ones.
    mutating func closeDispute(_ id: String, end: String, at now: WallTime) {
        guard let slot = disputes.slot(of: id), let payment = payments[disputes[slot].payment]
        else { return }
        let status = String(end.prefix { $0 != " " })
        disputes[slot].status = status
        // Closing a dispute leaves the money where it is.
        if status != "closed" { disputes[slot].isDeducted = status == "lost" }
        let event: StaticString =
            switch status {
            case "won": "payment.dispute.won"
            case "lost": "payment.dispute.lost"
            default: "payment.dispute.closed"
            }
        emit(event, [("payment", payment.json), ("dispute", disputes[slot].json)], at: now)
        let rest = String(end.dropFirst(status.count + 1))
        if !rest.isEmpty { schedule.add(.closeDispute(id, end: rest), at: now + Self.taskDelay) }
    }
}
