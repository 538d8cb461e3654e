/// A bug planted on purpose, to prove that the simulator's checkers notice it (mutation testing).
///
/// The product's code states the correct rule, and then the bug on a line of its own: with `plant`,
/// or with `if Mutant.….isPlanted` if the bug leaves early. Only test builds define `MUTANTS`. In
/// all others `isPlanted` is the constant `false`, so the compiler removes these lines.
@usableFromInline package enum Mutant: String, CaseIterable, Sendable {
    /// A vote is sent before it is on the disk.
    case voteBeforeSync = "vote-before-sync"
    /// A vote is never written to the disk.
    case voteNotWritten = "vote-not-written"
    /// A node votes for every candidate of a term.
    case voteTwice = "vote-twice"
    /// A candidate wins although its log lacks entries that others have.
    case staleLogElected = "stale-log-elected"
    /// A leader that is being removed proposes the entry that removes it.
    case leaderRemovesItself = "leader-removes-itself"
    /// A follower acknowledges entries before they are on its disk.
    case acceptBeforeSync = "accept-before-sync"
    /// The leader counts its own copy before it is on its disk.
    case ownCopyUnsynced = "own-copy-unsynced"
    /// Replicas of an old term's entry are counted (Raft paper, figure 8).
    case oldTermsCounted = "old-terms-counted"
    /// A follower accepts entries without comparing the entry before them.
    case previousNotCompared = "previous-not-compared"
    /// An append that only repeats entries truncates the log.
    case truncateOnOverlap = "truncate-on-overlap"
    /// A follower adopts the leader's commit index without checking that it has the same entries.
    case commitBeyondVerified = "commit-beyond-verified"
    /// A follower adopts the commit index of a heartbeat, even if it lacks the entries.
    case heartbeatCommitUnbounded = "heartbeat-commit-unbounded"
    /// After a whole window of appends is lost, the leader sends nothing to find out.
    case lostWindowNotProbed = "lost-window-not-probed"
    /// The completion of a write counts for entries that have replaced the written ones.
    case staleCompletionCounts = "stale-completion-counts"
    /// A new leader answers reads before it knows what is committed.
    case readBeforeFirstCommit = "read-before-first-commit"
    /// A leader answers reads without checking that it still leads.
    case readWithoutQuorum = "read-without-quorum"
    /// A read is confirmed by a round of heartbeats that began before it.
    case readJoinsRound = "read-joins-round"

    /// The log reports data as synced that is only written.
    case logNotSynced = "log-not-synced"
    /// The log retries after a failed write or sync.
    case failedWriteRetried = "failed-write-retried"
    /// The log truncates damaged records as if they were a torn tail.
    case damageTakenForTail = "damage-taken-for-tail"
    /// A log whose file ends too early is taken for complete.
    case shortFileTrusted = "short-file-trusted"
    /// A node that may have lost its last entries votes for any log that is as new as the rest.
    case doubtIgnored = "doubt-ignored"
    /// A node drops entries that the others were elected without, although they may be sales.
    case onlyCopyDropped = "only-copy-dropped"
    /// A node with a wrong clock never leads, even if no other node can win.
    case wrongClockBarsOnlyCopy = "wrong-clock-bars-only-copy"
    /// A node in doubt waits for silent members, although the latest leader has kept running.
    case latestLeaderIgnored = "latest-leader-ignored"
    /// A node in doubt relies on the log of a leader that had a successor.
    case deposedLeaderTrusted = "deposed-leader-trusted"
    /// A forced election passes over a newer log that is heard.
    case newerLogPassedOver = "newer-log-passed-over"
    /// The minute of a node in doubt runs while no election could succeed.
    case minuteRunsAlone = "minute-runs-alone"
    /// A node in doubt that comes late waits a whole minute of its own.
    case waitNotShared = "wait-not-shared"
    /// A node in doubt stops waiting after a minute, although nobody has accepted a loss.
    case waitEndsUnasked = "wait-ends-unasked"
    /// A node in doubt keeps waiting after an operator has accepted the loss.
    case acceptanceIgnored = "acceptance-ignored"
    /// A node in doubt stays in the term in which it has lost entries.
    case doubtKeepsTerm = "doubt-keeps-term"
    /// A node ends its doubt as soon as it follows a leader.
    case doubtEndsEarly = "doubt-ends-early"
    /// A restart ends a doubt.
    case doubtLostInRestart = "doubt-lost-in-restart"
    /// A second loss leaves the term of the first one's doubt as it is.
    case secondTearIgnored = "second-tear-ignored"
    /// A node loses its term and vote with the end of its log.
    case termLostWithLog = "term-lost-with-log"
    /// A node trusts the term in a torn log that an earlier version has written.
    case termsNotSkipped = "terms-not-skipped"
    /// Entries count as committed although they are back only because a truncation was lost.
    case truncatedEntriesTrusted = "truncated-entries-trusted"
    /// Only the latest forced election is remembered.
    case earlierElectionsForgotten = "earlier-elections-forgotten"
    /// A late node stops for good, although the cluster lacks only holds of its log.
    case lateHoldsHalt = "late-holds-halt"

    /// Held seats are given to the next buyer who asks.
    case heldSeatsGiven = "held-seats-given"
    /// A repeated request with the same key creates another hold.
    case retryAppliedTwice = "retry-applied-twice"
    /// Seats that are released from a hold become free, but stay in the hold.
    case releasedSeatsKept = "released-seats-kept"
    /// Holds end when a leader says so, even before they are due.
    case expiryNotChecked = "expiry-not-checked"
    /// A hold expires while its payment is pending.
    case lockedSeatsExpire = "locked-seats-expire"
    /// A payment's success counts each time the provider reports it.
    case successAppliedTwice = "success-applied-twice"
    /// A late payment books seats that belong to somebody else by then.
    case lateSuccessTakesSeats = "late-success-takes-seats"
    /// A payment that came too late is not refunded.
    case lateSuccessNotOwed = "late-success-not-owed"
    /// A cancelled order is not refunded.
    case cancelledOrderNotOwed = "cancelled-order-not-owed"
    /// A second payment for an order is taken for the first, and kept.
    case chargedTwice = "charged-twice"
    /// Seats become free while their buyer is still paying at the provider.
    case freedWhileBuyerActs = "freed-while-buyer-acts"
    /// When some seats of an order are cancelled, their price is not refunded.
    case partNotOwed = "part-not-owed"
    /// After a restart, entries are applied to shards that already have them.
    case appliedAgain = "applied-again"
    /// A node forgets ended holds by its own setting instead of the one in the log.
    case ownReplayWindow = "own-replay-window"
    /// A buyer releases paid seats and keeps the order.
    case paidSeatsReleased = "paid-seats-released"
    /// A hold can be paid for after its end.
    case lapsedHoldPaid = "lapsed-hold-paid"
    /// A buyer is charged the hold's present price, although they were shown another one.
    case expectedAmountIgnored = "expected-amount-ignored"
    /// A buyer who names no amount is charged more than their hold cost at first.
    case risenAmountCharged = "risen-amount-charged"
    /// A pay-later order that has become dearer counts as paid, although its till names no amount.
    case risenAmountCollected = "risen-amount-collected"
    /// A free hold gets a price just before its commit, and the former provider is asked for it.
    case ownPaymentDriven = "own-payment-driven"
    /// One idempotency key pays for several holds.
    case purchaseKeyPerHold = "purchase-key-per-hold"
    /// An organizer can block seats that somebody has.
    case claimedSeatsBlocked = "claimed-seats-blocked"
    /// A restarted node forgets how many seats each user has.
    case claimsForgotten = "claims-forgotten"
    /// A user who joins a waiting room again gets a second place.
    case secondPlaceGiven = "second-place-given"
    /// A user who has an order gets another place in the waiting room.
    case buyerRejoins = "buyer-rejoins"
    /// A hold needs a ticket, but nobody checks whether its turn has come.
    case ticketNotAdmitted = "ticket-not-admitted"
    /// More buyers are admitted than may buy at the same time.
    case roomOverfilled = "room-overfilled"
    /// Turns run on while their event isn't on sale.
    case turnsRunWhilePaused = "turns-run-while-paused"
    /// A buyer whose turn is over can add seats to an existing hold.
    case turnOutlivedByBasket = "turn-outlived-by-basket"
    /// Seats are sold although the organizer has paused or ended the event.
    case closedEventSold = "closed-event-sold"
    /// The public can hold seats of a show that is over.
    case saleOutlastsShow = "sale-outlasts-show"
    /// A show is postponed, and its sale still ends before the former date.
    case saleEndLeftBehind = "sale-end-left-behind"
    /// A sold seat that was taken out goes on sale again once it is free.
    case takenSeatUnmarked = "taken-seat-unmarked"
    /// During a pause, an organizer exchanges seats for more seats.
    case pausedExchangeGrows = "paused-exchange-grows"
    /// A seat that is newer than its hold costs what the hall's last seat once did.
    case newSeatAtFormerPrice = "new-seat-at-former-price"
    /// A hold shows its seats' present categories.
    case newCategoryForOldHold = "new-category-for-old-hold"
    /// A hold that replaces another ignores its user's limit.
    case replacedOverLimit = "replaced-over-limit"
    /// Orders of a cancelled event are not cancelled.
    case cancelledEventKept = "cancelled-event-kept"
    /// A hold that loses seats gets the current price instead of its own.
    case newPriceForOldHold = "new-price-for-old-hold"
    /// A seat with its own price is sold at the price of its run or row.
    case seatAtRowPrice = "seat-at-row-price"
    /// After a change of prices, a pick's limit is still compared with the former prices.
    case pickedByFormerPrices = "picked-by-former-prices"
    /// A pick also accepts the next price below its `price_min`.
    case pickedBelowMinimum = "picked-below-minimum"
    /// A former price list is read without its differences from the later ones.
    case priceDifferencesIgnored = "price-differences-ignored"

    /// The cluster chooses seats for a buyer that are already taken.
    case takenSeatChosen = "taken-seat-chosen"
    /// Any code opens an allotment.
    case codeNotCompared = "code-not-compared"
    /// Any buyer can hold the seats of an allotment without a code.
    case houseSeatsOpen = "house-seats-open"
    /// The same seats are exchanged twice.
    case exchangedTwice = "exchanged-twice"
    /// After an exchange for cheaper seats, the difference is not refunded.
    case differenceKept = "difference-kept"
    /// Seats of another event pay for a hold without being kept for it.
    case movedWithoutPledge = "moved-without-pledge"
    /// A child's seat is exchanged for an adult's.
    case typeNotInherited = "type-not-inherited"
    /// A cancellation with a fee refunds nothing.
    case feeTakesAll = "fee-takes-all"
    /// The ledger shows only the last state of each refund.
    case ledgerRewritten = "ledger-rewritten"
    /// A chargeback moves in the ledger when its declined payment turns out to have succeeded.
    case earlyChargebackMoves = "early-chargeback-moves"
    /// The ledger misses a refund that comes back.
    case bounceNotPosted = "bounce-not-posted"
    /// A pay-later order's payment keeps its amount when the seats change.
    case reservationKeepsAmount = "reservation-keeps-amount"
    /// A till is paid for a pay-later order that costs something else by now.
    case reportedAmountIgnored = "reported-amount-ignored"
    /// A till is paid for a pay-later order of a cancelled show.
    case cancelledReservationPaid = "cancelled-reservation-paid"
    /// A seller is told to return the money, and the same report later books the seats.
    case refusedReportBooked = "refused-report-booked"
    /// A payment keeps the reference of its failure, so its success seems to be another till's.
    case failedReferenceKept = "failed-reference-kept"
    /// A late payment that would exceed the limit per buyer is told that its hold was released.
    case limitReportedAsRelease = "limit-told-as-release"
    /// The feed misses the end of a pay-later order.
    case releaseNotPublished = "release-not-told"
    /// A refund goes to the next holder of its order.
    case debtHandedOver = "debt-handed-over"
    /// A second report of a payout is accepted.
    case paidOutTwice = "paid-out-twice"
    /// A till pays out the amount of an older list, and the ledger records another.
    case payoutAmountIgnored = "payout-amount-ignored"
    /// A seller pays out a refund of another seller's card payment.
    case anyRefundPaidOut = "any-refund-paid-out"
    /// A seller's late report books an exchange between events that a provider has declined.
    case sellerBooksDeclinedCard = "seller-books-declined-card"
    /// A seller's money that buys nothing isn't owed back.
    case unusedMoneyKept = "unused-money-kept"
    /// A seller's second charge counts as a repeated report.
    case secondChargeDropped = "second-charge-dropped"
    /// A charge that is due back books the seats through another payment.
    case returnedMoneyBooks = "returned-money-books"
    /// Money becomes due back, although its seller was told to return it.
    case refusedMoneyOwed = "refused-money-owed"
    /// A charge is refunded without a review, although staff may have reported the same money.
    case reviewSkipped = "review-skipped"
    /// A late report for an exchange between events loses its method.
    case lateMethodLost = "late-method-lost"
    /// A dispute about a second charge is recorded for the first.
    case wrongChargeDisputed = "wrong-charge-disputed"
    /// A late report moves a payout back to an earlier status.
    case payoutMovesBack = "payout-moves-back"
    /// A refund is paid in another way while its payout is pending.
    case pendingPayoutIgnored = "pending-payout-ignored"
    /// A lost dispute covers a refund whose payout is pending.
    case pendingPayoutCovered = "pending-payout-covered"
    /// A payout begins while a dispute is open.
    case disputedPayoutBegun = "disputed-payout-begun"
    /// A refund stays confirmed after its payout has failed.
    case failedPayoutCounts = "failed-payout-counts"
    /// A refund stays confirmed, although the payout of another, which had settled it, has failed.
    case shortfallForgotten = "shortfall-forgotten"
    /// A payout in cash counts among those that the provider has seen.
    case otherMethodCounted = "other-method-counted"
    /// Money that arrives after its lock books the seats of a show that is over.
    case pastShowSold = "past-show-sold"
    /// Money that arrives after its show, but within its lock, books the seats.
    case lockOutlastsShow = "lock-outlasts-show"
    /// A report without `refund_if_unused` books the seats after its timed lock and its show.
    case lateReportBooked = "late-report-booked"
    /// A second charge without `refund_if_unused` counts as a repeated report.
    case plainChargeDropped = "plain-charge-dropped"
    /// A refund that is recorded as paid becomes due.
    case paidRefundOwed = "paid-refund-owed"
    /// An order is booked from its facts, although somebody else has one of its seats.
    case statedSeatTaken = "stated-seat-taken"
    /// An order is booked from its facts, although its payments don't cover its seats.
    case statedShortfallBooked = "stated-shortfall-booked"
    /// An order that is booked from its facts gets new ticket codes.
    case statedCodesRenumbered = "stated-codes-renumbered"
    /// A refund is due, although its order's facts say that it was paid.
    case statedRefundOwed = "stated-refund-owed"
    /// An order that is booked from facts takes its seats out of the organizer's blocks.
    case bookingEndsBlock = "booking-ends-block"
    /// A seat that is blocked until its order is booked can be allotted to other buyers.
    case blockEndsWait = "block-ends-wait"
    /// The provider is asked for a refund, although a person may have made it there.
    case foreignRefundIgnored = "foreign-refund-ignored"
    /// A charge counts as a repetition of staff's report without a reference, even that of cash.
    case chargeAfterStaffDropped = "charge-after-staff-dropped"
    /// A charge is taken for the money that staff have reported with another method.
    case methodNotCompared = "method-not-compared"
    /// A payment doesn't get the reference of the second charge that was the same money.
    case sameMoneyForgotten = "same-money-forgotten"
    /// A refund that names a payment takes its money from the newest one.
    case namedPaymentIgnored = "named-payment-ignored"
    /// A dispute is recorded for a payment in cash.
    case cashDisputed = "cash-disputed"
    /// A seller exchanges any order for tickets that only sellers may give.
    case sellersTypeUnguarded = "sellers-type-unguarded"
    /// The shop keeps the money of a cancelled order after it has won the dispute.
    case wonDisputeKept = "won-dispute-kept"
    /// A refund is paid out from an older list, and its renewal after a won dispute stays owed.
    case renewalPaidAgain = "renewal-paid-again"
    /// A notice that matches no payment yet is acknowledged, but not stored.
    case earlyNoticeDropped = "early-notice-dropped"
    /// A hold from an allotment that has closed can't gain a seat that is on public sale.
    case closedPoolBindsHold = "closed-pool-binds-hold"
    /// An allotment's seats are sold before it opens, if the hold also takes a public seat.
    case allotmentOpenedEarly = "allotment-opened-early"
    /// An event doesn't learn that another event's refund for its order has bounced.
    case bounceNotPassedBack = "bounce-not-passed-back"
    /// An exchange brings back an address that was corrected.
    case correctionLost = "correction-lost"
    /// An exchange between events misses a correction that comes after its commit.
    case reportLacksCorrection = "report-lacks-correction"
    /// After an exchange, the oldest payment is refunded first.
    case refundOrderReversed = "refund-order-reversed"
    /// The refund of late money for a replaced order doesn't name that order.
    case lateMoneyUnnamed = "late-money-unnamed"
    /// No order counts a refund once its creditor's event is forgotten.
    case forgottenDebtUncounted = "forgotten-debt-uncounted"
    /// An event owes a refund itself, although a forgotten event is making it.
    case forgottenRefundFails = "forgotten-refund-fails"
    /// Removing an order's holder leaves the names of other users who had the order.
    case creditorNotErased = "creditor-not-erased"
    /// Seats pay for those of an event with another currency.
    case currenciesMixed = "currencies-mixed"
    /// The right amount in the wrong currency pays for seats.
    case foreignMoneyTaken = "foreign-money-taken"
    /// A node without the former provider's program declines that provider's open payments.
    case lostProgramDeclines = "lost-program-declines"
    /// A restored cluster refunds money that was refunded after its backup.
    case earlierRefundsIgnored = "earlier-refunds-ignored"
    /// A wish gets its offer at once, although its sender may hold no more seats.
    case offerBeyondQuota = "offer-beyond-quota"
    /// A key of one organization acts on another's sales.
    case organizationIgnored = "organization-ignored"
    /// An erasure ends after the first shard.
    case erasureEndsEarly = "erasure-ends-early"
    /// A revoked key still works.
    case revokedKeyWorks = "revoked-key-works"
    /// The dispute of a charge for several orders is recorded for one of them.
    case disputeUnspread = "dispute-unspread"
    /// Two copies of a dispute's report choose their shares at once.
    case disputeCopiesRace = "dispute-copies-race"
    /// A ticket admits a second guest while the first is inside.
    case admittedTwice = "admitted-twice"
    /// A used ticket is exchanged for one that admits another guest.
    case usedTicketRenewed = "used-ticket-renewed"
    /// A user who wishes again gets a second wish.
    case secondWishTaken = "second-wish-taken"
    /// The public takes seats that a wish has waited for.
    case wishesOvertaken = "wishes-overtaken"
    /// After an offer, the next wish in the line is passed over.
    case wishSkipped = "wish-skipped"
    /// A party that wants to sit together is offered seats apart.
    case partySplit = "party-split"
    /// An offer gives its user more seats than the event allows.
    case offerAboveLimit = "offer-above-limit"
    /// Wishes get offers while the sale is paused.
    case offeredWhilePaused = "offered-while-paused"

    /// A leader archives and purges by its own settings, although a member keeps events for longer.
    case ownAgesUsed = "own-ages-used"
    /// A show is archived as soon as the pause that has kept it ends.
    case endedPauseIgnored = "ended-pause-ignored"
    /// An order of an archived event leaves memory, although it has changed since it became cold.
    case changedOrderEvicted = "changed-order-evicted"
    /// A node takes an order for unknown that it has loaded and evicted again.
    case evictedOrderUnknown = "evicted-order-unknown"

    /// A leader refuses a request from its own state, without checking that it still leads.
    case refusalNotConfirmed = "refusal-not-confirmed"
    /// A leader's refusal is sent although another node leads by then.
    case refusalOutlivesTerm = "refusal-outlives-term"
    /// A node answers linearizable reads from its own state.
    case readNotConfirmed = "read-not-confirmed"
    /// A client that waits for a deposed leader's entry is told that nothing was done.
    case unknownReportedAsRefused = "unknown-told-as-refused"
    /// An edge passes a 503 on, although an earlier attempt may have had an effect.
    case lostAttemptForgotten = "lost-attempt-forgotten"
    /// A node serves an attempt whose caller has closed the connection.
    case closedAttemptServed = "closed-attempt-served"
    /// A leader carries out an attempt of a call that it has answered.
    case answeredCallRepeated = "answered-call-repeated"
    /// A leader carries out an attempt from an earlier term.
    case oldTermAttemptServed = "old-term-attempt-served"
    /// A leader carries out an attempt that is older than the answers that it remembers.
    case forgottenAttemptServed = "forgotten-attempt-served"
    /// A leader carries out a call that its predecessor has carried out.
    case predecessorsCallRepeated = "predecessors-call-repeated"
    /// A new leader admits a call before it has applied its predecessors' entries.
    case callAdmittedEarly = "call-admitted-early"
    /// A node forgets the calls in its log when it restarts.
    case callsLostInRestart = "calls-lost-in-restart"
    /// Rows go to the files before the node's own log is on its disk.
    case rowsBeforeLog = "rows-before-log"
    /// A new leader's clock begins before the last stamp in the log.
    case stampGoesBack = "stamp-goes-back"
    /// A node that has just started leads by older rules than the log's last entry.
    case levelGoesBack = "level-goes-back"
    /// The log follows the clock that is furthest ahead.
    case fastestClockFollowed = "fastest-clock-followed"
    /// The log's clock follows a jump of the leader's monotonic clock.
    case monotonicJumpCounted = "monotonic-jump-counted"
    /// Of two nodes whose clocks differ, neither leads.
    case twoClocksStopSales = "two-clocks-stop-sales"
    /// A clock that is far behind the log counts as a vote for the latest clock.
    case laterClockFollowed = "later-clock-followed"
    /// A right clock whose frames are late is taken for one that was set back.
    case lateFramesCredited = "late-frames-credited"
    /// Of two clocks that run at different rates, the log follows the faster one.
    case fasterClockFollowed = "faster-clock-followed"
    /// The log follows most of the clocks that are heard, although those may be a minority.
    case heardClocksFollowed = "heard-clocks-followed"
    /// A log that has followed a slow clock doesn't catch up with the majority.
    case lagNotClosed = "lag-not-closed"
    /// A payment that took too long is given up without cancelling it at the provider.
    case cancelNotAsked = "cancel-not-asked"
    /// A payment counts as declined when the provider's response is lost.
    case lostAnswerDeclines = "lost-answer-declines"
    /// A new leader ignores payments that are still open.
    case paymentsNotResumed = "payments-not-resumed"

    /// Whether the program runs with this bug.
    @inlinable package var isPlanted: Bool {
        #if MUTANTS
            Mutant.planted == self
        #else
            false
        #endif
    }

    #if MUTANTS
        // Proof: set by the simulator's only thread, between runs.
        /// The one bug of this run.
        @usableFromInline package nonisolated(unsafe) static var planted: Mutant?
    #endif
}

/// Runs `bug` only if the simulator has planted `mutant`.
///
///     var newCommit = min(request.commit, verified)
///     plant(.commitBeyondVerified) { newCommit = min(request.commit, log.last.index) }
@inlinable @inline(__always)
package func plant<Failure>(_ mutant: Mutant, _ bug: () throws(Failure) -> Void) throws(Failure) {
    if mutant.isPlanted { try bug() }
}
