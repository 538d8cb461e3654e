/// How much work one step may still do for wishes. A unit is about 2 ns. These prices decide which
/// entry makes an offer, so they are rules, and can only change with a feature level.
struct WishBudget: Sendable {
    enum Work: Int {
        /// Comparing a wish's summary with the free seats.
        case summary = 1
        /// Looking at a row of seats, or at one seat in it.
        case glance = 8
        /// Looking at a section for a pick.
        case section = 40
        /// Finding a rank's wish, or reading its pick.
        case rank = 200
        /// Choosing seats for a pick.
        case choice = 500
        /// Holding one seat.
        case seat = 250
        /// Changing a wish's row.
        case row = 600
        case offer = 4_000
    }

    static let ofEntry = WishBudget(units: 1_000_000)

    static let wasteAllowedPerOffer = 200_000

    private(set) var units: Int

    private init(units: Int) { self.units = units }

    /// As much as the rest of an expiry step would take.
    init(_ step: StepBudget) { units = Int(step.remaining) * 1_000 }

    var isSpent: Bool { units <= 0 }

    /// At least one.
    func count(of work: Work) -> Int { max(1, units / work.rawValue) }

    mutating func pay(_ work: Work, _ count: Int = 1) { units -= work.rawValue * count }
}
