import HTTPProtocol

// An audit's figures in a report. Findings are reported separately.

extension SaleAudit {
    /// For people.
    var text: String {
        """
        orders           \(grouped(ordersConfirmed)) confirmed, \
        \(grouped(ordersCancelled)) cancelled; \(grouped(seatsBooked)) seats booked
        charges          \(grouped(charges)), of which \(grouped(refunds)) refunded; \
        \(euros(amountKept)) kept, orders cost \(euros(amountOfOrders))
        """
    }

    private func euros(_ cents: Int64) -> String {
        "EUR " + decimal(Int(cents), unit: 100, places: 2)
    }

    /// For programs.
    func writeFields(to report: inout JSONObjectWriter) {
        report.field("orders_confirmed", ordersConfirmed)
        report.field("orders_cancelled", ordersCancelled)
        report.field("charges", charges)
        report.field("refunds", refunds)
        report.field("amount_kept", amountKept)
        report.field("amount_of_orders", amountOfOrders)
    }
}
