import Primitives

extension SetQueue {
    /// Applies the operator's draw settings to the row. Settings that people were shown when they
    /// joined can't change.
    /// - Parameters:
    ///   - isEmpty: whether nobody has joined yet.
    ///   - isOpening: whether it is time for the lobby to close, if it hasn't already.
    func setDraw(
        in row: inout QueueRow, isEmpty: Bool, isOpening: Bool, at now: WallTime,
        _ level: FeatureLevel
    ) throws(Refusal) {
        if let hasDraw, hasDraw != (row.secret != nil) {
            guard isEmpty else { throw .drawInvalid(.drawFixed) }
            row.secret = hasDraw ? secret : nil
            row.setDraw(hasDraw && level.drawsEntries ? EntryDraw() : nil, at: now)
        }
        if let beacon, row.terms?.draw?.beacon?.isSameRound(as: beacon) != true {
            guard row.secret != nil else { throw .drawInvalid(.noBeacon) }
            guard isEmpty else { throw .drawInvalid(.beaconFixed) }
            // A draw of an empty lobby has published its secret.
            if row.drawnAt != nil { row.secret = secret }
            row.setDraw(EntryDraw(beacon: beacon), at: now)
        }
        guard let beaconValue else { return }
        guard var draw = row.terms?.draw else { throw .drawInvalid(.noBeacon) }
        try draw.accept(beaconValue, isDrawn: row.drawnAt != nil, isOpening: isOpening)
        row.terms?.draw = draw
    }
}

extension QueueRow {
    fileprivate mutating func setDraw(_ draw: EntryDraw?, at now: WallTime) {
        drawnAt = nil
        guard draw != nil || terms != nil else { return }
        terms = QueueTerms(turns: terms?.turns ?? TurnClock(time: now, at: now), draw: draw)
    }

    var hasBeaconValue: Bool { terms?.draw?.beacon?.value != nil }
}
