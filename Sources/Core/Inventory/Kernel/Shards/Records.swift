import Primitives

// Rows as a shard keeps them in memory, together with data that would take long to find.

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

/// A set of numbers in rising order. New numbers are usually the highest and don't stay long, so
/// most changes are near one of the ends.
struct SortedNumbers<Number: Comparable & Sendable>: Sendable {
    /// Slots before `first` were removed.
    private var slots: [Number] = []
    private var first = 0

    var numbers: ArraySlice<Number> { slots[first...] }

    private func place(of number: Number) -> Int { numbers.partitionIndex { $0 >= number } }

    /// The lowest number above this one.
    func next(after number: Number) -> Number? {
        let place = numbers.partitionIndex { $0 > number }
        return place < slots.count ? slots[place] : nil
    }

    /// - Returns: the change in the set's size.
    mutating func insert(_ number: Number) -> Int {
        let place = place(of: number)
        if place < slots.count, slots[place] == number { return 0 }
        slots.insert(number, at: place)
        return 1
    }

    /// Moves the numbers on the shorter side.
    /// - Returns: the change in the set's size, which is never positive.
    mutating func remove(_ number: Number) -> Int {
        let place = place(of: number)
        guard place < slots.count, slots[place] == number else { return 0 }
        if place - first < slots.count - place {
            for slot in stride(from: place, to: first, by: -1) { slots[slot] = slots[slot - 1] }
            leaveFirst(1)
        } else {
            slots.remove(at: place)
        }
        return -1
    }

    /// Removes and returns the lowest numbers.
    mutating func removeFirst(atMost count: Int) -> [Number] {
        let lowest = Array(numbers.prefix(count))
        leaveFirst(lowest.count)
        return lowest
    }

    /// At least as many numbers were removed as have to move now, so a removal's average cost is
    /// constant.
    private mutating func leaveFirst(_ count: Int) {
        first += count
        guard first * 2 >= slots.count else { return }
        slots.removeFirst(first)
        first = 0
    }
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
        let place = holds.partitionIndex { $0 >= slot.position }
        if place < holds.count, holds[place] == slot.position { holds.remove(at: place) }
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
