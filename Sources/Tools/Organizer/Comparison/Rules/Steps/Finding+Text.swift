import CommandSupport
import HTTPProtocol
import Primitives

// What `holdfast order compare` prints for a line. No decision depends on these texts.

extension Comparison.Line {
    var advice: String {
        [
            doubt?.text, step?.text, finding.map { text(of: $0) },
            after.map { ", after the lines of \($0)" },
            refusal.map { ". That can't be done now: \($0)" }, seller?.hint,
        ].compactMap(\.self).joined()
    }

    private var orderID: String { order?.id ?? "" }

    private func money(_ amount: Int64) -> String { order?.money(amount) ?? "" }

    private func text(of finding: Finding) -> String {
        switch finding {
        case .unreadFile:
            return
                "unclear: no change in this file has a known type. Are they as Holdfast sent them?"
        case .unknownStatus(let status): return "unclear: \(status.advice)"
        case .order(let finding): return text(of: finding)
        case .lostOrder(let finding): return text(of: finding)
        case .money(let finding): return text(of: finding)
        case .charge(let finding): return text(of: finding)
        case .event(let finding): return text(of: finding)
        }
    }

    private func text(of finding: Finding.OfOrder) -> String {
        switch finding {
        case .openPayment:
            return "unclear: a seller had begun this payment. If it was made, or the shop is still "
                + "at it, leave it to the shop. If it has failed, run: holdfast order release \(id)"
        case .providerIsBeingAsked:
            return "unclear: the cluster is still asking its provider. Compare again later"
        case .soldAgain:
            return "tell the buyer: only /#order/\(newOrder ?? "") and its ticket codes work"
        case .unclearExchange(let seats, let lacksNewOrder):
            return "unclear: \(seats.joined(separator: " ")) of \(orderID) were exchanged, but "
                + (lacksNewOrder ? "the changes lack the new order" : "this order still has them")
        case .exchangeImpossible(let last):
            let seats = last.seats.isEmpty ? "no seats" : last.seats.joined(separator: " ")
            return
                "unclear: \(orderID) was exchanged, but one of the sales is closed, so its later "
                + "changes aren't repeated. It ended with \(seats) for \(last.holder.text), and "
                + "\(money(last.refunded ?? 0)) refunded"
        case .paidTwice(let amount, let first, let second):
            return "paid twice: \(money(amount)) was taken for \(orderID) as \"\(first)\", and "
                + "again as \"\(second)\". Return the first"
        case .bookedForOtherAmount(let paid, let booked):
            return "unclear: \(money(paid)) was paid, but changes are missing, so \(orderID) was "
                + "booked for \(money(booked))"
        case .unexplainedRefund(let amount):
            return "unclear: \(money(amount)) more of \(orderID) was refunded, but the change that "
                + "says what for is missing"
        case .feeRefunded(let refunds, let recorded):
            return "unclear: \(orderID) refunds \(money(refunds)), not \(money(recorded))"
        case .bookedWithoutSeller(let seller):
            return "note that \(orderID) was booked without the header Holdfast-Seller. The key "
                + "\(seller) won't see its refunds, so an organizer must pay them out"
        case .refundedButKeepsSeats(let amount):
            return "note that \(money(amount)) was refunded when the event was cancelled. Unless "
                + "you cancel it again, this buyer has both the seats and the money"
        }
    }

    private func text(of finding: Finding.OfLostOrder) -> String {
        let remedy = order?.isPayLater == true ? "tell the guest" : "refund"
        func seats(of owner: OrderState) -> String {
            let seats = owner.seats.filter((order?.listedSeats ?? []).contains)
            return "unclear: \(owner.user) has \(seats.joined(separator: " ")) from \(owner.id)"
        }
        switch finding {
        case .refundedByProvider:
            return "unclear: the provider has refunded this order. If it wasn't cancelled, give "
                + "the buyer the seats"
        case .seatsContested: return "unclear: somebody is buying the seats. Compare again later"
        case .seatsTaken: return "\(remedy): somebody else has the seats"
        case .eventMissing: return "honour once the event exists"
        case .eventArchived: return "unclear: the event is archived"
        case .seatsNotFreed(let owner):
            return "\(seats(of: owner)), and the change that has freed them is missing"
        case .perhapsHonoured(let owner): return "\(seats(of: owner)). Does that honour this order?"
        case .exchangedSeatsGone(let seats, let former):
            let seats = seats.joined(separator: " ")
            return "unclear: these seats replace \(seats) of \(former), which are gone"
        case .saleClosed(let status, let paid):
            let rest = paid > 0 ? " what is left after the \(money(paid)) paid back" : ""
            let other = status == .ended ? ", or admit the buyer without a ticket" : ""
            return remedy + (order?.isPayLater == true ? "" : rest + other)
                + ": the sale is \(status), so the order can't be sold again"
        }
    }

    private func text(of finding: Finding.OfMoney) -> String {
        switch finding {
        case .disputeOfLostPayment(let dispute):
            let verb = dispute.status == .lost ? "has returned" : "may return"
            return "note that the buyer's bank \(verb) \(money(dispute.amount)). Don't refund "
                + "that, even if you honour the order and cancel it later"
        case .disputeOfCash(let dispute):
            return "note that a dispute of \(money(dispute.amount)) was recorded as "
                + "\(dispute.status.rawValue), although the payment was cash. It can't be "
                + "repeated, so ask the box office before you pay a refund of this order"
        case .payoutNotDueYet(let payout): return payout.text(isDue: false)
        case .payoutWasPending(let amount, let reference):
            return "unclear: \(money(amount)) was being paid out as \"\(reference)\". Ask the "
                + "provider before anybody pays it, and report the result"
        case .surplusPayout(let payout, let other):
            let first =
                "\(money(payout.amount)) for \(orderID) was paid out\(payout.toWhom) as "
                + "\"\(payout.reference)\""
            return other.map {
                "paid twice: \(first), and also as \"\($0)\". Ask for one of them back"
            } ?? "unclear: \(first), but the cluster owes no such refund. Was it paid twice?"
        case .otherCreditor(let refund, let recorded, let current):
            let sum = money(refund.amount)
            return "unclear: is \(sum) owed to \(recorded.text), or to \(current.text)?"
        case .refundFailed(let refund):
            return "unclear: this refund of \(money(refund.amount)) failed. Was it paid out?"
        case .unusedMoneyDue(let refund, let charge):
            return "refund \(money(refund.amount)) of \"\(charge)\", unless the provider already "
                + "has: it bought nothing"
        case .payoutDue(let refund):
            return "pay out \(money(refund.amount))\(refund.toWhom): it was still due"
        case .providersRefundUnknown(let refund):
            let sum = money(refund.amount)
            return "unclear: has the provider refunded \(sum)? Compare with its export"
        }
    }

    private func text(of finding: Finding.OfCharge) -> String {
        func charged(_ amount: Int64) -> String { charge?.money(amount) ?? "" }
        switch finding {
        case .refundedTooMuch(let excess):
            return "paid twice: the provider has refunded \(charged(excess)) more than was due"
        case .refundedForUnknownSeats(let excess):
            let number = charge?.currency.text(excess) ?? ""
            return "unclear: \(charged(excess)) of \(orderID) was refunded. For which seats, if "
                + "any? If Holdfast refunded them, cancel them with --refund \(number), and "
                + "compare again"
        case .refundedForUnknownRefund(let excess):
            return "unclear: the provider has refunded \(charged(excess)) more than the ledger "
                + "shows. Confirm the open refund that it was for, so that nobody pays it again"
        case .partWithoutOrder(let amount):
            let sum = charged(amount)
            return "unclear: no order is known for \(sum) of this. Ask the buyer for the seats"
        case .chargeWithoutOrder:
            guard let charge, charge.isOurs else {
                return "unclear: is it for an order in this list, or another shop's?"
            }
            // The line shows Stripe's `ch_1`, but the shop can refund only its `pi_1`.
            let how = ", and sell them with the reference \(charge.reference)"
            return "unclear: no order is known. Ask the buyer for the seats"
                + (charge.reference == charge.id ? "" : how)
        case .chargeNotBooked(let obstacle, let owner):
            let text = "unclear: this charge isn't booked, because \(obstacle.rawValue)"
            guard let owner else { return text }
            let seats = owner.seats.filter((order?.seats ?? []).contains).joined(separator: " ")
            let remedy =
                owner.isBooked
                ? "If it was cancelled after the backup, cancel it again"
                : "If its payment has failed, run `holdfast order release \(owner.id)`"
            return "\(text). \(owner.id) has \(seats). \(remedy), and compare again. Until then, "
                + "this sale stays paused"
        case .refundDue(let amount, let isDisputed):
            return isDisputed
                ? "unclear: \(money(amount)) is due only if you win the dispute"
                : "refund \(money(amount)): it was still due"
        case .cancelledWithoutRefund:
            return order?.amount == charge?.amount
                ? "refund: the order was cancelled"
                : "unclear: the order was cancelled. Should all of the money be refunded?"
        }
    }

    private func text(of finding: Finding.OfEvent) -> String {
        let unlessMistake = "Unless that was a mistake, settle its other lines, then"
        switch finding {
        case .lostEvent(let event): return event.text
        case .eventFailed(let reason):
            return
                "run the command again, because this event isn't repaired. Its error is: \(reason)"
        case .eventClosed(let status, let payouts):
            let paid =
                payouts > 0
                ? ", and \(payouts) of its refunds were paid out. Decide before you unlock, or "
                    + "they can be paid again" : ""
            return "this event was \(status) after the backup\(paid). \(unlessMistake) run: "
                + "holdfast event \(status == .cancelled ? "cancel" : "end") \(id)"
        case .cancellationWasScheduled(let time):
            return "this event was to be cancelled at \(time). \(unlessMistake) send: PATCH "
                + "/events/\(id) {\"cancel_at\":\"\(time)\"}, or after that time run: holdfast "
                + "event cancel \(id)"
        case .venueRenamed:
            return "set the name of this venue again, if it has changed since the backup"
        case .settingChanged(let setting, let at):
            return "\(advice(for: setting)). It was changed at \(at)"
        }
    }

    private func advice(for setting: EventEdits.Setting) -> String {
        switch setting {
        case .waitingRoom: "set the waiting room again"
        case .allotment(let name) where ImportFence.Allotment(rawValue: name) != nil:
            "run `holdfast order import \(id) FILE` again, which sets the allotment \(name)"
        case .allotment(let name): "set the allotment \(name) again"
        }
    }
}

extension Doubt {
    fileprivate var text: String {
        switch self {
        case .changedSinceRestore(let id, let at):
            "unclear: has somebody else changed \(id) since the restore? Its last change was at "
                + "\(at). If not, "
        case .nameErased(let id):
            "unclear: was the name on \(id) erased since the restore? If not, "
        case .replacesVenue(let id): "unclear: does this venue replace \(id)? If so, "
        case .needsKey(let organization): "with a key of the organization \(organization), "
        }
    }
}

extension LostEvent {
    fileprivate var text: String {
        var text = "create this event again, and sell its \(orderCount) lost orders there"
        if let lost = state {
            let ids = lost.ticketTypes.joined(separator: " ")
            text =
                "create this event again as a draft, with the name \"\(lost.name)\" and the start "
                + "\(lost.startsAt)\(ids.isEmpty ? "" : " and the ticket types \(ids)"), in "
                + "\(lost.currency), at the venue \(lost.venue) or at a new one if that is lost, "
                + "then compare again; \(orderCount) orders were lost with it"
        }
        text += organization.map { ". It belongs to \($0), so " } ?? ". If an organization had it, "
        text +=
            isLocked
            ? "send the headers \"Holdfast-Seller: \(RepairLock.keyName)\" and "
                + "\"Holdfast-Organization: \(organization ?? "NAME")\""
            : "use a key of that organization"
        guard let owed else { return text }
        return text + ". It was cancelled, but the ledger needs its payments and refunds, of which "
            + "\(owed) is still owed"
    }
}
