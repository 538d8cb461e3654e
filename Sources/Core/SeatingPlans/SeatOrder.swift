// Derives the order of a row's seats, and its aisles, from the seats' positions in a drawing.
// Distances are compared as squares, which avoids square roots.

/// A seat with its position in the drawing.
struct PlacedSeat {
    var label: String
    var isAccessible: Bool
    var position: Position
    /// The square of the usual distance in the row as it was drawn, with seats of all categories.
    /// Nil if that row is too short to tell.
    var spacing: Int128?
}

/// Returns the seats of one row in the order in which people pass them, with an aisle in each wide
/// gap. A gap is wide if it exceeds any of these:
/// - 1.5 times the usual gap between these seats.
/// - 1.8 times the usual gap of the row as it was drawn, so that about another seat would fit in.
///   This finds the gap between two seats that are the only ones of their price category.
/// - 3 times the usual gap of the whole plan.
/// - Parameter spacing: the square of the plan's usual distance.
func inOrder(_ seats: [PlacedSeat], spacing: Int128) -> [RowPlace] {
    let sorted = sortedAlongRow(seats)
    let distances = squaredDistances(sorted)
    let usual = lowerMedian(distances) ?? 0
    var places: [RowPlace] = []
    for (index, seat) in sorted.enumerated() {
        if index > 0 {
            let drawn = max(seat.spacing ?? spacing, sorted[index - 1].spacing ?? spacing)
            let distance = distances[index - 1]
            // The distances are squared, so the three factors are too: 9/4, 81/25 and 9.
            if 4 * distance > 9 * usual || 25 * distance > 81 * drawn || distance > 9 * spacing {
                places.append(.aisle)
            }
        }
        places.append(.seat(label: seat.label, isAccessible: seat.isAccessible))
    }
    return places
}

/// The square of the usual distance in a row. Nil if it has fewer than three seats.
func spacing(of seats: [PlacedSeat]) -> Int128? {
    seats.count < 3 ? nil : lowerMedian(squaredDistances(sortedAlongRow(seats)))
}

/// The median, or the lower of the two middle values, so that the aisle between two pairs of seats
/// doesn't count as the usual distance.
func lowerMedian(_ values: [Int128]) -> Int128? {
    values.isEmpty ? nil : values.sorted()[(values.count - 1) / 2]
}

private func squaredDistances(_ seats: [PlacedSeat]) -> [Int128] {
    zip(seats, seats.dropFirst()).map { $0.position.squaredDistance(to: $1.position) }
}

/// Sorts the seats from left to right, from top to bottom, or as in the file, whichever is the
/// shortest walk. Only the file's order can follow a horseshoe or go around a table.
private func sortedAlongRow(_ seats: [PlacedSeat]) -> [PlacedSeat] {
    let across = seats.sorted { ($0.position.x, $0.position.y) < ($1.position.x, $1.position.y) }
    let down = seats.sorted { ($0.position.y, $0.position.x) < ($1.position.y, $1.position.x) }
    let (low, high) = seats.map(\.position).bounds
    let orders = high.x - low.x >= high.y - low.y ? [across, down, seats] : [down, across, seats]
    return orders.min { walk(along: $0) < walk(along: $1) } ?? seats
}

/// The sum of the steps across and down, which needs no square roots.
private func walk(along seats: [PlacedSeat]) -> Int128 {
    zip(seats, seats.dropFirst()).reduce(0) { sum, pair in
        let (one, other) = (pair.0.position, pair.1.position)
        return sum + Int128(abs(one.x - other.x) + abs(one.y - other.y))
    }
}
