import Primitives

/// The people whom a waiting room has admitted, and who may buy now. Each row is a group with
/// consecutive numbers whose turns end together, such as numbers 51 to 100 until 10:12.
///
/// People are admitted in the order of their numbers, and a group never ends before an earlier one.
/// That keeps the rows sorted by their end too, even if the organizer shortens the turns. One
/// buyer's turn ends early when they complete an order.
struct Admissions: Sendable {
    /// Sorted by number, without gaps.
    private(set) var rows: [AdmissionRow] = []
    /// How many people may buy, as of the last change.
    private(set) var activeCount = 0

    mutating func append(_ row: AdmissionRow) {
        rows.append(row)
        activeCount += row.activeCount
    }

    /// When a turn of `seconds` that begins now will end. That is never before the previous group's
    /// end.
    func end(ofSession seconds: UInt32, from now: WallTime) -> WallTime {
        max(now + .seconds(Int64(seconds)), rows.last?.until ?? .zero)
    }

    /// How many people may buy at `now`. Less than `activeCount` if some turns have expired.
    func activeCount(at now: WallTime) -> Int {
        lapsedRows(at: now).reduce(activeCount) { $0 - $1.activeCount }
    }

    private func lapsedRows(at now: WallTime) -> ArraySlice<AdmissionRow> {
        rows.prefix { $0.until <= now }
    }

    func hasLapsed(at now: WallTime) -> Bool { rows.first.map { $0.until <= now } ?? false }

    /// When the number's turn ends. Nil if it was never admitted or its turn is over.
    func until(_ number: UInt32, at now: WallTime) -> WallTime? {
        // `ordered` lists the numbers whose buyers already have their order.
        guard let index = index(of: number), rows[index].until > now,
            !rows[index].ordered.contains(number)
        else { return nil }
        return rows[index].until
    }

    private func index(of number: UInt32) -> Int? {
        let index = rows.partitionIndex { $0.last >= number }
        return index < rows.count && rows[index].first <= number ? index : nil
    }

    /// Ends the turn of a buyer who has their order.
    /// - Returns: the changed row, or nil if there was no turn to end.
    mutating func end(_ number: UInt32) -> AdmissionRow? {
        guard let index = index(of: number) else { return nil }
        let slot = rows[index].ordered.partitionIndex { $0 >= number }
        let hasEnded = slot < rows[index].ordered.count && rows[index].ordered[slot] == number
        if hasEnded { return nil }
        rows[index].ordered.insert(number, at: slot)
        activeCount -= 1
        return rows[index]
    }

    /// Removes and returns the groups whose turns have expired.
    mutating func removeLapsed(at now: WallTime) -> [AdmissionRow] {
        let lapsed = Array(lapsedRows(at: now))
        rows.removeFirst(lapsed.count)
        for row in lapsed { activeCount -= row.activeCount }
        return lapsed
    }
}
