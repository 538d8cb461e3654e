import Inventory
import Primitives

/// What an entry says that no row shows.
struct EntryWords {
    /// Of payments, on the provider's word.
    var observed: [ObservePayment] = []
    /// Payments of which their seller has said how they ended.
    var settled: [PaymentID] = []
    /// How long ended holds are remembered; nil: it forgets none.
    var window: Milliseconds?
    /// Whether changes of orders are told in the feed.
    var hasFeed = false
    /// Whether it is to outlive what is purged.
    var keepsWhatIsTold = false
    /// The holds that commands ask for.
    var asked: Set<HoldID> = []
    /// What holds asked for besides seats.
    var wishes: [HoldID: HoldWishes] = [:]
    /// Whether only an organizer exchanges one user's seats for another's.
    var keepsHolders = false
    /// Holds that sellers ask for, or for more of.
    var bySellers: Set<HoldID> = []
    /// New holds that sellers ask for, even with a buyer's ticket.
    var atTills: Set<HoldID> = []
    /// Whether seats that are added to a hold need a turn, and a presale's don't.
    var keepsTurns = false
    var wishing = WishWords()

    /// Whether the hold is new, although no command asked for it.
    func isOffer(_ hold: HoldChange) -> Bool { hold.former == nil && !asked.contains(hold.row.id) }

    var speaksOfPayments: Bool { !observed.isEmpty || !settled.isEmpty }

    func speak(of payment: PaymentID) -> Bool {
        observed.contains { $0.payment == payment } || settled.contains(payment)
    }
}
