import Inventory
import NodeCore
import Primitives
import SaleChecks

/// Checks each payment that the log began against the request that asked for it.
struct CheckoutCheck {
    private(set) var violations: [Violation] = []

    init(_ history: NodeHistory, _ provider: NodeProvider, _ log: AnswerCheck) {
        for call in history.calls {
            guard case .write(.purchase(let asked)) = call.operation else { continue }
            let id = PaymentID(beside: asked.hold, bits: asked.paymentBits)
            guard let payment = log.account(of: id)?.payment else { continue }
            if case .outcome(.refused(.noProvider))? = call.answer {
                violations.append(
                    Violation(.ownChargesNothing, "\(id.text) was refused, and began"))
            }
            if let shown = asked.expectedAmount, payment.amount != shown {
                violations.append(
                    Violation(.chargedAsShown, "\(id.text) is of \(payment.amount), not \(shown)"))
            }
            if payment.provider == PaymentRow.own,
                provider.payments[id] != nil || payment.status != .declined
            {
                violations.append(
                    Violation(.ownChargesNothing, "\(id.text) is \(payment.status)"))
            }
        }
    }
}
