import Primitives

/// The running counts of `holdfast-bench sale`.
struct SaleFigures: Sendable {
    var startedAt = MonotonicTime.zero
    /// When the last seat was booked, or the sale was given up.
    var endedAt = MonotonicTime.zero
    private(set) var seatsBooked = 0
    private(set) var holdsAccepted = 0
    private(set) var holdsRefused = 0
    private(set) var holdsReleased = 0
    private(set) var holdsLapsed = 0
    private(set) var seatsDropped = 0
    private(set) var paymentsDeclined = 0
    /// Payments that got a 202, because the provider had not answered in time.
    private(set) var paymentsPending = 0
    /// The latency of accepted holds, from the first attempt to the answer.
    private(set) var holdLatency = LatencyHistogram()
    /// The latency of orders that were confirmed at once, including the provider's time.
    private(set) var purchaseLatency = LatencyHistogram()
    var gaps = GapMeter()

    /// Records an answer and its latency.
    mutating func record(_ call: SaleCall, _ answer: SaleAnswer, _ span: Nanoseconds) {
        switch (call, answer) {
        case (.hold, .hold):
            holdsAccepted += 1
            holdLatency.record(span)
        case (.hold, .problem(409, _)):
            holdsRefused += 1
        case (.drop, .hold):
            seatsDropped += 1
        case (.purchase, .order(let order)):
            if order.status == "pending" {
                paymentsPending += 1
            } else {
                purchaseLatency.record(span)
            }
        case (.purchase, .problem(402, _)):
            paymentsDeclined += 1
        case (.hold, _), (.purchase, _), (.drop, _), (.release, _), (.readHold, _),
            (.cancelOrder, _), (.authenticate, _), (.reportPaid, _):
            break
        }
    }

    mutating func record(_ ending: SessionResult) {
        switch ending {
        case .booked(let order): seatsBooked += order.seats.count
        case .released: holdsReleased += 1
        case .lapsed: holdsLapsed += 1
        case .refused, .cancelled, .wrong: break
        }
    }
}
