/// The version of the rules by which an entry is applied, and of the commands that it may contain.
///
/// During a rolling upgrade, nodes of two versions apply the same log and must reach the same
/// state. So a rule changes only with a new level, every entry states its level, and a leader
/// writes entries of a new level only once every member supports it. The code keeps the old rule
/// too, because old entries must replay as they first ran.
///
/// For example, since level 5 an order that costs nothing is booked without a payment provider
/// (`booksFreeOrders`). While two nodes support level 5 and the third only level 4, the leader
/// writes entries of level 4, and all three nodes follow the old rule. Once the third node is
/// upgraded, new entries have level 5 and follow the new rule.
package struct FeatureLevel: RawRepresentable, Hashable, Comparable, Sendable {
    package var rawValue: UInt16
    package init(rawValue: UInt16) { self.rawValue = rawValue }

    package static let first = FeatureLevel(rawValue: 1)
    package static let second = FeatureLevel(rawValue: 2)
    package static let third = FeatureLevel(rawValue: 3)
    package static let fourth = FeatureLevel(rawValue: 4)
    package static let fifth = FeatureLevel(rawValue: 5)
    package static let sixth = FeatureLevel(rawValue: 6)
    package static let seventh = FeatureLevel(rawValue: 7)
    package static let eighth = FeatureLevel(rawValue: 8)
    package static let ninth = FeatureLevel(rawValue: 9)
    package static let tenth = FeatureLevel(rawValue: 10)
    package static let eleventh = FeatureLevel(rawValue: 11)
    package static let twelfth = FeatureLevel(rawValue: 12)
    package static let thirteenth = FeatureLevel(rawValue: 13)
    /// The level of this program. Releases have levels 3 and 8 to 12, whose rules never change.
    package static let current = thirteenth

    package static func < (a: FeatureLevel, b: FeatureLevel) -> Bool { a.rawValue < b.rawValue }
}

// Rules that have changed. Each property is true if an entry of this level follows the new rule.
// The glossary explains the terms of the sale, such as turn, lobby, wish and move.
extension FeatureLevel {
    /// Whether a payment that succeeds after its hold has ended counts against the event's
    /// `maxSeatsPerUser`.
    var limitsLatePayments: Bool { self >= .fourth }
    /// Whether a hold can still use its one extension after an attempt that added no time.
    var keepsIdleExtensions: Bool { self >= .fourth }
    /// Whether a payment's token is forgotten once the provider has answered.
    var forgetsTokens: Bool { self >= .fourth }
    /// Whether orders that cost nothing are booked without a provider.
    var booksFreeOrders: Bool { self >= .fifth }
    /// Whether changes of orders are kept for readers of the feed.
    package var keepsFeed: Bool { self >= .fifth }
    /// Whether a row may have a price of its own.
    var pricesRows: Bool { self >= .seventh }
    /// Whether a refund's id is derived from what is refunded, whatever its command says.
    var derivesRefundIDs: Bool { self >= .ninth }
    /// Whether an order remembers when it lost seats, and who had it before.
    var retainsOrderHistory: Bool { self >= .ninth }
    /// Whether everything that the feed mentions stays as long as the feed does.
    var retainsFeedReferences: Bool { self >= .ninth }
    /// Whether turns in a waiting room end by a `TurnClock`, which stops while the sale is closed.
    /// From this level on, adding seats to a hold needs a turn too.
    var keepsTurns: Bool { self >= .ninth }
    /// Whether a new waiting room gives users who missed their turn another place.
    var offersRejoin: Bool { self >= .ninth }
    /// Whether a new draw also depends on the list of participants.
    var drawsEntries: Bool { self >= .ninth }
    /// Whether the limit of a step that ends holds counts seats instead of holds.
    var countsEndedSeats: Bool { self >= .ninth }
    /// Whether a seller's money is due back if the seats that it was meant to exchange are gone.
    var owesSellersMoney: Bool { self >= .ninth }
    /// Whether the files record that entries of this level were applied.
    package var isStored: Bool { self >= .ninth }
    /// Whether holds and orders remember all the seats that they had, and holds remember many
    /// changes.
    var remembersSeats: Bool { self >= .ninth }
    /// Whether seats that are given back are set off against the seats that replace them.
    var countsExchanges: Bool { self >= .ninth }
    /// Whether only an organizer can exchange one user's seats for another user's.
    package var keepsHolders: Bool { self >= .ninth }
    /// Whether a text can replace another one that looks the same but has other bytes.
    var storesLookalikes: Bool { self >= .ninth }
    /// Whether an allotment's code matches regardless of case, spaces and hyphens.
    var matchesTypedCodes: Bool { self >= .ninth }
    /// Whether the cluster, when it chooses seats, takes those beside free accessible seats last.
    var sparesCompanionSeats: Bool { self >= .ninth }
    /// Whether `offSaleAt` only ends the sale to the public, and may be after the show's start.
    var keepsTillsOpen: Bool { self >= .ninth }
    /// Whether orders of archived events may leave memory. Every member can then read such files.
    var shelvesOrders: Bool { self >= .tenth }
    /// Whether an expiry step deletes the rows of forgotten events only if it also trims the feed.
    var purgesOnlyWithFeed: Bool { self >= .tenth }
    /// Whether an exchange may keep a seat, by naming it on both sides.
    var keepsSeatsInExchanges: Bool { self >= .tenth }
    /// Whether an order remembers which payments hold its fees, and which refunds it has made for
    /// other events.
    var tracesMoney: Bool { self >= .tenth }
    /// Whether a hold keeps its prices for ticket types when the organizer changes the event's
    /// prices.
    var keepsTypePrices: Bool { self >= .tenth }
    /// Whether a lobby counts as closed from the sale's opening time, even if the entry that closes
    /// it comes later, and a ballot's free seats are recorded at the closing. An empty waiting room
    /// and a draft event keep their lobbies open.
    var fixesDraws: Bool { self >= .tenth }
    /// Whether wishes have these limits: an offer ends with its show, a wish ends with its sale, a
    /// wish must ask for seats that the venue has, and it can't overtake the buyers in a waiting
    /// room.
    var boundsWishes: Bool { self >= .tenth }
    /// Whether later changes leave an issued certificate as it is, and an offer keeps its
    /// `AdmissionBasis` when seats are added.
    var sealsCertificates: Bool { self >= .tenth }
    /// Whether the door remembers every conflict, and an exit whose entry isn't reported yet.
    var keepsDoorRecords: Bool { self >= .tenth }
    /// Whether a payment that succeeds after its hold has ended can still finish a move.
    var pledgesForLatePayments: Bool { self >= .tenth }
    /// Whether the feed reports the former start of a show that has moved.
    var reportsFormerStarts: Bool { self >= .tenth }
    /// Whether an event's log says who settled a seller's payment.
    var logsSettlements: Bool { self >= .tenth }
    /// Whether the feed says that an order's tickets must be sent to their holder again.
    var marksChangedTickets: Bool { self >= .tenth }
    /// Whether the new seats of an exchange get the ticket types of the old ones.
    package var inheritsTicketTypes: Bool { self >= .tenth }
    /// Whether a change of an event stores its `DateHistory`.
    var storesDateHistory: Bool { self >= .eleventh }
    /// Whether movements of money never change, and a lost dispute settles the refunds it covers.
    package var keepsLedger: Bool { self >= .eleventh }
    /// Whether an order remembers that its holder was erased.
    var marksErasedHolders: Bool { self >= .eleventh }
    /// Whether an order can give back the fees of the orders that it has replaced.
    var inheritsFees: Bool { self >= .eleventh }
    /// Whether an exchange for seats of another event needs no turn in the waiting room, like an
    /// exchange within one event.
    var promisesMovedSeats: Bool { self >= .eleventh }
    /// Whether every cancellation at an archived event makes its latest certificate out of date.
    var outdatesCertificates: Bool { self >= .eleventh }
    /// Whether a commit without a provider is refused if its hold costs money.
    var refusesWithoutProvider: Bool { self >= .twelfth }
    /// Whether a change of an event stores its `EndedPause`.
    var keepsShowsAfterPauses: Bool { self >= .twelfth }
    /// Whether sellers can change a pay-later order, the feed reports it, and nobody can pay for it
    /// once its show is cancelled.
    package var managesPayLaterOrders: Bool { self >= .twelfth }
    /// Whether an order remembers the former holders that its refunds belong to, and learns that
    /// another event's refund for it has bounced.
    package var keepsCreditors: Bool { self >= .twelfth }
    /// Whether refunds still go to the latest payment first after an exchange.
    package var keepsRefundOrder: Bool { self >= .twelfth }
    /// Whether a second person's report that they have paid out the same refund is refused.
    var refusesSecondPayouts: Bool { self >= .twelfth }
    /// Whether a lost dispute can still be won.
    var reversesDisputes: Bool { self >= .twelfth }
    /// Whether an exchange gets the corrections that its old order has had since the hold.
    var followsCorrections: Bool { self >= .twelfth }
    /// Whether a seller's report that they have the money gets the same answer each time.
    var hasFinalReports: Bool { self >= .thirteenth }
    /// Whether the feed reports a show's new end, and a change of its venue.
    var reportsEndsAndVenues: Bool { self >= .thirteenth }
    /// Whether each seat that a hold takes follows the hours of its own allotment, or the public's.
    var appliesHoursBySeat: Bool { self >= .thirteenth }
    /// Whether a new unmatched webhook replaces the oldest one once their limit is reached.
    var evictsWebhooks: Bool { self >= .thirteenth }
    /// Whether a refund that succeeds late also settles the later refunds that owe the same money.
    var confirmsRenewals: Bool { self >= .thirteenth }
}

// Features that a leader doesn't use until every member supports them.
extension FeatureLevel {
    package var hasArchiving: Bool { self >= .second }
    package var hasFailedRefunds: Bool { self >= .fifth }
    package var hasTrackedPayments: Bool { self >= .fifth }
    package var hasWaitingRooms: Bool { self >= .sixth }
    package var hasCertificates: Bool { self >= .ninth }
    package var hasAnnotations: Bool { self >= .ninth }
    package var hasDrawings: Bool { self >= .ninth }
    package var hasSignedCommands: Bool { self >= .ninth }
    package var hasMoves: Bool { self >= .ninth }
    package var hasSellerExemptions: Bool { self >= .ninth }
    package var hasFares: Bool { self >= .ninth }
    package var hasHistoriesInTags: Bool { self >= .ninth }
    package var hasDisputes: Bool { self >= .ninth }
    package var hasLanguages: Bool { self >= .tenth }
}
