import Primitives

/// Decides who may hold an allotment's seats, and from when. An allotment is a set of seats that is
/// kept for buyers who name it, and who know its code if it has one. Without a code and an opening
/// time, it is kept for sellers. The kernel knows only its number, and calls it a *pool*.
extension Allotments {
    /// From when these seats may be held. Nil if the event's own opening time applies. Throws if
    /// the allotment has closed.
    ///
    /// An allotment may open before the event's sale, so its time applies only if all the seats
    /// belong to it. If only some do, the later of the two times applies.
    func opening(
        ofAllotment number: UInt8, _ seats: [SeatIndex], _ index: EventIndex, at now: WallTime,
        _ kernel: some AllotmentKernel
    ) throws(Refusal) -> WallTime? {
        let row = self[index].rows[AllotmentIndex(number: number)]
        if let closesAt = row.closesAt, closesAt <= now { throw .optionRefused(.allotmentClosed) }
        if areAllAllotted(seats, allotment: number, ofEvent: index, kernel) { return row.opensAt }
        // A planted bug, which only the simulator can switch on.
        if Mutant.allotmentOpenedEarly.isPlanted { return nil }
        // Some of the seats are public. If at least one is the allotment's, both must have opened.
        guard kernel.level.appliesHoursBySeat, let opensAt = row.opensAt,
            seats.contains(where: {
                areAllAllotted([$0], allotment: number, ofEvent: index, kernel)
            })
        else { return nil }
        return max(opensAt, kernel.events[index].row.content.onSaleAt ?? opensAt)
    }

    /// Throws if only sellers may hold the allotment's seats.
    func checkBuyer(ofAllotment number: UInt8, _ index: EventIndex, _ level: FeatureLevel)
        throws(Refusal)
    {
        if Mutant.houseSeatsOpen.isPlanted { return }
        let row = self[index].rows[AllotmentIndex(number: number)]
        guard level.guardsHouseSeats, row.code == nil, row.opensAt == nil else { return }
        throw .optionRefused(.allotmentForSellers)
    }

    /// Whether all the seats belong to the allotment. Ignores seats that the event doesn't have,
    /// because the kernel refuses those as unknown anyway.
    private func areAllAllotted(
        _ seats: [SeatIndex], allotment number: UInt8, ofEvent index: EventIndex,
        _ kernel: some AllotmentKernel
    ) -> Bool {
        let count = kernel.events[index].row.seatCount
        return seats.allSatisfy {
            $0.rawValue >= count || kernel.events[index].pools.number(of: $0) == number
        }
    }

    /// Whether all the seats belong to this allotment, and it has a code or its own opening time.
    func isPresale(
        _ seats: [SeatIndex], of allotment: UInt8, ofEvent index: EventIndex,
        _ kernel: some AllotmentKernel
    ) -> Bool {
        let row = self[index].rows[AllotmentIndex(number: allotment)]
        return (row.code != nil || row.opensAt != nil)
            && areAllAllotted(seats, allotment: allotment, ofEvent: index, kernel)
    }

    /// The allotment's name. Nil for number 0, which is the public, and once the event is archived.
    func allotmentName(_ number: UInt8, ofEvent index: EventIndex) -> String? {
        let rows = self[index].rows
        return number == 0 || rows.isEmpty ? nil : rows[AllotmentIndex(number: number)].name
    }
}

extension EventAllotments {
    /// The allotment that the buyer has named. Throws if there is none, or if their code is wrong.
    func row(for key: AllotmentKey, _ level: FeatureLevel) throws(Refusal) -> AllotmentRow {
        guard let row = rows.first(where: { $0.name.hasSameUTF8(as: key.name) }) else {
            throw .optionRefused(.unknownAllotment)
        }
        var isCodeRight = row.accepts(code: key.code, level)
        // A planted bug, which only the simulator can switch on.
        plant(.codeNotCompared) { isCodeRight = true }
        guard isCodeRight else { throw .optionRefused(.wrongCode) }
        return row
    }

    /// The allotment with this code. If several have it, the first one that is open and has free
    /// seats is chosen, or else the newest.
    func row(
        withCode code: String?, at clock: WallTime, _ pools: SeatPools, _ level: FeatureLevel
    ) throws(Refusal) -> AllotmentRow {
        let rows = rows.filter { $0.code != nil && $0.accepts(code: code, level) }
        let open = rows.first { row in
            let hasOpened = (row.opensAt ?? clock) <= clock
            let hasClosed = row.closesAt.map { $0 <= clock } ?? false
            return hasOpened && !hasClosed && pools.counts(of: row.number).free > 0
        }
        guard let row = open ?? rows.last else { throw .optionRefused(.wrongCode) }
        return row
    }
}

/// What other features may know about presales.
protocol PresaleView: KernelView {
    /// Whether all the seats belong to an allotment that has a code or its own opening time.
    func isPresale(_ seats: [SeatIndex], of allotment: UInt8, ofEvent index: EventIndex) -> Bool
}

extension PresaleView {
    /// Whether a hold may have these seats without a *turn*, which buyers get by queueing in the
    /// event's waiting room. That is so for a presale, and for an exchange that gives back at least
    /// as many seats as it takes.
    /// - Parameters:
    ///   - allotment: the number of the allotment that the hold names, or 0 for none.
    ///   - count: how many seats the hold will have.
    ///   - exchanged: how many seats it gives back.
    func areExemptFromTurn(
        _ seats: [SeatIndex], count: Int, to allotment: UInt8, exchanged: Int,
        ofEvent index: EventIndex
    ) -> Bool {
        if exchanged > 0, count <= exchanged { return true }
        return allotment > 0 && isPresale(seats, of: allotment, ofEvent: index)
    }

    /// The same for seats of an existing hold. Only a hold with `holdTerms` can name an allotment
    /// or be an exchange.
    func areExemptFromTurn(
        _ seats: [SeatIndex], toHold number: UInt64, having count: Int, ofEvent index: EventIndex
    ) -> Bool {
        guard !holdTerms.isEmpty, let terms = holdTerms[number] else { return false }
        return areExemptFromTurn(
            seats, count: count, to: terms.pool,
            exchanged: returnedSeatCount(terms.exchangedSeats, terms.moveSource), ofEvent: index)
    }

    /// How many seats an exchange gives back: `exchanged` in this event, and those of `move` in
    /// another one. Older feature levels don't count the latter.
    func returnedSeatCount(_ exchanged: [SeatIndex], _ move: MoveSource?) -> Int {
        exchanged.count + (level.exemptsMovesFromTurns ? move?.seats.count ?? 0 : 0)
    }
}
