import Inventory
import Primitives

// Finds the prices that an event would accept, but that don't do what an organizer expects.

extension PriceDraft {
    private static let warningCountMax = 20

    /// Empty for prices that an event would refuse, because its refusal says why.
    package var warnings: [String] {
        let all = warningsOfList + ((try? pricesWithoutEffect()) ?? [])
        let rest = all.count - Self.warningCountMax
        return all.prefix(Self.warningCountMax).map(\.lineForTerminal)
            + (rest > 0 ? ["there are \(rest) more such warnings"] : [])
    }

    private func pricesWithoutEffect() throws(PlanErrors) -> [String] {
        let event = try PriceMap(prices, in: layout)
        var warnings = event.unusedKeys(of: "")
        var amounts = event.keys.indices.map(event.amount)
        for (index, type) in ticketTypes.enumerated() where !type.prices.isEmpty {
            let own = try PriceMap(type.prices, in: layout)
            let owner = " of the ticket type \(type.id)"
            warnings += own.unusedKeys(of: owner) + own.overrides(of: owner, in: event)
            guard index == 0 else { continue }
            warnings += event.keysHidden(by: own, ofDefaultType: type.id)
            amounts = amounts.indices.map { own.amount(of: $0) ?? amounts[$0] }
        }
        let used = Set(amounts)
        return warnings
            + categories.filter { $0.seats == nil && !used.contains($0.price ?? -1) }.map {
                "no seat has the price of the category \($0.name)"
            }
    }
}

extension PriceMap {
    /// The keys whose seats all have a more specific key in the same list.
    fileprivate func unusedKeys(of owner: String) -> [String] {
        let used = Set(keys)
        return prices.indices.filter { !used.contains($0) }.map { key in
            let winners = Set(scopes[key].seats.joined().compactMap { keys[$0] })
            let winner = name(winners.min() ?? key).and(others: winners.count - 1)
            return "the price for \(name(key))\(owner) applies to no seat, because \(winner) "
                + (winners.count == 1 ? "is" : "are") + " more specific"
        }
    }

    /// The keys of a ticket type that win over the price of a seat or a run, although they are less
    /// specific.
    fileprivate func overrides(of owner: String, in event: PriceMap) -> [String] {
        var losers = [Set<Int>](repeating: [], count: prices.count)
        for case (let own?, let other?) in zip(keys, event.keys) {
            let kind = event.scopes[other].kind
            guard kind <= .run, kind < scopes[own].kind else { continue }
            if prices[own].amount != event.prices[other].amount { losers[own].insert(other) }
        }
        return losers.enumerated().compactMap { own, others in
            others.min().map {
                "the price for \(name(own))\(owner) overrides the price for "
                    + event.name($0).and(others: others.count - 1)
            }
        }
    }

    /// The event's keys for which the default type has other prices on all seats, unless
    /// `overrides` reports them.
    fileprivate func keysHidden(by own: PriceMap, ofDefaultType type: String) -> [String] {
        var visible: Set<Int> = []
        var hiders = [Int?](repeating: nil, count: prices.count)
        for case (let key?, let other) in zip(keys, own.keys) {
            if let other, own.prices[other].amount != prices[key].amount,
                scopes[key].kind > .run || scopes[key].kind >= own.scopes[other].kind
            {
                hiders[key] = hiders[key] ?? other
            } else {
                visible.insert(key)
            }
        }
        return prices.indices.filter { !visible.contains($0) }.compactMap { key in
            hiders[key].map {
                "the price for \(name(key)) applies to no seat with the default ticket type "
                    + "\(type), which has its own for \(own.name($0))"
            }
        }
    }
}
