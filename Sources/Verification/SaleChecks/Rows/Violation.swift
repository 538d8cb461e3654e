package import Primitives

/// A promise that a check has found broken: the rule, and what happened instead. The simulator and
/// the audits of the sale report all their findings in this form.
package struct Violation: Hashable, Sendable, CustomStringConvertible {
    /// The simulator prints the raw values. Raft's promises are those of the paper's figure 3.
    package enum Rule: String, Sendable {
        case electionSafety = "election safety"
        case leaderAppendOnly = "leader append-only"
        case logMatching = "log matching"
        case leaderCompleteness = "leader completeness"
        case stateMachineSafety = "state machine safety"
        /// Covers votes and acknowledgements.
        case promiseBeforeDisk = "nothing is promised before it is on disk"
        /// Also, the newest committed entry must be from the committing leader's term.
        case commitment = "only entries on a majority of disks are committed"
        /// Synced data is there when the disk is read again.
        case durability = "durability"
        case onlyCopyKept = "a node keeps the entries that the cluster has lost"
        case newestLogWins = "no election passes over a newer log that is heard"
        case lateNodeRejoins = "a late node rejoins if the cluster has lost only holds"
        case salesResume = "sales resume once a majority knows that it has every entry"
        case termSurvives = "a node's term and vote never go back"
        case doubtLasts = "a node is in doubt until it has its lost entries again"
        case alarmRaised = "a broken assumption raises its alarm"
        case equalDigests = "all nodes have equal digests"
        case stampsRise = "time stamps never go back"
        /// An entry is never applied by older rules than the entries before it.
        case levelsRise = "feature levels never go back"
        /// The log's clock is never ahead of what a majority's clocks have reached.
        case clockOfMajority = "the log's clock follows a majority"
        /// The shards' files get only rows whose entries are in the node's own log.
        case rowsBehindLog = "rows are written after the log"
        case rowsFollow = "changes start from the current row"
        case oneClaimASeat = "no seat is claimed twice"
        case conservation = "every seat is accounted for"
        case bookedOnce = "an order's seats are booked once"
        case moneyBalances = "the books balance"
        case chargedAsShown = "a buyer is charged what they were shown"
        case oneCurrency = "money only pays for seats in its own currency"
        case ownChargesNothing = "a cluster without a provider charges nobody"
        case ledgerMatches = "the ledger matches the provider's"
        case ledgerNamesPeople = "the ledger has what each person paid and got"
        case debtsListed = "a debt is listed until it is paid"
        case oneCreditor = "a debt has one creditor and one order"
        case paidOnce = "a debt is paid out once"
        case paidAsRecorded = "a till pays out what the ledger records"
        case payoutsMoveForward = "a payout's status only moves forward"
        case chargedOnce = "each reported charge is in the ledger once"
        case chargeIsNamed = "a payment names the charge that was its money"
        case refundIsNamed = "a refund comes from the payment that it names"
        case pastShowsUnsold = "late money buys a show only until it is over"
        case disputeIsSpread = "a dispute is spread over its charge's payments"
        case cashUndisputed = "no bank takes cash back"
        case correctionsStay = "an exchange keeps a corrected address"
        case refundOrderStays = "an exchange keeps the sequence of refunds"
        case ledgerOnlyGrows = "the ledger's past never changes"
        case oneOutcomeAKey = "one accepted outcome per idempotency key"
        /// Opening, prices, times and limits.
        case termsOfSale = "the organizer's terms are kept"
        case onePlaceAUser = "one place per user in a waiting room"
        case noTurnAfterOrder = "an order rules out a second turn"
        case nobodyOvertaken = "nobody jumps the queue"
        case placesLast = "no more buyers are admitted than allowed"
        case holdNeedsAdmission = "buyers get seats only during their turn"
        case turnsLast = "a turn lasts as long as promised"
        case drawUnforeseen = "nobody can predict a draw"
        case closedToAll = "nobody is admitted to a closed sale"
        case oneGuestATicket = "a ticket admits one guest at a time"
        case oneWishAUser = "one live wish per user"
        case firstWishServed = "seats go to the first wish that they fit"
        case offerAsWished = "an offer matches its wish"
        case quotaBindsWishes = "a wish beyond the quota may only wait"
        case wishesKeepTimes = "wishes are taken and served only when allowed"
        case wishEndsForReason = "a wish ends only for a reason"
        case keysBind = "a key does only what it may"
        case erasedStaysErased = "an erased name is gone"
        case pricedSeats = "a seller's hold has a price for every seat"
        case refusalStays = "a declined payment keeps its reason"
        /// Only a lost dispute can still be won.
        case disputeCloses = "a closed dispute stays closed"
        case noticesKept = "an acknowledged notice is applied or kept"
        case payLaterAmountFollows = "a reservation costs what its seats do"
        case lastWordEnds = "a payment's final result closes it"
        case onceIsEnough = "a repeated command has no further effect"
        case keysRemembered = "a repeated request is recognised by its key"
        case trueRefusal = "every refusal is justified"
        case asAsked = "accepted data is stored as sent"
        case cancellationReportsRefunds = "cancelling an event reports the refunds due"
        case seatRemembers = "a seat's history names everybody who had it"
        case eventsStay = "a past event stays as long as promised"
        case feedStays = "changes stay in the feed as long as promised"
        case filesAreSound = "a restart restores the same state"
        case verifiable = "`holdfast verify` accepts intact files"
        case expiryNotEarly = "holds don't expire early"
        case endIsFinal = "a hold can't be used after its end"
        case feedTells = "the feed reports every change once"
        case lockHolds = "seats stay locked until the provider reports the result"
        case commandBeforeCall = "the payment is in the log before the provider is called"
        /// The log explains every answer.
        case linearizability = "linearizability"
        /// Judged by a separate checker that knows only the contract.
        case contract = "answers follow the API contract"
        case answerIsFinal = "no attempt changes anything after its call's answer"
        case callTakesEffectOnce = "a call takes effect once"
        case unavailableDidNothing = "a call that gets a 503 has had no effect"
        case returnIsFinal = "a seller's report always gets the same answer"
        case convergence = "convergence"
        case service = "requests are served once the faults end"
        case invariant = "the program's own invariants hold"
        /// After minutes of real time, a run is assumed to be in an endless loop.
        case ending = "every run ends"
    }

    package var rule: Rule
    /// Describes what happened instead, including the state.
    package var what: String
    /// In virtual time. Nil if a whole run is judged.
    package var at: Milliseconds?

    package init(_ rule: Rule, _ what: String, at: Milliseconds? = nil) {
        self.rule = rule
        self.what = what
        self.at = at
    }

    package var description: String {
        let time = at.map { " at \($0.rawValue) ms" } ?? ""
        return "\(rule.rawValue)\(time): \(what)"
    }
}
