import Primitives

/// One event's wishes, which are buyers' standing requests for seats.
///
/// A wish's *place* is its position in order of arrival, and its *rank* is its position in the
/// *line* in which wishes are served. They differ only if there is a *lot*: a draw that shuffles
/// the wishes that were made before the sale opened (the *lobby*).
struct WishList: Sendable {
    private(set) var row: WishListRow
    private(set) var wishes = ChunkedArray<WishIndex, WishRow>()
    /// Each user's latest wish.
    private var byUser = IDTable<WishIndex>()
    /// The places of the wishes that name a ticket holder, by their user's digest. An erasure of
    /// personal data finds them here.
    private(set) var wishesWithHolder = NumbersByUser<WishIndex>()
    private(set) var lobby = Lobby()
    /// A summary of each wish that has its rank, sorted by rank.
    private(set) var line: [WishSummary] = []
    /// How many wishes wait in each block of the line, so that `waitingCount(before:)` can add up
    /// blocks instead of wishes.
    private var waitingByBlock: [Int] = []
    private static let blockSize = 512
    private(set) var waitingCount = 0
    /// The wishes that have a time limit, earliest first.
    private var lapses = BinaryHeap<Lapse>()
    /// The wishes before this place no longer wait, whatever their rows say, because the sale has
    /// ended since.
    private var endedCount = 0
    /// The seats and prices that were on sale when the lobby closed.
    private(set) var hall: HallRow?
    private(set) var hallDigest: Digest256?
    /// The places of the wishes whose offers were open at a restore, sorted. See
    /// `RestoredOffers.swift`.
    var restoredOffers: [WishIndex] = []
    /// The seats that are left in a running *ballot*, the first round of offers after the draw.
    /// Derived from the rows when it is needed.
    var ballot: Ballot?
    /// The sum of the hashes of all its rows.
    private(set) var digest: UInt64

    private struct Lapse: Comparable {
        var time: WallTime
        var place: WishIndex

        static func < (a: Lapse, b: Lapse) -> Bool { (a.time, a.place) < (b.time, b.place) }
    }

    init(_ row: WishListRow, endedCount: UInt32? = nil) {
        self.row = row
        self.endedCount = Int(endedCount ?? 0)
        digest = row.rowHash
    }

    var eventIndex: EventIndex { EventIndex(number: row.eventNumber) }
    var isDrawn: Bool { row.lot == nil || row.lot?.drawnAt != nil }
    /// Whether every wish has its rank. After a draw, that can take several log entries.
    var isLinedUp: Bool { isDrawn && line.count == wishes.count }
    var nextLapse: WallTime? { lapses.min?.time }

    /// Whether the wish is waiting, regardless of its own time limit.
    func waits(_ wish: WishRow) -> Bool { wish.status == .waiting && wish.place >= endedCount }

    // MARK: finding

    func place(of id: WishID) -> WishIndex? {
        // The last 32 bits of a wish's id are its place.
        let place = WishIndex(packed: UInt32(truncatingIfNeeded: id.bits))
        return place < wishes.endIndex && wishes[place].id == id ? place : nil
    }

    func place(ofUser user: String) -> WishIndex? {
        byUser.index(of: KeyHash.of(.user, user)) { KeyHash.of(.user, wishes[$0].user) }
    }

    /// Nil until the wish is in the line.
    func rank(of place: WishIndex) -> Int? {
        let isInLot = place.position < row.lot?.entries ?? 0
        let rank = isInLot ? lobby.rank(of: UInt32(place.position)).map { Int($0) } : place.position
        return rank.flatMap { $0 < line.count ? $0 : nil }
    }

    /// How many wishes wait before this rank.
    func waitingCount(before rank: Int) -> Int {
        let block = rank / Self.blockSize
        return waitingByBlock[..<block].reduce(0, +)
            + line[block * Self.blockSize..<rank].count(where: \.isWaiting)
    }

    // MARK: changing

    mutating func update(_ changes: inout WishRows, _ change: (inout WishListRow) -> Void) {
        let before = row
        change(&row)
        guard row != before else { return }
        digest = digest &- before.rowHash &+ row.rowHash
        changes.record(row)
    }

    mutating func update(
        wish place: WishIndex, _ changes: inout WishRows, _ change: (inout WishRow) -> Void
    ) {
        let before = wishes[place]
        change(&wishes[place])
        digest = digest &- before.rowHash &+ wishes[place].rowHash
        changes.wishes.append(wishes[place])
        let isWaiting = waits(wishes[place])
        guard isWaiting != waits(before) else { return }
        waitingCount += isWaiting ? 1 : -1
        guard let rank = rank(of: place) else { return }
        line[rank].isWaiting = isWaiting
        waitingByBlock[rank / Self.blockSize] += isWaiting ? 1 : -1
    }

    /// Adds a new wish: to the lot while its lobby is open, otherwise to the end of the line.
    mutating func add(_ wish: WishRow, _ changes: inout WishRows) {
        let wasLinedUp = isLinedUp
        if row.lot != nil, row.lot?.draw.closedAt == nil {
            update(&changes) { $0.lot?.entries += 1 }
        }
        load(wish)
        changes.wishes.append(wish)
        if wasLinedUp { lineUp(1, &changes) }
    }

    mutating func load(_ wish: WishRow) {
        let user = KeyHash.of(.user, wish.user)
        let place = wishes.endIndex
        if let former = self.place(ofUser: wish.user) {
            byUser.move(user, from: former, to: place)
        } else {
            byUser.insert(user, at: place)
        }
        wishes.append(wish)
        if wish.holder != nil {
            wishesWithHolder.insert(place, for: KeyDigest.of(.holder, wish.user))
        }
        // The first `entries` wishes take part in the lot.
        if place.position < row.lot?.entries ?? 0 { lobby.append(line: wish.entryLine) }
        if waits(wish) { waitingCount += 1 }
        // `formerSeats` marks an offer that was open when a backup was restored.
        if !wish.formerSeats.isEmpty { restoredOffers.append(place) }
        if let time = wish.validUntil, !wish.hasLapsed {
            lapses.insert(Lapse(time: time, place: place))
        }
        digest &+= wish.rowHash
    }

    mutating func load(_ hall: HallRow) {
        self.hall = hall
        hallDigest = hall.publicDigest
        digest &+= hall.rowHash
    }

    mutating func eraseHolders(of user: UInt128, _ changes: inout WishRows) {
        for place in Array(wishesWithHolder[user]) {
            update(wish: place, &changes) { $0.holder = nil }
            wishesWithHolder.remove(place, for: user)
        }
    }

    /// Ends all waiting wishes. This changes no wish's row, because there may be half a million.
    /// The caller stores the count in the event's `endedWishCount` instead.
    mutating func endAll() {
        endedCount = wishes.count
        waitingCount = 0
        for rank in line.indices { line[rank].isWaiting = false }
        waitingByBlock = waitingByBlock.map { _ in 0 }
    }

    /// Ends the next wish whose time is up.
    /// - Returns: false if there is none.
    mutating func endLapsed(at now: WallTime, _ changes: inout WishRows) -> Bool {
        guard let lapse = lapses.min, lapse.time <= now else { return false }
        _ = lapses.removeMin()
        update(wish: lapse.place, &changes) { wish in
            wish.hasLapsed = true
            if wish.status == .waiting { wish.status = .expired }
        }
        return true
    }

    // MARK: the lot

    /// Closes the lobby and draws, if it is time.
    mutating func draw(at now: WallTime, of event: DrawnEvent, _ changes: inout WishRows) {
        guard let lot = row.lot, !isDrawn,
            let step = lot.draw.step(at: now, of: event, entries: lot.entries)
        else { return }
        update(&changes) { row in
            row.lot?.draw.closedAt = lot.draw.closedAt ?? event.closingTime
            if case .draw = step { row.lot?.drawnAt = now }
        }
        settleLobby()
    }

    /// Closes the lobby and computes its ranks, if the row says that these have happened.
    mutating func settleLobby() {
        guard let lot = row.lot else { return }
        if lobby.digest == nil, lot.draw.closedAt != nil { lobby.close() }
        if isDrawn { lobby.draw(lot.secret, lot.draw.beacon?.value) }
    }

    /// Gives the next wishes their ranks.
    mutating func lineUp(_ count: Int, _ changes: inout WishRows) {
        let total = min(wishes.count, line.count + count)
        extendLine(to: total)
        update(&changes) { $0.linedCount = UInt32(total) }
    }

    mutating func extendLine(to count: Int) {
        for rank in line.count..<count {
            // The first ranks go to the lot's wishes in drawn order. After them, rank equals place.
            let drawn = rank < row.lot?.entries ?? 0 ? lobby.place(at: UInt32(rank)) : nil
            let wish = wishes[WishIndex(packed: drawn ?? UInt32(rank))]
            let summary = WishSummary(wish, isWaiting: waits(wish))
            if rank % Self.blockSize == 0 { waitingByBlock.append(0) }
            if summary.isWaiting { waitingByBlock[rank / Self.blockSize] += 1 }
            line.append(summary)
        }
    }
}
