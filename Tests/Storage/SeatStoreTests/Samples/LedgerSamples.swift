import Inventory
import Primitives

extension RowSample {
    static let ledgers =
        others(
            "772d743 payment", \.payments, payment(1, order: 1),
            ["with movements": { ($0.storedMovements, $0.paidEntry) = ([.blank], 7) }])
        + others(
            "772d743 refund", \.refunds, refund(1, payment: 1),
            ["waiting, for another order": { ($0.wait, $0.beneficiary) = (.balance, 2) }])

    static let creditors =
        others(
            "8ba0282 refund", \.refunds, refund(1, payment: 1),
            [
                "renewed and paid out": {
                    ($0.renewed, $0.original, $0.payoutMethod) = (5, 1, "cash")
                }
            ]
        )
        + others(
            "8ba0282 terms of a hold", \.terms.holds,
            HoldTermsRow(holdNumber: 3, pool: 0, exchangedOrder: 0, exchangedSeats: []),
            [
                "with a former holder": {
                    ($0.formerHolders, $0.inheritedFingerprints) = ([.blank], 7)
                }
            ])
}
