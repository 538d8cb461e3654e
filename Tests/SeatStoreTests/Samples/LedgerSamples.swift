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
}
