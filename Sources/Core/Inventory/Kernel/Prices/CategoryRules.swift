import Primitives

// Sets an event's categories and their prices. `PriceHistory` keeps the seats' former categories,
// so a sale stores nothing about them.

extension EventRow {
    /// Stores the categories with their seats. Categories of level 15 get theirs in this way,
    /// before a change can move the prices that they go by.
    mutating func keep(_ categories: EventCategories?) {
        guard let categories else { return }
        content.priceCategories = nil
        content.categories = categories.all.isEmpty ? nil : categories.stored
        categoryIDs = categories.ids
    }

    /// Call this once the row has the command's other fields.
    mutating func changeCategories(
        by command: AmendEvent, from before: EventCategories?, in layout: Layout,
        _ level: FeatureLevel
    ) throws(Refusal) {
        if level.categoriesOwnSeats, command.priceCategories != nil {
            keep(EventCategories(of: content, ids: categoryIDs, in: layout))
        }
        guard command.categories != nil || command.categoryPrices != nil else { return }
        // Categories go by these lists, so a fault in them must be named first.
        if let error = content.prices.firstError(in: layout, by: level) {
            throw .pricesInvalid(error)
        }
        if let list = command.categories { try setCategories(list, in: layout, level) }
        if let prices = command.categoryPrices { try setPrices(ofCategories: prices, in: layout) }
        try check(pricesOf: command.categories ?? [], before: before, in: layout)
    }

    mutating func setCategories(_ list: [SeatCategory], in layout: Layout, _ level: FeatureLevel)
        throws(Refusal)
    {
        let keys = list.keys(among: list.map(\.id))
        if let error = keys.firstError(in: layout, by: level, mayBePartial: true) {
            throw .eventInvalid(.category(.seats(error)))
        }
        (content.priceCategories, content.categories) = (nil, list.isEmpty ? nil : list)
        keep(EventCategories(of: content, ids: categoryIDs, in: layout))
        guard categoryIDs.count <= SeatCategory.idCountMax else {
            throw .eventInvalid(.category(.tooManyIDs))
        }
    }

    /// A `price` beside `seats` sets nothing. It may be the one that an answer showed before the
    /// change, or the one that it shows afterwards.
    func check(pricesOf list: [SeatCategory], before: EventCategories?, in layout: Layout)
        throws(Refusal)
    {
        guard list.contains(where: { $0.seats != nil && $0.price != nil }),
            let all = EventCategories(of: content, ids: categoryIDs, in: layout)?.all
        else { return }
        for (index, sent) in list.enumerated() where sent.seats != nil {
            guard let price = sent.price, let lowest = all[index].price, price != lowest,
                price != before?.all.first(where: { $0.id.hasSameUTF8(as: sent.id) })?.price
            else { continue }
            throw .eventInvalid(.category(.otherPrice(index, lowest: lowest)))
        }
    }

    private mutating func setPrices(ofCategories prices: [SectionPrice], in layout: Layout)
        throws(Refusal)
    {
        let categories = EventCategories(of: content, ids: categoryIDs, in: layout)
        let numbers = categories?.numbers ?? EventCategories.noNumbers
        let ofType = PriceSteps(content.ticketTypes.first?.ownPrices(in: layout).prices, in: layout)
        var pricedByType: Set<Int64> = []
        numbers.forEachStep(beside: ofType) { number, price, _ in
            if price != SeatPrices.absent { pricedByType.insert(number) }
        }
        var amounts: [Int64: Int64] = [:]
        for price in prices {
            guard categories?.all.contains(where: { $0.id.hasSameUTF8(as: price.section) }) == true,
                let number = categories?.number(of: price.section)
            else { throw .eventInvalid(.category(.unknownID(price.section))) }
            guard !pricedByType.contains(number) else {
                throw .eventInvalid(.category(.pricedByType(price.section)))
            }
            guard 0...SectionPrice.amountMax ~= price.amount else {
                throw .pricesInvalid(.outOfRange(section: price.section))
            }
            amounts[number] = price.amount
        }
        let present = PriceSteps(SeatPrices(content.prices, in: layout), in: layout)
        let wanted = numbers.merged(with: present) { amounts[$0] ?? $1 }
        guard wanted != present else { return }
        do throws(PriceError) {
            content.prices = try PriceMerger(wanted, in: layout).merged()
        } catch {
            throw .pricesInvalid(error)
        }
    }
}

extension EventShard {
    /// Lets a hold that takes over another's seats show their former categories.
    mutating func keepCategories(ofHold former: UInt64, inHold new: UInt64, event: EventIndex) {
        guard level.categoriesOwnSeats, events[event].content?.categories != nil else { return }
        let first = holdTerms[forRules: former]?.firstHold ?? former
        updateTerms(ofHold: new) { $0.firstHold = first }
    }
}
