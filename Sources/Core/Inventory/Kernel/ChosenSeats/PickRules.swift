import Primitives

/// Chooses the seats for a *pick*, which is a request for a number of seats that doesn't name them.
/// The seats are chosen when the hold is decided. So buyers never lose a race for a particular seat
/// while enough seats are left, and the same state always gives the same choice.
extension EventShard {
    /// Chooses a hold's seats if the buyer leaves the choice to the cluster.
    /// - Returns: false if the hold names its seats.
    mutating func chooseSeats(
        for command: HoldSeats, _ plan: inout HoldPlan
    ) throws(Refusal) -> Bool {
        guard var pick = command.options?.pick else { return false }
        if let id = command.options?.category {
            pick.category = try events[plan.eventIndex].content?.position(ofCategory: id)
        }
        switch choose(pick, for: plan.pool, ofEvent: plan.eventIndex) {
        case .seats(let seats):
            plan.details = HoldDetails(user: command.user, key: command.key, seats: seats)
        case .tooFew(let available): throw .tooFewSeats(available: available)
        }
        return true
    }

    /// The chosen seats, or how many are available if the request can't be met.
    enum Choice {
        case seats([SeatIndex])
        case tooFew(available: Int)
    }

    /// - Parameter pool: the number of a set of seats that is kept for some buyers, or 0 for seats
    ///   that anybody may hold.
    private mutating func choose(
        _ pick: SeatPick, for pool: UInt8, ofEvent index: EventIndex
    ) -> Choice {
        guard let content = events[index].content else { return .tooFew(available: 0) }
        let rows = content.rows(for: pick)
        if let seats = events[index].seats(for: pick, in: rows, pool: pool, level) {
            return .seats(seats)
        }
        let band = content.band(for: pick)
        if pick.needsAccessible {
            let free = events[index].freeAccessibleSeats(
                in: rows, for: pool, within: band, content.layout)
            return .tooFew(available: free.reduce(0) { count, _ in count + 1 })
        }
        let vacancyIndex = events[index].indexOfVacancies(for: pool, within: band)
        return .tooFew(available: events[index].vacancies[vacancyIndex].freeCount(in: rows))
    }

    /// Whether a hold that was refused for too few seats might succeed once *lapsed* holds are
    /// ended. Their time is up, but their seats stay taken until a log entry ends them.
    mutating func mayFindSeats(after refusal: Outcome?, at now: WallTime) -> Bool {
        guard case .refused(.tooFewSeats)? = refusal else { return false }
        return dueTimer(at: now)?.kind == .holdExpiry
    }

    /// Ends lapsed holds before seats are chosen. A buyer who names a lapsed hold's seat gets it
    /// (`FreeSeats.swift`), so a pick must be able to get it, too.
    mutating func endLapsedHolds(for command: HoldSeats, at now: WallTime) {
        guard command.options?.pick != nil else { return }
        var remaining = Self.lapsedHoldsMax
        while remaining > 0, let due = dueTimer(at: now), due.kind == .holdExpiry {
            remaining -= 1
            endHold(due.slot, as: .expired, at: now)
        }
        if remaining < Self.lapsedHoldsMax { advanceRevisions() }
    }

    /// The most holds that one command ends. The rest are ended anyway by the expiry that runs
    /// every 100 ms.
    private static let lapsedHoldsMax = 256
}

extension SeatPick {
    var needsAccessible: Bool { isAccessible || accessibleCount != nil }

    func checkQuantity() throws(Refusal) {
        guard 1...HoldSeats.seatsMax ~= Int(quantity), 1...quantity ~= accessibleCount ?? 1
        else { throw .limitExceeded(.seatsPerHold(max: UInt32(HoldSeats.seatsMax))) }
    }
}

extension EventState {
    /// The best free seats for the pick among these rows.
    mutating func seats(
        for pick: SeatPick, in rows: [Range<Int>], pool: UInt8, _ level: FeatureLevel
    ) -> [SeatIndex]? {
        guard let layout = content?.layout else { return nil }
        if pick.needsAccessible { return accessibleSeats(pick, in: rows, for: pool, layout) }
        let band = content?.band(for: pick)
        // First tries without the seats beside free accessible ones, which companions may need.
        if !layout.accessibleRows.isEmpty, level.sparesCompanionSeats {
            let index = indexOfVacancies(for: pool, within: band, sparingCompanions: true)
            if let seats = vacancies[index].seats(for: pick, in: rows) { return seats }
        }
        let index = indexOfVacancies(for: pool, within: band)
        return vacancies[index].seats(for: pick, in: rows)
    }

    /// The most indexes with a price limit that an event keeps. Every change of a seat updates them
    /// all, and an event may have thousands of prices.
    static let limitedVacanciesMax = 64

    /// The position in `vacancies` of the pool's `Vacancies`, which is built at its first use.
    mutating func indexOfVacancies(
        for pool: UInt8, within band: PriceBand?, sparingCompanions: Bool = false
    ) -> Int {
        let index = vacancies.firstIndex {
            $0.pool == pool && $0.band == band && $0.sparesCompanions == sparingCompanions
        }
        if let index { return index }
        guard let content else {
            invariantFailure("INV-42: seats of event \(row.number) are chosen without its layout")
        }
        let limited = vacancies.indices.filter { vacancies[$0].band != nil }
        if band != nil, limited.count == Self.limitedVacanciesMax {
            vacancies.remove(at: limited[0])
        }
        vacancies.append(
            Vacancies(of: content, for: pool, within: band, states, pools: pools.numbers))
        if sparingCompanions { spareCompanions(inVacancies: vacancies.count - 1, content.layout) }
        return vacancies.count - 1
    }

    /// Called when a seat's state or pool changes, which may change who can hold it.
    mutating func updateVacancies(of seat: SeatIndex) {
        for index in vacancies.indices {
            if vacancies[index].sparesCompanions {
                updateCompanions(around: seat, inVacancies: index)
            } else {
                vacancies[index].set(seat, isFree: isFree(seat, for: vacancies[index].pool))
            }
        }
    }
}

extension Vacancies {
    fileprivate mutating func seats(for pick: SeatPick, in rows: [Range<Int>]) -> [SeatIndex]? {
        let count = Int(pick.quantity)
        return neighbours(count, in: rows)
            ?? (pick.isTogether ? nil : tightestGroup(count, in: rows))
    }
}

extension EventContent {
    /// Whether `rows(for:)` has to look at each row's price.
    var hasRowPrices: Bool { prices.areByRow || ownPrices(ofType: 0)?.areByRow == true }

    func position(ofCategory id: String) throws(Refusal) -> UInt8 {
        guard let position = categories?.all.firstIndex(where: { $0.id.hasSameUTF8(as: id) }) else {
            throw .optionRefused(.unknownCategory)
        }
        return UInt8(clamping: position)
    }

    /// Nil if the pick accepts all seats of `rows(for:)`.
    func band(for pick: SeatPick) -> PriceBand? {
        let id = pick.category.flatMap { categories?.all[Int($0)].id }
        let band = PriceBand(
            prices: prices(for: pick), category: id.flatMap { categories?.number(of: $0) })
        return band == PriceBand() ? nil : band
    }

    /// The pick's limits, moved to the event's next prices, so that all limits between two prices
    /// share one index. With prices of 10, 20, 30 and 40, the limits 15 and 35 give `20..<40`. Nil
    /// if the pick accepts all prices, or if they go by rows, which `rows(for:)` then leaves out.
    private func prices(for pick: SeatPick) -> Range<Int64>? {
        guard let amounts = pricesBySeat?.amounts else { return nil }
        var first = amounts.partitionIndex { $0 >= pick.priceMin }
        plant(.pickedBelowMinimum) { first = max(0, first - 1) }
        let end = amounts.partitionIndex { $0 > pick.priceMax ?? .max }
        guard first < end else { return 0..<0 }
        if end < amounts.count { return amounts[first]..<amounts[end] }
        return first == 0 ? nil : amounts[first]..<Int64.max
    }

    /// The rows whose seats the buyer would accept, in the layout's order. If the buyer names no
    /// section and no category, only seated sections count, provided the venue has any.
    func rows(for pick: SeatPick) -> [Range<Int>] {
        let limits = pricesBySeat == nil ? (pick.priceMin, pick.priceMax ?? .max) : (0, .max)
        let isAnySeat =
            pick.sections.isEmpty && limits == (0, .max)
            && layout.seatedSections.count == layout.sections.count
        guard !isAnySeat else { return [0..<layout.rows.count] }
        let sections =
            pick.sections.isEmpty
            ? (pick.category == nil ? layout.seatedSections : Array(layout.sections.indices))
            : Set(pick.sections.map { Int($0) }).sorted().filter(layout.sections.indices.contains)
        // The price limits apply to the default ticket type, which is the first.
        let defaultType = ownPrices(ofType: 0)
        var ranges: [Range<Int>] = []
        for section in sections {
            let affordable = prices.rows(
                ofSection: section, within: limits, under: defaultType, in: layout)
            for range in affordable {
                if let last = ranges.last, last.upperBound == range.lowerBound {
                    ranges[ranges.count - 1] = last.lowerBound..<range.upperBound
                } else {
                    ranges.append(range)
                }
            }
        }
        return ranges
    }
}

/// A buyer's conditions if the cluster chooses the seats.
package struct SeatPick: Hashable, Sendable {
    // The order of the properties keeps a pick within 40 bytes, because every wish has one.

    /// Positions in the layout's list of sections. If empty, any section will do.
    package var sections: [UInt32]
    /// The lowest price of a seat, in minor units. Only holds have one, as an added field.
    package var priceMin: Int64
    /// The highest price of a seat.
    package var priceMax: Int64?
    /// Whether the seats must be next to each other.
    package var isTogether: Bool
    /// Whether as many of the seats as possible should be accessible.
    package var isAccessible: Bool
    /// 1…`HoldSeats.seatsMax`.
    package var quantity: UInt32
    /// Exactly how many of the seats must be accessible, 1…`quantity`. The log stores it after the
    /// hold's reference, because the pick's own encoding must stay as it was released.
    package var accessibleCount: UInt32?
    /// A position among the event's categories. The rules set it from `HoldOptions.category`.
    var category: UInt8?
    package init(
        quantity: UInt32, sections: [UInt32] = [], priceMin: Int64 = 0, priceMax: Int64? = nil,
        isTogether: Bool = true, isAccessible: Bool = false, accessibleCount: UInt32? = nil
    ) {
        self.accessibleCount = accessibleCount
        self.quantity = quantity
        self.sections = sections
        self.priceMin = priceMin
        self.priceMax = priceMax
        self.isTogether = isTogether
        self.isAccessible = isAccessible
    }
}

extension SeatPick: FieldValue {
    package static var blank: Self { SeatPick(quantity: 0) }
    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("pick", &quantity)
        try visitor.field("sections", &sections)
        try visitor.field("price_max", &priceMax)
        try visitor.field("together", &isTogether)
        try visitor.field("accessible", &isAccessible)
    }
}
