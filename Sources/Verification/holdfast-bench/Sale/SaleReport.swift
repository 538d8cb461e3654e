import HTTPProtocol
import Primitives

/// The report that `holdfast-bench sale` prints.
struct SaleReport: Report {
    let stadium: Stadium
    let venueID: String
    let eventID: String
    let figures: SaleFigures
    let tally: CallTally
    let audit: SaleAudit
    let findings: Findings

    var span: Nanoseconds { Nanoseconds(from: figures.startedAt, to: figures.endedAt) }
    var holdsPerSecond: Int { rate(figures.holdsAccepted, in: span) }
    /// Whether the cluster kept every promise.
    var isClean: Bool { findings.isEmpty }

    var text: String { textWithoutFindings + findings.text }

    /// For use in a larger report, which has more findings.
    var textWithoutFindings: String {
        """
        sold             \(grouped(figures.seatsBooked)) of \(grouped(stadium.seatCount)) \
        seats in \(span.secondsText) s, \(stadium.sections) sections
        holds            \(grouped(figures.holdsAccepted)) accepted \
        (\(grouped(holdsPerSecond)) a second), \(grouped(figures.holdsRefused)) refused, \
        \(grouped(figures.holdsReleased)) given back, \(grouped(figures.holdsLapsed)) lapsed
        payments         \(grouped(figures.paymentsDeclined)) declined, \
        \(grouped(figures.paymentsPending)) answered late
        hold (ms)        \(figures.holdLatency.text)
        commit (ms)      \(figures.purchaseLatency.text)
        longest gap      \(figures.gaps.longest.millisecondsText) ms without a successful write
        retries          \(tally.text)
        \(audit.text)

        """
    }

    func writeFields(to report: inout JSONObjectWriter) {
        writeFigures(to: &report)
        findings.writeFindings(to: &report)
    }

    /// Writes everything except the findings.
    func writeFigures(to report: inout JSONObjectWriter) {
        report.field("venue_id", venueID)
        report.field("event_id", eventID)
        report.field("seats", stadium.seatCount)
        report.field("seats_sold", figures.seatsBooked)
        report.field("seats_in_one_order", audit.seatsBooked)
        report.field("duration_us", span.microseconds)
        report.field("holds_accepted", figures.holdsAccepted)
        report.field("holds_refused", figures.holdsRefused)
        report.field("holds_released", figures.holdsReleased)
        report.field("holds_lapsed", figures.holdsLapsed)
        report.field("seats_dropped", figures.seatsDropped)
        report.field("holds_per_second", holdsPerSecond)
        report.field("payments_declined", figures.paymentsDeclined)
        report.field("payments_late", figures.paymentsPending)
        report.object("hold_latency_us") { figures.holdLatency.writeLatencies(to: &$0) }
        report.object("commit_latency_us") { figures.purchaseLatency.writeLatencies(to: &$0) }
        report.field("longest_gap_us", figures.gaps.longest.microseconds)
        report.object("retries") { tally.writeTally(to: &$0) }
        audit.writeFields(to: &report)
    }
}
