import Primitives

/// Rules for holding an allotment's seats.
extension EventShard {
    /// If the hold names an allotment, checks its name and code, and adds it to the plan.
    func checkAllotment(of command: HoldSeats, _ plan: inout HoldPlan) throws(Refusal) {
        guard let key = command.options?.allotment else { return }
        let number = try events[plan.eventIndex].allotments.row(for: key, level).number
        plan.terms?.allotment = number
        plan.allotment = number
    }

    /// The allotment's own opening time, if it has one. That time may be before the event's sale
    /// opens, so it applies only if all the seats belong to the allotment.
    func opening(
        ofAllotment number: UInt8, _ seats: [SeatIndex], _ index: EventIndex, at now: WallTime
    ) throws(Refusal) -> WallTime? {
        guard number > 0 else { return nil }
        let row = events[index].allotments.rows[AllotmentIndex(number: number)]
        if let closesAt = row.closesAt, closesAt <= now { throw .optionRefused(.allotmentClosed) }
        return has(seats, allotment: number, ofEvent: index) ? row.opensAt : nil
    }

    /// Whether all the seats belong to the allotment. Ignores seats that the event doesn't have,
    /// because they are refused anyway.
    private func has(
        _ seats: [SeatIndex], allotment number: UInt8, ofEvent index: EventIndex
    ) -> Bool {
        let count = events[index].row.seatCount
        return seats.allSatisfy {
            $0.rawValue >= count || events[index].allotments.number(of: $0) == number
        }
    }

    /// Whether all the seats belong to an allotment that has a code or its own opening time.
    func isPresale(_ seats: [SeatIndex], of allotment: UInt8, ofEvent index: EventIndex) -> Bool {
        guard allotment > 0 else { return false }
        let row = events[index].allotments.rows[AllotmentIndex(number: allotment)]
        return (row.code != nil || row.opensAt != nil)
            && has(seats, allotment: allotment, ofEvent: index)
    }

    /// Nil for 0, and once the event is archived.
    func allotmentName(_ number: UInt8, ofEvent index: EventIndex) -> String? {
        let rows = events[index].allotments.rows
        return number == 0 || rows.isEmpty ? nil : rows[AllotmentIndex(number: number)].name
    }
}

extension Allotments {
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
        withCode code: String?, at clock: WallTime, _ level: FeatureLevel
    ) throws(Refusal) -> AllotmentRow {
        let rows = rows.filter { $0.code != nil && $0.accepts(code: code, level) }
        let open = rows.first { row in
            row.opensAt ?? clock <= clock && row.closesAt.map { clock < $0 } ?? true
                && counts(of: row.number).free > 0
        }
        guard let row = open ?? rows.last else { throw .optionRefused(.wrongCode) }
        return row
    }
}
