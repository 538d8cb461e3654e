import Primitives

/// Consecutive seats of one row that have the same price.
struct PriceSpan: Sendable {
    let seats: Range<Int>
    let amount: Int64
}

/// The spans must be in the layout's order, and share no seat.
extension [PriceSpan] {
    /// The index of the span that has this seat, if there is one.
    func index(of seat: SeatIndex) -> Int? {
        let index = partitionIndex { $0.seats.upperBound > seat.rawValue }
        return index < count && self[index].seats.lowerBound <= seat.rawValue ? index : nil
    }

    /// The spans that have any of these seats.
    func overlapping(_ seats: Range<Int>) -> ArraySlice<PriceSpan> {
        self[partitionIndex { $0.seats.upperBound > seats.lowerBound }...]
            .prefix { $0.seats.lowerBound < seats.upperBound }
    }
}

/// The price of every seat with the default ticket type, which is the price that a pick's limit and
/// a waiting room's counts refer to.
struct DefaultPrices: Sendable {
    /// They cover the whole layout.
    let spans: [PriceSpan]
    /// The distinct prices, cheapest first.
    let amounts: [Int64]

    /// - Parameter own: the default type's prices, which win over the event's.
    init(_ prices: SeatPrices, under own: SeatPrices?, in layout: Layout) {
        let starts = layout.startsOfSpans(of: [prices, own].compactMap(\.self))
        spans = zip(starts, starts.dropFirst() + [layout.seatCount]).map { start, end in
            let seat = SeatIndex(UInt32(start))
            let amount = own?.price(of: seat, in: layout) ?? prices.price(ofOne: seat, in: layout)
            return PriceSpan(seats: start..<end, amount: amount)
        }
        amounts = Set(spans.map(\.amount)).sorted()
    }
}

extension Layout {
    /// The seats at which a row begins or a price of these lists may change, in the layout's order.
    func startsOfSpans(of lists: [SeatPrices]) -> [Int] {
        var starts = Set(rows.map { Int($0.start) })
        for span in lists.flatMap(\.layers).joined() {
            starts.insert(span.seats.lowerBound)
            starts.insert(span.seats.upperBound)
        }
        starts.remove(seatCount)
        return starts.sorted()
    }
}
