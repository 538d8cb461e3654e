/// A mistake in the rules of `Comparison`, which the repair's seeded test must find. Like the
/// core's `Mutant`, it can be planted only in a build with `-D MUTANTS`.
enum RepairBug: CaseIterable {
    case reservationForgotten, soldInAnotherName, feeForgotten, goodwillTooHigh, handoverForgotten
    case payoutForgotten, disputeForgotten, priceForgotten, blockForgotten, dueRefundUntold
    case knownPaymentIgnored, lapsedPaymentIgnored, refundedChargeBooked, pastShowBooked
    case firstOfTwoChargesBooked, unbookedSeatsOnSale, contestedSaleResumed

    #if MUTANTS
        /// Each test has its own value, so tests can run in parallel.
        static let planted = TaskLocal<RepairBug?>(wrappedValue: nil)
    #endif
}

/// Runs `mistake` only if the current test has planted `bug`.
func plant(_ bug: RepairBug, _ mistake: () -> Void) {
    #if MUTANTS
        if RepairBug.planted.get() == bug { mistake() }
    #endif
}
