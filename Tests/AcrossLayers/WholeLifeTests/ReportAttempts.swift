import Inventory

// What a seller passes on from a provider of their own.
extension Attempt {
    static let unusedMoney = [
        Attempt("twice, to be refunded if unused") { show, _ in
            show.payments.flatMap { payment in
                ["pi_1", "pi_2"].map {
                    var report = SettlePayment(payment: payment.id, isPaid: true, reference: $0)
                    report.refundsIfUnused = true
                    return .settlePayment(report)
                }
            }
        }
    ]

    static let payouts = [[.pending], Payout.Status.allCases].map { statuses in
        Attempt(statuses.map(\.rawValue).joined(separator: " and ")) { show, _ in
            show.refunds.filter(\.isByHand).flatMap { refund in
                statuses.map {
                    var report = ObserveRefund(refund: refund.id, reference: "re", status: .paidOut)
                    report.payoutStatus = $0
                    return .observeRefund(report)
                }
            }
        }
    }
}
