import Inventory
import Primitives

/// The audit's own view of a venue, which decides whether seats suit a pick: a request such as "two
/// seats together, for at most 30 EUR each". It looks at every seat, where the inventory keeps an
/// index.
struct AuditedHall {
    private struct Seat {
        var section: UInt32
        /// Equal for seats in one row with no aisle between them, and for standing places.
        var block: Int
        var isStanding: Bool
        var isAccessible: Bool
        var price: Int64 = 0
    }

    private var seats: [Seat] = []
    private let hasSeating: Bool
    private let layout: Layout
    /// The price lists in order of priority: the default ticket type's, and then the event's.
    var prices: [[SectionPrice]] = [] {
        didSet {
            guard prices != oldValue else { return }
            for number in seats.indices {
                let seat = SeatIndex(UInt32(number))
                let listed = prices.compactMap { $0.listedPrice(of: seat, in: layout) }
                seats[number].price = listed.first ?? 0
            }
        }
    }

    init(_ layout: Layout) {
        self.layout = layout
        var block = 0
        for (number, section) in layout.sections.enumerated() {
            for row in section.rows {
                for position in 0..<row.seats.count {
                    let marks = row.marks.isEmpty ? [] : row.marks[position]
                    if position == 0 || marks.contains(.aisleBefore) { block += 1 }
                    seats.append(
                        Seat(
                            section: UInt32(number), block: block, isStanding: row.isStanding,
                            isAccessible: marks.contains(.accessible)))
                }
            }
        }
        hasSeating = seats.contains { !$0.isStanding }
    }

    /// Whether these seats satisfy the pick.
    func suits(_ chosen: [SeatIndex], _ pick: SeatPick) -> Bool {
        let numbers = chosen.map { Int($0.rawValue) }.sorted()
        return numbers.count == pick.quantity && numbers.allSatisfy { accepts(pick, $0) }
            && hasAccessibleSeats(numbers[...], for: pick)
            && (!pick.isTogether || areTogether(numbers[...]))
    }

    /// Whether the free seats include a set that satisfies the pick.
    func fits(_ pick: SeatPick, _ free: Set<SeatIndex>) -> Bool {
        let count = Int(pick.quantity)
        guard count <= free.count else { return false }
        let numbers = free.map { Int($0.rawValue) }.filter { accepts(pick, $0) }.sorted()
        for first in numbers.indices.dropLast(count - 1) {
            let party = numbers[first..<first + count]
            if areTogether(party), hasAccessibleSeats(party, for: pick) { return true }
        }
        // No neighbouring seats fit. Scattered ones will do if the pick allows that, and there are
        // enough accessible seats and enough ordinary ones.
        let wanted = Int(pick.accessibleCount ?? (pick.isAccessible ? pick.quantity : 0))
        let accessible = numbers.count { seats[$0].isAccessible }
        return !pick.isTogether && accessible >= wanted
            && numbers.count - accessible >= count - wanted
    }

    private func accepts(_ pick: SeatPick, _ number: Int) -> Bool {
        let seat = seats[number]
        // A pick without sections means any seat, but standing places only if the venue has nothing
        // else.
        let isInSection =
            pick.sections.isEmpty
            ? !seat.isStanding || !hasSeating : pick.sections.contains(seat.section)
        guard let priceMax = pick.priceMax else { return isInSection }
        return isInSection && seat.price <= priceMax
    }

    /// A pick may name an exact number of accessible seats. Otherwise, the party gets at least one
    /// if it asked for that, and none if it didn't.
    private func hasAccessibleSeats(_ party: ArraySlice<Int>, for pick: SeatPick) -> Bool {
        let count = party.count { seats[$0].isAccessible }
        return pick.accessibleCount.map { count == $0 } ?? ((count > 0) == pick.isAccessible)
    }

    private func areTogether(_ party: ArraySlice<Int>) -> Bool {
        zip(party, party.dropFirst()).allSatisfy { left, right in
            seats[left].block == seats[right].block && (seats[left].isStanding || left + 1 == right)
        }
    }
}
