import Primitives

/// One event's waiting room.
///
/// A buyer who joins gets a *place*, which counts arrivals from 0, and a *ticket* that proves it.
/// People are admitted by *number*, which is normally the place plus one. If the room has a draw,
/// the people who joined before the sale (the *lobby*) get their numbers in random order.
///
/// A place takes 32 bytes, plus 10 to 12.5 bytes in the table that finds it by its user. Whether
/// its buyer still waits is not stored, because it follows from comparing their number with
/// `row.serving`, the highest admitted number.
struct WaitingRoom: Sendable {
    /// The most places in one room. That many take about 250 MB.
    static let placesMax = 4_000_000

    /// A ticket's first 96 bits, and the digest of its user. The ticket's last 32 bits are the
    /// place, so finding a ticket needs no table.
    private struct Place: Sendable {
        var ticketHigh: UInt64
        var ticketMiddle: UInt32
        /// Whether the user had an earlier place, and joined again after their turn ended without
        /// an order.
        var isRejoined: Bool
        var userHigh: UInt64
        var userLow: UInt64

        var user: UInt128 { UInt128(userHigh) << 64 | UInt128(userLow) }

        func ticketBits(at place: UInt32) -> UInt128 {
            UInt128(ticketHigh) << 64 | UInt128(ticketMiddle) << 32 | UInt128(place)
        }
    }

    private(set) var row: QueueRow
    private let event: EventID
    /// In order of arrival.
    private var places = ChunkedArray<QueuePlaceIndex, Place>()
    /// Finds each user's latest place.
    private var byUser = IDTable<QueuePlaceIndex>()
    private(set) var hasRejoins = false
    /// The numbers that get no turn: see `forfeitRejoinedPlace`. They aren't stored, but derived
    /// from the orders at startup.
    private var forfeited: Set<UInt32> = []
    /// How the first `lobbyCount` places are shuffled.
    private enum Draw: Sendable {
        /// Shuffled by the secret alone. Only draws that an earlier version began are of this kind.
        case ofTickets(DrawOrder)
        /// Shuffled by the secret and the list of everybody in the lobby.
        case ofEntries(Lobby)
    }
    /// Nil without a draw.
    private var draw: Draw?
    /// SHA-256 of the draw's secret.
    private(set) var commitment: Digest256?
    private(set) var admissions = Admissions()
    /// The sum of the hashes of all its rows.
    private(set) var digest: UInt64

    init(row: QueueRow, event: EventID) {
        self.row = row
        self.event = event
        digest = RowHash.queue(row)
        setDraw()
    }

    var joinedCount: Int { places.count }

    /// Whether all numbers are known, because the draw has taken place or there is no draw.
    var isDrawn: Bool { row.secret == nil || row.drawnAt != nil }

    /// Whether people who join now are placed behind everybody in the lobby.
    private var isLobbyClosed: Bool { isDrawn || isDrawPending }

    /// Whether the lobby is closed and the draw is waiting for its beacon, a public random value.
    var isDrawPending: Bool { !isDrawn && row.terms?.draw?.closedAt != nil }

    /// The SHA-256 of the draw's list of entries, once the list is complete.
    var entriesDigest: Digest256? {
        if case .ofEntries(let lobby) = draw { lobby.digest } else { nil }
    }

    // MARK: finding

    func place(ofUser user: UInt128) -> UInt32? {
        byUser.index(of: user) { places[$0].user }.map { UInt32($0.position) }
    }

    func ticketBits(at place: UInt32) -> UInt128 {
        places[QueuePlaceIndex(packed: place)].ticketBits(at: place)
    }

    /// Nil if the ticket doesn't belong to this room.
    func place(ofTicket bits: UInt128) -> UInt32? {
        let place = UInt32(truncatingIfNeeded: bits)
        guard place < places.count, ticketBits(at: place) == bits else { return nil }
        return place
    }

    func isPlace(_ place: UInt32, ofUser user: UInt128) -> Bool {
        places[QueuePlaceIndex(packed: place)].user == user
    }

    func isRejoined(_ place: UInt32) -> Bool { places[QueuePlaceIndex(packed: place)].isRejoined }

    /// Whether the number hasn't been reached yet, but won't get a turn because its user has an
    /// order.
    func isForfeited(_ number: UInt32) -> Bool {
        number > row.serving && forfeited.contains(number)
    }

    /// The place's rank in the order of admission, from 1. Nil while the place is in the lobby.
    func number(ofPlace place: UInt32) -> UInt32? {
        guard place < row.lobbyCount, let draw else { return place + 1 }
        guard isDrawn else { return nil }
        return switch draw {
        case .ofTickets(let order): order.rank(of: place, ticketBits) + 1
        case .ofEntries(let lobby): lobby.rank(of: place).map { $0 + 1 }
        }
    }

    // MARK: the lobby

    /// What is due now: closing the lobby, or running its draw. Nil for neither.
    func lobbyStep(at now: WallTime, of event: DrawnEvent) -> EntryDraw.Step? {
        guard !isDrawn else { return nil }
        return (row.terms?.draw ?? EntryDraw())
            .step(at: now, of: event, entries: row.lobbyCount)
    }

    /// Carries out the step that `lobbyStep` has returned.
    mutating func take(
        _ step: EntryDraw.Step, of event: DrawnEvent, at now: WallTime,
        _ changes: inout QueueChanges
    ) {
        update(&changes) { row in
            if row.terms?.draw != nil, row.terms?.draw?.closedAt == nil {
                row.terms?.draw?.closedAt = event.closingTime
            }
            if case .draw = step { row.drawnAt = now }
        }
        settleLobby()
    }

    /// Closes the lobby and runs its draw, if the row says that these have happened.
    mutating func settleLobby() {
        guard case .ofEntries(var lobby) = draw else { return }
        if lobby.digest == nil, row.terms?.draw?.closedAt != nil { lobby.close() }
        if row.drawnAt != nil, let secret = row.secret {
            lobby.draw(secret, row.terms?.draw?.beacon?.value)
        }
        draw = .ofEntries(lobby)
    }

    // MARK: changing

    private mutating func update(
        _ changes: inout QueueChanges, _ change: (inout QueueRow) -> Void
    ) {
        digest &-= RowHash.queue(row)
        change(&row)
        digest &+= RowHash.queue(row)
        changes.record(row)
    }

    /// Changes the settings. A draw can be added or removed only while nobody has joined.
    mutating func set(_ row: QueueRow, _ changes: inout QueueChanges) {
        let hasOtherSecret = row.secret != self.row.secret
        let hasOtherKindOfDraw = (row.terms?.draw == nil) != (self.row.terms?.draw == nil)
        let isDrawReset = row.drawnAt == nil && self.row.drawnAt != nil
        let isOtherDraw = hasOtherSecret || hasOtherKindOfDraw || isDrawReset
        update(&changes) { $0 = row }
        guard isOtherDraw else { return }
        invariant(places.count == 0, "a draw changes for \(places.count) who wait")
        setDraw()
    }

    /// Prepares an empty draw of the kind that the row asks for. A row without a secret has no
    /// draw.
    private mutating func setDraw() {
        draw = row.secret.map { secret in
            row.terms?.draw == nil
                ? .ofTickets(DrawOrder(secret: secret, event: event))
                : .ofEntries(Lobby())
        }
        commitment = row.secret.map { SHA256.digest($0.bytes) }
    }

    /// Stores a new reading of the clock by which turns end.
    mutating func setTurnClock(_ turns: TurnClock, _ changes: inout QueueChanges) {
        guard turns != row.terms?.turnClock else { return }
        update(&changes) { row in
            row.terms = QueueTerms(turnClock: turns, draw: row.terms?.draw)
        }
    }

    /// Gives a user the next place. The place is in the lobby unless the lobby is closed.
    mutating func join(_ user: UInt128, ticketBits: UInt128, _ changes: inout QueueChanges) {
        let place = UInt32(places.count)
        // The place replaces the last 32 of the ticket's random bits.
        append(
            QueuePlaceRow(
                eventNumber: row.eventNumber, place: place,
                ticketBits: (ticketBits >> 32) << 32 | UInt128(place), user: user), &changes)
        if !isLobbyClosed { update(&changes) { $0.lobbyCount += 1 } }
    }

    private mutating func append(_ row: QueuePlaceRow, _ changes: inout QueueChanges) {
        load(row, isInDraw: !isLobbyClosed)
        changes.places.append(row)
    }

    /// Adds the next place from its row.
    mutating func load(_ row: QueuePlaceRow, isInDraw: Bool) {
        let earlier = place(ofUser: row.user)
        places.append(
            Place(
                ticketHigh: UInt64(truncatingIfNeeded: row.ticketBits >> 64),
                ticketMiddle: UInt32(truncatingIfNeeded: row.ticketBits >> 32),
                isRejoined: earlier != nil,
                userHigh: UInt64(truncatingIfNeeded: row.user >> 64),
                userLow: UInt64(truncatingIfNeeded: row.user)))
        if let earlier {
            byUser.move(
                row.user, from: QueuePlaceIndex(packed: earlier),
                to: QueuePlaceIndex(packed: row.place))
            hasRejoins = true
        } else {
            byUser.insert(row.user, at: QueuePlaceIndex(packed: row.place))
        }
        if isInDraw { enterInDraw(row.ticketBits) }
        digest &+= RowHash.queuePlace(row)
    }

    private mutating func enterInDraw(_ ticketBits: UInt128) {
        // Take the draw out before changing it, because copying it is expensive.
        switch draw.take() {
        case .ofTickets(var order)?:
            order.append(ticketBits)
            draw = .ofTickets(order)
        case .ofEntries(var lobby)?:
            lobby.append(TicketID(beside: event, bits: ticketBits).publicHash)
            draw = .ofEntries(lobby)
        case nil: break
        }
    }

    /// Admits the next `count` people as one group.
    /// - Parameters:
    ///   - credit: the unused part of the rate that is left for later.
    ///   - turnTime: the time on the turn clock.
    mutating func admit(
        _ count: UInt32, credit: UInt32, at now: WallTime, turnTime: WallTime,
        _ changes: inout QueueChanges
    ) {
        let (first, last) = (row.serving + 1, row.serving + count)
        let admission = AdmissionRow(
            eventNumber: row.eventNumber, first: first, last: last,
            until: admissions.end(ofSession: row.sessionSeconds, from: turnTime),
            // People who already have an order are marked at once, so they get no turn.
            ordered: forfeited.isEmpty ? [] : (first...last).filter(forfeited.contains))
        load(admission)
        changes.admissions.append(admission)
        update(&changes) { row in
            row.serving += count
            (row.credit, row.creditAt) = (credit, now)
        }
    }

    /// Adds the next group of admissions from its row.
    mutating func load(_ row: AdmissionRow) {
        admissions.append(row)
        digest &+= RowHash.admission(row)
    }

    /// Called when the user has completed an order. If they have rejoined and then paid for a hold
    /// from their earlier turn, they lose the new place. A user can rejoin only after a turn, when
    /// the draw is over. So the new number is the place plus one.
    mutating func forfeitRejoinedPlace(ofUser user: UInt128) {
        guard hasRejoins, let place = place(ofUser: user), isRejoined(place) else { return }
        forfeited.insert(place + 1)
    }

    /// Ends the admission of a user who has their order. Does nothing if the user isn't admitted.
    mutating func endAdmission(ofUser user: UInt128, _ changes: inout QueueChanges) {
        guard let number = place(ofUser: user).flatMap({ number(ofPlace: $0) }),
            let row = admissions.end(number)
        else { return }
        // Rebuild the row as it was before, to replace its hash in the digest.
        var before = row
        before.ordered.removeAll { $0 == number }
        digest = digest &- RowHash.admission(before) &+ RowHash.admission(row)
        changes.admissions.append(row)
    }

    /// Ends the admissions that have expired.
    mutating func endLapsed(at turnTime: WallTime, _ changes: inout QueueChanges) {
        let lapsed = admissions.removeLapsed(at: turnTime)
        for row in lapsed { digest &-= RowHash.admission(row) }
        if let last = lapsed.last?.last {
            changes.endedAdmissions.append((row.eventNumber, last))
        }
    }
}
