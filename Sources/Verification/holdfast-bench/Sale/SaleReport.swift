import HTTPProtocol
import Primitives

/// The report that `holdfast-bench sale` prints.
struct SaleReport: Sendable {
    let stadium: Stadium
    let venueID: String
    let eventID: String
    let figures: SaleFigures
    let tally: CallTally
    let hold: LatencySummary
    let purchase: LatencySummary
    let audit: SaleAudit
    let findings: Findings

    init(
        _ options: SaleOptions, venueID: String, eventID: String, _ sale: SaleRun,
        _ audit: SaleAudit, _ tally: CallTally
    ) {
        stadium = options.stadium
        self.venueID = venueID
        self.eventID = eventID
        figures = sale.figures
        self.tally = tally
        hold = LatencySummary(sale.figures.holdLatency)
        purchase = LatencySummary(sale.figures.purchaseLatency)
        self.audit = audit
        var findings = sale.findings
        findings.add(audit.findings)
        self.findings = findings
    }

    var span: Nanoseconds { Nanoseconds(from: figures.startedAt, to: figures.endedAt) }
    var holdsPerSecond: Int { rate(figures.holdsAccepted, in: span) }
    /// Whether the cluster kept every promise.
    var isClean: Bool { findings.isEmpty }

    /// For people.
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
        hold (ms)        \(hold.text)
        commit (ms)      \(purchase.text)
        longest gap      \(figures.gaps.longest.millisecondsText) ms without a successful write
        retries          \(tally.text)
        \(audit.text)

        """
    }

    /// For programs: one line.
    var json: String {
        var bytes: [UInt8] = []
        bytes.appendJSONObject { report in
            writeFields(to: &report)
            report.field("findings", findings.count)
            report.array("off") { findings.writeFindings(to: &$0) }
        }
        return String(decoding: bytes, as: UTF8.self) + "\n"
    }

    /// Writes everything except the findings.
    func writeFields(to report: inout JSONObjectWriter) {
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
        report.object("hold_latency_us") { hold.writeLatencies(to: &$0) }
        report.object("commit_latency_us") { purchase.writeLatencies(to: &$0) }
        report.field("longest_gap_us", figures.gaps.longest.microseconds)
        report.object("retries") { tally.writeTally(to: &$0) }
        audit.writeFields(to: &report)
    }
}
