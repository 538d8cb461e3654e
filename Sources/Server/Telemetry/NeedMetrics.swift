/// What may need a person.
package struct NeedMetrics: Sendable {
    /// In the order of the codes.
    package let incidents: [Gauge]
    package let refundsDue: Gauge
    package let refundsDueByHand: Gauge
    package let paymentsOverdue: Gauge

    init(_ codes: [String], in registry: inout MetricsRegistry) {
        incidents = registry.gauges(
            "problems", "Problems that GET /health lists, by code.",
            labels: codes.map { [MetricLabelPair("code", $0)] })
        refundsDue = registry.gauge("refunds_due", "Refunds not confirmed yet.")
        refundsDueByHand = registry.gauge(
            "refunds_due_by_hand", "Due refunds that a person pays out, such as cash.")
        paymentsOverdue = registry.gauge(
            "payments_overdue", "Payments that have been open for too long.")
    }
}
