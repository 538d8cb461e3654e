import HTTPProtocol

// Compares the state after a benchmark's sale with what buyers were told during it. Each difference
// is a *finding*.
//
// For example, a buyer was told that an order for two seats is confirmed. The audit then expects
// that order once in the buyer's list, one charge of its amount at the provider, and both seats
// booked in every node's seat map.

/// An order that was confirmed to a buyer. The audit checks that the cluster still has it.
struct AcknowledgedOrder: Hashable, Sendable {
    var order: OrderReceipt
    var ending: Ending

    /// The order's latest state.
    enum Ending: Hashable, Sendable {
        case confirmed
        /// The organizer has cancelled it.
        case cancelled
    }

    /// Whether the cluster still shows the order as it was acknowledged.
    fileprivate func isKept(by shown: OrderReceipt) -> Bool {
        shown.holdID == order.holdID && shown.userID == order.userID
            && shown.seats == order.seats && shown.amount == order.amount
            && shown.status == (ending == .confirmed ? "confirmed" : "cancelled")
    }
}

/// Everything that the cluster and its payment provider report about a sale.
struct AuditEvidence: Sendable {
    /// By user, as the nodes list them.
    var orders: [(user: String, orders: [OrderReceipt])] = []
    /// One for each node.
    var maps: [SeatMap] = []
    /// Money that the provider took.
    var charges: [Charge] = []
    /// Reads that failed.
    var failures = Findings()
}

/// Audits a finished sale. Compares each order with its acknowledgement, its price and its charge,
/// and the seats of all orders with every node's seat map.
struct SaleAudit: Sendable {
    private(set) var findings: Findings
    private(set) var ordersConfirmed = 0
    private(set) var ordersCancelled = 0
    /// The total price of the confirmed orders.
    private(set) var amountOfOrders: Int64 = 0
    private(set) var charges = 0
    private(set) var refunds = 0
    /// Charged and not refunded, in minor units.
    private(set) var amountKept: Int64 = 0
    /// The order that owns each seat.
    private var owners: [SeatNumber: String] = [:]
    /// The charges that no order has claimed yet, by Holdfast's id of the payment. Any charge left
    /// at the end belongs to no order.
    private var chargeByAttempt: [String: Charge] = [:]
    private let hall: Stadium

    init(_ evidence: AuditEvidence, _ acknowledged: [AcknowledgedOrder], in hall: Stadium) {
        self.hall = hall
        findings = evidence.failures
        for charge in evidence.charges { record(charge) }
        // The acknowledged orders that no user's list has shown yet. An order may be acknowledged
        // twice, because a repeated call returns it again.
        var unlisted = Dictionary(acknowledged.map { ($0.order.orderID, $0) }) { first, _ in first }
        var listed: Set<String> = []
        for (user, orders) in evidence.orders {
            for order in orders {
                guard order.userID == user, listed.insert(order.orderID).inserted else {
                    findings.add(
                        "an order does not appear exactly once in its user's list",
                        "\(user): \(order)")
                    continue
                }
                check(order, unlisted.removeValue(forKey: order.orderID))
            }
        }
        // Sorted, so that the report is deterministic.
        for order in unlisted.keys.sorted() {
            findings.add("an acknowledged order is missing", order)
        }
        for charge in chargeByAttempt.values.sorted(by: { $0.attemptID < $1.attemptID })
        where charge.amountRefunded != charge.amount {
            findings.add("money was kept without an order", "\(charge)")
        }
        for (node, map) in evidence.maps.enumerated() { compare(map, ofNode: node + 1) }
    }

    /// The number of seats in confirmed orders.
    var seatsBooked: Int { owners.count }

    private mutating func record(_ charge: Charge) {
        charges += 1
        if charge.amountRefunded > 0 { refunds += 1 }
        amountKept += charge.amount - charge.amountRefunded
        if chargeByAttempt.updateValue(charge, forKey: charge.attemptID) != nil {
            findings.add("an attempt was charged twice", "\(charge)")
        }
    }

    private mutating func check(_ order: OrderReceipt, _ acknowledgement: AcknowledgedOrder?) {
        let paid = order.payments.filter { $0.status == "succeeded" }
        switch order.status {
        // No buyer was told that this order is confirmed, so it was allowed to fail.
        case "failed" where acknowledgement == nil: return
        // The order was cancelled after its payment was declined.
        case "cancelled" where acknowledgement == nil && paid.isEmpty: return
        case "confirmed": ordersConfirmed += 1
        case "cancelled": ordersCancelled += 1
        default: return findings.add("an order is not settled", "\(order)")
        }
        if let acknowledgement, !acknowledgement.isKept(by: order) {
            findings.add(
                "an order differs from its acknowledgement",
                "\(acknowledgement.order) is now \(order)")
        } else if acknowledgement == nil {
            findings.add("an order was never acknowledged", "\(order)")
        }
        if order.status == "confirmed" { book(order) }
        guard paid.count == 1, paid[0].amount == order.amount,
            order.amount == hall.price(of: order.seats)
        else { return findings.add("an order was not paid exactly once at its price", "\(order)") }
        if !paid[0].isExternal { check(order, chargedAs: paid[0].paymentID) }
    }

    private mutating func book(_ order: OrderReceipt) {
        amountOfOrders += order.amount
        for seat in order.seats {
            if let other = owners.updateValue(order.orderID, forKey: seat) {
                findings.add(
                    "a seat was sold twice", "\(hall.name(of: seat)): \(other), \(order.orderID)")
            }
        }
    }

    /// Expects one charge of the order's amount, refunded if the order was cancelled.
    private mutating func check(_ order: OrderReceipt, chargedAs attempt: String) {
        guard let charge = chargeByAttempt.removeValue(forKey: attempt) else {
            return findings.add("an order was never charged", "\(order)")
        }
        let refundDue = order.status == "cancelled" ? order.amount : 0
        guard charge.amount == order.amount, charge.amountRefunded == refundDue else {
            return findings.add("a charge differs from its order", "\(order) has \(charge)")
        }
    }

    private mutating func compare(_ map: SeatMap, ofNode node: Int) {
        for (number, state) in map.states.enumerated() {
            let seat = SeatNumber(number)
            // No client is left, so a seat that is still held would stay held for ever.
            let isBookedOnMap = state == .booked
            let isInOrder = owners[seat] != nil
            guard state == .held || isBookedOnMap != isInOrder else { continue }
            findings.add(
                "a seat map and the orders differ",
                "node \(node): \(hall.name(of: seat)) is \(state)")
        }
    }
}

// An audit's figures in a report. Findings are reported separately.

extension SaleAudit {
    /// The figures as text, for people.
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

    /// Writes the figures as JSON, for programs.
    func writeFields(to report: inout JSONObjectWriter) {
        report.field("orders_confirmed", ordersConfirmed)
        report.field("orders_cancelled", ordersCancelled)
        report.field("charges", charges)
        report.field("refunds", refunds)
        report.field("amount_kept", amountKept)
        report.field("amount_of_orders", amountOfOrders)
    }
}
