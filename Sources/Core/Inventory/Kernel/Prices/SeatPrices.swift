import Primitives

// Turns an event's price list into a price for each seat, and checks such lists. A price names a
// seat, a run of seats, a row, a section, or `*` for all sections. The most specific one applies.

/// The price of each seat of an event, or the prices that a ticket type has of its own.
struct SeatPrices: Sendable {
    /// Stands for a price that a ticket type leaves to the event.
    static let absent: Int64 = -1

    /// The price of each section, in the layout's order.
    private let sections: [Int64]
    /// The price of each row. Empty if no row has a price of its own.
    private let rows: [Int64]
    /// The prices of single seats, and then those of runs, each in the layout's order. Empty if the
    /// list has neither.
    let layers: [[PriceSpan]]

    init(_ prices: [SectionPrice], in layout: Layout, isPartial: Bool = false) {
        var list = PriceList(capacity: 0)
        var rowPrices: [(id: [UInt8], amount: Int64)] = []
        var seats: [PriceSpan] = []
        var runs: [PriceSpan] = []
        for price in prices {
            func span(_ first: SeatIndex, _ last: SeatIndex) -> PriceSpan {
                // `holdfast ballot` reads lists that no rule has checked.
                let end = Int(max(first.rawValue, last.rawValue)) + 1
                return PriceSpan(seats: Int(first.rawValue)..<end, amount: price.amount)
            }
            let id = [UInt8](price.section.utf8)
            switch layout.seatKey(id) {
            case .seat(let seat)?: seats.append(span(seat, seat))
            case .run(let first, let last)?: runs.append(span(first, last))
            case nil where layout.isPriced(asSection: id): _ = list.insert(id, price.amount)
            case nil: rowPrices.append((id, price.amount))
            }
        }
        plant(.seatAtRowPrice) { seats = [] }
        layers = [seats, runs].filter { !$0.isEmpty }.map { spans in
            spans.sorted { $0.seats.lowerBound < $1.seats.lowerBound }
        }
        sections = layout.sections.map { list[$0.id] ?? (isPartial ? Self.absent : 0) }
        guard !rowPrices.isEmpty else {
            rows = []
            return
        }
        var rows: [Int64] = []
        for (section, price) in sections.enumerated() {
            rows += Array(repeating: price, count: layout.rows(ofSection: section).count)
        }
        for (id, amount) in rowPrices {
            for row in layout.rows(withPrefix: id) { rows[row] = amount }
        }
        self.rows = rows
    }

    var areByRow: Bool { !rows.isEmpty }
    var areBySeat: Bool { !layers.isEmpty }

    /// The rows of a section whose price is within the limits. It ignores the prices of seats.
    /// - Parameter own: a ticket type's prices, which win over these.
    func rows(
        ofSection section: Int, within limits: (min: Int64, max: Int64), under own: SeatPrices?,
        in layout: Layout
    ) -> [Range<Int>] {
        func isAccepted(_ row: Int) -> Bool {
            let rowPrice = own?.price(ofRow: row, in: section) ?? price(ofRow: row, in: section)
            return limits.min <= rowPrice ?? 0 && rowPrice ?? 0 <= limits.max
        }
        let all = layout.rows(ofSection: section)
        if limits == (0, .max) || rows.isEmpty && own?.rows.isEmpty ?? true {
            return isAccepted(all.lowerBound) ? [all] : []
        }
        return all.filter(isAccepted).map { $0..<$0 + 1 }
    }

    /// Nil if the prices are partial, and have none for this seat.
    func price(of seat: SeatIndex, in layout: Layout) -> Int64? {
        let price = price(ofOne: seat, in: layout)
        return price == Self.absent ? nil : price
    }

    private func price(ofRow row: Int, in section: Int) -> Int64? {
        let price = rows.isEmpty ? sections[section] : rows[row]
        return price == Self.absent ? nil : price
    }

    /// The seat's price in a complete list.
    func price(ofOne seat: SeatIndex, in layout: Layout) -> Int64 {
        for spans in layers {
            if let index = spans.index(of: seat) { return spans[index].amount }
        }
        return rows.isEmpty ? sections[layout.section(of: seat)] : rows[layout.row(of: seat)]
    }
}

extension [SectionPrice] {
    /// Whether any row or seat has a price of its own. The list must be valid.
    func haveRows(of layout: Layout) -> Bool {
        contains { !layout.isPriced(asSection: [UInt8]($0.section.utf8)) }
    }

    /// The list's first error, or nil if it is valid. Every price must apply to a seat. Every seat
    /// needs a price, unless the list may be partial.
    func firstError(
        in layout: Layout, by level: FeatureLevel, mayBePartial: Bool = false
    ) -> PriceError? {
        var list = PriceList(capacity: count)
        var seatKeys: [(id: String, key: SeatKey)] = []
        for price in self {
            guard 0...SectionPrice.amountMax ~= price.amount else {
                return .outOfRange(section: price.section)
            }
            let id = [UInt8](price.section.utf8)
            guard list.insert(id, price.amount) else { return .repeated(section: price.section) }
            let isKnown =
                layout.isPriced(asSection: id)
                || level.pricesRows && !layout.rows(withPrefix: id).isEmpty
            if isKnown { continue }
            guard level.pricesSeats, let key = layout.seatKey(id) else {
                return .unknownSection(price.section)
            }
            seatKeys.append((price.section, key))
        }
        if let error = layout.firstError(in: seatKeys) { return error }
        if mayBePartial { return nil }
        for (index, section) in layout.sections.enumerated() where list[section.id] == nil {
            let hasPrices = layout.rows(ofSection: index).allSatisfy { row in
                let id = layout.rows[row].prefix
                return level.pricesRows && !layout.isPriced(asSection: id) && list.own(id) != nil
            }
            if hasPrices { continue }
            if seatKeys.isEmpty { return .missing(section: section.id) }
            return firstSeatWithoutPrice(in: layout).map { .missingSeat(layout.seatName($0)) }
        }
        return nil
    }

    private func firstSeatWithoutPrice(in layout: Layout) -> SeatIndex? {
        let prices = SeatPrices(self, in: layout, isPartial: true)
        return layout.startsOfSpans(of: [prices]).lazy.map { SeatIndex(UInt32($0)) }
            .first { prices.price(of: $0, in: layout) == nil }
    }
}

/// An event's prices by their ids, such as a section's. There may be thousands. Ids are compared as
/// bytes, because the result of `==` for texts depends on the version of the standard library, and
/// nodes may run different ones. No outcome depends on the dictionary's order.
struct PriceList {
    /// The id of the price for all sections without their own.
    static let all = Array("*".utf8)
    private var amounts: [[UInt8]: Int64] = [:]

    init(capacity: Int) { amounts.reserveCapacity(capacity) }

    /// - Returns: false if the id already has a price. Nothing was changed.
    mutating func insert(_ id: [UInt8], _ amount: Int64) -> Bool {
        guard amounts[id] == nil else { return false }
        amounts[id] = amount
        return true
    }

    /// Nil if the section has no price of its own and there is none for all sections.
    subscript(section: String) -> Int64? { own(Array(section.utf8)) ?? own(Self.all) }

    func own(_ id: [UInt8]) -> Int64? { amounts[id] }
}

extension Layout {
    /// What the seats with these ids cost by the price list. An unknown seat costs nothing.
    package func prices(of ids: [String], in list: [SectionPrice]) -> [Int64] {
        let prices = SeatPrices(list, in: self)
        return ids.map { index(ofSeat: $0).flatMap { prices.price(of: $0, in: self) } ?? 0 }
    }
}
