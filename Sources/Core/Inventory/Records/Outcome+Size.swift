// Estimates the memory that an outcome keeps alive, for a node that remembers its answers.

extension Outcome {
    /// Doesn't count what the outcome shares with the state, such as its event's layout.
    package var estimatedBytes: Int { Self.bytesMin + detailBytes }

    /// The largest box of an outcome, with its short texts.
    private static let bytesMin = 640
    /// For an organizer's rare outcomes, which keep a replaced version of an event or a venue.
    private static let documentBytes = 64 * 1_024

    private var detailBytes: Int {
        switch self {
        case .hold(let hold, _): 4 * hold.seats.count + (hold.terms?.estimatedBytes ?? 0)
        case .order(let order, _):
            4 * order.seats.count + (order.terms?.estimatedBytes ?? 0)
                + 256
                * (order.payments.count + order.formerPayments.count + order.openRefunds.count)
        case .orders(let orders, _):
            orders.reduce(0) { $0 + Outcome.order($1, .first).estimatedBytes }
        case .refused(.seatsUnavailable(let conflicts, _)): 16 * conflicts.count
        case .refundsDue(let refunds): 32 * refunds.count
        case .blocked(_, _, let orders): 32 * (orders?.count ?? 0)
        case .venue, .event, .feature(.allotments), .feature(.drawing), .feature(.shop):
            Self.documentBytes
        case .done, .released, .payment, .paidOut, .payout, .feature, .refused: 0
        }
    }
}

extension HoldTermsView {
    fileprivate var estimatedBytes: Int {
        256 + annotations.bytes + 64 * (fares.count + rebates.count)
    }
}
