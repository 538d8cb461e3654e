import HTTPProtocol

// The report with which tests count the money that a stand-in (a test double of a payment provider)
// has taken.

/// Money that a payment took.
package struct Charge: Hashable, Sendable {
    /// Holdfast's payment id, or nil if the request didn't include one.
    package var attempt: String?
    /// The provider's id.
    package var payment: String
    /// In the provider's minor units.
    package var amount: Int64
    package var refunded: Int64
    /// In uppercase.
    package var currency: String
    /// The amount that lost disputes have taken back.
    package var lost: Int64 = 0
    /// The amount that the provider has withdrawn for an open dispute.
    package var withheld: Int64 = 0
    /// The report lists it only for a charge without an `attempt`, which a shop has made itself.
    var metadata: [Metadatum] = []
}

/// `GET /charges`: lists the money taken and refunded, so that people and tests can count it. No
/// real provider has this page.
///
///     {"totals":[{"currency":"EUR","count":2,"amount":900,"amount_refunded":450}],
///      "data":[{"attempt_id":"pay_…","payment_id":"pi_…","status":"succeeded",…},…]}
struct ChargeReport {
    private struct Total {
        let currency: String
        var count = 0
        var amount: Int64 = 0
        var refunded: Int64 = 0
    }

    private let charges: [Charge]
    /// By currency, in the order of their first charges.
    private var totals: [Total] = []

    init(_ charges: [Charge]) {
        self.charges = charges
        for charge in charges {
            let index = totals.firstIndex { $0.currency == charge.currency } ?? totals.count
            if index == totals.count { totals.append(Total(currency: charge.currency)) }
            totals[index].count += 1
            totals[index].amount += charge.amount
            totals[index].refunded += charge.refunded
        }
    }

    var json: [UInt8] {
        var body: [UInt8] = []
        body.appendJSONObject { report in
            report.array("totals") { array in
                for total in totals {
                    array.object { object in
                        object.field("currency", total.currency)
                        object.field("count", total.count)
                        object.field("amount", total.amount)
                        object.field("amount_refunded", total.refunded)
                    }
                }
            }
            report.array("data") { array in
                for charge in charges { array.object { charge.writeCharge(to: &$0) } }
            }
        }
        return body
    }
}

extension Charge {
    fileprivate func writeCharge(to object: inout JSONObjectWriter) {
        object.field("attempt_id", attempt)
        object.field("payment_id", payment)
        object.field("status", "succeeded")
        object.field("amount", amount)
        object.field("currency", currency)
        object.field("amount_refunded", refunded)
        if lost > 0 { object.field("amount_lost", lost) }
        if withheld > 0 { object.field("amount_withheld", withheld) }
        if attempt == nil, !metadata.isEmpty { metadata.writeMetadata(to: &object) }
    }
}
