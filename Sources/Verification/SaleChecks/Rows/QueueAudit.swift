import Inventory
import Primitives

/// Checks the rules of a shard's waiting rooms using only their rows. It shares none of the
/// inventory's shortcuts, so a mistake there can't hide itself.
///
/// A buyer who joins gets a place, and each place gets a number. The places taken before the sale
/// opens (the lobby) get their numbers by a draw. An admission lets a range of numbers in, such as
/// 11 to 15, for a limited time: their turn. The next admission must then begin with 16.
struct QueueAudit {
    fileprivate struct Admission {
        var row: AdmissionRow
        /// The room's `openTime` when the admission began, and how much more open time it must get.
        var begin: Milliseconds
        var length: Milliseconds
    }

    fileprivate struct Room {
        var row: QueueRow
        var event: EventRow
        var places: [QueuePlaceRow] = []
        /// Each user's latest place, by the user's digest.
        var placesByUser: [UInt128: UInt32] = [:]
        var rejoined: [QueuePlaceRow] = []
        var admissions: [Admission] = []
        /// The highest number that has been admitted.
        var served: UInt32 = 0
        /// The numbers that the draw gave, by place. Empty until the draw has taken place.
        var drawnNumbers: [UInt32] = []
        /// The total time in which seats could be taken, up to the last entry.
        var openTime = Milliseconds.zero
        var clock = WallTime.zero

        func number(ofPlace place: UInt32) -> UInt32? {
            // Places after the lobby, and all places in a room without a draw, are numbered in
            // order of arrival.
            if place >= row.lobbyCount || row.secret == nil { return place + 1 }
            return drawnNumbers.isEmpty ? nil : drawnNumbers[Int(place)]
        }

        func admits(_ user: UInt128, at clock: WallTime) -> Bool {
            guard let number = placesByUser[user].flatMap({ number(ofPlace: $0) }) else {
                return false
            }
            // A turn ends when its time is up, or when its buyer has made an order (`ordered`).
            return admissions.contains { admission in
                admission.row.first <= number && number <= admission.row.last
                    && admission.row.until > turnTime(at: clock)
                    && !admission.row.ordered.contains(number)
            }
        }

        func activeCount(at clock: WallTime) -> Int {
            admissions.reduce(0) {
                $0 + ($1.row.until > turnTime(at: clock) ? $1.row.activeCount : 0)
            }
        }

        /// How long turns ran between `start` and `end`.
        private func openSpan(from start: WallTime, to end: WallTime) -> Milliseconds {
            guard row.state != .off, event.terms?.status ?? .onSale == .onSale else {
                return .zero
            }
            let first = max(start, event.content.onSaleAt ?? start)
            return max(.zero, min(end, event.terms?.offSaleAt ?? end) - first)
        }

        /// Reads the room's own clock, which an admission's `until` refers to. So that a pause or
        /// an outage doesn't use up turns, it stands still while nothing is sold, and runs at most
        /// 10 s beyond the last log entry that advanced it.
        private func turnTime(at clock: WallTime) -> WallTime {
            guard let turns = row.terms?.turnClock else { return clock }
            return turns.time + min(.seconds(10), openSpan(from: turns.at, to: clock))
        }

        func isOpen(at clock: WallTime) -> Bool {
            openSpan(from: clock, to: clock + Milliseconds(1)) > .zero
        }

        /// Advances the room's clock, and adds up the time in which it was open.
        mutating func pass(to clock: WallTime) {
            openTime = openTime + openSpan(from: self.clock, to: clock)
            self.clock = clock
        }
    }

    /// By event number.
    private var rooms: [UInt32: Room] = [:]
    /// By number, as they were before the current entry.
    private var orders: [UInt64: OrderRow] = [:]

    /// Whether the hold is new or has gained seats, and needed a turn for that.
    private static func needsTurn(
        _ row: HoldRow, after former: HoldRow?, _ facts: EntryFacts, _ terms: TermsAudit
    ) -> Bool {
        // Added seats need a turn too. Presales, exchanges and sellers need none.
        let added = row.seats.filter { former?.seats.contains($0) != true }
        let isGrown = row.status == .held && !added.isEmpty
        let takesSeats = former == nil ? facts.asked.contains(row.id) : isGrown
        return takesSeats && !facts.exemptFromTurns.contains(row.id)
            && !terms.needsNoTurn(row, added)
    }

    /// Checks the changes of one entry.
    /// - Parameter events: the events after the entry.
    mutating func take(
        _ delta: ShardDelta, _ events: [UInt32: EventRow], _ changed: [UInt32: TermsChange],
        _ holds: [HoldChange], _ facts: EntryFacts, _ terms: TermsAudit
    ) -> [Violation] {
        let changes = delta.changes
        let clock = delta.clock
        defer { for row in changes.orders { orders[row.number] = row } }
        guard changes.features.queues.count > 0 || !rooms.isEmpty else { return [] }
        var violations: [Violation] = []
        for number in rooms.keys { rooms[number]?.pass(to: clock) }
        let former = rooms
        for row in changes.events { rooms[row.number]?.event = row }
        for row in changes.features.queues.rows {
            guard let event = events[row.eventNumber] else { continue }
            rooms[row.eventNumber, default: Room(row: row, event: event, clock: clock)].row = row
        }
        for place in changes.features.queues.places {
            checkRejoin(place, former[place.eventNumber], delta, &violations)
            take(place, &violations)
        }
        for event in Set(changes.features.queues.rows.map(\.eventNumber)).sorted() {
            rooms[event]?.draw(delta.shard, &violations)
        }
        for row in changes.features.queues.admissions {
            let isNew = rooms[row.eventNumber].map { $0.served < row.first } ?? false
            // A closed event must admit nobody, unless this same entry has changed it.
            let isClosed =
                events[row.eventNumber]?.isClosed(at: clock, facts.level) == true
                && changed[row.eventNumber]?.at != clock
            if isNew, isClosed {
                violations.append(Violation(.closedToAll, "\(row) at \(clock.rawValue)"))
            }
            let limits =
                events[row.eventNumber].flatMap { facts.activeLimits[$0.content.event] } ?? []
            take(row, former, limits, at: clock, &violations)
        }
        for ended in changes.features.queues.endedAdmissions {
            end(upTo: ended.last, ofEvent: ended.eventNumber, &violations)
        }
        for hold in holds
        where Self.needsTurn(hold.row, after: hold.former, facts, terms)
            && lacksAdmission(hold.row, former, facts, at: clock)
        {
            violations.append(Violation(.holdNeedsAdmission, "\(hold.row) at \(clock.rawValue)"))
        }
        for event in changes.events where event.archivedAt != nil { rooms[event.number] = nil }
        return violations
    }

    /// The orders that the place's user has bought or tried to buy at its event.
    private func orders(of place: QueuePlaceRow) -> [OrderRow] {
        orders.values.filter {
            $0.eventNumber == place.eventNumber
                && QueuePlaceRow.digest(ofUser: $0.user) == place.user
        }
    }

    /// Checks that a user takes another place only after a turn that ended without an order.
    private func checkRejoin(
        _ place: QueuePlaceRow, _ before: Room?, _ delta: ShardDelta,
        _ violations: inout [Violation]
    ) {
        guard let room = rooms[place.eventNumber], let earlier = room.placesByUser[place.user]
        else { return }
        let isAllowed = room.row.allowsRejoin == true || before?.row.allowsRejoin == true
        let wasServed = room.number(ofPlace: earlier).map { $0 <= room.served } ?? false
        if !isAllowed || !wasServed || room.admits(place.user, at: delta.clock) {
            violations.append(Violation(.onePlaceAUser, "\(place) is a user's second one"))
        }
        // A pending order counts only if this entry hasn't changed it, because its payment may have
        // failed earlier in the entry.
        let changed = delta.changes.orders.map(\.number)
        let hasOrder = orders(of: place).contains {
            $0.confirmedAt != nil || $0.status == .pending && !changed.contains($0.number)
        }
        if hasOrder { violations.append(Violation(.noTurnAfterOrder, "\(place) is a buyer's")) }
    }

    private mutating func take(_ place: QueuePlaceRow, _ violations: inout [Violation]) {
        guard var room = rooms.removeValue(forKey: place.eventNumber) else {
            return violations.append(Violation(.rowsFollow, "\(place) of no waiting room"))
        }
        if room.placesByUser.updateValue(place.place, forKey: place.user) != nil {
            room.rejoined.append(place)
        }
        if Int(place.place) != room.places.count {
            violations.append(Violation(.rowsFollow, "\(place) after \(room.places.count)"))
        }
        room.places.append(place)
        rooms[place.eventNumber] = room
    }

    /// Checks an admission that is new, or that an order has changed. A new admission must begin
    /// with the next number.
    /// - Parameter limitsSet: the limits on active buyers that the entry's commands set.
    private mutating func take(
        _ row: AdmissionRow, _ former: [UInt32: Room], _ limitsSet: [UInt32], at clock: WallTime,
        _ violations: inout [Violation]
    ) {
        guard var room = rooms.removeValue(forKey: row.eventNumber) else { return }
        defer { rooms[row.eventNumber] = room }
        if let index = room.admissions.firstIndex(where: { $0.row.first == row.first }) {
            room.admissions[index].row = row
            return
        }
        if row.first != room.served + 1 {
            violations.append(Violation(.nobodyOvertaken, "\(row) after \(room.served)"))
        }
        room.served = row.last
        // A buyer who already has an order must get no second turn. A place taken by joining again
        // comes after the lobby, so its number is its index plus one.
        for place in room.rejoined where row.first...row.last ~= place.place + 1 {
            guard !row.ordered.contains(place.place + 1),
                orders(of: place).contains(where: { $0.confirmedAt != nil })
            else { continue }
            violations.append(Violation(.noTurnAfterOrder, "\(row) admits the buyer at \(place)"))
        }
        // The operator may have changed the settings in the same entry.
        let settings = [room.row, former[row.eventNumber]?.row ?? room.row]
        let seconds = settings.map(\.sessionSeconds).min() ?? 0
        room.admissions.append(
            Admission(
                row: row, begin: room.openTime,
                length: room.row.terms == nil ? .zero : .seconds(Int64(seconds))))
        if room.row.terms != nil, !room.isOpen(at: clock),
            former[row.eventNumber]?.isOpen(at: clock) == false
        {
            violations.append(Violation(.turnsLast, "\(row) begins while nothing is sold"))
        }
        // The number of buyers who have a turn must stay within the limit. Zero means no limit.
        let limits = settings.map(\.activeMax) + limitsSet
        let active = room.activeCount(at: clock)
        if !limits.contains(0), active > limits.max() ?? 0 {
            violations.append(Violation(.placesLast, "\(row) makes \(active) of \(limits)"))
        }
    }

    /// Ends the admissions up to the number `last`, and checks that everybody who didn't buy had
    /// their full time.
    private mutating func end(
        upTo last: UInt32, ofEvent number: UInt32, _ violations: inout [Violation]
    ) {
        guard let room = rooms[number] else { return }
        for admission in room.admissions where admission.row.last <= last {
            let span = room.openTime - admission.begin
            guard admission.row.activeCount > 0, span < admission.length else { continue }
            violations.append(
                Violation(.turnsLast, "\(admission.row) had \(span) of \(admission.length)"))
        }
        rooms[number]?.admissions.removeAll { $0.row.last <= last }
    }

    /// Whether the hold's user took seats outside their turn.
    private func lacksAdmission(
        _ hold: HoldRow, _ former: [UInt32: Room], _ facts: EntryFacts, at clock: WallTime
    ) -> Bool {
        // A room may have been opened or closed in the same entry, either before or after the hold.
        guard let room = rooms[hold.eventNumber], let before = former[hold.eventNumber],
            before.row.state != .off, room.row.state != .off,
            !facts.roomsSwitchedOff.contains(room.event.content.event)
        else { return false }
        let user = QueuePlaceRow.digest(ofUser: hold.user)
        return !room.admits(user, at: clock) && !before.admits(user, at: clock)
    }
}

// MARK: the draw

extension QueueAudit.Room {
    /// Repeats the lobby's draw once the row says that it has happened, and keeps its numbers.
    fileprivate mutating func draw(_ shard: ShardID, _ violations: inout [Violation]) {
        guard drawnNumbers.isEmpty, let drawnAt = row.drawnAt, let secret = row.secret else {
            return
        }
        let tickets = places.prefix(Int(row.lobbyCount)).map { place in
            Array(TicketID(group: .first, shard: shard, bits: place.ticketBits).text.utf8)
        }
        // A room without a published draw orders its tickets by their HMAC under the secret.
        guard let draw = row.terms?.draw else {
            let codes = tickets.map { HMACSHA256.authenticate($0, key: secret.bytes) }
            return number(codes.indices.sorted { codes[$0].lexicographicallyPrecedes(codes[$1]) })
        }
        if draw.isTooEarly(at: drawnAt, entries: tickets.count) {
            violations.append(Violation(.drawUnforeseen, "\(row) is drawn too early"))
        }
        let lines = tickets.map { Array((Hex.encode(SHA256.digest($0).bytes) + "\n").utf8) }
        number(draw.order(of: lines, secret: secret))
    }

    private mutating func number(_ order: [Int]) {
        drawnNumbers = Array(repeating: 0, count: order.count)
        for (rank, place) in order.enumerated() { drawnNumbers[place] = UInt32(rank + 1) }
    }
}

// A slow reference implementation of the draw that orders the lobby: the buyers who joined a
// waiting room, or made a wish, before the sale opened. A draw may include a beacon value, which is
// a public random number that appears only after the lobby has closed.
extension EntryDraw {
    /// Whether a draw at this time failed to wait for the lobby to close, or for the beacon value.
    /// It may go ahead without that value after 60 s.
    func isTooEarly(at drawnAt: WallTime, entries: Int) -> Bool {
        guard let closedAt else { return true }
        return beacon != nil && beacon?.value == nil && entries > 0
            && drawnAt < closedAt + .seconds(60)
    }

    /// Returns the indexes of the published entries (`lines`), in the order that was drawn. In each
    /// of 64 rounds, the indexes are paired up, and a pseudo-random bit decides whether a pair
    /// swaps.
    func order(of lines: [[UInt8]], secret: Digest256) -> [Int] {
        let parts = [secret, SHA256.digest(Array(lines.joined())), beacon?.value].compactMap { $0 }
        let key = SHA256.digest(parts.flatMap(\.bytes)).bytes
        let count = lines.count
        var order = Array(0..<count)
        guard count > 0 else { return order }
        for round in 0..<64 as Range<UInt8> {
            let bytes = SHA256.digest(key + [round]).bytes
            let numbers = [0, 8, 16].map { start in
                bytes[start..<start + 8].reduce(0) { $0 << 8 | UInt64($1) }
            }
            let pivot = Int(numbers[0] % UInt64(count))
            for index in order.indices {
                // Two indexes are a pair if they add up to `pivot`, modulo `count`.
                let other = (pivot + count - index) % count
                let coin = (numbers[1] &* UInt64(index) &+ numbers[2]) >> 63
                if other < index, coin == 1 { order.swapAt(index, other) }
            }
        }
        return order
    }
}
