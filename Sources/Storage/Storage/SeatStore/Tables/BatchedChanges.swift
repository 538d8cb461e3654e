import Inventory
import Primitives

// A batch of deltas as the tables write it: the last state of each row, in the order of the disk.

/// What a batch changes of one seat: the image before its first change, and after its last.
struct SeatStep {
    var address: SeatAddress
    var before: SeatImage
    var after: SeatImage
}

/// Joins each seat's changes into one step, by rising event and seat. Throws when a change does not
/// start where the one before it ended: the state machine has then changed a seat without a delta.
func joinSeatChains(
    _ deltas: [ShardDelta], _ transaction: WriteTransaction
) throws(StoreError) -> [SeatStep] {
    /// A change's place in the batch, which is sorted instead of the larger change.
    struct Place: Comparable {
        var seat: UInt64
        var delta: Int32
        var change: Int32
        static func < (a: Place, b: Place) -> Bool {
            (a.seat, a.delta, a.change) < (b.seat, b.delta, b.change)
        }
    }
    var places: [Place] = []
    places.reserveCapacity(deltas.reduce(0) { $0 + $1.changes.seats.count })
    for (delta, changes) in deltas.lazy.map(\.changes.seats).enumerated() {
        for (position, change) in changes.enumerated() {
            places.append(
                Place(
                    seat: SeatAddress(eventNumber: change.eventNumber, seat: change.seat).key,
                    delta: Int32(delta), change: Int32(position)))
        }
    }
    places.sort()

    var steps: [SeatStep] = []
    steps.reserveCapacity(places.count)
    var current: UInt64?
    for place in places {
        let change = deltas[Int(place.delta)].changes.seats[Int(place.change)]
        let address = SeatAddress(eventNumber: change.eventNumber, seat: change.seat)
        guard change.after.version == change.before.version &+ 1 else {
            throw transaction.disagreement(
                .versionStep(address, from: change.before.version, to: change.after.version))
        }
        if place.seat == current {
            let end = steps[steps.count - 1].after
            guard end == change.before else {
                throw transaction.disagreement(
                    .brokenChain(address, expected: end, found: change.before))
            }
            steps[steps.count - 1].after = change.after
        } else {
            steps.append(
                SeatStep(address: address, before: change.before, after: change.after))
            current = place.seat
        }
    }
    return steps
}

/// A row's place in the batch.
private struct RowPlace {
    var number: UInt64
    var delta: Int
    var row: Int
}

/// The batch's last row with each number, sorted by number.
func lastRows<Row>(
    _ deltas: [ShardDelta], _ rows: (RowChanges) -> [Row], number: (Row) -> UInt64
) -> [Row] {
    var places: [RowPlace] = []
    for (delta, changes) in deltas.lazy.map(\.changes).enumerated() {
        for (position, row) in rows(changes).enumerated() {
            places.append(RowPlace(number: number(row), delta: delta, row: position))
        }
    }
    places.sort { ($0.number, $0.delta, $0.row) < ($1.number, $1.delta, $1.row) }
    var last: [RowPlace] = []
    last.reserveCapacity(places.count)
    for place in places {
        if last.last?.number == place.number { last.removeLast() }
        last.append(place)
    }
    return last.map { rows(deltas[$0.delta].changes)[$0.row] }
}

extension Array {
    /// Calls `body` for each run of neighbours with the same key: what shares a row on disk is read
    /// and written once.
    func forEachRun<Key: Equatable>(
        of key: (Element) -> Key,
        _ body: (Key, ArraySlice<Element>) throws(StoreError) -> Void
    ) throws(StoreError) {
        var rest = self[...]
        while let first = rest.first.map(key) {
            let run = rest.prefix { key($0) == first }
            try body(first, run)
            rest = rest.dropFirst(run.count)
        }
    }
}
