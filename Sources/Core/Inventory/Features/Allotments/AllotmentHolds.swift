import Primitives

/// Rules for holding an allotment's seats.
extension Allotments {
    /// The allotment's own opening time, if it has one. That time may be before the event's sale
    /// opens, so it applies only if all the seats belong to the allotment. If only some do, the
    /// later of the two times applies.
    func opening(
        ofAllotment number: UInt8, _ seats: [SeatIndex], _ index: EventIndex, at now: WallTime,
        _ kernel: some AllotmentKernel
    ) throws(Refusal) -> WallTime? {
        let row = self[index].rows[AllotmentIndex(number: number)]
        if let closesAt = row.closesAt, closesAt <= now { throw .optionRefused(.allotmentClosed) }
        if has(seats, allotment: number, ofEvent: index, kernel) { return row.opensAt }
        if Mutant.allotmentOpenedEarly.isPlanted { return nil }
        guard kernel.level.appliesHoursBySeat, let opensAt = row.opensAt,
            seats.contains(where: { has([$0], allotment: number, ofEvent: index, kernel) })
        else { return nil }
        return max(opensAt, kernel.events[index].row.content.onSaleAt ?? opensAt)
    }

    /// Whether all the seats belong to the allotment. Ignores seats that the event doesn't have,
    /// because they are refused anyway.
    private func has(
        _ seats: [SeatIndex], allotment number: UInt8, ofEvent index: EventIndex,
        _ kernel: some AllotmentKernel
    ) -> Bool {
        let count = kernel.events[index].row.seatCount
        return seats.allSatisfy {
            $0.rawValue >= count || kernel.events[index].pools.number(of: $0) == number
        }
    }

    func isPresale(
        _ seats: [SeatIndex], of allotment: UInt8, ofEvent index: EventIndex,
        _ kernel: some AllotmentKernel
    ) -> Bool {
        let row = self[index].rows[AllotmentIndex(number: allotment)]
        return (row.code != nil || row.opensAt != nil)
            && has(seats, allotment: allotment, ofEvent: index, kernel)
    }

    /// Nil for 0, and once the event is archived.
    func allotmentName(_ number: UInt8, ofEvent index: EventIndex) -> String? {
        let rows = self[index].rows
        return number == 0 || rows.isEmpty ? nil : rows[AllotmentIndex(number: number)].name
    }
}

extension EventAllotments {
    func row(for key: AllotmentKey, _ level: FeatureLevel) throws(Refusal) -> AllotmentRow {
        guard let row = rows.first(where: { $0.name.hasSameUTF8(as: key.name) }) else {
            throw .optionRefused(.unknownAllotment)
        }
        guard row.accepts(code: key.code, level) || Mutant.codeNotCompared.isPlanted
        else { throw .optionRefused(.wrongCode) }
        return row
    }

    /// If several allotments have the code, those that are open and have seats come first.
    func row(
        withCode code: String?, at clock: WallTime, _ pools: SeatPools, _ level: FeatureLevel
    ) throws(Refusal) -> AllotmentRow {
        let rows = rows.filter { $0.code != nil && $0.accepts(code: code, level) }
        let open = rows.first { row in
            row.opensAt ?? clock <= clock && row.closesAt.map { clock < $0 } ?? true
                && pools.counts(of: row.number).free > 0
        }
        guard let row = open ?? rows.last else { throw .optionRefused(.wrongCode) }
        return row
    }
}
