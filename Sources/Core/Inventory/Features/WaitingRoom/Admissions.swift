import Primitives

/// The people who may buy now. They are admitted in the order of their numbers, and only an order
/// can end an admission before an earlier one. So a shorter session length affects only people who
/// are admitted later.
struct Admissions: Sendable {
    /// Sorted by number, without gaps.
    private(set) var rows: [AdmissionRow] = []
    /// How many people may buy, as of the last change.
    private(set) var activeCount = 0

    mutating func append(_ row: AdmissionRow) {
        rows.append(row)
        activeCount += row.activeCount
    }

    /// The end of an admission that begins now.
    func end(ofSession seconds: UInt32, from now: WallTime) -> WallTime {
        max(now + .seconds(Int64(seconds)), rows.last?.until ?? .zero)
    }

    /// How many people may buy at `now`. Less than `activeCount` if some admissions have expired.
    func activeCount(at now: WallTime) -> Int {
        lapsedRows(at: now).reduce(activeCount) { $0 - $1.activeCount }
    }

    private func lapsedRows(at now: WallTime) -> ArraySlice<AdmissionRow> {
        rows.prefix { $0.until <= now }
    }

    func hasLapsed(at now: WallTime) -> Bool { rows.first.map { $0.until <= now } ?? false }

    /// When the number's admission ends. Nil if it was never admitted or its admission is over.
    func until(_ number: UInt32, at now: WallTime) -> WallTime? {
        guard let place = place(of: number), rows[place].until > now,
            !rows[place].ordered.contains(number)
        else { return nil }
        return rows[place].until
    }

    private func place(of number: UInt32) -> Int? {
        let place = rows.partitionIndex { $0.last >= number }
        return place < rows.count && rows[place].first <= number ? place : nil
    }

    /// Ends the admission of a buyer who has their order.
    /// - Returns: the changed row, or nil if there was no admission to end.
    mutating func end(_ number: UInt32) -> AdmissionRow? {
        guard let place = place(of: number) else { return nil }
        let slot = rows[place].ordered.partitionIndex { $0 >= number }
        guard slot == rows[place].ordered.count || rows[place].ordered[slot] != number else {
            return nil
        }
        rows[place].ordered.insert(number, at: slot)
        activeCount -= 1
        return rows[place]
    }

    /// Removes and returns the admissions that have expired.
    mutating func removeLapsed(at now: WallTime) -> [AdmissionRow] {
        let lapsed = Array(lapsedRows(at: now))
        rows.removeFirst(lapsed.count)
        for row in lapsed { activeCount -= row.activeCount }
        return lapsed
    }
}
