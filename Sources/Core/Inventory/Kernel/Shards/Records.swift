import Primitives

// Rows as a shard keeps them in memory. A *record* is a row, together with links to related rows
// that would take long to find, and a flag that says whether the row waits to be written.

struct HoldRecord: Sendable {
    var row: HoldRow
    /// Whether the row waits to be written.
    var isDirty = false
}

struct OrderRecord: Sendable {
    var row: OrderRow
    /// The oldest first.
    var payments: [PaymentIndex] = []
    /// The event's order that last replaced some of its seats. Its number is 0 if there is none.
    var successor = OrderIndex(number: 0)
    /// Nil once the hold was removed because its event was archived.
    var holdSlot: HoldSlot?
    var isDirty = false
}

struct PaymentRecord: Sendable {
    var row: PaymentRow
    /// The oldest first: one for each cancelled part of the order, or one for money that did not
    /// pay for it.
    var refunds: [RefundIndex] = []
    var isDirty = false
}

struct RefundRecord: Sendable {
    var row: RefundRow
    var isDirty = false
}

/// One user's claims for one event.
struct UserClaims: Sendable {
    /// Slots of live holds, including lapsed ones, rising. A box office has tens of thousands.
    private(set) var holds: [UInt32] = []
    var seatCount = 0

    mutating func insert(_ slot: HoldSlot) {
        holds.insert(UInt32(slot.position), at: holds.partitionIndex { $0 >= slot.position })
    }

    mutating func remove(_ slot: HoldSlot) {
        let index = holds.partitionIndex { $0 >= slot.position }
        if index < holds.count, holds[index] == slot.position { holds.remove(at: index) }
    }

    mutating func add(_ slot: HoldSlot, seatCount count: Int) {
        insert(slot)
        seatCount += count
    }
}

/// The placeholder for a removed event. No row has number zero.
extension EventState: Removable {
    static let vacant = EventState(
        row: EventRow(
            number: 0,
            content: CreateEvent(
                event: .blank, owner: "", bodyHash: 0, name: "",
                venue: .blank, startsAt: .zero, onSaleAt: nil,
                currency: "", prices: [],
                ttl: HoldTTL(minSeconds: 0, defaultSeconds: 0, maxSeconds: 0),
                maxSeatsPerUser: nil),
            seatCount: 0, createdAt: .zero, revision: .zero),
        layout: nil)

    var isVacant: Bool { row.number == 0 }
}
