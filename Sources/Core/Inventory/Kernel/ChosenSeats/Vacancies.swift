import Primitives

/// The seats that a buyer accepts, by their price with the default ticket type and their category.
struct PriceBand: Equatable, Sendable {
    var prices: Range<Int64>?
    /// A category's number.
    var category: Int64?

    func contains(_ seat: SeatIndex, of content: EventContent) -> Bool {
        prices?.contains(content.price(of: seat, asType: 0)) != false
            && (category == nil || content.categories?.numbers[seat] == category)
    }

    func refusedSeats(of content: EventContent) -> [Range<Int>] {
        let byPrice = content.pricesBySeat?.spans.filter { prices?.contains($0.amount) == false }
        let byCategory = content.categories?.numbers.spans(of: 0..<content.layout.seatCount)
            .filter { category != nil && $0.amount != category }
        return ((byPrice ?? []) + (byCategory ?? [])).map(\.seats)
    }
}

/// An index of an event's seats that can be chosen, for finding adjacent seats without scanning
/// every seat. It is derived entirely from the seats' states, so no choice depends on when the
/// index was built.
///
/// A *run* is a stretch of adjacent free seats with no aisle in it. Each row records which numbers
/// of seats fit into its runs, and a tree over the rows finds the first row in which a number fits.
/// For example, a row with runs of 2 and 5 can seat 1 to 5 together, but 4 would leave a single
/// seat, so other rows are tried first.
struct Vacancies: Sendable {
    private struct Row: Sendable {
        var freeCount: UInt32 = 0
        /// Only for standing places: none before this seat is free, so searches begin here.
        var first: UInt32
        /// Whether the row's `SeatCapacity` must be recomputed.
        var isChanged = true
    }

    /// The pool that the seats are reserved for, or 0 for seats that anybody may hold.
    let pool: UInt8
    /// Whether seats beside a free accessible seat count as taken.
    var sparesCompanions = false
    /// Seats outside this band count as taken. Nil if all are accepted.
    let band: PriceBand?
    private let layout: Layout
    /// A bit for each seat, set if the seat can be chosen, which this file calls *free*. Seat `n`
    /// is bit `n & 63` of word `n >> 6`.
    private var free: [UInt64]
    /// A bit for each seat, set if the seat is outside the band, or only for buyers who ask for
    /// accessible seats. Empty if there are no such seats.
    private var excluded: [UInt64]
    private var rows: [Row]
    /// A binary tree in an array. Node 1 is the root, node `n` is the union of its children `2n`
    /// and `2n + 1`, and the leaf of row `r` is node `leafCount + r`.
    private var capacities: [SeatCapacity]
    private let leafCount: Int
    private var changedRows: [Int]
    /// The last result of `tightestGroup`, valid until a seat changes. It is cached because the
    /// leader decides a request twice: in a dry run, and when it is applied.
    private var cachedTightestGroup: (count: Int, ranges: [Range<Int>], seats: [SeatIndex]?)?

    /// - Parameter pools: each seat's pool number. Empty if all seats are for everybody.
    init(
        of content: EventContent, for pool: UInt8, within band: PriceBand?, _ states: [SeatState],
        pools: [UInt8]
    ) {
        self.pool = pool
        self.band = band
        layout = content.layout
        // A pool's unsold seats have the state `blocked`, which keeps the public from them.
        free = Self.bits(
            ofSeats: states, in: pool == 0 ? .available : .blocked, pool, pools)
        let offersAll = band == nil && content.layout.accessibleRows.isEmpty
        excluded = offersAll ? [] : Array(repeating: 0, count: free.count)
        rows = layout.rows.map { Row(first: $0.start) }
        changedRows = Array(rows.indices)
        var leafCount = 1
        while leafCount < rows.count { leafCount *= 2 }
        self.leafCount = leafCount
        capacities = Array(repeating: SeatCapacity(), count: 2 * leafCount)
        for row in layout.accessibleRows {
            for seat in layout.seats(ofRow: row) where layout.isAccessible(seat, inRow: row) {
                excluded[seat >> 6] |= 1 << UInt64(seat & 63)
            }
        }
        for seat in (band?.refusedSeats(of: content) ?? []).joined() {
            excluded[seat >> 6] |= 1 << UInt64(seat & 63)
        }
        for word in excluded.indices { free[word] &= ~excluded[word] }
        for row in rows.indices {
            rows[row].freeCount = UInt32(freeCount(of: layout.seats(ofRow: row)))
        }
    }

    /// A bit for each seat, set if the seat is in this state and this pool. A million seats
    /// take at most a millisecond.
    private static func bits(
        ofSeats states: [SeatState], in wanted: SeatState, _ pool: UInt8, _ pools: [UInt8]
    ) -> [UInt64] {
        var words = [UInt64](repeating: 0, count: states.count / 64 + 1)
        if pool > 0, pools.isEmpty { return words }
        for word in words.indices {
            var bits: UInt64 = 0
            for seat in word * 64..<min(word * 64 + 64, states.count)
            where states[seat] == wanted && (pools.isEmpty || pools[seat] == pool) {
                bits |= 1 << UInt64(seat & 63)
            }
            words[word] = bits
        }
        return words
    }

    private func freeCount(of seats: Range<Int>) -> Int {
        var count = 0
        var seat = seats.lowerBound
        while seat < seats.upperBound {
            // Counts one word at a time, from `seat` to the end of its word or of the range.
            let end = min((seat >> 6 + 1) << 6, seats.upperBound)
            let bits = free[seat >> 6] >> UInt64(seat & 63)
            let wanted: UInt64 = end - seat == 64 ? ~0 : 1 << UInt64(end - seat) - 1
            count += (bits & wanted).nonzeroBitCount
            seat = end
        }
        return count
    }

    /// Records that the seat was taken or is free again.
    mutating func set(_ seat: SeatIndex, isFree: Bool) {
        let (word, bit) = (Int(seat.rawValue >> 6), 1 << UInt64(seat.rawValue & 63) as UInt64)
        // Does nothing for a seat that this index never offers, or if its bit is already right.
        guard excluded.isEmpty || excluded[word] & bit == 0, (free[word] & bit != 0) != isFree
        else { return }
        cachedTightestGroup = nil
        free[word] ^= bit
        let row = layout.row(of: seat)
        if isFree {
            rows[row].freeCount += 1
            rows[row].first = min(rows[row].first, seat.rawValue)
        } else {
            rows[row].freeCount -= 1
        }
        guard !rows[row].isChanged else { return }
        rows[row].isChanged = true
        changedRows.append(row)
    }

    /// How many seats can be chosen in these rows.
    func freeCount(in ranges: [Range<Int>]) -> Int {
        ranges.reduce(0) { sum, range in range.reduce(sum) { $0 + Int(rows[$1].freeCount) } }
    }

    // MARK: neighbours

    /// Finds `count` adjacent seats in the first of these rows that has them, as close to the row's
    /// middle as possible. Prefers seats that don't leave a single free seat beside them.
    mutating func neighbours(_ count: Int, in ranges: [Range<Int>]) -> [SeatIndex]? {
        measureCapacities()
        for leavesSingles in [false, true] {
            let capacity = SeatCapacity(for: count, leavesSingles: leavesSingles)
            for range in ranges {
                var rest = range
                while let row = firstRow(in: rest, with: capacity) {
                    if let seats = seats(count, inRow: row, leavesSingles: leavesSingles) {
                        return seats
                    }
                    // `SeatCapacity` is not exact for large counts, so try the next row.
                    rest = row + 1..<range.upperBound
                }
            }
        }
        return nil
    }

    /// Runs that are longer than this are all treated alike.
    static let runMax = 32

    /// The most adjacent seats that can be chosen in the row, up to `runMax`.
    mutating func longestRun(inRow row: Int) -> Int {
        if !changedRows.isEmpty { measureCapacities() }
        // A longest run of 5 sets the low bits for 1 to 5 seats, so their count is its length.
        return UInt32(truncatingIfNeeded: capacities[leafCount + row].rawValue).nonzeroBitCount
    }

    /// Recomputes the capacities of the changed rows, and of their ancestors in the tree.
    private mutating func measureCapacities() {
        for row in changedRows {
            rows[row].isChanged = false
            var capacity = SeatCapacity()
            if layout.isStanding(row) {
                capacity = SeatCapacity(ofPlaces: Int(rows[row].freeCount))
            } else {
                forEachRun(inRow: row) { capacity.formUnion(SeatCapacity(ofRun: $0.count)) }
            }
            var node = leafCount + row
            while node > 0, capacities[node] != capacity {
                capacities[node] = capacity
                // The parent's capacity is the union of this node's and its sibling's.
                capacity = capacities[node | 1].union(capacities[node & ~1])
                node /= 2
            }
        }
        changedRows.removeAll(keepingCapacity: true)
    }

    /// The first row in the range that has this capacity. Climbs the tree to the right until a
    /// subtree has it, and then descends into that subtree.
    private func firstRow(in range: Range<Int>, with capacity: SeatCapacity) -> Int? {
        guard !range.isEmpty else { return nil }
        var node = leafCount + range.lowerBound
        while !capacities[node].contains(capacity) {
            // An odd node is a right child. Climbs to a left child, and goes to its sibling.
            while node & 1 == 1 { node /= 2 }
            if node == 0 { return nil }
            node += 1
        }
        while node < leafCount {
            node *= 2
            if !capacities[node].contains(capacity) { node += 1 }
        }
        return node - leafCount < range.upperBound ? node - leafCount : nil
    }

    private mutating func seats(
        _ count: Int, inRow row: Int, leavesSingles: Bool
    ) -> [SeatIndex]? {
        if layout.isStanding(row) { return standingPlaces(count, inRow: row) }
        let seats = layout.seats(ofRow: row)
        // The middle and the distances are doubled, so that they stay integers. For example, the
        // middle of seats 0..<5 is at 2.5, and `middle` is 5.
        let middle = seats.lowerBound + seats.upperBound
        var best: (distance: Int, first: Int)?
        forEachRun(inRow: row) { run in
            let spare = run.count - count
            guard spare >= 0, leavesSingles || spare != 1 else { return }
            // `offset` is the number of free seats to the left of the group. It begins as close to
            // the row's middle as the run allows. If that leaves a single seat on one side, the
            // group moves to that end of the run.
            var offset = min(max((middle - count) / 2 - run.lowerBound, 0), spare)
            if !leavesSingles, offset == 1 { offset = 0 }
            if !leavesSingles, offset == spare - 1 { offset = spare }
            let first = run.lowerBound + offset
            let distance = abs(2 * first + count - middle)
            if let best, best.distance <= distance { return }
            best = (distance, first)
        }
        return best.map { best in
            (best.first..<best.first + count).map { SeatIndex(UInt32($0)) }
        }
    }

    /// The free standing places with the lowest numbers.
    private mutating func standingPlaces(_ count: Int, inRow row: Int) -> [SeatIndex]? {
        guard rows[row].freeCount >= count else { return nil }
        let end = layout.seats(ofRow: row).upperBound
        var next = firstSeat(isFree: true, from: Int(rows[row].first), to: end)
        rows[row].first = UInt32(next)
        var places: [SeatIndex] = []
        while places.count < count, next < end {
            places.append(SeatIndex(UInt32(next)))
            next = firstSeat(isFree: true, from: next + 1, to: end)
        }
        return places
    }

    /// Calls `body` with each maximal run of adjacent free seats.
    func forEachRun(inRow row: Int, _ body: (Range<Int>) -> Void) {
        let end = layout.seats(ofRow: row).upperBound
        var first = firstSeat(isFree: true, from: layout.seats(ofRow: row).lowerBound, to: end)
        while first < end {
            let last = layout.aisle(
                inRow: row, after: first, before: firstSeat(isFree: false, from: first, to: end))
            body(first..<last)
            first = firstSeat(isFree: true, from: last, to: end)
        }
    }

    /// The first free, or taken, seat in `seat..<end`. Returns `end` if there is none.
    private func firstSeat(isFree: Bool, from seat: Int, to end: Int) -> Int {
        guard seat < end else { return end }
        var word = seat >> 6
        // The mask clears the bits of the seats before `seat`.
        var bits = (isFree ? free[word] : ~free[word]) & ~0 << UInt64(seat & 63)
        while bits == 0 {
            word += 1
            if word << 6 >= end { return end }
            bits = isFree ? free[word] : ~free[word]
        }
        return min(end, word << 6 + bits.trailingZeroBitCount)
    }

    // MARK: seats apart

    /// The `count` free seats that span the fewest rows, and then the fewest seats. It is the
    /// fallback if no `count` seats are adjacent.
    mutating func tightestGroup(_ count: Int, in ranges: [Range<Int>]) -> [SeatIndex]? {
        if let before = cachedTightestGroup, before.count == count, before.ranges == ranges {
            return before.seats
        }
        let first = startOfTightestGroup(count, in: ranges)
        let seats = first.map { self.seats(count, from: $0, in: ranges) }
        cachedTightestGroup = (count, ranges, seats)
        return seats
    }

    /// The `count` free seats that are closest to this one, first by row and then within its row.
    func closest(_ count: Int, to seat: SeatIndex, in ranges: [Range<Int>]) -> [SeatIndex]? {
        let own = layout.row(of: seat)
        let middle = Int(seat.rawValue)
        let others = ranges.joined().filter { rows[$0].freeCount > 0 }
        var found: [Int] = []
        for row in others.sorted(by: { (abs($0 - own), $0) < (abs($1 - own), $1) })
        where found.count < count {
            forEachFreeSeat(in: layout.seats(ofRow: row)) { seat in
                found.append(seat)
                // The seat's own row is collected whole, because it is then sorted by distance.
                return row == own || found.count < count
            }
            if row == own { found.sort { (abs($0 - middle), $0) < (abs($1 - middle), $1) } }
        }
        return found.count < count ? nil : found.prefix(count).map { SeatIndex(UInt32($0)) }
    }

    /// The first seat of the tightest group, found by sliding a window of `count` free seats.
    private func startOfTightestGroup(_ count: Int, in ranges: [Range<Int>]) -> (
        row: Int, seat: Int
    )? {
        // A ring buffer of the last `count` free seats, with the oldest at `next`.
        var window: [(row: Int, seat: Int)] = []
        window.reserveCapacity(count)
        var next = 0
        var best: (rows: Int, span: Int, first: (row: Int, seat: Int))?
        for row in ranges.joined() where rows[row].freeCount > 0 {
            // A group within one row was found, and the first such row wins.
            if best?.rows == 0 { break }
            forEachFreeSeat(in: layout.seats(ofRow: row)) { seat in
                if window.count < count {
                    window.append((row, seat))
                    if window.count < count { return true }
                } else {
                    window[next] = (row, seat)
                    next = next + 1 == count ? 0 : next + 1
                }
                let first = window[next]
                let (rowsApart, span) = (row - first.row, seat - first.seat)
                let isClosest =
                    if let best { (rowsApart, span) < (best.rows, best.span) } else { true }
                if isClosest { best = (rowsApart, span, first) }
                return true
            }
        }
        return best?.first
    }

    /// The first `count` free seats, starting at `first`.
    private func seats(
        _ count: Int, from first: (row: Int, seat: Int), in ranges: [Range<Int>]
    ) -> [SeatIndex] {
        var found: [SeatIndex] = []
        for row in ranges.joined() where row >= first.row && found.count < count {
            let seats = layout.seats(ofRow: row)
            forEachFreeSeat(in: max(seats.lowerBound, first.seat)..<seats.upperBound) { seat in
                found.append(SeatIndex(UInt32(seat)))
                return found.count < count
            }
        }
        return found
    }

    /// Calls `body` with each free seat until it returns false.
    private func forEachFreeSeat(in seats: Range<Int>, _ body: (Int) -> Bool) {
        var word = seats.lowerBound >> 6
        var bits = free[word] & ~0 << UInt64(seats.lowerBound & 63)
        while true {
            while bits != 0 {
                let seat = word << 6 + bits.trailingZeroBitCount
                guard seat < seats.upperBound, body(seat) else { return }
                bits &= bits - 1
            }
            word += 1
            guard word << 6 < seats.upperBound else { return }
            bits = free[word]
        }
    }
}

/// The numbers of adjacent seats that fit in a row. There is a bit for each number up to 32, and
/// the last bit also stands for larger numbers.
private struct SeatCapacity: OptionSet {
    let rawValue: UInt64
    private static let countMax = Vacancies.runMax

    init(rawValue: UInt64) { self.rawValue = rawValue }

    // The low 32 bits say which numbers fit at all. The high 32 bits say which of them fit without
    // leaving a single seat.

    /// The capacity that `count` adjacent seats need. Unless `leavesSingles` is set, they must fit
    /// without leaving a single free seat beside them.
    init(for count: Int, leavesSingles: Bool) {
        let bit = min(count, Self.countMax) - 1
        rawValue = 1 << UInt64(leavesSingles ? bit : bit + Self.countMax)
    }

    /// The capacity in a run of `count` adjacent free seats. Taking `count - 1` of them would leave
    /// a single seat.
    init(ofRun count: Int) {
        // Bit `n - 1` stands for `n` seats. A run of 4 has 0b1111 in the low half, and 0b1011 in
        // the high half, without the bit for 3 seats.
        let fits = Self.upTo(count)
        let leavesSingle: UInt64 = 2...Self.countMax ~= count ? 1 << UInt64(count - 2) : 0
        rawValue = fits | (fits & ~leavesSingle) << UInt64(Self.countMax)
    }

    /// The capacity in `count` free standing places.
    init(ofPlaces count: Int) {
        rawValue = Self.upTo(count) | Self.upTo(count) << UInt64(Self.countMax)
    }

    private static func upTo(_ count: Int) -> UInt64 { (1 << UInt64(min(count, countMax))) - 1 }
}
