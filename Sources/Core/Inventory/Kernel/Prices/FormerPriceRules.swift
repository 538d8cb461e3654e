import Primitives

// Keeps an event's `PriceHistory` up to date, and removes it when the event is archived.
//
// For example, an order has A-1 for 50 EUR, and the seat's price then rises to 60 EUR. The history
// has the 50 EUR until the event is archived. Then the order gets them as its own fare, which
// leaves memory together with the order.

extension EventRow {
    /// Moves the whole lists that levels below 15 have kept into the history.
    /// - Parameter present: the content that was made from this row's former lists.
    mutating func compactFormerPrices(of present: EventContent) {
        terms?.priceHistory = present.compactedHistory
        terms?.formerPrices = []
        formerTypes = []
    }

    /// Adds the prices that a change has replaced to the history.
    /// - Parameters:
    ///   - grown: the new layout, in which a key may name other seats. Nil if it stays.
    ///   - lastHold: the number of the shard's latest hold, which keeps its prices.
    mutating func keepPrices(
        of before: EventContent, in grown: Layout?, lastHold: UInt64, _ level: FeatureLevel
    ) {
        compactFormerPrices(of: before)
        let layout = grown ?? before.layout
        var (old, new) = (PriceHistory.Lists(), PriceHistory.Lists())
        if content.prices != before.event.prices || grown != nil {
            old = before.steps(of: before.prices)
            new = [
                PriceHistory.ofEvent: PriceSteps(SeatPrices(content.prices, in: layout), in: layout)
            ]
        }
        if content.ticketTypes.fieldsDigest != before.ticketTypes.fieldsDigest {
            old.merge(before.steps(of: before.typePrices)) { $1 }
            let types = content.ticketTypes.map { $0.ownPrices(in: before.layout) }
            new.merge(before.steps(of: types)) { $1 }
        }
        if level.categoriesOwnSeats {
            let former = before.categories?.numbers ?? EventCategories.noNumbers
            let present = EventCategories(of: content, ids: categoryIDs, in: layout)?.numbers
            if former != present ?? EventCategories.noNumbers {
                old[PriceHistory.ofCategories] = former
                new[PriceHistory.ofCategories] = present ?? EventCategories.noNumbers
            }
        }
        terms?.priceHistory.record(old, becoming: new, afterHold: lastHold)
    }
}

extension EventShard {
    /// Called in the first step of archiving. If that step has a level below 15, the event has no
    /// history, so its orders get no fares and it keeps its whole lists.
    mutating func compactFormerPrices(ofEvent index: EventIndex) {
        guard level.keepsPriceDifferences, let content = events[index].content else { return }
        updateEvent(index) { $0.compactFormerPrices(of: content) }
    }

    /// Gives the order its own fares if it needs the history, which is about to be removed.
    mutating func storeFormerPrices(inOrder order: OrderIndex) {
        let index = orders[order].row.eventIndex
        guard let content = events[index].content, content.priceHistory.hasPrices else { return }
        // The feed still shows the seats that the order has had earlier, with their prices.
        let hold = holds[holdSlot(ofOrder: order)].row
        let own = ownFares(ofHold: hold.number)
        let seats = Set(hold.requestedSeats + hold.seats + orders[order].row.seats)
            .union(orders[order].row.cancelledSeats).subtracting(own.map(\.seat)).sorted()
        let fares = seats.map { content.fare(of: $0, atHold: hold.number, own: []) }
        // A view without a hold's number means that the order wasn't sold at the event's prices.
        guard fares.contains(where: { $0.amount != content.price(of: $0.seat, asType: nil) }),
            view(ofOrder: order).holdNumber != nil
        else { return }
        updateTerms(ofHold: hold.number) { $0.fares = own + fares }
    }

    /// Called in the last step of archiving.
    mutating func forgetPriceHistory(ofEvent index: EventIndex) {
        guard events[index].row.terms?.priceHistory.hasPrices == true else { return }
        updateEvent(index) { $0.terms?.priceHistory.removePrices() }
    }
}
