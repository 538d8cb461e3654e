import Primitives

/// One event in memory. It has flat arrays by seat, which are empty once the event is archived.
/// `EventShard` changes them.
struct EventState: Sendable {
    /// Includes the current revision.
    var row: EventRow
    /// Nil until the layout is known. After a restart, this shard may be ahead of the system shard.
    /// No command reaches the event until a replay has published its venue.
    private(set) var content: EventContent?
    private(set) var counts: SeatCounts
    private(set) var states: [SeatState]
    /// How often each seat has changed.
    private(set) var versions: [UInt32]
    /// The slot of the hold that claims each seat, or `noClaim`.
    private var claims: [UInt32]
    /// Each user's live holds, by the `KeyHash` of the user. Only kept if `keepsClaims` is true.
    var claimsByUser: [UInt128: UserClaims] = [:]
    /// The oldest first. Orders that are only in the file may be left out.
    var orders: [OrderIndex] = []
    /// How many orders `orders` leaves out.
    var unlistedOrderCount = 0
    /// The lowest number among the event's orders that were purged since this node started. A purge
    /// begins with the newest order, so all of its orders from this number on are gone.
    var firstPurgedOrder = UInt64.max
    /// How many of `orders`, from the oldest on, have lost their hold because the event was
    /// archived.
    var archivedOrderCount = 0
    /// The number of open payments, due refunds and orders with pledged seats. The event is only
    /// archived or purged while this is zero.
    var awaitedCount = 0
    /// The number of changes in the feed that mention the event or its orders.
    var feedReferenceCount = 0
    var money = EventMoney()
    /// The sum of its seats' hashes.
    var seatsHash: UInt64 = 0
    /// The hash of the row's content and terms.
    private(set) var contentHash: UInt64
    /// Whether the current command has changed a seat.
    var isTouched = false
    /// Whether the row waits to be written.
    var isDirty = false
    var pools = SeatPools()
    /// Used to choose seats for buyers. Created at the first such request.
    var vacancies: [Vacancies] = []
    /// Whether a client has asked for a user's holds, so that `claimsByUser` is kept even without a
    /// seat limit.
    var indexesHoldsByUser = false
    /// The free seats by price. Nil unless a feature has asked for them.
    var stock: PriceStock?
    /// Nil until a client has asked for the event's totals.
    var sales: CountedSales?
    /// The shard's `dueRefunds` that belong to this event's payments.
    var dueRefunds = SortedNumbers<RefundIndex>()

    private static let noClaim = UInt32.max

    init(row: EventRow, layout: Layout?) {
        let seatCount = row.archivedAt == nil ? Int(row.seatCount) : 0
        self.row = row
        counts = SeatCounts(available: seatCount, held: 0, booked: 0, blocked: 0)
        states = [SeatState](repeating: .available, count: seatCount)
        versions = [UInt32](repeating: 0, count: seatCount)
        claims = [UInt32](repeating: Self.noClaim, count: seatCount)
        contentHash = RowHash.event(row) &+ RowHash.terms(row)
        if let layout { attach(layout) }
    }

    /// Makes the event visible, with the layout that names its seats.
    mutating func attach(_ layout: Layout) {
        invariant(
            layout.seatCount == row.seatCount,
            "INV-40: event \(row.number) has \(row.seatCount) seats, its layout "
                + "\(layout.seatCount)")
        describe(with: layout)
    }

    /// Updates the part of the row that clients see.
    private mutating func describe(with layout: Layout) {
        let before = content?.layout === layout ? content : nil
        content = EventContent(
            event: row.content, layout: layout, createdAt: row.createdAt, terms: row.terms,
            cancelAt: row.scheduledCancellation?.at, formerTypes: row.formerTypes,
            formerVenues: row.formerVenues, categoryIDs: row.categoryIDs, before: before)
        if content?.categories?.numbers != before?.categories?.numbers { sales = nil }
        if stock != nil { repriceStock(after: before) }
        if Mutant.pickedByFormerPrices.isPlanted { return }
        vacancies.removeAll { $0.band != nil }
    }

    /// Called when the organizer has changed the event.
    /// - Parameter grown: the layout of its new venue. Nil if it has none.
    mutating func amend(_ new: EventRow, in grown: Layout? = nil) {
        if grown != nil { addSeats(Int(new.seatCount - row.seatCount)) }
        row = new
        contentHash = RowHash.event(row) &+ RowHash.terms(row)
        if let layout = grown ?? content?.layout { describe(with: layout) }
    }

    private mutating func addSeats(_ count: Int) {
        counts.available += count
        states += repeatElement(.available, count: count)
        versions += repeatElement(0, count: count)
        claims += repeatElement(Self.noClaim, count: count)
        pools.addSeats(count)
        vacancies = []
    }

    /// Makes the other seats count as blocked. Only for a copy in which seats are chosen.
    mutating func keepFree(only isFree: [Bool]) {
        states = isFree.map { $0 ? .available : .blocked }
        vacancies = []
    }

    var orderCount: Int { orders.count + unlistedOrderCount }
    var isArchived: Bool { row.archivedAt != nil }
    var isCancelled: Bool { row.terms?.status == .cancelled }

    /// Whether the sale's opening time has come, even if the sale is paused or over.
    func hasOpened(at now: WallTime) -> Bool { row.content.onSaleAt.map { $0 <= now } ?? true }

    /// Whether `claimsByUser` is kept.
    var keepsClaims: Bool { indexesHoldsByUser || row.content.maxSeatsPerUser != nil }

    /// Removes everything that is kept by seat.
    mutating func archive(at now: WallTime) {
        row.archivedAt = now
        seatsHash = 0
        counts = SeatCounts(available: 0, held: 0, booked: 0, blocked: 0)
        states = []
        versions = []
        claims = []
        pools = SeatPools()
        vacancies = []
        stock = nil
    }

    /// Whether a user of this pool may have the seat. Seats that are kept for a pool are
    /// blocked for everybody else.
    func isFree(_ seat: SeatIndex, for pool: UInt8) -> Bool {
        state(of: seat) == (pool == 0 ? .available : .blocked)
            && pools.number(of: seat) == pool
    }

    func state(of seat: SeatIndex) -> SeatState { states[Int(seat.rawValue)] }
    func version(of seat: SeatIndex) -> UInt32 { versions[Int(seat.rawValue)] }

    /// The slot of the hold that claims the seat.
    func claim(of seat: SeatIndex) -> HoldSlot? {
        let claim = claims[Int(seat.rawValue)]
        return claim == Self.noClaim ? nil : HoldSlot(packed: claim)
    }

    /// Changes the seat and increments its version.
    mutating func step(_ seat: SeatIndex, to state: SeatState, claim: HoldSlot?) {
        versions[Int(seat.rawValue)] += 1
        put(seat, state: state, claim: claim)
    }

    /// Sets the seat to its state in the file.
    mutating func load(_ seat: SeatIndex, _ image: SeatImage, claim: HoldSlot?) {
        versions[Int(seat.rawValue)] = image.version
        put(seat, state: image.state, claim: claim)
    }

    private mutating func put(_ seat: SeatIndex, state: SeatState, claim: HoldSlot?) {
        let index = Int(seat.rawValue)
        counts[states[index]] -= 1
        counts[state] += 1
        let former = states[index]
        states[index] = state
        claims[index] = claim.map { UInt32($0.position) } ?? Self.noClaim
        // A free seat of a pool has the state `blocked`, because the public can't have it.
        pools.updateFreeCount(seat, wasFree: former == .blocked, isFree: state == .blocked)
        var updatesVacancies = true
        // A planted bug, which only the simulator can switch on.
        plant(.takenSeatChosen) { updatesVacancies = state == .available }
        if updatesVacancies { updateVacancies(of: seat) }
        if stock != nil { updateStock(of: seat, from: former, to: state) }
    }
}

extension SeatCounts {
    subscript(state: SeatState) -> Int {
        get {
            switch state {
            case .available: available
            case .held, .paymentPending: held
            case .booked: booked
            case .blocked: blocked
            }
        }
        set {
            switch state {
            case .available: available = newValue
            case .held, .paymentPending: held = newValue
            case .booked: booked = newValue
            case .blocked: blocked = newValue
            }
        }
    }
}

/// The number of an event's seats in each state that clients see.
package struct SeatCounts: Hashable, Sendable {
    package var available: Int
    /// Includes seats locked for payment.
    package var held: Int
    package var booked: Int
    package var blocked: Int
    package init(available: Int, held: Int, booked: Int, blocked: Int) {
        self.available = available
        self.held = held
        self.booked = booked
        self.blocked = blocked
    }
}
