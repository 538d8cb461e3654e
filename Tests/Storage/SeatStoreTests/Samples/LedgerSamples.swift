import Inventory
import Primitives

extension RowSample {
    static let ledgers =
        others(
            "772d743 payment", \.payments, payment(1, order: 1),
            [
                "with movements": {
                    $0.storedMovements = [.blank]
                    $0.paidEntry = 7
                }
            ])
        + others(
            "772d743 refund", \.refunds, refund(1, payment: 1),
            [
                "waiting, for another order": {
                    $0.wait = .balance
                    $0.beneficiary = 2
                }
            ])

    static let creditors =
        others(
            "8ba0282 refund", \.refunds, refund(1, payment: 1),
            [
                "renewed and paid out": {
                    $0.renewed = 5
                    $0.original = 1
                    $0.payoutMethod = "cash"
                }
            ]
        )
        + others(
            "8ba0282 terms of a hold", \.terms.holds,
            HoldTermsRow(holdNumber: 3, pool: 0, exchangedOrder: 0, exchangedSeats: []),
            [
                "with a former holder": {
                    $0.formerHolders = [.blank]
                    $0.inheritedFingerprints = 7
                }
            ])
        + others(
            "unreleased terms of a hold", \.terms.holds,
            HoldTermsRow(holdNumber: 3, pool: 0, exchangedOrder: 0, exchangedSeats: []),
            ["with a first hold": { $0.firstHold = 2 }])
}
