/// The linearizability checker's rules for one hold: how requests and the payment provider's
/// reports change it, and which answers are true of it. They follow the API's contract, and share
/// no code with the inventory. `SaleState` decides whether seats are free.
///
/// A hold is *lapsed* once its deadline has passed, and `expired` once the cluster has recorded
/// that. `HoldFacts.mayEnd` is false while an answer elsewhere in the history shows a change that
/// the hold hasn't had yet. `kept` has a bit for each seat that the hold still has.
extension HoldState {
    /// The hold's state after a request sent at `call`, or nil if the request has no effect.
    func after(_ effect: Effect, of facts: HoldFacts, askedAt call: Int64) -> HoldState? {
        var state = self
        if status == .held, !facts.isUsable(self, at: call) { return nil }
        switch effect {
        case .accept(let body):
            guard status == .absent else { return nil }
            state.status = .held
            state.body = body
            state.kept = facts.bodies[Int(body)].allSeats
        case .release:
            guard status == .held, facts.mayEnd(state) else { return nil }
            state.status = .released
        case .amend(let amendment):
            // `ofKey` has the bits of all amendments with this idempotency key, of which only one
            // may apply. A hold is extended only once.
            guard status == .held, amended & amendment.ofKey == 0,
                !(amendment.extends && isExtended)
            else { return nil }
            state.isExtended = isExtended || amendment.extends
            state.kept &= ~amendment.dropped
            state.amended |= amendment.bit
            // Dropping the last seat releases the hold.
            if state.kept == 0 {
                guard facts.mayEnd(state) else { return nil }
                state.status = .released
            }
        case .pay(let payment):
            guard status == .held, payments[payment] == .none else { return nil }
            state.status = .paying
            state.payments[payment] = .open
        case .cancel:
            // A hold has an order to cancel only once a payment has begun.
            guard !payments.isEmpty, status != .paying, !isCancelled else { return nil }
            if status == .held, !facts.mayEnd(state) { return nil }
            state.isCancelled = true
            switch status {
            case .held, .booked: state.status = .released
            case .lapsed: state.status = .expired
            case .absent, .paying, .released, .expired: break
            }
        }
        return state
    }

    /// The hold's state after the provider's report on a payment. Nil if the report is impossible
    /// or changes nothing.
    func after(_ report: ProviderReport, on payment: UInt8) -> HoldState? {
        var state = self
        let isOpen = payments[payment] == .open
        switch report {
        case .declined:
            guard isOpen else { return nil }
            state.payments[payment] = .declined
            if status == .paying { state.status = .held }
        case .cancelled:
            guard isOpen else { return nil }
            state.payments[payment] = .cancelled
            if status == .paying { state.status = .expired }
        case .booked:
            // A late success books a hold that has ended, too, if its seats are still free.
            guard canStillBePaid(payment), status != .booked, !isCancelled, kept != 0 else {
                return nil
            }
            state.payments[payment] = .paid
            state.status = .booked
        case .givenBack:
            // The payment that the seats are locked for always books them, so it isn't given back.
            guard canStillBePaid(payment), !(isOpen && status == .paying) else { return nil }
            state.payments[payment] = .paid
        }
        return state
    }

    private func canStillBePaid(_ payment: UInt8) -> Bool {
        switch payments[payment] {
        case .open, .declined, .cancelled: true
        case .none, .paid: false
        }
    }

    /// Whether the claim is true of this state.
    func fulfils(_ claim: Claim) -> Bool {
        switch claim {
        case .seen(let observed):
            // A nil field wasn't shown in the answer, and matches anything. Amendments are bit
            // masks: all required ones must have been made, and none of the excluded ones.
            observed.statuses.contains(status) && kept == (observed.kept ?? kept)
                && body == (observed.body ?? body)
                && isExtended == (observed.isExtended ?? isExtended)
                && (amended & observed.amendment) == observed.amendment
                && (amended & observed.notAmended) == 0
        case .absent: status == .absent
        case .otherBody(let body): status != .absent && self.body != body
        case .extended: isExtended && status == .held
        case .unordered: payments.isEmpty
        case .cancelled: isCancelled
        case .payment(let claim, let payment, let kept):
            fulfils(claim, payments[payment]) && self.kept == (kept ?? self.kept)
        }
    }

    /// Whether the answer to a commit (a request to pay) is true. That depends on the commit's own
    /// payment, if any, and on the hold's state.
    private func fulfils(_ claim: PaymentClaim, _ payment: Payment) -> Bool {
        let isSettled = payment == .cancelled || payment == .paid
        switch claim {
        case .booked: return status == .booked && payment != .declined
        case .underWay: return status == .paying && payment == .open
        case .declined:
            // The payment bought nothing, and the hold is still live (or its expiry isn't
            // recorded).
            let isUnended = status == .held || status == .paying || status == .lapsed
            return payment == .declined || isSettled && isUnended
        case .otherUnderWay: return status == .paying && payment == .none
        // This payment may even be open still, if an earlier one has succeeded late and the order
        // was then cancelled.
        case .released: return status == .released && payment != .declined
        case .expired:
            return StatusSet.expired.contains(status) && (payment == .none || isSettled)
        }
    }
}

/// A report that a payment provider may send about a payment at any time.
enum ProviderReport: CaseIterable {
    case declined
    case cancelled
    /// The payment succeeded, and the hold is booked.
    case booked
    /// The payment succeeded, and is refunded.
    case givenBack
}
