import Inventory
import Primitives

/// Facts from an entry's commands that no row shows.
struct EntryFacts {
    /// The provider's reports on payments.
    var observed: [ObservePayment] = []
    /// Payments whose result their seller has reported.
    var settled: [PaymentID] = []
    /// How long ended holds are remembered. Nil if the entry forgets none.
    var window: Milliseconds?
    /// Whether the feed reports changes to orders.
    var hasFeed = false
    /// Whether the feed must outlive purged data.
    var retainsFeedReferences = false
    /// The holds that commands ask for.
    var asked: Set<HoldID> = []
    /// Each hold's requested options.
    var options: [HoldID: HoldOptions] = [:]
    /// Whether only an organizer exchanges one user's seats for another's.
    var keepsHolders = false
    /// Holds that sellers request or add seats to.
    var bySellers: Set<HoldID> = []
    /// New holds that sellers ask for, even with a buyer's ticket.
    var atTills: Set<HoldID> = []
    /// Whether seats that are added to a hold need a turn, and a presale's don't.
    var keepsTurns = false
    /// Events that a command cancels at once.
    var cancelled: Set<EventID> = []
    var wishing = WishFacts()

    /// Whether the hold is new, although no command asked for it.
    func isOffer(_ hold: HoldChange) -> Bool { hold.former == nil && !asked.contains(hold.row.id) }

    var hasPaymentReports: Bool { !observed.isEmpty || !settled.isEmpty }

    func speak(of payment: PaymentID) -> Bool {
        observed.contains { $0.payment == payment } || settled.contains(payment)
    }
}
