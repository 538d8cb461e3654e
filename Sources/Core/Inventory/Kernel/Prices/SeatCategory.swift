package import Primitives

/// A named set of an event's seats, such as "Premium". A change of prices leaves its seats in it.
package struct SeatCategory: Hashable, Sendable {
    package var id: String
    package var name: String
    /// Such as `#7a0a8c`.
    package var color: String?
    /// Keys as in a price list. If a command has none, the category takes the seats with `price`.
    package var seats: [String]?
    /// The lowest price of its seats with the default ticket type. An event stores it only for a
    /// category without seats.
    package var price: Int64?
    /// The most categories that an event may have at a time, and in its whole life.
    package static let countMax = 32
    package static let idCountMax = 1_000

    package init(
        id: String? = nil, name: String, color: String? = nil, seats: [String]? = nil,
        price: Int64? = nil
    ) {
        self.id = id ?? name
        self.name = name
        self.color = color
        self.seats = seats
        self.price = price
    }
}

extension SeatCategory: FieldValue {
    package static var blank: Self { SeatCategory(name: "") }
    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("id", &id)
        try visitor.field("name", &name)
        try visitor.field("color", &color)
        try visitor.field("seats", &seats)
        try visitor.field("price", &price)
    }
}

/// Why an event can't have these categories, or their prices.
package enum CategoryError: Hashable, Sendable {
    /// A key is unknown, or two keys of the same kind name one seat.
    case seats(PriceError)
    /// The category at this index has seats, and the request gives it another price than theirs.
    case otherPrice(Int, lowest: Int64)
    case tooManyIDs
    case unknownID(String)
    /// The default ticket type has prices of its own for seats of this category.
    case pricedByType(String)
}

/// An event's categories with their seats.
package struct EventCategories: Sendable {
    /// Each has its `seats`, and its `price`.
    package private(set) var all: [SeatCategory]
    /// The ids of all categories that the event has had. A category's number is its position.
    package let ids: [String]
    /// The number of each seat's category, or `SeatPrices.absent`.
    let numbers: PriceSteps

    static let noNumbers = PriceSteps(all: SeatPrices.absent)

    /// Nil if the event has never had a category.
    init?(of event: CreateEvent, ids known: [String], in layout: Layout) {
        let stored = event.priceCategories?.map {
            SeatCategory(name: $0.name, color: $0.color, price: $0.price)
        }
        guard let list = event.categories ?? stored ?? (known.isEmpty ? nil : []) else {
            return nil
        }
        let prices = event.defaultPrices(in: layout)
        let ids = known + list.map(\.id).filter { known.position(of: $0) == nil }
        self.ids = ids
        all = list.withSeats(at: prices, in: layout)
        numbers = all.numbers(among: ids, in: layout)
        var lowest: [Int64: Int64] = [:]
        numbers.forEachStep(beside: prices) { number, price, _ in
            lowest[number] = min(price, lowest[number] ?? .max)
        }
        for index in all.indices {
            all[index].price =
                number(of: all[index].id).flatMap { lowest[$0] } ?? all[index].price ?? 0
        }
    }

    func number(of id: String) -> Int64? { ids.position(of: id).map { Int64($0) } }

    /// The categories as an event stores them.
    var stored: [SeatCategory] {
        all.map { category in
            var category = category
            if category.seats != [] { category.price = nil }
            return category
        }
    }
}

extension EventContent {
    /// The id of the category that the seat had when the hold with this number was made.
    package func category(of seat: SeatIndex, atHold number: UInt64) -> String? {
        categoryNumber(of: seat, atHold: number).flatMap { categories?.ids[$0] }
    }

    func categoryNumber(of seat: SeatIndex, atHold number: UInt64) -> Int? {
        guard let categories else { return nil }
        var number = firstHold(toKnow: seat, after: number) ?? number
        // A planted bug, which only the simulator can switch on.
        plant(.newCategoryForOldHold) { number = .max }
        let found =
            priceHistory.amount(of: seat, in: PriceHistory.ofCategories, atHold: number)
            ?? categories.numbers[seat]
        return found == SeatPrices.absent ? nil : Int(found)
    }
}

extension CreateEvent {
    /// Each seat's price with the default ticket type.
    fileprivate func defaultPrices(in layout: Layout) -> PriceSteps {
        let own = PriceSteps(ticketTypes.first?.ownPrices(in: layout).prices, in: layout)
        return own.merged(with: PriceSteps(SeatPrices(prices, in: layout), in: layout)) {
            $0 == SeatPrices.absent ? $1 : $0
        }
    }
}

extension [SeatCategory] {
    /// A price list in which each key has its category's position among the ids.
    package func keys(among ids: [String]) -> [SectionPrice] {
        flatMap { category in
            let number = Int64(ids.position(of: category.id) ?? 0)
            return (category.seats ?? []).map { SectionPrice(section: $0, amount: number) }
        }
    }

    fileprivate func numbers(among ids: [String], in layout: Layout) -> PriceSteps {
        PriceSteps(SeatPrices(keys(among: ids), in: layout, isPartial: true), in: layout)
    }

    /// Gives each category without seats those that have its price, unless another category names
    /// them by a key other than `*`.
    fileprivate func withSeats(at prices: PriceSteps, in layout: Layout) -> Self {
        let byPrice = indices.filter { self[$0].seats == nil }
        guard !byPrice.isEmpty else { return self }
        let named = keys(among: map(\.id)).filter { !$0.section.utf8.elementsEqual(PriceList.all) }
        let taken = PriceSteps(SeatPrices(named, in: layout, isPartial: true), in: layout)
        let positions = taken.merged(with: prices) { other, price in
            let own = byPrice.first { other == SeatPrices.absent && self[$0].price == price }
            return own.map { Int64($0) } ?? SeatPrices.absent
        }
        var all = self
        for index in byPrice { all[index].seats = [] }
        for key in PriceMerger(positions, in: layout).keys(namingRest: false) {
            all[Int(key.amount)].seats?.append(key.section)
        }
        return all
    }
}

extension [String] {
    fileprivate func position(of text: String) -> Int? { firstIndex { $0.hasSameUTF8(as: text) } }
}
