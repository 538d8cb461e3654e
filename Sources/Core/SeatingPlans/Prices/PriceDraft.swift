package import Inventory
import Primitives

/// An event's prices before they are saved. The commands and `POST /seating-plans` use it to take
/// prices from a seat list, and to find prices that have no effect.
package struct PriceDraft {
    package var prices: [SectionPrice] = []
    package var ticketTypes: [TicketType] = []
    package var categories: [SeatCategory] = []
    /// How the seat list was read.
    package private(set) var notes: [String] = []
    private(set) var warningsOfList: [String] = []
    let layout: Layout

    package init(venue: SeatingPlan) { layout = venue.layout }

    /// The categories, each with the lowest price of its seats, as an event would show them.
    package var pricedCategories: [SeatCategory] {
        let lists = [
            categories.keys(among: categories.map(\.id)), ticketTypes.first?.prices ?? [], prices,
        ]
        let maps = lists.compactMap { try? PriceMap($0, in: layout) }
        guard maps.count == lists.count, !lists[0].isEmpty else { return categories }
        var lowest: [Int64: Int64] = [:]
        for seat in 0..<layout.seatCount {
            guard let position = maps[0].amount(of: seat),
                let price = maps[1].amount(of: seat) ?? maps[2].amount(of: seat)
            else { continue }
            lowest[position] = min(price, lowest[position] ?? .max)
        }
        var priced = categories
        for (position, price) in lowest { priced[Int(position)].price = price }
        return priced
    }

    /// The names of the seats that a key of a price list names. Nil if it names none.
    package func seats(named key: String) -> [String]? {
        let spelled = [SectionPrice(section: key, amount: 0)].spelled(as: layout)[0].section
        return layout.scope(ofPriced: spelled)?.seats.joined().map(layout.seatName(at:))
    }

    /// The keys whose seats all belong to these categories, so that their prices would replace the
    /// keys' own.
    package func keys(_ keys: [String], coveredBy ids: [String]) -> [String] {
        guard !ids.isEmpty,
            let map = try? PriceMap(categories.keys(among: categories.map(\.id)), in: layout)
        else { return [] }
        return keys.filter { key in
            let spelled = [SectionPrice(section: key, amount: 0)].spelled(as: layout)[0].section
            return layout.scope(ofPriced: spelled)?.seats.joined().allSatisfy { seat in
                map.amount(of: seat).map { ids.contains(categories[Int($0)].id) } == true
            } == true
        }
    }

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
        do throws(PriceError) {
            prices = try PriceMerger(PriceSteps(amounts: amounts), in: layout).merged()
        } catch {
            guard case .missingSeat(let seat) = error else {
                throw PlanErrors("these seats can't have their own prices")
            }
            throw PlanErrors("can't have its own price", value: seat)
        }
        notes = notes.map(\.lineForTerminal)
        if !list.categoryNames.isEmpty { try takeCategories(of: list) }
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

    /// Gives seats the categories that the list names. The other seats keep theirs, and a category
    /// that is named again keeps its id and its colour.
    private mutating func takeCategories(of list: SeatList) throws(PlanErrors) {
        var all = categories
        let former = try PriceMap(all.keys(among: all.map(\.id)), in: layout)
        let positions = list.categoryNames.map { name in
            let known = all.firstIndex { $0.name.lowercased() == name.lowercased() }
            if let known { all[known].name = name; return Int64(known) }
            let isTaken = all.contains { $0.id == name }
            all.append(SeatCategory(id: isTaken ? "\(name) \(all.count + 1)" : nil, name: name))
            return Int64(all.count - 1)
        }
        let numbers = list.amounts.indices.map { seat in
            list.categories[seat].map { positions[Int($0)] } ?? former.amount(of: seat)
        }
        for index in all.indices { (all[index].seats, all[index].price) = ([], nil) }
        for key in PriceMerger(PriceSteps(amounts: numbers), in: layout).keys(namingRest: false) {
            all[Int(key.amount)].seats?.append(key.section)
        }
        categories = all.filter { $0.seats != [] }
        guard categories.count <= SeatCategory.countMax else {
            throw PlanErrors("the event would have more than \(SeatCategory.countMax) categories")
        }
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
