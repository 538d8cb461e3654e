package import Inventory
import Primitives

/// An event's prices before they are saved. The commands and `POST /seating-plans` use it to take
/// prices from a seat list, and to find prices that have no effect.
package struct PriceDraft {
    package var prices: [SectionPrice] = []
    package var ticketTypes: [TicketType] = []
    package var categories: [PriceCategory] = []
    /// How the seat list was read.
    package private(set) var notes: [String] = []
    private(set) var warningsOfList: [String] = []
    let layout: Layout

    package init(venue: SeatingPlan) { layout = venue.layout }

    /// Replaces the prices of the seats that the list names, and merges all prices.
    /// - Parameter extra: prices that win over the list's. `*` is for the seats that it lacks.
    package mutating func read(
        seatList bytes: [UInt8], currency: String, columns: [String] = [],
        adding extra: [SectionPrice] = []
    ) throws(PlanErrors) {
        let list = try SeatList(bytes, columns: columns, currency: currency, layout: layout)
        let (top, former) = (try PriceMap(extra, in: layout), try PriceMap(prices, in: layout))
        var (amounts, kept, used): ([Int64], [Int], Set<Int>) = ([], [], [])
        for (seat, listed) in list.amounts.enumerated() {
            if let key = top.keys[seat], listed == nil || top.scopes[key].kind != .rest {
                used.insert(key)
                amounts.append(top.prices[key].amount)
            } else {
                if listed == nil { kept.append(seat) }
                amounts += [listed ?? former.amount(of: seat)].compactMap(\.self)
            }
        }
        warningsOfList =
            list.warnings
            + extra.indices.filter { !used.contains($0) }.map {
                "the price for \(top.name($0)) applies to no seat, because all have another"
            }
        notes = list.notes + summary(of: list.amounts, in: currency)
        if let first = kept.first {
            let lack = "the file lacks \(layout.seatName(at: first).and(others: kept.count - 1))"
            guard amounts.count == layout.seatCount else {
                throw PlanErrors("\(lack); add these seats, or give a price for the rest")
            }
            notes.append("\(lack); these seats keep their prices")
        }
        let free = amounts.indices.filter { amounts[$0] == 0 && list.amounts[$0] == 0 }
        if let first = free.first {
            let seats = layout.seatName(at: first).and(others: free.count - 1)
            warningsOfList.append("anybody could book \(seats) for nothing")
        }
        prices = try PriceMerger(amounts: amounts, layout: layout).merged()
        notes = notes.map(\.lineForTerminal)
        if !list.categories.isEmpty { take(list.categories, keeping: Set(amounts)) }
    }

    /// Each price with its number of seats, the highest first.
    private func summary(of amounts: [Int64?], in currency: String) -> [String] {
        let pricesMax = 40
        let counts = Dictionary(amounts.lazy.compactMap(\.self).map { ($0, 1) }) { $0 + $1 }
        let lines = counts.sorted { $0.key > $1.key }.map { amount, count in
            "\(Currency(currency).text(amount)) \(currency) for \(count) "
                + (count == 1 ? "seat" : "seats")
        }
        guard lines.count > pricesMax else { return lines }
        return lines.prefix(pricesMax / 2) + ["\(lines.count - pricesMax) prices in between"]
            + lines.suffix(pricesMax / 2)
    }

    /// A category that is named again keeps its colour. Any other stays if seats have its price.
    private mutating func take(_ new: [PriceCategory], keeping amounts: Set<Int64>) {
        let colored = new.map { category in
            let former = categories.first { $0.name.lowercased() == category.name.lowercased() }
            return PriceCategory(name: category.name, price: category.price, color: former?.color)
        }
        let others = categories.filter {
            amounts.contains($0.price) && !new.contains(where: $0.clashes)
        }
        categories = Array((colored + others).prefix(PriceCategory.countMax))
    }
}

extension SeatingPlan {
    /// The seats' names and order. It has no aisles or accessible seats, which prices don't need.
    fileprivate var layout: Layout {
        let sections = sections.map { section in
            let rows: [LayoutRow] =
                switch section.content {
                case .standing(let count): [.standing(UInt32(count))]
                case .rows(let rows): rows.map(\.layoutRow)
                }
            return LayoutSection(id: section.id, name: section.name, color: nil, rows: rows)
        }
        let hash = LayoutCodec.hash(ofEncoded: LayoutCodec.encode(sections))
        return Layout(sections: sections, hash: hash)
    }
}

extension PlanRow {
    fileprivate var layoutRow: LayoutRow {
        guard case .range(let all) = seats else { return LayoutRow(id: id, seats: .labels(labels)) }
        return LayoutRow(id: id, seats: .range(first: all.lowerBound, last: all.upperBound))
    }
}

extension String {
    func and(others count: Int) -> String { count == 0 ? self : "\(self) and \(count) more" }
}
