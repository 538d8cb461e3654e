// Turns a purchase (`POST …/commit`) into the command that pays for a hold.
//
// The request's form decides which. A buyer's card token becomes `BeginPayment`, and the leader
// then calls the provider. A till that already has 45 EUR in cash gets `BookPaid`, which books the
// seats at once. A till that is still collecting gets `BeginPayment` for the provider `external`,
// which nobody calls.

import Inventory
import Primitives

extension NodeCore {
    mutating func plan(_ payment: NewPayment) -> Plan {
        let command = command(of: payment)
        let shard = payment.hold.shard
        // Here and below, `dryRun(…) == nil` means that the command would change the state. So
        // these checks refuse only new payments, and a repeated request gets its first answer
        // again.
        if isOurs(payment.hold), inventory.paymentCount(ofHold: payment.hold) >= Self.paymentsMax,
            dryRun(.shard(shard, command)) == nil
        {
            return .refuse(.limitExceeded(.payments(max: UInt32(Self.paymentsMax))))
        }
        // A restore from a backup keeps the holds that were offered to people on the waiting list.
        // Their seats may have been sold after the backup, so they can't be bought until the
        // organizer resumes the sale.
        if isRestored, isOurs(payment.hold), inventory.isUncheckedOffer(payment.hold),
            dryRun(.shard(shard, command)) == nil
        {
            return .refuse(.saleClosed(.paused))
        }
        // An exchange can't be a pay-later order, because the old seats would have to stay as they
        // are for as long as that order lasts.
        if case .paying(_, isPayLater: true) = payment.form, isOurs(payment.hold),
            let terms = inventory.hold(payment.hold)?.terms,
            terms.exchange != nil || terms.move != nil
        {
            return .refuse(.optionRefused(.exchangeReserved))
        }
        // If the hold replaces seats of another event, those must be locked (pledged) first.
        // `pledge` returns the plan for that, or nil if there is nothing to lock.
        let plan =
            pledge(before: .shard(shard, command), of: payment.hold)
            ?? proposal(command, of: payment.hold, .hold)
        // `takesOwnPayments` means that the shop collects all money itself, so there is no provider
        // to charge a token.
        switch payment.form {
        case .token(let token) where !token.isEmpty && !takesOwnPayments: return plan
        // The buyer pays in the provider's own window, so no token is needed.
        case .token where configuration.paysInWindow: return plan
        case .token:
            // Without a token that can be charged, only a free hold can be bought.
            let hold = isOurs(payment.hold) ? inventory.hold(payment.hold) : nil
            let costsMoney = (hold?.amount ?? 0) > 0
            if costsMoney, dryRun(.shard(shard, command)) == nil {
                return takesOwnPayments ? .refuse(.noProvider) : .answer(.tokenMissing)
            }
            return plan
        case .paid, .paying: return plan
        }
    }

    private func command(of payment: NewPayment) -> ShardCommand {
        var command = BeginPayment(
            hold: payment.hold, key: payment.key, token: "",
            provider: configuration.paymentProvider,
            payment: PaymentID(beside: payment.hold, bits: payment.paymentBits),
            order: OrderID(beside: payment.hold, bits: payment.orderBits),
            deadline: configuration.paymentDeadline)
        command.annotations = payment.annotations
        command.expectedAmount = payment.expectedAmount
        switch payment.form {
        case .token(let token):
            if !takesOwnPayments { command.token = token }
        case .paid(let method, let reference, let amount, let currency):
            var booking = BookPaid(
                hold: command.hold, key: command.key, payment: command.payment,
                order: command.order, method: method, reference: reference, amount: amount,
                currency: currency)
            booking.annotations = command.annotations
            booking.expectedAmount = command.expectedAmount
            return .bookPaid(booking)
        case .paying(let seconds, let isPayLater):
            if isPayLater { command.isPayLater = true }
            command.provider = PaymentRow.external
            command.deadline =
                seconds.map { .seconds(Int64($0)) } ?? configuration.sellerPaymentTimeout
            // A time limit from the seller frees the seats. The default one only reports the
            // payment as overdue.
            command.deadlineRule = seconds == nil ? .report : .free
        }
        return .beginPayment(command)
    }

    /// The most payments that one hold may have. Each payment is kept as long as its order, and
    /// needs several calls to the provider.
    private static let paymentsMax = 50
}
