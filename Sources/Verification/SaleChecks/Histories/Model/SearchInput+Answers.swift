extension SearchInput {
    /// Collects the facts that `HoldFacts.mayEnd` needs. Call it again after forgetting answers, or
    /// a verdict would blame the end of a hold instead of the answer that is wrong.
    mutating func noteWhatAnswersShow() {
        for hold in holds.indices { (holds[hold].begunPayments, holds[hold].droppedSeats) = (0, 0) }
        for step in steps {
            guard let hold = step.hold.map(Int.init), let claim = step.claim else { continue }
            if let payment = claim.begunPayment { holds[hold].begunPayments |= 1 << payment }
            if let kept = claim.keptSeats { holds[hold].droppedSeats |= ~kept }
        }
    }
}

extension Claim {
    /// The payment that must have begun if this claim is true.
    var begunPayment: UInt8? {
        guard case .payment(let claim, let payment, _) = self else { return nil }
        return claim == .declined || claim == .underWay ? payment : nil
    }

    fileprivate var keptSeats: UInt64? {
        switch self {
        case .seen(let observed): observed.kept
        case .payment(_, _, let kept): kept
        case .absent, .otherBody, .extended, .unordered, .cancelled: nil
        }
    }
}
