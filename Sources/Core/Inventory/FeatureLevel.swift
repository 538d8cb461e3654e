/// The version of the rules by which an entry is applied, and of the commands that it may contain.
///
/// During a rolling upgrade, nodes of two versions apply the same log and must reach the same
/// state. So a rule changes only with a new level, every entry states its level, and a leader
/// writes entries of a new level only once every member supports it. The code keeps the old rule
/// too, because old entries must replay as they first ran.
///
/// For example, while two nodes support level 16 and the third only level 15, the leader writes
/// entries of level 15, and all three nodes follow its rules. Once the third node is upgraded, new
/// entries have level 16.
package struct FeatureLevel: RawRepresentable, Hashable, Comparable, Sendable {
    package var rawValue: UInt16
    package init(rawValue: UInt16) { self.rawValue = rawValue }

    package static let v1 = FeatureLevel(rawValue: 1)
    package static let v2 = FeatureLevel(rawValue: 2)
    package static let v3 = FeatureLevel(rawValue: 3)
    package static let v4 = FeatureLevel(rawValue: 4)
    package static let v5 = FeatureLevel(rawValue: 5)
    package static let v6 = FeatureLevel(rawValue: 6)
    package static let v7 = FeatureLevel(rawValue: 7)
    package static let v8 = FeatureLevel(rawValue: 8)
    package static let v9 = FeatureLevel(rawValue: 9)
    package static let v10 = FeatureLevel(rawValue: 10)
    package static let v11 = FeatureLevel(rawValue: 11)
    package static let v12 = FeatureLevel(rawValue: 12)
    package static let v13 = FeatureLevel(rawValue: 13)
    package static let v14 = FeatureLevel(rawValue: 14)
    package static let v15 = FeatureLevel(rawValue: 15)
    package static let v16 = FeatureLevel(rawValue: 16)
    /// The level of this program. Releases have levels 3 and 8 to 15, whose rules never change.
    package static let current = v16
    /// The lowest level at which this program writes entries. Lower levels are only replayed.
    package static let oldestWritten = v15

    package static func < (a: FeatureLevel, b: FeatureLevel) -> Bool { a.rawValue < b.rawValue }
}

// Rules that have changed. Each property is true if an entry of this level follows the new rule.
// A condition on a level up to `oldestWritten` serves only to replay stored entries, so it must
// never change. The glossary explains the terms of the sale, such as turn, lobby, wish and move.
extension FeatureLevel {
    /// Whether a payment that succeeds after its hold has ended counts against the event's
    /// `maxSeatsPerUser`.
    var limitsLatePayments: Bool { self >= .v4 }
    /// Whether a hold can still use its one extension after an attempt that added no time.
    var keepsIdleExtensions: Bool { self >= .v4 }
    /// Whether a payment's token is forgotten once the provider has answered.
    var forgetsTokens: Bool { self >= .v4 }
    /// Whether orders that cost nothing are booked without a provider.
    var booksFreeOrders: Bool { self >= .v5 }
    /// Whether changes of orders are kept for readers of the feed.
    package var keepsFeed: Bool { self >= .v5 }
    /// Whether a row may have a price of its own.
    var pricesRows: Bool { self >= .v7 }
    /// Whether a refund's id is derived from what is refunded, whatever its command says.
    var derivesRefundIDs: Bool { self >= .v9 }
    /// Whether an order remembers when it lost seats, and who had it before.
    var retainsOrderHistory: Bool { self >= .v9 }
    /// Whether everything that the feed mentions stays as long as the feed does.
    var retainsFeedReferences: Bool { self >= .v9 }
    /// Whether turns in a waiting room end by a `TurnClock`, which stops while the sale is closed.
    /// From this level on, adding seats to a hold needs a turn too.
    var hasTurnClock: Bool { self >= .v9 }
    /// Whether a new waiting room gives users who missed their turn another place.
    var offersRejoin: Bool { self >= .v9 }
    /// Whether a new draw also depends on the list of participants.
    var drawsEntries: Bool { self >= .v9 }
    /// Whether the limit of a step that ends holds counts seats instead of holds.
    var countsEndedSeats: Bool { self >= .v9 }
    /// Whether a seller's money is due back if the seats that it was meant to exchange are gone.
    var owesSellersMoney: Bool { self >= .v9 }
    /// Whether the files record that entries of this level were applied.
    package var isStored: Bool { self >= .v9 }
    /// Whether holds and orders remember all the seats that they had, and holds remember many
    /// changes.
    var remembersSeats: Bool { self >= .v9 }
    /// Whether the seats that an exchange gives back are set off against the seats that replace
    /// them.
    var countsExchanges: Bool { self >= .v9 }
    /// Whether only an organizer can exchange one user's seats for another user's.
    package var keepsHolders: Bool { self >= .v9 }
    /// Whether a text can replace another one that Swift's `==` treats as equal, but that has other
    /// bytes.
    var storesLookalikes: Bool { self >= .v9 }
    /// Whether an allotment's code matches regardless of case, spaces and hyphens.
    var matchesTypedCodes: Bool { self >= .v9 }
    /// Whether the cluster, when it chooses seats, takes those beside free accessible seats last.
    var sparesCompanionSeats: Bool { self >= .v9 }
    /// Whether `offSaleAt` only ends the sale to the public, and may be after the show's start.
    var letsSellersGoOn: Bool { self >= .v9 }
    /// Whether orders of archived events may leave memory. Every member can then read such files.
    var allowsColdOrders: Bool { self >= .v10 }
    /// Whether an expiry step deletes the rows of forgotten events only if it also trims the feed.
    var purgesOnlyWithFeed: Bool { self >= .v10 }
    /// Whether an exchange may keep a seat, by naming it on both sides.
    var keepsSeatsInExchanges: Bool { self >= .v10 }
    /// Whether an order remembers which payments hold its fees, and which refunds it has made for
    /// other events.
    var tracesMoney: Bool { self >= .v10 }
    /// Whether a hold keeps its prices for ticket types when the organizer changes the event's
    /// prices.
    var keepsTypePrices: Bool { self >= .v10 }
    /// Whether a lobby counts as closed from the sale's opening time, even if the entry that closes
    /// it comes later, and a ballot's free seats are recorded at the closing. An empty waiting room
    /// and a draft event keep their lobbies open.
    var fixesDraws: Bool { self >= .v10 }
    /// Whether wishes have these limits: an offer ends with its show, a wish ends with its sale, a
    /// wish must ask for seats that the venue has, and it can't overtake the buyers in a waiting
    /// room.
    var boundsWishes: Bool { self >= .v10 }
    /// Whether later changes leave an issued certificate as it is, and an offer keeps its
    /// `AdmissionBasis` when seats are added.
    var sealsCertificates: Bool { self >= .v10 }
    /// Whether the door remembers every conflict, and an exit whose entry isn't reported yet.
    var keepsDoorRecords: Bool { self >= .v10 }
    /// Whether a payment that succeeds after its hold has ended can still finish a move.
    var pledgesForLatePayments: Bool { self >= .v10 }
    /// Whether the feed reports the former start of a show that has moved.
    var reportsFormerStarts: Bool { self >= .v10 }
    /// Whether an event's log says who settled a seller's payment.
    var logsSettlements: Bool { self >= .v10 }
    /// Whether the feed says that an order's tickets must be sent to their holder again.
    var marksChangedTickets: Bool { self >= .v10 }
    /// Whether a change of an event stores its `DateHistory`.
    var storesDateHistory: Bool { self >= .v11 }
    /// Whether movements of money never change, and a lost dispute settles the refunds it covers.
    package var keepsLedger: Bool { self >= .v11 }
    /// Whether an order remembers that its holder was erased.
    var marksErasedHolders: Bool { self >= .v11 }
    /// Whether an order can give back the fees of the orders that it has replaced.
    var inheritsFees: Bool { self >= .v11 }
    /// Whether an exchange for seats of another event needs no turn in the waiting room, like an
    /// exchange within one event.
    var exemptsMovesFromTurns: Bool { self >= .v11 }
    /// Whether every cancellation at an archived event makes its latest certificate out of date.
    var outdatesCertificates: Bool { self >= .v11 }
    /// Whether a request for tickets finds its orders by the address in its normalized form.
    var normalizesAddresses: Bool { self >= .v11 }
    /// Whether a commit without a provider is refused if its hold costs money.
    var refusesWithoutProvider: Bool { self >= .v12 }
    /// Whether a change of an event stores its `EndedPause`.
    var keepsShowsAfterPauses: Bool { self >= .v12 }
    /// Whether sellers can change a pay-later order, the feed reports it, and nobody can pay for it
    /// once its show is cancelled.
    package var managesPayLaterOrders: Bool { self >= .v12 }
    /// Whether an order remembers the former holders that its refunds belong to, and learns that
    /// another event's refund for it has bounced.
    package var keepsCreditors: Bool { self >= .v12 }
    /// Whether refunds still go to the latest payment first after an exchange.
    package var keepsRefundOrder: Bool { self >= .v12 }
    /// Whether a second person's report that they have paid out the same refund is refused.
    var refusesSecondPayouts: Bool { self >= .v12 }
    /// Whether a lost dispute can still be won.
    var reversesDisputes: Bool { self >= .v12 }
    /// Whether an exchange gets the corrections that its old order has had since the hold.
    var followsCorrections: Bool { self >= .v12 }
    /// Whether a seller's report that they have the money gets the same answer each time.
    var hasFinalReports: Bool { self >= .v13 }
    /// Whether the feed reports a show's new end, and a change of its venue.
    var reportsEndsAndVenues: Bool { self >= .v13 }
    /// Whether each seat that a hold takes follows the hours of its own allotment, or the public's.
    var appliesHoursBySeat: Bool { self >= .v13 }
    /// Whether a new unmatched webhook replaces the oldest one once their limit is reached.
    var evictsWebhooks: Bool { self >= .v13 }
    /// Whether a refund that succeeds late also settles the later refunds that owe the same money.
    var confirmsRenewals: Bool { self >= .v13 }
    /// Whether an event keeps the grace of an `EndedPause` when a second pause ends.
    var keepsGraceOfPauses: Bool { self >= .v14 }
    /// Whether the refund of a late payment for a cancelled or replaced order names that order.
    var namesOrderOfLateMoney: Bool { self >= .v14 }
    /// Whether a chargeback keeps its time in the ledger if its payment succeeds afterwards.
    var keepsEarlyChargebacks: Bool { self >= .v14 }
    /// Whether a renewed refund that fails stays settled if its original was paid, too.
    var countsExcessPayouts: Bool { self >= .v14 }
    /// Whether a price list may name single seats and runs.
    var pricesSeats: Bool { self >= .v14 }
    /// Whether sellers can report unused money, the status of a payout, and disputes.
    package var relaysProviders: Bool { self >= .v14 }
    /// Whether former price lists, and their entries in an event's log, cost only what differs.
    var keepsPriceDifferences: Bool { self >= .v15 }
    /// Whether an order's history keeps only its latest handovers.
    var limitsHandoverHistory: Bool { self >= .v15 }
    /// Whether money that arrives after its lock and its show is due back.
    var refundsAfterShows: Bool { self >= .v15 }
    /// Whether a charge for a payment without a reference is either added to it or a second charge.
    var addsReferences: Bool { self >= .v15 }
    /// Whether a dispute about cash is refused, and an event's log says who reported a dispute.
    var guardsDisputes: Bool { self >= .v15 }
    /// Whether the public sale ends with the show, unless the event has an `offSaleAt`.
    var endsSalesWithShows: Bool { self >= .v16 }
    /// Whether a change of the start must also say when a sale with an `offSaleAt` ends.
    var movesSaleEnds: Bool { self >= .v16 }
    /// Whether a seller's money after the show buys nothing even within its lock, and a timed lock
    /// that has ended takes no such money.
    var refusesMoneyAfterShows: Bool { self >= .v16 }
    /// Whether a new reference for a payment is a second charge without `refundsIfUnused`, too.
    var recordsAllCharges: Bool { self >= .v16 }
    /// Whether a hold remembers its first amount, and a higher one must be expected.
    var guardsPriceRises: Bool { self >= .v16 }
    /// Whether an exchange passes a used ticket's check-ins on to the seat that replaces it.
    var exchangesCheckIns: Bool { self >= .v16 }
    /// Whether an allotment without a code and an opening time is for sellers only.
    var guardsHouseSeats: Bool { self >= .v16 }
    /// Whether an order only gets another user with its old tickets if the request says so.
    package var guardsHandovers: Bool { self >= .v16 }
    /// Whether an event remembers the offset from UTC with which its start was meant.
    package var keepsLocalStarts: Bool { self >= .v16 }
    /// Whether a category has seats of its own, and isn't only a name for a price.
    package var categoriesOwnSeats: Bool { self >= .v16 }
    /// Whether an organizer may exchange seats during a pause.
    package var exchangesInPauses: Bool { self >= .v16 }
    /// Whether an event can have certificates.
    package var hasCertificates: Bool { self >= .v9 }
    /// Whether an entry may name the calls that asked for its commands.
    package var hasCallsInEntries: Bool { self >= .v14 }
    /// Whether the files have the keys by which archived orders are found.
    package var hasOrderLookup: Bool { self >= .v15 }
}
