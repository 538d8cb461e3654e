import Inventory
import Primitives

/// Checks a shard's halls that change during their sale. Nobody gets a seat that was taken out. A
/// seat that is newer than its hold has its present price. A hold keeps its seats' categories. And
/// a hold that replaces another has its seats, amount and expiry.
///
/// The audit sees only the state after each entry, so it doesn't judge a hold by an event or a
/// block that the same entry has changed.
struct HallAudit {
    /// A hold with what its event said when it was made.
    private struct Hold {
        var row: HoldRow
        var seatCount: UInt32
        var categories: [SeatIndex: String?]
    }

    private var events: [UInt32: EventRow] = [:]
    private var holds: [UInt64: Hold] = [:]
    private var numbers: [HoldID: UInt64] = [:]
    private var takenOut: [EventID: Set<SeatIndex>] = [:]

    /// Call this before `take`. Any block may put its seats back, or into an allotment.
    mutating func record(_ block: SetBlocked) { takenOut[block.event]?.subtract(block.seats) }

    /// Call this after `take`, for the entry's blocks in their order.
    mutating func confirm(_ block: SetBlocked, _ inventory: Inventory) {
        record(block)
        guard block.includesTaken == true, block.target == .blocked, block.isUntilBooked == nil,
            inventory.event(block.event) != nil
        else { return }
        takenOut[block.event, default: []].formUnion(block.seats)
    }

    mutating func take(_ changes: RowChanges, _ facts: EntryFacts, _ inventory: Inventory)
        -> [Violation]
    {
        let amended = Set(
            changes.events.filter { $0.terms?.revision != events[$0.number]?.terms?.revision }
                .map(\.number))
        for row in changes.events { events[row.number] = row }
        var flaws = changes.seats.filter(isResold).map { "\($0) was taken out" }
        for row in changes.holds {
            flaws += replacementFlaws(of: row, facts).map { "\(row) \($0)" }
        }
        for row in changes.holds {
            guard let event = events[row.eventNumber],
                let layout = facts.layout(event.content.venue)
            else { continue }
            let isJudged = !amended.contains(event.number)
            if let before = holds[row.number], isJudged, event.content.ticketTypes.isEmpty {
                flaws += priceFlaws(of: row, after: before, event, layout)
            }
            if holds[row.number] == nil {
                let hasOwnCategories =
                    facts.options[row.id]?.replaced == nil && facts.asked.contains(row.id)
                    && changes.terms.holds.allSatisfy {
                        $0.holdNumber != row.number || !$0.isReissue
                    }
                let categories =
                    isJudged && hasOwnCategories
                    ? event.categories(of: row.firstSeats, layout) : [:]
                holds[row.number] = Hold(
                    row: row, seatCount: event.seatCount, categories: categories)
                numbers[row.id] = row.number
                if let id = facts.options[row.id]?.category,
                    categories.contains(where: { $1 != id })
                {
                    flaws.append("\(row) was picked outside \(id)")
                }
            }
            holds[row.number]?.row = row
        }
        for number in amended.sorted() { flaws += categoryFlaws(ofEvent: number, inventory) }
        for row in changes.events where row.archivedAt != nil { takenOut[row.content.event] = nil }
        return flaws.map { Violation(.termsOfSale, $0) }
    }

    private func isResold(_ change: SeatChange) -> Bool {
        guard let event = events[change.eventNumber]?.content.event,
            takenOut[event]?.contains(change.seat) == true
        else { return false }
        return change.after.state == .available
            || change.before.holdNumber == 0 && change.after.holdNumber != 0
    }

    private func replacementFlaws(of row: HoldRow, _ facts: EntryFacts) -> [String] {
        guard holds[row.number] == nil, let id = facts.options[row.id]?.replaced,
            facts.amended.isDisjoint(with: [id, row.id]),
            let old = numbers[id].flatMap({ holds[$0]?.row })
        else { return [] }
        let isSame =
            (old.seats, old.amount, old.expiresAt) == (row.seats, row.amount, row.expiresAt)
        return isSame && old.status == .held && old.orderNumber == nil ? [] : ["replaces \(old)"]
    }

    private func priceFlaws(
        of row: HoldRow, after before: Hold, _ event: EventRow, _ layout: Layout
    )
        -> [String]
    {
        guard row.status == .held, let seat = row.seats.last, seat.rawValue >= before.seatCount,
            row.seats == before.row.seats + [seat],
            row.amount - before.row.amount != event.content.prices.listedPrice(of: seat, in: layout)
        else { return [] }
        return ["\(row) has a new seat at another price, after \(before.row.amount)"]
    }

    private func categoryFlaws(ofEvent number: UInt32, _ inventory: Inventory) -> [String] {
        guard let event = events[number], event.content.categories != nil, !event.isForgotten,
            let content = inventory.event(event.content.event)?.content
        else { return [] }
        return holds.values.filter { hold in
            hold.row.eventNumber == number
                && hold.categories.contains {
                    content.category(of: $0, atHold: hold.row.number) != $1
                }
        }.map { "hold \($0.row.number) has lost its categories" }.sorted()
    }
}

extension EventRow {
    /// Each seat's category by the present keys. Empty if the event has no categories with seats.
    fileprivate func categories(of seats: [SeatIndex], _ layout: Layout) -> [SeatIndex: String?] {
        guard let all = content.categories else { return [:] }
        let keys = all.enumerated().flatMap { position, category in
            (category.seats ?? []).map { SectionPrice(section: $0, amount: Int64(position)) }
        }
        return Dictionary(
            uniqueKeysWithValues: seats.map { seat in
                (seat, keys.listedPrice(of: seat, in: layout).map { all[Int($0)].id })
            })
    }
}
