import HTTPProtocol
import PaymentProviders
package import Primitives

/// The life of a payment in our test double of Razorpay: checkout, capture, refunds, and the steps
/// that follow on a timer.
///
/// For example, the buyer pays an order at `POST /checkout`, which authorizes a payment. If the
/// order has manual capture and the shop doesn't capture the payment in time, the money returns to
/// the buyer.
extension RazorpayAccount {
    /// The delay of a late authorization or a refund. At Razorpay, it is days.
    static let taskDelay = Milliseconds.seconds(5)

    func payment(_ id: String) throws(RazorpayProblem) -> RazorpayPayment {
        guard let payment = payments[id] else { throw .missing(id) }
        return payment
    }

    // MARK: the buyer

    /// `POST /checkout {"order_id":"order_…","outcome":"success"}` simulates the buyer in the
    /// provider's window, and returns what that window passes to the shop's page. With `failure`,
    /// the payment fails. With `late`, it fails and the bank authorizes it later.
    /// `"refund":"failure"` makes its refunds fail. `"discount":500` is an offer that lowers what
    /// the buyer pays, and `"fee":500` adds to it. `"dispute":"won"` or `"lost"` starts a dispute
    /// with that result.
    mutating func checkout(
        _ request: WebRequest, at now: WallTime
    ) throws(RazorpayProblem) -> WebResponse {
        guard request.method == "POST" else { throw RazorpayProblem(405, "Post the order's id.") }
        let fields = try RazorpayFields(
            of: request,
            known: ["order_id", "outcome", "refund", "discount", "fee", "dispute"])
        let id = try fields.text("order_id") ?? ""
        guard let slot = orders.slot(of: id) else { throw .missing(id) }
        guard orders[slot].payment == nil else {
            throw RazorpayProblem(reason: "order_already_paid", "This order has been paid.")
        }
        let outcome = try fields.text("outcome") ?? "success"
        guard ["success", "failure", "late"].contains(outcome) else {
            throw RazorpayProblem(field: "outcome", "outcome is success, failure or late.")
        }
        let discount = try fields.integer("discount") ?? 0
        let fee = try fields.integer("fee") ?? 0
        // A discount must leave something to pay.
        guard (0..<orders[slot].amount).contains(discount), (0..<1_000_000).contains(fee) else {
            throw RazorpayProblem(field: "discount", "An offer lowers the amount, a fee raises it.")
        }
        let disputeEnd = try fields.text("dispute")
        if let disputeEnd, !RazorpayDispute.statusSequences.contains(disputeEnd) {
            throw RazorpayProblem(field: "dispute", "This is not how a dispute ends.")
        }
        orders[slot].attempts += 1
        let payment = RazorpayPayment(
            id: ids.next("pay", at: now), order: id,
            amount: orders[slot].amount - discount + fee, currency: orders[slot].currency,
            createdAt: now,
            failsRefunds: try fields.text("refund") == "failure",
            disputeEnd: disputeEnd, state: .failed)
        payments.append(payment)
        if outcome == "success" {
            authorize(payment.id, at: now)
            return .json(200, proof(of: payment))
        }
        emit("payment.failed", [("payment", payment.json)], at: now)
        if outcome == "late" {
            schedule.add(.authorize(payment: payment.id), at: now + Self.taskDelay)
        }
        var problem = RazorpayProblem(reason: "payment_failed", "The payment failed.")
        problem.payment = payment.id
        problem.order = id
        throw problem
    }

    private func proof(of payment: RazorpayPayment) -> [UInt8] {
        var body: [UInt8] = []
        body.appendJSONObject { proof in
            proof.field("razorpay_payment_id", payment.id)
            proof.field("razorpay_order_id", payment.order)
            proof.field(
                "razorpay_signature",
                RazorpaySignature.proof(
                    order: payment.order, payment: payment.id, keySecret: keySecret))
        }
        return body
    }

    /// The bank authorizes the payment. If the order is already paid, the money is returned at once
    /// (razorpay.com/docs/payments/payments/late-authorisation).
    private mutating func authorize(_ id: String, at now: WallTime) {
        guard let slot = payments.slot(of: id), let order = orders[payments[slot].order] else {
            return
        }
        payments[slot].state = .authorized
        emit("payment.authorized", [("payment", payments[slot].json)], at: now)
        let isAlreadyPaid = order.payment != nil
        if isAlreadyPaid {
            returnUncaptured(slot, at: now)
        } else if order.capturesManually {
            schedule.add(.returnUncaptured(payment: id), at: now + order.captureTimeout)
        } else {
            capture(slot, at: now)
        }
    }

    /// Returns money that the shop has not captured. This is reported as a refund of a payment
    /// whose `captured` is false (razorpay.com/docs/webhooks/refunds).
    private mutating func returnUncaptured(_ slot: Int, at now: WallTime) {
        payments[slot].state = .returned
        let payment = payments[slot]
        let refund = RazorpayRefund(
            id: ids.next("rfnd", at: now), payment: payment.id, amount: payment.amount,
            currency: payment.currency, notes: [], speed: "normal", createdAt: now,
            state: .processed)
        refunds.append(refund)
        emit(refund, at: now)
    }

    // MARK: the shop

    /// Captures an authorized payment, in full and only once. The shop must specify the order's
    /// amount, regardless of what the buyer paid.
    mutating func capture(
        _ id: String, _ fields: RazorpayFields, at now: WallTime
    ) throws(RazorpayProblem) -> JSONFragment {
        guard let slot = payments.slot(of: id) else { throw .missing(id) }
        let payment = payments[slot]
        guard try fields.integer("amount") == orders[payment.order]?.amount else {
            throw RazorpayProblem(field: "amount", "The amount must be that of the order.")
        }
        guard try fields.text("currency") ?? "INR" == payment.currency else {
            throw RazorpayProblem(field: "currency", "The currency must be that of the payment.")
        }
        switch payment.state {
        case .authorized: break
        case .captured:
            throw RazorpayProblem(
                reason: "payment_already_captured", "This payment has already been captured.")
        case .failed, .returned:
            throw RazorpayProblem(
                reason: "payment_not_authorized", "Only authorised payments can be captured.")
        }
        guard orders[payment.order]?.payment == nil else {
            throw RazorpayProblem(reason: "order_already_paid", "This order has been paid.")
        }
        capture(slot, at: now)
        return payments[slot].json
    }

    private mutating func capture(_ slot: Int, at now: WallTime) {
        payments[slot].state = .captured
        let payment = payments[slot]
        emit("payment.captured", [("payment", payment.json)], at: now)
        if let end = payment.disputeEnd {
            schedule.add(.dispute(payment: payment.id, end: end), at: now + Self.taskDelay)
        }
        guard let orderSlot = orders.slot(of: payment.order) else { return }
        orders[orderSlot].payment = payment.id
        emit("order.paid", [("payment", payment.json), ("order", orders[orderSlot].json)], at: now)
    }

    func refund(_ id: String) throws(RazorpayProblem) -> RazorpayRefund {
        guard let refund = refunds[id] else { throw .missing(id) }
        return refund
    }

    mutating func refund(
        _ id: String, _ fields: RazorpayFields, at now: WallTime
    ) throws(RazorpayProblem) -> JSONFragment {
        guard let slot = payments.slot(of: id) else { throw .missing(id) }
        let payment = payments[slot]
        guard payment.state == .captured else {
            throw RazorpayProblem(
                reason: "payment_not_captured", "Only captured payments can be refunded.")
        }
        let rest = payment.amount - payment.refunded
        guard rest > 0 else {
            throw RazorpayProblem(
                reason: "payment_fully_refunded", "All of this payment has been refunded.")
        }
        let amount = try fields.integer("amount") ?? rest
        let least: Int64 = payment.currency == "INR" ? 100 : 1
        guard amount >= least, amount <= rest else {
            throw RazorpayProblem(
                field: "amount", "The refund must be between \(least) and \(rest).")
        }
        let speed = try fields.text("speed") ?? "normal"
        guard ["normal", "optimum"].contains(speed) else {
            throw RazorpayProblem(field: "speed", "speed is normal or optimum.")
        }
        guard amount <= balance ?? .max else {
            throw RazorpayProblem(
                reason: "NA",
                "Your account does not have enough balance to carry out the refund operation.")
        }
        balance? -= amount
        let isSettled = speed == "optimum" && !payment.failsRefunds
        let refund = RazorpayRefund(
            id: ids.next("rfnd", at: now), payment: id, amount: amount, currency: payment.currency,
            notes: try fields.notes(), speed: speed, createdAt: now,
            state: isSettled ? .processed : .pending)
        refunds.append(refund)
        payments[slot].refunded += amount
        if isSettled {
            emit(refund, at: now)
        } else {
            schedule.add(
                .settleRefund(refund.id, payment.failsRefunds ? .failed : .processed),
                at: now + Self.taskDelay)
        }
        return refund.json
    }

    private mutating func emit(_ refund: RazorpayRefund, at now: WallTime) {
        guard let payment = payments[refund.payment] else { return }
        emit(
            refund.state == .failed ? "refund.failed" : "refund.processed",
            [("refund", refund.json), ("payment", payment.json)], at: now)
    }

    // MARK: time

    package mutating func advance(to now: WallTime) {
        while let (task, time) = schedule.next(by: now) { runTask(task, at: time) }
    }

    private mutating func runTask(_ task: Task, at now: WallTime) {
        switch task {
        case .authorize(let id): authorize(id, at: now)
        case .dispute(let id, let end): openDispute(of: id, end: end, at: now)
        case .closeDispute(let id, let end): closeDispute(id, end: end, at: now)
        case .returnUncaptured(let id):
            guard let slot = payments.slot(of: id), payments[slot].state == .authorized else {
                return
            }
            returnUncaptured(slot, at: now)
        case .settleRefund(let id, let state):
            guard let slot = refunds.slot(of: id) else { return }
            refunds[slot].state = state
            let refund = refunds[slot]
            if state == .failed, let paymentSlot = payments.slot(of: refund.payment) {
                payments[paymentSlot].refunded -= refund.amount
            }
            emit(refund, at: now)
        }
    }
}
