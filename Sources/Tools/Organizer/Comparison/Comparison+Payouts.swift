import CommandSupport
import HTTPProtocol

/// The refunds that a person pays out. No provider remembers them, so a restored cluster would have
/// them paid again.
extension Comparison {
    private typealias Refund = ShopRecords.Refund

    mutating func judgePayouts(of orders: [ShopRecords.Order]) throws(CommandFailure) {
        // By the first of the orders that exchanges link, because these share their payments.
        var payouts: [String: [Refund]] = [:]
        for order in orders {
            for refund in shop.refunds(of: order.id) {
                let sum = order.text(refund.amount)
                guard let payment = books.payment(refund.payment), !payment.hasFailed else {
                    guard refund.isSellers, refund.status != "succeeded" else { continue }
                    add(refund.id, "pay out \(sum)\(refund.toWhom): it was still due", nil, order)
                    continue
                }
                if shop.isPaidOut(refund) {
                    payouts[try books.firstOrder(behind: payment.order), default: []].append(refund)
                } else if refund.status == "failed", payment.settledRefunds[refund.id] != nil {
                    let advice = "unclear: this refund of \(sum) failed. Was it paid out?"
                    add(refund.id, advice, nil, order)
                }
            }
        }
        for (first, payouts) in payouts.sorted(by: { $0.key < $1.key }) {
            let linked = try books.orders(from: first)
            let lost = try lostPayouts(among: payouts, at: linked)
            let due = linked.flatMap { $0.document.list("open_refunds") }
                .filter { ["payout", "review"].contains($0["waits_for"]?.text) }
            var unclaimed = due.filter { known in !lost.contains { $0.isSame(as: known) } }
            for payout in lost {
                let parts = due.first(where: payout.isSame).map { [$0] }
                confirm(payout, as: parts ?? payout.takeParts(from: &unclaimed))
            }
        }
    }

    /// - Parameter parts: the cluster's open refunds that stand for it. Empty if none is due yet.
    private mutating func confirm(_ payout: Refund, as parts: [JSONValue]) {
        guard let order = shop.orders[payout.order] else { return }
        let advice =
            "confirm the refund of \(order.text(payout.amount)) for \(order.id) with the reference "
            + "\"\(payout.reference)\"\(parts.isEmpty ? " once it is due" : ""). It was paid out"
            + "\(payout.toWhom), so don't pay again"
        if parts.isEmpty { add(payout.id, advice, nil, order) }
        var report = [JSONValue.Member("reference", .string(payout.reference))]
        if let method = payout.method { report.append(.init("method", .string(method))) }
        let body = JSONValue.line(report)
        for id in parts.compactMap({ $0["refund_id"]?.text }) {
            add(payout.id, "\(advice); send: POST /payments/\(id)/refunded \(body)", nil, order)
        }
    }

    /// The payouts with the amounts that the cluster still lacks. A repeated cancellation may give
    /// a refund another id or another payment, split it, or merge it with others.
    private mutating func lostPayouts(
        among payouts: [Refund], at orders: [ClusterBooks.Order]
    ) throws(CommandFailure) -> [Refund] {
        var lost = payouts.filter { books.payment($0.payment)?.settledRefunds[$0.id] == nil }
        guard !lost.isEmpty else { return [] }
        let payments = orders.flatMap { $0.document.list("payments") }
            .compactMap { $0["payment_id"]?.text }
        // An older payout may have the same reference, such as `box office: cash`.
        let recent = try books.recentChanges()
        let repeats = Set(payments + payouts.map(\.payment)).compactMap(books.payment)
            .flatMap(\.settledRefunds).sorted { $0.key < $1.key }.filter { id, _ in
                recent.mayInclude(id) && !payouts.contains { $0.id == id }
            }
        var surplus: Int64 = 0
        for (_, known) in repeats {
            let alike = lost.indices.filter { lost[$0].reference == known.reference }
            var rest = known.amount
            for place in alike.filter({ lost[$0].amount == known.amount }) + alike {
                let part = min(rest, lost[place].amount)
                lost[place].amount -= part
                rest -= part
            }
            if !alike.isEmpty { surplus &+= rest }
        }
        return surplus >= lost.reduce(0) { $0 &+ $1.amount } ? [] : lost.filter { $0.amount > 0 }
    }
}

extension ShopRecords.Refund {
    /// Limits the search for a refund's parts, which doubles with each candidate.
    private static let sumsMax = 10_000

    fileprivate var toWhom: String { creditor.map { " to \($0.text)" } ?? "" }

    /// An id is derived from what is refunded, so it doesn't tell to whom.
    fileprivate func isSame(as open: JSONValue) -> Bool {
        open["refund_id"]?.text == id && (creditor == nil || hasCreditor(of: open))
    }

    /// Takes open refunds of the same creditor that add up to this one, or else none.
    fileprivate func takeParts(from open: inout [JSONValue]) -> [JSONValue] {
        var sums: [Int64: [JSONValue]] = [0: []]
        for refund in open where hasCreditor(of: refund) && sums.count < Self.sumsMax {
            let part = refund.money("amount") ?? 0
            for (sum, parts) in sums
            where sum + part <= amount && parts.count + 1 < sums[sum + part]?.count ?? .max {
                sums[sum + part] = parts + [refund]
            }
        }
        let parts = sums[amount] ?? []
        open.removeAll(where: parts.contains)
        return parts
    }

    /// A creditor's address may have been corrected, and their name erased.
    private func hasCreditor(of open: JSONValue) -> Bool {
        let names = [creditor?.details, open["holder"]].compactMap { $0?["name"]?.text }
        return creditor != nil && creditor?.user == open["user_id"]?.text
            && names.first == names.last
    }
}
