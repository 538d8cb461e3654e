// The stored form of waiting rooms, and its hashes for the shard's digest. A room has one row of
// settings, one for each *place* that a buyer has taken, and one for each group of admitted people.

package import Primitives

/// The settings and progress of an event's waiting room.
package struct QueueRow: Hashable, Sendable {
    package var eventNumber: UInt32
    package var state: QueueState
    package var ratePerSecond: UInt32
    /// 0 means no limit.
    package var activeMax: UInt32
    package var sessionSeconds: UInt32
    /// The secret that decides the draw. Nil if there is no draw.
    package var secret: Digest256?
    /// The number of places in the draw. They are the first places that were taken.
    package var lobbyCount: UInt32
    /// When the draw took place. From then on, its secret may be published.
    package var drawnAt: WallTime?
    /// Everybody up to this number has been admitted. A buyer's *number* is their rank in the order
    /// of admission, from 1.
    package var serving: UInt32
    /// The balance of the token bucket that limits the rate of admissions, as of `creditAt`. It
    /// counts thousandths of an admission.
    package var credit: UInt32
    package var creditAt: WallTime
    /// The clock that ends turns, and the draw's details. Nil if the room has only been used below
    /// feature level 9.
    package var terms: QueueTerms?
    /// Nil in a room from an earlier version, which gives each user one turn.
    package var allowsRejoin: Bool?
    package init(
        eventNumber: UInt32, state: QueueState, ratePerSecond: UInt32, activeMax: UInt32,
        sessionSeconds: UInt32, secret: Digest256?, lobbyCount: UInt32, drawnAt: WallTime?,
        serving: UInt32, credit: UInt32, creditAt: WallTime, terms: QueueTerms? = nil
    ) {
        self.terms = terms
        self.eventNumber = eventNumber
        self.state = state
        self.ratePerSecond = ratePerSecond
        self.activeMax = activeMax
        self.sessionSeconds = sessionSeconds
        self.secret = secret
        self.lobbyCount = lobbyCount
        self.drawnAt = drawnAt
        self.serving = serving
        self.credit = credit
        self.creditAt = creditAt
    }
}

extension QueueRow {
    package mutating func visitAddedFields<Visitor: AddedFieldVisitor>(
        _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.added("terms", &terms, since: .v9)
        try visitor.added("rejoin", &allowsRejoin, since: .v9)
    }
}

/// A place in a waiting room. It never changes.
package struct QueuePlaceRow: Hashable, Sendable {
    package var eventNumber: UInt32
    /// The position in order of arrival, from 0.
    package var place: UInt32
    /// The 128 bits of the `TicketID` that proves the place. The last 32 are the place itself.
    package var ticketBits: UInt128
    /// A hash of the user's id, from `digest(ofUser:)`.
    package var user: UInt128
    package init(eventNumber: UInt32, place: UInt32, ticketBits: UInt128, user: UInt128) {
        self.eventNumber = eventNumber
        self.place = place
        self.ticketBits = ticketBits
        self.user = user
    }

    /// The hash that is stored instead of the user's id, which may be eight times as long.
    package static func digest(ofUser user: String) -> UInt128 { KeyDigest.of(.queueUser, user) }
}

/// A group of people who were admitted together. The row is deleted when their time is up.
package struct AdmissionRow: Hashable, Sendable {
    package var eventNumber: UInt32
    /// The lowest and the highest of their numbers.
    package var first: UInt32
    package var last: UInt32
    /// When their turns end. If the room has a `TurnClock`, which stops while the sale is paused,
    /// this is a time on that clock.
    package var until: WallTime
    /// The numbers of those who have completed a purchase, which ends their turn. Ascending.
    package var ordered: [UInt32]
    package init(
        eventNumber: UInt32, first: UInt32, last: UInt32, until: WallTime, ordered: [UInt32]
    ) {
        self.eventNumber = eventNumber
        self.first = first
        self.last = last
        self.until = until
        self.ordered = ordered
    }

    /// How many of them may still buy.
    package var activeCount: Int { Int(last - first) + 1 - ordered.count }
}

/// Changed waiting room rows. An archived event's rows are deleted together with its seats.
package struct QueueChanges: Sendable {
    package var rows: [QueueRow] = []
    package var places: [QueuePlaceRow] = []
    package var admissions: [AdmissionRow] = []
    /// For each event, admissions up to this number are deleted after the changed rows are written.
    package var endedAdmissions: [(eventNumber: UInt32, last: UInt32)] = []
    package init() {}
    package var count: Int {
        rows.count + places.count + admissions.count + endedAdmissions.count
    }

    /// Keeps only the latest row for each waiting room, because thousands of people may join
    /// between two writes.
    mutating func record(_ row: QueueRow) {
        if let index = rows.firstIndex(where: { $0.eventNumber == row.eventNumber }) {
            rows[index] = row
        } else {
            rows.append(row)
        }
    }
}

/// All rows of a shard's waiting rooms.
package struct QueueImage: Sendable {
    package var rows: [QueueRow] = []
    /// Sorted by event number, then by place.
    package var places: [QueuePlaceRow] = []
    /// Sorted by event number, then by first number.
    package var admissions: [AdmissionRow] = []
    package init() {}
    package var count: Int { rows.count + places.count + admissions.count }

    var digest: UInt64 {
        rows.reduce(0) { $0 &+ RowHash.queue($1) }
            &+ places.reduce(0) { $0 &+ RowHash.queuePlace($1) }
            &+ admissions.reduce(0) { $0 &+ RowHash.admission($1) }
    }

    /// Applies the changes to these in-memory rows, as SQLite's tables would.
    package mutating func applyQueueChanges(_ changes: RowChanges) {
        for row in changes.features.queues.rows {
            rows.removeAll { $0.eventNumber == row.eventNumber }
            rows.append(row)
        }
        places += changes.features.queues.places
        for row in changes.features.queues.admissions {
            let index = admissions.firstIndex {
                ($0.eventNumber, $0.first) >= (row.eventNumber, row.first)
            }
            if let index, admissions[index].eventNumber == row.eventNumber,
                admissions[index].first == row.first
            {
                admissions[index] = row
            } else {
                admissions.insert(row, at: index ?? admissions.count)
            }
        }
        for ended in changes.features.queues.endedAdmissions {
            admissions.removeAll { $0.eventNumber == ended.eventNumber && $0.last <= ended.last }
        }
        for event in changes.events where event.archivedAt != nil {
            rows.removeAll { $0.eventNumber == event.number }
            places.removeAll { $0.eventNumber == event.number }
            admissions.removeAll { $0.eventNumber == event.number }
        }
    }
}

extension RowHash {
    static func queue(_ row: QueueRow) -> UInt64 {
        var hash = start(18, UInt64(row.eventNumber))
        hash.combine(UInt64(row.state.rawValue))
        hash.combine(UInt64(row.ratePerSecond) << 32 | UInt64(row.activeMax))
        hash.combine(UInt64(row.sessionSeconds) << 32 | UInt64(row.lobbyCount))
        hash.combine(UInt64(row.serving) << 32 | UInt64(row.credit))
        hash.combine(row.creditAt)
        hash.combine(row.drawnAt)
        if let secret = row.secret { hash.combine(secret) }
        return hash.value &+ row.addedFieldsHash
    }

    static func queuePlace(_ row: QueuePlaceRow) -> UInt64 {
        var hash = start(19, UInt64(row.eventNumber) << 32 | UInt64(row.place))
        hash.combine(row.ticketBits)
        hash.combine(row.user)
        return hash.value
    }

    static func admission(_ row: AdmissionRow) -> UInt64 {
        var hash = start(20, UInt64(row.eventNumber) << 32 | UInt64(row.first))
        hash.combine(UInt64(row.last))
        hash.combine(row.until)
        for number in row.ordered { hash.combine(UInt64(number)) }
        return hash.value
    }
}
