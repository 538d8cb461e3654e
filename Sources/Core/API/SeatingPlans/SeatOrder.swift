/// A position in the drawing, in thousandths of the plan's unit. Both are below 10¹².
struct Position {
    var x: Int64
    var y: Int64

    static func + (one: Position, other: Position) -> Position {
        Position(x: one.x + other.x, y: one.y + other.y)
    }

    /// The square of the distance, which is enough for comparisons.
    func squaredDistance(to other: Position) -> Int128 {
        let (width, height) = (Int128(x - other.x), Int128(y - other.y))
        return width * width + height * height
    }
}

/// A seat with its position in the drawing.
struct PlacedSeat {
    var label: String
    var isAccessible: Bool
    var position: Position
    /// The square of the usual distance in the row as it was drawn, with seats of all categories.
    /// Nil if that row is too short to tell.
    var spacing: Int128?
}

/// The seats of one row from left to right, or from top to bottom if the row is vertical. There is
/// an aisle where the gap is more than one and a half times the usual one. A row may consist only
/// of seats that are far apart, so there is also an aisle where about another seat would fit in.
/// - Parameter spacing: for seats that have none of their own.
func inOrder(_ seats: [PlacedSeat], spacing: Int128) -> [RowPlace] {
    let sorted = sortedAlongRow(seats)
    let distances = squaredDistances(sorted)
    let usual = lowerMedian(distances) ?? 0
    var places: [RowPlace] = []
    for (index, seat) in sorted.enumerated() {
        if index > 0 {
            let drawn = max(seat.spacing ?? spacing, sorted[index - 1].spacing ?? spacing)
            let distance = distances[index - 1]
            // The squares of 1.5 and 1.8.
            if 4 * distance > 9 * usual || 25 * distance > 81 * drawn { places.append(.aisle) }
        }
        places.append(.seat(label: seat.label, isAccessible: seat.isAccessible))
    }
    return places
}

/// The square of the usual distance in a row. Nil if it has fewer than three seats.
func spacing(of seats: [PlacedSeat]) -> Int128? {
    seats.count < 3 ? nil : lowerMedian(squaredDistances(sortedAlongRow(seats)))
}

/// The lower one, so that the aisle between two pairs of seats isn't the usual distance.
func lowerMedian(_ values: [Int128]) -> Int128? {
    values.isEmpty ? nil : values.sorted()[(values.count - 1) / 2]
}

private func squaredDistances(_ seats: [PlacedSeat]) -> [Int128] {
    zip(seats, seats.dropFirst()).map { $0.position.squaredDistance(to: $1.position) }
}

private func sortedAlongRow(_ seats: [PlacedSeat]) -> [PlacedSeat] {
    let xs = seats.map(\.position.x)
    let ys = seats.map(\.position.y)
    let width = (xs.max() ?? 0) - (xs.min() ?? 0)
    let height = (ys.max() ?? 0) - (ys.min() ?? 0)
    return seats.enumerated().sorted { one, other in
        let (a, b) = (one.element.position, other.element.position)
        return width >= height
            ? (a.x, a.y, one.offset) < (b.x, b.y, other.offset)
            : (a.y, a.x, one.offset) < (b.y, b.x, other.offset)
    }.map(\.element)
}
