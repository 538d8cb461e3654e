/// Limits how long one log entry may spend on matching wishes with free seats, so that a long
/// waiting list can't stall the node.
///
/// The work is counted and not timed, because every node must stop at the same wish. A unit is
/// about 2 ns. For example, an entry has 1,000,000 units, and an offer of two seats costs 4,500
/// besides the search. These costs decide which entry makes an offer. Nodes of different versions
/// must agree on that, so a cost can only change with a new `FeatureLevel`.
struct WishBudget: Sendable {
    /// A piece of work. The raw value is its cost in units.
    enum Work: Int {
        /// Comparing a wish's summary with the free seats.
        case summary = 1
        /// Looking at a row of seats, or at one seat in it.
        case seatRow = 8
        /// Looking at a section for a *pick*, which says what seats a wish wants.
        case section = 40
        /// Finding a rank's wish, or reading its pick.
        case rank = 200
        /// Choosing seats for a pick.
        case choice = 500
        /// Holding one seat.
        case seat = 250
        /// Changing a wish's row.
        case row = 600
        /// Making an offer's hold.
        case offer = 4_000
    }

    /// The budget for the searches that one entry's commands begin: about 2 ms.
    static let ofEntry = WishBudget(units: 1_000_000)

    /// The work that a search may spend for each offer without counting as wasteful. After too much
    /// waste, the search no longer holds up the public (`WishSearch.isOverdue`).
    static let wasteAllowedPerOffer = 200_000

    private(set) var units: Int

    private init(units: Int) { self.units = units }

    /// The budget inside an expiry step, which the leader proposes for timed work. A step counts
    /// its work in seats, and each of those is worth 1,000 units.
    init(_ step: StepBudget) { units = Int(step.remaining) * 1_000 }

    var isSpent: Bool { units <= 0 }

    /// How many pieces of this work the budget still allows, but at least one.
    func count(of work: Work) -> Int { max(1, units / work.rawValue) }

    mutating func pay(_ work: Work, _ count: Int = 1) { units -= work.rawValue * count }
}
