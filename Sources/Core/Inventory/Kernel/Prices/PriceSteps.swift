package import Primitives

/// A price for every seat of a layout, stored as the seats at which the price changes. For example,
/// the steps (0, 500) and (10, 900) give 500 to seats 0 to 9, and 900 to all later seats.
package struct PriceSteps: Hashable, Sendable {
    // Besides prices and `SeatPrices.absent`, a step can have one of these amounts.
    /// The seats cost the same as in the next version of the list.
    package static let unchanged: Int64 = -2
    /// The ticket type didn't exist, so its present prices apply.
    static let ofNewerType: Int64 = -3

    /// A word has the step's first seat in its high 20 bits, and its amount in the others. They fit
    /// because of `Layout.seatCountMax` and `SectionPrice.amountMax`. Files store these words.
    package private(set) var words: [UInt64]
    private static let amountBits: UInt64 = 44

    /// - Parameter words: the first must be for seat 0, and their seats must rise.
    package init(words: [UInt64] = []) { self.words = words }

    init(all amount: Int64) {
        self.init()
        append(amount, from: 0)
    }

    /// - Parameter amounts: one for each seat, or nil if it has none.
    package init(amounts: [Int64?]) {
        self.init()
        for (seat, amount) in amounts.enumerated() {
            append(amount ?? SeatPrices.absent, from: seat)
        }
    }

    /// - Parameter prices: nil for a ticket type without prices of its own.
    init(_ prices: SeatPrices?, in layout: Layout) {
        self.init()
        guard let prices else {
            append(SeatPrices.absent, from: 0)
            return
        }
        let spans = prices.layers.joined()
        var starts = spans.map(\.seats.lowerBound) + spans.map(\.seats.upperBound)
        starts +=
            prices.areByRow
            ? layout.rows.map { Int($0.start) }
            : layout.sections.indices.map { layout.seats(ofSection: $0).lowerBound }
        var previous = -1
        for start in starts.sorted() where start > previous && start < layout.seatCount {
            append(prices.price(ofOne: SeatIndex(UInt32(start)), in: layout), from: start)
            previous = start
        }
    }

    package subscript(seat: SeatIndex) -> Int64 {
        Self.amount(words[words.partitionIndex { Self.seat($0) > seat.rawValue } - 1])
    }

    /// Gives each seat the amount that `choose` makes of its amounts here and in `other`.
    func merged(with other: PriceSteps, _ choose: (Int64, Int64) -> Int64) -> PriceSteps {
        var result = PriceSteps()
        forEachStep(beside: other) { result.append(choose($0, $1), from: $2) }
        return result
    }

    /// Passes both amounts and the seat, for each seat at which either amount changes.
    func forEachStep(beside other: PriceSteps, _ visit: (Int64, Int64, Int) -> Void) {
        var (own, others, seat) = (0, 0, 0)
        while seat < .max {
            visit(Self.amount(words[own]), Self.amount(other.words[others]), seat)
            seat = min(end(ofStep: own), other.end(ofStep: others))
            if end(ofStep: own) == seat { own += 1 }
            if other.end(ofStep: others) == seat { others += 1 }
        }
    }

    /// The stretches of these seats that have one amount.
    func spans(of seats: Range<Int>) -> [PriceSpan] {
        let first = words.partitionIndex { Self.seat($0) > seats.lowerBound } - 1
        return words.indices[first...].prefix { Self.seat(words[$0]) < seats.upperBound }.map {
            let all = Self.seat(words[$0])..<end(ofStep: $0)
            return PriceSpan(seats: all.clamped(to: seats), amount: Self.amount(words[$0]))
        }
    }

    private func end(ofStep index: Int) -> Int {
        index + 1 < words.count ? Self.seat(words[index + 1]) : .max
    }

    private mutating func append(_ amount: Int64, from seat: Int) {
        guard words.last.map(Self.amount) != amount else { return }
        words.append(UInt64(seat) << Self.amountBits | UInt64(amount - Self.ofNewerType))
    }

    private static func seat(_ word: UInt64) -> Int { Int(word >> amountBits) }

    private static func amount(_ word: UInt64) -> Int64 {
        Int64(word & (1 << amountBits - 1)) + ofNewerType
    }
}
