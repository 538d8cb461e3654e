// Finds the seats that fit a wish, and quickly skips the wishes that can't fit. A wish is a buyer's
// standing request, and its *pick* says which seats it wants. A *run* is a number of free seats
// side by side.
//
// For example, a wish for 4 seats together has just failed. The matcher then measures that the
// longest run has 2 seats and costs 80 EUR a seat. From then on it skips every wish for 3 or more
// together, and every wish with a limit below the cheapest free seat, by its summary alone.

import Primitives

/// Enough of a wish to rule it out without reading its whole `WishRow`. A search may pass 500,000
/// of them.
struct WishSummary: Sendable {
    /// A bit for each section that the wish accepts. Section n has bit n % 63, so a match may be
    /// false, but a mismatch is always right.
    fileprivate let sections: UInt64
    fileprivate let priceMax: UInt32
    let place: UInt32
    fileprivate let run: UInt8
    var isWaiting: Bool

    init(_ wish: WishRow, isWaiting: Bool) {
        sections =
            wish.pick.sections.isEmpty ? Self.anySeated : Self.sectionMask(of: wish.pick.sections)
        priceMax = Self.clampedPrice(wish.pick.priceMax ?? .max)
        place = wish.place
        run = UInt8(wish.pick.run)
        self.isWaiting = isWaiting
    }

    /// The bit of a wish that names no sections, and so accepts every section with seats.
    fileprivate static let anySeated: UInt64 = 1 << 63

    fileprivate static func sectionMask(of sections: [UInt32]) -> UInt64 {
        sections.reduce(0) { $0 | 1 << UInt64($1 % 63) }
    }

    /// The price in 32 bits. It is always below `UInt32.max`, which stands for "not available".
    fileprivate static func clampedPrice(_ price: Int64) -> UInt32 {
        min(UInt32(clamping: price), .max - 1)
    }
}

extension SeatPick {
    /// The shortest run of ordinary seats that the pick needs. 0 if it needs accessible seats.
    fileprivate var run: Int {
        if needsAccessible { return 0 }
        return isTogether ? min(Int(quantity), Vacancies.runMax) : 1
    }
}

/// Chooses seats for wishes during one step, in which seats are only taken and never freed. After a
/// wish didn't fit, it measures what is free, and skips the wishes that can't fit either.
struct WishMatcher {
    /// The sections that a wish must accept. Empty for all.
    private let sections: [UInt32]
    private let level: FeatureLevel
    /// Picks that didn't fit. They can't fit later in this step either.
    private var failed: Set<SeatPick> = []
    /// The sections with free seats, as a mask like `WishSummary.sections`. Until `measure` has
    /// run, this and `cheapest` rule out no wish.
    private var openSections = UInt64.max
    /// For each length of a run, the lowest price at which such a run is free. Index 0 is for
    /// accessible seats.
    private(set) var cheapest = [UInt32](repeating: 0, count: Vacancies.runMax + 1)
    /// The longest run in each section that has one. Nil until it is measured.
    private var runs: [UInt32: Int]?
    private var isMeasured = false
    private var lastWishFailed = false

    init(sections: [UInt32], _ level: FeatureLevel) {
        self.sections = sections
        self.level = level
    }

    /// The first rank whose wish may fit, or the rank at which the line or the budget ends.
    func firstCandidate(
        in line: [WishSummary], from first: Int, _ budget: inout WishBudget
    ) -> Int {
        let end = min(line.count, first + budget.count(of: .summary))
        var rank = first
        while rank < end {
            let wish = line[rank]
            // A run of 0 stands for accessible seats, whose sections aren't measured.
            if wish.isWaiting, cheapest[Int(wish.run)] <= wish.priceMax,
                wish.sections & openSections != 0 || wish.run == 0
            {
                break
            }
            rank += 1
        }
        budget.pay(.summary, rank - first)
        return rank
    }

    /// The seats that a hold with this pick would get. The caller may take them.
    mutating func seats(
        for pick: SeatPick, in event: inout EventState, _ budget: inout WishBudget
    ) -> [SeatIndex]? {
        if lastWishFailed, !isMeasured { measure(&event, &budget) }
        budget.pay(.rank)
        budget.pay(.seatRow, pick.sections.count)
        // A pick that names sections can't fit if none of them has a run that is long enough.
        var mayFit = true
        if !pick.sections.isEmpty, !pick.needsAccessible, let runs {
            mayFit = pick.sections.contains { runs[$0] ?? 0 >= pick.run }
        }
        let seats = mayFit ? choose(for: pick, in: &event, &budget) : nil
        // The caller will take the seats, so a success makes the measurement stale.
        lastWishFailed = seats == nil
        isMeasured = isMeasured && seats == nil
        return seats
    }

    /// The same without measuring the free seats, which isn't worth its cost while most wishes fit.
    mutating func choose(
        for pick: SeatPick, in event: inout EventState, _ budget: inout WishBudget
    ) -> [SeatIndex]? {
        guard pick.quantity <= event.counts.available, !failed.contains(pick),
            let content = event.content
        else { return nil }
        let layout = content.layout
        let rows = content.rows(for: pick)
        var wanted = pick
        // A planted bug, which only the simulator can switch on.
        plant(.partySplit) { wanted.isTogether = false }
        let isHopeless = !pick.isTogether && event.hasTooFew(for: pick, in: rows)
        let seats = isHopeless ? nil : event.seats(for: wanted, in: rows, pool: 0, level)
        if seats == nil { failed.insert(pick) }
        // The rest only charges the budget with an estimate of the work that the search took.
        budget.pay(.choice)
        budget.pay(.section, pick.sections.isEmpty ? layout.sections.count : pick.sections.count)
        if content.hasRowPrices { budget.pay(.seatRow, layout.rows.count) }
        // A price limit needs up to two indexes. With many prices, they may have to be built anew.
        let priceCount = pick.priceMax == nil ? 0 : content.pricesBySeat?.amounts.count ?? 0
        if 2 * priceCount > EventState.limitedVacanciesMax {
            budget.pay(.seatRow, layout.seatCount / 4)
        }
        if pick.needsAccessible { budget.pay(.seatRow, layout.seatCountOfAccessibleRows) }
        // If the seats aren't side by side, the search may have looked at every free seat.
        if !pick.isTogether, !isHopeless, seats?.areNeighbours(in: layout) != true {
            budget.pay(.seatRow, layout.rows.count + event.counts.available / 4)
        }
        if !pick.isTogether { budget.pay(.summary, rows.reduce(0) { $0 + $1.count }) }
        return seats
    }

    /// Fills `openSections`, `cheapest` and `runs` from the seats that are free now.
    private mutating func measure(_ event: inout EventState, _ budget: inout WishBudget) {
        guard let content = event.content else { return }
        // Pool 0 has the public's seats, and ticket type 0 is the default.
        let layout = content.layout
        let index = event.indexOfVacancies(for: 0, within: nil)
        var runs: [UInt32: Int] = [:]
        openSections = 0
        cheapest = cheapest.map { _ in .max }
        for section in sections.isEmpty ? layout.sections.indices.map({ UInt32($0) }) : sections {
            var longest = 0
            for row in layout.rows(ofSection: Int(section)) {
                let run = event.vacancies[index].longestRun(inRow: row)
                guard run > 0 else { continue }
                longest = max(longest, run)
                if let spans = content.pricesBySeat?.spans, !layout.isStanding(row) {
                    event.vacancies[index].forEachRun(inRow: row) { measure($0, spans, &budget) }
                    continue
                }
                let price = content.price(of: SeatIndex(layout.rows[row].start), asType: 0)
                cheapest[run] = min(cheapest[run], WishSummary.clampedPrice(price))
            }
            budget.pay(.seatRow, 1 + layout.rows(ofSection: Int(section)).count)
            guard longest > 0 else { continue }
            runs[section] = longest
            openSections |= WishSummary.sectionMask(of: [section])
            // A wish that names no sections accepts this one, unless it has only standing places.
            let seated = layout.seatedSections.partitionIndex { $0 >= section }
            if layout.seatedSections.dropFirst(seated).first == Int(section) {
                openSections |= WishSummary.anySeated
            }
        }
        // A longer run also serves a wish for a shorter one.
        for run in (1..<Vacancies.runMax).reversed() {
            cheapest[run] = min(cheapest[run], cheapest[run + 1])
        }
        let accessible = event.freeAccessibleSeats(
            in: [layout.rows.indices], for: 0, within: nil, layout)
        for seat in accessible {
            cheapest[0] = min(
                cheapest[0], WishSummary.clampedPrice(content.price(of: seat, asType: 0)))
        }
        budget.pay(.seatRow, layout.seatCountOfAccessibleRows)
        self.runs = runs
        isMeasured = true
    }

    /// Lowers `cheapest` for each part of a run whose seats may differ in price. A part costs as
    /// much as its dearest seat.
    private mutating func measure(
        _ run: Range<Int>, _ all: [PriceSpan], _ budget: inout WishBudget
    ) {
        let spans = all.overlapping(run)
        for first in spans.indices {
            var length = 0
            var price = UInt32(0)
            for span in spans[first...].prefix(Vacancies.runMax) {
                length = min(length + span.seats.clamped(to: run).count, Vacancies.runMax)
                price = max(price, WishSummary.clampedPrice(span.amount))
                cheapest[length] = min(cheapest[length], price)
                budget.pay(.seatRow)
            }
        }
    }
}

extension EventState {
    /// Whether these rows have fewer free seats than a pick of ordinary seats wants.
    fileprivate mutating func hasTooFew(for pick: SeatPick, in rows: [Range<Int>]) -> Bool {
        guard !pick.needsAccessible else { return false }
        let index = indexOfVacancies(for: 0, within: content?.band(for: pick))
        return vacancies[index].freeCount(in: rows) < pick.quantity
    }
}

extension Layout {
    /// False if the pick couldn't be met even if all seats were free.
    func couldSeat(_ pick: SeatPick) -> Bool {
        let sections = pick.sections.isEmpty ? seatedSections : pick.sections.map { Int($0) }
        var seatsNeeded = Int(pick.quantity)
        var accessible = Int(pick.accessibleCount ?? 1)
        if !pick.needsAccessible { accessible = 0 }
        for row in sections.lazy.flatMap(rows(ofSection:)) where seatsNeeded > 0 || accessible > 0 {
            let seats = seats(ofRow: row)
            if accessible > 0, !rows[row].marks.isEmpty {
                accessible -= seats.count { isAccessible($0, inRow: row) }
            }
            // Go through the row's blocks between aisles. Seats together must fit into one block.
            var first = seats.lowerBound
            while first < seats.upperBound, seatsNeeded > 0 {
                let end = aisle(inRow: row, after: first, before: seats.upperBound)
                if !pick.isTogether || end - first >= seatsNeeded { seatsNeeded -= end - first }
                first = end
            }
        }
        return seatsNeeded <= 0 && accessible <= 0
    }

    fileprivate var seatCountOfAccessibleRows: Int {
        accessibleRows.reduce(0) { $0 + seats(ofRow: $1).count }
    }
}

extension [SeatIndex] {
    /// Whether these sorted seats are side by side in one row, without an aisle between them.
    fileprivate func areNeighbours(in layout: Layout) -> Bool {
        guard let first, let last else { return true }
        let row = layout.row(of: first)
        let low = Int(first.rawValue)
        let high = Int(last.rawValue)
        return row == layout.row(of: last) && high - low == count - 1
            && layout.aisle(inRow: row, after: low, before: high + 1) > high
    }
}
