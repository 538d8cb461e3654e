/// The features that a program must support to apply an entry, and the rules by which the entry is
/// applied. Nodes of two versions apply the same log and must reach the same state. So rules only
/// change with a new level, and a leader writes entries of that level once every member supports
/// it.
package struct FeatureLevel: RawRepresentable, Hashable, Comparable, Sendable {
    package var rawValue: UInt16
    package init(rawValue: UInt16) { self.rawValue = rawValue }

    /// Every program supports this.
    package static let first = FeatureLevel(rawValue: 1)
    /// Events are archived and purged.
    package static let retirement = FeatureLevel(rawValue: 2)
    /// The command that ends due holds says how long ended holds are remembered.
    package static let replayWindow = FeatureLevel(rawValue: 3)
    /// The three rules below.
    package static let strictSales = FeatureLevel(rawValue: 4)
    /// Sellers collect money themselves, parts of orders can be cancelled, and changes have a feed.
    package static let checkouts = FeatureLevel(rawValue: 5)
    /// Events have waiting rooms.
    package static let waitingRooms = FeatureLevel(rawValue: 6)
    /// Events can be changed after they were created.
    package static let eventChanges = FeatureLevel(rawValue: 7)
    /// The cluster can choose seats, and keep them for allotments. Seats can be exchanged, and
    /// orders handed over.
    package static let chosenSeats = FeatureLevel(rawValue: 8)
    /// Rules apply for an event's whole life.
    package static let wholeLives = FeatureLevel(rawValue: 9)
    /// A cancellation can be scheduled and taken back, past orders leave memory, and orders can be
    /// corrected.
    package static let recoveries = FeatureLevel(rawValue: 10)
    /// Events remember when they were moved, and whether they were paused before their start.
    package static let eleven = FeatureLevel(rawValue: 11)
    /// The level of the first released version.
    package static let released = replayWindow
    /// The level of this program.
    package static let current = eleven

    package static func < (a: FeatureLevel, b: FeatureLevel) -> Bool { a.rawValue < b.rawValue }
}

extension FeatureLevel {
    /// Whether a payment that succeeds after its hold has ended counts against the event's
    /// `maxSeatsPerUser`.
    var limitsLatePayments: Bool { self >= .strictSales }
    /// Whether a hold can still use its one extension after an attempt that added no time.
    var keepsIdleExtensions: Bool { self >= .strictSales }
    /// Whether a payment's token is forgotten once the provider has answered.
    var forgetsTokens: Bool { self >= .strictSales }
    /// Whether orders that cost nothing are booked without a provider.
    var booksFreeOrders: Bool { self >= .checkouts }
    /// Whether changes of orders are kept for readers of the feed.
    var keepsFeed: Bool { self >= .checkouts }
    /// Whether a refund's id is derived from what is refunded, whatever its command says.
    var derivesRefundIDs: Bool { self >= .wholeLives }
    /// Whether an order remembers when it lost seats, and who had it before.
    var retainsOrderHistory: Bool { self >= .wholeLives }
    /// Whether everything that the feed mentions stays as long as the feed does.
    var retainsFeedReferences: Bool { self >= .wholeLives }
    /// Whether turns only run while seats can be taken, and all seats that need a turn are refused
    /// without one.
    var keepsTurns: Bool { self >= .wholeLives }
    /// Whether a new waiting room gives users who missed their turn another place.
    var offersRejoin: Bool { self >= .wholeLives }
    /// Whether a new draw also depends on the list of participants.
    var drawsEntries: Bool { self >= .wholeLives }
    /// Whether a row may have a price of its own.
    var pricesRows: Bool { self >= .eventChanges }
    /// Whether the limit of a step that ends holds counts seats instead of holds.
    var countsEndedSeats: Bool { self >= .wholeLives }
    /// Whether a seller's money is due back if the seats that it was meant to exchange are gone.
    var owesSellersMoney: Bool { self >= .wholeLives }
    /// Whether the files record that entries of this level were applied.
    package var isStored: Bool { self >= .wholeLives }
    /// Whether holds and orders remember all the seats that they had, and holds remember many
    /// changes.
    var remembersSeats: Bool { self >= .wholeLives }
    /// Whether seats that are given back make room for the seats that replace them.
    var countsExchanges: Bool { self >= .wholeLives }
    /// Whether only an organizer can exchange one user's seats for another user's.
    var keepsHolders: Bool { self >= .wholeLives }
    /// Whether orders of archived events may leave memory. Every member can then read such files.
    var shelvesOrders: Bool { self >= .recoveries }
    /// Whether a step of expiry that leaves the feed alone also leaves forgotten events alone.
    var purgesOnlyWithFeed: Bool { self >= .recoveries }
    /// Whether an exchange may keep a seat, by naming it on both sides.
    var keepsSeatsInExchanges: Bool { self >= .recoveries }
    /// Whether an order remembers which payments hold its fees, and which refunds it has made for
    /// other events.
    var tracesMoney: Bool { self >= .recoveries }
    /// Whether a hold's prices for ticket types stay when the event's change.
    var keepsTypePrices: Bool { self >= .recoveries }
    /// Whether a lobby closes at the sale's opening time, however late the log learns of it, and a
    /// ballot's hall is fixed then. An empty waiting room and a draft keep their lobbies open.
    var fixesDraws: Bool { self >= .recoveries }
    /// Whether an offer ends with its show, and a wish ends with its sale, needs seats that exist,
    /// and can't overtake the buyers of a waiting room.
    var boundsWishes: Bool { self >= .recoveries }
    /// Whether no later change alters an issued certificate, or an offer's way in.
    var sealsCertificates: Bool { self >= .recoveries }
    /// Whether the door remembers every conflict, and an exit whose entry isn't reported yet.
    var keepsDoorRecords: Bool { self >= .recoveries }
    /// Whether a change of an event stores its `DateHistory`.
    var storesDateHistory: Bool { self >= .eleven }
    /// Whether a text can replace another one that looks the same.
    var storesLookalikes: Bool { self >= .wholeLives }
}
